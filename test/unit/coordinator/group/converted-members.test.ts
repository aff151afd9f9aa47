// Whatever the state of a classic group, its upgrade to KIP-848 leaves each partition with exactly one holder.
import { expect, test } from 'vitest';
import { ConsumerGroupFixture, imageOf } from './consumer-group-fixture.ts';
import { readAssignment, writeAssignment, writeSubscription } from './embedded-clients.ts';

const orders = (partitionCount: number) => imageOf({ name: 'orders', partitionCount });
const owning = (...partitions: number[]) => writeSubscription(['orders'], [{ topic: 'orders', partitions }]);
const partitionsOf = ({ assignment }) => (assignment ?? []).flatMap(({ partitions }) => partitions).sort();

/** A classic group whose join phase has ended. `assign` completes the rebalance. */
function joined(...joins: object[]) {
  const f = new ConsumerGroupFixture(orders(4));
  const requests = joins.map((join) => f.join({ protocols: owning(), ...join }));
  while (f.state === 'PreparingRebalance') f.fire('join g');
  const ids = requests.map((request) => f.joined(request)!.memberId);
  const assign = (...shares: number[][]) => {
    const assignments = shares.map((partitions, index) => ({
      memberId: ids[index],
      assignment: writeAssignment([{ topic: 'orders', partitions }]),
    }));
    f.sync({ memberId: ids[0], protocolName: null, assignments });
  };
  return { f, ids, assign };
}

/** Lets a classic member rejoin without partitions, and returns its new ones. */
function rejoin(f: ConsumerGroupFixture, memberId: string): number[] {
  const { generationId } = f.joined(f.join({ memberId, protocols: owning() }))!;
  const { assignment } = f.synced(f.sync({ memberId, generationId }))!;
  return readAssignment(assignment).flatMap(({ partitions }) => partitions);
}

test('a member keeps its partitions when a rebalance restarts, but DescribeGroups shows none until it ends', () => {
  const { f, ids, assign } = joined({});
  assign([0, 1, 2, 3]);
  f.join({ protocols: owning() });
  f.join({ memberId: ids[0], protocols: owning() });
  expect(f.state).toBe('CompletingRebalance');
  expect(f.describe().members.map(({ memberAssignment }) => memberAssignment.length)).toEqual([0, 0]);
  f.join({ protocols: owning() });
  expect(f.state).toBe('PreparingRebalance');
  expect(f.joins('new', ['orders'])).toMatchObject({ error: 'NONE', assignment: [] });
});

test('a partition that a cooperative rebalance moves stays with its owner until that rejoins', () => {
  const { f, ids, assign } = joined({ protocols: owning(0, 1, 2, 3) });
  assign([0, 1]);
  const { memberEpoch, assignment } = f.joins('new', ['orders']);
  expect(assignment).toEqual([]);
  expect(f.heartbeat(ids[0])).toBe('REBALANCE_IN_PROGRESS');
  expect(rejoin(f, ids[0])).toEqual([0, 1]);
  expect(partitionsOf(f.beat({ memberId: 'new', memberEpoch }))).toEqual([2, 3]);
});

test.each([
  ['a partition twice', [0, 1, 2], [2, 3]],
  ['no owner for a partition', [0], [1]],
  ['partitions that no longer exist', [0, 1, 7], [2, 3, 8]],
])('after a last assignment with %s, a static member that upgrades the group leaves one owner each', (_, a, b) => {
  const { f, ids, assign } = joined({}, { groupInstanceId: 'i' });
  assign(a, b);
  const { memberEpoch } = f.joins('new', ['orders'], { instanceId: 'i' });
  const classic = rejoin(f, ids[0]);
  const upgraded = f.joins('new', ['orders'], { instanceId: 'i', memberEpoch });
  expect([...classic, ...partitionsOf(upgraded)].sort()).toEqual([0, 1, 2, 3]);
});

test('a static member that upgrades a group in its first join phase gets an epoch and the partitions', () => {
  const f = new ConsumerGroupFixture(orders(4));
  f.join({ groupInstanceId: 'i', protocols: owning() });
  const result = f.joins('new', ['orders'], { instanceId: 'i' });
  expect([result.memberEpoch, partitionsOf(result)]).toEqual([2, [0, 1, 2, 3]]);
});

test('a SyncGroup request with the selected protocol is not fatal after the upgrade', () => {
  const [range] = owning();
  const sticky = { ...range, name: 'sticky' };
  const { f, ids } = joined({ protocols: [range, sticky] }, { protocols: [sticky] });
  f.joins('new', ['orders']);
  expect(f.synced(f.sync({ memberId: ids[0], protocolName: 'sticky' }))?.error).toBe('REBALANCE_IN_PROGRESS');
});

test('a member that lacks the selected protocol does not prevent the upgrade', () => {
  const [range] = owning();
  const sticky = { ...range, name: 'sticky' };
  const { f, assign } = joined({ protocols: [range, sticky] });
  assign([0, 1, 2, 3]);
  f.join({ protocols: [sticky] });
  expect(f.joins('new', ['orders']).error).toBe('NONE');
});

test('the classic members of a KIP-848 group that has no other members get new partitions', () => {
  const f = new ConsumerGroupFixture(orders(2), { migrationPolicy: 'upgrade' });
  f.joins('new', ['orders']);
  const { memberId } = f.joined(f.join({ protocols: owning() }))!;
  f.beat({ memberId: 'new', memberEpoch: -1 });
  expect(rejoin(f, memberId)).toEqual([0, 1]);
  const { groupEpoch } = f.describeConsumer();
  const changeTo = (count: number) => {
    f.image = orders(count);
    f.handle({ kind: 'topicsChanged', names: ['orders'], createdAtVersion: null });
  };
  changeTo(2);
  expect(f.heartbeat(memberId, groupEpoch)).toBe('NONE');
  changeTo(3);
  expect(f.heartbeat(memberId, groupEpoch)).toBe('REBALANCE_IN_PROGRESS');
  expect(rejoin(f, memberId)).toEqual([0, 1, 2]);
  expect(f.heartbeat(memberId, groupEpoch + 1)).toBe('NONE');
});
