/** The services and checks that the handlers of the delegation token APIs share. */
import type { Controller } from '../../controller/controller.ts';
import type { TokenExpiryChange } from '../../controller/token-control.ts';
import type { DelegationTokens } from '../../security/tokens/delegation-tokens.ts';
import { mayManageTokens } from '../../security/tokens/token-access.ts';
import { errorCode } from '../../wire/errors.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { type Forwarding, forwarded } from '../pipeline/forwarding.ts';

export interface TokenServices {
  readonly tokens: DelegationTokens;
  readonly controller: Pick<Controller, 'createToken' | 'changeTokenExpiry'>;
}

export interface TokenHandler<Req extends MessageSchema, Res extends MessageSchema> extends Handler<Req, Res> {
  /**
   * Returns the error response if the client may not make this request, and null otherwise. `handle` must make the same
   * check.
   */
  refusal(request: ValueOf<Req>, context: RequestContext): InputOf<Res> | null;
}

/**
 * Like `forwarded`, but the broker calls `refusal` before it forwards the request. The controller cannot make that
 * check, because an Envelope does not carry the client's security protocol.
 */
export function forwardedTokenRequest<Req extends MessageSchema, Res extends MessageSchema>(
  handler: TokenHandler<Req, Res>,
  forwarding: Forwarding,
  beforeResponse?: (request: ValueOf<Req>, response: InputOf<Res>) => Promise<void>,
): Handler<Req, Res> {
  const routed = forwarded(handler, forwarding, beforeResponse);
  return {
    ...routed,
    handle: (request, context) => handler.refusal(request, context) ?? routed.handle(request, context),
  };
}

export interface WirePrincipal {
  readonly principalType: string;
  readonly principalName: string;
}

export function joinPrincipal({ principalType, principalName }: WirePrincipal): string {
  return `${principalType}:${principalName}`;
}

export function splitPrincipal(principal: string): WirePrincipal {
  const colon = principal.indexOf(':');
  return { principalType: principal.slice(0, colon), principalName: principal.slice(colon + 1) };
}

/** Returns the response fields that identify a token's owner. From version 3, they also identify its requester. */
export function ownerFields(
  { owner, requester }: { readonly owner: string; readonly requester: string },
  { apiVersion }: RequestContext,
) {
  const { principalType, principalName } = splitPrincipal(apiVersion >= 3 ? requester : ':');
  return {
    ...splitPrincipal(owner),
    tokenRequesterPrincipalType: principalType,
    tokenRequesterPrincipalName: principalName,
  };
}

/** The response of RenewDelegationToken and ExpireDelegationToken. */
interface ExpiryResponse {
  readonly errorCode?: number;
  readonly expiryTimestampMs?: number;
}

export function expiryRefusal(_request: unknown, { connection }: RequestContext): ExpiryResponse | null {
  if (mayManageTokens(connection)) return null;
  return { errorCode: errorCode('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'), expiryTimestampMs: -1 };
}

export async function changeExpiry(
  { tokens, controller }: TokenServices,
  { hmac, ...change }: { readonly hmac: Buffer } & Pick<TokenExpiryChange, 'periodMs' | 'isRenewal'>,
  { connection: { principal } }: RequestContext,
): Promise<ExpiryResponse> {
  if (!tokens.isEnabled) return { errorCode: errorCode('DELEGATION_TOKEN_AUTH_DISABLED') };
  const isToken: TokenExpiryChange['isToken'] = (token) => tokens.hasHmac(token, hmac);
  const result = await controller.changeTokenExpiry({ ...change, principal, isToken });
  if (typeof result === 'string') return { errorCode: errorCode(result) };
  return { expiryTimestampMs: result.expirationTimestamp };
}
