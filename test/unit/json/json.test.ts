import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../../src/base/steps.ts';
import { BYTES_PER_STEP } from '../../../src/toolkit/json/json-literals.ts';
import { assertJson, JsonSyntaxError } from '../../../src/toolkit/json/json-reader.ts';
import { writeJson } from '../../../src/toolkit/json/json-writer.ts';
import { SeededRandom } from '../../fuzz/seeded-random.ts';

const check = (text: string, limits = {}) => assertJson(Buffer.from(text), { depthMax: 100, ...limits });

function accepts(parse: () => unknown, errorType: new () => Error): boolean {
  try {
    parse();
    return true;
  } catch (error) {
    if (error instanceof errorType) return false;
    throw error;
  }
}

describe('the JSON reader', () => {
  it('accepts exactly what JSON.parse accepts', () => {
    const random = new SeededRandom(1);
    const valid = ['{"a":[1,-0.5e+3,true,{}],"\\u00e9\\n":null}', '[[],"é\\"",false,10E2]', ' 0 ', '{"a":{"b":"c"}}'];
    const pieces = ['', ...'{}[]",:\\ \t\n\x01\x7f\u00a0-+.eEu019tfn/'];
    const verdicts = new Set<boolean>();
    for (let round = 0; round < 5000; round++) {
      let text = random.pick(valid);
      for (let edits = 1 + random.nextInt(2); edits > 0; edits--) {
        const position = random.nextInt(text.length + 1);
        text = text.slice(0, position) + random.pick(pieces) + text.slice(position + random.nextInt(2));
      }
      const isValid = accepts(() => JSON.parse(text), SyntaxError);
      verdicts.add(isValid);
      if (accepts(() => runToCompletion(check(text)), JsonSyntaxError) !== isValid) expect.fail(JSON.stringify(text));
    }
    expect(verdicts.size).toBe(2);
  });

  it('stops at a limit, before it reaches a later syntax error', () => {
    expect(() => runToCompletion(check(`${'['.repeat(101)}x`))).toThrow('more than 100 levels of nesting');
    expect(() => runToCompletion(check('[1,2,3,x', { valuesMax: 3 }))).toThrow('more than 3 values');
  });

  it.each([
    ['a string', `"${'a'.repeat(10 * BYTES_PER_STEP)}"`],
    ['escapes', `"${'\\n'.repeat(5 * BYTES_PER_STEP)}"`],
    ['an array', `[${'1,'.repeat(5 * BYTES_PER_STEP)}1]`],
  ])('yields within %s', (_name, text) => {
    expect([...check(text)].length).toBeGreaterThan(8);
  });
});

it('the JSON writer produces the same value as JSON.stringify, in short steps', () => {
  const long = `a${'😀\u202e\0'.repeat(BYTES_PER_STEP / 2)}`;
  const rows = Array.from({ length: 10_000 }, (_, index) => ({ index, none: undefined, list: [undefined, [], {}] }));
  const bytes = Buffer.alloc(3 * BYTES_PER_STEP + 1, 'abcde');
  const output = { text: '' };
  const parts: string[] = [];
  for (const _step of writeJson({ long, rows, bytes, none: undefined }, output)) {
    parts.push(output.text);
    output.text = '';
  }
  const written = JSON.stringify(JSON.parse(parts.join('') + output.text));
  expect(written === JSON.stringify({ long, rows, bytes: bytes.toString('base64') })).toBe(true);
  expect(Math.max(...parts.map((part) => part.length))).toBeLessThan(6 * BYTES_PER_STEP);
});
