/**
 * Transactional producers, which commit or abort records in several partitions together with a group offset. One uses the protocol before
 * KIP-890 part 2 (separate requests add partitions and offsets, and the epoch is not bumped), and one uses the newer protocol. A twin
 * occasionally takes over a transactional id, which fences the other producer, and may leave its transaction open. Other producers hang
 * after AddOffsetsToTxn and never return, as librdkafka can (librdkafka#5511), so only the timeout ends their transactions.
 */
import { type ErrorName, errorName } from '../../src/wire/errors.ts';
import type { Exchange, SendOptions } from '../../src/wire/node-client.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../src/wire/schema/add-offsets-to-txn.ts';
import { addPartitionsToTxnRequest, addPartitionsToTxnResponse } from '../../src/wire/schema/add-partitions-to-txn.ts';
import { endTxnRequest, endTxnResponse } from '../../src/wire/schema/end-txn.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../src/wire/schema/init-producer-id.ts';
import { produceRequest, produceResponse } from '../../src/wire/schema/produce.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../src/wire/schema/txn-offset-commit.ts';
import type { MessageSchema, ValueOf } from '../../src/wire/schema.ts';
import { Client, type ClientOptions, isRetriable, PARTITION_COUNT, TOPIC } from './client.ts';
import type { Transaction } from './history.ts';

export interface TransactionsOptions {
  readonly transactionalId: string;
  /** The prefix of the record values. */
  readonly name: string;
  /** The transaction.version that the client uses. */
  readonly protocol: 1 | 2;
  readonly stopped: () => boolean;
}

export const HANGING_PREFIX = 'hanging-';

const TRANSACTION_TIMEOUT_MS = 10_000;
/** It is short, so that many of these transactions time out during the faults. */
const HANGING_TIMEOUT_MS = 2000;
const HANGING_PAUSE_MS_MAX = 8000;
const PRODUCE_TIMEOUT_MS = 1000;
/** The errors that a fenced or timed-out transaction may get. */
const ENDINGS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INVALID_PRODUCER_EPOCH',
  'PRODUCER_FENCED',
  'INVALID_TXN_STATE',
  'INVALID_PRODUCER_ID_MAPPING',
  'TRANSACTION_ABORTABLE',
]);

/** Thrown to abandon a transaction. Its `outcome` records the result. */
class Fenced extends Error {
  override name = 'Fenced';
}

export async function runTransactions(options: ClientOptions, transactions: TransactionsOptions): Promise<void> {
  const producer = new TransactionalProducer(new Client(options), transactions);
  while (!transactions.stopped()) {
    await producer.client.think(options.random.nextInt(400));
    await producer.runOne();
  }
}

/** Runs one transaction, and may leave it open. */
export async function runTwin(options: ClientOptions, transactions: TransactionsOptions): Promise<void> {
  const client = new Client(options);
  await new TransactionalProducer(client, transactions).runOne({ mayLeave: true });
  client.close();
}

/** Each producer has its own transactional id, so no later request helps its coordinator along. The last one starts after the faults. */
export async function runHangingProducers(options: ClientOptions, stopped: () => boolean): Promise<void> {
  const client = new Client(options);
  for (let count = 0, isLast = false; !isLast; count++) {
    await client.think(options.random.nextInt(HANGING_PAUSE_MS_MAX));
    isLast = stopped();
    const name = `${HANGING_PREFIX}${count}`;
    await new TransactionalProducer(client, { transactionalId: name, name, protocol: 1, stopped }).hang();
  }
}

/**
 * Ends any transaction that was left open. The coordinator times it out by its wall clock, so, like Kafka's, it waits for as long as
 * that clock is behind the one that recorded the start.
 */
export async function takeOver(options: ClientOptions, transactions: TransactionsOptions): Promise<void> {
  const client = new Client(options);
  await new TransactionalProducer(client, transactions).takeOver();
  client.close();
}

class TransactionalProducer {
  readonly client: Client;
  readonly #options: TransactionsOptions;
  #producer: { producerId: number; producerEpoch: number } | null = null;
  readonly #sequences = new Map<number, number>();
  readonly #added = new Set<number>();
  #count = 0;

  constructor(client: Client, options: TransactionsOptions) {
    this.client = client;
    this.#options = options;
  }

  async runOne({ mayLeave = false } = {}): Promise<void> {
    const { random, history } = this.client.options;
    const { transactionalId } = this.#options;
    const transaction: Transaction = { transactionalId, values: [], committedOffset: null, outcome: 'open' };
    history.transactions.push(transaction);
    try {
      this.#producer ??= await this.#init();
      this.#added.clear();
      for (let batchCount = 1 + random.nextInt(3); batchCount > 0; batchCount--) await this.#produce(transaction);
      if (random.oneIn(2)) await this.#commitOffset(transaction);
      if (mayLeave && random.oneIn(2)) {
        // The coordinator aborts it when it times out or another producer takes over.
        transaction.outcome = 'aborted';
        return;
      }
      await this.#end(transaction, !random.oneIn(4));
    } catch (error) {
      if (!(error instanceof Fenced)) throw error;
      if (transaction.outcome === 'open') transaction.outcome = 'aborted';
      this.#producer = null;
    }
  }

  async hang(): Promise<void> {
    const { transactionalId } = this.#options;
    const transaction: Transaction = { transactionalId, values: [], committedOffset: null, outcome: 'aborted' };
    this.client.options.history.transactions.push(transaction);
    try {
      this.#producer = await this.#init(HANGING_TIMEOUT_MS);
      await this.#produce(transaction);
      await this.#addOffsets();
    } catch (error) {
      if (!(error instanceof Fenced)) throw error;
    }
  }

  async takeOver(): Promise<void> {
    this.#producer = await this.#init();
  }

  async #init(transactionTimeoutMs = TRANSACTION_TIMEOUT_MS): Promise<{ producerId: number; producerEpoch: number }> {
    const { transactionalId } = this.#options;
    this.#sequences.clear();
    const { answer } = await this.#askCoordinator(
      { request: initProducerIdRequest, response: initProducerIdResponse },
      {
        versions: { min: 4, max: 4 },
        body: { transactionalId, transactionTimeoutMs },
      },
      ({ errorCode }) => errorCode,
    );
    return { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
  }

  async #produce(transaction: Transaction): Promise<void> {
    const { random, time } = this.client.options;
    const { name, protocol, transactionalId } = this.#options;
    const partition = random.nextInt(PARTITION_COUNT);
    if (protocol === 1 && !this.#added.has(partition)) await this.#addPartition(partition);
    const values = Array.from({ length: 1 + random.nextInt(3) }, () => `${name}-${this.#count++}`);
    transaction.values.push(...values);
    const baseSequence = this.#sequences.get(partition) ?? 0;
    this.#sequences.set(partition, baseSequence + values.length);
    const records = buildBatch({
      ...this.#producer!,
      baseSequence,
      transactional: true,
      nowMs: time.clock.nowMs(),
      records: values.map((value) => ({ key: null, value: Buffer.from(value) })),
    });
    const version = protocol === 1 ? 11 : 12;
    for (;;) {
      const { address } = await this.client.leaderOf(TOPIC, partition);
      const answer = await this.client.ask(
        address,
        { request: produceRequest, response: produceResponse },
        {
          versions: { min: version, max: version },
          body: {
            transactionalId,
            acks: -1,
            timeoutMs: PRODUCE_TIMEOUT_MS,
            topicData: [{ name: TOPIC, partitionData: [{ index: partition, records }] }],
          },
        },
      );
      const result = answer?.responses[0]?.partitionResponses[0];
      const error = result === undefined ? null : errorName(result.errorCode);
      if (error === 'NONE') return;
      if (error !== null && !isRetriable(error)) this.#ends('Produce', error);
      this.client.forgetLeader(TOPIC, partition);
      await this.client.pause();
    }
  }

  async #addPartition(partition: number): Promise<void> {
    const { producerId, producerEpoch } = this.#producer!;
    await this.#askCoordinator(
      { request: addPartitionsToTxnRequest, response: addPartitionsToTxnResponse },
      {
        versions: { min: 3, max: 3 },
        body: {
          v3AndBelowTransactionalId: this.#options.transactionalId,
          v3AndBelowProducerId: producerId,
          v3AndBelowProducerEpoch: producerEpoch,
          v3AndBelowTopics: [{ name: TOPIC, partitions: [partition] }],
        },
      },
      ({ resultsByTopicV3AndBelow }) => resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode,
    );
    this.#added.add(partition);
  }

  async #addOffsets(): Promise<void> {
    const { transactionalId } = this.#options;
    await this.#askCoordinator(
      { request: addOffsetsToTxnRequest, response: addOffsetsToTxnResponse },
      { versions: { min: 3, max: 3 }, body: { transactionalId, ...this.#producer!, groupId: transactionalId } },
      ({ errorCode }) => errorCode,
    );
  }

  async #commitOffset(transaction: Transaction): Promise<void> {
    const { protocol, transactionalId } = this.#options;
    const group = transactionalId;
    if (protocol === 1) await this.#addOffsets();
    const committedOffset = this.client.options.history.transactionOffsetCount++;
    const version = protocol === 1 ? 3 : 5;
    const { error } = await this.client.askCoordinator(
      { type: 'group', name: group },
      { request: txnOffsetCommitRequest, response: txnOffsetCommitResponse },
      {
        versions: { min: version, max: version },
        body: {
          transactionalId,
          groupId: group,
          ...this.#producer!,
          topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }],
        },
      },
      ({ topics }) => topics[0]?.partitions[0]?.errorCode,
    );
    if (error !== 'NONE') this.#ends('TxnOffsetCommit', error);
    transaction.committedOffset = committedOffset;
  }

  async #end(transaction: Transaction, committed: boolean): Promise<void> {
    const { protocol, transactionalId } = this.#options;
    transaction.outcome = committed ? 'unknown' : 'aborted';
    const version = protocol === 1 ? 4 : 5;
    const { answer } = await this.#askCoordinator(
      { request: endTxnRequest, response: endTxnResponse },
      { versions: { min: version, max: version }, body: { transactionalId, ...this.#producer!, committed } },
      ({ errorCode }) => errorCode,
    );
    if (committed) transaction.outcome = 'committed';
    if (protocol === 1) return;
    this.#producer = { producerId: answer.producerId, producerEpoch: answer.producerEpoch };
    this.#sequences.clear();
  }

  async #askCoordinator<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
    errorOf: (answer: ValueOf<Res>) => number | undefined,
  ): Promise<{ readonly answer: ValueOf<Res> }> {
    const coordinator = { type: 'transaction', name: this.#options.transactionalId } as const;
    const { error, answer } = await this.client.askCoordinator(coordinator, exchange, options, errorOf);
    if (error !== 'NONE') this.#ends(exchange.request.name, error);
    return { answer };
  }

  #ends(what: string, error: ErrorName): never {
    if (!ENDINGS.has(error)) this.client.options.history.violated(`${what} of a transaction failed with ${error}`);
    throw new Fenced(`${what}: ${error}`);
  }
}
