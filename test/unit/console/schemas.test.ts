import { describe, expect, it } from 'vitest';
import { draftOf, NULL } from '../../../src/toolkit/console/produce/draft.ts';
import {
  type Encoding,
  encodingOf,
  type PartDraft,
  partDraftOf,
  produceCallOf,
} from '../../../src/toolkit/console/produce/encoding.ts';
import { type DiffLine, diffLines, withoutDistantLines } from '../../../src/toolkit/console/schemas/line-diff.ts';
import { formOf, newSchemaOf } from '../../../src/toolkit/console/schemas/schema-form.ts';
import { diffSchemas } from '../../../src/toolkit/console/schemas/schema-lines.ts';
import { jsonProblemOf, prettyJson } from '../../../src/toolkit/console/values/pretty-json.ts';

const SIGNS = { same: ' ', removed: '-', added: '+' };
const signed = ({ change, text }: DiffLine) => `${SIGNS[change]}${text}`;
const without = (lines: readonly DiffLine[], change: DiffLine['change']) =>
  lines.filter((line) => line.change !== change).map(({ text }) => text);

describe('pretty JSON', () => {
  it('keeps digits and order, and puts short containers on one line', () => {
    const json = '{"b":9007199254740993,"2":1.10,"__proto__":[{"type":["null","long"]},{}],"e":[]}';
    expect(prettyJson(json).split('\n')).toEqual([
      '{',
      '  "b": 9007199254740993,',
      '  "2": 1.10,',
      '  "__proto__": [',
      '    {"type": ["null", "long"]},',
      '    {}',
      '  ],',
      '  "e": []',
      '}',
    ]);
  });

  it.each(['"long"', '{}', '{"a":', '['.repeat(100_000) + ']'.repeat(100_000)])('leaves text %# as it is', (text) => {
    expect(prettyJson(text) === text).toBe(true);
  });

  it('does not grow with the product of depth and width', () => {
    const json = `${'['.repeat(900)}${Array(10_000).fill(1)}${']'.repeat(900)}`;
    expect(prettyJson(json).length).toBeLessThan(30 * json.length);
    expect(prettyJson(json).replace(/\s/g, '') === json).toBe(true);
  });

  it('names the place of a syntax error', () => {
    expect([jsonProblemOf('{\n"a":1,}'), jsonProblemOf(' 1 ')]).toEqual(['unexpected "}" at line 2, column 7', null]);
  });
});

describe('a difference', () => {
  function commonLength(a: readonly string[], b: readonly string[]): number {
    let row = Array<number>(b.length + 1).fill(0);
    for (const line of a) {
      const next = [0];
      for (const [index, other] of b.entries()) {
        next.push(line === other ? row[index]! + 1 : Math.max(row[index + 1]!, next[index]!));
      }
      row = next;
    }
    return row[b.length]!;
  }

  it('is the shortest one, for every pair of texts of up to four lines', () => {
    const texts: string[][] = [[]];
    for (const text of texts) if (text.length < 4) texts.push(...['a', 'b', 'c'].map((line) => [...text, line]));
    const wrong = texts.flatMap((before) =>
      texts.flatMap((after) => {
        const { lines, isMinimal } = diffLines({ before, after });
        const same = lines.filter(({ change }) => change === 'same').length;
        const actual = [without(lines, 'added'), without(lines, 'removed'), same, isMinimal];
        const expected = [before, after, commonLength(before, after), true];
        return JSON.stringify(actual) === JSON.stringify(expected) ? [] : { before, after };
      }),
    );
    expect(wrong).toEqual([]);
  });

  it('gives up on texts that differ too much, and still accounts for every line', () => {
    const numbered = (prefix: string) => ['{', ...Array.from({ length: 20_000 }, (_, index) => prefix + index), '}'];
    const [before, after] = [numbered('a'), numbered('b')];
    const { lines, isMinimal } = diffLines({ before, after });
    expect([isMinimal, lines.length]).toEqual([false, 40_002]);
    expect([without(lines, 'added').join(), without(lines, 'removed').join()]).toEqual([before.join(), after.join()]);
  });

  it('finds distant changes in a long text, and hides the lines between them', () => {
    const before = Array.from({ length: 20_000 }, (_, index) => String(index));
    const { lines } = diffLines({ before, after: before.with(1, 'x').slice(0, -1) });
    const rows = withoutDistantLines(lines).map((row) => (typeof row === 'number' ? row : signed(row)));
    expect(rows).toEqual([' 0', '-1', '+x', ' 2', ' 3', ' 4', 19_991, ' 19996', ' 19997', ' 19998', '-19999']);
  });

  it('of schemas includes references, but not the comma before a new field', () => {
    const schema = (version: number, names: string[]) => ({
      type: 'AVRO' as const,
      schema: JSON.stringify({ fields: names.map((name) => ({ name })) }),
      references: [{ name: 'Money', subject: 'money', version }],
    });
    const { lines } = diffSchemas({ before: schema(1, ['a']), after: schema(2, ['a', 'b']) });
    expect(lines.filter(({ change }) => change !== 'same').map(signed)).toEqual([
      '-// Reference Money: money, version 1',
      '+// Reference Money: money, version 2',
      '+    {"name": "b"}',
    ]);
  });
});

describe('the form for a schema', () => {
  const withReferences = (...rows: [string, string, string][]) =>
    newSchemaOf({
      ...formOf(undefined),
      references: rows.map(([name, subject, version]) => ({ name, subject, version })),
    });

  it('skips blank references, and takes an empty version as the latest', () => {
    expect(withReferences(['', '', ''], ['A', 'a', ''], ['B', 'b', '2']).references).toEqual([
      { name: 'A', subject: 'a', version: -1 },
      { name: 'B', subject: 'b', version: 2 },
    ]);
  });

  it('names an incomplete reference', () => {
    expect(() => withReferences(['', '', ''], ['A', '', ''])).toThrow('Reference 2 needs a name and a subject.');
    expect(() => withReferences(['A', 'a', '0'])).toThrow('The version of reference 1 must be a positive number');
  });
});

describe('a produce call with a schema', () => {
  const json = '{"id":9007199254740993}';
  const inHeader = partDraftOf(Uint8Array.of(8, 1), {
    schema: { id: 7, type: 'PROTOBUF', message: 'shop.Line', idIn: 'header' },
    json,
  });
  const inPrefix = partDraftOf(Uint8Array.of(0, 0, 0, 0, 3, 2), { schema: { id: 3, type: 'AVRO' }, json: '1' });
  const edited = (draft: PartDraft, text: string): PartDraft => ({ ...draft, content: { format: 'Text', text } });
  const chosen = (draft: PartDraft, changes: Partial<Encoding>): PartDraft => ({
    ...draft,
    choice: { ...encodingOf(draft.stored!.schema), ...changes },
  });
  const headers = ['__value_schema_id', 'trace'].map((name) => ({ name, value: draftOf(Uint8Array.of(1)) }));
  function callOf(key: PartDraft, value: PartDraft, target?) {
    const { query, body } = produceCallOf({ key, value, headers, partition: null }, target);
    const [record] = JSON.parse(body);
    return { query: String(query), body, record, names: record.headers.map(({ name }: { name: string }) => name) };
  }

  it('sends the stored bytes and headers of an unchanged record', () => {
    expect(callOf(inPrefix, inHeader)).toMatchObject({
      query: '',
      record: { keyBase64: 'AAAAAAMC', valueBase64: 'CAE=' },
      names: ['__value_schema_id', 'trace'],
    });
  });

  it('keeps a plain key and a poison value in their own topic, but not in another that has schemas', () => {
    const [key, value] = [partDraftOf(Buffer.from('7'), undefined, 'key'), partDraftOf(Buffer.from('x'))];
    expect(callOf(key, value).record).toMatchObject({ keyBase64: 'Nw==', valueBase64: 'eA==' });
    expect(callOf(key, value, { key: {}, value: {} }).record).toMatchObject({ typedKey: '7', typedValue: 'x' });
    expect(callOf(key, partDraftOf(Buffer.from('{}'))).record).toMatchObject({ typedValue: '{}' });
  });

  it('keeps the schema, the message, the place and the text of an edited value, and drops its old header', () => {
    const text = '{\n "id": 9007199254740995 }';
    expect(callOf(inPrefix, edited(inHeader, text))).toMatchObject({
      query: 'valueSchema=7&valueMessage=shop.Line&schemaIdIn=header',
      record: { keyBase64: 'AAAAAAMC', typedValue: text },
      names: ['trace'],
    });
  });

  it('drops the header when the ID moves to the prefix, or the value becomes a tombstone', () => {
    expect(callOf(inPrefix, chosen(inHeader, { idIn: 'prefix' })).names).toEqual(['trace']);
    expect(callOf(inPrefix, { ...inHeader, content: NULL }).names).toEqual(['trace']);
  });

  it('leaves a field to the schema of another topic, and keeps the bytes of one for which that has none', () => {
    expect(callOf(inPrefix, inHeader, { key: null, value: { id: 9 } })).toMatchObject({
      query: '',
      record: {
        keyBase64: 'AAAAAAMC',
        typedValue: expect.stringContaining('993'),
        valueSchema: { message: 'shop.Line' },
      },
      names: ['trace'],
    });
  });

  it('refuses what the call cannot express', () => {
    expect(() => callOf(chosen(inPrefix, { schema: '' }), inHeader)).toThrow('Choose a subject for the key');
    expect(() => callOf(edited(inPrefix, '2'), edited(inHeader, '{}'))).toThrow('same place');
  });
});
