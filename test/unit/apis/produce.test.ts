import { describe, expect, test } from 'vitest';
import { waitForNewTopics } from '../../../src/apis/produce/new-topic-wait.ts';
import { type ProduceServices, produceHandler } from '../../../src/apis/produce.ts';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { decode, encode } from '../../../src/wire/codec.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { type ProduceRequest, produceResponse } from '../../../src/wire/schema/produce.ts';
import { neverSpent, OneStepTurns } from '../../support/budgets.ts';
import { batchOf, VirtualTime } from '../../support/disks/logs.ts';
import { Hosted, newBatch, newPartitionState, outcome, topicId } from '../replication/fakes.ts';
import { broker, contextOf, noQuotas, partition, topic, view } from './api-fakes.ts';

const metadata = view([broker(1), broker(2)], [topic('t', topicId, [partition({ leader: 2, leaderEpoch: 4 })])]);

/** Transactional requests are tested in produce-cases.test.ts. */
const verification: ProduceServices['verification'] = { verify: (_transactionalId, _version, entries) => entries };

function newRequest(acks: number, name: string, id: string, records: Buffer | null = newBatch(1)): ProduceRequest {
  const partitionData = [{ index: 0, records }];
  return { transactionalId: null, acks, timeoutMs: 1000, topicData: [{ name, topicId: id, partitionData }] };
}

function handlerOf({ partitions }: Hosted, timeBudget: SliceBudget = neverSpent) {
  return produceHandler({ partitions, metadata, verification, quotas: noQuotas, timeBudget });
}

async function answer(hosted: Hosted, request: ProduceRequest, version: number) {
  const handler = handlerOf(hosted);
  const response = await handler.handle(request, contextOf(version));
  return decode(produceResponse, version, encode(produceResponse, version, response!));
}

describe('Produce', () => {
  test('finds a topic by id, and responds with the id (KIP-516)', async () => {
    const hosted = new Hosted();
    const known = await answer(hosted, newRequest(-1, '', topicId), 13);
    expect(known.responses).toMatchObject([{ topicId, partitionResponses: [{ errorCode: 0, baseOffset: 0 }] }]);
    const unknown = await answer(hosted, newRequest(-1, '', 'BbCdEfGhIjKlMnOpQrStUg'), 13);
    expect(errorName(unknown.responses[0]!.partitionResponses[0]!.errorCode)).toBe('UNKNOWN_TOPIC_ID');
  });

  test('returns the new leader and its endpoint from v10 on (KIP-951)', async () => {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 4, partitionEpoch: 1, replicas: [1, 2] })]);
    const told = await answer(hosted, newRequest(1, 't', ZERO_UUID), 10);
    expect(errorName(told.responses[0]!.partitionResponses[0]!.errorCode)).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(told.responses[0]!.partitionResponses[0]!.currentLeader).toMatchObject({ leaderId: 2, leaderEpoch: 4 });
    expect(told.nodeEndpoints).toMatchObject([{ nodeId: 2, host: 'broker2', port: 9092 }]);
    const untold = await answer(hosted, newRequest(1, 't', ZERO_UUID), 9);
    expect(untold.responses[0]!.partitionResponses[0]!.currentLeader.leaderId).toBe(-1);
  });

  test('appends in arrival order before it waits for any write', async () => {
    const hosted = new Hosted();
    hosted.log().holdWrites = true;
    const handler = handlerOf(hosted);
    const first = handler.handle(newRequest(-1, 't', ZERO_UUID), contextOf(12));
    const second = handler.handle(newRequest(-1, 't', ZERO_UUID), contextOf(12));
    expect(hosted.log().logEndOffset).toBe(2);
    expect(await outcome(first)).toBe('waiting');
    hosted.log().finishWrites();
    const offsetOf = async (response: typeof first) =>
      (await response)!.responses![0]!.partitionResponses![0]!.baseOffset;
    expect([await offsetOf(first), await offsetOf(second)]).toEqual([0, 1]);
  });

  test("is time-sliced for many partitions, and the connection's next request waits for the last append", async () => {
    const hosted = new Hosted();
    const partitions = Array.from({ length: 40 }, (_, index) => index);
    hosted.setTopic(
      't',
      partitions.map(() => newPartitionState()),
    );
    const ends: number[] = [];
    const timeBudget = new OneStepTurns(() => ends.push(hosted.log('t', 39).logEndOffset));
    const handler = handlerOf(hosted, timeBudget);
    const context = contextOf(12);
    const partitionData = partitions.map((index) => ({ index, records: newBatch(1) }));
    const many = handler.handle(
      { ...newRequest(-1, 't', ZERO_UUID), topicData: [{ name: 't', topicId: ZERO_UUID, partitionData }] },
      context,
    );
    const last = { name: 't', topicId: ZERO_UUID, partitionData: [{ index: 39, records: newBatch(1) }] };
    const next = handler.handle({ ...newRequest(-1, 't', ZERO_UUID), topicData: [last] }, context);
    const answers = (await many)!.responses![0]!.partitionResponses!;
    expect(answers.map(({ index, errorCode, baseOffset }) => [index, errorCode, baseOffset])).toEqual(
      partitions.map((index) => [index, 0, 0]),
    );
    expect((await next)!.responses![0]!.partitionResponses![0]!.baseOffset).toBe(1);
    // The budget is checked between any two batches, and before the next request.
    expect(ends).toEqual([...Array.from({ length: 39 }, () => 0), 1]);
  });

  test('sends no response with acks=0, and closes the connection on an error', () => {
    const hosted = new Hosted();
    const handler = handlerOf(hosted);
    expect(handler.handle(newRequest(0, 't', ZERO_UUID), contextOf(12))).toBeNull();
    const bad = newRequest(0, 'nowhere', ZERO_UUID);
    expect(() => handler.handle(bad, contextOf(12))).toThrow('UNKNOWN_TOPIC_OR_PARTITION');
    expect(handler.failed(bad, 'UNKNOWN_TOPIC_OR_PARTITION', null, contextOf(12))).toBeNull();
    expect(() => handler.handle(newRequest(0, '', ZERO_UUID), contextOf(13))).toThrow('UNKNOWN_TOPIC_ID');
  });

  test('is advertised from version 0 on, because old librdkafka checks for that', () => {
    const handler = handlerOf(new Hosted());
    expect(handler.advertised).toEqual({ min: 0, max: 13 });
  });
});

describe("after a producer's batch was rejected", () => {
  /** A broker that neither knows nor leads the partition until `lead` is called, and one connection to it. */
  function laggingBroker(version: number) {
    const hosted = new Hosted();
    hosted.setTopic('t', [newPartitionState({ leader: 2, leaderEpoch: 4, partitionEpoch: 1, replicas: [1, 2] })]);
    let known = view([broker(1), broker(2)], []);
    const handler = produceHandler({
      partitions: hosted.partitions,
      get metadata() {
        return known;
      },
      verification,
      quotas: noQuotas,
      timeBudget: neverSpent,
    });
    const context = contextOf(version);
    return {
      lead(): void {
        known = metadata;
        hosted.setTopic('t', [newPartitionState({ leaderEpoch: 5, partitionEpoch: 2 })]);
      },
      async send(baseSequence: number, producerId = 7): Promise<string> {
        const records = batchOf(['a', 'b'], { producerId, producerEpoch: 0, baseSequence });
        const response = await handler.handle(newRequest(1, 't', topicId, records), context);
        return errorName(response!.responses![0]!.partitionResponses![0]!.errorCode!);
      },
    };
  }

  test.each([
    [12, 'NOT_LEADER_OR_FOLLOWER'],
    [13, 'UNKNOWN_TOPIC_ID'],
  ])('the batches pipelined after it are rejected too, in v%i', async (version, error) => {
    const { lead, send } = laggingBroker(version);
    expect([await send(0), await send(2)]).toEqual([error, error]);
    lead();
    for (const sequence of [4, 6]) expect(await send(sequence)).toBe('NOT_LEADER_OR_FOLLOWER');
    for (const sequence of [0, 2, 4, 6, 8]) expect(await send(sequence)).toBe('NONE');
  });

  test('the next batch is rejected only once if that batch is never retried here', async () => {
    const { lead, send } = laggingBroker(12);
    await send(10);
    lead();
    expect([await send(12), await send(12), await send(14)]).toEqual(['NOT_LEADER_OR_FOLLOWER', 'NONE', 'NONE']);
  });

  test('batches of other producers, and batches that do not follow it, are accepted', async () => {
    const { lead, send } = laggingBroker(12);
    await send(0);
    lead();
    expect([await send(2, 8), await send(40)]).toEqual(['NONE', 'NONE']);
  });

  test('nothing is rejected in the versions that kafkajs sends', async () => {
    const { lead, send } = laggingBroker(7);
    await send(0);
    lead();
    expect(await send(2)).toBe('NONE');
  });
});

describe("Produce to a topic that is not in the broker's metadata yet", () => {
  function start(version: number, hasPeers = true) {
    const [hosted, timer] = [new Hosted(), new VirtualTime()];
    const { partitions } = hosted;
    const handler = produceHandler({
      ...{ partitions, metadata, verification, quotas: noQuotas, timeBudget: neverSpent },
      waitForNewTopics: (entries) => waitForNewTopics({ partitions, timer, hasPeers: () => hasPeers }, entries),
    });
    const context = contextOf(version);
    const send = async () => {
      const { errorCode, baseOffset } = (await handler.handle(newRequest(1, 'new', ZERO_UUID), context))!.responses![0]!
        .partitionResponses![0]!;
      return errorCode === 0 ? baseOffset : errorName(errorCode!);
    };
    return { hosted, timer, send };
  }

  test('waits for it in a cluster if the client may be kafkajs, and keeps the order of requests', async () => {
    const { hosted, timer, send } = start(7);
    const first = send();
    timer.advance(100);
    hosted.setTopic('new', [newPartitionState()]);
    const second = send();
    timer.advance(10);
    expect([await first, await second]).toEqual([0, 1]);
  });

  test('fails after a second, and at once on a single broker or for a newer client', async () => {
    const { timer, send } = start(7);
    const late = send();
    timer.advance(1000);
    expect(await Promise.all([late, start(7, false).send(), start(8).send()])).toEqual(
      Array(3).fill('UNKNOWN_TOPIC_OR_PARTITION'),
    );
  });
});
