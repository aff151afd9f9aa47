/**
 * The framing of records in the metadata log and in the coordinators' logs.
 *
 * - The value of a metadata record starts with three unsigned varints: the frame version (always 1), the record type
 *   and the record version. The body follows.
 * - The key of a coordinator record is an int16 record type, followed by the body in version 0.
 * - The value of a coordinator record is an int16 version, followed by the body.
 */
import { decode, encodeInto, type InputOf, type ValueOf } from './codec.ts';
import { metadataRecordSchemas } from './metadata-records.ts';
import { Reader } from './reader.ts';
import type { MessageSchema } from './schema.ts';
import { includesVersion } from './versions.ts';
import { WireError } from './wire-error.ts';
import { Writer } from './writer.ts';

const FRAME_VERSION = 1;

type MetadataRecordName = keyof typeof metadataRecordSchemas;

/** A decoded record of the metadata log, discriminated by `type`. */
export type KnownMetadataRecord = {
  [Name in MetadataRecordName]: {
    readonly type: Name;
    readonly version: number;
    readonly value: ValueOf<(typeof metadataRecordSchemas)[Name]>;
  };
}[MetadataRecordName];

/** A record whose type or version this release does not know. Its bytes are kept unchanged. */
export interface UnknownMetadataRecord {
  readonly type: 'unknown';
  readonly apiKey: number;
  readonly version: number;
  readonly bytes: Buffer;
}

export type MetadataRecord = KnownMetadataRecord | UnknownMetadataRecord;

const metadataSchemaByKey = new Map<number, MessageSchema>(
  Object.values(metadataRecordSchemas).map((schema) => [schema.apiKey ?? -1, schema]),
);

export function encodeMetadataRecord<S extends MessageSchema>(schema: S, version: number, value: InputOf<S>): Buffer {
  if (schema.kind !== 'metadata' || schema.apiKey === undefined)
    throw new WireError(`${schema.name} is not a metadata record`);
  const writer = new Writer(128);
  writer.uvarint(FRAME_VERSION);
  writer.uvarint(schema.apiKey);
  writer.uvarint(version);
  encodeInto(schema, version, value, writer);
  return writer.toBuffer();
}

/** Reads only the type and version of a metadata record. Returns null if its frame is unknown or truncated. */
export function readMetadataFrame(bytes: Buffer): { readonly apiKey: number; readonly version: number } | null {
  const reader = new Reader(bytes);
  try {
    return reader.uvarint() === FRAME_VERSION ? { apiKey: reader.uvarint(), version: reader.uvarint() } : null;
  } catch (error) {
    if (error instanceof WireError) return null;
    throw error;
  }
}

/** Returns the name of a metadata record's type, or null if this release cannot decode the record. */
export function metadataRecordName(bytes: Buffer): string | null {
  const frame = readMetadataFrame(bytes);
  if (frame === null) return null;
  const schema = metadataSchemaByKey.get(frame.apiKey);
  return schema !== undefined && includesVersion(schema.versions, frame.version) ? schema.name : null;
}

/** Throws WireError if the frame is invalid or the body of a known record cannot be decoded. */
export function decodeMetadataRecord(bytes: Buffer): MetadataRecord {
  const reader = new Reader(bytes);
  const frameVersion = reader.uvarint();
  if (frameVersion !== FRAME_VERSION) throw new WireError(`unsupported metadata record frame version ${frameVersion}`);
  const apiKey = reader.uvarint();
  const version = reader.uvarint();
  const schema = metadataSchemaByKey.get(apiKey);
  if (schema === undefined || !includesVersion(schema.versions, version)) {
    return { type: 'unknown', apiKey, version, bytes };
  }
  const value = decode(schema, version, bytes, reader.position);
  // The cast is safe because the name and the value come from the same schema.
  return { type: schema.name, version, value } as KnownMetadataRecord;
}

export function encodeCoordinatorKey<S extends MessageSchema>(schema: S, value: InputOf<S>): Buffer {
  if (schema.kind !== 'coordinator-key' || schema.apiKey === undefined) {
    throw new WireError(`${schema.name} is not a coordinator key`);
  }
  const writer = new Writer(128);
  writer.int16(schema.apiKey);
  encodeInto(schema, 0, value, writer);
  return writer.toBuffer();
}

export function encodeCoordinatorValue<S extends MessageSchema>(schema: S, version: number, value: InputOf<S>): Buffer {
  const writer = new Writer(256);
  writer.int16(version);
  encodeInto(schema, version, value, writer);
  return writer.toBuffer();
}

/** The record type that a coordinator key begins with. */
export function readCoordinatorKeyType(key: Buffer): number {
  return new Reader(key).int16();
}

export function decodeCoordinatorKey<S extends MessageSchema>(schema: S, key: Buffer): ValueOf<S> {
  const type = readCoordinatorKeyType(key);
  if (type !== schema.apiKey) throw new WireError(`coordinator key has type ${type}, expected ${schema.name}`);
  return decode(schema, 0, key, 2);
}

export function decodeCoordinatorValue<S extends MessageSchema>(
  schema: S,
  value: Buffer,
): { readonly version: number; readonly value: ValueOf<S> } {
  const version = new Reader(value).int16();
  return { version, value: decode(schema, version, value, 2) };
}
