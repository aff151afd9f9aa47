/**
 * Computes the HMACs and lifetimes of delegation tokens (KIP-48). The metadata log holds a token's id, principals and
 * timestamps, but never its HMAC. Every node computes the HMAC from the token id and `delegation.token.secret.key`, so
 * changing the key invalidates all tokens.
 */
import { assert } from '../../base/assert.ts';
import type { DelegationTokenRecord } from '../../wire/schema/delegation-token-record.ts';
import type { TokenLogin } from '../sasl/token-lookup.ts';

export interface DelegationTokenSettings {
  /** `delegation.token.secret.key`. Tokens are disabled if it is null or empty. */
  readonly secretKey: string | null;
  /** `delegation.token.max.lifetime.ms` */
  readonly maxLifetimeMs: number;
  /** `delegation.token.expiry.time.ms` */
  readonly renewPeriodMs: number;
}

export class DelegationTokens {
  readonly #settings: DelegationTokenSettings;
  /** Caches each token's HMAC, because a renewal compares the client's HMAC with the HMAC of every token. */
  readonly #hmacs = new WeakMap<DelegationTokenRecord, Buffer>();

  constructor(settings: DelegationTokenSettings) {
    this.#settings = settings;
  }

  get isEnabled(): boolean {
    return (this.#settings.secretKey ?? '') !== '';
  }

  /** Returns the lifetime of a new token: the configured maximum, unless the client requests a shorter, positive one. */
  maxLifetimeMs(requestedMs = 0): number {
    return limited(requestedMs, this.#settings.maxLifetimeMs);
  }

  /** Like `maxLifetimeMs`, for the time until a token needs its next renewal. */
  renewPeriodMs(requestedMs = 0): number {
    return limited(requestedMs, this.#settings.renewPeriodMs);
  }

  hmacOf(token: DelegationTokenRecord): Buffer {
    let hmac = this.#hmacs.get(token);
    if (hmac === undefined) {
      const { secretKey } = this.#settings;
      assert(secretKey !== null && this.isEnabled, 'an HMAC needs the secret key');
      hmac = process.getBuiltinModule('node:crypto').createHmac('sha512', secretKey).update(token.tokenId).digest();
      this.#hmacs.set(token, hmac);
    }
    return hmac;
  }

  /** Compares the HMACs in constant time. A wrong length returns early, which is safe because the length is public. */
  hasHmac(token: DelegationTokenRecord, hmac: Buffer): boolean {
    const expected = this.hmacOf(token);
    return hmac.length === expected.length && process.getBuiltinModule('node:crypto').timingSafeEqual(hmac, expected);
  }

  /**
   * Returns what SCRAM needs to log a client in with the token, or null if the token does not exist or tokens are
   * disabled.
   */
  loginOf(token: DelegationTokenRecord | undefined): TokenLogin | null {
    if (token === undefined || !this.isEnabled) return null;
    return {
      owner: token.owner,
      password: this.hmacOf(token).toString('base64'),
      expiresAtMs: Math.min(token.expirationTimestamp, token.maxTimestamp),
    };
  }
}

function limited(requestedMs: number, limitMs: number): number {
  return requestedMs > 0 ? Math.min(requestedMs, limitMs) : limitMs;
}
