/**
 * Reports new partitions that a classic group leaves unassigned. Its clients make the assignment, and most refresh their
 * metadata only every five minutes. The broker itself assigns the partitions of all other types of group.
 *
 * A gap must show in two consecutive checks, because a cooperative rebalance passes through a stable state with one.
 */
import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import type { BrokerEvent, EventSink } from '../../base/event-log.ts';
import { groupName, plain, text, topicName } from '../../base/event-text.ts';
import { counted } from '../../base/phrases.ts';
import type { SliceBudget } from '../../base/steps.ts';
import { isInternalTopic } from '../../base/topic-name.ts';
import { decodeAssignment, subscribedTopicsOf } from '../../coordinator/group/consumer/embedded-protocol.ts';
import {
  type DescribedGroup,
  GROUP_METADATA_TOPIC,
  type GroupCoordinator,
} from '../../coordinator/group/group-coordinator.ts';
import type { PartitionChange } from '../../metadata/metadata-delta.ts';
import type { MetadataImage, TopicImage } from '../../metadata/metadata-image.ts';
import { WireError } from '../../wire/wire-error.ts';
import { addBounded } from '../evidence/noted-client.ts';
import { MissedTopics } from './missed-topics.ts';

const CHECK_INTERVAL_MS = 3000;
const DELETED_TOPICS_MAX = 1000;

interface Dependencies {
  readonly groups: Pick<GroupCoordinator, 'listGroups' | 'describeGroups'>;
  readonly image: () => MetadataImage;
  readonly events: EventSink;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly timeBudget: SliceBudget;
}

interface Growth {
  readonly firstNewPartition: number;
  /** The first partition of the latest change. An assignor that has used this one or a later one knows of them all. */
  readonly firstLatestPartition: number;
  /** The time of that change. An older assignment has such a partition only from a deleted topic of the same name. */
  readonly changedMs: number;
  /** The groups that had a gap at the first check. */
  readonly suspects: Set<string>;
  checkCount: number;
}

export class UnassignedPartitionWatch {
  readonly missedTopics = new MissedTopics();
  readonly #dependencies: Dependencies;
  readonly #byTopic = new Map<string, Growth>();
  /** The partition count that each deleted topic had. */
  readonly #formerCounts = new Map<string, number>();
  #nextCheck: TimerHandle | null = null;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  topicsDeleted(topics: readonly TopicImage[]): void {
    for (const { name, partitions } of topics)
      addBounded(this.#formerCounts, name, partitions.size, DELETED_TOPICS_MAX);
  }

  partitionsChanged(changes: readonly PartitionChange[]): void {
    const added = changes.filter(({ previous }) => previous === null);
    // No group is older than the offsets topic. When a broker starts, that topic appears together with all others.
    if (added.some(({ topic }) => topic.name === GROUP_METADATA_TOPIC)) return;
    if (!this.#dependencies.image().topicsByName.has(GROUP_METADATA_TOPIC)) return;
    const changedMs = this.#dependencies.clock.nowMs();
    for (const [name, ofTopic] of Map.groupBy(added, ({ topic }) => topic.name)) {
      if (isInternalTopic(name)) continue;
      const firstLatestPartition = ofTopic.reduce((first, { partition }) => Math.min(first, partition), Infinity);
      const firstNewPartition = Math.min(firstLatestPartition, this.#byTopic.get(name)?.firstNewPartition ?? Infinity);
      this.#byTopic.set(name, {
        firstNewPartition,
        firstLatestPartition,
        changedMs,
        suspects: new Set(),
        checkCount: 0,
      });
    }
    this.#schedule();
  }

  close(): void {
    this.#nextCheck?.cancel();
    this.#byTopic.clear();
  }

  #schedule(): void {
    if (this.#byTopic.size === 0) return;
    this.#nextCheck ??= this.#dependencies.timer.schedule(CHECK_INTERVAL_MS, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { groups, timeBudget } = this.#dependencies;
    for (const growth of this.#byTopic.values()) growth.checkCount++;
    for (const { groupId } of (await groups.listGroups(['Stable'], ['classic'])).groups) {
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      const [group] = await groups.describeGroups([groupId], 0);
      try {
        if (group?.groupState === 'Stable' && group.protocolType === 'consumer') this.#checkGroup(group);
      } catch (error) {
        // The assignments are a client's own bytes, which need not follow the consumer protocol.
        if (!(error instanceof WireError)) throw error;
      }
    }
    for (const [topic, { checkCount, suspects }] of this.#byTopic) {
      if (checkCount >= (suspects.size === 0 ? 1 : 2)) this.#byTopic.delete(topic);
    }
    this.#nextCheck = null;
    this.#schedule();
  }

  #checkGroup(group: DescribedGroup): void {
    const gaps = this.#newPartitionsFor(group);
    if (gaps.size === 0) return;

    this.#removeAssigned(gaps, group);

    const { events } = this.#dependencies;
    const { groupId } = group;
    for (const [topic, gap] of gaps) {
      if (gap.size === 0) continue;
      const { suspects } = this.#byTopic.get(topic)!;
      if (suspects.has(groupId)) events.report(unassigned({ group: groupId, topic }, gap));
      suspects.add(groupId);
    }
  }

  /** Returns the new partitions of each watched topic that the group's members want to consume. */
  #newPartitionsFor({ groupId, members }: DescribedGroup): Map<string, Set<number>> {
    const { image } = this.#dependencies;
    const gaps = new Map<string, Set<number>>();
    for (const { clientId, memberMetadata } of members) {
      const topics = subscribedTopicsOf([memberMetadata]) ?? new Set<string>();
      for (const topic of [...topics, ...this.missedTopics.of(groupId, { clientId, topics })]) {
        const growth = this.#byTopic.get(topic);
        if (growth === undefined || gaps.has(topic)) continue;
        const partitions = [...(image().topicsByName.get(topic)?.partitions.keys() ?? [])];
        gaps.set(topic, new Set(partitions.filter((partition) => partition >= growth.firstNewPartition)));
      }
    }
    return gaps;
  }

  /** Removes the partitions that a member has, and those that the assignor knew of and has left out. */
  #removeAssigned(gaps: ReadonlyMap<string, Set<number>>, { members, assignedMs = 0 }: DescribedGroup): void {
    for (const { memberAssignment } of members) {
      for (const { topic, partitions } of decodeAssignment(memberAssignment)?.assignedPartitions ?? []) {
        const gap = gaps.get(topic);
        if (gap === undefined) continue;
        const { firstLatestPartition, changedMs } = this.#byTopic.get(topic)!;
        for (const partition of partitions) gap.delete(partition);
        if (!partitions.some((each) => each >= firstLatestPartition)) continue;
        // An older assignment was made for the deleted topic, so the assignor has left out partitions of that on purpose.
        const knownCount = assignedMs >= changedMs ? Infinity : (this.#formerCounts.get(topic) ?? 0);
        for (const partition of gap) if (partition < knownCount) gap.delete(partition);
      }
    }
  }
}

function unassigned({ group, topic }: { group: string; topic: string }, gap: ReadonlySet<number>): BrokerEvent {
  return {
    kind: 'partitions-unassigned',
    message: 'a group has not assigned new partitions',
    explanation: text`group ${groupName(group)} has not assigned ${plain(counted(gap.size, 'new partition'))} of topic ${topicName(topic)} to any member; a classic consumer finds new topics and partitions only when it refreshes its metadata, by default every five minutes in most clients, so create them first, restart the consumers, or lower metadata.max.age.ms (in librdkafka, topic.metadata.refresh.interval.ms) if the library has such a setting`,
    fields: { group, topic, cause: gap.has(0) ? 'topic-created' : 'partitions-added', partitionCount: gap.size },
  };
}
