/** The requests and replies of a KDC (RFC 4120, sections 5.4 and 5.9). */
import type { Random } from '../../base/random.ts';
import { encodeSequence, expectTag, Tag } from '../tls/der.ts';
import {
  APPLICATION,
  bytesOf,
  encodeBytes,
  encodeEncrypted,
  encodeFields,
  encodeFlags,
  encodeKerberosTime,
  encodeKey,
  encodeMessage,
  encodeName,
  expectNumber,
  type Field,
  fieldsOf,
  flagsOf,
  itemsOf,
  messageOf,
  numberOf,
  PROTOCOL_VERSION,
  principalOf,
  timeOf,
  wholeElement,
} from './asn1.ts';
import type { EncryptionType, Key } from './encryption.ts';
import type { KeytabEntry } from './keytab.ts';
import type { Principal } from './principal.ts';
import { KERBEROS_ERRORS, type Refusal } from './refusal.ts';
import { sealTicket, type Ticket, timeFields } from './ticket.ts';

export interface KdcRequest {
  /** Null in a TGS request, whose ticket names the client. */
  readonly client: Principal | null;
  readonly service: Principal;
  readonly preauthentication: ReadonlyMap<number, Buffer>;
  readonly options: number;
  /** This is 0 if the ticket is to start at once. */
  readonly fromMs: number;
  /** These two are infinite if the client wants the longest time. */
  readonly untilMs: number;
  readonly renewUntilMs: number;
  /** In the order of the client's preference. */
  readonly typeIds: readonly number[];
  /** These two stay encoded, because one is echoed and the other is checksummed. */
  readonly nonce: Buffer;
  readonly body: Buffer;
}

export interface Grant {
  readonly ticket: Ticket;
  readonly serviceKey: KeytabEntry;
  readonly replyKey: Key;
  readonly replyUsage: number;
}

export const Preauthentication = { TGS_REQUEST: 1, TIMESTAMP: 2, TYPE_INFO: 19 } as const;
const AS = { request: 10, reply: 11, encryptedPart: 25 } as const;
const TGS = { request: 12, reply: 13, encryptedPart: 26 } as const;
const KRB_ERROR = 30;

/** Throws DerError. */
export function readKdcRequest(bytes: Buffer): KdcRequest {
  const exchange = bytes[0] === APPLICATION + AS.request ? AS : TGS;
  const [, version, type, data, body] = messageOf(wholeElement(bytes), exchange.request);
  expectNumber(version, PROTOCOL_VERSION);
  expectNumber(type, exchange.request);
  const [options, clientName, realm, serviceName, from, until, renewUntil, nonce, types] = fieldsOf(body);
  const limitOf = (time: Field): number => (time && timeOf(time)) || Number.POSITIVE_INFINITY;
  const items = data === undefined ? [] : itemsOf(data).map(fieldsOf);
  return {
    client: exchange === AS ? principalOf({ realm, name: clientName }) : null,
    service: principalOf({ realm, name: serviceName }),
    preauthentication: new Map(items.map(([, kind, value]) => [numberOf(kind), bytesOf(value)])),
    options: flagsOf(options),
    fromMs: from === undefined ? 0 : timeOf(from),
    untilMs: limitOf(until),
    renewUntilMs: limitOf(renewUntil),
    typeIds: itemsOf(types).map(numberOf),
    nonce: expectTag(nonce, Tag.INTEGER).bytes,
    body: expectTag(body, Tag.SEQUENCE).bytes,
  };
}

export function defaultSalt({ realm, components }: Principal): string {
  return realm + components.join('');
}

function typeInfo(client: Principal, type: EncryptionType): Buffer {
  const entries = encodeSequence(encodeFields([type.id, defaultSalt(client)]));
  return encodeFields({ 1: Preauthentication.TYPE_INFO, 2: encodeBytes(entries) });
}

/** Tells a client to send an encrypted timestamp, and how to derive the key for it. */
export function preauthenticationHint(client: Principal, type: EncryptionType): Buffer {
  return encodeSequence(
    typeInfo(client, type),
    encodeFields({ 1: Preauthentication.TIMESTAMP, 2: encodeBytes(Buffer.alloc(0)) }),
  );
}

export function encodeKdcReply(
  request: KdcRequest,
  { ticket, serviceKey, replyKey, replyUsage }: Grant,
  random: Random,
): Buffer {
  const exchange = request.client === null ? TGS : AS;
  const { client, service } = ticket;
  const noLastRequest = encodeSequence(encodeFields([0, encodeKerberosTime(0)]));
  const part = encodeMessage(exchange.encryptedPart, {
    0: encodeKey(ticket.sessionKey),
    1: noLastRequest,
    2: request.nonce,
    4: encodeFlags(ticket.flags),
    ...timeFields(ticket),
    9: service.realm,
    10: encodeName(service),
  });
  return encodeMessage(exchange.reply, [
    PROTOCOL_VERSION,
    exchange.reply,
    exchange === AS ? encodeSequence(typeInfo(client, replyKey.type)) : undefined,
    client.realm,
    encodeName(client),
    sealTicket(ticket, serviceKey, random),
    encodeEncrypted(replyKey, replyUsage, part, random),
  ]);
}

export function encodeKdcError(
  { reason, data }: Refusal,
  { client, service }: Pick<KdcRequest, 'client' | 'service'>,
  nowMs: number,
): Buffer {
  return encodeMessage(KRB_ERROR, {
    0: PROTOCOL_VERSION,
    1: KRB_ERROR,
    4: encodeKerberosTime(nowMs),
    5: Math.floor(nowMs % 1000) * 1000,
    6: KERBEROS_ERRORS[reason],
    ...(client && { 7: client.realm, 8: encodeName(client) }),
    9: service.realm,
    10: encodeName(service),
    11: reason,
    12: data && encodeBytes(data),
  });
}
