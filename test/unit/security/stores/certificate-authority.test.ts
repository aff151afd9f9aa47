import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createAuthority, issueCertificate } from '../../../../src/security/tls/certificate-authority.ts';

const nowMs = Date.UTC(2045, 0, 10);
const authority = await createAuthority({ commonName: 'Test CA', nowMs });
const root = new X509Certificate(authority.certificatePem);
const issue = async (subject: string, hosts: string[] = []) =>
  new X509Certificate((await issueCertificate(authority, { subject, hosts, nowMs })).certificatePem);

test('a certificate is signed by its authority, for servers and clients', async () => {
  const issued = await issueCertificate(authority, { subject: 'broker', hosts: [], nowMs, validityDays: 2 });
  const certificate = new X509Certificate(issued.certificatePem);
  expect([root.ca, root.verify(root.publicKey), root.validTo]).toEqual([true, true, 'Jan  8 00:00:00 2055 GMT']);
  expect(certificate.checkIssued(root) && certificate.verify(root.publicKey)).toBe(true);
  expect(certificate.checkPrivateKey(createPrivateKey(issued.keyPem))).toBe(true);
  expect(certificate.ca).toBe(false);
  expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
  expect([certificate.validFrom, certificate.validTo]).toEqual([
    'Jan  9 00:00:00 2045 GMT',
    'Jan 12 00:00:00 2045 GMT',
  ]);
  expect(certificate.serialNumber).not.toBe((await issue('broker')).serialNumber);
});

test('hosts become DNS names and IP addresses', async () => {
  const hosts = [
    'LocalHost',
    'localhost.',
    'kafka_1',
    '*.bücher.example',
    '10.0.0.1',
    '::1',
    '[fe80::%eth0]',
    '::ffff:1.2.3.4',
  ];
  expect((await issue('broker', hosts)).subjectAltName?.split(', ')).toEqual([
    'DNS:localhost',
    'DNS:kafka_1',
    'DNS:*.xn--bcher-kva.example',
    'IP Address:10.0.0.1',
    'IP Address:0:0:0:0:0:0:0:1',
    'IP Address:FE80:0:0:0:0:0:0:0',
    'IP Address:0:0:0:0:0:FFFF:102:304',
  ]);
});

test('a subject is a distinguished name or a common name', async () => {
  expect((await issue('CN=Zoë, OU=a+UID=7,O=A\\, Inc.,C=DE')).subject).toBe('C=DE\nO=A\\, Inc.\nOU=a + UID=7\nCN=Zoë');
  expect((await issue('alice')).subject).toBe('CN=alice');
});

test('invalid names and a foreign key are refused', async () => {
  for (const host of ['', 'a b', 'host:9092', 'a/b']) await expect(issue('a', [host])).rejects.toThrow(RangeError);
  for (const subject of ['', 'XX=a', 'CN=']) await expect(issue(subject)).rejects.toThrow(RangeError);
  const { keyPem } = await createAuthority({ commonName: 'Other CA', nowMs });
  await expect(issueCertificate({ ...authority, keyPem }, { subject: 'a', hosts: [], nowMs })).rejects.toThrow(
    'does not match',
  );
});
