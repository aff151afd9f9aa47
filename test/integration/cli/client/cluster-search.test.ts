import { readdirSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findLocalBrokers } from '../../../../src/cli/client/connection/local-brokers.ts';
import { startProcess } from '../../../support/processes.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original();
  return { ...fs, readdirSync: vi.fn(fs.readdirSync) };
});

test.runIf(process.platform === 'linux')('a command skips the open files of other programs (needs /proc)', async () => {
  const other = startProcess('sleep', ['60']);
  onTestFinished(() => other.stop());
  await findLocalBrokers([{ host: 'localhost', port: 0 }], true);
  expect(readdirSync).toHaveBeenCalledWith(`/proc/${process.pid}/fd`);
  expect(readdirSync).not.toHaveBeenCalledWith(`/proc/${other.pid}/fd`);
});
