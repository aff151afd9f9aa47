/**
 * The share coordinator's state machine over one partition of `__share_group_state` (KIP-932).
 *
 *     (none) ──initialize──▶ snapshot ──write, or read by a new leader──▶ update ──▶ … ──▶ snapshot
 *        ▲                                                                                    │
 *        └──────────────────────── delete, or deletion of the topic ◀─────────────────────────┘
 *
 * Two epochs fence stale writers. The state epoch rises when the group coordinator initializes the state again, and the
 * leader epoch rises when a new leader of the partition reads it. Errors are checked in Apache Kafka's order.
 */
import type { LeaderEpoch, Offset } from '../../base/flavor.ts';
import { CHEAP_ITEMS_PER_STEP } from '../../base/steps.ts';
import type { SnapshotRegistry } from '../../base/timeline-map.ts';
import type { CoordinatorShard, Decision, Effect, RecordOrigin } from '../shard.ts';
import { failure, type ShareCommand, type ShareOperation, type ShareResponse } from './commands.ts';
import { SharePartitionStates, type StoredState, withUpdate } from './share-partition-states.ts';
import type { ShareRecord, Snapshot, Update } from './share-records.ts';
import type { SharePartitionKey, ShareStateSummary } from './share-state.ts';
import { furthestProgress, mergeStateBatches } from './state-batches.ts';

export interface ShareShardConfig {
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
  /** `share.coordinator.cold.partition.snapshot.interval.ms` */
  readonly coldSnapshotIntervalMs: number;
  /** Whether the key's topic and partition are in this broker's metadata image. */
  readonly partitionExists: (key: SharePartitionKey) => boolean;
}

type ShareDecision = Decision<ShareCommand, ShareResponse, ShareRecord, never>;

const DONE: ShareResponse = { kind: 'done', value: null };
const NO_EFFECTS: readonly never[] = [];
const UNINITIALIZED_SUMMARY: ShareStateSummary = {
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
};
const UNINITIALIZED = failure(
  'INVALID_REQUEST',
  'The share partition has no state. The group coordinator initializes it when a member subscribes to the topic.',
);

export class ShareShard implements CoordinatorShard<ShareCommand, ShareResponse, ShareRecord, never> {
  readonly states: SharePartitionStates;
  readonly #config: ShareShardConfig;
  /** The end of the replayed log. It is too high after a rollback, which can only cause a needless snapshot. */
  #endOffset: Offset = 0;
  #sweep: { readonly remaining: Iterator<StoredState>; readonly takesSnapshots: boolean } | null = null;

  constructor(config: ShareShardConfig, registry: SnapshotRegistry) {
    this.#config = config;
    this.states = new SharePartitionStates(registry);
  }

  handle(command: ShareCommand, nowMs: number): ShareDecision {
    switch (command.kind) {
      case 'initialize':
        return this.#initialize(command, nowMs);
      case 'read':
        return this.#read(command, nowMs);
      case 'write':
        return this.#write(command, nowMs);
      case 'read-summary':
        return decision(this.#readSummary(command.key));
      case 'delete':
        return this.#delete(command.key);
      case 'delete-topics': {
        const deleted = [...this.states.values()].filter(({ key }) => command.topicIds.has(key.topicId));
        return { records: deleted.map(({ key }) => tombstone(key)), response: DONE, effects: [], divisible: true };
      }
      case 'first-needed-offset':
        return decision({ kind: 'done', value: this.states.firstNeededOffset() });
      case 'sweep':
        return this.#sweepStep(nowMs);
    }
  }

  replay(record: ShareRecord, { offset }: RecordOrigin): void {
    this.states.replay(record, offset);
    this.#endOffset = offset + 1;
  }

  replayEndTransaction(): void {}

  loaded(): ShareDecision {
    return { records: [], response: DONE, effects: [sweepAfter(this.#config.coldSnapshotIntervalMs)] };
  }

  unloaded(): readonly never[] {
    return NO_EFFECTS;
  }

  rolledBack(): readonly never[] {
    return NO_EFFECTS;
  }

  #initialize({ key, stateEpoch, startOffset }: ShareOperation<'initialize'>, nowMs: number): ShareDecision {
    const old = this.states.get(key);
    const refusal =
      negative('partition', key.partition) ??
      negative('state epoch', stateEpoch) ??
      staleStateEpoch(old, stateEpoch) ??
      this.#unknownPartition(key);
    if (refusal !== null) return decision(refusal);
    const value: Snapshot = {
      snapshotEpoch: old === undefined ? 0 : nextSnapshotEpoch(old.value),
      stateEpoch,
      leaderEpoch: 0,
      startOffset,
      deliveryCompleteCount: startOffset === -1 ? -1 : 0,
      createTimestamp: nowMs,
      writeTimestamp: nowMs,
      stateBatches: [],
    };
    return decision(DONE, { kind: 'snapshot', key, value });
  }

  #read({ key, leaderEpoch }: ShareOperation<'read'>, nowMs: number): ShareDecision {
    const invalid = negative('partition', key.partition) ?? negative('leader epoch', leaderEpoch);
    const state = this.states.get(key);
    if (invalid !== null || state === undefined) return decision(invalid ?? UNINITIALIZED);
    const refusal = staleLeaderEpoch(state, leaderEpoch) ?? this.#unknownPartition(key);
    if (refusal !== null) return decision(refusal);
    const { snapshotEpoch, stateEpoch, startOffset, deliveryCompleteCount, stateBatches } = state.value;
    const response: ShareResponse = { kind: 'done', value: { stateEpoch, startOffset, stateBatches } };
    // After an initialization, the same leader's epoch is written again. Pruning would otherwise remove its last copy.
    if (leaderEpoch === state.value.leaderEpoch) return decision(response);
    const update = { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: [] };
    return decision(response, this.#recordOf(state, update, nowMs));
  }

  #write({ key, update }: ShareOperation<'write'>, nowMs: number): ShareDecision {
    const invalid =
      negative('partition', key.partition) ??
      negative('leader epoch', update.leaderEpoch) ??
      negative('state epoch', update.stateEpoch);
    const state = this.states.get(key);
    if (invalid !== null || state === undefined) return decision(invalid ?? UNINITIALIZED);
    const refusal =
      staleLeaderEpoch(state, update.leaderEpoch) ??
      staleStateEpoch(state, update.stateEpoch) ??
      this.#unknownPartition(key);
    if (refusal !== null) return decision(refusal);
    // As in Kafka, a write changes neither epoch, even if it carries a higher one.
    const { snapshotEpoch, leaderEpoch } = state.value;
    const { startOffset, deliveryCompleteCount } = furthestProgress(state.value, update);
    const stateBatches = mergeStateBatches([], update.stateBatches, startOffset);
    const change = { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches };
    return decision(DONE, this.#recordOf(state, change, nowMs));
  }

  #recordOf({ key, value, updateCount }: StoredState, update: Update, nowMs: number): ShareRecord {
    if (updateCount < this.#config.updatesPerSnapshot) return { kind: 'update', key, value: update };
    return snapshotOf(key, { ...withUpdate(value, update), createTimestamp: nowMs }, nowMs);
  }

  #readSummary(key: SharePartitionKey): ShareResponse {
    const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } =
      this.states.get(key)?.value ?? UNINITIALIZED_SUMMARY;
    const value = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };
    return negative('partition', key.partition) ?? this.#unknownPartition(key) ?? { kind: 'done', value };
  }

  #delete(key: SharePartitionKey): ShareDecision {
    const refusal = negative('partition', key.partition) ?? this.#unknownPartition(key);
    if (refusal !== null) return decision(refusal);
    return this.states.get(key) === undefined ? decision(DONE) : decision(DONE, tombstone(key));
  }

  /**
   * An old snapshot keeps all later records from being pruned, so it is written again at the end of the log. This is
   * skipped if the needed part of the log has only one record per share partition, so an idle log does not grow.
   *
   * The sweep also deletes the state of topics that were deleted while no broker had the shard loaded.
   */
  #sweepStep(nowMs: number): ShareDecision {
    const { coldSnapshotIntervalMs, partitionExists } = this.#config;
    this.#sweep ??= {
      remaining: this.states.values(),
      takesSnapshots: this.#endOffset - this.states.firstNeededOffset() > this.states.size,
    };
    const records: ShareRecord[] = [];
    for (let count = 0; count < CHEAP_ITEMS_PER_STEP && this.#sweep !== null; count++) {
      const next = this.#sweep.remaining.next();
      if (next.done === true) {
        this.#sweep = null;
        break;
      }
      const { key, value } = next.value;
      const isCold = nowMs - value.writeTimestamp >= coldSnapshotIntervalMs;
      if (!partitionExists(key)) records.push(tombstone(key));
      else if (isCold && this.#sweep.takesSnapshots) records.push(snapshotOf(key, value, nowMs));
    }
    const effects = [sweepAfter(this.#sweep === null ? coldSnapshotIntervalMs : 0)];
    return { records, response: DONE, effects, divisible: true };
  }

  #unknownPartition(key: SharePartitionKey): ShareResponse | null {
    if (this.#config.partitionExists(key)) return null;
    const message = `The share coordinator knows no partition ${key.partition} of a topic with the id ${key.topicId}.`;
    return failure('UNKNOWN_TOPIC_OR_PARTITION', message);
  }
}

function decision(response: ShareResponse, ...records: ShareRecord[]): ShareDecision {
  return { records, response, effects: NO_EFFECTS };
}

function sweepAfter(delayMs: number): Effect<ShareCommand, never> {
  return { kind: 'schedule', key: 'sweep', delayMs, command: { kind: 'sweep' }, longWork: true };
}

function snapshotOf(key: SharePartitionKey, value: Snapshot, nowMs: number): ShareRecord {
  return { kind: 'snapshot', key, value: { ...value, snapshotEpoch: nextSnapshotEpoch(value), writeTimestamp: nowMs } };
}

/** The epoch is an int32 that nothing compares, so it may wrap around. */
function nextSnapshotEpoch({ snapshotEpoch }: Snapshot): number {
  return (snapshotEpoch + 1) | 0;
}

function tombstone(key: SharePartitionKey): ShareRecord {
  return { kind: 'snapshot', key, value: null };
}

function negative(name: string, value: number): ShareResponse | null {
  return value < 0 ? failure('INVALID_REQUEST', `The ${name} is ${value}, but it must be at least 0.`) : null;
}

function staleLeaderEpoch({ fencingLeaderEpoch }: StoredState, leaderEpoch: LeaderEpoch): ShareResponse | null {
  if (leaderEpoch >= fencingLeaderEpoch) return null;
  const message = `The leader epoch is ${leaderEpoch}, but the leader of epoch ${fencingLeaderEpoch} has read the state.`;
  return failure('FENCED_LEADER_EPOCH', message);
}

function staleStateEpoch(state: StoredState | undefined, stateEpoch: number): ShareResponse | null {
  if (state === undefined || stateEpoch >= state.value.stateEpoch) return null;
  const message = `The state epoch is ${stateEpoch}, but the state was initialized in epoch ${state.value.stateEpoch}.`;
  return failure('FENCED_STATE_EPOCH', message);
}
