import { describe, expect, test } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { ListenerSettings } from '../../../../src/config/listener-settings.ts';
import { loadNodeConfig } from '../../../../src/config/node-config.ts';
import { scramMechanisms } from '../../../../src/metadata/scram-credential.ts';
import { bearerLogin } from '../../../../src/security/sasl/client/bearer-login.ts';
import { configuredLogin } from '../../../../src/security/sasl/client/configured-login.ts';
import { ScramLogin } from '../../../../src/security/sasl/client/scram-login.ts';
import { TokenEndpoint } from '../../../../src/security/sasl/client/token-endpoint.ts';
import { parseJaas } from '../../../../src/security/sasl/jaas.ts';
import { FakeTime } from '../../replication/fakes.ts';

describe('SCRAM', () => {
  const options = { userName: 'user', password: 'pencil', mechanism: scramMechanisms[0]!, isToken: false };

  /** Runs an exchange with a server that does not know the password. */
  function exchange(serverFirst: (nonce: string) => string): Promise<void> {
    return new ScramLogin({ ...options, random: systemRandom }).authenticate(async (message) => {
      const nonce = /^n,,n=user,r=(.+)$/.exec(String(message))?.[1];
      return Buffer.from(nonce === undefined ? `v=${Buffer.alloc(32).toString('base64')}` : serverFirst(nonce));
    });
  }

  test('a server that accepts the proof must still prove that it knows the credential', async () => {
    await expect(exchange((nonce) => `r=${nonce}x,s=c2FsdA==,i=4096`)).rejects.toThrow('signature is wrong');
  });

  test('no proof is sent for a foreign nonce or a weak or huge iteration count', async () => {
    await expect(exchange(() => 'r=other,s=c2FsdA==,i=4096')).rejects.toThrow('nonce');
    await expect(exchange((nonce) => `r=${nonce}x,s=c2FsdA==,i=1`)).rejects.toThrow('1 SCRAM iterations');
    await expect(exchange((nonce) => `r=${nonce}x,s=c2FsdA==,i=999999999`)).rejects.toThrow('iterations');
  });
});

test('OAUTHBEARER sends its extensions, and acknowledges an error', async () => {
  const sent: string[] = [];
  const login = bearerLogin(async () => 'token', new Map([['cluster', 'a']]));
  const failing = login.authenticate(async (message) => {
    sent.push(String(message));
    return Buffer.from('{"status":"invalid_token"}');
  });
  await expect(failing).rejects.toThrow('did not accept');
  expect(sent).toEqual(['n,,\x01auth=Bearer token\x01cluster=a\x01\x01', '\x01']);
});

describe('a token endpoint', () => {
  function endpointWith(respond: (count: number) => { status: number; body: string }) {
    const time = new FakeTime();
    const state = { count: 0 };
    const credential = { clientId: 'id', clientSecret: 'secret', scope: null, encodesCredential: false };
    const timing = { refreshFactor: 0.8, retryBackoffMs: 100, retryBackoffMaxMs: 1000, clock: time };
    const endpoint = new TokenEndpoint({ ...credential, ...timing, post: async () => respond(++state.count) });
    return { time, state, token: () => endpoint.token() };
  }
  const issued = (count: number) => ({ status: 200, body: `{"access_token":"t${count}","expires_in":100}` });

  test('is called once for concurrent logins, and again before the token expires', async () => {
    const { time, token } = endpointWith(issued);
    expect(await Promise.all([token(), token()])).toEqual(['t1', 't1']);
    time.advance(79_000);
    expect(await token()).toBe('t1');
    time.advance(12_000);
    expect(await token()).toBe('t2');
  });

  test('may be down until the token expires, and is retried with a backoff', async () => {
    const down = { status: 401, body: '{"error":"invalid_client","error_description":"secret"}' };
    const { time, state, token } = endpointWith((count) => (count === 2 || count === 3 ? down : issued(count)));
    await token();
    time.advance(95_000);
    expect([await token(), await token(), state.count]).toEqual(['t1', 't1', 2]);
    time.advance(5000);
    await expect(token()).rejects.toThrow(/HTTP status 401 \(invalid_client\)$/);
    time.advance(200);
    expect(await token()).toBe('t4');
  });

  test.each(['', 'null', '<html>', '{"access_token":7}', '{"access_token":"a\\u0001b=c"}'])(
    'cannot pass %j as a token',
    async (body) => {
      await expect(endpointWith(() => ({ status: 200, body })).token()).rejects.toThrow('no valid access_token');
    },
  );
});

describe('sasl.oauthbearer.header.urlencode', () => {
  const NAME = 'sasl.oauthbearer.header.urlencode';

  async function credentialWith(settings: Record<string, string>): Promise<string> {
    const config = loadNodeConfig({
      overrides: new Map([
        [
          'sasl.login.callback.handler.class',
          'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
        ],
        ['sasl.oauthbearer.token.endpoint.url', 'http://127.0.0.1/token'],
        ...Object.entries(settings),
      ]),
    });
    expect(config.unknownNames).toEqual([]);
    let credential = '';
    const login = await configuredLogin({
      mechanism: 'OAUTHBEARER',
      module: parseJaas('M required clientId="my app:ü~*" clientSecret="a+b/c=";', 'test'),
      settings: new ListenerSettings(config, 'PLAINTEXT', 'OAUTHBEARER'),
      postTo:
        async () =>
        async ({ headers }) => {
          credential = Buffer.from(headers['authorization']!.slice('Basic '.length), 'base64').toString();
          return { status: 200, body: '{"access_token":"t"}' };
        },
      clock: new FakeTime(),
      random: systemRandom,
    });
    await login.authenticate(async () => Buffer.alloc(0));
    return credential;
  }

  test('encodes the client id and the secret as Java does', async () => {
    const encoded = 'my+app%3A%C3%BC%7E*:a%2Bb%2Fc%3D';
    expect(await credentialWith({ [NAME]: 'true' })).toBe(encoded);
    expect(await credentialWith({ [`listener.name.plaintext.oauthbearer.${NAME}`]: 'TRUE' })).toBe(encoded);
  });

  test('is off by default, and must be a boolean', async () => {
    expect(await credentialWith({})).toBe('my app:ü~*:a+b/c=');
    await expect(credentialWith({ [NAME]: 'yes' })).rejects.toThrow(NAME);
  });
});
