// A project installs the tarball, and runs its broker in the background, on Linux and under Wine.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePort, type RunningProcess, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { outputOf } from './smoke.ts';
import { startWindows } from './windows-node.ts';
import { prepareWine } from './wine.ts';

const toolchain = await prepareWine();

const program = (port: number) => `
  const { Kafka, logLevel } = require('kafkajs');
  const kafka = new Kafka({ brokers: ['localhost:${port}'], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })];
  (async () => {
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'hello' }] });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const { message } = await new Promise((resolve) => consumer.run({ eachMessage: async (each) => resolve(each) }));
    console.log(String(message.value));
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  })();`;

async function workDay(folder: string, shell: (line: string) => RunningProcess): Promise<void> {
  const port = await freePort();
  const [{ filename }] = JSON.parse(
    await runOrThrow('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', folder]),
  );
  writeFileSync(join(folder, 'package.json'), '{}');
  writeFileSync(join(folder, 'ottla.yaml'), `port: ${port}\ntopics: [orders]\n`);
  writeFileSync(join(folder, 'app.js'), program(port));
  await outputOf(shell(`npm install ./${filename} kafkajs`));

  expect(await outputOf(shell('npx ottla start --detach'))).toContain(`npx ottla stop --port ${port}`);
  try {
    // kafkajs sets a negative timeout.
    expect(await outputOf(shell('node --disable-warning=TimeoutNegativeWarning app.js'))).toBe('hello\n');
  } finally {
    expect(await outputOf(shell('npx ottla stop'))).toContain('Stopped Ottla');
  }
  expect(readdirSync(join(folder, 'data'))).toContain('.kafka_cleanshutdown');
  expect(readFileSync(join(folder, `.ottla/ottla-${port}.log`), 'utf8')).toContain('"msg":"stopped"');
}

test('a detached broker serves kafkajs and stops cleanly', async () => {
  const { path, remove } = temporaryFolder('background');
  onTestFinished(remove);
  await workDay(path, (line) => startProcess('sh', ['-c', line], { cwd: path }));
});

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('under Wine', toolchain), () => {
  test('a detached broker serves kafkajs and stops cleanly', { timeout: 900_000 }, async () => {
    const windows = await startWindows(toolsOf(toolchain));
    onTestFinished(windows.stop);
    const folder = join(windows.drive, 'my app');
    mkdirSync(folder);
    await workDay(folder, (line) => windows.cmd(line, folder));
  });
});
