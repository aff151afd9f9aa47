// Measures a start that must scan the whole log, because the clean-shutdown marker and the recovery points are missing. Each server gets
// its own copy of the data.
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { createTopic, fillPartition, waitForEnd } from '../harness/log-data.ts';
import { alternate, cpuSeconds, residentMegabytes, rowOf, startServer } from '../harness/side-by-side.ts';

const TOPIC = 'recovered';
const MIB = 1_048_576;
const MEGABYTES: Readonly<Record<BenchSize, number>> = { smoke: 8, quick: 512, full: 10_240 };
const START_TIMEOUT_MS = 600_000;

/** How the same total amount of data is spread over log directories and partitions. */
interface Layout {
  readonly directories: number;
  readonly partitions: number;
}

export async function benchRecovery({ size }: BenchOptions): Promise<BenchRow[]> {
  const what = `of ${MEGABYTES[size].toLocaleString('en')} MiB`;
  const alone = await startsOf({ directories: 1, partitions: 1 }, size);
  // A quick run skips the second layout to save time.
  const spread = size === 'quick' ? null : await startsOf({ directories: 2, partitions: 8 }, size);
  const rowsOfSpread =
    spread === null
      ? []
      : [
          rowOf(spread, 'unclean', { name: `recovery ${what} in eight logs, two directories`, unit: 'ms', target: 1 }),
          rowOf(spread, 'cpu', { name: `recovery ${what} in eight logs: CPU time of the start`, unit: 's' }),
        ];
  return [
    rowOf(alone, 'unclean', { name: `recovery ${what}: start until the log serves`, unit: 'ms', target: 1 }),
    rowOf(alone, 'rate', { name: `recovery ${what}: rate, including startup`, unit: 'MiB/s' }),
    rowOf(alone, 'cpu', { name: `recovery ${what}: CPU time of the start`, unit: 's' }),
    rowOf(alone, 'memory', { name: `recovery ${what}: resident memory afterwards`, unit: 'MB' }),
    rowOf(alone, 'clean', { name: 'the same start after a clean stop', unit: 'ms' }),
    ...rowsOfSpread,
  ];
}

function startsOf({ directories, partitions }: Layout, size: BenchSize) {
  const batchSize = 16_384;
  const count = Math.floor((MEGABYTES[size] * MIB) / batchSize / partitions);
  const shape = { count, batchSize, recordSize: 1024 };
  const properties: Record<string, string> =
    directories === 1 ? {} : { 'log.dirs': foldersIn('<data>', directories).join(',') };
  return alternate(1, async (kind) => {
    const broker = await startServer(kind, properties, { startTimeoutMs: START_TIMEOUT_MS });
    const folders = directories === 1 ? [broker.dataPath] : foldersIn(broker.dataPath, directories);
    try {
      await createTopic(broker, TOPIC, {}, partitions);
      await waitForEnd(broker, TOPIC);
      await broker.stop();
      const ends: number[] = [];
      for (let partition = 0; partition < partitions; partition++) {
        const folder = folders.find((each) => existsSync(join(each, `${TOPIC}-${partition}`)))!;
        ends.push(await fillPartition(folder, TOPIC, shape, partition));
      }
      const start = async (): Promise<number> => {
        const startMs = performance.now();
        await broker.restart();
        for (const [partition, endOffset] of ends.entries()) {
          const found = await waitForEnd(broker, TOPIC, partition);
          if (found !== endOffset) throw new Error(`${kind}: the log ends at ${found}, not at ${endOffset}`);
        }
        return performance.now() - startMs;
      };
      const clean = await start();
      await broker.stop();
      for (const folder of folders) {
        for (const name of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) {
          rmSync(join(folder, name), { force: true });
        }
      }
      const unclean = await start();
      return {
        unclean,
        clean,
        rate: MEGABYTES[size] / (unclean / 1000),
        cpu: cpuSeconds(broker.pid),
        memory: residentMegabytes(broker.pid),
      };
    } finally {
      await broker.remove();
    }
  });
}

function foldersIn(dataPath: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => join(dataPath, `${index}`));
}
