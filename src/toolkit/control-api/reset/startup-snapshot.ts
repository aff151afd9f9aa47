/** Builds the snapshot of the state at startup, when the first reset needs it. */
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import { buildBatch, type RecordInput } from '../../../wire/records/records.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { type Seed, seedPartitioner } from '../seeds/seed.ts';
import type { HeldCluster } from './held-cluster.ts';
import { storedConfigs, topicSettings } from './restorable-configs.ts';
import type { StartupConfigs, TopicShape } from './startup-state.ts';
import type { StoredSnapshot, StoredTopic } from './stored-snapshot.ts';

/** A batch of a seed is closed when it has this many records, or this many bytes of keys and values. */
const BATCH_RECORDS = 500;
const BATCH_BYTES = 64 * 1024;

export function startupConfigsOf(node: TestkitNode, names = startupTopicNames(node)): StartupConfigs {
  const { metadata, configs: kept } = node.startup();
  if (kept !== undefined) return kept;
  const { highestOffset, configs, topicsByName } = metadata;
  const topics = (node.ephemeral ? [] : names).flatMap((name) => {
    const topic = topicsByName.get(name);
    return topic === undefined ? [] : { ...topicSettings(configs, topic), partitions: topic.partitions.size };
  });
  return { metadataOffset: highestOffset, configs: storedConfigs(configs), topics };
}

export const readStartupConfigs: NodeOperation<string[], StartupConfigs> = {
  name: 'reset.startupConfigs',
  run: startupConfigsOf,
};

function startupTopicNames(node: TestkitNode): string[] {
  const { topics, seeds = [] } = node.startup();
  return [...topics.map(({ name }) => name), ...seeds.map(({ topic }) => topic)];
}

export async function startupSnapshot(cluster: HeldCluster): Promise<StoredSnapshot> {
  const { home } = cluster;
  const { topics, from, seeds = [] } = home.startup();
  const names = startupTopicNames(home);
  // Outside a local cluster, a restarted broker has seen later configs, so those of the longest-running one count.
  const [oldest] = (await cluster.callAll(readStartupConfigs, names)).sort(
    (a, b) => a.metadataOffset - b.metadataOffset,
  );
  // Startup leaves a topic that is already on disk as it is, whatever its specification says.
  const shapes = [...oldest!.topics, ...topics.map((spec) => ({ ...spec, configs: Object.fromEntries(spec.configs) }))];
  const byName = new Map<string, StoredTopic>();
  for (const topic of [...(from?.topics ?? []), ...shapes.map((shape) => topicOf(home, shape))]) {
    byName.getOrInsert(topic.name, topic);
  }
  for (const seed of seeds) {
    const name = seed.topic;
    const topic = byName.get(name) ?? topicOf(home, { name, partitions: -1, replicationFactor: -1, configs: {} });
    // As at startup, a seed is not loaded into a topic that has records from `from`.
    if (topic.partitions.some(({ endOffset }) => endOffset > 0)) continue;
    byName.set(name, await runTimeSliced(seeded(topic, seed, home.clock.nowMs()), home.timeBudget));
  }
  return {
    topics: [...byName.values()],
    groups: from?.groups ?? [],
    shareGroups: from?.shareGroups,
    configs: [...oldest!.configs, ...(from?.configs ?? [])],
  };
}

/** A broker that does not set `num.partitions` leaves the default to a separate controller, whose value it cannot read. */
function defaultPartitionCount(home: TestkitNode, name: string): number {
  const { config } = home;
  if (config.isController || config.isSet('num.partitions')) return config.number('num.partitions');
  const created = home.startup().metadata.topicsByName.get(name) ?? home.image().topicsByName.get(name);
  return created?.partitions.size ?? config.number('num.partitions');
}

function topicOf(home: TestkitNode, { name, partitions, replicationFactor, configs }: TopicShape): StoredTopic {
  const length = partitions === -1 ? defaultPartitionCount(home, name) : partitions;
  return {
    name,
    replicationFactor,
    configs,
    partitions: Array.from({ length }, () => ({ startOffset: 0, endOffset: 0, batches: Buffer.alloc(0) })),
  };
}

/** Returns the topic with the records in the partitions that `produce` chooses. */
function* seeded(topic: StoredTopic, seed: Seed, nowMs: number): Steps<StoredTopic> {
  const timestampType = topic.configs['message.timestamp.type'] === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime';
  const newLog = () => ({ batches: [] as Buffer[], endOffset: 0, open: [] as RecordInput[], openBytes: 0 });
  const logs = topic.partitions.map(newLog);
  const closeBatch = (log: ReturnType<typeof newLog>): void => {
    if (log.open.length === 0) return;
    log.batches.push(buildBatch({ baseOffset: log.endOffset, timestampType, nowMs, records: log.open }));
    Object.assign(log, { endOffset: log.endOffset + log.open.length, open: [], openBytes: 0 });
  };
  const partitionAt = seedPartitioner(seed, topic.partitions.length);
  for (const [position, { key, value, headers, timestamp }] of seed.records.entries()) {
    const index = partitionAt(position);
    // A topic that was already on disk may have more partitions than its specification.
    while (logs.length <= index) logs.push(newLog());
    const log = logs[index]!;
    const recordHeaders = headers.map(([name, item]) => ({ key: name, value: item }));
    log.open.push({ key, value, timestamp: timestamp ?? nowMs, headers: recordHeaders });
    log.openBytes += (key?.length ?? 0) + (value?.length ?? 0);
    if (log.open.length < BATCH_RECORDS && log.openBytes < BATCH_BYTES) continue;
    closeBatch(log);
    yield;
  }
  for (const log of logs) closeBatch(log);
  const partitions = logs.map(({ batches, endOffset }) => ({
    startOffset: 0,
    endOffset,
    batches: Buffer.concat(batches),
  }));
  return { ...topic, partitions };
}
