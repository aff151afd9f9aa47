/** Reads the replicas that partitions have, and proposes new ones. */

import { placeReplicas } from '../../../controller/replica-placement.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { assertSuccess } from '../../../toolkit/client/request-errors.ts';
import { errorName } from '../../../wire/errors.ts';
import { ToolError } from '../tool-error.ts';
import type { Assignment } from './json-files.ts';
import { ANY_DIRECTORY, locate } from './log-dirs.ts';
import { sorted } from './partition-lists.ts';

/** The keys are the partitions' names. A topic that does not exist has no entry. */
export async function currentAssignments(
  client: ClusterClient,
  names: readonly string[],
): Promise<Map<string, Assignment>> {
  const { topics } = await client.retrying(() => client.metadata([...new Set(names)]));
  const assignments = topics.flatMap((topic) => {
    if (errorName(topic.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
    assertSuccess(`describe topic ${topic.name}`, topic);
    return topic.partitions.map((each) => ({
      topic: topic.name!,
      partition: each.partitionIndex,
      replicas: each.replicaNodes,
    }));
  });
  return new Map(sorted(assignments).map((each) => [partitionName(each), each]));
}

export async function withLogDirs(client: ClusterClient, assignments: readonly Assignment[]): Promise<Assignment[]> {
  const replicasOf = ({ topic, partition, replicas }: Assignment) =>
    replicas.map((broker) => ({ topic, partition, broker }));
  const locationOf = await locate(client, assignments.flatMap(replicasOf));
  return assignments.map((each) => ({
    ...each,
    log_dirs: replicasOf(each).map((replica) => locationOf(replica).current ?? ANY_DIRECTORY),
  }));
}

export function assignmentsJson(assignments: readonly Assignment[]): string {
  const partitions = sorted(assignments).map(({ topic, partition, replicas, log_dirs }) => ({
    topic,
    partition,
    replicas,
    log_dirs: log_dirs ?? replicas.map(() => ANY_DIRECTORY),
  }));
  return JSON.stringify({ version: 1, partitions });
}

/** As in Kafka, brokers of the list that are not running are left out. */
export async function proposeAssignments(
  { client, random }: ClientSession,
  current: readonly Assignment[],
  { brokerIds, usesRacks }: { brokerIds: readonly number[]; usesRacks: boolean },
): Promise<Assignment[]> {
  const brokers = (await client.retrying(() => client.metadata([]))).brokers
    .filter(({ nodeId }) => brokerIds.includes(nodeId))
    .map(({ nodeId, rack }) => ({ brokerId: nodeId, rack: usesRacks ? rack : null, fenced: false }));
  if (new Set(brokers.map(({ rack }) => rack === null)).size > 1) {
    throw new ToolError('Only some of the brokers have a rack. Set broker.rack on all, or add --disable-rack-aware.');
  }
  return [...Map.groupBy(current, ({ topic }) => topic)].flatMap(([topic, group]) => {
    const replicationFactor = group[0]!.replicas.length;
    const start = random.nextInt(2 ** 30);
    const placed = placeReplicas(brokers, { topicName: topic, partitionCount: group.length, replicationFactor, start });
    if (Array.isArray(placed)) return placed.map((replicas, partition) => ({ topic, partition, replicas }));
    throw new ToolError(
      `Topic ${topic} has a replication factor of ${replicationFactor}, but only ${brokers.length} of the brokers in --broker-list are running.`,
      { kafkaError: 'INVALID_REPLICATION_FACTOR' },
    );
  });
}
