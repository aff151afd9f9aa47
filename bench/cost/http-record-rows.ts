/** The rows of the cost table for the body of `POST /topics/{topic}/records`. */

import { RECORDS_MAX } from '../../src/toolkit/client/records/encoded-record.ts';
import { HEADERS_MAX } from '../../src/toolkit/client/records/record-json.ts';
import { DEPTH_MAX } from '../../src/toolkit/client/records/record-to-json.ts';
import { RECORDS_BODY_BYTES_MAX } from '../../src/toolkit/control-api/http/request-handler.ts';
import { items, send, worstOf } from './http-calls.ts';
import type { BrokerSetup, CostRow } from './row.ts';

const broker: BrokerSetup = { args: ['--topic', 'orders'] };
const MIB = 1024 * 1024;

type Sizes = Omit<CostRow, 'entry' | 'shape' | 'run'>;

function row(shape: string, sizes: Sizes, body: (size: number) => string | Buffer): CostRow {
  return {
    entry: 'produce',
    shape,
    broker,
    ...sizes,
    run: ({ broker }, size) => send(broker, 'produce', { body: body(size) }),
  };
}

/** A body of up to 30 MiB that repeats `unit`. It may cross any of the limits. */
function filled(shape: string, [start, unit, end]: readonly [string, string, string], quick: Sizes['quick'] = []) {
  const limit = /more than \d+ (headers|levels|fields)|max\.message\.bytes of topic/;
  const body = (size: number): string => `${start}${unit.repeat(size / Buffer.byteLength(unit))}${end}`;
  return row(`a body full of ${shape}`, { usual: 3 * MIB, limit, quick }, body);
}

const records = (count: number, record: string): string => `[${items(count, () => record)}]`;
const withHeaders = (count: number): string => `{"value":1,"headers":{${items(count, () => '"":""')}}}`;

export const recordRows: readonly CostRow[] = [
  row('many small records', { usual: RECORDS_MAX / 10, pastLimit: RECORDS_MAX + 1, limit: /100000 records/ }, (size) =>
    records(size, '{"value":"v"}'),
  ),
  row('large records', { usual: 3, pastLimit: 34, limit: /32 MiB/ }, (size) =>
    records(size, JSON.stringify({ value: 'v'.repeat(1_000_000) })),
  ),
  row(
    'the headers of one record',
    { usual: HEADERS_MAX.record / 10, pastLimit: HEADERS_MAX.record + 1, limit: /50000 headers/ },
    (size) => records(1, withHeaders(size)),
  ),
  row('records with the most headers', { usual: 1, pastLimit: 11, limit: /500000 headers/, quick: [] }, (size) =>
    records(size, withHeaders(HEADERS_MAX.record)),
  ),
  row('many records with a few headers', { usual: RECORDS_MAX / 10, quick: [] }, (size) =>
    records(size, withHeaders(HEADERS_MAX.array / RECORDS_MAX)),
  ),
  row('nested values', { usual: DEPTH_MAX / 10, pastLimit: DEPTH_MAX + 1, limit: /1000 levels/ }, (size) =>
    records(100, `{"value":${'['.repeat(size)}${']'.repeat(size)}}`),
  ),
  row('UTF-16', { usual: RECORDS_BODY_BYTES_MAX / 20_480, quick: [] }, (size) =>
    Buffer.from(`\ufeff${records(size, JSON.stringify({ value: '€'.repeat(1000) }))}`, 'utf16le'),
  ),
  filled('tiny headers', ['[{"value":1,"headers":{', '"":0,', '"":0}}]'], ['tenfold']),
  filled('header pairs', ['[{"value":1,"headers":[', '["",0],', '["",0]]}]']),
  filled('one header name', ['[{"value":1,"headers":{"', '€', '":0}}]']),
  filled('open arrays', ['[{"value":', '[', '}]'], ['tenfold']),
  filled('open objects', ['[{"key":', '{"":', '}]']),
  filled('empty objects', ['[{"value":[', '{},', '{}]}]']),
  filled('indented numbers', ['[{"value":[', '\n1,', '1]}]']),
  filled('repeated fields', ['[{', '"value":1,', '"value":1}]']),
  filled('one field name', ['[{"', '€', '":1}]']),
  filled('escapes', ['[{"value":"', '\\u0001\\n', '"}]']),
  filled('base64', ['[{"valueBase64":"', '++//', '"}]']),
  filled('digits', ['[{"value":1,"timestamp":1', '0', '}]']),
  filled('whitespace', ['[', ' ', ']']),
  {
    entry: 'produce',
    shape: 'concurrent bodies of small records',
    broker,
    usual: 2,
    limit: /\d+ MiB of request bodies/,
    quick: [],
    async run({ broker }, size) {
      const body = Buffer.from(records(RECORDS_MAX, '{"value":1}'));
      return worstOf(await Promise.all(Array.from({ length: size }, () => send(broker, 'produce', { body }))));
    },
  },
];
