/**
 * Limits the array elements and tagged fields of a request in total, at any depth. The decoder counts them, so a request
 * is refused before it has used much time or memory. `socket.request.max.bytes` alone would allow a hundred million.
 *
 * Most handlers do not yield, so their limit is low. It grows with the cluster, so that a client can always name every
 * partition that exists.
 */
import { MAX_COLLECTION_ELEMENTS } from '../../wire/reader.ts';

export const REQUEST_ELEMENTS_MAX = 50_000;
/** A partition can take an element of its own, one for its topic, and one for each replica. */
export const ELEMENTS_PER_PARTITION = 8;

/** The APIs that may have a million elements, however small the cluster is. */
const LONG_LIST_APIS: ReadonlySet<string> = new Set([
  // These handlers are time-sliced.
  'ConsumerGroupDescribe',
  'DeleteGroups',
  'DescribeConfigs',
  'DescribeGroups',
  'DescribeTransactions',
  'FindCoordinator',
  'Metadata',
  'OffsetFetch',
  // This handler has its own limits.
  'StreamsGroupHeartbeat',
]);

/** Brokers batch the work of many clients in these requests, and would repeat a refused request for ever. */
const BROKER_BATCH_APIS: ReadonlySet<string> = new Set(['WriteShareGroupState', 'WriteTxnMarkers']);

export interface ElementLimitInputs {
  readonly apiName: string;
  /** Whether the client has the ClusterAction permission. */
  readonly isBroker: () => boolean;
  readonly partitionCount: number;
}

export function elementLimitOf({ apiName, isBroker, partitionCount }: ElementLimitInputs): number {
  const isLongList = LONG_LIST_APIS.has(apiName) || (BROKER_BATCH_APIS.has(apiName) && isBroker());
  return (isLongList ? MAX_COLLECTION_ELEMENTS : REQUEST_ELEMENTS_MAX) + ELEMENTS_PER_PARTITION * partitionCount;
}
