/** A share partition's access to its durable state. It translates the coordinator's errors into those for a client. */
import { errorMessage } from '../base/error-text.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { SharePartitionKey, ShareState } from '../coordinator/share-state/share-state.ts';
import { isBehind, type Progress } from '../coordinator/share-state/state-batches.ts';
import type { Partition } from '../replication/partition.ts';
import { earliestTimestamp, latestTimestamp, listOffset } from '../replication/partition-offsets.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { ShareFailure } from './acknowledgements.ts';
import type { StateChange } from './in-flight-records.ts';
import { isComplete, RECORD_STATES, sizeOf } from './record-runs.ts';
import type { ShareDependencies } from './share-dependencies.ts';

export interface StoreFailure extends ShareFailure {
  /** True if the stored state has been replaced, deleted or taken over by another leader. */
  readonly isFenced: boolean;
}

export class StoredState {
  readonly #dependencies: ShareDependencies;
  readonly #key: SharePartitionKey;
  readonly #log: Partition;
  readonly #leaderEpoch: LeaderEpoch;
  #stateEpoch = -1;
  /** The stored progress is at least this, unless the state has been replaced. */
  #progress: Progress = { startOffset: -1, deliveryCompleteCount: -1 };

  constructor(dependencies: ShareDependencies, groupId: string, log: Partition) {
    this.#dependencies = dependencies;
    this.#key = { groupId, topicId: log.topicId, partition: log.partition };
    this.#log = log;
    this.#leaderEpoch = log.leaderEpoch;
  }

  /**
   * Reads the state. If `share.auto.offset.reset` chooses the start offset, that offset is stored before anything is
   * delivered. Otherwise a later load would choose again, and `latest` would skip the records in between. Never rejects.
   */
  async load(): Promise<ShareState | StoreFailure> {
    const read = await this.#dependencies.store.read(this.#key, this.#leaderEpoch);
    if (read.kind === 'failed') return failureOf(read.error);
    this.#stateEpoch = read.value.stateEpoch;
    this.#progress = progressOf(read.value);
    this.#dependencies.onStart?.({ ...this.#key, offset: read.value.startOffset }, false);
    if (read.value.startOffset >= 0) return read.value;
    let startOffset: Offset | ErrorName;
    try {
      startOffset = await this.#resetOffset();
    } catch (error) {
      // A search by time decompresses records, which throws if the codec's package cannot be loaded.
      return { error: 'UNKNOWN_SERVER_ERROR', message: errorMessage(error), isFenced: false };
    }
    if (typeof startOffset === 'string') {
      return { error: startOffset, message: 'The start offset cannot be determined yet. Retry.', isFenced: false };
    }
    const failure = await this.write({ startOffset, deliveryCompleteCount: 0, stateBatches: [] });
    return failure ?? { ...read.value, startOffset };
  }

  async write(change: StateChange): Promise<StoreFailure | null> {
    const update = { ...change, stateEpoch: this.#stateEpoch, leaderEpoch: this.#leaderEpoch };
    const written = await this.#dependencies.store.write(this.#key, update);
    if (written.kind === 'failed') return failureOf(written.error);
    this.#progress = { startOffset: change.startOffset, deliveryCompleteCount: change.deliveryCompleteCount };
    return null;
  }

  /**
   * Checks whether the state has been initialized again or deleted since it was loaded. A state epoch is reused if the
   * group is recreated or its offsets are altered twice in a row, so the stored progress is compared too.
   */
  async check(currentStartOffset: () => Offset): Promise<'current' | 'replaced' | 'unknown'> {
    const known = this.#progress;
    const summary = await this.#dependencies.store.readSummary(this.#key);
    if (summary.kind === 'failed') return failureOf(summary.error).isFenced ? 'replaced' : 'unknown';
    const { stateEpoch, startOffset, deliveryCompleteCount } = summary.value;
    // The count -1 is unknown, as in state that an older Kafka release wrote.
    const hasRegressed =
      deliveryCompleteCount === -1 ? startOffset < known.startOffset : isBehind(summary.value, known);
    return stateEpoch !== this.#stateEpoch || hasRegressed || startOffset > currentStartOffset()
      ? 'replaced'
      : 'current';
  }

  async #resetOffset(): Promise<Offset | ErrorName> {
    const { settingsOf, clock, continuedTopics } = this.#dependencies;
    const { groupId, topicId } = this.#key;
    const { offsetReset } = settingsOf(groupId);
    const isContinued = continuedTopics?.startOf(groupId, this.#log.topic, topicId) !== undefined;
    if (offsetReset === 'earliest' || isContinued) return this.#offsetAt(earliestTimestamp);
    // The end is looked up first, so that a record that arrives during the search by time is not skipped.
    const endOffset = await this.#offsetAt(latestTimestamp);
    if (offsetReset === 'latest') {
      if (typeof endOffset === 'number') this.#dependencies.onStart?.({ ...this.#key, offset: endOffset }, true);
      return endOffset;
    }
    const offset = await this.#offsetAt(Math.max(0, clock.nowMs() - offsetReset));
    return offset === -1 ? endOffset : offset;
  }

  async #offsetAt(timestamp: number): Promise<Offset | ErrorName> {
    const { partitions, timeBudget } = this.#dependencies;
    const { topic, partition } = this.#log;
    const { error, offset } = await listOffset(
      partitions,
      { topic, partition, timestamp, currentLeaderEpoch: -1, visibility: 'uncommitted', leaderOnly: true },
      timeBudget,
    );
    return error === 'NONE' ? offset : error;
  }
}

/** A read does not return the number of complete offsets, so they are counted. */
function progressOf({ startOffset, stateBatches }: ShareState): Progress {
  const complete = stateBatches.filter(({ deliveryState }) =>
    isComplete({ state: RECORD_STATES[deliveryState] ?? 'available' }),
  );
  return { startOffset, deliveryCompleteCount: complete.reduce((count, batch) => count + sizeOf(batch), 0) };
}

function failureOf(cause: ErrorName): StoreFailure {
  switch (cause) {
    case 'NOT_COORDINATOR':
    case 'COORDINATOR_NOT_AVAILABLE':
    case 'COORDINATOR_LOAD_IN_PROGRESS':
      return {
        error: 'COORDINATOR_NOT_AVAILABLE',
        message: 'The share coordinator is unavailable. Check that the partitions of __share_group_state have leaders.',
        isFenced: false,
      };
    case 'FENCED_LEADER_EPOCH':
    case 'FENCED_STATE_EPOCH':
      return {
        error: 'NOT_LEADER_OR_FOLLOWER',
        message: "The partition has a new leader, or the group's offsets were altered. Fetch the records again.",
        isFenced: true,
      };
    case 'GROUP_ID_NOT_FOUND':
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return { error: cause, message: 'The group or the topic has been deleted.', isFenced: true };
    case 'INVALID_REQUEST':
      return {
        error: 'UNKNOWN_SERVER_ERROR',
        message: 'The group has no state for this partition. Join the group, and fetch only assigned partitions.',
        isFenced: true,
      };
    default:
      return { error: 'UNKNOWN_SERVER_ERROR', message: `The share coordinator failed with ${cause}.`, isFenced: false };
  }
}
