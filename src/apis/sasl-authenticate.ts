/**
 * SaslAuthenticate, key 36, versions 0-2.
 *
 * Version 1 adds the session lifetime (KIP-368), and version 2 is flexible. As with SaslHandshake, the requests of a
 * login are handled by the connection's SaslSession and do not reach this handler.
 * Errors: A request outside a login always fails with ILLEGAL_SASL_STATE.
 */
import { errorCode } from '../wire/errors.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../wire/schema/sasl-authenticate.ts';
import type { Handler } from './handler.ts';

export const saslAuthenticateHandler: Handler<typeof saslAuthenticateRequest, typeof saslAuthenticateResponse> = {
  request: saslAuthenticateRequest,
  response: saslAuthenticateResponse,
  access: 'anyone',
  handle: (_request, { connection: { securityProtocol } }) => ({
    errorCode: errorCode('ILLEGAL_SASL_STATE'),
    errorMessage: securityProtocol.startsWith('SASL_')
      ? 'This connection is already authenticated.'
      : `This listener does not use SASL. Set the client's security.protocol to ${securityProtocol}.`,
  }),
  failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
};
