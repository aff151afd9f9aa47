// The GSSAPI exchange without a socket, on a clock that the test moves.
import { describe, expect, test } from 'vitest';
import {
  encodeBytes,
  encodeFields,
  encryptedOf,
  messageOf,
  numberOf,
  timeOf,
  wholeElement,
} from '../../../../src/security/kerberos/asn1.ts';
import { decrypt, ENCRYPTION_TYPES } from '../../../../src/security/kerberos/encryption.ts';
import { contextToken, readContextToken, unwrap, wrap } from '../../../../src/security/kerberos/gss-tokens.ts';
import { encodeKeytab } from '../../../../src/security/kerberos/keytab.ts';
import { ReplayCache } from '../../../../src/security/kerberos/replay-cache.ts';
import { TicketFlag } from '../../../../src/security/kerberos/ticket.ts';
import { SaslError } from '../../../../src/security/sasl/sasl-error.ts';
import { encode, encodeOid, encodeSequence } from '../../../../src/security/tls/der.ts';
import { finalToken, initialToken, principal } from '../../../support/clients/kerberos-client.ts';
import { AES128, AES256, flipped, issue, keyFor, NOW_MS, newAcceptor, SERVICE, sessionKeyOf } from './realm.ts';

const ALICE = { principal: 'User:alice' };
const KEY = sessionKeyOf();
const NO_LAYER = Buffer.of(1, 0, 0, 0);
const tokenOf = (credential = issue(), options = {}) => initialToken(credential, { timeMs: NOW_MS, ...options });

function logIn(token: Buffer, { begin } = newAcceptor(), reply = (offer: Buffer) => finalToken(KEY, offer)) {
  const exchange = begin();
  return exchange(reply(exchange(token).challenge)).identity;
}

describe('a ticket', () => {
  test.each(ENCRYPTION_TYPES)('with $name is refused if any encrypted byte is altered', (type) => {
    const key = keyFor(SERVICE, { type });
    const acceptor = newAcceptor({ keytab: encodeKeytab([key]) });
    const credential = issue({ key });
    const token = tokenOf(credential);
    // Nothing protects the service's name and the key version, so they are only hints for finding the key.
    const nameType = token.indexOf('a003020101', 0, 'hex') + 4;
    const { cipher } = encryptedOf(messageOf(wholeElement(credential.ticket), 1)[3]);
    // The authenticator follows the ticket, so this covers both.
    for (let position = token.indexOf(cipher); position < token.length; position++) {
      expect(() => acceptor.begin()(flipped(token, position, 1 << (position % 8))), `byte ${position}`).toThrow(
        SaslError,
      );
    }
    expect(logIn(flipped(token, nameType, 0x40), acceptor)).toEqual(ALICE);
  });

  test.each([
    ['expired', (ms: number) => tokenOf(issue({ endMs: NOW_MS - ms }))],
    ['not valid until', (ms: number) => tokenOf(issue({ startMs: NOW_MS + ms }))],
    ['301 s ahead', (ms: number) => tokenOf(issue(), { timeMs: NOW_MS + ms })],
    ['301 s behind', (ms: number) => tokenOf(issue(), { timeMs: NOW_MS - ms })],
  ])('is refused as "%s" only beyond the clock skew', (cause, offBy) => {
    expect(logIn(offBy(300_000))).toEqual(ALICE);
    expect(() => logIn(offBy(301_000))).toThrow(cause);
  });

  test('is accepted with a small clock skew, because the microseconds count', () => {
    const acceptor = newAcceptor({ skewMs: 1000 });
    acceptor.clock.timeMs += 1001;
    expect(logIn(tokenOf(issue(), { timeMs: NOW_MS + 999 }), acceptor)).toEqual(ALICE);
  });

  test('has any key version if the keytab has version 0', () => {
    expect(logIn(tokenOf(), newAcceptor({ keytab: encodeKeytab([{ ...keyFor(), version: 0 }]) }))).toEqual(ALICE);
  });

  test.each([
    ['kafka/LOCALHOST@A.TEST', 2],
    ['HTTP/alias@A.TEST', 2],
    ['BROKER$@a.test', 7],
    [SERVICE, 3],
    [SERVICE, 0x7001_0002],
  ])("for %s with key version %i is accepted only under the broker's key", (name, version) => {
    const foreign = keyFor('HTTP/localhost@A.TEST');
    const keys = [keyFor('kafka/first@A.TEST'), keyFor(SERVICE, { version: 1 }), keyFor(), foreign];
    const acceptor = newAcceptor({ keytab: encodeKeytab(keys) });
    const under = (key) => tokenOf(issue({ key: { ...key, principal: principal(name), version } }));
    expect(logIn(under(keyFor()), acceptor)).toEqual(ALICE);
    expect(() => logIn(under(foreign), acceptor)).toThrow(SaslError);
  });

  test('can be as large as those of Active Directory', () => {
    const checksum = encodeFields([0x8003, encodeBytes(Buffer.concat([Buffer.of(16)], 100_000))]);
    expect(logIn(tokenOf(issue(), { checksum }))).toEqual(ALICE);
  });

  const weaker = keyFor(SERVICE, { type: AES128 });
  test.each([
    ['key', tokenOf(issue({ key: weaker }))],
    ['session key', tokenOf(issue({ sessionKey: sessionKeyOf(AES128) }))],
    ['subkey', tokenOf(issue(), { subkey: sessionKeyOf(AES128) })],
  ])('is refused if permitted_enctypes excludes its %s', (_name, token) => {
    const { begin } = newAcceptor({ keytab: encodeKeytab([keyFor(), weaker]), permittedTypes: [AES256] });
    expect(() => begin()(token)).toThrow(/aes128-cts-hmac-sha1-96.*permitted_enctypes/);
  });
});

const nested = Buffer.from('a080'.repeat(1000), 'hex');
test.each([
  ['postdated', tokenOf(issue({ flags: TicketFlag.INVALID }))],
  ['names another client', tokenOf({ ...issue(), client: principal('admin@A.TEST') })],
  ['belongs to another ticket', tokenOf({ ...issue(), sessionKey: keyFor() })],
  ['no GSS-API checksum', tokenOf(issue(), { checksum: encodeFields([16, encodeBytes(Buffer.alloc(24))]) })],
  ['SPNEGO', encode(0x60, encodeOid('1.3.6.1.5.5.2'))],
  ['trailing bytes', Buffer.concat([tokenOf(), Buffer.of(0)])],
  ['has no length', encode(0x60, nested)],
  ['has no length', contextToken('initiator', encode(0x6e, encodeSequence(nested)))],
  ['more than 32 members', tokenOf(issue({ key: keyFor(`${'a/'.repeat(32)}a@A.TEST`) }))],
  ['longer than 131072 bytes', Buffer.alloc(131_073)],
])('refuses a token with the cause "%s" (%#)', (cause, token) => {
  expect(() => logIn(token)).toThrow(cause);
});

describe('a replay', () => {
  test('is refused for as long as its time is valid, even if the unprotected options differ', () => {
    const acceptor = newAcceptor();
    const token = tokenOf(issue(), { timeMs: NOW_MS + 300_000 });
    logIn(token, acceptor);
    acceptor.clock.timeMs += 600_000;
    // This login sweeps the cache.
    logIn(tokenOf(issue(), { timeMs: acceptor.clock.timeMs }), acceptor);
    expect(() => logIn(flipped(token, token.indexOf('030500', 0, 'hex') + 6), acceptor)).toThrow('is a replay');
    acceptor.clock.timeMs++;
    expect(() => logIn(token, acceptor)).toThrow('clock skew');
  });

  test('is refused when the cache is full, and new logins are not', () => {
    const acceptor = newAcceptor({ replays: new ReplayCache(10) });
    const tokens = Array.from({ length: 40 }, (_, index) => tokenOf(issue(), { timeMs: NOW_MS + index }));
    for (const token of tokens) expect(logIn(token, acceptor)).toEqual(ALICE);
    for (const token of tokens) expect(() => logIn(token, acceptor)).toThrow('a replay');
    expect(() => logIn(tokenOf(), acceptor)).toThrow(/may be a replay.*last 10 logins/);
    expect(logIn(tokenOf(issue({ user: 'bob@A.TEST' })), acceptor)).toEqual({ principal: 'User:bob' });
  });
});

describe('the negotiation', () => {
  test.each(ENCRYPTION_TYPES)(
    'authenticates the server with the session key, and then uses a subkey of $name',
    (type) => {
      const [exchange, subkey] = [newAcceptor().begin(), keyFor('subkey', { type })];
      const reply = exchange(tokenOf(issue(), { isMutual: true, subkey, timeMs: NOW_MS + 1999 }));
      const { cipher } = encryptedOf(messageOf(wholeElement(readContextToken('acceptor', reply.challenge)), 15)[2]);
      const [time, microseconds, , sequenceNumber] = messageOf(wholeElement(decrypt(KEY, 12, cipher)), 27);
      expect([timeOf(time), numberOf(microseconds)]).toEqual([NOW_MS + 1000, 999_000]);
      const offer = exchange(Buffer.alloc(0));
      expect([reply.identity, offer.identity]).toEqual([undefined, undefined]);
      expect(offer.challenge.readUInt32BE(12)).toBe(numberOf(sequenceNumber));
      expect(unwrap('acceptor', subkey, offer.challenge)).toEqual(NO_LAYER);
      expect(exchange(finalToken(subkey, offer.challenge)).identity).toEqual(ALICE);
    },
  );

  test('requires an empty response to the AP-REP', () => {
    expect(() => logIn(tokenOf(issue(), { isMutual: true }), newAcceptor(), () => NO_LAYER)).toThrow('not empty');
  });

  const choice = wrap('initiator', KEY, 7, NO_LAYER);
  const choose = (reply: (offer: Buffer) => Buffer) => logIn(tokenOf(), newAcceptor(), reply);

  test.each([1, 12, 28, 65_535])('accepts a Wrap token that is rotated by %i bytes', (count) => {
    const split = -(count % (choice.length - 16));
    const rotated = Buffer.concat([choice.subarray(0, 16), choice.subarray(split), choice.subarray(16, split)]);
    rotated.writeUInt16BE(count, 6);
    expect(choose(() => rotated)).toEqual(ALICE);
  });

  test('refuses a Wrap token that is altered, truncated or reflected', () => {
    // With a body of 17 bytes, no altered rotation count is a whole turn.
    const token = wrap('initiator', KEY, 7, Buffer.concat([NO_LAYER, Buffer.from('a')]));
    for (const position of token.keys()) {
      expect(() => choose(() => flipped(token, position))).toThrow('Wrap token');
      expect(() => choose(() => token.subarray(0, position))).toThrow('Wrap token');
    }
    expect(() => choose((offer) => offer)).toThrow('Wrap token');
  });

  test.each([2, 4, 7])('refuses the security layers %i', (layers) => {
    expect(() => choose(() => wrap('initiator', KEY, 7, Buffer.of(layers, 0, 0, 0)))).toThrow('use SASL_SSL');
  });

  test('ignores the authorization id', () => {
    expect(choose((offer) => finalToken(KEY, offer, 'admin@A.TEST'))).toEqual(ALICE);
  });
});
