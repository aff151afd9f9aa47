// A TLS listener on 0.0.0.0 may send its clients to localhost, which many machines resolve to ::1 first.
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { Broker } from '../../../../src/index.ts';
import { FreePorts } from '../../../../src/net/free-ports.ts';
import { createAuthority, issueCertificate } from '../../../../src/security/tls/certificate-authority.ts';
import { errorName } from '../../../../src/wire/errors.ts';
import { decodeResponse, encodeRequest } from '../../../support/clients/raw-client.ts';
import { hasIpv6 } from '../../../support/ipv6.ts';

const nowMs = Date.now();
const authority = await createAuthority({ commonName: 'CA', nowMs });
const METADATA = { api: 'Metadata', version: 1, body: { topics: [{ name: 'orders' }] } };

async function start({ hosts = ['localhost'], config = {}, ...options }) {
  const { keyPem, certificatePem } = await issueCertificate(authority, { subject: 'broker', hosts, nowMs });
  const broker = await Broker.start({
    ephemeral: true,
    topics: [{ name: 'orders' }],
    ...options,
    config: {
      listeners: 'SSL://0.0.0.0:0',
      'inter.broker.listener.name': 'SSL',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': keyPem,
      'ssl.keystore.certificate.chain': certificatePem,
      ...config,
    },
  });
  onTestFinished(() => broker.stop());
  return { broker, port: Number(broker.bootstrapServers.split(':').at(-1)) };
}

async function freePort() {
  const ports = new FreePorts(systemRandom);
  onTestFinished(() => ports.release());
  return (await ports.take(1))[0];
}

async function open(host: string, port: number) {
  const socket = connect({ host, port, rejectUnauthorized: false });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'secureConnect');
  return socket;
}

async function metadata(host: string, port: number) {
  const socket = await open(host, port);
  socket.write(encodeRequest(METADATA, 1));
  const [frame] = await once(socket, 'data');
  return decodeResponse(METADATA, frame.subarray(4));
}

describe.runIf(hasIpv6)('a TLS listener on 0.0.0.0 (needs IPv6)', () => {
  test.each([
    [['localhost'], 'localhost'],
    [['localhost', '127.0.0.1'], '127.0.0.1'],
    [['::1'], '127.0.0.1'],
  ])('with a certificate for %j advertises %s on both loopback addresses', async (hosts, host) => {
    const { port } = await start({ hosts });
    for (const address of ['127.0.0.1', '::1']) {
      expect((await metadata(address, port)).brokers).toMatchObject([{ host, port }]);
    }
  });

  test.each([
    [[{ host: '127.0.0.1' }], 'NONE'],
    [[{ host: '::1' }], 'TOPIC_AUTHORIZATION_FAILED'],
    [[{ host: '*' }, { host: '127.0.0.1', permission: 'DENY' }], 'TOPIC_AUTHORIZATION_FAILED'],
  ])('applies the ACLs %j to ::1 as to 127.0.0.1', async (rules, error) => {
    const acls = rules.map((rule) => ({ principal: 'User:*', operation: 'ALL', topic: 'orders', ...rule }));
    const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
    const { port } = await start({ acls, config });
    for (const address of ['127.0.0.1', '::1']) {
      expect(errorName((await metadata(address, port)).topics[0].errorCode)).toBe(error);
    }
  });

  test('counts both addresses towards the connection limit of 127.0.0.1', async () => {
    const { port } = await start({ config: { 'max.connections.per.ip.overrides': '127.0.0.1:1' } });
    await open('::1', port);
    await expect(open('127.0.0.1', port)).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  test('leaves ::1 to a second listener with the same port', async () => {
    const port = await freePort();
    await start({
      hosts: ['127.0.0.1', '::1'],
      config: {
        listeners: `SSL://0.0.0.0:${port},SIX://[::1]:${port}`,
        'listener.security.protocol.map': 'SSL:SSL,SIX:SSL,CONTROLLER:PLAINTEXT',
      },
    });
    expect((await metadata('::1', port)).brokers).toMatchObject([{ host: '::1' }]);
    expect((await metadata('127.0.0.1', port)).brokers).toMatchObject([{ host: '127.0.0.1' }]);
  });

  test('starts if another program has the port on ::1', async () => {
    const port = await freePort();
    const other = createServer((socket) => socket.destroy()).listen(port, '::1');
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    await start({ config: { listeners: `SSL://0.0.0.0:${port}` } });
    expect((await metadata('127.0.0.1', port)).brokers).toMatchObject([{ port }]);
  });

  test.each([
    { 'advertised.listeners': 'SSL://localhost:0' },
    { listeners: 'PLAINTEXT://0.0.0.0:0', 'inter.broker.listener.name': 'PLAINTEXT' },
  ])('also binds ::1 with %j', async (config) => {
    const port = await freePort();
    const listeners = (config.listeners ?? 'SSL://0.0.0.0:0').replace(/0$/, String(port));
    await start({ config: { ...config, listeners } });
    const socket = createConnection(port, '::1');
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
  });

  test('binds only IPv4 if it advertises 127.0.0.1', async () => {
    const { port } = await start({ config: { 'advertised.listeners': 'SSL://127.0.0.1:0' } });
    await expect(open('::1', port)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  });
});
