/** The parsers of JAAS text, SCRAM messages and OAUTHBEARER messages, on good, bad and mutated input. */

import { describe, expect, test } from 'vitest';
import { ConfigError } from '../../../../src/config/config-key.ts';
import { scramMechanisms } from '../../../../src/metadata/scram-credential.ts';
import {
  findLoginModules,
  LOGIN_MODULE_CLASSES,
  parseJaas,
  parseJaasFile,
} from '../../../../src/security/sasl/jaas.ts';
import { parseBearerMessage } from '../../../../src/security/sasl/oauthbearer-server.ts';
import { SaslError } from '../../../../src/security/sasl/sasl-error.ts';
import { clientProof, deriveScramKeys, serverSignature } from '../../../../src/security/sasl/scram-keys.ts';
import * as scram from '../../../../src/security/sasl/scram-messages.ts';
import { unsecuredTokenValidator } from '../../../../src/security/sasl/unsecured-tokens.ts';
import { fc } from '../../../support/seeded-check.ts';
import { unsecuredToken } from './sasl-client.ts';

const { PLAIN } = LOGIN_MODULE_CLASSES;
const FILE = `// Users\nKafkaServer {\n  ${PLAIN} required /* two */\n  user_a="hunter2"\n  user_b=bä;\n};\n`;
const CLIENT_FIRST = 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO';
const NONCE = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
const SERVER_FIRST = `r=${NONCE},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;
const CLIENT_FINAL = `c=biws,r=${NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`;
const SERVER_FINAL = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=';
const BEARER = 'n,a=x=2Cy,\x01auth=Bearer a.b.c\x01trace=1\x01\x01';

function usersIn(bytes: Buffer | string): object {
  const file = parseJaasFile(Buffer.from(bytes), 'jaas.conf');
  return Object.fromEntries(
    findLoginModules({ listenerName: 'A', settings: new Map() }, 'PLAIN', () => file)[0]!.options,
  );
}

function validatorWith(options: string) {
  return unsecuredTokenValidator(parseJaas(`M required ${options};`, 'x'), { nowMs: () => 1e6, monotonicMs: () => 0 });
}

describe('JAAS', () => {
  test("values have Java's quotes and escapes", () => {
    const { options } = parseJaas(String.raw`a.B REQUIRED a="x\"\\\t\101\q" b = 'it"s // ;' "c d"=e-1.f a2="";`, 'x');
    expect(Object.fromEntries(options)).toEqual({ a: 'x"\\\tAq', b: 'it"s // ;', 'c d': 'e-1.f', a2: '' });
  });

  test.each<[string, Buffer | string]>([
    ['CRLF and a byte order mark', `\ufeff${FILE.replaceAll('\n', '\r\n')}`],
    ['CR', FILE.replaceAll('\n', '\r')],
    ['UTF-16LE', Buffer.from(`\ufeff${FILE}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${FILE}`, 'utf16le').swap16()],
    ['no-break spaces', FILE.replaceAll(' ', '\u00a0')],
    ['a # comment and no last semicolon', `# it's ours\n${FILE.replace('};', '}')}`],
    ["another program's section", `Client { org.apache.zookeeper.server.auth.DigestLoginModule required; };${FILE}`],
  ])('a file with %s is read', (_name, bytes) => {
    expect(usersIn(bytes)).toEqual({ user_a: 'hunter2', user_b: 'bä' });
  });

  test.each<[Buffer | string, RegExp]>([
    [FILE.replace('"hunter2"', '“hunter2”'), /line 4, column 10. Replace the typographic quotes/],
    [FILE.replace('2"', '2'), /line 4, column 10. Close the value/],
    [FILE.replace('2"', '2";'), /line 5.*Only the last option ends with ";"/],
    [FILE.replace('bä;', 'bä'), /line 6.*the ";" that ends the login module/],
    [FILE.replace('"hunter2"', 'my hunter2'), /Write each option as name="value"/],
    [FILE.replace('};', ''), /Close the section/],
    [FILE + FILE, /An earlier section has the same name/],
    [Buffer.from(FILE, 'latin1'), /line 5.*not valid UTF-8/],
    [FILE.replace('hunter2', `\${hunter2}`), /Java system property in user_a/],
    [FILE.replace('};', 'my.Ldap required; };'), /names the login module my.Ldap/],
    [FILE.replace('KafkaServer', 'KafkaClient'), /add a KafkaServer section/],
    [FILE.replace(PLAIN, LOGIN_MODULE_CLASSES.OAUTHBEARER), /has no login module for PLAIN/],
  ])('a mistake is named without quoting a password (%#)', (bytes, message) => {
    expect(() => usersIn(bytes)).toThrow(message);
    expect(() => usersIn(bytes)).not.toThrow(/hunter2/);
  });
});

test('SCRAM-SHA-256 reproduces the example of RFC 7677', async () => {
  const mechanism = scramMechanisms[0]!;
  const keys = await deriveScramKeys(mechanism, 'pencil', scram.parseServerFirst(Buffer.from(SERVER_FIRST)));
  const { withoutProof, proof } = scram.parseClientFinal(Buffer.from(CLIENT_FINAL));
  const clientFirstBare = scram.parseClientFirst(Buffer.from(CLIENT_FIRST)).bare;
  const transcript = { clientFirstBare, serverFirst: SERVER_FIRST, clientFinalWithoutProof: withoutProof };
  expect(clientProof(mechanism, keys, transcript)).toEqual(proof);
  expect(scram.formatServerFinal(serverSignature(mechanism, keys.serverKey, transcript))).toBe(SERVER_FINAL);
});

test.each(['p=tls-unique,,n=a,r=b', 'n,,m=x,n=a,r=b', 'n,,n=,r=b', 'n,,n=a=b,r=b', 'n,,n=a,r=', 'n,,n=a,r=b,'])(
  'the client-first message %s is refused',
  (text) => expect(() => scram.parseClientFirst(Buffer.from(text))).toThrow(SaslError),
);

test('an empty authorization id and the reserved SCRAM attribute "m" are refused', () => {
  expect(() => scram.parseClientFirst(Buffer.from('n,a=,n=a,r=b'))).toThrow(SaslError);
  expect(() => scram.parseClientFirst(Buffer.from(`${CLIENT_FIRST},m=x`))).toThrow(SaslError);
  expect(() => scram.parseClientFinal(Buffer.from(CLIENT_FINAL.replace(',p=', ',m=x,p=')))).toThrow(SaslError);
});

test('an OAUTHBEARER message has exactly one bearer token', () => {
  expect(parseBearerMessage(Buffer.from(BEARER))).toEqual({ authorizationId: 'x,y', token: 'a.b.c' });
  for (const text of [BEARER.slice(0, -1), BEARER.replace('Bearer', 'Basic'), BEARER.replace('trace', 'auth')]) {
    expect(() => parseBearerMessage(Buffer.from(text))).toThrow(SaslError);
  }
});

test("an unsecured token is checked with the login module's options", () => {
  const validate = validatorWith(
    'unsecuredValidatorPrincipalClaimName=uid unsecuredValidatorRequiredScope="a b" unsecuredValidatorAllowableClockSkewMs=5000',
  );
  const check = (claims: object) => () => validate(unsecuredToken({ uid: 'u', exp: 996, scope: 'b c a', ...claims }));
  expect(check({})()).toEqual({ subject: 'u', expiresAtMs: 996_000 });
  expect(check({ exp: 995 })).toThrow('expired');
  expect(check({ exp: undefined })).toThrow('no "exp"');
  expect(check({ exp: 2000, iat: 1006 })).toThrow('"iat"');
  expect(check({ uid: ' ' })).toThrow('no "uid"');
  expect(check({ scope: ['a'] })).toThrow('required scope');
  expect(() => validate(`${unsecuredToken({ uid: 'u', exp: 2000 })}c2ln`)).toThrow('only unsecured');
});

describe('fuzzing', () => {
  const seed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);
  const inserted = fc.oneof(fc.constantFrom(...'"\'\\{};=,/*#\n\0\x01'), fc.string({ unit: 'binary', maxLength: 3 }));
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(4), inserted), { minLength: 1, maxLength: 4 });
  const validate = validatorWith('');

  describe.each<[string, string, (bytes: Buffer) => unknown, new (message: string) => Error]>([
    ['a JAAS file', FILE, usersIn, ConfigError],
    ['a JAAS setting', `${PLAIN} required a="b\\1" c=d;`, (bytes) => parseJaas(String(bytes), 'x'), ConfigError],
    ['client-first', `${CLIENT_FIRST},tokenauth=true`, scram.parseClientFirst, SaslError],
    ['server-first', SERVER_FIRST, scram.parseServerFirst, SaslError],
    ['client-final', CLIENT_FINAL, scram.parseClientFinal, SaslError],
    ['server-final', SERVER_FINAL, scram.parseServerFinal, SaslError],
    ['an OAUTHBEARER message', BEARER, parseBearerMessage, SaslError],
    ['an unsecured token', unsecuredToken({ sub: 'a', exp: 2000 }), (bytes) => validate(String(bytes)), SaslError],
  ])('%s', (_name, sample, parse, expected) => {
    const parsesOrRefuses = (text: string): void => {
      try {
        parse(Buffer.from(text));
      } catch (error) {
        if (!(error instanceof expected)) throw error;
      }
    };

    test('is parsed or refused after any edit', async () => {
      const property = fc.property(edits, (list) => {
        let text = sample;
        for (const [position, removed, insert] of list) {
          const at = position % (text.length + 1);
          text = text.slice(0, at) + insert + text.slice(at + removed);
        }
        parsesOrRefuses(text);
      });
      await fc.assert(property, { seed, numRuns: 400 });
    });

    test('takes no quadratic time when one character is repeated', () => {
      for (let at = 0; at < sample.length; at += 13) {
        parsesOrRefuses(sample.slice(0, at) + sample[at]!.repeat(100_000) + sample.slice(at));
      }
    }, 20_000);
  });
});
