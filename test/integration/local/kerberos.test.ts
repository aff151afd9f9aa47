// The option `kerberos` of Broker.start, which shares its code with the flag: the KDC's lifetime and the clients' files.
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { parseProperties } from '../../../src/config/sources/properties.ts';
import { Broker, type BrokerOptions } from '../../../src/index.ts';
import { startLocalKerberos } from '../../../src/local/kerberos/local-kerberos.ts';
import { isFree } from '../../../src/net/free-ports.ts';
import { parseJaas } from '../../../src/security/sasl/jaas.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { overTcp, serviceTicket } from '../../support/clients/kerberos-client.ts';
import { temporaryFolder } from '../../support/processes.ts';

const user = (username: string) => ({ username, password: 'the-password' });
const KERBEROS = { port: 0, kerberos: true, users: [user('alice'), user('bob')] };
const portOf = ({ kdcAddress }: { kdcAddress: string }) => Number(kdcAddress.split(':')[1]);

function newFolder(): string {
  const folder = temporaryFolder('local é');
  onTestFinished(() => folder.remove());
  return folder.path;
}

async function startAndStop(options: BrokerOptions) {
  await using broker = await Broker.start({ ...KERBEROS, ...options });
  return broker.kerberos!;
}

async function occupy(port: number) {
  const server = createServer().listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return server;
}

describe('the KDC', () => {
  test('outlives any one broker, and ends with its files when the cluster stops', async () => {
    await using cluster = await Broker.start({ ...KERBEROS, brokers: 3, ephemeral: true, tls: true, acl: true });
    const files = cluster.kerberos!;
    await cluster.kill(1);
    const ticket = await serviceTicket(overTcp(files.kdcAddress), readFileSync(files.users[1]!.keytabFile));
    expect(ticket.client.components).toEqual(['bob']);
    if (process.platform !== 'win32') expect(statSync(dirname(files.krb5ConfFile)).mode & 0o777).toBe(0o700);
    const [, caFile] = /ssl.ca.location=(.*)/.exec(readFileSync(files.librdkafkaFile, 'utf8'))!;
    expect(readFileSync(caFile!, 'utf8')).toBe(cluster.caCertificate);
    await cluster.restart(1);
    await cluster.stop();
    expect(await isFree(portOf(files))).toBe(true);
    expect(existsSync(dirname(files.krb5ConfFile))).toBe(false);
  });

  test('keeps its secret, and its port unless that is taken', async () => {
    const dataDir = newFolder();
    const secret = () => JSON.parse(readFileSync(join(dataDir, 'ottla-kdc.json'), 'utf8')).secret;
    const [first, firstSecret] = [await startAndStop({ dataDir }), secret()];
    await expect(startAndStop({ dataDir, config: { 'num.partitions': 0 } })).rejects.toThrow('num.partitions');
    expect(await startAndStop({ dataDir })).toEqual(first);
    await occupy(portOf(first));
    const warn = vi.fn();
    const moved = await startAndStop({ dataDir, logger: { warn } });
    expect(warn.mock.calls.join()).toContain('the KDC has a new port');
    expect(readFileSync(moved.krb5ConfFile, 'utf8')).toContain(`kdc = ${moved.kdcAddress}`);
    expect(secret()).toBe(firstSecret);
  });

  test('applies changes in order, and none of a change that fails', async () => {
    const { kdc, close } = await startLocalKerberos({ directory: null, users: KERBEROS.users, hosts: ['localhost'] });
    onTestFinished(close);
    const initial = await kdc.change({});
    await Promise.all([false, true, true, false].map((running) => kdc.change({ running, clockOffsetMs: 5 })));
    const other = await occupy(portOf(initial));
    await expect(kdc.change({ running: true, clockOffsetMs: 9 })).rejects.toMatchObject({ code: 'OTTLA_PORT_IN_USE' });
    expect(await kdc.change({})).toEqual({ ...initial, running: false, clockOffsetMs: 5 });
    await once(other.close(), 'close');
    await kdc.reset();
    expect(await kdc.change({})).toEqual(initial);
    await close();
    await expect(kdc.reset()).rejects.toMatchObject({ code: 'OTTLA_NOT_RUNNING' });
  });
});

describe('the ticket cache', () => {
  async function survives(directory: string, action: () => Promise<unknown>): Promise<boolean> {
    const cache = join(directory, 'ottla-krb5.ccache');
    writeFileSync(cache, 'tickets');
    await action();
    return existsSync(cache);
  }

  test.each([1, 2])('is deleted by new settings and by a reset, but not by an outage (%i brokers)', async (brokers) => {
    await using kafka = await Broker.start({ ...KERBEROS, ephemeral: true, brokers });
    const directory = dirname(kafka.kerberos!.krb5ConfFile);
    expect(await survives(directory, () => kafka.reset())).toBe(false);
    for (const change of [{ clockOffsetMs: 600_000 }, { ticketLifetimeMs: 10_000 }, { renewLifetimeMs: 0 }]) {
      expect(await survives(directory, () => kafka.changeKdc(change))).toBe(false);
      expect(await survives(directory, () => kafka.changeKdc({ ...change, running: false }))).toBe(true);
    }
    expect(await survives(directory, () => kafka.kdc())).toBe(true);
  });

  test('is deleted by a restart only if that restores the default settings', async () => {
    const dataDir = newFolder();
    await using kafka = await Broker.start({ ...KERBEROS, dataDir });
    await kafka.changeKdc({ clockOffsetMs: 600_000 });
    await kafka.stop();
    expect(await survives(dataDir, () => startAndStop({ dataDir }))).toBe(false);
    expect(await survives(dataDir, () => startAndStop({ dataDir }))).toBe(true);
  });
});

describe('the files', () => {
  test('give Java a GSSAPI login, and the CLI a login of its own', async () => {
    const dataDir = newFolder();
    await using broker = await Broker.start({ ...KERBEROS, dataDir, tls: true, topics: [{ name: 'orders' }] });
    const { propertiesFile, librdkafkaFile, users } = broker.kerberos!;
    const jaas = parseProperties(readFileSync(propertiesFile, 'latin1')).get('sasl.jaas.config')!;
    expect(Object.fromEntries(parseJaas(jaas, '').options)).toMatchObject({
      keyTab: users[0]!.keytabFile,
      principal: 'alice@OTTLA.TEST',
    });
    const topics = (file: string) =>
      clientCli('--bootstrap', broker.bootstrapServers, '--command-config', file)('topics');
    for (const file of [propertiesFile, librdkafkaFile]) {
      expect(await topics(file)).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining('ottla-cli.properties'),
      });
    }
    expect(await outputOf(topics(join(dataDir, 'ottla-cli.properties')))).toContain('orders');
    for (const name of ['ottla-kdc.json', 'ottla-cli.properties', 'ottla-bob.keytab']) {
      if (process.platform !== 'win32') expect(statSync(join(dataDir, name)).mode & 0o777, name).toBe(0o600);
    }
  });

  test("never replace the user's own, and are removed when they are stale", async () => {
    const dataDir = newFolder();
    const own = ['krb5.conf', 'client.properties', 'librdkafka.properties', 'ottla-alice.keytab'];
    for (const name of own) writeFileSync(join(dataDir, name), 'mine');
    const users = ['alice', 'bob', 'Bob'].map(user);
    const keytabs = (await startAndStop({ dataDir, users })).users.map(({ keytabFile }) => keytabFile);
    expect(keytabs.map((path) => basename(path))).toEqual([
      'ottla-alice~1.keytab',
      'ottla-bob.keytab',
      'ottla-Bob~3.keytab',
    ]);
    const cache = join(dataDir, 'ottla-krb5.ccache');
    writeFileSync(cache, "alice's tickets");
    await startAndStop({ dataDir, users });
    expect(existsSync(cache)).toBe(true);
    await startAndStop({ dataDir, users: [user('bob')] });
    expect([cache, ...keytabs].filter(existsSync)).toEqual([keytabs[1]]);
    expect(await startAndStop({ dataDir, kerberos: false })).toBeNull();
    expect(readdirSync(dataDir).filter((name) => name.startsWith('ottla-'))).toEqual([
      'ottla-alice.keytab',
      'ottla-client.properties',
      'ottla-logs.txt',
    ]);
    for (const name of own) expect(readFileSync(join(dataDir, name), 'utf8')).toBe('mine');
  });

  test.each(['ottla-kdc.json', 'ottla-cli.properties'])('stop the start if %s has other content', async (name) => {
    const dataDir = newFolder();
    writeFileSync(join(dataDir, name), 'mine');
    await expect(startAndStop({ dataDir })).rejects.toThrow(name);
    expect(readdirSync(dataDir)).toEqual([name]);
    expect(readFileSync(join(dataDir, name), 'utf8')).toBe('mine');
  });

  test.each([{}, { brokers: 2 }])('are not left behind by a failed start: %j', async (size) => {
    const folder = newFolder();
    vi.stubEnv('TMPDIR', folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const place of [{ ephemeral: true }, { dataDir: join(folder, 'data') }]) {
      for (const mistake of [{ topics: [{ name: 'orders', replicas: 5 }] }, { config: { 'num.partitions': 0 } }]) {
        await expect(startAndStop({ ...size, ...place, ...mistake })).rejects.toThrow(/orders|num.partitions/);
        expect(readdirSync(folder)).toEqual([]);
      }
    }
  });
});

test.each([
  [{ users: undefined }, "'kerberos' needs 'users'"],
  [{ users: [user('alice@EXAMPLE.COM')] }, 'cannot be a Kerberos principal'],
  [{ users: [user('zoë')] }, 'cannot be a Kerberos principal'],
  [{ users: [user('a'.repeat(129))] }, 'at most 128'],
  [
    { config: { 'sasl.kerberos.service.name': 'other' } },
    "'kerberos' cannot be combined with sasl.kerberos.service.name",
  ],
])('refuses unusable options (%#)', async (options, message) => {
  await expect(startAndStop({ ephemeral: true, ...options })).rejects.toThrow(message);
});
