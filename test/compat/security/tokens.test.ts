// Apache Kafka's tools and Java client with delegation tokens and user quotas. The cases build on each other.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { errorOf } from '../../support/clients/plain-client.ts';
import {
  describeTokens,
  logIn,
  logInWithToken,
  renewToken,
  SCRAM_MECHANISMS,
  TOKEN_SETTINGS,
  type Token,
} from '../../support/clients/token-clients.ts';
import { type RunningBroker, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { jaasOf, type PasswordMechanism, propertiesText } from '../../support/clusters/secured.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost, type ToolResult, toolClasses } from '../java/tool-host.ts';

const toolchain = await prepareJava();
const TOKEN_TOOL = 'org.apache.kafka.tools.DelegationTokenCommand';
const properties = { ...TOKEN_SETTINGS, 'super.users': `${TOKEN_SETTINGS['super.users']};User:alice` };

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Delegation tokens and user quotas', toolchain), () => {
  const folder = temporaryFolder('tokens');
  let broker: RunningBroker;
  let host: ToolHost;
  let token: Token;

  beforeAll(async () => {
    host = new ToolHost(toolsOf(toolchain));
    broker = await startTested({ properties });
  });

  afterAll(async () => {
    await host.stop();
    await broker.remove();
    folder.remove();
  });

  function login(mechanism: PasswordMechanism, jaas: string): string[] {
    const path = join(folder.path, 'client.properties');
    const settings = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': mechanism, 'sasl.jaas.config': jaas };
    writeFileSync(path, propertiesText(settings));
    return ['--bootstrap-server', broker.bootstrap, '--command-config', path];
  }

  const asUser = (name: string): string[] => login('PLAIN', jaasOf('PLAIN', name));

  function withToken(mechanism: PasswordMechanism = 'SCRAM-SHA-256'): string[] {
    const jaas = jaasOf(mechanism, token.tokenId, { password: token.hmac.toString('base64') });
    return login(mechanism, jaas.replace(/;$/, ' tokenauth=true;'));
  }

  const run = (main: string, client: string[], args: string): Promise<ToolResult> =>
    host.runMain(main, [...client, ...args.split(' ')]);

  async function succeed(main: string, client: string[], args: string): Promise<string> {
    const { exitCode, stdout, stderr } = await run(main, client, args);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  test('kafka-delegation-tokens creates, describes and renews a token', async () => {
    const create = '--create --max-life-time-period -1 --owner-principal User:alice --renewer-principal User:bob';
    const created = await succeed(TOKEN_TOOL, asUser('admin'), create);
    const [, tokenId, hmac] = /^(\S{22}) +(\S{88}) +User:alice +User:admin +\[User:bob\]/m.exec(created) ?? [];
    expect(hmac, created).toBeDefined();
    token = { tokenId: tokenId!, hmac: Buffer.from(hmac!, 'base64') };
    expect(await succeed(TOKEN_TOOL, asUser('bob'), '--describe --owner-principal User:alice')).toContain(hmac);
    const renew = `--renew --renew-time-period -1 --hmac ${hmac}`;
    expect(await succeed(TOKEN_TOOL, asUser('bob'), renew)).toContain('Completed renew operation');
    const refused = await run(TOKEN_TOOL, asUser('admin'), renew);
    expect(refused.stdout + refused.stderr).toContain('DelegationTokenOwnerMismatchException');
  });

  test.each(SCRAM_MECHANISMS)('a Java client logs in with the token over %s', async (mechanism) => {
    const create = `--create --topic ${mechanism}`;
    expect(await succeed(toolClasses['kafka-topics'], withToken(mechanism), create)).toContain('Created topic');
  });

  test("kafka-configs sets a user's quota, which throttles that user's token and no other user", async () => {
    const entity = '--entity-type users --entity-name alice';
    const configs = toolClasses['kafka-configs'];
    await succeed(configs, asUser('admin'), `${entity} --alter --add-config producer_byte_rate=1000`);
    expect(await succeed(configs, asUser('admin'), `${entity} --describe`)).toContain('producer_byte_rate=1000.0');
    const throttleTimeMs = async (client: string[]): Promise<number> => {
      const load = '--topic SCRAM-SHA-256 --num-records 1 --record-size 12000 --throughput -1 --print-metrics';
      const metrics = await succeed(toolClasses['kafka-producer-perf-test'], client, load);
      return Number(/produce-throttle-time-max:\S+\s*: (\S+)/.exec(metrics)![1]);
    };
    expect(await throttleTimeMs(withToken())).toBeGreaterThan(0);
    expect(await throttleTimeMs(asUser('admin'))).toBe(0);
  });

  test('the token survives a restart and kill -9', async () => {
    for (const end of [broker.stop, broker.kill]) {
      await end();
      await broker.restart();
      for (const mechanism of SCRAM_MECHANISMS) await logInWithToken(broker.bootstrap, token, mechanism);
    }
  });

  test('Apache Kafka accepts and renews the token from the same data directory', async () => {
    await broker.stop();
    const apache = await startApacheKafka(toolsOf(toolchain), { properties, dataPath: broker.dataPath });
    let expiryTimestamp: unknown;
    try {
      await logInWithToken(apache.bootstrap, token);
      const renewed = await renewToken(await logIn(apache.bootstrap, 'bob'), token, 3_600_000);
      expect(errorOf(renewed)).toBe('NONE');
      expiryTimestamp = renewed['expiryTimestampMs'];
    } finally {
      await apache.remove();
      await broker.restart();
    }
    expect(await describeTokens(await logIn(broker.bootstrap, 'bob'))).toMatchObject([{ ...token, expiryTimestamp }]);
  });

  test('kafka-delegation-tokens expires the token, and the Java client is refused', async () => {
    const expire = `--expire --expiry-time-period -1 --hmac ${token.hmac.toString('base64')}`;
    expect(await succeed(TOKEN_TOOL, asUser('alice'), expire)).toContain('Completed expire operation');
    const { stdout, stderr } = await run(toolClasses['kafka-topics'], withToken(), '--list');
    expect(stdout + stderr).toContain('SaslAuthenticationException');
  });
});
