/** Brings the service to the point where it processes input and has committed in every partition, and measures it. */

import { quoted } from '../../../base/phrases.ts';
import { listed, partitionName } from '../../client/admin/phrases.ts';
import { bypassed } from '../dependency.ts';
import { type Experiment, type Outcome, oneRound } from '../experiment.ts';
import { explainMissingOutput, neverConnected, SLOW_HINT, watchIds } from '../missing-output.ts';
import { isForFailures, ROWS } from '../outputs.ts';
import { hasArrived, type Progress } from '../progress.ts';
import { type Trial, validInputHint } from '../trial.ts';
import { Inconclusive } from '../verdict.ts';

/** A consumer that assigns its own partitions has no group until it has had input. */
const JOIN_MS = 10_000;
const MEASURED_INPUTS_MIN = 8;

export const noFaults: Experiment = {
  name: 'no-faults',
  occasion: 'without any fault',
  plan: (trial) => ({ ...oneRound(trial, warmUp), verify: () => learn(trial) }),
  diagnose: ({ usualRemedy }) => ({
    remedy: `If it skips such records on purpose, exclude them with --filter, or name the topic that gets them. ${usualRemedy}`,
  }),
};

export async function createTopics({ cluster, spec: { delivery, instances } }: Trial): Promise<void> {
  const { backend, brokerCount } = cluster;
  const existing = (await backend('listTopics', {})).map(({ name }) => name);
  // A leader can move only to another replica.
  const replicas = Math.min(3, brokerCount);
  for (const name of [...delivery.from, ...delivery.to]) {
    if (!existing.includes(name)) await backend('createTopic', { name, replicas, partitions: Math.max(2, instances) });
  }
}

async function warmUp(trial: Trial): Promise<Outcome> {
  const { redelivers } = trial.feeder;
  await (redelivers ? warmUpConsumer(trial) : warmUpEndpoint(trial));
  trial.outputs.endInputWithoutFaults();
  const work = redelivers ? 'processed input and committed in every partition' : 'accepted input and delivered it';
  return { isMet: true, description: `The service ${work}.` };
}

/** The command fails until the service listens, and a producer may connect only for its first record. */
async function warmUpEndpoint(trial: Trial): Promise<void> {
  const { feeder } = trial;
  trial.begin('the run without faults');
  await trial.startInput();
  const failing = () => new Inconclusive('feed-command', `--feed-command ${feeder.problem} ${SLOW_HINT}`);
  const hasAccepted = ({ cases, promiseOf }: Progress) => cases.some(({ input }) => promiseOf(input) === 'accepted');
  if (!(await trial.until(hasAccepted))) throw failing();
  trial.endStartup();
  while (trial.progress.arrivedCount < MEASURED_INPUTS_MIN) {
    const before = trial.progress.arrivedCount;
    if (await trial.until(({ arrivedCount }) => arrivedCount > before)) continue;
    if (feeder.problem !== null) throw failing();
    throw trial.clients.length === 0 ? neverConnected() : await explainMissingOutput(trial);
  }
}

async function warmUpConsumer(trial: Trial): Promise<void> {
  const { cluster, spec, feeder } = trial;
  if (!(await trial.until(() => trial.clients.length > 0))) throw neverConnected();
  trial.begin('waiting for its group');
  const deadlineMs = trial.nowMs + JOIN_MS;
  await trial.until(
    ({ memberIds, isStable }) => (memberIds.length >= spec.instances && isStable) || trial.nowMs > deadlineMs,
  );

  trial.begin('the run without faults');
  await trial.startInput();
  trial.endStartup();
  const startOffsets = new Map(feeder.endOffsets);
  await feeder.feed(2);
  const assertIdsMatch = watchIds(trial);
  const waitFor = async (isDone: (progress: Progress) => boolean): Promise<void> => {
    const isDoneOrThrows = async (progress: Progress) => {
      await assertIdsMatch();
      return isDone(progress);
    };
    if (!(await trial.until(isDoneOrThrows))) throw await explainMissingOutput(trial);
  };
  await waitFor(({ arrivedCount }) => arrivedCount > 0);
  await waitFor((progress) => progress.hasPassed(startOffsets));
  // With auto.offset.reset=latest, a consumer skips what was written before it had a position and a commit.
  const hasCommitted = ({ committed, cases }: Progress) =>
    cases.every(({ input }) => committed.has(partitionName(input)));
  if (!(await trial.until(hasCommitted))) {
    throw new Inconclusive(
      'no-commit',
      `it has output, but did not commit an offset for every input partition. ${SLOW_HINT}`,
    );
  }
  for (const first of trial.progress.byPartition.map((cases) => cases.find(hasArrived))) {
    if (first !== undefined) trial.ignoreInputBefore(first.input);
  }
  // A sample that the service always drops must not be blamed on a fault.
  await feeder.feed(Math.max(2, feeder.sampleCount));
  await trial.until(async () => (await cluster.backend('chaosStatus', {})).run?.commitIntervalMs !== null);
}

/** Throws if the run without faults has shown that the experiments would not test the service's real work. */
async function learn(trial: Trial): Promise<void> {
  const { outputs, dependencies, numbers, savedRows } = trial;
  trial.endMeasuring();
  const { cases, arrivedCount } = trial.progress;
  const counts = outputs.counts(cases);
  const used = counts.filter(({ records }) => records > 0).map(({ name }) => name);
  const empty = counts.find(({ name, records }) => records === 0 && !isForFailures(name))?.name;
  if (empty !== undefined && used.every(isForFailures)) {
    throw new Inconclusive(
      'only-dead-letters',
      `every input went to ${listed(used, quoted)}, and none to ${empty === ROWS ? 'the database' : quoted(empty)}. ${validInputHint(trial.feeder)}`,
    );
  }
  for (const each of dependencies) {
    if (!each.traffic.hasConnected) throw bypassed([each], 'it delivered records, but never connected to it');
    each.traffic.learn(arrivedCount);
  }
  if (dependencies.length > 0 && dependencies.every(({ traffic }) => traffic.targets.length === 0))
    throw bypassed(dependencies, 'it delivered records, but sent nothing through it meanwhile');
  const hasSaved = () => numbers.inText([...(savedRows?.everListed ?? [])].join()).length > 0;
  if (savedRows !== null && !(await trial.until(hasSaved))) {
    throw new Inconclusive(
      'saved-command',
      '--saved-command printed the ID of no input. It must print the column that holds {id}, from a table that keeps its rows.',
    );
  }
  const judged = () => outputs.withoutFaults(trial.progress.cases);
  const expected = outputs.names.filter(
    (name) => !isForFailures(name) || judged().some(({ copies }) => copies.has(name)),
  );
  if (expected.length > 1) {
    // An input may reach one output later than another.
    const isComplete = () => judged().every(({ copies }) => expected.every((name) => copies.has(name)));
    await trial.until(isComplete, { timeoutMs: trial.stallMs, extraMs: trial.usualIntervalMs });
  }
  outputs.learn(judged());
}
