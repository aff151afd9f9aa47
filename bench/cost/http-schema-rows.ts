/** The rows of the cost table for HTTP calls that encode or decode records, and for the list of subjects. */
import { RECORDS_MAX } from '../../src/toolkit/client/records/encoded-record.ts';
import { JSON_VALUES_MAX } from '../../src/toolkit/client/schemas/record-encoder.ts';
import { idPrefix } from '../../src/toolkit/client/schemas/schema-ids.ts';
import type { OperationName } from '../../src/toolkit/public/operations.ts';
import { DEPTH_MAX } from '../../src/toolkit/schema-formats/parsed-schema.ts';
import { type HttpCall, items, send, succeed } from './http-calls.ts';
import type { BrokerSetup, CostBroker, CostRow } from './row.ts';

const LONG_TEXT = 'a'.repeat(900_000);
const withField = (field: object) => ({ type: 'record', name: 'Row', fields: [field] });

/** They are registered in this order, so the first has the id 1. */
const SCHEMAS = {
  'long-name': { schema: withField({ name: LONG_TEXT, type: 'null' }) },
  'long-default': { schema: withField({ name: 'text', type: 'string', default: LONG_TEXT }) },
  small: { schema: withField({ name: 'total', type: 'long' }) },
  anything: { type: 'JSON', schema: '{}' },
};

const broker: BrokerSetup = {
  args: ['--topic', 'orders'],
  async fill(started) {
    for (const [subject, body] of Object.entries(SCHEMAS)) {
      await succeed(started, 'registerSchema', { fields: { subject }, body });
    }
  },
};

type Sizes = Omit<CostRow, 'entry' | 'shape' | 'run'>;

function produceRow(
  shape: string,
  subject: keyof typeof SCHEMAS,
  sizes: Sizes,
  body: (size: number) => string,
): CostRow {
  return {
    entry: 'produce',
    shape: `with a schema, ${shape}`,
    broker,
    ...sizes,
    run: ({ broker }, size) => send(broker, 'produce', { query: `valueSchema=${subject}`, body: body(size) }),
  };
}

const records = (count: number, value: string): string => `[${items(count, () => `{"value":${value}}`)}]`;

const produceRows = [
  produceRow('many small records', 'small', { usual: RECORDS_MAX / 10 }, (size) => records(size, '{"total":1}')),
  produceRow(
    'a wide value',
    'anything',
    { usual: JSON_VALUES_MAX / 10 - 1, pastLimit: JSON_VALUES_MAX, limit: /250000 values/ },
    (size) => records(1, `[${items(size, () => '{}')}]`),
  ),
  produceRow(
    'nested values',
    'anything',
    { usual: DEPTH_MAX / 10 - 1, pastLimit: DEPTH_MAX + 1, limit: /200 levels/ },
    (size) => records(100, `${'['.repeat(size)}${']'.repeat(size)}`),
  ),
  produceRow(
    'defaults that fill empty values',
    'long-default',
    { usual: 2, pastLimit: 150, limit: /128 MiB/, quick: [] },
    (size) => records(size, '{}'),
  ),
];

const FROM_START = Buffer.from('["",[null,null]]').toString('base64url');
const READS: readonly (readonly [OperationName, HttpCall])[] = [
  ['records', { query: 'decode=true' }],
  ['exportRecords', { body: { decode: true, limit: 500 } }],
  ['browseRecords', { body: { decode: true, search: 'absent' } }],
  ['tailRecords', { body: { decode: true, limit: 500, position: FROM_START } }],
  ['readRecord', { query: 'decode=true&partition=0&offset=0' }],
];

const CONTENTS = [
  { shape: 'many small records', usual: RECORDS_MAX / 10, value: () => Buffer.concat([idPrefix(3), Buffer.of(2)]) },
  {
    shape: 'a different unknown id in each record',
    usual: RECORDS_MAX / 10,
    value: (index: number) => idPrefix(100 + index),
  },
  { shape: 'five bytes that decode to 900 kB', usual: 100, value: () => idPrefix(1) },
];

/** The topics that have already been filled on each broker. */
const filledTopics = new WeakMap<CostBroker, Set<string>>();

const readRows = CONTENTS.flatMap(({ shape, usual, value }, index) =>
  READS.map(
    ([entry, call]): CostRow => ({
      entry,
      shape: `decoding ${shape}`,
      broker,
      usual,
      limit: /more than 128 MiB/,
      quick: entry === 'browseRecords' ? ['usual'] : [],
      async prepare({ broker }, size) {
        const topic = `decoded-${index}-${size}`;
        const topics = filledTopics.get(broker) ?? new Set();
        if (topics.has(topic)) return;
        filledTopics.set(broker, topics.add(topic));
        const body = `[${items(size, (each) => `{"valueBase64":"${value(each).toString('base64')}"}`)}]`;
        await succeed(broker, 'produce', { fields: { topic }, body });
      },
      run: ({ broker }, size) => send(broker, entry, { ...call, fields: { topic: `decoded-${index}-${size}` } }),
    }),
  ),
);

const subjectRows = (['listSchemas', 'describeSchema'] as const).map(
  (entry): CostRow => ({
    entry,
    shape: 'many subjects that refer to one schema',
    broker,
    usual: 100,
    quick: [],
    async prepare({ broker }, size) {
      const references = [{ name: 'Row', subject: 'small', version: 1 }];
      for (let index = 0; index < size; index++) {
        const schema = { type: 'record', name: `Referrer${index}`, fields: [{ name: 'row', type: 'Row' }] };
        await succeed(broker, 'registerSchema', {
          fields: { subject: `referrer-${index}` },
          body: { schema, references },
        });
      }
    },
    run: ({ broker }) => send(broker, entry, { fields: { subject: 'small' } }),
  }),
);

export const schemaRows: readonly CostRow[] = [...produceRows, ...readRows, ...subjectRows];
