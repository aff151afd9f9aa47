/**
 * CreateDelegationToken, key 38, versions 1-3 (KIP-48).
 *
 * In version 3, a client may create a token for another owner (KIP-373).
 * Errors: A client that is anonymous or that logged in with a token gets DELEGATION_TOKEN_REQUEST_NOT_ALLOWED. A client
 * that names another owner gets DELEGATION_TOKEN_AUTHORIZATION_FAILED unless it has the CreateTokens permission on that
 * user. The other errors are INVALID_PRINCIPAL_TYPE, INVALID_REQUEST (if the names are too long to store),
 * DELEGATION_TOKEN_AUTH_DISABLED and UNSUPPORTED_VERSION (if metadata.version is too old).
 */

import { mayManageTokens } from '../security/tokens/token-access.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type CreateDelegationTokenRequest,
  createDelegationTokenRequest,
  createDelegationTokenResponse,
} from '../wire/schema/create-delegation-token.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicVisibility } from './admin/topic-controller.ts';
import type { RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { joinPrincipal, ownerFields, type TokenHandler, type TokenServices } from './shared/token-requests.ts';

type Response = InputOf<typeof createDelegationTokenResponse>;

/** The maximum length of a principal. Apache Kafka cannot read a metadata record that contains a longer string. */
const PRINCIPAL_BYTES_MAX = 32_767;
const ALL_PRINCIPALS_BYTES_MAX = 1024 * 1024;
const NO_TIMESTAMPS = { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 };

export function createDelegationTokenHandler({
  tokens,
  controller,
}: TokenServices): TokenHandler<typeof createDelegationTokenRequest, typeof createDelegationTokenResponse> {
  return {
    request: createDelegationTokenRequest,
    response: createDelegationTokenResponse,
    access: [perItem('CREATE_TOKENS', 'USER')],
    refusal,
    async handle(request, context) {
      const refused = refusal(request, context);
      if (refused !== null) return refused;
      const principals = principalsOf(request, context);
      const result = tokens.isEnabled
        ? await controller.createToken({
            ...principals,
            maxLifetimeMs: tokens.maxLifetimeMs(request.maxLifetimeMs),
            renewPeriodMs: tokens.renewPeriodMs(),
          })
        : 'DELEGATION_TOKEN_AUTH_DISABLED';
      if (typeof result === 'string') return { errorCode: errorCode(result), ...ownerFields(principals, context) };
      return {
        ...ownerFields(principals, context),
        issueTimestampMs: result.issueTimestamp,
        expiryTimestampMs: result.expirationTimestamp,
        maxTimestampMs: result.maxTimestamp,
        tokenId: result.tokenId,
        hmac: tokens.hmacOf(result),
      };
    },
    failed: (_request, error, _message, context) => ({
      errorCode: errorCode(error),
      ...ownerFields({ owner: 'User:ANONYMOUS', requester: 'User:ANONYMOUS' }, context),
      ...NO_TIMESTAMPS,
    }),
  };
}

/** Delays a remote controller's response until this broker knows the token, so that the client can use it at once. */
export function createdTokenVisible(
  visibility: TopicVisibility,
): (request: unknown, response: Response) => Promise<void> {
  return async (_request, { tokenId = '' }) => {
    if (tokenId !== '') await visibility.untilVisible((image) => image.delegationTokens.has(tokenId));
  };
}

function principalsOf(request: CreateDelegationTokenRequest, { connection: { principal } }: RequestContext) {
  const ownerName = request.ownerPrincipalName ?? '';
  return {
    owner: ownerName === '' ? principal : `${request.ownerPrincipalType ?? ''}:${ownerName}`,
    requester: principal,
    renewers: request.renewers.map(joinPrincipal),
  };
}

function refusal(request: CreateDelegationTokenRequest, context: RequestContext): Response | null {
  const { owner, requester, renewers } = principalsOf(request, context);
  const refused = (error: ErrorName): Response => ({
    errorCode: errorCode(error),
    ...ownerFields({ owner, requester }, context),
    ...NO_TIMESTAMPS,
  });
  if (!mayManageTokens(context.connection)) return refused('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');
  if (owner !== requester && !context.permissions.allows('CREATE_TOKENS', 'USER', owner)) {
    return refused('DELEGATION_TOKEN_AUTHORIZATION_FAILED');
  }
  if (owner.startsWith(':') || request.renewers.some(({ principalType }) => principalType !== 'User')) {
    return refused('INVALID_PRINCIPAL_TYPE');
  }
  return fitsInRecord([owner, requester, ...renewers]) ? null : refused('INVALID_REQUEST');
}

function fitsInRecord(principals: readonly string[]): boolean {
  let totalBytes = 0;
  return principals.every((principal) => {
    const bytes = Buffer.byteLength(principal);
    totalBytes += bytes;
    return bytes <= PRINCIPAL_BYTES_MAX && totalBytes <= ALL_PRINCIPALS_BYTES_MAX;
  });
}
