/** What a test has changed about the logins of one broker. All of its listeners share one object. */
export class LoginTerms {
  /** The longest session that a client gets, or 0 to leave that to the configuration. */
  sessionLifetimeMs = 0;
  /** The lifetime of the tokens that the test token endpoint issues. */
  tokenLifetimeMs = 3_600_000;
  tokenEndpoint: 'running' | 'stopped' = 'running';
}
