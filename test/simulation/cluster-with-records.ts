/** A quiet cluster whose partition t-0 has three committed records, for tests that script its recovery. */
import { LOST_DIRECTORY } from '../../src/metadata/directory-id.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { QuietCluster } from './quiet-cluster.ts';

export async function clusterWithRecords({ replicas = [1, 2, 3], minIsr = 2, hasElr = true, settings = '' } = {}) {
  const cluster = await QuietCluster.start(1, settings);
  const { nodes } = cluster;
  const quorum = () => nodes.running.get(cluster.activeControllerId)!.quorum!;
  const state = () =>
    cluster.hasActiveController ? quorum().image.topicsByName.get('t')?.partitions.get(0) : undefined;
  const leader = () => {
    const found = nodes.running.get(state()?.leader ?? -1)?.broker?.partitions.find('t', 0);
    return typeof found === 'object' && found.isLeader ? found : undefined;
  };
  const append = (value = 'x', producer = {}) => {
    const nowMs = cluster.time.clock.nowMs();
    leader()!.append(
      buildBatch({ nowMs, ...producer, records: [{ key: null, value: Buffer.from(value) }] }),
      'client',
      nowMs,
    );
  };
  if (!hasElr) {
    const updates = [{ name: 'eligible.leader.replicas.version', level: 0, upgradeType: 'safe downgrade' }];
    void quorum().controller.updateFeatures({ updates, validateOnly: false });
    await cluster.until(() => !quorum().controller.machine.features.eligibleLeaderReplicasEnabled);
  }
  const assignments = [{ partitionIndex: 0, brokerIds: replicas }];
  const configs = [{ name: 'min.insync.replicas', value: String(minIsr) }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs }];
  void quorum().controller.createTopics({ topics, validateOnly: false });
  await cluster.until(() => leader() !== undefined);
  for (let count = 0; count < 3; count++) append();
  await cluster.until(() => leader()!.highWatermark === 3);

  return {
    cluster,
    nodes,
    quorum,
    state,
    leader,
    append,
    logged: (text) => cluster.lines.filter((line) => line.includes(text)),
    killAll: () => {
      for (const nodeId of nodes.nodeIds) nodes.crash(nodeId, 'kill');
    },
    stop: async (nodeIds) => {
      for (const nodeId of nodeIds) {
        void nodes.stop(nodeId);
        await cluster.until(() => !nodes.running.has(nodeId));
      }
    },
    start: async (nodeIds) => {
      for (const nodeId of nodeIds) nodes.start(nodeId);
      await cluster.run(0);
      await cluster.until(() => nodeIds.every((nodeId) => nodes.running.get(nodeId)!.node !== null));
    },
    /** Resolves to the number of records once every replica is usable again. */
    restored: async () => {
      const isWhole = () => state()?.isr.length === replicas.length && !state()!.directories.includes(LOST_DIRECTORY);
      await cluster.until(() => leader() !== undefined && isWhole());
      return leader()!.log.logEndOffset;
    },
  };
}
