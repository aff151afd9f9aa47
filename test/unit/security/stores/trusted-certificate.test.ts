import { expect, test } from 'vitest';
import { readPemCertificates } from '../../../../src/security/tls/stores/pem.ts';
import { sharedCertificates } from '../../../support/clusters/secured.ts';

test("a certificate with OpenSSL's trust settings is refused, because they may reject it", async () => {
  const { caPem, certificatePem } = await sharedCertificates();
  expect(readPemCertificates(certificatePem + caPem)).toHaveLength(2);
  const marked = caPem.replaceAll('CERTIFICATE', 'TRUSTED CERTIFICATE');
  expect(() => readPemCertificates(certificatePem + marked)).toThrow(/TRUSTED CERTIFICATE.*openssl x509/);
});
