/**
 * RenewDelegationToken, key 39, versions 1-2 (KIP-48). If the requested renewal period is too long, it is shortened and
 * the request succeeds.
 *
 * Errors: The request can fail with DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTH_DISABLED,
 * UNSUPPORTED_VERSION, DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_EXPIRED or DELEGATION_TOKEN_OWNER_MISMATCH.
 */

import { errorCode } from '../wire/errors.ts';
import { renewDelegationTokenRequest, renewDelegationTokenResponse } from '../wire/schema/renew-delegation-token.ts';
import { changeExpiry, expiryRefusal, type TokenHandler, type TokenServices } from './shared/token-requests.ts';

export function renewDelegationTokenHandler(
  services: TokenServices,
): TokenHandler<typeof renewDelegationTokenRequest, typeof renewDelegationTokenResponse> {
  return {
    request: renewDelegationTokenRequest,
    response: renewDelegationTokenResponse,
    // No ACL applies. The controller accepts only the token's owner and renewers.
    access: 'anyone',
    refusal: expiryRefusal,
    handle(request, context) {
      const periodMs = services.tokens.renewPeriodMs(request.renewPeriodMs);
      return (
        expiryRefusal(request, context) ??
        changeExpiry(services, { hmac: request.hmac, periodMs, isRenewal: true }, context)
      );
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
