import { expect, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { run } from '../../support/processes.ts';

test.runIf(process.platform === 'linux').each([
  ['kill -34 $$', 162],
  ['kill -64 $$', 192],
  ['kill -KILL $$', 137],
  ['exit 34', 34],
  ['exit 0', 0],
])('"ottla run" reports the end of "%s" as a shell does', { timeout: 60_000 }, async (script, expected) => {
  const { exitCode } = await run(process.execPath, [ottlaMainPath(), 'run', '--', 'sh', '-c', script]);
  expect(exitCode).toBe(expected);
});
