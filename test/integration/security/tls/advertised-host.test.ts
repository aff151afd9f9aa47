// Without advertised.listeners, a secured listener advertises a host with which clients can verify it and log in.
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { connect } from 'node:tls';
import { Kafka } from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker, connect as connectToBroker } from '../../../../src/index.ts';
import { createAuthority, issueCertificate } from '../../../../src/security/tls/certificate-authority.ts';
import { decodeResponse, encodeRequest } from '../../../support/clients/raw-client.ts';
import { sendOne } from '../../../support/clients/secured-client.ts';
import { hasIpv6 } from '../../../support/ipv6.ts';

const nowMs = Date.now();
const authority = await createAuthority({ commonName: 'CA', nowMs });
const ca = authority.certificatePem;
const user = { username: 'alice', password: 'secret' };
const LOOPBACKS = hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'];

async function keyStore(hosts: string[]) {
  const { keyPem, certificatePem } = await issueCertificate(authority, { subject: 'broker', hosts, nowMs });
  return { 'ssl.keystore.key': keyPem, 'ssl.keystore.certificate.chain': certificatePem };
}

async function start(options: object) {
  const warnings: string[] = [];
  const logger = { warn: (message: string) => void warnings.push(message) };
  const broker = await Broker.start({
    ephemeral: true,
    host: 'localhost',
    port: 0,
    topics: [{ name: 'orders' }],
    logger,
    ...options,
  });
  onTestFinished(() => broker.stop());
  const ports = broker.bootstrapServers.split(',').map((address) => Number(address.split(':').at(-1)));
  return { broker, ports, warnings: warnings.filter((text) => text.includes('advertised.listeners')) };
}

async function startCertified(hosts: string[], { config = {}, ...options } = {}) {
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca,
  };
  return start({ ...options, config: { ...settings, ...(await keyStore(hosts)), ...config } });
}

/** The server name is one that a client cannot reach, as behind a proxy. */
async function send(host: string, port: number, request) {
  const socket = connect({ host, port, servername: 'kafka.invalid', rejectUnauthorized: false });
  socket.write(encodeRequest(request, 1));
  const [frame] = await once(socket, 'data');
  socket.destroy();
  return decodeResponse(request, frame.subarray(4));
}

/** Returns the distinct hosts in the responses of all brokers, on all of these addresses. */
async function advertisedHosts(ports: number[], addresses = LOOPBACKS) {
  const requests = [
    { api: 'Metadata', version: 1, body: { topics: [] } },
    { api: 'DescribeCluster', version: 0, body: {} },
    { api: 'FindCoordinator', version: 0, body: { key: 'billing' } },
  ];
  const responses = await Promise.all(
    ports.flatMap((port) => addresses.flatMap((address) => requests.map((request) => send(address, port, request)))),
  );
  const endpoints = responses.filter(({ errorCode }) => !errorCode).flatMap((response) => response.brokers ?? response);
  return [...new Set(endpoints.map(({ host }) => host))];
}

/** Replaces the certificate of broker 1. */
async function replaceCertificate(port: number, hosts: string[]) {
  const configs = Object.entries(await keyStore(hosts)).map(([name, value]) => ({
    name: `listener.name.plaintext.${name}`,
    configOperation: 0,
    value,
  }));
  const body = { resources: [{ resourceType: 4, resourceName: '1', configs }] };
  const { responses } = await send('127.0.0.1', port, { api: 'IncrementalAlterConfigs', version: 1, body });
  expect(responses).toMatchObject([{ errorCode: 0 }]);
}

test.each([{}, { brokers: 3 }])('a client writes with a certificate for only localhost, with %j', async (options) => {
  const { broker, ports, warnings } = await startCertified(['kafka.invalid', 'localhost'], options);
  expect(await advertisedHosts(ports)).toEqual(['localhost']);
  expect(await sendOne(broker.bootstrapServers, { ca }, 'orders')).toBe(0);
  expect(warnings).toEqual([]);
});

test('the host follows a replaced certificate', async () => {
  const { ports } = await startCertified(['kafka.invalid']);
  expect(await advertisedHosts(ports)).toEqual(['127.0.0.1']);
  await replaceCertificate(ports[0], ['kafka.invalid', 'localhost']);
  await expect.poll(() => advertisedHosts(ports)).toEqual(['localhost']);
  await replaceCertificate(ports[0], ['kafka.invalid', 'localhost', '127.0.0.1']);
  await expect.poll(() => advertisedHosts(ports)).toEqual(['127.0.0.1']);
});

test("the brokers of a cluster keep the name while only one's certificate has gained the address", async () => {
  const { ports } = await startCertified(['localhost'], { brokers: 2 });
  await replaceCertificate(ports[0], ['localhost', '127.0.0.1']);
  await expect.poll(() => connectToBroker(`127.0.0.1:${ports[0]}`, { ca })).toBeDefined();
  expect(await advertisedHosts(ports)).toEqual(['localhost']);
});

test.each([
  [{}, 1],
  [{ brokers: 2, config: { 'ssl.endpoint.identification.algorithm': '' } }, 1],
  [{ config: { 'advertised.listeners': 'PLAINTEXT://localhost:0' } }, 0],
])('with %j, a certificate for another name causes %i warnings', async (options, count) => {
  expect((await startCertified(['kafka.invalid'], options)).warnings).toHaveLength(count);
});

describe.runIf(hasIpv6)('a connection on ::1 (needs IPv6)', () => {
  test('gets 127.0.0.1 from every broker of a cluster with TLS', async () => {
    expect(await advertisedHosts((await start({ tls: true, brokers: 3 })).ports)).toEqual(['127.0.0.1']);
  });

  test.each([
    [{ kerberos: true }, '127.0.0.1'],
    [{}, '::1'],
  ])('with a login and %j gets %s', async (options, host) => {
    const { ports } = await start({ users: [user], ...options });
    // kafkajs cannot parse an IPv6 bootstrap address.
    const socketFactory = ({ port, onConnect }) => createConnection(port, '::1', onConnect);
    const sasl = { mechanism: 'plain', ...user };
    const admin = new Kafka({
      brokers: [`localhost:${ports[0]}`],
      sasl,
      socketFactory,
      connectionTimeout: 30_000,
    }).admin();
    onTestFinished(() => admin.disconnect());
    expect((await admin.describeCluster()).brokers).toMatchObject([{ host }]);
  });

  test("keeps that address if the listener has no other, and Ottla's own clients verify it", async () => {
    const { broker, ports } = await start({ tls: true, host: '::1' });
    expect(await advertisedHosts(ports, ['::1'])).toEqual(['::1']);
    const remote = await connectToBroker(broker.bootstrapServers, { ca: broker.caCertificate });
    expect(await remote.topics()).toHaveLength(1);

    const other = await startCertified(['localhost', '::2']);
    await expect(connectToBroker(`[::1]:${other.ports[0]}`, { ca })).rejects.toThrow('is for another host');
  });
});
