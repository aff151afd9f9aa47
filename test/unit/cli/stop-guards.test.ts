/** `ottla stop` signals only the one process that it is sure of. The processes and the signals here are fakes. */
import { afterEach, expect, test, vi } from 'vitest';
import { runControlCommand } from '../../../src/cli/control-commands.ts';
import { runningInstances } from '../../../src/cli/running-brokers.ts';
import { isRunning } from '../../../src/io/process-identity.ts';

vi.mock('../../../src/cli/running-brokers.ts', async (original) => ({
  ...(await original<object>()),
  runningInstances: vi.fn(),
  isSelected: () => true,
}));
vi.mock('../../../src/io/process-identity.ts');
afterEach(() => vi.restoreAllMocks());

const serving = { pid: process.pid, startTime: null, state: 'serving', brokers: [], dataDirectories: [] };

test.each([
  ['signals a serving process', [serving], true, 'stopping', [[process.pid, 'SIGTERM']]],
  ['signals none of several matching processes', [serving, { ...serving }], true, 'ambiguous', []],
  ['does not abort a shutdown with a second signal', [{ ...serving, state: 'stopping' }], true, 'stopping', []],
  ['does not signal the id of a process that has just ended', [serving], false, 'stopped', []],
])('stop %s', async (_, instances, isAlive, state, signals) => {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  const log = vi.spyOn(console, 'log').mockReturnValue();
  vi.mocked(runningInstances).mockResolvedValue(instances as never);
  vi.mocked(isRunning).mockReturnValue(isAlive);
  await runControlCommand({ kind: 'stop', selector: { kind: 'default' }, json: true, timeoutMs: 0 });
  expect(kill.mock.calls).toEqual(signals);
  expect(JSON.parse(log.mock.calls[0][0])).toMatchObject({ state });
});
