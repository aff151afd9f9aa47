// The contract of `ottla --managed` with launchers in other languages.

import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { version } from '../../src/base/version.ts';
import { kafkajsClient } from '../support/clients/cluster-loads.ts';
import { logInWithTicket, overTcp, serviceTicket } from '../support/clients/kerberos-client.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { startManaged, startWithOptions } from '../support/clusters/managed.ts';
import { repositoryPath, temporaryFolder } from '../support/processes.ts';

const folder = temporaryFolder('managed');
afterAll(() => folder.remove());

const EPHEMERAL = ['--port', '0', '--ephemeral'];

async function topicsOf(bootstrap: string, options = {}): Promise<string[]> {
  const admin = kafkajsClient(bootstrap, options).admin();
  await admin.connect();
  return admin.listTopics().finally(() => admin.disconnect());
}

describe('a managed broker', () => {
  test('prints only the ready line, ignores KAFKA_ variables, and stops when its input closes', async () => {
    const env = { KAFKA_COMPRESSION_TYPE: 'none', KAFKA_CREATE_TOPICS: 'other:1:1' };
    const managed = await startManaged([...EPHEMERAL, '--topic', 'orders:3'], { env });
    const { bootstrapServers } = managed.line;
    expect(bootstrapServers).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(managed.line).toMatchObject({
      event: 'ready',
      protocol: 1,
      version,
      pid: managed.pid,
      httpUrl: `http://${bootstrapServers}`,
      brokers: [{ nodeId: 1, address: bootstrapServers }],
      client: { securityProtocol: 'PLAINTEXT', caFile: null },
    });
    expect(await topicsOf(bootstrapServers)).toEqual(['orders']);
    expect(await managed.closeInput()).toBe(0);
    expect(managed.lines).toHaveLength(1);
    expect(managed.output()).toContain('serving');
  });

  test('keeps its data directory across a stop and a kill -9', async () => {
    const start = () => startWithOptions({ dataDir: join(folder.path, 'a path with spaces') });
    const first = await start();
    await first.call('/topics/orders/records', [{ value: 'a' }]);
    expect(await first.closeInput()).toBe(0);
    const second = await start();
    await second.call('/topics/orders/records', [{ value: 'b' }]);
    await second.stop('SIGKILL');
    expect(await (await start()).call('/topics/orders/records')).toMatchObject([{ value: 'a' }, { value: 'b' }]);
  });

  test('keeps its KDC on the same port, and its tickets valid, across a kill -9', async () => {
    const dataDir = join(folder.path, 'kerberos');
    const first = await startManaged(['--port', '0', '--data-dir', dataDir, '--kerberos', '--user', 'alice:secret']);
    expect(first.line).toMatchObject({
      client: { saslMechanism: 'SCRAM-SHA-256' },
      kerberos: { krb5ConfFile: join(dataDir, 'krb5.conf') },
    });
    const { kdcAddress, users } = first.line.kerberos;
    const ticket = await serviceTicket(overTcp(kdcAddress), readFileSync(users[0].keytabFile));
    await first.stop('SIGKILL');
    const second = await startWithOptions({
      dataDir,
      kerberos: true,
      users: [{ username: 'alice', password: 'secret' }],
    });
    expect(second.line.kerberos).toEqual(first.line.kerberos);
    const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(new URL(second.line.httpUrl).port) });
    expect(await logInWithTicket(connection, ticket).finally(() => connection.close())).toMatchObject({ errorCode: 0 });
    expect(await second.closeInput()).toBe(0);
  });

  test('tells clients how to connect, and gives only the holder of the token full access', async () => {
    const users = [{ username: 'alice', password: 'secret' }];
    const { line, call } = await startWithOptions({ ephemeral: true, tls: true, users, acl: true });
    expect(line.httpUrl).toBe(`https://${line.bootstrapServers}`);
    expect(line.client).toMatchObject({ securityProtocol: 'SASL_SSL', username: 'alice' });
    expect(readFileSync(line.client.caFile, 'utf8')).toBe(line.client.caCertificate);
    await call('/topics', { name: 'orders' });
    const sasl = { mechanism: line.client.saslMechanism.toLowerCase(), ...users[0] };
    expect(await topicsOf(line.bootstrapServers, { ssl: { ca: line.client.caCertificate }, sasl })).toEqual(['orders']);
    for (const token of ['', 'x', 'x'.repeat(line.controlToken.length)]) {
      const response = await fetch(`${line.controlUrl}/api/v1/topics`, {
        headers: { authorization: `Bearer ${token}` },
      });
      expect(await response.json()).toMatchObject({ code: 'OTTLA_NOT_AUTHENTICATED' });
    }
  });

  test('starts from the snapshot of another, given as JSON, as a path or with --from', async () => {
    const origin = await startWithOptions({ ephemeral: true, topics: [{ name: 'orders', records: [{ value: 'a' }] }] });
    const snapshot = await origin.call(`/snapshots/${(await origin.call('/snapshots', {})).id}`);
    const file = join(folder.path, 'snapshot.json');
    writeFileSync(file, JSON.stringify(snapshot));
    for (const start of [
      () => startWithOptions({ ephemeral: true, from: snapshot }),
      () => startWithOptions({ ephemeral: true, from: file }),
      () => startManaged([...EPHEMERAL, '--from', file]),
      () => startManaged([...EPHEMERAL, '--from', file, '--brokers', '1']),
    ]) {
      const copy = await start();
      await copy.call('/topics/orders/records', [{ value: 'b' }]);
      await copy.call('/reset', {});
      expect(await copy.call('/topics/orders/records')).toMatchObject([{ value: 'a' }]);
      await copy.closeInput();
    }
  });

  test('keeps the code cache in OTTLA_CACHE_DIR, and starts if that is not a folder', async () => {
    const installed = join(folder.path, 'installed');
    const bundle = join(installed, 'dist', 'bundle');
    cpSync(dirname(ottlaMainPath()), bundle, { recursive: true, filter: (path) => !path.endsWith('.cache') });
    symlinkSync(join(repositoryPath, 'node_modules'), join(installed, 'node_modules'));
    const [main, before, cache] = [join(bundle, 'main.cjs'), readdirSync(bundle), join(folder.path, 'cache')];
    for (const OTTLA_CACHE_DIR of [cache, main]) {
      expect(await (await startManaged(EPHEMERAL, { main, env: { OTTLA_CACHE_DIR } })).closeInput()).toBe(0);
    }
    expect(readdirSync(join(cache, 'code-cache'))).toContainEqual(expect.stringMatching(/\.core\..*\.cache$/));
    expect(readdirSync(bundle)).toEqual(before);
  });
});

describe('a managed cluster', () => {
  test('is restarted through its httpUrl after all brokers were killed', async () => {
    const managed = await startManaged([...EPHEMERAL, '--brokers', '3', '--topic', 'orders:1:3']);
    const { httpUrl, brokers, bootstrapServers } = managed.line;
    await managed.call('/topics/orders/records', [{ value: 'a' }]);
    for (const action of ['kill', 'restart']) {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
      const calls = brokers.map(({ nodeId }) => fetch(`${httpUrl}/api/v1/brokers/${nodeId}/${action}`, request));
      expect((await Promise.all(calls)).map(({ status }) => status)).toEqual([204, 204, 204]);
    }
    expect(await managed.call('/topics/orders/records?atLeast=1&timeoutMs=120000')).toMatchObject([{ value: 'a' }]);
    expect(await topicsOf(bootstrapServers)).toEqual(['orders']);
    expect(await managed.closeInput()).toBe(0);
    expect(managed.lines).toHaveLength(1);
  });

  test.each([
    { users: [{ username: 'alice', password: 'secret' }] },
    {
      config: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': true,
      },
    },
    { config: { 'ottla.http.enable': false } },
  ])('needs the token on its control port with %j', async (options) => {
    const { line, call } = await startWithOptions({ ephemeral: true, brokers: 1, ...options });
    expect(line.httpUrl).not.toBe(line.controlUrl);
    expect((await fetch(`${line.controlUrl}/api/v1/topics`)).status).toBe(401);
    expect(await call('/topics')).toEqual([]);
  });
});

describe('a failed start', () => {
  test.each([
    [['--prot', '0'], 'OTTLA_INVALID_OPTION', "unknown option '--prot'"],
    [['--options', '-', '--port', '0'], 'OTTLA_INVALID_OPTION', '--options cannot be used with --port'],
    [['--options', 'absent.json'], 'OTTLA_INVALID_OPTION', 'cannot read --options absent.json'],
    [[...EPHEMERAL, '--override', 'num.partitions=x'], 'OTTLA_INVALID_CONFIG', 'num.partitions'],
    [[...EPHEMERAL, '--brokers', '3', '--metrics-port', '0'], 'OTTLA_INVALID_OPTION', '--metrics-port'],
  ])('with %j prints one line and exits', async (args, code, text) => {
    const managed = await startManaged(args);
    expect(managed.line).toEqual({ event: 'failed', code, message: expect.stringContaining(text) });
    expect(await managed.exited).toBeGreaterThan(0);
    expect(managed.lines).toHaveLength(1);
  });

  test('reports a port that is in use', async () => {
    const [, port] = (await startManaged(EPHEMERAL)).line.bootstrapServers.split(':');
    expect((await startManaged(['--ephemeral', '--port', port])).line).toMatchObject({ code: 'OTTLA_PORT_IN_USE' });
  });
});
