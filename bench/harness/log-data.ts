// Test data for the benchmarks: record batches, and whole partitions written into the directory of a stopped broker.
import { NodeFileSystem } from '../../src/io/node-file-system.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { type Body, RawConnection } from '../../test/support/clients/raw-client.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { defaultLogConfig, openLogDirectory } from '../../test/support/disks/logs.ts';
import { isAlive } from './watch.ts';

export interface BatchShape {
  readonly count: number;
  readonly batchSize: number;
  /** The size of each record's value, in bytes. */
  readonly recordSize: number;
}

const RECORD_OVERHEAD = 10;

/** Builds the batch at position `index`, of about `batchSize` bytes. */
function batchAt({ batchSize, recordSize }: BatchShape, index: number): Buffer {
  const length = Math.max(1, Math.floor(batchSize / (recordSize + RECORD_OVERHEAD)));
  const records = Array.from({ length }, (_, record) => ({
    key: null,
    value: Buffer.alloc(recordSize, `${index * length + record} of ${batchSize}, `),
  }));
  return buildBatch({ nowMs: Date.now(), records });
}

export async function request(
  { port }: Pick<RunningBroker, 'port'>,
  api: string,
  version: number,
  body: Body,
): Promise<Body> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  try {
    const answer = await connection.send({ api, version, body }, 60_000);
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  } finally {
    connection.close();
  }
}

export async function createTopic(
  broker: RunningBroker,
  name: string,
  configs: Readonly<{ [name: string]: string }>,
  numPartitions = 1,
): Promise<void> {
  const answer = await request(broker, 'CreateTopics', 7, {
    topics: [
      {
        name,
        numPartitions,
        replicationFactor: 1,
        assignments: [],
        configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
      },
    ],
    timeoutMs: 60_000,
  });
  const [topic] = answer['topics'] as { errorCode: number }[]; // as the schema says
  if (topic?.errorCode !== 0) throw new Error(`CreateTopics: error ${topic?.errorCode}`);
}

/** Waits until the partition's leader serves ListOffsets, and returns the end offset. Rejects if the broker has exited. */
export async function waitForEnd(broker: RunningBroker, topic: string, partition = 0): Promise<number> {
  for (;;) {
    if (!isAlive(broker.pid)) throw new Error(`${broker.kind} has exited:\n${broker.output()}`);
    const answer = await request(broker, 'ListOffsets', 7, {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp: -1 }] }],
    }).catch(() => null);
    // As the schema says.
    const topics = answer?.['topics'] as { partitions: { errorCode: number; offset: number }[] }[] | undefined;
    const answered = topics?.[0]?.partitions[0];
    if (answered?.errorCode === 0) return answered.offset;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Fills a partition of a stopped broker, and leaves the directory as after a clean shutdown. Returns the log end offset. */
export async function fillPartition(
  dataPath: string,
  topic: string,
  shape: BatchShape,
  partition: number,
): Promise<number> {
  const directory = openLogDirectory(new NodeFileSystem(), { path: dataPath });
  await directory.loadLogs(() => defaultLogConfig);
  const log = directory.log(topic, partition);
  if (log === undefined) throw new Error(`${dataPath} has no log for ${topic}-${partition}`);
  for (let index = 0; index < shape.count; index++) {
    const result = log.appendAsLeader(batchAt(shape, index), { leaderEpoch: 0, origin: 'client' });
    if (result.kind !== 'appended')
      throw new Error(result.kind === 'failed' ? `${result.error}: ${result.message}` : result.kind);
    if (index % 16 === 0) await result.written;
  }
  const endOffset = log.logEndOffset;
  await directory.close({ brokerEpoch: directory.cleanShutdownBrokerEpoch ?? -1 });
  return endOffset;
}
