// Which assignor a group uses after a tied vote, and which partitions the uniform assignor moves.
import { describe, expect, test } from 'vitest';
import { assignors } from '../../../../src/coordinator/group/consumer/assignors.ts';
import { ConsumerGroupFixture, idOf, imageOf } from './consumer-group-fixture.ts';
import { ShardFixture, subscription } from './shard-fixture.ts';

const orders = imageOf({ name: 'orders', partitionCount: 1 });

describe('a tied vote', () => {
  function classicChoice(names: readonly string[]) {
    const f = new ShardFixture();
    const protocols = names.map((name) => ({ name, metadata: subscription('t') }));
    const first = f.join({ protocols });
    f.join({ protocols: protocols.toReversed() });
    f.fire('join g');
    f.fire('join g');
    return f.joined(first)?.protocolName;
  }

  test.each([
    ['range', 'roundrobin'],
    ['range', 'cooperative-sticky'],
    ['sticky', 'range'],
    ['roundrobin', 'cooperative-sticky'],
    // These two share a hash bucket, so Apache Kafka can choose either.
    ['compatible', 'default'],
  ])('a classic group chooses %s over %s, whoever joins first', (winner, loser) => {
    expect(classicChoice([winner, loser])).toBe(winner);
    expect(classicChoice([loser, winner])).toBe(winner);
  });

  test.each([
    ['range', 'uniform'],
    ['uniform', 'range'],
  ])('a KIP-848 group follows the broker setting after votes for %s and %s', (first, second) => {
    const f = new ConsumerGroupFixture(orders, { assignors: ['range', 'uniform'] });
    f.joins('a', ['orders']);
    expect(f.describeConsumer().assignorName).toBe('range');
    f.joins('b', ['orders'], { serverAssignor: first });
    expect(f.describeConsumer().assignorName).toBe(first);
    f.joins('c', ['orders'], { serverAssignor: second });
    expect(f.describeConsumer().assignorName).toBe('range');
  });
});

describe('the uniform assignor', () => {
  test('a static member that has restarted keeps the only partition when a third member joins', () => {
    const f = new ConsumerGroupFixture(orders);
    f.joins('owner', ['orders'], { instanceId: 'i' });
    f.joins('standby', ['orders'], { instanceId: 'j' });
    f.beat({ memberId: 'owner', memberEpoch: -2, instanceId: 'i' });
    f.joins('restarted', ['orders'], { instanceId: 'i' });
    f.joins('third', ['orders']);
    const owners = f.describeConsumer().members.filter(({ targetAssignment }) => targetAssignment.length > 0);
    expect(owners.map(({ memberId }) => memberId)).toEqual(['restarted']);
  });

  test.each([1, 2, 3, 4, 5])('moves as few as possible of %i partitions, from every previous assignment', (count) => {
    const topicId = idOf('orders');
    const partitions = Array.from({ length: count }, (_, partition) => partition);
    const quota = Math.floor(count / 3);
    // Each base-4 digit is the previous owner of a partition, and 3 means that it had none.
    for (let owners = 0; owners < 4 ** count; owners++) {
      const before = [0, 1, 2].map((index) => partitions.filter((each) => ((owners >> (2 * each)) & 3) === index));
      const members = before.map((held, index) => ({
        memberId: String(index),
        instanceId: null,
        topicIds: new Set([topicId]),
        // Neither a partition that does not exist nor an unsubscribed topic may count as held.
        assignment: new Map([
          [topicId, new Set([...held, count + index])],
          [idOf('unsubscribed'), new Set([index])],
        ]),
      }));
      const targets = assignors.uniform({ members, partitionCount: () => count });
      const after = [...targets.values()].map((target) => [...(target.get(topicId) ?? [])]);

      expect(after.flat().sort()).toEqual(partitions);
      expect(after.every(({ length }) => length === quota || length === quota + 1)).toBe(true);
      const kept = after.flatMap((held, index) => held.filter((each) => before[index]!.includes(each)));
      const withinQuota = before.flatMap((held) => held.slice(0, quota)).length;
      const extras = Math.min(count % 3, before.filter(({ length }) => length > quota).length);
      expect(kept).toHaveLength(withinQuota + extras);
    }
  });
});
