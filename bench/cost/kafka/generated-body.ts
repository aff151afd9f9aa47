/** Generates a request body from its schema, with one array made wide or one string made long. */
import { buildBatch } from '../../../src/wire/records/records.ts';
import type { Field, Fields, Type } from '../../../src/wire/schema.ts';
import { includesVersion } from '../../../src/wire/versions.ts';
import type { Body } from '../../../test/support/clients/raw-client.ts';
import { messageOf } from '../../../test/support/old-messages.ts';
import { type Facts, groupId, NAME_COUNT, PARTITION_COUNT, topicName, transactionalId } from './broker.ts';

/** Fixed values by field name or by path, such as `timeoutMs` or `topics.numPartitions`. */
export type Values = Readonly<Record<string, unknown>>;

export interface Shape {
  /** The lengths of arrays by path. Any other array has one element. */
  readonly lengths: Readonly<Record<string, number>>;
  /**
   * What the elements of those arrays refer to: distinct unknown resources, the existing resources in a cycle, or the same existing
   * resource every time.
   */
  readonly names: 'unknown' | 'existing' | 'repeated';
  /** Returns the length to which a string is padded. */
  readonly stringLength?: (path: string, field: Field) => number;
}

export interface FieldPath {
  readonly path: string;
  readonly field: Field;
}

const batch = buildBatch({
  nowMs: Date.now(),
  records: [{ key: null, value: Buffer.from('value'), timestamp: Date.now() }],
});
const messageSet = messageOf(0, { value: Buffer.from('value') });
const FIRST_PRODUCE_VERSION_WITH_BATCHES = 3;
const PARTITION_FIELD = /^(index|partition|partitionIndex|partitionIndexes|partitions)$/;

/** Lists all fields of a version, at any depth. */
export function pathsOf(fields: Fields, version: number, prefix = ''): FieldPath[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    if (!includesVersion(field.versions, version)) return [];
    const type = field.type.kind === 'array' ? field.type.element : field.type;
    const path = prefix + name;
    return [{ path, field }, ...(type.kind === 'struct' ? pathsOf(type.fields, version, `${path}.`) : [])];
  });
}

/** Returns whether the broker of the Kafka rows has resources that this field can refer to. */
export function canNameExisting({ path, field }: FieldPath): boolean {
  const isEntity = ['topicName', 'groupId', 'transactionalId'].includes(field.options.entityType ?? '');
  return isEntity || /\.(topicId|resourceName)$/.test(path);
}

/** The position of an element in the innermost long array around it. It is null outside such arrays. */
type Position = number | null;

export function generateBody(
  message: { readonly fields: Fields; readonly version: number },
  shape: Shape,
  values: Values,
  facts: Facts,
): Body {
  const { lengths, names } = shape;
  const isLong = (path: string): boolean => Object.keys(lengths).some((long) => `${long}.`.startsWith(`${path}.`));

  const struct = (fields: Fields, prefix: string, position: Position): Body => {
    const body: Record<string, unknown> = {};
    for (const [name, field] of Object.entries(fields)) {
      if (!includesVersion(field.versions, message.version)) continue;
      const path = prefix + name;
      const key = path in values ? path : name;
      const fixed = values[key];
      const given: unknown = typeof fixed === 'function' ? fixed(names === 'repeated' ? 0 : (position ?? 0)) : fixed;
      const value = key in values && !isLong(path) ? given : generate(field.type, { path, field }, name, position);
      const length = field.type.kind === 'string' ? (shape.stringLength?.(path, field) ?? 0) : 0;
      if (value !== undefined) body[name] = length > 0 ? String(value ?? '').padEnd(length, 'x') : value;
    }
    return body;
  };

  const generate = (type: Type, at: FieldPath, name: string, position: Position): unknown => {
    const index = names === 'repeated' ? 0 : (position ?? 0);
    const isUnknown = names === 'unknown' && position !== null;
    switch (type.kind) {
      case 'array': {
        const length = lengths[at.path];
        const element = (own: Position) => generate(type.element, at, name, own);
        if (length === undefined) return [element(position)];
        return Array.from({ length }, (_, own) => element((position ?? 0) * length + own));
      }
      case 'struct':
        return struct(type.fields, `${at.path}.`, position);
      case 'string': {
        const text = isUnknown ? `unknown-${index}` : existingName(at.field, name, index);
        return at.field.type.kind === 'array' ? text.padEnd(shape.stringLength?.(at.path, at.field) ?? 0, 'x') : text;
      }
      case 'uuid':
        return name === 'topicId' && !isUnknown ? facts.topicIds[index % NAME_COUNT] : uuidOf(index);
      case 'records':
        return message.version < FIRST_PRODUCE_VERSION_WITH_BATCHES ? messageSet : batch;
      case 'bytes':
        return Buffer.from('bytes');
      default:
        if (PARTITION_FIELD.test(name)) return isUnknown ? index : Math.floor(index / NAME_COUNT) % PARTITION_COUNT;
        // Other numbers keep their defaults, except in an array, which has none.
        if (at.field.type.kind !== 'array') return undefined;
        return isUnknown && type.kind !== 'int8' ? index % 30_000 : 1;
    }
  };

  return struct(message.fields, '', null);
}

function existingName(field: Field, name: string, index: number): string {
  if (field.options.entityType === 'groupId') return groupId(index);
  if (field.options.entityType === 'transactionalId') return transactionalId(index);
  return field.options.entityType === 'topicName' || name === 'resourceName' ? topicName(index) : `name-${index}`;
}

function uuidOf(index: number): string {
  const bytes = Buffer.alloc(16, 7);
  bytes.writeUInt32BE(index);
  return bytes.toString('base64url');
}
