/** Finds the schema that the properties of Confluent's line readers give, and its id in the registry. */

import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { RegistryApi, type RegistrySession } from '../../../toolkit/client/schemas/registry-api.ts';
import {
  int32,
  type StoredSchema,
  schemaById,
  subjectVersion,
} from '../../../toolkit/client/schemas/registry-entries.ts';
import type { RecordField } from '../../../toolkit/client/schemas/schema-ids.ts';
import { findSchema, registerSchema } from '../../../toolkit/client/schemas/subject-changes.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import type { SchemaReference, SchemaType } from '../../../toolkit/public/schemas.ts';
import { SCHEMA_LENGTH_MAX } from '../../../toolkit/schema-formats/parsed-schema.ts';
import { choiceOf, countOf, isOn, type Properties } from '../console/properties.ts';
import { readInputText } from '../input-file.ts';
import { FORMATS } from './registry.ts';

export interface FieldSettings {
  readonly type: SchemaType;
  readonly topic: string;
  readonly field: RecordField;
  readonly properties: Properties;
  readonly session: RegistrySession;
}

const STRATEGY_PACKAGE = 'io.confluent.kafka.serializers.subject.';

export async function givenSchema({ type, topic, field, properties, session }: FieldSettings): Promise<StoredSchema> {
  const [name, subject] = [`${field}.schema`, `${topic}-${field}`];
  if (properties.has(`${name}.id`)) {
    const id = countOf(properties, `${name}.id`, 0);
    const stored = await schemaById(new RegistryApi(session), id, subject);
    if (stored === null) throw invalid(`${name}.id is ${id}, but the registry has no such schema.`);
    return ofType(type, stored);
  }
  const path = properties.get(`${name}.file`);
  const text = properties.get(name) ?? (path && readInputText(path, SCHEMA_LENGTH_MAX));
  if (!text) {
    const other = field === 'key' ? ', or a key.serializer for keys without a schema' : '';
    throw invalid(`Give the ${field}'s schema with --property ${name}, ${name}.file or ${name}.id${other}.`);
  }
  return { type, subject, id: -1, guid: null, schema: text, references: referencesIn(properties, `${field}.refs`) };
}

export function subjectOf({ topic, field, properties }: FieldSettings, recordName: () => string): string {
  const strategies = ['TopicName', 'RecordName', 'TopicRecordName'].map((name) => `${STRATEGY_PACKAGE}${name}Strategy`);
  const strategy = choiceOf(properties, `${field}.subject.name.strategy`, strategies);
  if (strategy === strategies[0]) return `${topic}-${field}`;
  return strategy === strategies[1] ? recordName() : `${topic}-${recordName()}`;
}

/** Registers the schema or looks it up. As in Confluent's serializers, `use.latest.version` needs registration to be off. */
export async function registeredSchema(
  { type, properties, session }: FieldSettings,
  given: StoredSchema,
  subject: string,
): Promise<StoredSchema & { readonly isLatest?: true }> {
  const { schema, references } = given;
  const input = { subject, type, schema, references, normalize: isOn(properties, 'normalize.schemas') };
  if (isOn(properties, 'auto.register', isOn(properties, 'auto.register.schemas', true))) {
    return registerSchema(session, input);
  }
  if (isOn(properties, 'use.latest.version')) {
    return { ...ofType(type, await subjectVersion(new RegistryApi(session), subject)), isLatest: true };
  }
  const found = await findSchema(session, input);
  if (found !== null) return found;
  throw invalid(`Subject ${quoted(subject)} does not have this schema. Register it, or set auto.register=true.`);
}

function ofType(type: SchemaType, stored: StoredSchema): StoredSchema {
  if (stored.type === type) return stored;
  const { title, script } = FORMATS[stored.type];
  throw invalid(`Schema ${stored.id} is in ${title}. Use kafka-${script}-console-producer.`);
}

function referencesIn(properties: Properties, name: string): SchemaReference[] {
  try {
    const references = v.array(v.object({ name: v.string(), subject: v.string(), version: int32() }));
    return v.parse(references, JSON.parse(properties.get(name) ?? '[]'));
  } catch {
    throw invalid(`${name} must be JSON such as [{"name":"a.proto","subject":"a","version":1}].`);
  }
}
