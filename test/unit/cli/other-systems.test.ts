// What differs on Windows and macOS, as far as it can be checked by changing `process.platform`.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listenAt, probe } from '../../../src/io/lock-socket.ts';
import { repositoryPath } from '../../support/processes.ts';

// Neither system has /proc.
vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  return {
    ...fs,
    openSync: (path: string, flags: number) => fs.openSync(fs.statSync(path).isDirectory() ? '' : path, flags),
  };
});

const { platform } = process;
const pretend = (value: string) => Object.defineProperty(process, 'platform', { value });
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-systems-'));
});

afterEach(() => {
  pretend(platform);
  rmSync(folder, { recursive: true });
});

test.skipIf(platform === 'win32')(
  'on macOS, the lock of a directory with a long path has a socket (needs Unix sockets)',
  () => {
    pretend('darwin');
    const directory = join(folder, 'x'.repeat(120));
    mkdirSync(directory);
    const path = join(directory, '.lock.1.sock');
    const socket = listenAt(path);
    expect(probe(path)).toBe('listening');
    socket?.close();
    expect(existsSync(path)).toBe(false);
  },
);

test('cmd.exe finds the command that the start script begins with', () => {
  const { scripts } = JSON.parse(readFileSync(join(repositoryPath, 'package.json'), 'utf8'));
  const [command] = scripts.start.split(' ');
  expect(command === 'node' || existsSync(join(repositoryPath, `${command}.cmd`))).toBe(true);
});
