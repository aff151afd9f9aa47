/**
 * Limits the array elements and tagged fields of a request in total, at any depth. The decoder counts them, so a request
 * is refused before it has used much time or memory. `socket.request.max.bytes` alone would allow a hundred million.
 *
 * Most handlers do not yield, so their limit is low. It grows with the cluster, so that a client can always name every
 * partition that exists.
 */
import type { Reply } from '../../wire/connection-context.ts';
import { MAX_COLLECTION_ELEMENTS } from '../../wire/reader.ts';

export const REQUEST_ELEMENTS_MAX = 50_000;
/** A partition can take an element of its own, one for its topic, and one for each replica. */
export const ELEMENTS_PER_PARTITION = 8;
/** MirrorMaker lists every config of every topic in one request, and a topic may have only one partition. */
const CONFIG_ELEMENTS_PER_PARTITION = 48;
const CONFIG_APIS: ReadonlySet<string> = new Set(['AlterConfigs', 'IncrementalAlterConfigs']);

/** A request of this size cannot reach the limit, even with an id that makes its elements weigh more. */
export const SMALL_REQUEST_BYTES = 4096;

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
  const perPartition = CONFIG_APIS.has(apiName) ? CONFIG_ELEMENTS_PER_PARTITION : ELEMENTS_PER_PARTITION;
  return (isLongList ? MAX_COLLECTION_ELEMENTS : REQUEST_ELEMENTS_MAX) + perPartition * partitionCount;
}

const QUEUED_REQUEST_BYTES = 256 * 1024;

/**
 * Serves requests with long lists one at a time. They are time-sliced and take hundreds of bytes of heap for each
 * element, so a few of them at once would exhaust the heap.
 */
export class LongListQueue {
  #last: Promise<unknown> = Promise.resolve();

  static applies(apiName: string, requestBytes: number): boolean {
    return requestBytes >= QUEUED_REQUEST_BYTES && LONG_LIST_APIS.has(apiName);
  }

  /** `serve` must neither throw nor reject. */
  add(serve: () => Reply | Promise<Reply>): Promise<Reply> {
    const reply = this.#last.then(serve);
    // The queue must not keep the last response alive.
    this.#last = reply.then(() => {});
    return reply;
  }
}
