import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import kafkajs from 'kafkajs';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { Broker, type BrokerOptions, type Settings } from '../../../../src/index.ts';
import {
  type CertificateRequest,
  type CertifiedKey,
  createAuthority,
  issueCertificate,
} from '../../../../src/security/tls/certificate-authority.ts';
import { type Body, decodeResponse, encodeRequest } from '../../../support/clients/raw-client.ts';

const nowMs = Date.now();
const authority = await createAuthority({ commonName: 'CA', nowMs });
const issue = (request: Partial<CertificateRequest> = {}, issuer = authority) =>
  issueCertificate(issuer, { subject: 'broker', hosts: ['localhost'], nowMs, ...request });
const first = await issue();
const ssl = { ca: authority.certificatePem, servername: 'localhost', key: first.keyPem, cert: first.certificatePem };
const folder = mkdtempSync(join(tmpdir(), 'ottla-tls-'));
const PREFIX = 'listener.name.plaintext.';
const LOCATION = `${PREFIX}ssl.keystore.location`;
const BROKER = 4;
const PATIENT = { timeout: 20_000 };

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function store(name: string, { keyPem, certificatePem }: CertifiedKey): string {
  writeFileSync(join(folder, name), keyPem + certificatePem);
  return join(folder, name);
}

function start(config: Settings = {}, options: BrokerOptions = { ephemeral: true }): Promise<Broker> {
  return Broker.start({
    port: 0,
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': store('first.pem', first),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority.certificatePem,
      'ssl.client.auth': 'required',
      ...config,
    },
    ...options,
  });
}

async function open(broker: Broker) {
  const socket = connect({ ...ssl, host: '127.0.0.1', port: Number(broker.bootstrapServers.split(':')[1]) });
  await once(socket, 'secureConnect');
  return socket;
}

async function expectServed(broker: Broker, { certificatePem }: CertifiedKey): Promise<void> {
  const socket = await open(broker);
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  expect(fingerprint256).toBe(new X509Certificate(certificatePem).fingerprint256);
}

/** Sets configs of the broker, and returns the error code and the message. */
async function set(broker: Broker, values: Record<string, string>): Promise<string> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: BROKER, resourceName: String(broker.nodeId), configs }];
  const request = { api: 'IncrementalAlterConfigs', version: 1, body: { resources } };
  const socket = await open(broker);
  socket.write(encodeRequest(request, 1));
  const [frame] = await once(socket, 'data');
  socket.destroy();
  const [result] = decodeResponse(request, frame.subarray(4))['responses'] as Body[];
  return `${result!['errorCode']} ${result!['errorMessage'] ?? ''}`.trim();
}

function kafkaOf(broker: Broker) {
  return new kafkajs.Kafka({ brokers: [broker.bootstrapServers], ssl, logLevel: kafkajs.logLevel.NOTHING });
}

describe('a broker with an SSL listener', () => {
  it('serves kafkajs, and describes prefixed secrets as sensitive', async () => {
    await using broker = await start({ [`${PREFIX}ssl.truststore.certificates`]: authority.certificatePem });
    const kafka = kafkaOf(broker);
    const [producer, admin] = [kafka.producer(), kafka.admin()];
    const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 20 });
    await Promise.all([producer.connect(), admin.connect(), consumer.connect()]);
    const value = Buffer.alloc(500_000, 'abcdefg');
    await producer.send({ topic: 't', messages: [{ value }] });
    await consumer.subscribe({ topic: 't', fromBeginning: true });
    const received = await new Promise<Buffer | null>((resolve) => {
      void consumer.run({ eachMessage: async ({ message }) => resolve(message.value) });
    });
    expect(received?.equals(value)).toBe(true);
    const name = `${PREFIX}ssl.truststore.certificates`;
    const { resources } = await admin.describeConfigs({
      includeSynonyms: true,
      resources: [{ type: BROKER, name: String(broker.nodeId), configNames: [name] }],
    });
    expect(resources[0]!.configEntries).toMatchObject([{ configName: name, configValue: null, isSensitive: true }]);
    expect(JSON.stringify(resources)).not.toContain('BEGIN');
    await Promise.all([producer.disconnect(), admin.disconnect(), consumer.disconnect()]);
  });

  it.each([
    [{ 'ssl.keystore.location': undefined }, /Listener PLAINTEXT uses SSL, but it has no key store/],
    [{ [LOCATION]: join(folder, 'absent.pem') }, /listener\.name\.plaintext\.ssl\.keystore\.location.*does not exist/],
    [
      { 'ssl.cipher.suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' },
      /cannot use its TLS settings.*ssl\.cipher\.suites/,
    ],
  ])('does not start with unusable settings (%#)', async (config, message) => {
    await expect(start(config)).rejects.toMatchObject({
      code: 'OTTLA_INVALID_CONFIG',
      message: expect.stringMatching(message),
    });
  });

  it.each([
    ['required', false],
    ['none', true],
  ])('with ssl.client.auth=%s, resumes a session: %s', async (clientAuth, isResumed) => {
    await using broker = await start({ 'ssl.client.auth': clientAuth });
    const address = { ...ssl, host: '127.0.0.1', port: Number(broker.bootstrapServers.split(':')[1]) };
    const earlier = connect(address).resume();
    const [session] = await once(earlier, 'session');
    const later = connect({ ...address, session });
    await once(later, 'secureConnect');
    expect(later.isSessionReused()).toBe(isResumed);
    for (const socket of [earlier, later]) socket.destroy();
  });

  it('warns once about its expired certificate', async () => {
    const warnings: string[] = [];
    const old = store('old.pem', await issue({ nowMs: nowMs - 1e9, validityDays: 1 }));
    const logger = { warn: (message: string) => void warnings.push(message) };
    await using _broker = await start({ [LOCATION]: old }, { ephemeral: true, host: 'localhost', logger });
    expect(warnings).toEqual([expect.stringMatching(/certificate CN=broker expired at 20/)]);
  });
});

describe('a key store that is replaced at run time', () => {
  it('serves new connections, is read again from the same path, and survives a restart', async () => {
    const options = { dataDir: join(folder, 'data') };
    const [second, third] = [await issue(), await issue({ hosts: ['localhost', 'added'] })];
    {
      await using broker = await start({}, options);
      const older = await open(broker);
      for (const next of [second, third]) {
        expect(await set(broker, { [LOCATION]: store('next.pem', next) })).toBe('0');
        await vi.waitFor(() => expectServed(broker, next), PATIENT);
      }
      older.write(encodeRequest({ api: 'ApiVersions', version: 0 }, 1));
      await once(older, 'data');
      older.destroy();
    }
    await using broker = await start({}, { ...options, logger: {} });
    await expectServed(broker, third);
    rmSync(join(folder, 'next.pem'));
    expect(await set(broker, { 'log.retention.ms': '1000000' })).toBe('0');
    await expectServed(broker, third);
  });

  it('is refused with INVALID_REQUEST if it is unusable or would break clients or brokers', async () => {
    await using broker = await start();
    const replace = async (next: CertifiedKey) => set(broker, { [LOCATION]: store('bad.pem', next) });
    expect(await set(broker, { [LOCATION]: join(folder, 'absent.pem') })).toMatch(/^42 .*does not exist/);
    expect(await set(broker, { [LOCATION]: folder })).toMatch(/^42 .*directory/);
    expect(await replace(await issue({ subject: 'other' }))).toMatch(/^42 .*ssl\.allow\.dn\.changes/);
    expect(await replace(await issue({ hosts: ['other'] }))).toMatch(/^42 .*DNS:localhost.*ssl\.allow\.san\.changes/);
    const foreign = await issue({}, await createAuthority({ commonName: 'Other CA', nowMs }));
    expect(await replace(foreign)).toMatch(/^42 .*could not connect to each other/);
    expect(await set(broker, { 'ssl.cipher.suites': 'NONSENSE' })).toMatch(/^42 .*NONSENSE/);
    await expectServed(broker, first);
  });

  it('may change its names where that is allowed', async () => {
    await using broker = await start({
      'ssl.allow.dn.changes': true,
      'ssl.allow.san.changes': true,
      'ssl.keystore.location': store('wide.pem', await issue({ hosts: ['localhost', 'dropped'] })),
    });
    const renamed = await issue({ subject: 'other' });
    expect(await set(broker, { [LOCATION]: store('renamed.pem', renamed) })).toBe('0');
    await vi.waitFor(() => expectServed(broker, renamed), PATIENT);
  });
});
