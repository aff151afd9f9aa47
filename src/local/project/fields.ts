/** The fields of ottla.yaml as a JSON Schema. The reader follows it, and ottla.schema.json is a copy for editors. */
import { OPERATION_CODES, RESOURCE_TYPE_CODES } from '../../security/authorization/acl-types.ts';
import { PARTITIONERS } from '../../toolkit/client/records/partitioner.ts';
import type { NewSchema } from '../../toolkit/public/schemas.ts';
import type { AclRule } from '../../toolkit/public/security.ts';
import type { BrokerTopic } from '../broker-options.ts';
import { BROKERS_MAX } from '../cluster-layout.ts';
import { type DataType, isCallback, OPTION_ROWS } from '../start/option-table.ts';

/** A shape without a type takes any value, which is read as JSON text. */
export interface Shape {
  readonly type?: 'object' | 'array' | 'integer' | 'boolean' | readonly string[];
  readonly description?: string;
  readonly $comment?: string;
  readonly anyOf?: readonly Shape[];
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Shape;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: Shape | false;
  readonly required?: readonly string[];
}

const text: Shape = { type: ['string', 'number', 'boolean'] };
/** The reader resolves every field that has this comment. */
export const PATH: Shape = { ...text, $comment: 'A path, relative to this file.' };
const flag: Shape = { type: 'boolean' };
const integer = (minimum: number, maximum = 2 ** 31 - 1): Shape => ({ type: 'integer', minimum, maximum });
const choice = (names: readonly string[]): Shape => ({ ...text, enum: names });
const either = (...anyOf: Shape[]): Shape => ({ anyOf });
const list = (items: Shape): Shape => ({ type: 'array', items });
const map = (additionalProperties: Shape): Shape => ({ type: 'object', additionalProperties });
const settings = map(either(text, list(text)));
const operation = choice(['ALL', ...Object.keys(OPERATION_CODES)]);

function fields<Name extends string>(properties: Record<Name, Shape>, ...required: Name[]): Shape {
  return { type: 'object', properties, required, additionalProperties: false };
}

/** `expandAny` is a field of version 1 of the file, which must still load. */
const topic = fields<keyof BrokerTopic | 'seed' | 'expandAny'>(
  {
    name: text,
    partitions: integer(1),
    replicas: integer(1, 32_767),
    configs: settings,
    seed: PATH,
    records: list({}),
    keySchema: either(integer(1), text),
    valueSchema: either(integer(1), text),
    keyMessage: text,
    valueMessage: text,
    schemaIdIn: text,
    expandAny: { ...flag, description: 'Has no effect. A Protobuf Any always takes its JSON form.' },
    partitioner: choice(PARTITIONERS),
  },
  'name',
);

const schema = fields<keyof NewSchema>(
  {
    type: choice(['AVRO', 'PROTOBUF', 'JSON']),
    schema: either(text, {}),
    normalize: flag,
    references: list(fields({ name: text, subject: text, version: integer(-1) }, 'name', 'subject', 'version')),
  },
  'schema',
);

const rule = fields<keyof AclRule>(
  {
    principal: text,
    host: text,
    permission: choice(['ALLOW', 'DENY']),
    patternType: choice(['LITERAL', 'PREFIXED']),
    operation,
    operations: list(operation),
    producer: flag,
    consumer: flag,
    topic: text,
    group: text,
    transactionalId: text,
    cluster: flag,
    resourceType: choice(Object.keys(RESOURCE_TYPE_CODES)),
    resourceName: text,
  },
  'principal',
);

const SHAPES: Record<DataType, Shape> = {
  boolean: flag,
  count: integer(0),
  brokerCount: integer(1, BROKERS_MAX),
  port: integer(0, 65_535),
  text,
  host: text,
  path: PATH,
  paths: list(PATH),
  texts: list(text),
  snapshot: PATH,
  settings,
  users: list(fields({ username: text, password: text }, 'username', 'password')),
  acls: either(PATH, list(either(PATH, rule))),
  topics: list(either(text, topic)),
  schemas: map(either(PATH, schema)),
};

export const PROJECT_SHAPE = fields({
  ...Object.fromEntries(
    OPTION_ROWS.filter(([name, row]) => !row.flagOnly && !isCallback(row) && name !== 'project').map(
      ([name, { type, description }]) => [name, { ...SHAPES[type as DataType], description }],
    ),
  ),
  env: map(text),
});
