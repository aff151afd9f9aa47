// The standard input of `ottla produce`, as editors and shells save it. Each input arrives whole and byte by byte.
import { Readable } from 'node:stream';
import { afterAll, describe, expect, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';

const broker = await Broker.start({ port: 0, ephemeral: true });
afterAll(() => broker.stop());
const cli = clientCli('--bootstrap', broker.bootstrapServers);
const utf16 = (text: string) => Buffer.from(text, 'utf16le');
let topics = 0;

describe.each([
  ['whole', (bytes: Buffer) => [bytes]],
  ['byte by byte', (bytes: Buffer) => [...bytes].map((byte) => Buffer.of(byte))],
])('%s', (_, chunksOf) => {
  async function produce(flags: string[], bytes: Buffer | string) {
    const topic = `t${topics++}`;
    await broker.createTopic(topic);
    const chunks = chunksOf(Buffer.from(bytes));
    const input = new Readable({ read: () => void setImmediate(() => input.push(chunks.shift() ?? null)) });
    const result = await cli(['produce', topic, ...flags], { input });
    return { ...result, values: result.exitCode === 0 ? (await broker.records(topic)).map(({ value }) => value) : [] };
  }

  test.each([
    ['UTF-16LE lines', [], utf16('\ufeffMüller 😀\r\nb\r\n'), ['Müller 😀', 'b']],
    ['UTF-16BE lines', [], utf16('\ufeffMüller 😀\r\nb').swap16(), ['Müller 😀', 'b']],
    ['UTF-16 with a delimiter', ['--delimiter', ';'], utf16('\ufeffa;b'), ['a', 'b']],
    ['a UTF-8 byte order mark with a delimiter', ['--delimiter', ';'], '\ufeffa;b', ['a', 'b']],
    ['only a byte order mark', [], utf16('\ufeff'), []],
    ['concatenated JSON files', ['--json'], '\ufeff{"value":1}\r{"value":2}\r\r\n\ufeff{"value":3}\n', ['1', '2', '3']],
    [
      'an indented JSON array',
      ['--json'],
      utf16(`\ufeff\r\n${JSON.stringify([{ value: { a: [1, 2] } }, { value: '"],\\' }], null, 2)}\r\n`),
      ['{"a":[1,2]}', '"],\\'],
    ],
    ['concatenated files', [], '\ufeffa\r\n\ufeff\ufeffb\r\n\ufeff', ['a', 'b']],
    ['concatenated UTF-16 files', [], utf16('\ufeffa\r\n\ufeffb\r\n'), ['a', 'b']],
    ['concatenated files with a delimiter', ['--delimiter', ';'], '\ufeffa;\ufeffb;', ['a', 'b']],
    ['lines that end in CR', [], '\ufeffa\r\rb\r\ufeffc\r', ['a', '', 'b', 'c']],
    ['keyed lines that end in CR', ['--key-separator', ';'], 'a;1\rb;2', ['1', '2']],
    ['doubled carriage returns', [], 'a\r\r\nb\r\r\n', ['a', 'b']],
    ['a CR inside a line', [], 'a\rb\nc\rd', ['a\rb', 'c\rd']],
    ['a CR in binary data', [], '\x08\r\x10a', ['\x08\r\x10a']],
    ['a CR with a delimiter', ['--delimiter', ''], 'a\rb', ['a\rb']],
    ['an empty JSON array', ['--json'], '[ ]\n', []],
  ])('reads %s', async (_, flags, bytes, values) => {
    const result = await produce(flags, bytes);
    expect([result.stderr.includes('ottla:'), result.values.map(String)]).toEqual([false, values]);
    expect(result.exitCode).toBe(0);
  });

  test.each([
    [[], '\n{\n  "a": 1\n}\n', 4, ['spans several lines']],
    [[], '[{"a":1},\n{"a":2}]\n', 2, ['spans several lines']],
    [[], '{"a":1}\n{\n', 2, []],
    [[], '[main] started,\n', 1, []],
    [['--json'], '{"value":1}\n{"value":2,"timestamp":5}\n{"value":3,"timestamp":6}', 3, ['line 2 is older']],
    [['--timestamp', '1h'], 'a', 1, []],
  ])('warns only of a likely mistake with the flags %j and the input %j', async (flags, bytes, count, warnings) => {
    const { stderr, values } = await produce(flags, bytes);
    expect(stderr.match(/warning: .*/g) ?? []).toEqual(warnings.map((text) => expect.stringContaining(text)));
    expect(values).toHaveLength(count);
  });

  test.each([
    [['--delimiter', ''], utf16('\ufeffa\r\n')],
    [[], Buffer.of(0, 1, 0, 2, 0xff)],
  ])('keeps the bytes with the flags %j', async (flags, bytes) => {
    expect((await produce(flags, bytes)).values).toEqual([bytes]);
  });

  test.each([
    [[], Buffer.of(0xff, 0xfe, 0x61), /UTF-16.*--delimiter ''/],
    [[], Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0), /NUL.*Save it as UTF-8/],
    [['--json'], utf16('{"value":"ü"}\n'), /line 1: .*NUL.*Save it as UTF-8/],
    [['--json'], '[{"value":1},\n{"valeu":2}]', /records\[1\].*valeu.*1 record was written/],
    [['--json'], '[{"value":1},{"value":2}', /array is not closed/],
    [['--json'], '[{"value":1},]', /records\[1\] is missing/],
    [['--json'], '[{"value":1}]\n{"value":2}', /text after/],
    [['--json'], '{\n  "value": 1\n}\n', /line 1.*jq -c/],
  ])('refuses bad input with the flags %j', async (flags, bytes, message) => {
    expect(await produce(flags, bytes)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(message) });
  });
});

test('no key keeps a byte order mark, and a mark inside a line is reported', async () => {
  await broker.createTopic('marks');
  const { stderr } = await cli('produce marks --key-separator ;', { input: '\ufeffa;1\r\n\ufeffb;2\ufeffc;3' });
  expect(stderr).toContain('byte order mark');
  const records = await broker.records('marks');
  expect(records.map(({ key, value }) => `${key}=${value}`)).toEqual(['a=1', 'b=2\ufeffc;3']);
});

test.each(['a\rb\rc\n', 'a\nb\rc\rd\r'])('the mixed line ends of %j are reported', async (input) => {
  expect((await cli('produce mixed', { input })).stderr).toContain("--delimiter '\\r'");
});
