// Tests the built recovery threads. A broker with two log directories is killed, then recovers with working threads, with threads that die,
// and with another kill during recovery. The result must be the same each time.
import { createHash } from 'node:crypto';
import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { baseOffset } from '../../src/wire/records/record-batch.ts';
import { batches, buildBatch } from '../../src/wire/records/records.ts';
import { type Body, RawConnection } from '../support/clients/raw-client.ts';
import { type RunningBroker, startOttla } from '../support/clusters/brokers.ts';
import { temporaryFolder } from '../support/processes.ts';

const WAIT_MS = 60_000;
const TOPIC = 't';
/** Each directory gets two logs, which together exceed the 16 MiB that justify a thread. */
const PARTITIONS = 4;
const BATCHES = 13;
const BATCH_BYTES = 700_000;
const DIRECTORIES = ['one', 'two'];

const folder = temporaryFolder('recovery-threads');
let broker: RunningBroker | null = null;

afterEach(async () => {
  await broker?.remove();
  folder.remove();
});

/** A script that each broker thread preloads. It injects failures into the recovery threads. */
const DEATHS = `
const threads = require('node:worker_threads');
const { isMainThread, Worker } = threads;
// The broker's threads do not inherit preloaded scripts.
threads.Worker = class extends Worker {
  constructor(file, options) {
    super(file, options.eval ? options : { ...options, execArgv: ['--require', __filename] });
  }
};
const fs = require('node:fs');
const [deed, after] = (process.env.THREAD_DEATH ?? '').split(' ');
if (!isMainThread && deed) {
  let left = Number(after);
  const readSync = fs.readSync;
  fs.readSync = (...args) => {
    if (deed === 'kill' && left-- === 0) process.kill(process.pid, 'SIGKILL');
    if (deed === 'exit' && left-- === 0) process.exit(1);
    return readSync(...args);
  };
  const openSync = fs.openSync;
  fs.openSync = (path, ...args) => {
    if (deed === 'break' && String(path).includes(after)) {
      throw Object.assign(new Error('EIO: i/o error, open'), { code: 'EIO', syscall: 'open' });
    }
    return openSync(path, ...args);
  };
  require('node:module').syncBuiltinESMExports();
}
`;

async function ask(api: string, version: number, body: Body): Promise<Body> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: broker!.port });
  try {
    const answer = await connection.send({ api, version, body }, WAIT_MS);
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  } finally {
    connection.close();
  }
}

async function fill(): Promise<void> {
  const configs = [{ name: 'segment.bytes', value: '4194304' }];
  const topic = { name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1, assignments: [], configs };
  await ask('CreateTopics', 6, { topics: [topic], timeoutMs: WAIT_MS });
  for (let count = 0; count < BATCHES; count++) {
    const partitionData = Array.from({ length: PARTITIONS }, (_, index) => ({
      index,
      records: buildBatch({
        nowMs: Date.now(),
        records: Array.from({ length: 7 }, (_, key) => ({
          key: Buffer.from(`${count}-${key}`),
          value: Buffer.alloc(BATCH_BYTES / 7, count),
        })),
        ...{ producerId: 1000 + index, producerEpoch: 0, baseSequence: count * 7 },
      }),
    }));
    const topicData = [{ name: TOPIC, partitionData }];
    const answer = JSON.stringify(await ask('Produce', 9, { acks: -1, timeoutMs: WAIT_MS, topicData }));
    expect(answer.split('"errorCode":0')).toHaveLength(PARTITIONS + 1);
  }
}

/** Returns the base offsets of a partition's batches. */
async function offsetsOf(index: number): Promise<number[]> {
  const offsets: number[] = [];
  for (let fetchOffset = 0; ; fetchOffset = offsets.at(-1)! + 7) {
    const partition = { partition: index, fetchOffset, partitionMaxBytes: 2_097_152, currentLeaderEpoch: -1 };
    const answer = await ask('Fetch', 12, {
      ...{ maxWaitMs: 0, minBytes: 0, sessionId: 0, sessionEpoch: -1 },
      topics: [{ topic: TOPIC, partitions: [partition] }],
    });
    // The cast follows the response schema.
    const [response] = answer['responses'] as { partitions: { records: Buffer | null; errorCode: number }[] }[];
    const { records, errorCode } = response!.partitions[0]!;
    expect(errorCode).toBe(0);
    if (records === null || records.length === 0) return offsets;
    for (const { position } of batches(records)) offsets.push(baseOffset(records, position));
  }
}

/** Returns the producer state, and the hashes of each log's files after a clean stop. */
async function accountThenStop(): Promise<{ producers: Body; files: Map<string, string> }> {
  const partitionIndexes = Array.from({ length: PARTITIONS }, (_, index) => index);
  const producers = await ask('DescribeProducers', 0, { topics: [{ name: TOPIC, partitionIndexes }] });
  await broker!.stop();
  const files = new Map<string, string>();
  for (const name of logFolders()) {
    for (const file of readdirSync(name)) {
      files.set(
        join(name, file),
        createHash('sha256')
          .update(readFileSync(join(name, file)))
          .digest('hex'),
      );
    }
  }
  return { producers, files };
}

function logFolders(): string[] {
  return DIRECTORIES.flatMap((directory) =>
    readdirSync(join(folder.path, 'data', directory))
      .filter((name) => name.startsWith(`${TOPIC}-`))
      .map((name) => join(folder.path, 'data', directory, name)),
  );
}

function lines(message: string): string[] {
  return broker!
    .output()
    .split('\n')
    .filter((line) => line.includes(message));
}

test('logs in two directories recover identically after a kill, even if recovery threads die', {
  timeout: 6 * WAIT_MS,
}, async () => {
  const [data, crashed] = ['data', 'crashed'].map((name) => join(folder.path, name)) as [string, string];
  mkdirSync(data);
  const preload = join(folder.path, 'deaths.cjs');
  writeFileSync(preload, DEATHS);
  const environment = { THREAD_DEATH: '' };
  broker = await startOttla({
    properties: {
      'log.dirs': DIRECTORIES.map((name) => join(data, name)).join(','),
      'metadata.log.dir': join(data, 'one'),
    },
    nodeArguments: ['--require', preload],
    environment,
  });
  await fill();
  await broker.kill();
  expect(logFolders()).toHaveLength(PARTITIONS);
  // Append a partial batch, and remove the recovery points so that nothing counts as synced.
  const [torn] = logFolders();
  const last = readdirSync(torn!).findLast((name) => name.endsWith('.log'))!;
  appendFileSync(join(torn!, last), readFileSync(join(torn!, last)).subarray(0, 1000));
  for (const name of DIRECTORIES) rmSync(join(data, name, 'recovery-point-offset-checkpoint'), { force: true });
  cpSync(data, crashed, { recursive: true, filter: (path) => !path.endsWith('.sock') });

  const startOver = async (death: string): Promise<void> => {
    rmSync(data, { recursive: true });
    cpSync(crashed, data, { recursive: true });
    environment.THREAD_DEATH = death;
    await broker!.restart();
  };

  await startOver('');
  expect(lines('recovered logs in worker threads')).toHaveLength(DIRECTORIES.length);
  expect(lines('truncated the log at the first corrupt or missing batch')).toHaveLength(1);
  for (let index = 0; index < PARTITIONS; index++) {
    expect(await offsetsOf(index)).toEqual(Array.from({ length: BATCHES }, (_, count) => count * 7));
  }
  const wanted = await accountThenStop();
  expect(JSON.stringify(wanted.producers).split(`"lastSequence":${BATCHES * 7 - 1}`)).toHaveLength(PARTITIONS + 1);

  // Each thread exits in the middle of its log, which is then recovered without a thread.
  await startOver('exit 6');
  expect(lines('a recovery thread failed')).toHaveLength(DIRECTORIES.length);
  expect(await accountThenStop()).toEqual(wanted);

  await expect(startOver('kill 6')).rejects.toThrow();
  environment.THREAD_DEATH = '';
  await broker.restart();
  expect(await accountThenStop()).toEqual(wanted);

  await startOver('break /two/');
  expect(lines('the log directory failed and is offline').map((line) => line.includes(join(data, 'two')))).toEqual([
    true,
  ]);
  await broker.stop();
});
