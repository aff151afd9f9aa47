/**
 * SaslAuthenticate, key 36, versions 0-2.
 *
 * v1 session lifetime (KIP-368); v2 flexible. Errors: always ILLEGAL_SASL_STATE; see SaslHandshake.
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
