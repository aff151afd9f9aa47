/** Idempotent producers that retry forever, and one producer that never retries and also writes to the short-lived topics. */
import { type ErrorName, errorName } from '../../src/wire/errors.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../src/wire/schema/init-producer-id.ts';
import { produceRequest, produceResponse } from '../../src/wire/schema/produce.ts';
import {
  type Address,
  Client,
  type ClientOptions,
  isRetriable,
  type Leader,
  PARTITION_COUNT,
  TOPIC,
} from './client.ts';
import { logOf } from './history.ts';

const RECORDS_MAX_PER_BATCH = 5;
const BATCHES_IN_FLIGHT = 5;
const LARGE_VALUE_SIZE = 40_000;
const PRODUCE_TIMEOUT_MS = 1000;

interface Batch {
  readonly partition: number;
  readonly values: readonly string[];
  readonly records: Buffer;
}

/** The error is null if no response arrived. */
interface Outcome {
  readonly error: ErrorName | null;
  readonly baseOffset: number;
}

/** Sends until `stopped`; resolves when the last batch is acknowledged. */
export async function runProducer(
  options: ClientOptions,
  name: string,
  stopped: () => boolean,
  largeValueSize = LARGE_VALUE_SIZE,
): Promise<void> {
  const client = new Client(options);
  const { random } = options;
  const nextBatch = await newProducer(client, name);
  while (!stopped()) {
    await client.think(random.nextInt(200));
    // Small batches are written synchronously, and large ones asynchronously.
    const batch = nextBatch(random.nextInt(PARTITION_COUNT), random.oneIn(4) ? largeValueSize : 0);
    for (;;) {
      const leader = await client.leaderOf(TOPIC, batch.partition);
      if (await settle(client, leader, batch, await send(client, leader, batch))) break;
    }
  }
}

/**
 * Keeps five batches in flight for one partition, and resends all that are unacknowledged after a failure. The current leader has every
 * acknowledged batch, so it has no reason to call the oldest of the others out of order. Real producers would duplicate records or fail.
 *
 * `leads` reports whether the committed metadata names the broker at that address as the partition's leader.
 */
export async function runPipeliningProducer(
  options: ClientOptions,
  stopped: () => boolean,
  leads: (address: Address, partition: number) => boolean,
): Promise<void> {
  const client = new Client(options, BATCHES_IN_FLIGHT);
  const { random, history } = options;
  const nextBatch = await newProducer(client, 'pipelined');
  const partition = random.nextInt(PARTITION_COUNT);
  const unacknowledged: Batch[] = [];
  // The first batch travels alone, because a log accepts any sequence from an unknown producer.
  let countMax = 1;

  while (!stopped() || unacknowledged.length > 0) {
    await client.think(random.nextInt(400));
    while (!stopped() && unacknowledged.length < countMax) unacknowledged.push(nextBatch(partition, 0));

    const leader = await client.leaderOf(TOPIC, partition);
    const isCurrent = leads(leader.address, partition);
    const sent: Promise<Outcome>[] = [];
    for (const batch of unacknowledged) {
      sent.push(send(client, leader, batch));
      await client.think(random.nextInt(5));
    }

    for (const outcome of await Promise.all(sent)) {
      const oldest = unacknowledged[0]!;
      if (outcome.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && isCurrent) {
        history.violated(`the current leader calls the oldest batch in flight out of order: ${oldest.values}`);
      }
      if (!(await settle(client, leader, oldest, outcome))) break;
      unacknowledged.shift();
      countMax = BATCHES_IN_FLIGHT;
    }
  }
}

/** Gets a producer ID, and returns the function that builds the producer's next batch for a partition. */
async function newProducer(client: Client, name: string): Promise<(partition: number, paddingSize: number) => Batch> {
  const { random, time } = client.options;
  const { producerId, producerEpoch } = await initProducerId(client);
  const sequences = new Map<number, number>();
  let count = 0;
  return (partition, paddingSize) => {
    const length = 1 + random.nextInt(RECORDS_MAX_PER_BATCH);
    const values = Array.from({ length }, () => `${name}-${count++}${'.'.repeat(paddingSize)}`);
    const baseSequence = sequences.get(partition) ?? 0;
    sequences.set(partition, baseSequence + length);
    const records = buildBatch({
      producerId,
      producerEpoch,
      baseSequence,
      nowMs: time.clock.nowMs(),
      records: values.map((value) => ({ key: null, value: Buffer.from(value) })),
    });
    return { partition, values, records };
  };
}

async function initProducerId(client: Client): Promise<{ producerId: number; producerEpoch: number }> {
  for (;;) {
    const answer = await client.ask(
      client.anyBroker(),
      { request: initProducerIdRequest, response: initProducerIdResponse },
      { versions: { min: 3, max: 4 }, body: { transactionalId: null, transactionTimeoutMs: 60_000 } },
    );
    if (answer !== null && errorName(answer.errorCode) === 'NONE') return answer;
    await client.pause();
  }
}

async function send(client: Client, { address }: Leader, { partition, records }: Batch): Promise<Outcome> {
  const answer = await client.ask(
    address,
    { request: produceRequest, response: produceResponse },
    {
      versions: { min: 9, max: 12 },
      body: {
        acks: -1,
        timeoutMs: PRODUCE_TIMEOUT_MS,
        topicData: [{ name: TOPIC, partitionData: [{ index: partition, records }] }],
      },
    },
  );
  const result = answer?.responses[0]?.partitionResponses[0];
  return { error: result === undefined ? null : errorName(result.errorCode), baseOffset: result?.baseOffset ?? -1 };
}

/** Records an acknowledgement and returns true, or prepares the retry. A non-retriable error is a violation. */
async function settle(
  client: Client,
  { topicId }: Leader,
  { partition, values }: Batch,
  { error, baseOffset }: Outcome,
): Promise<boolean> {
  const { history, time, host } = client.options;
  if (error === 'NONE') {
    const log = logOf({ topic: TOPIC, topicId, partition });
    time.note(`${host} has ${log}@${baseOffset}`);
    for (const [index, value] of values.entries())
      history.acknowledged.push({ log, offset: baseOffset + index, value });
    return true;
  }

  if (error !== null && !isRetriable(error))
    history.violated(`an idempotent producer got the non-retriable error ${error}`);
  client.forgetLeader(TOPIC, partition);
  await client.pause();
  return false;
}

/**
 * Sends each record once, by topic id, to any existing topic. A record acknowledged with acks=all must last as long as its topic. acks=1
 * creates records that only the leader has, even while it is the only in-sync replica.
 */
export async function runWanderingProducer(
  options: ClientOptions,
  stopped: () => boolean,
  { name: producer, thinkMsMax } = { name: 'w', thinkMsMax: 400 },
): Promise<void> {
  const client = new Client(options);
  const { random, history, time } = options;
  for (let count = 0; !stopped(); count++) {
    await client.think(random.nextInt(thinkMsMax));
    const answer = await client.metadata(null);
    const topics = answer?.topics.filter(({ isInternal }) => !isInternal) ?? [];
    if (answer === null || topics.length === 0) continue;
    const { name, topicId, partitions } = random.pick(topics);
    const { leaderId, partitionIndex: partition } = random.pick(partitions);
    const leader = answer.brokers.find(({ nodeId }) => nodeId === leaderId);
    if (name === null || leader === undefined) continue;
    const value = `${producer}-${count}`;
    const acks = random.oneIn(2) ? -1 : 1;
    const records = buildBatch({ nowMs: time.clock.nowMs(), records: [{ key: null, value: Buffer.from(value) }] });
    const produced = await client.ask(
      leader,
      { request: produceRequest, response: produceResponse },
      {
        versions: { min: 13, max: 13 },
        body: {
          acks,
          timeoutMs: PRODUCE_TIMEOUT_MS,
          topicData: [{ topicId, partitionData: [{ index: partition, records }] }],
        },
      },
    );
    const result = produced?.responses[0]?.partitionResponses[0];
    if (result === undefined || errorName(result.errorCode) !== 'NONE' || acks === 1) continue;
    history.acknowledged.push({ log: logOf({ topic: name, topicId, partition }), offset: result.baseOffset, value });
  }
}
