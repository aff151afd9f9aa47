import { expect, test } from 'vitest';
import { filesOutside, SHARDS } from '../support/gate/shards.ts';
import { findSuites } from '../support/gate/suites.ts';
import { repositoryPath } from '../support/processes.ts';

const { compat } = findSuites(repositoryPath);
const filesIn = (choice?: string) => compat.filter((file) => !filesOutside(choice).includes(file));

test('each file of a shard is a compatibility test, and is in no other shard', () => {
  expect(compat).toEqual(expect.arrayContaining(SHARDS.flat()));
  expect(new Set(SHARDS.flat()).size).toBe(SHARDS.flat().length);
});

test('the rotation runs every file, and so does a run without a shard', () => {
  const hashes = SHARDS.map((_, index) => index.toString(16).padStart(8, '0').padEnd(40, 'f'));
  expect(hashes.map(filesIn)).toEqual(SHARDS.map((_, index) => filesIn(String(index + 1))));
  expect(new Set(hashes.flatMap(filesIn))).toEqual(new Set(compat));
  expect(filesIn('1').length).toBeLessThan(compat.length);
  expect([filesIn(), filesIn('all')]).toEqual([compat, compat]);
});

test.each(['0', '99', 'first', ''])('the shard "%s" is refused', (choice) => {
  expect(() => filesOutside(choice)).toThrow('Use a number from 1 to');
});
