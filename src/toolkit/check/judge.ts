/**
 * Decides what became of the input so far, by the rule in check.ts. It has no clock and does no I/O: it yields the next
 * step, and gets an observation back.
 *
 *     [does it go on by itself?] → later input arrives → the missing input is promised → detours drain → quiet
 *         → nothing is missing | kill, and once more | lost, if it has been killed
 */

import type { Case, Findings, ViolationKind } from '../client/delivery/ledger.ts';
import { partitionName } from '../client/phrases.ts';
import { isBelow, type Offsets } from './feeder.ts';
import type { Input } from './outputs.ts';
import { hasArrived, type Progress } from './progress.ts';

export interface Observation {
  readonly nowMs: number;
  readonly progress: Progress;
  /** The end of the input that has been written. */
  readonly endOffsets: Offsets;
  /** Whether a connection from before the latest kill is still open. */
  readonly hasOldConnection: boolean;
  readonly exitCount: number;
}

/** How long a wait may see no progress. */
export interface WaitOptions {
  /** It replaces the check's timeout and the two commit intervals that are added to that. */
  readonly timeoutMs?: number;
  readonly extraMs?: number;
  /** A correct service may exit again and again while a fault lasts. */
  readonly expectsExits?: boolean;
}

export interface Rules {
  /** The fault ended with a kill. */
  readonly wasKilled: boolean;
  /** A write has failed for good. The service may then stop until it is restarted, or try again much later. */
  readonly mayStop: boolean;
  /** Whether a service that has stopped gets the whole timeout, which tells a stall from a back-off. */
  readonly watchesStall: boolean;
  /** A record can be repeated for as long as its offset is not committed. */
  readonly needsAllCommits: boolean;
  readonly stallMs: number;
  /** A service that is still working off the backlog of the fault after this long is restarted. */
  readonly recoveryMs: number;
  readonly commitIntervalMs: number;
  /** How long a missing record may trail later ones. */
  readonly quietMs: number;
  /** How long the service may keep a record in a store of its own, which survives a kill. */
  readonly parkedMs: number;
}

type Condition = (seen: Observation) => boolean;

export type Step =
  | { readonly action: 'wait'; readonly until: Condition; readonly waitOptions?: WaitOptions }
  /** It waits like `wait`, and also reads where the open transactions start. */
  | { readonly action: 'wait-for-detours'; readonly until: (seen: Observation, open: readonly string[]) => boolean }
  | { readonly action: 'kill' }
  /** It succeeds if one of the inputs is in a topic whose start the service has skipped. */
  | { readonly action: 'find-skipped'; readonly inputs: Input[] }
  /** The service is stuck, and the judge is not resumed. */
  | { readonly action: 'give-up' };

export interface Reply {
  readonly seen: Observation;
  readonly hasSucceeded: boolean;
}

export interface Violation {
  readonly kind: ViolationKind;
  readonly count: number;
  readonly total: number;
  readonly example: Case;
}

export interface Ruling {
  readonly loss: Violation | null;
  /** How a service went on that had been idle for longer than `stallMs`. */
  readonly resumed: 'by-itself' | 'after-restart' | null;
}

export type Judging<Result> = Generator<Step, Result, Reply>;

export function judge(rules: Rules, seen: Observation): Judging<Ruling> {
  return new Judge(rules, seen).rule();
}

/** Finds the violations that need no waiting, once nothing is missing. */
export function repeatedOrReordered(
  { cases }: Progress,
  findings: Findings,
  { isOnce, isOrdered }: Record<'isOnce' | 'isOrdered', boolean>,
): Violation | null {
  const kind = isOnce && findings.repeated.count > 0 ? 'repeated' : 'reordered';
  const [example] = kind === 'repeated' || isOrdered ? findings[kind].cases : [];
  return example === undefined ? null : { kind, count: findings[kind].count, total: cases.length, example };
}

class Judge {
  readonly #rules: Rules;
  /** Later input is not judged. It only shows that the service works. */
  readonly #endOffsets: Offsets;
  readonly #startMs: number;
  #seen: Observation;
  #resumed: Ruling['resumed'] = null;

  constructor(rules: Rules, seen: Observation) {
    this.#rules = rules;
    this.#seen = seen;
    this.#endOffsets = seen.endOffsets;
    this.#startMs = seen.nowMs;
  }

  *rule(): Judging<Ruling> {
    const { wasKilled, mayStop } = this.#rules;
    if (!wasKilled) {
      const goesOn = yield* mayStop ? this.#goesOn() : this.#catchesUp();
      if (goesOn && (yield* this.#settle(this.#endOffsets, false))) return { loss: null, resumed: this.#resumed };
      // The process may still have the missing records in memory. Only its death shows that they are lost.
      yield* this.#do({ action: 'kill' });
    }
    yield* this.#settle(this.#seen.endOffsets, true);
    const missing = this.#missing();
    const [example] = missing;
    const total = this.#judged().length;
    const loss = example === undefined ? null : ({ kind: 'lost', count: missing.length, total, example } as const);
    return { loss, resumed: this.#resumed };
  }

  /** Returns false if the service works, but too slowly to wait for. */
  *#catchesUp(): Judging<boolean> {
    const recovery = yield* this.#recover((seen) => hasRecovered(seen, this.#endOffsets));
    if (recovery === 'idle') yield { action: 'give-up' };
    return recovery === 'done';
  }

  /** A fault may slow a process down for good, as with a back-off that is never reset. Its backlog would take minutes. */
  *#recover(until: Condition, waitOptions: WaitOptions = {}): Judging<'done' | 'slow' | 'idle'> {
    let missing = this.#missing().length;
    const isSlow: Condition = (seen) => {
      const before = missing;
      missing = this.#missing(seen).length;
      const isLate = seen.nowMs - this.#startMs > this.#rules.recoveryMs;
      // A kill would repair the loss of a skipped record whose offset is not committed yet.
      return isLate && missing < before && !seen.progress.hasGap;
    };
    if (!(yield* this.#wait((seen) => until(seen) || isSlow(seen), waitOptions))) return 'idle';
    return until(this.#seen) ? 'done' : 'slow';
  }

  /** A service may neglect the backlog of one partition while it delivers the later input of another. */
  *#worksOnLaterInput(): Judging<boolean> {
    const { cases, arrivedCount } = this.#seen.progress;
    if (!cases.some((each) => hasArrived(each) && !isBelow(each.input, this.#endOffsets))) return false;
    return yield* this.#wait(({ progress }) => progress.arrivedCount > arrivedCount, {});
  }

  /** Returns whether the service has recovered from a failed write without a restart, and has delivered everything. */
  *#goesOn(): Judging<boolean> {
    const { watchesStall, stallMs, commitIntervalMs } = this.#rules;
    const later = this.#endOffsets;
    if (watchesStall) {
      const { nowMs: startMs, exitCount } = this.#seen;
      // A wait after an early promise would give the process time to repair the loss.
      const acts: Condition = (seen) =>
        seen.progress.hasPassed(later) || seen.progress.isOvertaken || seen.exitCount > exitCount;
      const recovery = yield* this.#recover(acts);
      if (recovery === 'idle' && !(yield* this.#worksOnLaterInput())) {
        this.#resumed = 'after-restart';
        return false;
      }
      if (this.#seen.nowMs - startMs > stallMs) this.#resumed = 'by-itself';
      if (recovery !== 'done') return false;
    }
    // A service whose connection stays broken may write only dead letters from now on.
    const isLaterSuccess = (each: Input) => !isBelow(each.input, later) && hasArrived(each) && each.isOrdinary;
    const succeeds: Condition = (seen) => hasRecovered(seen, later) && seen.progress.cases.some(isLaterSuccess);
    return (
      (yield* this.#recover(succeeds, { timeoutMs: stallMs })) === 'done' &&
      (yield* this.#wait(this.#isDecided, { timeoutMs: stallMs, extraMs: commitIntervalMs })) &&
      this.#missing().length === 0
    );
  }

  /** Returns whether everything has arrived. Input from `later` on shows that the service has finished repeating work. */
  *#settle(later: Offsets, isFinal: boolean): Judging<boolean> {
    const { quietMs, parkedMs } = this.#rules;
    yield* this.#require((seen) => hasRecovered(seen, later));
    yield* this.#require(this.#isDecided);
    const parkedUntilMs = this.#seen.nowMs + (isFinal ? parkedMs : 0);
    const isComplete: Condition = (seen) => this.#missing(seen).length === 0;
    // The wait begins again whenever a missing record has arrived during it.
    for (let count = Infinity; !isComplete(this.#seen) && this.#missing().length < count;) {
      count = this.#missing().length;
      const hasDrained = watchDetours(this.#seen.progress);
      const isOver = yield* this.#do({
        action: 'wait-for-detours',
        until: (seen, open) => isComplete(seen) || hasDrained(seen.progress, open),
      });
      // The lag of a topic whose records the service has skipped never ends.
      if (!isOver && !(yield* this.#do({ action: 'find-skipped', inputs: this.#missing() })))
        yield { action: 'give-up' };
      const { nowMs } = this.#seen;
      const deadlineMs = Math.max(nowMs + quietMs, parkedUntilMs);
      yield* this.#require((seen) => isComplete(seen) || seen.nowMs > deadlineMs, { extraMs: deadlineMs - nowMs });
    }
    return isComplete(this.#seen);
  }

  readonly #isDecided: Condition = (seen) =>
    (this.#rules.needsAllCommits ? this.#judged(seen) : this.#missing(seen)).every((each) =>
      seen.progress.isPromised(each),
    );

  #judged({ progress }: Observation = this.#seen): Input[] {
    return progress.cases.filter(({ input }) => isBelow(input, this.#endOffsets));
  }

  #missing(seen: Observation = this.#seen): Input[] {
    return this.#judged(seen).filter((each) => !hasArrived(each));
  }

  *#require(until: Condition, waitOptions: WaitOptions = {}): Judging<void> {
    if (!(yield* this.#wait(until, waitOptions))) yield { action: 'give-up' };
  }

  #wait(until: Condition, waitOptions: WaitOptions): Judging<boolean> {
    return this.#do({ action: 'wait', until, waitOptions });
  }

  *#do(step: Step): Judging<boolean> {
    const { seen, hasSucceeded } = yield step;
    this.#seen = seen;
    return hasSucceeded;
  }
}

function hasRecovered({ progress, hasOldConnection }: Observation, later: Offsets): boolean {
  return progress.hasPassed(later) && progress.isStable && !hasOldConnection;
}

/**
 * A record may be in an open transaction, or in a retry or repartition topic. The returned function reports whether
 * what is there now has moved on. It may move to another such topic, so there is one pass for each.
 */
function watchDetours(first: Progress): (progress: Progress, open: readonly string[]) => boolean {
  let passes = 1 + new Set(first.detours.map(({ topic }) => topic)).size;
  let endOffsets: Offsets = new Map();
  let wasOpen: readonly string[] = [];
  return ({ detours }, open) => {
    const isBehind = detours.some(
      (each) => each.lag !== 0 && isBelow({ ...each, offset: each.committedOffset ?? 0 }, endOffsets),
    );
    if (isBehind || open.some((each) => wasOpen.includes(each))) return false;
    endOffsets = new Map(detours.map((each) => [partitionName(each), each.endOffset ?? 0]));
    wasOpen = open;
    return passes-- === 0;
  };
}
