/** Explains a FAIL: what was observed, one record's timeline, and the remedy. */
import { placeName } from '../../toolkit/client/delivery/ledger.ts';
import { shownId } from '../../toolkit/client/delivery/record-ids.ts';
import { assignorOf } from '../../toolkit/control-api/advice/libraries.ts';
import { remedyFor } from '../../toolkit/control-api/advice/remedies.ts';
import { explainDelivery } from '../../toolkit/control-api/delivery/explain-delivery.ts';
import type { ChaosExperimentName } from '../../toolkit/public/chaos.ts';
import { isBelow } from './progress.ts';
import type { Violation } from './settle.ts';
import type { Trial } from './trial.ts';
import type { Finding } from './verdict.ts';

export type Stage =
  | ChaosExperimentName
  | 'no-faults'
  | 'slow-writes'
  | 'write-outage'
  | 'crash-after-commit'
  | 'instance-restart';

const VERBS = { lost: 'loses', repeated: 'repeats', reordered: 'reorders' };
const OCCASIONS: Record<Stage, string> = {
  'no-faults': 'without any fault',
  'commit-overtakes-output': 'when its output is acknowledged late',
  'crash-before-commit': 'when it crashes before a commit',
  'crash-after-commit': 'when it crashes after a commit',
  'lost-write-response': 'when the response to a write is lost',
  'retriable-write-error': 'when a write gets a retriable error',
  'slow-writes': 'when its writes are slow',
  'write-outage': 'when its writes keep failing',
  'rebalance-in-flight': 'when its group rebalances',
  'instance-restart': 'when an instance is restarted',
  'leader-change': 'when a partition gets a new leader',
};

export async function failure(
  trial: Trial,
  stage: Stage,
  { kind, count, total, example }: Violation,
): Promise<Finding> {
  const wasSkipped = kind === 'lost' && !isBelow(example.input, trial.committedAtKill);
  const observed =
    kind === 'lost' && (stage === 'commit-overtakes-output' || stage === 'slow-writes')
      ? 'it commits offsets before its output is acknowledged'
      : `it ${VERBS[kind]} records ${OCCASIONS[stage]}`;
  // The check itself expires the members that it has killed.
  const { timelines } = await explainDelivery(trial.session, [example], 'session-timeout');
  const lines = [...(timelines[0]?.lines ?? [])];
  const { run } = await trial.backend('chaosStatus', {});
  if (kind === 'lost' && run !== null) {
    const seconds = ((trial.service.killTime - run.startTime) / 1000).toFixed(3);
    const later = lines.findIndex((line) => Number.parseFloat(line) > Number(seconds));
    lines.splice(
      later < 0 ? lines.length : later,
      0,
      `${seconds} s: The service was killed. Its next process delivered later records, but not this one.`,
    );
  }
  return {
    verdict: 'FAIL',
    cause: stage,
    summary: `${wasSkipped ? 'it skips uncommitted records when it restarts' : observed}: ${count} of ${total} ${kind}.`,
    timeline: [
      `Record ${shownId(example.id)} (${placeName(example.input)}) was ${kind}:`,
      ...lines.map((line) => `  ${line}`),
    ],
    remedy: wasSkipped
      ? 'Keep the same group ID, and make the consumer resume from its committed offsets.'
      : await remedyOf(trial, stage, kind),
  };
}

async function remedyOf(
  { backend, clients, progress, command, session }: Trial,
  stage: Stage,
  kind: Violation['kind'],
): Promise<string> {
  if (kind === 'reordered') {
    return 'Wait for the output of a record before writing the next one with its key. If the order does not matter, pass --no-ordered.';
  }
  const consumerIds = progress.groups.flatMap(({ members }) => members.map(({ clientId }) => clientId));
  // The remedies of the libraries are about their producers.
  const client =
    command.delivery.to.length === 0
      ? null
      : (clients.find(({ clientId }) => consumerIds.includes(clientId)) ?? clients[0]);
  if (kind === 'repeated') return remedyFor('repeated', client);
  const assignor = await assignorOf(
    session,
    progress.groups.map(({ id }) => id),
  );
  const causes = (await backend('advice', {})).filter((each) =>
    ['acks-below-all', 'sequence-reused'].includes(each.kind),
  );
  return [
    ...(stage === 'no-faults'
      ? ['If it skips such records on purpose, exclude them with --filter, or name the topic that gets them.']
      : []),
    remedyFor('commit-overtakes-output', client && { ...client, assignor }),
    ...(stage === 'write-outage' ? ['If it has a dead-letter topic, name that as another output.'] : []),
    ...(stage === 'slow-writes'
      ? ['A commit without offsets covers the whole fetched batch, so commit after its last record.']
      : []),
    ...new Set(causes.map(({ remedy }) => remedy)),
  ].join(' ');
}
