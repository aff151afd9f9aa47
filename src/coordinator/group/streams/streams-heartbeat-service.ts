/** Validates the heartbeats of streams groups, and passes them to the shard that owns the group. */
import type { Timer, TimerHandle } from '../../../base/clock.ts';
import type { GroupClient } from '../group-coordinator.ts';
import { toGroupError } from '../group-coordinator-service.ts';
import type { GroupShards } from '../group-shards.ts';
import {
  type StreamsHeartbeatInput,
  type StreamsHeartbeatResult,
  streamsHeartbeatFailure,
} from './streams-commands.ts';
import type { StreamsGroupConfig } from './streams-group-config.ts';
import { validateStreamsHeartbeat } from './streams-heartbeat-check.ts';

export class StreamsHeartbeatService {
  readonly config: StreamsGroupConfig;
  /** The number of heartbeats that have bumped a group epoch. */
  rebalanceCount = 0;
  readonly #shards: GroupShards;
  readonly #timer: Timer;
  /** Releases each withheld response. A connection has at most one. */
  readonly #held = new Map<TimerHandle, () => void>();

  constructor(config: StreamsGroupConfig, shards: GroupShards, timer: Timer) {
    this.config = config;
    this.#shards = shards;
    this.#timer = timer;
  }

  /** Never rejects. */
  async heartbeat(input: StreamsHeartbeatInput, client: GroupClient): Promise<StreamsHeartbeatResult> {
    const invalid = validateStreamsHeartbeat(input);
    if (invalid !== null) return streamsHeartbeatFailure(invalid.error, invalid.message);
    const outcome = await this.#shards.submit(input.groupId, { kind: 'streamsHeartbeat', input, client });
    if (outcome.kind === 'failed') return streamsHeartbeatFailure(toGroupError(outcome.error), outcome.message ?? null);
    if (outcome.value.isRebalance) this.rebalanceCount++;
    if (outcome.value.holdMs > 0) await this.#hold(outcome.value.holdMs);
    return outcome.value;
  }

  /** Returns null if this broker has no such streams group. */
  memberCountOf(groupId: string): number | null {
    const outcome = this.#shards.read(groupId, (shard, committedOffset) => {
      const group = shard.streamsGroup(groupId, committedOffset);
      return typeof group === 'string' ? null : [...group.members(committedOffset)].length;
    });
    return outcome.kind === 'done' ? outcome.value : null;
  }

  /** Releases the withheld responses. */
  close(): void {
    for (const release of [...this.#held.values()]) release();
  }

  #hold(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        handle.cancel();
        this.#held.delete(handle);
        resolve();
      };
      const handle = this.#timer.schedule(delayMs, release);
      this.#held.set(handle, release);
    });
  }
}
