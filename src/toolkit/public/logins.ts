/** The controls with which a test makes clients renew their SASL logins. */

/** A change to the SASL logins of the cluster. A field that is left out keeps its value. */
export interface LoginChange {
  /** The longest session that a new login gets. With 0, only the configuration and the credential limit it. */
  sessionLifetimeMs?: number;
  /** The lifetime of new tokens from the test token endpoint, and the longest that an IAM signature lasts. */
  tokenLifetimeMs?: number;
  /** The number of re-authentications that the cluster refuses from now on. */
  refuseRenewals?: number;
  /** The state of the test token endpoint. Its tokens stay valid while it is stopped. */
  tokenEndpoint?: 'running' | 'stopped';
}

/** The terms of SASL logins, and the counts since the last reset. */
export interface LoginStatus {
  /** Whether any listener uses SASL. */
  enabled: boolean;
  /** The limit that a test has set for new sessions, or 0. */
  sessionLifetimeMs: number;
  /** The lifetime of new tokens from the test token endpoint, and the longest that an IAM signature lasts. */
  tokenLifetimeMs: number;
  /** The number of re-authentications that are still to be refused. */
  refuseRenewals: number;
  /** The state of the test token endpoint, which is `off` without the `oidc` option. */
  tokenEndpoint: 'running' | 'stopped' | 'off';
  /** The number of successful re-authentications. A login on a new connection is not one. */
  renewals: number;
  /** The number of re-authentications that failed, for any cause. */
  refusedRenewals: number;
  /** The number of connections that were closed because the client used a session that it had not renewed. */
  expiredSessions: number;
  /** The number of open connections that logged in before a lifetime last changed, and still have that session. */
  earlierSessions: number;
}
