/**
 * The state machine of a share partition (KIP-932). It has no clock and does no I/O.
 *
 *     available --acquire--> acquired --accept--> acknowledged
 *     acquired  --release, lock timeout, closed session--> available, or as for a reject at the delivery limit
 *     acquired  --reject--> archived, or archiving if the group has a dead-letter queue
 *     acquired  --gap--> archived
 *     archiving --copied to the dead-letter queue--> archived
 *     available --compacted or aborted--> archived
 *
 * The runs cover every offset from `startOffset` to `endOffset`. Everything before them is complete, and nothing after
 * them has been delivered. Each change except an acquisition must be stored, and its records cannot be acquired or
 * acknowledged until then. One write is in flight at a time (`takeUpdate`, then `finishWrite`), so the changes that
 * arrive meanwhile share the next one.
 *
 * If a write fails, the acknowledgements in it are rolled back. All other changes stand, because losing one of them
 * only repeats a delivery attempt or a scan.
 */
import type { Offset } from '../base/flavor.ts';
import type { ShareState, ShareStateUpdate, StateBatch } from '../coordinator/share-state/share-state.ts';
import type { Acknowledgement, AcknowledgeType, ShareFailure } from './acknowledgements.ts';
import { type AcquireOptions, type Choice, chooseRecords } from './acquisition.ts';
import type { DeadLetterCause } from './dead-letters.ts';
import {
  type AcquisitionLock,
  appendRun,
  isAcquirable,
  isComplete,
  mapRanges,
  mapRuns,
  type OffsetRange,
  RECORD_STATES,
  type Run,
  sizeOf,
  undeliveredRun,
} from './record-runs.ts';
import type { ShareSettings } from './share-settings.ts';

export interface DeliveryRules extends ShareSettings {
  readonly hasDeadLetterQueue: boolean;
}

/** What a read of the log found from `fetchOffset` on. */
export interface LogExcerpt {
  readonly fetchOffset: Offset;
  /** The offset after the last batch that was read. */
  readonly nextOffset: Offset;
  /** The batches to deliver. The offsets between them were compacted or aborted. */
  readonly batches: readonly OffsetRange[];
}

export interface AcquireRequest extends AcquireOptions {
  readonly memberId: string;
  /** How many records the fetch has already acquired from this partition. */
  readonly acquiredCount: number;
}

export type StateChange = Pick<ShareStateUpdate, 'startOffset' | 'deliveryCompleteCount' | 'stateBatches'>;

const INT32_MAX = 2 ** 31 - 1;

export class InFlightRecords {
  readonly #onDiscarded: (run: Run) => void;
  #startOffset: Offset;
  #runs: readonly Run[];
  /** Whether a write is needed for a change that has already left the window. */
  #hasUnstoredStart = false;
  /** The start offset of the latest write, and that of the latest committed one. */
  #sentStartOffset: Offset = 0;
  #storedStartOffset: Offset = 0;
  /** Records before this offset may have left the window without a committed write of their own. */
  #unstoredEndOffset: Offset = 0;

  /**
   * `onDiscarded` is called once for each run that is rejected or reaches the delivery limit, when that can no longer
   * be rolled back. It must not call this object. If the run is `archiving`, `finishArchiving` must follow.
   */
  constructor(
    { startOffset, stateBatches }: Pick<ShareState, 'startOffset' | 'stateBatches'>,
    onDiscarded: (run: Run) => void,
  ) {
    this.#onDiscarded = onDiscarded;
    this.#startOffset = startOffset;
    this.#runs = storedRuns(startOffset, stateBatches);
    this.#dropCompleted();
  }

  get startOffset(): Offset {
    return this.#startOffset;
  }

  /** The offset after the last in-flight record. */
  get endOffset(): Offset {
    return (this.#runs.at(-1)?.lastOffset ?? this.#startOffset - 1) + 1;
  }

  get runs(): readonly Run[] {
    return this.#runs;
  }

  /** The time at which the first lock expires, or infinity if no record is acquired. */
  get nextDeadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    for (const { state, lock } of this.#runs) {
      if (state === 'acquired') deadlineMs = Math.min(deadlineMs, lock!.deadlineMs);
    }
    return deadlineMs;
  }

  /** Whether dropping this object would lose nothing. */
  get isAtRest(): boolean {
    return (
      !this.#hasUnstoredStart &&
      this.#runs.every(({ state, write }) => write === null && state !== 'acquired' && state !== 'archiving')
    );
  }

  /** Returns the first offset from `fromOffset` on that may be acquired, or null if the window is full. */
  nextFetchOffset(inFlightLimit: number, fromOffset: Offset = 0): Offset | null {
    const windowEndOffset = this.#startOffset + inFlightLimit;
    for (const run of this.#runs) {
      if (run.lastOffset < fromOffset || !isAcquirable(run)) continue;
      const offset = Math.max(run.firstOffset, fromOffset);
      if (run.batch !== null || offset < windowEndOffset) return offset;
    }
    // Offsets that have not been examined must not be passed over, so `fromOffset` does not apply to the end.
    const { endOffset } = this;
    return fromOffset <= endOffset && endOffset < windowEndOffset ? endOffset : null;
  }

  acquire(excerpt: LogExcerpt, request: AcquireRequest, rules: DeliveryRules, nowMs: number): Choice {
    this.#archiveGaps(excerpt, rules.inFlightLimit);
    const { batches } = excerpt;
    if (batches.length === 0) return { ranges: [], isThrottled: false };
    const choice = chooseRecords(this.#runsThrough(batches.at(-1)!.lastOffset), batches, {
      ...request,
      windowEndOffset: this.#startOffset + rules.inFlightLimit,
      deliveryCountLimit: rules.deliveryCountLimit,
    });
    const last = choice.ranges.at(-1);
    if (last === undefined) return choice;
    // As in Kafka, the window always ends at the end of a record batch.
    const { lastOffset } = batches.find((batch) => batch.lastOffset >= last.lastOffset)!;
    const lock = newLock(request.memberId, nowMs, rules.lockDurationMs);
    this.#runs = mapRanges(this.#runsThrough(lastOffset), choice.ranges, (run, { deliveryCount, batch }) => ({
      ...run,
      state: 'acquired',
      deliveryCount,
      batch,
      lock,
    }));
    return choice;
  }

  /**
   * Applies all acknowledgements or none. Offsets before the start offset are ignored, as in Kafka. Returns `queued` if
   * the outcome depends on the next write.
   */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    rules: DeliveryRules,
    nowMs: number,
  ): 'done' | 'queued' | ShareFailure {
    const ranges = acknowledgements.filter(({ lastOffset }) => lastOffset >= this.#startOffset);
    const failure = this.#checkHeld(memberId, ranges, rules);
    if (failure !== null) return failure;
    const renewed = newLock(memberId, nowMs, rules.lockDurationMs);
    this.#runs = mapRanges(this.#runs, ranges, (run, { type }) =>
      type === 'renew' ? { ...run, lock: renewed } : acknowledged(run, type, rules),
    );
    if (ranges.some(({ type }) => type !== 'renew')) return 'queued';
    // The start offset passes a record that expires at the delivery limit before that is stored. A late acknowledgement
    // must wait for a write, or the next leader could deliver the record after the acknowledgement has succeeded.
    const unstoredEndOffset = Math.min(this.#startOffset, this.#unstoredEndOffset);
    const mustStore = acknowledgements.some(
      ({ firstOffset, lastOffset, type }) =>
        type !== 'renew' && firstOffset < unstoredEndOffset && lastOffset >= this.#storedStartOffset,
    );
    this.#hasUnstoredStart ||= mustStore;
    return mustStore ? 'queued' : 'done';
  }

  /** Releases the acquired records whose lock meets the condition, and returns them as they were. */
  release(condition: (lock: AcquisitionLock) => boolean, rules: DeliveryRules): Run[] {
    const released: Run[] = [];
    this.#runs = mapRuns(this.#runs, (run) => {
      if (run.state !== 'acquired' || !condition(run.lock!)) return run;
      released.push(run);
      return { ...acknowledged(run, 'release', rules), lock: null };
    });
    this.#dropCompleted();
    return released;
  }

  /** Archives records that have been handed to the dead-letter queue. */
  finishArchiving(range: OffsetRange): void {
    this.#runs = mapRanges(this.#runs, [range], (run) => ({ ...run, state: 'archived', write: 'queued' }));
    this.#dropCompleted();
  }

  /** Forgets the records before `logStartOffset`, whatever their state, because the log has deleted them. */
  followLogStart(logStartOffset: Offset): void {
    if (logStartOffset <= this.#startOffset) return;
    this.#runs = this.#runs
      .filter(({ lastOffset }) => lastOffset >= logStartOffset)
      .map((run) => (run.firstOffset < logStartOffset ? { ...run, firstOffset: logStartOffset } : run));
    this.#startOffset = logStartOffset;
    this.#hasUnstoredStart = true;
    this.#dropCompleted();
  }

  /** Returns the changes to store, or null if there are none. `finishWrite` must be called before the next call. */
  takeUpdate(): StateChange | null {
    if (!this.#hasUnstoredStart && !this.#runs.some(({ write }) => write === 'queued')) return null;
    this.#hasUnstoredStart = false;
    this.#sentStartOffset = this.#startOffset;
    const stateBatches: StateBatch[] = [];
    let completeCount = 0;
    this.#runs = mapRuns(this.#runs, (run) => {
      if (isComplete(run)) completeCount += sizeOf(run);
      if (run.write !== 'queued') return run;
      appendStateBatch(stateBatches, run);
      return { ...run, write: 'sent' };
    });
    return { startOffset: this.#startOffset, deliveryCompleteCount: Math.min(completeCount, INT32_MAX), stateBatches };
  }

  finishWrite(isCommitted: boolean): void {
    if (isCommitted) this.#storedStartOffset = this.#sentStartOffset;
    else this.#unstoredEndOffset = this.endOffset;
    this.#runs = mapRuns(this.#runs, (run) => {
      if (run.write !== 'sent') return run;
      if (!isCommitted && run.lock !== null) return { ...run, state: 'acquired', write: null, cause: null };
      if (run.cause !== null) this.#onDiscarded(run);
      return { ...run, lock: null, write: null, cause: null };
    });
    this.#dropCompleted();
  }

  #checkHeld(memberId: string, ranges: readonly Acknowledgement[], rules: DeliveryRules): ShareFailure | null {
    const runs = this.#runs;
    const { endOffset } = this;
    let index = 0;
    let previousLastOffset = -1;
    for (const { firstOffset, lastOffset, type } of ranges) {
      if (lastOffset >= endOffset) {
        return {
          error: runs.length === 0 ? 'INVALID_RECORD_STATE' : 'INVALID_REQUEST',
          message: `Offset ${lastOffset} is not in flight. Acknowledge only records that a fetch has acquired.`,
        };
      }
      if (firstOffset === previousLastOffset) return invalidState(`Offset ${firstOffset} is acknowledged twice.`);
      previousLastOffset = lastOffset;
      while (runs[index]!.lastOffset < firstOffset) index++;
      for (let at = index; at < runs.length && runs[at]!.firstOffset <= lastOffset; at++) {
        const run = runs[at]!;
        if (run.state === 'acquired' && run.lock!.memberId === memberId) continue;
        return invalidState(
          `This member does not hold offset ${Math.max(firstOffset, run.firstOffset)}, which is ${run.state}` +
            `${run.state === 'acquired' ? ' by another member' : ''}. Acknowledge each record once, and before ` +
            'share.record.lock.duration.ms has passed.',
        );
      }
      if (type === 'renew' && !rules.allowsRenewal) {
        return invalidState('This group cannot renew locks. Set share.renew.acknowledge.enable to true.');
      }
    }
    return null;
  }

  /** Archives the offsets of the excerpt that have nothing to deliver, as far as the in-flight limit reaches. */
  #archiveGaps({ fetchOffset, nextOffset, batches }: LogExcerpt, inFlightLimit: number): void {
    const gaps: OffsetRange[] = [];
    let firstOffset = fetchOffset;
    for (const batch of batches) {
      if (batch.firstOffset > firstOffset) gaps.push({ firstOffset, lastOffset: batch.firstOffset - 1 });
      firstOffset = batch.lastOffset + 1;
    }
    if (nextOffset > firstOffset) gaps.push({ firstOffset, lastOffset: nextOffset - 1 });
    // Archiving a gap may move the window, which brings further gaps within reach.
    for (let done = 0; done < gaps.length;) {
      const reach = Math.max(this.endOffset, this.#startOffset + inFlightLimit);
      const next = gaps.slice(done).filter((gap) => gap.firstOffset < reach);
      if (next.length === 0) return;
      done += next.length;
      this.#runs = mapRanges(this.#runsThrough(next.at(-1)!.lastOffset), next, (run) =>
        isAcquirable(run) ? { ...run, state: 'archived', write: 'queued' } : run,
      );
      this.#dropCompleted();
    }
  }

  #runsThrough(lastOffset: Offset): readonly Run[] {
    const { endOffset } = this;
    if (lastOffset < endOffset) return this.#runs;
    const runs = [...this.#runs];
    appendRun(runs, undeliveredRun(endOffset, lastOffset));
    return runs;
  }

  /** Moves the start offset past the complete records, except those that a failed write would roll back. */
  #dropCompleted(): void {
    let count = 0;
    for (const run of this.#runs) {
      if (!isComplete(run) || run.lock !== null) break;
      if (run.cause !== null) this.#onDiscarded(run);
      this.#hasUnstoredStart ||= run.write === 'queued';
      this.#startOffset = run.lastOffset + 1;
      if (run.write !== null) this.#unstoredEndOffset = Math.max(this.#unstoredEndOffset, this.#startOffset);
      count++;
    }
    if (count > 0) this.#runs = this.#runs.slice(count);
  }
}

function invalidState(message: string): ShareFailure {
  return { error: 'INVALID_RECORD_STATE', message };
}

function acknowledged(run: Run, type: Exclude<AcknowledgeType, 'renew'>, rules: DeliveryRules): Run {
  const discarded = (cause: DeadLetterCause): Run => ({
    ...run,
    state: rules.hasDeadLetterQueue ? 'archiving' : 'archived',
    write: 'queued',
    cause,
  });
  switch (type) {
    case 'accept':
      return { ...run, state: 'acknowledged', write: 'queued' };
    case 'gap':
      return { ...run, state: 'archived', write: 'queued' };
    case 'reject':
      return discarded('rejected');
    case 'release':
      if (run.deliveryCount >= rules.deliveryCountLimit) return discarded('delivery-limit');
      return { ...run, state: 'available', write: 'queued' };
  }
}

function appendStateBatch(batches: StateBatch[], { firstOffset, lastOffset, state, deliveryCount }: Run): void {
  const deliveryState = RECORD_STATES.indexOf(state);
  const last = batches.at(-1);
  const isContinuation =
    last?.lastOffset === firstOffset - 1 &&
    last.deliveryState === deliveryState &&
    last.deliveryCount === deliveryCount;
  if (isContinuation) batches[batches.length - 1] = { ...last, lastOffset };
  else batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount });
}

/** Acquisitions are not stored, so the offsets between the stored batches count as never delivered. */
function storedRuns(startOffset: Offset, stateBatches: readonly StateBatch[]): Run[] {
  const runs: Run[] = [];
  let nextOffset = startOffset;
  for (const stored of stateBatches.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
    const firstOffset = Math.max(stored.firstOffset, nextOffset);
    if (stored.lastOffset < firstOffset) continue;
    if (firstOffset > nextOffset) appendRun(runs, undeliveredRun(nextOffset, firstOffset - 1));
    const state = RECORD_STATES[stored.deliveryState] ?? 'available';
    appendRun(runs, {
      ...undeliveredRun(firstOffset, stored.lastOffset),
      state: state === 'acquired' ? 'available' : state,
      deliveryCount: stored.deliveryCount,
      batch: stored.deliveryCount > 0 ? { size: sizeOf(stored) } : null,
    });
    nextOffset = stored.lastOffset + 1;
  }
  return runs;
}

function newLock(memberId: string, nowMs: number, durationMs: number): AcquisitionLock {
  return { memberId, deadlineMs: nowMs + durationMs, durationMs };
}
