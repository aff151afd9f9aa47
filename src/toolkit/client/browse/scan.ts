/** What the merge needs from the scan of one partition, in either direction. */
import type { RecordData } from '../../public/records.ts';
import type { FetchedPartition } from '../records/partition-requests.ts';
import type { RecordSearch } from './record-search.ts';

export interface ScanRange {
  readonly partition: number;
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  /** The approximate timestamp of the first record to read, if an earlier call has seen it. */
  readonly timestamp?: number | null;
}

export interface ScanStep {
  readonly search: RecordSearch | null;
  readonly count: number;
  readonly maxBytes: number;
}

export interface Scan {
  readonly partition: number;
  readonly isUnavailable: boolean;
  /** The memory that the fetched window and the decoded records take. */
  readonly heldBytes: number;
  /** The boundary between the offsets whose matches have been returned and the others. */
  readonly offset: number;
  readonly remaining: number;
  /** The timestamp of the next record, or an estimate until that is decoded. It is infinite before the first fetch. */
  readonly timestamp: number;
  readonly hasRecord: boolean;
  /** The offset from which the next window is fetched. */
  readonly fetchOffset: number;
  take(): RecordData;
  /**
   * Fetches the next window, or decodes up to `count` matches from the current one. `hasRecord` must be false. Rejects
   * with a RecordError if a batch is corrupt.
   */
  advance(step: ScanStep): Promise<void>;
  /** Takes a successful response to a fetch from `fetchOffset`. It must have a batch unless the log has none left. */
  accept(fetched: FetchedPartition, maxBytes: number): void;
  /** Frees the memory. What has not been returned is fetched again when it is needed. */
  release(): void;
}
