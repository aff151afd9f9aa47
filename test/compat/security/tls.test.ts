// TLS with Java's clients and tools, with stores that keytool writes, and with kcat.

import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { createAuthority, issueCertificate } from '../../../src/security/tls/certificate-authority.ts';
import { encode, encodeOid, encodeSequence, readElement, Tag } from '../../../src/security/tls/der.ts';
import { formatName, subjectOf } from '../../../src/security/tls/distinguished-name.ts';
import { parsePrincipalRules } from '../../../src/security/tls/principal-rules.ts';
import { propertiesText, type Settings } from '../../support/clusters/secured.ts';
import { run, runOrThrow } from '../../support/processes.ts';
import { prepareJava, prepareKcat, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost, type ToolName } from '../java/tool-host.ts';

const [java, kcat] = await Promise.all([prepareJava(), prepareKcat()]);
const PASSWORD = 'store-secret';
const CLIENT_NAME = 'EMAILADDRESS=ann@example.com, CN=Ann, OU=a+UID=7, O="Shop, Inc", ST=Bavaria, C=DE';

describe.skipIf(java.kind === 'missing')(suiteTitle('TLS', java), () => {
  let folder: string;
  let host: ToolHost;
  let broker: Broker;
  let client: { pem: string; name: string };
  const path = (name: string): string => join(folder, name);
  let fileCount = 0;

  async function fromJava(...args: string[]): Promise<string[]> {
    const { stdout, stderr } = await host.runMain('TlsNames', args);
    expect(stderr).toBe('');
    return stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => Buffer.from(line, 'base64').toString());
  }

  function keytool(store: string, ...args: string[]): Promise<unknown> {
    const type = store.endsWith('.jks') ? 'JKS' : 'PKCS12';
    const common = ['-keystore', path(store), '-storetype', type, '-storepass', PASSWORD, '-noprompt'];
    return runOrThrow('keytool', ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC', ...args, ...common]);
  }

  /** Creates a key store with a self-signed certificate, and writes that certificate to `<store>.pem`. */
  async function newKeyStore(store: string, name: string, algorithm: string) {
    const key = ['-keyalg', algorithm, '-keypass', PASSWORD, '-dname', name, '-ext', 'SAN=dns:localhost,ip:127.0.0.1'];
    await keytool(store, '-genkeypair', ...key);
    const [der, javaName] = await fromJava('certificate', path(store), PASSWORD);
    const pem = new X509Certificate(Buffer.from(der!, 'base64')).toString();
    writeFileSync(path(`${store}.pem`), pem);
    return { pem, name: javaName! };
  }

  const trusting = (store: string): Settings => ({
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': path(`${store}.pem`),
  });
  const asClient = (): Settings => ({
    'ssl.keystore.location': path('client.p12'),
    'ssl.keystore.password': PASSWORD,
  });

  async function tool(name: ToolName, settings: Settings, args: string[], stdin = ''): Promise<string> {
    const file = path(`${fileCount++}.properties`);
    writeFileSync(file, propertiesText({ 'security.protocol': 'SSL', ...trusting('server.jks'), ...settings }));
    const common = ['--bootstrap-server', broker.bootstrapServers, '--command-config', file];
    const { stdout, stderr } = await host.run(name, [...common, ...args], { stdin, timeoutMs: 45_000 });
    return stdout + stderr;
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-tls-'));
    host = new ToolHost(toolsOf(java));
    [client] = await Promise.all([
      newKeyStore('client.p12', CLIENT_NAME, 'EC'),
      newKeyStore('server.jks', 'CN=broker', 'RSA'),
      newKeyStore('renewed.jks', 'CN=broker', 'EC'),
    ]);
    const nowMs = Date.now();
    const authority = await createAuthority({ commonName: 'CA', nowMs });
    writeFileSync(path('ca.pem'), authority.certificatePem);
    for (const [subject, issuedMs] of Object.entries({ kcat: nowMs, expired: nowMs - 1e9 })) {
      const issued = await issueCertificate(authority, { subject, hosts: [], nowMs: issuedMs, validityDays: 1 });
      writeFileSync(path(`${subject}.pem`), issued.keyPem + issued.certificatePem);
    }
    for (const file of ['client.p12.pem', 'ca.pem']) {
      await keytool('trust.p12', '-importcert', '-alias', file, '-file', path(file));
    }
    broker = await Broker.start({
      port: 0,
      ephemeral: true,
      topics: [{ name: 'orders' }],
      config: {
        'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'ssl.keystore.location': path('server.jks'),
        'ssl.keystore.password': PASSWORD,
        'ssl.truststore.location': path('trust.p12'),
        'ssl.truststore.password': PASSWORD,
        'ssl.client.auth': 'required',
        // The clients can do nothing unless their principals are spelled as Java spells them.
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': `User:${client.name};User:CN=kcat`,
      },
    });
  }, 180_000);

  afterAll(async () => {
    await Promise.all([broker?.stop(), host?.stop()]);
    rmSync(folder, { recursive: true, force: true });
  });

  test("distinguished names equal Java's", async () => {
    expect(subjectOf(new X509Certificate(client.pem).raw)).toBe(client.name);
    const named = (oid: string, tag: number, value: string) =>
      encodeSequence(encode(Tag.SET, encodeSequence(encodeOid(oid), encode(tag, Buffer.from(value)))));
    const texts = [
      'a,b+c"d\\e<f>g;h=i#j',
      '#a',
      '  a  b  ',
      '\ra\r',
      'a\nb',
      'a\0b',
      'Müller 世界 😀',
      '',
      '  ',
      'a\\ ',
    ];
    const oids = ['4', '5', '6', '7', '8', '9', '10', '11', '12', '42'].map((last) => `2.5.4.${last}`);
    const names = [
      encodeSequence(),
      ...texts.map((text) => named('2.5.4.3', Tag.UTF8_STRING, text)),
      ...[...oids, '0.9.2342.19200300.100.1.25'].map((oid) => named(oid, Tag.PRINTABLE_STRING, 'ab')),
      ...[Tag.T61_STRING, Tag.IA5_STRING, Tag.OCTET_STRING].map((tag) => named('2.5.4.3', tag, 'a*b')),
      named('2.5.4.3', Tag.UNIVERSAL_STRING, '\0\0\0a'),
    ];
    expect(names.map((name) => formatName(readElement(name)))).toEqual(
      await fromJava('names', ...names.map((name) => name.toString('hex'))),
    );
  });

  test("mapping rules give the same users as Kafka's", async () => {
    const cases = [
      ...['DEFAULT', '', ' , DEFAULT ,', 'RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/L', 'RULE:CN=(.*?)/$1/', 'RULE:(.*)/x$1/U'],
      ...['RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L,DEFAULT', 'RULE:CN=([^,]*),.*/$1$4$12$0/', 'RULE:OU=.*/x/'],
      ...[
        `RULE:(?i)cn=(?<user>\\w+).*/\${user}\\/\\$/`,
        'RULE:^CN=(x)?(.*)O=a\\/b$/$1$2/',
        'RULE:\\QCN=\\E(.{1,3}).*/$1/',
      ],
    ].flatMap((rules) => ['CN=Ann,OU=Ops,O=a/b', 'CN=Straße'].map((name) => [rules, name] as const));
    expect(cases.map(([rules, name]) => parsePrincipalRules('rules', rules)(name) ?? 'no match')).toEqual(
      await fromJava('map', ...cases.flat()),
    );
  });

  test('Java produces with TLS 1.3 and consumes with TLS 1.2', async () => {
    await tool('kafka-console-producer', asClient(), ['--topic', 'orders'], 'from java\n');
    const older = { 'ssl.enabled.protocols': 'TLSv1.2', 'ssl.cipher.suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' };
    const args = ['--topic', 'orders', '--partition', '0', '--offset', '0', '--max-messages', '1'];
    expect(await tool('kafka-console-consumer', { ...asClient(), ...older }, args)).toContain('from java\n');
  });

  test.each(['TLSv1.2', 'TLSv1.3'])('Java fails at once if it is refused with %s', async (version) => {
    const expired = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': path('expired.pem') };
    for (const identity of [{}, expired]) {
      const output = await tool('kafka-topics', { ...identity, 'ssl.enabled.protocols': version }, ['--list']);
      expect(output).toContain('SslAuthenticationException');
      expect(output).toMatch(identity === expired ? /certificate_expired/ : /certificate_required|handshake_failure/);
    }
  });

  test.skipIf(kcat.kind === 'missing')('kcat produces and consumes', async () => {
    const options = Object.entries({
      'security.protocol': 'SSL',
      'ssl.ca.location': path('server.jks.pem'),
      'ssl.key.location': path('kcat.pem'),
      'ssl.certificate.location': path('kcat.pem'),
    }).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
    const common = ['-b', broker.bootstrapServers, '-t', 'orders', ...options];
    await run('kcat', [...common, '-P'], { input: 'from kcat\n' });
    expect((await run('kcat', [...common, '-C', '-e'])).stdout).toContain('from kcat\n');
  });

  test('kafka-configs replaces the key store', async () => {
    const entity = ['--entity-type', 'brokers', '--entity-name', String(broker.nodeId)];
    const prefix = 'listener.name.plaintext.ssl.keystore';
    // The tool may open another connection after the change, so it trusts both certificates.
    const both = await Promise.all(
      ['server.jks', 'renewed.jks'].map((store) => fromJava('certificate', path(store), PASSWORD)),
    );
    writeFileSync(path('both.pem'), both.map(([der]) => new X509Certificate(Buffer.from(der!, 'base64'))).join(''));
    const replace = (password: string) =>
      tool('kafka-configs', { ...asClient(), ...trusting('both') }, [
        ...[...entity, '--alter', '--add-config'],
        `${prefix}.location=${path('renewed.jks')},${prefix}.password=${password}`,
      ]);
    const refused = await replace('mistaken');
    expect(refused).toMatch(/InvalidRequestException.*password/);
    // The tool prints its own arguments before the broker's message.
    expect(refused.slice(refused.indexOf('InvalidRequestException'))).not.toContain('mistaken');
    expect(await replace(PASSWORD)).toContain('Completed updating config');
    await expect
      .poll(() => tool('kafka-configs', { ...asClient(), ...trusting('renewed.jks') }, [...entity, '--describe']), {
        timeout: 45_000,
      })
      .toContain(`${prefix}.password=null sensitive=true`);
  });
});

test('a cluster with TLS moves leadership from an isolated broker, and takes it back in after a kill', async () => {
  await using cluster = await Broker.start({
    brokers: 3,
    port: 0,
    ephemeral: true,
    tls: true,
    topics: [{ name: 't', replicas: 3 }],
    config: { 'broker.session.timeout.ms': 1500, 'broker.heartbeat.interval.ms': 200 },
  });
  const leaderMoves = (from: number) =>
    vi.waitFor(() => expect([null, from]).not.toContain(cluster.leaderOf('t')), { timeout: 30_000 });
  const isolated = cluster.leaderOf('t')!;
  await cluster.isolate(isolated);
  await leaderMoves(isolated);
  await cluster.heal(isolated);
  await cluster.kill(isolated);
  await cluster.restart(isolated);
}, 90_000);
