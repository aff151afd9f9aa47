// Measures a broker's start time, and its memory and CPU time while it is idle.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, type BenchSize, median } from '../harness/bench.ts';
import { profileArguments } from '../harness/profile.ts';
import {
  alternate,
  ROUNDS,
  residentMegabytes,
  rowOf,
  type Samples,
  type ServerKind,
  startServer,
  together,
} from '../harness/side-by-side.ts';
import { untilIdle } from '../harness/watch.ts';

/** The wait for startup activity to end. V8 collects the startup's garbage after 8 s, and the JVM keeps compiling. */
const SETTLE_MS: Readonly<Record<BenchSize, number>> = { smoke: 0, quick: 12_000, full: 12_000 };
const IDLE_MS: Readonly<Record<BenchSize, number>> = { smoke: 1000, quick: 10_000, full: 60_000 };
const EMBEDDED_PROCESSES: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 11, full: 11 };

/** Returns the median duration of the first and of a later Broker.start() in a process, in milliseconds. */
async function embeddedStarts(size: BenchSize): Promise<{ first: number; later: number }> {
  const program = fileURLToPath(new URL('./embedded.js', import.meta.url));
  const samples: number[][] = [];
  for (let round = 0; round < EMBEDDED_PROCESSES[size]; round++) {
    const printed = await runOrThrow(process.execPath, [...profileArguments(), program]);
    samples.push(printed.trim().split(' ').map(Number));
  }
  return { first: median(samples.map(([first]) => first!)), later: median(samples.map(([, later]) => later!)) };
}

/**
 * Returns each thread's CPU time in milliseconds. The figure for the process is too coarse, because an idle broker uses only about four of
 * its 10 ms ticks.
 */
function threadTimes(pid: number): Map<string, number> {
  const times = new Map<string, number>();
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      // "run_ns wait_ns count"
      const ran = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1').split(' ')[0];
      times.set(thread, Number(ran) / 1e6);
    } catch {
      // The thread has exited since the directory was listed.
    }
  }
  return times;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** The servers start one after the other, and are then measured while both are idle. */
async function idleRound(size: BenchSize): Promise<Samples<'start' | 'cpu' | 'memory'>> {
  const brokers = new Map<ServerKind, RunningBroker>();
  try {
    const starts = await alternate(1, async (kind) => {
      // The probe is off, because its timer would add to the idle CPU time.
      const broker = await startServer(kind, {}, { isProbed: false });
      brokers.set(kind, broker);
      await broker.stop();
      const startMs = performance.now();
      await broker.restart();
      const start = performance.now() - startMs;
      await untilIdle(broker.pid);
      return { start };
    });
    await sleep(SETTLE_MS[size]);
    const sinceMs = performance.now();
    const before = new Map([...brokers.values()].flatMap(({ pid }) => [...threadTimes(pid)]));
    await sleep(IDLE_MS[size]);
    return await alternate(1, async (kind) => {
      const { pid } = brokers.get(kind)!;
      let ranMs = 0;
      for (const [thread, nowMs] of threadTimes(pid)) ranMs += nowMs - (before.get(thread) ?? 0);
      const cpu = (ranMs * 1000) / (performance.now() - sinceMs);
      return { ...starts[kind][0]!, cpu, memory: residentMegabytes(pid) };
    });
  } finally {
    for (const broker of brokers.values()) await broker.remove();
  }
}

export async function benchIdle({ size }: BenchOptions): Promise<BenchRow[]> {
  const rounds = [];
  for (let round = 0; round < ROUNDS[size]; round++) rounds.push(await idleRound(size));
  const samples = together(rounds);
  const { first, later } = await embeddedStarts(size);
  const memory = rowOf(samples, 'memory', { name: 'resident memory, idle', unit: 'MB' });
  return [
    rowOf(samples, 'start', { name: 'start of the process to serving', unit: 'ms', target: 0.1 }),
    rowOf(samples, 'cpu', { name: 'CPU time, idle', unit: 'ms/s', target: 0.2 }),
    memory,
    { name: 'resident memory, idle: absolute target', value: memory.value, unit: 'MB', target: 80 },
    { name: 'embedded: the first Broker.start() of a process to serving', value: first, unit: 'ms', target: 50 },
    { name: 'embedded: a later Broker.start()', value: later, unit: 'ms' },
  ];
}
