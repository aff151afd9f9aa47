import { describe, expect, it } from 'vitest';
import { parseSeedFile } from '../../../../src/toolkit/control-api/seeds/seed-file.ts';

const LINES = ['{"key":"a","value":{"city":"Köln"}}', '{"value":"€"}'];
const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const parse = (content: string | Buffer) => parseSeedFile('orders.jsonl', Buffer.from(content));

describe('a seed file', () => {
  it.each([
    ['without a final newline', LINES.join('\n')],
    ['with CRLF and blank lines', `\r\n${LINES.join('\r\n  \r\n')}\r\n\r\n`],
    ['with CR', LINES.join('\r')],
    ['concatenated from files with a byte order mark', LINES.map((line) => `\ufeff${line}\n`).join('')],
    ['from PowerShell', utf16(`\ufeff${LINES.join('\r\n')}\r\n`)],
    ['in UTF-16BE', utf16(`\ufeff${LINES.join('\n')}`).swap16()],
    ['as a formatted array', `\ufeff${JSON.stringify(JSON.parse(`[${LINES}]`), null, 2)}`],
  ])('is read %s', (_form, content) => {
    expect(parse(content).records).toMatchObject([
      { key: Buffer.from('a'), value: Buffer.from('{"city":"Köln"}'), headers: [] },
      { key: null, value: Buffer.from('€'), headers: [] },
    ]);
  });

  it.each([
    [`${LINES[0]}\r\n\r\n{"value":`, 'orders.jsonl, line 3: this is not valid JSON'],
    [
      Buffer.from(`{"value":1}\n${LINES[0]}`, 'latin1'),
      'orders.jsonl, line 2: the text is not valid UTF-8. Save it as UTF-8',
    ],
    [utf16('{"value":1}'), 'line 1: the text has a NUL or Ctrl-Z character. Save it as UTF-8'],
    [utf16('\ufeff{"value":1}\r\n\x1a'), 'line 2: the text has a NUL or Ctrl-Z character'],
    [utf16('\ufeff{"value":1}\r\n{"value":"\ud800"}'), 'line 2: the text is not valid UTF-16LE'],
    ['{\n  "value": 1\n}', 'orders.jsonl, line 1: a record must be on one line'],
    ['[{"value":1},{"total":2}]', 'orders.jsonl: records[1]: a record has no field "total"'],
  ])('is refused with the location of the error: %#', (content, message) => {
    expect(() => parse(content)).toThrow(message);
  });
});
