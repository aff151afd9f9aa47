/**
 * Initializes, alters and deletes a group's share state, by calling the share coordinator between two commands on the
 * group's shard (share-state-changes.ts).
 *
 * The changes of one group run one at a time. Otherwise a deletion could overtake the initialization that follows it,
 * and leave a partition that is assigned but has no state.
 */
import type { Timer, TimerHandle } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { SliceBudget } from '../../../base/steps.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { SharePartitionKey, ShareStateStore } from '../../share-state/share-state.ts';
import type { DeletedGroup } from '../commands.ts';
import { toGroupError } from '../group-coordinator-service.ts';
import type { GroupShards } from '../group-shards.ts';
import {
  type ShareFailure,
  type ShareResponses,
  type ShareResult,
  type ShareStateCommand,
  shareFailure,
} from './share-commands.ts';
import type { SharedTopic } from './share-topics.ts';

export interface ShareStateDriverOptions {
  readonly shards: GroupShards;
  readonly store: ShareStateStore;
  readonly timer: Timer;
  readonly timeBudget: SliceBudget;
  readonly logger: Logger;
  /** `group.share.initialize.retry.interval.ms`. */
  readonly retryIntervalMs: number;
}

export interface TopicStartOffsets extends SharedTopic {
  readonly startOffsets: ReadonlyMap<number, number>;
}

/** The result of each partition, by topic id. */
export type PartitionResults<T> = ReadonlyMap<Uuid, ReadonlyMap<number, ShareResult<T>>>;

type Deletion = ShareResult<PartitionResults<null> | null>;

/** A caller that allows members must keep them from fetching, and must drop the cached share partitions. */
export interface ChangeOptions {
  readonly allowsMembers: boolean;
}

const EMPTY_GROUP_ONLY: ChangeOptions = { allowsMembers: false };
/** The limit on one change's concurrent calls to the share coordinator. */
const CALLS_IN_FLIGHT_MAX = 256;
/** The limit on the changes that are running or waiting for one group. */
const CHANGES_PER_GROUP_MAX = 64;
/**
 * After a failed initialization, heartbeats start no new attempt for this long, unless `retryIntervalMs` is shorter.
 * Kafka's default of 30 s lets a request in flight finish. Here a retry fences that request, so it need not wait.
 */
const INITIALIZATION_BACKOFF_MS = 500;

export class ShareStateDriver {
  readonly #options: ShareStateDriverOptions;
  /** For each group with a running change, the functions that start the waiting changes. */
  readonly #queues = new Map<string, (() => void)[]>();
  /** The groups whose initialization is in progress (null) or has just failed (the backoff timer). */
  readonly #initializations = new Map<string, TimerHandle | null>();
  #closed = false;

  constructor(options: ShareStateDriverOptions) {
    this.#options = options;
  }

  close(): void {
    this.#closed = true;
    for (const backoff of this.#initializations.values()) backoff?.cancel();
  }

  /** Initializes the subscribed partitions that have no state, unless an attempt is in progress. Never rejects. */
  async initialize(groupId: string): Promise<void> {
    if (this.#initializations.has(groupId)) return;
    this.#initializations.set(groupId, null);
    const result = await this.#exclusively(groupId, () => this.#initialize(groupId));
    const finish = () => void this.#initializations.delete(groupId);
    if (result.kind === 'done' || this.#closed) return finish();
    const { logger, timer, retryIntervalMs } = this.#options;
    // A new coordinator takes over by itself, and a deleted topic needs no state.
    const level =
      result.error === 'NOT_COORDINATOR' || result.error === 'UNKNOWN_TOPIC_OR_PARTITION' ? 'debug' : 'warn';
    logger[level]('share state could not be initialized; its partitions stay unassigned until a retry succeeds', {
      group: groupId,
      error: result.error,
      reason: result.message,
    });
    this.#initializations.set(groupId, timer.schedule(Math.min(retryIntervalMs, INITIALIZATION_BACKOFF_MS), finish));
  }

  async #initialize(groupId: string): Promise<ShareResult<null>> {
    const begun = await this.#submit({ kind: 'shareBeginInitialization', groupId });
    if (begun.kind === 'failed') return begun;
    const { stateEpoch, topics } = begun.value;
    const results = await this.forEachPartition(groupId, topics, (key, { startOffset }) =>
      this.#options.store.initialize(key, { stateEpoch, startOffset }),
    );
    // A topic counts only if all of its partitions succeeded. The retry would otherwise take the remaining ones for
    // added partitions, and start them at offset 0.
    const complete = topics.filter(({ topicId }) => firstFailure(results, [topicId]) === undefined);
    const ended = await this.#submit({ kind: 'shareInitialized', groupId, topics: complete });
    return firstFailure(results, results.keys()) ?? ended;
  }

  /** Replaces the state of these partitions. The group is created if it does not exist. */
  alter(
    groupId: string,
    topics: readonly TopicStartOffsets[],
    options = EMPTY_GROUP_ONLY,
  ): Promise<ShareResult<PartitionResults<null>>> {
    return this.#exclusively(groupId, async () => {
      const begun = await this.#submit({ kind: 'shareBeginAlteration', groupId, topics, ...options });
      if (begun.kind === 'failed') return begun;
      const results = await this.forEachPartition(groupId, topics, (key, { startOffsets }) =>
        this.#options.store.initialize(key, { stateEpoch: begun.value, startOffset: startOffsets.get(key.partition)! }),
      );
      const altered = topics
        .map((topic) => {
          const ofTopic = results.get(topic.topicId)!;
          return { ...topic, partitions: topic.partitions.filter((each) => ofTopic.get(each)!.kind === 'done') };
        })
        .filter(({ partitions }) => partitions.length > 0);
      const ended =
        altered.length === 0 ? null : await this.#submit({ kind: 'shareInitialized', groupId, topics: altered });
      return ended?.kind === 'failed' ? ended : { kind: 'done', value: results };
    });
  }

  /**
   * Deletes the state of these topics. The result omits the topics for which the group has none, and is null if the
   * group has never had any state.
   */
  deleteTopics(groupId: string, topicIds: readonly Uuid[], options = EMPTY_GROUP_ONLY): Promise<Deletion> {
    return this.#exclusively(groupId, () => this.#delete(groupId, topicIds, options));
  }

  /** Deletes all state of an empty group, and then the group. */
  async deleteGroup(groupId: string): Promise<DeletedGroup> {
    const result = await this.#exclusively(groupId, async (): Promise<ShareResult<DeletedGroup>> => {
      const deleted = await this.#delete(groupId, null, EMPTY_GROUP_ONLY);
      if (deleted.kind === 'failed') return deleted;
      const failure = deleted.value === null ? undefined : firstFailure(deleted.value, deleted.value.keys());
      if (failure !== undefined) {
        const message = "The share coordinator could not delete the group's state. Delete the group again.";
        return { kind: 'done', value: { groupId, error: failure.error, message } };
      }
      const outcome = await this.#options.shards.submit(groupId, { kind: 'deleteGroups', groupIds: [groupId] });
      return outcome.kind === 'done'
        ? { kind: 'done', value: outcome.value[0]! }
        : shareFailure(toGroupError(outcome.error), outcome.message);
    });
    return result.kind === 'done' ? result.value : { groupId, error: result.error };
  }

  async #delete(groupId: string, topicIds: readonly Uuid[] | null, options: ChangeOptions): Promise<Deletion> {
    const begun = await this.#submit({ kind: 'shareBeginDeletion', groupId, topicIds, ...options });
    if (begun.kind === 'failed') return begun;
    if (begun.value === null) return { kind: 'done', value: null };
    const results = await this.forEachPartition(groupId, begun.value, (key) => this.#options.store.delete(key));
    const deleted = [...results.keys()].filter((topicId) => firstFailure(results, [topicId]) === undefined);
    const ended = await this.#submit({ kind: 'shareDeleted', groupId, topicIds: deleted });
    return ended.kind === 'failed' ? ended : { kind: 'done', value: results };
  }

  /** Makes one call for each partition, a limited number at a time. The topic ids must be distinct. */
  async forEachPartition<Topic extends SharedTopic, T>(
    groupId: string,
    topics: readonly Topic[],
    call: (key: SharePartitionKey, topic: Topic) => Promise<ShareResult<T>>,
  ): Promise<PartitionResults<T>> {
    const { timeBudget } = this.#options;
    const results = new Map(topics.map(({ topicId }) => [topicId, new Map<number, ShareResult<T>>()]));
    let inFlight: Promise<unknown>[] = [];
    for (const topic of topics) {
      const { topicId } = topic;
      for (const partition of topic.partitions) {
        const pending = call({ groupId, topicId, partition }, topic);
        inFlight.push(pending.then((result) => results.get(topicId)!.set(partition, result)));
        if (inFlight.length < CALLS_IN_FLIGHT_MAX && !timeBudget.isSpent()) continue;
        await Promise.all(inFlight);
        inFlight = [];
        if (timeBudget.isSpent()) await timeBudget.nextIteration();
      }
    }
    await Promise.all(inFlight);
    return results;
  }

  async #exclusively<T>(groupId: string, change: () => Promise<ShareResult<T>>): Promise<ShareResult<T>> {
    const running = this.#queues.get(groupId);
    const queue = running ?? [];
    if (queue.length >= CHANGES_PER_GROUP_MAX) return shareFailure('COORDINATOR_NOT_AVAILABLE');
    if (running === undefined) this.#queues.set(groupId, queue);
    else await new Promise<void>((start) => queue.push(start));
    try {
      return await change();
    } finally {
      const startNext = queue.shift();
      if (startNext === undefined) this.#queues.delete(groupId);
      else startNext();
    }
  }

  async #submit<K extends ShareStateCommand['kind']>(
    command: ShareStateCommand & { readonly kind: K },
  ): Promise<ShareResponses[K] | ShareFailure> {
    const outcome = await this.#options.shards.submit<ShareStateCommand['kind']>(command.groupId, command);
    // Each kind of command has its own response type (see ShareResponses).
    return outcome.kind === 'done'
      ? (outcome.value as ShareResponses[K])
      : shareFailure(toGroupError(outcome.error), outcome.message);
  }
}

export function firstFailure<T>(results: PartitionResults<T>, topicIds: Iterable<Uuid>): ShareFailure | undefined {
  for (const topicId of topicIds) {
    for (const result of results.get(topicId)?.values() ?? []) if (result.kind === 'failed') return result;
  }
  return undefined;
}
