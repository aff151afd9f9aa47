/** Collects the notes of all brokers, and reads the logs only of the topics about which the notes raise a question. */
import type { Habit } from '../../apis/shared/client-habits.ts';
import { unlessAborted } from '../../base/abortable-waits.ts';
import { groupedBy } from '../../base/grouped-by.ts';
import { mapInSteps, runTimeSliced } from '../../base/steps.ts';
import { timeSlices } from '../../base/time-slices.ts';
import { isInternalTopic } from '../../base/topic-name.ts';
import type { Advice } from '../../public/delivery.ts';
import { callReachable, type NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { findAbortedTopics, readKeys } from './log-evidence.ts';
import { partitionerAdvice } from './partitioners.ts';
import { consumerAdvice, producerAdvice, transactionEvidence } from './settings-advice.ts';

const CALL_TIMEOUT_MS = 20_000;

export const readHabits: NodeOperation<null, Habit[]> = {
  name: 'advice.habits',
  run: (node) => node.habits.notes.map(({ habit }) => habit),
};

export async function advice(session: Session): Promise<Advice[]> {
  const { cluster, client } = session;
  const habits = await fromBrokers(session, readHabits, null);
  const { topicsById } = cluster.home.image();
  const topics = [...groupedBy(habits, ({ topicId }) => topicId)].flatMap(([id, all]) => {
    const name = topicsById.get(id)?.name;
    if (name === undefined || isInternalTopic(name) || client.isDenied('DESCRIBE', 'TOPIC', name)) return [];
    return { id, name, all, byClientId: groupedBy(all, ({ clientId }) => clientId) };
  });
  const idsWhere = (test: (all: Habit[]) => boolean): string[] =>
    topics.flatMap(({ id, all }) => (test(all) ? id : []));
  const shared = idsWhere((all) => new Set(all.flatMap(({ wrote, clientId }) => (wrote ? clientId : []))).size > 1);
  const keys = groupedBy(await fromBrokers(session, readKeys, shared), ({ topicId }) => topicId);
  const unguarded = idsWhere((all) => all.some(({ readUncommitted }) => readUncommitted));
  const aborted = new Set(await fromBrokers(session, findAbortedTopics, unguarded));

  const budget = timeSlices(session);
  const mayDescribeGroup = (group: string): boolean => !client.isDenied('DESCRIBE', 'GROUP', group);
  const found: Advice[][] = [];
  for (const { id, name: topic, all, byClientId } of topics) {
    if (budget.isSpent()) await budget.nextIteration();
    const transactions = transactionEvidence(all, aborted.has(id));
    const ofClients = mapInSteps(byClientId, ([clientId, own]) => {
      const usage = { clientId, topic, habits: own };
      return [...producerAdvice(usage), ...consumerAdvice(usage, transactions, mayDescribeGroup)];
    });
    found.push((await runTimeSliced(ofClients, budget)).flat());
    found.push(await runTimeSliced(partitionerAdvice(topic, keys.get(id) ?? []), budget));
  }
  const order = (a: string, b: string): number => Number(a > b) - Number(a < b);
  return found.flat().sort((a, b) => order(a.clientId, b.clientId) || order(a.topic ?? '', b.topic ?? ''));
}

async function fromBrokers<Args, Item>(
  { cluster, signal }: Session,
  step: NodeOperation<Args, Item[]>,
  args: Args,
): Promise<Item[]> {
  return (await unlessAborted(callReachable(cluster, step, args, CALL_TIMEOUT_MS), signal)).flat();
}
