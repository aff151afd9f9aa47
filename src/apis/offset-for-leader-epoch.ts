/**
 * OffsetForLeaderEpoch, key 23, versions 2-4 (KIP-101, KIP-320).
 *
 * Version 2 adds the current leader epoch, version 3 adds the replica id, and version 4 is flexible.
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH,
 * UNKNOWN_LEADER_EPOCH or KAFKA_STORAGE_ERROR.
 */

import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type OffsetForLeaderEpochRequest,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochResponse,
} from '../wire/schema/offset-for-leader-epoch.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { holdsOnCluster, splitByAccess } from './shared/item-access.ts';

export interface OffsetForLeaderEpochServices {
  readonly partitions: Pick<HostedPartitions, 'endOfLeaderEpoch'>;
}

export function offsetForLeaderEpochHandler(
  services: OffsetForLeaderEpochServices,
): Handler<typeof offsetForLeaderEpochRequest, typeof offsetForLeaderEpochResponse> {
  return {
    request: offsetForLeaderEpochRequest,
    response: offsetForLeaderEpochResponse,
    access: [perItem('CLUSTER_ACTION', 'CLUSTER'), perItem('DESCRIBE', 'TOPIC')],

    handle(request, { permissions }) {
      // A follower needs the ClusterAction permission on the cluster. A consumer needs Describe on each topic.
      const { allowed, denied } = holdsOnCluster(permissions, 'CLUSTER_ACTION')
        ? { allowed: request.topics, denied: [] }
        : splitByAccess(permissions, 'DESCRIBE', 'TOPIC', request.topics, ({ topic }) => topic);
      const found = allowed.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
          const end = services.partitions.endOfLeaderEpoch({ topic, partition, currentLeaderEpoch, leaderEpoch });
          return {
            errorCode: errorCode(end.error),
            partition,
            leaderEpoch: end.leaderEpoch,
            endOffset: end.endOffset,
          };
        }),
      }));
      return { topics: [...found, ...failedTopics(denied, 'TOPIC_AUTHORIZATION_FAILED')] };
    },

    failed: (request, error) => ({ topics: failedTopics(request.topics, error) }),
  };
}

function failedTopics(topics: OffsetForLeaderEpochRequest['topics'], error: ErrorName) {
  return topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({ errorCode: errorCode(error), partition })),
  }));
}
