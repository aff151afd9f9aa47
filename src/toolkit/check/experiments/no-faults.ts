/** Brings the service to the point where it processes input and has committed in every partition, and measures it. */

import { quoted } from '../../../base/phrases.ts';
import { Expectation, saysDeadLetters } from '../../client/delivery/expectation.ts';
import { listed, partitionName } from '../../client/phrases.ts';
import { bypassed } from '../dependency.ts';
import type { Experiment, Outcome } from '../experiment.ts';
import { explainMissingOutput, neverConnected, SLOW_HINT, watchIds } from '../missing-output.ts';
import { type Input, ROWS } from '../outputs.ts';
import { hasArrived, type Progress } from '../progress.ts';
import { type Trial, validInputHint } from '../trial.ts';
import { Inconclusive } from '../verdict.ts';

/** A consumer that assigns its own partitions has no group until it has had input. */
const JOIN_MS = 10_000;
const MEASURED_INPUTS_MIN = 8;
/** A service whose inputs do not all go the same way gets more of them, for a limited time. */
const SAMPLE = { min: 12, max: 48, extraMs: 15_000 };

export const noFaults: Experiment = {
  name: 'no-faults',
  occasion: 'without any fault',
  plan(trial) {
    let lastOfStartup = 0;
    const run = async (): Promise<Outcome> => {
      const { redelivers } = trial.feeder;
      lastOfStartup = await (redelivers ? warmUpConsumer(trial) : warmUpEndpoint(trial));
      const work = redelivers ? 'processed input and committed in every partition' : 'accepted input and delivered it';
      return { isMet: true, description: `The service ${work}.` };
    };
    return { rounds: [{ run }], verify: () => learn(trial, lastOfStartup) };
  },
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

/** The command fails until the service listens, and a producer may connect only for its first record. */
async function warmUpEndpoint(trial: Trial): Promise<number> {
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
    throw trial.clients.length === 0 ? neverConnected() : explainMissingOutput(trial);
  }
  return 0;
}

/** Returns the number of the last input that a rebalance during the start may have repeated. */
async function warmUpConsumer(trial: Trial): Promise<number> {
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
    const isDoneOrThrows = (progress: Progress) => {
      assertIdsMatch();
      return isDone(progress);
    };
    if (!(await trial.until(isDoneOrThrows))) throw explainMissingOutput(trial);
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
  const lastOfStartup = trial.numbers.last;
  // A sample that the service always drops must not be blamed on a fault.
  await feeder.feed(Math.max(2, feeder.sampleCount));
  await trial.until(async () => (await cluster.backend('chaosStatus', {})).run?.commitIntervalMs !== null);
  return lastOfStartup;
}

/** Throws if the run without faults has shown that the experiments would not test the service's real work. */
async function learn(trial: Trial, lastOfStartup: number): Promise<void> {
  const { outputs, dependencies, numbers, savedRows } = trial;
  trial.endMeasuring();
  const { cases, arrivedCount } = trial.progress;
  const counts = outputs.counts(cases);
  const used = counts.filter(({ records }) => records > 0).map(({ name }) => name);
  const empty = counts.find(({ name, records }) => records === 0 && !outputs.isForFailures(name))?.name;
  if (empty !== undefined && used.every((name) => outputs.isForFailures(name))) {
    const mayBeReversed = empty !== ROWS && !used.some(saysDeadLetters);
    const otherWay = mayBeReversed ? ` If ${quoted(empty)} is for dead letters, name it with --dead-letter-topic.` : '';
    throw new Inconclusive(
      'only-dead-letters',
      `every input went to ${listed(used, quoted)}, and none to ${empty === ROWS ? 'the database' : quoted(empty)}. ${validInputHint(trial.feeder)}${otherWay}`,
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
  outputs.learn(await sampleOf(trial, lastOfStartup));
  await findRareSteps(trial);
}

/** Every fault would wait in vain for a write to a step that only a few early inputs took. */
async function findRareSteps(trial: Trial): Promise<void> {
  const sizes = new Map(trial.account.withRole('step').map((step) => [step, step.counts.size]));
  const unused = () => [...sizes].flatMap(([step, size]) => (step.counts.size > size ? [] : step));
  const enough = trial.progress.arrivedCount + SAMPLE.max;
  if (sizes.size > 0) await trial.until(({ arrivedCount }) => unused().length === 0 || arrivedCount > enough);
  for (const step of unused()) step.isOrdinary = false;
}

/** Returns enough inputs to show each way that the service has, once they have all their records. */
async function sampleOf(trial: Trial, lastOfStartup: number): Promise<Input[]> {
  const { account, outputs } = trial;
  // The service has written all records of an input that it awaits when it turns to the next.
  const finished = ({ byPartition }: Progress): Input[] =>
    byPartition
      .flatMap((cases) => cases.slice(0, Math.max(0, cases.findLastIndex(hasArrived))))
      .filter((each) => each.number > lastOfStartup && hasArrived(each));
  const isSimple = (): boolean =>
    outputs.names.length === 1 &&
    account.withRole('step', 'gap').length === 0 &&
    finished(trial.progress).every(({ copies }) => Math.max(...copies.values()) === 1);
  const deadlineMs = trial.nowMs + SAMPLE.extraMs;
  await trial.until((progress) => {
    const { length } = finished(progress);
    return length >= SAMPLE.max || (length >= SAMPLE.min && (isSimple() || trial.nowMs > deadlineMs));
  });

  const numbers = new Set(finished(trial.progress).map(({ number }) => number));
  const sample = () => trial.progress.cases.filter(({ number }) => numbers.has(number));
  // A record that the service does not await may follow much later, and a step must show how long it keeps one.
  const isComplete = (): boolean =>
    outputs.names.every((name) => outputs.isForFailures(name) || sample().some(({ copies }) => copies.has(name))) &&
    new Expectation(sample().map(({ copies }) => copies)).optional().length === 0 &&
    sample().every(({ isParked }) => !isParked);
  const quietUntilMs = trial.nowMs + trial.stallMs + trial.usualIntervalMs;
  await trial.until(() => isComplete() || trial.nowMs > quietUntilMs);
  return sample();
}
