/**
 * Tracks, on the leader, the log end offset and the last fetch time of each replica.
 *
 * The high watermark is the highest offset that a majority of the voters has fsynced. The leader counts towards that
 * majority only while it is a voter.
 */
import type { Offset } from '../base/flavor.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import { NOT_A_REPLICA, type ReplicaKey } from './raft-message.ts';
import type { VoterSet } from './voter-set.ts';

/** The progress of one replica. Times come from the core's clock, and are null until the event has happened. */
export interface ReplicaProgress {
  readonly replica: ReplicaKey;
  /** The replica's log end offset (exclusive), or -1 before its first fetch. */
  readonly endOffset: Offset;
  readonly lastFetchMs: number | null;
  /** The last time at which the replica had caught up with the leader's log end offset. */
  readonly lastCaughtUpMs: number | null;
}

interface Progress {
  replica: ReplicaKey;
  endOffset: Offset;
  lastFetchMs: number;
  lastCaughtUpMs: number | null;
  /**
   * The leader's log end offset at the time of this replica's last fetch. If the replica's next fetch reaches this
   * offset, the replica counts as caught up as of the earlier fetch.
   */
  leaderEndOffset: Offset;
}

/** An observer that has not fetched for this long is forgotten. Kafka uses the same value. */
const OBSERVER_SESSION_MS = 300_000;
const UNKNOWN: Offset = -1;

export class LeaderProgress {
  readonly #self: ReplicaKey;
  readonly #startMs: number;
  readonly #byKey = new Map<string, Progress>();

  constructor(self: ReplicaKey, startMs: number) {
    this.#self = self;
    this.#startMs = startMs;
  }

  /** Handles a fetch, which shows that `replica` has fsynced everything below `endOffset`. */
  fetched(
    replica: ReplicaKey,
    endOffset: Offset,
    at: { readonly nowMs: number; readonly leaderEndOffset: Offset; readonly voters: VoterSet },
  ): void {
    if (replica.replicaId === NOT_A_REPLICA || replica.replicaId === this.#self.replicaId) return;
    const { nowMs, leaderEndOffset } = at;
    const key = keyOf(replica);
    const known = this.#byKey.get(key);
    if (known === undefined) {
      const lastCaughtUpMs = endOffset >= leaderEndOffset ? nowMs : null;
      this.#byKey.set(key, { replica, endOffset, lastFetchMs: nowMs, lastCaughtUpMs, leaderEndOffset });
      this.#forgetSilent(at.voters, nowMs);
      return;
    }
    if (endOffset >= leaderEndOffset) known.lastCaughtUpMs = nowMs;
    else if (endOffset >= known.leaderEndOffset) {
      known.lastCaughtUpMs = Math.max(known.lastCaughtUpMs ?? known.lastFetchMs, known.lastFetchMs);
    }
    // A replica's end offset can decrease if it has no directory id and loses its disk. Even then, the high watermark
    // does not decrease.
    known.endOffset = endOffset;
    known.lastFetchMs = nowMs;
    known.leaderEndOffset = leaderEndOffset;
  }

  /**
   * Returns the highest end offset that a majority of the voters has reached, or -1 if no majority has fetched yet.
   * `ownEndOffset` is this replica's fsynced end offset.
   */
  majorityEndOffset(voters: VoterSet, ownEndOffset: Offset): Offset {
    const endOffsets = voters.keys.map((voter) =>
      this.#isSelf(voter) ? ownEndOffset : (this.#of(voter)?.endOffset ?? UNKNOWN),
    );
    endOffsets.sort((a, b) => b - a);
    return endOffsets[voters.majority - 1] ?? UNKNOWN;
  }

  /** Whether a majority of the voters has fetched since `sinceMs`. The leader counts itself if it is a voter. */
  heardMajority(voters: VoterSet, sinceMs: number): boolean {
    const heard = voters.keys.filter((voter) => this.#isSelf(voter) || this.#lastHeardMs(voter) > sinceMs);
    return heard.length >= voters.majority;
  }

  /** Other voters that have not fetched since `sinceMs`. */
  silentVoters(voters: VoterSet, sinceMs: number): ReplicaKey[] {
    return voters.keys.filter((voter) => !this.#isSelf(voter) && (this.#of(voter)?.lastFetchMs ?? -1) <= sinceMs);
  }

  /** Returns the other voters in descending order of log end offset. */
  successors(voters: VoterSet): ReplicaKey[] {
    const others = voters.keys.filter((voter) => !this.#isSelf(voter));
    return others.sort((a, b) => (this.#of(b)?.endOffset ?? UNKNOWN) - (this.#of(a)?.endOffset ?? UNKNOWN));
  }

  of(replica: ReplicaKey): ReplicaProgress {
    const found = this.#of(replica);
    return found === undefined
      ? { replica, endOffset: UNKNOWN, lastFetchMs: null, lastCaughtUpMs: null }
      : { ...found, replica };
  }

  /** Replicas outside the voter set. */
  observers(voters: VoterSet, nowMs: number): ReplicaProgress[] {
    this.#forgetSilent(voters, nowMs);
    return [...this.#byKey.values()].filter(({ replica }) => !voters.has(replica.replicaId, replica.directoryId));
  }

  /** A voter that has not fetched yet counts as having fetched at the start of this leadership. */
  #lastHeardMs(voter: ReplicaKey): number {
    return this.#of(voter)?.lastFetchMs ?? this.#startMs;
  }

  #isSelf({ replicaId, directoryId }: ReplicaKey): boolean {
    const self = this.#self;
    return replicaId === self.replicaId && matches(directoryId, self.directoryId);
  }

  /** With kraft.version 0, a voter has no directory id and is matched by its replica id alone. */
  #of(voter: ReplicaKey): Progress | undefined {
    const exact = this.#byKey.get(keyOf(voter));
    if (exact !== undefined || voter.directoryId !== NO_DIRECTORY) return exact;
    let newest: Progress | undefined;
    for (const progress of this.#byKey.values()) {
      if (progress.replica.replicaId !== voter.replicaId) continue;
      if (newest === undefined || progress.lastFetchMs >= newest.lastFetchMs) newest = progress;
    }
    return newest;
  }

  #forgetSilent(voters: VoterSet, nowMs: number): void {
    for (const [key, { replica, lastFetchMs }] of this.#byKey) {
      const isVoter = voters.has(replica.replicaId, replica.directoryId);
      if (!isVoter && nowMs - lastFetchMs > OBSERVER_SESSION_MS) this.#byKey.delete(key);
    }
  }
}

const NO_DIRECTORY = ZERO_UUID;

function matches(voterDirectoryId: string, directoryId: string): boolean {
  return voterDirectoryId === directoryId || voterDirectoryId === NO_DIRECTORY;
}

function keyOf({ replicaId, directoryId }: ReplicaKey): string {
  return `${replicaId}:${directoryId}`;
}
