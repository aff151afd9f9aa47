/** The experiments that chaos cannot run, because they need the service's processes or the fate of each record. */
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Trial } from './trial.ts';

export interface Outcome {
  readonly isMet: boolean;
  readonly description: string;
  /** A sentence for the summary of a pass, about what the experiment could not show. */
  readonly untried?: string;
}

const CRASHES_MAX = 3;
const FREQUENT_COMMITS_MS = 10_000;
const WAITS = 4;
const BURST = 5;
const WAIT_MS = 50;
/** A service within these limits gets extra input, so that it is busy when it commits. */
const FAST = { gapMs: 3000, backlog: 20 };

/** Electing a new leader after a broker's crash can take this long, which outlasts the retries of many libraries. */
const OUTAGE_MS = 20_000;

/** A library hides a single error. This shows what the service does with a write that its library has given up. */
export async function writeOutage(trial: Trial): Promise<Outcome> {
  const { backend, service, session } = trial;
  const { exitCount } = service;
  const rule = { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 'always' } as const;
  const faults = await Promise.all(trial.command.delivery.to.map((topic) => backend('addFault', { ...rule, topic })));
  let startMs: number | undefined;
  const elapsedMs = () => (startMs === undefined ? 0 : session.clock.monotonicMs() - startMs);
  const isMet = await trial.until(async ({ isCommitAhead }) => {
    if (!(await backend('listFaults', {})).some(({ id, hits }) => hits > 0 && faults.some((each) => each.id === id)))
      return false;
    startMs ??= session.clock.monotonicMs();
    // The library might still retry the write of a committed record, and so hide the risk.
    if (isCommitAhead) await trial.crash();
    return isCommitAhead || service.exitCount > exitCount || elapsedMs() > OUTAGE_MS;
  }, OUTAGE_MS);
  for (const { id } of faults) await backend('removeFault', { id });
  const length =
    service.exitCount > exitCount ? 'until the service exited' : `for ${(elapsedMs() / 1000).toFixed(1)} s`;
  const hasTimedOut = service.exitCount === exitCount && elapsedMs() > OUTAGE_MS;
  const limit = hasTimedOut ? ' If its library retries for longer, a write that finally fails was not tried.' : '';
  const untried = `If its library retries for more than ${OUTAGE_MS / 1000} s, what it does when a write finally fails was not tried.`;
  const description = `Every write got ${rule.error} ${length}.${limit}`;
  return { isMet, description: isMet ? description : 'The service wrote nothing.', ...(hasTimedOut && { untried }) };
}

const SLOW_WRITES = { delayMs: 500, batch: 4, hits: 4 };

/** A service may commit a whole batch after the output of its first record. A hold never lets it get that far. */
export async function slowWrites(trial: Trial): Promise<Outcome> {
  const { backend } = trial;
  const { delayMs, batch, hits } = SLOW_WRITES;
  const rule = { api: 'Produce', delayMs, times: 'always' } as const;
  const faults = await Promise.all(trial.command.delivery.to.map((topic) => backend('addFault', { ...rule, topic })));
  await trial.feeder.feed(batch);
  let hasEnoughHits = false;
  const isMet = await trial.until(async ({ isCommitAhead }) => {
    if (isCommitAhead) await trial.crash();
    if (isCommitAhead || hasEnoughHits) return true;
    // This takes effect one poll later, so that the commits are read once more after the last hit.
    hasEnoughHits = (await backend('listFaults', {})).some(
      (each) => each.hits >= hits && faults.some(({ id }) => id === each.id),
    );
    return false;
  });
  for (const { id } of faults) await backend('removeFault', { id });
  return {
    isMet,
    description: isMet ? `Each write of a batch was delayed by ${delayMs} ms.` : 'The service wrote too little.',
  };
}

/** Output outside Kafka cannot be held, but it may still be missing at the moment of a commit. */
export async function crashAfterCommit(trial: Trial): Promise<Outcome> {
  const outcome = await crashAtNextCommit(trial);
  // The output may arrive between the commit and the kill, so frequent commits get more attempts.
  const attempts = (trial.commitIntervalMs ?? 0) < FREQUENT_COMMITS_MS ? CRASHES_MAX : 1;
  for (let count = 1; count < attempts && outcome.isMet && !trial.progress.isCommitAhead; count++)
    await crashAtNextCommit(trial);
  return outcome;
}

async function crashAtNextCommit(trial: Trial): Promise<Outcome> {
  const { backend, feeder } = trial;
  const { committed: before, groups } = trial.progress;
  const { id } = await backend('addFault', {
    api: 'OffsetCommit',
    when: 'after',
    hold: true,
    ...(groups.length === 1 && { group: groups[0]!.id }),
  });
  const hasCrashed = await trial.until(async ({ isCommitAhead, backlog }) => {
    let isDue = isCommitAhead;
    const isFast = trial.pace!.longestGapMs < FAST.gapMs && backlog < FAST.backlog;
    for (let wait = 0; wait < WAITS && !isDue; wait++) {
      if (isFast) await feeder.feed(BURST);
      isDue = await backend('waitForFault', { id, timeoutMs: WAIT_MS }).then(Boolean, (error: unknown) => {
        if (error instanceof TestkitError && error.code === 'OTTLA_TIMEOUT') return false;
        throw error;
      });
    }
    if (isDue) await trial.crash();
    return isDue;
  });
  await backend('removeFault', { id });
  // This poll restarts the service, and reads the commit whose response was held.
  await trial.until(() => true);
  return hasCrashed && [...trial.progress.committed].some(([name, offset]) => offset > (before.get(name) ?? 0))
    ? { isMet: true, description: 'The service was killed just after it had committed new offsets.' }
    : { isMet: false, description: 'The service committed no new offsets.' };
}

export async function restartInstance(trial: Trial): Promise<Outcome> {
  const { instances } = trial.command.flags;
  const isWhole = () =>
    trial.progress.isStable && trial.progress.groups.some(({ members }) => members.length >= instances);
  if (!(await trial.until(isWhole))) return { isMet: false, description: `No group had ${instances} members.` };
  const before = trial.progress.memberIds;
  await trial.feeder.feed(2);
  await trial.service.stop(0);
  return (await trial.until(({ memberIds }) => isWhole() && memberIds.some((id) => !before.includes(id))))
    ? {
        isMet: true,
        description: 'One instance got SIGTERM while input arrived, and its replacement joined the group.',
      }
    : { isMet: false, description: 'The replacement of a stopped instance did not join the group.' };
}
