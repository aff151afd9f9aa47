// An embedded broker shares its event loop and the built-in modules with the test.
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { bootstrapProblem } from '../../../src/cli/client/connection/connection-problems.ts';
import { Broker, connect } from '../../../src/index.ts';
import { explainFailure } from '../../../src/toolkit/control-api/remote/failure-causes.ts';

async function start(options = {}) {
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }], ...options });
  onTestFinished(() => broker.stop());
  return broker;
}

test.each([{}, { brokers: 2 }])('%j takes topic names, and has a host and a port', async (options) => {
  const broker = await start({ ...options, topics: ['a', { name: 'b' }] });
  expect(await broker.topics()).toMatchObject([{ name: 'a' }, { name: 'b' }]);
  expect([broker.host, broker.port]).toEqual(['127.0.0.1', Number(broker.bootstrapServers.split(/[:,]/)[1])]);
});

test('every wait that fails after a pause of the process names the pause', async () => {
  const broker = await start();
  const remote = await connect(broker.bootstrapServers);
  const waits = [broker, remote].flatMap((kafka) => [
    kafka.records('orders', { atLeast: 1, timeoutMs: 100 }),
    kafka.records('orders', { atLeast: 1, timeoutMs: 100, filter: () => true }),
    kafka.waitFor({ topic: 'missing', timeoutMs: 100 }),
  ]);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
  for (const { reason } of await Promise.allSettled(waits)) {
    expect(reason.code).toBe('OTTLA_TIMEOUT');
    for (const text of [reason.message, reason.stack]) expect(text).toMatch(/event loop was blocked.*breakpoint/);
  }
});

test('only the broker that a client of spawnSync waited for warns, even if it stops at once', async () => {
  const brokers = [await start(), await start()];
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const address = brokers[0].bootstrapServers;
  // Wine may close the sockets of a process only after it has reported the exit.
  const client = `const socket = net.connect(${address.split(':')[1]}, '127.0.0.1', () => setTimeout(() => socket.destroy(), 3000))`;
  spawnSync(process.execPath, ['-e', client]);
  await Promise.all(brokers.map((each) => each.stop()));
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringMatching(`${address}.*blocked.*spawnSync`)]);
});

test.each([
  ['127.0.0.1', true],
  ['kafka.invalid', false],
])('a timeout at %s suggests a blocked event loop: %s', async (host, isSuggested) => {
  const address = { host, port: 1 };
  const error = Object.assign(new Error('late'), { code: 'ETIMEDOUT', isConnectTimeout: true, reason: 'late' });
  const errors = [
    await bootstrapProblem({ properties: {} }, [{ address, error, security: null }]),
    await explainFailure({ address }, { error, phase: 'sent' }, {}),
  ];
  for (const { message } of errors) expect(message.includes('spawnSync')).toBe(isSuggested);
});

test('the bundle calls no stub of a built-in function after it was restored', async () => {
  const program = `
    const { Broker, connect } = require(${JSON.stringify(join(import.meta.dirname, '../../../dist/bundle/load.cjs'))});
    const modules = ['crypto', 'os', 'dns', 'child_process', 'fs', 'net', 'tls', 'http', 'zlib', 'path', 'util'];
    const stubbed = [...modules.map((name) => require(name)), Math, Date, JSON, process, globalThis].flatMap((owner) =>
      Object.entries(Object.getOwnPropertyDescriptors(owner))
        .filter(([name, { value, writable }]) => writable && typeof value === 'function' && /^[a-z]/.test(name))
        .map(([name, { value }]) => ({ owner, name, value })));
    const stale = new Set();
    async function use() {
      const broker = await Broker.start({ port: 0, ephemeral: true, tls: true });
      await broker.produce('orders', [{ value: 'a' }]);
      await (await connect(broker.bootstrapServers, { ca: broker.caCertificate })).records('orders');
      await broker.reset();
      await broker.stop();
    }
    for (const { owner, name, value } of stubbed) {
      owner[name] = new Proxy(value, { apply(...call) {
        if (owner[name] === value && new Error().stack.split('\\n')[2].includes('bundle')) stale.add(name);
        return Reflect.apply(...call);
      } });
    }
    use().then(async () => {
      for (const { owner, name, value } of stubbed) owner[name] = value;
      await use();
      console.log(JSON.stringify([...stale]));
    });`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program]);
  expect(JSON.parse(stdout)).toEqual([]);
});
