// Many machines resolve localhost to ::1 first, so a listener that such clients use must accept them there too.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { systemRandom } from '../../../src/base/system.ts';
import { Broker } from '../../../src/index.ts';
import { FreePorts } from '../../../src/net/free-ports.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { decodeResponse, encodeRequest } from '../../support/clients/raw-client.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { ACL_SETTINGS } from '../../support/clusters/secured.ts';
import { hasIpv6 } from '../../support/ipv6.ts';
import { run, temporaryFolder } from '../../support/processes.ts';

const METADATA = { api: 'Metadata', version: 1, body: { topics: [{ name: 'orders' }] } };
const REFUSED = { code: 'ECONNREFUSED' };

const portOf = (address: string): number => Number(address.split(':').at(-1));

async function start(options: object = {}) {
  const warnings: string[] = [];
  const logger = { warn: (message: string) => void (message.includes('::1') && warnings.push(message)) };
  const broker = await Broker.start({ ephemeral: true, port: 0, topics: [{ name: 'orders' }], logger, ...options });
  onTestFinished(() => broker.stop());
  const ports = broker.bootstrapServers.split(',').map(portOf);
  return { broker, ports, port: ports[0], warnings };
}

async function freePorts(count: number): Promise<number[]> {
  const ports = new FreePorts(systemRandom);
  onTestFinished(() => ports.release());
  return ports.take(count);
}

async function otherProgramOn(port: number): Promise<void> {
  const server = createServer((socket) => socket.destroy()).listen(port, '::1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
}

async function open(host: string, port: number) {
  const socket = connect({ host, port });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket.on('error', () => undefined);
}

async function metadata(host: string, port: number) {
  const socket = await open(host, port);
  socket.write(encodeRequest(METADATA, 1));
  const [frame] = await once(socket, 'data');
  return decodeResponse(METADATA, frame.subarray(4));
}

async function subjectsAt(port: number): Promise<unknown> {
  return (await fetch(`http://[::1]:${port}/subjects`, { headers: { connection: 'close' } })).json();
}

test('a start does not mention ::1, whether or not the machine has it', async () => {
  expect((await start()).warnings).toEqual([]);
});

describe.runIf(hasIpv6)('without a host or listeners (needs IPv6)', () => {
  test('a broker serves both of its ports on ::1, and reports only 127.0.0.1', async () => {
    const { broker, port } = await start({ registryPort: 0, metricsPort: 0 });
    expect(broker.bootstrapServers).toBe(`127.0.0.1:${port}`);
    expect((await metadata('::1', port)).brokers).toMatchObject([{ host: '127.0.0.1', port }]);
    expect(await subjectsAt(portOf(broker.schemaRegistryUrl))).toEqual([]);
    await expect(open('::1', broker.metricsPort)).rejects.toMatchObject(REFUSED);

    await broker.stop();
    await expect(open('::1', port)).rejects.toMatchObject(REFUSED);
  });

  test('each broker of a cluster serves on ::1 while it runs', async () => {
    const { broker: cluster, ports } = await start({ brokers: 3, registryPort: 0 });
    for (const port of ports) expect((await metadata('::1', port)).brokers).toHaveLength(3);
    expect(await subjectsAt(portOf(cluster.schemaRegistryUrl))).toEqual([]);

    await cluster.kill(3);
    await expect(open('::1', ports[2])).rejects.toMatchObject(REFUSED);
    await cluster.restart(3);
    expect((await metadata('::1', ports[2])).brokers[0]).toMatchObject({ host: '127.0.0.1' });
  });

  test('an ACL for 127.0.0.1 admits a client of ::1', async () => {
    const acls = [{ principal: 'User:*', operation: 'ALL', topic: 'orders', host: '127.0.0.1' }];
    const { port } = await start({ acls, config: ACL_SETTINGS });
    expect(errorName((await metadata('::1', port)).topics[0].errorCode)).toBe('NONE');
  });

  test.each(['port', 'registryPort'])(
    'a broker starts and warns if another program has its %s on ::1',
    async (name) => {
      const [port] = await freePorts(1);
      await otherProgramOn(port);
      const { warnings } = await start({ [name]: port });
      expect(warnings).toEqual([expect.stringMatching(`${port}.*localhost`)]);
    },
  );

  test.each([{}, { brokers: 1 }])('without a logger, that is a warning of the process (%j)', async (options) => {
    const [port] = await freePorts(1);
    await otherProgramOn(port);
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    await start({ port, logger: undefined, ...options });
    expect(emitWarning.mock.calls).toEqual([[expect.stringMatching(`${port}.*localhost`), { type: 'OttlaWarning' }]]);
  });

  test('a cluster picks no port that another program has on ::1', async () => {
    const first = new FreePorts(systemRandom);
    const [taken] = await first.take(1);
    await otherProgramOn(taken);
    first.release();

    const nextInt = vi.fn((bound: number) => systemRandom.nextInt(bound)).mockReturnValueOnce((taken - 20_000) / 2);
    const second = new FreePorts({ ...systemRandom, nextInt });
    onTestFinished(() => second.release());
    expect(await second.take(1)).not.toEqual([taken]);
  });

  test('ottla run notices a client that connects only on ::1', async () => {
    const folder = temporaryFolder('alias');
    onTestFinished(folder.remove);
    const program = "net.connect(process.env.OTTLA_BOOTSTRAP.split(':')[1], '::1').end().resume()";
    const command = [ottlaMainPath(), 'run', '--', process.execPath, '-e', program];
    const { exitCode, stderr } = await run(process.execPath, command, { cwd: folder.path });
    expect(stderr).not.toContain('no client connected');
    expect(exitCode).toBe(0);
  });
});

describe.runIf(hasIpv6)('with a host or listeners (needs IPv6)', () => {
  test.each([
    { host: '127.0.0.1' },
    { host: '127.0.0.1', brokers: 1 },
    { config: { listeners: 'PLAINTEXT://127.0.0.1:0' } },
    { host: '0.0.0.0', config: { 'advertised.listeners': 'PLAINTEXT://127.0.0.1:0' } },
  ])('%j leaves ::1 alone', async (options) => {
    const { port } = await start(options);
    await expect(open('::1', port)).rejects.toMatchObject(REFUSED);
  });

  test.each([
    [{}, '127.0.0.1'],
    [{ brokers: 2 }, '127.0.0.1'],
    [{ config: { 'advertised.listeners': 'PLAINTEXT://localhost:0' } }, 'localhost'],
    [{ config: { 'advertised.listeners': 'PLAINTEXT://LocalHost:0' } }, 'LocalHost'],
  ])('0.0.0.0 with %j serves both ports on ::1, and advertises %s', async (options, host) => {
    const { broker, port, warnings } = await start({ host: '0.0.0.0', registryPort: 0, ...options });
    expect((await metadata('::1', port)).brokers[0]).toMatchObject({ host });
    expect(await subjectsAt(portOf(broker.schemaRegistryUrl))).toEqual([]);
    expect(warnings).toEqual([]);
  });

  test('of several listeners on 0.0.0.0, those that advertise localhost serve on ::1', async () => {
    const [inside, outside, controller] = await freePorts(3);
    const config = {
      listeners: `INSIDE://0.0.0.0:${inside},OUTSIDE://0.0.0.0:${outside},CONTROLLER://0.0.0.0:${controller}`,
      'advertised.listeners': `INSIDE://127.0.0.1:${inside},OUTSIDE://localhost:${outside},CONTROLLER://localhost:${controller}`,
      'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INSIDE',
    };
    await start({ config });
    expect((await metadata('::1', outside)).brokers).toMatchObject([{ host: 'localhost' }]);
    await open('::1', controller);
    await expect(open('::1', inside)).rejects.toMatchObject(REFUSED);
  });
});
