/**
 * Gets bearer tokens with the client credentials grant (RFC 6749, section 4.4; KIP-768) and caches them. No timer
 * refreshes a token. Instead, a login that happens late in the token's lifetime requests a new token. If the endpoint
 * is down, logins keep using the cached token until it expires.
 */
import type { Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/error-text.ts';
import { SaslError } from '../sasl-error.ts';

export interface TokenRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Sends a POST request to the token endpoint. An implementation must enforce a timeout and a maximum response size. */
export type PostTokenRequest = (request: TokenRequest) => Promise<{ readonly status: number; readonly body: string }>;

export interface TokenEndpointOptions {
  readonly post: PostTokenRequest;
  readonly clientId: string;
  readonly clientSecret: string;
  /** Whether the id and the secret are form-encoded in the header, which only some providers expect (RFC 6749, 2.3.1). */
  readonly encodesCredential: boolean;
  readonly scope: string | null;
  /** The fraction of a token's lifetime after which it is replaced. */
  readonly refreshFactor: number;
  /** The pause after a failed request. It doubles up to `retryBackoffMaxMs`. */
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
  readonly clock: Clock;
}

interface CachedToken {
  readonly text: string;
  readonly refreshAtMs: number;
  /** The time from which a login waits for the refresh to finish instead of using this token immediately. */
  readonly staleAtMs: number;
  readonly expiresAtMs: number;
}

const STALE_FACTOR = 0.9;
/** The lifetime that is assumed if neither the token nor the endpoint's response specifies an expiry. */
const DEFAULT_LIFETIME_MS = 60_000;
/** The `b64token` of RFC 6750. Other characters could add fields to the SASL message. */
const TOKEN = /^[\w.~+/-]+=*$/;

export class TokenEndpoint {
  readonly #options: TokenEndpointOptions;
  #cached: CachedToken | null = null;
  #refreshing: Promise<void> | null = null;
  #failure = { count: 0, notBeforeMs: 0, reason: 'the token has already expired' };

  constructor(options: TokenEndpointOptions) {
    this.#options = options;
  }

  /** Rejects with SaslError. */
  async token(): Promise<string> {
    const { clock } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs >= (this.#cached?.refreshAtMs ?? 0) && clock.monotonicMs() >= this.#failure.notBeforeMs) {
      this.#refreshing ??= this.#refresh().finally(() => {
        this.#refreshing = null;
      });
    }
    if (nowMs >= (this.#cached?.staleAtMs ?? 0) && (this.#failure.count === 0 || !this.#isUsable))
      await this.#refreshing;
    if (this.#isUsable) return this.#cached!.text;
    throw new SaslError(`sasl.oauthbearer.token.endpoint.url gave no token: ${this.#failure.reason}`);
  }

  get #isUsable(): boolean {
    return this.#cached !== null && this.#options.clock.nowMs() < this.#cached.expiresAtMs;
  }

  async #refresh(): Promise<void> {
    const { retryBackoffMs, retryBackoffMaxMs, clock } = this.#options;
    try {
      this.#cached = await this.#request();
      this.#failure = { ...this.#failure, count: 0, notBeforeMs: 0 };
    } catch (error) {
      const { count } = this.#failure;
      const backoffMs = Math.min(retryBackoffMaxMs, retryBackoffMs * 2 ** Math.min(count, 30));
      this.#failure = { count: count + 1, notBeforeMs: clock.monotonicMs() + backoffMs, reason: errorMessage(error) };
    }
  }

  async #request(): Promise<CachedToken> {
    const { post, clientId, clientSecret, encodesCredential, scope, refreshFactor, clock } = this.#options;
    const credential = [clientId, clientSecret].map((part) => (encodesCredential ? formEncoded(part) : part));
    const startMs = clock.nowMs();
    const { status, body } = await post({
      headers: {
        accept: 'application/json',
        authorization: `Basic ${Buffer.from(credential.join(':')).toString('base64')}`,
        'content-type': 'application/x-www-form-urlencoded',
      },
      body: `grant_type=client_credentials${scope === null ? '' : `&scope=${encodeURIComponent(scope)}`}`,
    });
    const { access_token: text, expires_in: expiresIn, error } = fieldsOf(body);
    if (status !== 200 && status !== 201) {
      // The rest of the body is not quoted, because an endpoint may echo the request.
      const code = typeof error === 'string' && /^[a-z_]{1,40}$/.test(error) ? ` (${error})` : '';
      throw new Error(`it responded with HTTP status ${status}${code}`);
    }
    if (typeof text !== 'string' || !TOKEN.test(text)) throw new Error('its response has no valid access_token');
    const { exp } = fieldsOf(Buffer.from(text.split('.')[1] ?? '', 'base64url').toString());
    const lifetimeMs = typeof exp === 'number' ? exp * 1000 - startMs : Number(expiresIn) * 1000 || DEFAULT_LIFETIME_MS;
    if (lifetimeMs <= 0) throw new Error("its token has already expired; check this machine's clock");
    return {
      text,
      refreshAtMs: startMs + lifetimeMs * Math.min(refreshFactor, STALE_FACTOR),
      staleAtMs: startMs + lifetimeMs * STALE_FACTOR,
      expiresAtMs: startMs + lifetimeMs,
    };
  }
}

function formEncoded(text: string): string {
  return new URLSearchParams({ '': text }).toString().slice('='.length);
}

/**
 * Parses a JSON object, or returns an empty object if the text is not valid JSON. The parser's error is discarded,
 * because it quotes the text, which may contain a token.
 */
function fieldsOf(json: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(json) };
  } catch {
    return {};
  }
}
