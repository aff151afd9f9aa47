/**
 * Kills a service with rows just after a commit. Nothing holds a write that it has only queued, so the kill races with
 * that write. A burst of input makes the queue long, and the result says if the kill was still too late.
 */
import { pause } from '../../../base/abortable-waits.ts';
import type { Experiment, Outcome, Plan } from '../experiment.ts';
import { isBelow } from '../feeder.ts';
import type { Input } from '../outputs.ts';
import { committedOffsets, hasArrived, type Progress } from '../progress.ts';
import type { Trial } from '../trial.ts';

const CRASHES_MAX = 3;
/** Commits within these intervals get several attempts, and an uninterrupted watch after the burst. */
const FREQUENT_COMMITS_MS = 10_000;
const PROMPT_COMMITS_MS = 3000;
const WAIT_MS = 25;
/** The commits are read this often between two polls of the trial, which can take seconds on a busy machine. */
const WAITS = { usual: 8, afterBurst: 200 };
/** A service within these limits gets extra input, so that it is busy when it commits. */
const FAST = { gapMs: 3000, backlog: 20 };
/** A burst grows until the service needs this much time for it. On a busy machine, a single poll can take as long. */
const BURST = { min: 4, max: 64, factor: 4, busyMs: 1000, busyPolls: 3 };
const TOO_LATE =
  'The service wrote faster than it could be killed, so this could not have shown the loss of a write that it does not wait for. Add --dependency, which holds the writes.';

export const crashAfterCommit: Experiment = {
  name: 'crash-after-commit',
  occasion: 'when it crashes after a commit',
  plan,
};

function plan(trial: Trial): Plan {
  if (!trial.feeder.redelivers || trial.rows === null) return null;
  // The hold of a dependency has already tried a write that lags behind its commit.
  const isRace = trial.dependencies.length === 0;
  const isRepeated = isRace && trial.usualIntervalMs < FREQUENT_COMMITS_MS;
  const isSlow = trial.pace.isOneByOne && trial.pace.usualGapMs >= FAST.gapMs;
  const needsBurst = isRace && !isSlow;
  let burst = { size: 0, workMs: trial.pace.usualGapMs };
  const run = async (): Promise<Outcome> => {
    // On a busy machine, one measurement can take a fast service for a slow one.
    if (needsBurst && burst.size < BURST.max) burst = await measureBurst(trial, burst.size);
    const delayMs = await crashAtNextCommit(trial, burst.size);
    if (delayMs === null) return { isMet: false, description: 'The service committed no new offsets.' };
    return {
      isMet: true,
      description: 'The service was killed just after it had committed new offsets.',
      caveat: isRace && 2 * delayMs >= burst.workMs ? TOO_LATE : undefined,
    };
  };
  return { rounds: Array.from({ length: isRepeated ? CRASHES_MAX : 1 }, (_, at) => ({ run, isOptional: at > 0 })) };
}

/** Returns how many inputs keep the service busy for longer than a kill takes, and for how long it was seen at work on them. */
async function measureBurst(trial: Trial, sizeMin: number): Promise<{ size: number; workMs: number }> {
  const { feeder } = trial;
  for (let size = Math.max(BURST.min, sizeMin); ; size *= BURST.factor) {
    const earlier = new Map(feeder.endOffsets);
    await feeder.feed(size);
    const later = new Map(feeder.endOffsets);
    await feeder.feed(1);
    // A busy machine also stretches fetches and commits. Only a partition's half-written burst shows a queue of writes.
    const isHalfWritten = (cases: readonly Input[]): boolean => {
      const burst = cases.filter(({ input }) => !isBelow(input, earlier) && isBelow(input, later));
      return burst.some(hasArrived) && !burst.every(hasArrived);
    };
    const [startMs, sightingsMs] = [trial.nowMs, [] as number[][]];
    let longest: number[] = [];
    await trial.until((progress) => {
      for (const [index, cases] of progress.byPartition.entries()) {
        sightingsMs[index] ??= [];
        if (isHalfWritten(cases) && sightingsMs[index].push(trial.nowMs) > longest.length) longest = sightingsMs[index];
      }
      return progress.hasPassed(later) || (longest.length >= BURST.busyPolls && trial.nowMs - startMs > BURST.busyMs);
    });
    const workMs = (longest.at(-1) ?? 0) - (longest[0] ?? 0);
    if (size === BURST.max || !trial.progress.hasPassed(later)) return { size, workMs };
  }
}

/**
 * Returns the longest time that can have passed between the commit and the kill, or null if there was no commit. The
 * response to the commit is held, for a service that commits just before it writes.
 */
async function crashAtNextCommit(trial: Trial, burst: number): Promise<number | null> {
  const { cluster, feeder, spec } = trial;
  const { backend } = cluster;
  const before = burst > 0 ? new Map(feeder.endOffsets) : trial.progress.committed;
  const { id } = await backend('addFault', { api: 'OffsetCommit', when: 'after', hold: true, times: 'always' });
  let [polls, uncommittedMs, delayMs] = [0, trial.nowMs, 0];
  const crashIfCommitted = async ({ backlog }: Progress): Promise<boolean> => {
    const hasBurst = burst > 0 && polls++ === 0;
    if (hasBurst) {
      uncommittedMs = trial.nowMs;
      await feeder.feed(burst);
    }
    const waits = hasBurst && trial.usualIntervalMs < PROMPT_COMMITS_MS ? WAITS.afterBurst : WAITS.usual;
    for (let wait = 0; wait < waits; wait++) {
      await pause(cluster.session, WAIT_MS);
      const readMs = trial.nowMs;
      const isHeld = (await backend('listFaults', {})).some((each) => each.id === id && each.held > 0);
      const committed = committedOffsets(spec.delivery, await trial.groups());
      if ([...committed].some(([name, offset]) => offset > (before.get(name) ?? Infinity))) {
        delayMs = trial.nowMs - uncommittedMs;
        await trial.crash();
        return true;
      }
      uncommittedMs = readMs;
      if (isHeld) await backend('releaseFault', { id });
      if (wait < WAITS.usual && burst > BURST.min && backlog < FAST.backlog) await feeder.feed(2);
    }
    return false;
  };
  const hasCrashed = await trial.until(crashIfCommitted).finally(() => backend('removeFault', { id }));
  return hasCrashed ? delayMs : null;
}
