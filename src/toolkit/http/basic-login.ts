/**
 * HTTP Basic authentication against the PLAIN and SCRAM users of one SASL listener.
 *
 * Every request carries the password, and checking it against a SCRAM credential takes a PBKDF2 derivation. Successful
 * logins are therefore remembered, under a keyed hash of the header, for as long as the user's credential and the
 * listener's mechanisms stay the same.
 */

import { pause } from '../../base/abortable-waits.ts';
import type { Random } from '../../base/random.ts';
import type { Identity, ServerMechanism } from '../../security/sasl/mechanism.ts';
import { invalidCredentials, SaslError } from '../../security/sasl/sasl-error.ts';
import type { SaslListener } from '../../security/sasl/sasl-session.ts';
import { Capacity } from './capacity.ts';
import { HttpError } from './responses.ts';

interface Login {
  readonly identity: Identity;
  readonly mechanisms: ReadonlyMap<string, ServerMechanism>;
}

export interface LoginRequest {
  readonly authorization: string | undefined;
  readonly signal: AbortSignal;
  /** Receives the cause of a failure, which the client is not told. */
  onFailure(cause: string): void;
}

const REMEMBERED_LOGINS_MAX = 1000;
const PENDING_LOGINS_MAX = 128;
const KEY_BYTES = 32;

export class BasicLogin {
  readonly #listener: SaslListener;
  readonly #key: Uint8Array;
  readonly #remembered = new Map<string, Login>();
  readonly #pending = new Capacity(PENDING_LOGINS_MAX, `${PENDING_LOGINS_MAX} concurrent logins`);
  /** Passwords are checked one at a time, because PBKDF2 shares Node's thread pool with disk I/O. */
  #lastCheck: Promise<unknown> = Promise.resolve();

  constructor(listener: SaslListener, random: Random) {
    this.#listener = listener;
    this.#key = random.bytes(KEY_BYTES);
  }

  /** Returns the client's principal, or rejects with an HttpError. */
  async principalOf({ authorization, signal, onFailure }: LoginRequest): Promise<string> {
    const { counters, failureDelayMs, timer } = this.#listener;
    if (![...this.#listener.mechanisms().values()].some(({ checkPassword }) => checkPassword !== undefined)) {
      throw unauthorized('HTTP needs a user name and a password, but this listener enables neither PLAIN nor SCRAM.');
    }
    const encoded = /^Basic +([\w+/]+=*)$/i.exec(authorization ?? '')?.[1];
    // A browser always tries without a login first, so this does not count as a failure.
    if (encoded === undefined) {
      throw unauthorized('This listener requires a login. Send a user name and a password with HTTP Basic.');
    }
    const key = process.getBuiltinModule('node:crypto').createHmac('sha256', this.#key).update(encoded).digest('hex');
    try {
      return (this.#recall(key) ?? (await this.#pending.during(() => this.#checkInOrder(key, encoded)))).principal;
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      counters.failedAuthentications++;
      onFailure(error.message);
      if (failureDelayMs > 0) await pause({ timer, signal }, failureDelayMs);
      throw unauthorized(error.clientMessage);
    }
  }

  #recall(key: string): Identity | null {
    const login = this.#remembered.get(key);
    if (login?.mechanisms === this.#listener.mechanisms() && login.identity.isRevoked?.() !== true) {
      return login.identity;
    }
    this.#remembered.delete(key);
    return null;
  }

  #checkInOrder(key: string, encoded: string): Promise<Identity> {
    const check = this.#lastCheck.then(() => this.#recall(key) ?? this.#check(key, encoded));
    this.#lastCheck = check.catch(() => undefined);
    return check;
  }

  async #check(key: string, encoded: string): Promise<Identity> {
    const [, userName, password] = /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
    if (userName === undefined || password === undefined) {
      throw invalidCredentials('the user name or the password is empty');
    }
    const mechanisms = this.#listener.mechanisms();
    const causes = new Set<string>();
    for (const { checkPassword } of mechanisms.values()) {
      if (checkPassword === undefined) continue;
      try {
        const identity = await checkPassword({ userName, password });
        if (this.#remembered.size >= REMEMBERED_LOGINS_MAX) {
          this.#remembered.delete(this.#remembered.keys().next().value!);
        }
        this.#remembered.set(key, { identity, mechanisms });
        this.#listener.counters.successfulAuthentications++;
        return identity;
      } catch (error) {
        if (!(error instanceof SaslError)) throw error;
        causes.add(error.message);
      }
    }
    throw invalidCredentials([...causes].join('; '));
  }
}

function unauthorized(message: string): HttpError {
  const challenge = { 'www-authenticate': 'Basic realm="Ottla", charset="UTF-8"' };
  return new HttpError(401, 'OTTLA_NOT_AUTHENTICATED', message, challenge);
}
