/** Fills the notes for `explain` from the requests about groups, metadata and producer IDs. A request that was denied leaves no note. */

import type { Clock } from '../../base/clock.ts';
import { fieldText } from '../../base/event-log.ts';
import { clampLong, type Long } from '../../base/long.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { decodeAssignment, subscribedTopicsOf } from '../../coordinator/group/consumer/embedded-protocol.ts';
import type { MetadataImage, TopicImage } from '../../metadata/metadata-image.ts';
import { type ErrorName, errorName } from '../../wire/errors.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../wire/schema/api-versions.ts';
import { consumerGroupDescribeRequest } from '../../wire/schema/consumer-group-describe.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../wire/schema/consumer-group-heartbeat.ts';
import { deleteGroupsRequest } from '../../wire/schema/delete-groups.ts';
import { describeGroupsRequest } from '../../wire/schema/describe-groups.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { heartbeatRequest, heartbeatResponse } from '../../wire/schema/heartbeat.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../wire/schema/init-producer-id.ts';
import { joinGroupRequest, joinGroupResponse } from '../../wire/schema/join-group.ts';
import { metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../wire/schema/offset-commit.ts';
import { offsetDeleteRequest } from '../../wire/schema/offset-delete.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../wire/schema/offset-fetch.ts';
import { shareGroupHeartbeatRequest, shareGroupHeartbeatResponse } from '../../wire/schema/share-group-heartbeat.ts';
import {
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../wire/schema/streams-group-heartbeat.ts';
import { syncGroupRequest, syncGroupResponse } from '../../wire/schema/sync-group.ts';
import { txnOffsetCommitRequest, txnOffsetCommitResponse } from '../../wire/schema/txn-offset-commit.ts';
import type { InputOf } from '../../wire/schema.ts';
import { WireError } from '../../wire/wire-error.ts';
import { observerOf, type ResponseObserver } from '../events/response-observer.ts';
import type { RequestContext } from '../handler.ts';
import type { Claim, GroupNotes, MemberNote } from './group-notes.ts';
import type { Marks } from './marks.ts';
import { isNoted } from './noted-client.ts';

const TOPICS_MAX = 50;
const MISSING_PARTITIONS_MAX = 10;
const EMBEDDED_BYTES_MAX = 64 * 1024;
const PARTITIONS_PER_REQUEST_MAX = 2000;
const GROUP_KEY_TYPE = 0;
const ADMIN_REQUESTS = [describeGroupsRequest, consumerGroupDescribeRequest, deleteGroupsRequest, offsetDeleteRequest];
const NOTED_RESULTS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NONE',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'UNSTABLE_OFFSET_COMMIT',
]);

type PartitionOffset = Fields<{ partitionIndex: number; committedOffset: Long; errorCode: number }>;
type Offsets = Fields<{
  topics: readonly Fields<{ name: string; topicId: string; partitions: readonly PartitionOffset[] }>[];
}>;
type HeartbeatResult = InputOf<typeof consumerGroupHeartbeatResponse> & { readonly activeTasks?: unknown };
/** A response may omit any field. */
type Fields<Message> = { readonly [Name in keyof Message]?: Message[Name] | undefined };

interface Heartbeat {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly subscribedTopicNames?: readonly string[] | null;
  readonly subscribedTopicRegex?: string | null;
}

export function groupObservers(
  notes: GroupNotes,
  marks: Marks,
  image: () => MetadataImage,
  clock: Clock,
): (readonly [number, ResponseObserver])[] {
  const existing = ({ topics = [] }: Offsets): [TopicImage, number, PartitionOffset][] => {
    const found: [TopicImage, number, PartitionOffset][] = [];
    for (const { name, topicId = '', partitions = [] } of topics) {
      const topic = name ? image().topicsByName.get(name) : image().topicsById.get(topicId);
      for (const each of partitions) {
        const { partitionIndex = 0 } = each;
        if (
          topic?.partitions.has(partitionIndex) &&
          found.push([topic, partitionIndex, each]) >= PARTITIONS_PER_REQUEST_MAX
        )
          return found;
      }
    }
    return found;
  };

  /** Returns the claim only if the request succeeded. */
  const claimed = (
    context: RequestContext,
    group: string,
    topic: TopicImage,
    partition: number,
    code = 0,
  ): Claim | undefined => {
    const error = errorName(code);
    const claim = NOTED_RESULTS.has(error) ? notes.claimOf(context, group, topic, partition) : undefined;
    if (claim !== undefined && claim.error !== error) Object.assign(claim, { error, errorMs: claim.lastMs });
    return error === 'NONE' ? claim : undefined;
  };

  const committed = (
    request: Offsets & { readonly groupId: string; readonly memberId: string },
    response: Offsets,
    context: RequestContext,
  ): void => {
    const errors = new Map<string, number>();
    for (const [{ name }, partition, { errorCode }] of existing(response))
      if (errorCode) errors.set(`${partition} ${name}`, errorCode);

    const offsets = existing(request);
    if (request.memberId === '' && errors.size < offsets.length)
      notes.selfAssignments.committed(context, request.groupId, offsets, 'transactionalId' in request);

    for (const [topic, partition, { committedOffset = -1 }] of offsets) {
      const claim = claimed(
        context,
        request.groupId,
        topic,
        partition,
        errors.size && errors.get(`${partition} ${topic.name}`),
      );
      if (claim === undefined) continue;
      const offset = clampLong(committedOffset);
      if (offset !== claim.committedOffset && offset !== claim.foundOffset) {
        claim.progressMs = claim.lastMs;
        claim.step = claim.firstCommittedOffset === undefined ? undefined : offset - claim.committedOffset;
        claim.firstProgressFate ??= context.connection.fate;
      }
      claim.firstCommittedOffset ??= offset;
      claim.committedOffset = offset;
      claim.committedMs = claim.lastMs;
    }
  };

  const assigned = (member: MemberNote, topics: readonly (string | undefined)[]): void => {
    member.assignedMs = clock.nowMs();
    member.heldTopics =
      member.topics?.filter((topic) => member.heldTopics.includes(topic) || topics.includes(topic)) ?? [];
  };

  const heartbeat = (request: Heartbeat, response: HeartbeatResult, context: RequestContext): void => {
    if (response.errorCode && errorName(response.errorCode) !== 'REBALANCE_IN_PROGRESS') return;
    const member = notes.memberOf(context, request.groupId, response.memberId || request.memberId);
    if (member === undefined) return;
    if (response.errorCode) member.mustRejoin = true;

    const { memberEpoch = -1, rebalanceTimeoutMs = -1, subscribedTopicNames, subscribedTopicRegex } = request;
    if (memberEpoch < 0) return;
    if (memberEpoch === 0) member.joinedMs = member.lastMs;
    if (rebalanceTimeoutMs > 0) member.pollIntervalMs = rebalanceTimeoutMs;
    if (subscribedTopicNames?.length) member.topics = subscribedTopicRegex ? null : bounded(subscribedTopicNames);

    if (!response.assignment && !response.activeTasks) return;
    assigned(
      member,
      response.assignment?.topicPartitions?.map(({ topicId = '' }) => image().topicsById.get(topicId)?.name) ?? [],
    );
  };

  // A connection's Metadata request may come before or after its search for a coordinator.
  const lookups = new WeakMap<
    object,
    { note?: MemberNote | undefined; missing?: readonly string[] | null; hasOthers?: boolean }
  >();
  const lookedUp = ({ connection }: RequestContext, news: NonNullable<ReturnType<typeof lookups.get>>): void => {
    const lookup = { ...lookups.get(connection), ...news };
    lookups.set(connection, lookup);
    if (lookup.note && lookup.missing)
      Object.assign(lookup.note, {
        topics: lookup.missing,
        topicsFate: lookup.hasOthers ? connection.fate : undefined,
      });
  };

  const administered = (context: RequestContext): void => {
    lookups.delete(context.connection);
    notes.selfAssignments.administered(context);
  };

  return [
    observerOf(apiVersionsRequest, apiVersionsResponse, (_request, _response, context) => notes.introduced(context)),
    observerOf(metadataRequest, metadataResponse, (_request, { topics = [] }, context) => {
      notes.gotMetadata(context);
      if (topics.length > TOPICS_MAX) return;
      const missing = topics.filter(
        ({ errorCode }) => errorCode && errorName(errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION',
      );
      if (missing.length === 0) return;

      const names = missing.map(({ name }) => name ?? '');
      if (isNoted(context)) for (const name of names) if (name && fieldText(name) === name) marks.requestedInVain(name);
      lookedUp(context, { missing: bounded(names), hasOthers: topics.length > missing.length });
    }),

    observerOf(initProducerIdRequest, initProducerIdResponse, ({ transactionalId }, { errorCode }, context) => {
      if (transactionalId && !errorCode) notes.initialized(context, transactionalId);
    }),

    observerOf(findCoordinatorRequest, findCoordinatorResponse, (request, response, context) => {
      if (request.keyType !== GROUP_KEY_TYPE || (response.coordinators?.[0] ?? response).errorCode) return;
      lookedUp(context, { note: notes.memberOf(context, request.coordinatorKeys[0] ?? request.key, '') });
    }),

    // An admin client looks for the coordinator too, but the topics that it does not find are not the group's.
    ...ADMIN_REQUESTS.map(({ apiKey = -1 }): [number, ResponseObserver] => [
      apiKey,
      (_request, _response, context) => administered(context),
    ]),

    observerOf(joinGroupRequest, joinGroupResponse, (request, { errorCode, memberId, protocolName }, context) => {
      const protocol = request.protocols.find(({ name }) => name === protocolName);
      if (errorCode || !memberId || protocol === undefined || request.protocolType !== 'consumer') return;
      const member = notes.memberOf(context, request.groupId, memberId);
      if (member === undefined) return;

      const topics = protocol.metadata.length > EMBEDDED_BYTES_MAX ? null : subscribedTopicsOf([protocol.metadata]);
      member.topics = topics && bounded([...topics]);
      member.assignor = fieldText(protocol.name);
      member.pollIntervalMs = request.rebalanceTimeoutMs;
      member.joinedMs = member.lastMs;
      member.mustRejoin = false;
    }),

    observerOf(syncGroupRequest, syncGroupResponse, ({ groupId, memberId }, { errorCode, assignment }, context) => {
      const member = errorCode ? undefined : notes.memberOf(context, groupId, memberId);
      if (member !== undefined) assigned(member, assignedTopics(assignment) ?? member.topics ?? []);
    }),

    observerOf(heartbeatRequest, heartbeatResponse, heartbeat),
    observerOf(consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse, heartbeat),
    observerOf(shareGroupHeartbeatRequest, shareGroupHeartbeatResponse, heartbeat),
    observerOf(streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse, heartbeat),

    observerOf(offsetCommitRequest, offsetCommitResponse, committed),
    observerOf(txnOffsetCommitRequest, txnOffsetCommitResponse, committed),

    observerOf(offsetFetchRequest, offsetFetchResponse, (request, response, context) => {
      const { groupId, topics } = request.groups[0] ?? request;
      // Only tools ask about several groups, or about all topics.
      if (request.groups.length > 1 || topics === null) return administered(context);

      const offsets = response.groups?.[0] ?? response;
      const partitions = missingPartitions(offsets, image());
      const lookup = partitions.length > 0 ? notes.memberOf(context, groupId, '') : undefined;
      if (lookup !== undefined) lookup.missing = { partitions, fate: lookup.fate };

      const found = existing(offsets);
      const permitted = found.filter(([, , { errorCode = 0 }]) => NOTED_RESULTS.has(errorName(errorCode)));
      if (permitted.length > 0) notes.selfAssignments.lookedUp(context, groupId, permitted, request.requireStable);

      for (const [topic, partition, { errorCode, committedOffset = -1 }] of found) {
        const claim = claimed(context, groupId, topic, partition, errorCode);
        const offset = clampLong(committedOffset);
        if (claim === undefined || (claim.foundMs > 0 && claim.foundOffset === offset)) continue;
        if (offset < 0)
          Object.assign(claim, { noOffsetFromMs: claim.lastMs, noOffsetUntilMs: Number.MAX_SAFE_INTEGER });
        else claim.noOffsetUntilMs = Math.min(claim.noOffsetUntilMs, claim.lastMs);
        claim.foundOffset = offset;
        claim.foundMs = claim.lastMs;
      }
    }),
  ];
}

/** A client never fetches a partition that its metadata lacks, so only this lookup shows that it has assigned one. */
function missingPartitions({ topics = [] }: Offsets, { topicsByName, topicsById }: MetadataImage): TopicPartition[] {
  const missing: TopicPartition[] = [];
  for (const { name, topicId = '', partitions = [] } of topics) {
    const topic = name || topicsById.get(topicId)?.name;
    if (!topic || fieldText(topic) !== topic) continue;
    for (const { partitionIndex: partition = 0, errorCode } of partitions) {
      if (errorCode || topicsByName.get(topic)?.partitions.has(partition)) continue;
      if (missing.push({ topic, partition }) >= MISSING_PARTITIONS_MAX) return missing;
    }
  }
  return missing;
}

function bounded(topics: readonly string[]): readonly string[] | null {
  return topics.length > TOPICS_MAX || topics.some((topic) => fieldText(topic) !== topic) ? null : topics.toSorted();
}

/** Returns null if the client's bytes are too long, or do not follow the consumer protocol. */
function assignedTopics(assignment: unknown): string[] | null {
  if (!Buffer.isBuffer(assignment) || assignment.length > EMBEDDED_BYTES_MAX) return null;
  try {
    return (decodeAssignment(assignment)?.assignedPartitions ?? []).flatMap(({ topic, partitions }) =>
      partitions.length > 0 ? topic : [],
    );
  } catch (error) {
    if (error instanceof WireError || error instanceof RangeError) return null;
    throw error;
  }
}
