/**
 * Starts, reads and stops chaos. The broker that serves the start directs the run, and the run's ID names that broker, so
 * any broker can serve the other calls.
 */
import { pause } from '../../../base/abortable-waits.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import { WAIT_DEFAULT_MS } from '../../client/wait-timeouts.ts';
import type { ChaosKind, ChaosReport, ChaosStatus, CrashWait } from '../../public/chaos.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import { type ClusterLinks, callReachable, type NodeOperation, type TestkitNode } from '../link/cluster-links.ts';
import { ChaosUse } from '../reset/chaos-use.ts';
import { inSession, type Session } from '../session.ts';
import { assignRun, expireDeadMembers, leaveRun, watchConnections } from './agent.ts';
import { ChaosRun } from './chaos-run.ts';
import { unavailability } from './cluster-changes.ts';
import { DirectedRuns, director, lastDirectedRun, unknownRun } from './director.ts';
import type { ExperimentPlan } from './experiments.ts';
import { existingMembers, type KnownMember } from './group-members.ts';
import { allExperiments, allKinds, EXPERIMENT_KINDS } from './lanes.ts';
import { logEnds, untestedRanges } from './untested-ranges.ts';
import type { Application } from './workload.ts';

const ID_BYTES = 4;
/** A seed that Ottla chooses is short enough to type. */
const CHOSEN_SEED_LIMIT = 1_000_000;
const STOP_TIMEOUT_MS = 60_000;
/** A caller may report a crash before the process has ended. */
const DEATH_WAIT_MS = 3000;
const EXTRA_WAIT_MS_MAX = 25_000;
const POLL_MS = 10;
const ASSIGN_INTERVAL_MS = 250;
const CALL_TIMEOUT_MS = 5000;

function callDirector<Args extends { readonly id: string }, Result>(
  cluster: ClusterLinks,
  step: NodeOperation<Args, Result>,
  args: NoInfer<Args>,
): Promise<Result> {
  const nodeId = Number(/^c(\d+)-/.exec(args.id)?.[1]);
  return cluster.memberIds().includes(nodeId) ? cluster.call(nodeId, step, args) : Promise.reject(unknownRun(args.id));
}

function availableKinds(cluster: ClusterLinks): ChaosKind[] {
  return allKinds().filter((kind) => kind !== 'crash' && unavailability(cluster, kind) === null);
}

function kindsOf(
  cluster: ClusterLinks,
  { kinds, experiments, crash, clientId, group, topic }: Input<'startChaos'>,
): ChaosKind[] {
  const needOf = (kind: ChaosKind): string | null =>
    kind === 'crash' && crash !== true ? 'the option crash' : unavailability(cluster, kind);
  for (const name of experiments ?? []) {
    for (const kind of EXPERIMENT_KINDS[name]) {
      const need = needOf(kind) ?? (kind === 'crash' || (kinds?.includes(kind) ?? true) ? null : `the kind ${kind}`);
      if (need !== null)
        throw new TestkitError(
          'OTTLA_INVALID_ARGUMENT',
          `The experiment ${name} needs ${need}. Add that, or leave the experiment out.`,
        );
    }
  }
  for (const kind of kinds ?? []) {
    const need = needOf(kind);
    if (need !== null)
      throw new TestkitError(
        'OTTLA_INVALID_ARGUMENT',
        `The kind ${kind} needs ${need}. Add that, or leave the kind out.`,
      );
  }
  // A change of the cluster would also affect the clients that the caller has excluded.
  const isNarrowed = (clientId ?? group ?? topic) !== undefined;
  const chosen =
    experiments?.flatMap((name) => EXPERIMENT_KINDS[name]) ??
    kinds ??
    availableKinds(cluster).filter((kind) => !isNarrowed || (kind !== 'leader-change' && kind !== 'broker-restart'));
  return allKinds().filter((kind) => chosen.includes(kind) || (kind === 'crash' && crash === true));
}

function planOf({ experiments, crash, intensity }: Input<'startChaos'>, kinds: readonly ChaosKind[]): ExperimentPlan {
  if (experiments !== undefined) return { names: [...new Set(experiments)], isChosen: true };
  const allowed = allExperiments().filter(
    (name) => name !== 'leader-change' && EXPERIMENT_KINDS[name].every((kind) => kinds.includes(kind)),
  );
  return { names: crash === true && intensity !== 'gentle' ? allowed : [], isChosen: false };
}

/** Returns what the latest run measured, unless that run was about other clients. */
function earlierIntervalMs(runs: readonly ChaosReport[], { settings }: ChaosRun): number | null {
  const [last] = runs.filter(({ id }) => id !== settings.id).sort((a, b) => b.startTime - a.startTime);
  if (last === undefined) return null;
  const differs = (key: 'clientId' | 'group' | 'topic'): boolean =>
    last[key] !== null && settings[key] !== null && last[key] !== settings[key];
  return differs('clientId') || differs('group') || differs('topic') ? null : last.commitIntervalMs;
}

export async function startChaos(
  { cluster, random, clock }: Session,
  input: Input<'startChaos'>,
  application?: Application,
): Promise<ChaosReport> {
  const { home } = cluster;
  const {
    seed = random.nextInt(CHOSEN_SEED_LIMIT),
    intensity = 'normal',
    clientId = null,
    group = null,
    topic = null,
  } = input;

  const id = `c${home.nodeId}-${random.bytes(ID_BYTES).toString('hex')}`;
  const kinds = kindsOf(cluster, input);
  const run = new ChaosRun(
    home,
    {
      id,
      seed,
      clientId,
      group,
      topic,
      kinds,
      intensity,
      startTime: clock.nowMs(),
    },
    { ...planOf(input, kinds), application },
  );

  const refuseIfRunning = (other: ChaosReport | undefined): void => {
    if (other?.state !== 'running' || other.id === id) return;
    const message = `Chaos is already running as ${other.id}, with seed ${other.seed}. Stop it first.`;
    throw new TestkitError('OTTLA_ALREADY_EXISTS', message);
  };
  const directed = home.lasting(DirectedRuns);
  const previous = directed.runs.at(-1);
  refuseIfRunning(previous?.report());

  // The run is added before the other brokers are checked, so that two concurrent starts cannot both succeed.
  directed.add(run);
  home.lasting(ChaosUse).isUsed = true;

  try {
    const others = await callReachable(cluster, lastDirectedRun, null, CALL_TIMEOUT_MS);
    for (const other of others) refuseIfRunning(other);
    run.experiments.earlierIntervalMs = earlierIntervalMs(
      previous?.wasReset === false ? [previous.report(), ...others] : others,
      run,
    );
    // `ottla check` passes its application, and reports the experiments that missed by itself.
    const expectsFaults = intensity !== 'gentle' && input.experiments?.length !== 0 && application === undefined;
    if (expectsFaults) run.initialEnds = await logEnds(cluster);
    const findMembers = ({ client }: Session) => client.retrying(() => existingMembers(client, run.settings));
    await assign(home, run, input.crash === true ? await inSession({ cluster, caller: 'owner' }, findMembers) : []);
  } catch (error) {
    directed.remove(run);
    throw error;
  }

  home.lasting(Direction).resume(home);
  return run.report();
}

function assign(
  { cluster, nodeId }: TestkitNode,
  { settings: { id, clientId, group, topic, intensity, kinds } }: ChaosRun,
  members: readonly KnownMember[] = [],
): Promise<unknown> {
  return callReachable(
    cluster,
    assignRun,
    { id, clientId, group, topic, intensity, kinds, directorId: nodeId, members },
    CALL_TIMEOUT_MS,
  );
}

/** Continues the current run in each incarnation of the broker that directs it. */
class Direction {
  resume(node: TestkitNode): void {
    for (const run of node.lasting(DirectedRuns).runs) {
      run.node = node;
      // The loop rejects only when the broker stops.
      if (run.progress.state === 'running') keepAssigned(node, run).catch(() => undefined);
    }
  }
}

/** A broker in a new process has forgotten the run. */
async function keepAssigned(node: TestkitNode, run: ChaosRun): Promise<void> {
  for (;;) {
    await pause({ timer: node.timer, signal: node.stopped }, ASSIGN_INTERVAL_MS);
    if (run.progress.state === 'stopped') break;
    await assign(node, run).catch(() => undefined);
  }
  await callReachable(node.cluster, leaveRun, run.settings.id, CALL_TIMEOUT_MS);
}

/** Returns the current run, or else the last one since the last reset. */
export async function latestRun(cluster: ClusterLinks): Promise<ChaosReport | null> {
  const runs = (await callReachable(cluster, lastDirectedRun, null, CALL_TIMEOUT_MS)).sort(
    (a, b) => b.startTime - a.startTime,
  );
  return runs.find(({ state }) => state === 'running') ?? runs[0] ?? null;
}

export async function chaosStatus({ cluster }: Session): Promise<ChaosStatus> {
  const [run, untested] = await Promise.all([latestRun(cluster), untestedRanges(cluster)]);
  return { run, availableKinds: availableKinds(cluster), untested };
}

export function describeChaos({ cluster }: Session, { id }: { id: string }): Promise<ChaosReport> {
  return callDirector(cluster, director.report, { id });
}

/** Returns a fact of the hold that the public report lacks. */
export function outlastedInterval({ cluster }: Session, id: string): Promise<string | null> {
  return callDirector(cluster, director.outlasted, { id });
}

export async function stopChaos(
  session: Session,
  { id, afterFaults = 0, timeoutMs = STOP_TIMEOUT_MS }: Input<'stopChaos'>,
): Promise<ChaosReport> {
  const { cluster, clock } = session;
  for (const deadlineMs = clock.monotonicMs() + timeoutMs; afterFaults > 0;) {
    const { state, faultCount } = await callDirector(cluster, director.progress, { id });
    const { isActive, heldMs } = await callDirector(cluster, director.hold, { id });
    if (state === 'stopped' || (faultCount >= afterFaults && !isActive)) break;
    // No fault hits while output is held, so that time does not count.
    const extraMs = faultCount < afterFaults ? Math.min(heldMs, EXTRA_WAIT_MS_MAX) : 0;
    if (clock.monotonicMs() >= deadlineMs + extraMs) break;
    await pause(session, POLL_MS);
  }
  const wasEnded = (await callDirector(cluster, director.progress, { id })).state === 'stopped';
  await endRun(session, id, false);
  await callReachable(cluster, leaveRun, id, CALL_TIMEOUT_MS);
  const report = await describeChaos(session, { id });
  // Output that was held and then released is no fault, but it has tested the application.
  if (report.faultCount === 0 && !report.experiments.some(({ state }) => state === 'met'))
    await callDirector(cluster, director.endedWithoutFault, { id, ends: await logEnds(cluster) });
  if (report.faultCount >= afterFaults) return report;
  const outcome = `Chaos with seed ${report.seed} stopped after ${counted(report.faultCount, 'fault')} instead of ${afterFaults}`;
  if (wasEnded) throw new TestkitError('OTTLA_TIMEOUT', `${outcome}, because a reset or another call ended it.`);
  const scope = (['clientId', 'group', 'topic'] as const).flatMap((key) =>
    report[key] === null ? [] : `${key} ${quoted(report[key])}`,
  );
  throw new TestkitError(
    'OTTLA_TIMEOUT',
    `${outcome}. Faults hit only the ` +
      `requests of Kafka clients, so check that the application is still running${scope.length === 0 ? '' : ` and uses ${scope.join(' and ')}`}, ` +
      `or wait longer than ${timeoutMs} ms. An application that restarted by itself first waits for the session of its old process to expire.`,
  );
}

async function endRun(session: Session, id: string, isReset: boolean): Promise<void> {
  await callDirector(session.cluster, director.end, { id, isReset });
  while ((await callDirector(session.cluster, director.progress, { id })).state === 'running')
    await pause(session, POLL_MS);
}

export async function resetChaos(session: Session): Promise<void> {
  for (const { id } of await callReachable(session.cluster, lastDirectedRun, null, CALL_TIMEOUT_MS))
    await endRun(session, id, true);
}

/** Releases the requests that chaos delays. A reset calls this when it removes the faults, and for the same reason. */
export async function leaveAllRuns(cluster: ClusterLinks): Promise<void> {
  await callReachable(cluster, leaveRun, null, CALL_TIMEOUT_MS);
}

export async function waitForCrash(
  session: Session,
  { id, timeoutMs = WAIT_DEFAULT_MS }: Input<'waitForCrash'>,
): Promise<CrashWait> {
  const { cluster, clock } = session;
  if (!(await describeChaos(session, { id })).kinds.includes('crash')) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Run ${id} has no crashes. Start chaos with the option crash.`);
  }
  for (const deadlineMs = clock.monotonicMs() + timeoutMs; ; await pause(session, POLL_MS)) {
    const wait = await callDirector(cluster, director.takeCrash, { id });
    if (wait.moment !== null || !wait.running || clock.monotonicMs() >= deadlineMs) return wait;
  }
}

async function hasSurvived(session: Session, crash: Input<'finishCrash'>): Promise<boolean> {
  const { cluster, clock } = session;
  for (const deadlineMs = clock.monotonicMs() + DEATH_WAIT_MS; ; await pause(session, POLL_MS)) {
    const { isCurrent, wasTaken } = await callDirector(cluster, director.crashState, crash);
    const states = await callReachable(cluster, watchConnections, 'read', CALL_TIMEOUT_MS);
    if (!isCurrent || !wasTaken || states.includes('closed') || !states.includes('open')) return false;
    if (clock.monotonicMs() >= deadlineMs) return true;
  }
}

export async function finishCrash(session: Session, { id, number }: Input<'finishCrash'>): Promise<null> {
  const { cluster } = session;
  if (await hasSurvived(session, { id, number })) {
    await callDirector(cluster, director.refuteCrash, { id });
    throw new TestkitError(
      'OTTLA_CRASH_SURVIVED',
      `Chaos has stopped, because the application survived crash ${number}: its connections stayed open. ` +
        'If a wrapper such as "sh -c" or "npm start" runs it, kill the whole process group.',
    );
  }
  await callReachable(cluster, expireDeadMembers, null, CALL_TIMEOUT_MS);
  if (await callDirector(cluster, director.finishCrash, { id, number })) return null;
  throw new TestkitError(
    'OTTLA_NOT_FOUND',
    `Run ${id} has no crash ${number}. Pass the number that the wait returned.`,
  );
}
