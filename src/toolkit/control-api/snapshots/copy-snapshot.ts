/**
 * Turns a new broker or cluster into a copy of a snapshot, for `Broker.start({ from })` and `--from`. Startup has
 * created the topics; this adds the other configs, the records and the groups' offsets.
 */
import { quoted } from '../../../base/phrases.ts';
import { configResourceType } from '../../../config/config-resource.ts';
import type { Partition } from '../../../replication/partition.ts';
import {
  alterShareGroupOffsetsRequest,
  alterShareGroupOffsetsResponse,
} from '../../../wire/schema/alter-share-group-offsets.ts';
import { commitOffsets } from '../../client/admin/committed-offsets.ts';
import type { GroupAddress } from '../../client/admin/group-type.ts';
import { inBatches } from '../../client/batches.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import { sendConfigChanges } from '../../client/configs/alter-configs.ts';
import { assertSuccess, requestError } from '../../client/request-errors.ts';
import { keepBoundaries, loadedBoundaries } from '../boundaries.ts';
import { ClientGate } from '../faults/client-gate.ts';
import { type ClusterLinks, callAll, type TestkitNode } from '../link/cluster-links.ts';
import {
  type StoredConfigs,
  type StoredGroup,
  type StoredPartition,
  type StoredSnapshot,
  type StoredStartOffset,
  subscriptionOf,
} from '../reset/stored-snapshot.ts';
import { inSession, type Session } from '../session.ts';
import { copyLog } from './copy-log.ts';

const HOLD_KEY = 'copy';
const HOLD_LIMIT_MS = 600_000;
const GROUPS_IN_FLIGHT_MAX = 256;

/** A topic cannot have more replicas than the copy has brokers, and the settings of other brokers do not apply. */
export function fittedTo(
  { count, firstId }: { readonly count: number; readonly firstId: number },
  snapshot: StoredSnapshot,
): StoredSnapshot {
  return {
    ...snapshot,
    topics: snapshot.topics.map((topic) => ({ ...topic, replicationFactor: Math.min(topic.replicationFactor, count) })),
    configs: snapshot.configs.filter((configs) => {
      const nodeId = brokerOf(configs) ?? firstId;
      return nodeId >= firstId && nodeId < firstId + count;
    }),
  };
}

/** Copies the snapshot into brokers that are all in this process. */
export async function copySnapshot(cluster: ClusterLinks, from: StoredSnapshot): Promise<void> {
  const nodes = await callAll(cluster, { name: 'copy.node', run: (node) => node }, null);
  // A client that was waiting for the port must not write to a log, or join a group, that is not copied yet.
  for (const node of nodes) node.service(ClientGate).hold(HOLD_KEY, HOLD_LIMIT_MS);
  await inSession({ cluster, caller: 'owner' }, (session) => {
    const copyLogs = async (): Promise<void> => {
      // The home broker has the newest metadata.
      const { image, clock } = cluster.home;
      const loaded = from.topics.flatMap(({ name, partitions }) => {
        const topicId = image().topicsByName.get(name)?.topicId;
        const endOffsets = partitions.map(({ endOffset }) => endOffset);
        return topicId === undefined ? [] : loadedBoundaries(topicId, endOffsets, clock.nowMs());
      });
      for (const node of nodes) keepBoundaries(node, loaded);
      const logs = from.topics.flatMap(({ name, partitions }) =>
        partitions.map((stored, partition) => copyPartition(session, nodes, { topic: name, partition, stored })),
      );
      await Promise.all(logs);
    };
    const copySubscriptions: CopySteps['copySubscriptions'] = (coordinator, groups) =>
      restoreSubscriptions(nodes.find(({ nodeId }) => nodeId === coordinator)!, groups);
    return copyContent(session.client, from, { nodeId: cluster.home.nodeId, copyLogs, copySubscriptions });
  });
  for (const node of nodes) node.service(ClientGate).resume(HOLD_KEY);
}

export interface GroupSubscription {
  readonly groupId: string;
  readonly topics: readonly string[];
}

/** The steps for which the Kafka protocol has no request. */
interface CopySteps {
  /** Any running broker. */
  readonly nodeId: number;
  /** It is called once the configs, which may affect the logs, are set. */
  copyLogs(): Promise<void>;
  /** Runs `restoreSubscriptions` on that broker. It never overlaps with `copyLogs`, or with itself. */
  copySubscriptions(coordinator: number, groups: readonly GroupSubscription[]): Promise<boolean>;
}

export async function copyContent(
  client: ClusterClient,
  from: StoredSnapshot,
  { nodeId, copyLogs, copySubscriptions }: CopySteps,
): Promise<void> {
  await copyConfigs(client, nodeId, from.configs);
  await createSubscribedGroups(client, from.groups, copySubscriptions);
  await Promise.all([
    copyLogs(),
    copyGroups(client, from.groups, commitOffsets),
    copyGroups(client, from.shareGroups ?? [], setStartOffsets),
  ]);
}

/** This precedes the offsets, whose commit would create groups that never had members. */
async function createSubscribedGroups(
  client: ClusterClient,
  stored: readonly StoredGroup[],
  copySubscriptions: CopySteps['copySubscriptions'],
): Promise<void> {
  const groups = stored
    .map((group) => ({ groupId: group.groupId, topics: subscriptionOf(group) }))
    .filter(({ topics }) => topics.length > 0);
  for (const batch of inBatches(groups, GROUPS_IN_FLIGHT_MAX)) {
    await client.retrying(async () => {
      const located = await Promise.all(
        batch.map(async (group) => ({ ...group, coordinator: await client.coordinator('group', group.groupId) })),
      );
      for (const [nodeId, ofNode] of Map.groupBy(located, ({ coordinator }) => coordinator)) {
        if (await copySubscriptions(nodeId, ofNode)) continue;
        throw requestError('restore the subscriptions of the groups', 'COORDINATOR_NOT_AVAILABLE');
      }
    });
  }
}

/** Returns false if the broker is not yet the coordinator of all the groups. The call can be repeated. */
export async function restoreSubscriptions(node: TestkitNode, groups: readonly GroupSubscription[]): Promise<boolean> {
  const outcomes = await Promise.all(
    groups.map(({ groupId, topics }) =>
      node.groups.shards.submit(groupId, { kind: 'restoreSubscription', groupId, topics }),
    ),
  );
  return outcomes.every(({ kind }) => kind === 'done');
}

async function copyConfigs(client: ClusterClient, anyNodeId: number, stored: readonly StoredConfigs[]): Promise<void> {
  for (const resource of stored) {
    const { resourceType, resourceName, configs } = resource;
    // Only a broker itself can validate its own settings.
    const nodeId = brokerOf(resource) ?? anyNodeId;
    const changes = [{ resourceType, resourceName, configs: Object.entries(configs) }];
    await client.retrying(async () => {
      await client.metadata([]);
      await sendConfigChanges(client, nodeId, changes, () => `set ${Object.keys(configs).join(', ')}`);
    });
  }
}

/** Returns null unless the settings are those of one broker. */
function brokerOf({ resourceType, resourceName }: StoredConfigs): number | null {
  return resourceType === configResourceType.BROKER && resourceName !== '' ? Number(resourceName) : null;
}

async function copyPartition(
  { client }: Session,
  nodes: readonly TestkitNode[],
  { topic, partition, stored }: { topic: string; partition: number; stored: StoredPartition },
): Promise<void> {
  if (stored.endOffset === 0) return;
  const [node, leader] = await client.retrying(async (): Promise<[TestkitNode, Partition]> => {
    for (const node of nodes) {
      const replica = node.partitions.find(topic, partition);
      if (typeof replica !== 'string' && replica.isLeader) return [node, replica];
    }
    throw requestError(`find the leader of ${quoted(topic)}`, 'LEADER_NOT_AVAILABLE');
  });
  await copyLog(node, leader, stored);
}

async function copyGroups<Offsets>(
  client: ClusterClient,
  groups: readonly { readonly groupId: string; readonly offsets: Offsets }[],
  store: (group: GroupAddress, offsets: Offsets) => Promise<void>,
): Promise<void> {
  const copyGroup = ({ groupId: id, offsets }: (typeof groups)[number]) =>
    client.retrying(async () => store({ client, id, coordinator: await client.coordinator('group', id) }, offsets));
  for (let start = 0; start < groups.length; start += GROUPS_IN_FLIGHT_MAX) {
    await Promise.all(groups.slice(start, start + GROUPS_IN_FLIGHT_MAX).map(copyGroup));
  }
}

async function setStartOffsets(
  { client, id, coordinator }: GroupAddress,
  offsets: readonly StoredStartOffset[],
): Promise<void> {
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([topicName, ofTopic]) => ({
    topicName,
    partitions: ofTopic.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
  }));
  const exchange = { request: alterShareGroupOffsetsRequest, response: alterShareGroupOffsetsResponse };
  const { body } = await client.send(coordinator, exchange, { body: { groupId: id, topics } });
  for (const result of [body, ...body.responses.flatMap(({ partitions }) => partitions)]) {
    assertSuccess(`set the start offsets of share group ${quoted(id)}`, result);
  }
}
