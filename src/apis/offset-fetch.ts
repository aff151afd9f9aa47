/**
 * OffsetFetch, key 9, versions 1-10.
 *
 * Version 2 can fetch all topics of a group, and adds a group-level error. Version 5 adds leader epochs (KIP-320), and
 * version 6 is flexible. Version 7 adds the `requireStable` flag (KIP-447), and version 8 accepts several groups
 * (KIP-709). Version 9 adds the member id and epoch (KIP-848), and version 10 uses topic ids. A partition without a
 * committed offset is not an error. It is returned with offset -1 and empty metadata.
 * Errors: The possible errors are UNSTABLE_OFFSET_COMMIT, UNKNOWN_TOPIC_ID, UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH,
 * COORDINATOR_LOAD_IN_PROGRESS and NOT_COORDINATOR.
 */

import { checksCommittedOffsets } from '../base/client-traits.ts';
import type { LogBoundaries } from '../base/log-boundaries.ts';
import type { SliceBudget } from '../base/steps.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import type { GroupCoordinator, OffsetFetchResult } from '../coordinator/group/group-coordinator.ts';
import type { ContinuedTopics } from '../replication/continued-topics.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import { type OffsetFetchRequest, offsetFetchRequest, offsetFetchResponse } from '../wire/schema/offset-fetch.ts';
import type { ClientHabits } from './evidence/client-habits.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { visibleItems } from './shared/item-access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface OffsetFetchServices {
  readonly groups: Pick<GroupCoordinator, 'fetchOffsets'>;
  readonly metadata: MetadataView;
  /** The event-loop time budget for handling requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
  readonly habits?: Pick<ClientHabits, 'habitOf'>;
  readonly boundaries?: Pick<LogBoundaries, 'find'>;
  readonly continuedTopics?: Pick<ContinuedTopics, 'startOf'>;
}

type Response = InputOf<typeof offsetFetchResponse>;
type ResponseGroup = NonNullable<Response['groups']>[number];
type ResponseTopics = NonNullable<ResponseGroup['topics']>;
type FetchedTopic = OffsetFetchResult['topics'][number];
type RequestGroup = OffsetFetchRequest['groups'][number];

const firstVersionWithGroupError = 2;
const firstVersionWithGroups = 8;
const firstVersionWithTopicIds = 10;
/**
 * The maximum number of groups whose offsets are fetched concurrently. The fetches overlap because a fetch with
 * `requireStable` may have to wait. Their number is limited because the response size limit is checked only after all
 * concurrent fetches have finished.
 */
const concurrentGroups = 32;

export function offsetFetchHandler(
  services: OffsetFetchServices,
): Handler<typeof offsetFetchRequest, typeof offsetFetchResponse> {
  return {
    request: offsetFetchRequest,
    response: offsetFetchResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      const { apiVersion, usage } = context;
      if (apiVersion < firstVersionWithGroups) {
        return singleGroup(await fetchGroup(services, onlyGroup(request), request.requireStable, context), apiVersion);
      }
      const groups: ResponseGroup[] = [];
      for (let start = 0; start < request.groups.length; start += concurrentGroups) {
        const fetched: Promise<ResponseGroup>[] = [];
        for (const group of request.groups.slice(start, start + concurrentGroups)) {
          if (start + fetched.length > 0 && services.timeBudget.isSpent()) await services.timeBudget.nextIteration();
          const fetching = fetchGroup(services, group, request.requireStable, context);
          fetched.push(fetching);
          // A failure is ignored here, because `Promise.all` below reports it. With `requireStable`, the fetch does its
          // work in a microtask. Awaiting null lets that microtask run before the time budget is checked again, so that
          // the check accounts for the work.
          const settled = fetching.catch(() => {});
          await (request.requireStable ? null : settled);
        }
        for (const group of await Promise.all(fetched)) {
          for (const { partitions } of group.topics ?? []) usage.addResponseEntries(partitions?.length ?? 0);
          groups.push(group);
        }
      }
      return { groups };
    },

    failed(request, error, _message, { apiVersion }) {
      if (apiVersion < firstVersionWithGroups) {
        return singleGroup(failedGroup(onlyGroup(request), error, apiVersion), apiVersion);
      }
      return { groups: request.groups.map((group) => failedGroup(group, error, apiVersion)) };
    },
  };
}

async function fetchGroup(
  services: OffsetFetchServices,
  group: RequestGroup,
  requireStable: boolean,
  context: RequestContext,
): Promise<ResponseGroup> {
  const { apiVersion, permissions } = context;
  if (!permissions.allows('DESCRIBE', 'GROUP', group.groupId))
    return failedGroup(group, 'GROUP_AUTHORIZATION_FAILED', apiVersion);

  const { image } = services.metadata;
  const useTopicIds = apiVersion >= firstVersionWithTopicIds;
  const refused: ResponseTopics[number][] = [];
  const topics: { name: string; topicId: Uuid; partitions: readonly number[] }[] = [];
  for (const topic of group.topics ?? []) {
    const name = useTopicIds ? image.topicsById.get(topic.topicId)?.name : topic.name;
    // The offsets are looked up with the id of the topic that currently has this name. This excludes the offsets of a
    // deleted topic of the same name. Such offsets remain if the topic was deleted while the group had no coordinator.
    const topicId = useTopicIds ? topic.topicId : (image.topicsByName.get(topic.name)?.topicId ?? ZERO_UUID);
    if (name === undefined) refused.push(failedTopic(topic, 'UNKNOWN_TOPIC_ID'));
    else if (permissions.allows('DESCRIBE', 'TOPIC', name))
      topics.push({ name, topicId, partitions: topic.partitionIndexes });
    else refused.push(failedTopic(topic, 'TOPIC_AUTHORIZATION_FAILED'));
  }

  const result = await services.groups.fetchOffsets({
    groupId: group.groupId,
    memberId: group.memberId,
    memberEpoch: group.memberEpoch,
    topics: group.topics === null ? null : topics,
    requireStable,
  });
  if (result.error !== 'NONE') return failedGroup(group, result.error, apiVersion);

  const topicResults: ResponseTopics[number][] = [];
  const visible =
    group.topics === null ? visibleItems(permissions, 'TOPIC', result.topics, ({ name }) => name) : result.topics;
  for (const stored of visible) {
    // A consumer names its partitions, unlike a tool that lists a group's offsets.
    const topic = group.topics === null ? stored : redirected(services, group.groupId, stored, context);
    if (topic.partitions.some(({ committedOffset, error }) => committedOffset < 0 && error === 'NONE')) {
      const habit = services.habits?.habitOf(context, topic.name);
      if (habit) habit.foundNoCommit = true;
    }
    const topicId = useTopicIds ? image.topicsByName.get(topic.name)?.topicId : ZERO_UUID;
    // A request for all topics may find offsets of a deleted topic. Such a topic has no id to report, so it is omitted.
    if (topicId !== undefined)
      topicResults.push(topicResultOf(topic, useTopicIds ? { name: '', topicId } : { name: topic.name, topicId }));
  }
  return { groupId: group.groupId, topics: topicResults.concat(refused), errorCode: errorCode('NONE') };
}

/** Moves a consumer that its reset policy would make skip the records that follow a reset or `emptyTopic`. */
function redirected(
  { metadata, boundaries, continuedTopics }: OffsetFetchServices,
  groupId: string,
  topic: FetchedTopic,
  { connection }: RequestContext,
): FetchedTopic {
  const topicId = metadata.image.topicsByName.get(topic.name)?.topicId ?? ZERO_UUID;
  const startOffset = continuedTopics?.startOf(groupId, topic.name, topicId);
  const checksOffsets = checksCommittedOffsets(connection.clientSoftwareName);
  if (startOffset === undefined && !checksOffsets) return topic;

  const partitions = topic.partitions.map((fetched) => {
    const { partition, committedOffset, error } = fetched;
    const emptied = checksOffsets && committedOffset >= 0 ? boundaries?.find('emptied', topicId, partition) : undefined;
    const offsetMin = Math.max(emptied?.endOffset ?? -1, startOffset ?? -1);
    const isMoved = error === 'NONE' && committedOffset < offsetMin;
    return isMoved ? { ...fetched, committedOffset: offsetMin, committedLeaderEpoch: -1 } : fetched;
  });
  return { ...topic, partitions };
}

function topicResultOf(
  topic: FetchedTopic,
  id: { readonly name: string; readonly topicId: Uuid },
): ResponseTopics[number] {
  return {
    ...id,
    partitions: topic.partitions.map((fetched) => ({
      partitionIndex: fetched.partition,
      committedOffset: fetched.committedOffset,
      committedLeaderEpoch: fetched.committedLeaderEpoch,
      metadata: fetched.metadata,
      errorCode: errorCode(fetched.error),
    })),
  };
}

function failedTopic(
  { name, topicId, partitionIndexes }: NonNullable<RequestGroup['topics']>[number],
  error: ErrorName,
): ResponseTopics[number] {
  const failure = { committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode: errorCode(error) };
  return { name, topicId, partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...failure })) };
}

/** Version 1 has no group-level error field, so the error is set on each partition. */
function failedGroup(group: RequestGroup, error: ErrorName, apiVersion: number): ResponseGroup {
  if (apiVersion >= firstVersionWithGroupError) return { groupId: group.groupId, errorCode: errorCode(error) };
  return {
    groupId: group.groupId,
    topics: (group.topics ?? []).map((topic) => failedTopic(topic, error)),
  };
}

function onlyGroup(request: OffsetFetchRequest): RequestGroup {
  return {
    groupId: request.groupId,
    memberId: null,
    memberEpoch: -1,
    topics: request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null,
  };
}

function singleGroup(group: ResponseGroup, apiVersion: number): Response {
  return {
    topics: (group.topics ?? []).map(({ name, partitions }) => ({ name, partitions })),
    errorCode: apiVersion >= firstVersionWithGroupError ? group.errorCode : errorCode('NONE'),
  };
}
