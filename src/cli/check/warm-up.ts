/** Brings the service to the point where it processes input and has committed in every partition. */
import { counted, quoted } from '../../base/phrases.ts';
import { listed, partitionName } from '../../toolkit/client/admin/phrases.ts';
import { invalid } from '../../toolkit/client/delivery/comparison.ts';
import { Pace } from './pace.ts';
import { hasArrived, type Progress } from './progress.ts';
import type { Trial } from './trial.ts';
import { Inconclusive } from './verdict.ts';

/** A consumer that assigns its own partitions has no group until it has had input. */
const JOIN_MS = 10_000;
const SLOW_HINT = 'If it is only slow, raise --timeout.';

export async function createTopics({ backend, session, command: { delivery, flags } }: Trial): Promise<void> {
  const existing = (await backend('listTopics', {})).map(({ name }) => name);
  // A leader can move only to another replica.
  const replicas = Math.min(3, session.cluster.memberIds().length);
  for (const name of [...delivery.from, ...delivery.to]) {
    if (!existing.includes(name))
      await backend('createTopic', { name, replicas, partitions: Math.max(2, flags.instances) });
  }
}

export async function warmUp(trial: Trial): Promise<void> {
  const { backend, command, feeder } = trial;
  const { clock } = trial.session;
  if (!(await trial.until(() => trial.clients.length > 0))) {
    throw new Inconclusive(
      'never-connected',
      `it never connected. It must read the address from KAFKA_BOOTSTRAP_SERVERS, or from a variable that you name with --env. ${SLOW_HINT}`,
    );
  }
  trial.step = 'waiting for its group';
  const deadlineMs = clock.monotonicMs() + JOIN_MS;
  await trial.until(
    ({ memberIds, isStable }) =>
      (memberIds.length >= command.flags.instances && isStable) || clock.monotonicMs() > deadlineMs,
  );

  trial.step = 'the run without faults';
  await feeder.prepare(backend, command);
  trial.startOffsets = new Map(feeder.endOffsets);
  trial.pace = new Pace(clock.monotonicMs());
  await feeder.feed(2);
  const waitFor = async (isDone: (progress: Progress) => boolean): Promise<void> => {
    if (!(await trial.until(isDone))) throw silence(trial);
  };
  await waitFor(({ arrivedCount }) => arrivedCount > 0);
  await waitFor((progress) => progress.hasPassed(trial.startOffsets));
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
    if (first !== undefined) trial.startOffsets.set(partitionName(first.input), first.input.offset);
  }
  // A sample that the service always drops must not be blamed on a fault.
  await feeder.feed(Math.max(2, feeder.sampleCount));
}

function silence({ progress, command: { delivery } }: Trial): Error {
  const { cases, groups, comparison, byPartition, arrivedCount } = progress;
  if (cases.length === 0) return invalid('--filter excludes every input. It must match those that need an output.');
  if (arrivedCount > 0) {
    const silent = byPartition.filter((each) => !each.some(hasArrived)).map(([first]) => partitionName(first!.input));
    return new Inconclusive('stuck', `it is stuck: no input of ${silent.join(', ')} has an output. ${SLOW_HINT}`);
  }
  const [unmatched] = comparison.unmatchedNotes();
  if (groups.length === 0) {
    return new Inconclusive(
      'no-group',
      `it connected, but no group reads ${listed(delivery.from, quoted)}. Check the topic's name. ${SLOW_HINT}`,
    );
  }
  if (unmatched !== undefined) {
    return new Inconclusive('no-output', `${unmatched} Say what identifies a record with --id or --output-id.`);
  }
  const none = `none of ${counted(cases.length, 'input')} has an output`;
  return [...progress.committed.values()].some((offset) => offset > 0)
    ? new Inconclusive(
        'no-output',
        `it commits offsets, but ${none}. Check where it writes, and describe valid input with --value or --input.`,
      )
    : new Inconclusive('stuck', `it is stuck: ${none}, and it has committed none. ${SLOW_HINT}`);
}
