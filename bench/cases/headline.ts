/**
 * The headline benchmark: franz-go against Apache Kafka, kfake and Ottla, warm and cold. franz-go needs little CPU time,
 * so the results depend on the server more than they do with a JVM client. bench/README.md describes the method.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { runOrThrow } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { runGoClient, startKfake } from '../harness/go-clients.ts';
import { noteRaw } from '../harness/raw.ts';
import { isOttlaAlone, startServer } from '../harness/side-by-side.ts';
import { cpuSecondsOf, peakResidentMegabytes, untilIdle } from '../harness/watch.ts';
import type { Contender } from './floor.ts';
import {
  CONSUME,
  cpuRowName,
  MEMORY_ROW,
  type Phase,
  rateRowName,
  SINGLES,
  WORKLOADS,
  type Workload,
} from './headline-rows.ts';

interface Load {
  /** The number of records of a run with batches, and of a run with one record in each request. */
  readonly batched: number;
  readonly singles: number;
  /** How often a consume run reads the topic. One pass takes too little CPU time for the 10 ms resolution of /proc. */
  readonly passes: number;
}

const WARM_LOAD: Load = { batched: 2_000_000, singles: 100_000, passes: 3 };
const COLD_LOAD: Load = { batched: 200_000, singles: 10_000, passes: 1 };
const SMOKE_LOAD: Load = { batched: 2000, singles: 200, passes: 1 };
const SIZES = {
  smoke: { warmUpRounds: 0, rounds: 1, warm: SMOKE_LOAD, cold: null },
  quick: { warmUpRounds: 1, rounds: 1, warm: WARM_LOAD, cold: null },
  full: { warmUpRounds: 2, rounds: 3, warm: WARM_LOAD, cold: COLD_LOAD },
};
const PRODUCERS = 100;
/** Deleted topics leave the disk quickly, so that the kernel does not write them back during a later run. */
const PROPERTIES = { 'log.segment.delete.delay.ms': '200', 'log.initial.task.delay.ms': '0' };
const DELETION_WAIT_MS = 500;
/** The aims, as ratios to Apache Kafka. */
const PRODUCE_AIMS = { rate: 1.5, cpu: 0.6 };
const CONSUME_CPU_AIM = 1;
const MEMORY_AIM_MB = 200;

type Kind = 'apache' | 'kfake' | 'ottla';

interface Sample {
  readonly kind: Kind;
  readonly workload: Workload;
  readonly topic: string;
  readonly rate: number;
  /** The server's CPU time per record, in nanoseconds. */
  readonly cpu: number;
}

let topics = 0;

export async function benchHeadline({ size }: BenchOptions): Promise<BenchRow[]> {
  const { warmUpRounds, rounds, warm, cold } = SIZES[size];
  const kinds: readonly Kind[] = isOttlaAlone() ? ['ottla'] : ['apache', 'kfake', 'ottla'];
  const warmRows = await measureWarm(kinds, warm, warmUpRounds, rounds);
  return cold === null ? warmRows : [...warmRows, ...(await measureCold(kinds, cold))];
}

/** All servers stay up. Each round runs every workload against each server, one server at a time. */
async function measureWarm(
  kinds: readonly Kind[],
  load: Load,
  warmUpRounds: number,
  rounds: number,
): Promise<BenchRow[]> {
  const servers = new Map<Kind, Contender>();
  const samples: Sample[] = [];
  try {
    for (const kind of kinds) servers.set(kind, await start(kind));
    for (let round = 1; round <= warmUpRounds + rounds; round++) {
      console.error(`Round ${round} of ${warmUpRounds + rounds}`);
      for (const workload of WORKLOADS) {
        for (const [kind, server] of servers) {
          const sample = await runWorkload(kind, server, workload, load, `round ${round}`);
          if (round > warmUpRounds) samples.push(sample);
          await cleanUp(server, sample.topic);
        }
      }
    }
    const peak = peakResidentMegabytes(servers.get('ottla')!.pid);
    return [...rowsOf('warm', samples), { name: MEMORY_ROW, value: peak, unit: 'MB', target: MEMORY_AIM_MB }];
  } finally {
    for (const server of servers.values()) await server.remove();
  }
}

/** Each run is the first load of a new server. */
async function measureCold(kinds: readonly Kind[], load: Load): Promise<BenchRow[]> {
  console.error('Cold servers');
  const samples: Sample[] = [];
  for (const workload of WORKLOADS) {
    for (const kind of kinds) {
      const server = await start(kind);
      try {
        samples.push(await runWorkload(kind, server, workload, load, 'cold'));
      } finally {
        await server.remove();
        await runOrThrow('sync', []);
      }
    }
  }
  return rowsOf('cold', samples);
}

function start(kind: Kind): Promise<Contender> {
  return kind === 'kfake' ? startKfake() : startServer(kind, PROPERTIES, { isProbed: false });
}

/** Runs one workload on a new topic. */
async function runWorkload(
  kind: Kind,
  server: Contender,
  workload: Workload,
  load: Load,
  label: string,
): Promise<Sample> {
  const client = (command: string, flags: Readonly<Record<string, string | number>> = {}) =>
    runGoClient(command, { bootstrap: server.bootstrap, topic, ...flags });
  const topic = `headline-${++topics}`;
  await client('create');
  if (workload === CONSUME) await client('batches', { records: load.batched });
  await untilIdle(server.pid);
  const { result, seconds } = await cpuSecondsOf(server.pid, () => {
    if (workload === CONSUME) return client('consume', { records: load.batched, passes: load.passes });
    if (workload === SINGLES) return client('singles', { records: load.singles, producers: PRODUCERS });
    return client('batches', { records: load.batched, codec: workload === 'uncompressed' ? 'none' : workload });
  });
  noteRaw(
    `${label}, ${workload}, ${kind}: ${JSON.stringify({ ...result, serverCpuSeconds: Number(seconds.toFixed(2)) })}`,
  );
  return { kind, workload, topic, rate: result.records / result.seconds, cpu: (seconds * 1e9) / result.records };
}

/** Deletes the topic, and waits until the server and the disk are idle. */
async function cleanUp({ bootstrap, pid }: Contender, topic: string): Promise<void> {
  await runGoClient('delete', { bootstrap, topic });
  await sleep(DELETION_WAIT_MS);
  await untilIdle(pid);
  await runOrThrow('sync', []);
}

function rowsOf(phase: Phase, samples: readonly Sample[]): BenchRow[] {
  const isCompared = samples.some(({ kind }) => kind === 'apache');
  return WORKLOADS.flatMap((workload) => {
    const medians = (figure: 'rate' | 'cpu'): Pick<BenchRow, 'value' | 'apache' | 'kfake'> => {
      const of = (kind: Kind): number =>
        median(samples.filter((each) => each.kind === kind && each.workload === workload).map((each) => each[figure]));
      return { value: of('ottla'), ...(isCompared ? { apache: of('apache'), kfake: of('kfake') } : {}) };
    };
    const aims = isCompared && phase === 'warm' ? aimsOf(workload) : {};
    return [
      { name: rateRowName(phase, workload), unit: 'records/s', ...medians('rate'), ...aims.rate },
      { name: cpuRowName(phase, workload), unit: 'ns', ...medians('cpu'), ...aims.cpu },
    ];
  });
}

function aimsOf(workload: Workload): { rate?: { targetAtLeast: number }; cpu?: { target: number } } {
  if (workload === SINGLES) return {};
  if (workload === CONSUME) return { cpu: { target: CONSUME_CPU_AIM } };
  return { rate: { targetAtLeast: PRODUCE_AIMS.rate }, cpu: { target: PRODUCE_AIMS.cpu } };
}
