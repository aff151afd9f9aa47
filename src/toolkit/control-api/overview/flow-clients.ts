/** Finds the producers and the readers without a group, and ties a producer to the groups of the same service. */
import type { Habit } from '../../../apis/evidence/client-habits.ts';
import type { DescribedGroup } from '../../client/admin/group-overviews.ts';
import type { FlowClient } from '../../public/overview.ts';
import { readHabits } from '../advice/cluster-advice.ts';
import { type ClientIdentity, libraryOf } from '../advice/libraries.ts';
import { askAll } from '../broker-insight.ts';
import { listClients } from '../clients/connected-clients.ts';
import type { Inquiry } from '../explain/group-case.ts';
import { readsWithoutGroup } from '../explain/groupless-readers.ts';

const CLIENTS_MAX = 500;
const ACTIVE_MS = 15_000;
/** Unrelated programs share these IDs, because their libraries or frameworks chose them. */
const DEFAULT_CLIENT_ID =
  /^(|kafkajs|rdkafka|sarama|kgo|kcat|karafka|waterdrop|ruby-kafka|kafka-node-client|console-(producer|consumer)|producer-\d+|consumer-(.*-)?\d+|(aiokafka|kafka-python|faust|nestjs-consumer)(-.*)?|.*segmentio\/kafka-go.*)$/;

export interface FlowClients {
  readonly producers: readonly FlowClient[];
  readonly readers: readonly FlowClient[];
  readonly isTruncated: boolean;
}

/** The caller must be allowed to describe the cluster. The result names only the given topics and groups. */
export async function flowClients(
  { owner, evidence }: Inquiry,
  topics: ReadonlySet<string>,
  groups: readonly DescribedGroup[],
): Promise<FlowClients> {
  const [brokers, list] = await Promise.all([askAll(owner.cluster, readHabits, null), listClients(owner)]);
  const habits: Habit[] = brokers.flatMap((broker) => broker?.habits ?? []);
  const { topicsById } = owner.cluster.home.image();

  const connected = new Set(list.clients.map(({ clientId }) => clientId));
  const groupIds = new Set(groups.map(({ summary }) => summary.id));

  const members = groups.flatMap(({ summary: { id }, membership }) =>
    [
      ...(membership?.members ?? []),
      ...(evidence.members.get(id) ?? []).flatMap(({ memberId, client }) => (memberId === '' ? [] : client)),
    ].map(({ clientId }) => ({ id, service: serviceOf(clientId) })),
  );
  const membersByService = Map.groupBy(members, ({ service }) => service);
  const habitsById = Map.groupBy(habits, ({ clientId }) => clientId);
  const groupsOf = ({ clientId, wroteInTransaction }: Habit): string[] => {
    const committed = new Set(habitsById.get(clientId)!.flatMap((habit) => habit.transactionGroups));
    if (DEFAULT_CLIENT_ID.test(clientId)) return wroteInTransaction && committed.size === 1 ? [...committed] : [];
    // An ID that several groups share names none of them.
    const ids = new Set([...committed, ...(membersByService.get(serviceOf(clientId)) ?? []).map(({ id }) => id)]);
    return ids.size === 1 ? [...ids] : [];
  };

  const writes = habits.flatMap((habit) => {
    const topic = topicsById.get(habit.topicId)?.name ?? '';
    return habit.wrote && topics.has(topic) ? { habit, topic, library: knownLibrary(habit) } : [];
  });
  // Under a default ID, a transaction says nothing about the topics that were written without one.
  const byProducer = Map.groupBy(
    writes,
    ({ habit: { clientId, wroteInTransaction }, library }) =>
      `${library} ${wroteInTransaction && DEFAULT_CLIENT_ID.test(clientId)} ${clientId}`,
  );

  const reads = readsWithoutGroup(evidence)
    .flatMap((all) => all.findLast(({ fate, topic }) => fate.closedBy === null && topics.has(topic)) ?? [])
    .map(({ client, topic, fetchedLikeKafkaGo }) => ({
      clientId: client.clientId,
      topic,
      library: knownLibrary({ ...client, fetchedLikeKafkaGo }),
    }));
  const byReader = Map.groupBy(reads, ({ clientId, library }) => `${library} ${clientId}`);

  const producers = [...byProducer.values()].map((all): FlowClient => {
    const { habit, library } = all[0]!;
    const { clientId } = habit;
    return {
      clientId,
      library,
      topics: namesOf(all),
      activeTopics: namesOf(all.filter((write) => evidence.nowMs - write.habit.lastWriteMs < ACTIVE_MS)),
      connected: connected.has(clientId),
      groups: groupsOf(habit)
        .filter((id) => groupIds.has(id))
        .sort(),
    };
  });

  const readers = [...byReader.values()].map((all): FlowClient => {
    const { clientId, library } = all[0]!;
    return { clientId, library, topics: namesOf(all), connected: true, groups: [] };
  });

  return {
    producers: bounded(producers),
    readers: bounded(readers),
    isTruncated:
      list.truncated ||
      Math.max(producers.length, readers.length) > CLIENTS_MAX ||
      brokers.some((broker) => broker?.gap === 'dropped'),
  };
}

/** Kafka Streams derives the IDs of its producers and consumers from one ID. */
function serviceOf(clientId: string): string {
  return clientId.replace(/-StreamThread-\d+-.*/, '');
}

function knownLibrary(client: ClientIdentity): string | null {
  const library = libraryOf(client);
  if (library === 'other') return client.softwareName && client.softwareName !== 'unknown' ? client.softwareName : null;
  return library === 'unnamed' || library.startsWith('possibly-') ? null : library;
}

function namesOf(uses: readonly { topic: string }[]): string[] {
  return [...new Set(uses.map(({ topic }) => topic))].sort();
}

function bounded(clients: FlowClient[]): FlowClient[] {
  return clients
    .sort((a, b) => Number(b.connected) - Number(a.connected))
    .slice(0, CLIENTS_MAX)
    .sort((a, b) => Number(a.clientId > b.clientId) - Number(a.clientId < b.clientId));
}
