/**
 * ShareAcknowledge, key 79, versions 1-2 (KIP-932).
 *
 * Version 2 adds the renewal of acquisition locks, and returns the lock duration (KIP-1222).
 * Errors: The request can fail with UNSUPPORTED_VERSION (if share groups are disabled), INVALID_REQUEST,
 * SHARE_SESSION_NOT_FOUND or INVALID_SHARE_SESSION_EPOCH. A partition can fail with INVALID_REQUEST,
 * INVALID_RECORD_STATE, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER or
 * COORDINATOR_NOT_AVAILABLE.
 *
 * The acknowledgements of one partition succeed or fail together. The response is sent once they are committed.
 */
import { CLOSE_EPOCH, OPEN_EPOCH } from '../share-delivery/share-sessions.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { shareAcknowledgeRequest, shareAcknowledgeResponse } from '../wire/schema/share-acknowledge.ts';
import type { Handler } from './handler.ts';
import { CurrentLeaders } from './shared/current-leader.ts';
import {
  acknowledgeAll,
  byTopic,
  leaderHint,
  memberOf,
  SHARE_ACCESS,
  type ShareServices,
} from './shared/share-requests.ts';

export function shareAcknowledgeHandler(
  services: ShareServices,
): Handler<typeof shareAcknowledgeRequest, typeof shareAcknowledgeResponse> {
  const { shares, metadata } = services;
  return {
    request: shareAcknowledgeRequest,
    response: shareAcknowledgeResponse,
    access: SHARE_ACCESS,

    async handle(request, context) {
      const { groupId, memberId } = memberOf(metadata, request);
      const epoch = request.shareSessionEpoch;
      if (epoch === OPEN_EPOCH) {
        throw new KafkaError('INVALID_SHARE_SESSION_EPOCH', 'Only a ShareFetch request can open a share session.');
      }
      const session = shares.sessions.resume(groupId, memberId, epoch);
      const results = await acknowledgeAll(services, session, request, context);
      if (epoch === CLOSE_EPOCH) shares.sessions.close(session);
      const leaders = new CurrentLeaders(metadata, context.connection);
      const responses = byTopic(results, (result) => {
        const { error = 'NONE', message = null } = result.failure ?? {};
        return {
          partitionIndex: result.partition,
          errorCode: errorCode(error),
          errorMessage: message,
          ...leaderHint(metadata, leaders, result, error),
        };
      });
      return { acquisitionLockTimeoutMs: shares.lockDurationMs(groupId), responses, nodeEndpoints: leaders.endpoints };
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}
