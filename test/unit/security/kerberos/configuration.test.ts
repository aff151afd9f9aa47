// Principal rules, krb5.conf and keytabs.
import { describe, expect, test } from 'vitest';
import { encodeKeytab, parseKeytab } from '../../../../src/security/kerberos/keytab.ts';
import { readKrb5Conf } from '../../../../src/security/kerberos/krb5-conf.ts';
import { parseLocalRules } from '../../../../src/security/kerberos/local-names.ts';
import { principal } from '../../../support/clients/kerberos-client.ts';
import { keyFor, newAcceptor, RC4, REALM, SERVICE } from './realm.ts';

describe('principal rules', () => {
  const parse = (rules: string) => parseLocalRules('the.rules', rules.split(','), REALM);

  test.each([
    ['DEFAULT', 'app/host@A.TEST', 'app'],
    ['RULE:[1:$1@$0](.*@B.TEST)s/@.*//L,DEFAULT', 'Bob@B.TEST', 'bob'],
    ['RULE:[1:$1@$0](.*@B.TEST)s/@.*//L,DEFAULT', 'Bob@A.TEST', 'Bob'],
    ['RULE:[1:one],RULE:[2:$2-$1]/U', 'app/host@B.TEST', 'HOST-APP'],
    ['RULE:[1:$1]s/a/o/', 'banana@A.TEST', 'bonana'],
    ['RULE:[1:$1]s/a/o/g', 'banana@A.TEST', 'bonono'],
    ['RULE:[1:$1](App\\..*)s/App\\.(.*)/$1/g', 'App.shop@A.TEST', 'shop'],
    ['RULE:[2:$1$2]', '$2/$&@A.TEST', '$2$&'],
  ])('%s maps %s to %s', (rules, name, user) => {
    expect(parse(rules)(principal(name))).toBe(user);
  });

  test.each([
    ['DEFAULT', principal('alice@a.test'), 'no rule of the.rules applies'],
    ['RULE:[1:$1](admin)', principal('administrator@A.TEST'), 'no rule'],
    ['RULE:[1:$1@$0]', principal('alice@A.TEST'), 'contain / or @'],
    ['RULE:[1:$1]s/.*//,DEFAULT', principal('alice@A.TEST'), 'must not be empty'],
    ['DEFAULT', principal('a/b/c@A.TEST'), 'neither the form'],
    ['DEFAULT', principal('a\nb@A.TEST'), 'neither the form'],
    ['RULE:[1:$1@$0]s/@.*//', { components: ['admin@x'], realm: REALM }, 'neither the form'],
  ])('%s refuses %j', (rules, name, cause) => {
    expect(() => parse(rules)(name)).toThrow(cause);
  });

  test.each([
    ['RULE:[1:$1] DEFAULT', 'with commas'],
    ['RULE:[1:$2]', '$0 to $1'],
    ['RULE:[1:$1]s/(?=a)//', 'RE2'],
  ])('%s is invalid', (rules, advice) => {
    expect(() => parse(rules)).toThrow(advice);
  });
});

describe('krb5.conf', () => {
  const read = (main: string | Buffer, others = {}) =>
    readKrb5Conf('main', {
      read: (path) => Buffer.from({ main, ...others }[path]),
      list: () => Object.keys(others).map((path) => path.slice('d/'.length)),
    });
  const TEXT =
    '[libdefaults]\n # clockskew = 1\n B.TEST = {\n clockskew = 2\n }\n default_realm = A.TEST\n clockskew = 1m\n';

  test.each([
    TEXT,
    `\ufeff${TEXT.replaceAll('\n', '\r\n')}`,
    Buffer.from(`\ufeff${TEXT}`, 'utf16le'),
    `[appdefaults]\nclockskew = 3\n${TEXT}clockskew = 4`,
    `[ libdefaults ]\n}\ndefault_realm='A.TEST'\nclockskew="60"`,
  ])('is read as people write it (%#)', (content) => {
    expect(read(content)).toMatchObject({ defaultRealm: REALM, skewMs: 60_000 });
  });

  test('includes the files of a directory in order, without backups', () => {
    const files = { 'd/c': '[libdefaults]\nclockskew=1', 'd/b.conf': TEXT, 'd/a.bak': '[libdefaults]\nclockskew=2' };
    expect(read('includedir d', files).skewMs).toBe(60_000);
  });

  test.each([
    ['aes256-cts, rc4-hmac', [18]],
    ['DEFAULT -aes128-sha1 -19', [18, 20]],
    ['aes-sha2', [20, 19]],
  ])('permits the types %s', (list, ids) => {
    expect(read(`[libdefaults]\npermitted_enctypes = ${list}`).permittedTypes.map(({ id }) => id)).toEqual(ids);
  });

  test.each([
    ['clockskew = soon', 'clockskew in main must be a number'],
    ['permitted_enctypes = rc4-hmac', 'has no AES type'],
    ['include main', 'includes itself'],
  ])('is refused with %s', (line, message) => {
    expect(() => read(`[libdefaults]\n${line}`)).toThrow(message);
  });
});

describe('a keytab', () => {
  const keytab = encodeKeytab([keyFor()]);

  test('may have deleted entries, 8-bit and 32-bit versions, and padding', () => {
    const late = keyFor(SERVICE, { version: 300 });
    const short = Buffer.from(keytab.subarray(2, -4));
    short.writeInt32BE(short.length - 4);
    const file = Buffer.concat([encodeKeytab([late]), Buffer.from('fffffffe0101', 'hex'), short, Buffer.alloc(9)]);
    expect(parseKeytab(file).entries).toEqual([late, keyFor()]);
  });

  test.each([
    ['is not a keytab', Buffer.alloc(0)],
    ['is still encoded in base64', Buffer.from(keytab.toString('base64'))],
    ['is truncated', keytab.subarray(0, -1)],
    ['has no keys', encodeKeytab([])],
    ['has keys of the unsupported types "rc4-hmac"', encodeKeytab([keyFor(SERVICE, { type: RC4 })])],
    ['has keys for "HTTP/localhost@A.TEST"', encodeKeytab([keyFor('HTTP/localhost@A.TEST')])],
  ])('is refused if it %s', (message, file) => {
    expect(() => newAcceptor({ keytab: file })).toThrow(message);
  });
});

test('the refusal of an unmapped principal explains DEFAULT only if that is one of the rules', () => {
  const mapWith = (rule: string) => () =>
    parseLocalRules('rules', [rule], 'A.TEST')({ components: ['bob'], realm: 'B.TEST' });
  expect(mapWith('DEFAULT')).toThrow('DEFAULT covers only the realm "A.TEST"');
  expect(mapWith('RULE:[2:$1]')).toThrow(/applies to "bob@B.TEST"; add a rule that matches it$/);
});
