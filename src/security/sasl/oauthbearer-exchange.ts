/**
 * The server's exchange in OAUTHBEARER (RFC 7628). An invalid token gets a JSON error as the challenge, and the login
 * fails when the client has acknowledged that.
 */
import { NO_CHALLENGE, type SaslExchange } from './mechanism.ts';
import { parseBearerMessage, TokenError, type TokenValidator } from './oauthbearer-server.ts';
import { foreignAuthorizationId } from './sasl-error.ts';

export function oauthBearerExchange(validate: TokenValidator): SaslExchange {
  return async (message) => {
    const { authorizationId, token } = parseBearerMessage(message);
    try {
      const { subject, expiresAtMs } = await validate(token);
      if (authorizationId !== '' && authorizationId !== subject) throw foreignAuthorizationId(subject);
      return { challenge: NO_CHALLENGE, identity: { principal: `User:${subject}`, expiresAtMs } };
    } catch (error) {
      if (!(error instanceof TokenError)) throw error;
      return { challenge: Buffer.from(error.clientMessage), failure: error };
    }
  };
}
