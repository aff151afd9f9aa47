/**
 * Reads and writes the fields of one message with the library's reader and writer. The library's `fromBinary` is not used,
 * because it ignores wire types, lets a field run past the end of its message, and has no limit on what it allocates.
 */
import { isUtf8 } from 'node:buffer';
import type { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { DECODED_LENGTH_MAX, DEPTH_MAX, ValueError } from '../parsed-schema.ts';
import type { Catalog } from './catalog.ts';
import { wire } from './library.ts';
import {
  type EnumType,
  type Field,
  type FieldType,
  isMessage,
  isPackable,
  type MessageType,
  typeNameOf,
} from './linked-file.ts';
import type { Scalar } from './proto-file.ts';

/** A message is at most two levels of JSON. Protobuf's own libraries have the same limit. */
export const MESSAGE_DEPTH_MAX = DEPTH_MAX / 2;
/** The limit on the values in one record, which bounds the memory that is used before any JSON is written. */
export const VALUES_MAX = 2_000_000;

const VARINT = 0;
const FIXED64 = 1;
const DELIMITED = 2;
const START_GROUP = 3;
const END_GROUP = 4;
const FIXED32 = 5;

/** A 64-bit integer is a bigint, and an enum is a number. A message stays in its encoded form. */
export type WireValue = number | bigint | boolean | string | Uint8Array;
/** All occurrences of each field. The last one of a singular scalar counts, and those of a singular message are merged. */
export type WireFields = Map<Field, WireValue[]>;

/** Rethrows an error with a longer path. Paths are built while unwinding, so that valid records do not pay for them. */
export function rethrowAt(step: string, error: unknown): never {
  throw error instanceof ValueError ? new ValueError(step + error.path, error.message) : error;
}

export function checkDepth(depth: number): void {
  if (depth >= MESSAGE_DEPTH_MAX) throw new ValueError('', `is nested more than ${MESSAGE_DEPTH_MAX} messages deep`);
}

export function checkRequired(type: MessageType, present: ReadonlyMap<Field, unknown>): void {
  const missing = type.requiredFields.find((field) => !present.has(field));
  if (missing !== undefined) throw new ValueError(`.${missing.key}`, 'is required, but is missing');
}

export function zeroOf(type: Scalar | EnumType): WireValue {
  if (typeof type !== 'string') return type.node.values[0]!.number;
  if (type === 'string') return '';
  if (type === 'bytes') return new Uint8Array(0);
  if (type === 'bool') return false;
  return type.endsWith('64') ? 0n : 0;
}

/** A negative zero is not the default value. */
export function isZero(value: WireValue): boolean {
  return value instanceof Uint8Array
    ? value.length === 0
    : Object.is(value, 0) || value === 0n || value === '' || value === false;
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** This member of a decoded message holds the fields that its schema does not declare, in base64. */
export const UNKNOWN_MEMBER = '@unknown';

/** Reads the messages of one record. */
export class FieldReader {
  /** The number of unknown fields so far. */
  skippedCount = 0;
  readonly #catalog: Catalog;
  #valueCount = 0;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** Merges the encoded messages in `parts`. `unknown` receives the bytes of the other fields. Throws a ValueError. */
  read(type: MessageType, parts: readonly WireValue[], unknown?: WireValue[]): WireFields {
    const fields: WireFields = new Map();
    let oneofs: Map<string, Field> | undefined;
    for (const part of parts as readonly Uint8Array[]) {
      if (part.length === 0) continue;
      const reader = new (wire().BinaryReader)(part);
      while (reader.pos < reader.len) {
        let field: Field | undefined;
        try {
          const start = reader.pos;
          const [number, wireType] = reader.tag();
          field = this.#catalog.fieldNumbered(type, number);
          if (field === undefined) {
            reader.skip(wireType, number, MESSAGE_DEPTH_MAX);
            this.skippedCount++;
            if (unknown !== undefined) this.#add(unknown, part.subarray(start, reader.pos));
            continue;
          }
          if (field.oneof !== null) {
            oneofs ??= new Map();
            const previous = oneofs.get(field.oneof);
            if (previous !== undefined && previous !== field) fields.delete(previous);
            oneofs.set(field.oneof, field);
          }
          if (!fields.has(field)) fields.set(field, []);
          this.#readValues(reader, field, wireType, fields.get(field)!);
        } catch (error) {
          // The library reports malformed input with plain errors.
          const problem = error instanceof ValueError ? error.message : 'is truncated or is not valid Protobuf';
          throw new ValueError(field === undefined ? '' : `.${field.key}`, problem);
        }
      }
    }
    return fields;
  }

  #readValues(reader: BinaryReader, field: Field, wireType: number, values: WireValue[]): void {
    const { type } = field;
    if (wireType === DELIMITED && field.isRepeated && isPackable(type)) {
      const packed = new (wire().BinaryReader)(reader.bytes());
      while (packed.pos < packed.len) this.#add(values, readValue(packed, type));
    } else if (wireType !== wireTypeOf(field)) {
      throw new ValueError('', `has the wire type ${wireType}, which does not fit its type ${typeNameOf(type)}`);
    } else this.#add(values, wireType === START_GROUP ? readGroup(reader, field.number) : readValue(reader, type));
  }

  #add(values: WireValue[], value: WireValue): void {
    if (++this.#valueCount > VALUES_MAX)
      throw new ValueError('', `exceeds the limit of ${VALUES_MAX} values in a record`);
    values.push(value);
  }
}

function readValue(reader: BinaryReader, type: FieldType): WireValue {
  if (typeof type !== 'string') return type.kind === 'enum' ? reader.int32() : reader.bytes();
  if (type !== 'string' && type !== 'bytes') return reader[type]();
  const bytes = reader.bytes();
  if (bytes.length > DECODED_LENGTH_MAX) throw new ValueError('', `is longer than ${DECODED_LENGTH_MAX} bytes`);
  if (type === 'bytes') return bytes;
  // The library's decoder would drop a leading byte order mark.
  if (!isUtf8(bytes)) throw new ValueError('', 'is not valid UTF-8');
  return bufferOf(bytes).toString();
}

/** Returns the fields of a group without its end tag. */
function readGroup(reader: BinaryReader, number: number): Uint8Array {
  const bytes = reader.skip(START_GROUP, number, MESSAGE_DEPTH_MAX);
  const tagLength = Math.ceil((35 - Math.clz32(number)) / 7);
  return bytes.subarray(0, bytes.length - tagLength);
}

function wireTypeOf({ type, node }: Field): number {
  if (isMessage(type)) return node.group === null ? DELIMITED : START_GROUP;
  switch (type) {
    case 'string':
    case 'bytes':
      return DELIMITED;
    case 'double':
    case 'fixed64':
    case 'sfixed64':
      return FIXED64;
    case 'float':
    case 'fixed32':
    case 'sfixed32':
      return FIXED32;
    default:
      return VARINT;
  }
}

/** Writes the values of a field that does not hold messages. They must fit its type. */
export function writeScalars(writer: BinaryWriter, field: Field, values: readonly WireValue[]): void {
  if (values.length === 0) return;
  const method = typeof field.type === 'string' ? field.type : 'int32';
  if (field.isPacked) writer.tag(field.number, DELIMITED).fork();
  for (const value of values) {
    if (!field.isPacked) writer.tag(field.number, wireTypeOf(field));
    writer[method](value as never);
  }
  if (field.isPacked) writer.join();
}

export function writeMessage(writer: BinaryWriter, field: Field, writeFields: () => void): void {
  writer.tag(field.number, wireTypeOf(field));
  if (field.node.group === null) writer.fork();
  writeFields();
  if (field.node.group === null) writer.join();
  else writer.tag(field.number, END_GROUP);
}
