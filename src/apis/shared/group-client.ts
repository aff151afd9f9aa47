import type { GroupClient } from '../../coordinator/group/group-coordinator.ts';
import type { RequestContext } from '../handler.ts';

/** Describes the client of a request to the group coordinator. A missing client id counts as an empty one, as in Kafka. */
export function groupClientOf({ clientId, connection, permissions }: RequestContext): GroupClient {
  const client = { clientId: clientId ?? '', clientHost: `/${connection.clientAddress}` };
  if (!permissions.isEnforced) return client;
  return { ...client, mayDescribe: (topic) => permissions.allowsSilently('DESCRIBE', 'TOPIC', topic) };
}
