import type { FilterFailures } from './filters.ts';
import type { Partitioner } from './schemas.ts';

/** Selects the records to copy. Only committed records that exist when the copy begins are read. */
export interface CopyOptions {
  /** The topic to write to. */
  readonly to: string;
  /** An expression of the filter language, such as `value.total > 10`. */
  readonly filter?: string;
  /** Plain text that a key, a value or a header must contain, in upper or lower case. */
  readonly search?: string;
  /** Reads only this partition. */
  readonly partition?: number;
  /** The first offset to read in each partition. */
  readonly startOffset?: number;
  /** The offset before which each partition ends. */
  readonly endOffset?: number;
  /** Copies only records with this timestamp or a later one: a `Date`, or milliseconds since the epoch. */
  readonly since?: number | Date;
  /** Copies only records with an earlier timestamp. */
  readonly until?: number | Date;
  /** Stops after this many records. */
  readonly max?: number;
  /** Writes each record to the partition of the same number. By default, the key chooses the partition. */
  readonly keepPartitions?: boolean;
  /** Defaults to the one that the target's newest keys agree with, or else to `java`. `keepPartitions` takes precedence. */
  readonly partitioner?: Partitioner;
  /** By default, a copy gets the current time, so that retention does not delete it at once. */
  readonly keepTimestamps?: boolean;
  /** The headers to leave out. A final `*` matches every name with that prefix, except the headers of schema ids. */
  readonly dropHeaders?: readonly string[];
  /** Counts the records, and writes nothing. */
  readonly dryRun?: boolean;
}

export interface CopyResult {
  /** The number of records that were written, or that a dry run selected. */
  readonly copied: number;
  /** The number of offsets that were passed. */
  readonly scanned: number;
  /** The records on which the filter could not be evaluated. They are not copied. */
  readonly failures: FilterFailures;
  /**
   * Present only if records were left out, because they were deleted or an open transaction hid them, if the default
   * partitioner looks wrong, or if old timestamps have made the retention of a new target unlimited.
   */
  readonly notes?: readonly string[];
}

/** Divides a copy into calls, between which the caller can show progress or stop. Every call repeats the options. */
export interface CopyStepOptions {
  /** Returns after about this long, with a cursor if records are left. By default, one call copies everything. */
  readonly stepMs?: number;
  readonly cursor?: string;
}

/** The result of one step of a copy. The counts include those of the earlier steps. */
export interface CopyStep extends CopyResult {
  /** Says which records were left out so far, and whether the default partitioner looks wrong. */
  readonly notes: readonly string[];
  /** The number of offsets that are left. */
  readonly remaining: number;
  /** Continues the copy, or is null if the copy is complete. */
  readonly cursor: string | null;
  /** Only the first step of a dry run has this. A copy that begins with it as its `cursor` reads exactly the counted range. */
  readonly startCursor?: string;
}
