/**
 * The durable state of a share partition (KIP-932), which is one share group's progress through one partition. The
 * share coordinator stores it in `__share_group_state`. The group coordinator initializes and deletes it, and the
 * partition's leader reads and writes it.
 */
import type { LeaderEpoch, Offset } from '../../base/flavor.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ErrorName } from '../../wire/errors.ts';

export const SHARE_STATE_TOPIC = '__share_group_state';

export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** A range of offsets that have the same state. Both ends are inclusive. */
export interface StateBatch {
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  /** Kafka's id of the state: 0 is available, 2 is acknowledged, 3 is archiving and 4 is archived. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

export interface ShareStateSummary {
  /** The epoch of the initialization. It fences a leader that read the state before the offsets were altered. */
  readonly stateEpoch: number;
  readonly leaderEpoch: LeaderEpoch;
  /** The value -1 means that `share.auto.offset.reset` has yet to choose the start offset. */
  readonly startOffset: Offset;
  /** The number of offsets at or after `startOffset` whose delivery is complete, or -1 if it is unknown. */
  readonly deliveryCompleteCount: number;
}

export interface ShareState extends Pick<ShareStateSummary, 'stateEpoch' | 'startOffset'> {
  readonly stateBatches: readonly StateBatch[];
}

/** A change of the state. Its batches are merged into the stored ones. */
export interface ShareStateUpdate extends ShareStateSummary {
  readonly stateBatches: readonly StateBatch[];
}

export type ShareStateResult<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: ErrorName; readonly message: string | null };

/**
 * Reaches the share coordinator of a key, on whichever broker it runs. An implementation creates the internal topic if
 * it is missing, and retries for a limited time while the coordinator is unavailable. No method rejects.
 */
export interface ShareStateStore {
  initialize(
    key: SharePartitionKey,
    state: Pick<ShareStateSummary, 'stateEpoch' | 'startOffset'>,
  ): Promise<ShareStateResult<null>>;
  /** Also records `leaderEpoch`, which fences the writes of earlier leaders. */
  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<ShareStateResult<ShareState>>;
  /** Resolves once the update is committed. Concurrent writes of one key may be applied in any order. */
  write(key: SharePartitionKey, update: ShareStateUpdate): Promise<ShareStateResult<null>>;
  readSummary(key: SharePartitionKey): Promise<ShareStateResult<ShareStateSummary>>;
  delete(key: SharePartitionKey): Promise<ShareStateResult<null>>;
}
