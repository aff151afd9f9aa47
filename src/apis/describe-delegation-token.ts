/**
 * DescribeDelegationToken, key 41, versions 1-3 (KIP-48). The response is built from this node's metadata. A null list
 * of owners selects every token that the client may see, and an empty list selects none.
 *
 * Errors: The request can fail with DELEGATION_TOKEN_REQUEST_NOT_ALLOWED or DELEGATION_TOKEN_AUTH_DISABLED.
 */

import type { DelegationTokens } from '../security/tokens/delegation-tokens.ts';
import { mayManageTokens, maySeeToken, principalsOf } from '../security/tokens/token-access.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import {
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
} from '../wire/schema/describe-delegation-token.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';
import { joinPrincipal, ownerFields, splitPrincipal } from './shared/token-requests.ts';

export function describeDelegationTokenHandler({
  tokens,
  metadata,
}: {
  readonly tokens: DelegationTokens;
  readonly metadata: Pick<MetadataView, 'image'>;
}): Handler<typeof describeDelegationTokenRequest, typeof describeDelegationTokenResponse> {
  return {
    request: describeDelegationTokenRequest,
    response: describeDelegationTokenResponse,
    access: [perItem('DESCRIBE', 'DELEGATION_TOKEN'), perItem('DESCRIBE_TOKENS', 'USER')],
    handle({ owners }, context) {
      const { connection, permissions } = context;
      if (!mayManageTokens(connection)) throw new KafkaError('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');
      if (!tokens.isEnabled) throw new KafkaError('DELEGATION_TOKEN_AUTH_DISABLED');
      const wanted = owners === null ? null : new Set(owners.map(joinPrincipal));
      return {
        tokens: [...metadata.image.delegationTokens.values()]
          // As in Kafka, the filter also matches a token's requester and renewers.
          .filter((token) => wanted === null || principalsOf(token).some((principal) => wanted.has(principal)))
          .filter((token) => maySeeToken(token, connection.principal, permissions))
          .map((token) => ({
            ...ownerFields(token, context),
            issueTimestamp: token.issueTimestamp,
            expiryTimestamp: token.expirationTimestamp,
            maxTimestamp: token.maxTimestamp,
            tokenId: token.tokenId,
            hmac: tokens.hmacOf(token),
            renewers: token.renewers.map(splitPrincipal),
          })),
      };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
