import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { releases } from '../../release/fixture.ts';
import { codeIn, textToRun } from './changes.ts';
import { expectOnlyDifferences } from './verdict.ts';

test('every release has a test file here', () => {
  expect(releases.filter((name) => !existsSync(join(import.meta.dirname, `${name}.test.ts`)))).toEqual([]);
});

test('released code runs unless a later file has it', () => {
  const text = "const a = 1;\ntest('one', () => check(a));\ntest('two', () => check(2));\n";
  const toRun = (later: string, helper = 'help(1);') => textToRun([text, 'help(1);'], [codeIn([later, helper])]);
  expect(toRun(`${text.replace('one', 'first')}test('three', () => check(3));\n`)).toBeNull();
  expect(toRun(text.replace('2', '3'))).toBe(text.replace("test('two'", "test.only('two'"));
  expect(toRun(text.replace('1', '0'))).toBe(text);
  expect(toRun(text, 'help(2);')).toBe(text);
});

test('a listed test must fail with its listed error, and no other may fail', () => {
  const listed = { test: 'faults do not apply to the restarted broker', error: 'expected 3 to be 2' };
  const verdict = (failures) => () =>
    expectOnlyDifferences('95cfd12', 'test/unit/control-api/faults/cluster.test.ts', failures);
  expect(verdict([listed])).not.toThrow();
  expect(verdict([])).toThrow('no longer fails');
  expect(verdict([{ ...listed, error: 'timed out' }])).toThrow('fails: timed out');
  expect(verdict([listed, { ...listed, test: 'another' }])).toThrow('"another" fails');
});
