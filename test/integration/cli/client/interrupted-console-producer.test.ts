import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';

it.skipIf(process.platform === 'win32')(
  'stops a --sync producer at Ctrl-C before the lines that it has read',
  async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
    const flags = `--bootstrap-server ${kafka.bootstrapServers} --topic lines --sync --command-property linger.ms=20`;
    const child = spawn(process.execPath, ['dist/bundle/main.cjs', 'kafka-console-producer', ...flags.split(' ')]);
    onTestFinished(() => void child.kill('SIGKILL'));
    child.stdin.write('line\n'.repeat(300));
    await vi.waitFor(async () => expect(await kafka.records('lines')).not.toEqual([]), { timeout: 10_000 });
    child.kill('SIGINT');
    await once(child, 'exit');
    expect((await kafka.records('lines')).length).toBeLessThan(300);
  },
);
