/**
 * The topics that the members of each group have given up since the group last had none. Kafka has no record for this,
 * so it is derived from the members' records, and is lost if the shard is loaded after compaction has removed those.
 * A live migration between the classic and the consumer protocol forgets it too.
 */
import { type SnapshotRegistry, TimelineMap } from '../../base/timeline-map.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { type GroupRecord, newOffsetCommitTombstone } from './group-records.ts';

/** No offset is ever stored for this partition, so Apache Kafka ignores its tombstone. */
const WHOLE_TOPIC = -1;

export interface GroupTopics {
  /** The topics of the members, including those that have left. */
  readonly topics: readonly string[];
  /** The other topics from which a member has unsubscribed while it stayed in the group. */
  readonly unsubscribed: readonly string[];
}

export class FormerTopics {
  /** Here, `topics` has only those of the members that have left. */
  readonly #byGroup: TimelineMap<string, GroupTopics>;
  /** The topics that resets have forgotten since the group's last classic rebalance. */
  readonly #forgotten: TimelineMap<string, readonly string[]>;

  constructor(registry: SnapshotRegistry) {
    this.#byGroup = new TimelineMap(registry);
    this.#forgotten = new TimelineMap(registry);
  }

  get isEmpty(): boolean {
    return this.#byGroup.size === 0;
  }

  /** Returns null if nothing is known. `current` has the topics of the present members. */
  with(groupId: string, current: readonly string[]): GroupTopics | null {
    const former = this.#byGroup.get(groupId);
    if (former === undefined && current.length === 0) return null;
    const topics = union(current, former?.topics ?? []);
    return { topics, unsubscribed: without(former?.unsubscribed ?? [], topics) };
  }

  /**
   * `after` is null if the member has left. Pass null for an empty subscription too, because a client may send that
   * while it closes.
   */
  memberChanged(groupId: string, before: readonly string[], after: readonly string[] | null): void {
    const givenUp = without(before, after ?? []);
    if (givenUp.length === 0) return;
    const { topics = [], unsubscribed = [] } = this.#byGroup.get(groupId) ?? {};
    this.#byGroup.set(
      groupId,
      after === null
        ? { topics: union(topics, givenUp), unsubscribed: without(unsubscribed, givenUp) }
        : { topics: without(topics, givenUp), unsubscribed: union(unsubscribed, givenUp) },
    );
  }

  /** An offset that is committed for an empty group shows that the group is meant to read the topic again. */
  sought(groupId: string, topic: string): void {
    const former = this.#byGroup.get(groupId);
    if (former?.unsubscribed.includes(topic) !== true) return;
    this.#byGroup.set(groupId, { ...former, unsubscribed: without(former.unsubscribed, [topic]) });
  }

  topicsDeleted(names: readonly string[]): void {
    const deleted = new Set(names);
    const isKept = (topic: string): boolean => !deleted.has(topic);
    for (const [groupId, former] of this.#byGroup.entries()) {
      if (!former.topics.every(isKept)) this.#byGroup.set(groupId, { ...former, topics: former.topics.filter(isKept) });
    }
  }

  replayTombstone({ groupId, topic, partition }: TopicPartition & { readonly groupId: string }): void {
    if (partition !== WHOLE_TOPIC) return;
    this.#remove(groupId, [topic]);
    this.#forgotten.set(groupId, union(this.#forgotten.get(groupId) ?? [], [topic]));
  }

  /** A classic group records a departure only when its rebalance ends, which may be after the reset that forgot it. */
  rebalanced(groupId: string): void {
    const forgotten = this.#forgotten.get(groupId);
    if (forgotten === undefined) return;
    this.#remove(groupId, forgotten);
    this.#forgotten.delete(groupId);
  }

  forget(groupId: string): void {
    this.#byGroup.delete(groupId);
    this.#forgotten.delete(groupId);
  }

  #remove(groupId: string, topics: readonly string[]): void {
    const former = this.#byGroup.get(groupId);
    if (former !== undefined) this.#byGroup.set(groupId, { ...former, topics: without(former.topics, topics) });
  }
}

/** A reset forgets a topic with a record, because a reload would otherwise bring it back. */
export function forgettingRecord(groupId: string, topic: string): GroupRecord {
  return newOffsetCommitTombstone({ groupId, topic, partition: WHOLE_TOPIC });
}

function union(first: readonly string[], second: readonly string[]): string[] {
  return [...new Set([...first, ...second])];
}

function without(topics: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others);
  return topics.filter((topic) => !excluded.has(topic));
}
