/** Says which versions Apache Kafka 4.0 removed (KIP-896). Every start uses this module, so it imports no translator. */
import { type Api, type ApiTable, apiOf } from '../../apis/pipeline/dispatch.ts';
import { handlerOf } from '../../apis/pipeline/handler-of.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../wire/schema/api-versions.ts';
import type { InputOf } from '../../wire/schema.ts';

export const OLD_CLIENTS_ENABLE = 'ottla.old.clients.enable';

/** Kafka 3.9 served each of these APIs from version 0. */
export const APIS_WITH_OLD_VERSIONS: readonly string[] = [
  'Produce',
  'Fetch',
  'ListOffsets',
  'OffsetCommit',
  'OffsetFetch',
  'CreateTopics',
  'DeleteTopics',
  'OffsetForLeaderEpoch',
  'WriteTxnMarkers',
  'DescribeAcls',
  'CreateAcls',
  'DeleteAcls',
  'DescribeConfigs',
  'AlterReplicaLogDirs',
  'DescribeLogDirs',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
  'DescribeDelegationToken',
];

export function isOldVersion({ name, versions }: Pick<Api, 'name' | 'versions'>, apiVersion: number): boolean {
  return apiVersion >= 0 && apiVersion < versions.min && APIS_WITH_OLD_VERSIONS.includes(name);
}

/** Returns a table whose ApiVersions response includes the old versions. */
export function advertisingOldVersions(table: ApiTable): ApiTable {
  const apiKey = apiVersionsRequest.apiKey!; // Every request has a key.
  const handler = handlerOf(table.get(apiKey)!, apiVersionsRequest, apiVersionsResponse); // Every table has this API.
  const hasOldVersions = (key = -1): boolean => APIS_WITH_OLD_VERSIONS.includes(table.get(key)?.name ?? '');
  const widened = (response: InputOf<typeof apiVersionsResponse> | null) => ({
    ...response,
    apiKeys: response?.apiKeys?.map((api) => (hasOldVersions(api.apiKey) ? { ...api, minVersion: 0 } : api)),
  });
  const handle: typeof handler.handle = (request, context) => {
    const response = handler.handle(request, context);
    return response instanceof Promise ? response.then(widened) : widened(response);
  };
  return new Map(table).set(apiKey, apiOf({ ...handler, handle }));
}
