/**
 * The group coordinator's state machine over one partition of `__consumer_offsets`. `handle` and `replay` only
 * dispatch. The rebalance protocols are in classic/ and consumer/, offset handling is in offsets/, and group-store.ts
 * and offset-store.ts hold the replayed state. group-operations.ts defines what every group type provides.
 */

import { unreachable } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import type { SnapshotRegistry } from '../../base/timeline-map.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { CoordinatorShard, RecordOrigin } from '../shard.ts';
import { noClassicGroup } from './classic/classic-group-operations.ts';
import { ClassicGroups } from './classic/classic-groups.ts';
import {
  DecisionBuilder,
  type DeletedGroup,
  type GroupCommand,
  type GroupDecision,
  type GroupEffect,
  type GroupReply,
  type GroupResponse,
  type MemberExpiry,
} from './commands.ts';
import { ConsumerClassicMembers } from './consumer/consumer-classic-members.ts';
import { noConsumerGroup } from './consumer/consumer-group-description.ts';
import { ConsumerGroups } from './consumer/consumer-groups.ts';
import type { GroupTopics } from './former-topics.ts';
import type { GroupConfig } from './group-config.ts';
import type {
  DescribedConsumerGroup,
  DescribedGroup,
  ListedGroup,
  ListedMember,
  OffsetFetchInput,
  OffsetFetchResult,
} from './group-coordinator.ts';
import { groupNotFoundMessage } from './group-errors.ts';
import { GroupLookup } from './group-lookup.ts';
import { GroupMigration } from './group-migration.ts';
import type { GroupRecord, OtherGroupRecord } from './group-records.ts';
import { GroupStore } from './group-store.ts';
import { type AssignedMember, assignedMember } from './member-assignments.ts';
import { isRecordOf } from './modern/modern-records.ts';
import { GroupOffsets } from './offsets/group-offsets.ts';
import { resetGroup, restoreSubscription } from './offsets/group-reset.ts';
import { OffsetExpiry } from './offsets/offset-expiry.ts';
import { OffsetStore } from './offsets/offset-store.ts';
import { isShareCommand } from './share/share-commands.ts';
import { ShareGroups } from './share/share-groups.ts';
import type { StreamsGroup } from './streams/streams-group.ts';
import { StreamsGroups } from './streams/streams-groups.ts';

const EXPIRY_KEY = 'expire offsets';

export class GroupShard implements CoordinatorShard<GroupCommand, GroupResponse, GroupRecord, GroupReply> {
  readonly #config: GroupConfig;
  readonly #groups: GroupStore;
  readonly #offsets: OffsetStore;
  readonly #classic: ClassicGroups;
  /** These are created on first use, because most shards have only classic groups, or none. */
  readonly #created: {
    consumer?: ConsumerGroups;
    classicMembers?: ConsumerClassicMembers;
    share?: ShareGroups;
    streams?: StreamsGroups;
  } = {};
  readonly #lookup: GroupLookup;
  readonly #groupOffsets: GroupOffsets;
  readonly #expiry: OffsetExpiry;
  #requestedExpiry: OffsetExpiry | null = null;

  constructor(config: GroupConfig, registry: SnapshotRegistry) {
    this.#config = config;
    this.#groups = new GroupStore(registry);
    this.#offsets = new OffsetStore(registry);
    this.#classic = new ClassicGroups(config, this.#groups);
    this.#lookup = new GroupLookup(config, this.#groups, this.#classic);
    this.#groupOffsets = new GroupOffsets(config, this.#lookup, this.#offsets);
    this.#expiry = new OffsetExpiry(config, this.#lookup, this.#offsets);
  }

  get share(): ShareGroups {
    this.#created.share ??= new ShareGroups(this.#config.share, this.#groups);
    return this.#created.share;
  }

  get #consumer(): ConsumerGroups {
    this.#created.consumer ??= new ConsumerGroups(
      this.#config.consumer,
      this.#groups,
      new GroupMigration(this.#config, this.#classic),
    );
    return this.#created.consumer;
  }

  get #classicMembers(): ConsumerClassicMembers {
    this.#created.classicMembers ??= new ConsumerClassicMembers(this.#config.consumer, this.#consumer);
    return this.#created.classicMembers;
  }

  get #streams(): StreamsGroups {
    this.#created.streams ??= new StreamsGroups(this.#config.streams, this.#groups, this.#classic);
    return this.#created.streams;
  }

  /** Whether the command `topicsChanged` has any effect. It has none on classic groups and streams groups. */
  get tracksTopics(): boolean {
    return this.#created.consumer !== undefined || this.#created.share !== undefined;
  }

  /** Whether the command `forgetTopics` has any effect. */
  get hasFormerTopics(): boolean {
    return !this.#groups.formerTopics.isEmpty;
  }

  handle(command: GroupCommand, nowMs: number): GroupDecision {
    const decision = new DecisionBuilder(nowMs);
    if (isShareCommand(command)) return decision.build(this.share.handle(command, decision));

    switch (command.kind) {
      case 'streamsHeartbeat':
      case 'streamsDescriptionStored':
      case 'streamsSessionExpired':
      case 'streamsRebalanceExpired':
      case 'streamsInitialDelayPassed':
        return decision.build(this.#streams.handle(command, decision));

      case 'consumerHeartbeat':
        return decision.build(this.#consumer.heartbeat(command, decision));
      case 'topicsChanged':
        this.#created.consumer?.topicsChanged(command.names, command.createdAtVersion);
        if (!this.#groups.shareGroups().next().done) this.share.topicsChanged(command.names, decision);
        return decision.build(null, true);
      case 'consumerMemberExpired':
        this.#classicMembers.expired(command.groupId, command.memberId);
        this.#consumer.memberExpired(command.groupId, command.memberId, command.cause ?? 'session-timeout', decision);
        return decision.build(null);
      case 'consumerRebalanceExpired':
        this.#consumer.rebalanceExpired(command.groupId, command.memberId, command.memberEpoch, decision);
        return decision.build(null);
      case 'resolveConsumerRegexes':
        this.#consumer.resolveRegexes(command.groupId, command.mayDescribe, decision);
        return decision.build(null);

      case 'joinGroup':
      case 'syncGroup':
      case 'heartbeat':
      case 'leaveGroup':
        return this.#handleClassicProtocol(command, decision);
      case 'classicMemberWritten':
        this.#classicMembers.written(command, decision);
        return decision.build(null);

      case 'commitOffsets':
        return decision.build(this.#groupOffsets.commit(command.input, decision));
      case 'commitTransactionalOffsets': {
        const { producerId, producerEpoch, transactionGuard } = command.input;
        const result = this.#groupOffsets.commitTransactional(command.input, decision);
        return { ...decision.build(result), transaction: { producerId, producerEpoch }, transactionGuard };
      }
      case 'fetchOffsets':
        return decision.build(this.#groupOffsets.fetch(command.input));
      case 'deleteOffsets':
        return decision.build(this.#groupOffsets.deleteOffsets(command.groupId, command.topics, decision));
      case 'deleteGroups':
        return decision.build(command.groupIds.map((groupId) => this.#deleteGroup(groupId, decision)));
      case 'resetGroups':
        for (const groupId of command.groupIds) {
          const group = this.#lookup.forWrite(groupId);
          const knownTopics = this.topicsOf(groupId)?.topics ?? [];
          resetGroup({ groupId, group, store: this.#offsets, knownTopics }, command.reset, decision);
        }
        return decision.build(null, true);
      case 'restoreSubscription':
        if (this.#lookup.forWrite(command.groupId) === undefined)
          restoreSubscription(command.groupId, command.topics, decision);
        return decision.build(null);
      case 'forgetTopics':
        this.#groups.formerTopics.topicsDeleted(command.names);
        return decision.build(null, true);
      case 'topicsDeleted':
        this.#groupOffsets.topicsDeleted(command.topics, decision, command.groupIds);
        return decision.build(null, true);
      case 'expireOffsets':
        return this.#expireOffsets(decision);
      case 'expireOffsetsNow':
        if (command.isFirstSlice) this.#requestedExpiry = null;
        this.#requestedExpiry ??= new OffsetExpiry(this.#config, this.#lookup, this.#offsets);
        return decision.build(this.#requestedExpiry.runSlice(decision), true);

      case 'expireMember':
        return decision.build(this.#expireMember(command, decision));
      case 'groupCreated':
        this.#classic.groupCreated(command.requestId, command.error, decision);
        return decision.build(null);
      case 'assignmentWritten':
        this.#classic.assignmentWritten(command, decision);
        return decision.build(null);
      case 'staticMemberWritten':
        this.#classic.staticMemberWritten(command, decision);
        return decision.build(null);
      case 'memberExpired':
      case 'initialDelayPassed':
      case 'joinPhaseExpired':
      case 'syncPhaseExpired':
        this.#timerFired(command, decision);
        return decision.build(null);
      default:
        return unreachable(command);
    }
  }

  /**
   * Routes a classic-protocol request. A classic member may belong to a classic group or to a non-empty KIP-848 group.
   */
  #handleClassicProtocol(
    command: Extract<GroupCommand, { kind: 'joinGroup' | 'syncGroup' | 'heartbeat' | 'leaveGroup' }>,
    decision: DecisionBuilder,
  ): GroupDecision {
    const group = this.#groups.get('input' in command ? command.input.groupId : command.groupId);
    const consumerGroup = group?.kind === 'consumer' ? group : undefined;
    switch (command.kind) {
      case 'joinGroup':
        if (consumerGroup === undefined || consumerGroup.memberCount === 0) this.#classic.join(command, decision);
        else this.#classicMembers.join(consumerGroup, command, decision);
        return decision.build(null);
      case 'syncGroup':
        if (consumerGroup === undefined) this.#classic.sync(command, decision);
        else this.#classicMembers.sync(consumerGroup, command, decision);
        return decision.build(null);
      case 'heartbeat':
        return decision.build(
          consumerGroup === undefined
            ? this.#classic.heartbeat(command.input, decision)
            : this.#classicMembers.heartbeat(consumerGroup, command.input, decision),
        );
      case 'leaveGroup':
        return decision.build(
          consumerGroup === undefined
            ? this.#classic.leave(command.groupId, command.members, decision)
            : this.#classicMembers.leave(consumerGroup, command.members, decision),
        );
    }
  }

  #timerFired(
    command: Extract<
      GroupCommand,
      { kind: 'memberExpired' | 'initialDelayPassed' | 'joinPhaseExpired' | 'syncPhaseExpired' }
    >,
    decision: DecisionBuilder,
  ): void {
    const group = this.#classic.get(command.groupId);
    if (group === undefined) return;
    const { rebalance } = this.#classic;
    switch (command.kind) {
      case 'memberExpired':
        rebalance.memberExpired(group, command.memberId, decision);
        return;
      case 'initialDelayPassed':
        rebalance.initialDelayPassed(group, command, decision);
        return;
      case 'joinPhaseExpired':
        rebalance.completeJoin(group, decision);
        return;
      case 'syncPhaseExpired':
        rebalance.syncPhaseExpired(group, command.generationId, decision);
        return;
      default:
        unreachable(command);
    }
  }

  /** Unlike a timer, this also expires a classic member that is waiting for a JoinGroup or SyncGroup response. */
  #expireMember(
    { groupId, memberId, cause = 'session-timeout' }: Extract<GroupCommand, { kind: 'expireMember' }>,
    decision: DecisionBuilder,
  ): MemberExpiry {
    if (this.#lookup.forWrite(groupId) === undefined) return { kind: 'unknownGroup' };
    if (this.share.has(groupId)) return this.share.expireMember(groupId, memberId, decision, cause);
    const consumerGroup = this.#consumer.get(groupId);
    const classicGroup = consumerGroup === undefined ? this.#classic.get(groupId) : undefined;
    if (cause === 'disconnected' && classicGroup?.pendingJoinMembers.has(memberId)) {
      this.#classic.rebalance.memberExpired(classicGroup, memberId, decision);
      return { kind: 'expired' };
    }
    const classicMembers = [...(classicGroup?.members.values() ?? [])];
    const streamsGroup = this.#streams.get(groupId);
    const otherGroup = consumerGroup ?? streamsGroup;
    const members =
      otherGroup === undefined
        ? classicMembers.map(({ memberId, groupInstanceId }) => ({ memberId, instanceId: groupInstanceId }))
        : [...otherGroup.members()];
    const found = members.find((member) => member.memberId === memberId || member.instanceId === memberId)?.memberId;
    if (found === undefined)
      return {
        kind: 'unknownMember',
        memberIds: members.flatMap((member) => [member.memberId, member.instanceId ?? []].flat()),
      };
    if (streamsGroup !== undefined) this.#streams.sessionExpired(groupId, found, decision, cause);
    else if (classicGroup === undefined) {
      this.#classicMembers.expired(groupId, found);
      this.#consumer.memberExpired(groupId, found, cause, decision);
    } else this.#classic.rebalance.endSession(classicGroup, classicGroup.members.get(found)!, decision, cause);
    return { kind: 'expired' };
  }

  #expireOffsets(decision: DecisionBuilder): GroupDecision {
    const isPassComplete = this.#expiry.runSlice(decision);
    this.#scheduleExpiry(decision, isPassComplete ? this.#config.offsetsRetentionCheckIntervalMs : 0);
    return decision.build(null, true);
  }

  #deleteGroup(groupId: string, decision: DecisionBuilder): DeletedGroup {
    const group = this.#lookup.forWrite(groupId);
    if (group === undefined) return { groupId, error: 'GROUP_ID_NOT_FOUND' };
    const error = group.checkDelete();
    if (error === 'NONE') {
      this.#groupOffsets.deleteAll(groupId, decision);
      decision.records.push(...group.tombstones());
    }
    return { groupId, error };
  }

  replay(record: GroupRecord, origin: RecordOrigin): void {
    switch (record.kind) {
      case 'offsetCommit':
        if (record.value !== null) this.#groups.replayOffsetOf(record.groupId, record.topic);
        else this.#groups.formerTopics.replayTombstone(record);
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
        if (isRecordOf('share', record)) this.#groups.replayShare(record);
        else if (isRecordOf('streams', record)) this.#groups.replayStreams(record);
        else this.#groups.replayConsumer(record);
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
    const decision = new DecisionBuilder(nowMs);
    this.#classic.loaded(decision);
    const kinds = new Set(Array.from(this.#groups.entries(), ([, { kind }]) => kind));
    if (kinds.has('consumer')) this.#consumer.loaded(decision);
    if (kinds.has('share')) this.share.loaded(decision);
    if (kinds.has('streams')) this.#streams.loaded(decision);
    this.#scheduleExpiry(decision, this.#config.offsetsRetentionCheckIntervalMs);
    return decision.build(null);
  }

  unloaded(): readonly GroupEffect[] {
    return this.#classic.unloaded();
  }

  rolledBack(error: ErrorName): readonly GroupEffect[] {
    return this.#classic.rolledBack(error);
  }

  #scheduleExpiry(decision: DecisionBuilder, delayMs: number): void {
    decision.scheduleLongWork(EXPIRY_KEY, delayMs, { kind: 'expireOffsets' });
  }

  // The methods below read groups and offsets from the committed state. The exception is a classic group, which is
  // listed and described from its current soft state.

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

  /** Returns the latest members of a group of any type. */
  members(groupId: string, committedOffset: Offset): ListedMember[] {
    const group = this.#groups.get(groupId);
    if (group === undefined) return [];
    const members: readonly (Omit<ListedMember, 'groupId' | 'instanceId'> & Partial<ListedMember>)[] =
      group.kind === 'classic'
        ? this.describe(groupId, committedOffset).members.map((each) => ({ ...each, instanceId: each.groupInstanceId }))
        : [...group.members()];
    return members.map(({ memberId, instanceId = null, clientId, clientHost }) => {
      return { groupId, memberId, instanceId, clientId, clientHost };
    });
  }

  /** Includes the IDs that were handed out with MEMBER_ID_REQUIRED, because a rebalance waits for them too. */
  dynamicMemberIds(groupId: string, committedOffset: Offset): string[] {
    const pending = this.#groups.get(groupId)?.kind === 'classic' ? this.#classic.get(groupId)?.pendingJoinMembers : [];
    const members = this.members(groupId, committedOffset).filter(({ instanceId }) => instanceId === null);
    return [...members.map(({ memberId }) => memberId), ...(pending ?? [])];
  }

  /** Returns nothing for a share or streams group. */
  assignedMembers(groupId: string, image: MetadataImage): AssignedMember[] {
    const group = this.#groups.get(groupId);
    const members = group?.kind === 'consumer' ? group.members() : this.#classic.get(groupId)?.members.values();
    return [...(members ?? [])].map((member) => assignedMember(member, image));
  }

  /** Reads the latest state, because a classic group's description is ahead of the committed state too. */
  topicsOf(groupId: string): GroupTopics | null {
    return this.#groups.topicsOf(groupId);
  }

  wasDeleted(groupId: string): boolean {
    return this.#groups.wasDeleted(groupId);
  }

  /** Returns the streams group as of `atOffset`. If there is none, returns the message for GROUP_ID_NOT_FOUND. */
  streamsGroup(groupId: string, atOffset: Offset): StreamsGroup | string {
    const group = this.#groups.get(groupId, atOffset);
    return group?.kind === 'streams' ? group : groupNotFoundMessage(groupId, 'streams', group !== undefined);
  }

  /** Returns null if there is no such group. */
  groupType(groupId: string): 'classic' | 'consumer' | 'share' | 'streams' | null {
    return this.#groups.get(groupId)?.kind ?? null;
  }

  groupIds(committedOffset: Offset): string[] {
    return [...this.#groups.groupIds(committedOffset)];
  }

  /** Returns the ids of the groups that have offsets, including offsets that are not committed yet. */
  groupIdsWithOffsets(): string[] {
    return this.#offsets.groupIds();
  }

  offsetsOf(groupId: string): ReturnType<OffsetStore['all']> {
    return this.#offsets.all(groupId);
  }

  offsetCountOf(groupId: string): number {
    return this.#offsets.countOf(groupId);
  }

  /** Lists the given groups, skipping those that do not exist. */
  list(committedOffset: Offset, groupIds: readonly string[] = this.groupIds(committedOffset)): readonly ListedGroup[] {
    return groupIds.flatMap((groupId) => this.#lookup.forRead(groupId, committedOffset)?.list(committedOffset) ?? []);
  }

  /** Returns the records that Ottla preserves as bytes without decoding them. */
  otherRecords(): readonly OtherGroupRecord[] {
    return this.#groups.otherRecords();
  }
}
