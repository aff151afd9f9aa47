/**
 * Delivers records to share consumers (KIP-932). It owns the broker's share sessions, and a cache of the share
 * partitions that these sessions fetch.
 *
 * Nothing notifies a leader when a group's offsets are altered or deleted, so three things keep the cache current: a
 * group's partitions are dropped when its last session here ends, a cached partition is verified when a session first
 * fetches it, and the share coordinator fences a write with an older state epoch. As in Kafka, that fence does not hold
 * against a group that was deleted and recreated, because its epochs start again.
 */
import type { SharePartitionKey } from '../coordinator/share-state/share-state.ts';
import type { MetricCollection } from '../metrics/metric-family.ts';
import type { ErrorName } from '../wire/errors.ts';
import { ACKNOWLEDGE_TYPES, type Acknowledgement, type ShareFailure } from './acknowledgements.ts';
import { FetchWait } from './fetch-wait.ts';
import type { ShareDependencies } from './share-dependencies.ts';
import { ShareCounters } from './share-events.ts';
import { ShareFetch, type ShareFetchRequest, type ShareFetchResult } from './share-fetch.ts';
import { SharePartition, type SharePartitionOwner, type SharePartitionView } from './share-partition.ts';
import { keyOf, type PartitionId, type SessionPartition, type ShareSession, ShareSessions } from './share-sessions.ts';

const NO_LOCKS: ShareFailure = {
  error: 'UNKNOWN_TOPIC_OR_PARTITION',
  message: 'This broker holds no locks of the group on this partition, perhaps because its leader has changed.',
};
const DELAY_MS_MAX = 30_000;

export class ShareDelivery {
  readonly sessions: ShareSessions;
  readonly #dependencies: ShareDependencies;
  /** The cached partitions, by group and then by `keyOf`. */
  readonly #groups = new Map<string, Map<string, SharePartition>>();
  /** A connection has one wait at a time. It ends with its session, or after `DELAY_MS_MAX` if it has none. */
  readonly #waits = new Set<FetchWait>();
  readonly #owner: SharePartitionOwner = {
    counters: new ShareCounters(),
    hasSessions: (groupId) => this.sessions.hasGroup(groupId),
    closed: ({ name: { groupId }, log }) => {
      const partitions = this.#groups.get(groupId)!;
      partitions.delete(keyOf(log));
      if (partitions.size === 0) this.#groups.delete(groupId);
    },
  };
  #mayWait = true;
  #isPaused = false;
  #isClosed = false;

  constructor(dependencies: ShareDependencies) {
    this.#dependencies = dependencies;
    this.sessions = new ShareSessions(dependencies.sessionsMax, ({ groupId, memberId }) => {
      for (const partition of this.#groups.get(groupId)?.values() ?? []) partition.releaseMember(memberId);
    });
  }

  lockDurationMs(groupId: string): number {
    return this.#dependencies.settingsOf(groupId).lockDurationMs;
  }

  fetch(request: ShareFetchRequest): Promise<ShareFetchResult[]> {
    const open = (partition: SessionPartition) => this.#open(request.session.groupId, partition);
    const source = { open, isPaused: () => this.#isPaused };
    return this.#waiting(request.maxWaitMs, (wait) => new ShareFetch(this.#dependencies, request, wait, source).run());
  }

  /** Resolves after `delayMs` or `DELAY_MS_MAX`, whichever is shorter, or earlier if the broker is stopping. */
  delay(delayMs: number): Promise<void> {
    return this.#waiting(Math.min(delayMs, DELAY_MS_MAX), (wait) => wait.next());
  }

  /** Resolves with null once the acknowledgements are committed. Never rejects. */
  async acknowledge(
    session: ShareSession,
    partition: PartitionId,
    acknowledgements: readonly Acknowledgement[],
  ): Promise<ShareFailure | null> {
    const key = keyOf(partition);
    const share = this.#groups.get(session.groupId)?.get(key);
    const failure = share === undefined ? NO_LOCKS : await share.acknowledge(session.memberId, acknowledgements);
    if (failure === null) return null;
    // The control API's reset removes records together with their locks, which must not fail their consumer.
    const topic = session.partitions.get(key)?.topic ?? null;
    const log = topic === null ? null : this.#dependencies.partitions.find(topic, partition.partition);
    const resetOffset = log === null || typeof log === 'string' ? 0 : log.resetOffset;
    return resetOffset > 0 && acknowledgements.every(({ lastOffset }) => lastOffset < resetOffset) ? null : failure;
  }

  /** Returns the in-flight records of a partition, or null if this broker has not loaded it. */
  view(key: SharePartitionKey): SharePartitionView | null {
    return this.#groups.get(key.groupId)?.get(keyOf(key))?.view() ?? null;
  }

  /** Drops all cached partitions with their locks. Sessions stay open, and their fetches load the state again. */
  dropPartitions(keptTopics: readonly string[] = []): void {
    for (const partition of this.#partitions()) if (!keptTopics.includes(partition.name.topic)) partition.close();
  }

  /** Until `resume`, fetches acquire nothing and load no state. They still end when their wait is over. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    for (const wait of this.#waits) wait.wake();
  }

  /** Makes all acquisition locks older. Resolves when the records of the expired ones have been released. */
  async ageLocks(durationMs: number): Promise<void> {
    await Promise.all(this.#partitions().map((partition) => partition.ageLocks(durationMs)));
  }

  /** Completes the waiting requests and prevents new waits. Called when the broker is about to stop. */
  endWaits(): void {
    this.#mayWait = false;
    for (const wait of this.#waits) wait.end();
  }

  close(): void {
    this.#isClosed = true;
    this.endWaits();
    this.dropPartitions();
  }

  collectMetrics(samples: MetricCollection): void {
    const { acknowledged, lockTimeouts, archivedAtLimit } = this.#owner.counters;
    for (const type of ACKNOWLEDGE_TYPES) {
      samples.add('kafka_server_sharegroupmetrics_recordacknowledgements_total', acknowledged[type], { acktype: type });
    }
    const partitions = this.#partitions();
    const inFlightCount = partitions.reduce((sum, partition) => sum + partition.inFlightCount, 0);
    samples.add('kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total', lockTimeouts);
    samples.add('kafka_server_sharepartitionmetrics_inflightmessagecount', inFlightCount);
    samples.add('kafka_server_sharesessioncache_sharesessionscount', this.sessions.count);
    samples.add('kafka_server_sharesessioncache_sharepartitionscount', this.sessions.partitionCount);
    samples.add('kafka_server_sharesessioncache_sharesessionevictions_total', this.sessions.evictionCount);
    samples.add('ottla_share_cached_partitions', partitions.length);
    samples.add('ottla_share_delivery_limit_records_total', archivedAtLimit);
  }

  #partitions(): SharePartition[] {
    return [...this.#groups.values()].flatMap((partitions) => [...partitions.values()]);
  }

  async #waiting<T>(maxWaitMs: number, run: (wait: FetchWait) => Promise<T>): Promise<T> {
    const wait = new FetchWait(this.#dependencies.timer, this.#mayWait ? maxWaitMs : 0);
    this.#waits.add(wait);
    try {
      return await run(wait);
    } finally {
      this.#waits.delete(wait);
      wait.end();
    }
  }

  #open(groupId: string, partition: SessionPartition): SharePartition | ErrorName {
    const isFirstFetch = !partition.wasFetched;
    partition.wasFetched = true;
    const cached = this.#groups.get(groupId)?.get(partition.key);
    if (cached !== undefined) {
      if (isFirstFetch || cached.needsVerification) void cached.verify();
      return cached;
    }
    if (this.#isClosed) return 'NOT_LEADER_OR_FOLLOWER';
    const log = this.#dependencies.partitions.find(partition.topic!, partition.partition);
    if (typeof log === 'string') return log;
    if (log.topicId !== partition.topicId) return 'INCONSISTENT_TOPIC_ID';
    const leadership = log.checkLeadership(-1, true);
    if (leadership !== 'NONE') return leadership;
    const share = new SharePartition(this.#dependencies, this.#owner, groupId, log);
    this.#groups.getOrInsertComputed(groupId, () => new Map()).set(partition.key, share);
    return share;
  }
}
