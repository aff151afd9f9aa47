/** Chooses and loads the schemas of a write: those that the caller names, or else the topic's mapping, or else its subjects. */
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { PlainSchemas, ProduceOptions } from '../../public/schemas.ts';
import { type MessageFinder, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import type { TopicSchema } from './input-to-encode.ts';
import { problemOf } from './record-decoder.ts';
import { RegisteredMessages } from './registered-messages.ts';
import { contextOf, RegistryApi } from './registry-api.ts';
import { latestSchema, type StoredSchema, schemaById } from './registry-entries.ts';
import { guidPrefix, idPrefix, type RecordField } from './schema-ids.ts';
import { SchemaLoader } from './schema-loader.ts';
import { type MappingSession, topicMapping } from './topic-mapping.ts';
import { fieldsWithSubject } from './topic-subjects.ts';

export interface FieldSchema extends TopicSchema {
  /** The subject or the id by which it was found. */
  readonly wanted: string | number;
  readonly stored: StoredSchema;
  /** Such as `schema 5 of subject "orders-value"`. */
  readonly name: string;
  /** Whether the caller named the schema, and its Protobuf message. */
  readonly isNamed: boolean;
  readonly isMessageNamed: boolean;
  readonly findMessage: MessageFinder;
  readonly prefix: Buffer;
  readonly idIn: NonNullable<ProduceOptions['schemaIdIn']>;
}

export interface SchemaChoice {
  /** The fields to which the topic's mapping or subjects apply. */
  readonly fields: readonly RecordField[];
  /** A sentence that says how to write without the topic's schema. */
  readonly bypass?: string;
  /** The ids that some subjects stand for, in place of their latest versions. */
  readonly ids?: ReadonlyMap<string, number>;
  readonly onMappingDenied?: () => void;
}

const FIELDS = ['key', 'value'] as const;

export async function fieldSchemas(
  session: MappingSession,
  topic: string,
  options: ProduceOptions,
  choice: SchemaChoice,
): Promise<FieldSchema[]> {
  const named = FIELDS.filter((field) => options[`${field}Schema`] !== undefined);
  if (named.length === 0 && options.schemaIdIn === 'none')
    throw invalid('schemaIdIn requires keySchema or valueSchema.');
  const others = choice.fields.filter((field) => !named.includes(field));
  const mapping = named.length + others.length === 0 ? {} : await topicMapping(session, topic, choice.onMappingDenied);

  const api = new RegistryApi(session);
  const lookup = { api, loader: new SchemaLoader(api), messages: new RegisteredMessages(session), topic, choice };
  const schemas: FieldSchema[] = [];
  for (const field of named) schemas.push(await schemaOf(lookup, field, options, mapping));
  try {
    const isMapped = (field: RecordField): boolean => mapping[`${field}Schema`] !== undefined;
    const withSubject = others.every(isMapped) ? [] : await fieldsWithSubject(session, topic);
    for (const field of others.filter((each) => isMapped(each) || withSubject.includes(each)))
      schemas.push(await schemaOf(lookup, field, options, mapping));
  } catch (cause) {
    if (!(cause instanceof TestkitError) || cause.code === 'OTTLA_INVALID_ARGUMENT' || session.signal.aborted)
      throw cause;
    const problem = `Nothing was written, because the schemas of topic ${quoted(topic)} could not be looked up.`;
    throw new TestkitError(cause.code, [problem, cause.message, choice.bypass].join(' ').trim(), { cause });
  }

  for (const field of FIELDS) {
    if (options[`${field}Message`] !== undefined && !schemas.some((schema) => schema.field === field))
      throw invalid(`${field}Message requires ${field}Schema.`);
  }
  return schemas;
}

/** Rejects if a reader's options are incomplete, or name a schema or a message that cannot be used. */
export async function checkPlainSchemas(session: MappingSession, topic: string, options: PlainSchemas): Promise<void> {
  if ((options.keySchema ?? options.valueSchema) !== undefined && options.schemaIdIn !== 'none') {
    throw invalid(
      'To read with a given schema, set schemaIdIn to "none". A record that has a schema id needs neither.',
    );
  }
  for (const { field, parsed, message } of await fieldSchemas(session, topic, options, { fields: [] })) {
    try {
      if (message !== undefined) parsed.messageName!(message);
    } catch (cause) {
      throw cause instanceof ValueError ? invalid(`A ${problemOf(field, cause)}`) : cause;
    }
  }
}

interface Lookup {
  readonly api: RegistryApi;
  readonly loader: SchemaLoader;
  readonly messages: RegisteredMessages;
  readonly topic: string;
  readonly choice: SchemaChoice;
}

async function schemaOf(
  lookup: Lookup,
  field: RecordField,
  options: ProduceOptions,
  mapping: PlainSchemas,
): Promise<FieldSchema> {
  const [named, mapped] = [options[`${field}Schema`], mapping[`${field}Schema`]];
  const wanted = named ?? mapped ?? `${lookup.topic}-${field}`;
  const idIn = idPlace(field, options, mapped !== undefined);
  const isMapped = wanted === mapped && idIn === 'none';
  const message = options[`${field}Message`] ?? (wanted === mapped ? mapping[`${field}Message`] : undefined);

  const stored = await storedSchema(lookup, field, wanted);
  const name = `schema ${stored.id}${typeof wanted === 'string' ? ` of subject ${quoted(wanted)}` : ''}`;
  if (message !== undefined && stored.type !== 'PROTOBUF') {
    throw invalid(`${field}Message names a Protobuf message, but ${name} has the type ${stored.type}. Omit it.`);
  }
  if (idIn === 'header' && stored.guid === null) {
    throw invalid(`The registry has no GUID for ${name}, so a header cannot name it. Put the id in the prefix.`);
  }
  const parsed = await lookup.loader.load(stored).catch((cause: unknown) => {
    if (!(cause instanceof SchemaError)) throw cause;
    throw new TestkitError('OTTLA_REQUEST_FAILED', `Could not use ${name}. ${printable(cause.message)}`, { cause });
  });

  return {
    field,
    parsed,
    message,
    isMapped,
    wanted,
    stored,
    name,
    isNamed: named !== undefined,
    isMessageNamed: options[`${field}Message`] !== undefined,
    findMessage: lookup.messages.finder(stored.subject),
    prefix: idIn === 'header' ? guidPrefix(stored.guid!) : idPrefix(stored.id),
    idIn,
  };
}

/** A place that is meant for the other field's named schema must not add or remove an id against this one's readers. */
function idPlace(field: RecordField, options: ProduceOptions, hasMapping: boolean): FieldSchema['idIn'] {
  const usual = hasMapping ? 'none' : 'prefix';
  const { schemaIdIn: given = usual } = options;
  const isForOther =
    options[`${field}Schema`] === undefined && (options.keySchema ?? options.valueSchema) !== undefined;
  return isForOther && (hasMapping || given === 'none') ? usual : given;
}

async function storedSchema(
  { api, topic, choice }: Lookup,
  field: RecordField,
  wanted: string | number,
): Promise<StoredSchema> {
  // An id alone would be looked up in the default context.
  const pinned = typeof wanted === 'string' && contextOf(wanted) === '' ? (choice.ids?.get(wanted) ?? wanted) : wanted;
  if (typeof pinned === 'string') return latestSchema(api, pinned);
  const stored = await schemaById(api, pinned, `${topic}-${field}`);
  if (stored !== null) return stored;
  throw new TestkitError(
    'OTTLA_NOT_FOUND',
    `There is no schema with the id ${pinned}. Register it, or name a subject.`,
  );
}
