import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { avroRecord, failureOf, ORDER, ORDERS, TYPES } from '../schemas/fixtures.ts';

const timeoutMs = 120_000;
const totalsOf = (records) => records.map((record) => record.json().total);

let warnings: string[];
beforeEach(() => {
  warnings = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((message) => warnings.push(String(message)));
  return () => spy.mockRestore();
});

describe.each(['cluster', 'remote broker'] as const)('a filter on a %s', (kind) => {
  let kafka: Awaited<ReturnType<typeof startTestkit>>;
  const stops = [];
  beforeAll(async () => {
    kafka = await startTestkit(kind, { onStop: (stop) => stops.push(stop) });
    await kafka.produce(
      'orders',
      [{ total: 5 }, null, { total: 20 }, 'text', { total: 30 }].map((value) => ({ value })),
    );
  });
  afterAll(() => stops[0]());

  describe.each([
    ['an expression', 'value.total > 10'],
    ['a function', (record) => record.json().total > 10],
  ])('that is %s', (_name, filter) => {
    it('returns the matches, and max counts them', async () => {
      expect(totalsOf(await kafka.records('orders', { filter }))).toEqual([20, 30]);
      expect(warnings).toEqual([expect.stringMatching(/"orders" may be incomplete. The filter failed on 2 records/)]);
      expect(totalsOf(await kafka.records('orders', { filter, max: 1 }))).toEqual([20]);
    });

    it('waits for a match in a topic that does not exist yet', async () => {
      const topic = `later-${typeof filter}`;
      const found = kafka.records(topic, { filter, atLeast: 1, timeoutMs });
      for (const total of [1, 2, 11]) await kafka.produce(topic, [{ value: { total } }]);
      expect(totalsOf(await found)).toEqual([11]);
    });

    it('explains a timeout', async () => {
      expect(await failureOf(kafka.records('orders', { filter, atLeast: 3, timeoutMs: 0 }))).toMatch(
        /^OTTLA_TIMEOUT: .*3 matching records.*found 2\. The search read 5 records\. The filter failed on 2 records: .*null.*JSON/,
      );
    });

    it('can be stopped', async () => {
      const search = kafka.records('orders', { filter, atLeast: 3, timeoutMs, signal: AbortSignal.timeout(50) });
      expect(await failureOf(search)).toMatch(/^OTTLA_NOT_RUNNING/);
    });
  });

  it('warns of an empty result only if it failed on a record', async () => {
    expect(await kafka.records('orders', { filter: 'has(value.total) && value.total > 99' })).toEqual([]);
    expect(warnings).toEqual([]);
    await expect(kafka.records('orders', { filter: 'value["合計"] > 10' })).rejects.toThrow('is missing (3)');
    expect(await kafka.records('orders', { filter: 'offset == 0 && partition == 0 && value["合計"] > 10' })).toEqual(
      [],
    );
    expect(warnings).toEqual([expect.stringContaining('failed on 1 record')]);
  });

  it('reads a Long as stored, although it resembles the prefix of a schema', async () => {
    const { id } = await kafka.registerSchema('count', {
      type: 'AVRO',
      schema: avroRecord('Count', { m: 'int', n: 'int' }),
    });
    const ids = Array.from({ length: 1000 }, (_, index) => id * 2 ** 24 + 3_322_784 + index);
    const keys = ids.map((each) => Buffer.from(each.toString(16).padStart(16, '0'), 'hex'));
    await kafka.produce(
      'longs',
      keys.map((key) => ({ key, value: key })),
    );
    for (const filter of ['int64(key) > 0', 'size(bytes(value)) == 8', 'key.hex() != "" && key != null']) {
      expect(await kafka.records('longs', { filter }), filter).toHaveLength(1000);
    }
    const decoded = await kafka.records('longs', { decode: true });
    expect(decoded.filter(({ decodedKey }) => decodedKey?.m !== undefined)).toHaveLength(512);
    await kafka.verifyDelivery({ from: 'longs', id: { expression: 'int64(key)' }, ids });
    expect(warnings).toEqual([]);
    await expect(kafka.records('longs', { filter: `key == ${ids[0]}` })).rejects.toThrow(
      /failed on 1,?000 records: binary data/,
    );
  });

  it('does not pass over a value that it could not decode', async () => {
    await kafka.produce('unknown', [{ value: Buffer.from('000000ffff02', 'hex') }]);
    for (const filter of ['has(value.total)', 'valueText.contains("total")']) {
      await expect(kafka.records('unknown', { filter })).rejects.toThrow('no schema with the id');
    }
    expect(await kafka.records('unknown', { filter: 'value == null' })).toEqual([]);
  });

  it('is a condition of waitFor', async () => {
    await kafka.waitFor({ topic: 'orders', atLeast: 5, timeoutMs });
    await kafka.waitFor({ topic: 'orders', filter: 'value.total == 30', timeoutMs });
    await expect(kafka.waitFor({ topic: 'orders', filter: 'value.totl == 30', timeoutMs: 0 })).rejects.toThrow(
      /value\.totl is missing \(3\)/,
    );
    await expect(kafka.waitFor({ group: 'billing', filter: 'true' })).rejects.toThrow(/Name either a group/);
  });

  it('is refused at once if it is invalid or asynchronous', async () => {
    expect(await failureOf(kafka.records('absent', { filter: 'a b', atLeast: 1, timeoutMs }))).toMatch(
      /^OTTLA_INVALID_ARGUMENT/,
    );
    await expect(kafka.records('orders', { filter: async () => false })).rejects.toThrow(/returned a promise/);
  });

  it.each(TYPES)('reads decoded %s records', async (type) => {
    await kafka.registerSchema(type, ORDERS[type]);
    await kafka.produce(type, [{ value: { ...ORDER, total: 1 } }, { value: ORDER }], { valueSchema: type });
    expect(await kafka.records(type, { filter: 'value.total > 10 && "new" in value.tags' })).toMatchObject([
      { offset: 1 },
    ]);
    expect(
      await kafka.records(type, { filter: (record) => record.decodedValue.total > 10, decode: true }),
    ).toMatchObject([{ offset: 1 }]);
  });

  it.each([
    {
      type: 'AVRO',
      schema: avroRecord('Sum', {
        id: 'long',
        total: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 },
      }),
    },
    { type: 'PROTOBUF', schema: 'syntax = "proto3"; message Sum { int64 id = 1; int64 total = 2; }' },
  ])('compares the decimals and 64-bit integers of $type as numbers', async (schema) => {
    const topic = `sums-${schema.type}`;
    await kafka.registerSchema(topic, schema);
    const values = [
      { id: 2n ** 53n, total: 9 },
      { id: 2n ** 53n + 1n, total: 100 },
    ];
    await kafka.produce(
      topic,
      values.map((value) => ({ value })),
      { valueSchema: topic },
    );
    for (const filter of ['value.total > 10', 'value.id == 9007199254740993', 'value.total in [100]']) {
      expect(await kafka.records(topic, { filter }), filter).toMatchObject([{ offset: 1 }]);
    }
  });
});
