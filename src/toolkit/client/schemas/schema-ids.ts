/**
 * How a record names its schema:
 *
 *     prefix:  key or value = 0 | id int32 | Protobuf's message path | payload
 *     header:  __key_schema_id or __value_schema_id = 1 | GUID, 16 bytes | Protobuf's message path
 */
import type { RecordData } from '../../public/records.ts';

export type RecordField = 'key' | 'value';
type NewBytes = Pick<RecordData, RecordField> & { readonly headers: RecordData['rawHeaders'] };

export const ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const;
/** The bytes that both header names end with. */
export const ID_HEADER_SUFFIX = '_schema_id';
export const ID_MAGIC = 0;
const GUID_MAGIC = 1;
const ID_PREFIX_BYTES = 5;
const GUID_PREFIX_BYTES = 17;

export interface FramedPayload {
  /** An id, or a GUID. */
  readonly schema: number | string;
  readonly payload: Buffer;
  /** Present only if a header names the schema. */
  readonly messagePath?: Buffer;
}

/** Returns null for data that names no schema. A header takes precedence, as it does in Confluent's deserializers. */
export function framedPayload(
  field: RecordField,
  bytes: Buffer,
  headers: RecordData['rawHeaders'],
): FramedPayload | 'malformed header' | null {
  const header = headers.length === 0 ? null : (headers.findLast(([name]) => name === ID_HEADERS[field])?.[1] ?? null);
  const id = idOf(header ?? bytes);
  if (header === null) return id === null ? null : { schema: id, payload: bytes.subarray(ID_PREFIX_BYTES) };
  if (id !== null) return { schema: id, payload: bytes, messagePath: header.subarray(ID_PREFIX_BYTES) };
  if (header[0] !== GUID_MAGIC || header.length < GUID_PREFIX_BYTES) return 'malformed header';
  const guid = header.toString('hex', 1, GUID_PREFIX_BYTES).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  return { schema: guid, payload: bytes, messagePath: header.subarray(GUID_PREFIX_BYTES) };
}

/**
 * Returns the id in a new record's bytes, which has a meaning only in one registry. A GUID names the same schema
 * everywhere, and a key of eight bytes is more likely to be a Java Long.
 */
export function carriedId(field: RecordField, record: NewBytes): number | null {
  const bytes = field === 'key' ? record.key : record.value;
  if (bytes === null || (field === 'key' && bytes.length === 8)) return null;
  const framed = framedPayload(field, bytes, record.headers);
  return typeof framed !== 'string' && typeof framed?.schema === 'number' ? framed.schema : null;
}

/** A quick test that spares most records `carriedId`. */
export function mayCarryId({ key, value, headers }: NewBytes): boolean {
  return headers.length > 0 || key?.[0] === ID_MAGIC || value?.[0] === ID_MAGIC;
}

export function idPrefix(id: number): Buffer {
  const prefix = Buffer.alloc(ID_PREFIX_BYTES, ID_MAGIC);
  prefix.writeInt32BE(id, 1);
  return prefix;
}

export function guidPrefix(guid: string): Buffer {
  return Buffer.concat([Buffer.of(GUID_MAGIC), Buffer.from(guid.replaceAll('-', ''), 'hex')]);
}

/** Ids start at 1. A small number from Kafka's LongSerializer, which is a common key, would be read as id 0. */
function idOf(bytes: Buffer): number | null {
  if (bytes.length < ID_PREFIX_BYTES || bytes[0] !== ID_MAGIC) return null;
  const id = bytes.readInt32BE(1);
  return id > 0 ? id : null;
}
