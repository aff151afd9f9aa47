/**
 * Runs the experiments one by one. Each is judged before the next, whose replay could otherwise repair its loss.
 *
 *     start chaos → cause the fault → settle → stop chaos → met | missed (tried once more) | failed (ends the check)
 *
 * A fault that met no real work proves nothing, so a missed stage turns PASS into INCONCLUSIVE. `no-faults` comes first,
 * because it measures the pace and the commit interval by which the other stages wait.
 */
import { counted, quoted } from '../../base/phrases.ts';
import { SurvivedCrashError } from '../../toolkit/control-api/chaos/cluster-chaos.ts';
import type { ChaosExperimentName, ChaosReport } from '../../toolkit/public/chaos.ts';
import { failure, type Stage } from './failure.ts';
import { crashAfterCommit, type Outcome, restartInstance, slowWrites, writeOutage } from './own-experiments.ts';
import { survived } from './service.ts';
import { settle } from './settle.ts';
import type { Trial } from './trial.ts';
import { type ExperimentResult, type Finding, Inconclusive } from './verdict.ts';
import { warmUp } from './warm-up.ts';

const ATTEMPTS_MAX = 2;
const NEED_TOPIC: readonly Stage[] = [
  'commit-overtakes-output',
  'slow-writes',
  'retriable-write-error',
  'lost-write-response',
  'write-outage',
];

/** Adds to `results` as it goes, because it may reject with Inconclusive. */
export async function runExperiments(trial: Trial, results: ExperimentResult[]): Promise<Finding> {
  const { delivery, flags } = trial.command;
  const hasTopic = delivery.to.length > 0;
  const stages: Stage[] = ['no-faults', ...NEED_TOPIC];
  if (!hasTopic) stages.push('crash-after-commit');
  stages.push('crash-before-commit', 'rebalance-in-flight');
  if (flags.instances > 1) stages.push('instance-restart');
  if (trial.session.cluster.memberIds().length > 1) stages.push('leader-change');

  const limits: string[] = [];
  for (const name of stages) {
    if (!hasTopic && NEED_TOPIC.includes(name)) {
      results.push({ name, state: 'not-tried', description: 'Ottla cannot hold or fail a write outside Kafka.' });
      continue;
    }
    if (name === 'rebalance-in-flight' && !trial.hasJoined) {
      results.push({
        name,
        state: 'not-tried',
        description: 'The service assigns its own partitions, so it never rebalances.',
      });
      continue;
    }
    if (name === 'leader-change' && !(await isReplicated(trial))) {
      results.push({
        name,
        state: 'missed',
        description: 'A topic has one replica. Give it more, as in --topic orders:2:3.',
      });
      continue;
    }
    let result = await runStage(trial, name);
    for (let attempt = 1; result.state === 'missed' && attempt < ATTEMPTS_MAX; attempt++)
      result = await runStage(trial, name);
    results.push({ name, state: result.state, description: result.description });
    if (result.finding !== null) return result.finding;
    if (result.untried !== undefined) limits.push(result.untried);
  }
  const named = (wanted: ExperimentResult['state']) =>
    results.filter(({ state }) => state === wanted).map(({ name }) => name);
  if (named('missed').length > 0) {
    throw new Inconclusive(
      'experiment-missed',
      `nothing was lost, but ${named('missed').join(' and ')} met no real work.`,
    );
  }
  const harm = delivery.guarantee === 'exactly-once' ? 'lost or repeated' : 'lost';
  if (!hasTopic) limits.push('Slow and failed writes could not be tried, so it may still lose records in those cases.');
  for (const topic of delivery.from) {
    if (trial.progress.cases.some(({ input }) => input.topic === topic)) continue;
    limits.push(`--filter excluded every input of ${quoted(topic)}, so that topic was not checked.`);
  }
  if (delivery.to.length > 1) {
    limits.push(
      'A record counted if it reached any one of the output topics. If it must reach each, check them one by one.',
    );
  }
  const summary = `it ${harm} none of ${counted(trial.progress.arrivedCount, 'record')} in ${counted(named('met').length, 'experiment')}.`;
  return { verdict: 'PASS', cause: null, summary: [summary, ...limits].join(' '), timeline: [], remedy: null };
}

async function isReplicated({ backend, command: { delivery } }: Trial): Promise<boolean> {
  const used = delivery.to.length > 0 ? delivery.to : delivery.from;
  return (await backend('listTopics', {})).some(({ name, replicas }) => used.includes(name) && replicas > 1);
}

/** Every stage has a run of chaos, which measures the commit interval and records the history of each record. */
async function runStage(
  trial: Trial,
  name: Stage,
): Promise<Pick<ExperimentResult, 'state'> & Omit<Outcome, 'isMet'> & { finding: Finding | null }> {
  const own: Partial<Record<Stage, (trial: Trial) => Promise<Outcome>>> = {
    'no-faults': async () => {
      await warmUp(trial);
      await trial.until(async () => (await trial.backend('chaosStatus', {})).run?.commitIntervalMs !== null);
      return { isMet: true, description: 'The service processed input and committed in every partition.' };
    },
    'slow-writes': slowWrites,
    'write-outage': writeOutage,
    'crash-after-commit': crashAfterCommit,
    'instance-restart': restartInstance,
  };
  if (name !== 'no-faults') trial.step = name;
  const { killTime } = trial.service;
  const experiments = name in own ? [] : [name as ChaosExperimentName];
  const { id } = await trial.backend('startChaos', { experiments, crash: true });
  const { isMet, ...texts } = await (own[name]?.(trial) ?? directed(trial, id));
  let violation = await settle(trial, { hasCrashed: trial.service.killTime !== killTime });
  // A fault can also harm the input that was written while the service recovered.
  if (trial.progress.hasGap) violation ??= await settle(trial, { hasCrashed: false });
  trial.pace!.isMeasuring = false;
  trial.commitIntervalMs = (await trial.backend('stopChaos', { id })).commitIntervalMs ?? null;
  if (violation === null) return { state: isMet ? 'met' : 'missed', ...texts, finding: null };
  return { state: 'failed', ...texts, finding: await failure(trial, name, violation) };
}

async function directed(trial: Trial, id: string): Promise<Outcome> {
  const { backend } = trial;
  let report!: ChaosReport;
  await trial.until(async () => {
    const { moment } = await backend('waitForCrash', { id, timeoutMs: 0 });
    if (moment !== null) {
      await trial.crash();
      await backend('finishCrash', { id, number: moment.number }).catch((error: unknown) => {
        // Chaos refuses a crash that closed no connection. The survivor may disconnect before the trial notices it.
        throw error instanceof SurvivedCrashError ? survived() : error;
      });
    }
    report = await backend('describeChaos', { id });
    trial.commitIntervalMs = report.commitIntervalMs ?? null;
    return report.experiments![0]!.state !== 'pending';
  });
  // An experiment that is still pending must not strike while its outcome is judged.
  if (report.experiments![0]!.state === 'pending') report = await backend('stopChaos', { id });
  const { state, description } = report.experiments![0]!;
  return { isMet: state === 'met', description };
}
