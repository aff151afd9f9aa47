/**
 * What every bench tells of the brokers that it started, without doing anything for it: processor time, memory at its most, and how
 * late Ottla's event loop was once it served (bench/harness/probe.ts in its process).
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { temporaryFolder } from '../../test/support/processes.ts';
import type { BenchRow } from './bench.ts';
import { isProfiling } from './profile.ts';

/** Of the clock that /proc counts processor time in. */
const CLOCK_TICKS_PER_SECOND = 100;
const PROBE_TIMEOUT_MS = 5000;
const IDLE_LOOK_MS = 150;
const IDLE_LOOKS_MAX = 30;
const EVENT_LOOP_TARGET_MS = 50;

/** User and system time of the process so far. */
export function cpuSeconds(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name, the second field, may hold spaces; what follows its bracket does not.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / CLOCK_TICKS_PER_SECOND;
}

export function residentMegabytes(pid: number): number {
  return statusMegabytes(pid, 'VmRSS');
}

export function peakResidentMegabytes(pid: number): number {
  return statusMegabytes(pid, 'VmHWM');
}

/** Of `VmRSS`, now, or `VmHWM`, the most that it ever was. */
function statusMegabytes(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) / 1024;
}

interface Seen {
  readonly kind: RunningBroker['kind'];
  readonly cpuSeconds: number;
  readonly residentMegabytes: number;
  /** Null for Apache Kafka, and where nothing was measured. */
  readonly loop: LoopTimes | null;
}

/** p99.9 of the event loop, in milliseconds. */
interface LoopTimes {
  /** How late a timer was. */
  readonly delayMs: number;
  /** What the loop's thread worked from one tick of a timer to the next; the rest of a delay, the machine gave to others. */
  readonly turnMs: number;
}

/** By process. */
let seen = new Map<number, Seen>();
let probes = 0;
/** Of the processes that run, those with one. */
const probeOf = new Map<number, Probe>();

/** Of the process of a broker, or of several that are asked one after the other. */
export interface Probe {
  readonly nodeArguments: readonly string[];
  /** Since it was told to `forget`; null where the process does not answer, or has rested since. */
  take(pid: number): Promise<LoopTimes | null>;
  /** What was measured so far was the start. */
  forget(pid: number): Promise<void>;
  /** From the next `take` on it rests, or works again: a hundred wake-ups a second cost 10 to 20 ms of processor time. */
  rest(isResting: boolean): void;
}

export function newProbe(): Probe {
  const folder = temporaryFolder('bench-probe');
  const path = join(folder.path, String(++probes));
  const module = new URL(`./probe.js?${new URLSearchParams({ path })}`, import.meta.url).href;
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
      writeFileSync(`${path}.anew`, '');
      await probe.take(pid);
      rmSync(`${path}.anew`);
    },
    rest(isResting) {
      if (isResting) writeFileSync(`${path}.paused`, '');
      else rmSync(`${path}.paused`, { force: true });
    },
  };
  return probe;
}

/**
 * The processor time that a server takes for `work`, without what watching it costs. At least what can be told: Linux counts in
 * hundredths of a second, and a smoke run may take less, which nothing could be divided by.
 */
export async function cpuSecondsOf<Result>(
  pid: number,
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly seconds: number }> {
  await restProbe(pid, true);
  const before = cpuSeconds(pid);
  const result = await work();
  const seconds = Math.max(cpuSeconds(pid) - before, 1 / CLOCK_TICKS_PER_SECOND);
  await restProbe(pid, false);
  return { result, seconds };
}

/** The probe of this process, where it has one, rests from now on, or works again. */
export async function restProbe(pid: number, isResting: boolean): Promise<void> {
  const probe = probeOf.get(pid);
  probe?.rest(isResting);
  await probe?.take(pid);
}

/** Until the process takes a tenth of a core at most, or for some seconds: a virtual machine goes on compiling when its clients are gone. */
export async function untilIdle(pid: number): Promise<void> {
  for (let look = 0; look < IDLE_LOOKS_MAX; look++) {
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

/** What a process has used so far: to be called before it ends, or more than once. */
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

/** The process with this probe serves: what was measured so far was its start, and is forgotten. */
export async function noteServing(pid: number, probe: Probe | null): Promise<void> {
  if (probe === null) return;
  probeOf.set(pid, probe);
  await probe.forget(pid);
}

/** The same broker, whose processes are noted when they end. */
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
      // A process that is killed leaves no profile.
      if (isProfiling()) await broker.stop();
      await broker.remove();
    },
  };
}

/** What was seen since the last call, as rows of the bench `name`. */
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
