import type { GroupClient } from '../../coordinator/group/group-coordinator.ts';
import type { RequestContext } from '../handler.ts';

/**
 * Returns the client details that the group coordinator needs. As in Kafka, a missing client id is treated as an empty
 * string.
 */
export function groupClientOf({ clientId, connection, permissions }: RequestContext): GroupClient {
  const client = { clientId: clientId ?? '', clientHost: `/${connection.clientAddress}` };
  if (!permissions.isEnforced) return client;
  return { ...client, mayDescribe: (topic) => permissions.allowsSilently('DESCRIBE', 'TOPIC', topic) };
}
