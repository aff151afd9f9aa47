import { unzipSync } from 'fflate';
import { entriesSync } from 'tar';
import { afterEach, expect, test, vi } from 'vitest';
import { readTar, writeTar, writeZip } from '../../scripts/packaging/archive-formats.ts';

const files = ['empty', 'bin/ottla', 'größe', `${'folder/'.repeat(40)}${'n'.repeat(150)}`, '@scope/a', 'last'].map(
  (path, index) => ({ path, content: Buffer.alloc(index * 256, path) }),
);

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

test('archives keep empty files, and names that are long or not ASCII', () => {
  expect(readTar(writeTar(files))).toEqual(files);
  const unzipped = Object.entries(unzipSync(writeZip(files)));
  expect(unzipped.map(([path, bytes]) => ({ path, content: Buffer.from(bytes) }))).toEqual(files);
});

test('a tar file marks the executable files', () => {
  const tar = writeTar([files[0]!, { ...files[1]!, isExecutable: true }]);
  expect(Array.from(entriesSync(tar), ({ mode }) => mode)).toEqual([0o644, 0o755]);
});

test('archives do not depend on the time or the time zone', () => {
  const first = [writeTar(files), writeZip(files)];
  vi.setSystemTime('2031-07-01');
  vi.stubEnv('TZ', 'Pacific/Chatham');
  expect([writeTar(files), writeZip(files)]).toEqual(first);
});
