/** The client side of a SASL mechanism, independent of the connection that carries its messages. */

/** Sends one message to the server and resolves with its challenge. Rejects if the server fails the exchange. */
export type SendSaslMessage = (message: Buffer) => Promise<Buffer>;

/**
 * Logs in as one identity. All connections with that identity share this object, so they also share its cached keys and
 * tokens.
 */
export interface SaslLogin {
  readonly mechanism: string;
  /** The source of OAUTHBEARER's tokens, which also serve for HTTP. Rejects with SaslError. */
  readonly tokens?: () => Promise<string>;
  /** Runs one exchange. Rejects with SaslError if the server's messages are invalid or no credential is available. */
  authenticate(send: SendSaslMessage): Promise<void>;
}

export interface PasswordCredential {
  readonly userName: string;
  readonly password: string;
}
