import { describe, expect, it } from 'vitest';
import type { EncodedRecord } from '../../../src/toolkit/client/records/encoded-record.ts';
import { newRecordsFromJson } from '../../../src/toolkit/client/records/record-json.ts';
import { bytesOf, converted, draftOf, holds, withEdit } from '../../../src/toolkit/console/produce/draft.ts';
import { produceCallOf } from '../../../src/toolkit/console/produce/encoding.ts';
import { CLIENTS, requirementsOf, snippetOf } from '../../../src/toolkit/console/topics/snippets.ts';
import { TopicRates } from '../../../src/toolkit/console/topics/topic-rates.ts';
import { fromBase64, fromHex, hexDump, previewOf, toBase64 } from '../../../src/toolkit/console/values/bytes.ts';
import { treeOf, visibleRows } from '../../../src/toolkit/console/values/json-nodes.ts';
import type { TopicStatistics } from '../../../src/toolkit/public/browse.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);

describe('bytes', () => {
  it('previews a value on one line', () => {
    expect([null, utf8(''), utf8('{\r\n  "a": 1\n}')].map((bytes) => previewOf(bytes))).toEqual([
      'null',
      '(empty)',
      '{ "a": 1 }',
    ]);
    expect(previewOf(utf8('\ufeffleft\u202eright'))).toBe('\\ufeffleft\\u202eright');
    expect(previewOf(Uint8Array.of(0, 0, 0, 42))).toBe('0x0000002a');
    expect(previewOf(Uint8Array.of(0x61, 0xc3))).toBe('0x61c3');
  });

  it('does not take text for binary data because it was truncated inside a character', () => {
    expect(previewOf(utf8('aé').subarray(0, 2), 3)).toBe('a…');
    expect(previewOf(utf8(`a${'é'.repeat(500)}`))).toMatch(/^aé+…$/);
  });

  it('converts to and from base64 and hex', () => {
    const bytes = Uint8Array.from({ length: 20_000 }, (_, index) => index * 7);
    expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'));
    expect(Buffer.from(bytes).equals(fromBase64(toBase64(bytes)))).toBe(true);
    expect(['0x00 Ff\n1020', '0 0', 'zz'].map(fromHex)).toEqual([Uint8Array.of(0, 255, 16, 32), null, null]);
    expect(hexDump(utf8('01234567\n')).split('\n')).toEqual([
      '00000000  30 31 32 33 34 35 36 37  01234567',
      `00000008  0a${' '.repeat(23)}.`,
    ]);
  });
});

describe('the JSON tree', () => {
  it('keeps digits, order, duplicate names and __proto__', () => {
    const root = treeOf(' {"b":9007199254740993,"1":1.10,"b":-0,"__proto__":{ },"s":"]\\",:"} ');
    expect(root.children.map(({ name, source }) => `${name} ${source}`)).toEqual([
      '"b" 9007199254740993',
      '"1" 1.10',
      '"b" -0',
      '"__proto__" { }',
      '"s" "]\\",:"',
    ]);
  });

  it('shows only the start of a deep or long document', () => {
    expect(visibleRows(treeOf('['.repeat(100_000) + ']'.repeat(100_000)))).toHaveLength(9);
    const long = treeOf(JSON.stringify(Array.from({ length: 150 }, (_, index) => index)));
    expect(visibleRows(long).map(({ isRest }) => isRest)).toEqual([...Array(101).fill(false), true]);
    long.showMore();
    expect(
      visibleRows(long)
        .map(({ node }) => node.source)
        .slice(-2),
    ).toEqual(['148', '149']);
  });
});

describe('a draft', () => {
  it.each([
    ['null', null],
    ['nothing', utf8('')],
    ['a byte order mark and mixed line breaks', utf8('\ufeffa\r\nb\rc\n')],
    ['indented JSON', utf8('{\n  "id": 9007199254740993\n}')],
    ['binary data', Uint8Array.of(0, 0xff, 0xed, 0xa0, 0x80)],
    ['more than can be edited', new Uint8Array(70_000)],
  ])('sends %s unchanged', (_, bytes) => {
    const draft = draftOf(bytes);
    const header = { name: 'a', value: draft };
    const part = { content: draft };
    const { body } = produceCallOf({ key: part, value: part, headers: [header, header], partition: 2 });
    const [{ key, value, headers, partition }] = newRecordsFromJson(body, 'body') as [EncodedRecord];
    const sent = [key, value, ...headers.map(([, content]) => content)].map((content) => content?.toString('hex'));
    expect(sent).toEqual(Array(4).fill(bytes === null ? undefined : Buffer.from(bytes).toString('hex')));
    expect([partition, ...headers.map(([name]) => name)]).toEqual([2, 'a', 'a']);
    expect([holds(draft, bytes), holds(draft, utf8('other'))]).toEqual([true, false]);
  });

  it('keeps the line breaks outside an edit', () => {
    expect(withEdit('a\r\nb\nc\rd', 'a\nB\nc\nd')).toBe('a\r\nB\nc\rd');
    expect(withEdit('a\r\nb', 'a\nb\nc')).toBe('a\r\nb\r\nc');
    expect(withEdit('a\r\nb\r\n', 'ab\n')).toBe('ab\r\n');
    expect(withEdit('a\rb\n', 'a\n\n')).toBe('a\r\r\n');
  });

  it('refuses a conversion that would change the bytes', () => {
    expect(converted({ format: 'Text', text: 'é' }, 'Hex', 'The key').text).toBe('c3 a9');
    expect(() => converted({ format: 'Hex', text: 'ff' }, 'Text', 'The key')).toThrow('The key is not valid UTF-8');
    expect(() => bytesOf({ format: 'Hex', text: 'f' }, 'The key')).toThrow('pairs of hex digits');
  });
});

describe('the topic list', () => {
  it('derives rates from the end offsets of the same topic', () => {
    const rates = new TopicRates();
    const rateAt = (timeMs: number, id: string, endOffsetSum: number | null) =>
      rates.add([{ id, endOffsetSum } as TopicStatistics], timeMs)[0]!.rate;
    expect([rateAt(0, 'a', 10), rateAt(1000, 'a', 30), rateAt(2000, 'a', null), rateAt(4000, 'a', 30)]).toEqual([
      null,
      20,
      null,
      5,
    ]);
    expect([rateAt(60_000, 'a', 30), rateAt(61_000, 'recreated', 500)]).toEqual([0, null]);
  });

  const plain = {
    address: 'kafka:19092',
    topic: 'orders',
    securityProtocol: 'PLAINTEXT',
    saslMechanisms: [],
    principal: 'User:ANONYMOUS',
  };

  it.each(CLIENTS)("fits the %s snippet to the broker's listener", (client) => {
    expect(snippetOf(client, plain)).toContain('kafka:19092');
    expect(snippetOf(client, plain)).not.toMatch(/sasl|ssl|pem|KAFKA_USER|undefined|false/i);
    expect(snippetOf(client, { ...plain, topic: '$(date)' })).not.toContain('$(date)');
    const secured = { ...plain, securityProtocol: 'SASL_SSL', saslMechanisms: ['PLAIN'], principal: 'User:bob' };
    for (const text of [snippetOf(client, secured), requirementsOf(client, secured)]) {
      expect(text).toMatch(client === 'ottla' ? /client\.properties/ : /ca\.pem.*KAFKA_USER|KAFKA_USER.*ca\.pem/s);
      expect(text).not.toMatch(/scram/i);
    }
  });
});
