/** The interface between a connection's SASL session and the server side of a mechanism. */
import type { SaslError } from './sasl-error.ts';

export interface Identity {
  /** A principal such as `User:alice`. */
  readonly principal: string;
  readonly isToken?: boolean;
  /** The wall-clock time at which the credential expires, which also ends the session. */
  readonly expiresAtMs?: number;
  /**
   * Returns whether the credential has since been changed or deleted in the metadata log. It is set only for a
   * credential from `format --add-scram`, and is called before every request.
   */
  readonly isRevoked?: () => boolean;
}

export interface SaslStep {
  readonly challenge: Buffer;
  /** Set when the client has proved who it is. */
  readonly identity?: Identity;
  /** Set if the challenge reports an error. The login fails when the client has acknowledged it. */
  readonly failure?: SaslError;
}

/** One login attempt. It receives the client's messages in order, and throws or rejects with SaslError. */
export type SaslExchange = (message: Buffer) => SaslStep | Promise<SaslStep>;

export interface ServerMechanism {
  begin(): SaslExchange;
  /** The longest session before the client must re-authenticate, or 0 for no limit. */
  readonly reauthenticationMs: number;
}

export const NO_CHALLENGE = Buffer.alloc(0);
