// Generates random group histories with dynamic and static members of both protocols, ordinary and transactional
// offsets, timers and deletions. The log is then compacted as the log cleaner would, possibly while a coordinator is
// loading it, and must yield the same groups and offsets.

import { expect, test } from 'vitest';
import { SnapshotRegistry } from '../../../../src/base/timeline-map.ts';
import type { ConsumerGroup } from '../../../../src/coordinator/group/consumer/consumer-group.ts';
import type { JoinGroupResult } from '../../../../src/coordinator/group/group-coordinator.ts';
import { type GroupRecord, groupRecordCodec } from '../../../../src/coordinator/group/group-records.ts';
import { GroupStore } from '../../../../src/coordinator/group/group-store.ts';
import { OffsetStore } from '../../../../src/coordinator/group/offsets/offset-store.ts';
import { fc } from '../../../support/seeded-check.ts';
import { ConsumerGroupFixture, idOf, imageOf } from '../../../unit/coordinator/group/consumer-group-fixture.ts';
import { writeAssignment, writeSubscription } from '../../../unit/coordinator/group/embedded-clients.ts';

const TOPICS = ['x', 'y'];
const PARTITIONS = [0, 1, 2];
const INSTANCES = ['i', 'j'];
const image = imageOf(...TOPICS.map((name) => ({ name, partitionCount: PARTITIONS.length })));

type Entry =
  | { readonly kind: 'record'; readonly record: GroupRecord; readonly offset: number; readonly producerId: number }
  | { readonly kind: 'end'; readonly producerId: number; readonly committed: boolean };

/** The possible actions and their weights. */
const weights = {
  join: 2,
  beat: 3,
  leave: 1,
  joinClassic: 2,
  rebalance: 2,
  leaveClassic: 1,
  timer: 2,
  commit: 2,
  commitInTransaction: 1,
  endTransaction: 1,
  deleteOffsets: 1,
  deleteGroup: 1,
  deleteTopic: 1,
  expire: 1,
};
type What = keyof typeof weights;
const whats = (Object.keys(weights) as What[]).flatMap((what) => new Array<What>(weights[what]).fill(what));

interface Step {
  readonly what: What;
  readonly group: string;
  /** Selects the member, instance id, topic and producer. */
  readonly a: number;
  readonly b: number;
}

const steps = fc.array(
  fc.record<Step>({
    what: fc.constantFrom(...whats),
    group: fc.constantFrom('g', 'h'),
    a: fc.nat({ max: 11 }),
    b: fc.nat({ max: 11 }),
  }),
  { minLength: 10, maxLength: 60, size: 'max' },
);

class History extends ConsumerGroupFixture {
  readonly log: Entry[] = [];
  #producerId = -1;

  override replay(record: GroupRecord): void {
    this.log.push({ kind: 'record', record, offset: this.nextOffset, producerId: this.#producerId });
    super.replay(record, this.#producerId);
  }

  step({ what, group: groupId, a, b }: Step): void {
    const instanceId = INSTANCES[b % 4] ?? null;
    const topics = TOPICS.filter((_, i) => a % 3 !== i);
    const { members } = this.describeConsumer(groupId);
    const member = members[a % members.length];
    const classic = this.describe(groupId).members;
    const topic = TOPICS[a % 2]!;
    const partition = b % 3;
    const offset = { partition, committedOffset: this.nextOffset, committedLeaderEpoch: -1, metadata: null };
    const committed = [{ name: topic, topicId: idOf(topic), partitions: [offset] }];
    switch (what) {
      case 'join':
        this.joins(`n${a % 4}`, topics, { groupId, instanceId, subscribedTopicRegex: b > 8 ? 'x|y' : '' });
        return;
      case 'beat':
        if (member === undefined) return;
        this.beat({
          groupId,
          memberId: member.memberId,
          instanceId: member.instanceId,
          memberEpoch: member.memberEpoch,
          topicPartitions: b % 2 === 0 ? [] : member.assignment,
          subscribedTopicNames: b > 8 ? topics : null,
        });
        return;
      case 'leave':
        if (member === undefined) return;
        this.beat({
          groupId,
          memberId: member.memberId,
          instanceId: member.instanceId,
          memberEpoch: member.instanceId !== null && b % 2 === 0 ? -2 : -1,
        });
        return;
      case 'joinClassic': {
        const known = [...members, ...classic][a];
        const protocols = writeSubscription(topics, []);
        if (known === undefined) this.join({ groupId, groupInstanceId: instanceId, protocols });
        else this.join({ groupId, memberId: known.memberId, protocols });
        return;
      }
      case 'rebalance':
        this.#rebalance(groupId);
        return;
      case 'leaveClassic': {
        const leaving = [...members, ...classic][a % (members.length + classic.length)];
        if (leaving === undefined) return;
        const left = { memberId: leaving.memberId, groupInstanceId: null, reason: null };
        this.handle({ kind: 'leaveGroup', groupId, members: [left] });
        return;
      }
      case 'timer': {
        const keys = this.timers();
        this.fire(keys[(a * 12 + b) % keys.length]!);
        return;
      }
      case 'commit':
        this.handle({
          kind: 'commitOffsets',
          input: {
            groupId,
            generationIdOrMemberEpoch: member?.memberEpoch ?? -1,
            memberId: member?.memberId ?? '',
            groupInstanceId: null,
            retentionTimeMs: -1,
            apiVersion: 9,
            topics: committed,
          },
        });
        return;
      case 'commitInTransaction': {
        const producerId = a % 3;
        const producer = { producerId, producerEpoch: 0, generationId: -1, memberId: '', groupInstanceId: null };
        this.#producerId = producerId;
        this.handle({ kind: 'commitTransactionalOffsets', input: { groupId, ...producer, topics: committed } });
        this.#producerId = -1;
        return;
      }
      case 'endTransaction': {
        const end = { producerId: a % 3, committed: b % 3 > 0 };
        this.log.push({ kind: 'end', ...end });
        this.shard.replayEndTransaction({ ...end, producerEpoch: 0 });
        return;
      }
      case 'deleteOffsets':
        this.handle({ kind: 'deleteOffsets', groupId, topics: [{ name: topic, partitions: [partition] }] });
        return;
      case 'deleteGroup':
        this.handle({ kind: 'deleteGroups', groupIds: [groupId] });
        return;
      case 'deleteTopic':
        this.handle({ kind: 'topicsDeleted', topics: [{ name: topic, topicId: idOf(topic), partitions: PARTITIONS }] });
        return;
      case 'expire':
        this.nowMs += this.config.offsetsRetentionMs;
        this.handle({ kind: 'expireOffsets' });
    }
  }

  /** Completes the rebalance of a classic group, if all members cooperate. */
  #rebalance(groupId: string): void {
    for (let i = 0; i < 3 && this.timers().includes(`join ${groupId}`); i++) this.fire(`join ${groupId}`);
    const joined = new Map<string, JoinGroupResult>();
    for (const effect of this.effects) {
      if (effect.kind === 'reply' && effect.reply.kind === 'joinGroup') {
        joined.set(effect.reply.result.memberId, effect.reply.result);
      }
    }
    const { members } = this.describe(groupId);
    const assignments = members.map(({ memberId }, i) => ({
      memberId,
      assignment: writeAssignment(
        TOPICS.map((topic) => ({ topic, partitions: PARTITIONS.filter((each) => each % members.length === i) })),
      ),
    }));
    for (const { memberId, groupInstanceId } of members) {
      const result = joined.get(memberId);
      if (result === undefined) continue;
      const { generationId, leader } = result;
      const mine = leader === memberId ? assignments : [];
      this.sync({ groupId, memberId, groupInstanceId, generationId, assignments: mine });
    }
  }
}

/**
 * Returns the log after a cleaner whose offset map extends to `end` has compacted the records from `from` to `to`. A
 * coordinator that is loading has already read the earlier records, and the later ones are not compacted yet.
 */
function compacted(
  log: readonly Entry[],
  { from, to, end }: { readonly from: number; readonly to: number; readonly end: number },
  dropsTombstones: boolean,
): Entry[] {
  const last = new Map<string, number>();
  const keys = log.map((entry, i) => {
    if (entry.kind === 'end' || fateOf(log, i) === 'aborted') return null;
    const key = groupRecordCodec.encode(entry.record).key.toString('latin1');
    if (i < end) last.set(key, i);
    return key;
  });
  return log.filter((entry, i) => {
    if (i < from || i >= to || entry.kind === 'end') return true;
    const key = keys[i]!;
    if (key === null || last.get(key) !== i) return false;
    // A tombstone is removed only after all the records that it deletes.
    return !(dropsTombstones && from === 0 && entry.record.value === null);
  });
}

function fateOf(log: readonly Entry[], index: number): 'plain' | 'open' | 'committed' | 'aborted' {
  const { producerId } = log[index]!;
  if (producerId === -1) return 'plain';
  const end = log.slice(index).find((entry) => entry.kind === 'end' && entry.producerId === producerId);
  if (end?.kind !== 'end') return 'open';
  return end.committed ? 'committed' : 'aborted';
}

/** Returns everything that a coordinator loads from the log. */
function loaded(log: readonly Entry[]) {
  const registry = new SnapshotRegistry();
  const groups = new GroupStore(registry);
  const offsets = new OffsetStore(registry);
  for (const entry of log) {
    if (entry.kind === 'end') {
      offsets.replayEndTransaction(entry);
      continue;
    }
    const { key, value } = groupRecordCodec.encode(entry.record);
    const record = groupRecordCodec.decode(key, value);
    if (record.kind === 'offsetCommit') {
      if (record.value !== null) groups.replayOffsetOf(record.groupId);
      offsets.replay(record, { offset: entry.offset, producerId: entry.producerId, producerEpoch: 0 });
    } else if (record.kind === 'groupMetadata') groups.replayGroupMetadata(record);
    else if (record.kind !== 'other') groups.replayConsumer(record);
  }
  const found = new Map<string, unknown>();
  for (const groupId of ['g', 'h']) {
    const group = groups.get(groupId);
    const committed = [...offsets.all(groupId)].map((each) => [each.topic, each.partition, each.committed]).sort();
    const pending = [...offsets.pendingOf(groupId)].map(({ topic, partition }) => `${topic}-${partition}`).sort();
    // A group without members or offsets is equivalent to no group.
    const isNothing = group?.kind === 'classic' && group.currentStateTimestampMs === null && committed.length === 0;
    found.set(groupId, {
      group: group?.kind === 'consumer' ? consumerState(group) : isNothing ? undefined : group,
      committed,
      pending,
    });
  }
  return found;
}

function consumerState(group: ConsumerGroup) {
  const members = [...group.members()].sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
  return {
    epochs: group.epochs(),
    hasPartitionMetadata: group.hasPartitionMetadata,
    members,
    targets: members.map(({ memberId }) => group.target(memberId)),
    instances: INSTANCES.map((instanceId) => group.staticMember(instanceId)?.memberId),
    holders: TOPICS.flatMap((topic) => PARTITIONS.map((each) => group.holderOf(idOf(topic), each))),
    regexes: group.regexes(),
    regexSubscribers: group.regexSubscriberCount('x|y'),
  };
}

test('a compacted log has the same groups and offsets', async () => {
  const cuts = fc.tuple(fc.nat(), fc.nat(), fc.nat());
  await fc.assert(
    fc.property(steps, fc.array(cuts, { minLength: 5, maxLength: 5 }), fc.boolean(), (history, cleanings, drops) => {
      const f = new History(image);
      f.load();
      for (const step of history) f.step(step);
      const open = f.log.findIndex((_, i) => fateOf(f.log, i) === 'open');
      const stable = open === -1 ? f.log.length : open;
      const whole = loaded(f.log);
      for (const cleaning of cleanings) {
        const [from = 0, to = 0, end = 0] = cleaning.map((position) => position % (stable + 1)).sort((a, b) => a - b);
        expect(loaded(compacted(f.log, { from, to, end }, drops))).toEqual(whole);
        expect(loaded(compacted(f.log, { from: 0, to: end, end }, drops))).toEqual(whole);
      }
    }),
    { numRuns: Number(process.env['GROUP_COMPACTION_RUNS'] ?? 300) },
  );
});
