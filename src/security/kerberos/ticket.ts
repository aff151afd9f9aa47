/** Seals and opens tickets (RFC 4120, section 5.3). */
import type { Random } from '../../base/random.ts';
import {
  type EncryptedData,
  encodeBytes,
  encodeEncrypted,
  encodeFields,
  encodeFlags,
  encodeKerberosTime,
  encodeKey,
  encodeMessage,
  encodeName,
  encryptedOf,
  expectNumber,
  type Field,
  type FieldValues,
  firstElement,
  flagsOf,
  keyOf,
  messageOf,
  PROTOCOL_VERSION,
  principalOf,
  timeOf,
} from './asn1.ts';
import { decrypt, type Key, supportedType, Usage } from './encryption.ts';
import type { KeytabEntry } from './keytab.ts';
import { loggedPrincipal, type Principal } from './principal.ts';
import { Refusal } from './refusal.ts';

export interface Ticket {
  readonly service: Principal;
  readonly client: Principal;
  readonly flags: number;
  readonly sessionKey: Key;
  readonly authTimeMs: number;
  readonly startMs: number;
  readonly endMs: number;
  readonly renewUntilMs: number | null;
}

/** Returns what `open` returns for the keys that may fit a ticket for this service. Both throw Refusal. */
export type KeyLookup = (service: Principal, open: (keys: readonly KeytabEntry[]) => Buffer) => Buffer;

/** A KDC option with one of these names has the same bit. */
export const TicketFlag = {
  FORWARDABLE: 0x4000_0000,
  FORWARDED: 0x2000_0000,
  PROXIABLE: 0x1000_0000,
  INVALID: 0x0100_0000,
  RENEWABLE: 0x0080_0000,
  INITIAL: 0x0040_0000,
  PRE_AUTHENTICATED: 0x0020_0000,
} as const;

const TICKET = 1;
const ENCRYPTED_TICKET_PART = 3;

/** These fields have the same numbers in a ticket and in a KDC's reply. */
export function timeFields({ authTimeMs, startMs, endMs, renewUntilMs }: Ticket): FieldValues {
  return {
    5: encodeKerberosTime(authTimeMs),
    6: encodeKerberosTime(startMs),
    7: encodeKerberosTime(endMs),
    8: renewUntilMs === null ? undefined : encodeKerberosTime(renewUntilMs),
  };
}

export function sealTicket(ticket: Ticket, key: KeytabEntry, random: Random): Buffer {
  const { service, client, flags, sessionKey } = ticket;
  const noTransitedRealms = encodeFields([1, encodeBytes(Buffer.alloc(0))]);
  const part = encodeMessage(ENCRYPTED_TICKET_PART, {
    0: encodeFlags(flags),
    1: encodeKey(sessionKey),
    2: client.realm,
    3: encodeName(client),
    4: noTransitedRealms,
    ...timeFields(ticket),
  });
  return encodeMessage(TICKET, [
    PROTOCOL_VERSION,
    service.realm,
    encodeName(service),
    encodeEncrypted(key, Usage.TICKET, part, random),
  ]);
}

/** Decrypts a ticket without checking its times. Throws Refusal or DerError. */
export function openTicket(element: Field, keysOf: KeyLookup): Ticket {
  const [version, serviceRealm, serviceName, encrypted] = messageOf(element, TICKET);
  expectNumber(version, PROTOCOL_VERSION);
  const service = principalOf({ realm: serviceRealm, name: serviceName });
  const subject = `the ticket for ${loggedPrincipal(service)}`;
  const plain = keysOf(service, (keys) => decryptTicket(encryptedOf(encrypted), keys, subject));
  const [flags, key, realm, name, , authTime, start, end, renewUntil] = messageOf(
    firstElement(plain),
    ENCRYPTED_TICKET_PART,
  );
  return {
    service,
    client: principalOf({ realm, name }),
    flags: flagsOf(flags),
    sessionKey: keyOf(key),
    authTimeMs: timeOf(authTime),
    startMs: timeOf(start ?? authTime),
    endMs: timeOf(end),
    renewUntilMs: renewUntil === undefined ? null : timeOf(renewUntil),
  };
}

function decryptTicket(
  { typeId, keyVersion, cipher }: EncryptedData,
  keys: readonly KeytabEntry[],
  subject: string,
): Buffer {
  const type = supportedType(typeId, subject);
  const ofType = keys.filter((key) => key.type === type).sort((a, b) => b.version - a.version);
  const [newest] = ofType;
  if (newest === undefined) {
    throw new Refusal(
      'NOKEY',
      `${subject} has the encryption type ${type.name}, for which the keytab has no usable key; export the keytab again, or correct permitted_enctypes in krb5.conf`,
    );
  }
  // As in Java, version 0 in a keytab stands for any version, and the newest key is the last resort. The versions in a
  // keytab for Active Directory often differ from the KDC's.
  const key =
    keyVersion === null
      ? newest
      : (ofType.findLast(({ version }) => version === keyVersion) ?? ofType.findLast(({ version }) => version === 0));
  const plain = decrypt(key ?? newest, Usage.TICKET, cipher);
  if (plain !== null) return plain;
  if (key === undefined) {
    const remedy =
      (keyVersion ?? 0) > newest.version
        ? 'the keytab is stale, so export it again'
        : 'the ticket is stale, so the client must get a new one';
    throw new Refusal(
      'BADKEYVER',
      `${subject} needs key version ${keyVersion}, but the keytab has version ${newest.version}; ${remedy}`,
    );
  }
  throw new Refusal(
    'BAD_INTEGRITY',
    `${subject} cannot be decrypted with key version ${key.version}; it was altered, or it comes from a KDC that has another key`,
  );
}
