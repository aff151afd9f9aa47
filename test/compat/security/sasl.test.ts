// Every client logs in over SASL_SSL with each mechanism, and is refused with a wrong secret.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { LOGIN_MODULE_CLASSES, SASL_MECHANISMS, type SaslMechanismName } from '../../../src/security/sasl/jaas.ts';
import { ottlaMainPath, type RunningBroker, startOttla } from '../../support/clusters/brokers.ts';
import {
  jaasOf,
  javaSecurity,
  propertiesText,
  type Settings,
  sharedCertificates,
  tlsSettings,
} from '../../support/clusters/secured.ts';
import { freePort, repositoryPath, run, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { prepareGo, prepareJava, prepareKcat, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { unsecuredToken } from '../../unit/security/sasl/sasl-client.ts';
import { ToolHost } from '../java/tool-host.ts';

const [java, python, go, kcat] = [await prepareJava(), await preparePython(), await prepareGo(), await prepareKcat()];

interface Login {
  readonly mechanism: SaslMechanismName;
  readonly user: string;
  /** A password, or a bearer token. */
  readonly secret: string;
}

const tokenFor = (scope: string): string => unsecuredToken({ sub: 'alice', scope, exp: Date.now() / 1000 + 3600 });
/** Each mechanism with the right secret, and then with a wrong one. */
const LOGINS = SASL_MECHANISMS.flatMap((mechanism): Login[] =>
  (mechanism === 'OAUTHBEARER' ? [tokenFor('kafka'), tokenFor('other')] : ['alice-secret', 'wrong']).map((secret) => ({
    mechanism,
    user: 'alice',
    secret,
  })),
);
/** For the clients that make their own unsecured tokens. */
const scopeOf = (login: Login): string => (LOGINS.indexOf(login) % 2 === 0 ? 'kafka' : 'other');

const JAAS_FILE = `KafkaServer {
  ${LOGIN_MODULE_CLASSES.PLAIN} required user_alice="alice-secret";
  ${LOGIN_MODULE_CLASSES['SCRAM-SHA-256']} required user_alice="alice-secret";
  ${LOGIN_MODULE_CLASSES.OAUTHBEARER} required unsecuredValidatorRequiredScope="kafka";
};`;

const folder = temporaryFolder('sasl');
const caPath = join(folder.path, 'ca.pem');
let broker: RunningBroker;
let shortSessionsPort: number;
let metricsPort: number;

beforeAll(async () => {
  const certificates = await sharedCertificates();
  writeFileSync(caPath, certificates.caPem);
  writeFileSync(join(folder.path, 'jaas.conf'), JAAS_FILE);
  [shortSessionsPort, metricsPort] = [await freePort(), await freePort()];
  const [internalPort, controllerPort] = [await freePort(), await freePort()];
  const listeners = `CLIENTS://127.0.0.1:<port>,SHORT://127.0.0.1:${shortSessionsPort},INTERNAL://127.0.0.1:${internalPort}`;
  broker = await startOttla({
    environment: { KAFKA_OPTS: `-Djava.security.auth.login.config=${join(folder.path, 'jaas.conf')}` },
    properties: {
      listeners: `${listeners},CONTROLLER://127.0.0.1:${controllerPort}`,
      'advertised.listeners': listeners,
      'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
      'listener.security.protocol.map': 'CLIENTS:SASL_SSL,SHORT:SASL_SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'sasl.enabled.mechanisms': SASL_MECHANISMS.join(),
      'listener.name.short.scram-sha-512.connections.max.reauth.ms': '1500',
      'connection.failed.authentication.delay.ms': '10',
      'ottla.metrics.port': String(metricsPort),
      ...tlsSettings(certificates),
    },
  });
});

afterAll(async () => {
  await broker?.remove();
  folder.remove();
});

/** `results` has "ok" or the client's error for each of LOGINS. */
function expectOutcomes(
  results: unknown,
  { password = /user name or the password is wrong/, token = /insufficient_scope/ } = {},
): void {
  const refusalOf = (mechanism: string) => expect.stringMatching(mechanism === 'OAUTHBEARER' ? token : password);
  expect(results).toEqual(SASL_MECHANISMS.flatMap((mechanism) => ['ok', refusalOf(mechanism)]));
}

async function kafkajsLogin({ mechanism, user, secret }: Login): Promise<string> {
  const sasl: SASLOptions =
    mechanism === 'OAUTHBEARER'
      ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: secret }) }
      : { mechanism: mechanism.toLowerCase() as 'plain', username: user, password: secret };
  const ssl = { ca: [(await sharedCertificates()).caPem], servername: 'localhost' };
  const patience = { connectionTimeout: 60_000, authenticationTimeout: 60_000, retry: { retries: 0 } };
  const admin = new Kafka({ brokers: [broker.bootstrap], ssl, sasl, logLevel: logLevel.NOTHING, ...patience }).admin();
  try {
    await admin.connect();
    await admin.listTopics();
    return 'ok';
  } catch (error) {
    return String(error);
  } finally {
    await admin.disconnect();
  }
}

test('kafkajs', async () => {
  // kafkajs ignores the status in the challenge, so its first request fails and returns no brokers.
  expectOutcomes(await Promise.all(LOGINS.map(kafkajsLogin)), { token: /No brokers/ });
});

test('controllers form a quorum with a SCRAM credential from --add-scram', async () => {
  const ports = [await freePort(), await freePort()];
  const startNode = async (port: number, index: number): Promise<void> => {
    const dataPath = join(folder.path, `node-${index}`);
    const properties = {
      'process.roles': 'broker,controller',
      'node.id': String(index),
      'log.dirs': dataPath,
      listeners: `PLAINTEXT://127.0.0.1:<port>,CONTROLLER://127.0.0.1:${port}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': ports.map((voterPort, id) => `${id}@127.0.0.1:${voterPort}`).join(),
      'controller.quorum.bootstrap.servers': '',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'sasl.mechanism.controller.protocol': 'SCRAM-SHA-256',
      'listener.name.controller.scram-sha-256.sasl.jaas.config': jaasOf('SCRAM-SHA-256', 'node'),
    };
    writeFileSync(`${dataPath}.properties`, propertiesText(properties).replace('<port>', '0'));
    const format = ['format', '--cluster-id', 'MkU3OEVBNTcwNTJENDM2Qg', '--config', `${dataPath}.properties`];
    const user = ['--add-scram', 'SCRAM-SHA-256=[name=node,password=node-secret]'];
    await runOrThrow(process.execPath, [ottlaMainPath(), ...format, ...user]);
    // A node serves only after the quorum has committed its registration.
    const node = await startOttla({ properties, dataPath });
    onTestFinished(() => node.remove());
    expect(node.output()).not.toContain('authentication failed');
  };
  await Promise.all(ports.map(startNode));
});

describe.skipIf(go.kind === 'missing')(suiteTitle('Go', go), () => {
  test('franz-go', async () => {
    const args = ['logins', broker.bootstrap, caPath, JSON.stringify(LOGINS)];
    expectOutcomes(JSON.parse(await runOrThrow(toolsOf(go).program, args)));
  });
});

describe.skipIf(python.kind === 'missing')(suiteTitle('Python', python), () => {
  const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'sasl_logins.py');

  test.each(['kafka-python', 'confluent-kafka'])('%s', async (client) => {
    const args = [script, client, broker.bootstrap, caPath, JSON.stringify(LOGINS)];
    expectOutcomes(JSON.parse(await runOrThrow(toolsOf(python).python, args)));
  });
});

describe.skipIf(kcat.kind === 'missing')(suiteTitle('kcat', kcat), () => {
  test('produces', async () => {
    const attempt = async (login: Login): Promise<string> => {
      const credentials =
        login.mechanism === 'OAUTHBEARER'
          ? [
              'enable.sasl.oauthbearer.unsecure.jwt=true',
              `sasl.oauthbearer.config=principal=alice scope=${scopeOf(login)}`,
            ]
          : [`sasl.username=${login.user}`, `sasl.password=${login.secret}`];
      const settings = ['security.protocol=SASL_SSL', `ssl.ca.location=${caPath}`, `sasl.mechanism=${login.mechanism}`];
      const options = [...settings, ...credentials].flatMap((setting) => ['-X', setting]);
      const args = ['-b', broker.bootstrap, '-P', '-t', 'logins', ...options];
      const { exitCode, stderr } = await run(toolsOf(kcat).kcat, args, { input: 'value\n' });
      return exitCode === 0 ? 'ok' : stderr;
    };
    expectOutcomes(await Promise.all(LOGINS.map(attempt)));
  });
});

describe.skipIf(java.kind === 'missing')(suiteTitle('Java', java), () => {
  let host: ToolHost;
  let fileCount = 0;
  beforeAll(() => {
    host = new ToolHost(toolsOf(java));
  });
  afterAll(() => host.stop());

  async function configOf(login: Login): Promise<string[]> {
    const { mechanism, user, secret } = login;
    const module =
      mechanism === 'OAUTHBEARER'
        ? `${LOGIN_MODULE_CLASSES.OAUTHBEARER} required unsecuredLoginStringClaim_sub="${user}" unsecuredLoginStringClaim_scope="${scopeOf(login)}";`
        : jaasOf(mechanism, user, { password: secret });
    const settings: Settings = {
      ...(await javaSecurity(user)),
      'sasl.mechanism': mechanism,
      'sasl.jaas.config': module,
    };
    const path = join(folder.path, `client-${fileCount++}.properties`);
    writeFileSync(path, propertiesText(settings));
    return ['--command-config', path];
  }

  async function javaLogin(login: Login): Promise<string> {
    const args = ['--bootstrap-server', broker.bootstrap, ...(await configOf(login)), '--list'];
    const { exitCode, stdout, stderr } = await host.run('kafka-topics', args);
    return exitCode === 0 ? 'ok' : stdout + stderr;
  }

  test('kafka-topics', async () => {
    expectOutcomes(await Promise.all(LOGINS.map(javaLogin)));
  });

  test('a producer re-authenticates without losing its connection', async () => {
    const config = await configOf({ mechanism: 'SCRAM-SHA-512', user: 'alice', secret: 'alice-secret' });
    const load = ['--topic', 'logins', '--num-records', '40', '--throughput', '10', '--record-size', '1'];
    const args = ['--bootstrap-server', `127.0.0.1:${shortSessionsPort}`, ...config, ...load];
    let metrics = '';
    const produce = async () => {
      expect((await host.run('kafka-producer-perf-test', args)).stdout).toContain('40 records sent');
      metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    };
    const reauthenticated = /_successful_reauthentication_total\{listener="SHORT"\} [1-9]/;
    // After a slow start, the tool catches up with its rate in one request, and ends within one session.
    for (let run = 0; run < 3 && !reauthenticated.test(metrics); run++) await produce();
    expect(metrics).toMatch(reauthenticated);
    expect(metrics).toMatch(/_failed_reauthentication_total\{listener="SHORT"\} 0/);
  });

  test('kafka-configs creates a SCRAM user, who survives kill -9, and deletes it', async () => {
    const configs = async (...args: string[]): Promise<string> => {
      const target = ['--bootstrap-server', broker.bootstrap, '--entity-type', 'users', '--entity-name', 'bob'];
      const result = await host.run('kafka-configs', [...target, ...(await configOf(LOGINS[0]!)), ...args]);
      expect(result.exitCode, result.stderr).toBe(0);
      return result.stdout;
    };
    const bob: Login = { mechanism: 'SCRAM-SHA-512', user: 'bob', secret: 'bob-secret' };
    expect(await kafkajsLogin(bob)).toMatch(/password is wrong/);
    await configs('--alter', '--add-config', 'SCRAM-SHA-512=[iterations=8192,password=bob-secret]');
    expect(await javaLogin(bob)).toBe('ok');
    expect(await configs('--describe')).toContain('SCRAM-SHA-512=iterations=8192');
    expect(broker.output()).not.toContain('-secret');
    await broker.kill();
    await broker.restart();
    expect(await kafkajsLogin(bob)).toBe('ok');
    await configs('--alter', '--delete-config', 'SCRAM-SHA-512');
    expect(await javaLogin(bob)).toMatch(/password is wrong/);
  });
});
