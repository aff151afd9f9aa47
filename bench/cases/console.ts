// Times the calls of the web console through HTTP, against one broker process with its logs on disk.
//
// - A time runs from the request to the parsed response. A figure is the median of all rounds after the first, which is
//   reported separately. Every response is checked outside the timed part.
// - The large topic has 12 partitions and 100-byte records in uncompressed batches of 16 KiB. It has just been written,
//   so it is in the page cache.
// - The live view polls every 250 ms while a producer writes at a fixed rate. The achieved rate is reported.
// - The Kafka client writes one record every 5 ms. A latency counts from the time at which the request was due, so a
//   stall delays all requests that fall into it. Periods with and without a search alternate, and their samples are
//   pooled. The search is for a text that no record has, and starts again when it ends.
import { setTimeout as sleep } from 'node:timers/promises';
import type { RecordPage, RecordTail, TopicStatistics } from '../../src/toolkit/public/browse.ts';
import { RawConnection } from '../../test/support/clients/raw-client.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import {
  clientLatencies,
  during,
  http,
  p99,
  plainRecords,
  produce,
  sleepUntil,
  timedRounds,
} from '../harness/console-clients.ts';
import { createTopic, request } from '../harness/log-data.ts';
import { noteRaw } from '../harness/raw.ts';
import { startServer } from '../harness/side-by-side.ts';

const LOADS = {
  smoke: { records: 50_000, topics: 20, rounds: 3, liveMs: 1000, periodMs: 300, periods: 1 },
  quick: { records: 5_000_000, topics: 1000, rounds: 11, liveMs: 4000, periodMs: 2000, periods: 2 },
  full: { records: 5_000_000, topics: 1000, rounds: 21, liveMs: 10_000, periodMs: 3000, periods: 4 },
} as const;
type Load = (typeof LOADS)[keyof typeof LOADS];

const PARTITIONS = 12;
const BATCH_RECORDS = 140;
const PAGE_RECORDS = 50;
const LIVE_RATE = 50_000;
const LIVE_POLL_MS = 250;
const TARGETS_MS = { page: 200, topics: 500 } as const;

export async function benchConsole({ size }: BenchOptions): Promise<BenchRow[]> {
  const load = LOADS[size];
  const broker = await startServer('ottla', { 'ottla.http.enable': 'true' });
  try {
    const connection = await RawConnection.open({ host: '127.0.0.1', port: broker.port });
    try {
      await createTopic(broker, 'large', {}, PARTITIONS);
      await createTopic(broker, 'client', {});
      // This call returns when the partitions have leaders.
      for (const topic of ['large', 'client']) await http(broker, `/topics/${topic}`);
      for (let count = 0; count < load.records; ) count += await produceBatches(connection);
      return [
        ...(await benchPage(broker, load)),
        ...(await benchSearch(broker, connection, load)),
        ...(await benchLive(broker, connection, load)),
        ...(await benchTopics(broker, load)),
      ];
    } finally {
      connection.close();
    }
  } finally {
    await broker.remove();
  }
}

function benchPage(broker: RunningBroker, { records, rounds }: Load): Promise<BenchRow[]> {
  return timedRounds(
    { name: `newest page of ${records.toLocaleString('en-US')} records`, target: TARGETS_MS.page, rounds },
    () => http<RecordPage>(broker, '/topics/large/browse', { limit: PAGE_RECORDS }),
    (page) => page.records.length === PAGE_RECORDS && page.scanned + page.remaining >= records,
  );
}

async function benchTopics(broker: RunningBroker, { topics: count, rounds }: Load): Promise<BenchRow[]> {
  const names = Array.from({ length: count - 2 }, (_, index) => `topic-${index}`);
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  await request(broker, 'CreateTopics', 7, { topics, timeoutMs: 60_000 });
  for (const name of names) await http(broker, `/topics/${name}`);
  return timedRounds(
    { name: `topic list with ${count.toLocaleString('en-US')} topics`, target: TARGETS_MS.topics, rounds },
    () => http<TopicStatistics[]>(broker, '/topic-statistics'),
    (list) => list.length === count && list.every(({ bytes, endOffsetSum }) => bytes !== null && endOffsetSum !== null),
  );
}

async function benchLive(broker: RunningBroker, connection: RawConnection, { liveMs }: Load): Promise<BenchRow[]> {
  let { position } = await http<RecordPage>(broker, '/topics/large/browse', {});
  const timesMs: number[] = [];
  let [produced, counted, elapsedMs] = [0, 0, 0];
  const produce = async (): Promise<void> => {
    const startMs = performance.now();
    while (produced < (LIVE_RATE * liveMs) / 1000) {
      produced += await produceBatches(connection);
      await sleepUntil(startMs + (1000 * produced) / LIVE_RATE);
    }
    elapsedMs = performance.now() - startMs;
  };
  const poll = async (): Promise<void> => {
    for (let isLast = false; !isLast; ) {
      await sleep(LIVE_POLL_MS);
      isLast = elapsedMs > 0;
      const startMs = performance.now();
      const tail = await http<RecordTail>(broker, '/topics/large/tail', { position, limit: PAGE_RECORDS });
      timesMs.push(performance.now() - startMs);
      counted += tail.records.length + tail.skipped;
      position = tail.position;
    }
  };
  await Promise.all([produce(), poll()]);
  if (counted !== produced) throw new Error(`The live polls counted ${counted} of ${produced} records.`);
  noteRaw(`live polls: ${timesMs.map((ms) => ms.toFixed(1)).join(' ')} ms`);
  return [
    { name: 'live: rate of the producer', value: (1000 * produced) / elapsedMs, unit: 'records/s' },
    { name: 'live: median poll', value: median(timesMs), unit: 'ms' },
    { name: 'live: slowest poll', value: Math.max(...timesMs), unit: 'ms' },
  ];
}

async function benchSearch(broker: RunningBroker, connection: RawConnection, load: Load): Promise<BenchRow[]> {
  const [alone, searching]: [number[], number[]] = [[], []];
  let [scanned, searchMs] = [0, 0];
  let cursor: string | undefined;
  const search = async (): Promise<void> => {
    const startMs = performance.now();
    while (performance.now() - startMs < load.periodMs) {
      const page = await http<RecordPage>(broker, '/topics/large/browse', { search: 'No such text', cursor });
      if (page.records.length > 0) throw new Error('The search found a text that no record has.');
      scanned += page.scanned;
      cursor = page.cursor ?? undefined;
    }
    searchMs += performance.now() - startMs;
  };
  // This period warms up the client, and is not reported.
  await clientLatencies(connection, during(load.periodMs / 3));
  for (let period = 0; period < load.periods; period++) {
    alone.push(...(await clientLatencies(connection, during(load.periodMs))));
    const [latencies] = await Promise.all([clientLatencies(connection, during(load.periodMs)), search()]);
    searching.push(...latencies);
  }
  noteRaw(`Kafka client: ${alone.length} samples each, slowest ${Math.max(...alone)} and ${Math.max(...searching)} ms`);
  return [
    { name: 'Kafka client: p99 latency without a search', value: p99(alone), unit: 'ms' },
    { name: 'Kafka client: p99 latency during a search', value: p99(searching), unit: 'ms' },
    { name: 'search: records scanned', value: (1000 * scanned) / searchMs, unit: 'records/s' },
  ];
}

/** Writes one batch to each partition of the large topic, and returns the number of records. */
async function produceBatches(connection: RawConnection): Promise<number> {
  await produce(connection, 'large', PARTITIONS, plainRecords(BATCH_RECORDS));
  return PARTITIONS * BATCH_RECORDS;
}
