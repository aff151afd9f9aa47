import { describe, expect, it } from 'vitest';
import {
  newRecordFromJson,
  newRecordsFromJson,
  recordFromJson,
} from '../../../../src/toolkit/client/records/record-json.ts';
import { newRecordToJson, recordToJson } from '../../../../src/toolkit/client/records/record-to-json.ts';
import { BYTES_PER_STEP } from '../../../../src/toolkit/json/json-literals.ts';
import { fc } from '../../../support/seeded-check.ts';

const POSITION = { topic: 'orders', partition: 2, offset: 7, timestamp: 1000 };
const stored = (fields) => ({ ...POSITION, key: null, value: null, rawHeaders: [], ...fields });
const bytes = (text) => Buffer.from(text);
const stripped = ({ keyInput, valueInput, origin, ...record }) => record;
const parse = (text) => stripped(newRecordFromJson(text, 'line 3'));

describe('the JSON form of a record', () => {
  it('gives the same key and value on the fast path for plain records', async () => {
    const content = fc.oneof(fc.jsonValue(), fc.string({ unit: 'binary' }));
    const source = fc.tuple(content, fc.nat(2)).map(([value, indent]) => JSON.stringify(value, null, indent));
    const key = fc.option(
      source.map((text) => `"key":${text},`),
      { nil: '' },
    );
    await fc.assert(
      fc.property(key, source, (keyMember, value) => {
        const parsed = (more) => newRecordFromJson(`{${more}${keyMember}"value":${value}}`, 'line 1');
        // This member is ignored, but the record is then not plain.
        expect(parsed('')).toEqual(parsed('"decodedHeaders":null,'));
      }),
    );
  });

  it('is plain for the usual record', () => {
    const record = stored({ key: bytes('a'), value: bytes('{"total":12}'), rawHeaders: [['source', bytes('test')]] });
    expect(JSON.parse(recordToJson(record))).toEqual({
      ...POSITION,
      key: 'a',
      value: { total: 12 },
      headers: { source: 'test' },
    });
  });

  it.each([
    '',
    'null',
    '12',
    '"quoted"',
    '{"id":9007199254740993,"2":1.0,"1":1e400}',
    '{"a": [1, {"b": "}],:\\\\"}], "a": "\\""}',
    '{\n  "a": 1\n}',
    ' {"a":1}',
    '{not json}',
    '\ufeff{}',
    '{"a":"\u009b2J\u202e"}',
    '{"a":\t1}',
    '\x1b[2J',
    Buffer.from([0xff, 0, 0xc3]),
    null,
  ])('keeps every byte of %j, and escapes the control characters outside a document', (content) => {
    const value = content === null ? null : Buffer.from(content);
    const record = stored({ key: value, value, rawHeaders: [['h', value]] });
    const line = recordToJson(record);
    const isDocument = JSON.parse(line).value instanceof Object;
    expect(isDocument ? line.replaceAll(content as string, '') : line).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u);
    expect(recordFromJson(bytes(line), 'response')).toEqual(record);
    const copy = { key: value, value, headers: [['h', value]], timestamp: 1000 };
    expect(parse(line)).toEqual(copy);
    expect(parse(newRecordToJson({ ...copy, partition: 1 }))).toEqual({ ...copy, partition: 1 });
  });

  it('keeps characters, escapes and base64 that span a chunk boundary', () => {
    for (let shift = 0; shift < 13; shift++) {
      const text = `${'a'.repeat(BYTES_PER_STEP - shift)}${'😀\\\n€'.repeat(3)}`;
      const escaped = JSON.stringify(text).replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16)}`);
      expect(parse(`{"value":${escaped}}`).value!.toString()).toBe(text);
      for (const value of [bytes(text), bytes(JSON.stringify([text])), Buffer.alloc(BYTES_PER_STEP + shift, 0xfb)]) {
        const copy = parse(recordToJson(stored({ value, rawHeaders: [[text, null]] })));
        expect([copy.value!.equals(value), copy.headers[0]![0] === text]).toEqual([true, true]);
      }
    }
  });

  it('renders a document as a string if it exceeds the nesting limit for input', () => {
    const nested = (depth) => `${'['.repeat(depth)}${']'.repeat(depth)}`;
    expect(recordToJson(stored({ value: bytes(nested(1000)) }))).toContain(`"value":${nested(1000)},`);
    expect(parse(`{"value":${nested(1000)}}`).value).toHaveLength(2000);
    expect(recordToJson(stored({ value: bytes(nested(1001)) }))).toContain(`"value":"${nested(1001)}",`);
    expect(() => parse(`{"value":${nested(1001)}}`)).toThrow('line 3: a value has more than 1000 levels of nesting');
  });

  it('keeps repeated headers, timestamps in nanoseconds and the state of a transaction', () => {
    const exactTimestamp = 1_700_000_000_123_456_789n;
    const rawHeaders = ['b', '1', 'b'].map((name, index) => [name, bytes(`v${index}`)]);
    const record = stored({ rawHeaders, exactTimestamp, timestamp: Number(exactTimestamp), transaction: 'open' });
    expect(recordFromJson(bytes(recordToJson(record)), 'response')).toEqual(record);
    expect(() => parse(recordToJson(record))).toThrow('line 3: this record is from an open transaction');
    const committed = recordToJson({ ...record, transaction: undefined });
    expect(parse(committed)).toMatchObject({ headers: rawHeaders, timestamp: exactTimestamp });
  });

  it('does not store the indentation of a formatted document', () => {
    const text = JSON.stringify([{ key: 5, value: { a: ['x y'] }, headers: [['n', 1]] }], null, 2);
    expect(newRecordsFromJson(text, 'body').map(stripped)).toEqual([
      { key: bytes('5'), value: bytes('{"a":["x y"]}'), headers: [['n', bytes('1')]] },
    ]);
  });

  it.each([
    ['{"value":', 'line 3: this is not valid JSON'],
    ['"text"', 'a record must be an object'],
    ['{"vaule":1}', 'no field "vaule". Did you mean "value"?'],
    ['{"total":12}', 'Put the record\'s data in "value"'],
    ['{"key":"a"}', '"value" is required'],
    ['{"value":1,"valueBase64":""}', 'cannot be combined'],
    ['{"valueBase64":"a b!"}', 'must be a string in base64'],
    ['{"value":1,"partition":"1"}', '"partition" must be a whole number'],
    ['{"value":1,"timestamp":"2024-01-01"}', 'milliseconds since the epoch, not "2024-01-01"'],
    ['{"value":1,"timestamp":9999999999999999999}', '"timestamp" must be'],
    ['{"value":1,"headers":["a","b"]}', 'headers[0] must look like'],
  ])('refuses %s', (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });
});
