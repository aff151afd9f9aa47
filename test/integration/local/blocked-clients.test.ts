// The warning about a blocked event loop needs a client that really waited.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { Kafka } from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';

async function warningsOf(options: object[], action: (brokers: Broker[]) => unknown): Promise<unknown[]> {
  const brokers = await Promise.all(options.map((each) => Broker.start({ port: 0, ephemeral: true, ...each })));
  const stop = async () => void (await Promise.all(brokers.map((broker) => broker.stop())));
  onTestFinished(stop);
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  await new Promise(setImmediate);
  await action(brokers);
  await stop();
  return warn.mock.calls.map(([text]) => text).filter((text) => String(text).includes('had to wait'));
}

async function listTopics(broker: Broker): Promise<void> {
  const admin = new Kafka(broker.kafkajsConfig()).admin();
  await admin.connect();
  await admin.listTopics();
  await admin.disconnect();
}

async function probePort({ port, host }: Broker): Promise<void> {
  const socket = connect(port, host, () => socket.destroy());
  await once(socket, 'close');
}

test('clients that connect only after the pause cause no warning', async () => {
  const warnings = await warningsOf([{}, { tls: true }, { brokers: 2 }], (brokers) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
    return Promise.all([...brokers.map(listTopics), ...brokers.map(probePort)]);
  });
  expect(warnings).toEqual([]);
});

test('Kafka, TLS and HTTP clients of spawnSync cause a warning, even if another client follows', async () => {
  const warnings = await warningsOf([{}, { tls: true }, {}], ([plain, secure, web]) => {
    const apiVersions = `Buffer.from('0000000a0012000000000001ffff', 'hex')`;
    const program = `
      net.connect(${plain.port}, '127.0.0.1', () => setTimeout(process.exit, 2000)).write(${apiVersions});
      tls.connect(${secure.port}, '127.0.0.1');
      http.get('http://127.0.0.1:${web.port}/api/v1/topics');`;
    spawnSync(process.execPath, ['-e', program]);
    return listTopics(plain);
  });
  expect(warnings).toHaveLength(3);
});
