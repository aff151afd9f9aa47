/** Takes a snapshot. Clients are held meanwhile, so it shows all partitions and groups at the same moment. */

import { isInternalTopic } from '../../../base/topic-name.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { committedBatches } from '../../../replication/committed-batches.ts';
import { untilCommitted } from '../../../replication/partition-reset.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Snapshot } from '../../public/snapshots.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { ClientHold } from './client-hold.ts';
import { assertAllCoordinated, coordinatedPartitions, type HeldCluster, resultsOf, whileHeld } from './held-cluster.ts';
import { storedConfigs, topicSettings } from './restorable-configs.ts';
import { readShareGroups } from './share-groups.ts';
import { putSnapshot, SNAPSHOT_BYTES_MAX, SnapshotInTransit, SnapshotStore } from './snapshot-store.ts';
import { assertDone, notReady, STEP_TIMEOUT_MS, untilCurrent, userPartitions } from './step-waits.ts';
import {
  type StoredGroup,
  type StoredPartition,
  type StoredShareGroup,
  type StoredSnapshot,
  sizeOf,
  snapshotHandle,
} from './stored-snapshot.ts';

/** Between processes, the bytes become their base64 text. */
type Bytes = { readonly buffer: Buffer; toJSON(): string } | string;

interface BrokerContent {
  readonly partitions: readonly (StoredPartition<Bytes> & { readonly topic: string; readonly partition: number })[];
  readonly groups: readonly StoredGroup[];
  readonly shareGroups: readonly StoredShareGroup[];
  readonly coordinated: readonly number[];
}

export function takeSnapshot(session: Session): Promise<Snapshot> {
  const id = Buffer.from(session.random.bytes(6)).toString('hex');
  return whileHeld(session, { action: 'take a snapshot', removesFaults: false }, async (cluster) => {
    const snapshot = { ...(await readCluster(cluster)), time: session.clock.nowMs() };
    assertSize(sizeOf(snapshot));
    cluster.home.service(SnapshotStore).assertRoomFor(snapshot);
    await cluster.callAll(putSnapshot, { id, snapshot: new SnapshotInTransit(snapshot) });
    await session.cluster.control?.keepSnapshot?.({ id, snapshot, knownTo: cluster.brokerIds });
    return snapshotHandle(id, snapshot);
  });
}

async function readCluster(cluster: HeldCluster): Promise<StoredSnapshot> {
  const image = cluster.home.image();
  const contents = await cluster.callAll(readBroker, { key: cluster.key, metadataOffset: image.highestOffset });
  assertAllCoordinated(
    image,
    contents.flatMap(({ coordinated }) => coordinated),
  );
  const byTopic = Map.groupBy(
    contents.flatMap(({ partitions }) => partitions),
    ({ topic }) => topic,
  );
  const topics = [...image.topicsByName.values()]
    .filter(({ name }) => !isInternalTopic(name))
    .map((topic) => ({
      ...topicSettings(image.configs, topic),
      partitions: resultsOf(topic, byTopic.get(topic.name)).map(({ startOffset, endOffset, batches }) => ({
        startOffset,
        endOffset,
        batches: typeof batches === 'string' ? Buffer.from(batches, 'base64') : batches.buffer,
      })),
    }));
  const counts = new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
  const inTopics = <Group extends { readonly offsets: readonly TopicPartition[] }>(all: readonly Group[]): Group[] =>
    all
      .map((group) => ({
        ...group,
        offsets: group.offsets.filter(({ topic, partition }) => partition < (counts.get(topic) ?? 0)),
      }))
      .filter(({ offsets }) => offsets.length > 0);
  const groups = inTopics(contents.flatMap((content) => content.groups));
  const shareGroups = inTopics(contents.flatMap((content) => content.shareGroups));
  return { topics, groups, ...(shareGroups.length > 0 && { shareGroups }), configs: storedConfigs(image.configs) };
}

/** Reads the partitions that the broker leads and the groups that it coordinates. */
export const readBroker: NodeOperation<{ key: string; metadataOffset: number }, BrokerContent> = {
  name: 'snapshots.read',
  async run(node, { key, metadataOffset }) {
    await untilCurrent(node, metadataOffset);
    let size = 0;
    const count = (bytes: number): void => {
      size += bytes;
      assertSize(size);
    };
    const partitions: BrokerContent['partitions'][number][] = [];
    for (const led of userPartitions(node).filter(({ isLeader }) => isLeader)) {
      assertDone(led, await untilCommitted(node, led, STEP_TIMEOUT_MS));
      const read = await committedBatches(led, { timeBudget: node.timeBudget, count });
      const { topic, partition } = led;
      if (typeof read === 'string') assertDone(led, read);
      else partitions.push({ ...read, topic, partition, batches: bytesOf(read.batches) });
    }
    const groups = await readGroups(node);
    const shareGroups = await readShareGroups(node);
    node.service(ClientHold).assertHeld(key);
    return { partitions, groups, shareGroups, coordinated: coordinatedPartitions(node) };
  },
};

function bytesOf(buffer: Buffer): Bytes {
  return { buffer, toJSON: () => buffer.toString('base64') };
}

async function readGroups({ groups, nodeId, timeBudget }: TestkitNode): Promise<StoredGroup[]> {
  const unavailable = (error: string) => notReady(`The group coordinator of broker ${nodeId} failed with ${error}.`);
  const listed = await groups.listGroups([], []);
  if (listed.error !== 'NONE') throw unavailable(listed.error);
  const stored: StoredGroup[] = [];
  for (const { groupId } of listed.groups) {
    if (timeBudget.isSpent()) await timeBudget.nextIteration();
    const input = { groupId, memberId: null, memberEpoch: -1, topics: null, requireStable: false };
    const { error, topics } = await groups.fetchOffsets(input);
    // Some types of group have no committed offsets.
    if (error === 'GROUP_ID_NOT_FOUND') continue;
    if (error !== 'NONE') throw unavailable(error);
    const offsets = topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, committedOffset, metadata }) => {
        return { topic, partition, offset: Math.min(Number(committedOffset), Number.MAX_SAFE_INTEGER), metadata };
      }),
    );
    const read = groups.shards.read(groupId, (shard) => shard.topicsOf(groupId));
    if (read.kind === 'failed') throw unavailable(read.error);
    const known = read.value && { subscription: read.value.topics };
    stored.push({ groupId, offsets: offsets.filter(({ offset }) => offset >= 0), ...known });
  }
  return stored;
}

function assertSize(bytes: number): void {
  if (bytes <= SNAPSHOT_BYTES_MAX) return;
  throw new TestkitError(
    'OTTLA_LIMIT_EXCEEDED',
    `A snapshot holds at most ${SNAPSHOT_BYTES_MAX / 2 ** 20} MiB of records, and the topics have more. ` +
      'Delete the topics or records that it does not need.',
  );
}
