/**
 * franz-go reads one segment file from Ottla and from the bare Node program. Both serve the same file, so they share
 * its pages in the page cache. Each figure is the median of alternating passes.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { runGoClient } from '../harness/go-clients.ts';
import { noteRaw } from '../harness/raw.ts';
import { startServer } from '../harness/side-by-side.ts';
import { type Contender, startFloor } from './floor.ts';

/** 1,430,000 records take 300 MB. */
const SIZES = {
  smoke: { records: 2000, pairs: 1 },
  quick: { records: 1_430_000, pairs: 1 },
  full: { records: 1_430_000, pairs: 3 },
};
const TOPIC = 'reads';
const CPU_AIM = 1.1;

interface Pass {
  readonly seconds: number;
  readonly cpuMs: number;
  readonly diskMegabytes: number;
}

export async function benchReads({ size }: BenchOptions): Promise<BenchRow[]> {
  const { records, pairs } = SIZES[size];
  const ottla = await startServer('ottla', { 'log.segment.delete.delay.ms': '0' }, { isProbed: false });
  try {
    const { bootstrap } = ottla;
    await runGoClient('create', { bootstrap, topic: TOPIC });
    await runGoClient('batches', { bootstrap, topic: TOPIC, records });
    const file = join(ottla.dataPath, `${TOPIC}-0`, `${'0'.repeat(20)}.log`);
    // The kernel evicts only pages that it has written back.
    await runOrThrow('sync', [file]);
    const evict = (): Promise<string> => runOrThrow('dd', [`if=${file}`, 'iflag=nocache', 'count=0']);
    const floor = await startFloor(file);
    const compare = async (state: string, prepare?: () => Promise<unknown>): Promise<BenchRow[]> => {
      const passes: Record<'ottla' | 'floor', Pass[]> = { ottla: [], floor: [] };
      for (let pair = 0; pair < pairs; pair++) {
        for (const kind of ['ottla', 'floor'] as const) {
          await prepare?.();
          const pass = await readOnce({ ottla, floor }[kind], records);
          noteRaw(`${state}, ${kind}: ${JSON.stringify(pass)}`);
          passes[kind].push(pass);
        }
      }
      return rowsOf(state, statSync(file).size / 1e6, passes);
    };
    try {
      const rows = [...(await compare('first reads')), ...(await compare('cached'))];
      await produceHeavily(bootstrap, records);
      rows.push(...(await compare('after producing')));
      rows.push(...(await compare('evicted', evict)));
      rows.push(...(await compare('cached again')));
      return rows;
    } finally {
      await floor.remove();
    }
  } finally {
    await ottla.remove();
  }
}

async function produceHeavily(bootstrap: string, records: number): Promise<void> {
  const target = { bootstrap, topic: 'other' };
  await runGoClient('create', target);
  for (const codec of ['none', 'lz4', 'zstd']) await runGoClient('batches', { ...target, records, codec });
  await runGoClient('singles', { ...target, records: records / 100, producers: 10 });
  await runGoClient('delete', target);
}

async function readOnce({ bootstrap, pid }: Contender, records: number): Promise<Pass> {
  const before = usageOf(pid);
  const { seconds } = await runGoClient('consume', { bootstrap, topic: TOPIC, records });
  const after = usageOf(pid);
  return { seconds, cpuMs: after.cpuMs - before.cpuMs, diskMegabytes: after.diskMegabytes - before.diskMegabytes };
}

/** Takes the CPU time from the scheduler, because the 10 ms ticks of /proc/<pid>/stat are too coarse for one pass. */
function usageOf(pid: number): Omit<Pass, 'seconds'> {
  let cpuMs = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`))
    cpuMs += Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10) / 1e6;
  const diskBytes = Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
  return { cpuMs, diskMegabytes: diskBytes / 1e6 };
}

function rowsOf(state: string, megabytes: number, passes: Record<'ottla' | 'floor', readonly Pass[]>): BenchRow[] {
  const own = (figure: keyof Pass): number => median(passes.ottla.map((pass) => pass[figure]));
  const ratio = (figure: keyof Pass): number =>
    median(passes.ottla.map((pass, index) => pass[figure] / passes.floor[index]![figure]));
  return [
    { name: `${state}: rate`, value: megabytes / own('seconds'), unit: 'MB/s' },
    { name: `${state}: rate ÷ the bare Node program`, value: 1 / ratio('seconds'), unit: '×' },
    { name: `${state}: CPU time`, value: own('cpuMs'), unit: 'ms' },
    { name: `${state}: CPU time ÷ the bare Node program`, value: ratio('cpuMs'), unit: '×', target: CPU_AIM },
    { name: `${state}: read from the disk`, value: own('diskMegabytes'), unit: 'MB' },
  ];
}
