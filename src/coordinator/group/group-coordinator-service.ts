/**
 * A broker's group coordinator. It routes each request to the group's shard, generates request and member ids, waits
 * for the response, and maps write failures to errors that group clients handle.
 */

import type { Clock, Timer } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import type { Logger } from '../../base/logger.ts';
import { clampLong } from '../../base/long.ts';
import type { Random } from '../../base/random.ts';
import { mapInSteps, runTimeSliced, runToCompletion } from '../../base/steps.ts';
import type { TimeBudget } from '../../base/time-budget.ts';
import { randomUuid, type Uuid } from '../../base/uuid.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { CompressionType } from '../../wire/records/record-batch.ts';
import type { CoordinatorCounters } from '../counters.ts';
import { partitionForKey } from '../partition-for-key.ts';
import type { PartitionWriter, TransactionGuard } from '../partition-writer.ts';
import { CoordinatorRuntime } from '../runtime.ts';
import type { Outcome, TransactionEnd } from '../shard.ts';
import {
  type DeletedGroup,
  type GroupCommand,
  type GroupReply,
  type GroupReset,
  type GroupResponse,
  type GroupResponses,
  joinGroupFailure,
  type MemberExpiry,
  syncGroupFailure,
} from './commands.ts';
import { noConsumerGroup } from './consumer/consumer-group-description.ts';
import { validateConsumerHeartbeat } from './consumer/consumer-heartbeat-check.ts';
import { submitInChunks } from './group-chunks.ts';
import type { GroupConfig } from './group-config.ts';
import type { ListedMember } from './group-coordinator.ts';
import {
  type ConsumerGroupHeartbeatInput,
  type ConsumerGroupHeartbeatResult,
  type DescribedConsumerGroup,
  type DescribedGroup,
  GROUP_METADATA_TOPIC,
  type GroupClient,
  type GroupCoordinator,
  type GroupCoordinatorEvents,
  type HeartbeatInput,
  type JoinGroupInput,
  type JoinGroupResult,
  type LeaveGroupResult,
  type LeavingMember,
  type ListedGroup,
  type ListGroupsResult,
  type OffsetCommitInput,
  type OffsetCommitResult,
  type OffsetDeleteResult,
  type OffsetFetchInput,
  type OffsetFetchResult,
  type SyncGroupInput,
  type SyncGroupResult,
  type TransactionalOffsetCommitInput,
} from './group-coordinator.ts';
import type { ExpiryCause } from './group-events.ts';
import { type GroupRecord, groupRecordCodec, oldGroupRecordCodec } from './group-records.ts';
import { GroupShard } from './group-shard.ts';
import type { GroupShards } from './group-shards.ts';
import type { AssignedMember } from './member-assignments.ts';
import { heartbeatFailure } from './modern/heartbeat-errors.ts';

export interface GroupCoordinatorOptions {
  readonly config: GroupConfig;
  /** The partition count of `__consumer_offsets`, or `offsets.topic.num.partitions` if the topic does not exist. */
  readonly partitionCount: () => number;
  readonly writer: PartitionWriter;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  readonly events?: EventSink;
  /** `offsets.topic.compression.codec`. */
  readonly compression: CompressionType;
  /** Whether commits have the record version of Kafka 4.0 and earlier. */
  readonly writesOldCommits?: boolean;
  /** `offsets.load.buffer.size`. */
  readonly loadBufferSize: number;
  readonly timeBudget: TimeBudget;
  /** `offsets.commit.timeout.ms`. */
  readonly writeTimeoutMs: number;
  /** `group.coordinator.append.linger.ms` */
  readonly appendLingerMs: number;
  /** The capacity of each shard's request queue. */
  readonly queueCountMax: number;
  /** Schedules the draining of a shard's queue. The default is a microtask. */
  readonly defer?: (drain: () => void) => void;
}

const NOT_AVAILABLE = { kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' } as const;

type DeletedTopics = readonly {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}[];

export class GroupCoordinatorService implements GroupCoordinator, GroupCoordinatorEvents {
  /** Access to the shards for the services of share groups and streams groups. */
  readonly shards: GroupShards = {
    submit: (groupId, command) =>
      this.#active ? this.#submitTo(this.partitionFor(groupId), command) : Promise.resolve(NOT_AVAILABLE),
    read: (groupId, query) => (this.#active ? this.#read(groupId, query) : NOT_AVAILABLE),
  };
  readonly #options: GroupCoordinatorOptions;
  readonly #runtime: CoordinatorRuntime<GroupCommand, GroupResponse, GroupRecord, GroupReply, GroupShard>;
  /** Pending JoinGroup and SyncGroup requests, by request id. */
  readonly #joins = new Map<number, (result: JoinGroupResult) => void>();
  readonly #syncs = new Map<number, (result: SyncGroupResult) => void>();
  /**
   * The deleted topics whose offsets are still being removed. Each value holds, by group id, the removals that
   * `#removeOffsetsEarly` has already queued.
   */
  readonly #deletions = new Map<DeletedTopics, Map<string, Promise<Outcome<null>>>>();
  #lastRequestId = 0;
  #active = true;

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options;
    this.#runtime = new CoordinatorRuntime({
      topic: GROUP_METADATA_TOPIC,
      newShard: (_partition, registry) => new GroupShard(options.config, registry),
      codec: () => (options.writesOldCommits === true ? oldGroupRecordCodec : groupRecordCodec),
      writer: options.writer,
      clock: options.clock,
      timer: options.timer,
      logger: options.logger,
      events: options.events,
      compression: options.compression,
      loadBufferSize: options.loadBufferSize,
      timeBudget: options.timeBudget,
      writeTimeoutMs: options.writeTimeoutMs,
      appendLingerMs: options.appendLingerMs,
      queueCountMax: options.queueCountMax,
      reply: (reply) => this.#reply(reply),
      ...(options.defer === undefined ? {} : { defer: options.defer }),
    });
  }

  /** Cumulative counters over all partitions. */
  get counters(): CoordinatorCounters {
    return this.#runtime.counters;
  }

  elected(partition: number, leaderEpoch: number): void {
    // Never rejects: a failed load is logged and leaves the shard unavailable.
    if (this.#active) void this.#runtime.load(partition, leaderEpoch);
  }

  /** Like `elected`, but resolves when the load has finished. */
  load(partition: number, leaderEpoch: number): Promise<void> {
    return this.#runtime.load(partition, leaderEpoch);
  }

  resigned(partition: number, leaderEpoch: number | null): void {
    this.#runtime.unload(partition, leaderEpoch);
  }

  topicsChanged(names: readonly string[], createdAtVersion: number | null): void {
    if (names.length === 0) return;
    void this.#runtime.submitAll({ kind: 'topicsChanged', names, createdAtVersion }, (shard) => shard.tracksTopics);
  }

  topicsDeleted(topics: DeletedTopics): void {
    if (topics.length === 0) return;
    const names = topics.map(({ name }) => name);
    void this.#runtime.submitAll({ kind: 'forgetTopics', names }, (shard) => shard.hasFormerTopics);
    void this.#removeOffsetsOf(topics);
  }

  /**
   * Removes the offsets of deleted topics while requests continue to be served. If a topic is recreated meanwhile,
   * offsets that are committed for it outside a transaction carry the new topic id and are therefore kept.
   */
  async #removeOffsetsOf(topics: DeletedTopics): Promise<void> {
    const early = new Map<string, Promise<Outcome<null>>>();
    this.#deletions.set(topics, early);
    // Let the offset commits that are already queued run first, so that the code below also finds their groups.
    await null;
    let pending: Promise<Outcome<null>>[] = [];
    for (const partition of [...this.#runtime.activePartitions()]) {
      const found = this.#runtime.read(partition, (shard) => shard.groupIdsWithOffsets());
      if (found.kind === 'failed') continue;
      const submit = (groupIds: readonly string[]) =>
        this.#submitTo(partition, {
          kind: 'topicsDeleted',
          topics,
          groupIds: groupIds.filter((groupId) => !early.has(groupId)),
        });
      pending = pending.concat(await this.#submitInChunks(partition, found.value, submit));
    }
    const outcomes = await Promise.all(pending);
    this.#deletions.delete(topics);
    for (const removal of early.values()) outcomes.push(await removal);
    for (const error of new Set(outcomes.flatMap((outcome) => (outcome.kind === 'failed' ? [outcome.error] : [])))) {
      if (this.#active) this.#options.logger.error('offsets of deleted topics could not be removed', { error });
    }
  }

  /**
   * Queues the removal of one group's offsets for recently deleted topics, so that the removal runs before the group's
   * next command. `#removeOffsetsOf` then skips this group.
   */
  #removeOffsetsEarly(groupId: string): Promise<unknown>[] {
    return Array.from(this.#deletions, ([topics, early]) => {
      return early.getOrInsertComputed(groupId, () =>
        this.#submitTo(this.partitionFor(groupId), { kind: 'topicsDeleted', topics, groupIds: [groupId] }),
      );
    });
  }

  /** Fails all pending requests. Later requests fail with COORDINATOR_NOT_AVAILABLE. */
  close(): void {
    this.#active = false;
    this.#runtime.close();
  }

  partitionFor(groupId: string): number {
    return partitionForKey(groupId, this.#options.partitionCount());
  }

  async joinGroup(input: JoinGroupInput, client: GroupClient): Promise<JoinGroupResult> {
    const { config } = this.#options;
    if (!this.#active) return joinGroupFailure(input.memberId, 'COORDINATOR_NOT_AVAILABLE');
    if (input.groupId === '') return joinGroupFailure(input.memberId, 'INVALID_GROUP_ID');
    if (input.sessionTimeoutMs < config.minSessionTimeoutMs || input.sessionTimeoutMs > config.maxSessionTimeoutMs) {
      return joinGroupFailure(input.memberId, 'INVALID_SESSION_TIMEOUT');
    }

    const requestId = ++this.#lastRequestId;
    // Generate ids only for members that have none, because secure random numbers are expensive.
    const isNew = input.memberId === '';
    const newMemberIdSuffix = isNew ? this.#newRandomUuid() : '';
    const newMemberId = isNew ? randomUuid(this.#options.random) : '';

    return new Promise((resolve) => {
      this.#joins.set(requestId, resolve);
      void this.#submit({ kind: 'joinGroup', requestId, input, client, newMemberIdSuffix, newMemberId }).then(
        (outcome) => {
          if (outcome.kind === 'done') return;
          const result = joinGroupFailure('', toGroupError(outcome.error));
          this.#reply({ kind: 'joinGroup', requestId, result });
        },
      );
    });
  }

  async syncGroup(input: SyncGroupInput): Promise<SyncGroupResult> {
    if (!this.#active) return syncGroupFailure('COORDINATOR_NOT_AVAILABLE');
    if (input.groupId === '') return syncGroupFailure('INVALID_GROUP_ID');
    const requestId = ++this.#lastRequestId;
    return new Promise((resolve) => {
      this.#syncs.set(requestId, resolve);
      void this.#submit({ kind: 'syncGroup', requestId, input }).then((outcome) => {
        if (outcome.kind === 'done') return;
        const error = toGroupError(outcome.error);
        // The Java consumer throws if SyncGroup returns COORDINATOR_LOAD_IN_PROGRESS (KAFKA-21468).
        const result = syncGroupFailure(error === 'COORDINATOR_LOAD_IN_PROGRESS' ? 'REBALANCE_IN_PROGRESS' : error);
        this.#reply({ kind: 'syncGroup', requestId, result });
      });
    });
  }

  async heartbeat(input: HeartbeatInput): Promise<ErrorName> {
    if (!this.#active) return 'COORDINATOR_NOT_AVAILABLE';
    if (input.groupId === '') return 'INVALID_GROUP_ID';
    const outcome = await this.#submit({ kind: 'heartbeat', input });
    if (outcome.kind === 'done') return outcome.value;
    // Heartbeats succeed while the group is loading, so that a coordinator failover does not interrupt its members.
    return outcome.error === 'COORDINATOR_LOAD_IN_PROGRESS' ? 'NONE' : toGroupError(outcome.error);
  }

  async leaveGroup(groupId: string, members: readonly LeavingMember[]): Promise<LeaveGroupResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', members: [] };
    if (groupId === '') return { error: 'INVALID_GROUP_ID', members: [] };
    const outcome = await this.#submit({ kind: 'leaveGroup', groupId, members });
    return outcome.kind === 'done' ? outcome.value : { error: toGroupError(outcome.error), members: [] };
  }

  async consumerGroupHeartbeat(
    input: ConsumerGroupHeartbeatInput,
    client: GroupClient,
    apiVersion: number,
  ): Promise<ConsumerGroupHeartbeatResult> {
    if (!this.#active) return heartbeatFailure('COORDINATOR_NOT_AVAILABLE', null);
    const { consumer } = this.#options.config;
    if (!consumer.enabled()) return heartbeatFailure('UNSUPPORTED_VERSION', null);
    const invalid = validateConsumerHeartbeat(input, apiVersion, consumer.assignors);
    if (invalid !== null) return heartbeatFailure(invalid.error, invalid.message);
    const newMemberId = input.memberId === '' ? randomUuid(this.#options.random) : '';
    const outcome = await this.#submit({ kind: 'consumerHeartbeat', input, client, newMemberId });
    return outcome.kind === 'done'
      ? outcome.value
      : heartbeatFailure(toGroupError(outcome.error), outcome.message ?? null);
  }

  isConsumerProtocolEnabled(): boolean {
    return this.#options.config.consumer.enabled();
  }

  /** Returns null unless this broker coordinates such a group. */
  groupType(groupId: string): ReturnType<GroupShard['groupType']> {
    const outcome = this.#active ? this.#read(groupId, (shard) => shard.groupType(groupId)) : null;
    return outcome?.kind === 'done' ? outcome.value : null;
  }

  async describeConsumerGroups(groupIds: readonly string[]): Promise<readonly DescribedConsumerGroup[]> {
    return groupIds.map((groupId) => {
      if (groupId === '') return { ...noConsumerGroup(groupId, null), error: 'INVALID_GROUP_ID' };
      const outcome: Outcome<DescribedConsumerGroup> = this.#active
        ? this.#read(groupId, (shard, committed) => shard.describeConsumer(groupId, committed))
        : { kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' };
      if (outcome.kind === 'done') return outcome.value;
      return { ...noConsumerGroup(groupId, null), error: toGroupError(outcome.error) };
    });
  }

  /** Accepts an empty group id, because old clients committed offsets under that id. */
  async commitOffsets(input: OffsetCommitInput): Promise<OffsetCommitResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', topics: [] };
    const outcome = await this.#submit({ kind: 'commitOffsets', input });
    return outcome.kind === 'done' ? outcome.value : { error: toCommitError(outcome.error), topics: [] };
  }

  guardTransaction(...[groupId, producer]: Parameters<GroupCoordinator['guardTransaction']>): TransactionGuard | null {
    const partition = { topic: GROUP_METADATA_TOPIC, partition: this.partitionFor(groupId) };
    return this.#options.writer.guardTransaction(partition, producer);
  }

  async commitTransactionalOffsets(input: TransactionalOffsetCommitInput): Promise<OffsetCommitResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', topics: [] };
    if (input.groupId === '') return { error: 'INVALID_GROUP_ID', topics: [] };
    // Remove this group's offsets for deleted topics first. Transactional offsets have no topic id, so a removal that
    // ran after this commit would also delete the offsets of a recreated topic with the same name.
    if (this.#deletions.size > 0) this.#removeOffsetsEarly(input.groupId);
    const outcome = await this.#submit({ kind: 'commitTransactionalOffsets', input });
    return outcome.kind === 'done' ? outcome.value : { error: toCommitError(outcome.error), topics: [] };
  }

  async endTransaction(partition: number, end: TransactionEnd): Promise<ErrorName> {
    if (!this.#active) return 'NOT_COORDINATOR';
    const outcome = await this.#runtime.endTransaction(partition, end);
    return outcome.kind === 'done' ? 'NONE' : outcome.error;
  }

  async fetchOffsets(input: OffsetFetchInput): Promise<OffsetFetchResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', topics: [] };
    // The response must not include offsets of deleted topics, so wait until they have been removed from this group.
    if (this.#deletions.size > 0) await Promise.all(this.#removeOffsetsEarly(input.groupId));
    if (input.requireStable) {
      // Run the fetch as a command, so that its response waits until all earlier writes are committed.
      const outcome = await this.#submit({ kind: 'fetchOffsets', input });
      return outcome.kind === 'done' ? outcome.value : { error: toOffsetFetchError(outcome.error), topics: [] };
    }
    const outcome = this.#read(input.groupId, (shard, committed) => shard.fetchCommitted(input, committed));
    return outcome.kind === 'done' ? outcome.value : { error: toOffsetFetchError(outcome.error), topics: [] };
  }

  async deleteOffsets(
    groupId: string,
    topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
  ): Promise<OffsetDeleteResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', topics: [] };
    if (groupId === '') return { error: 'INVALID_GROUP_ID', topics: [] };
    const outcome = await this.#submit({ kind: 'deleteOffsets', groupId, topics });
    return outcome.kind === 'done' ? outcome.value : { error: toGroupError(outcome.error), topics: [] };
  }

  async describeGroups(groupIds: readonly string[], apiVersion: number): Promise<readonly DescribedGroup[]> {
    return groupIds.map((groupId) => {
      const outcome: Outcome<DescribedGroup> = this.#active
        ? this.#read(groupId, (shard, committed) => shard.describe(groupId, committed))
        : { kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' };
      if (outcome.kind === 'failed') return { ...NO_GROUP, groupId, error: toGroupError(outcome.error) };
      const group = outcome.value;
      return group.error !== 'GROUP_ID_NOT_FOUND' || apiVersion >= 6
        ? group
        : { ...group, error: 'NONE', errorMessage: null };
    });
  }

  async listGroups(statesFilter: readonly string[], typesFilter: readonly string[]): Promise<ListGroupsResult> {
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', groups: [] };
    // Kafka lists a streams group as NotReady, but its filter knows that state as not_ready.
    const states = new Set(statesFilter.map((state) => state.toLowerCase().trim().replace('not_ready', 'notready')));
    const types = new Set(typesFilter.map((type) => type.toLowerCase().trim()));
    const isWanted = (group: ListedGroup): boolean =>
      (states.size === 0 || states.has(group.groupState.toLowerCase())) &&
      (types.size === 0 || types.has(group.groupType));
    const groups: ListedGroup[] = [];
    const listing = this.#runtime.readInSteps(
      (shard, committed) => shard.groupIds(committed),
      (shard, committed, groupIds) => groups.push(...shard.list(committed, groupIds).filter(isWanted)),
    );
    const error = await runTimeSliced(listing, this.#options.timeBudget);
    if (!this.#active) return { error: 'COORDINATOR_NOT_AVAILABLE', groups: [] };
    return error === 'NONE' ? { error, groups } : { error: toGroupError(error), groups: [] };
  }

  /** Returns none if this broker does not coordinate the group. */
  async dynamicMemberIds(groupId: string): Promise<string[]> {
    const ids: string[][] = [];
    const listing = this.#runtime.readInSteps(
      () => [groupId],
      (shard, committed) => ids.push(shard.dynamicMemberIds(groupId, committed)),
    );
    await runTimeSliced(listing, this.#options.timeBudget);
    return ids.flat();
  }

  async listMembers(): Promise<ListedMember[] | ErrorName> {
    const members: ListedMember[][] = [];
    const listing = this.#runtime.readInSteps(
      (shard, committed) => shard.groupIds(committed),
      (shard, committed, groupIds) => members.push(groupIds.flatMap((groupId) => shard.members(groupId, committed))),
    );
    const error = await runTimeSliced(listing, this.#options.timeBudget);
    return error === 'NONE' ? members.flat() : toGroupError(error);
  }

  /** The list may be incomplete while a shard is loading. */
  async listAssignedMembers(image: MetadataImage): Promise<AssignedMember[]> {
    const members: AssignedMember[][] = [];
    const listing = this.#runtime.readInSteps(
      (shard, committed) => shard.groupIds(committed),
      (shard, _committed, groupIds) => members.push(groupIds.flatMap((id) => shard.assignedMembers(id, image))),
    );
    await runTimeSliced(listing, this.#options.timeBudget);
    return members.flat();
  }

  /** The key is a partition's name, a space and a group ID. Returns null while some groups are loading. */
  listOffsets(): Map<string, number> | null {
    const offsets = new Map<string, number>();
    const listing = this.#runtime.readInSteps(
      (shard) => shard.groupIdsWithOffsets(),
      (shard, _committed, groupIds) => {
        for (const id of groupIds)
          for (const { topic, partition, committed } of shard.offsetsOf(id))
            offsets.set(`${topic}-${partition} ${id}`, clampLong(committed.committedOffset));
      },
    );
    return runToCompletion(listing) === 'NONE' ? offsets : null;
  }

  async deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]> {
    if (!this.#active) return groupIds.map((groupId) => ({ groupId, error: 'COORDINATOR_NOT_AVAILABLE' }));
    const { timeBudget } = this.#options;
    const byPartition = new Map<number, string[]>();
    const assign = (groupId: string): void => {
      const partition = this.partitionFor(groupId);
      byPartition.getOrInsertComputed(partition, () => []).push(groupId);
    };
    await runTimeSliced(mapInSteps(groupIds, assign), timeBudget);
    let pending: Promise<readonly DeletedGroup[]>[] = [];
    for (const [partition, ids] of byPartition) {
      const submit = async (chunkIds: readonly string[]): Promise<readonly DeletedGroup[]> => {
        const outcome = await this.#submitTo(partition, { kind: 'deleteGroups', groupIds: chunkIds });
        if (outcome.kind === 'done') return outcome.value;
        const { error, message } = outcome;
        return chunkIds.map((groupId) => ({ groupId, error: toGroupError(error), ...(message && { message }) }));
      };
      pending = pending.concat(await this.#submitInChunks(partition, ids, submit));
    }
    const results: DeletedGroup[] = [];
    for (const chunk of await Promise.all(pending)) {
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      results.push(...chunk);
    }
    return results;
  }

  /** Removes a member as if its session had timed out. `memberId` may also be a static member's instance id. */
  async expireMember(
    groupId: string,
    memberId: string,
    cause: ExpiryCause = 'session-timeout',
  ): Promise<MemberExpiry | ErrorName> {
    const outcome = await this.#submitTo(this.partitionFor(groupId), {
      kind: 'expireMember',
      groupId,
      memberId,
      cause,
    });
    return outcome.kind === 'done' ? outcome.value : toGroupError(outcome.error);
  }

  /** Deletes a partition's expired offsets without waiting for the timer. Returns false if the caller should retry. */
  async expireNow(partition: number): Promise<boolean> {
    for (let isFirstSlice = true; ; isFirstSlice = false) {
      const outcome = await this.#submitTo(partition, { kind: 'expireOffsetsNow', isFirstSlice });
      if (outcome.kind === 'failed' || outcome.value) return outcome.kind === 'done';
      await this.#options.timeBudget.nextIteration();
    }
  }

  /** Resets the groups of these partitions, and resolves with the first error. Never rejects. */
  async resetGroups(partitions: readonly number[], reset: GroupReset): Promise<ErrorName> {
    const restored = new Map(partitions.map((partition) => [partition, [] as string[]]));
    for (const groupId of reset.offsets.keys()) restored.get(this.partitionFor(groupId))?.push(groupId);
    let pending: Promise<Outcome<null>>[] = [];
    for (const partition of partitions) {
      const known = this.#runtime.read(partition, (shard, committed) => shard.groupIds(committed));
      if (known.kind === 'failed') return known.error;
      if (known.value.length === 0 && restored.get(partition)!.length === 0) continue;
      const all = [...new Set([...known.value, ...restored.get(partition)!])];
      const submit = (groupIds: readonly string[]) =>
        this.#submitTo(partition, { kind: 'resetGroups', groupIds, reset });
      pending = pending.concat(await this.#submitInChunks(partition, all, submit));
    }
    return (await Promise.all(pending)).find((outcome) => outcome.kind === 'failed')?.error ?? 'NONE';
  }

  #submitInChunks<Result>(
    partition: number,
    groupIds: readonly string[],
    submit: (groupIds: readonly string[]) => Promise<Result>,
  ): Promise<Promise<Result>[]> {
    const offsetCountOf = (groupId: string): number => {
      const count = this.#runtime.read(partition, (shard) => shard.offsetCountOf(groupId));
      return count.kind === 'done' ? count.value : 0;
    };
    return submitInChunks({ groupIds, offsetCountOf, submit, timeBudget: this.#options.timeBudget });
  }

  #submit<K extends RequestKind>(command: Extract<GroupCommand, { kind: K }>): Promise<Outcome<GroupResponses[K]>> {
    const groupId = 'input' in command ? command.input.groupId : 'groupId' in command ? command.groupId : '';
    return this.#submitTo(this.partitionFor(groupId), command);
  }

  #submitTo<K extends GroupCommand['kind']>(
    partition: number,
    command: Extract<GroupCommand, { kind: K }>,
  ): Promise<Outcome<GroupResponses[K]>> {
    // Each kind of command has its own response type (see GroupResponses).
    return this.#runtime.submit(partition, command as GroupCommand) as Promise<Outcome<GroupResponses[K]>>;
  }

  #read<T>(groupId: string, query: (shard: GroupShard, committedOffset: number) => T): Outcome<T> {
    return this.#runtime.read(this.partitionFor(groupId), query);
  }

  #reply(reply: GroupReply): void {
    switch (reply.kind) {
      case 'joinGroup':
        // If a write failed, the request may already have received an error. This second reply is then dropped.
        this.#joins.get(reply.requestId)?.({ ...reply.result, error: toGroupError(reply.result.error) });
        this.#joins.delete(reply.requestId);
        return;
      case 'syncGroup':
        this.#syncs.get(reply.requestId)?.({ ...reply.result, error: toGroupError(reply.result.error) });
        this.#syncs.delete(reply.requestId);
        return;
    }
  }

  /** Returns a version 4 UUID in hyphenated hex form, for the random part of a member id. */
  #newRandomUuid(): string {
    const bytes = this.#options.random.bytes(16);
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    const hex = bytes.toString('hex');
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
  }
}

type RequestKind =
  | 'consumerHeartbeat'
  | 'joinGroup'
  | 'syncGroup'
  | 'heartbeat'
  | 'leaveGroup'
  | 'commitOffsets'
  | 'commitTransactionalOffsets'
  | 'fetchOffsets'
  | 'deleteOffsets';

const NO_GROUP: DescribedGroup = {
  error: 'NONE',
  errorMessage: null,
  groupId: '',
  groupState: '',
  protocolType: '',
  protocolData: '',
  members: [],
};

/** Maps the error of a failed write to one that group clients handle. Other errors are returned unchanged. */
export function toGroupError(error: ErrorName): ErrorName {
  switch (error) {
    case 'NETWORK_EXCEPTION':
      return 'COORDINATOR_LOAD_IN_PROGRESS';
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'NOT_ENOUGH_REPLICAS':
    case 'REQUEST_TIMED_OUT':
      return 'COORDINATOR_NOT_AVAILABLE';
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'KAFKA_STORAGE_ERROR':
      return 'NOT_COORDINATOR';
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
      return 'INVALID_REQUEST';
    case 'INVALID_FETCH_SIZE':
      return 'UNKNOWN_SERVER_ERROR';
    default:
      return error;
  }
}

function toCommitError(error: ErrorName): ErrorName {
  const isTooLarge = error === 'MESSAGE_TOO_LARGE' || error === 'RECORD_LIST_TOO_LARGE';
  return isTooLarge ? 'INVALID_COMMIT_OFFSET_SIZE' : toGroupError(error);
}

/**
 * Like `toGroupError`, but replaces COORDINATOR_NOT_AVAILABLE with NOT_COORDINATOR. Consumers before version 3.9 do not
 * retry an OffsetFetch request that fails with COORDINATOR_NOT_AVAILABLE.
 */
function toOffsetFetchError(error: ErrorName): ErrorName {
  const groupError = toGroupError(error);
  return groupError === 'COORDINATOR_NOT_AVAILABLE' ? 'NOT_COORDINATOR' : groupError;
}
