// Markers are retried without a limit, so a failure that lasts must reach the log.
import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { RemoteMarkers } from '../../../src/peers/remote-markers.ts';
import { TransactionMarkers } from '../../../src/peers/transaction-markers.ts';
import { broker, image, partition, topic, topicIdA } from '../apis/api-fakes.ts';

function markersFor(leader: number) {
  const time = { nowMs: 0 };
  const warnings: object[] = [];
  const partitions = [0, 1].map((index) => partition({ partition: index, leader }));
  const markers = new TransactionMarkers({
    groupTopic: '__consumer_offsets',
    brokerId: 1,
    partitions: { endTransaction: async () => 'NOT_ENOUGH_REPLICAS' },
    remote: new RemoteMarkers({ clientOf: () => ({ send: () => Promise.reject(new Error('ENOTFOUND laptop')) }) }),
    image: () => image([broker(1), broker(2)], [topic('t', topicIdA, partitions)]),
    clock: { monotonicMs: () => time.nowMs },
    logger: { ...silentLogger, warn: (_message, fields) => warnings.push({ atMs: time.nowMs, ...fields }) },
  });

  /** Retries both markers of some new transactions once a second. */
  async function retry(seconds: number, producerIds = [5]) {
    const ends = producerIds.map((producerId) => ({ producerId, producerEpoch: 0, committed: true }));
    for (let second = 0; second < seconds; second++, time.nowMs += 1000) {
      const writes = ends.flatMap((end) => [0, 1].map((partition) => markers.write({ topic: 't', partition }, end)));
      expect(new Set(await Promise.all(writes))).toEqual(new Set(['retry']));
    }
  }
  return { retry, warnings };
}

test.each([
  [2, 'ENOTFOUND laptop'],
  [1, 'NOT_ENOUGH_REPLICAS'],
  [-1, 'LEADER_NOT_AVAILABLE'],
])('markers that keep failing at leader %i give one warning with %s', async (leaderId, error) => {
  const { retry, warnings } = markersFor(leaderId);
  await retry(100, [5, 6]);
  expect(warnings).toEqual([{ atMs: 30_000, topic: 't', partition: 0, leaderId, producerId: 5, error }]);
});

test('short failures of several transactions give no warning, and each long one gives its own', async () => {
  const { retry, warnings } = markersFor(2);
  for (const seconds of [29, 29, 40, 40]) await retry(seconds);
  expect(warnings).toMatchObject([{ atMs: 88_000 }, { atMs: 128_000 }]);
});
