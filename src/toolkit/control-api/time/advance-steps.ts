/** The steps of `advance` that run inside each broker. advance.ts has their order. */

import { pause } from '../../../base/abortable-waits.ts';
import { type AgeTable, type LogRange, logKey } from '../../../base/ages.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { Partition } from '../../../replication/partition.ts';
import { KafkaError } from '../../../wire/errors.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

/** How long a broker waits to catch up. A broker that is cut off never does, and must not fail the call. */
const REPLICATION_WAIT_MS = 5000;
const REPLICATION_POLL_MS = 2;

export interface ReplicaRange extends LogRange {
  readonly key: string;
  readonly leaderEpoch: number;
}

export function assertEphemeral({ ephemeral, nodeId }: TestkitNode): void {
  if (ephemeral) return;
  throw new TestkitError(
    'OTTLA_NOT_ENABLED',
    `advance deletes the data that expires, so it needs an ephemeral broker, but broker ${nodeId} stores its data on ` +
      'disk. Start it with --ephemeral, or with ephemeral: true.',
  );
}

/** Returns the broker's ages and how far each of its logs reaches. */
export const markLogs: NodeOperation<null, { table: AgeTable; ranges: ReplicaRange[] }> = {
  name: 'time.markLogs',
  async run(node) {
    assertEphemeral(node);
    const ranges: ReplicaRange[] = [];
    await visitLogs(node, (log) => {
      log.prepareAging();
      const { logStartOffset: startOffset, logEndOffset: endOffset, latestEpoch: leaderEpoch } = log;
      ranges.push({ key: logKey(log.topicId, log.topicPartition.partition), leaderEpoch, startOffset, endOffset });
    });
    return { table: node.ages.table, ranges };
  },
};

export const updateAges: NodeOperation<AgeTable, null> = {
  name: 'time.updateAges',
  run(node, table) {
    assertEphemeral(node);
    node.ages.update(table);
    return null;
  },
};

/** Releases the records of share consumers whose acquisition locks expire. */
export const ageLocks: NodeOperation<{ durationMs: number }, null> = {
  name: 'time.ageLocks',
  async run(node, { durationMs }) {
    assertEphemeral(node);
    await node.shares.ageLocks(durationMs);
    return null;
  },
};

/** Returns false if the broker is not the active controller. */
export const ageTokens: NodeOperation<{ durationMs: number }, boolean> = {
  name: 'time.ageTokens',
  async run(node, { durationMs }) {
    assertEphemeral(node);
    if (!node.controller.active) return false;
    try {
      await node.controller.ageTokens(durationMs);
      return true;
    } catch (cause) {
      if (!(cause instanceof KafkaError)) throw cause;
      // The records may be committed despite the error, so a retry could age the tokens twice.
      const message = `advance could not age the delegation tokens: ${cause.error}.`;
      throw new TestkitError('OTTLA_REQUEST_FAILED', message, { kafkaError: cause.error, cause });
    }
  },
};

/** Waits for the broker's metadata to reach an offset, and returns the offset that it has reached. */
export const awaitMetadata: NodeOperation<{ offset: number }, number> = {
  name: 'time.awaitMetadata',
  async run(node, { offset }) {
    await replicationWait(node)(() => node.image().highestOffset < offset);
    return node.image().highestOffset;
  },
};

/** Runs a coordinator's expiry on some partitions of its topic, and returns those whose work is not finished. */
export const expireInCoordinator: NodeOperation<{ topic: string; partitions: number[] }, number[]> = {
  name: 'time.expireInCoordinator',
  async run(node, { topic, partitions }) {
    const coordinator = topic === GROUP_METADATA_TOPIC ? node.groups : node.transactions;
    const isDone = await Promise.all(partitions.map((partition) => coordinator.expireNow(partition)));
    return partitions.filter((_, index) => !isDone[index]);
  },
};

/** Applies retention, compaction and producer expiry to the broker's logs. */
export const cleanLogs: NodeOperation<{ endOffsets: Record<string, number> }, null> = {
  name: 'time.cleanLogs',
  async run(node, { endOffsets }) {
    assertEphemeral(node);
    const waitWhile = replicationWait(node);
    const targets = new Map<PartitionLog, number>();
    await visitLogs(node, (log) => {
      log.rollIfAged();
      // The log's own end includes the markers of the transactions that this advance has aborted.
      targets.set(log, Math.max(log.logEndOffset, endOffsets[logKey(log.topicId, log.topicPartition.partition)] ?? 0));
    });
    // Leaders go first, because the followers on other brokers wait for them.
    for (const asLeader of [true, false]) {
      for (const [log, endOffset] of targets) {
        const replica = node.partitions.find(log.topicPartition.topic, log.topicPartition.partition);
        if (typeof replica === 'string' || replica.isLeader !== asLeader || log.segmentCount === 1) continue;
        await waitWhile(() => replica.highWatermark < endOffset && !log.offline && isInSync(node, replica));
        // Retention and compaction stop at the high watermark, which a follower learns only from a fetch response.
        if (replica.isLeader) replica.wakeFollowers();
        await log.settled();
      }
    }
    for (const directory of node.logDirectories.live) await directory.cleanNow();
    return null;
  },
};

/** Returns a function that waits while a condition holds. All its calls share one time limit. */
function replicationWait({ clock, timer, stopped }: TestkitNode): (isBehind: () => boolean) => Promise<void> {
  const deadlineMs = clock.monotonicMs() + REPLICATION_WAIT_MS;
  return async (isBehind) => {
    while (isBehind() && clock.monotonicMs() < deadlineMs) await pause({ timer, signal: stopped }, REPLICATION_POLL_MS);
  };
}

/** The cluster's view counts, because a broker that is cut off does not learn that it has left the ISR. */
function isInSync({ cluster, nodeId }: TestkitNode, { topicId, partition }: Partition): boolean {
  return cluster.home.image().topicsById.get(topicId)?.partitions.get(partition)?.isr.includes(nodeId) === true;
}

/** The coordinators expire the content of the internal topics themselves, so those logs are not aged. */
async function visitLogs(node: TestkitNode, visit: (log: PartitionLog) => void): Promise<void> {
  for (const log of [...node.logDirectories.logs()]) {
    if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
    if (!log.offline && !isInternalTopic(log.topicPartition.topic)) visit(log);
  }
}
