/** The interface between a connection's SASL session and the server side of a mechanism. */
import type { TokenIssuer } from '../oidc/token-issuer.ts';
import type { TokenKinds } from './login-pins.ts';
import type { TokenValidator } from './oauthbearer-server.ts';
import type { SaslError } from './sasl-error.ts';

export interface Identity {
  /** A principal such as `User:alice`. */
  readonly principal: string;
  readonly isToken?: boolean;
  /** The wall-clock time at which the credential expires, which also ends the session. */
  readonly expiresAtMs?: number;
  /**
   * Returns whether the credential has since been changed or deleted in the metadata log. A SASL exchange sets
   * it only for a credential from `format --add-scram`. It is called before every request.
   */
  readonly isRevoked?: () => boolean;
}

export interface SaslStep {
  readonly challenge: Buffer;
  /** Set when the client has proved who it is. */
  readonly identity?: Identity;
  /** Set if the client's last SCRAM message repeated its nonce. The listener decides whether to accept the login. */
  readonly repeatsNonce?: boolean;
  /** GSSAPI has no last challenge, so a client that sends bare messages expects no frame for it. */
  readonly omitsBareFrame?: true;
  /** Set if the challenge reports an error. The login fails when the client has acknowledged it. */
  readonly failure?: SaslError;
}

/** One login attempt. It receives the client's messages in order, and throws or rejects with SaslError. */
export type SaslExchange = (message: Buffer) => SaslStep | Promise<SaslStep>;

/** Checks a password that arrived outside a SASL exchange. Throws or rejects with SaslError. */
export type PasswordCheck = (login: {
  readonly userName: string;
  readonly password: string;
}) => Identity | Promise<Identity>;

export interface ServerMechanism extends TokenKinds {
  begin(): SaslExchange;
  /** It is omitted if the mechanism's users have no passwords. */
  readonly checkPassword?: PasswordCheck;
  /** Checks a bearer token that arrived outside a SASL exchange. Only OAUTHBEARER has it. */
  readonly checkToken?: TokenValidator;
  /** Set if the listener has a token endpoint of its own. */
  readonly issuer?: TokenIssuer | undefined;
  /** The users whose passwords are in the login module. */
  readonly configuredUsers?: Pick<ReadonlySet<string>, 'has'>;
  /** The longest session before the client must re-authenticate, or 0 for no limit. */
  readonly reauthenticationMs: number;
}

export const NO_CHALLENGE = Buffer.alloc(0);
