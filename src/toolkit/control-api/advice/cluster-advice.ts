/** Collects the notes of all brokers, and reads the logs only of the topics about which the notes raise a question. */

import type { Habit } from '../../../apis/evidence/client-habits.ts';
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { Advice } from '../../public/delivery.ts';
import { askAll } from '../broker-insight.ts';
import { hasHistory } from '../delivery/history.ts';
import { callReachable, type NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { CommitWatches, commitAdvice, type EarlyCommit } from './early-commits.ts';
import { type BrokerGap, brokerGap, keysGap } from './gaps.ts';
import { libraryOf } from './libraries.ts';
import { findAbortedTopics, readKeys } from './log-evidence.ts';
import { partitionerAdvice } from './partitioners.ts';
import {
  clientOf,
  consumerAdvice,
  producerAdvice,
  sequenceAdvice,
  shortcutAdvice,
  transactionEvidence,
} from './settings-advice.ts';

const CALL_TIMEOUT_MS = 20_000;
const NOTES_MAX = 5;

interface BrokerNotes {
  readonly nodeId: number;
  readonly habits: readonly (Habit & { readonly isSampled: boolean })[];
  readonly earlyCommits: readonly EarlyCommit[];
  readonly gap: BrokerGap | null;
}

export const readHabits: NodeOperation<null, BrokerNotes> = {
  name: 'advice.notes',
  worksWhileDown: true,
  run: (node) => ({
    nodeId: node.nodeId,
    earlyCommits: node.lasting(CommitWatches).all.flatMap(({ finding }) => finding ?? []),
    habits: node.habits.notes.map(({ habit, samples }) => ({
      ...habit,
      isSampled: samples.length > 0,
      // Most clients start at the latest offset by default, so without this rule nearly every consumer would be listed.
      foundNoCommit: habit.foundNoCommit && hasHistory(node),
    })),
    gap: node.habits.hasDropped ? 'dropped' : node.events.recent.lostUntilMs === null ? null : 'lost',
  }),
};

export async function advice(session: Session): Promise<Advice[]> {
  const { cluster, client } = session;
  const brokers = await unlessAborted(callReachable(cluster, readHabits, null, CALL_TIMEOUT_MS), session.signal);
  const gaps = cluster.memberIds().flatMap((nodeId) => {
    const { gap = 'unreachable' } = brokers.find((broker) => broker.nodeId === nodeId) ?? {};
    return gap === null ? [] : brokerGap(nodeId, gap);
  });
  const habits = brokers.flatMap((broker) => broker.habits);
  const earlyCommits = brokers.flatMap((broker) => broker.earlyCommits);
  const { topicsById } = cluster.home.image();
  const topics = [...Map.groupBy(habits, ({ topicId }) => topicId)].flatMap(([id, all]) => {
    const name = topicsById.get(id)?.name;
    if (name === undefined || isInternalTopic(name) || client.isDenied('DESCRIBE', 'TOPIC', name)) return [];
    return { id, name, all, byClientId: Map.groupBy(all, ({ clientId }) => clientId) };
  });
  const idsWhere = (test: (all: Habit[]) => boolean): string[] =>
    topics.flatMap(({ id, all }) => (test(all) ? id : []));
  const shared = idsWhere((all) => new Set(all.flatMap(({ wrote, clientId }) => (wrote ? clientId : []))).size > 1);
  const keys = Map.groupBy(await fromBrokers(session, readKeys, shared), ({ topicId }) => topicId);
  const unguarded = idsWhere((all) => all.some((habit) => habit.readUncommitted || libraryOf(habit) === 'kafka-go'));
  const aborted = new Set(await fromBrokers(session, findAbortedTopics, unguarded));

  const budget = timeSlices(session);
  const mayDescribeGroup = (group: string): boolean => !client.isDenied('DESCRIBE', 'GROUP', group);
  const found: Advice[][] = [gaps];
  for (const { id, name: topic, all, byClientId } of topics) {
    if (budget.isSpent()) await budget.nextIteration();
    const transactions = transactionEvidence(all, aborted.has(id));
    const ofClients = mapInSteps(byClientId, ([clientId, own]) => {
      const usage = { clientId, topic, habits: own };
      const early = earlyCommits.find((each) => each.topic === topic && each.clientId === clientId);
      return [
        ...shortcutAdvice(usage),
        ...producerAdvice(usage),
        ...consumerAdvice(usage, transactions, mayDescribeGroup),
        ...(early
          ? [commitAdvice({ ...early, group: mayDescribeGroup(early.group) ? early.group : null }, clientOf(own))]
          : []),
      ];
    });
    found.push((await runTimeSliced(ofClients, budget)).flat());
    const identify = (clientId: string) => clientOf(byClientId.get(clientId) ?? []);
    found.push(await runTimeSliced(partitionerAdvice(topic, keys.get(id) ?? [], identify), budget));
    const sampled = new Set(all.flatMap(({ isSampled, clientId }) => (isSampled ? clientId : [])));
    if (sampled.size < 2) continue;
    for (const { clientId } of keys.get(id) ?? []) sampled.delete(clientId);
    found.push([...sampled].map((clientId) => keysGap({ clientId, topic })));
  }
  const order = (a: string, b: string): number => Number(a > b) - Number(a < b);
  return found.flat().sort((a, b) => order(a.clientId, b.clientId) || order(a.topic ?? '', b.topic ?? ''));
}

/** Explains a loss of which a record's timeline shows no cause. */
export async function reusedSequenceNotes({ cluster, client }: Session): Promise<string[]> {
  const habits = (await askAll(cluster, readHabits, null)).flatMap((broker) => broker?.habits ?? []);
  const found = habits.flatMap((habit) => {
    const topic = habit.reusedSequenceAt && cluster.home.image().topicsById.get(habit.topicId)?.name;
    if (!topic || client.isDenied('DESCRIBE', 'TOPIC', topic)) return [];
    return [...sequenceAdvice({ clientId: habit.clientId, topic, habits: [habit] })];
  });
  return found.slice(0, NOTES_MAX).map(({ evidence, risk, remedy }) => `${evidence} ${risk} ${remedy}`);
}

async function fromBrokers<Args, Item>(
  { cluster, signal }: Session,
  step: NodeOperation<Args, Item[]>,
  args: Args,
): Promise<Item[]> {
  return (await unlessAborted(callReachable(cluster, step, args, CALL_TIMEOUT_MS), signal)).flat();
}
