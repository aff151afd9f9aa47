/** Verifies an AP-REQ, which is a ticket with the proof that the sender has its session key (RFC 4120, section 3.2). */
import type { Random } from '../../base/random.ts';
import {
  bytesOf,
  encodeEncrypted,
  encodeKerberosTime,
  encodeMessage,
  encryptedOf,
  expectNumber,
  fieldsOf,
  firstElement,
  flagsOf,
  keyOf,
  messageOf,
  numberOf,
  PROTOCOL_VERSION,
  principalOf,
  timeOf,
  wholeElement,
} from './asn1.ts';
import { decrypt, type Key, Usage } from './encryption.ts';
import { isSamePrincipal, loggedPrincipal, type Principal } from './principal.ts';
import { Refusal } from './refusal.ts';
import { type KeyLookup, openTicket, type Ticket, TicketFlag } from './ticket.ts';

export interface ApRequest {
  readonly ticket: Ticket;
  readonly requiresReply: boolean;
  /** The encrypted authenticator, which identifies a replay. */
  readonly authenticator: Buffer;
  readonly checksum: { readonly type: number; readonly bytes: Buffer } | null;
  readonly timeMs: number;
  readonly microseconds: number;
  readonly subkey: Key | null;
  readonly sequenceNumber: number;
}

export interface TimeWindow {
  readonly nowMs: number;
  readonly skewMs: number;
}

export const DEFAULT_SKEW_MS = 300_000;
const AUTHENTICATOR = 2;
const AP_REQ = 14;
const AP_REP = 15;
const ENCRYPTED_AP_REP_PART = 27;
const USE_SESSION_KEY = 0x4000_0000;
const MUTUAL_REQUIRED = 0x2000_0000;

/** The caller checks for a replay. Throws Refusal or DerError. */
export function verifyApRequest(bytes: Buffer, keysOf: KeyLookup, usage: number, window: TimeWindow): ApRequest {
  const [version, type, options, sealedTicket, sealedAuthenticator] = messageOf(wholeElement(bytes), AP_REQ);
  expectNumber(version, PROTOCOL_VERSION);
  expectNumber(type, AP_REQ);
  if (flagsOf(options) & USE_SESSION_KEY) throw new Refusal('NOKEY', 'user-to-user authentication is not supported');
  const ticket = openTicket(sealedTicket, keysOf);
  const subject = `the authenticator of ${loggedPrincipal(ticket.client)}`;
  const { typeId, cipher } = encryptedOf(sealedAuthenticator);
  const plain = typeId === ticket.sessionKey.type.id ? decrypt(ticket.sessionKey, usage, cipher) : null;
  if (plain === null) throw new Refusal('BAD_INTEGRITY', `${subject} was altered, or belongs to another ticket`);
  const [ownVersion, realm, name, checksum, fraction, time, subkey, sequence] = messageOf(
    firstElement(plain),
    AUTHENTICATOR,
  );
  expectNumber(ownVersion, PROTOCOL_VERSION);
  if (!isSamePrincipal(principalOf({ realm, name }), ticket.client)) {
    throw new Refusal('BADMATCH', `${subject} names another client than its ticket`);
  }
  const microseconds = numberOf(fraction) >>> 0;
  const timeMs = timeOf(time) + Math.min(999, Math.floor(microseconds / 1000));
  checkSkew(ticket.client, timeMs, window);
  checkValidity(ticket, window);
  const [checksumType, checksumBytes] = checksum === undefined ? [] : fieldsOf(checksum);
  return {
    ticket,
    requiresReply: (flagsOf(options) & MUTUAL_REQUIRED) !== 0,
    authenticator: cipher,
    checksum: checksum === undefined ? null : { type: numberOf(checksumType), bytes: bytesOf(checksumBytes) },
    timeMs,
    microseconds,
    subkey: subkey === undefined ? null : keyOf(subkey),
    // Some implementations encode this unsigned number as a negative one.
    sequenceNumber: sequence === undefined ? 0 : numberOf(sequence) >>> 0,
  };
}

export function checkSkew(client: Principal, timeMs: number, { nowMs, skewMs }: TimeWindow): void {
  const differenceMs = Math.abs(timeMs - nowMs);
  if (differenceMs <= skewMs) return;
  throw new Refusal(
    'SKEW',
    `the clock of ${loggedPrincipal(client)} is ${Math.round(differenceMs / 1000)} s ${timeMs > nowMs ? 'ahead' : 'behind'}, and the ` +
      `allowed clock skew is ${skewMs / 1000} s; synchronize the clocks`,
  );
}

function checkValidity(ticket: Ticket, { nowMs, skewMs }: TimeWindow): void {
  const { client, flags, startMs, endMs } = ticket;
  const subject = `the ticket of ${loggedPrincipal(client)}`;
  if (flags & TicketFlag.INVALID)
    throw new Refusal('TKT_NYV', `${subject} is postdated, and the KDC has not validated it`);
  if (startMs - nowMs > skewMs) {
    throw new Refusal(
      'TKT_NYV',
      `${subject} is not valid until ${new Date(startMs).toISOString()}; check the KDC's clock`,
    );
  }
  if (nowMs - endMs > skewMs) throw expiredTicket(ticket);
}

export function expiredTicket({ client, endMs }: Ticket): Refusal {
  return new Refusal(
    'TKT_EXPIRED',
    `the ticket of ${loggedPrincipal(client)} expired at ${new Date(endMs).toISOString()}; the client must get a new one`,
  );
}

/** The reply asserts no subkey, and starts from the client's sequence number, so the context is the same as without a reply. */
export function encodeApReply({ ticket, timeMs, microseconds, sequenceNumber }: ApRequest, random: Random): Buffer {
  const part = encodeMessage(ENCRYPTED_AP_REP_PART, {
    0: encodeKerberosTime(timeMs),
    1: microseconds,
    3: sequenceNumber,
  });
  return encodeMessage(AP_REP, [
    PROTOCOL_VERSION,
    AP_REP,
    encodeEncrypted(ticket.sessionKey, Usage.AP_REPLY, part, random),
  ]);
}
