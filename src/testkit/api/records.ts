/** A record to produce. A key, value or header value is a string, bytes or `null`; anything else is written as JSON. */
export interface NewRecord {
  readonly key?: unknown;
  /** `null` writes a tombstone. */
  readonly value: unknown;
  /** An object, or a list of `[name, value]` pairs if a name is repeated. */
  readonly headers?: Readonly<Record<string, unknown>> | readonly (readonly [string, unknown])[];
  /** Defaults to the partition that the Java client would choose for the key. */
  readonly partition?: number;
  /** Milliseconds since the epoch. Defaults to the current time. */
  readonly timestamp?: number;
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
export interface RecordData extends RecordPosition {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** Every header in its original order, including repeated names. */
  readonly rawHeaders: readonly (readonly [string, Buffer | null])[];
}

export interface RecordsOptions {
  /** Waits until the topic has this many records. By default, the call returns the records that exist now. */
  readonly atLeast?: number;
  /** The time limit for `atLeast`. */
  readonly timeoutMs?: number;
  /** Reads only this partition. */
  readonly partition?: number;
  /** Returns at most this many records, starting with the oldest. */
  readonly max?: number;
  /** Defaults to `read_committed`, which omits the records of aborted and open transactions. */
  readonly isolation?: 'read_committed' | 'read_uncommitted';
}

/** A record that was read from a topic. */
export class KafkaRecord implements RecordData {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly rawHeaders: RecordData['rawHeaders'];
  /** The headers as UTF-8 text. If a name is repeated, the last value is used. */
  readonly headers: Readonly<Record<string, string | null>>;

  constructor(data: RecordData) {
    this.topic = data.topic;
    this.partition = data.partition;
    this.offset = data.offset;
    this.timestamp = data.timestamp;
    this.key = data.key;
    this.value = data.value;
    this.rawHeaders = data.rawHeaders;
    this.headers = Object.fromEntries(data.rawHeaders.map(([name, value]) => [name, value?.toString() ?? null]));
  }

  /** Returns the value as UTF-8 text, or `null` for a tombstone. */
  text(): string | null {
    return this.value?.toString() ?? null;
  }

  /** Parses the value as JSON. Returns `null` for a tombstone. */
  json<T = unknown>(): T {
    return JSON.parse(this.text() ?? 'null');
  }
}
