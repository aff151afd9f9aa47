// Repeats a slow, deterministic proof only when what it is about has changed.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { repositoryPath } from './processes.ts';

function filesOf(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => !/^(node_modules|target|__pycache__)$/.test(name));
  return names.sort().flatMap((name) => filesOf(join(path, name)));
}

/**
 * Returns whether the test file must define its tests. Its `.key` file has the digest of the test file and of `inputs`,
 * which are relative to its folder, from the last run with OTTLA_RECORD=1 in which every test passed.
 */
export function needsProof(testFile: string, inputs: readonly string[]): boolean {
  const hash = createHash('sha256');
  for (const file of [testFile, ...inputs.flatMap((input) => filesOf(join(testFile, '..', input)))])
    hash.update(`${relative(repositoryPath, file).replaceAll('\\', '/')}\0`).update(readFileSync(file));
  const key = `${hash.digest('hex')}\n`;
  const keyFile = testFile.replace(/\.test\.ts$/, '.key');

  if (process.env['OTTLA_RECORD'] !== '1') {
    test('has been proved for the current files', () => {
      const command = `OTTLA_RECORD=1 npx vitest run ${relative(repositoryPath, testFile)}`;
      expect(existsSync(keyFile) && readFileSync(keyFile, 'utf8'), `Prove it again with: ${command}`).toBe(key);
    });
    return false;
  }
  // biome-ignore lint/correctness/noEmptyPattern: Vitest needs a destructured first parameter.
  afterAll(({}, file) => {
    const hasPassed = (task): boolean => (task.tasks ? task.tasks.every(hasPassed) : task.result?.state === 'pass');
    if (hasPassed(file)) writeFileSync(keyFile, key);
  });
  return true;
}
