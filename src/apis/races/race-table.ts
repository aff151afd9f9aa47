/**
 * The races that are open on a broker without shortcuts. A race stands for a change that Apache Kafka has acknowledged,
 * but may not have applied yet. Every client loses it once. It ends for all clients when one of them tries again,
 * because a change that Kafka has shown to one client never disappears for another.
 */
import type { Clock } from '../../base/clock.ts';
import type { RequestContext } from '../handler.ts';

/** A race ends after this time even if no client has retried. */
export const RACE_LIMIT_MS = 2000;
/** Beyond these limits a race is not opened, or ends early. Winning a race is always a possible outcome on Kafka. */
export const RACES_MAX = 10_000;
const LOSERS_MAX = 16;
const TEXT_LENGTH_MAX = 512;

/**
 * `open` precedes the request that causes the race, so that no client sees its effect early. `confirm` follows it, and
 * restarts the time limit.
 */
export type RaceChange =
  | { readonly kind: 'open'; readonly key: string; readonly oldPartitionCount?: number }
  | { readonly kind: 'confirm'; readonly key: string; readonly topicId?: string }
  | { readonly kind: 'lose'; readonly key: string; readonly client: string }
  | { readonly kind: 'end'; readonly key: string };

export interface Race {
  readonly endMs: number;
  /** The partitions that the topic had before the change are not affected. */
  readonly oldPartitionCount: number;
  /** A later topic of the same name is not affected. It is empty until the race is confirmed. */
  readonly topicId: string;
  readonly losers: Set<string>;
}

export class RaceTable {
  readonly #clock: Clock;
  /** In the order of `endMs`. */
  readonly #races = new Map<string, Race>();
  /** A request may meet a race several times, which is no retry. */
  readonly #lostBy = new WeakMap<object, Set<string>>();
  readonly #changes: RaceChange[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    this.#expire();
    return this.#races.size === 0;
  }

  get(key: string): Race | undefined {
    this.#expire();
    return this.#races.get(key);
  }

  /** Whether the request loses the race. If it is a retry, it ends the race. */
  loses(key: string, request: Pick<RequestContext, 'clientId' | 'connection'>): boolean {
    const race = this.get(key);
    if (race === undefined) return false;
    const lost = this.#lostBy.get(request) ?? new Set();
    if (lost.has(key)) return true;

    // A retry may arrive on another connection or broker, so the principal and the client ID identify a client.
    const client = `${request.connection.principal} ${request.clientId}`.slice(0, TEXT_LENGTH_MAX);
    if (race.losers.has(client) || race.losers.size >= LOSERS_MAX) {
      this.end(key);
      return false;
    }
    this.#lostBy.set(request, lost.add(key));
    this.change({ kind: 'lose', key, client });
    return true;
  }

  end(key: string): void {
    this.change({ kind: 'end', key });
  }

  /** Applies a change, and keeps it for the other brokers. */
  change(change: RaceChange): void {
    if (this.apply(change) && this.#changes.length < RACES_MAX) this.#changes.push(change);
  }

  takeChanges(): RaceChange[] {
    return this.#changes.splice(0);
  }

  /** Returns false if the change has no effect. */
  apply(change: RaceChange): boolean {
    const { key } = change;
    const race = this.get(key);
    const endMs = this.#clock.monotonicMs() + RACE_LIMIT_MS;
    if (change.kind === 'open') {
      if (this.#races.size >= RACES_MAX || key.length > TEXT_LENGTH_MAX) return false;
      this.#putLast(key, { endMs, oldPartitionCount: change.oldPartitionCount ?? 0, topicId: '', losers: new Set() });
      return true;
    }
    if (race === undefined) return false;
    if (change.kind === 'confirm') this.#putLast(key, { ...race, endMs, topicId: change.topicId ?? '' });
    else if (change.kind === 'lose' && race.losers.size < LOSERS_MAX) race.losers.add(change.client);
    else this.#races.delete(key);
    return true;
  }

  #putLast(key: string, race: Race): void {
    this.#races.delete(key);
    this.#races.set(key, race);
  }

  #expire(): void {
    for (const [key, { endMs }] of this.#races) {
      if (endMs > this.#clock.monotonicMs()) return;
      this.#races.delete(key);
    }
  }
}
