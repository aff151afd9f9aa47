/**
 * Collects the figures that every benchmark reports for its brokers: CPU time, peak memory, and Ottla's event-loop delay after startup.
 * probe.ts measures the delay inside the broker process.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { temporaryFolder } from '../../test/support/processes.ts';
import type { BenchRow } from './bench.ts';
import { isProfiling } from './profile.ts';
import { isSmokeRun } from './smoke.ts';
import { withoutTypes } from './without-types.ts';

/** The unit of the CPU times in /proc/<pid>/stat (USER_HZ). */
const CLOCK_TICKS_PER_SECOND = 100;
const PROBE_TIMEOUT_MS = 5000;
const IDLE_LOOK_MS = 150;
const IDLE_LOOKS_MAX = 30;
const EVENT_LOOP_TARGET_MS = 50;

/** Returns the user and system CPU time that the process has used so far. */
export function cpuSeconds(pid: number): number {
  return userAndSystemSeconds(pid, 11);
}

/** Returns the CPU time of this process's children that have ended, including the children that they waited for. */
export function endedChildrenCpuSeconds(): number {
  return userAndSystemSeconds(process.pid, 13);
}

function userAndSystemSeconds(pid: number, userField: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The second field is the process name in parentheses. It may contain spaces, so split only what follows it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[userField]) + Number(fields[userField + 1])) / CLOCK_TICKS_PER_SECOND;
}

export function residentMegabytes(pid: number): number {
  return statusMegabytes(pid, 'VmRSS');
}

export function peakResidentMegabytes(pid: number): number {
  return statusMegabytes(pid, 'VmHWM');
}

/** Reads the current (`VmRSS`) or the peak (`VmHWM`) resident memory. */
function statusMegabytes(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024;
}

interface Seen {
  readonly kind: RunningBroker['kind'];
  readonly cpuSeconds: number;
  readonly residentMegabytes: number;
  /** Null for Apache Kafka, and for a broker whose event loop was not measured. */
  readonly loop: LoopTimes | null;
}

/** The event-loop figures at p99.9, in milliseconds. */
interface LoopTimes {
  /** How late a timer fired. */
  readonly delayMs: number;
  /** The main thread's CPU time between two timer ticks. The rest of a delay is spent waiting for a core or the disk. */
  readonly turnMs: number;
}

/** The latest figures of each broker, by process id. */
let seen = new Map<number, Seen>();
let probes = 0;

/** Controls probe.ts in a broker process. Several processes can share a probe if they are queried one at a time. */
export interface Probe {
  readonly nodeArguments: readonly string[];
  /** Returns the figures since the last `forget`. Returns null if the process does not respond or has no samples. */
  take(pid: number): Promise<LoopTimes | null>;
  /** Discards the samples so far, which cover the broker's startup. */
  forget(pid: number): Promise<void>;
}

export function newProbe(): Probe {
  const folder = temporaryFolder('bench-probe');
  const path = join(folder.path, String(++probes));
  const module = `${withoutTypes('harness/probe.ts')}?${new URLSearchParams({ path })}`;
  const probe: Probe = {
    nodeArguments: ['--import', module],
    async take(pid) {
      rmSync(path, { force: true });
      if (!isAlive(pid)) return null;
      process.kill(pid, 'SIGUSR2');
      const deadline = performance.now() + PROBE_TIMEOUT_MS;
      while (!existsSync(path)) {
        if (!isAlive(pid) || performance.now() > deadline) return null;
        await sleep(5);
      }
      // Written by the probe.
      const taken = JSON.parse(readFileSync(path, 'utf8')) as { p999Ms: number; turnP999Ms: number; count: number };
      return taken.count === 0 ? null : { delayMs: taken.p999Ms, turnMs: taken.turnP999Ms };
    },
    async forget(pid) {
      writeFileSync(`${path}.reset`, '');
      await probe.take(pid);
      rmSync(`${path}.reset`);
    },
  };
  return probe;
}

/** Waits a few seconds at most for the process to use no more than a tenth of a core. A JVM keeps compiling after its clients have left. */
export async function untilIdle(pid: number): Promise<void> {
  for (let look = 0; look < (isSmokeRun() ? 1 : IDLE_LOOKS_MAX); look++) {
    const before = cpuSeconds(pid);
    await sleep(IDLE_LOOK_MS);
    if ((cpuSeconds(pid) - before) * 1000 <= IDLE_LOOK_MS / 10) return;
  }
}

export function isAlive(pid: number): boolean {
  // A zombie still has a folder in /proc, but no memory.
  try {
    return readFileSync(`/proc/${pid}/status`, 'utf8').includes('VmRSS');
  } catch {
    return false;
  }
}

/** Records a process's resource usage so far. Call it before the process exits. A later call replaces the figures. */
export async function noteProcess(kind: Seen['kind'], pid: number, probe: Probe | null): Promise<void> {
  if (!isAlive(pid)) return;
  const loop = (await probe?.take(pid)) ?? seen.get(pid)?.loop ?? null;
  seen.set(pid, {
    kind,
    cpuSeconds: cpuSeconds(pid),
    residentMegabytes: peakResidentMegabytes(pid),
    loop,
  });
}

/** Discards the samples from the startup of a broker that has begun to serve. */
export async function noteServing(pid: number, probe: Probe | null): Promise<void> {
  await probe?.forget(pid);
}

/** Wraps a broker so that its resource usage is recorded before each stop. */
export async function watched(broker: RunningBroker, probe: Probe | null): Promise<RunningBroker> {
  const note = (): Promise<void> => noteProcess(broker.kind, broker.pid, probe);
  const serving = (): Promise<void> => noteServing(broker.pid, probe);
  await serving();
  return {
    kind: broker.kind,
    bootstrap: broker.bootstrap,
    port: broker.port,
    controllerPort: broker.controllerPort,
    dataPath: broker.dataPath,
    places: broker.places,
    get pid() {
      return broker.pid;
    },
    output: () => broker.output(),
    async stop() {
      await note();
      await broker.stop();
    },
    async kill() {
      await note();
      await broker.kill();
    },
    async restart() {
      await broker.restart();
      await serving();
    },
    async remove() {
      await note();
      // A killed process writes no profile.
      if (isProfiling()) await broker.stop();
      await broker.remove();
    },
  };
}

/** Returns the figures recorded since the previous call, as rows of the benchmark `name`. */
export function takeWatchRows(name: string): BenchRow[] {
  const taken = [...seen.values()];
  seen = new Map();
  const of = (kind: RunningBroker['kind']): Seen[] => taken.filter((each) => each.kind === kind);
  const [ottla, apache] = [of('ottla'), of('apache')];
  if (ottla.length === 0) return [];
  const both = (figure: (all: Seen[]) => number): Pick<BenchRow, 'value' | 'apache'> => ({
    value: figure(ottla),
    ...(apache.length === 0 ? {} : { apache: figure(apache) }),
  });
  const rows: BenchRow[] = [
    {
      name: `${name}: total broker CPU time`,
      unit: 's',
      ...both((all) => sum(all.map((each) => each.cpuSeconds))),
    },
    {
      name: `${name}: peak resident memory of a broker`,
      unit: 'MB',
      ...both((all) => Math.max(...all.map((each) => each.residentMegabytes))),
    },
  ];
  const loops = ottla.map(({ loop }) => loop).filter((loop) => loop !== null);
  if (loops.length > 0) {
    const { delayMs, turnMs } = worstOf(loops);
    const target = { unit: 'ms', target: EVENT_LOOP_TARGET_MS };
    rows.push({
      name: `${name}: event-loop delay p99.9, worst broker`,
      value: delayMs,
      ...target,
    });
    rows.push({
      name: `${name}: CPU time per event-loop iteration, p99.9, worst broker`,
      value: turnMs,
      ...target,
    });
  }
  return rows;
}

function worstOf(loops: readonly LoopTimes[]): LoopTimes {
  return {
    delayMs: Math.max(...loops.map(({ delayMs }) => delayMs)),
    turnMs: Math.max(...loops.map(({ turnMs }) => turnMs)),
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
