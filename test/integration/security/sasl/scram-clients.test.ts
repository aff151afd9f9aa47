/** SCRAM with clients that depart from RFC 5802: some repeat their nonce, and some decode the salt as text. */
import { expect, onTestFinished, test } from 'vitest';
import { parseServerFirst } from '../../../../src/security/sasl/scram-messages.ts';
import {
  authenticate,
  handshake,
  moduleSetting,
  type Settings,
  startSaslBroker,
} from '../../../unit/security/sasl/sasl-client.ts';

const OLD_CLIENTS = 'ottla.old.clients.enable';
const RELEASE = 'ottla.emulate.release';
const NO_SHORTCUTS = { 'ottla.shortcuts.enable': 'false' };
const MINIMAL_SHORTCUTS = { ...NO_SHORTCUTS, 'ottla.instant.visibility.enable': 'true' };
const REPEATING = { nonceOf: (nonce: string) => `abc${nonce}` };

async function start(settings: Settings = {}) {
  const started = await startSaslBroker({
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    ...moduleSetting('SCRAM-SHA-256', 'user_alice="secret"'),
    ...settings,
  });
  onTestFinished(() => started.broker.stop());
  return {
    ...started,
    logIn: async (password: string, options = {}) => (await started.connect()).scram(256, 'alice', password, options),
    events: () => started.broker.events({ kind: 'old-client' }),
  };
}

test.each<Settings>([
  {},
  { [OLD_CLIENTS]: 'false' },
  { [RELEASE]: '4.4' },
  { ...NO_SHORTCUTS, [OLD_CLIENTS]: 'true' },
  { ...NO_SHORTCUTS, [RELEASE]: '3.9' },
])('a repeated nonce is accepted with %j, and gives one event and one log line', async (settings) => {
  const { logIn, events, lines } = await start(settings);
  expect(await logIn('secret', REPEATING)).toMatchObject({ errorCode: 0 });
  expect(await logIn('secret', REPEATING)).toMatchObject({ errorCode: 0 });

  expect(await events()).toMatchObject([
    { count: 2, message: expect.stringMatching(/librdkafka before 2\.6\.1.*Kafka 4\.0 and later would refuse/) },
  ]);
  expect(lines.filter((line) => line.includes('old-client'))).toHaveLength(1);
});

test.each<[Settings, string]>([
  [NO_SHORTCUTS, `set ${OLD_CLIENTS}=true`],
  [MINIMAL_SHORTCUTS, `set ${OLD_CLIENTS}=true`],
  [{ ...NO_SHORTCUTS, [RELEASE]: '4.0' }, 'emulate a release before 4.0'],
])('a repeated nonce is refused with %j, and the way out is to %s', async (settings, remedy) => {
  const { broker, logIn, events } = await start(settings);
  const advice = expect.stringContaining(`upgrade to librdkafka 2.6.1 or later, or ${remedy}`);
  expect(await logIn('secret', REPEATING)).toMatchObject({ errorCode: 58, errorMessage: advice });
  expect(await events()).toMatchObject([{ message: advice }]);
  await expect
    .poll(async () => (await broker.explain()).findings)
    .toMatchObject([{ cause: 'login-denied', remedy: 'Upgrade the client.' }]);
  expect(await logIn('secret')).toMatchObject({ errorCode: 0 });
});

test('neither a correct nonce nor a wrong password gives the event', async () => {
  const { logIn, events } = await start();
  expect(await logIn('secret')).toMatchObject({ errorCode: 0 });
  expect(await logIn('wrong', REPEATING)).toMatchObject({ errorCode: 58 });
  expect(await events()).toEqual([]);
});

test('the salts of a configured user, a created user and a delegation token are printable', async () => {
  const { broker, connect } = await start({ 'delegation.token.secret.key': 'key' });
  await broker.setUser('bob', { password: 'secret' });
  const owner = await connect();
  await owner.scram(256, 'alice', 'secret');
  const token = await owner.send({ api: 'CreateDelegationToken', version: 3, body: { maxLifetimeMs: 600_000 } });

  for (const login of ['n=alice,r=abc', 'n=bob,r=abc', `n=${token!['tokenId']},r=abc,tokenauth=true`]) {
    const client = await connect();
    await client.send(handshake('SCRAM-SHA-256'));
    const response = await client.send(authenticate(`n,,${login}`));
    expect(parseServerFirst(response!['authBytes'] as Buffer).salt.toString('latin1')).toMatch(/^[!-~]{20}$/);
  }
});
