/** Who may use the delegation token APIs, and which tokens a client may see. */
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { DelegationTokenRecord } from '../../wire/schema/delegation-token-record.ts';
import type { Permissions } from '../authorization/permissions.ts';

/**
 * Only a client that authenticated without a token may manage tokens. A token's holder could otherwise extend its own
 * access forever. The security protocol of a forwarded request is not checked, because `securityProtocol` then
 * describes the forwarding broker's connection. That broker has already checked the client's protocol.
 */
export function mayManageTokens(connection: ConnectionContext): boolean {
  const { isTokenAuthenticated, isForwarded, securityProtocol, principal } = connection;
  if (isTokenAuthenticated === true) return false;
  if (isForwarded === true) return true;
  return securityProtocol === 'SSL' ? principal !== 'User:ANONYMOUS' : securityProtocol !== 'PLAINTEXT';
}

/** Returns the token's owner, its requester and its renewers. */
export function principalsOf({ owner, requester, renewers }: DelegationTokenRecord): readonly string[] {
  return [owner, requester, ...renewers];
}

/** DescribeDelegationToken returns the HMAC, so a client that may see a token can also log in with it. */
export function maySeeToken(token: DelegationTokenRecord, principal: string, permissions: Permissions): boolean {
  return (
    principalsOf(token).includes(principal) ||
    permissions.allowsSilently('DESCRIBE', 'DELEGATION_TOKEN', token.tokenId) ||
    permissions.allowsSilently('DESCRIBE_TOKENS', 'USER', token.owner)
  );
}
