/** The commands of share groups on a group shard, and their responses. */
import type { Uuid } from '../../../base/uuid.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { ConsumerGroupHeartbeatResult, DescribedTopicPartitions, GroupClient } from '../group-coordinator.ts';
import type { SharedTopic } from './share-topics.ts';

export interface ShareGroupHeartbeatInput {
  readonly groupId: string;
  readonly memberId: string;
  /** 0 joins the group, and -1 leaves it. */
  readonly memberEpoch: number;
  /** In this field and the next, `null` means unchanged since the last heartbeat. */
  readonly rackId: string | null;
  readonly subscribedTopicNames: readonly string[] | null;
}

export interface ShareGroupHeartbeatResult extends ConsumerGroupHeartbeatResult {
  /** Whether the heartbeat bumped the group epoch. */
  readonly rebalanced?: boolean;
  /** Whether the group subscribes to partitions that have no share state yet. */
  readonly needsInitialization?: boolean;
}

export interface DescribedShareGroup {
  readonly groupState: string;
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  readonly assignorName: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly rackId: string | null;
    readonly memberEpoch: number;
    readonly clientId: string;
    readonly clientHost: string;
    readonly subscribedTopicNames: readonly string[];
    readonly assignment: readonly DescribedTopicPartitions[];
  }[];
}

export interface ShareFailure {
  readonly kind: 'failed';
  readonly error: ErrorName;
  readonly message: string | null;
}

export type ShareResult<T> = { readonly kind: 'done'; readonly value: T } | ShareFailure;

export function shareFailure(error: ErrorName, message: string | null = null): ShareFailure {
  return { kind: 'failed', error, message };
}

export interface Initialization {
  readonly stateEpoch: number;
  readonly topics: readonly (SharedTopic & { readonly startOffset: number })[];
}

export type ShareCommand =
  | { readonly kind: 'shareHeartbeat'; readonly input: ShareGroupHeartbeatInput; readonly client: GroupClient }
  | { readonly kind: 'shareMemberExpired'; readonly groupId: string; readonly memberId: string }
  | ShareStateCommand;

/**
 * Each change of share state has a command that precedes the calls to the share coordinator, and one that follows.
 * `allowsMembers` permits an alteration or deletion in a group that is not empty.
 */
export type ShareStateCommand = { readonly groupId: string; readonly allowsMembers?: boolean } & (
  | { readonly kind: 'shareBeginInitialization' }
  | { readonly kind: 'shareBeginAlteration'; readonly topics: readonly SharedTopic[] }
  | { readonly kind: 'shareInitialized'; readonly topics: readonly SharedTopic[] }
  /** If `topicIds` is null, the deletion covers all topics of the group. */
  | { readonly kind: 'shareBeginDeletion'; readonly topicIds: readonly Uuid[] | null }
  | { readonly kind: 'shareDeleted'; readonly topicIds: readonly Uuid[] }
);

export interface ShareResponses {
  shareHeartbeat: ShareGroupHeartbeatResult;
  shareMemberExpired: null;
  shareBeginInitialization: ShareResult<Initialization>;
  /** The value is the state epoch. */
  shareBeginAlteration: ShareResult<number>;
  shareInitialized: ShareResult<null>;
  /** The value lists the topics that may have state. It is null if the group has never had any state. */
  shareBeginDeletion: ShareResult<readonly SharedTopic[] | null>;
  shareDeleted: ShareResult<null>;
}

export function isShareCommand(command: { readonly kind: string }): command is ShareCommand {
  return command.kind.startsWith('share');
}
