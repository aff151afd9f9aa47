// No ACL applies to a super user, so brokers that log in as one need not wait for the address of the machine's name.
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import os from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { ACL_SETTINGS, newCertificates } from '../../support/clusters/secured.ts';

const { caPem, keyPem, certificatePem } = await newCertificates(['laptop', 'localhost']);
const OPEN = { ...ACL_SETTINGS, 'allow.everyone.if.no.acl.found': 'true' };
const protocol = (name: string) => ({
  ...OPEN,
  'listener.security.protocol.map': `PLAINTEXT:${name},CONTROLLER:PLAINTEXT`,
  'inter.broker.listener.name': 'PLAINTEXT',
});
const PASSWORD = {
  ...protocol('SASL_PLAINTEXT'),
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="x" user_node="x";',
};
const TLS = {
  ...protocol('SSL'),
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': keyPem,
  'ssl.keystore.certificate.chain': certificatePem,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': caPem,
};
const CERTIFICATE = { ...TLS, 'ssl.client.auth': 'required' };
const MAPPED = { ...CERTIFICATE, 'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/U' };

/** The controller listener is anonymous, and serves only super users at first. */
const withSuperUser = (config: object, name: string) => ({
  config: { ...config, 'super.users': `User:ANONYMOUS;User:${name}` },
});

/** Replicates a record on a wildcard address, and returns whether the machine's name was looked up. */
async function looksUpMachine({ config = {}, ...options }): Promise<boolean> {
  const { lookup } = dns;
  vi.spyOn(os, 'hostname').mockReturnValue('laptop');
  const spy = vi
    .spyOn(dns, 'lookup')
    .mockImplementation((host, ...rest) => lookup(isIP(host) === 0 ? '127.0.0.1' : host, ...rest));
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });

  const topics = [{ name: 'orders', replicas: 2, configs: { 'min.insync.replicas': '2' } }];
  const wildcard = { host: '0.0.0.0', port: 0, config: { ...config, 'ottla.http.enable': true } };
  const cluster = await Broker.start({ brokers: 2, ephemeral: true, topics, ...wildcard, ...options });
  onTestFinished(() => cluster.stop());
  await cluster.produce('orders', [{ value: 'a' }]);
  return spy.mock.calls.some(([host]) => host === 'laptop');
}

const users = [{ username: 'alice', password: 'secret' }];

test.each([
  ['the login of the acl option', { users, acl: true }],
  ['that login and TLS', { users, acl: true, tls: true }],
  ['a password', withSuperUser(PASSWORD, 'node')],
  ['a certificate', withSuperUser(CERTIFICATE, 'CN=node')],
  ['a certificate and a mapping rule', withSuperUser(MAPPED, 'NODE')],
  ['no login', withSuperUser(OPEN, 'other')],
  ['no login and TLS', withSuperUser(TLS, 'other')],
])("super users with %s do not look up the machine's name", async (_case, options) => {
  expect(await looksUpMachine(options)).toBe(false);
});

test.each([
  ['a password', withSuperUser(PASSWORD, 'other')],
  ['a certificate', withSuperUser(MAPPED, 'CN=node')],
])("other users with %s look up the machine's name", async (_case, options) => {
  expect(await looksUpMachine(options)).toBe(true);
});
