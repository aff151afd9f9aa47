// --user, --tls and --ca, and librdkafka's settings in --command-config.
import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { ottlaMainPath, startOttla } from '../../../support/clusters/brokers.ts';
import {
  javaSecurity,
  newCertificates,
  propertiesText,
  type Settings,
  saslSettings,
  sharedCertificates,
  tlsSettings,
} from '../../../support/clusters/secured.ts';
import { freePort, freePortRow, startProcess, temporaryFolder } from '../../../support/processes.ts';
import { loginBrokerSettings, loginScenarios } from './login-scenarios.ts';

const folder = temporaryFolder('login-flags');
const certificates = await sharedCertificates();
const broker = await startOttla({ properties: { ...(await loginBrokerSettings()), 'ottla.http.enable': 'true' } });
afterAll(async () => {
  await broker.remove();
  folder.remove();
});

let files = 0;
function file(content: string | Buffer, name = `file-${files++}`): string {
  writeFileSync(join(folder.path, name), content);
  return join(folder.path, name);
}

async function brokerWith(protocol: string, settings: Settings) {
  const port = await freePort();
  const bootstrap = `127.0.0.1:${port}`;
  const listeners = { listeners: `${protocol}://${bootstrap}`, 'inter.broker.listener.name': protocol };
  const started = await Broker.start({ ephemeral: true, config: { ...listeners, ...settings } });
  onTestFinished(() => started.stop());
  return { port, bootstrap };
}

const ca = file(certificates.caPem, '0123abcd.0');
const otherCa = file((await newCertificates()).caPem);
const alice = ['--user', 'alice:alice-secret'];
const cli = (...flags: string[]) => clientCli('-b', broker.bootstrap, ...flags);
const config = (settings: Settings) => ['--command-config', file(propertiesText(settings))];
const failure = (exitCode: number, text: string) => ({ exitCode, stderr: expect.stringContaining(text) });
/** These use the Kafka protocol, the HTTP API and the registry. */
const EACH_PROTOCOL = ['topics', 'events', 'schemas'];

loginScenarios(() => broker.bootstrap);

test.each([
  ['no TLS', alice, 5, 'Pass --tls.'],
  ['no CA', [...alice, '--tls'], 5, '--ca FILE'],
  ['another CA', [...alice, '--ca', otherCa], 5, "Check that --ca has the broker's CA"],
  ['no login', ['--ca', ca], 6, 'Pass --user'],
  ['no password', ['--user', 'alice-secret'], 2, 'OTTLA_PASSWORD'],
  ['no name', ['--user', ':alice-secret'], 2, 'has no name'],
  ['only a mechanism', ['--sasl-mechanism', 'PLAIN'], 2, 'needs --user'],
  ['a missing CA file', ['--ca', `${ca}x`], 2, '(--ca). The file does not exist.'],
  ['a key as its CA', ['--ca', file(certificates.keyPem)], 2, 'It contains no certificate'],
])('a command with %s names the flag', async (_, flags, exitCode, text) => {
  for (const line of EACH_PROTOCOL) {
    const result = await cli(...flags)(line);
    expect(result, line).toMatchObject(failure(exitCode, text));
    expect(result.stderr).not.toContain('-secret');
  }
});

test('needless flags are named, and never ignored', async () => {
  const open = await Broker.start({ port: 0, ephemeral: true });
  onTestFinished(() => open.stop());
  const run = clientCli('-b', open.bootstrapServers);
  expect(await run('topics --tls')).toMatchObject(failure(5, 'Leave out --tls.'));
  expect(await run('topics --user a:b')).toMatchObject(failure(6, 'Leave out --user.'));
});

test('each flag overrides its part of the file', async () => {
  const good = await javaSecurity('alice');
  for (const [wrong, flags] of [
    [await javaSecurity('nobody'), alice],
    [{ 'sasl.mechanism': 'GSSAPI' }, alice],
    [{ 'sasl.mechanism': 'SCRAM-SHA-512' }, ['--sasl-mechanism', 'PLAIN']],
    [{ 'security.protocol': 'SASL_PLAINTEXT' }, ['--tls']],
    [{ 'ssl.truststore.location': 'missing' }, ['--ca', ca]],
  ] as const) {
    for (const line of EACH_PROTOCOL) await outputOf(cli(...config({ ...good, ...wrong }), ...flags)(line));
  }
});

test('without TLS, the password itself goes to another host only on request', async () => {
  const settings = { ...saslSettings(['SASL_PLAINTEXT']), 'sasl.enabled.mechanisms': 'PLAIN' };
  const { port, bootstrap } = await brokerWith('SASL_PLAINTEXT', settings);
  // The resolver reads this as 127.0.0.1, but the command takes it for the name of another host.
  const remote = clientCli('-b', `127.1:${port}`, ...alice);
  for (const line of EACH_PROTOCOL) {
    await outputOf(clientCli('-b', bootstrap, ...alice)(line));
    expect(await remote(line), line).toMatchObject(failure(6, 'Pass --sasl-mechanism PLAIN'));
    await outputOf(remote(`${line} --sasl-mechanism PLAIN`));
  }
});

test.each([1, 3])('--tls finds the CA of a local --brokers %i', async (count) => {
  const port = await freePortRow(count);
  const last = clientCli('--port', String(port + count - 1), '--tls', ...alice);
  const waiting = last('wait --topic orders --timeout 200');
  const flags = `--ephemeral --tls --topic orders --port ${port} --brokers ${count}`.split(' ');
  const running = startProcess(process.execPath, [ottlaMainPath(), ...flags, ...alice]);
  onTestFinished(() => running.stop());
  await outputOf(waiting);
  for (const line of EACH_PROTOCOL) await outputOf(last(line));
  expect(await last(['topics', '--ca', otherCa])).toMatchObject({ exitCode: 5 });
});

describe("librdkafka's settings", () => {
  const login = { 'security.protocol': 'sasl_ssl', 'sasl.username': 'bob', 'sasl.password': 'bob-secret' };
  const inline = (pem: string) => pem.replaceAll('\n', '\\n');

  test('take the CA from a directory or inline, in a file that Windows saved', async () => {
    for (const trust of [{ 'ssl.ca.location': folder.path }, { 'ssl.ca.pem': inline(certificates.caPem) }]) {
      const text = `\ufeff${propertiesText({ ...trust, ...login }).replaceAll('\n', '\r\n')}`;
      await outputOf(cli('--command-config', file(Buffer.from(text, 'utf16le')))('topics'));
    }
  });

  test('turn verification off with a warning, unless --ca is given', async () => {
    const flags = config({ ...login, 'enable.ssl.certificate.verification': 'false' });
    for (const line of EACH_PROTOCOL) expect(await cli(...flags)(line)).toMatchObject(failure(0, 'is not verified'));
    expect(await cli(...flags, '--ca', otherCa)('topics')).toMatchObject({ exitCode: 5 });
    expect(await clientCli('-b', `127.1:${broker.port}`, ...flags)('topics')).toMatchObject(failure(6, 'verified TLS'));
  });

  test('supply a client certificate', async () => {
    const { bootstrap } = await brokerWith('SSL', { ...tlsSettings(certificates), 'ssl.client.auth': 'required' });
    const { keyPem, certificatePem } = certificates;
    const key = createPrivateKey(keyPem).export({
      type: 'pkcs8',
      format: 'pem',
      cipher: 'aes-256-cbc',
      passphrase: 'a\\b',
    });
    const run = (settings: Settings) => clientCli('-b', bootstrap, '--ca', ca, ...config(settings))('topics');
    await outputOf(run({ 'ssl.certificate.pem': inline(certificatePem), 'ssl.key.pem': inline(keyPem) }));
    await outputOf(
      run({
        'ssl.certificate.location': file(certificatePem),
        'ssl.key.location': file(key),
        'ssl.key.password': 'a\\b',
      }),
    );
    expect(await run({})).toMatchObject(failure(6, 'ssl.certificate.location'));
  });

  test('fetch a token from an identity provider', async () => {
    const parts = [{ alg: 'none' }, { sub: 'bob', exp: Math.floor(Date.now() / 1000) + 600 }];
    const token = parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');
    const provider = createServer(({ headers }, response) => {
      response.end(JSON.stringify(headers.authorization === `Basic ${btoa('app:key')}` ? { access_token: token } : {}));
    });
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void provider.close());
    const flags = config({
      'security.protocol': 'sasl_ssl',
      'sasl.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.method': 'OIDC',
      'sasl.oauthbearer.client.id': 'app',
      'sasl.oauthbearer.client.secret': 'key',
      'sasl.oauthbearer.token.endpoint.url': `http://127.0.0.1:${provider.address().port}/token`,
    });
    await outputOf(cli(...flags, '--ca', ca)('topics'));
  });

  test.each([
    ['Set sasl.password or OTTLA_PASSWORD', { 'sasl.password': '' }],
    ['Line 4 is not name=value', { 'sasl.password': '\nbob-secret' }],
    ['Set sasl.mechanisms to', { 'sasl.mechanisms': 'NTLM' }],
    ['"C:\\users\\ca.pem" (ssl.ca.location)', { 'ssl.ca.location': 'C:\\users\\ca.pem' }],
    ['Cannot load ssl.ca.pem', { 'ssl.ca.pem': 'nonsense' }],
    ['ssl.certificate.location is set, so ssl.key.location must', { 'ssl.certificate.location': ca }],
    ['must name a file', { 'ssl.key.location': inline(certificates.keyPem) }],
    ['cannot enforce ssl.crl.location', { 'ssl.crl.location': ca }],
    ['must be true or false', { 'enable.ssl.certificate.verification': 'flase' }],
  ])('are refused with: %s', async (text, settings) => {
    const result = await cli(...config({ ...login, ...settings }))('topics');
    expect(result).toMatchObject(failure(2, text));
    expect(result.stderr).not.toMatch(/-secret|PRIVATE/);
  });
});
