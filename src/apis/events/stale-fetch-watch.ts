/**
 * Reports a consumer that keeps fetching with a topic id or a leader epoch that this broker does not know. Both errors
 * are routine for a moment, but a client that never adopts the new value reads nothing, often without any message.
 */

import type { Clock } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import { partitionName, plain, text } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { FetchPartition } from '../../replication/fetch-records.ts';
import type { RequestContext } from '../handler.ts';
import { rejectionEvent } from './response-observer.ts';

export type StaleFetchError = 'UNKNOWN_TOPIC_ID' | 'UNKNOWN_LEADER_EPOCH';

/** A client that refreshes its metadata recovers long before this. */
export const PATIENCE_MS = 5000;
/** After a longer pause, the next failure counts as the first. */
const PAUSE_MAX_MS = 2 * PATIENCE_MS;
const SUSPECTS_MAX = 1000;
const CLIENT_ID_LENGTH_MAX = 100;

export class StaleFetchWatch {
  readonly #events: EventSink;
  readonly #clock: Clock;
  readonly #suspects = new Map<string, { sinceMs: number; lastMs: number }>();

  constructor(events: EventSink, clock: Clock) {
    this.#events = events;
    this.#clock = clock;
  }

  failed(fetch: FetchPartition, error: StaleFetchError, client: RequestContext): void {
    const { topic, topicId, partition, currentLeaderEpoch: leaderEpoch } = fetch;
    const nowMs = this.#clock.monotonicMs();
    const stale = error === 'UNKNOWN_TOPIC_ID' ? topicId : `${topic} ${partition} ${leaderEpoch}`;
    const key = `${stale} ${client.connection.clientAddress} ${client.clientId?.slice(0, CLIENT_ID_LENGTH_MAX)}`;
    const suspect = this.#suspects.get(key);
    if (suspect === undefined || nowMs - suspect.lastMs > PAUSE_MAX_MS) {
      this.#suspects.set(key, { sinceMs: nowMs, lastMs: nowMs });
      evictOldest(this.#suspects, SUSPECTS_MAX);
      return;
    }
    suspect.lastMs = nowMs;
    if (nowMs - suspect.sinceMs < PATIENCE_MS) return;
    suspect.sinceMs = nowMs;
    const advice = 'restart the client if the topic was deleted or the broker has lost its data';
    const rejection =
      error === 'UNKNOWN_TOPIC_ID'
        ? {
            message: 'a consumer keeps fetching a topic id that does not exist',
            predicate: text`keeps fetching the topic id ${plain(topicId)}, which this broker does not know; ${advice}`,
            subject: { topicId },
          }
        : {
            message: 'a consumer keeps fetching with an unknown leader epoch',
            predicate: text`keeps fetching ${partitionName(topic, partition)} with leader epoch ${leaderEpoch}, which this broker does not know; ${advice}`,
            subject: { topic, partition, leaderEpoch },
          };
    this.#events.report(
      rejectionEvent({ ...rejection, error, details: { connectionId: client.connection.connectionId } }, client),
    );
  }
}
