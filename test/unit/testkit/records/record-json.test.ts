import { describe, expect, it } from 'vitest';
import {
  newRecordFromJson,
  newRecordsFromJson,
  newRecordToJson,
  recordsFromJson,
  recordToJson,
} from '../../../../src/testkit/records/record-json.ts';

const POSITION = { topic: 'orders', partition: 2, offset: 7, timestamp: 1000 };
const stored = (fields) => ({ ...POSITION, key: null, value: null, rawHeaders: [], ...fields });
const bytes = (text) => Buffer.from(text);
const parse = (text) => newRecordFromJson(text, 'line 3');

describe('the JSON form of a record', () => {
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
    '\x1b[2J',
    Buffer.from([0xff, 0, 0xc3]),
    null,
  ])('keeps every byte of %j, and shows no control character', (content) => {
    const value = content === null ? null : Buffer.from(content);
    const record = stored({ key: value, value, rawHeaders: [['h', value]] });
    const line = recordToJson(record);
    expect(line).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u);
    expect(recordsFromJson(`[${line}]`, 'response')).toEqual([record]);
    const copy = { key: value, value, headers: [['h', value]], timestamp: 1000 };
    expect(parse(line)).toEqual(copy);
    expect(parse(newRecordToJson({ ...copy, partition: 1 }))).toEqual({ ...copy, partition: 1 });
  });

  it('keeps repeated headers, timestamps in nanoseconds and the state of a transaction', () => {
    const exactTimestamp = 1_700_000_000_123_456_789n;
    const rawHeaders = ['b', '1', 'b'].map((name, index) => [name, bytes(`v${index}`)]);
    const record = stored({ rawHeaders, exactTimestamp, timestamp: Number(exactTimestamp), transaction: 'open' });
    expect(recordsFromJson(`[${recordToJson(record)}]`, 'response')).toEqual([record]);
    expect(parse(recordToJson(record))).toMatchObject({ headers: rawHeaders, timestamp: exactTimestamp });
  });

  it('does not store the indentation of a formatted document', () => {
    const text = JSON.stringify([{ key: 5, value: { a: ['x y'] }, headers: [['n', 1]] }], null, 2);
    expect(newRecordsFromJson(text, 'body')).toEqual([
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
