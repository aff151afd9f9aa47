/** What ShareFetch and ShareAcknowledge have in common: the checks of a request, and its acknowledgements. */

import type { Uuid } from '../../base/uuid.ts';
import { hasShareGroups } from '../../metadata/features.ts';
import {
  type AcknowledgementBatch,
  parseAcknowledgements,
  REQUEST_RANGES_MAX,
  type ShareFailure,
} from '../../share-delivery/acknowledgements.ts';
import type { ShareDelivery } from '../../share-delivery/share-delivery.ts';
import { keyOf, type PartitionId, type ShareSession } from '../../share-delivery/share-sessions.ts';
import { type ErrorName, KafkaError } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';
import { type Access, denialOf, onResource, perItem } from '../pipeline/access.ts';
import type { CurrentLeaders } from './current-leader.ts';
import type { MetadataView } from './metadata-view.ts';
import { SHARE_GROUPS_DISABLED_MESSAGE } from './share-groups-enabled.ts';

export interface ShareServices {
  readonly shares: Pick<ShareDelivery, 'sessions' | 'fetch' | 'acknowledge' | 'delay' | 'lockDurationMs'>;
  readonly metadata: MetadataView;
}

interface ShareRequest {
  readonly groupId: string | null;
  readonly memberId: string | null;
  readonly isRenewAck: boolean;
  readonly topics: readonly {
    readonly topicId: Uuid;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly acknowledgementBatches: readonly AcknowledgementBatch[];
    }[];
  }[];
}

export interface AcknowledgeResult extends PartitionId {
  readonly failure: ShareFailure | null;
}

export const SHARE_ACCESS: Access<ShareRequest> = [
  onResource('READ', 'GROUP', (request) => request.groupId),
  perItem('READ', 'TOPIC'),
];

/** The length of a UUID in its usual text form. */
const MEMBER_ID_LENGTH_MAX = 36;

export function isValidMemberId(memberId: string): boolean {
  return memberId !== '' && memberId.length <= MEMBER_ID_LENGTH_MAX;
}

/** Throws a KafkaError if share groups are disabled or if the request does not identify a member. */
export function memberOf(
  { image }: MetadataView,
  { groupId, memberId }: ShareRequest,
): { readonly groupId: string; readonly memberId: string } {
  if (!hasShareGroups(image.features)) {
    throw new KafkaError('UNSUPPORTED_VERSION', SHARE_GROUPS_DISABLED_MESSAGE);
  }
  if (groupId === null) throw new KafkaError('INVALID_REQUEST', 'The request needs a group id.');
  if (memberId === null || !isValidMemberId(memberId)) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `The request needs a member id of 1 to ${MEMBER_ID_LENGTH_MAX} characters.`,
    );
  }
  return { groupId, memberId };
}

export function hasAcknowledgements({ topics }: ShareRequest): boolean {
  return topics.some(({ partitions }) => partitions.some((partition) => partition.acknowledgementBatches.length > 0));
}

/**
 * Applies the acknowledgements before it returns, and resolves once they are committed. A partition that is listed
 * twice uses its last entry. As in Kafka, partitions without acknowledgements have a result only if they have failed,
 * or if the request has valid acknowledgements for another partition.
 */
export async function acknowledgeAll(
  { shares, metadata }: ShareServices,
  session: ShareSession,
  request: ShareRequest,
  { permissions, injectedErrors }: RequestContext,
): Promise<AcknowledgeResult[]> {
  const actions = new Map<string, PartitionId & { readonly action: ReturnType<typeof parseAcknowledgements> }>();
  let rangesLeft = REQUEST_RANGES_MAX;
  for (const { topicId, partitions } of request.topics) {
    const topic = metadata.image.topicsById.get(topicId);
    const isAllowed = topic !== undefined && permissions.allows('READ', 'TOPIC', topic.name);
    for (const { partitionIndex: partition, acknowledgementBatches } of partitions) {
      let action = parseAcknowledgements(acknowledgementBatches, request.isRenewAck, rangesLeft);
      if (Array.isArray(action)) rangesLeft -= action.length;
      if (topic === undefined) action = { error: 'UNKNOWN_TOPIC_ID', message: `No topic has the id ${topicId}.` };
      else if (Array.isArray(action) && !isAllowed) action = denialOf('READ', 'TOPIC');
      else if (Array.isArray(action) && !topic.partitions.has(partition)) {
        action = { error: 'UNKNOWN_TOPIC_OR_PARTITION', message: `The topic has no partition ${partition}.` };
      } else if (Array.isArray(action) && action.length > 0) action = injectedErrors?.(topic.name, partition) ?? action;
      actions.set(keyOf({ topicId, partition }), { topicId, partition, action });
    }
  }
  const all = [...actions.values()];
  const isAnyApplied = all.some(({ action }) => Array.isArray(action) && action.length > 0);
  const reported = isAnyApplied ? all : all.filter(({ action }) => !Array.isArray(action));
  return Promise.all(
    reported.map(async ({ topicId, partition, action }): Promise<AcknowledgeResult> => {
      if (!Array.isArray(action)) return { topicId, partition, failure: action };
      const failure = action.length === 0 ? null : await shares.acknowledge(session, { topicId, partition }, action);
      return { topicId, partition, failure };
    }),
  );
}

/** Returns the `currentLeader` field for a partition that has failed with `error`, if the error calls for it. */
export function leaderHint(
  { image }: MetadataView,
  leaders: CurrentLeaders,
  { topicId, partition }: PartitionId,
  error: ErrorName,
): { readonly currentLeader?: ReturnType<CurrentLeaders['find']> } {
  if (error !== 'NOT_LEADER_OR_FOLLOWER' && error !== 'FENCED_LEADER_EPOCH') return {};
  return { currentLeader: leaders.find(image.topicsById.get(topicId)?.name ?? '', partition) };
}

/** Groups the partitions of a response by topic. */
export function byTopic<Item extends PartitionId, Partition>(
  items: Iterable<Item>,
  responseOf: (item: Item) => Partition,
): { topicId: Uuid; partitions: Partition[] }[] {
  const topics = Map.groupBy(items, ({ topicId }) => topicId);
  return Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions: partitions.map(responseOf) }));
}
