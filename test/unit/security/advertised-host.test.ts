import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { isUnverifiable, securedHost } from '../../../src/security/advertised-host.ts';
import { createAuthority, issueCertificate } from '../../../src/security/tls/certificate-authority.ts';

const nowMs = Date.UTC(2027, 0);
const authority = await createAuthority({ commonName: 'CA', nowMs });

/** `names` is null for Kerberos without TLS. */
async function listener(host: string, names: string | null, subject = 'broker') {
  if (names === null) return { host, certificates: [] };
  const hosts = names.split(' ').filter(Boolean);
  const { certificatePem } = await issueCertificate(authority, { subject, hosts, nowMs });
  return { host, certificates: [new X509Certificate(certificatePem)] };
}

test.each([
  ['localhost', null, '::1', '127.0.0.1'],
  ['', null, '::1', '127.0.0.1'],
  ['::', null, '::1', '127.0.0.1'],
  ['::', null, '2001:db8::1', '2001:db8::1'],
  ['::1', null, '::1', '::1'],
  ['ip6-localhost', null, '::1', '::1'],
  ['localhost', 'localhost 127.0.0.1 ::1', '::1', '127.0.0.1'],
  ['localhost', 'localhost 127.0.0.1', '::1', '127.0.0.1'],
  ['localhost', 'localhost ::1', '::1', 'localhost'],
  ['localhost', 'localhost ::1', '127.0.0.1', 'localhost'],
  ['localhost', '::1', '::1', '::1'],
  ['localhost', 'kafka', '::1', '127.0.0.1'],
  ['localhost', 'kafka', '', ''],
  ['127.0.0.1', 'localhost', '127.0.0.1', '127.0.0.1'],
  ['::1', 'localhost', '::1', '::1'],
  ['', 'localhost', '::1', 'localhost'],
  ['0.0.0.0', 'localhost', '127.0.0.1', 'localhost'],
  ['0.0.0.0', 'localhost', '127.0.0.2', '127.0.0.2'],
  ['', 'localhost', 'fe80::1%eth0', 'fe80::1%eth0'],
  ['Kafka.example.test', '*.example.test', '192.0.2.1', 'Kafka.example.test'],
  ['kafka', 'kafka 192.0.2.1', '192.0.2.1', '192.0.2.1'],
])('the listener %j with a certificate for %j advertises %j as %j', async (host, names, address, advertised) => {
  expect(securedHost(await listener(host, names), address)).toBe(advertised);
});

test('the common name counts only without DNS names, as it does for clients', async () => {
  expect(securedHost(await listener('localhost', '', 'localhost'), '::1')).toBe('localhost');
  expect(securedHost(await listener('localhost', 'kafka', 'localhost'), '::1')).toBe('127.0.0.1');
});

test.each([
  ['', 'kafka', true],
  ['localhost', '', true],
  ['127.0.0.1', 'localhost', true],
  ['', 'localhost', false],
  ['kafka', 'kafka', false],
  ['', 'kafka 192.0.2.1', false],
  ['', null, false],
])('no client can verify the listener %j with a certificate for %j: %s', async (host, names, expected) => {
  expect(isUnverifiable(await listener(host, names))).toBe(expected);
});
