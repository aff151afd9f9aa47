// Issues tickets that no KDC would, and builds an acceptor on files in memory.
import { createHash } from 'node:crypto';
import { systemRandom } from '../../../../src/base/system.ts';
import { DEFAULT_SKEW_MS } from '../../../../src/security/kerberos/ap-request.ts';
import { ENCRYPTION_TYPES } from '../../../../src/security/kerberos/encryption.ts';
import { type Acceptor, gssapiExchange } from '../../../../src/security/kerberos/gssapi-exchange.ts';
import { Kdc } from '../../../../src/security/kerberos/kdc.ts';
import { encodeKeytab, type KeytabEntry } from '../../../../src/security/kerberos/keytab.ts';
import { parseLocalRules } from '../../../../src/security/kerberos/local-names.ts';
import { ReplayCache } from '../../../../src/security/kerberos/replay-cache.ts';
import { ServiceKeys } from '../../../../src/security/kerberos/service-keys.ts';
import { sealTicket, type Ticket } from '../../../../src/security/kerberos/ticket.ts';
import { type Credential, principal } from '../../../support/clients/kerberos-client.ts';

export const REALM = 'A.TEST';
export const SERVICE = `kafka/localhost@${REALM}`;
export const HOUR_MS = 3_600_000;
/** The time at which the clocks of `newAcceptor` and `newKdc` start. */
export const NOW_MS = Date.UTC(2025, 0, 1);
export const [AES256, AES128] = ENCRYPTION_TYPES;
/** Only the number is RC4's, because the broker refuses the type before it decrypts. */
export const RC4 = { ...AES128, id: 23 };

export function keyFor(name = SERVICE, { version = 2, type = AES256 } = {}): KeytabEntry {
  const bytes = createHash('sha256').update(`${name} ${version} ${type.id}`).digest().subarray(0, type.keyBytes);
  return { principal: principal(name), version, type, bytes };
}

export function sessionKeyOf(type = AES256) {
  return { type, bytes: Buffer.alloc(type.keyBytes, 7) };
}

export function issue({
  key = keyFor(),
  user = `alice@${REALM}`,
  ...changes
}: Partial<Ticket> & { key?: KeytabEntry; user?: string } = {}): Credential {
  const ticket = {
    service: key.principal,
    client: principal(user),
    flags: 0,
    sessionKey: sessionKeyOf(),
    authTimeMs: NOW_MS,
    startMs: NOW_MS,
    endMs: Date.UTC(2200, 0, 1),
    renewUntilMs: null,
    ...changes,
  };
  return { ...ticket, ticket: sealTicket(ticket, key, systemRandom) };
}

function manualClock() {
  const clock = { timeMs: NOW_MS, nowMs: () => clock.timeMs, monotonicMs: () => clock.timeMs };
  return clock;
}

export function newAcceptor({
  keytab = encodeKeytab([keyFor()]),
  ...changes
}: Partial<Acceptor> & { keytab?: Buffer } = {}) {
  const conf = { defaultRealm: REALM, skewMs: DEFAULT_SKEW_MS, permittedTypes: ENCRYPTION_TYPES, ...changes };
  const keys = new ServiceKeys({
    title: 'The keytab',
    read: () => keytab,
    principal: '*',
    serviceName: 'kafka',
    conf,
    warn: () => {},
  });
  const clock = manualClock();
  const acceptor = {
    keysOf: keys.lookup,
    localName: parseLocalRules('rules', ['DEFAULT'], REALM),
    replays: new ReplayCache(),
    clock,
    random: systemRandom,
    ...conf,
  };
  return { clock, begin: () => gssapiExchange(acceptor) };
}

export async function newKdc() {
  const [clock, refusals] = [manualClock(), [] as string[]];
  const kdc = await Kdc.create({
    realm: REALM,
    secret: Buffer.alloc(32, 1),
    users: [{ username: 'alice', password: 'secret' }],
    serviceName: 'kafka',
    hosts: ['::1', 'localhost'],
    clock,
    random: systemRandom,
    onRefusal: (cause) => refusals.push(cause),
  });
  return { kdc, clock, refusals };
}

export function flipped(bytes: Buffer, position: number, mask = 1): Buffer {
  const copy = Buffer.from(bytes);
  copy[position < 0 ? bytes.length + position : position] ^= mask;
  return copy;
}
