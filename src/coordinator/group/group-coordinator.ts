/**
 * The group coordinator's interface for API handlers and the console, implemented by group-coordinator-service.ts.
 *
 * Errors are returned as values, and no method rejects. A result's `error` applies to the whole group.
 */

import type { Long } from '../../base/long.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { TransactionGuard } from '../partition-writer.ts';
import type { TransactionEnd } from '../shard.ts';

export const GROUP_METADATA_TOPIC = '__consumer_offsets';

/** The client that sent a request. `clientHost` is its address in Kafka's format, such as '/127.0.0.1'. */
export interface GroupClient {
  readonly clientId: string;
  readonly clientHost: string;
  /** Whether the client may describe a topic. This function is undefined if the broker has no authorizer. */
  readonly mayDescribe?: (topic: string) => boolean;
}

export interface JoinGroupInput {
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** '' for a member that has no id yet. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string;
  readonly protocols: readonly { readonly name: string; readonly metadata: Buffer }[];
  readonly reason: string | null;
  /** KIP-394 (JoinGroup v4+): a new dynamic member receives its id in an error response and must rejoin with it. */
  readonly requiresKnownMemberId: boolean;
  /** KIP-814 (JoinGroup v9+): the response tells a returning static leader to skip the assignment. */
  readonly supportsSkippingAssignment: boolean;
}

export interface JoinGroupResult {
  readonly error: ErrorName;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  /** Empty for every member but the leader. */
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly metadata: Buffer;
  }[];
}

export interface SyncGroupInput {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Buffer }[];
}

export interface SyncGroupResult {
  readonly error: ErrorName;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Buffer;
}

export interface HeartbeatInput {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

export interface ConsumerGroupHeartbeatInput {
  readonly groupId: string;
  readonly memberId: string;
  /** 0 joins the group, -1 leaves it, and -2 leaves it temporarily (static members only). */
  readonly memberEpoch: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** -1 means that the timeout is unchanged since the last heartbeat. In the fields below, `null` means unchanged. */
  readonly rebalanceTimeoutMs: number;
  readonly subscribedTopicNames: readonly string[] | null;
  readonly subscribedTopicRegex: string | null;
  readonly serverAssignor: string | null;
  /** The partitions that the member currently owns. */
  readonly topicPartitions: readonly TopicIdPartitions[] | null;
}

export interface TopicIdPartitions {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export interface ConsumerGroupHeartbeatResult {
  readonly error: ErrorName;
  readonly errorMessage: string | null;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  /** `null` if the assignment is unchanged. */
  readonly assignment: readonly TopicIdPartitions[] | null;
}

export interface DescribedTopicPartitions extends TopicIdPartitions {
  readonly topicName: string;
}

export interface DescribedConsumerGroup {
  readonly error: ErrorName;
  readonly errorMessage: string | null;
  readonly groupId: string;
  /** 'Empty', 'Assigning', 'Reconciling' or 'Stable'; '' if there is an error. */
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly assignorName: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly instanceId: string | null;
    readonly rackId: string | null;
    readonly memberEpoch: number;
    readonly clientId: string;
    readonly clientHost: string;
    readonly subscribedTopicNames: readonly string[];
    readonly subscribedTopicRegex: string | null;
    readonly assignment: readonly DescribedTopicPartitions[];
    readonly targetAssignment: readonly DescribedTopicPartitions[];
    readonly usesClassicProtocol: boolean;
  }[];
}

export interface LeavingMember {
  /** '' when an administrator names the static member by its instance id alone. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly reason: string | null;
}

export interface LeaveGroupResult {
  readonly error: ErrorName;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly error: ErrorName;
  }[];
}

export interface OffsetToCommit {
  readonly partition: number;
  readonly committedOffset: Long;
  /** -1 when unknown. */
  readonly committedLeaderEpoch: number;
  readonly metadata: string | null;
}

export interface OffsetCommitInput {
  readonly groupId: string;
  readonly generationIdOrMemberEpoch: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The value -1 selects the broker's retention time. Only versions 2 to 4 of OffsetCommit can set another value. */
  readonly retentionTimeMs: number;
  /** From v9 on, an unknown group fails with GROUP_ID_NOT_FOUND instead of ILLEGAL_GENERATION. */
  readonly apiVersion: number;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: Uuid;
    readonly partitions: readonly OffsetToCommit[];
  }[];
}

/** Offsets that take effect when the producer's transaction commits (KIP-98, KIP-447). */
export interface TransactionalOffsetCommitInput {
  readonly groupId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * Versions 0 to 2 of TxnOffsetCommit do not identify a consumer. If a request identifies none, `generationId` is -1,
   * `memberId` is '' and `groupInstanceId` is null.
   */
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly topics: OffsetCommitInput['topics'];
  /** Whether the producer understands GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH. If not, it gets ILLEGAL_GENERATION. */
  readonly knowsGroupErrors?: boolean;
  /** The result of `guardTransaction`. It is set if the transaction was verified with the transaction coordinator. */
  readonly transactionGuard?: TransactionGuard | undefined;
}

export interface PartitionError {
  readonly partition: number;
  readonly error: ErrorName;
}

export interface OffsetCommitResult {
  /** If this is not 'NONE', nothing was committed and every partition fails with this error. */
  readonly error: ErrorName;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly PartitionError[] }[];
}

export interface FetchedOffset {
  readonly partition: number;
  /** -1 when nothing is committed. */
  readonly committedOffset: Long;
  readonly committedLeaderEpoch: number;
  readonly metadata: string;
  readonly error: ErrorName;
}

export interface OffsetFetchInput {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  /** `null` selects every topic with a committed offset. `topicId` is ZERO_UUID if the request gave only the name. */
  readonly topics:
    | readonly { readonly name: string; readonly topicId: Uuid; readonly partitions: readonly number[] }[]
    | null;
  /** KIP-447: wait for pending writes, and return UNSTABLE_OFFSET_COMMIT for offsets in an open transaction. */
  readonly requireStable: boolean;
}

export interface OffsetFetchResult {
  readonly error: ErrorName;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: Uuid;
    readonly partitions: readonly FetchedOffset[];
  }[];
}

export interface OffsetDeleteResult {
  readonly error: ErrorName;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly PartitionError[] }[];
}

export interface DescribedGroup {
  readonly error: ErrorName;
  readonly errorMessage: string | null;
  readonly groupId: string;
  /** 'Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable' or 'Dead'; '' if there is an error. */
  readonly groupState: string;
  readonly protocolType: string;
  readonly protocolData: string;
  /** When the leader of a stable classic group was asked for its assignment, or 0 if the group's record does not say. */
  readonly assignedMs?: number;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly clientId: string;
    readonly clientHost: string;
    readonly memberMetadata: Buffer;
    readonly memberAssignment: Buffer;
  }[];
}

export interface ListedMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
}

export interface ListedGroup {
  readonly groupId: string;
  readonly protocolType: string;
  readonly groupState: string;
  /** 'classic', 'consumer', 'share', 'streams'. */
  readonly groupType: string;
}

export interface ListGroupsResult {
  readonly error: ErrorName;
  readonly groups: readonly ListedGroup[];
}

export interface GroupCoordinator {
  /** The partition of `__consumer_offsets` that owns the group. */
  partitionFor(groupId: string): number;
  joinGroup(input: JoinGroupInput, client: GroupClient): Promise<JoinGroupResult>;
  syncGroup(input: SyncGroupInput): Promise<SyncGroupResult>;
  heartbeat(input: HeartbeatInput): Promise<ErrorName>;
  leaveGroup(groupId: string, members: readonly LeavingMember[]): Promise<LeaveGroupResult>;
  consumerGroupHeartbeat(
    input: ConsumerGroupHeartbeatInput,
    client: GroupClient,
    apiVersion: number,
  ): Promise<ConsumerGroupHeartbeatResult>;
  /** Whether `group.version` and `group.coordinator.rebalance.protocols` allow KIP-848 groups. */
  isConsumerProtocolEnabled(): boolean;
  describeConsumerGroups(groupIds: readonly string[]): Promise<readonly DescribedConsumerGroup[]>;
  commitOffsets(input: OffsetCommitInput): Promise<OffsetCommitResult>;
  /**
   * Returns a guard to pass to `commitTransactionalOffsets`, or null if another broker coordinates the group. Call this
   * before verifying the transaction.
   */
  guardTransaction(
    groupId: string,
    producer: { readonly producerId: number; readonly producerEpoch: number },
  ): TransactionGuard | null;
  /**
   * The caller must have verified that the producer's transaction includes the group's partition of
   * `__consumer_offsets`.
   */
  commitTransactionalOffsets(input: TransactionalOffsetCommitInput): Promise<OffsetCommitResult>;
  fetchOffsets(input: OffsetFetchInput): Promise<OffsetFetchResult>;
  deleteOffsets(
    groupId: string,
    topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
  ): Promise<OffsetDeleteResult>;
  /**
   * Describes classic groups. For an unknown group, version 6 and later return GROUP_ID_NOT_FOUND, whereas older
   * versions return the state 'Dead' (KIP-1043).
   */
  describeGroups(groupIds: readonly string[], apiVersion: number): Promise<readonly DescribedGroup[]>;
  /** Both filters are case-insensitive. An empty filter matches all groups. */
  listGroups(statesFilter: readonly string[], typesFilter: readonly string[]): Promise<ListGroupsResult>;
  deleteGroups(
    groupIds: readonly string[],
  ): Promise<readonly { readonly groupId: string; readonly error: ErrorName }[]>;
}

/** Notifications from `replication` and the metadata publisher to the coordinator. */
export interface GroupCoordinatorEvents {
  /** This broker became the leader of a partition of `__consumer_offsets`, and must load it. */
  elected(partition: number, leaderEpoch: number): void;
  /** This broker stopped leading the partition. `leaderEpoch` is null if the replica was removed. */
  resigned(partition: number, leaderEpoch: number | null): void;
  /** Writes a transaction marker to a partition of `__consumer_offsets`. Resolves to NONE once it is committed. */
  endTransaction(partition: number, end: TransactionEnd): Promise<ErrorName>;
  /** These topics were deleted, so their committed offsets must be deleted too. */
  topicsDeleted(
    topics: readonly { readonly name: string; readonly topicId: Uuid; readonly partitions: readonly number[] }[],
  ): void;
  /**
   * Reports that these topics were created, deleted or given more partitions. If a topic was created,
   * `createdAtVersion` is the offset of the metadata image that contains the new topic. Otherwise it is null.
   */
  topicsChanged(names: readonly string[], createdAtVersion: number | null): void;
}
