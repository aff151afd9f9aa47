/**
 * The leader's view of one follower, derived from its fetch requests (Kafka's Replica).
 *
 * If a follower fetches from the leader's log end offset, it counts as caught up at the time of that fetch. If it
 * fetches from the offset that was the leader's log end at its previous fetch, it counts as caught up at the time of
 * the previous fetch. A follower that always reads everything available therefore counts as caught up even while the
 * log grows.
 */
import type { BrokerEpoch, Offset } from '../base/flavor.ts';

export interface FollowerFetch {
  readonly replicaId: number;
  /** -1 before Fetch v15, which added the field. */
  readonly brokerEpoch: BrokerEpoch;
  readonly fetchOffset: Offset;
  readonly logStartOffset: Offset;
}

const NEVER = Number.NEGATIVE_INFINITY;

export class FollowerProgress {
  /** The follower has all records below this offset. It is -1 until its first fetch in this leader epoch. */
  logEndOffset: Offset = -1;
  logStartOffset: Offset = -1;
  brokerEpoch: BrokerEpoch = -1;
  #lastCaughtUpMs: number;
  #lastFetchMs = NEVER;
  #lastFetchLeaderEndOffset: Offset = 0;

  /** A follower that is in the ISR when the leader changes (`inSync`) starts out as caught up. */
  constructor(options: { readonly inSync: boolean; readonly nowMs: number }) {
    this.#lastCaughtUpMs = options.inSync ? options.nowMs : NEVER;
  }

  fetched(fetch: FollowerFetch, leaderEndOffset: Offset, nowMs: number): void {
    if (fetch.fetchOffset >= leaderEndOffset) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, nowMs);
    else if (fetch.fetchOffset >= this.#lastFetchLeaderEndOffset) {
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs);
    }
    this.logEndOffset = fetch.fetchOffset;
    this.logStartOffset = fetch.logStartOffset;
    this.brokerEpoch = fetch.brokerEpoch;
    this.#lastFetchMs = nowMs;
    this.#lastFetchLeaderEndOffset = leaderEndOffset;
  }

  isCaughtUp(leaderEndOffset: Offset, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.logEndOffset === leaderEndOffset || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs;
  }
}
