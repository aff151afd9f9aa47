/** Applies a time range, a text search and a filter to the batches of a scan, within the time limit of a call. */
import { quoted } from '../../../base/phrases.ts';
import type { Steps } from '../../../base/steps.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { RecordCursor } from '../../../wire/records/record-cursor.ts';
import type { Record } from '../../../wire/records/records.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordMatcher } from '../filter/record-matcher.ts';
import { ID_HEADER_SUFFIX, ID_MAGIC } from '../schemas/schema-ids.ts';
import { scannedRecord } from './scanned-record.ts';

export interface SearchOptions {
  readonly matcher: RecordMatcher;
  readonly topic: string;
  readonly partition: number;
  readonly isInTimeRange?: ((timestamp: number) => boolean) | undefined;
  /** Whether the text is also searched for in decoded records. */
  readonly decodes: boolean;
  /**
   * Returns the time that has passed since the call should have stopped decoding or filtering. It is negative until then,
   * and always if the call does neither.
   */
  readonly overdueMs: () => number;
}

/** A large batch is read from its start, so a search cannot stop inside it and continue later. It also blocks other readers. */
const LARGE_BATCH_OVERDUE_MS_MAX = 30_000;

/** How the records of one batch are examined. */
export interface BatchSearch {
  /** Tells from the position of a record in its batch whether the record is worth loading. */
  isCandidate(cursor: RecordCursor): boolean;
  matches(record: Record): Steps<boolean>;
}

export class RecordSearch {
  readonly #options: SearchOptions;

  constructor(options: SearchOptions) {
    this.#options = options;
  }

  /** A small record may take long to decode or to filter, so a search must be able to stop inside a batch. */
  get shouldStop(): boolean {
    return this.#options.overdueMs() >= 0;
  }

  /** Throws a TestkitError if the search has spent too long on the large batch that has this record. */
  assertInTime({ offset }: Record): void {
    const { overdueMs, topic } = this.#options;
    if (overdueMs() < LARGE_BATCH_OVERDUE_MS_MAX) return;
    const batch = `the batch at offset ${offset} in topic ${quoted(topic)}`;
    const problem = `Decoding ${batch} takes more than ${LARGE_BATCH_OVERDUE_MS_MAX / 1000} seconds, which is the limit.`;
    throw new TestkitError(
      'OTTLA_LIMIT_EXCEEDED',
      `${problem} Search without decode and filter, or from an earlier offset.`,
    );
  }

  /**
   * Returns null if no record of a batch can match. Most batches do not contain the text anywhere, and one pass over all
   * their bytes shows that. Only their records that may have a decoded form remain.
   */
  *ofBatch(bytes: Buffer): Steps<BatchSearch | null> {
    const { matcher, decodes, topic } = this.#options;
    if (matcher.text === null || (decodes && isInternalTopic(topic)) || (yield* matcher.text.isIn(bytes))) {
      return { isCandidate: () => true, matches: (record) => this.matches(record) };
    }
    if (!decodes) return null;
    const isMapped = yield* matcher.isMapped(topic);
    const hasIdHeaders = bytes.includes(ID_HEADER_SUFFIX);
    const isCandidate = (cursor: RecordCursor): boolean =>
      isMapped ||
      (cursor.valueSize > 0 && bytes[cursor.valuePosition] === ID_MAGIC) ||
      (cursor.keySize > 0 && bytes[cursor.keyPosition] === ID_MAGIC) ||
      (hasIdHeaders && cursor.headerCount > 0);
    return { isCandidate, matches: (record) => this.matches(record, false) };
  }

  *matches(record: Record, mayStoreText = true): Steps<boolean> {
    const { matcher, topic, partition, isInTimeRange } = this.#options;
    if (isInTimeRange?.(Number(record.timestamp)) === false) return false;
    return yield* matcher.matches(scannedRecord(record, topic, partition), mayStoreText);
  }
}
