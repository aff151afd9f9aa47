// Times the schema registry of one broker process. bench/README.md describes the method.
import { idPrefix } from '../../src/toolkit/client/schemas/schema-ids.ts';
import { parseExactJson } from '../../src/toolkit/json/exact-json.ts';
import type { RecordPage } from '../../src/toolkit/public/browse.ts';
import { parseSchema } from '../../src/toolkit/schema-formats/parse-schema.ts';
import { RawConnection } from '../../test/support/clients/raw-client.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { freePort } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { clientLatencies, during, http, p99, produce, timedRounds } from '../harness/console-clients.ts';
import { HttpConnection } from '../harness/http-connection.ts';
import { createTopic } from '../harness/log-data.ts';
import { noteRaw } from '../harness/raw.ts';
import { startServer } from '../harness/side-by-side.ts';

const LOADS = {
  smoke: { subjects: 5, lookups: 50, pairs: 1, starts: 1, records: 2000, searches: 2, idleMs: 100 },
  quick: { subjects: 1000, lookups: 2000, pairs: 5, starts: 3, records: 100_000, searches: 4, idleMs: 1000 },
  full: { subjects: 1000, lookups: 5000, pairs: 11, starts: 7, records: 100_000, searches: 12, idleMs: 3000 },
} as const;
type Load = (typeof LOADS)[keyof typeof LOADS];

const VERSIONS = 10;
const WARM_UP_PAIRS = 2;
/** This step is coprime to the number of schemas, so the lookups reach every id. */
const ID_STEP = 7919;
const PARTITIONS = 10;
const BATCH_RECORDS = 100;
const RARE_STATUS = 'REFUNDED';
const TARGETS = { lookupRatio: 2, startMs: 1000, searchMs: 2000, latencyMs: 50 } as const;

export async function benchSchemas({ size }: BenchOptions): Promise<BenchRow[]> {
  const load = LOADS[size];
  const port = await freePort();
  const properties = {
    'ottla.http.enable': 'true',
    'ottla.schema.registry.enable': 'true',
    'ottla.schema.registry.port': String(port),
  };
  const broker = await startServer('ottla', properties, { isProbed: false });
  try {
    const lookupRows = await withRegistry(port, async (registry) => {
      await registerSchemas(registry, load);
      return benchLookups(registry, load);
    });
    const startRows = await benchStarts(broker, load);
    await withKafka(broker, (connection) => produceOrders(broker, connection, load));
    // The first search finds nothing compiled and no schema loaded.
    await broker.stop();
    await broker.restart();
    const searchRows = await withKafka(broker, (connection) => benchSearch(broker, connection, load));
    return [...lookupRows, ...startRows, ...searchRows];
  } finally {
    await broker.remove();
  }
}

/** Each version adds one field to the previous one. */
function orderSchema(subject: number, version: number): string {
  const item = { type: 'record', name: 'Item', fields: [field('sku', 'string'), field('quantity', 'int')] };
  const fields = [
    field('id', 'long'),
    field('placedAt', { type: 'long', logicalType: 'timestamp-millis' }),
    field('customer', 'string'),
    field('email', ['null', 'string']),
    field('status', { type: 'enum', name: 'Status', symbols: ['OPEN', 'PAID', RARE_STATUS] }),
    field('total', { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 }),
    field('weight', 'double'),
    field('isGift', 'boolean'),
    field('items', { type: 'array', items: item }),
    field('labels', { type: 'map', values: 'string' }),
    ...Array.from({ length: version - 1 }, (_, i) => ({ ...field(`note${i}`, ['null', 'string']), default: null })),
  ];
  return JSON.stringify({ type: 'record', name: 'Order', namespace: `shop${subject}`, fields });
}

function field(name: string, type: unknown): object {
  return { name, type };
}

async function registerSchemas(registry: HttpConnection, { subjects }: Load): Promise<void> {
  for (let id = 1; id <= subjects * VERSIONS; id++) {
    const subject = Math.floor((id - 1) / VERSIONS);
    const body = JSON.stringify({ schema: orderSchema(subject, id - subject * VERSIONS) });
    const response = await registry.call('POST', `/subjects/orders-${subject}-value/versions`, body);
    if (JSON.parse(response).id !== id) throw new Error(`Schema ${id} was registered as ${response}`);
  }
}

async function lookUp(registry: HttpConnection, id: number): Promise<void> {
  const body = await registry.call('GET', `/schemas/ids/${id}`);
  if (!body.includes(`shop${Math.floor((id - 1) / VERSIONS)}\\"`)) throw new Error(`Schema ${id} is wrong: ${body}`);
}

async function benchLookups(registry: HttpConnection, { subjects, lookups, pairs }: Load): Promise<BenchRow[]> {
  let position = 0;
  const lookUpNext = (): Promise<void> => lookUp(registry, 1 + ((position++ * ID_STEP) % (subjects * VERSIONS)));
  const callEmpty = async (): Promise<void> => {
    if ((await registry.call('GET', '/')) !== '{}') throw new Error('The empty route has a body.');
  };
  const microsecondsOf = async (call: () => Promise<void>): Promise<number> => {
    const startMs = performance.now();
    for (let i = 0; i < lookups; i++) await call();
    return (1000 * (performance.now() - startMs)) / lookups;
  };
  const all: { empty: number; lookup: number }[] = [];
  while (all.length < WARM_UP_PAIRS + pairs) {
    all.push({ empty: await microsecondsOf(callEmpty), lookup: await microsecondsOf(lookUpNext) });
  }
  noteRaw(
    `empty route/lookup: ${all.map(({ empty, lookup }) => `${empty.toFixed(0)}/${lookup.toFixed(0)}`).join(' ')} µs`,
  );
  const warm = all.slice(WARM_UP_PAIRS);
  const ratio = median(warm.map(({ empty, lookup }) => lookup / empty));
  return [
    { name: 'empty route', value: median(warm.map(({ empty }) => empty)), unit: 'µs' },
    { name: 'lookup by id', value: median(warm.map(({ lookup }) => lookup)), unit: 'µs' },
    { name: 'lookup by id, relative to the empty route', value: ratio, unit: '×', target: TARGETS.lookupRatio },
  ];
}

async function benchStarts(broker: RunningBroker, { subjects, starts }: Load): Promise<BenchRow[]> {
  const [servingMs, lookupMs]: [number[], number[]] = [[], []];
  const count = subjects * VERSIONS;
  while (lookupMs.length < starts) {
    await broker.stop();
    const startMs = performance.now();
    await broker.restart();
    servingMs.push(performance.now() - startMs);
    await withRegistry(broker.port, (registry) => lookUp(registry, count));
    lookupMs.push(performance.now() - startMs);
  }
  const name = `start with ${count.toLocaleString('en-US')} schemas`;
  noteRaw(`${name}: ${lookupMs.map((ms) => ms.toFixed(0)).join(' ')} ms`);
  return [
    { name: `${name}: until the broker serves`, value: median(servingMs), unit: 'ms' },
    { name: `${name}: until a lookup succeeds`, value: median(lookupMs), unit: 'ms', target: TARGETS.startMs },
  ];
}

/** The records use schema 1. Every partition gets the same ones, of which the first has the rare status. */
async function produceOrders(broker: RunningBroker, connection: RawConnection, { records }: Load): Promise<void> {
  await createTopic(broker, 'orders', {}, PARTITIONS);
  await createTopic(broker, 'client', {});
  await untilLeaders(broker);
  const schema = parseSchema('AVRO', { text: orderSchema(0, 1), references: [] });
  const recordAt = (index: number): { key: Buffer; value: Buffer } => {
    const order = {
      id: 1_000_000 + index,
      placedAt: 1_700_000_000_000 + 1000 * index,
      customer: `Customer ${index}`,
      email: index % 4 === 0 ? null : `customer${index}@example.com`,
      status: index === 0 ? RARE_STATUS : 'PAID',
      total: `${index % 1000}.95`,
      weight: index / 7,
      isGift: index % 9 === 0,
      items: [1, 2].map((quantity) => ({ sku: `SKU-${(quantity * index) % 5000}`, quantity })),
      labels: { channel: 'web' },
    };
    const { payload } = schema.encode(parseExactJson(JSON.stringify(order), { depthMax: 3 }));
    return { key: Buffer.from(String(order.id)), value: Buffer.concat([idPrefix(1), payload]) };
  };
  for (let first = 0; first < records / PARTITIONS; first += BATCH_RECORDS) {
    await produce(
      connection,
      'orders',
      PARTITIONS,
      Array.from({ length: BATCH_RECORDS }, (_, i) => recordAt(first + i)),
    );
  }
}

async function benchSearch(broker: RunningBroker, connection: RawConnection, load: Load): Promise<BenchRow[]> {
  await untilLeaders(broker);
  const search = async (): Promise<{ found: number; scanned: number }> => {
    const total = { found: 0, scanned: 0 };
    let cursor: string | undefined;
    do {
      const page = await http<RecordPage>(broker, '/topics/orders/browse', {
        search: RARE_STATUS,
        decode: true,
        cursor,
      });
      total.found += page.records.length;
      total.scanned += page.scanned;
      cursor = page.cursor ?? undefined;
    } while (cursor !== undefined);
    return total;
  };
  // This period warms up the client, and is not reported.
  await clientLatencies(connection, during(load.idleMs / 3));
  const alone = await clientLatencies(connection, during(load.idleMs));
  const name = `search of ${load.records.toLocaleString('en-US')} Avro records`;
  let endMs = Number.POSITIVE_INFINITY;
  const [searching, rows] = await Promise.all([
    clientLatencies(connection, (dueMs) => dueMs < endMs),
    timedRounds(
      { name, target: TARGETS.searchMs, rounds: load.searches },
      search,
      ({ found, scanned }) => found === PARTITIONS && scanned === load.records,
    ).finally(() => {
      endMs = performance.now();
    }),
  ]);
  return [
    ...rows,
    { name: 'Kafka client: p99 latency without a search', value: p99(alone), unit: 'ms' },
    {
      name: 'Kafka client: p99 latency during the searches',
      value: p99(searching),
      unit: 'ms',
      target: TARGETS.latencyMs,
    },
    { name: 'Kafka client: highest latency during the searches', value: Math.max(...searching), unit: 'ms' },
  ];
}

/** This call of the control API returns when a topic's partitions have leaders. */
async function untilLeaders(broker: RunningBroker): Promise<void> {
  for (const topic of ['orders', 'client']) await http(broker, `/topics/${topic}`);
}

async function withRegistry<Result>(port: number, use: (registry: HttpConnection) => Promise<Result>): Promise<Result> {
  const registry = await HttpConnection.open(port);
  return use(registry).finally(() => registry.close());
}

async function withKafka<Result>(
  { port }: RunningBroker,
  use: (connection: RawConnection) => Promise<Result>,
): Promise<Result> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  return use(connection).finally(() => connection.close());
}
