/** The Kafka rows for message formats v0 and v1, whose conversion can cost far more than the size of a request suggests. */
import { gzipSync } from 'node:zlib';
import { INNER_MESSAGE_SIZE_MAX } from '../../../src/releases/old-clients/message-sets/message-reader.ts';
import { REQUEST_GROWTH_MAX } from '../../../src/releases/old-clients/produce.ts';
import { errorName } from '../../../src/wire/errors.ts';
import type { CompressionType } from '../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { type Body, RawConnection, type RawRequest } from '../../../test/support/clients/raw-client.ts';
import { messageOf, oldCodecs, wrapped } from '../../../test/support/old-messages.ts';
import { until } from '../../../test/support/until.ts';
import { type BrokerSetup, type CostBroker, type CostRow, type Outcome, SERVED } from '../row.ts';
import { range, valuesOf } from './broker.ts';

const MIB = 1024 * 1024;
const SILENCE_MS = 240_000;
const setup: BrokerSetup = { args: ['--override', `message.max.bytes=${16 * MIB}`] };

type Sizes = Pick<CostRow, 'usual' | 'pastLimit' | 'limit' | 'quick'>;

interface Input extends Sizes {
  readonly partitions?: (size: number) => number;
  readonly configs?: readonly Body[];
  /** The requests that fill the topic. */
  readonly fill?: (topic: string, size: number) => readonly RawRequest[];
  readonly request: (topic: string, size: number) => RawRequest;
}

let lastTopicId = 0;

/** Each case gets a new topic. */
function row(entry: string, shape: string, { partitions, configs = [], fill, request, ...sizes }: Input): CostRow {
  let name = '';
  return {
    entry,
    shape,
    broker: setup,
    quick: [],
    ...sizes,
    // The broker reports repeated rejections only once, and these rows look for the report.
    spoilsBroker: sizes.limit !== undefined,
    async prepare({ broker }, size) {
      name = `converted-${++lastTopicId}`;
      const topics = [{ name, numPartitions: partitions?.(size) ?? 1, replicationFactor: 1, configs }];
      const creation = { api: 'CreateTopics', version: 5, body: { topics, timeoutMs: SILENCE_MS } };
      for (const each of [creation, ...(fill?.(name, size) ?? [])]) {
        const outcome = await send(broker, each);
        if (outcome.kind !== 'served') throw new Error(`${each.api} failed: ${outcome.message}`);
      }
    },
    async run({ broker }, size) {
      const outcome = await send(broker, request(name, size));
      const { limit } = sizes;
      if (outcome.kind !== 'refused' || limit === undefined) return outcome;
      // These versions have no error message, so only the broker's log names the limit.
      await until(() => limit.test(broker.output()));
      return { kind: 'refused', message: broker.output() };
    },
  };
}

async function send({ host, port }: CostBroker, request: RawRequest): Promise<Outcome> {
  const connection = await RawConnection.open({ host, port });
  const answer = await connection.send(request, SILENCE_MS).finally(() => connection.close());
  if (answer.kind !== 'answer') return { kind: 'failed', message: 'The request got no response.' };
  const error = [...valuesOf(answer.body, /^errorCode$/)].find((code) => code !== 0);
  if (error !== undefined) return { kind: 'refused', message: errorName(Number(error)) };
  const isEmpty = [...valuesOf(answer.body, /^records$/)].some(
    (records) => Buffer.isBuffer(records) && records.length === 0,
  );
  return isEmpty ? { kind: 'failed', message: 'A partition returned no messages.' } : SERVED;
}

function produce(version: number, name: string, records: Buffer, partitions = 1): RawRequest {
  const topicData = [{ name, partitionData: range(partitions).map((index) => ({ index, records })) }];
  return { api: 'Produce', version, body: { acks: -1, timeoutMs: SILENCE_MS, topicData } };
}

function fetch(version: number, topic: string, partitionMaxBytes: number, count = 1): RawRequest {
  const partitions = range(count).map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes }));
  return { api: 'Fetch', version, body: { topics: [{ topic, partitions }] } };
}

const repeated = (bytes: Buffer, count: number): Buffer => Buffer.alloc(bytes.length * count, bytes);
const zeros = (size: number): Buffer => messageOf(1, { value: Buffer.alloc(size) });

function batchOf(compressionType: CompressionType, count: number, valueSize: number): Buffer {
  const record = { key: null, value: Buffer.alloc(valueSize) };
  return buildBatch({ nowMs: Date.now(), compressionType, records: range(count).map(() => record) });
}

export const messageSetRows: readonly CostRow[] = [
  ...oldCodecs.flatMap((codec) => [
    row('Produce', `v0 empty messages, compression ${codec}`, {
      usual: 30_000,
      quick: ['usual'],
      request: (topic, size) => produce(0, topic, wrapped(0, codec, repeated(messageOf(0), size))),
    }),
    row('Fetch', `v3 empty records, compression ${codec}`, {
      usual: 30_000,
      quick: ['usual'],
      fill: (topic, size) => [produce(9, topic, batchOf(codec, size, 0))],
      request: (topic) => fetch(3, topic, 16 * MIB),
    }),
  ]),
  row('Produce', 'v2 MiB of zeros in one wrapper', {
    usual: 20,
    request: (topic, size) =>
      produce(2, topic, messageOf(1, { attributes: 1, value: repeated(gzipSync(zeros(MIB)), size) })),
  }),
  row('Fetch', 'v1 MiB of zeros in one record', {
    usual: 10,
    fill: (topic, size) => [produce(9, topic, batchOf('lz4', 1, size * MIB))],
    request: (topic) => fetch(1, topic, MIB),
  }),
  row('Fetch', 'v0 markers before the first record', {
    usual: 1000,
    fill(name, size) {
      const markers = range(size).map((producerId) => ({ producerId, topics: [{ name, partitionIndexes: [0] }] }));
      return [{ api: 'WriteTxnMarkers', version: 1, body: { markers } }, produce(2, name, zeros(1))];
    },
    request: (topic) => fetch(0, topic, 100),
  }),
  row('Fetch', 'v2 partitions with a partial message', {
    usual: 20,
    partitions: (size) => size,
    fill: (topic, size) => [produce(2, topic, zeros(10_000), size)],
    request: (topic, size) => fetch(2, topic, 100, size),
  }),
  row('Produce', 'v2 bytes of one inner message', {
    usual: 6 * MIB,
    pastLimit: INNER_MESSAGE_SIZE_MAX,
    limit: /limit for message formats v0 and v1 is \d+/,
    request: (topic, size) => produce(2, topic, wrapped(1, 'lz4', zeros(size))),
  }),
  row('Produce', 'v2 wrappers of 8 MiB for an uncompressed topic', {
    pastLimit: REQUEST_GROWTH_MAX / (8 * MIB) + 2,
    limit: /grows by more than \d+ bytes/,
    partitions: (size) => size,
    configs: [{ name: 'compression.type', value: 'uncompressed' }],
    request: (topic, size) => produce(2, topic, wrapped(1, 'lz4', zeros(8 * MIB)), size),
  }),
];
