// Ottla and Apache Kafka get the same settings, keytab and KDC, and must respond alike to each GSSAPI exchange.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost } from '../java/tool-host.ts';
import { jvmOptionsFor, kerberizedBroker } from './kerberized.ts';
import { MIT_REALM, type MitKdc, prepareMit, startMitKdc } from './mit-kerberos.ts';

const [java, mit] = [await prepareJava(), await prepareMit()];
const needed = java.kind === 'missing' ? java : mit;

interface Exchange {
  principal?: string;
  service?: string;
  authorizationId?: string;
  mutual?: true;
  /** The version of SaslHandshake. Only version 1 is followed by SaslAuthenticate requests. */
  handshake?: 0 | 'none';
  /** The index of a token whose last byte is changed. */
  alteredStep?: number;
  /** Sends the first token again on another connection. */
  replay?: true;
  reauthenticateAs?: string;
}

const RULES = [
  'RULE:[1:$1@$0](svc-.*@EXAMPLE.TEST)s/svc-(.*)@.*/$1/',
  'RULE:[1:$1](App.*)s/App//L',
  'RULE:[1:$1](b.*)s/a/o/g',
  'RULE:[1:$1](p.*)s/a/o/',
  'RULE:[2:$2-$1](admin-.*)/U',
  'RULE:[2:$1@$0](realm@.*)',
  'RULE:[2:$1](kafka|connect)',
  'RULE:[1:$1](alice|carol)',
];

/** No rule matches, the result still has a realm, or the name has too many components. */
const UNMAPPED = ['nobody', 'realm/x', 'connect/a/b'];

const REFUSED = /^SASL_AUTHENTICATION_FAILED: /;

/** Each exchange with the last line of its transcript. */
const EXCHANGES: [string, Exchange, string | RegExp][] = [
  ['a rule without a substitution', {}, 'User:alice'],
  ['a rule with a group', { principal: 'svc-orders' }, 'User:orders'],
  ['a rule with /L', { principal: 'AppBilling' }, 'User:billing'],
  ['a rule with /g', { principal: 'banana' }, 'User:bonono'],
  ['a rule that replaces the first match', { principal: 'papaya' }, 'User:popaya'],
  ['a rule with /U', { principal: 'dave/admin' }, 'User:ADMIN-DAVE'],
  ['a rule that drops the host', { principal: 'connect/worker.example.test' }, 'User:connect'],
  ['mutual authentication', { mutual: true }, 'User:alice'],
  ['its own principal as the authorization id', { authorizationId: `alice@${MIT_REALM}` }, 'User:alice'],
  ['its short name as the authorization id', { authorizationId: 'alice' }, 'User:alice'],
  ['another principal as the authorization id', { authorizationId: `carol@${MIT_REALM}` }, 'User:alice'],
  ['bare tokens after SaslHandshake v0', { handshake: 0 }, 'User:alice'],
  ['bare tokens with mutual authentication', { handshake: 0, mutual: true }, 'User:alice'],
  ['bare tokens without a handshake', { handshake: 'none' }, 'closed'],
  ['an altered bare token', { handshake: 0, alteredStep: 0 }, 'closed'],
  ['an altered authenticator', { alteredStep: 0 }, REFUSED],
  ['an altered wrap token', { alteredStep: 1 }, REFUSED],
  ['a ticket for another service', { service: 'http/localhost' }, REFUSED],
  ['a ticket for another principal in the keytab', { service: 'other/localhost' }, REFUSED],
  ['a replayed token', { replay: true }, REFUSED],
  ['re-authentication', { reauthenticateAs: 'alice' }, 'User:alice'],
];

describe.skipIf(needed.kind === 'missing')(suiteTitle('GSSAPI on Ottla and Apache Kafka', needed), () => {
  let kdc: MitKdc;
  let host: ToolHost;
  let keytab: string;
  let apache: RunningBroker;
  let ottla: RunningBroker;

  beforeAll(async () => {
    kdc = await startMitKdc();
    const { krb5ConfFile } = kdc;
    const users = EXCHANGES.flatMap(([, { principal }]) => principal ?? []);
    keytab = await kdc.addPrincipals('users', ['alice', 'carol', 'http/localhost', ...users, ...UNMAPPED]);
    const keytabFile = await kdc.addPrincipals('broker', ['kafka/localhost', 'other/localhost']);
    const settings = {
      'sasl.kerberos.principal.to.local.rules': RULES.join(),
      'delegation.token.secret.key': 'secret',
      // Tickets last two hours, so the transcript shows which of the two limits a session.
      'connections.max.reauth.ms': String(5 * 3_600_000),
    };
    const options = () => kerberizedBroker({ krb5ConfFile, keytabFile }, settings);
    host = new ToolHost(toolsOf(java), jvmOptionsFor(krb5ConfFile));
    ottla = await startOttla(await options());
    const runStorageTool = (args: readonly string[]) => host.run('kafka-storage', args);
    apache = await startApacheKafka(toolsOf(java), { ...(await options()), runStorageTool });
  });

  afterAll(() => Promise.all([host?.stop(), apache?.remove(), ottla?.remove(), kdc?.remove()]));

  async function transcript({ port }: RunningBroker, exchange: Exchange): Promise<string[]> {
    const args = Object.entries({ port, keytab, principal: 'alice', ...exchange }).map((entry) => entry.join('='));
    const { exitCode, stdout, stderr } = await host.runMain('GssapiExchange', args);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout.trim().split('\n');
  }

  test.each(EXCHANGES)('%s', async (_, exchange, outcome) => {
    const expected = await transcript(apache, exchange);
    expect(expected.at(-1)).toMatch(outcome);
    expect(await transcript(ottla, exchange)).toEqual(expected);
  });

  test('both refuse re-authentication as another user, each in its own words', async () => {
    for (const broker of [apache, ottla]) {
      const lines = await transcript(broker, { reauthenticateAs: 'carol' });
      expect(lines.at(-1)).toMatch(/^SASL_AUTHENTICATION_FAILED: .*alice.*carol/);
    }
  });

  // This deviation is intended: Apache Kafka reports success and then disconnects, which leaves the client without an error.
  test.each(UNMAPPED)('both refuse the unmapped principal %s, and only Ottla returns an error', async (principal) => {
    expect(await transcript(apache, { principal })).toEqual(['challenge', 'session of 5 h', 'closed']);
    expect((await transcript(ottla, { principal })).at(-1)).toMatch(REFUSED);
  });
});
