// Large requests yield the event loop to other clients. With `OneStepTurns` the budget is always spent, so each test sees how much work is
// done in one slice.

import { describe, expect, test } from 'vitest';
import { consumerGroupDescribeHandler } from '../../../src/apis/consumer-group-describe.ts';
import { deleteRecordsHandler } from '../../../src/apis/delete-records.ts';
import { describeGroupsHandler } from '../../../src/apis/describe-groups.ts';
import { describeTransactionsHandler } from '../../../src/apis/describe-transactions.ts';
import { findCoordinatorHandler } from '../../../src/apis/find-coordinator.ts';
import { listOffsetsHandler } from '../../../src/apis/list-offsets.ts';
import { metadataHandler } from '../../../src/apis/metadata.ts';
import { offsetFetchHandler } from '../../../src/apis/offset-fetch.ts';
import { type Api, apiOf, apiTableOf, createDispatch } from '../../../src/apis/pipeline/dispatch.ts';
import { RequestUsage } from '../../../src/apis/pipeline/request-usage.ts';
import { produceHandler } from '../../../src/apis/produce.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import { CHEAP_ITEMS_PER_STEP, type SliceBudget } from '../../../src/base/steps.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { noConsumerGroup } from '../../../src/coordinator/group/consumer/consumer-group-description.ts';
import type { DescribedGroup } from '../../../src/coordinator/group/group-coordinator.ts';
import { type AppendRequest, failedEntry } from '../../../src/replication/append-records.ts';
import { unlistedOffset } from '../../../src/replication/partition-offsets.ts';
import { NO_AUTHORIZER } from '../../../src/security/authorization/permissions.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import { allSettled, neverSpent, OneStepTurns } from '../../support/budgets.ts';
import { type Body, decodeResponse, encodeRequest, type RawRequest } from '../../support/clients/raw-client.ts';
import { broker, connection, contextOf, noQuotas, topic, view } from './api-fakes.ts';

const metadata = view([broker(1)], []);
const clock = { nowMs: () => 0, monotonicMs: () => 0 };
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const namesOf = (count: number): string[] => range(count).map((index) => `a-name-of-some-length-${index}`);
const listOf = (body: Body, field: string) => body[field] as readonly Body[];

/** Counts the items of work between two pauses. */
class Pieces extends OneStepTurns {
  readonly sizes = [0];

  work(): void {
    this.sizes.push(this.sizes.pop()! + 1);
  }

  get largest(): number {
    return this.sizes.reduce((most, size) => Math.max(most, size));
  }

  override nextIteration(): Promise<void> {
    this.sizes.push(0);
    return super.nextIteration();
  }
}

function dispatchOf(api: Api, timeBudget?: SliceBudget) {
  const options = {
    authorizer: NO_AUTHORIZER,
    table: apiTableOf([api]),
    clock,
    quotas: noQuotas,
    logger: silentLogger,
  };
  const dispatch = createDispatch(timeBudget === undefined ? options : { ...options, timeBudget });
  return async (request: RawRequest) => dispatch(encodeRequest(request, 1).subarray(4), connection());
}

async function ask(api: Api, request: RawRequest, timeBudget?: SliceBudget): Promise<Body> {
  const reply = await dispatchOf(api, timeBudget)(request);
  if (!Array.isArray(reply)) throw new Error(`no response: ${JSON.stringify(reply)}`);
  return decodeResponse(request, Buffer.concat(reply).subarray(4));
}

describe('Produce', () => {
  function producer(timeBudget: SliceBudget, onBatch: (partition: number) => void) {
    const calls: AppendRequest[] = [];
    const append = (request: AppendRequest) => {
      calls.push(request);
      return Array.from(request.entries, ({ partition }) => {
        onBatch(partition);
        return { ...failedEntry('NONE'), baseOffset: partition };
      });
    };
    const handler = produceHandler({
      ...{ partitions: { append }, metadata, quotas: noQuotas, timeBudget },
      verification: { verify: (_id, _version, entries) => entries },
    });
    const produce = (partitions: number[], context = contextOf(12)) => {
      const partitionData = partitions.map((index) => ({ index, records: null }));
      const topicData = [{ name: 't', topicId: ZERO_UUID, partitionData }];
      return handler.handle({ transactionalId: null, acks: 1, timeoutMs: 1000, topicData }, context);
    };
    return { produce, calls };
  }

  test('pauses between any two batches, and keeps the order of pipelined requests', async () => {
    const pieces = new Pieces();
    const order: number[] = [];
    const { produce } = producer(pieces, (partition) => {
      pieces.work();
      order.push(partition);
    });
    const context = contextOf(12);
    const [first] = await Promise.all([range(16), [15], [3, 2], [0]].map((each) => produce(each, context)));
    expect(pieces.largest).toBe(1);
    expect(order).toEqual([...range(16), 15, 3, 2, 0]);
    expect(first!.responses![0]!.partitionResponses!.map(({ baseOffset }) => baseOffset)).toEqual(range(16));
  });

  test('appends all batches in one call, without a promise, while there is time', () => {
    const { produce, calls } = producer(neverSpent, () => {});
    expect(produce(range(40))).not.toBeInstanceOf(Promise);
    expect(calls).toHaveLength(1);
  });

  test('is charged for the time of all its batches, and not for the pauses', async () => {
    let nowMs = 0;
    const usage = new RequestUsage(100, { nowMs: () => nowMs, monotonicMs: () => nowMs });
    const { produce } = producer(
      new OneStepTurns(() => void Promise.resolve().then(() => (nowMs += 1000))),
      () => (nowMs += 10),
    );
    const response = produce(range(40), { ...contextOf(12), usage });
    usage.pause(); // as dispatch does
    await response;
    expect(usage.busyMs()).toBe(400);
  });
});

describe('a very large message', () => {
  const groups = namesOf(10_000);
  const request = { api: 'DescribeGroups', version: 5, body: { groups } };
  const describing = (groupOf: (groupId: string) => Partial<DescribedGroup>) => {
    const dead = {
      error: 'NONE',
      errorMessage: null,
      groupState: 'Dead',
      protocolType: '',
      protocolData: '',
      members: [],
    } as const;
    const describeGroups = async ([groupId]: readonly string[]) => [
      { ...dead, groupId: groupId!, ...groupOf(groupId!) },
    ];
    return apiOf(describeGroupsHandler({ groups: { describeGroups }, timeBudget: neverSpent }));
  };

  test('DescribeGroups is decoded and encoded in pieces, with the same result', async () => {
    const pieces = new Pieces();
    let pausesOfDecoding: number | undefined;
    const api = describing(() => {
      pausesOfDecoding ??= pieces.count;
      const member = {
        memberId: '',
        groupInstanceId: null,
        clientId: '',
        memberMetadata: Buffer.alloc(0),
        memberAssignment: Buffer.alloc(0),
      };
      const members = [
        {
          ...member,
          // Only the encoder reads this.
          get clientHost() {
            pieces.work();
            return '';
          },
        },
      ];
      return { members };
    });
    const sliced = await ask(api, request, pieces);
    expect(pausesOfDecoding).toBe(Math.floor(groups.length / CHEAP_ITEMS_PER_STEP));
    expect(pieces.largest).toBeLessThanOrEqual(CHEAP_ITEMS_PER_STEP);
    expect(sliced).toEqual(await ask(api, request));
  });

  test('ConsumerGroupDescribe builds each result when its group is read', async () => {
    const pieces = new Pieces();
    const describeConsumerGroups = async ([groupId]: readonly string[]) => [
      {
        ...noConsumerGroup(groupId!, null),
        get groupState() {
          pieces.work();
          return 'Dead';
        },
      },
    ];
    const api = apiOf(
      consumerGroupDescribeHandler({
        groups: { describeConsumerGroups, isConsumerProtocolEnabled: () => true },
        timeBudget: pieces,
      }),
    );
    await ask(api, { api: 'ConsumerGroupDescribe', version: 1, body: { groupIds: namesOf(100) } });
    expect(pieces.largest).toBe(1);
  });

  test('that is truncated closes the connection', async () => {
    const reply = await dispatchOf(
      describing(() => ({})),
      new OneStepTurns(),
    )({ ...request, cut: 100 });
    expect(reply).toEqual({ close: expect.stringContaining('cannot be decoded') });
  });

  test('that cannot be encoded is replaced by an error response', async () => {
    const api = describing((groupId) => (groupId === groups.at(-1) ? { protocolType: 'x'.repeat(40_000) } : {}));
    const codes = listOf(await ask(api, request, new OneStepTurns()), 'groups').map((group) => group['errorCode']);
    expect(codes).toEqual(groups.map(() => errorCode('UNKNOWN_SERVER_ERROR')));
  });

  test('a small one is not time-sliced', async () => {
    const timeBudget = new OneStepTurns();
    await ask(
      describing(() => ({})),
      { ...request, body: { groups: namesOf(1000) } },
      timeBudget,
    );
    expect(timeBudget.count).toBe(0);
  });
});

describe('a request with many items pauses between them', () => {
  const names = namesOf(2000);

  test('FindCoordinator', async () => {
    const pieces = new Pieces();
    const partitionFor = (): number => {
      pieces.work();
      return 0;
    };
    const withTopic = view([broker(1)], [topic('o', ZERO_UUID, [])]);
    const services = {
      coordinators: { group: { topic: 'o', partitionFor } },
      internalTopics: { create: async () => {} },
      newLeaders: { untilOpen: () => undefined },
    };
    const api = apiOf(findCoordinatorHandler({ ...services, metadata: withTopic, timeBudget: pieces }));
    const body = await ask(api, { api: 'FindCoordinator', version: 4, body: { coordinatorKeys: names } });
    expect(listOf(body, 'coordinators').map(({ key }) => key)).toEqual(names);
    expect(pieces.largest).toBe(CHEAP_ITEMS_PER_STEP);
  });

  test('DescribeTransactions', async () => {
    const pieces = new Pieces();
    const describeTransaction = (transactionalId: string) => {
      pieces.work();
      const numbers = { timeoutMs: 0, startTimestampMs: 0, producerId: 0, producerEpoch: 0 };
      return { error: 'NONE', transactionalId, state: 'Empty', partitions: [], ...numbers } as const;
    };
    const api = apiOf(describeTransactionsHandler({ transactions: { describeTransaction }, timeBudget: pieces }));
    const body = await ask(api, { api: 'DescribeTransactions', version: 0, body: { transactionalIds: names } });
    expect(listOf(body, 'transactionStates').map(({ transactionalId }) => transactionalId)).toEqual(names);
    expect(pieces.largest).toBe(1);
  });

  test.each([false, true])('OffsetFetch, requireStable %s', async (requireStable) => {
    const pieces = new Pieces();
    const fetchOffsets = async () => {
      pieces.work();
      return { error: 'NONE', topics: [] } as const;
    };
    const api = apiOf(offsetFetchHandler({ groups: { fetchOffsets }, metadata, timeBudget: pieces }));
    const groups = names.map((groupId) => ({ groupId, topics: null }));
    const body = await ask(api, { api: 'OffsetFetch', version: 8, body: { groups, requireStable } });
    expect(listOf(body, 'groups').map(({ groupId }) => groupId)).toEqual(names);
    expect(pieces.largest).toBe(1);
  });

  test('Metadata, also with more missing topics than a call may have arguments', async () => {
    const timeBudget = new OneStepTurns();
    const handler = metadataHandler({
      metadata,
      autoTopicCreation: { enabled: false, wasJustDeleted: () => false, create: async () => new Set() },
      timeBudget,
    });
    const topics = range(150_000).map((index) => ({ name: `t${index}`, topicId: ZERO_UUID }));
    const flags = {
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations: false,
    };
    expect((await handler.handle({ topics, ...flags }, contextOf(12)))!.topics).toHaveLength(topics.length);
    // Once to remove duplicates, and once to describe them.
    expect(timeBudget.count).toBe(2 * Math.floor(topics.length / CHEAP_ITEMS_PER_STEP));
  });

  test('DeleteRecords', async () => {
    const pieces = new Pieces();
    const deleteRecords = (deletions: readonly { partition: number }[]) =>
      deletions.map(({ partition }) => {
        pieces.work();
        return { error: 'NONE', lowWatermark: partition } as const;
      });
    const api = apiOf(deleteRecordsHandler({ partitions: { deleteRecords }, timeBudget: pieces }));
    const topics = [{ name: 't', partitions: range(40).map((partitionIndex) => ({ partitionIndex, offset: 1 })) }];
    const body = await ask(api, { api: 'DeleteRecords', version: 2, body: { topics } });
    expect(listOf(listOf(body, 'topics')[0]!, 'partitions').map(({ lowWatermark }) => lowWatermark)).toEqual(range(40));
    expect(pieces.largest).toBe(1);
  });

  test('ListOffsets has one search by time in flight, so that other requests queue behind one at most', async () => {
    const inFlight: (() => void)[] = [];
    const listOffset = ({ partition }: { partition: number }) =>
      new Promise<void>((resolve) => inFlight.push(resolve)).then(() => ({
        ...unlistedOffset('NONE'),
        offset: partition,
      }));
    const api = apiOf(listOffsetsHandler({ partitions: { listOffset }, timeBudget: neverSpent }));
    const topics = [{ name: 't', partitions: range(16).map((partitionIndex) => ({ partitionIndex, timestamp: 5 })) }];
    const response = ask(api, { api: 'ListOffsets', version: 7, body: { replicaId: -1, topics } });
    for (const _ of range(16)) {
      await allSettled();
      expect(inFlight).toHaveLength(1);
      inFlight.pop()!();
    }
    expect(listOf(listOf(await response, 'topics')[0]!, 'partitions').map(({ offset }) => offset)).toEqual(range(16));
  });
});
