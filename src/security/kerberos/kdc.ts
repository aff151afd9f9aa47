/** A KDC for tests: one realm, the AS and TGS exchanges, and pre-authentication with an encrypted timestamp. It has no socket. */
import { createHmac } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { md5Hex, NO_MD5 } from '../../base/md5.ts';
import type { Random } from '../../base/random.ts';
import type { Login } from '../../config/sources/login-module-text.ts';
import { isSameSecret } from '../sasl/scram-keys.ts';
import { checkSkew, DEFAULT_SKEW_MS, expiredTicket, verifyApRequest } from './ap-request.ts';
import { encryptedOf, fieldsOf, firstElement, timeOf, wholeElement } from './asn1.ts';
import {
  checksum,
  decrypt,
  ENCRYPTION_TYPES,
  type EncryptionType,
  findType,
  keyFromPassword,
  supportedType,
  Usage,
} from './encryption.ts';
import {
  defaultSalt,
  encodeKdcError,
  encodeKdcReply,
  type Grant,
  type KdcRequest,
  Preauthentication,
  preauthenticationHint,
  readKdcRequest,
} from './kdc-messages.ts';
import { type Lifetimes, RENEW, termsOf } from './kdc-terms.ts';
import { encodeKeytab, type KeytabEntry } from './keytab.ts';
import { isSamePrincipal, loggedPrincipal, type Principal } from './principal.ts';
import { asRefusal, Refusal } from './refusal.ts';
import type { KeyLookup, Ticket } from './ticket.ts';

export interface KdcSettings extends Lifetimes {
  /** How far the KDC's clock is ahead. */
  readonly clockOffsetMs: number;
}

export interface KdcOptions {
  readonly realm: string;
  /** The keys of the KDC and of the brokers derive from it, so tickets stay valid for as long as it is kept. */
  readonly secret: Buffer;
  readonly users: readonly Login[];
  readonly serviceName: string;
  readonly hosts: readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly onRefusal: (cause: string) => void;
}

/** What a request has proved about its sender. */
interface Proof extends Pick<Grant, 'replyKey' | 'replyUsage'> {
  readonly client: Principal;
  readonly parent: Ticket | null;
}

export const KDC_REQUEST_BYTES_MAX = 16 * 1024;
export const DEFAULT_KDC_SETTINGS: KdcSettings = {
  ticketLifetimeMs: 86_400_000,
  renewLifetimeMs: 604_800_000,
  clockOffsetMs: 0,
};
const KEY_VERSION = 1;
/** Older Java releases use this unkeyed checksum. The encryption of the authenticator protects it. */
const RSA_MD5 = 7;

export class Kdc {
  settings: KdcSettings = DEFAULT_KDC_SETTINGS;
  readonly #options: KdcOptions;
  readonly #own: Principal;
  readonly #services: readonly Principal[];
  readonly #userKeys: readonly KeytabEntry[];

  private constructor(options: KdcOptions, userKeys: readonly KeytabEntry[]) {
    const { realm, serviceName, hosts } = options;
    this.#options = options;
    this.#own = { components: ['krbtgt', realm], realm };
    this.#services = hosts.map((host) => ({ components: [serviceName, host], realm }));
    this.#userKeys = userKeys;
  }

  static async create(options: KdcOptions): Promise<Kdc> {
    const keys = options.users.flatMap(({ username, password }) =>
      ENCRYPTION_TYPES.map(async (type) => {
        const principal = { components: [username], realm: options.realm };
        return {
          principal,
          version: KEY_VERSION,
          ...(await keyFromPassword(type, password, Buffer.from(defaultSalt(principal)))),
        };
      }),
    );
    return new Kdc(options, await Promise.all(keys));
  }

  serviceKeytab(): Buffer {
    return encodeKeytab(
      this.#services.flatMap((service) => ENCRYPTION_TYPES.map((type) => this.#serviceKey(service, type))),
    );
  }

  userKeytab(username: string): Buffer {
    return encodeKeytab(this.#userKeys.filter(({ principal }) => principal.components[0] === username));
  }

  /** Returns the reply to one message, which is a KRB-ERROR for bad input. */
  handle(message: Buffer): Buffer {
    const { clock, random, onRefusal } = this.#options;
    const nowMs = clock.nowMs() + this.settings.clockOffsetMs;
    let request: KdcRequest | undefined;
    try {
      if (message.length > KDC_REQUEST_BYTES_MAX)
        throw new Refusal('FIELD_TOOLONG', `the request is longer than ${KDC_REQUEST_BYTES_MAX} bytes`);
      request = readKdcRequest(message);
      return encodeKdcReply(request, this.#grant(request, nowMs), random);
    } catch (error) {
      const refusal = asRefusal(error);
      // Every login begins with this error.
      if (refusal.reason !== 'PREAUTH_REQUIRED') onRefusal(refusal.message);
      return encodeKdcError(refusal, request ?? { client: null, service: this.#own }, nowMs);
    }
  }

  #grant(request: KdcRequest, nowMs: number): Grant {
    const { service, typeIds } = request;
    const { serviceName, hosts, random } = this.#options;
    const type = supportedType(typeIds.find(findType) ?? typeIds[0] ?? 0, 'the request');
    const { client, parent, ...reply } =
      request.client === null
        ? this.#checkTicket(request, nowMs)
        : this.#checkPassword(request, request.client, type, nowMs);
    if (![this.#own, ...this.#services].some((known) => isSamePrincipal(known, service))) {
      // kcat cannot log in to a host that is an IPv6 address.
      const recommended = hosts.filter((host) => !host.includes(':'));
      throw new Refusal(
        'S_PRINCIPAL_UNKNOWN',
        `${loggedPrincipal(client)} requested a ticket for the unknown service principal ${loggedPrincipal(service)}; set ` +
          `sasl.kerberos.service.name to ${serviceName}, and use one of the host names ${recommended.join(', ')}`,
      );
    }
    const sessionKey = { type, bytes: random.bytes(type.keyBytes) };
    const ticket = { service, client, sessionKey, ...termsOf(request, parent, this.settings, nowMs) };
    return { ticket, serviceKey: this.#serviceKey(service, type), ...reply };
  }

  #checkPassword(
    { preauthentication }: KdcRequest,
    client: Principal,
    preferred: EncryptionType,
    nowMs: number,
  ): Proof {
    const keys = this.#userKeys.filter(({ principal }) => isSamePrincipal(principal, client));
    if (keys.length === 0) {
      throw new Refusal(
        'C_PRINCIPAL_UNKNOWN',
        `the principal ${loggedPrincipal(client)} is unknown; only the users that the broker was started with have ` +
          `a principal, NAME@${this.#own.realm}, so correct the name or restart the broker with this user`,
      );
    }
    const timestamp = preauthentication.get(Preauthentication.TIMESTAMP);
    const hint = preauthenticationHint(client, preferred);
    if (timestamp === undefined) throw new Refusal('PREAUTH_REQUIRED', 'pre-authentication is required', hint);
    const { typeId, cipher } = encryptedOf(wholeElement(timestamp));
    const type = supportedType(typeId, 'the pre-authentication');
    const replyKey = keys.find((key) => key.type === type)!;
    const plain = decrypt(replyKey, Usage.TIMESTAMP, cipher);
    if (plain === null)
      throw new Refusal('PREAUTH_FAILED', `the password or the keytab of ${loggedPrincipal(client)} is wrong`, hint);
    checkSkew(client, timeOf(fieldsOf(firstElement(plain))[0]), { nowMs, skewMs: DEFAULT_SKEW_MS });
    return { client, parent: null, replyKey, replyUsage: Usage.AS_REPLY };
  }

  #checkTicket(request: KdcRequest, nowMs: number): Proof {
    const { preauthentication, body } = request;
    const message = preauthentication.get(Preauthentication.TGS_REQUEST);
    const noTicket = 'the request has no ticket-granting ticket of this realm';
    if (message === undefined) throw new Refusal('PADATA_TYPE_NOSUPP', noTicket);
    const keysOf: KeyLookup = (service, open) => {
      // A renewal presents the ticket that it renews, which may be a service ticket.
      if (!isSamePrincipal(service, request.options & RENEW ? request.service : this.#own))
        throw new Refusal('NOT_US', noTicket);
      return open(ENCRYPTION_TYPES.map((type) => this.#serviceKey(service, type)));
    };
    const {
      ticket,
      subkey,
      checksum: given,
    } = verifyApRequest(message, keysOf, Usage.TGS_AUTHENTICATOR, { nowMs, skewMs: DEFAULT_SKEW_MS });
    // This KDC's own clock set the end, so no skew is allowed there.
    if (ticket.endMs <= nowMs) throw expiredTicket(ticket);
    const { client, sessionKey } = ticket;
    const subject = `the request of ${loggedPrincipal(client)}`;
    if (given === null || (given.type !== RSA_MD5 && given.type !== sessionKey.type.checksumId)) {
      throw new Refusal('INAPP_CKSUM', `${subject} has no checksum of a supported type`);
    }
    const expected =
      given.type === RSA_MD5 ? md5Hex(body) : checksum(sessionKey, Usage.TGS_CHECKSUM, body).toString('hex');
    if (expected === null) {
      throw new Refusal('INAPP_CKSUM', `${subject} has an MD5 checksum, ${NO_MD5}; run Ottla without FIPS mode`);
    }
    if (!isSameSecret(expected, given.bytes.toString('hex'))) throw new Refusal('MODIFIED', `${subject} was altered`);
    return {
      client,
      parent: ticket,
      replyKey: subkey ?? sessionKey,
      replyUsage: subkey === null ? Usage.TGS_REPLY : Usage.TGS_REPLY_WITH_SUBKEY,
    };
  }

  #serviceKey(principal: Principal, type: EncryptionType): KeytabEntry {
    const digest = createHmac('sha256', this.#options.secret)
      .update(JSON.stringify([type.id, principal.components]))
      .digest();
    return { principal, version: KEY_VERSION, type, bytes: digest.subarray(0, type.keyBytes) };
  }
}
