// The brokers of a local cluster on a wildcard address register the machine's name, but must not depend on resolving it.
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import os from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { clientCli } from '../../support/clients/client-cli.ts';
import { sendOne } from '../../support/clients/secured-client.ts';
import { ProcessCluster } from '../../support/clusters/process-cluster.ts';
import { ACL_SETTINGS, newCertificates } from '../../support/clusters/secured.ts';
import { hasIpv6 } from '../../support/ipv6.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

const user = { username: 'alice', password: 'secret' };
const topics = [{ name: 'orders', replicas: 3, configs: { 'min.insync.replicas': '3' } }];

/** Gives the machine a name that resolves only if it has an address, and returns the function that reports it. */
function nameMachine(name: string, address?: string) {
  const { lookup } = dns;
  const hostname = vi.spyOn(os, 'hostname').mockReturnValue(name);
  vi.spyOn(dns, 'lookup').mockImplementation((host, ...rest) => {
    if (host === 'localhost' || isIP(host) !== 0) return lookup(host, ...rest);
    if (address !== undefined) return lookup(address, ...rest);
    process.nextTick(rest.at(-1), Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' }));
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  return hostname;
}

async function start(options: object) {
  const cluster = await Broker.start({ brokers: 3, ephemeral: true, host: '0.0.0.0', port: 0, topics, ...options });
  onTestFinished(() => cluster.stop());
  const bootstrap = cluster.bootstrapServers.replaceAll(/0\.0\.0\.0|\[::\]/g, '127.0.0.1');
  return { cluster, bootstrap };
}

/** Each process sees another name for the machine, and none of the names resolves. */
async function startProcesses(...flags: string[]) {
  const folder = temporaryFolder('wildcard');
  const preloads = ['changing-machine-name', 'no-name-lookups'].flatMap((name) => [
    '--require',
    join(import.meta.dirname, `../../support/clusters/${name}.cjs`),
  ]);
  const args = ['--host', '0.0.0.0', '--topic', 'orders:1:3', '--override', 'min.insync.replicas=3', ...flags];
  const cluster = await ProcessCluster.startWith(preloads, folder.path, 3, ...args);
  onTestFinished(async () => {
    await cluster.stop();
    folder.remove();
  });
  return cluster;
}

async function ownCertificate(hosts: string[]) {
  const { caPem, keyPem, certificatePem } = await newCertificates(hosts);
  const config = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': keyPem,
    'ssl.keystore.certificate.chain': certificatePem,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': caPem,
  };
  return { config, ca: caPem };
}

test.each([
  ['laptop', {}],
  ['laptop', { host: hasIpv6 ? '::' : '0.0.0.0' }],
  ['laptop', { tls: true, config: { 'security.inter.broker.protocol': 'SSL' } }],
  ['laptop', { tls: true, users: [user] }],
  ["Jane's laptop", { tls: true, users: [user], acl: true }],
  ["Jane's laptop", { tls: true }],
])('a cluster on the machine %j replicates with %j', async (name, options) => {
  nameMachine(name);
  const { cluster, bootstrap } = await start(options);
  const security = { ca: cluster.caCertificate, user: options.users?.[0] };
  expect(await sendOne(bootstrap, security, 'orders')).toBe(0);
});

describe('brokers that log in only to the controllers', () => {
  const config = {
    ...ACL_SETTINGS,
    'allow.everyone.if.no.acl.found': 'true',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.controller.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="x" user_node="x";',
  };
  const aclFor = (host: string) => ({ principal: 'User:ANONYMOUS', operation: 'ALL', cluster: true, host });
  const IPV6_LOOPBACK = '0:0:0:0:0:0:0:1';

  test.each([
    ['no address', undefined],
    ['an address that the listener lacks', '::1'],
  ])("pass ACLs for 127.0.0.1 if the machine's name has %s", async (_case, address) => {
    nameMachine('laptop', address);
    const { bootstrap } = await start({ config, acls: [aclFor('127.0.0.1')] });
    expect(await sendOne(bootstrap, {}, 'orders')).toBe(0);
  });

  test.skipIf(!hasIpv6).each([
    ["allow only the address of the machine's name", [aclFor(IPV6_LOOPBACK)]],
    ['deny IPv4', [aclFor('*'), { ...aclFor('0.0.0.0/0'), operation: 'CLUSTER_ACTION', permission: 'DENY' }]],
  ])('pass ACLs that %s', async (_case, acls) => {
    nameMachine('laptop', '::1');
    const { bootstrap } = await start({ host: '::', config, acls });
    expect(await sendOne(bootstrap, {}, 'orders')).toBe(0);
  });

  test.skipIf(!hasIpv6)("create topics whose ACLs allow only the host's loopback address", async () => {
    nameMachine('laptop', '::1');
    const acls = [aclFor(IPV6_LOOPBACK), { ...aclFor(IPV6_LOOPBACK), topic: 'orders' }];
    const { cluster } = await start({ host: '::', config, acls });
    expect(await cluster.records('orders')).toEqual([]);
  });

  test.skipIf(!hasIpv6)("pass a new ACL that allows only the address of the machine's name", async () => {
    nameMachine('laptop', '::1');
    const { cluster, bootstrap } = await start({ host: '::', config });
    expect(await sendOne(bootstrap, {}, 'orders')).toBe(0);

    await cluster.addAcls([aclFor(IPV6_LOOPBACK)]);

    // A fetch that was waiting before the ACL may still deliver the first record.
    expect(await sendOne(bootstrap, {}, 'orders')).toBe(1);
    expect(await sendOne(bootstrap, {}, 'orders')).toBe(2);
  });

  test('pass a stored ACL for 127.0.0.1 after SIGKILL and after a restart', async () => {
    // On Windows, only the name shows that a killed broker's lock is from this machine, and a rename needs a reboot.
    if (process.platform === 'win32') vi.stubEnv('TEST_MACHINE_NAME', 'laptop');
    onTestFinished(() => void vi.unstubAllEnvs());
    const cluster = await startProcesses(...Object.entries(config).flatMap((entry) => ['--override', entry.join('=')]));
    const acls = (line: string) => clientCli('--bootstrap', cluster.bootstrap)(`acls ${line}`);
    const added = await acls('add --principal User:ANONYMOUS --operation all --cluster --host 127.0.0.1');
    expect(added).toMatchObject({ exitCode: 0 });
    expect(await sendOne(cluster.bootstrap, {}, 'orders')).toBe(0);

    const isReplicated = async () => (await cluster.partitionsOf(['orders']))[0]?.isrNodes.length === 3;
    await cluster.kill(1, 2, 3);
    await until(async () => cluster.allServe && (await isReplicated()));
    expect(await sendOne(cluster.bootstrap, {}, 'orders')).toBe(1);

    await cluster.stop();
    await cluster.start();
    await until(isReplicated);
    expect(await sendOne(cluster.bootstrap, {}, 'orders')).toBe(2);

    // Without the ACL, every address would pass.
    expect((await acls('list')).stdout).toMatch(/User:ANONYMOUS.*127\.0\.0\.1/);
  });
});

test('an authorizer function does not see the requests of the brokers', async () => {
  nameMachine('laptop');
  const { cluster, bootstrap } = await start({ tls: true, authorizer: ({ resourceType }) => resourceType === 'TOPIC' });
  expect(await sendOne(bootstrap, { ca: cluster.caCertificate }, 'orders')).toBe(0);
});

test('a restarted broker keeps the name, although the machine has a new one', async () => {
  const hostname = nameMachine('laptop');
  const { cluster, bootstrap } = await start({ tls: true });
  hostname.mockReturnValue('renamed');
  await cluster.restart(2);
  expect(await sendOne(bootstrap, { ca: cluster.caCertificate }, 'orders')).toBe(0);
});

test("the brokers verify the machine's name, and not the address that they dial", async () => {
  nameMachine('laptop');
  const named = await ownCertificate(['laptop', 'localhost']);
  const { bootstrap } = await start({ config: named.config });
  expect(await sendOne(bootstrap.replaceAll('127.0.0.1', 'localhost'), named, 'orders')).toBe(0);

  const reasons: string[] = [];
  const logger = { warn: (_message, fields) => void reasons.push(fields?.reason) };
  await start({ config: (await ownCertificate(['localhost', '127.0.0.1'])).config, topics: [], logger });
  await expect.poll(() => reasons.join()).toContain('laptop');
});

test('the processes of a cluster with TLS replicate, although each sees another name', async () => {
  const cluster = await startProcesses('--tls');
  const ca = readFileSync(join(cluster.dataDir, 'ottla-ca.pem'), 'utf8');
  expect(await sendOne(cluster.bootstrap, { ca }, 'orders')).toBe(0);
});
