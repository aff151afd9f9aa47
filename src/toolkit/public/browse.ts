/** The types of the operations behind the web console's topic list and Records view. */
import type { FilterFailures } from './filters.ts';
import type { RecordSchema } from './schemas.ts';
import type { TopicSummary } from './topics.ts';

/** A key, a value or a header value, or the start of one. */
export interface ContentBytes {
  readonly base64: string;
  /** The size of the stored bytes. */
  readonly size: number;
  readonly truncated: boolean;
}

/** A key or a value, or the start of one, with its decoded form. */
export interface Content extends ContentBytes {
  /** With `decode`, the schema that a key or a value names. */
  readonly schema?: RecordSchema;
  /** With `decode`, the decoded form as JSON text, or the start of it. */
  readonly decodedJson?: string;
  /** Present only if `decodedJson` is cut short. */
  readonly decodedTruncated?: true;
  /** With `decode`, the reason why a key or a value that seems to name a schema could not be decoded. */
  readonly decodeError?: string;
  /** With `decode`, the full name of the Avro record. */
  readonly recordName?: string;
}

/** An offset in a partition. */
export interface RecordAddress {
  readonly partition: number;
  readonly offset: number;
}

/** A record whose content may be truncated. */
export interface BrowsedRecord extends RecordAddress {
  /** Milliseconds since the epoch, or -1. */
  readonly timestamp: number;
  /** The digits of a timestamp beyond 2^53. `timestamp` is then rounded. */
  readonly exactTimestamp?: string;
  readonly key: Content | null;
  /** Null for a tombstone. */
  readonly value: Content | null;
  readonly headers: readonly BrowsedHeader[];
  /** The number of stored headers. A preview may list fewer. */
  readonly headerCount: number;
  /** The size of the key, the value and the headers. */
  readonly size: number;
  /** Whether anything is cut short or omitted. `readRecord` returns the rest. */
  readonly truncated: boolean;
  /** Present only if the record's transaction has not committed. */
  readonly transaction?: 'aborted' | 'open';
  /** With `search`, the first match in the value, or else in the key, or else in the headers. */
  readonly match?: SearchMatch;
  /** With `columns`, the start of each result: a string as it is, and anything else as JSON. Null if evaluation failed. */
  readonly columns?: readonly (string | null)[];
}

/** The text that a search has found, with some of the text around it. An ellipsis marks where that is cut short. */
export interface SearchMatch {
  /** A header is shown as `name: value`. */
  readonly field: 'key' | 'value' | 'header';
  readonly before: string;
  readonly text: string;
  readonly after: string;
}

/** The records that a call is about. Calls that continue each other must repeat these fields. */
export interface RecordFilter {
  readonly topic: string;
  /** Defaults to all partitions. */
  readonly partition?: number | undefined;
  /** Plain text that a key, a value, a header name or a header value must contain, in upper or lower case. */
  readonly search?: string | undefined;
  /** An expression of the filter language that a record must match, such as `value.total > 10`. */
  readonly filter?: string | undefined;
  /** Up to 10 expressions of the filter language, such as `value.customer.name`, to evaluate for each returned record. */
  readonly columns?: readonly string[] | undefined;
  /** Decodes the keys and values that name a schema. `search` then also matches their decoded text. */
  readonly decode?: boolean | undefined;
  /** With decode, shows Avro's dates and times as ISO 8601 text. A filter and a search still see their numbers. */
  readonly formatTimes?: boolean | undefined;
  /** The most records to return, up to 500. Defaults to 50. */
  readonly limit?: number | undefined;
}

/** A page starts at the end of the topic, unless one of these fields is given. */
export interface PageOptions extends RecordFilter {
  /**
   * Defaults to `newest`. With `oldest`, the pages go forwards: from the start of the topic, from `offset`, or from
   * `timestamp`.
   */
  readonly order?: 'newest' | 'oldest' | undefined;
  /** The `cursor` of the previous page. It takes precedence over `offset` and `timestamp`. */
  readonly cursor?: string | undefined;
  /** Starts with the record at this offset, in each partition, and continues with older ones. */
  readonly offset?: number | undefined;
  /** Selects the records up to this time, or with the order `oldest` those from this time on. */
  readonly timestamp?: number | undefined;
}

export interface PageProgress {
  /**
   * Continues with the next page, or is null after the last. A call has a time limit, so a page with a cursor may be
   * short or empty, as is usual during a search.
   */
  readonly cursor: string | null;
  /** The number of offsets that this call has passed. */
  readonly scanned: number;
  /** The number of offsets that are left after the cursor. */
  readonly remaining: number;
  /** The partitions whose records are missing, because they have no reachable leader. */
  readonly unavailable: readonly number[];
  /** With `filter`, the records of this call on which it failed. */
  readonly failures?: FilterFailures;
}

/** A page of records. */
export interface RecordPage extends PageProgress {
  /** In the requested order. The records of one partition are always sorted by their offsets. */
  readonly records: readonly BrowsedRecord[];
  /** The end of the topic at the time of this call. Pass that of the first page to `tailRecords`, or that of the last forward page as `cursor`. */
  readonly position: string;
}

/** A page of records as JSON Lines. */
export interface ExportPage extends PageProgress {
  /** Whole records as JSON Lines, in the requested order. Every line ends with a line feed. */
  readonly lines: string;
  readonly count: number;
}

export interface TailOptions extends RecordFilter {
  /** The `position` of the first page or of the previous call. */
  readonly position: string;
  /** Up to 500 records that were returned as `open`, and whose outcome the caller wants to know. */
  readonly open?: readonly RecordAddress[] | undefined;
}

/** The changes to a topic since a position. */
export interface RecordTail {
  /** The newest records after the position, newest first. */
  readonly records: readonly BrowsedRecord[];
  /** The number of older offsets after the position that were not read. Transaction markers count too. */
  readonly skipped: number;
  /** A cursor for `browseRecords` that continues below `records`, with the skipped ones. Null if none were skipped. */
  readonly cursor: string | null;
  readonly position: string;
  /** The topic was deleted and created again, so all records from earlier calls are gone. */
  readonly recreated: boolean;
  /** The log start offset of each partition that was read. Retention or a reset has deleted the records below it. */
  readonly starts: readonly RecordAddress[];
  /** The records of `open` whose transaction has ended. */
  readonly settled: readonly SettledRecord[];
  /** With `filter`, the records of this call on which it failed. */
  readonly failures?: FilterFailures;
  readonly unavailable: readonly number[];
}

/** A record whose transaction has ended. */
export interface SettledRecord extends RecordAddress {
  readonly aborted: boolean;
}

export interface ReadRecordOptions extends RecordAddress {
  readonly topic: string;
  /** The limit on the key, on the value, and on the headers together. The default and the maximum are 16 MiB. */
  readonly maxBytes?: number | undefined;
  readonly decode?: boolean | undefined;
  /** With decode, shows Avro's dates and times as ISO 8601 text. A filter and a search still see their numbers. */
  readonly formatTimes?: boolean | undefined;
}

/** A topic with its size and health. */
export interface TopicStatistics extends TopicSummary {
  readonly id: string;
  /** Null if the caller lacks the DescribeConfigs permission. */
  readonly cleanupPolicy: string | null;
  /** The number of offsets in the logs, which includes transaction markers and the gaps that compaction leaves. */
  readonly records: number;
  /** The size of the leaders' logs. Null if the caller lacks the Describe permission on the cluster. */
  readonly bytes: number | null;
  /** The sum of the end offsets, for rates. Null if one of them is unknown; `records` and `bytes` are then too low. */
  readonly endOffsetSum: number | null;
  /** The number of partitions whose ISR lacks a replica. */
  readonly underReplicated: number;
  /** The number of partitions without a leader. */
  readonly leaderless: number;
  /** When it was last written to, in milliseconds since the epoch. It is absent if no reachable leader has records. */
  readonly lastWriteTime?: number;
}

/** A header of a browsed record. */
export interface BrowsedHeader {
  readonly name: string;
  readonly value: ContentBytes | null;
}
