/**
 * SaslHandshake, key 17, versions 0-1.
 *
 * Errors: always ILLEGAL_SASL_STATE, as on Apache Kafka's PLAINTEXT listeners, because no listener supports SASL yet. A
 * client that is configured for SASL then fails with a clear error. Without a response it would retry until it timed
 * out.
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
