import { describe, expect, test } from 'vitest';
import { Partition } from '../../../src/replication/partition.ts';
import { Hosted, newBatch, newPartitionState, outcome, settle } from './fakes.ts';

describe('acks', () => {
  test('acks=1 completes only once the batch is written to the file', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const answer = hosted.produce(1, { records: 3 });
    expect(hosted.log().logEndOffset).toBe(3);
    expect(await outcome(answer)).toBe('waiting');
    hosted.log().finishWrites();
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE', baseOffset: 0, logStartOffset: 0 }]);
  });

  test('acks=0 completes immediately', () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    expect(hosted.produce(0)).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
  });

  test('acks=0 waits for the write while the disk lags, so that memory does not fill up', async () => {
    const hosted = new Hosted();
    Object.assign(hosted.log(), { holdWrites: true, isLagging: true });
    const answer = hosted.produce(0);
    expect(await outcome(answer)).toBe('waiting');
    hosted.log().finishWrites();
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
  });

  test('acks=all on a leader without followers completes once the batch is written to the file', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const first = hosted.produce(-1, { records: 2 });
    const second = hosted.produce(-1);
    expect(await outcome(first)).toBe('waiting');
    expect(hosted.partition().highWatermark).toBe(0);
    hosted.log().finishWrites();
    expect(await outcome(first)).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
    expect(await outcome(second)).toMatchObject([{ error: 'NONE', baseOffset: 2 }]);
    expect(hosted.partition().highWatermark).toBe(3);
    expect(hosted.time.scheduled).toBe(0);
  });

  test('acks=all waits for every in-sync replica, acks=1 does not', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    const all = hosted.produce(-1, { records: 2 });
    const one = hosted.produce(1);
    expect(await outcome(one)).toMatchObject([{ error: 'NONE', baseOffset: 2 }]);
    hosted.followerFetched(2, 1);
    expect(await outcome(all)).toBe('waiting');
    hosted.followerFetched(2, 2);
    expect(await outcome(all)).toMatchObject([{ error: 'NONE' }]);
    expect(hosted.partition().highWatermark).toBe(2);
  });

  test('a wait that times out returns REQUEST_TIMED_OUT, and the batch stays in the log', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    const answer = hosted.produce(-1, { timeoutMs: 500 });
    await settle();
    hosted.time.advance(499);
    expect(await outcome(answer)).toBe('waiting');
    hosted.time.advance(1);
    expect(await outcome(answer)).toMatchObject([{ error: 'REQUEST_TIMED_OUT', baseOffset: 0 }]);
    hosted.followerFetched(2, 1);
    expect(hosted.partition().highWatermark).toBe(1);
  });

  test('a shrunken ISR advances the high watermark', async () => {
    const hosted = new Hosted({ isIsrEligible: () => false });
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    const answer = hosted.produce(-1);
    await settle();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 2, isr: [1], replicas: [1, 2] })]);
    expect(await outcome(answer)).toMatchObject([{ error: 'NONE' }]);
  });

  describe('acks=all stops waiting for a replica that went offline while joining the ISR', () => {
    async function waiting() {
      let eligible = true;
      const hosted = new Hosted({ isIsrEligible: () => eligible });
      hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1], replicas: [1, 2] })]);
      hosted.followerFetched(2, 0);
      const answer = hosted.produce(-1);
      hosted.partition().isrChangeRefused();
      expect(await outcome(answer)).toBe('waiting');
      eligible = false;
      return { hosted, answer };
    }

    test('at the next ISR check', async () => {
      const { hosted, answer } = await waiting();
      hosted.partition().maybeShrinkIsr();
      expect(await outcome(answer)).toMatchObject([{ error: 'NONE' }]);
    });

    test('when the producer retries its batch', async () => {
      const { hosted, answer } = await waiting();
      hosted.log().nextAppend = {
        kind: 'duplicate',
        firstOffset: 0,
        lastOffset: 0,
        logAppendTimeMs: -1,
        logStartOffset: 0,
        maxTimestampMs: -1,
        written: Promise.resolve(),
      };
      expect(await outcome(hosted.produce(-1))).toMatchObject([{ error: 'NONE', baseOffset: 0 }]);
      expect(await outcome(answer)).toMatchObject([{ error: 'NONE' }]);
    });
  });

  test('lowering min.insync.replicas immediately commits the records that it blocked', async () => {
    const hosted = new Hosted();
    hosted.minInsyncReplicas = 2;
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, replicas: [1, 2], isr: [1] })]);
    await hosted.produce(1);
    expect(hosted.partition().highWatermark).toBe(0);
    hosted.minInsyncReplicas = 1;
    hosted.partitions.configsChanged('t');
    expect(hosted.partition().highWatermark).toBe(1);
  });

  test('min.insync.replicas is capped at the replication factor', async () => {
    const hosted = new Hosted();
    hosted.minInsyncReplicas = 2;
    expect(await hosted.produce(-1)).toMatchObject([{ error: 'NONE' }]);
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1], replicas: [1, 2] })]);
    expect(await hosted.produce(-1)).toMatchObject([{ error: 'NOT_ENOUGH_REPLICAS', baseOffset: -1 }]);
    expect(await hosted.produce(1)).toMatchObject([{ error: 'NONE', baseOffset: 1 }]);
    expect(hosted.partition().highWatermark).toBe(1); // KIP-966: the high watermark does not advance below min ISR.
  });

  test('other acks values fail with INVALID_REQUIRED_ACKS and append nothing', () => {
    const hosted = new Hosted();
    for (const acks of [2, -2]) expect(hosted.produce(acks)).toMatchObject([{ error: 'INVALID_REQUIRED_ACKS' }]);
    expect(hosted.log().logEndOffset).toBe(0);
  });
});

describe('a request with several partitions', () => {
  test('waits for all of them, and each one fails independently', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1 }), newPartitionState()]);
    hosted.log('t', 0).holdWrites = true;
    const entries = [0, 1, 7].map((partition) => ({ topic: 't', topicId: null, partition, records: newBatch(1) }));
    const request = { acks: -1, produceVersion: 12, timeoutMs: 1000, internalTopicsAllowed: false, nowMs: 0, entries };
    const answer = hosted.partitions.append(request);
    expect(await outcome(answer)).toBe('waiting');
    hosted.log('t', 0).finishWrites();
    const results = await outcome(answer);
    expect(results).toMatchObject([{ error: 'NONE' }, { error: 'NONE' }, { error: 'UNKNOWN_TOPIC_OR_PARTITION' }]);
  });

  test('times out only for partitions that are not fully replicated, and removes their waiters', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [
      newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] }),
      newPartitionState(),
    ]);
    const entries = [0, 1].map((partition) => ({ topic: 't', topicId: null, partition, records: newBatch(1) }));
    const request = { acks: -1, produceVersion: 12, timeoutMs: 500, internalTopicsAllowed: false, nowMs: 0, entries };
    const answer = hosted.partitions.append(request);
    await settle();
    expect(hosted.partition().waitingAppendCount).toBe(1);
    hosted.time.advance(500);
    const results = [
      { error: 'REQUEST_TIMED_OUT', baseOffset: 0 },
      { error: 'NONE', baseOffset: 0 },
    ];
    expect(await outcome(answer)).toMatchObject(results);
    expect(hosted.partition().waitingAppendCount).toBe(0);
    hosted.followerFetched(2, 1);
    expect(await outcome(answer)).toMatchObject(results);
  });
});

describe('an interrupted append', () => {
  test('fails when leadership is lost', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const answer = hosted.produce(-1);
    hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 1, partitionEpoch: 1, replicas: [1, 2] })]);
    expect(await outcome(answer)).toMatchObject([{ error: 'NOT_LEADER_OR_FOLLOWER' }]);
    expect(hosted.produce(1)).toMatchObject([{ error: 'NOT_LEADER_OR_FOLLOWER' }]);
  });

  test('fails when the topic is deleted', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const answer = hosted.produce(1);
    hosted.deleteTopic('t');
    expect(await outcome(answer)).toMatchObject([{ error: 'UNKNOWN_TOPIC_OR_PARTITION' }]);
    expect(hosted.logs.deleted).toEqual(['t-0']);
  });

  test('takes the partition offline if the write fails', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const answer = hosted.produce(1);
    const error = new Error('EIO');
    hosted.log().failWrites(error);
    expect(await outcome(answer)).toMatchObject([{ error: 'KAFKA_STORAGE_ERROR' }]);
    expect(hosted.produce(1)).toMatchObject([{ error: 'KAFKA_STORAGE_ERROR', logStartOffset: -1 }]);
    expect(hosted.partitions.find('t', 0)).toBe('KAFKA_STORAGE_ERROR');
  });

  test('fails on a full disk, but leaves the partition online', () => {
    const hosted = new Hosted();
    hosted.log().nextAppend = Object.assign(new Error('no space'), { code: 'ENOSPC' });
    expect(hosted.produce(1)).toMatchObject([{ error: 'KAFKA_STORAGE_ERROR' }]);
    expect(hosted.partitions.find('t', 0)).toBeInstanceOf(Partition);
  });

  test('does not mistake a bug for a disk failure', () => {
    const hosted = new Hosted();
    hosted.log().nextAppend = new TypeError('undefined is not a function');
    expect(() => hosted.produce(1)).toThrow(TypeError);
    expect(hosted.partitions.find('t', 0)).toBeInstanceOf(Partition);
  });
});

describe('duplicates', () => {
  test('an older batch gets DUPLICATE_SEQUENCE_NUMBER only once it is committed, because the producer then stops retrying', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ partitionEpoch: 1, isr: [1, 2], replicas: [1, 2] })]);
    void hosted.produce(-1);
    const again = () => {
      hosted.log().nextAppend = {
        kind: 'failed',
        error: 'DUPLICATE_SEQUENCE_NUMBER',
        message: null,
        recordErrors: [],
        logStartOffset: 0,
        duplicateBelow: 1,
      };
      return hosted.produce(-1, { timeoutMs: 500 });
    };
    const tooLate = again();
    await settle();
    hosted.time.advance(500);
    expect(await outcome(tooLate)).toMatchObject([{ error: 'REQUEST_TIMED_OUT' }]);
    const duplicate = again();
    expect(await outcome(duplicate)).toBe('waiting');
    hosted.followerFetched(2, 1);
    expect(await outcome(duplicate)).toMatchObject([{ error: 'DUPLICATE_SEQUENCE_NUMBER', baseOffset: -1 }]);
  });

  test('a repeated batch is acknowledged only when the original is committed', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const original = hosted.produce(-1, { records: 2 });
    hosted.log().nextAppend = {
      kind: 'duplicate',
      firstOffset: 0,
      lastOffset: 1,
      logAppendTimeMs: 5,
      logStartOffset: 0,
      maxTimestampMs: 5,
      written: new Promise(() => {}),
    };
    const duplicate = hosted.produce(-1);
    expect(await outcome(duplicate)).toBe('waiting');
    hosted.log().finishWrites();
    expect(await outcome(original)).toMatchObject([{ baseOffset: 0, logAppendTimeMs: -1 }]);
    expect(await outcome(duplicate)).toMatchObject([{ error: 'NONE', baseOffset: 0, logAppendTimeMs: 5 }]);
  });
});

test('clients cannot write to internal topics', () => {
  const hosted = new Hosted();
  hosted.setTopic('__consumer_offsets', [newPartitionState()], 'BbCdEfGhIjKlMnOpQrStUg');
  expect(hosted.produce(1, { topic: '__consumer_offsets' })).toMatchObject([{ error: 'INVALID_TOPIC_EXCEPTION' }]);
});
