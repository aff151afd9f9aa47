import { expect, test } from 'vitest';
import { ReplicationThrottle } from '../../../src/replication/replication-throttle.ts';
import { Hosted, newPartitionState, topicId } from './fakes.ts';

function throttle(text: string | undefined, bytesPerSecond = 1000) {
  let nowMs = 0;
  const made = new ReplicationThrottle({
    brokerId: 1,
    bytesPerSecond: () => bytesPerSecond,
    throttledReplicas: () => text,
    window: { sampleCount: 11, sampleMs: 1000 },
    nowMs: () => nowMs,
  });
  return {
    made,
    advance: (ms: number) => {
      nowMs += ms;
    },
  };
}

const partition = (index: number) => ({ topic: 't', partition: index });

test('replication is throttled until the rate is back within the limit', () => {
  const { made, advance } = throttle('*');
  made.copied(partition(0), 1000);
  expect(made.isOverLimit(partition(0))).toBe(false);
  made.copied(partition(0), 4000);
  expect(made.isOverLimit(partition(0))).toBe(true);
  expect(made.isOverLimit(partition(7))).toBe(true);
  advance(4999);
  expect(made.isOverLimit(partition(0))).toBe(true);
  advance(1);
  expect(made.isOverLimit(partition(0))).toBe(false);
});

test('a leader counts protocol overhead as well as records, even for an empty response', () => {
  const { made, advance } = throttle('*', 70);
  made.sent(partition(0), 14);
  expect(made.isOverLimit(partition(0))).toBe(true);
  advance(20_000);
  // Two empty fetches per second cost 32 bytes per second.
  const idle = throttle('*', 2);
  for (let i = 0; i < 60; i++) {
    idle.made.responded();
    idle.advance(500);
    expect(idle.made.isOverLimit(partition(0))).toBe(true);
  }
});

test("only the topic's throttled replicas are counted and throttled", () => {
  const { made } = throttle('0:1, 1:2');
  made.copied(partition(1), 1_000_000);
  expect(made.isOverLimit(partition(0))).toBe(false);
  made.copied(partition(0), 1_000_000);
  expect(made.isOverLimit(partition(0))).toBe(true);
  expect(made.isOverLimit(partition(1))).toBe(false);
  expect(throttle(undefined).made.isOverLimit(partition(0))).toBe(false);
});

test('a leader throttles only followers that are not in the ISR', async () => {
  const hosted = new Hosted({
    throttle: { isOverLimit: () => true, responded: () => undefined, sent: () => undefined },
  });
  hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, replicas: [1, 2, 3], isr: [1, 2] })]);
  await hosted.produce(1);
  const fetched = async (replicaId: number): Promise<number> => {
    const [result] = await hosted.partitions.fetch({
      replicaId,
      replicaEpoch: -1,
      leaderOnly: true,
      isolation: 'log-end',
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1_000_000,
      partitions: [
        {
          topic: 't',
          topicId,
          partition: 0,
          fetchOffset: 0,
          partitionMaxBytes: 1_000_000,
          currentLeaderEpoch: -1,
          lastFetchedEpoch: -1,
          fetcherLogStartOffset: 0,
        },
      ],
    });
    return result!.records.length;
  };
  expect(await fetched(2)).toBeGreaterThan(0);
  expect(await fetched(3)).toBe(0);
});
