/**
 * HTTP authentication on one SASL listener: Basic for its PLAIN and SCRAM users, and Bearer for its OAUTHBEARER tokens.
 *
 * Every request carries the password, and checking it against a SCRAM credential takes a PBKDF2 derivation. Successful
 * logins are therefore remembered, under a keyed hash of the header, for as long as the user's credential and the
 * listener's mechanisms stay the same. A token is checked on every request.
 */

import { pause } from '../../base/abortable-waits.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { Random } from '../../base/random.ts';
import type { Identity, ServerMechanism } from '../../security/sasl/mechanism.ts';
import { TokenError, type TokenValidator } from '../../security/sasl/oauthbearer-server.ts';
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
const BASIC = 'Basic realm="Ottla", charset="UTF-8"';
const BEARER = 'Bearer realm="Ottla"';
const INVALID_TOKEN = `${BEARER}, error="invalid_token"`;
const KEY_BYTES = 32;
/** A browser can send only Basic, so a token is also accepted as the password of the user name `bearer-token`. */
const TOKEN_AS_PASSWORD = /^bearer-token:\s*(\S+)\s*$/;

export class HttpLogin {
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

  /** Rejects with an HttpError. */
  async identityOf({ authorization = '', signal, onFailure }: LoginRequest): Promise<Identity> {
    const { counters, failureDelayMs, timer } = this.#listener;
    const mechanisms = this.#listener.mechanisms();
    const checkToken = mechanisms.get('OAUTHBEARER')?.checkToken;
    const hasPasswords = [...mechanisms.values()].some(({ checkPassword }) => checkPassword !== undefined);
    if (!hasPasswords && checkToken === undefined) {
      throw unauthorized(
        'HTTP needs a password or a token, but this listener enables neither PLAIN nor SCRAM nor OAUTHBEARER.',
      );
    }
    const encoded = /^Basic +([\w+/]+=*)$/i.exec(authorization)?.[1];
    const bearer = /^Bearer +(\S+)$/i.exec(authorization)?.[1];
    const token = bearer ?? TOKEN_AS_PASSWORD.exec(Buffer.from(encoded ?? '', 'base64').toString())?.[1];
    try {
      if (checkToken !== undefined && token !== undefined) {
        return await this.#checkToken(checkToken, token).catch((error: unknown) => {
          if (encoded === undefined || !hasPasswords) throw error;
          // The listener may have a user whose name is bearer-token.
          return this.#checkPassword(encoded).catch(() => Promise.reject(error));
        });
      }
      // A browser always tries without a login first, so this does not count as a failure.
      if (encoded === undefined || !hasPasswords)
        throw loginRequired({ hasPasswords, hasTokens: checkToken !== undefined });
      return await this.#checkPassword(encoded);
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      counters.failedAuthentications++;
      onFailure(error.message);
      if (failureDelayMs > 0) await pause({ timer, signal }, failureDelayMs);
      if (checkToken === undefined || token === undefined) throw unauthorized(error.clientMessage);
      throw unauthorized(
        "Authentication failed: the token is invalid or has expired. The broker's events give the cause.",
        bearer === undefined ? BASIC : INVALID_TOKEN,
      );
    }
  }

  async #checkToken(validate: TokenValidator, token: string): Promise<Identity> {
    const { subject, expiresAtMs } = await validate(token);
    // A validator may allow for clock skew, but access ends with the token, as a SASL session does.
    if (expiresAtMs <= this.#listener.clock.nowMs()) throw new TokenError('it has expired');
    return { principal: `User:${subject}`, expiresAtMs };
  }

  async #checkPassword(encoded: string): Promise<Identity> {
    const key = process.getBuiltinModule('node:crypto').createHmac('sha256', this.#key).update(encoded).digest('hex');
    return this.#recall(key) ?? (await this.#pending.during(() => this.#checkInOrder(key, encoded)));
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
        evictOldest(this.#remembered, REMEMBERED_LOGINS_MAX - 1);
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

export function expiredDuringCall(): HttpError {
  return unauthorized('The token expired during the call. Get a new one.', INVALID_TOKEN);
}

function loginRequired({ hasPasswords, hasTokens }: { hasPasswords: boolean; hasTokens: boolean }): HttpError {
  const ways = [
    ...(hasPasswords ? ['a user name and a password with HTTP Basic'] : []),
    ...(hasTokens ? ['a token as "Authorization: Bearer TOKEN" or as the password of the user name bearer-token'] : []),
  ];
  return unauthorized(
    `This listener requires a login. Send ${ways.join(', or ')}.`,
    hasTokens ? [BASIC, BEARER] : BASIC,
  );
}

/** Each challenge gets a header of its own, because Chromium reads only one from each. */
function unauthorized(message: string, challenges: string | string[] = BASIC): HttpError {
  return new HttpError(401, 'OTTLA_NOT_AUTHENTICATED', message, { 'www-authenticate': challenges });
}
