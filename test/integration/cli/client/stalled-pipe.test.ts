import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';

it
  .skipIf(process.platform === 'win32')
  .each([
    'consume lines --from-beginning --group all --bootstrap',
    'kafka-console-consumer --topic lines --from-beginning --group all --bootstrap-server',
  ])('commits all that a full pipe has accepted, and leaves no partial record, at SIGTERM: %s', async (line) => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
  await kafka.produce(
    'lines',
    Array.from({ length: 8000 }, () => ({ value: 'v'.repeat(1000) })),
  );
  const child = spawn(process.execPath, ['dist/bundle/main.cjs', ...line.split(' '), kafka.bootstrapServers]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const closed = once(child, 'close');
  let bytes = 0;
  child.stdout.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
  });
  while (bytes < 5_000_000) await once(child.stdout, 'data');
  child.stdout.pause();
  await setTimeout(500);
  child.kill('SIGTERM');
  await once(child, 'exit');
  child.stdout.resume();
  await closed;
  expect((await kafka.group('all')).partitions).toMatchObject([{ committedOffset: bytes / 1001 }]);
});
