/**
 * The group coordinator's state machine over one partition of `__consumer_offsets`. `handle` and `replay` only
 * dispatch. The rebalance protocols are in classic/ and consumer/, offset handling is in offsets/, and group-store.ts
 * and offset-store.ts hold the replayed state. group-operations.ts defines what every group type provides.
 */

import { unreachable } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import type { SnapshotRegistry } from '../../base/timeline-map.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { CoordinatorShard, RecordOrigin } from '../shard.ts';
import { noClassicGroup } from './classic/classic-group-operations.ts';
import { ClassicGroups } from './classic/classic-groups.ts';
import {
  type DeletedGroup,
  type GroupCommand,
  type GroupDecision,
  type GroupEffect,
  type GroupReply,
  type GroupResponse,
  Turn,
} from './commands.ts';
import { ConsumerClassicMembers } from './consumer/consumer-classic-members.ts';
import { noConsumerGroup } from './consumer/consumer-group-description.ts';
import { ConsumerGroups } from './consumer/consumer-groups.ts';
import type { GroupConfig } from './group-config.ts';
import type {
  DescribedConsumerGroup,
  DescribedGroup,
  ListedGroup,
  OffsetFetchInput,
  OffsetFetchResult,
} from './group-coordinator.ts';
import { groupNotFoundMessage } from './group-errors.ts';
import { GroupLookup } from './group-lookup.ts';
import { GroupMigration } from './group-migration.ts';
import type { GroupRecord, OtherGroupRecord } from './group-records.ts';
import { GroupStore } from './group-store.ts';
import { GroupOffsets } from './offsets/group-offsets.ts';
import { OffsetExpiry } from './offsets/offset-expiry.ts';
import { OffsetStore } from './offsets/offset-store.ts';

const EXPIRY_KEY = 'expire offsets';

export class GroupShard implements CoordinatorShard<GroupCommand, GroupResponse, GroupRecord, GroupReply> {
  readonly #config: GroupConfig;
  readonly #groups: GroupStore;
  readonly #offsets: OffsetStore;
  readonly #classic: ClassicGroups;
  readonly #consumer: ConsumerGroups;
  readonly #classicMembers: ConsumerClassicMembers;
  readonly #lookup: GroupLookup;
  readonly #groupOffsets: GroupOffsets;
  readonly #expiry: OffsetExpiry;

  constructor(config: GroupConfig, registry: SnapshotRegistry) {
    this.#config = config;
    this.#groups = new GroupStore(registry);
    this.#offsets = new OffsetStore(registry);
    this.#classic = new ClassicGroups(config, this.#groups);
    this.#consumer = new ConsumerGroups(config.consumer, this.#groups, new GroupMigration(config, this.#classic));
    this.#classicMembers = new ConsumerClassicMembers(config.consumer, this.#consumer);
    this.#lookup = new GroupLookup(config, this.#groups, this.#classic);
    this.#groupOffsets = new GroupOffsets(config, this.#lookup, this.#offsets);
    this.#expiry = new OffsetExpiry(config, this.#lookup, this.#offsets);
  }

  handle(command: GroupCommand, nowMs: number): GroupDecision {
    const turn = new Turn(nowMs);
    switch (command.kind) {
      case 'consumerHeartbeat':
        return turn.decision(this.#consumer.heartbeat(command, turn));
      case 'topicsChanged':
        this.#consumer.topicsChanged(command.names, command.createdAtVersion);
        return turn.decision(null);
      case 'consumerMemberExpired':
        this.#classicMembers.expired(command.groupId, command.memberId);
        this.#consumer.memberExpired(command.groupId, command.memberId, command.cause ?? 'session-timeout', turn);
        return turn.decision(null);
      case 'consumerRebalanceExpired':
        this.#consumer.rebalanceExpired(command.groupId, command.memberId, command.memberEpoch, turn);
        return turn.decision(null);
      case 'resolveConsumerRegexes':
        this.#consumer.resolveRegexes(command.groupId, turn);
        return turn.decision(null);
      case 'joinGroup':
      case 'syncGroup':
      case 'heartbeat':
      case 'leaveGroup':
        return this.#handleClassicProtocol(command, turn);
      case 'classicMemberWritten':
        this.#classicMembers.written(command, turn);
        return turn.decision(null);
      case 'commitOffsets':
        return turn.decision(this.#groupOffsets.commit(command.input, turn));
      case 'commitTransactionalOffsets': {
        const { producerId, producerEpoch, transactionGuard } = command.input;
        const result = this.#groupOffsets.commitTransactional(command.input, turn);
        return { ...turn.decision(result), transaction: { producerId, producerEpoch }, transactionGuard };
      }
      case 'fetchOffsets':
        return turn.decision(this.#groupOffsets.fetch(command.input));
      case 'deleteOffsets':
        return turn.decision(this.#groupOffsets.deleteOffsets(command.groupId, command.topics, turn));
      case 'deleteGroups':
        return turn.decision(command.groupIds.map((groupId) => this.#deleteGroup(groupId, turn)));
      case 'topicsDeleted':
        this.#groupOffsets.topicsDeleted(command.topics, turn, command.groupIds);
        return turn.decision(null, true);
      case 'expireOffsets':
        return this.#expireOffsets(turn);
      case 'groupCreated':
        this.#classic.groupCreated(command.requestId, command.error, turn);
        return turn.decision(null);
      case 'assignmentWritten':
        this.#classic.assignmentWritten(command, turn);
        return turn.decision(null);
      case 'staticMemberWritten':
        this.#classic.staticMemberWritten(command, turn);
        return turn.decision(null);
      case 'memberExpired':
      case 'initialDelayPassed':
      case 'joinPhaseExpired':
      case 'syncPhaseExpired':
        this.#timerFired(command, turn);
        return turn.decision(null);
      default:
        return unreachable(command);
    }
  }

  /**
   * Routes a classic-protocol request. A classic member may belong to a classic group or to a non-empty KIP-848 group.
   */
  #handleClassicProtocol(
    command: Extract<GroupCommand, { kind: 'joinGroup' | 'syncGroup' | 'heartbeat' | 'leaveGroup' }>,
    turn: Turn,
  ): GroupDecision {
    const mixed = this.#consumer.get('input' in command ? command.input.groupId : command.groupId);
    switch (command.kind) {
      case 'joinGroup':
        if (mixed === undefined || mixed.memberCount === 0) this.#classic.join(command, turn);
        else this.#classicMembers.join(mixed, command, turn);
        return turn.decision(null);
      case 'syncGroup':
        if (mixed === undefined) this.#classic.sync(command, turn);
        else this.#classicMembers.sync(mixed, command, turn);
        return turn.decision(null);
      case 'heartbeat':
        return turn.decision(
          mixed === undefined
            ? this.#classic.heartbeat(command.input, turn)
            : this.#classicMembers.heartbeat(mixed, command.input, turn),
        );
      case 'leaveGroup':
        return turn.decision(
          mixed === undefined
            ? this.#classic.leave(command.groupId, command.members, turn)
            : this.#classicMembers.leave(mixed, command.members, turn),
        );
    }
  }

  #timerFired(
    command: Extract<
      GroupCommand,
      { kind: 'memberExpired' | 'initialDelayPassed' | 'joinPhaseExpired' | 'syncPhaseExpired' }
    >,
    turn: Turn,
  ): void {
    const group = this.#classic.get(command.groupId);
    if (group === undefined) return;
    const { rebalance } = this.#classic;
    switch (command.kind) {
      case 'memberExpired':
        rebalance.memberExpired(group, command.memberId, turn);
        return;
      case 'initialDelayPassed':
        rebalance.initialDelayPassed(group, command, turn);
        return;
      case 'joinPhaseExpired':
        rebalance.completeJoin(group, turn);
        return;
      case 'syncPhaseExpired':
        rebalance.syncPhaseExpired(group, command.generationId, turn);
        return;
      default:
        unreachable(command);
    }
  }

  #expireOffsets(turn: Turn): GroupDecision {
    const isOver = this.#expiry.piece(turn);
    this.#scheduleExpiry(turn, isOver ? this.#config.offsetsRetentionCheckIntervalMs : 0);
    return turn.decision(null, true);
  }

  #deleteGroup(groupId: string, turn: Turn): DeletedGroup {
    const group = this.#lookup.forWrite(groupId);
    if (group === undefined) return { groupId, error: 'GROUP_ID_NOT_FOUND' };
    const error = group.checkDelete();
    if (error === 'NONE') {
      this.#groupOffsets.deleteAll(groupId, turn);
      turn.records.push(...group.tombstones());
    }
    return { groupId, error };
  }

  replay(record: GroupRecord, origin: RecordOrigin): void {
    switch (record.kind) {
      case 'offsetCommit':
        if (record.value !== null) this.#groups.replayOffsetOf(record.groupId);
        this.#offsets.replay(record, origin);
        return;
      case 'groupMetadata':
        this.#groups.replayGroupMetadata(record);
        if (record.value === null) this.#classic.forget(record.groupId);
        return;
      case 'other':
        this.#groups.replayOther(record);
        return;
      default:
        this.#groups.replayConsumer(record);
    }
  }

  replayEndTransaction(end: {
    readonly producerId: number;
    readonly producerEpoch: number;
    readonly committed: boolean;
  }): void {
    this.#offsets.replayEndTransaction(end);
  }

  loaded(nowMs: number): GroupDecision {
    const turn = new Turn(nowMs);
    this.#classic.loaded(turn);
    this.#consumer.loaded(turn);
    this.#scheduleExpiry(turn, this.#config.offsetsRetentionCheckIntervalMs);
    return turn.decision(null);
  }

  unloaded(): readonly GroupEffect[] {
    return this.#classic.unloaded();
  }

  rolledBack(error: ErrorName): readonly GroupEffect[] {
    return this.#classic.rolledBack(error);
  }

  #scheduleExpiry(turn: Turn, delayMs: number): void {
    turn.scheduleLongWork(EXPIRY_KEY, delayMs, { kind: 'expireOffsets' });
  }

  // Reads see the committed groups and offsets, but the current soft state of a classic group.

  fetchCommitted(input: OffsetFetchInput, committedOffset: Offset): OffsetFetchResult {
    return this.#groupOffsets.fetch(input, committedOffset);
  }

  describe(groupId: string, committedOffset: Offset): DescribedGroup {
    const group = this.#lookup.forRead(groupId, committedOffset);
    return (
      group?.describeClassic?.(committedOffset) ??
      noClassicGroup(groupId, groupNotFoundMessage(groupId, 'classic', group !== undefined))
    );
  }

  describeConsumer(groupId: string, committedOffset: Offset): DescribedConsumerGroup {
    const group = this.#lookup.forRead(groupId, committedOffset);
    return (
      group?.describeConsumer?.(committedOffset) ??
      noConsumerGroup(groupId, groupNotFoundMessage(groupId, 'consumer', group !== undefined))
    );
  }

  groupIds(committedOffset: Offset): string[] {
    return [...this.#groups.groupIds(committedOffset)];
  }

  /** Includes groups whose offsets are not committed yet. */
  groupIdsWithOffsets(): string[] {
    return this.#offsets.groupIds();
  }

  offsetCountOf(groupId: string): number {
    return this.#offsets.countOf(groupId);
  }

  /** Lists the given groups, skipping those that do not exist. */
  list(committedOffset: Offset, groupIds: readonly string[] = this.groupIds(committedOffset)): readonly ListedGroup[] {
    return groupIds.flatMap((groupId) => this.#lookup.forRead(groupId, committedOffset)?.list(committedOffset) ?? []);
  }

  /** Returns the records that are not decoded (those of share and streams groups), unchanged. */
  otherRecords(): readonly OtherGroupRecord[] {
    return this.#groups.otherRecords();
  }
}
