// KIP-848 groups: the response and the exact records that a heartbeat produces.

import { describe, expect, test } from 'vitest';
import { PackageLoadError } from '../../../../src/base/packages.ts';
import { SnapshotRegistry } from '../../../../src/base/timeline-map.ts';
import {
  ConsumerGroup,
  newConsumerMember,
  newCurrentRecord,
  newMemberRecord,
} from '../../../../src/coordinator/group/consumer/consumer-group.ts';
import { ConsumerGroupFixture, idOf, imageOf, owned } from './consumer-group-fixture.ts';
import { writeSubscription } from './embedded-clients.ts';

const orders = imageOf({ name: 'orders', partitionCount: 4 });

/** Summarises a record as its kind and the relevant part of its value. */
function brief(f: ConsumerGroupFixture): string[] {
  return f.written.map((record) => {
    const member = 'memberId' in record ? ` ${record.memberId}` : '';
    if (record.kind === 'other' || record.value === null) return `${record.kind}${member} tombstone`;
    switch (record.kind) {
      case 'consumerEpoch':
        return `group epoch ${record.value.epoch}`;
      case 'consumerTargetEpoch':
        return `assignment epoch ${record.value.assignmentEpoch}`;
      case 'consumerTarget':
        return `target${member} ${record.value.topicPartitions.map((each) => each.partitions.join(',')).join(';')}`;
      case 'consumerCurrent': {
        const { memberEpoch, previousMemberEpoch, state, assignedPartitions, partitionsPendingRevocation } =
          record.value;
        const text = (topics: typeof assignedPartitions) =>
          topics
            .map(({ partitions, assignmentEpochs }) =>
              partitions.map((p, i) => `${p}@${assignmentEpochs?.[i]}`).join(','),
            )
            .join(';');
        return `current${member} ${memberEpoch}/${previousMemberEpoch} state ${state} [${text(assignedPartitions)}] revoking [${text(partitionsPendingRevocation)}]`;
      }
      case 'consumerRegex':
        return `regex ${record.regularExpression} ${record.value.topics.join(',')}`;
      default:
        return `${record.kind}${member}`;
    }
  });
}

describe('joining', () => {
  test('the first member gets all partitions, with the records that Kafka writes', () => {
    const f = new ConsumerGroupFixture(orders);
    expect(f.joins('a', ['orders'])).toEqual({
      error: 'NONE',
      errorMessage: null,
      memberId: 'a',
      memberEpoch: 2,
      heartbeatIntervalMs: 5000,
      assignment: owned('orders', 0, 1, 2, 3),
    });
    expect(brief(f)).toEqual([
      'consumerMember a',
      'group epoch 2',
      'target a 0,1,2,3',
      'assignment epoch 2',
      'current a 2/0 state 0 [0@2,1@2,2@2,3@2] revoking []',
    ]);
  });

  test('an unchanged heartbeat writes nothing and does not repeat the assignment', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    expect(f.beat({ memberId: 'a', memberEpoch: 2 })).toMatchObject({ error: 'NONE', assignment: null });
    expect(f.written).toEqual([]);
  });

  test('a second member waits until the first has revoked the partitions that move', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    expect(f.joins('b', ['orders'])).toMatchObject({ memberEpoch: 3, assignment: [] });
    expect(brief(f)).toEqual([
      'consumerMember b',
      'group epoch 3',
      'target a 0,1',
      'target b 2,3',
      'assignment epoch 3',
      'current b 3/0 state 2 [] revoking []',
    ]);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) });
    expect(brief(f)).toEqual(['current a 2/2 state 1 [0@2,1@2] revoking [2@2,3@2]']);
    f.beat({ memberId: 'b', memberEpoch: 3, topicPartitions: [] });
    expect(brief(f)).toEqual(['current b 3/3 state 2 [] revoking []']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1) });
    expect(brief(f)).toEqual(['current a 3/2 state 0 [0@2,1@2] revoking []']);
    expect(f.beat({ memberId: 'b', memberEpoch: 3, topicPartitions: [] })).toMatchObject({
      assignment: owned('orders', 2, 3),
    });
    expect(brief(f)).toEqual(['current b 3/3 state 0 [2@3,3@3] revoking []']);
    expect(f.describeConsumer()).toMatchObject({ groupState: 'Stable', groupEpoch: 3, assignmentEpoch: 3 });
  });

  test('a member immediately gets back a partition that it was revoking, if the target returns it', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) });
    f.beat({ memberId: 'b', memberEpoch: -1 });
    expect(f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1) })).toMatchObject({
      memberEpoch: 4,
      assignment: owned('orders', 0, 1, 2, 3),
    });
  });

  test('within the assignment interval the target stays as it is (KIP-1263)', () => {
    const f = new ConsumerGroupFixture(orders, {
      timesOf: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
    });
    f.joins('a', ['orders']);
    expect(f.joins('b', ['orders'])).toMatchObject({ memberEpoch: 2, assignment: [] });
    expect(brief(f)).toEqual(['consumerMember b', 'group epoch 3', 'current b 2/0 state 0 [] revoking []']);
    expect(f.describeConsumer().groupState).toBe('Assigning');
    f.nowMs += 1000;
    expect(f.beat({ memberId: 'b', memberEpoch: 2, topicPartitions: [] }).memberEpoch).toBe(3);
  });

  test('the first member of a group that became empty does not wait for the assignment interval', () => {
    const f = new ConsumerGroupFixture(orders, {
      timesOf: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
    });
    f.joins('a', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: -1 });
    expect(f.describeConsumer()).toMatchObject({ groupEpoch: 3, assignmentEpoch: 3 });
    expect(f.joins('b', ['orders'])).toMatchObject({ memberEpoch: 4, assignment: { length: 1 } });
  });

  // Found by seed 14 of the simulation, whose coordinators' clocks differ by hours.
  test('an assignment with a timestamp in the future does not delay the next one', () => {
    const f = new ConsumerGroupFixture(orders, {
      timesOf: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }),
    });
    f.joins('a', ['orders']);
    f.nowMs -= 3_600_000;
    expect(f.joins('b', ['orders'])).toMatchObject({ memberEpoch: 3 });
    expect(f.describeConsumer()).toMatchObject({ groupEpoch: 3, assignmentEpoch: 3 });
  });

  test('a full group rejects new members', () => {
    const f = new ConsumerGroupFixture(orders, { groupSizeMax: 1 });
    f.joins('a', ['orders']);
    expect(f.joins('b', ['orders']).error).toBe('GROUP_MAX_SIZE_REACHED');
    expect(f.joins('a', ['orders']).error).toBe('NONE');
    expect(f.written).toEqual([]);
  });
});

describe('epochs and fencing', () => {
  test.each([
    ['an epoch ahead', { memberId: 'a', memberEpoch: 9 }, 'FENCED_MEMBER_EPOCH'],
    ['an epoch behind', { memberId: 'a', memberEpoch: 1 }, 'FENCED_MEMBER_EPOCH'],
    ['an unknown member', { memberId: 'x', memberEpoch: 2 }, 'UNKNOWN_MEMBER_ID'],
    ['an unknown instance', { memberId: 'a', memberEpoch: 2, instanceId: 'i' }, 'UNKNOWN_MEMBER_ID'],
    ['an unknown member that leaves', { memberId: 'x', memberEpoch: -1 }, 'UNKNOWN_MEMBER_ID'],
    ['another group', { memberId: 'a', memberEpoch: 2, groupId: 'h' }, 'GROUP_ID_NOT_FOUND'],
  ])('%s is refused and changes nothing', (_title, input, error) => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    expect(f.beat(input).error).toBe(error);
    expect(f.written).toEqual([]);
  });

  test('a fenced member rejoins under its id and gets its partitions back', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) });
    expect(f.beat({ memberId: 'a', memberEpoch: 9 }).error).toBe('FENCED_MEMBER_EPOCH');
    expect(f.joins('a', ['orders'])).toMatchObject({ memberEpoch: 3, assignment: owned('orders', 0, 1) });
    f.beat({ memberId: 'b', memberEpoch: 3, topicPartitions: [] });
    expect(f.joins('a', ['orders'])).toMatchObject({ memberEpoch: 3, assignment: owned('orders', 0, 1) });
    expect(f.written).toEqual([]);
    expect(f.describeConsumer().groupState).toBe('Stable');
  });

  test('a silent member is removed when its session expires', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.written.length = 0;
    f.fire('consumer session 1 g a');
    expect(brief(f)).toEqual([
      'consumerCurrent a tombstone',
      'consumerTarget a tombstone',
      'consumerMember a tombstone',
      'group epoch 3',
      'assignment epoch 3',
    ]);
    expect(f.describeConsumer()).toMatchObject({ groupState: 'Empty', members: [] });
  });

  test('a member that does not revoke in time is removed', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) });
    f.fire('consumer rebalance 1 g a');
    expect(f.beat({ memberId: 'a', memberEpoch: 2 }).error).toBe('UNKNOWN_MEMBER_ID');
    expect(f.beat({ memberId: 'b', memberEpoch: 3 })).toMatchObject({
      memberEpoch: 4,
      assignment: owned('orders', 0, 1, 2, 3),
    });
  });
});

describe('static members (KIP-345)', () => {
  test('a member that leaves temporarily keeps its partitions, and takes them over under a new id', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('one', ['orders'], { instanceId: 'i' });
    expect(f.joins('two', ['orders'], { instanceId: 'i' }).error).toBe('UNRELEASED_INSTANCE_ID');
    f.beat({ memberId: 'one', memberEpoch: -2, instanceId: 'i' });
    expect(brief(f)).toEqual(['current one -2/0 state 0 [0@0,1@0,2@0,3@0] revoking []']);
    expect(f.joins('two', ['orders'], { instanceId: 'i' })).toMatchObject({
      memberEpoch: 2,
      assignment: owned('orders', 0, 1, 2, 3),
    });
    expect(brief(f)).toEqual([
      'consumerCurrent one tombstone',
      'consumerTarget one tombstone',
      'consumerMember one tombstone',
      'consumerMember two',
      'target two 0,1,2,3',
      'current two 0/0 state 0 [0@0,1@0,2@0,3@0] revoking []',
      'current two 2/0 state 0 [0@0,1@0,2@0,3@0] revoking []',
    ]);
    expect(f.beat({ memberId: 'one', memberEpoch: 2, instanceId: 'i' }).error).toBe('FENCED_INSTANCE_ID');
  });

  test('a member whose join response was lost rejoins, as a dynamic member does', () => {
    const f = new ConsumerGroupFixture(orders);
    const { memberEpoch, assignment } = f.joins('one', ['orders'], { instanceId: 'i' });
    expect(f.joins('one', ['orders'], { instanceId: 'i' })).toMatchObject({ error: 'NONE', memberEpoch, assignment });
    expect(f.written).toEqual([]);
  });

  test('a member can rejoin with a new instance id, but cannot take that of another member', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('one', ['orders'], { instanceId: 'i' });
    f.joins('two', ['orders']);
    f.beat({ memberId: 'one', memberEpoch: -2, instanceId: 'i' });
    expect(f.joins('two', ['orders'], { instanceId: 'i' }).error).toBe('INVALID_REQUEST');
    expect(f.joins('one', ['orders'], { instanceId: 'j' })).toMatchObject({ error: 'NONE', memberEpoch: 3 });
    expect(f.beat({ memberId: 'one', memberEpoch: -2, instanceId: 'i' }).error).toBe('UNKNOWN_MEMBER_ID');
    expect(f.joins('three', ['orders'], { instanceId: 'i' }).error).toBe('NONE');
  });

  test('the group is reassigned when most members return with another assignor', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('one', ['orders'], { instanceId: 'i', serverAssignor: 'uniform' });
    f.beat({ memberId: 'one', memberEpoch: -2, instanceId: 'i' });
    expect(f.joins('two', ['orders'], { instanceId: 'i', serverAssignor: 'range' }).memberEpoch).toBe(3);
    expect(f.describeConsumer()).toMatchObject({ assignorName: 'range', groupEpoch: 3, assignmentEpoch: 3 });
  });

  test('a member that returns under a new id can rejoin a full group', () => {
    const f = new ConsumerGroupFixture(orders, { groupSizeMax: 1 });
    f.joins('one', ['orders'], { instanceId: 'i' });
    f.beat({ memberId: 'one', memberEpoch: -2, instanceId: 'i' });
    expect(f.joins('two', ['orders'], { instanceId: 'j' }).error).toBe('GROUP_MAX_SIZE_REACHED');
    expect(f.joins('two', ['orders'], { instanceId: 'i' }).error).toBe('NONE');
    expect(f.joined(f.join({ groupInstanceId: 'i', protocols: writeSubscription(['orders'], []) }))?.error).toBe(
      'NONE',
    );
  });
});

describe('subscriptions', () => {
  test('added partitions are assigned with the next heartbeat', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.image = imageOf({ name: 'orders', partitionCount: 5 });
    f.handle({ kind: 'topicsChanged', names: ['orders'], createdAtVersion: null });
    expect(f.beat({ memberId: 'a', memberEpoch: 2 })).toMatchObject({
      memberEpoch: 3,
      assignment: owned('orders', 0, 1, 2, 3, 4),
    });
  });

  test('a regular expression is resolved by a separate command', () => {
    const f = new ConsumerGroupFixture(imageOf({ name: 'a1', partitionCount: 1 }, { name: 'b1', partitionCount: 1 }));
    expect(f.joins('m', [], { subscribedTopicNames: null, subscribedTopicRegex: 'a.' })).toMatchObject({
      memberEpoch: 1,
      assignment: [],
    });
    expect(brief(f)).toEqual(['consumerMember m', 'current m 1/0 state 0 [] revoking []']);
    f.written.length = 0;
    f.fire('consumer regex g');
    expect(brief(f)).toEqual(['regex a. a1', 'group epoch 2']);
    expect(f.beat({ memberId: 'm', memberEpoch: 1 })).toMatchObject({ memberEpoch: 2, assignment: owned('a1', 0) });
    f.beat({ memberId: 'm', memberEpoch: -1 });
    expect(brief(f)).toContain('consumerRegex tombstone');
  });

  test('an expensive expression is resolved over several commands, while the group keeps working', () => {
    const topics = Array.from({ length: 20 }, (_, index) => ({ name: `t${index + 10}`.repeat(50), partitionCount: 1 }));
    const f = new ConsumerGroupFixture(imageOf(...topics));
    f.joins('m', [], { subscribedTopicNames: null, subscribedTopicRegex: 't29.{0,500}' });
    f.written.length = 0;
    let commands = 0;
    for (; f.written.length === 0 && commands < 100; commands++) {
      // A heartbeat schedules the resolution too, which must not start it again.
      expect(f.beat({ memberId: 'm', memberEpoch: 1 }).error).toBe('NONE');
      f.fire('consumer regex g');
    }
    expect(commands).toBeGreaterThan(5);
    expect(brief(f)).toEqual([`regex t29.{0,500} ${'t29'.repeat(50)}`, 'group epoch 2']);
  });

  test('expressions with a timestamp in the future do not delay a new one', () => {
    const f = new ConsumerGroupFixture(imageOf({ name: 'a1', partitionCount: 1 }, { name: 'b1', partitionCount: 1 }));
    f.nowMs = 7_200_000;
    f.joins('m', [], { subscribedTopicNames: null, subscribedTopicRegex: 'a.' });
    f.fire('consumer regex g');
    f.nowMs = 3_600_000;
    f.joins('n', [], { subscribedTopicNames: null, subscribedTopicRegex: 'b.' });
    f.fire('consumer regex g');
    expect(f.beat({ memberId: 'n', memberEpoch: 2 })).toMatchObject({ assignment: owned('b1', 0) });
  });

  test('members keep the topics of their expression while the regex package cannot be loaded', () => {
    let isLoadable = true;
    const compileRegex = (expression: string) => {
      if (!isLoadable) throw new PackageLoadError('re2js');
      return (name: string) => new RegExp(expression).test(name);
    };
    const f = new ConsumerGroupFixture(imageOf({ name: 'a1', partitionCount: 1 }), { compileRegex });
    f.joins('m', [], { subscribedTopicNames: null, subscribedTopicRegex: 'a.' });
    f.fire('consumer regex g');
    f.nowMs += 3_600_000;
    isLoadable = false;
    f.beat({ memberId: 'm', memberEpoch: 1 });
    f.written.length = 0;
    f.fire('consumer regex g');
    expect(brief(f)).toEqual(['regex a. a1']);
  });

  test('an expression that does not compile is refused', () => {
    const f = new ConsumerGroupFixture(orders);
    expect(f.joins('m', [], { subscribedTopicRegex: '(' }).error).toBe('INVALID_REGULAR_EXPRESSION');
    expect(f.written).toEqual([]);
  });

  test('the assignor with the most votes is used, and range co-partitions topics', () => {
    const f = new ConsumerGroupFixture(imageOf({ name: 'x', partitionCount: 3 }, { name: 'y', partitionCount: 3 }));
    f.joins('b', ['x', 'y'], { serverAssignor: 'range' });
    f.joins('a', ['x', 'y'], { serverAssignor: 'range' });
    const { assignorName, members } = f.describeConsumer();
    expect(assignorName).toBe('range');
    expect(members.find(({ memberId }) => memberId === 'a')?.targetAssignment).toEqual([
      { topicId: idOf('x'), topicName: 'x', partitions: [0, 1] },
      { topicId: idOf('y'), topicName: 'y', partitions: [0, 1] },
    ]);
  });
});

describe('offsets', () => {
  const commit = (f: ConsumerGroupFixture, memberId: string, epoch: number, partition: number, apiVersion = 10) =>
    f.handle({
      kind: 'commitOffsets',
      input: {
        groupId: 'g',
        generationIdOrMemberEpoch: epoch,
        memberId,
        groupInstanceId: null,
        retentionTimeMs: -1,
        apiVersion,
        topics: [
          {
            name: 'orders',
            topicId: idOf('orders'),
            partitions: [{ partition, committedOffset: 1, committedLeaderEpoch: -1, metadata: null }],
          },
        ],
      },
    }).response;

  test('are committed by members in their epoch, or in the epoch in which the partition was assigned (KIP-1251)', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) });
    expect(commit(f, 'a', 2, 3)).toMatchObject({ error: 'NONE' });
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1) });
    expect(commit(f, 'a', 2, 0)).toMatchObject({ error: 'NONE' });
    expect(commit(f, 'a', 2, 3)).toMatchObject({ error: 'STALE_MEMBER_EPOCH' });
    expect(commit(f, 'a', 1, 0)).toMatchObject({ error: 'STALE_MEMBER_EPOCH' });
    expect(commit(f, 'a', 9, 0)).toMatchObject({ error: 'STALE_MEMBER_EPOCH' });
    expect(commit(f, 'x', 3, 0)).toMatchObject({ error: 'UNKNOWN_MEMBER_ID' });
    expect(commit(f, '', -1, 0)).toMatchObject({ error: 'UNKNOWN_MEMBER_ID' });
    expect(commit(f, 'a', 3, 0, 8)).toMatchObject({ error: 'UNSUPPORTED_VERSION' });
  });

  test('can be committed in a transaction, and their records have the topic id', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1) });
    f.written.length = 0;
    const commitOf = (partition: number, knowsGroupErrors = false) => {
      const partitions = [{ partition, committedOffset: 1, committedLeaderEpoch: -1, metadata: null }];
      const topics = [{ name: 'orders', topicId: idOf('orders'), partitions }];
      const member = { generationId: 2, memberId: 'a', groupInstanceId: null };
      const input = { groupId: 'g', producerId: 7, producerEpoch: 0, ...member, topics, knowsGroupErrors };
      return f.handle({ kind: 'commitTransactionalOffsets', input }).response;
    };
    expect(commitOf(0)).toMatchObject({ error: 'NONE' });
    expect(f.written).toMatchObject([{ kind: 'offsetCommit', value: { topicId: idOf('orders') } }]);
    expect(commitOf(3)).toMatchObject({ error: 'ILLEGAL_GENERATION' });
    expect(commitOf(3, true)).toMatchObject({ error: 'STALE_MEMBER_EPOCH' });
  });

  test('expire once the group is empty, and the group is deleted with them', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders']);
    commit(f, 'a', 2, 0);
    f.handle({ kind: 'expireOffsets' });
    f.beat({ memberId: 'a', memberEpoch: -1 });
    f.nowMs += 10_080 * 60_000;
    f.written.length = 0;
    f.handle({ kind: 'expireOffsets' });
    expect(brief(f).at(-1)).toBe('consumerEpoch tombstone');
    expect(f.describeConsumer().error).toBe('GROUP_ID_NOT_FOUND');
  });
});

test('a reloaded group continues from the same state', () => {
  const before = new ConsumerGroupFixture(orders);
  const records: typeof before.written = [];
  const keep = (response: unknown) => {
    records.push(...before.written);
    return response;
  };
  keep(before.joins('a', ['orders']));
  keep(before.joins('b', ['orders']));
  keep(before.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1, 2, 3) }));
  const after = new ConsumerGroupFixture(orders);
  after.load(...records);
  expect(after.describeConsumer()).toEqual(before.describeConsumer());
  expect(after.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('orders', 0, 1) }).memberEpoch).toBe(3);
  expect(after.beat({ memberId: 'b', memberEpoch: 3, topicPartitions: [] }).assignment).toEqual(owned('orders', 2, 3));
  after.fire('consumer session 1 g a');
  expect(after.beat({ memberId: 'b', memberEpoch: 3 }).assignment).toEqual(owned('orders', 0, 1, 2, 3));
});

test('a partition stays with its holder if compaction removed the record in which another member released it', () => {
  const group = new ConsumerGroup('g', new SnapshotRegistry());
  const replay = (memberId: string, memberEpoch: number, ...partitions: number[]) => {
    const assigned = new Map([[idOf('orders'), new Map(partitions.map((each) => [each, memberEpoch]))]]);
    group.replay(newCurrentRecord('g', { ...newConsumerMember(memberId), memberEpoch, assigned }));
  };
  // The loader reads one part of the log before compaction and the rest after it, so it misses the record of epoch 3 in
  // which a released partition 1.
  replay('a', 2, 0, 1);
  replay('b', 2, 1);
  group.replay(newMemberRecord('g', newConsumerMember('a')));
  replay('a', 4, 0);
  expect(group.holderOf(idOf('orders'), 1)).toBe('b');
});

test('an emptied group is deleted record by record', () => {
  const f = new ConsumerGroupFixture(orders);
  f.joins('a', ['orders']);
  expect(f.handle({ kind: 'deleteGroups', groupIds: ['g'] }).response).toEqual([
    { groupId: 'g', error: 'NON_EMPTY_GROUP' },
  ]);
  f.beat({ memberId: 'a', memberEpoch: -1 });
  f.written.length = 0;
  f.handle({ kind: 'deleteGroups', groupIds: ['g'] });
  expect(brief(f)).toEqual([
    'consumerTargetEpoch tombstone',
    'consumerPartitionMetadata tombstone',
    'consumerEpoch tombstone',
  ]);
});
