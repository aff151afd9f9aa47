/**
 * DescribeShareGroupOffsets, key 90, versions 0-1 (KIP-932).
 *
 * Version 1 adds the lag (KIP-1226). A null topic list selects all partitions for which the group has state.
 * Errors: A group can fail with UNSUPPORTED_VERSION (if `share.version` is 0). With a null topic list, it can also fail
 * with COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A partition fails with the error of
 * ListOffsets if its leader does not return the end offset.
 */

import type { SliceBudget } from '../base/steps.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import {
  type DescribeShareGroupOffsetsRequest,
  describeShareGroupOffsetsRequest,
  describeShareGroupOffsetsResponse,
} from '../wire/schema/describe-share-group-offsets.ts';
import type { Handler, RequestContext } from './handler.ts';
import { denialOf, perItem } from './pipeline/access.ts';
import { splitByAccess, visibleItems } from './shared/item-access.ts';
import { requireShareGroups } from './shared/share-groups-enabled.ts';

export interface DescribeShareGroupOffsetsServices {
  readonly shareGroups: Pick<ShareGroupService, 'isEnabled' | 'offsets'>;
  readonly timeBudget: SliceBudget;
}

type RequestGroup = DescribeShareGroupOffsetsRequest['groups'][number];
type ResponseGroup = NonNullable<InputOf<typeof describeShareGroupOffsetsResponse>['groups']>[number];
type ResponseTopic = NonNullable<ResponseGroup['topics']>[number];
type RequestTopic = { readonly topicName: string; readonly partitions: readonly number[] };

export function describeShareGroupOffsetsHandler(
  services: DescribeShareGroupOffsetsServices,
): Handler<typeof describeShareGroupOffsetsRequest, typeof describeShareGroupOffsetsResponse> {
  return {
    request: describeShareGroupOffsetsRequest,
    response: describeShareGroupOffsetsResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      const { shareGroups, timeBudget } = services;
      requireShareGroups(shareGroups);
      const groups: ResponseGroup[] = [];
      for (const group of request.groups) {
        if (groups.length > 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
        groups.push(await describe(shareGroups.offsets, group, context));
      }
      return { groups };
    },

    failed(request, error, message) {
      return {
        groups: request.groups.map(({ groupId }) => ({ groupId, errorCode: errorCode(error), errorMessage: message })),
      };
    },
  };
}

async function describe(
  offsets: ShareGroupService['offsets'],
  { groupId, topics }: RequestGroup,
  { usage, permissions }: RequestContext,
): Promise<ResponseGroup> {
  if (!permissions.allows('DESCRIBE', 'GROUP', groupId)) {
    return { groupId, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED') };
  }
  const nameOf = ({ topicName }: RequestTopic) => topicName;
  const { allowed, denied } = splitByAccess(permissions, 'DESCRIBE', 'TOPIC', topics ?? [], nameOf);
  const all = topics === null ? offsets.partitionsOf(groupId) : null;
  if (all?.kind === 'failed') return { groupId, errorCode: errorCode(all.error), errorMessage: all.message };
  const wanted: readonly RequestTopic[] =
    all === null ? allowed : visibleItems(permissions, 'TOPIC', all.value, nameOf);
  for (const { partitions } of [...wanted, ...denied]) usage.addResponseEntries(partitions.length);
  const described = (await offsets.describe(groupId, wanted)).map(
    ({ topicName, topicId, partitions }): ResponseTopic => ({
      topicName,
      topicId,
      partitions: partitions.map(({ partition: partitionIndex, result }) =>
        result.kind === 'done'
          ? { partitionIndex, ...result.value }
          : { partitionIndex, errorCode: errorCode(result.error), errorMessage: result.message },
      ),
    }),
  );
  // Kafka lists the topics that exist, then the unknown ones, and then the denied ones.
  described.sort((a, b) => Number(a.topicId === ZERO_UUID) - Number(b.topicId === ZERO_UUID));
  return { groupId, topics: described.concat(denied.map(deniedTopic)) };
}

function deniedTopic({ topicName, partitions }: RequestTopic): ResponseTopic {
  const { error, message } = denialOf('DESCRIBE', 'TOPIC');
  const denial = { startOffset: -1, errorCode: errorCode(error), errorMessage: message };
  return { topicName, partitions: partitions.map((partitionIndex) => ({ partitionIndex, ...denial })) };
}
