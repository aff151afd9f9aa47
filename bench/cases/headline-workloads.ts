/** Runs one workload of the headline benchmark against one server. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runOrThrow } from '../../test/support/processes.ts';
import {
  type Contender,
  type Measurement,
  type ReplayServer,
  runGoClient,
  startKfake,
  startReplayServer,
} from '../harness/go-clients.ts';
import { noteRaw } from '../harness/raw.ts';
import { startServer } from '../harness/side-by-side.ts';
import { startCpuClock, untilQuiet } from '../harness/thread-times.ts';
import { CACHED, CONSUME, EVICTED, isOlder, type Kind, type Sample, SINGLES, type Workload } from './headline-rows.ts';

/** The number of records of each kind of workload. */
export interface Load {
  readonly uncompressed: number;
  readonly compressed: number;
  readonly singles: number;
  readonly older: number;
  readonly smallFetches: number;
}

export type Server =
  | (Contender & { readonly kind: 'ottla' | 'apache'; readonly dataPath: string })
  | (Contender & { readonly kind: 'kfake' })
  | (ReplayServer & { readonly kind: 'replay' });

const PRODUCERS = 100;
/** Deleted topics leave the disk quickly, so that the kernel does not write them back during a later run. */
const PROPERTIES = { 'log.segment.delete.delay.ms': '100', 'log.initial.task.delay.ms': '0' };
const DELETION_POLL_MS = 20;
const DELETION_POLLS_MAX = 50;
const OLDER_TOPICS = { [CACHED]: 'older-cached', [EVICTED]: 'older-evicted' };
const SMALL_BATCHES_TOPIC = 'small-batches';

let topics = 0;

const isReading = (workload: Workload): boolean => workload === CONSUME || isOlder(workload);

export async function start(kind: Kind): Promise<Server> {
  if (kind === 'kfake') return { ...(await startKfake()), kind };
  if (kind === 'replay') return { ...(await startReplayServer(PROPERTIES)), kind };
  return startServer(kind, PROPERTIES, { isProbed: false });
}

/** Writes the topics that stay for the whole run. */
export async function writeLastingTopics(server: Server, load: Load): Promise<void> {
  if (server.kind !== 'replay') await writeSmallBatches(server, load);
  for (const workload of [CACHED, EVICTED] as const) await writeOlderData(server, workload, load);
}

/** Writes the topic that `warmFetchPath` reads. */
export async function writeSmallBatches({ bootstrap }: Server, load: Load): Promise<void> {
  const small = { bootstrap, topic: SMALL_BATCHES_TOPIC };
  await runGoClient('create', small);
  await runGoClient('singles', { ...small, records: load.smallFetches, producers: PRODUCERS });
}

/** Writes the topic that `workload` reads. */
export async function writeOlderData(server: Server, workload: keyof typeof OLDER_TOPICS, load: Load): Promise<void> {
  const older = { bootstrap: storeOf(server), topic: OLDER_TOPICS[workload] };
  await runGoClient('create', older);
  await runGoClient('batches', { ...older, records: load.older });
  // Dirty pages cannot be evicted.
  await runOrThrow('sync', []);
}

/** Sends one Fetch request per record. A round has only 800 or so, and a JVM fully optimizes a method after 5,000 calls or more. */
export async function warmFetchPath({ bootstrap }: Server, load: Load): Promise<void> {
  await runGoClient('consume', { bootstrap, topic: SMALL_BATCHES_TOPIC, records: load.smallFetches, 'fetch-bytes': 1 });
}

export async function runWorkload(server: Server, workload: Workload, load: Load, label: string): Promise<Sample> {
  const { kind, bootstrap, pid } = server;
  const topic = isOlder(workload) ? OLDER_TOPICS[workload] : `headline-${++topics}`;
  const client = (command: string, flags: Readonly<Record<string, string | number>> = {}): Promise<Measurement> =>
    runGoClient(command, { bootstrap, topic, ...flags });
  const work = (): Promise<Measurement> => {
    if (isOlder(workload)) return client('consume', { records: load.older });
    if (workload === CONSUME) return client('consume', { records: load.uncompressed });
    if (workload === SINGLES) return client('singles', { records: load.singles, producers: PRODUCERS });
    if (workload === 'uncompressed') return client('batches', { records: load.uncompressed });
    return client('batches', { records: load.compressed, codec: workload });
  };
  if (!isOlder(workload)) await client('create');
  if (workload === CONSUME) await client('batches', { bootstrap: storeOf(server), records: load.uncompressed });
  // The replay server records the responses of this pass.
  if (kind === 'replay' && isReading(workload)) await work();
  await untilQuiet(pid);
  const hasPageCache = isOlder(workload) && 'dataPath' in server;
  const cachedPercent = hasPageCache ? await preparePageCache(server.dataPath, topic, workload === CACHED) : null;
  const cpuSeconds = startCpuClock(pid);
  const measured = server.kind === 'replay' ? await withoutOrigin(server, workload, work) : await work();
  const sample = { kind, workload, ...measured, cpuSeconds: cpuSeconds(), cachedPercent };
  noteRaw(`${label}: ${JSON.stringify(sample)}`);
  if (!isOlder(workload)) await deleteTopic(server, topic);
  await untilQuiet(pid);
  return sample;
}

/** Returns the address at which a server keeps the records that it is sent. */
function storeOf(server: Server): string {
  return server.kind === 'replay' ? server.origin : server.bootstrap;
}

/** Runs `work`, and fails if timed records passed through Ottla. Each producer sends its first request before the clock starts. */
async function withoutOrigin(
  server: ReplayServer,
  workload: Workload,
  work: () => Promise<Measurement>,
): Promise<Measurement> {
  const before = server.forwarded();
  const measured = await work();
  const forwarded = server.forwarded() - before;
  const producers = workload === SINGLES ? PRODUCERS : 1;
  const expected = isReading(workload) ? 0 : producers;
  if (forwarded > expected)
    throw new Error(`${workload}: the replay server forwarded ${forwarded} requests to Ottla, instead of ${expected}.`);
  return measured;
}

/** Loads or evicts the topic's only segment, and returns the percentage of it that is then in the page cache. */
async function preparePageCache(dataPath: string, topic: string, isCached: boolean): Promise<number> {
  const segment = join(dataPath, `${topic}-0`, '00000000000000000000.log');
  await runOrThrow('dd', [`if=${segment}`, 'of=/dev/null', ...(isCached ? ['bs=1M'] : ['iflag=nocache', 'count=0'])]);
  const report = await runOrThrow('fincore', ['--bytes', '--noheadings', '--raw', '--output=RES,SIZE', segment]);
  const [resident, size] = report.split(' ');
  return Math.min(100, (100 * Number(resident)) / Number(size));
}

async function deleteTopic(server: Server, topic: string): Promise<void> {
  await runGoClient('delete', { bootstrap: server.bootstrap, topic });
  if (!('dataPath' in server)) return;
  const isOnDisk = (): boolean => readdirSync(server.dataPath).some((name) => name.startsWith(`${topic}-`));
  for (let poll = 0; poll < DELETION_POLLS_MAX && isOnDisk(); poll++) await sleep(DELETION_POLL_MS);
  await runOrThrow('sync', []);
}
