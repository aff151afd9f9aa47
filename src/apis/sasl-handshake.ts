/**
 * SaslHandshake, key 17, versions 0-1.
 *
 * The connection's SaslSession (security/sasl/sasl-session.ts) handles the requests of a login. A request reaches this
 * handler only on a listener without SASL, or from a client that is logged in and may not re-authenticate.
 * Errors: A request outside a login always fails with ILLEGAL_SASL_STATE, which makes the client fail immediately
 * instead of retrying until it times out.
 */
import { errorCode } from '../wire/errors.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../wire/schema/sasl-handshake.ts';
import type { Handler } from './handler.ts';

export const saslHandshakeHandler: Handler<typeof saslHandshakeRequest, typeof saslHandshakeResponse> = {
  request: saslHandshakeRequest,
  response: saslHandshakeResponse,
  access: 'anyone',
  handle: () => ({ errorCode: errorCode('ILLEGAL_SASL_STATE') }),
  failed: (_request, error) => ({ errorCode: errorCode(error) }),
};
