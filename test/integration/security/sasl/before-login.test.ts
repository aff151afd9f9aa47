/** Without a login, no API in any version, and no HTTP route, says anything about the cluster. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { OWN_SOFTWARE_NAME } from '../../../../src/base/client-traits.ts';
import { API_ROOT, allRoutes } from '../../../../src/toolkit/control-api/http/routes.ts';
import { LINK_API_KEY } from '../../../../src/toolkit/control-api/link/peer-protocol.ts';
import { parseVersions } from '../../../../src/wire/versions.ts';
import { type Body, RawConnection, type RawRequest } from '../../../support/clients/raw-client.ts';
import { allSchemas } from '../../../support/schemas.ts';
import {
  authenticate,
  bearerMessage,
  handshake,
  moduleSetting,
  PLAIN_SETTINGS,
  plainMessage,
  type SaslBroker,
  startSaslBroker,
} from '../../../unit/security/sasl/sasl-client.ts';

const SETTINGS = {
  ...PLAIN_SETTINGS,
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  ...moduleSetting('SCRAM-SHA-256', 'user_carol="carol-secret"'),
  ...moduleSetting('OAUTHBEARER'),
  'connections.max.reauth.ms': '600000',
  'connection.failed.authentication.delay.ms': '0',
};
const BODIES: Record<string, Body> = {
  Metadata: { topics: [{ name: 'orders' }] },
  ApiVersions: { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: '1' },
};
const LOGIN = [handshake('PLAIN'), authenticate(plainMessage('alice'))];

/** The requests that lead to each state, and the APIs that get a response in it. */
const REFUSED = ['ApiVersions', 'Metadata', 'SaslAuthenticate', 'SaslHandshake'];
const STATES: [string, RawRequest[], string[]][] = [
  ['on a new connection', [], ['ApiVersions', 'SaslHandshake']],
  ['after ApiVersions', [{ api: 'ApiVersions', version: 0 }], ['SaslHandshake']],
  ['after SaslHandshake v0', [handshake('PLAIN', 0)], []],
  ['after SaslHandshake v1', [handshake('PLAIN')], REFUSED],
  ['within a SCRAM login', [handshake('SCRAM-SHA-256'), authenticate('n,,n=carol,r=a')], REFUSED],
  ['after a refused token', [handshake('OAUTHBEARER'), authenticate(bearerMessage('bad'))], REFUSED],
  ['after a wrong password', [handshake('PLAIN'), authenticate(plainMessage('alice', 'wrong'))], []],
  ['within a re-authentication', [...LOGIN, handshake('PLAIN')], REFUSED],
];

const REQUESTS: RawRequest[] = [...(await allSchemas()).values()]
  .filter(({ kind }) => kind === 'request')
  .flatMap(({ name, versions }) => {
    const api = name.replace(/Request$/, '');
    const { max } = parseVersions(versions);
    return Array.from({ length: max + 1 }, (_, version) => ({ api, version, ...bodyOf(api) }));
  });
REQUESTS.push({
  api: 'OttlaLink',
  version: 0,
  rawFrame: `0000000f${LINK_API_KEY.toString(16)}000000000001ffff0001010100`,
});

/** Zeros decode as empty fields in most versions, and that also covers the versions that no schema has any more. */
function bodyOf(api: string): Partial<RawRequest> {
  return REFUSED.includes(api) ? { body: BODIES[api] ?? {} } : { rawBody: '00'.repeat(64) };
}

async function open(port: number, steps: RawRequest[]): Promise<RawConnection> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  for (const step of steps) expect(await connection.send(step)).toMatchObject({ kind: 'answer' });
  return connection;
}

async function secretsOf({ port }: SaslBroker): Promise<string[]> {
  const connection = await open(port, LOGIN);
  onTestFinished(() => connection.close());
  const answer = await connection.send({ api: 'Metadata', version: 10, body: { topics: null } });
  const { clusterId, topics } = answer.body;
  return [clusterId, '127.0.0.1', `:${port}`, ...topics.map(({ topicId }) => topicId)];
}

describe.each([undefined, '2.8', '4.4'] as const)('with emulation %s', (emulate) => {
  let started: SaslBroker;
  beforeAll(async () => {
    started = await startSaslBroker(SETTINGS, { topics: [{ name: 'orders' }], ...(emulate && { emulate }) });
  });
  afterAll(() => started.broker.stop());

  test.each(STATES)('no Kafka API describes the cluster %s', async (_, steps, responding) => {
    const secrets = await secretsOf(started);
    const responded = new Set<string>();
    // The other APIs are refused by their key alone, so one broker is enough for all their versions.
    const requests = REQUESTS.filter(({ api, version }) => !emulate || version === 0 || REFUSED.includes(api));
    for (const request of requests) {
      const connection = await open(started.port, steps);
      const answer = await connection.send(request);
      connection.close();
      if (answer.kind === 'closed') continue;
      responded.add(request.api);
      const text = JSON.stringify(answer.body);
      const found = [...secrets, 'ottla.'].filter((secret) => text.includes(secret));
      expect(found, `${request.api} v${request.version}: ${text}`).toEqual([]);
      expect(answer.body.controllerId ?? -1).toBe(-1);
    }
    expect([...responded].sort()).toEqual(responding);
  });

  test('a client that ignores a refused token, as kafkajs does, gets an error for its topic', async () => {
    const connection = await open(started.port, [handshake('OAUTHBEARER'), authenticate(bearerMessage('bad'))]);
    expect(await connection.send({ api: 'Metadata', version: 6, body: BODIES.Metadata })).toMatchObject({
      body: { brokers: [], clusterId: null, topics: [{ name: 'orders', errorCode: 34 }] },
    });
  });

  test('every HTTP route responds alike, whatever exists', async () => {
    const secrets = await secretsOf(started);
    const paths = ['/', '/index.html', API_ROOT, `${API_ROOT}/openapi.json`, '/subjects', '/v1/metadata/id', '/none'];
    const calls = [
      ...allRoutes().map(([, { method, path }]) => [method, API_ROOT + path.replaceAll(/\{\w+\}/g, 'orders')]),
      ...paths.flatMap((path) => ['GET', 'POST', 'OPTIONS'].map((method) => [method, path])),
    ];
    for (const headers of [{}, { authorization: `Basic ${btoa('alice:wrong')}` }]) {
      for (const [method, path] of calls) {
        const response = await fetch(`http://127.0.0.1:${started.port}${path}`, { method, headers });
        const text = JSON.stringify([...response.headers]) + (await response.text());
        expect([method, path, response.status]).toEqual([method, path, 401]);
        expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
      }
    }
  });
});

test('an expired session gets no response', async () => {
  const { broker, port } = await startSaslBroker({ ...SETTINGS, 'connections.max.reauth.ms': '1' });
  onTestFinished(() => broker.stop());
  const requests = REQUESTS.filter(({ api, version }) => api !== 'SaslHandshake' && version === 0);
  const connections = [];
  for (const _ of requests) connections.push(await open(port, LOGIN));
  await new Promise((resolve) => setTimeout(resolve, 5));
  for (const [index, request] of requests.entries()) {
    expect(await connections[index].send(request), request.api).toEqual({ kind: 'closed' });
  }
});
