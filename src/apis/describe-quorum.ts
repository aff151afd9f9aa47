/**
 * DescribeQuorum, key 55, versions 0-2: only the quorum leader handles it, and a broker forwards it.
 *
 * Version 1 adds the timestamps of each replica's last fetch (KIP-836). Version 2 adds directory ids, endpoints and
 * error messages (KIP-853).
 * Errors: The request can fail with INVALID_REQUEST, NOT_LEADER_OR_FOLLOWER or UNKNOWN_TOPIC_OR_PARTITION.
 */

import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import type { ReplicaView } from '../raft/quorum-view.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type DescribeQuorumRequest,
  describeQuorumRequest,
  describeQuorumResponse,
} from '../wire/schema/describe-quorum.ts';
import type { InputOf } from '../wire/schema.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import type { QuorumServices } from './shared/quorum-replica.ts';

export function describeQuorumHandler(
  services: QuorumServices,
): Handler<typeof describeQuorumRequest, typeof describeQuorumResponse> {
  const { quorum } = services;
  return {
    request: describeQuorumRequest,
    response: describeQuorumResponse,
    access: [onCluster('DESCRIBE')],
    handle(request, { apiVersion }) {
      const [topic] = request.topics;
      const isQuorum =
        request.topics.length === 1 &&
        topic?.topicName === CLUSTER_METADATA_TOPIC &&
        topic.partitions.length === 1 &&
        topic.partitions[0]?.partitionIndex === 0;
      if (!isQuorum) {
        return partitionErrors(
          request,
          'UNKNOWN_TOPIC_OR_PARTITION',
          'DescribeQuorum supports only the partition of the metadata log.',
        );
      }

      const view = quorum.describe();
      if (view === null) return partitionErrors(request, 'NOT_LEADER_OR_FOLLOWER');

      const stateOf = (replica: ReplicaView) => ({
        replicaId: replica.replica.replicaId,
        ...(apiVersion >= 2 ? { replicaDirectoryId: replica.replica.directoryId } : {}),
        logEndOffset: replica.logEndOffset,
        lastFetchTimestamp: replica.lastFetchTimestampMs,
        lastCaughtUpTimestamp: replica.lastCaughtUpTimestampMs,
      });
      return {
        errorMessage: '',
        topics: [
          {
            topicName: CLUSTER_METADATA_TOPIC,
            partitions: [
              {
                partitionIndex: 0,
                errorMessage: '',
                leaderId: view.leaderId ?? -1,
                leaderEpoch: view.leaderEpoch,
                highWatermark: view.highWatermark,
                currentVoters: view.voters.map(stateOf),
                observers: view.observers.map(stateOf),
              },
            ],
          },
        ],
        ...(apiVersion >= 2
          ? { nodes: quorum.voters.voters.map(({ voterId, endpoints }) => ({ nodeId: voterId, listeners: endpoints })) }
          : {}),
      };
    },
    failed: (_request, error, errorMessage) => ({ errorCode: errorCode(error), errorMessage }),
  };
}

function partitionErrors(
  { topics }: DescribeQuorumRequest,
  error: ErrorName,
  message = '',
): InputOf<typeof describeQuorumResponse> {
  return {
    errorMessage: '',
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: errorCode(error),
        errorMessage: message,
      })),
    })),
  };
}
