/** Idempotent producers that retry forever, and one producer that never retries and also writes to the short-lived topics. */
import { errorName } from '../../src/wire/errors.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../src/wire/schema/init-producer-id.ts';
import { produceRequest, produceResponse } from '../../src/wire/schema/produce.ts';
import { Client, type ClientOptions, isRetriable, PARTITION_COUNT, TOPIC } from './client.ts';
import { logOf } from './history.ts';

const RECORDS_MAX_PER_BATCH = 5;
const LARGE_VALUE_SIZE = 40_000;
const PRODUCE_TIMEOUT_MS = 1000;

/** Sends until `stopped`; resolves when the last batch is acknowledged. */
export async function runProducer(
  options: ClientOptions,
  name: string,
  stopped: () => boolean,
  largeValueSize = LARGE_VALUE_SIZE,
): Promise<void> {
  const client = new Client(options);
  const { random, history, time } = options;
  const { producerId, producerEpoch } = await newProducer(client);
  const sequences = new Map<number, number>();
  for (let count = 0; !stopped(); ) {
    await client.think(random.nextInt(200));
    const partition = random.nextInt(PARTITION_COUNT);
    // Small batches are written synchronously, and large ones asynchronously.
    const padding = random.oneIn(4) ? '.'.repeat(largeValueSize) : '';
    const length = 1 + random.nextInt(RECORDS_MAX_PER_BATCH);
    const values = Array.from({ length }, () => `${name}-${count++}${padding}`);
    const baseSequence = sequences.get(partition) ?? 0;
    sequences.set(partition, baseSequence + values.length);
    const records = buildBatch({
      producerId,
      producerEpoch,
      baseSequence,
      nowMs: time.clock.nowMs(),
      records: values.map((value) => ({ key: null, value: Buffer.from(value) })),
    });
    const appended = await produce(client, partition, records);
    if (appended === null) return;
    const { log, baseOffset } = appended;
    time.note(`${name} has ${log}@${baseOffset}`);
    for (const [index, value] of values.entries()) {
      history.acknowledged.push({ log, offset: baseOffset + index, value });
    }
  }
}

async function newProducer(client: Client): Promise<{ producerId: number; producerEpoch: number }> {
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

/** Returns null after a non-retriable error, which is a violation. */
async function produce(
  client: Client,
  partition: number,
  records: Buffer,
): Promise<{ log: string; baseOffset: number } | null> {
  for (;;) {
    const { address, topicId } = await client.leaderOf(TOPIC, partition);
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
    const error = result === undefined ? null : errorName(result.errorCode);
    if (result !== undefined && error === 'NONE') {
      return { log: logOf({ topic: TOPIC, topicId, partition }), baseOffset: result.baseOffset };
    }
    if (error !== null && !isRetriable(error)) {
      client.options.history.violated(`an idempotent producer got the non-retriable error ${error}`);
      return null;
    }
    client.forgetLeader(TOPIC, partition);
    await client.pause();
  }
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
