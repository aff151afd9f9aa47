/**
 * The operations that apply to a group of any type. Code that lists, describes, deletes or expires groups, or that
 * handles their offsets, uses this interface and does not test the type of a group.
 *
 * To add a group type, replay its records in group-store.ts, implement this interface, and add a case to
 * group-lookup.ts. The type's own protocol (heartbeats, timers) consists of commands that group-shard.ts dispatches.
 * `modern/` has the base classes and the record table for a type whose coordinator computes the assignment.
 */
import type { Offset } from '../../base/flavor.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { DecisionBuilder } from './commands.ts';
import type {
  DescribedConsumerGroup,
  DescribedGroup,
  ListedGroup,
  OffsetCommitInput,
  OffsetFetchInput,
  TransactionalOffsetCommitInput,
} from './group-coordinator.ts';
import type { GroupRecord } from './group-records.ts';
import type { CommittedOffset } from './offsets/offset-store.ts';

/** Returns the time, in milliseconds since the epoch, from which the retention period of an offset is measured. */
export type RetentionStart = (committed: CommittedOffset) => number;

export const sinceCommit: RetentionStart = (committed) => committed.commitTimestampMs;

/**
 * An instance is bound to one group and is valid for one command or read. Methods that take `atOffset` have no side
 * effects, so read-only requests may use them. The other methods work on the latest state. A `check` method returns
 * 'NONE' to allow the request.
 */
export interface GroupOperations {
  /** Returns the group's entry in a ListGroups response. */
  list(atOffset: Offset): ListedGroup;
  /** Serves DescribeGroups. Each group type has its own describe API, and implements only the method for that API. */
  describeClassic?(atOffset: Offset): DescribedGroup;
  /** Serves ConsumerGroupDescribe. */
  describeConsumer?(atOffset: Offset): DescribedConsumerGroup;

  checkDelete(): ErrorName;
  /** Whether offset expiry deletes the group once it has no offsets left. */
  canExpire(): boolean;
  /** Returns the tombstones that delete the group, but not its offsets, in an order that Kafka can replay. */
  tombstones(): readonly GroupRecord[];

  /** If false, OffsetFetch reports no committed offsets for the group. */
  readonly hasOffsets: boolean;
  checkOffsetCommit(input: OffsetCommitInput): ErrorName;
  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName;
  /** Called when an OffsetCommit request has passed `checkOffsetCommit`. */
  offsetCommitAccepted?(memberId: string, decision: DecisionBuilder): void;
  /** Validates an OffsetFetch request against the group as of `atOffset`, or against its latest state by default. */
  checkOffsetFetch(input: OffsetFetchInput, atOffset?: Offset): ErrorName;
  checkOffsetDelete(): ErrorName;
  /** The offsets of a subscribed topic do not expire, and OffsetDelete refuses to delete them. */
  isSubscribedTo(topic: string): boolean;
  /** The topics of the present members, or null if unknown. During a classic rebalance, `isSubscribedTo` lags behind. */
  presentTopics?(): ReadonlySet<string> | null;
  /** Returns `null` if none of the group's offsets may expire in its current state. */
  offsetRetentionStart(): RetentionStart | null;
}
