import { once } from 'node:events';
import { get } from 'node:https';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { addressOf, call } from './http-client.ts';

let broker: Broker;
beforeAll(async () => {
  const config = { 'ottla.http.allowed.hosts': 'kafka.test' };
  const users = [{ username: 'admin', password: 'password' }];
  broker = await Broker.start({ port: 0, ephemeral: true, registryPort: 0, oidc: true, users, config });
});
afterAll(() => broker.stop());

const authorization = `Basic ${btoa('admin:password')}`;

it.each<[host: string, origin: string, status: number, site?: string]>([
  ['kafka.test', 'https://kafka.test', 200, 'same-origin'],
  ['Kafka.Test:8443', 'https://kafka.test:8443', 200],
  ['[::1]:8443', 'https://[::1]:8443', 200],
  ['kafka.test:443', 'https://kafka.test', 200],
  ['kafka.test:80', 'http://kafka.test', 200],
  ['kafka.test', 'https://kafka.test:8443', 403],
  ['kafka.test:8443', 'https://kafka.test', 403],
  ['kafka.test:8443', 'https://kafka.test:8444', 403],
  ['kafka.test:80', 'https://kafka.test', 403],
  ['kafka.test:443', 'http://kafka.test', 403],
  ['kafka.test', 'https://other.test', 403],
  ['kafka.test', 'https://kafka.test.other.test', 403],
  ['kafka.test', 'ftp://kafka.test', 403],
  ['other.test', 'https://other.test', 403],
  ['kafka.test', 'https://kafka.test', 403, 'cross-site'],
  ['kafka.test', 'https://kafka.test', 403, 'same-site'],
])('Host %s with Origin %s gets status %i from every service', async (host, origin, status, site) => {
  const headers = { host, origin, authorization, 'sec-fetch-site': site ?? null };
  for (const [address, path] of [
    [broker.bootstrapServers, '/api/v1/topics'],
    [broker.bootstrapServers, '/oauth/jwks'],
    [broker.bootstrapServers, '/subjects'],
    [broker.schemaRegistryUrl, '/subjects'],
  ]) {
    expect((await call(address, `GET ${path}`, { headers })).status, `${address}${path}`).toBe(status);
  }
});

it('says what a forwarder must do if Host is not that of the page', async () => {
  for (const host of ['kafka.test', '127.0.0.1:9092', 'upstream']) {
    const headers = { host, origin: 'https://kafka.test:8443' };
    const { json } = await call(broker.bootstrapServers, 'GET /api/v1', { headers });
    expect(json.message).toContain(`"${host}"`);
    expect(json.message).toContain("must pass on the browser's Host header with its port");
  }
});

it('a TLS listener refuses a page without TLS', async () => {
  const secured = await Broker.start({ port: 0, ephemeral: true, tls: true });
  onTestFinished(() => secured.stop());
  const responseTo = async (origin: string) => {
    const options = { ca: secured.caCertificate, path: '/api/v1', headers: { host: 'localhost:1', origin } };
    const [response] = await once(
      get({ ...addressOf(secured.bootstrapServers), ...options, agent: false }),
      'response',
    );
    return `${response.statusCode} ${Buffer.concat(await response.toArray())}`;
  };
  expect(await responseTo('https://localhost:1')).toMatch(/^200/);
  expect(await responseTo('http://localhost:1')).toMatch(/^403 .*uses TLS/);
});
