/**
 * The follower's side of a fetch session (KIP-227). The first request lists all partitions, and later requests list
 * only the changes. `fetch-session.ts` is the leader's side.
 *
 *   full (epoch 0) --session created--> incremental (epoch 1, 2 …) --any error--> full, closing the old session
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Uuid } from '../base/uuid.ts';
import { initialSessionEpoch, nextSessionEpoch, noSessionId } from './fetch-session.ts';

/** The fetch parameters for one partition. */
export interface FollowedPosition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly fetchOffset: Offset;
  /** The leader epoch of the last record in the follower's log, or -1 if the log is empty. */
  readonly lastFetchedEpoch: LeaderEpoch;
  /** The checkpointed log start offset. The leader relies on it to acknowledge DeleteRecords and to expand the ISR. */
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

  /** Whether the next request must list every partition, replacing any earlier session state. */
  get isFull(): boolean {
    return this.#sessionEpoch === initialSessionEpoch;
  }

  /**
   * Whether the leader is assumed to keep a session for this follower. Only then can the follower add its partitions
   * gradually, over several requests.
   */
  get isKept(): boolean {
    return this.#isKept;
  }

  responded(sessionId: number): void {
    this.#sessionId = sessionId;
    this.#isKept = sessionId !== noSessionId;
    // If the leader's session cache has no free slot, no session is created, and every request lists all partitions.
    this.#sessionEpoch = sessionId === noSessionId ? initialSessionEpoch : nextSessionEpoch(this.#sessionEpoch);
  }

  /** Falls back to a full request, because the leader's session state is unknown after a failure. */
  failed(): void {
    this.#sessionEpoch = initialSessionEpoch;
  }

  /** Called when the leader does not know the session. */
  unknown(): void {
    this.#sessionId = noSessionId;
    this.#sessionEpoch = initialSessionEpoch;
  }
}

export function followedKey({ topicId, partition }: { readonly topicId: Uuid; readonly partition: number }): string {
  return `${topicId}:${partition}`;
}
