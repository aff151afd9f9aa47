/** SASL against a running broker: the states of a login, each mechanism, and the settings. */
import { pbkdf2Sync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { LOGIN_MODULE_CLASSES } from '../../../../src/security/sasl/jaas.ts';
import { first } from '../../../support/clients/plain-client.ts';
import { type Body, encodeRequest, type RawRequest, versionsOf } from '../../../support/clients/raw-client.ts';
import { batchOf } from '../../../support/disks/logs.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { framed, RawClient } from '../../../unit/net/fakes.ts';
import {
  authenticate,
  handshake,
  METADATA,
  moduleSetting,
  PLAIN_SETTINGS,
  plainMessage,
  type SaslBroker,
  type SaslClient,
  type Settings,
  startSaslBroker,
  unsecuredToken,
} from '../../../unit/security/sasl/sasl-client.ts';

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'];
const WRONG = { errorCode: 58, errorMessage: 'Authentication failed: the user name or the password is wrong.' };
const SUCCESS = { errorCode: 0 };
const API_VERSIONS: RawRequest = { api: 'ApiVersions', version: 0 };
const inSeconds = (seconds: number): number => Date.now() / 1000 + seconds;

let shared: SaslBroker;

beforeAll(async () => {
  shared = await startSaslBroker(
    {
      ...PLAIN_SETTINGS,
      'sasl.enabled.mechanisms': MECHANISMS.join(),
      ...moduleSetting('SCRAM-SHA-256', 'user_carol="carol-secret" "user_a,b=c"="odd-secret"'),
      ...moduleSetting('SCRAM-SHA-512'),
      ...moduleSetting('OAUTHBEARER'),
      'delegation.token.secret.key': 'key-secret',
      'ottla.metrics.port': '0',
      'ottla.log.level': 'debug',
    },
    { topics: [{ name: 'guarded' }] },
  );
});
afterAll(() => shared.broker.stop());

async function loggedIn(broker = shared): Promise<SaslClient> {
  const client = await broker.connect();
  expect(await client.plain('alice')).toMatchObject(SUCCESS);
  return client;
}

const produce = (acks: number, value = 'x'): RawRequest => ({
  api: 'Produce',
  version: 9,
  body: {
    acks,
    timeoutMs: 1000,
    topicData: [{ name: 'guarded', partitionData: [{ index: 0, records: batchOf([value]) }] }],
  },
});

async function endOffset(): Promise<unknown> {
  const body = { replicaId: -1, topics: [{ name: 'guarded', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] };
  const response = await (await loggedIn()).send({ api: 'ListOffsets', version: 5, body });
  return first(first(response!, 'topics'), 'partitions')['offset'];
}

/** Writes everything in one chunk, and returns the number of responses before the broker closes the connection. */
async function responsesTo(...requests: RawRequest[]): Promise<number> {
  const client = await RawClient.connect(shared.port);
  client.socket.end(Buffer.concat(requests.map(encodeRequest)));
  let count = 0;
  while ((await client.receive()) !== null) count++;
  return count;
}

describe('before authentication', () => {
  test('one ApiVersions is served, after any number with an unsupported version', async () => {
    const client = await shared.connect();
    expect(await client.send({ api: 'ApiVersions', version: 99 })).toMatchObject({ errorCode: 35 });
    expect(await client.send(API_VERSIONS)).toMatchObject(SUCCESS);
    expect(await client.send(API_VERSIONS)).toBeNull();
  });

  test.each([METADATA, authenticate(plainMessage('alice'))])('$api closes the connection', async (request) => {
    expect(await (await shared.connect()).send(request)).toBeNull();
  });

  test.each([API_VERSIONS, METADATA, handshake('PLAIN')])(
    '$api after the handshake gets ILLEGAL_SASL_STATE, and ends the connection',
    async (request) => {
      const client = await shared.connect();
      await client.send(handshake('PLAIN'));
      const version = versionsOf(request.api).at(-1)!;
      expect(await client.send({ ...request, version })).toMatchObject({ errorCode: 34 });
      expect(await client.send(authenticate(plainMessage('alice')))).toBeNull();
    },
  );

  test('a mechanism that is not enabled gets the list of those that are', async () => {
    const client = await shared.connect();
    expect(await client.send(handshake('GSSAPI'))).toMatchObject({ errorCode: 33, mechanisms: MECHANISMS });
    expect(await client.send(handshake('PLAIN'))).toBeNull();
  });

  test('no pipelined Produce request is appended unless the login before it succeeds', async () => {
    const wrong = authenticate(plainMessage('alice', 'wrong'));
    const right = authenticate(plainMessage('alice'));
    expect(await responsesTo(produce(0), produce(0))).toBe(0);
    expect(await responsesTo(handshake('PLAIN'), produce(0), produce(0))).toBe(1);
    expect(await responsesTo(handshake('PLAIN'), produce(1), produce(1))).toBe(1);
    expect(await responsesTo(handshake('PLAIN', 0), produce(0), produce(0))).toBe(1);
    expect(await responsesTo(handshake('PLAIN'), wrong, right, produce(0))).toBe(2);
    expect(await responsesTo(handshake('SCRAM-SHA-256'), authenticate('n,,n=carol,r=a'), produce(0))).toBe(2);
    expect(await endOffset()).toBe(0);
    // The last request is above the limit for frames before authentication.
    expect(await responsesTo(handshake('PLAIN'), right, produce(0), produce(1, 'x'.repeat(600_000)))).toBe(3);
    expect(await endOffset()).toBe(2);
  });

  test('a long frame is refused by its length alone', async () => {
    const client = await RawClient.connect(shared.port);
    client.send(Buffer.from([0, 8, 0, 1]));
    expect(await client.receive()).toBeNull();
    expect(shared.lines.join()).toContain('longer than sasl.server.max.receive.size (524288)');
  });
});

describe('PLAIN', () => {
  test.each([0, 1, 2])('SaslAuthenticate v%i logs in, and a second login is refused', async (version) => {
    const client = await shared.connect();
    await client.send(handshake('PLAIN'));
    expect(await client.send(authenticate(`bob${plainMessage('bob')}`, version))).toMatchObject(SUCCESS);
    expect(await client.plain('alice')).toMatchObject({ errorCode: 34 });
    expect(await client.isServed()).toBe(true);
  });

  test('after SaslHandshake v0, the message is a bare frame and success is an empty one', async () => {
    const client = await RawClient.connect(shared.port);
    onTestFinished(() => client.destroy());
    client.send(encodeRequest(handshake('PLAIN', 0), 1));
    await client.receive();
    client.send(framed(Buffer.from(plainMessage('alice'))));
    expect(await client.receive()).toEqual(Buffer.alloc(0));
    client.send(encodeRequest(METADATA, 2));
    expect((await client.receive())?.readInt32BE(0)).toBe(2);
  });

  test('only the log distinguishes an unknown user from a wrong password', async () => {
    expect(await (await shared.connect()).plain('alice', 'bob-secret')).toMatchObject(WRONG);
    expect(await (await shared.connect()).plain('mallory\n\x1b[0m')).toMatchObject(WRONG);
    expect(shared.lines.join()).toContain('wrong password for user "alice" (PLAIN)');
    expect(shared.lines.join()).toContain('unknown user "mallory\\n\\u001b[0m" (PLAIN)');
  });

  test.each(['', '\0alice\0', '\0\0', '\0alice\0alice-secret\0', 'bob\0alice\0alice-secret'])(
    '%j fails',
    async (text) => {
      const client = await shared.connect();
      await client.send(handshake('PLAIN'));
      expect(await client.send(authenticate(text))).toMatchObject({ errorCode: 58 });
      expect(await client.isServed()).toBe(false);
    },
  );
});

describe('SCRAM', () => {
  const scram = async (...login: Parameters<SaslClient['scram']>) => (await shared.connect()).scram(...login);
  const alter = async (body: Body): Promise<void> => {
    const response = await (await loggedIn()).send({ api: 'AlterUserScramCredentials', version: 0, body });
    expect(first(response!, 'results')).toMatchObject(SUCCESS);
  };
  const upsert = (name: string, password: string, bits: 256 | 512): Promise<void> => {
    const salt = Buffer.from('salt');
    const saltedPassword = pbkdf2Sync(password, salt, 4096, bits / 8, `sha${bits}`);
    return alter({ upsertions: [{ name, mechanism: bits / 256, iterations: 4096, salt, saltedPassword }] });
  };

  test('a credential works for its own mechanism until it is deleted, which closes no connection', async () => {
    await upsert('dave', 'dave-secret', 512);
    const client = await shared.connect();
    expect(await client.scram(512, 'dave', 'dave-secret')).toMatchObject(SUCCESS);
    expect(await scram(512, 'dave', 'wrong')).toMatchObject(WRONG);
    expect(await scram(256, 'dave', 'dave-secret')).toMatchObject(WRONG);
    await alter({ deletions: [{ name: 'dave', mechanism: 2 }] });
    expect(await scram(512, 'dave', 'dave-secret')).toMatchObject(WRONG);
    expect(await client.isServed()).toBe(true);
  });

  test('a login cannot be finished with a password that was changed after it began', async () => {
    await upsert('frank', 'old-secret', 256);
    const beforeFinal = () => upsert('frank', 'new-secret', 256);
    expect(await scram(256, 'frank', 'old-secret', { beforeFinal })).toMatchObject(WRONG);
  });

  test('a user of the login module counts only while the metadata has no credential for it', async () => {
    expect(await scram(256, 'a=2Cb=3Dc', 'odd-secret')).toMatchObject(SUCCESS);
    expect(await scram(256, 'carol', 'carol-secret')).toMatchObject(SUCCESS);
    await upsert('carol', 'new-secret', 256);
    expect(await scram(256, 'carol', 'carol-secret')).toMatchObject(WRONG);
    expect(await scram(256, 'carol', 'new-secret')).toMatchObject(SUCCESS);
  });

  test("the final nonce must be the server's, or follow the client's as in old librdkafka releases", async () => {
    const login = (nonceOf: (nonce: string) => string) => scram(256, 'a=2Cb=3Dc', 'odd-secret', { nonceOf });
    expect(await login((nonce) => `abc${nonce}`)).toMatchObject(SUCCESS);
    expect(await login(() => 'abc')).toMatchObject({ errorCode: 58 });
    expect(await login((nonce) => `xyz${nonce}`)).toMatchObject({ errorCode: 58 });
  });

  test.each([
    ['y,,', 'y,,', 0],
    ['n,a=a=2Cb=3Dc,', 'n,a=a=2Cb=3Dc,', 0],
    ['n,,', 'y,,', 58],
    ['y,,', 'n,,', 58],
    ['n,,', 'n,a=admin,', 58],
    ['n,,', 'n,,data', 58],
    ['n,,', '', 58],
  ])('the header %j with the channel binding %j gives the error code %i', async (header, binding, errorCode) => {
    expect(await scram(256, 'a=2Cb=3Dc', 'odd-secret', { header, binding })).toMatchObject({ errorCode });
  });

  test('a delegation token logs in only with the extension, and its session ends with it', async () => {
    const create = { api: 'CreateDelegationToken', version: 3, body: { maxLifetimeMs: 600_000 } };
    const token = (await (await loggedIn()).send(create))!;
    const [id, password] = [String(token['tokenId']), (token['hmac'] as Buffer).toString('base64')];
    const extension = { extensions: ',tokenauth=true' };
    expect(await scram(512, id, password)).toMatchObject(WRONG);
    expect(await scram(512, id, 'wrong', extension)).toMatchObject(WRONG);
    expect(await scram(256, 'carol', 'new-secret', extension)).toMatchObject(WRONG);
    const client = await shared.connect();
    const lifetimeMs = (await client.scram(512, id, password, extension))?.['sessionLifetimeMs'];
    expect(lifetimeMs).toBeGreaterThan(0);
    expect(lifetimeMs).toBeLessThanOrEqual(600_000);
    expect(await client.send(create)).toMatchObject({ errorCode: 64 });
  });
});

describe('OAUTHBEARER', () => {
  test('an unsecured token logs in for its lifetime, with a warning at startup', async () => {
    const client = await shared.connect();
    const response = await client.bearer(unsecuredToken({ sub: 'erin', exp: inSeconds(600) }));
    expect(response?.['sessionLifetimeMs']).toBeGreaterThan(500_000);
    expect(await client.isServed()).toBe(true);
    expect(shared.lines.join()).toContain('listener CLIENTS accepts unsigned OAUTHBEARER tokens');
  });

  test('a bad token gets its status first, and the failure after the acknowledgement', async () => {
    const client = await shared.connect();
    const status = '{"status":"invalid_token"}';
    const response = await client.bearer(unsecuredToken({ sub: 'erin', exp: inSeconds(-1) }));
    expect(response).toMatchObject({ errorCode: 0, authBytes: Buffer.from(status) });
    expect(await client.send(authenticate('\x01'))).toMatchObject({ errorCode: 58, errorMessage: status });
    expect(await client.isServed()).toBe(false);
  });

  test('a bad token is logged even if the client leaves without acknowledging it', async () => {
    const client = await shared.connect();
    await client.bearer('nonsense');
    client.close();
    await expect.poll(() => shared.lines.join()).toContain('invalid bearer token: it is not a JWT');
  });
});

test('logins are counted, and no secret is logged', async () => {
  const text = await (await fetch(`http://127.0.0.1:${shared.broker.metricsPort}/metrics`)).text();
  expect(text).toMatch(/_successful_authentication_total\{listener="CLIENTS"\} [1-9]/);
  expect(text).toMatch(/_failed_authentication_total\{listener="CLIENTS"\} [1-9]/);
  expect(shared.lines.join()).not.toContain('-secret');
});

describe('settings', () => {
  test('mechanisms and users can change at run time, and every other change is rejected', async () => {
    const folder = temporaryFolder('sasl');
    let broker = await startSaslBroker(PLAIN_SETTINGS, { dataDir: folder.path });
    onTestFinished(() => broker.broker.stop().then(folder.remove));
    const admin = await loggedIn(broker);
    const set = async (settings: Settings): Promise<Body> => {
      const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }));
      const body = { resources: [{ resourceType: 4, resourceName: '1', configs }] };
      return first((await admin.send({ api: 'IncrementalAlterConfigs', version: 1, body }))!, 'responses');
    };
    const refusalOf = async (settings: Settings) => (await set(settings))['errorMessage'];
    expect(await refusalOf({ 'sasl.enabled.mechanisms': 'GSSAPI' })).toMatch(/GSSAPI, but has no JAAS/);
    expect(await refusalOf({ 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' })).toMatch(/no JAAS configuration/);
    expect(await refusalOf(moduleSetting('PLAIN', 'user_a="a-secret'))).toMatch(/^(?!.*secret).*line 1, column/);
    expect(await refusalOf({ 'sasl.jaas.config': 'A required;' })).toMatch(/no effect on a broker/);
    expect(await refusalOf({ 'listener.name.clients.plain.connections.max.reauth.ms': '1' })).toMatch(/restart/);
    for (const name of ['super.users', 'allow.everyone.if.no.acl.found', 'ottla.ssl.allow.weak.certificates']) {
      expect(await refusalOf({ [name]: 'false' })).toMatch(/restart/);
    }

    const accepted = await set({
      'listener.name.clients.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      ...moduleSetting('PLAIN', 'user_frank="frank-secret"'),
      ...moduleSetting('SCRAM-SHA-256', 'user_grace="grace-secret"'),
    });
    expect(accepted).toMatchObject(SUCCESS);
    await until(
      async () => (await broker.connect()).plain('frank'),
      (response) => response?.['errorCode'] === 0,
    );
    expect(await admin.isServed()).toBe(true);
    await broker.broker.stop();
    broker = await startSaslBroker(PLAIN_SETTINGS, { dataDir: folder.path });
    expect(await (await broker.connect()).plain('alice')).toMatchObject(WRONG);
    expect(await (await broker.connect()).scram(256, 'grace', 'grace-secret')).toMatchObject(SUCCESS);
  });

  test("the listener's section of a JAAS file comes before KafkaServer", async () => {
    const folder = temporaryFolder('sasl');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'jaas.conf');
    const section = (name: string, user: string) =>
      `${name} {\r\n ${LOGIN_MODULE_CLASSES.PLAIN} required\r\n user_${user}="${user}-secret";\r\n};\r\n`;
    writeFileSync(path, `\ufeff${section('KafkaServer', 'bob')}${section('clients.KafkaServer', 'alice')}`);
    const broker = await startSaslBroker({ 'sasl.enabled.mechanisms': 'PLAIN', 'ottla.sasl.jaas.file': path });
    onTestFinished(() => broker.broker.stop());
    await loggedIn(broker);
    expect(await (await broker.connect()).plain('bob')).toMatchObject(WRONG);
  });

  test.each([
    ['is missing', null],
    ['is not in JAAS syntax', 'users: none'],
  ])('a JAAS file that %s causes only a warning if no listener needs it', async (_problem, text) => {
    const folder = temporaryFolder('sasl');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'jaas.conf');
    if (text !== null) writeFileSync(path, text);
    const broker = await startSaslBroker({ ...PLAIN_SETTINGS, 'ottla.sasl.jaas.file': path });
    onTestFinished(() => broker.broker.stop());
    await loggedIn(broker);
    expect(broker.lines.filter((line) => line.includes(path))).toEqual([expect.stringContaining('not used')]);
  });

  test('the modules of a JAAS file that belong to other mechanisms are skipped', async () => {
    const folder = temporaryFolder('sasl');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'jaas.conf');
    writeFileSync(
      path,
      `KafkaServer {
        com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="\${user.home}/kafka.keytab";
        ${LOGIN_MODULE_CLASSES.OAUTHBEARER} required clientSecret="\${secret}";
        ${LOGIN_MODULE_CLASSES.PLAIN} required user_alice="alice-secret";
        ${LOGIN_MODULE_CLASSES['SCRAM-SHA-256']} required;
      };`,
    );
    const mechanisms = { 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256' };
    const broker = await startSaslBroker({ ...mechanisms, 'ottla.sasl.jaas.file': path });
    onTestFinished(() => broker.broker.stop());
    await loggedIn(broker);
    expect(broker.lines.filter((line) => line.includes('Krb5LoginModule'))).toEqual([]);
  });

  test('SCRAM uses only the stored credentials if the JAAS section has no module for it', async () => {
    const folder = temporaryFolder('sasl');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'jaas.conf');
    writeFileSync(path, `KafkaServer { ${LOGIN_MODULE_CLASSES.PLAIN} required user_alice="alice-secret"; };`);
    const mechanisms = { 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256' };
    const broker = await startSaslBroker({ ...mechanisms, 'ottla.sasl.jaas.file': path });
    onTestFinished(() => broker.broker.stop());
    const salt = Buffer.from('salt');
    const saltedPassword = pbkdf2Sync('dave-secret', salt, 4096, 32, 'sha256');
    const body = { upsertions: [{ name: 'dave', mechanism: 1, iterations: 4096, salt, saltedPassword }] };
    await (await loggedIn(broker)).send({ api: 'AlterUserScramCredentials', version: 0, body });
    expect(await (await broker.connect()).scram(256, 'dave', 'dave-secret')).toMatchObject(SUCCESS);
    expect(await (await broker.connect()).scram(256, 'alice', 'alice-secret')).toMatchObject(WRONG);
  });

  const handler = (mechanism: string, className: string): Settings => ({
    [`listener.name.clients.${mechanism}.sasl.server.callback.handler.class`]: className,
  });
  const SIGNED = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';
  const oauth = { 'sasl.enabled.mechanisms': 'OAUTHBEARER', ...moduleSetting('OAUTHBEARER') };
  const jwks = (url: string): Settings => ({ 'sasl.oauthbearer.jwks.endpoint.url': url });

  test.each<[Settings, RegExp]>([
    [{}, /sasl.enabled.mechanisms is not set, and its default is GSSAPI/],
    [{ ...PLAIN_SETTINGS, 'sasl.enabled.mechanisms': 'PLAIN,GSSAPI' }, /enables GSSAPI, but has no JAAS configuration/],
    [{ 'listener.name.clients.sasl.enabled.mechanisms': 'plain' }, /clients.sasl.enabled.mechanisms has plain/],
    [{ 'sasl.enabled.mechanisms': 'PLAIN' }, /Set listener.name.clients.plain.sasl.jaas.config=/],
    [{ 'sasl.enabled.mechanisms': 'PLAIN', 'ottla.sasl.jaas.file': 'no-such.conf' }, /JAAS file no-such.conf/],
    [{ ...PLAIN_SETTINGS, 'listener.name.clients.plain.sasl.jaas.config': 'my.Ldap required;' }, /my.Ldap/],
    [{ ...PLAIN_SETTINGS, ...handler('plain', 'my.Handler') }, /my.Handler.*runs no Java classes/],
    [{ ...PLAIN_SETTINGS, ...handler('plain', SIGNED) }, /PLAIN needs .*PlainServerCallbackHandler/],
    [{ ...oauth, ...jwks('file:///no-such.json') }, /would accept unsigned tokens/],
    [{ ...oauth, ...handler('oauthbearer', SIGNED) }, /so set sasl.oauthbearer.jwks.endpoint.url/],
    [{ ...oauth, ...handler('oauthbearer', SIGNED), ...jwks('keys.json') }, /must be a URL/],
    [
      { ...oauth, ...handler('oauthbearer', SIGNED), ...jwks('file:///C:/no-such.json') },
      /Cannot load the keys.*ENOENT/,
    ],
  ])('a setting that cannot be enforced stops the start (%#)', async (settings, message) => {
    const refusal = { code: 'OTTLA_INVALID_CONFIG', message: expect.stringMatching(message) };
    await expect(startSaslBroker(settings)).rejects.toMatchObject(refusal);
  });
});
