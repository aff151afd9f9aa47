// Online migration between the classic and the KIP-848 protocol.
import { describe, expect, test } from 'vitest';
import { writeAssignment } from '../../../../src/coordinator/group/consumer/embedded-protocol.ts';
import type { JoinGroupResult } from '../../../../src/coordinator/group/group-coordinator.ts';
import { ConsumerGroupFixture, idOf, imageOf, owned } from './consumer-group-fixture.ts';
import { readAssignment } from './embedded-clients.ts';
import { ServiceFixture } from './service-fixture.ts';
import { subscription, testConfig } from './shard-fixture.ts';

const orders = imageOf({ name: 'orders', partitionCount: 4 });
const metadata = subscription('orders');

/** A classic group of one member that has all partitions. */
function classicGroup(config: ConstructorParameters<typeof ConsumerGroupFixture>[1] = {}) {
  const f = new ConsumerGroupFixture(orders, config);
  const request = f.join({ protocols: [{ name: 'range', metadata }] });
  f.fire('join g');
  const { memberId } = f.joined(request)!;
  const all = new Map([[idOf('orders'), new Set([0, 1, 2, 3])]]);
  f.sync({ memberId, assignments: [{ memberId, assignment: writeAssignment(all, metadata, orders) }] });
  return { f, memberId };
}

function classicJoins(f: ConsumerGroupFixture, memberId: string, ...has: number[]) {
  const text = Buffer.from('orders');
  const int32 = (value: number) => Buffer.from([0, 0, 0, value]);
  const ownedPart =
    has.length === 0 ? [int32(0)] : [int32(1), Buffer.from([0, 6]), text, int32(has.length), ...has.map(int32)];
  const versionOne = Buffer.concat([
    Buffer.from([0, 1]),
    int32(1),
    Buffer.from([0, 6]),
    text,
    Buffer.alloc(4, 0xff),
    ...ownedPart,
  ]);
  const request = f.join({ memberId, protocols: [{ name: 'range', metadata: versionOne }] });
  return f.joined(request)!;
}

function synced(f: ConsumerGroupFixture, memberId: string, generationId: number) {
  const result = f.synced(f.sync({ memberId, generationId }))!;
  return {
    error: result.error,
    partitions:
      result.error === 'NONE' ? readAssignment(result.assignment).flatMap(({ partitions }) => partitions) : [],
  };
}

describe('upgrade', () => {
  test('leaves nothing of a classic group whose members all left before its first rebalance ended', () => {
    const f = new ConsumerGroupFixture(orders);
    f.join();
    f.leave({ memberId: f.describe().members[0]!.memberId });
    expect(f.state).toBe('PreparingRebalance');
    expect(f.joins('a', ['orders'])).toMatchObject({ error: 'NONE', assignment: owned('orders', 0, 1, 2, 3) });
    expect(f.describeConsumer().groupState).toBe('Stable');
  });

  test('a classic group becomes a KIP-848 group, and its members keep their partitions', () => {
    const { f, memberId } = classicGroup();
    expect(f.joins('a', ['orders'])).toMatchObject({ error: 'NONE', memberEpoch: 2, assignment: [] });
    expect(
      f.written.map(
        (record) => `${record.kind}${record.kind !== 'other' && record.value === null ? ' tombstone' : ''}`,
      ),
    ).toEqual([
      'groupMetadata tombstone',
      'consumerMember',
      'consumerEpoch',
      'consumerTarget',
      'consumerTargetEpoch',
      'consumerCurrent',
      'consumerMember',
      'consumerEpoch',
      'consumerTarget',
      'consumerTarget',
      'consumerTargetEpoch',
      'consumerCurrent',
    ]);
    expect(f.heartbeat(memberId, 1)).toBe('REBALANCE_IN_PROGRESS');
    expect(classicJoins(f, memberId, 0, 1, 2, 3)).toMatchObject({
      error: 'NONE',
      generationId: 1,
      protocolName: 'range',
    });
    expect(synced(f, memberId, 1)).toEqual({ error: 'NONE', partitions: [0, 1] });
    expect(f.heartbeat(memberId, 1)).toBe('REBALANCE_IN_PROGRESS');
    expect(classicJoins(f, memberId, 0, 1)).toMatchObject({ error: 'NONE', generationId: 2 });
    expect(synced(f, memberId, 2)).toEqual({ error: 'NONE', partitions: [0, 1] });
    expect(f.heartbeat(memberId, 2)).toBe('NONE');
    expect(f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: [] }).assignment).toEqual(owned('orders', 2, 3));
    expect(f.describeConsumer()).toMatchObject({ groupState: 'Stable', groupEpoch: 2 });
  });

  test('a static KIP-848 member replaces a classic one, and nothing else changes', () => {
    const f = new ConsumerGroupFixture(orders);
    const request = f.join({ groupInstanceId: 'i', protocols: [{ name: 'range', metadata }] });
    f.fire('join g');
    const { memberId } = f.joined(request)!;
    const all = new Map([[idOf('orders'), new Set([0, 1, 2, 3])]]);
    const assignments = [{ memberId, assignment: writeAssignment(all, metadata, orders) }];
    f.sync({ memberId, groupInstanceId: 'i', assignments });
    expect(f.joins('a', ['orders'], { instanceId: 'i' })).toMatchObject({
      memberEpoch: 1,
      assignment: owned('orders', 0, 1, 2, 3),
    });
    expect(f.written.filter(({ kind }) => kind === 'consumerEpoch')).toHaveLength(1);
  });

  test('members with pending requests in the classic group must rejoin', () => {
    const { f } = classicGroup();
    const waiting = f.join({ clientId: 'late', protocols: [{ name: 'range', metadata }] });
    f.joins('a', ['orders']);
    expect(f.joined(waiting)?.error).toBe('REBALANCE_IN_PROGRESS');
  });

  test.each(['disabled', 'downgrade'] as const)('is refused where the policy is %s', (migrationPolicy) => {
    const { f } = classicGroup({ migrationPolicy });
    expect(f.joins('a', ['orders']).error).toBe('GROUP_ID_NOT_FOUND');
    expect(f.written).toEqual([]);
    expect(f.state).toBe('Stable');
  });

  test('a group whose assignor sends user data, as that of Kafka Streams does, is refused', () => {
    const { f, memberId } = classicGroup();
    const assignment = writeAssignment(new Map([[idOf('orders'), new Set([0])]]), metadata, orders);
    // The last field of the assignment is the length of the user data, or -1 if there is none.
    assignment.writeInt32BE(1, assignment.length - 4);
    const request = f.join({ memberId, protocols: [{ name: 'range', metadata }] });
    const { generationId } = f.joined(request)!;
    f.sync({
      memberId,
      generationId,
      assignments: [{ memberId, assignment: Buffer.concat([assignment, Buffer.of(7)]) }],
    });
    expect(f.joins('a', ['orders'])).toMatchObject({ error: 'GROUP_ID_NOT_FOUND' });
    expect(f.heartbeat(memberId, generationId)).toBe('NONE');
  });

  describe('if its records exceed the batch size limit, the group stays classic and dead members expire', () => {
    async function rebalancing() {
      const f = new ServiceFixture();
      await f.service.load(0, 0);
      const joins = [f.join({}, 'a'), f.join({}, 'b')];
      await f.time.pass(0);
      const [{ leader, members, generationId }] = (await Promise.all(joins)) as [JoinGroupResult, JoinGroupResult];
      const gone = members.find(({ memberId }) => memberId !== leader)!.memberId;
      const refuseUpgrade = async () => {
        const { sizeMax } = f.log;
        f.log.sizeMax = 100;
        expect((await f.beginToBeat()).error).toBe('INVALID_REQUEST');
        f.log.sizeMax = sizeMax;
      };
      /** Sends the leader's heartbeats for 15 s. The session timeout is 10 s. */
      const beats = async () => {
        const errors: string[] = [];
        for (let i = 0; i < 5; i++) {
          await f.time.pass(3000);
          errors.push(await f.heartbeat(leader, generationId));
        }
        return errors;
      };
      return { f, leader, gone, generationId, refuseUpgrade, beats };
    }

    test('in a stable group', async () => {
      const { f, leader, gone, generationId, refuseUpgrade, beats } = await rebalancing();
      await Promise.all([f.sync(gone, generationId), f.sync(leader, generationId)]);
      await refuseUpgrade();
      expect((await beats()).at(-1)).toBe('REBALANCE_IN_PROGRESS');
      expect((await f.join({ memberId: leader })).members).toHaveLength(1);
    });

    test('in a group whose leader takes longer than the session timeout to assign', async () => {
      const { f, leader, gone, generationId, refuseUpgrade, beats } = await rebalancing();
      const sync = f.sync(gone, generationId);
      await beats();
      await refuseUpgrade();
      expect((await sync).error).toBe('REBALANCE_IN_PROGRESS');
      expect((await f.sync(leader, generationId)).error).toBe('NONE');
      expect((await beats()).at(-1)).toBe('REBALANCE_IN_PROGRESS');
    });
  });

  test('a group with another protocol type is refused', () => {
    const f = new ConsumerGroupFixture(orders);
    f.join({ protocolType: 'connect' });
    f.fire('join g');
    expect(f.joins('a', ['orders']).error).toBe('GROUP_ID_NOT_FOUND');
  });
});

describe('downgrade', () => {
  test('when the last member of the new protocol leaves, the group is classic again and rebalances', () => {
    const { f, memberId } = classicGroup();
    f.joins('a', ['orders']);
    expect(f.beat({ memberId: 'a', memberEpoch: -1 }).error).toBe('NONE');
    expect(f.written.at(-1)).toMatchObject({ kind: 'groupMetadata', value: { generation: 2, protocol: 'range' } });
    expect(f.state).toBe('PreparingRebalance');
    expect(f.heartbeat(memberId, 2)).toBe('REBALANCE_IN_PROGRESS');
    const request = f.join({ memberId, protocols: [{ name: 'range', metadata }] });
    expect(f.joined(request)).toMatchObject({ error: 'NONE', generationId: 3, leader: memberId });
  });

  test('does not happen where the policy forbids it', () => {
    const { f } = classicGroup({ migrationPolicy: 'upgrade' });
    f.joins('a', ['orders']);
    f.beat({ memberId: 'a', memberEpoch: -1 });
    expect(f.describeConsumer()).toMatchObject({ error: 'NONE', members: [{ usesClassicProtocol: true }] });
  });
});

describe('classic members of a KIP-848 group', () => {
  test('are refused where the policy is disabled', () => {
    const f = new ConsumerGroupFixture(orders, { migrationPolicy: 'disabled' });
    f.joins('a', ['orders']);
    const request = f.join({ protocols: [{ name: 'range', metadata }] });
    expect(f.joined(request)?.error).toBe('INCONSISTENT_GROUP_PROTOCOL');
    expect(f.describeConsumer().members).toHaveLength(1);
  });

  test('need not rejoin while the assignment interval delays the next assignment', () => {
    const times = { sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 };
    const { f, memberId } = classicGroup({ timesOf: () => times });
    f.joins('a', ['orders']);
    expect(classicJoins(f, memberId, 0, 1)).toMatchObject({ generationId: 2 });
    f.joins('b', ['orders']);
    expect(f.describeConsumer()).toMatchObject({ groupEpoch: 3, assignmentEpoch: 2 });
    expect(synced(f, memberId, 2)).toEqual({ error: 'NONE', partitions: [0, 1] });
    expect(f.heartbeat(memberId, 2)).toBe('NONE');
    f.nowMs += 1000;
    f.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: [] });
    expect(f.describeConsumer()).toMatchObject({ assignmentEpoch: 3 });
    expect(f.heartbeat(memberId, 2)).toBe('REBALANCE_IN_PROGRESS');
  });

  test('rejoin to take over the partitions of the last KIP-848 member after it has left', () => {
    const { f, memberId } = classicGroup({ migrationPolicy: 'upgrade' });
    f.joins('a', ['orders']);
    expect(classicJoins(f, memberId, 0, 1)).toMatchObject({ generationId: 2 });
    expect(f.heartbeat(memberId, 2)).toBe('NONE');
    f.beat({ memberId: 'a', memberEpoch: -1 });
    expect(f.heartbeat(memberId, 2)).toBe('REBALANCE_IN_PROGRESS');
    expect(classicJoins(f, memberId, 0, 1)).toMatchObject({ generationId: 3 });
    expect(synced(f, memberId, 3)).toEqual({ error: 'NONE', partitions: [0, 1, 2, 3] });
  });

  test('are removed if they do not rejoin in time', () => {
    const { f, memberId } = classicGroup();
    f.joins('a', ['orders']);
    f.heartbeat(memberId, 1);
    f.fire(`consumer join 1 g ${memberId}`);
    expect(f.heartbeat(memberId, 1)).toBe('UNKNOWN_MEMBER_ID');
  });

  test('expire with their session if their JoinGroup is committed too late and they do not rejoin', async () => {
    const f = new ServiceFixture({ config: { consumer: { ...testConfig.consumer, image: () => orders } } });
    await f.service.load(0, 0);
    expect((await f.beginToBeat()).error).toBe('NONE');
    const memberCount = async () => (await f.service.describeConsumerGroups(['g']))[0]!.members.length;
    f.log.commitsAtOnce = false;
    const joined = f.join({ protocols: [{ name: 'range', metadata }] });
    await f.time.pass(5000);
    expect((await joined).error).toBe('COORDINATOR_NOT_AVAILABLE');
    f.log.commitsAtOnce = true;
    f.log.commit();
    await f.time.pass(0);
    expect(await memberCount()).toBe(2);
    await f.time.pass(10_000);
    expect(await memberCount()).toBe(1);
  });

  test('leave through LeaveGroup, which administrators also use to remove KIP-848 members', () => {
    const { f, memberId } = classicGroup();
    f.joins('a', ['orders']);
    f.joins('b', ['orders'], { instanceId: 'of b' });
    expect(f.leave({ memberId: 'nobody' }, { memberId }, { groupInstanceId: 'of b' }).response).toMatchObject({
      members: [
        { memberId: 'nobody', error: 'UNKNOWN_MEMBER_ID' },
        { memberId, error: 'NONE' },
        { memberId: '', groupInstanceId: 'of b', error: 'NONE' },
      ],
    });
    expect(f.beat({ memberId: 'a', memberEpoch: 2 })).toMatchObject({ assignment: owned('orders', 0, 1, 2, 3) });
    expect(f.leave({ memberId: 'a' }).response).toMatchObject({ members: [{ error: 'NONE' }] });
    expect(f.describeConsumer()).toMatchObject({ groupState: 'Empty' });
  });
});

describe('a static KIP-848 member that a classic member replaces', () => {
  /** A group with one static KIP-848 member, which has left temporarily. */
  function groupOfOne(config: ConstructorParameters<typeof ConsumerGroupFixture>[1] = {}) {
    const f = new ConsumerGroupFixture(orders, config);
    f.joins('a', ['orders'], { instanceId: 'i' });
    f.beat({ memberId: 'a', instanceId: 'i', memberEpoch: -2 });
    f.written.length = 0;
    return f;
  }

  const kinds = (f: ConsumerGroupFixture) =>
    f.written.map((record) => {
      const id = 'memberId' in record ? ` ${record.memberId}` : '';
      return `${record.kind}${id}${record.kind !== 'other' && record.value === null ? ' tombstone' : ''}`;
    });

  test('if it was the last KIP-848 member, the group is downgraded without a rebalance', () => {
    const f = groupOfOne();
    const request = f.join({ groupInstanceId: 'i', protocols: [{ name: 'range', metadata }] });
    expect(f.joined(request)).toMatchObject({
      error: 'NONE',
      memberId: 'id1',
      generationId: 2,
      protocolType: 'consumer',
      protocolName: 'range',
    });
    expect(kinds(f)).toEqual([
      ...['consumerCurrent a tombstone', 'consumerTarget a tombstone', 'consumerMember a tombstone'],
      ...['consumerMember id1', 'consumerTarget id1', 'consumerCurrent id1', 'consumerMember id1'],
      'consumerCurrent id1',
      ...['consumerCurrent id1 tombstone', 'consumerTarget id1 tombstone', 'consumerTargetEpoch tombstone'],
      ...['consumerMember id1 tombstone', 'consumerPartitionMetadata tombstone', 'consumerEpoch tombstone'],
      'groupMetadata',
    ]);
    expect(f.written.at(-1)).toMatchObject({ value: { generation: 2, members: [{ groupInstanceId: 'i' }] } });
    expect(f.state).toBe('Stable');
    expect(synced(f, 'id1', 2)).toEqual({ error: 'NONE', partitions: [0, 1, 2, 3] });
    expect(f.heartbeat('id1', 2, 'i')).toBe('NONE');
  });

  test('if it had a regex subscription or other topics, the classic group starts with a rebalance', () => {
    const f = groupOfOne();
    const protocols = [{ name: 'range', metadata: subscription('orders', 'others') }];
    expect(f.joined(f.join({ groupInstanceId: 'i', protocols }))).toMatchObject({ error: 'NONE', memberId: 'id1' });
    expect(f.state).toBe('PreparingRebalance');
    expect(f.written.at(-1)).toMatchObject({ kind: 'groupMetadata' });
  });

  test('the group stays a KIP-848 group if the policy forbids a downgrade', () => {
    const f = groupOfOne({ migrationPolicy: 'upgrade' });
    f.join({ groupInstanceId: 'i', protocols: [{ name: 'range', metadata }] });
    expect(f.describeConsumer()).toMatchObject({ error: 'NONE', members: [{ usesClassicProtocol: true }] });
  });

  test('the group stays a KIP-848 group while it has another KIP-848 member', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('a', ['orders'], { instanceId: 'i' });
    f.joins('b', ['orders']);
    f.beat({ memberId: 'a', instanceId: 'i', memberEpoch: -2 });
    f.join({ groupInstanceId: 'i', protocols: [{ name: 'range', metadata }] });
    expect(f.describeConsumer()).toMatchObject({ error: 'NONE', groupState: 'Reconciling' });
  });
});
