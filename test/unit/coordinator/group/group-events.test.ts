import { describe, expect, test } from 'vitest';
import type { GroupCommand } from '../../../../src/coordinator/group/commands.ts';
import { ConsumerGroupFixture, imageOf, owned } from './consumer-group-fixture.ts';
import { subscription } from './shard-fixture.ts';

class Fixture extends ConsumerGroupFixture {
  #events: string[] = [];

  constructor() {
    super(imageOf({ name: 't', partitionCount: 2 }, { name: 'u', partitionCount: 1 }));
  }

  override handle(command: GroupCommand) {
    const decision = super.handle(command);
    for (const { kind, fields } of decision.events ?? []) {
      const { member, cause, reason, setting, limit, replaces } = fields;
      this.#events.push([kind, member, cause, reason, setting, limit, replaces].filter(Boolean).join(' '));
    }
    return decision;
  }

  /** The events since the last call. */
  events(): string[] {
    return this.#events.splice(0);
  }
}

describe('a classic group', () => {
  /** Members c-id1 and c-id2 in generation 1. */
  function joined({ syncs } = { syncs: true }): Fixture {
    const group = new Fixture();
    group.join();
    group.join();
    group.fire('join g');
    group.fire('join g');
    if (syncs) for (const memberId of ['c-id1', 'c-id2']) group.sync({ memberId });
    expect(group.events()).toEqual(['member-joined c-id1', 'rebalance c-id1 member-joined', 'member-joined c-id2']);
    return group;
  }

  test('reports members that leave, and no rebalance after the last one', () => {
    const group = joined();
    group.heartbeat('c-id1');
    const members = [{ memberId: 'c-id1', groupInstanceId: null, reason: 'closing' }];
    group.handle({ kind: 'leaveGroup', groupId: 'g', members });
    expect(group.events()).toEqual(['member-left c-id1 left closing', 'rebalance c-id1 member-left closing']);
    group.join({ memberId: 'c-id2' });
    group.leave({ memberId: 'c-id2' });
    expect(group.events()).toEqual(['member-left c-id2 left']);
  });

  test('reports a session timeout', () => {
    const group = joined();
    group.fire('session 1 g c-id2');
    expect(group.events()).toEqual([
      'member-timed-out c-id2 session-timeout session.timeout.ms 10000',
      'rebalance c-id2 session-timeout session.timeout.ms 10000',
    ]);
  });

  test('reports why a member rejoined, and the member that did not rejoin in time', () => {
    const group = joined();
    group.join({ memberId: 'c-id2', reason: 'new topic', protocols: [{ name: 'range', metadata: subscription('u') }] });
    group.fire('join g');
    expect(group.events()).toEqual([
      'rebalance c-id2 member-rejoined new topic',
      'member-timed-out c-id1 rebalance-timeout max.poll.interval.ms 60000',
    ]);
  });

  test("gives the group's rebalance timeout, which is the longest of its members'", () => {
    const group = joined();
    group.join({
      memberId: 'c-id2',
      rebalanceTimeoutMs: 90_000,
      protocols: [{ name: 'range', metadata: subscription('u') }],
    });
    group.fire('join g');
    expect(group.events()).toContain('member-timed-out c-id1 rebalance-timeout max.poll.interval.ms 90000');
  });

  test('reports a member that never sends SyncGroup', () => {
    const group = joined({ syncs: false });
    group.sync({ memberId: 'c-id1' });
    group.fire('sync g');
    expect(group.events()).toEqual([
      'member-timed-out c-id2 rebalance-timeout max.poll.interval.ms 60000',
      'rebalance c-id2 rebalance-timeout max.poll.interval.ms 60000',
    ]);
  });
});

describe('a KIP-848 group', () => {
  function joined(): Fixture {
    const group = new Fixture();
    group.joins('a', ['t']);
    group.joins('b', ['t']);
    expect(group.events()).toEqual([
      'member-joined a',
      'rebalance a member-joined',
      'member-joined b',
      'rebalance b member-joined',
    ]);
    return group;
  }

  test('reports members that leave, and nothing for an ordinary heartbeat', () => {
    const group = joined();
    group.beat({ memberId: 'b', memberEpoch: 3 });
    group.beat({ memberId: 'a', memberEpoch: -1 });
    group.beat({ memberId: 'b', memberEpoch: -1 });
    expect(group.events()).toEqual(['member-left a left', 'rebalance a member-left', 'member-left b left']);
  });

  test('reports both kinds of timeout', () => {
    const silent = joined();
    silent.fire('consumer session 1 g b');
    expect(silent.events()).toEqual([
      'member-timed-out b session-timeout group.consumer.session.timeout.ms 45000',
      'rebalance b session-timeout group.consumer.session.timeout.ms 45000',
    ]);
    const slow = joined();
    slow.beat({ memberId: 'a', memberEpoch: 2, topicPartitions: owned('t', 0, 1) });
    slow.fire('consumer rebalance 1 g a');
    expect(slow.events()).toEqual([
      'member-timed-out a rebalance-timeout max.poll.interval.ms 60000',
      'rebalance a rebalance-timeout max.poll.interval.ms 60000',
    ]);
  });

  test('distinguishes a changed subscription from changed topics', () => {
    const group = joined();
    const { memberEpoch } = group.beat({ memberId: 'b', memberEpoch: 3, subscribedTopicNames: ['u'] });
    group.image = imageOf({ name: 't', partitionCount: 2 }, { name: 'u', partitionCount: 5 });
    group.handle({ kind: 'topicsChanged', names: ['u'], createdAtVersion: null });
    group.beat({ memberId: 'b', memberEpoch });
    expect(group.events()).toEqual(['rebalance b subscription-changed', 'rebalance topics-changed']);
  });

  test('reports no rebalance when a static member restarts', () => {
    const group = new Fixture();
    group.joins('a', ['t'], { instanceId: 'i' });
    group.events();
    group.beat({ memberId: 'a', memberEpoch: -2, instanceId: 'i' });
    group.joins('b', ['t'], { instanceId: 'i' });
    expect(group.events()).toEqual(['member-left a left', 'member-joined b a']);
  });
});
