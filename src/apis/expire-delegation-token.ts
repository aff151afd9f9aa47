/**
 * ExpireDelegationToken, key 40, versions 1-2 (KIP-48). A negative period removes the token. Any other period sets the
 * token's expiry time, which may be later than before but cannot exceed the token's maximum lifetime.
 *
 * Errors: The request can fail with DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTH_DISABLED,
 * UNSUPPORTED_VERSION, DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_OWNER_MISMATCH or DELEGATION_TOKEN_EXPIRED.
 */

import type { DelegationTokens } from '../security/tokens/delegation-tokens.ts';
import { errorCode } from '../wire/errors.ts';
import {
  type ExpireDelegationTokenRequest,
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
} from '../wire/schema/expire-delegation-token.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicVisibility } from './admin/topic-controller.ts';
import { changeExpiry, expiryRefusal, type TokenHandler, type TokenServices } from './shared/token-requests.ts';

export function expireDelegationTokenHandler(
  services: TokenServices,
): TokenHandler<typeof expireDelegationTokenRequest, typeof expireDelegationTokenResponse> {
  return {
    request: expireDelegationTokenRequest,
    response: expireDelegationTokenResponse,
    // No ACL applies. The controller accepts only the token's owner and renewers.
    access: 'anyone',
    refusal: expiryRefusal,
    handle: (request, context) =>
      expiryRefusal(request, context) ??
      changeExpiry(services, { hmac: request.hmac, periodMs: request.expiryTimePeriodMs, isRenewal: false }, context),
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}

/**
 * Delays a remote controller's response until this broker's metadata shows that the token was removed, or that it
 * expires no later than the time in the response.
 */
export function tokenExpiryVisible(
  visibility: TopicVisibility,
  tokens: DelegationTokens,
): (request: ExpireDelegationTokenRequest, response: InputOf<typeof expireDelegationTokenResponse>) => Promise<void> {
  return async ({ hmac }, { errorCode = 0, expiryTimestampMs = 0 }) => {
    if (errorCode !== 0 || !tokens.isEnabled) return;
    await visibility.untilVisible(({ delegationTokens }) =>
      [...delegationTokens.values()].every(
        (token) => token.expirationTimestamp <= expiryTimestampMs || !tokens.hasHmac(token, hmac),
      ),
    );
  };
}
