/**
 * The SASL state of one connection. Every frame passes through it on its way to the API dispatch.
 *
 *     versions      ApiVersions                          -> handshake (versions, if the request fails)
 *     versions,
 *     handshake     SaslHandshake                        -> exchange
 *     versions      an old client's bare GSSAPI token    -> exchange
 *     exchange      SaslAuthenticate, or a bare message
 *                   after SaslHandshake v0               -> exchange or authenticated
 *     authenticated SaslHandshake, if the session has a
 *                   lifetime (KIP-368)                   -> exchange
 *     any state     anything else, or an expired session -> ended
 *
 * Invariants:
 * - During a login, `peer.loginPhase` is set. The API dispatch then serves only ApiVersions, and only before the
 *   SaslHandshake request.
 * - No response during a login describes the cluster, apart from Kafka's features in ApiVersions.
 * - Unless the state is `authenticated`, the connection hands this session only one frame at a time.
 * - A failure is reported to the client only after `connection.failed.authentication.delay.ms`.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { ConnectionContext, Reply } from '../../wire/connection-context.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import { frameBytes } from '../../wire/message-framing.ts';
import { apiVersionsRequest } from '../../wire/schema/api-versions.ts';
import { metadataRequest } from '../../wire/schema/metadata.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../wire/schema/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../wire/schema/sasl-handshake.ts';
import { type LoginTerms, OWN_HANDSHAKE_ID } from './login-terms.ts';
import type { Identity, SaslExchange, SaslStep, ServerMechanism } from './mechanism.ts';
import type { RepeatedNonces } from './repeated-nonce.ts';
import { loggedName, SaslError } from './sasl-error.ts';
import { apiKeyOf, isApiVersionsSuccess, readRequest } from './sasl-frames.ts';

export class SaslCounters {
  successfulAuthentications = 0;
  failedAuthentications = 0;
  successfulReauthentications = 0;
  failedReauthentications = 0;
  expiredSessions = 0;
}

/** What the sessions of one listener share. */
export interface SaslListener {
  /** The mechanisms that are enabled at present, by name. */
  mechanisms(): ReadonlyMap<string, ServerMechanism>;
  /** Serves the nodes' PLAIN login if PLAIN is not enabled. */
  readonly nodeLogin?: ServerMechanism | undefined;
  /** `sasl.server.max.receive.size` */
  readonly frameSizeMax: number;
  /** `connection.failed.authentication.delay.ms` */
  readonly failureDelayMs: number;
  readonly servesOldClients: boolean;
  readonly repeatedNonces: Pick<RepeatedNonces, 'admit'>;
  readonly counters: SaslCounters;
  readonly terms: LoginTerms;
  readonly clock: Clock;
  readonly timer: Timer;
}

type Dispatch = (frame: Buffer, peer: ConnectionContext) => Reply | Promise<Reply>;

interface Attempt {
  readonly mechanismName: string;
  readonly reauthenticationMs: number;
  readonly exchange: SaslExchange;
  /** After SaslHandshake v0, messages are sent as frames without a request header. */
  readonly isBare: boolean;
}

/** What is known about a client's latest login, for the event that reports its failure. */
export interface LoginAttempt {
  clientId?: string | null;
  mechanism?: string;
  user?: string | undefined;
  error?: ErrorName;
  cause?: 'session-expired' | 'renewal-refused' | 'repeated-nonce';
  setting?: string | undefined;
}

interface Login {
  readonly mechanismName: string;
  readonly identity: Identity;
  /** The end of the session on the monotonic clock, or null if it has none. */
  readonly endMs: number | null;
  /** Whether a test had changed the lifetimes at the time of the login. */
  readonly isShortened: boolean;
}

type State =
  | { readonly kind: 'versions' | 'handshake' | 'ended' }
  | { readonly kind: 'exchange'; readonly attempt: Attempt }
  | { readonly kind: 'authenticated'; readonly login: Login };

/** The first byte of a GSS-API token. No API key begins with it. */
const GSSAPI_TOKEN_TAG = 0x60;
const CORRELATION_ID_OFFSET = 4;
/**
 * The requests for which dispatch returns ILLEGAL_SASL_STATE during an exchange. No other is even decoded, so that no
 * handler's error response can describe the cluster. kafkajs learns of a refused token only from its Metadata request.
 */
const REFUSED_WITH_RESPONSE = new Set<number | undefined>(
  [apiVersionsRequest, saslHandshakeRequest, metadataRequest].map(({ apiKey }) => apiKey),
);
/** The minimum time between two re-authentications of a connection, as in Kafka. */
const REAUTHENTICATION_INTERVAL_MS = 1000;
/**
 * The maximum session lifetime, which is a century. The Java client converts the lifetime to a 64-bit number of
 * nanoseconds, which overflows at 292 years.
 */
const LIFETIME_MS_MAX = 100 * 365 * 86_400_000;

export class SaslSession {
  readonly attempt: LoginAttempt = {};
  readonly frameSizeMax: number;
  readonly #listener: SaslListener;
  readonly #peer: ConnectionContext;
  readonly #dispatch: Dispatch;
  #state: State = { kind: 'versions' };
  /** The most recent successful login. */
  #login: Login | null = null;
  /** Null before the first login, and for Ottla's own nodes and clients, which a test must not lock out. */
  #terms: LoginTerms | null = null;
  #reauthenticatedMs = Number.NEGATIVE_INFINITY;
  /** The error that the last challenge reported. The login fails with this error at the client's next message. */
  #announcedFailure: SaslError | null = null;
  #isDisconnected = false;
  #isOwn = false;
  #endDelay: (() => void) | null = null;

  constructor(listener: SaslListener, peer: ConnectionContext, dispatch: Dispatch) {
    this.frameSizeMax = listener.frameSizeMax;
    this.#listener = listener;
    this.#peer = peer;
    this.#dispatch = dispatch;
    peer.loginPhase = 'handshake';
  }

  get isAuthenticated(): boolean {
    return this.#state.kind === 'authenticated';
  }

  get hasLoggedIn(): boolean {
    return this.#login !== null;
  }

  /** True until the client has sent its first successful request. */
  get isUntouched(): boolean {
    return this.#state.kind === 'versions';
  }

  handle(frame: Buffer): Reply | Promise<Reply> {
    const state = this.#state;
    this.#peer.requestTimes = null;
    switch (state.kind) {
      case 'authenticated':
        return this.#serve(frame, state.login);
      case 'versions':
      case 'handshake':
        return this.#beforeHandshake(frame);
      case 'exchange':
        return this.#exchange(frame, state.attempt);
      case 'ended':
        return { close: 'the SASL session has ended' };
    }
  }

  /** Ends a login that is in progress and counts it as failed, for example after a frame that is too long. */
  abandon(): void {
    if (this.#state.kind === 'authenticated' || this.#state.kind === 'ended') return;
    this.#state = { kind: 'ended' };
    if (this.#login === null) this.#listener.counters.failedAuthentications++;
    else this.#listener.counters.failedReauthentications++;
    if (this.#terms !== null) this.#terms.refusedRenewals++;
  }

  /** Cancels the failure delay. Returns the cause to log if the client left without acknowledging an error. */
  disconnected(): string | null {
    this.#isDisconnected = true;
    this.#endDelay?.();
    if (this.#announcedFailure === null || this.#state.kind === 'ended') return null;
    this.abandon();
    return `SASL authentication failed: ${this.#announcedFailure.message}`;
  }

  #serve(frame: Buffer, { identity, endMs }: Login): Reply | Promise<Reply> {
    if (identity.isRevoked?.() === true) {
      this.#state = { kind: 'ended' };
      return {
        close: `the credential from --add-scram of ${loggedName(identity.principal)} has been changed or deleted`,
      };
    }
    if (endMs === null) return this.#dispatch(frame, this.#peer);
    const nowMs = this.#listener.clock.monotonicMs();
    const isHandshake = apiKeyOf(frame) === saslHandshakeRequest.apiKey;
    // kafkajs renews before every request in a session's last ten seconds, which must not fail a shortened session.
    if (isHandshake && (this.#login?.isShortened || nowMs - this.#reauthenticatedMs >= REAUTHENTICATION_INTERVAL_MS)) {
      this.#reauthenticatedMs = nowMs;
      this.#state = { kind: 'handshake' };
      return this.#handshake(frame);
    }
    if (nowMs < endMs) return this.#dispatch(frame, this.#peer);
    this.#state = { kind: 'ended' };
    this.#listener.counters.expiredSessions++;
    if (this.#terms !== null) this.#terms.expiredSessions++;
    this.attempt.cause = 'session-expired';
    if (!this.#login?.isShortened) this.attempt.setting = 'connections.max.reauth.ms';
    return {
      close: `the SASL session of ${loggedName(identity.principal)} has expired without re-authentication; the client never renewed it`,
    };
  }

  #beforeHandshake(frame: Buffer): Reply | Promise<Reply> {
    const apiKey = apiKeyOf(frame);
    if (apiKey === saslHandshakeRequest.apiKey) return this.#handshake(frame);
    const gssapi = this.#listener.mechanisms().get('GSSAPI');
    if (gssapi !== undefined && frame[0] === GSSAPI_TOKEN_TAG) {
      // GSSAPI is older than SaslHandshake, and Kafka accepted it without one until 4.0. Sarama long relied on that.
      if (this.#listener.servesOldClients && this.#state.kind === 'versions') {
        return this.#exchange(frame, this.#begin('GSSAPI', gssapi, { isBare: true }));
      }
      return this.#fail('a GSSAPI token came before SaslHandshake; upgrade the client, or set its SASL version to 1');
    }
    if (apiKey !== apiVersionsRequest.apiKey || this.#state.kind !== 'versions') {
      const protocol = this.#peer.securityProtocol;
      this.attempt.setting = 'security.protocol';
      return this.#fail(
        `API key ${apiKey} came before SaslHandshake; set the client's security.protocol to ${protocol}`,
      );
    }
    const reply = this.#dispatch(frame, this.#peer);
    const response = reply instanceof Promise ? null : responseOf(reply);
    // After an error the state stays `versions`, because the client retries ApiVersions with an older version.
    if (response === null || isApiVersionsSuccess(response)) this.#state = { kind: 'handshake' };
    return reply;
  }

  #handshake(frame: Buffer): Reply | Promise<Reply> {
    const request = readRequest(saslHandshakeRequest, saslHandshakeResponse, frame);
    if (request === null) return this.#fail('the SaslHandshake request cannot be decoded');
    const enabled = this.#listener.mechanisms();
    const mechanisms = [...enabled.keys()];
    const mechanismName = request.body.mechanism;
    this.attempt.clientId = request.clientId;
    this.#isOwn = frame.readInt32BE(CORRELATION_ID_OFFSET) === OWN_HANDSHAKE_ID;
    const nodeLogin = this.#isOwn && mechanismName === 'PLAIN' ? this.#listener.nodeLogin : undefined;
    const mechanism = enabled.get(mechanismName) ?? nodeLogin;
    if (mechanism === undefined) {
      this.attempt.error = 'UNSUPPORTED_SASL_MECHANISM';
      this.attempt.setting = 'sasl.enabled.mechanisms';
      return this.#fail(
        `the mechanism ${loggedName(mechanismName)} is not enabled; sasl.enabled.mechanisms has ${mechanisms.join(', ')}`,
        request.respond({ errorCode: errorCode('UNSUPPORTED_SASL_MECHANISM'), mechanisms }),
      );
    }
    this.#begin(mechanismName, mechanism, { isBare: request.version === 0 });
    return request.respond({ mechanisms });
  }

  #begin(mechanismName: string, mechanism: ServerMechanism, { isBare }: Pick<Attempt, 'isBare'>): Attempt {
    this.attempt.mechanism = mechanismName;
    const { reauthenticationMs } = mechanism;
    const attempt = { mechanismName, reauthenticationMs, exchange: mechanism.begin(), isBare };
    this.#state = { kind: 'exchange', attempt };
    this.#peer.loginPhase = 'exchange';
    return attempt;
  }

  async #exchange(frame: Buffer, attempt: Attempt): Promise<Reply> {
    const { mechanismName, exchange, isBare } = attempt;
    if (this.#login !== null && this.#login.mechanismName !== mechanismName) {
      return this.#fail(`the client changed its mechanism from ${this.#login.mechanismName} to ${mechanismName}`);
    }

    const apiKey = apiKeyOf(frame);
    if (!isBare && apiKey !== saslAuthenticateRequest.apiKey) {
      const refusal = REFUSED_WITH_RESPONSE.has(apiKey) ? responseOf(await this.#dispatch(frame, this.#peer)) : null;
      return this.#fail(`API key ${apiKey} came instead of SaslAuthenticate`, refusal);
    }
    const request = isBare ? undefined : readRequest(saslAuthenticateRequest, saslAuthenticateResponse, frame);
    if (request === null) return this.#fail('the SaslAuthenticate request cannot be decoded');

    let step: SaslStep;
    let sessionLifetimeMs = 0;
    try {
      if (this.#announcedFailure !== null) throw this.#announcedFailure;
      step = await exchange(request?.body.authBytes ?? frame);
      if (step.repeatsNonce) this.#listener.repeatedNonces.admit(this.attempt, this.#peer.clientAddress);
      if (step.identity !== undefined && this.#terms?.refuseRenewals && (await this.#terms.claimRefusal?.())) {
        this.attempt.cause = 'renewal-refused';
        throw new SaslError(`a test refused the renewal of ${loggedName(step.identity.principal)} with refuseRenewals`);
      }
      if (step.identity !== undefined) sessionLifetimeMs = this.#logIn(step.identity, attempt);
    } catch (error) {
      this.attempt.error = 'SASL_AUTHENTICATION_FAILED';
      if (error instanceof SaslError) this.attempt.user = error.user;
      const clientMessage =
        error instanceof SaslError ? error.clientMessage : "Authentication failed. See the broker's log for the cause.";
      return this.#fail(
        `${errorMessage(error)} (${mechanismName})`,
        request?.respond({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), errorMessage: clientMessage }),
      );
    }

    if (isBare && step.omitsBareFrame) return null;
    const response = request?.respond({ authBytes: step.challenge, sessionLifetimeMs }) ?? frameBytes(step.challenge);
    if (step.failure === undefined) return response;
    this.#announcedFailure = step.failure;
    await this.#delayFailure();
    return response;
  }

  /** Returns the lifetime of the session, or 0 if it has none or is already over. Throws SaslError. */
  #logIn(identity: Identity, { mechanismName, reauthenticationMs }: Attempt): number {
    const { clock, counters } = this.#listener;
    if (this.#state.kind !== 'exchange') throw new SaslError('the session has ended');
    const previous = this.#login?.identity.principal;
    if (previous !== undefined && previous !== identity.principal) {
      throw new SaslError(
        `the principal cannot change from ${loggedName(previous)} to ${loggedName(identity.principal)}`,
      );
    }
    if (previous === undefined) counters.successfulAuthentications++;
    else counters.successfulReauthentications++;
    const terms = this.#isOwn ? null : this.#listener.terms;
    this.#terms = terms;
    terms?.loginEpochs.set(this.#peer, terms.epoch);
    if (terms !== null && previous !== undefined) terms.renewals++;
    const limitsMs = [
      ...[reauthenticationMs, terms?.sessionLifetimeMs ?? 0].filter((limitMs) => limitMs > 0),
      ...(identity.expiresAtMs === undefined ? [] : [identity.expiresAtMs - clock.nowMs()]),
    ];
    const lifetimeMs = Math.max(0, Math.floor(Math.min(...limitsMs, LIFETIME_MS_MAX)));
    const hasEnd = limitsMs.length > 0;
    const isShortened = terms?.hasChangedLifetimes === true;
    this.#login = { mechanismName, identity, isShortened, endMs: hasEnd ? clock.monotonicMs() + lifetimeMs : null };
    this.#state = { kind: 'authenticated', login: this.#login };
    this.#peer.principal = identity.principal;
    this.#peer.isTokenAuthenticated = identity.isToken === true;
    this.#peer.loginPhase = undefined;
    return hasEnd ? lifetimeMs : 0;
  }

  async #fail(cause: string, lastResponse: readonly Buffer[] | null = null): Promise<Reply> {
    const what = this.#login === null ? 'authentication' : 're-authentication';
    this.abandon();
    if (this.#announcedFailure === null) await this.#delayFailure();
    // kafkajs ignores a challenge that reports an error and sends its next request, which fails here. The error from
    // the challenge is the real cause, so it is logged first.
    const announced = this.#announcedFailure?.message;
    const causes = announced === undefined || cause.startsWith(announced) ? cause : `${announced}; then ${cause}`;
    return { close: `SASL ${what} failed: ${causes}`, lastResponse };
  }

  async #delayFailure(): Promise<void> {
    const { failureDelayMs, timer } = this.#listener;
    if (failureDelayMs === 0 || this.#isDisconnected) return;
    await new Promise<void>((resolve) => {
      const delay = timer.schedule(failureDelayMs, resolve);
      this.#endDelay = () => {
        delay.cancel();
        resolve();
      };
    });
  }
}

function responseOf(reply: Reply): readonly Buffer[] | null {
  if (reply === null || 'close' in reply) return null;
  return 'throttled' in reply ? reply.throttled : reply;
}
