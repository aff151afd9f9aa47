/**
 * The commands of a group shard: requests, timers, and the results of earlier writes. Ids and times arrive with the
 * command or as `nowMs`. `requestId` identifies a request whose response may be delayed.
 */

import type { BrokerEvent } from '../../base/event-log.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { Decision, Effect } from '../shard.ts';
import type {
  ConsumerGroupHeartbeatInput,
  ConsumerGroupHeartbeatResult,
  GroupClient,
  HeartbeatInput,
  JoinGroupInput,
  JoinGroupResult,
  LeaveGroupResult,
  LeavingMember,
  OffsetCommitInput,
  OffsetCommitResult,
  OffsetDeleteResult,
  OffsetFetchInput,
  OffsetFetchResult,
  SyncGroupInput,
  SyncGroupResult,
  TransactionalOffsetCommitInput,
} from './group-coordinator.ts';
import type { ExpiryCause } from './group-events.ts';
import type { GroupRecord } from './group-records.ts';
import type { ShareCommand, ShareResponses } from './share/share-commands.ts';
import type { StreamsCommand, StreamsResponses } from './streams/streams-commands.ts';

export interface JoinGroupCommand {
  readonly kind: 'joinGroup';
  readonly requestId: number;
  readonly input: JoinGroupInput;
  readonly client: GroupClient;
  /** The random part of the new member id. It is used only if a classic group has to generate a member id. */
  readonly newMemberIdSuffix: string;
  /** The id for a new member if the group is a KIP-848 group. */
  readonly newMemberId: string;
}

export interface SyncGroupCommand {
  readonly kind: 'syncGroup';
  readonly requestId: number;
  readonly input: SyncGroupInput;
}

/**
 * Reports the result of writing the group's record after a static member restarted. The command carries the member's
 * old values, so that they can be restored if the write failed.
 */
export interface StaticMemberWrittenCommand {
  readonly kind: 'staticMemberWritten';
  readonly groupId: string;
  readonly requestId: number;
  readonly groupInstanceId: string;
  readonly oldMemberId: string;
  readonly newMemberId: string;
  readonly oldLeader: string | null;
  readonly oldRebalanceTimeoutMs: number;
  readonly oldSessionTimeoutMs: number;
  readonly oldProtocols: readonly { readonly name: string; readonly metadata: Buffer }[];
  readonly supportsSkippingAssignment: boolean;
  readonly error: ErrorName | null;
}

export interface AssignmentWrittenCommand {
  readonly kind: 'assignmentWritten';
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly assignments: ReadonlyMap<string, Buffer>;
  readonly error: ErrorName | null;
}

export interface ConsumerHeartbeatCommand {
  readonly kind: 'consumerHeartbeat';
  readonly input: ConsumerGroupHeartbeatInput;
  readonly client: GroupClient;
  /** The id for a new member whose client lets the broker choose it (ConsumerGroupHeartbeat v0). */
  readonly newMemberId: string;
}

/**
 * Reports that the records for a classic member's JoinGroup or SyncGroup request to a KIP-848 group were committed, or
 * that writing them failed.
 */
export interface ClassicMemberWrittenCommand {
  readonly kind: 'classicMemberWritten';
  readonly groupId: string;
  readonly memberId: string;
  readonly requestId: number;
  readonly sessionTimeoutMs: number;
  /**
   * After a JoinGroup request, this is the time limit within which the member must send SyncGroup. After a SyncGroup
   * request, it is `null`.
   */
  readonly syncTimeoutMs: number | null;
  readonly result:
    | { readonly kind: 'joinGroup'; readonly result: JoinGroupResult }
    | { readonly kind: 'syncGroup'; readonly result: SyncGroupResult };
  readonly error: ErrorName | null;
}

export interface RestoredOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: Offset;
  readonly metadata: string;
}

export interface GroupReset {
  /** The topics that were emptied, with the new log start offset of each partition. */
  readonly topics: ReadonlyMap<string, { readonly topicId: Uuid; readonly startOffsets: readonly Offset[] }>;
  /** The offsets to commit, by group id. They belong to `topics`. */
  readonly offsets: ReadonlyMap<string, readonly RestoredOffset[]>;
  /** The topics that each restored group covers until a member joins it, by group id. */
  readonly subscriptions?: ReadonlyMap<string, readonly string[]>;
  /** The topics that were left alone, whose committed offsets stay as they are. */
  readonly keptTopics: ReadonlySet<string>;
}

export type GroupCommand =
  | ShareCommand
  | StreamsCommand
  | ClassicMemberWrittenCommand
  | ConsumerHeartbeatCommand
  | JoinGroupCommand
  | SyncGroupCommand
  | { readonly kind: 'heartbeat'; readonly input: HeartbeatInput }
  | { readonly kind: 'leaveGroup'; readonly groupId: string; readonly members: readonly LeavingMember[] }
  | { readonly kind: 'commitOffsets'; readonly input: OffsetCommitInput }
  | { readonly kind: 'commitTransactionalOffsets'; readonly input: TransactionalOffsetCommitInput }
  | { readonly kind: 'fetchOffsets'; readonly input: OffsetFetchInput }
  | {
      readonly kind: 'deleteOffsets';
      readonly groupId: string;
      readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
    }
  | { readonly kind: 'deleteGroups'; readonly groupIds: readonly string[] }
  | { readonly kind: 'restoreSubscription'; readonly groupId: string; readonly topics: readonly string[] }
  | { readonly kind: 'forgetTopics'; readonly names: readonly string[] }
  | { readonly kind: 'resetGroups'; readonly groupIds: readonly string[]; readonly reset: GroupReset }
  | {
      readonly kind: 'topicsDeleted';
      /** The groups whose offsets are removed. If this field is absent, the command covers all groups of the shard. */
      readonly groupIds?: readonly string[];
      readonly topics: readonly {
        readonly name: string;
        readonly topicId: Uuid;
        readonly partitions: readonly number[];
      }[];
    }
  | {
      readonly kind: 'topicsChanged';
      readonly names: readonly string[];
      /** The offset of the metadata image in which topics were created, or null if this change created no topics. */
      readonly createdAtVersion: number | null;
    }
  // The control API.
  /** `memberId` may also be the instance id of a static member. */
  | { readonly kind: 'expireMember'; readonly groupId: string; readonly memberId: string; readonly cause?: ExpiryCause }
  /** Runs one slice of an expiry pass that is independent of the periodic one. The response is true after the last. */
  | { readonly kind: 'expireOffsetsNow'; readonly isFirstSlice: boolean }
  // Timers.
  | {
      readonly kind: 'consumerMemberExpired';
      readonly groupId: string;
      readonly memberId: string;
      /**
       * This field is absent if the session timed out. It is set if a classic member did not send JoinGroup or
       * SyncGroup within its rebalance timeout.
       */
      readonly cause?: 'rebalance-timeout';
    }
  | {
      readonly kind: 'consumerRebalanceExpired';
      readonly groupId: string;
      readonly memberId: string;
      readonly memberEpoch: number;
    }
  | ({ readonly kind: 'resolveConsumerRegexes'; readonly groupId: string } & Pick<GroupClient, 'mayDescribe'>)
  | { readonly kind: 'memberExpired'; readonly groupId: string; readonly memberId: string }
  | {
      readonly kind: 'initialDelayPassed';
      readonly groupId: string;
      readonly delayMs: number;
      readonly remainingMs: number;
    }
  | { readonly kind: 'joinPhaseExpired'; readonly groupId: string }
  | { readonly kind: 'syncPhaseExpired'; readonly groupId: string; readonly generationId: number }
  | { readonly kind: 'expireOffsets' }
  // The results of earlier writes.
  | {
      readonly kind: 'groupCreated';
      readonly groupId: string;
      readonly requestId: number;
      readonly error: ErrorName | null;
    }
  | AssignmentWrittenCommand
  | StaticMemberWrittenCommand;

export type DeletedGroup = { readonly groupId: string; readonly error: ErrorName; readonly message?: string };

export type MemberExpiry =
  | { readonly kind: 'expired' }
  | { readonly kind: 'unknownGroup' }
  | { readonly kind: 'unknownMember'; readonly memberIds: readonly string[] };

/** The response type of each kind of command. joinGroup and syncGroup respond through a reply effect instead. */
export interface GroupResponses extends ShareResponses, StreamsResponses {
  consumerHeartbeat: ConsumerGroupHeartbeatResult;
  topicsChanged: null;
  classicMemberWritten: null;
  consumerMemberExpired: null;
  consumerRebalanceExpired: null;
  resolveConsumerRegexes: null;
  joinGroup: null;
  syncGroup: null;
  heartbeat: ErrorName;
  leaveGroup: LeaveGroupResult;
  commitOffsets: OffsetCommitResult;
  commitTransactionalOffsets: OffsetCommitResult;
  fetchOffsets: OffsetFetchResult;
  deleteOffsets: OffsetDeleteResult;
  deleteGroups: readonly DeletedGroup[];
  resetGroups: null;
  restoreSubscription: null;
  forgetTopics: null;
  topicsDeleted: null;
  memberExpired: null;
  initialDelayPassed: null;
  joinPhaseExpired: null;
  syncPhaseExpired: null;
  expireOffsets: null;
  expireOffsetsNow: boolean;
  expireMember: MemberExpiry;
  groupCreated: null;
  assignmentWritten: null;
  staticMemberWritten: null;
}

export type GroupResponse = GroupResponses[GroupCommand['kind']];

export type GroupReply =
  | { readonly kind: 'joinGroup'; readonly requestId: number; readonly result: JoinGroupResult }
  | { readonly kind: 'syncGroup'; readonly requestId: number; readonly result: SyncGroupResult };

export type GroupEffect = Effect<GroupCommand, GroupReply>;
export type GroupDecision = Decision<GroupCommand, GroupResponse, GroupRecord, GroupReply>;

const NO_BYTES = Buffer.alloc(0);

export function joinGroupFailure(memberId: string, error: ErrorName): JoinGroupResult {
  return {
    error,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  };
}

export function syncGroupFailure(error: ErrorName): SyncGroupResult {
  return { error, protocolType: null, protocolName: null, assignment: NO_BYTES };
}

/** Collects the records, effects and events of one command. */
export class DecisionBuilder {
  readonly nowMs: number;
  readonly records: GroupRecord[] = [];
  readonly effects: GroupEffect[] = [];
  readonly events: BrokerEvent[] = [];
  settled: ((error: ErrorName | null) => GroupCommand) | undefined;

  constructor(nowMs: number) {
    this.nowMs = nowMs;
  }

  replyToJoin(requestId: number, result: JoinGroupResult): void {
    this.effects.push({ kind: 'reply', reply: { kind: 'joinGroup', requestId, result } });
  }

  replyToSync(requestId: number, result: SyncGroupResult): void {
    this.effects.push({ kind: 'reply', reply: { kind: 'syncGroup', requestId, result } });
  }

  schedule(key: string, delayMs: number, command: GroupCommand): void {
    this.effects.push({ kind: 'schedule', key, delayMs: Math.max(0, delayMs), command });
  }

  /** Schedules a command that runs within the time budget for background work. See `longWork` in `Effect`. */
  scheduleLongWork(key: string, delayMs: number, command: GroupCommand): void {
    this.effects.push({ kind: 'schedule', key, delayMs, command, longWork: true });
  }

  cancel(key: string): void {
    this.effects.push({ kind: 'cancel', key });
  }

  /** Discards everything collected so far, because the request turned out to be invalid. */
  discard(): void {
    this.records.length = 0;
    this.effects.length = 0;
    this.events.length = 0;
    this.settled = undefined;
  }

  build(response: GroupResponse, divisible?: true): GroupDecision {
    return {
      records: this.records,
      response,
      effects: this.effects,
      ...(this.events.length === 0 ? {} : { events: this.events }),
      ...(this.settled === undefined ? {} : { settled: this.settled }),
      ...(divisible === undefined ? {} : { divisible }),
    };
  }
}
