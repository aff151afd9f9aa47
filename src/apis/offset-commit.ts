/**
 * OffsetCommit, key 8, versions 2-10.
 *
 * In versions 2-4, the client can choose the retention time. Version 6 adds leader epochs (KIP-320), version 7 adds
 * static members (KIP-345), and version 8 is flexible. Version 9 adds GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH
 * (KIP-848), and version 10 uses topic ids.
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID or OFFSET_METADATA_TOO_LARGE. All
 * partitions can fail together with ILLEGAL_GENERATION, GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID,
 * FENCED_INSTANCE_ID, REBALANCE_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or
 * NOT_COORDINATOR.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../wire/schema/offset-commit.ts';
import type { ClientHabits } from './evidence/client-habits.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { CommittedTopics, failedTopics } from './shared/committed-topics.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface OffsetCommitServices {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets'>;
  readonly metadata: MetadataView;
  readonly habits?: Pick<ClientHabits, 'committed'>;
}

const firstVersionWithTopicIds = 10;

export function offsetCommitHandler(
  services: OffsetCommitServices,
): Handler<typeof offsetCommitRequest, typeof offsetCommitResponse> {
  return {
    request: offsetCommitRequest,
    response: offsetCommitResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId), perItem('READ', 'TOPIC')],

    async handle(request, context) {
      const { apiVersion, permissions } = context;
      const useTopicIds = apiVersion >= firstVersionWithTopicIds;
      const topics = new CommittedTopics(request.topics, { image: services.metadata.image, permissions, useTopicIds });
      if (topics.accepted.length > 0) {
        const result = await services.groups.commitOffsets({
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationIdOrMemberEpoch,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          retentionTimeMs: request.retentionTimeMs,
          apiVersion,
          topics: topics.accepted,
        });
        topics.addResult(result);
        // A commit without a member may come from a tool that consumes nothing.
        if (request.memberId !== '') {
          for (const { name } of topics.accepted) services.habits?.committed(context, name, request.groupId);
        }
      }
      return { topics: topics.response() };
    },

    failed: (request, error) => ({ topics: failedTopics(request.topics, error) }),
  };
}
