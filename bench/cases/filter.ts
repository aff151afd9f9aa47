// Compares filters with reading and parsing the same records. bench/README.md describes the method.
import { systemClock, systemRandom, systemTimer } from '../../src/base/system.ts';
import { loadClientProperties } from '../../src/cli/client/client-properties.ts';
import { SocketBrokers } from '../../src/cli/client/socket-brokers.ts';
import { createTopic } from '../../src/toolkit/client/admin/topics.ts';
import type { ClientSession } from '../../src/toolkit/client/client-session.ts';
import { ClusterClient } from '../../src/toolkit/client/cluster-client.ts';
import { TopicsReader } from '../../src/toolkit/client/consumer/topics-reader.ts';
import { RecordMatcher } from '../../src/toolkit/client/filter/record-matcher.ts';
import type { EncodedRecord } from '../../src/toolkit/client/records/encoded-record.ts';
import { Producer } from '../../src/toolkit/client/records/producer.ts';
import type { RecordPage } from '../../src/toolkit/public/browse.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { http } from '../harness/console-clients.ts';
import { noteRaw } from '../harness/raw.ts';
import { startServer } from '../harness/side-by-side.ts';

const LOADS = {
  smoke: { records: 2000, rounds: 1 },
  quick: { records: 200_000, rounds: 3 },
  full: { records: 1_000_000, rounds: 5 },
} as const;
const TOPIC = 'orders';
const RECORDS_PER_WRITE = 1000;
const TARGET_RATIO = 3;

/** Only the first record matches these. Nearly all records pass the first half of the comparison, so both halves run. */
const COMPARISON = 'value.total > 10 && headers.source == "test"';
const FILTERS = {
  'a field and a header': COMPARISON,
  'a loop': 'value.items.exists(item, item.sku == "SKU-0")',
  'a pattern': 'value.email.matches("^customer0+@")',
  'a field that is missing': 'value.coupon == "FIRST"',
};

/** Resolves with the number of matches. */
type Search = () => Promise<number>;

export async function benchFilter({ size }: BenchOptions): Promise<BenchRow[]> {
  const { records, rounds } = LOADS[size];
  const broker = await startServer('ottla', { 'ottla.http.enable': 'true' }, { isProbed: false });
  const ended = new AbortController();
  const bootstrap = [{ host: '127.0.0.1', port: broker.port }];
  const properties = await loadClientProperties({ bootstrap, propertiesFile: null, security: {} }, {});
  const brokers = new SocketBrokers({
    bootstrap,
    properties,
    clientId: 'bench',
    onFatal: (error) => ended.abort(error),
  });
  try {
    const waits = { clock: systemClock, timer: systemTimer, signal: ended.signal };
    const session = { ...waits, random: systemRandom, client: new ClusterClient({ ...waits, brokers }) };
    await fill(session, records);
    const searches = Object.entries(FILTERS).map(([name, filter]): [string, Search] => [
      name,
      () => consume(session, filter),
    ]);
    searches.push(['a field and a header, in the console', () => browse(broker, COMPARISON)]);
    return await compare(() => parseAll(session), searches, rounds);
  } finally {
    brokers.close();
    await broker.remove();
  }
}

async function compare(baseline: Search, searches: readonly [string, Search][], rounds: number): Promise<BenchRow[]> {
  const times: number[][] = [];
  while (times.length <= rounds) {
    const round = [await millisecondsOf(baseline)];
    for (const [, search] of searches) round.push(await millisecondsOf(search));
    noteRaw(`baseline and filters: ${round.map((ms) => ms.toFixed(0)).join(' ')} ms`);
    times.push(round);
  }
  const warm = times.slice(1);
  return [
    { name: 'reading and parsing', value: median(warm.map((round) => round[0]!)), unit: 'ms' },
    ...searches.map(([name], index) => {
      return {
        name,
        value: median(warm.map((round) => round[index + 1]! / round[0]!)),
        unit: '×',
        target: TARGET_RATIO,
      };
    }),
  ];
}

async function millisecondsOf(search: Search): Promise<number> {
  const startMs = performance.now();
  const count = await search();
  if (count !== 1) throw new Error(`A search found ${count} records instead of one.`);
  return performance.now() - startMs;
}

async function fill(session: ClientSession, count: number): Promise<void> {
  await createTopic(session, { name: TOPIC, partitions: 10 });
  const producer = new Producer(session);
  for (let first = 0; first < count; first += RECORDS_PER_WRITE) {
    await producer.send({
      topic: TOPIC,
      records: Array.from({ length: RECORDS_PER_WRITE }, (_, index) => orderAt(first + index)),
    });
  }
}

function orderAt(id: number): EncodedRecord {
  const order = {
    id,
    customer: `Customer ${id}`,
    email: `customer${id}@example.com`,
    status: 'paid',
    total: ((id + 20) % 1000) + 0.95,
    items: [1, 2].map((quantity) => ({ sku: `SKU-${quantity * id}`, quantity })),
    ...(id === 0 ? { coupon: 'FIRST' } : {}),
  };
  const headers = [['source', Buffer.from(id === 0 ? 'test' : 'shop')]] as const;
  return { key: Buffer.from(`order-${id}`), value: Buffer.from(JSON.stringify(order)), headers };
}

async function parseAll(session: ClientSession): Promise<number> {
  let count = 0;
  const reader = await TopicsReader.open(session, [{ topic: TOPIC }], {});
  while (!reader.isDone) {
    const { records } = await reader.poll();
    for (const { value } of records) if (JSON.parse(value!.toString()).id === 0) count++;
  }
  return count;
}

async function consume(session: ClientSession, filter: string): Promise<number> {
  const matcher = new RecordMatcher(session, { filter });
  let count = 0;
  const reader = await TopicsReader.open(session, [{ topic: TOPIC }], {});
  while (!reader.isDone) {
    const { records } = await reader.poll();
    count += (await matcher.select(records)).length;
  }
  return count;
}

async function browse(broker: RunningBroker, filter: string): Promise<number> {
  let count = 0;
  let cursor: string | undefined;
  do {
    const page = await http<RecordPage>(broker, `/topics/${TOPIC}/browse`, { filter, decode: true, cursor });
    count += page.records.length;
    cursor = page.cursor ?? undefined;
  } while (cursor !== undefined);
  return count;
}
