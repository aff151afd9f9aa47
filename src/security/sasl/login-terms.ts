import type { ConnectionContext } from '../../wire/connection-context.ts';

export const TOKEN_LIFETIME_DEFAULT_MS = 3_600_000;
/**
 * Ottla's nodes and clients log in before they send their software name, and users can choose their client IDs. They
 * therefore mark their SaslHandshake request with this correlation ID. It exempts them from the LoginTerms, and lets
 * them try the nodes' password where PLAIN is not enabled.
 */
export const OWN_HANDSHAKE_ID = 0x6f74_746c;

/**
 * What a test has changed about the logins of one broker, and how the clients reacted. All listeners share one object,
 * which outlives the broker's restarts in a local cluster. Ottla's own connections are neither affected nor counted.
 */
export class LoginTerms {
  /** The longest session that a client gets, or 0 to leave that to the configuration. */
  sessionLifetimeMs = 0;
  /** The lifetime of the tokens that the test token endpoint issues. Unless it is the default, it also limits IAM signatures. */
  tokenLifetimeMs = TOKEN_LIFETIME_DEFAULT_MS;
  tokenEndpoint: 'running' | 'stopped' = 'running';
  hasTokenEndpoint = false;
  acceptsIam = false;
  /** This broker's copy of the number of re-authentications that the cluster has yet to refuse. */
  refuseRenewals = 0;
  /** Uses up one of those refusals, and resolves to false if another connection took the last one. */
  claimRefusal: (() => Promise<boolean>) | null = null;
  renewals = 0;
  refusedRenewals = 0;
  expiredSessions = 0;
  /** It increases when a lifetime changes. */
  epoch = 0;
  /** The epoch of each connection's latest login. */
  readonly loginEpochs = new WeakMap<ConnectionContext, number>();

  get hasChangedLifetimes(): boolean {
    return this.sessionLifetimeMs > 0 || this.tokenLifetimeMs !== TOKEN_LIFETIME_DEFAULT_MS;
  }
}
