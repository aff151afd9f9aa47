/** What the steps of a Fetch share: the broker's services, and the request with its sender. */
import type { Clock } from '../../base/clock.ts';
import type { Offset } from '../../base/flavor.ts';
import type { SliceBudget } from '../../base/steps.ts';
import type { FetchResult } from '../../replication/fetch-records.ts';
import type { FetchSessionCache } from '../../replication/fetch-session-cache.ts';
import type { HostedPartitions } from '../../replication/hosted-partitions.ts';
import type { Partition } from '../../replication/partition.ts';
import { CLUSTER_RESOURCE_NAME } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { KafkaError } from '../../wire/errors.ts';
import type { FetchRequest } from '../../wire/schema/fetch.ts';
import type { BlockedReaderWatch } from '../events/blocked-reader-watch.ts';
import type { StaleFetchWatch } from '../events/stale-fetch-watch.ts';
import type { ClientHabits } from '../evidence/client-habits.ts';
import type { FetchNotes } from '../evidence/fetch-notes.ts';
import type { RequestContext } from '../handler.ts';
import type { ClientQuotas } from '../pipeline/client-quotas.ts';
import type { RequestMonitor } from '../pipeline/request-monitor.ts';
import type { FetchCap } from '../shared/fetch-cap.ts';
import type { MetadataView } from '../shared/metadata-view.ts';

export interface FetchServices {
  readonly partitions: Pick<HostedPartitions, 'fetch' | 'find'>;
  readonly sessions: FetchSessionCache;
  readonly metadata: MetadataView;
  readonly habits?: Pick<ClientHabits, 'fetched'>;
  readonly fetchNotes?: Pick<FetchNotes, 'begin'>;
  readonly clock: Clock;
  /** The event-loop time budget for handling requests. A fetch of thousands of partitions is time-sliced. */
  readonly timeBudget: SliceBudget;
  /** `fetch.max.bytes` */
  readonly fetchMaxBytes: () => number;
  /** It is absent unless `ottla.fetch.max.wait.ms` is set. */
  readonly fetchCap?: Pick<FetchCap, 'begin'> | undefined;
  /** The selector that `replica.selector.class` configures. If it is null, consumers always fetch from the leader. */
  readonly replicaSelector: ReplicaSelector | null;
  readonly quotas: Pick<ClientQuotas, 'chargeFetched' | 'refundFetched' | 'chargeTime' | 'fetchBytesMax'>;
  readonly monitor?: Pick<RequestMonitor, 'alsoAs'>;
  /** Called for each partition for which a consumer receives OFFSET_OUT_OF_RANGE, or skips the records of an emptied topic. */
  readonly onOffsetOutOfRange?: (result: FetchResult, context: RequestContext) => void;
  readonly blockedReaders?: Pick<BlockedReaderWatch, 'fetchedCommitted'>;
  readonly staleFetches?: Pick<StaleFetchWatch, 'failed'>;
}

/** Returns the preferred read replica for a consumer with this rack and listener, or null for the leader. */
export type ReplicaSelector = (
  partition: Partition,
  query: { readonly rack: string; readonly fetchOffset: Offset; readonly listenerName: string },
) => number | null;

export const firstVersionWithTopicIds = 13;
const firstVersionWithReplicaState = 15;
export const consumerReplicaId = -1;
const readUncommitted = 0;
export const readCommitted = 1;
export const noAbortedTransactions: readonly never[] = [];

/** A request, and who sent it. */
export interface Call {
  readonly request: FetchRequest;
  readonly context: RequestContext;
  readonly replicaId: number;
  readonly replicaEpoch: number;
  readonly reader: Reader;
}

export function identify(request: FetchRequest, context: RequestContext): Call {
  if (request.isolationLevel !== readUncommitted && request.isolationLevel !== readCommitted) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `Isolation level ${request.isolationLevel} is not supported. Use read_uncommitted or read_committed.`,
    );
  }

  const hasReplicaState = context.apiVersion >= firstVersionWithReplicaState;
  const replicaId = hasReplicaState ? request.replicaState.replicaId : request.replicaId;
  const replicaEpoch = hasReplicaState ? request.replicaState.replicaEpoch : -1;
  return { request, context, replicaId, replicaEpoch, reader: readerOf(replicaId, context.permissions) };
}

/**
 * A client that sends a replica id but lacks the ClusterAction permission is an `unauthorized-follower`. It can read
 * nothing, and has none of a follower's privileges.
 */
export type Reader = 'consumer' | 'follower' | 'unauthorized-follower';

function readerOf(replicaId: number, permissions: Permissions): Reader {
  if (replicaId < 0) return 'consumer';
  const isAllowed = !permissions.isEnforced || permissions.allows('CLUSTER_ACTION', 'CLUSTER', CLUSTER_RESOURCE_NAME);
  return isAllowed ? 'follower' : 'unauthorized-follower';
}
