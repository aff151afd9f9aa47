/** The delivery state of a share partition's in-flight records, as sorted runs of offsets with the same state. */
import type { Offset } from '../base/flavor.ts';
import type { DeadLetterCause } from './dead-letters.ts';

/** The index of a state is its id in Kafka's records. */
export const RECORD_STATES = ['available', 'acquired', 'acknowledged', 'archiving', 'archived'] as const;
export type RecordState = (typeof RECORD_STATES)[number];

/** Both ends are inclusive. */
export interface OffsetRange {
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
}

export interface AcquisitionLock {
  readonly memberId: string;
  /** On the monotonic clock. */
  readonly deadlineMs: number;
  /** The group's lock duration when the lock was acquired or renewed. */
  readonly durationMs: number;
}

/** Records that were first delivered as one range, and are redelivered together. It is compared by identity. */
export interface DeliveryBatch {
  readonly size: number;
}

export interface Run extends OffsetRange {
  readonly state: RecordState;
  readonly deliveryCount: number;
  /** Null if the records have never been delivered. */
  readonly batch: DeliveryBatch | null;
  /** An acknowledged run keeps its lock until the write is committed, because a failed write restores the lock. */
  readonly lock: AcquisitionLock | null;
  /** The progress of the write that stores `state`. A run is in transition unless this is null. */
  readonly write: 'queued' | 'sent' | null;
  /** Why a run in transition is being archived. */
  readonly cause: DeadLetterCause | null;
}

export function sizeOf({ firstOffset, lastOffset }: OffsetRange): number {
  return lastOffset - firstOffset + 1;
}

export function undeliveredRun(firstOffset: Offset, lastOffset: Offset): Run {
  return {
    firstOffset,
    lastOffset,
    state: 'available',
    deliveryCount: 0,
    batch: null,
    lock: null,
    write: null,
    cause: null,
  };
}

export function isAcquirable({ state, write }: Run): boolean {
  return state === 'available' && write === null;
}

export function isComplete({ state }: Pick<Run, 'state'>): boolean {
  return state === 'acknowledged' || state === 'archived';
}

/** Appends a run that starts right after the last one, and merges the two if only their offsets differ. */
export function appendRun(runs: Run[], run: Run): void {
  const last = runs.at(-1);
  const isContinuation =
    last !== undefined &&
    last.state === run.state &&
    last.deliveryCount === run.deliveryCount &&
    last.batch === run.batch &&
    last.lock === run.lock &&
    last.write === run.write &&
    last.cause === run.cause;
  if (isContinuation) runs[runs.length - 1] = { ...last, lastOffset: run.lastOffset };
  else runs.push(run);
}

export function mapRuns(runs: readonly Run[], change: (run: Run) => Run): Run[] {
  const changed: Run[] = [];
  for (const run of runs) appendRun(changed, change(run));
  return changed;
}

/** Applies `change` to the parts of the runs that lie in `ranges`, which must be sorted and disjoint. */
export function mapRanges<Range extends OffsetRange>(
  runs: readonly Run[],
  ranges: readonly Range[],
  change: (part: Run, range: Range) => Run,
): Run[] {
  const changed: Run[] = [];
  let index = 0;
  for (const run of runs) {
    for (let firstOffset = run.firstOffset; firstOffset <= run.lastOffset;) {
      while (index < ranges.length && ranges[index]!.lastOffset < firstOffset) index++;
      const range = ranges[index];
      const isInside = range !== undefined && range.firstOffset <= firstOffset;
      const boundary = isInside ? range.lastOffset : (range?.firstOffset ?? Number.POSITIVE_INFINITY) - 1;
      const lastOffset = Math.min(run.lastOffset, boundary);
      const isWhole = firstOffset === run.firstOffset && lastOffset === run.lastOffset;
      const part = isWhole ? run : { ...run, firstOffset, lastOffset };
      appendRun(changed, isInside ? change(part, range) : part);
      firstOffset = lastOffset + 1;
    }
  }
  return changed;
}
