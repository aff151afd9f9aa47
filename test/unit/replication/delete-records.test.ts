import { describe, expect, test } from 'vitest';
import { Hosted, newPartitionState, outcome, settle } from './fakes.ts';

/** Returns the leader of a partition with three in-sync replicas, all of which have its three records. */
async function threeReplicas(options: ConstructorParameters<typeof Hosted>[0] = {}): Promise<Hosted> {
  const hosted = new Hosted(options);
  hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2, 3], replicas: [1, 2, 3] })]);
  hosted.produce(1, { records: 3 });
  await settle();
  for (const replica of [2, 3]) hosted.followerFetched(replica, 3);
  return hosted;
}

const deletion = (beforeOffset: number) => ({ topic: 't', partition: 0, beforeOffset });

test('the response waits until every replica has deleted the records', async () => {
  const hosted = await threeReplicas();
  const answer = hosted.partitions.deleteRecords([deletion(2)], 1000);
  expect(hosted.log().logStartOffset).toBe(2);
  hosted.followerFetched(2, 3, 2);
  expect(await outcome(answer)).toBe('waiting');
  hosted.followerFetched(3, 3, 2);
  expect(await outcome(answer)).toEqual([{ error: 'NONE', lowWatermark: 2 }]);
  expect(hosted.time.scheduled).toBe(0);
});

test('the response waits until the new log start offset is durable', async () => {
  const hosted = new Hosted();
  await hosted.produce(1, { records: 3 });
  let save = () => {};
  hosted.log().saved = new Promise((resolve) => {
    save = resolve;
  });
  const answer = hosted.partitions.deleteRecords([deletion(2)], 1000);
  expect(await outcome(answer)).toBe('waiting');
  save();
  expect(await outcome(answer)).toEqual([{ error: 'NONE', lowWatermark: 2 }]);
});

test('an offline replica does not block the response', async () => {
  let eligible = (_: number) => true;
  const hosted = await threeReplicas({ isIsrEligible: (brokerId) => eligible(brokerId) });
  const answer = hosted.partitions.deleteRecords([deletion(3)], 1000);
  hosted.followerFetched(2, 3, 3);
  expect(await outcome(answer)).toBe('waiting');
  // Broker 3 is fenced, which the partition sees as an ISR change.
  eligible = (brokerId) => brokerId !== 3;
  hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, isr: [1, 2], replicas: [1, 2, 3] })]);
  expect(await outcome(answer)).toEqual([{ error: 'NONE', lowWatermark: 3 }]);
});

test('a returning replica joins the ISR only after it has deleted the records too', async () => {
  const isrs: (readonly number[])[] = [];
  const hosted = await threeReplicas({ isrShouldChange: (_partition, isr) => isrs.push(isr) });
  hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, isr: [1, 2], replicas: [1, 2, 3] })]);
  hosted.partitions.deleteRecords([deletion(2)], 1000);
  hosted.followerFetched(3, 3, 0);
  expect(isrs).toEqual([]);
  hosted.followerFetched(3, 3, 2);
  expect(isrs).toEqual([[1, 2, 3]]);
});

test('a timeout returns REQUEST_TIMED_OUT with the initial low watermark', async () => {
  const hosted = await threeReplicas();
  const deletions = [deletion(2), { topic: 'none', partition: 0, beforeOffset: 0 }];
  const answer = hosted.partitions.deleteRecords(deletions, 500);
  hosted.followerFetched(2, 3, 2);
  hosted.time.advance(500);
  expect(await outcome(answer)).toEqual([
    { error: 'REQUEST_TIMED_OUT', lowWatermark: 0 },
    { error: 'UNKNOWN_TOPIC_OR_PARTITION', lowWatermark: -1 },
  ]);
  expect(hosted.log().logStartOffset).toBe(2);
  hosted.followerFetched(3, 3, 2);
});

test('the response does not wait if all replicas have already deleted the records, or once leadership is lost', async () => {
  const hosted = await threeReplicas();
  const first = hosted.partitions.deleteRecords([deletion(1)], 1000);
  for (const replica of [2, 3]) hosted.followerFetched(replica, 3, 1);
  expect(await outcome(first)).toEqual([{ error: 'NONE', lowWatermark: 1 }]);
  const again = hosted.partitions.deleteRecords([deletion(1)], 1000);
  expect(await outcome(again)).toEqual([{ error: 'NONE', lowWatermark: 1 }]);

  const second = hosted.partitions.deleteRecords([deletion(2)], 1000);
  const replicas = [1, 2, 3];
  hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 2, isr: replicas, replicas })]);
  expect(await outcome(second)).toEqual([{ error: 'NOT_LEADER_OR_FOLLOWER', lowWatermark: -1 }]);
});

test('a leader that cannot checkpoint the deletion reports a storage error, and a retry succeeds later', async () => {
  const hosted = new Hosted();
  await hosted.produce(1, { records: 3 });
  hosted.log().isDiskFull = true;
  expect(await hosted.partitions.deleteRecords([deletion(2)], 1000)).toEqual([
    { error: 'KAFKA_STORAGE_ERROR', lowWatermark: -1 },
  ]);
  hosted.log().isDiskFull = false;
  expect(await hosted.partitions.deleteRecords([deletion(2)], 1000)).toEqual([{ error: 'NONE', lowWatermark: 2 }]);
});

describe('the response waits for a replica that can be elected, although its broker is fenced or stopping', () => {
  const replicas = [1, 2, 3];
  const deleted = [{ error: 'NONE', lowWatermark: 2 }];

  test('while it is in the ISR', async () => {
    const hosted = await threeReplicas({ isIsrEligible: (brokerId) => brokerId !== 3 });
    const answer = hosted.partitions.deleteRecords([deletion(2)], 1000);
    hosted.followerFetched(2, 3, 2);
    expect(await outcome(answer)).toBe('waiting');
    hosted.partition().isrChanged({ leader: 1, leaderEpoch: 0, partitionEpoch: 2, isr: [1, 2] });
    expect(await outcome(answer)).toEqual(deleted);
  });

  test('while the controller may be adding it to the ISR', async () => {
    let isFenced = false;
    const hosted = await threeReplicas({ isIsrEligible: (brokerId) => brokerId !== 3 || !isFenced });
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, isr: [1, 2], replicas })]);
    hosted.followerFetched(3, 3, 0);
    isFenced = true;
    const answer = hosted.partitions.deleteRecords([deletion(2)], 1000);
    hosted.followerFetched(2, 3, 2);
    expect(await outcome(answer)).toBe('waiting');
    hosted.partition().isrChangeRefused();
    expect(await outcome(answer)).toEqual(deleted);
  });

  test.each(['the metadata', 'the AlterPartition response'])(
    'while it is in the ELR, according to %s',
    async (source) => {
      const hosted = await threeReplicas({ isIsrEligible: (brokerId) => brokerId === 1 });
      hosted.minInsyncReplicas = 2;
      hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, isr: [1, 2], replicas })]);
      const shrunk = newPartitionState({ partitionEpoch: 3, isr: [1], elr: [2], replicas });
      if (source === 'the metadata') hosted.setTopic('t', [shrunk]);
      else hosted.partition().isrChanged(shrunk);
      const answer = hosted.partitions.deleteRecords([deletion(2)], 1000);
      expect(await outcome(answer)).toBe('waiting');
      hosted.setTopic('t', [newPartitionState({ partitionEpoch: 4, isr: [1], elr: [], replicas })]);
      expect(await outcome(answer)).toEqual(deleted);
    },
  );
});
