import { describe, expect, test, vi } from 'vitest';
import { addOffsetsToTxnHandler } from '../../../src/apis/add-offsets-to-txn.ts';
import { addPartitionsToTxnHandler } from '../../../src/apis/add-partitions-to-txn.ts';
import { describeProducersHandler } from '../../../src/apis/describe-producers.ts';
import { describeTransactionsHandler } from '../../../src/apis/describe-transactions.ts';
import { endTxnHandler } from '../../../src/apis/end-txn.ts';
import type { Handler } from '../../../src/apis/handler.ts';
import { listTransactionsHandler } from '../../../src/apis/list-transactions.ts';
import { ProduceVerification } from '../../../src/apis/produce/produce-verification.ts';
import { txnOffsetCommitHandler } from '../../../src/apis/txn-offset-commit.ts';
import { writeTxnMarkersHandler } from '../../../src/apis/write-txn-markers.ts';
import type {
  AddPartitionsInput,
  TransactionFilters,
} from '../../../src/coordinator/transaction/transaction-coordinator.ts';
import { decode, encode, type InputOf } from '../../../src/wire/codec.ts';
import { type ErrorName, errorCode, errorName, KafkaError } from '../../../src/wire/errors.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import type { MessageSchema } from '../../../src/wire/schema.ts';
import { neverSpent } from '../../support/budgets.ts';
import { FakeTime, topicId } from '../replication/fakes.ts';
import { broker, contextOf, partition, topic, view } from './api-fakes.ts';

const metadata = view([broker(1)], [topic('t', topicId, [partition(), partition()])]);
const producer = { transactionalId: 'x', producerId: 7, producerEpoch: 1 };

/** Passes the request and the response through the codec, as for a real client. */
async function ask<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
  version: number,
  request: InputOf<Req>,
) {
  const decoded = decode(handler.request, version, encode(handler.request, version, request));
  const context = contextOf(version);
  let response: InputOf<Res> | null;
  try {
    response = await handler.handle(decoded, context);
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    response = handler.failed(decoded, error.error, error.message, context);
  }
  return decode(handler.response, version, encode(handler.response, version, response!));
}

/** A coordinator that always returns `error` and records the added partitions. */
function coordinator(error: ErrorName = 'NONE') {
  const added: AddPartitionsInput[] = [];
  return {
    added,
    addPartitions: async (input: AddPartitionsInput) => {
      added.push(input);
      return error;
    },
    verifyPartitions: async ({ partitions }: Pick<AddPartitionsInput, 'partitions'>) =>
      partitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition, error }))),
    endTransaction: async () =>
      error === 'NONE' ? { error, producerId: 7, producerEpoch: 2 } : { error, producerId: -1, producerEpoch: -1 },
  };
}

describe('AddPartitionsToTxn', () => {
  const old = (partitions: number[], name = 't') => ({
    v3AndBelowTransactionalId: 'x',
    v3AndBelowProducerId: 7,
    v3AndBelowProducerEpoch: 1,
    v3AndBelowTopics: [{ name, partitions }],
  });
  const errorsOf = (
    topics: readonly { readonly resultsByPartition: readonly { readonly partitionErrorCode: number }[] }[],
  ) => topics.flatMap((each) => each.resultsByPartition.map((result) => errorName(result.partitionErrorCode)));

  test('adds partitions for a producer, which uses the old transaction protocol', async () => {
    const transactions = coordinator();
    const answer = await ask(
      addPartitionsToTxnHandler({ timeBudget: neverSpent, transactions, metadata }),
      3,
      old([0, 1]),
    );
    expect(errorsOf(answer.resultsByTopicV3AndBelow)).toEqual(['NONE', 'NONE']);
    const partitions = [{ topic: 't', partitions: [0, 1] }];
    expect(transactions.added).toEqual([{ ...producer, partitions, clientTransactionVersion: 0 }]);
  });

  test('adds nothing if one partition does not exist', async () => {
    const transactions = coordinator();
    const answer = await ask(
      addPartitionsToTxnHandler({ timeBudget: neverSpent, transactions, metadata }),
      3,
      old([0, 5]),
    );
    expect(errorsOf(answer.resultsByTopicV3AndBelow)).toEqual([
      'OPERATION_NOT_ATTEMPTED',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ]);
    expect(transactions.added).toEqual([]);
  });

  test('adds no partition of an internal topic for a producer', async () => {
    const transactions = coordinator();
    const internal = view([broker(1)], [topic('__consumer_offsets', topicId, [partition()])]);
    const handler = addPartitionsToTxnHandler({ timeBudget: neverSpent, transactions, metadata: internal });
    const answer = await ask(handler, 3, old([0], '__consumer_offsets'));
    expect(errorsOf(answer.resultsByTopicV3AndBelow)).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    expect(transactions.added).toEqual([]);
  });

  test('returns PRODUCER_FENCED from v2 on, and INVALID_PRODUCER_EPOCH before', async () => {
    const handler = addPartitionsToTxnHandler({
      timeBudget: neverSpent,
      transactions: coordinator('PRODUCER_FENCED'),
      metadata,
    });
    expect(errorsOf((await ask(handler, 2, old([0]))).resultsByTopicV3AndBelow)).toEqual(['PRODUCER_FENCED']);
    expect(errorsOf((await ask(handler, 1, old([0]))).resultsByTopicV3AndBelow)).toEqual(['INVALID_PRODUCER_EPOCH']);
  });

  test('verifies or adds partitions for brokers, separately for each transaction (KIP-890)', async () => {
    const transactions = coordinator('TRANSACTION_ABORTABLE');
    const topics = [{ name: 't', partitions: [1] }];
    const answer = await ask(addPartitionsToTxnHandler({ timeBudget: neverSpent, transactions, metadata }), 5, {
      transactions: [
        { ...producer, verifyOnly: true, topics },
        { ...producer, transactionalId: 'y', verifyOnly: false, topics },
      ],
    });
    expect(answer.errorCode).toBe(0);
    expect(
      answer.resultsByTransaction.map(({ transactionalId, topicResults }) => [
        transactionalId,
        ...errorsOf(topicResults),
      ]),
    ).toEqual([
      ['x', 'TRANSACTION_ABORTABLE'],
      ['y', 'TRANSACTION_ABORTABLE'],
    ]);
    expect(transactions.added).toMatchObject([{ transactionalId: 'y', clientTransactionVersion: 2 }]);
  });
});

test("AddOffsetsToTxn adds the group's __consumer_offsets partition", async () => {
  const transactions = coordinator();
  const handler = addOffsetsToTxnHandler({ transactions, groups: { partitionFor: () => 33 } });
  expect((await ask(handler, 4, { ...producer, groupId: 'g' })).errorCode).toBe(0);
  expect(transactions.added).toMatchObject([{ partitions: [{ topic: '__consumer_offsets', partitions: [33] }] }]);
});

describe('EndTxn', () => {
  test('returns the next producer epoch from v5 on', async () => {
    const handler = endTxnHandler({ transactions: coordinator() });
    expect(await ask(handler, 5, { ...producer, committed: true })).toMatchObject({ producerId: 7, producerEpoch: 2 });
    expect(await ask(handler, 4, { ...producer, committed: true })).toMatchObject({ errorCode: 0, producerId: -1 });
  });

  test('returns PRODUCER_FENCED from v2 on, and INVALID_PRODUCER_EPOCH before', async () => {
    const handler = endTxnHandler({ transactions: coordinator('PRODUCER_FENCED') });
    const told = async (version: number) =>
      errorName((await ask(handler, version, { ...producer, committed: true })).errorCode);
    expect([await told(2), await told(1)]).toEqual(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']);
  });
});

describe('TxnOffsetCommit', () => {
  const request = (partitions: number[], groupId: string) => ({
    ...producer,
    groupId,
    topics: [
      {
        name: 't',
        partitions: partitions.map((partitionIndex) => ({
          partitionIndex,
          committedOffset: 5,
          committedMetadata: null,
        })),
      },
    ],
  });

  async function commit(
    version: number,
    options: { groupId?: string; verified?: ErrorName; enabled?: boolean; error?: ErrorName; leads?: boolean } = {},
  ) {
    const transactions = coordinator(options.verified ?? 'NONE');
    let committed = 0;
    const topicIds: string[] = [];
    const handler = txnOffsetCommitHandler({
      transactionsAnywhere: transactions,
      transactionSettings: { verificationEnabled: () => options.enabled ?? true },
      metadata,
      groups: {
        partitionFor: () => 3,
        guardTransaction: (_groupId, { producerId }) => (options.leads === false ? null : { producerId }),
        commitTransactionalOffsets: async ({ topics }) => {
          committed++;
          topicIds.push(...topics.map((each) => each.topicId));
          const error = options.error ?? 'NONE';
          const none = topics.map(({ name, partitions }) => ({
            name,
            partitions: partitions.map(({ partition }) => ({ partition, error: 'NONE' as const })),
          }));
          return { error, topics: none };
        },
      },
    });
    const { topics } = await ask(handler, version, request([0, 9], options.groupId ?? 'g'));
    const errors = topics.flatMap(({ partitions }) =>
      partitions.map(({ partitionIndex, errorCode }) => `${partitionIndex} ${errorName(errorCode)}`),
    );
    return { errors: errors.sort(), committed, added: transactions.added.length, topicIds };
  }

  test("passes the topic's current id to the group coordinator", async () => {
    expect((await commit(5)).topicIds).toEqual([topicId]);
  });

  test('adds the offsets partition implicitly from v5 on, and only verifies it in earlier versions', async () => {
    const done = ['0 NONE', '9 UNKNOWN_TOPIC_OR_PARTITION'];
    expect(await commit(5)).toMatchObject({ errors: done, committed: 1, added: 1 });
    expect(await commit(4)).toMatchObject({ errors: done, committed: 1, added: 0 });
  });

  test('is refused when the transaction does not contain the group', async () => {
    const told = async (version: number) => (await commit(version, { verified: 'TRANSACTION_ABORTABLE' })).errors[0];
    expect(await told(4)).toBe('0 TRANSACTION_ABORTABLE');
    expect(await told(3)).toBe('0 INVALID_TXN_STATE');
    expect(await commit(5, { verified: 'PRODUCER_FENCED' })).toMatchObject({
      errors: ['0 INVALID_PRODUCER_EPOCH', '9 UNKNOWN_TOPIC_OR_PARTITION'],
      committed: 0,
    });
    expect(await commit(4, { verified: 'TRANSACTION_ABORTABLE', enabled: false })).toMatchObject({ committed: 1 });
  });

  test('maps an unreachable transaction coordinator to an error that old producers retry', async () => {
    const told = async (version: number, verified: ErrorName) => (await commit(version, { verified })).errors[0];
    expect(await told(3, 'NETWORK_EXCEPTION')).toBe('0 COORDINATOR_LOAD_IN_PROGRESS');
    expect(await told(5, 'NETWORK_EXCEPTION')).toBe('0 COORDINATOR_LOAD_IN_PROGRESS');
    expect(await told(1, 'NETWORK_EXCEPTION')).toBe('0 COORDINATOR_NOT_AVAILABLE');
  });

  test('fails with NOT_COORDINATOR before verification if the broker does not coordinate the group', async () => {
    expect(await commit(4, { leads: false, verified: 'TRANSACTION_ABORTABLE' })).toMatchObject({
      errors: ['0 NOT_COORDINATOR', '9 UNKNOWN_TOPIC_OR_PARTITION'],
      committed: 0,
    });
  });

  test('without a group id adds nothing to the transaction', async () => {
    const errors = ['0 INVALID_GROUP_ID', '9 UNKNOWN_TOPIC_OR_PARTITION'];
    expect(await commit(5, { groupId: '' })).toMatchObject({ errors, committed: 0, added: 0 });
    expect(await commit(3, { groupId: '', verified: 'TRANSACTION_ABORTABLE' })).toMatchObject({ errors });
  });

  test('maps COORDINATOR_LOAD_IN_PROGRESS to COORDINATOR_NOT_AVAILABLE before v2', async () => {
    expect((await commit(2, { error: 'COORDINATOR_LOAD_IN_PROGRESS' })).errors[0]).toBe(
      '0 COORDINATOR_LOAD_IN_PROGRESS',
    );
    expect((await commit(1, { error: 'COORDINATOR_LOAD_IN_PROGRESS' })).errors[0]).toBe('0 COORDINATOR_NOT_AVAILABLE');
  });
});

test('WriteTxnMarkers returns a result for each marker that names a partition', async () => {
  const handler = writeTxnMarkersHandler({
    timeBudget: neverSpent,
    markers: { endTransaction: async ({ partition }) => (partition === 0 ? 'NONE' : 'TRANSACTION_COORDINATOR_FENCED') },
  });
  const marker = { producerId: 7, producerEpoch: 1, transactionResult: true, coordinatorEpoch: 4 };
  const { markers } = await ask(handler, 1, {
    markers: [
      { ...marker, producerId: 8, topics: [] },
      { ...marker, topics: [{ name: 't', partitionIndexes: [0, 1] }] },
    ],
  });
  expect(markers).toHaveLength(1);
  expect(markers).toMatchObject([
    {
      producerId: 7,
      topics: [{ partitions: [{ errorCode: 0 }, { errorCode: errorCode('TRANSACTION_COORDINATOR_FENCED') }] }],
    },
  ]);
});

test.each([{ producerId: -1 }, { producerEpoch: -1 }])('WriteTxnMarkers rejects a marker with %j', async (nobody) => {
  const endTransaction = vi.fn(async () => 'NONE' as const);
  const handler = writeTxnMarkersHandler({ timeBudget: neverSpent, markers: { endTransaction } });
  const marker = { producerId: 7, producerEpoch: 1, transactionResult: false, coordinatorEpoch: 0, ...nobody };
  const { markers } = await ask(handler, 1, {
    markers: [{ ...marker, topics: [{ name: 't', partitionIndexes: [0] }] }],
  });
  expect(markers).toMatchObject([{ topics: [{ partitions: [{ errorCode: errorCode('INVALID_REQUEST') }] }] }]);
  expect(endTransaction).not.toHaveBeenCalled();
});

describe('administration (KIP-664)', () => {
  test('ListTransactions passes its filters on, and a pattern must match the whole id', async () => {
    const asked: TransactionFilters[] = [];
    const handler = listTransactionsHandler({
      timeBudget: neverSpent,
      transactions: {
        listTransactions: async (filters) => {
          asked.push(filters);
          return {
            error: 'NONE',
            unknownStates: ['Odd'],
            transactions: ['abc', 'bac'].map((id) => ({ transactionalId: id, producerId: 7, state: 'Ongoing' })),
          };
        },
      },
    });
    const filters = { stateFilters: ['Ongoing', 'Odd'], producerIdFilters: [7], durationFilter: 10 };
    const answer = await ask(handler, 2, { ...filters, transactionalIdPattern: 'a.*' });
    expect(answer).toMatchObject({
      errorCode: 0,
      unknownStateFilters: ['Odd'],
      transactionStates: [{ transactionalId: 'abc' }],
    });
    expect(asked[0]).toMatchObject({ states: ['Ongoing', 'Odd'], producerIds: [7], durationMs: 10 });
    await ask(handler, 0, {});
    expect(asked[1]).toEqual({ states: [], producerIds: [], durationMs: -1 });
    const bad = await ask(handler, 2, { transactionalIdPattern: '(' });
    expect(errorName(bad.errorCode)).toBe('INVALID_REGULAR_EXPRESSION');
  });

  test('ListTransactions lets other requests run between two matches', async () => {
    let slices = 0;
    const transactions = ['a', 'b', 'c'].map((id) => ({ transactionalId: id, producerId: 7, state: 'Empty' }) as const);
    const handler = listTransactionsHandler({
      timeBudget: { isSpent: () => true, nextIteration: async () => void slices++ },
      transactions: { listTransactions: async () => ({ error: 'NONE', unknownStates: [], transactions }) },
    });
    expect((await ask(handler, 2, { transactionalIdPattern: '[ac]' })).transactionStates).toHaveLength(2);
    expect(slices).toBe(3);
  });

  test('DescribeTransactions returns a result for each transactional id', async () => {
    const handler = describeTransactionsHandler({
      timeBudget: neverSpent,
      transactions: {
        describeTransaction: (transactionalId) => ({
          error: transactionalId === 'x' ? 'NONE' : 'TRANSACTIONAL_ID_NOT_FOUND',
          transactionalId,
          state: 'Ongoing',
          timeoutMs: 60_000,
          startTimestampMs: 5,
          producerId: 7,
          producerEpoch: 1,
          partitions: [{ topic: 't', partitions: [0, 1] }],
        }),
      },
    });
    const { transactionStates } = await ask(handler, 0, { transactionalIds: ['x', 'y'] });
    expect(transactionStates).toMatchObject([
      { errorCode: 0, transactionalId: 'x', transactionState: 'Ongoing', topics: [{ topic: 't', partitions: [0, 1] }] },
      { errorCode: errorCode('TRANSACTIONAL_ID_NOT_FOUND'), transactionalId: 'y' },
    ]);
  });

  test("DescribeProducers returns the leader's producer state, or an error for each partition", async () => {
    const remembered = {
      producerId: 7,
      producerEpoch: 1,
      lastSequence: 4,
      lastTimestampMs: 5,
      coordinatorEpoch: -1,
      currentTransactionStartOffset: 3,
    };
    const handler = describeProducersHandler({
      metadata,
      partitions: { activeProducers: (_topic, index) => (index === 0 ? [remembered] : 'NOT_LEADER_OR_FOLLOWER') },
    });
    const names = ['t', 'nowhere', 'bad name'];
    const { topics } = await ask(handler, 0, { topics: names.map((name) => ({ name, partitionIndexes: [0, 1] })) });
    expect(topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode)))).toEqual([
      ['NONE', 'NOT_LEADER_OR_FOLLOWER'],
      ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['INVALID_TOPIC_EXCEPTION', 'INVALID_TOPIC_EXCEPTION'],
    ]);
    expect(topics[0]!.partitions[0]!.activeProducers).toMatchObject([{ producerId: 7, currentTxnStartOffset: 3 }]);
  });
});

describe('verification before a Produce', () => {
  const records = buildBatch({
    ...producer,
    baseSequence: 0,
    transactional: true,
    nowMs: 1,
    records: [{ key: null, value: null }],
  });
  const entry = { topic: 't', topicId: null, partition: 0, records };
  const guard = { producerId: 7 };

  async function verify(errors: ErrorName[], version: number) {
    const time = new FakeTime();
    let asked = 0;
    const verification = new ProduceVerification({
      transactions: {
        addPartitions: async () => errors[Math.min(asked++, errors.length - 1)]!,
        verifyPartitions: async () => [{ topic: 't', partition: 0, error: errors[0]! }],
      },
      partitions: {
        startTransactionVerification: () => [{ kind: 'unverified', guard, producerId: 7, producerEpoch: 1 }],
      },
      clock: time,
      timer: {
        schedule: (delayMs, action) => {
          // The clock advances as soon as a timer is scheduled.
          const handle = time.schedule(delayMs, action);
          setImmediate(() => time.advance(delayMs));
          return handle;
        },
      },
      transactionSettings: { verificationEnabled: () => true, retryBackoffMs: 20, retryBackoffMaxMs: 100 },
    });
    const [verified] = await verification.verify('x', version, [entry]);
    const result = verified!.verification!;
    return { result: result.kind === 'verified' ? 'verified' : result.error, asked };
  }

  test.each<[ErrorName, string, string, string]>([
    ['NONE', 'verified', 'verified', 'verified'],
    ['TRANSACTION_ABORTABLE', 'INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE', 'TRANSACTION_ABORTABLE'],
    ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH'],
    ['NOT_COORDINATOR', 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS'],
    ['CONCURRENT_TRANSACTIONS', 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS', 'CONCURRENT_TRANSACTIONS'],
  ])('%s is mapped to errors that v10, v11 and v12 clients understand', async (error, v10, v11, v12) => {
    expect((await verify([error], 10)).result).toBe(v10);
    expect((await verify([error], 11)).result).toBe(v11);
    expect((await verify([error], 12)).result).toBe(v12);
  });

  test('rejects a partition that cannot be verified, because becoming its leader just afterwards would leave a hanging transaction', async () => {
    const time = new FakeTime();
    const verification = new ProduceVerification({
      transactions: { addPartitions: async () => 'NONE', verifyPartitions: async () => [] },
      partitions: {
        startTransactionVerification: () => [
          { kind: 'unverified', guard, producerId: 7, producerEpoch: 1 },
          { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER' },
        ],
      },
      clock: time,
      timer: time,
      transactionSettings: { verificationEnabled: () => true, retryBackoffMs: 20, retryBackoffMaxMs: 100 },
    });
    const entries = [entry, { ...entry, partition: 1 }];
    const verified = await verification.verify('x', 12, entries);
    expect(verified.map((each) => each.verification)).toEqual([
      { kind: 'verified', guard },
      { kind: 'refused', error: 'NOT_LEADER_OR_FOLLOWER', message: null },
    ]);
  });

  test('v12 waits briefly for the previous transaction to complete', async () => {
    expect(await verify(['CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS', 'NONE'], 12)).toEqual({
      result: 'verified',
      asked: 3,
    });
    expect((await verify(['CONCURRENT_TRANSACTIONS'], 12)).asked).toBe(6);
  });
});
