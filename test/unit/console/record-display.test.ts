import { describe, expect, test } from 'vitest';
import { displayText, headingOf, parseDisplay } from '../../../src/toolkit/console/records/display.ts';
import { parseJump } from '../../../src/toolkit/console/records/jump.ts';
import { previewOf } from '../../../src/toolkit/console/values/bytes.ts';
import { readableJson } from '../../../src/toolkit/console/values/json-escapes.ts';

describe('JSON escapes', () => {
  test.each([
    ['"M\\u00fcller \\u00DC"', '"Müller Ü"'],
    ['"\\ud83d\\udc69\\u200d\\ud83d\\udcbb"', '"👩\u200d💻"'],
    ['"\\u003ca\\/\\u003e"', '"<a/>"'],
    ['"\\u00fc\\u001b\\u00fc"', '"ü\\u001bü"'],
    ['"\\\\\\u00fc"', '"\\\\ü"'],
  ])('shows %s as text with the same meaning', (source, shown) => {
    expect(readableJson(source)).toBe(shown);
    expect(JSON.parse(shown)).toBe(JSON.parse(source));
  });

  test.each([
    '\\\\u00fc',
    '\\u0022\\u005c',
    '\\n\\u0000\\u0085',
    '\\u202e\\u200b\\u00a0',
    'a\\u200db',
    '\\ud83d',
    '\\u00f',
  ])('keeps %s', (source) => expect(readableJson(source)).toBe(source));

  test('are interpreted in the row of JSON or its prefix, but not of other text', () => {
    expect(previewOf(Buffer.from('{"a": "\\u00fc'), 5000)).toBe('{"a": "ü…');
    expect(previewOf(Buffer.from('[INFO] C:\\u00fc'), 5000)).toBe('[INFO] C:\\u00fc…');
    expect(previewOf(Buffer.from('"C:\\u00fc" is missing'))).toBe('"C:\\u00fc" is missing');
  });
});

test.each(['', 'null', '{"columns":["val', '{"columns":[1],"formats":{"key":"int7"}}', '{"columns":"a","formats":3}'])(
  'ignores the damaged choice of columns %j',
  (text) => expect(displayText(parseDisplay(text))).toBe(''),
);

test('a list that goes forwards starts at the beginning of a minute or a day', () => {
  const options = { edge: 'start', now: new Date(2026, 2, 1, 12) } as const;
  expect(parseJump('9:05', options)).toEqual({ timestamp: new Date(2026, 2, 1, 9, 5).getTime() });
  expect(parseJump('2025-12-31', options)).toEqual({ timestamp: new Date(2025, 11, 31).getTime() });
});

test('heads a column with its last name if that is unambiguous', () => {
  const columns = ['value.a[0].total', 'headers["x-y"]', 'key.id', 'value.id', 'value.a[1]', 'value.b + value.c'];
  expect(columns.map((column) => headingOf(column, columns))).toEqual(['total', 'x-y', ...columns.slice(2)]);
});
