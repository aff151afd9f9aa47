/** The bodies that exist only over HTTP. `npm run generate` reads them for the OpenAPI description. */
import type { WriteOutcome } from '../../public/errors.ts';
import type { RecordPosition } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';

/** The reason why a call failed. */
export interface ErrorBody {
  /** A stable code, such as OTTLA_NOT_FOUND. */
  code: string;
  /** The cause and the way out. The wording may change. */
  message: string;
  /** The Kafka error that caused the failure, such as MESSAGE_TOO_LARGE. */
  kafkaError: string | null;
  /** What a failed write or copy has stored. */
  write?: WriteOutcome;
}

/** A record whose key and value are each text as a string, a JSON document as itself, or null. */
export interface RecordBody
  extends RecordPosition,
    Omit<DecodedFields, 'decodedKeyJson' | 'decodedValueJson' | 'logicalKeyJson' | 'logicalValueJson'> {
  key?: unknown;
  /** Replaces `key` if the bytes are not UTF-8. */
  keyBase64?: string;
  value?: unknown;
  /** Replaces `value` if the bytes are not UTF-8. */
  valueBase64?: string;
  /** An object, or a list if an object would lose a repeated name, the order or binary data. */
  headers: Record<string, string | null> | RecordHeader[];
  /** Only `read_uncommitted` returns records with this field. */
  transaction?: 'aborted' | 'open';
  /** With `decode`, the decoded key. Its numbers have their exact digits. */
  decodedKey?: unknown;
  /** With `decode`, the decoded value. Its numbers have their exact digits. */
  decodedValue?: unknown;
}

/** A record as `encoding=base64` returns it. Every field is always present, except for those that `decode` adds. */
export interface Base64Record extends RecordPosition, DecodedFields {
  /** Milliseconds since the epoch, as an exact 64-bit integer. */
  timestamp: number;
  keyBase64: string | null;
  valueBase64: string | null;
  headers: Base64Header[];
  /** It is always null with `read_committed`. */
  transaction: 'aborted' | 'open' | null;
}

/**
 * A record to write. Either `value` or `valueBase64` is required. A Record or Base64Record is accepted too, and its
 * position is then ignored. With a schema, `key` or `value` is the JSON value to encode.
 */
export interface NewRecordBody {
  key?: unknown;
  keyBase64?: string | null;
  value?: unknown;
  valueBase64?: string | null;
  /** These replace `key` and `value` with text that is treated like an argument of `ottla produce`. */
  typedKey?: string;
  typedValue?: string;
  headers?: Record<string, unknown> | (NewHeader | unknown[])[];
  /** Defaults to the partitioner's choice for the key. */
  partition?: number;
  /** Milliseconds since the epoch. */
  timestamp?: number;
}

/** A header. `valueBase64` replaces `value` if the bytes are not UTF-8. */
type RecordHeader = { name: string; value?: unknown; valueBase64?: string };
/** A header whose value is in base64. */
type Base64Header = { name: string; valueBase64: string | null };
/** A header to write. */
type NewHeader = { name: string; value?: unknown; valueBase64?: string | null };
