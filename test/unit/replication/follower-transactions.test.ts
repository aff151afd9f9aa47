import { expect, test } from 'vitest';
import { TopicMetrics } from '../../../src/metrics/topic-metrics.ts';
import { Partition } from '../../../src/replication/partition.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { batchOf, NOW_MS, openLog, TOPIC_ID } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { newPartitionState, settle } from './fakes.ts';

test('a follower forgets transactions completed below the high watermark, even though no consumer reads from it', async () => {
  const { log } = await openLog(new SimulatedDisk());
  const partition = new Partition({
    topic: 't',
    partition: 0,
    topicId: TOPIC_ID,
    brokerId: 1,
    log,
    checkpointedHighWatermark: 0,
    minInsyncReplicas: () => 1,
    metrics: new TopicMetrics(),
    lagTimeMaxMs: 30_000,
    nowMs: () => NOW_MS,
    events: {
      isrShouldChange: () => {},
      isIsrEligible: () => true,
      brokerEpochOf: () => null,
      storageFailed: (error) => {
        throw error;
      },
    },
  });
  partition.applyState(newPartitionState({ leader: 2, isr: [2, 1], replicas: [2, 1] }));
  const producer = { producerId: 7, producerEpoch: 0 };
  partition.appendAsFollower(batchOf(['x'], { ...producer, baseSequence: 0, transactional: true }));
  const marker = { ...producer, baseOffset: 1, coordinatorEpoch: 0, type: 'commit', nowMs: NOW_MS } as const;
  partition.appendAsFollower(buildEndTransactionBatch(marker));
  await settle();
  // This passes a high watermark below the marker, which in production happens only before the log has seen a later one.
  expect(log.lastStableOffset(1)).toBe(0);
  partition.leaderOffsets({ highWatermark: 2, logStartOffset: 0 });
  expect(log.lastStableOffset(1)).toBe(1);
});
