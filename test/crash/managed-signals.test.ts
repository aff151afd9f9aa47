// A terminal sends its signals to a launcher and to its broker alike.
import { describe, expect, test } from 'vitest';
import { startManaged } from '../support/clusters/managed.ts';

const EPHEMERAL = ['--port', '0', '--ephemeral'];

describe.skipIf(process.platform === 'win32')('a managed broker (needs signals)', () => {
  test.each(['SIGINT', 'SIGHUP', 'SIGTERM'] as const)('stops at %s', async (signal) => {
    const managed = await startManaged(EPHEMERAL);
    managed.child.kill(signal);
    expect(await managed.exited).toBe(0);
  });

  test.each(['SIGTERM', 'standard input closed'])('of a JVM outlasts the terminal, until %s', async (cause) => {
    const managed = await startManaged(EPHEMERAL, { env: { OTTLA_IGNORE_TERMINAL_SIGNALS: '1' } });
    for (const signal of ['SIGINT', 'SIGHUP', 'SIGQUIT'] as const) {
      managed.child.kill(signal);
      expect(await managed.call('/topics')).toEqual([]);
    }

    await (cause === 'SIGTERM' ? managed.stop() : managed.closeInput());
    expect(await managed.exited).toBe(0);
    await expect.poll(() => managed.output()).toContain(cause);
  });
});
