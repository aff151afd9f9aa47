/**
 * The invariants of share groups (KIP-932), checked against what the members in share-members.ts receive:
 *
 * - A leader locks a record for at most one member at a time.
 * - A record is not delivered again once its acceptance or rejection is confirmed.
 * - No record is skipped, and a `read_committed` group receives no aborted record.
 *
 * Acquisitions are not stored, so a deposed leader that has not heard of its successor still delivers from its cache,
 * as in Kafka. The first two checks therefore compare the terms of the brokers that responded.
 *
 * A lock counts until it is acknowledged, could have expired on the fastest clock, or its session was last seen open.
 *
 * Each of these bugs must fail a check: locks expire after a twentieth of their duration, an acceptance releases the
 * record, a release archives the record before the delivery limit, or a fetch ignores aborted transactions.
 */
import type { RecentEvents } from '../../src/base/recent-events.ts';
import { SHARE_STATE_TOPIC } from '../../src/coordinator/share-state/share-state.ts';
import { type Address, TOPIC } from './client.ts';
import type { ExistingPartition } from './existing-partition.ts';
import type { History } from './history.ts';
import { hostOf, type RunningNode, type SimulatedCluster } from './simulated-cluster.ts';
import { Violation } from './violation.ts';

export const SHARE_GROUPS = ['read_uncommitted', 'read_committed'] as const;
/** Each group is named after its isolation level. */
export type ShareGroup = (typeof SHARE_GROUPS)[number];

export const DELIVERY_COUNT_LIMIT = 4;
export const LOCK_DURATION_MS = 2000;
/** A broker's clock runs at up to twice the normal speed. */
const LOCK_DURATION_MS_MIN = LOCK_DURATION_MS / 2;

export const NO_SHARE_COUNTS = {
  shareCompletions: 0,
  shareRedeliveries: 0,
  shareRecordsAtLimit: 0,
  prunedShareStateRecords: 0,
};
export type ShareCounts = Readonly<typeof NO_SHARE_COUNTS>;

/** One incarnation of a broker as the leader of one epoch. */
export interface Term {
  readonly node: RunningNode;
  readonly leaderEpoch: number;
}

/** A request and its response. The broker handled the request at an unknown time in between. */
export interface RoundTrip {
  readonly sentMs: number;
  readonly receivedMs: number;
  /** The broker's term for the partition at these two times, or null if it did not lead. */
  readonly termWhenSent: Term | null;
  readonly termWhenReceived: Term | null;
}

export interface Delivery {
  readonly group: ShareGroup;
  readonly partition: number;
  readonly offset: number;
  readonly memberId: string;
  readonly deliveryCount: number;
  /** Null for a transaction marker. */
  readonly value: string | null;
  readonly fetch: RoundTrip;
}

export interface Lock extends Delivery {
  /** The lock cannot expire before this time. */
  expiresMs: number;
  /** The lock is proven not to have ended before this time, unless the term has ended. */
  heldUntilMs: number;
}

interface RecordHistory {
  readonly locks: Lock[];
  /** The first confirmed acceptance or rejection. */
  completion: RoundTrip | null;
  /** Whether a member has sent an acceptance or rejection that may have been stored. */
  mayBeCompleted: boolean;
  reachedLimit: boolean;
}

export class ShareWatch {
  readonly counts = { ...NO_SHARE_COUNTS };
  readonly #cluster: SimulatedCluster;
  readonly #history: History;
  readonly #partitions: readonly ExistingPartition[];
  readonly #records = new Map<string, RecordHistory>();
  /** The sequence number of the last event that was read from each broker. */
  readonly #sequences = new WeakMap<RecentEvents, number>();

  /** `partitions` are those of the topic that the groups consume. */
  constructor(cluster: SimulatedCluster, history: History, partitions: readonly ExistingPartition[]) {
    this.#cluster = cluster;
    this.#history = history;
    this.#partitions = partitions;
  }

  termOf({ host }: Address, partition: number): Term | null {
    const node = [...this.#cluster.running.values()].find(({ nodeId }) => hostOf(nodeId) === host);
    const found = node?.broker?.partitions.find(TOPIC, partition);
    return typeof found === 'object' && found.isLeader ? { node: node!, leaderEpoch: found.leaderEpoch } : null;
  }

  delivered(delivery: Delivery): Lock {
    const { fetch, memberId, deliveryCount } = delivery;
    const record = this.#recordOf(delivery);
    const { completion } = record;
    if (completion !== null && completion.receivedMs < fetch.sentMs && !wasDeposed(fetch.termWhenSent, completion)) {
      this.#violated(delivery, `was delivered to ${memberId} after its completion at ${completion.receivedMs} ms`);
    }
    if (deliveryCount > DELIVERY_COUNT_LIMIT) this.#violated(delivery, `was delivered ${deliveryCount} times`);
    if (deliveryCount > 1) this.counts.shareRedeliveries++;
    const lock = { ...delivery, expiresMs: fetch.sentMs + LOCK_DURATION_MS_MIN, heldUntilMs: fetch.sentMs };
    record.locks.push(lock);
    this.#checkExclusive(lock);
    return lock;
  }

  /** The lock's session was still open at `atMs`, and the member had not acknowledged the record before then. */
  sessionWasOpen(lock: Lock, atMs: number): void {
    lock.heldUntilMs = Math.min(atMs, lock.expiresMs);
    this.#checkExclusive(lock);
  }

  /** A late renewal proves nothing, because it also succeeds if another member has completed the record. */
  renewed(lock: Lock, { sentMs, receivedMs }: RoundTrip): void {
    if (receivedMs < lock.expiresMs) lock.expiresMs = sentMs + LOCK_DURATION_MS_MIN;
  }

  /** The member accepted or rejected the record. `confirmation` is null if the outcome is unknown. */
  completed(lock: Lock, confirmation: RoundTrip | null): void {
    const record = this.#recordOf(lock);
    record.mayBeCompleted = true;
    if (confirmation === null || record.completion !== null) return;
    record.completion = confirmation;
    this.counts.shareCompletions++;
  }

  /**
   * Must be called after each event, before the flags of the nodes that have acted are reset. A delivery counts even if
   * its response is lost, so only the leader can show that a record has had its last one.
   */
  observe(): void {
    for (const { life, broker } of this.#cluster.running.values()) {
      if (!life.hasActed || broker === null) continue;
      this.#observeArchived(broker.events.recent);
      for (const { topicId, partition } of this.#partitions) {
        for (const group of SHARE_GROUPS) {
          for (const run of broker.shares.view({ groupId: group, topicId, partition })?.records ?? []) {
            if (run.state !== 'acquired' || run.deliveryCount < DELIVERY_COUNT_LIMIT) continue;
            for (let offset = run.firstOffset; offset <= run.lastOffset; offset++) {
              this.#recordOf({ group, partition, offset }).reachedLimit = true;
            }
          }
        }
      }
    }
  }

  /** A node that resumes from a pause can acquire and release a record in one event, so no view shows that delivery. */
  #observeArchived(recent: RecentEvents): void {
    for (const { json } of recent.after(this.#sequences.get(recent) ?? 0, ['record-archived']).events) {
      const { group, partition, firstOffset, lastOffset, deliveryCount } = JSON.parse(json).fields as Archived;
      if (deliveryCount < DELIVERY_COUNT_LIMIT) continue;
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        this.#recordOf({ group, partition, offset }).reachedLimit = true;
      }
    }
    this.#sequences.set(recent, recent.sequence);
  }

  /** Whether the start offsets of all groups have reached the ends of the logs. */
  isDrained(endOffsetOf: (log: string) => number): boolean {
    const nodes = [...this.#cluster.running.values()];
    return this.#partitions.every(({ topicId, partition, log }) =>
      SHARE_GROUPS.every((groupId) =>
        nodes.some(
          ({ broker }) => broker?.shares.view({ groupId, topicId, partition })?.startOffset === endOffsetOf(log),
        ),
      ),
    );
  }

  /** Compares the deliveries with what the plain consumers have read from the whole logs. Throws a Violation. */
  checkHistory(endOffsetOf: (log: string) => number): void {
    const { consumed, readCommitted } = this.#history;
    for (const group of SHARE_GROUPS) {
      const values = group === 'read_committed' ? readCommitted : consumed;
      for (const { partition, log } of this.#partitions) {
        for (let offset = 0; offset < endOffsetOf(log); offset++) {
          this.#checkRecord({ group, partition, offset }, values.get(`${log}@${offset}`) ?? null);
        }
      }
    }
    for (const { broker } of this.#cluster.running.values()) {
      const found = broker?.partitions.find(SHARE_STATE_TOPIC, 0);
      if (typeof found === 'object' && found.isLeader) this.counts.prunedShareStateRecords = found.log.logStartOffset;
    }
  }

  /** `expected` is null for a transaction marker, and for an aborted record that the group must not receive. */
  #checkRecord(id: RecordId, expected: string | null): void {
    const { locks, mayBeCompleted, reachedLimit } = this.#recordOf(id);
    const wrong = locks.find(({ value }) => value !== expected);
    if (wrong !== undefined) {
      const wanted = expected === null ? 'the group must not see it' : `the log has ${expected.slice(0, 20)}`;
      throw new Violation(`${nameOf(id)} was delivered as ${wrong.value?.slice(0, 20)}, but ${wanted}`);
    }
    if (expected === null || mayBeCompleted) return;
    if (!reachedLimit) throw new Violation(`${nameOf(id)} was skipped after ${locks.length} deliveries`);
    this.counts.shareRecordsAtLimit++;
  }

  /** Two locks of one term overlap if each was still held after the other had been granted. */
  #checkExclusive(lock: Lock): void {
    const { termWhenSent: term, termWhenReceived } = lock.fetch;
    if (!isSameTerm(term, termWhenReceived)) return;
    for (const other of this.#recordOf(lock).locks) {
      const { fetch } = other;
      if (other === lock || !isSameTerm(term, fetch.termWhenSent) || !isSameTerm(term, fetch.termWhenReceived))
        continue;
      if (lock.heldUntilMs > fetch.receivedMs && other.heldUntilMs > lock.fetch.receivedMs) {
        this.#violated(lock, `is held by both ${lock.memberId} and ${other.memberId}`);
      }
    }
  }

  #recordOf(id: RecordId): RecordHistory {
    const name = nameOf(id);
    let record = this.#records.get(name);
    if (record === undefined) {
      record = { locks: [], completion: null, mayBeCompleted: false, reachedLimit: false };
      this.#records.set(name, record);
    }
    return record;
  }

  #violated(id: RecordId, text: string): void {
    this.#history.violated(`${nameOf(id)} ${text}`);
  }
}

type Archived = Pick<Delivery, 'group' | 'partition' | 'deliveryCount'> & Record<'firstOffset' | 'lastOffset', number>;

type RecordId = Pick<Delivery, 'group' | 'partition' | 'offset'>;

function nameOf({ group, partition, offset }: RecordId): string {
  return `share group ${group}: ${TOPIC}-${partition}@${offset}`;
}

function isSameTerm(one: Term | null, other: Term | null): boolean {
  return one !== null && one.node === other?.node && one.leaderEpoch === other.leaderEpoch;
}

/** Whether another broker confirmed the completion in a later epoch than `term`. */
function wasDeposed(term: Term | null, { termWhenSent, termWhenReceived }: RoundTrip): boolean {
  return [termWhenSent, termWhenReceived].some(
    (later) => term !== null && later !== null && later.node !== term.node && later.leaderEpoch > term.leaderEpoch,
  );
}
