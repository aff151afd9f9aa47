// Lists what a plain start loads. If this fails, load the new code on first use; scripts/bundle-parts.js explains how.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { repositoryPath, temporaryFolder } from '../support/processes.ts';

vi.setConfig({ testTimeout: 60_000 });
const folder = temporaryFolder('plain-start');
afterAll(() => folder.remove());

const CORE = ['entry', 'core', 'rolldown-runtime'];
const EMBEDDED = "ottla.Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] })";

/** Starts a broker in a process of its own. It reports what it has loaded beyond the built-in modules that it always needs, and again for each input. */
function started(call: string, { args = [] } = {}) {
  // The program is a file and has no IPC channel, because --eval and a channel load modules themselves.
  const program = join(folder.path, 'program.cjs');
  writeFileSync(
    program,
    `for (const name of ['cluster', 'crypto', 'dns', 'net', 'process', 'vm']) require(name);
    const { read, writeSync } = require('node:fs');
    const before = process.moduleLoadList.length;
    const ottla = require(${JSON.stringify(join(repositoryPath, 'dist/bundle/load.cjs'))});
    ${call}.then(function report(broker) {
      const builtIns = process.moduleLoadList.slice(before).flatMap((line) => /^NativeModule (?!internal)(.*)/.exec(line)?.[1] ?? []);
      writeSync(3, JSON.stringify({ address: broker?.bootstrapServers, parts: [...ottla.parts.loaded.keys()], builtIns: builtIns.sort() }));
      read(3, (_error, count) => (count > 0 ? report(broker) : process.exit()));
    });`,
  );
  const child = spawn(process.execPath, [program, ...args], { env: {}, stdio: ['ignore', 'ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const next = async () => JSON.parse((await once(child.stdio[3], 'data'))[0]);
  return { first: next(), again: () => child.stdio[3].write('?') && next() };
}

async function roundTrip(address: string) {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 10 })];
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'first' }] });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve() }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
}

test('an embedded start and a round trip load only what they use', async () => {
  const broker = started(EMBEDDED);
  const { address, ...loaded } = await broker.first;
  expect(loaded).toEqual({ parts: [...CORE, 'embedded'], builtIns: ['os'] });
  await roundTrip(address);
  expect(await broker.again()).toEqual({
    address,
    parts: [...CORE, 'embedded', 'requests', 'groups'],
    builtIns: ['os'],
  });
});

test('the command loads only what it uses before its banner', async () => {
  const { first } = started('ottla.runCommandLine()', { args: ['--ephemeral', '--port', '0'] });
  expect(await first).toEqual({
    // Without /proc, the record of the process needs a socket.
    parts: [...CORE, 'cli', ...(process.platform === 'linux' ? [] : ['sockets'])],
    builtIns: ['module', 'os', 'tty', 'worker_threads'],
  });
});
