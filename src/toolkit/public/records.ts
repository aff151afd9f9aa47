import type { Bytes } from './bytes.ts';
import { parseDecodedJson } from './decoded-json.ts';
import { invalid, TestkitError } from './errors.ts';
import { rememberPartition } from './read-partitions.ts';
import type { DecodedFields, PlainSchemas, RecordSchema } from './schemas.ts';

/**
 * A record to produce. A key, value or header value is a string, bytes or `null`; anything else is written as JSON. If the
 * topic has a schema, such a key or value is encoded instead, and may hold a bigint, a Date or a Buffer at any depth.
 */
export interface NewRecord {
  readonly key?: unknown;
  /** `null` writes a tombstone. */
  readonly value: unknown;
  /** An object, or a list of `[name, value]` pairs if a name is repeated. */
  readonly headers?: Readonly<Record<string, unknown>> | readonly (readonly [string, unknown])[];
  /** Defaults to the partition that the partitioner chooses for the key, and to 0 for a record without a key. */
  readonly partition?: number;
  /** A `Date`, or milliseconds since the epoch. Defaults to the current time. */
  readonly timestamp?: number | bigint | Date;
  /** Those of a decoded record, whose Protobuf messages are kept. */
  readonly keySchema?: Pick<RecordSchema, 'message'> | undefined;
  readonly valueSchema?: Pick<RecordSchema, 'message'> | undefined;
}

/** Where a record is stored. */
export interface RecordPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
}

/** The stored content of a record. */
export interface RecordData extends RecordPosition, DecodedFields {
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  /** Every header in its original order, including repeated names. */
  readonly rawHeaders: readonly (readonly [string, Bytes | null])[];
  /** Present only if the timestamp is beyond 2^53, as it is in nanoseconds. `timestamp` is then rounded. */
  readonly exactTimestamp?: bigint;
  /** Present only if the record's transaction has not committed. Only `read_uncommitted` returns such records. */
  readonly transaction?: 'aborted' | 'open';
}

export interface RecordsOptions extends PlainSchemas {
  /**
   * Returns only the records that match an expression of the filter language, such as `value.total > 10`, or for which a
   * function returns true. A record on which either fails does not match, and the call rejects if that is every value.
   * `atLeast` and `max` count the matches.
   */
  readonly filter?: string | ((record: KafkaRecord) => unknown);
  /** Waits until the topic has this many records. By default, the call returns the records that exist now. */
  readonly atLeast?: number;
  /** The time limit for `atLeast`, by default 4000. Without `atLeast`, the call waits this long for a first record. */
  readonly timeoutMs?: number;
  /** Reads only this partition. */
  readonly partition?: number;
  /** Returns at most this many records, starting with the oldest. */
  readonly max?: number;
  /** Defaults to `read_committed`, which omits the records of aborted and open transactions. */
  readonly isolation?: 'read_committed' | 'read_uncommitted';
  /**
   * By default, keys and values are decoded by their schema ids or the topic's mapping, up to the limit of a result. With
   * true, the call fails at that limit, and false turns decoding off. `key` and `value` always hold the stored bytes.
   */
  readonly decode?: boolean;
}

/** Selects the JSON form in which every record has the same fields, and its key, value and headers are in base64. */
export type RecordEncoding = 'base64';

const SHOWN_LENGTH_MAX = 60;

/** A record that was read from a topic. */
export class KafkaRecord implements RecordData {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  readonly rawHeaders: RecordData['rawHeaders'];
  declare readonly exactTimestamp?: bigint;
  declare readonly transaction?: 'aborted' | 'open';
  /** The key in decoded form, if it has a schema. An integer beyond 2^53 is a bigint. */
  declare readonly decodedKey?: unknown;
  /** The value in decoded form, if it has a schema. An integer beyond 2^53 is a bigint. */
  declare readonly decodedValue?: unknown;
  declare readonly keySchema?: RecordSchema;
  declare readonly valueSchema?: RecordSchema;
  /** The reason why a key that seems to name a schema could not be decoded. */
  declare readonly keyError?: string;
  /** The reason why a value that seems to name a schema could not be decoded. */
  declare readonly valueError?: string;
  /** The headers as UTF-8 text. If a name is repeated, the last value is used. */
  readonly headers: Readonly<Record<string, string | null>>;

  constructor(data: RecordData) {
    this.topic = data.topic;
    this.partition = data.partition;
    this.offset = data.offset;
    this.timestamp = data.timestamp;
    this.key = data.key;
    this.value = data.value;
    this.rawHeaders = [...data.rawHeaders];
    rememberPartition(this);
    this.headers = Object.fromEntries(data.rawHeaders.map(([name, value]) => [name, value?.toString() ?? null]));
    if (data.exactTimestamp !== undefined) this.exactTimestamp = data.exactTimestamp;
    if (data.transaction !== undefined) this.transaction = data.transaction;
    if (data.keySchema !== undefined) this.keySchema = data.keySchema;
    if (data.decodedKeyJson !== undefined) this.decodedKey = parseDecodedJson(data.decodedKeyJson);
    if (data.keyError !== undefined) this.keyError = data.keyError;
    if (data.valueSchema !== undefined) this.valueSchema = data.valueSchema;
    if (data.decodedValueJson !== undefined) this.decodedValue = parseDecodedJson(data.decodedValueJson);
    if (data.valueError !== undefined) this.valueError = data.valueError;
  }

  /** Returns the value as UTF-8 text, or `null` for a tombstone. */
  text(): string | null {
    return this.value?.toString() ?? null;
  }

  /**
   * Test runners print this in a failed assertion, in which a Buffer would take one line for each byte. Only `JSON.stringify`
   * passes `name`, and gets the bytes, so that its result can be produced again.
   */
  toJSON(name?: string): object {
    if (name !== undefined) return { ...this };
    const textOf = (bytes: Bytes | null): unknown => {
      const text = bytes?.toString() ?? null;
      return text?.includes('\uFFFD') ? { base64: bytes!.toString('base64') } : text;
    };
    const rawHeaders = this.rawHeaders.map(([header, value]) => [header, textOf(value)]);
    return { ...this, key: textOf(this.key), value: textOf(this.value), rawHeaders };
  }

  /** Returns the decoded value if it has a schema, and otherwise parses it as JSON. Returns `null` for a tombstone. */
  json<T = unknown>(): T {
    if (this.decodedValue !== undefined) return this.decodedValue as T;
    const record = `offset ${this.offset} in partition ${this.partition} of topic "${this.topic}"`;
    if (this.valueError !== undefined) throw invalid(`The value at ${record} is not decoded. ${this.valueError}`);
    const text = this.text() ?? 'null';
    try {
      return JSON.parse(text);
    } catch (cause) {
      const start = JSON.stringify(text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}…` : text);
      const message = `The value at ${record} is not JSON: ${start}. Read it with text(), or use its bytes in value.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message, { cause });
    }
  }
}
