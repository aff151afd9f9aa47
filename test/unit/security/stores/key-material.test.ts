import { X509Certificate } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { encode, encodeInteger, encodeOid, encodeSequence, Tag } from '../../../../src/security/tls/der.ts';
import { MAX_STORE_BYTES } from '../../../../src/security/tls/key-material.ts';
import {
  fixture,
  inlineKey,
  KEY_PASSWORD,
  keyStore,
  load,
  PEM_FILES,
  pem,
  type Settings,
  STORE_PASSWORD,
} from './fixture.ts';

const rsaChain = [pem('rsa.crt'), pem('intermediate.crt'), pem('root.crt')];
const rsa = { keyPem: pem('rsa.key'), chainPem: rsaChain, trustedPem: null };
const keyPassword = { 'ssl.key.password': KEY_PASSWORD };
const subjects = (pems: readonly string[] | null) => pems?.map((text) => new X509Certificate(text).subject);
const trustStore = (location: string, password?: string): Settings => ({
  'ssl.truststore.location': location,
  ...(password === undefined ? {} : { 'ssl.truststore.password': password }),
});

async function refusal(...parameters: Parameters<typeof load>): Promise<string> {
  const error = await load(...parameters).catch((thrown) => thrown);
  expect(error).toMatchObject({ code: 'OTTLA_INVALID_CONFIG' });
  expect(error.message).not.toMatch(/-secret|[A-Za-z0-9+/]{40}/);
  return error.message;
}

test('a listener without stores has no key and trusts the roots of the system', async () => {
  expect(await load({})).toEqual({ keyPem: null, chainPem: [], trustedPem: null });
});

describe('a key store', () => {
  test.each([
    ['keystore.jks', {}],
    ['keystore.jks', { 'ssl.keystore.type': 'PKCS12' }],
    ['key-password.jks', keyPassword],
    ['java17.p12', {}],
    ['key-password.p12', { ...keyPassword, 'ssl.keystore.type': 'pkcs12' }],
    ['openssl.p12', {}],
    ['openssl-legacy.p12', {}],
    ['openssl-rare-ciphers.p12', {}],
    ['openssl-one-iteration.p12', {}],
    ['openssl-empty-password.p12', { 'ssl.keystore.password': '' }],
    ['openssl-null-password.p12', { 'ssl.keystore.password': '' }],
    ['openssl-null-password-legacy.p12', { 'ssl.keystore.password': '' }],
    ['openssl-unencrypted.p12', { 'ssl.keystore.password': '' }],
    ['openssl-unicode-password.p12', { 'ssl.keystore.password': 'pässwörd€' }],
  ])('%s yields its key and its chain in order with %j', async (name, extra) => {
    expect(await load({ ...keyStore(name), ...extra })).toEqual(rsa);
  });

  test('from Java 8 loads without blocking the event loop', async () => {
    let iterations = 0;
    const count = () => {
      iterations++;
      immediate = setImmediate(count);
    };
    let immediate = setImmediate(count);
    expect(await load(keyStore('java8.p12')).finally(() => clearImmediate(immediate))).toEqual(rsa);
    expect(iterations).toBeGreaterThan(50);
  });

  test.each(['several.jks', 'several.p12'])('%s yields the key that is not an authority', async (name) => {
    const { chainPem, trustedPem } = await load({ ...keyStore(name), ...trustStore(name, STORE_PASSWORD) });
    expect(subjects(chainPem)).toEqual(['CN=broker', 'CN=root']);
    expect(subjects(trustedPem)?.sort()).toEqual(['CN=authority', 'CN=broker', 'CN=root']);
  });

  test.each([
    [keyStore('absent.jks'), 'Cannot load "absent.jks" (ssl.keystore.location). The file does not exist.'],
    [keyStore('.'), 'It is a directory.'],
    [keyStore('keystore.jks', 'wrong-secret'), 'The password in ssl.keystore.password is wrong'],
    [keyStore('openssl.p12', 'wrong-secret'), 'The password in ssl.keystore.password is wrong'],
    [keyStore('key-password.jks'), 'a password of its own. Set ssl.key.password.'],
    [keyStore('key-password.p12'), 'a password of its own. Set ssl.key.password.'],
    [{ ...keyStore('openssl-legacy.p12'), ...keyPassword }, 'The password in ssl.key.password is wrong.'],
    [keyStore('truststore.jks'), 'no private key'],
    [keyStore('keystore.jceks'), 'keytool -importkeystore'],
    [keyStore('rsa.key'), 'Set ssl.keystore.type to PEM.'],
    [{ 'ssl.keystore.location': 'openssl.p12', 'ssl.keystore.type': 'PEM' }, 'Set ssl.keystore.type to PKCS12.'],
    [{ ...keyStore('keystore.jks'), 'ssl.keystore.type': 'PKCS11' }, 'must be JKS, PKCS12 or PEM'],
    [{ 'ssl.keystore.location': 'keystore.jks' }, 'ssl.keystore.password must be set too'],
    [{ 'ssl.keystore.password': STORE_PASSWORD }, 'ssl.keystore.location must be set too'],
    [keyStore(pem('ec.key')), 'PEM text belongs in ssl.keystore.key'],
    [
      { ...keyStore('keystore.jks'), 'listener.name.secure.ssl.keystore.password': 'wrong-secret' },
      'The password in listener.name.secure.ssl.keystore.password is wrong',
    ],
    [
      { ...keyStore('keystore.jks'), 'listener.name.secure.ssl.keystore.type': 'PEM' },
      'Set it only for the listeners that need it',
    ],
  ])('is refused with the cause (%#)', async (settings, cause) => {
    expect(await refusal(settings)).toContain(cause);
  });

  test('is refused if its file is unreadable, empty, too large or truncated', async () => {
    const refusalOf = (readFile: () => Buffer) => refusal(keyStore('store'), readFile);
    const denied = () => {
      throw Object.assign(new Error('denied'), { code: 'EACCES' });
    };
    expect(await refusalOf(denied)).toContain('no permission');
    expect(await refusalOf(() => Buffer.alloc(0))).toContain('empty');
    expect(await refusalOf(() => Buffer.alloc(MAX_STORE_BYTES + 1))).toContain('larger than');
    expect(await refusalOf(() => new X509Certificate(pem('ec.crt')).raw)).toContain('DER format');
    for (const name of ['keystore.jks', 'java17.p12']) {
      expect(await refusalOf(() => fixture(name).subarray(0, -1))).toContain('truncated');
    }
  });
});

describe('a trust store', () => {
  test.each([
    [trustStore('truststore.jks', STORE_PASSWORD), ['CN=ec', 'CN=root']],
    [trustStore('truststore.jks'), ['CN=ec', 'CN=root']],
    [trustStore('truststore.p12', STORE_PASSWORD), ['CN=ec', 'CN=root']],
    [trustStore('openssl-truststore.p12', STORE_PASSWORD), ['CN=root']],
    // The issuers of a key entry are not trusted.
    [trustStore('openssl.p12', STORE_PASSWORD), ['CN=rsa']],
    [trustStore('keystore.jks'), ['CN=rsa']],
  ])('%j trusts %j', async (settings, expected) => {
    expect(subjects((await load(settings)).trustedPem)?.sort()).toEqual(expected);
  });

  test.each([
    [trustStore('truststore.p12'), 'It is encrypted. Set ssl.truststore.password.'],
    [trustStore('truststore.jks', 'wrong-secret'), 'The password in ssl.truststore.password is wrong'],
    [trustStore(''), 'Name a file'],
    [{ 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': '' }, 'no certificate'],
    [{ 'ssl.truststore.certificates': pem('root.crt') }, 'ssl.truststore.type must be PEM'],
  ])('is refused and never replaced by the roots of the system (%#)', async (settings, cause) => {
    expect(await refusal(settings)).toContain(cause);
  });
});

describe('PEM', () => {
  test.each([
    'rsa-pkcs1.key',
    'rsa-pkcs1-aes.key',
    'ec-sec1.key',
    'ec-sec1-3des.key',
    'ec-pbes2.key',
    'ec-pbes2-sha1-3des.key',
    'ec-sha1-3des.key',
    'ec-md5-des.key',
  ])('the key %s loads, also on one line', async (name) => {
    const owner = name.split('-')[0];
    const settings = inlineKey(pem(name).replaceAll('\n', ' '), pem(`${owner}.crt`));
    expect((await load({ ...settings, ...keyPassword })).keyPem).toBe(pem(`${owner}.key`));
    if (!pem(name).includes('ENCRYPTED')) return;
    expect(await refusal(settings)).toContain('Set ssl.key.password');
    expect(await refusal({ ...settings, 'ssl.key.password': 'wrong-secret' })).toContain('ssl.key.password is wrong');
  });

  const text = pem('rsa.key') + rsaChain.join('');
  const utf16 = () => Buffer.from(`\ufeff${text}`, 'utf16le');
  test.each([
    ['blanks', text.replaceAll('\n', ' ')],
    ['no line breaks', text.replaceAll('\n', '')],
    ['a literal \\n', text.replaceAll('\n', '\\n')],
    ['a literal \\r\\n', text.replaceAll('\n', '\\r\\n')],
    ['continued lines', text.replaceAll('\n', ' \\\n  ')],
    ['CRLF and a byte order mark', `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['text between the blocks', text.replaceAll('-----BEGIN', 'friendlyName: FRONT-END CA-1\n-----BEGIN')],
    ['UTF-16', utf16()],
    ['big-endian UTF-16', utf16().swap16()],
  ])('a whole chain survives %s', async (_, file) => {
    expect(await load(PEM_FILES, () => Buffer.from(file))).toEqual({ ...rsa, trustedPem: rsaChain });
  });

  test("the key's certificate is moved to the front", async () => {
    expect(await load(inlineKey(pem('rsa.key'), pem('intermediate.crt', 'root.crt', 'rsa.crt')))).toEqual(rsa);
  });

  const slowKey = encodeSequence(
    encodeSequence(
      encodeOid('1.2.840.113549.1.12.1.3'),
      encodeSequence(encode(Tag.OCTET_STRING, Buffer.alloc(8)), encodeInteger(2_000_000_000)),
    ),
    encode(Tag.OCTET_STRING, Buffer.alloc(8)),
  ).toString('base64');
  const crt = pem('ec.crt');
  test.each([
    [inlineKey(pem('rsa.key'), crt), 'Its certificate does not match ssl.keystore.key.'],
    [inlineKey(crt, crt), 'Cannot load ssl.keystore.key. It contains no private key'],
    [inlineKey(pem('ec.key', 'rsa.key'), crt), '2 private keys'],
    [inlineKey(pem('ec.key'), crt + crt.slice(0, 200)), 'block 2 lacks a matching BEGIN or END'],
    [inlineKey(pem('ec.key'), crt.slice(30) + crt), 'block 1 lacks a matching BEGIN or END'],
    [inlineKey(pem('ec.key'), crt.replace('MII', 'M*I')), 'not valid Base64'],
    [inlineKey(pem('ec.key'), crt.replace('MII', 'AAA')), 'damaged certificate'],
    [inlineKey(pem('ec-scrypt.key'), crt), 'unsupported algorithm (OID 1.3.6.1.4.1.11591.4.11)'],
    [
      inlineKey(`-----BEGIN ENCRYPTED PRIVATE KEY-----${slowKey}-----END ENCRYPTED PRIVATE KEY-----`, crt),
      'iteration count of 2000000000',
    ],
    [{ 'ssl.keystore.type': 'PEM', 'ssl.keystore.key': pem('ec.key') }, 'certificate.chain must be set too'],
    [{ ...inlineKey(pem('ec.key'), crt), 'ssl.keystore.location': 'ec.key' }, 'are both set'],
    [{ ...inlineKey(pem('ec.key'), crt), 'ssl.keystore.password': STORE_PASSWORD }, 'belongs in ssl.key.password'],
  ])('is refused with the cause (%#)', async (settings, cause) => {
    expect(await refusal(settings)).toContain(cause);
  });
});
