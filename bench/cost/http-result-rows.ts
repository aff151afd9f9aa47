/** The rows of the cost table for HTTP calls whose cost comes from what the broker holds, and for slow clients. */
import type { IncomingMessage } from 'node:http';
import { RECORDS_MAX } from '../../src/toolkit/client/records/encoded-record.ts';
import type { OperationName } from '../../src/toolkit/public/operations.ts';
import { type HttpCall, items, open, outcomeOf, send, succeed, worstOf } from './http-calls.ts';
import type { BrokerSetup, CostBroker, CostRow, Outcome } from './row.ts';

const broker: BrokerSetup = { args: ['--override', 'message.max.bytes=40000000'] };
const RESULT_LIMIT = /more than \d+ (records|headers|MiB)/;
const MEMORY_LIMIT = /\d+ MiB of records and responses/;

/** The topics that have already been filled on each broker. */
const filledTopics = new WeakMap<CostBroker, Set<string>>();

/** Sends the bodies to a topic, unless an earlier case has. */
async function fill(target: CostBroker, topic: string, bodies: () => readonly string[]): Promise<void> {
  const topics = filledTopics.get(target) ?? new Set();
  filledTopics.set(target, topics);
  if (topics.has(topic)) return;
  topics.add(topic);
  for (const body of bodies()) await succeed(target, 'produce', { fields: { topic }, body });
}

const oneValue = (value: string): string[] => [JSON.stringify([{ value }])];
const FROM_START = Buffer.from('["",[null,null]]').toString('base64url');
const READS: readonly (readonly [OperationName, HttpCall])[] = [
  ['records', {}],
  ['exportRecords', { body: { limit: 500 } }],
  ['browseRecords', { body: { limit: 500 } }],
  ['tailRecords', { body: { limit: 500, position: FROM_START, search: 'é' } }],
  ['readRecord', { query: 'partition=0&offset=0' }],
];

interface Content {
  readonly shape: string;
  readonly usual: number;
  /** The size at which `records` refuses the topic. */
  readonly pastLimit?: number;
  readonly bodies: (size: number) => readonly string[];
}

const CONTENTS: readonly Content[] = [
  {
    shape: 'many small records',
    usual: RECORDS_MAX / 10,
    pastLimit: RECORDS_MAX + 1,
    bodies: (size) => [size - 1, 1].map((count) => `[${items(count, () => '{"key":"k","value":{"a":1}}')}]`),
  },
  {
    shape: 'records with many empty headers',
    usual: 2,
    pastLimit: 21,
    bodies: (size) => new Array(size).fill(`[{"value":1,"headers":{${items(50_000, () => '"":""')}}}]`),
  },
  { shape: 'a value of control characters', usual: 1_000_000, bodies: (size) => oneValue('\x7f'.repeat(size)) },
  {
    shape: 'a deeply nested value',
    usual: 1_000_000,
    bodies: (size) => oneValue(`${'['.repeat(size)}${']'.repeat(size)}`),
  },
  { shape: 'a wide value', usual: 500_000, bodies: (size) => oneValue(`[${'{},'.repeat(size)}{}]`) },
];

const readRows = CONTENTS.flatMap(({ shape, usual, pastLimit, bodies }, index) =>
  READS.map(
    ([entry, call]): CostRow => ({
      entry,
      shape: `a topic with ${shape}`,
      broker,
      usual,
      ...(entry === 'records' && pastLimit !== undefined ? { pastLimit } : {}),
      limit: RESULT_LIMIT,
      quick: entry === 'records' ? ['usual'] : [],
      prepare: ({ broker }, size) => fill(broker, `content-${index}-${size}`, () => bodies(size)),
      run: ({ broker }, size) => send(broker, entry, { ...call, fields: { topic: `content-${index}-${size}` } }),
    }),
  ),
);

/** Starts all calls without reading their responses, and then reads only one, which is a failure if there is any. */
async function downloadSlowly(count: number, start: () => Promise<IncomingMessage>): Promise<Outcome> {
  const responses = await Promise.all(Array.from({ length: count }, start));
  try {
    return await outcomeOf(responses.toSorted((a, b) => b.statusCode! - a.statusCode!)[0]!);
  } finally {
    for (const response of responses) response.destroy();
  }
}

const concurrentReadRows = CONTENTS.slice(0, 2).flatMap(({ shape, usual, bodies }, index) =>
  READS.slice(0, 3).map(([entry, call]): CostRow => {
    const topic = `content-${index}-${10 * usual}`;
    return {
      entry,
      shape: `concurrent reads of a topic with ${shape}`,
      broker,
      usual: 6,
      limit: MEMORY_LIMIT,
      quick: entry === 'exportRecords' && index === 1 ? ['tenfold'] : [],
      prepare: ({ broker }) => fill(broker, topic, () => bodies(10 * usual)),
      run: ({ broker }, size) => downloadSlowly(size, () => open(broker, entry, { ...call, fields: { topic } })),
    };
  }),
);

const largeRecords = (megabytes: number): string[] =>
  new Array(megabytes / 15).fill(oneValue('v'.repeat(15_000_000))[0]);
const snapshotBroker: BrokerSetup = {
  args: broker.args,
  async fill(started) {
    await fill(started, 'orders', () => largeRecords(60));
    await succeed(started, 'snapshot');
  },
};

const slowRows: CostRow[] = [
  {
    entry: 'exportSnapshot',
    shape: 'slow downloads of 60 MB',
    broker: snapshotBroker,
    usual: 2,
    quick: ['tenfold'],
    async run({ broker }, size) {
      const [fields] = JSON.parse(await succeed(broker, 'listSnapshots')) as [{ id: string }];
      return downloadSlowly(size, () => open(broker, 'exportSnapshot', { fields }));
    },
  },
  ...(
    [
      ['records', 9, {}],
      ['readRecord', 27, { query: 'partition=0&offset=0' }],
      ['exportRecords', 36, {}],
    ] as const
  ).map(
    ([entry, pastLimit, call]): CostRow => ({
      entry,
      shape: 'slow downloads',
      broker: snapshotBroker,
      pastLimit,
      limit: MEMORY_LIMIT,
      quick: entry === 'readRecord' ? ['pastLimit'] : [],
      run: ({ broker }, size) => downloadSlowly(size, () => open(broker, entry, call)),
    }),
  ),
];

/** The routes that report on all topics, groups, faults or events. */
const LISTS: readonly OperationName[] = [
  'listTopics',
  'listPartitions',
  'topicStatistics',
  'describeTopic',
  'listGroups',
  'groupOverviews',
  'describeGroup',
  'listTransactions',
  'listFaults',
  'events',
  'browseRecords',
  'records',
  'snapshot',
];

const listsBroker: BrokerSetup = {
  args: ['--topic', 'orders:2000'],
  async fill(started) {
    const body = { topic: 'orders', partition: 0, to: 'latest' };
    for (let index = 0; index < 200; index++) {
      await succeed(started, 'seekGroup', { fields: { group: String(index).padEnd(30_000, 'g') }, body });
    }
  },
};

const wideRow: CostRow = {
  entry: 'listPartitions',
  shape: 'all lists, of a topic with many partitions and of many groups',
  broker: { args: [] },
  spoilsBroker: true,
  usual: 200,
  quick: [],
  async prepare({ broker }, size) {
    await succeed(broker, 'createTopic', { body: { name: 'orders', partitions: size } });
    const seek = (group: string, partition?: number) =>
      succeed(broker, 'seekGroup', { fields: { group }, body: { topic: 'orders', partition, to: 'latest' } });
    await seek('billing');
    for (let index = 0; index < size / 10; index++) await seek(`group-${index}`, index);
  },
  async run({ broker }) {
    const outcomes = [];
    for (const name of LISTS) outcomes.push(await send(broker, name));
    return worstOf(outcomes);
  },
};

const concurrentRows = (['listPartitions', 'listGroups', 'groupOverviews'] as const).map(
  (entry): CostRow => ({
    entry,
    shape: 'concurrent lists of many partitions and of long group IDs',
    broker: listsBroker,
    usual: 4,
    limit: MEMORY_LIMIT,
    quick: [],
    run: async ({ broker }, size) =>
      worstOf(await Promise.all(Array.from({ length: size }, () => send(broker, entry)))),
  }),
);

export const resultRows: readonly CostRow[] = [
  ...readRows,
  ...concurrentReadRows,
  ...slowRows,
  wideRow,
  ...concurrentRows,
];
