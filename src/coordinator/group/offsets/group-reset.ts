/** Returns groups to a snapshot, for the control API's reset. */
import type { DecisionBuilder, GroupReset, RestoredOffset } from '../commands.ts';
import { writeSubscription } from '../consumer/embedded-protocol.ts';
import { forgettingRecord } from '../former-topics.ts';
import type { GroupOperations } from '../group-operations.ts';
import { newGroupMetadataRecord, newOffsetCommitRecord, newOffsetCommitTombstone } from '../group-records.ts';
import type { OffsetStore } from './offset-store.ts';

interface GroupWithOffsets {
  readonly groupId: string;
  readonly group: GroupOperations | undefined;
  readonly store: OffsetStore;
  readonly knownTopics: readonly string[];
}

/**
 * Deletes the group unless it has members or offsets of a kept topic, and commits its restored offsets. It forgets those
 * of the `knownTopics` that only former members have read.
 *
 * For the topics that its members subscribe to, it commits the log start offset instead, because a connected consumer
 * resumes there. A later offset would hide the records that the consumer has yet to process from the lag. Without a
 * committed offset, a member with `auto.offset.reset=latest` would skip the records that arrive before it has a
 * position, as during a rebalance.
 */
export function resetGroup(
  { groupId, group, store, knownTopics }: GroupWithOffsets,
  { topics, offsets, subscriptions, keptTopics }: GroupReset,
  decision: DecisionBuilder,
): void {
  const present = group?.presentTopics?.();
  const isSubscribedTo = (topic: string): boolean => present?.has(topic) ?? group?.isSubscribedTo(topic) ?? false;
  const committed = [...store.all(groupId)];
  const hasMembers = group !== undefined && group.checkDelete() !== 'NONE';
  const isKept = hasMembers || committed.some(({ topic }) => keptTopics.has(topic));
  for (const topic of isKept ? knownTopics : []) {
    if (!keptTopics.has(topic) && !isSubscribedTo(topic)) decision.records.push(forgettingRecord(groupId, topic));
  }
  // The rest of a share group is reset separately, because its state is in the share coordinator.
  if (group?.hasOffsets === false) return;

  const wanted = new Map<string, RestoredOffset>();
  const want = (offset: RestoredOffset): void => void wanted.set(`${offset.partition} ${offset.topic}`, offset);
  const restored = offsets.get(groupId) ?? [];
  for (const offset of restored) want(offset);
  if (hasMembers) {
    // A group whose subscription is unknown claims every topic, even one with an illegal name.
    const candidates = isSubscribedTo('')
      ? new Set([...committed, ...restored].map(({ topic }) => topic))
      : topics.keys();
    for (const topic of candidates) {
      if (!isSubscribedTo(topic)) continue;
      for (const [partition, offset] of topics.get(topic)?.startOffsets.entries() ?? []) {
        want({ topic, partition, offset, metadata: '' });
      }
    }
  }

  for (const { topic, partition } of committed) {
    if (keptTopics.has(topic) || (isKept && wanted.has(`${partition} ${topic}`))) continue;
    decision.records.push(newOffsetCommitTombstone({ groupId, topic, partition }));
  }
  if (!isKept && group !== undefined) decision.records.push(...group.tombstones());
  if (!isKept && wanted.size > 0) restoreSubscription(groupId, subscriptions?.get(groupId) ?? [], decision);
  for (const { topic, partition, offset, metadata } of wanted.values()) {
    const { topicId } = topics.get(topic)!;
    const current = isKept ? store.get(groupId, topic, partition) : undefined;
    if (current?.committedOffset === offset && current.metadata === metadata && current.topicId === topicId) continue;
    const value = { offset, leaderEpoch: -1, metadata, commitTimestamp: decision.nowMs, expireTimestamp: -1, topicId };
    decision.records.push(newOffsetCommitRecord({ groupId, topic, partition, value }));
  }
}

/**
 * Creates an empty classic group whose last member subscribed to the topics. The records are those of a member that came
 * and went, so the subscription survives a restart or a change of the coordinator, as that of any empty group does.
 */
export function restoreSubscription(groupId: string, topics: readonly string[], decision: DecisionBuilder): void {
  if (topics.length === 0) return;
  const member = {
    memberId: 'snapshot',
    groupInstanceId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeout: 0,
    sessionTimeout: 0,
    subscription: writeSubscription(topics),
    assignment: Buffer.alloc(0),
  };
  const group = { protocolType: 'consumer', generation: 0, currentStateTimestamp: decision.nowMs };
  decision.records.push(
    newGroupMetadataRecord(groupId, { ...group, protocol: 'range', leader: member.memberId, members: [member] }),
    newGroupMetadataRecord(groupId, { ...group, protocol: null, leader: null, members: [] }),
  );
}
