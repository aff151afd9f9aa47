// Which registry the commands call, with which login, and what they say when the call fails.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { RESPONSE_BYTES_MAX } from '../../../../src/cli/client/connection/http-registry.ts';
import { maskedArguments } from '../../../../src/cli/secret-arguments.ts';
import { Broker } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { freePort, temporaryFolder } from '../../../support/processes.ts';

const folder = temporaryFolder('registry-connections');
const users = [{ username: 'alice', password: 'alice-secret' }];
const schemas = { number: { schema: '"int"' } };
const secured = await Broker.start({ port: 0, dataDir: join(folder.path, 'data'), tls: true, users, schemas });
const generated = readFileSync(join(folder.path, 'data', 'client.properties'), 'utf8').replace(
  /^(schema\.registry|basic\.auth)\..*\n/gm,
  '',
);
const unused = `127.0.0.1:${await freePort()}`;
afterAll(async () => {
  await secured.stop();
  folder.remove();
});

let files = 0;
function cliWith(properties: string, bootstrap = secured.bootstrapServers) {
  const path = join(folder.path, `${files++}.properties`);
  writeFileSync(path, properties);
  return clientCli('--bootstrap', bootstrap, '--command-config', path);
}

async function otherRegistry(respond = (response: ServerResponse): unknown => response.end('[]')) {
  const requests: { url: unknown; host: unknown; login: string }[] = [];
  const server = createServer(({ url, headers: { host, authorization = '' } }, response) => {
    requests.push({ url, host, login: Buffer.from(authorization.slice('Basic '.length), 'base64').toString() });
    respond(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

const failure = (exitCode: number, text: string) => ({ exitCode, stderr: expect.stringContaining(text) });

test("the broker's own registry gets the command's login and TLS settings", async () => {
  const cli = cliWith(generated);
  await outputOf(cli('produce numbers 7 --value-schema number'));
  expect(await outputOf(cli('consume numbers -e --decode'))).toBe('7\n');
  expect(await outputOf(cli(`consume numbers -e --registry https://${secured.bootstrapServers}`))).toBe('7\n');
  expect(await cliWith(generated.replace('alice-secret', 'wrong'))('schemas')).toMatchObject(failure(6, 'login'));
  expect(await cliWith('')('schemas')).toMatchObject(failure(5, 'TLS'));
});

test('another registry has its own login and trust store, and needs no broker', async () => {
  const trust = /^ssl\.truststore.*/ms.exec(generated)![0].replace(/^ssl\./gm, 'schema.registry.ssl.');
  const url = `schema.registry.url=https://${secured.bootstrapServers}\n`;
  const login = 'basic.auth.user.info=alice:alice-secret\n';
  expect(await outputOf(cliWith(url + login + trust, unused)('schemas'))).toBe('number\t1\t1\tAVRO\n');
  expect(await cliWith(url + trust, unused)('schemas')).toMatchObject(failure(6, 'requires a login'));
  expect(await cliWith(url + login, unused)('schemas')).toMatchObject(failure(5, 'schema.registry.ssl.truststore'));
});

test('a login goes only to the registry that it is meant for', async () => {
  const { host, requests } = await otherRegistry();
  const userInfo = 'basic.auth.user.info=bob:a:b\n';
  await outputOf(cliWith(generated)(`schemas --registry http://${host}`));
  await outputOf(cliWith(`${userInfo}schema.registry.url=http://${unused}`)(`schemas --registry http://${host}`));
  await outputOf(cliWith(userInfo)(`schemas --registry http://${host}`));
  await outputOf(cliWith(userInfo)(`schemas --registry http://carol:p%40,%@${host}`));
  expect(requests.map(({ login }) => login)).toEqual(['', '', 'bob:a:b', 'carol:p@,%']);
});

test('a URL may have a path, and a list moves on to the next instance', async () => {
  const { host, requests } = await otherRegistry();
  await outputOf(cliWith(`schema.registry.url=http://${unused}, http://${host}/apis/ccompat/v7/`)('schemas'));
  expect(requests).toMatchObject([{ host, url: '/apis/ccompat/v7/subjects' }]);
});

test.each<[string, (response: ServerResponse) => unknown, number, string]>([
  ['a redirect', (response) => response.writeHead(302, { location: '/other' }).end(), 5, 'redirects'],
  ['a web page', (response) => response.end('<html>'), 5, 'No schema registry responds'],
  ['a refused login', (response) => response.writeHead(401).end(), 6, 'refused the login'],
  ['a closed connection', (response) => response.destroy(), 5, 'https'],
  ['too much', (response) => response.end(Buffer.alloc(RESPONSE_BYTES_MAX + 1)), 5, 'over the limit'],
])('%s is reported without the password', async (_, respond, exitCode, text) => {
  const { host, requests } = await otherRegistry(respond);
  const result = await cliWith('')(`schemas --registry http://bob:bob-secret@${host}`);
  expect(result).toMatchObject(failure(exitCode, text));
  expect(result.stderr).not.toContain('secret');
  expect(requests).toHaveLength(1);
});

test('a registry may lack a route, but a wrong path is not taken for such a registry', async () => {
  const { host } = await otherRegistry((response) => {
    const { url = '' } = response.req;
    if (url.startsWith('/subjects?')) return response.end('[]');
    if (url.startsWith('/compatibility/subjects/a/versions/latest')) return response.end('{"is_compatible":true}');
    return response.writeHead(404).end(url.startsWith('/wrong') ? '{"error_code":404}' : 'Not Found');
  });
  const cli = cliWith('');
  await outputOf(cli(`schemas check a - --type avro --registry http://${host}`, { input: '"int"' }));
  expect(await cli(`schemas compatibility a --registry http://${host}/wrong`)).toMatchObject(failure(5, 'its path'));
});

test('a bad URL is not quoted, and fails only the commands that use it', async () => {
  for (const url of [`bob:secret@${unused}`, `http://${unused}/secret@${unused}`]) {
    const result = await cliWith('')(`schemas --registry ${url}`);
    expect(result).toMatchObject(failure(2, '--registry must be'));
    expect(`${result.stderr} ${maskedArguments(['--registry', url, `--registry=${url}`])}`).not.toContain('secret');
  }
  const cli = cliWith(`${generated}\nschema.registry.url=mock://test`);
  await outputOf(cli('produce plain text'));
  expect(await cli('schemas')).toMatchObject(failure(2, 'schema.registry.url in'));
});

test('an unreachable registry fails consume only if decoding was requested', async () => {
  await secured.produce('framed', [{ value: 7 }], { valueSchema: 'number' });
  const cli = cliWith(`${generated}\nschema.registry.url=http://${unused}`);
  expect(await cli('consume framed -e --decode')).toMatchObject({ ...failure(5, 'Nothing is listening'), stdout: '' });
  expect(await outputOf(cli('consume framed -e', { isTerminal: true }))).toContain('not decoded: Nothing is listening');
});

test('a broker without a registry says so, and works with another one', async () => {
  const start = (schemaRegistry: boolean) => Broker.start({ port: 0, ephemeral: true, schemaRegistry });
  const [plain, other] = await Promise.all([start(false), start(true)]);
  onTestFinished(async () => void (await Promise.all([plain.stop(), other.stop()])));
  await other.registerSchema('number', schemas.number);
  const cli = clientCli('--bootstrap', plain.bootstrapServers);
  expect(await cli('schemas')).toMatchObject({ stderr: expect.stringMatching(/registry is (off|not)/) });
  await outputOf(cli(`produce numbers 7 --value-schema number --registry ${other.schemaRegistryUrl}`));
  expect(await outputOf(cli(`consume numbers -e --registry ${other.schemaRegistryUrl}`))).toBe('7\n');
});
