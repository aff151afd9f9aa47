/**
 * The follower's half of a fetch session (KIP-227): names all partitions once, then only what has changed. `fetch-session.ts`
 * is the leader's half.
 *
 *   full (epoch 0) --answer with a session--> incremental (epoch 1, 2 …) --anything wrong--> full, which ends the old session
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Uuid } from '../base/uuid.ts';
import { initialSessionEpoch, nextSessionEpoch, noSessionId } from './fetch-session.ts';

/** What is asked of one partition. */
export interface FollowedPosition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly fetchOffset: Offset;
  /** Of the last record of this log; -1 when it has none. */
  readonly lastFetchedEpoch: LeaderEpoch;
  /** The checkpointed one: the leader acknowledges DeleteRecords and expands the ISR on the strength of it. */
  readonly logStartOffset: Offset;
}

export class FollowerSession {
  #sessionId = noSessionId;
  #sessionEpoch = initialSessionEpoch;
  #isKept = true;

  get sessionId(): number {
    return this.#sessionId;
  }

  get sessionEpoch(): number {
    return this.#sessionEpoch;
  }

  /** The next request names everything, and what the leader knew before does not matter. */
  get isFull(): boolean {
    return this.#sessionEpoch === initialSessionEpoch;
  }

  /** As far as is known the leader remembers what it is told, so that it can be told bit by bit. */
  get isKept(): boolean {
    return this.#isKept;
  }

  answered(sessionId: number): void {
    this.#sessionId = sessionId;
    this.#isKept = sessionId !== noSessionId;
    // A leader whose sessions are all taken gives none; each request then names everything.
    this.#sessionEpoch = sessionId === noSessionId ? initialSessionEpoch : nextSessionEpoch(this.#sessionEpoch);
  }

  /** Nobody knows what the leader has understood. */
  failed(): void {
    this.#sessionEpoch = initialSessionEpoch;
  }

  /** The leader does not know the session. */
  unknown(): void {
    this.#sessionId = noSessionId;
    this.#sessionEpoch = initialSessionEpoch;
  }
}

export function followedKey({ topicId, partition }: { readonly topicId: Uuid; readonly partition: number }): string {
  return `${topicId}:${partition}`;
}
