/** Cleaning up removes only what this process created. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { acquireFileLock } from '../../../src/io/file-lock.ts';
import { removeTemporaryDirectory } from '../../../src/io/private-files.ts';
import { removeLocalKerberos } from '../../../src/local/kerberos/local-kerberos.ts';
import { temporaryFolder } from '../../support/processes.ts';

function newFolder() {
  const folder = temporaryFolder('removal-guards');
  onTestFinished(() => folder.remove());
  return folder.path;
}

test('releasing a lock leaves the file of a process that has taken it over', () => {
  const path = join(newFolder(), '.lock');
  const lock = acquireFileLock(path);
  writeFileSync(path, 'theirs');
  lock.release();
  expect(readFileSync(path, 'utf8')).toBe('theirs');
});

test.each([
  ['a directory that was not created as a temporary one', 'notes.txt', removeTemporaryDirectory],
  ["a file that has only the name of the KDC's state", 'ottla-kdc.json', removeLocalKerberos],
])('%s is not removed', (_, name, remove) => {
  const folder = newFolder();
  writeFileSync(join(folder, name), 'theirs');
  remove(folder);
  expect(readFileSync(join(folder, name), 'utf8')).toBe('theirs');
});
