// The test KDC without a socket, on a clock that the test moves.
import { beforeEach, expect, test } from 'vitest';
import {
  bytesOf,
  encodeKerberosTime,
  encodeMessage,
  fieldsOf,
  itemsOf,
  messageOf,
  numberOf,
  timeOf,
  wholeElement,
} from '../../../../src/security/kerberos/asn1.ts';
import { ENCRYPTION_TYPES, keyFromPassword } from '../../../../src/security/kerberos/encryption.ts';
import { DEFAULT_KDC_SETTINGS } from '../../../../src/security/kerberos/kdc.ts';
import { parseKeytab } from '../../../../src/security/kerberos/keytab.ts';
import { TicketFlag } from '../../../../src/security/kerberos/ticket.ts';
import { finalToken, initialToken, principal, requestTicket } from '../../../support/clients/kerberos-client.ts';
import { flipped, HOUR_MS, issue, keyFor, NOW_MS, newAcceptor, newKdc, RC4 } from './realm.ts';

const [TGS, KAFKA] = ['krbtgt/A.TEST', 'kafka/localhost'];
const RENEWABLE = { options: TicketFlag.RENEWABLE };
const RENEW = { options: 0x02 };
const { kdc, clock, refusals } = await newKdc();
const [alice] = parseKeytab(kdc.userKeytab('alice')).entries;
const request = (proof, service = TGS, { send = (bytes: Buffer) => kdc.handle(bytes), ...options } = {}) =>
  requestTicket(send, proof, service, { timeMs: clock.timeMs, ...options });

beforeEach(() => {
  clock.timeMs = NOW_MS;
  refusals.length = 0;
  kdc.settings = { ...DEFAULT_KDC_SETTINGS, ticketLifetimeMs: 10_000, renewLifetimeMs: 25_000 };
});

test.each(ENCRYPTION_TYPES)('a password leads to a login with $name', async (type) => {
  const key = await keyFromPassword(type, 'secret', Buffer.from('A.TESTalice'));
  const credential = await request(await request({ ...alice, ...key }), KAFKA);
  expect(credential.sessionKey.type).toBe(type);
  const exchange = newAcceptor({ keytab: kdc.serviceKeytab() }).begin();
  const { challenge } = exchange(initialToken(credential, { timeMs: NOW_MS }));
  expect(exchange(finalToken(credential.sessionKey, challenge)).identity).toEqual({ principal: 'User:alice' });
});

test('a request without pre-authentication gets the salt and the time, and is not reported', async () => {
  let reply: Buffer;
  const send = (bytes: Buffer) => {
    reply = kdc.handle(encodeMessage(10, { 1: 5, 2: 10, 4: messageOf(wholeElement(bytes), 10)[4].bytes }));
    return reply;
  };
  await expect(request(alice, TGS, { send })).rejects.toThrow('PREAUTH_REQUIRED');
  const error = messageOf(wholeElement(reply), 30);
  expect(timeOf(error[4])).toBe(NOW_MS);
  expect(itemsOf(wholeElement(bytesOf(error[12]))).map((item) => numberOf(fieldsOf(item)[1]))).toEqual([19, 2]);
  expect(bytesOf(error[12]).includes('A.TESTalice')).toBe(true);
  expect(refusals).toEqual([]);
});

test('a ticket ends at its lifetime, at the requested time, or with its ticket-granting ticket', async () => {
  const granting = await request(alice);
  expect(granting.endMs).toBe(NOW_MS + 10_000);
  expect((await request(alice, TGS, { fields: { 5: encodeKerberosTime(NOW_MS + 3000) } })).endMs).toBe(NOW_MS + 3000);
  clock.timeMs += 9000;
  expect((await request(granting, KAFKA)).endMs).toBe(granting.endMs);
  for (const lateMs of [0, 1, HOUR_MS]) {
    clock.timeMs = granting.endMs + lateMs;
    await expect(request(granting, KAFKA)).rejects.toThrow('TKT_EXPIRED');
  }
});

test.each([TGS, KAFKA])(
  'a ticket for %s is renewed with a new key until its renewable lifetime ends',
  async (service) => {
    const first = await request(alice, service, RENEWABLE);
    clock.timeMs += 9000;
    const second = await request(first, service, RENEW);
    clock.timeMs += 9000;
    const third = await request(second, service, RENEW);
    expect([second.endMs, third.endMs]).toEqual([NOW_MS + 19_000, NOW_MS + 25_000]);
    expect(second.sessionKey).not.toEqual(first.sessionKey);
    await expect(request(first, service, RENEW)).rejects.toThrow('TKT_EXPIRED');
    clock.timeMs = third.endMs;
    await expect(request(third, service, RENEW)).rejects.toThrow('TKT_EXPIRED');
  },
);

test('a ticket is renewable only if the client requests that and the KDC allows it', async () => {
  const renewed = async (options: object) => request(await request(alice, TGS, options), TGS, RENEW);
  const RENEWABLE_OK = 0x10;
  await renewed({ options: RENEWABLE_OK });
  await expect(renewed({})).rejects.toThrow('BADOPTION');
  kdc.settings = { ...kdc.settings, renewLifetimeMs: 0 };
  await expect(renewed(RENEWABLE)).rejects.toThrow('BADOPTION');
});

test('a clock offset causes a skew, and moves the tickets of a client that follows it', async () => {
  kdc.settings = { ...kdc.settings, clockOffsetMs: HOUR_MS };
  await expect(request(alice)).rejects.toThrow('SKEW');
  expect((await request(alice, TGS, { timeMs: NOW_MS + HOUR_MS })).endMs).toBe(NOW_MS + HOUR_MS + 10_000);
});

const alteringNonce = (bytes: Buffer) => kdc.handle(flipped(bytes, -8));
test.each([
  [
    'C_PRINCIPAL_UNKNOWN',
    '"eve@A.TEST" is unknown; only the users that the broker was started with',
    () => request({ ...alice, principal: principal('eve@A.TEST') }),
  ],
  ['PREAUTH_FAILED', 'password or the keytab', () => request(keyFor('alice@A.TEST'))],
  ['ETYPE_NOSUPP', 'rc4-hmac', () => request(keyFor('alice@A.TEST', { type: RC4 }))],
  ['S_PRINCIPAL_UNKNOWN', 'host names localhost', async () => request(await request(alice), 'kafka/other')],
  ['NEVER_VALID', 'in the past', () => request(alice, TGS, { fields: { 5: encodeKerberosTime(NOW_MS) } })],
  [
    'CANNOT_POSTDATE',
    'in the future',
    () => request(alice, TGS, { fields: { 4: encodeKerberosTime(NOW_MS + HOUR_MS) } }),
  ],
  ['BADOPTION', 'not forwardable', async () => request(await request(alice), TGS, { options: TicketFlag.FORWARDED })],
  ['NOT_US', 'no ticket-granting ticket', async () => request(await request(alice, KAFKA))],
  ['NOT_US', 'no ticket-granting ticket', async () => request(await request(alice, KAFKA, RENEWABLE), TGS, RENEW)],
  ['BAD_INTEGRITY', 'another key', () => request(issue({ key: keyFor(`${TGS}@A.TEST`, { version: 1 }) }))],
  ['MODIFIED', 'was altered', async () => request(await request(alice), KAFKA, { send: alteringNonce })],
  ['FIELD_TOOLONG', '16384 bytes', () => request(alice, 'a'.repeat(16_384))],
])('returns %s and reports the cause (%#)', async (error, cause, attempt) => {
  await expect(attempt()).rejects.toThrow(error);
  expect(refusals).toEqual([expect.stringContaining(cause)]);
});
