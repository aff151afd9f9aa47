import * as v from 'valibot';
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import { compressionTypes } from '../../../wire/records/record-batch.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { PARTITIONERS } from '../../client/records/partitioner.ts';
import { INT32_MAX, SCHEMA_TYPES } from '../../client/schemas/registry-entries.ts';
import { schemaExample, topicSchemas } from '../../client/schemas/schema-example.ts';
import { checkSchema, deleteSubject, registerSchema, setCompatibility } from '../../client/schemas/subject-changes.ts';
import { describeSchema, listSchemas } from '../../client/schemas/subjects.ts';
import { described, noInput, optional, topicField } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';

const subjectName = (rule = 'must be the name of a subject') => v.pipe(v.string(rule), v.nonEmpty(rule));
const subjectField = () => described(subjectName(), 'The name of the subject, such as orders-value.');

/** The fields of a NewSchema. */
export function newSchemaFields() {
  const reference = v.strictObject(
    {
      name: described(v.string('must be text'), "An Avro type's full name, a Protobuf import's path, or a $ref."),
      subject: subjectName(),
      version: described(integer(-1, INT32_MAX), '-1 stands for the latest version.'),
    },
    'must be an object, such as { name: "shop.Item", subject: "item", version: 1 }',
  );
  const isSchema = (schema: unknown) => typeof schema === 'string' || (typeof schema === 'object' && schema !== null);
  return {
    type: optional(v.picklist(SCHEMA_TYPES), 'Defaults to AVRO.'),
    schema: described(
      v.pipe(v.nonOptional(v.unknown()), v.check(isSchema, 'must be the text of a schema, or an object')),
      'The text of the schema. An Avro or JSON schema may also be an object or an array.',
    ),
    references: optional(v.array(reference, 'must be an array'), 'The registered schemas that this one uses.'),
    normalize: optional(v.boolean('must be true or false'), 'Ignores the order of properties, imports and options.'),
  };
}

export const partitionerField = () =>
  optional(
    v.picklist(PARTITIONERS),
    "Hashes keys like this client, or like this value of librdkafka's setting. Defaults to the partitioner that the topic's newest keys agree with, or else to java.",
  );

function schemaFields(verb: 'Encodes' | 'Decodes') {
  const rule = 'must be the name of a subject or the id of a schema';
  const schema = (field: string) =>
    optional(
      v.union([subjectName(rule), integer(1, INT32_MAX, 'the name of a subject')], rule),
      `${verb} each ${field} with the latest version of this subject, or with the schema of this id.`,
    );
  const message = (field: string) =>
    optional(
      v.string('must be the name of a Protobuf message'),
      `The Protobuf message of each ${field}. Defaults to the first message of the schema.`,
    );
  return {
    keySchema: schema('key'),
    valueSchema: schema('value'),
    keyMessage: message('key'),
    valueMessage: message('value'),
  };
}

/** The fields of PlainSchemas. */
export function plainSchemaFields() {
  return {
    ...schemaFields('Decodes'),
    schemaIdIn: optional(v.picklist(['none']), 'Must be none if a schema is given. It implies decode.'),
  };
}

/** The fields of ProduceOptions. */
export function produceOptionFields() {
  return {
    compression: optional(v.picklist(compressionTypes), 'Defaults to none.'),
    spread: optional(
      v.boolean('must be true or false'),
      'Distributes the records that have neither a key nor a partition round-robin. By default they go to partition 0.',
    ),
    partitioner: partitionerField(),
    ...schemaFields('Encodes'),
    schemaIdIn: optional(
      v.picklist(['prefix', 'header', 'none']),
      "Defaults to prefix, which puts the id before the payload. header puts the schema's GUID in a header. none writes only the payload, and is the default where the topic's settings name a schema.",
    ),
  };
}

export const decodeField = () =>
  optional(
    v.boolean('must be true or false'),
    'Decodes the keys and values that name a registered schema, and those of internal topics.',
  );

export const schemaOperations = {
  listSchemas: { input: noInput, run: listSchemas },
  describeSchema: {
    input: () =>
      v.strictObject({
        subject: subjectField(),
        version: optional(integer(1, INT32_MAX), 'Defaults to the latest version.'),
      }),
    run: describeSchema,
  },
  schemaExample: {
    input: () =>
      v.strictObject({
        subject: subjectField(),
        message: optional(
          v.string('must be the name of a Protobuf message'),
          'The Protobuf message. Defaults to the first one.',
        ),
      }),
    run: schemaExample,
  },
  topicSchemas: { input: () => v.strictObject({ topic: topicField() }), run: topicSchemas },
  registerSchema: {
    input: () => v.strictObject({ subject: subjectField(), ...newSchemaFields() }),
    run: registerSchema,
  },
  checkSchema: {
    input: () => v.strictObject({ subject: subjectField(), ...newSchemaFields() }),
    run: checkSchema,
  },
  deleteSubject: {
    input: () =>
      v.strictObject({
        subject: subjectField(),
        version: optional(integer(1, INT32_MAX), 'Deletes only this version.'),
        permanent: optional(
          v.boolean('must be true or false'),
          'Also removes the schemas, so that their ids are gone.',
        ),
      }),
    run: deleteSubject,
  },
  setCompatibility: {
    input: () =>
      v.strictObject({
        subject: subjectField(),
        level: described(v.nullable(v.picklist(COMPATIBILITY_LEVELS)), 'null returns to the global level.'),
      }),
    run: setCompatibility,
  },
} satisfies Implementations<ClientSession>;
