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
const ALWAYS_NEEDED =
  'buffer crypto diagnostics_channel dns events fs net path process stream timers url util vm'.split(' ');
const EMBEDDED = "ottla.Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] })";

/**
 * Starts a broker in a process of its own, which reports what it has loaded, and again for each input. Only the built-in modules that
 * Ottla itself requests count, because their own dependencies differ between releases of Node.js.
 */
function started(call: string, { args = [] } = {}) {
  const program = join(folder.path, 'program.cjs');
  writeFileSync(
    program,
    `const { read, writeSync } = require('node:fs');
    const requested = new Set();
    const Module = require('node:module');
    for (const [owner, method] of [[Module.prototype, 'require'], [process, 'getBuiltinModule']]) {
      const load = owner[method];
      owner[method] = function (name) {
        if (Module.isBuiltin(name)) requested.add(name.replace('node:', ''));
        return load.call(this, name);
      };
    }
    const ottla = require(${JSON.stringify(join(repositoryPath, 'dist/bundle/load.cjs'))});
    ${call}.then(function report(broker) {
      const builtIns = [...requested].filter((name) => !${JSON.stringify(ALWAYS_NEEDED)}.includes(name));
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
