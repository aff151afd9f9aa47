// Counts the syncs of each server with a preloaded library. A count does not depend on the disk, and it predicts the time on a disk where
// every sync is slow. The `stop` benchmark makes each sync slow, and measures that time.
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildBatch } from '../../src/wire/records/records.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../test/support/processes.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { toolchain } from '../harness/java-clients.ts';
import { createTopic, request, waitForEnd } from '../harness/log-data.ts';
import { alternate, isOttlaAlone, rowOf, type ServerKind, startServer } from '../harness/side-by-side.ts';

type Library = typeof import('../../src/index.ts');

/** Otherwise an idle controller syncs a no-op record twice a second, and the counts depend on the time. */
const QUIET = { 'metadata.max.idle.interval.ms': '0' };
const PROPERTIES = { apache: QUIET, ottla: { ...QUIET, 'ottla.http.enable': 'true', 'ottla.reset.enable': 'true' } };

const FIGURES = [
  ['create', 'create a topic and write one record to each partition'],
  ['firstStop', 'stop after that'],
  ['idleRun', 'start and stop without a write'],
  ['laterRun', 'start, write one more record to each, and stop'],
  ['recovery', 'start after kill -9, with new partitions'],
  ['recoveredStop', 'stop after that, without a write'],
  ['laterRecovery', 'start after kill -9, with partitions that were synced before'],
] as const;

const STOP_FIGURES = [
  ['busyStopMs', 'stop right after the writes', 'ms'],
  ['busyStop', 'syncs of that stop', 'syncs'],
  ['quietStopMs', 'stop after a quiet minute', 'ms'],
  ['quietStop', 'syncs of the quiet stop', 'syncs'],
  ['quietMinute', 'syncs during that minute', 'syncs'],
  ['syncingProduceMs', 'slowest produce to another topic during syncs in that minute', 'ms'],
  ['otherProduceMs', 'slowest produce in the rest of that minute', 'ms'],
] as const;
const SLOW_SYNC_MS = 10;
const PRODUCE_PAUSE_MS = 50;

/** Runs the steps in order, and returns the number of syncs that happened meanwhile. */
type During = (...steps: (() => Promise<unknown>)[]) => Promise<number>;

/** Every server that `use` starts has the counting library. */
async function withSyncCounter<Result>(
  variables: NodeJS.ProcessEnv,
  use: (during: During) => Promise<Result>,
): Promise<Result> {
  const folder = temporaryFolder('syncs');
  const environment = process.env;
  try {
    const library = join(folder.path, 'sync-counter.so');
    const countFile = join(folder.path, 'count');
    await runOrThrow('cc', ['-shared', '-fPIC', '-o', library, join(repositoryPath, 'bench/harness/sync-counter.c')]);
    writeFileSync(countFile, '');
    if (!isOttlaAlone()) await toolchain();
    // The servers inherit these variables. With io_uring, libuv would sync without calling the C library.
    process.env = {
      ...environment,
      ...variables,
      LD_PRELOAD: library,
      SYNC_COUNT_FILE: countFile,
      UV_USE_IO_URING: '0',
    };
    return await use(async (...steps) => {
      const before = statSync(countFile).size;
      for (const step of steps) await step();
      return statSync(countFile).size - before;
    });
  } finally {
    process.env = environment;
    folder.remove();
  }
}

export async function benchSyncs({ size }: BenchOptions): Promise<BenchRow[]> {
  const partitions = size === 'smoke' ? 4 : 120;
  const samples = await withSyncCounter({}, (during) => alternate(1, (kind) => countSyncs(kind, partitions, during)));
  const nameOf = (what: string) => `${partitions} partitions: ${what}`;
  return [
    ...FIGURES.map(([figure, what]) => rowOf(samples, figure, { name: nameOf(what), unit: 'syncs' })),
    rowOf({ ...samples, apache: [] }, 'reset', { name: nameOf('reset'), unit: 'syncs' }),
  ];
}

export async function benchStop({ size }: BenchOptions): Promise<BenchRow[]> {
  const shape = size === 'smoke' ? { partitions: 4, quietMs: 200 } : { partitions: 120, quietMs: 60_000 };
  const samples = await withSyncCounter({ SYNC_DELAY_MS: `${SLOW_SYNC_MS}` }, (during) =>
    alternate(1, (kind) => timeStops(kind, shape, during)),
  );
  return STOP_FIGURES.map(([figure, what, unit]) =>
    rowOf(samples, figure, { name: `${shape.partitions} partitions: ${what}`, unit }),
  );
}

async function timeStops(
  kind: ServerKind,
  { partitions, quietMs }: { partitions: number; quietMs: number },
  during: During,
) {
  const timed = async (step: () => Promise<unknown>) => {
    const startMs = performance.now();
    const syncs = await during(step);
    return { syncs, ms: performance.now() - startMs };
  };
  const stopAfter = async (wait: (broker: RunningBroker) => Promise<void>) => {
    const broker = await startServer(kind, QUIET, { isProbed: false });
    try {
      await createTopic(broker, 'other', {});
      await createTopic(broker, 'synced', {}, partitions);
      await waitForEnd(broker, 'other', 0);
      for (let partition = 0; partition < partitions; partition++) await waitForEnd(broker, 'synced', partition);
      await writeToEach(broker, 1, { topic: 'other' });
      await writeToEach(broker, partitions, { isIdempotent: true });
      await wait(broker);
      return await timed(() => broker.stop());
    } finally {
      await broker.remove();
    }
  };
  const minute = { quietMinute: 0, syncingProduceMs: 0, otherProduceMs: 0 };
  const produceElsewhere = async (broker: RunningBroker): Promise<void> => {
    for (const endMs = performance.now() + quietMs; performance.now() < endMs; ) {
      const syncsBefore = await during(() => sleep(PRODUCE_PAUSE_MS));
      const { syncs, ms } = await timed(() => writeToEach(broker, 1, { topic: 'other' }));
      const figure = syncsBefore + syncs > 0 ? 'syncingProduceMs' : 'otherProduceMs';
      minute[figure] = Math.max(minute[figure], ms);
      minute.quietMinute += syncsBefore + syncs;
    }
  };
  const busy = await stopAfter(async () => {});
  if (busy.syncs === 0) throw new Error(`the preloaded library counted no sync of ${kind}`);
  const quiet = await stopAfter(produceElsewhere);
  return { ...minute, busyStop: busy.syncs, busyStopMs: busy.ms, quietStop: quiet.syncs, quietStopMs: quiet.ms };
}

async function countSyncs(kind: ServerKind, partitions: number, during: During) {
  const startNew = () => startServer(kind, PROPERTIES[kind], { isProbed: false });
  let broker = await startNew();
  const stop = () => broker.stop();
  const write = () => writeToEach(broker, partitions);
  const untilLed = async () => {
    for (let partition = 0; partition < partitions; partition++) await waitForEnd(broker, 'synced', partition);
  };
  const create = () => createTopic(broker, 'synced', {}, partitions).then(untilLed);
  const start = () => broker.restart().then(untilLed);
  const kill = () => broker.kill();
  try {
    const clean = {
      create: await during(create, write),
      firstStop: await during(stop),
      idleRun: await during(start, stop),
      laterRun: await during(start, write, stop),
    };
    if (clean.firstStop === 0) throw new Error(`the preloaded library counted no sync of ${kind}`);
    await during(start, write, kill);
    const laterRecovery = await during(start);
    await broker.remove();
    broker = await startNew();
    await during(create, write, kill);
    const crashed = { laterRecovery, recovery: await during(start), recoveredStop: await during(stop) };
    if (kind === 'apache') return { ...clean, ...crashed, reset: 0 };
    // A reset does not wait for its syncs, so the count ends when no more arrive.
    const untilQuiet = async () => {
      for (let second = 0; second < 60; second++) if ((await during(() => sleep(1000))) === 0) return;
      throw new Error('the broker keeps syncing');
    };
    await during(start, write, untilQuiet);
    return { ...clean, ...crashed, reset: await during(() => reset(broker), untilQuiet) };
  } finally {
    await broker.remove();
  }
}

async function writeToEach(
  broker: RunningBroker,
  partitions: number,
  { topic: name = 'synced', isIdempotent = false } = {},
): Promise<void> {
  const producer = isIdempotent ? { producerId: 1, producerEpoch: 0, baseSequence: 0 } : {};
  const records = buildBatch({
    nowMs: Date.now(),
    ...producer,
    records: [{ key: null, value: Buffer.from('record') }],
  });
  const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }));
  const topicData = [{ name, partitionData }];
  const body = await request(broker, 'Produce', 9, { acks: -1, timeoutMs: 60_000, topicData });
  const [topic] = body['responses'] as { partitionResponses: { errorCode: number }[] }[]; // as the schema says
  const failed = topic!.partitionResponses.find(({ errorCode }) => errorCode !== 0);
  if (failed !== undefined) throw new Error(`Produce: error ${failed.errorCode}`);
}

async function reset({ bootstrap }: RunningBroker): Promise<void> {
  const { connect } = (await import(new URL('../../bundle/index.js', import.meta.url).href)) as Library;
  await (await connect(bootstrap)).reset();
}
