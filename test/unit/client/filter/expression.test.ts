// docs/internals/testing.md counts the conformance cases of cel-spec 0.25.1, which are not part of the repository. They come from
// @bufbuild/cel-spec 0.6.2: the suites basic, comparisons, conversions, fields, fp_math, integer_math, lists, logic, macros, parse,
// plumbing, string and timestamps, without 107 cases that need Protobuf messages, containers, or variables with dotted or reserved names.
// Each is evaluated as a column, with its variables set by `cel.bind`. A case agrees if it gives the expected value and type, or any error
// where one is expected.

import { readFileSync } from 'node:fs';
import { Environment } from '@marcbachmann/cel-js';
import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { Expression, Failure } from '../../../../src/toolkit/client/filter/expression.ts';
import { RecordVariables } from '../../../../src/toolkit/client/filter/record-variables.ts';
import { fc } from '../../../support/seeded-check.ts';

const TIME = Date.parse('2026-01-31T12:00:00Z');
const ORDER = `{"total":12.5,"count":4,"id":9007199254740993,"note":null,"customer":{"name":"M\\u00fcller"},
  "tags":["a","b"],"sizes":[1,2],"items":[{"price":3},{"sku":"x"},{"price":30}]}`;

function variablesOf(value) {
  const rawHeaders = [
    ['source', Buffer.from('first')],
    ['source', Buffer.from('test')],
    ['trace-id', Buffer.from('t1')],
    ['constructor', null],
    ['small', Buffer.from('0000002a', 'hex')],
    ['negative', Buffer.from('fffffffffffffffe', 'hex')],
  ];
  const content = { key: Buffer.from('123'), value: value === null ? null : Buffer.from(value), rawHeaders };
  const record = { topic: 'orders', partition: 2, offset: 7, timestamp: TIME, ...content };
  const variables = new RecordVariables(record, {}, () => TIME + 60_000);
  if (variables.isLarge) runToCompletion(variables.checkLimits('value'));
  return variables;
}

function evaluate(text, value = ORDER) {
  const result = new Expression(text, 'filter').evaluate(variablesOf(value));
  return result instanceof Failure ? result.reason : result;
}

describe('an expression', () => {
  it.each([
    'value.total > 10 && headers.source == "test"',
    'value.count == 4 && value.count != 5 && value.count in [3, 4] && !(value.count in [5])',
    '2 in value.sizes && !("c" in value.tags) && !(value.note in ["a"]) && !(value.count in ["4"])',
    'value.sizes == [1, 2] && value.tags != ["a"]',
    'value.count % 2 == 0 && value.total * 2 == 25 && 1 + value.count == 5 && -value.count < -3',
    'value.id == 9007199254740993 && value.id != 9007199254740992',
    'value.customer.name == "Müller" && value.customer.name.matches("(?i)^MÜ")',
    String.raw`valueText.matches(r"\d{16}") && value.customer.name.matches(r"^\p{L}+$") && !key.matches("[[:alpha:]]")`,
    'key == 123 && 123.0 == key && key != 124 && key > 99 && 99.5 < key && key in [-1, 123] && !(key in [12])',
    'dyn("9007199254740993") != 9007199254740992 && dyn("12.50") == 12.5 && dyn("") != 0 && headers.source != 0',
    'key == "123" && int(key) > 100 && keyText.startsWith("1")',
    'value.note == null && value != null && value.total != "text" && has(value.note) && !has(value.other)',
    'headers["trace-id"] == "t1" && "trace-id" in headers && has(headers.source) && headers.constructor == null',
    'int32(headers.small) == 42 && int64(headers.negative) == -2',
    'topic == "orders" && partition == 2 && offset >= 7 && partition in [1, 2]',
    `timestamp == ${TIME} && time == timestamp("2026-01-31T12:00:00Z") && time > now - duration("2m")`,
    'time.getHours("Europe/Oslo") == 13 && time.getHours() == 12',
    'value.items.exists(item, item.price > 10) && value.items.filter(item, has(item.sku)).size() == 1',
    'value.tags.map(tag, tag + "!").join(value.tags.join("")) == "a!abb!" && value.tags[1] == "b"',
    'value.absent == 1 || (value.count) > ((3)) // A comment.',
    'cel.bind(name, value.customer.name, name.contains("ll") && name.indexOf("l", 3) == 3)',
    'has(value.items[1].sku) && !has(value.items[0].sku) && has(value["customer"].name) && has(headers["trace-id"])',
    'value.items[0].all(name, name == "price") && value["sizes"].exists_one(n, n > 1) && [].all(n, n > 0)',
    'value.sizes.map(n, n > 1, n * 2) == [4] && value.tags.map(key, bytes(key)) == [b"a", b"b"]',
    'int(uint(value.count)) == 4 && double(key) == 123.0 && string(value.id) == "9007199254740993" && bool("t")',
    'string(time) == "2026-01-31T12:00:00Z" && int(time) * 1000 == timestamp && timestamp(time) == time',
    'string(duration("-1m0.5s")) == "-60.5s" && (now - time).seconds == 60 && (now - time).getMinutes() == 1',
    'time + duration("1ns") > time && type(time) == google.protobuf.Timestamp && type(value.note) == null_type',
    'time.getMinutes("+05:30") == 30 && time.getHours("-03:00") == 9 && time.getDayOfYear("Pacific/Auckland") == 31',
    'timestamp("2026-01-31T07:00:00", "America/New_York") == time && timestamp("2026-01-31", "-12:00") == time',
    'key == b"123" && headers.small.hex() == "0000002a" && bytes(value).at(0) == 123 && string(value) == valueText',
    'b"ü" == bytes("ü") && b"a" < b"b" && matches(key, "^1") && size("😀") == 1',
    '"a,b,c".split(",", 2) == ["a", "b,c"] && key.substring(1, 2) == "2" && value.json().count == 4',
  ])('%s is true, and its negation is false', (text) => {
    expect(evaluate(text)).toBe(true);
    expect(evaluate(`!(${text}\n)`)).toBe(false);
  });

  it.each([
    ['value == null', null],
    ['value == "plain" && value.contains("lai")', 'plain'],
    ['value == "[INFO] started"', '[INFO] started'],
    ['value.hex() == "ff00"', Buffer.from('ff00', 'hex')],
    ['value.a == 1', '\ufeff {"a":1}\r\n'],
    ['value.constructor == null && value.a.constructor == "x"', '{"constructor":null,"a":{"constructor":"x"}}'],
    ['value["__proto__"].a == 1 && !has(value.toString)', '{"__proto__":{"a":1}}'],
    ['value.a == value.b', '{"a":{"x":1,"y":"s"},"b":{"y":"s","x":1}}'],
    ['"a" in value && 7 in value', '[null,"a","7"]'],
    ['timestamp(value.at) - time == duration("123456us")', '{"at":1769860800.123456}'],
    ['timestamp(value.at) - time == duration("123456us")', '{"at":"2026-01-31T12:00:00.123456+00:00"}'],
    ['timestamp(value) - time == duration("123456789ns")', '2026-01-31T17:30:00.123456789012+05:30'],
    ...[
      '2026-01-31t12:00:00z',
      '2026-01-31 13:00:00+01',
      '2026-01-31T11:59:60Z',
      '2026-01-31T12:00:00.000+0000',
      '2026-01-31T13:00+01:00[Europe/Oslo]',
      'Sat, 31 Jan 2026 12:00:00 GMT',
      'Sat Jan 31 12:00:00 UTC 2026',
      '31 Jan 2026 13:00:00 +0100',
      '2026/01/31 07:00 -05:00',
      'Sat Jan 31 2026 13:00:00 GMT+0100 (Central European Standard Time)',
    ].map((text) => ['timestamp(value) == time', text]),
  ])('%s is true for %j', (text, value) => {
    expect(evaluate(text, value)).toBe(true);
  });

  it.each([
    ['value.totl > 10', ORDER, 'value.totl is missing'],
    ['headers["x-y"] == ""', ORDER, 'headers["x-y"] is missing'],
    ['value.total > 10', null, 'the value is null'],
    ['value.total > 10', 'plain', 'the value is not a JSON object'],
    ['value.total > 10', '{"total":null}', 'the types do not fit: null > int'],
    ['value.total > 10', '{"total":"many"}', 'a text that is not a number is compared with a number'],
    ['value.contains("a")', ORDER, "there is no function 'map.contains(string)', so use valueText or keyText"],
    ['int64(key) == 1', ORDER, 'int64() needs exactly 8 bytes'],
    ['value[value.name] == 1', '{"name":"\\u001b[2J"}', 'value[value.name] is missing'],
    ['int(value) == 0', '', expect.stringContaining('not an integer')],
    ['int(value.n) > 0', '{"n":1e30}', 'a number is out of the range of an int'],
    ['duration(value) > duration("0")', 'h', expect.stringContaining('"1h30m"')],
    ['timestamp(value) < now', '2026-02-30T12:00:00Z', expect.stringContaining('does not exist')],
    ['timestamp(value) < now', '2026-01-31T12:00:00', expect.stringContaining('name its zone')],
    ['timestamp(value) < now', '2026-01-31T12:00:00.123456', expect.stringContaining('name its zone')],
    ['timestamp(value) < now', '01-31-2026 12:00:00 PM', expect.stringContaining('RFC 3339')],
    ['timestamp(value) < now', 'Jan 31 2026 12:00:00 (UTC)', expect.stringContaining('RFC 3339')],
    ['timestamp(value) < now', 'UTC Jan 31 2026 12:00:00', expect.stringContaining('RFC 3339')],
    ['timestamp(timestamp) < now', ORDER, expect.stringContaining('divide milliseconds')],
    ['time.getHours(value) == 1', 'Europe/Olso', expect.stringContaining('time zone')],
  ])('%s fails with its reason', (text, value, reason) => {
    expect(evaluate(text, value)).toEqual(reason);
  });

  it.each([
    ['value.total = 10', /character 13.*==/],
    ['value.total > 10 and true', /&& and \|\|/],
    ['record.value.total > 10', /Leave out/],
    ['total > 10', /value\.total/],
    ['header.source == "a"', /Did you mean headers\?/],
    ['headers.trace-id == "a"', /in brackets/],
    ['key == “a”', /straight quotes/],
    ['value.total >', /at its end\. A value is missing/],
    ['has(value.total', /A "\)" is missing/],
    ['', /at its end/],
    ['offset + 1', /true or false/],
    ['value.includes("a")', /contains/],
    ['time > "2026"', /timestamp\("/],
    [String.raw`key.matches("\d")`, /raw string/],
    ['key.matches("(?=a)")', /RE2 does not accept/],
    ['key.matches(value.name)', /string in quotes/],
    [Array(20).fill('key.matches("a{1000}")').join('||'), /at most 10000/],
    ['__h(true)', /no function/],
    ['has(value)', /must be a field/],
    [`${'('.repeat(100)}true${')'.repeat(100)}`, /limit/],
    [`${'!'.repeat(3900)}true`, /limit/],
    [' '.repeat(4001), /at most 4000/],
  ])('refuses invalid expression %#, and names the way out', (text, message) => {
    expect(() => evaluate(text)).toThrow(message);
    expect(() => evaluate(text)).toThrow(expect.objectContaining({ code: 'OTTLA_INVALID_ARGUMENT' }));
  });

  it('matches in each example of the manual', () => {
    const page = readFileSync(new URL('../../../../docs/guides/filters.md', import.meta.url), 'utf8');
    const examples = [...page.split('## Examples')[1]!.matchAll(/^\| .* \| `(.*)` \|$/gm)].map(([, text]) => text!);
    const order = {
      status: 'paid',
      coupon: 1,
      customer: { name: 'MÜLLER' },
      items: [{ price: 101 }],
      at: '2026-01-31T12:00:00',
    };
    const rawHeaders = [
      ['trace-id', Buffer.from('t1')],
      ['kafka_dlt-original-offset', Buffer.from('000000000000002a', 'hex')],
    ];
    const record = {
      key: Buffer.from('order-7'),
      value: Buffer.from(JSON.stringify(order)),
      rawHeaders,
      timestamp: TIME,
    };
    expect(examples.length).toBeGreaterThan(5);
    for (const text of examples) {
      expect(new Expression(text, 'filter').evaluate(new RecordVariables(record, {}, Date.now)), text).toBe(true);
    }
  });

  it('agrees with the library wherever that has a result', async () => {
    const atoms = [
      '1',
      '-2',
      '2.5',
      '"a"',
      "r'b'",
      'null',
      'true',
      'key',
      'offset',
      'value.count',
      'value.tags',
      'value.absent',
    ];
    const forms = [
      'A + B',
      'A - B',
      'A * B',
      'A == B',
      'A < B',
      'A && B',
      'A || B',
      '!A',
      '-A',
      '(A)',
      'dyn(A)',
      '[A, B]',
      '{"k": A}.k',
    ];
    forms.push(
      'A ? B : 1',
      '(A)[B]',
      'size(A)',
      '(A).contains(B)',
      '(A).join(B)',
      '(A).exists(x, x == B)',
      '(A).map(x, B)',
    );
    const { text } = fc.letrec((tie) => ({
      text: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom(...atoms),
        fc
          .tuple(fc.constantFrom(...forms), tie('text'), tie('text'))
          .map(([form, a, b]) => form.replace('A', a).replace('B', b)),
      ),
    }));
    const outcome = (run) => {
      try {
        const result = run();
        return result instanceof Failure ? 'failed' : result;
      } catch {
        return 'failed';
      }
    };
    const environment = new Environment({ homogeneousAggregateLiterals: false });
    environment.registerVariable('key', 'dyn').registerVariable('value', 'dyn').registerVariable('offset', 'int');
    const agrees = (source) => {
      const expected = outcome(() => environment.evaluate(source, variablesOf(ORDER)));
      fc.pre(expected !== 'failed');
      expect(outcome(() => new Expression(source, 'column').evaluate(variablesOf(ORDER)))).toEqual(expected);
    };
    await fc.assert(fc.property(text, agrees), { numRuns: 1500 });
  });
});

// Without the limit, most of these would run for hours or exhaust the memory.
describe('the cost of one record', () => {
  const list = JSON.stringify(Array.from({ length: 5000 }, (_, index) => index));
  const doubled = (start, step) => `[${start}]${`.map(x, ${step})`.repeat(25)}`;

  it.each([
    ['nested loops', 'value.all(a, value.all(b, value.all(c, true)))', list],
    ['loops whose errors are ignored', 'value.exists(a, value.exists(b, value.exists(c, c.x))) || true', list],
    ['a search in a loop', 'value.all(a, a in value)', list],
    ['a doubling text', `${doubled('valueText', 'x + x')}.size() > 0`, list],
    ['a doubling list', `${doubled('value', 'x + x')}.size() > 0`, list],
    ['shared lists', `${doubled('1', '[x, x, x]')} == ${doubled('1', '[x, x, x]')}`, list],
    ['a long separator', 'value.split("").join(value) == ""', 'a'.repeat(20_000)],
    ['a backward search', 'value.lastIndexOf(value.substring(500000) + "b") > 0', 'a'.repeat(1_000_000)],
    ['a long duration', 'duration(value) > duration("1s")', '1s'.repeat(500_000)],
    [
      'a search for a wide object',
      'value[0] in value',
      JSON.stringify([{ ...JSON.parse(list) }, ...Array(5000).fill({})]),
    ],
    ['time zones', 'value.all(a, time.getHours("Europe/Oslo") > 0)', list],
    ['a wide pattern', 'value.matches("(.?){500}b")', 'a'.repeat(1_000_000)],
  ])('is limited for %s', (_name, text, value) => {
    expect(evaluate(text, value)).toMatch(/^the cost limit/);
  });

  it('allows a loop over a large record, and a pattern that would backtrack', () => {
    const items = JSON.stringify(Array.from({ length: 20_000 }, (_, index) => ({ price: index, sku: 'x' })));
    expect(evaluate('value.exists(item, item.price == 19999 && item.sku == "x")', items)).toBe(true);
    expect(evaluate('value.matches("^(a+)+$")', `${'a'.repeat(10_000)}!`)).toBe(false);
  });

  it('is limited by the size and the depth of a document', () => {
    expect(evaluate('value[0] == 1', `[${'1,'.repeat(200_000)}1]`)).toMatch(/more than 200000 values/);
    expect(evaluate('valueText.startsWith("[1")', `[${'1,'.repeat(200_000)}1]`)).toBe(true);
    expect(evaluate('value == 1', `${'['.repeat(5000)}${']'.repeat(5000)}`)).toMatch(/32 levels/);
    expect(evaluate('value != null && !(null == value)', `${'['.repeat(100)}${']'.repeat(100)}`)).toBe(true);
    expect(evaluate('value == ""', Buffer.alloc(17 * 2 ** 20))).toMatch(/16 MiB/);
  });
});
