// What the comparison with Apache Kafka cannot show: records, timers, events, and the behaviour of the developer profile.
import { describe, expect, test } from 'vitest';
import type { OffsetCommitInput } from '../../../../../src/coordinator/group/group-coordinator.ts';
import { groupRecordCodec } from '../../../../../src/coordinator/group/group-records.ts';
import { StreamsGroupOperations } from '../../../../../src/coordinator/group/streams/streams-group-operations.ts';
import { newCurrentRecord, newTargetRecord } from '../../../../../src/coordinator/group/streams/streams-member.ts';
import { STREAMS_STATUS } from '../../../../../src/coordinator/group/streams/topology/topology-status.ts';
import { running, StreamsFixture, World } from './streams-fixture.ts';
import { subtopology, topologyOf } from './topologies.ts';

const fixture = (...world: ConstructorParameters<typeof World>) => new StreamsFixture(new World(...world));
const kinds = (f: StreamsFixture) => f.written.map(({ kind, value }) => (value === null ? `-${kind}` : kind));
const codes = ({ status }: { status: readonly { statusCode: number }[] }) => status.map((each) => each.statusCode);
const memberIds = (f: StreamsFixture) => [...f.group.members()].map(({ memberId }) => memberId);

/** `a` has been told to give up task 1, which is meant for `b`. */
function revoking(): StreamsFixture {
  const f = fixture(2);
  f.joins('a');
  f.joins('b');
  expect(f.beat('a', 2, running([0, 1])).tasks).toEqual(running([0]));
  return f;
}

test('a static member that restarts without a rack loses its old one', () => {
  const f = fixture(2);
  f.joins('a', { instanceId: 'i', rackId: 'r' });
  f.beat('a', -2, { instanceId: 'i' });
  f.joins('b', { instanceId: 'i' });
  expect(f.group.member('b')?.rackId).toBeNull();
});

test('a streams record replaces a group of another type whose tombstones were compacted away', () => {
  const f = fixture(2);
  f.joins('a');
  const stale = { kind: 'consumerEpoch', groupId: 'g', value: { epoch: 3, metadataHash: 0n } };
  expect(memberIds(f.restarted([stale, ...f.logged.map(({ record }) => record)]))).toEqual(['a']);
});

describe('records', () => {
  test("a group's lifecycle writes Kafka's records in Kafka's order, and an unchanged heartbeat writes none", () => {
    const f = fixture(2);
    f.joins('a');
    expect(kinds(f)).toEqual([
      ...['streamsMember', 'streamsTopology', 'streamsEpoch'],
      ...['streamsTarget', 'streamsTargetEpoch', 'streamsCurrent'],
    ]);
    f.beat('a', 2, running([0, 1]));
    expect(kinds(f)).toEqual([]);
    f.beat('a', -1);
    f.handle({ kind: 'deleteGroups', groupIds: ['g'] });
    expect(kinds(f)).toEqual([
      ...['-streamsCurrent', '-streamsTarget', '-streamsMember', 'streamsEpoch', 'streamsTargetEpoch'],
      ...['-streamsTargetEpoch', '-streamsEpoch', '-streamsTopology'],
    ]);
    expect(f.restarted().listed()).toEqual([]);
  });

  test('the metadata hash keeps all 64 bits', () => {
    const f = fixture(2);
    f.joins('a');
    const value = { ...f.group.metadata(), metadataHash: -(2n ** 63n) + 1n };
    const bytes = groupRecordCodec.encode({ kind: 'streamsEpoch', groupId: 'g', value });
    expect(groupRecordCodec.decode(bytes.key, bytes.value).value).toEqual(value);
  });

  test('a rejected heartbeat leaves no record, timer or event', () => {
    const f = fixture(2, { initialRebalanceDelayMs: 3000 });
    const offset = { subtopologyId: '0', partition: 0, offset: 1 };
    expect(f.joins('a', { taskOffsets: [offset, offset] }).error).toBe('INVALID_REQUEST');
    expect([f.logged, f.timers(), f.events]).toEqual([[], [], []]);
  });

  test('a member in an unknown state, as written by a later release, must rejoin', () => {
    const f = fixture(2);
    f.joins('a');
    f.replay(newCurrentRecord('g', { ...f.group.member('a')!, state: 'UNKNOWN' }));
    expect(f.beat('a', 2, running([0, 1])).error).toBe('FENCED_MEMBER_EPOCH');
    expect(f.joins('a').tasks).toEqual(running([0, 1]));
  });

  test('a stable member whose tasks differ from its target gets the target tasks', () => {
    const f = fixture(1);
    f.joins('a');
    f.replay(newCurrentRecord('g', { ...f.group.member('a')!, assigned: new Map() }));
    expect(f.beat('a', 2).tasks).toEqual(running([0]));
  });
});

describe('timers', () => {
  test.each(['live', 'after a restart'])('a member that does not revoke in time is removed, %s', (when) => {
    const f = when === 'live' ? revoking() : revoking().restarted();
    f.fire('streams rebalance 1 g a');
    expect(memberIds(f)).toEqual(['b']);
    expect(f.beat('b', 3).tasks).toEqual(running([0, 1]));
    expect(f.events.find(({ kind }) => kind === 'member-timed-out')?.fields).toMatchObject({ limit: 60_000 });
  });

  test('revoking the tasks cancels the rebalance timeout', () => {
    const f = revoking();
    f.beat('a', 2, running([0]));
    expect(f.timers()).toEqual(['streams session 1 g a', 'streams session 1 g b']);
  });

  test('a static member that does not return expires, also after a restart', () => {
    const before = fixture(1);
    before.joins('a', { instanceId: 'i' });
    before.beat('a', -2, { instanceId: 'i' });
    const f = before.restarted();
    f.fire('streams session 1 g a');
    expect(f.group.state()).toBe('Empty');
    expect(f.events).toMatchObject([{ fields: { setting: 'group.streams.session.timeout.ms', limit: 45_000 } }]);
  });

  test('members that join within the initial delay share the first assignment', () => {
    const f = fixture(2, { initialRebalanceDelayMs: 3000 });
    expect([f.joins('a'), f.joins('b')].map(codes)).toEqual([[5], [5]]);
    f.fire('streams delay g');
    expect([f.beat('a', 1).tasks, f.beat('b', 1).tasks]).toEqual([running([0]), running([1])]);
    expect(f.group.state()).toBe('Stable');
  });

  test('the next assignment waits for the assignment interval', () => {
    const f = fixture(2, { assignmentIntervalMs: 1000 });
    f.joins('a');
    expect(codes(f.joins('b'))).toEqual([STREAMS_STATUS.ASSIGNMENT_DELAYED]);
    f.nowMs += 1000;
    expect(f.beat('a', 2)).toMatchObject({ status: [], tasks: running([0]) });
  });

  test('an empty group expires once it has no offsets', () => {
    const f = fixture(1);
    f.joins('a');
    f.handle({ kind: 'expireOffsets' });
    f.beat('a', -1);
    expect(f.listed()).toHaveLength(1);
    f.handle({ kind: 'expireOffsets' });
    expect(f.listed()).toEqual([]);
  });
});

describe('membership', () => {
  test('a full group admits only its own members and their static successors', () => {
    const f = new StreamsFixture(new World(1), { groupSizeMax: 1 });
    f.joins('a', { instanceId: 'i' });
    expect(f.joins('b').error).toBe('GROUP_MAX_SIZE_REACHED');
    expect(f.joins('a', { instanceId: 'i' }).tasks).toEqual(running([0]));
    f.beat('a', -2, { instanceId: 'i' });
    expect(f.joins('b', { instanceId: 'i', processId: 'a' })).toMatchObject({ memberEpoch: 2, tasks: running([0]) });
  });

  test('a static member that returns with the same member id keeps its tasks', () => {
    const f = fixture(1);
    f.joins('a', { instanceId: 'i' });
    f.beat('a', -2, { instanceId: 'i' });
    expect(f.joins('a', { instanceId: 'i' })).toMatchObject({ memberEpoch: 2, tasks: running([0]) });
  });

  test("a member cannot take over another member's instance id", () => {
    const f = fixture(2);
    f.joins('a', { instanceId: 'i' });
    f.joins('b');
    f.beat('a', -2, { instanceId: 'i' });
    expect(f.joins('b', { instanceId: 'i' }).error).toBe('INVALID_REQUEST');
  });

  test('a member that lost a response gets its tasks again, also from a new coordinator', () => {
    const f = revoking().restarted();
    expect(f.beat('a', 2, running([0, 1])).tasks).toBeNull();
    f.nowMs += 5000;
    expect(f.beat('a', 2).tasks).toEqual(running([0]));
    f.beat('a', 2, running([0]));
    f.nowMs += 5000;
    expect(f.beat('a', 3).tasks).toBeNull();
  });

  test('the control API expires a member by its member id or instance id', () => {
    const f = fixture(2);
    f.joins('a', { instanceId: 'i' });
    f.joins('b');
    const expire = (memberId: string) => f.handle({ kind: 'expireMember', groupId: 'g', memberId }).response;
    expect(expire('c')).toEqual({ kind: 'unknownMember', memberIds: ['a', 'i', 'b'] });
    expect([expire('i'), expire('b')]).toEqual([{ kind: 'expired' }, { kind: 'expired' }]);
    expect(f.group.state()).toBe('Empty');
  });

  test('the member of a lost group is asked to rejoin only in the developer profile', () => {
    expect(fixture(1).beat('a', 2).error).toBe('GROUP_ID_NOT_FOUND');
    expect(new StreamsFixture(new World(1), { rejoinsLostGroups: true }).beat('a', 2).error).toBe('UNKNOWN_MEMBER_ID');
  });

  test('the shutdown request of a member that was already removed is reported', () => {
    const f = fixture(1);
    f.joins('a');
    expect(f.beat('gone', -1, { shutdownApplication: true }).error).toBe('UNKNOWN_MEMBER_ID');
    expect(codes(f.beat('a', 2))).toEqual([STREAMS_STATUS.SHUTDOWN_APPLICATION]);
    expect(f.events.at(-1)).toMatchObject({ fields: { cause: 'shutdown-requested', member: 'gone' } });
  });

  test('a stale commit is checked in time that does not grow with the topology', () => {
    const f = fixture(1);
    const sourceTopics = [...Array<string>(50_000).fill('log'), 't'];
    f.joins('a', { topology: topologyOf(subtopology('0', { sourceTopics })) });
    f.beat('a', 2, { rackId: 'changed' });
    const topics = Array(100_000).fill({ name: 't', partitions: [{ partition: 0 }] });
    const commit = { memberId: 'a', generationIdOrMemberEpoch: 2, apiVersion: 9, topics } as OffsetCommitInput;
    expect(f.group.member('a')!.memberEpoch).toBe(3);
    // A search of the topology for each topic would exceed the test's time limit.
    expect(new StreamsGroupOperations(f.group).checkOffsetCommit(commit)).toBe('NONE');
  });

  test('events name the cause of each rebalance, and why a group is blocked', () => {
    const f = fixture(1);
    f.joins('a');
    f.beat('a', 2, { rackId: 'r' });
    f.world.settings = { ...f.world.settings, numStandbyReplicas: 1 };
    f.beat('a', 3);
    f.world.setTopics({});
    f.beat('a', 4, { shutdownApplication: true });
    expect(f.events.map(({ kind, fields }) => `${kind} ${fields['cause'] ?? fields['protocol']}`)).toEqual([
      'member-joined streams',
      'rebalance member-joined',
      'rebalance member-changed',
      'rebalance config-changed',
      'rebalance topics-changed',
      'streams-group-blocked missing-source-topics',
      'streams-group-blocked shutdown-requested',
    ]);
  });
});

describe('a change of role', () => {
  /** `a` runs task 0 and `b` is its standby. The new targets are written directly, so the assignor has no say. */
  function retargeted(targets: Record<string, 'active' | 'standby' | 'warmup' | null>, processOfC = 'c') {
    const f = fixture(1, { numStandbyReplicas: 1 });
    for (const memberId of ['a', 'b']) f.joins(memberId);
    f.joins('c', { processId: processOfC });
    for (const memberId of ['a', 'b']) f.beat(memberId, f.group.member(memberId)!.memberEpoch);
    expect([...f.group.members()].map(({ assigned }) => assigned.get('0_0'))).toEqual(['active', 'standby', undefined]);
    for (const [memberId, role] of Object.entries(targets)) {
      f.replay(newTargetRecord('g', memberId, new Map(role === null ? [] : [['0_0', role]])));
    }
    f.replay({ kind: 'streamsEpoch', groupId: 'g', value: { ...f.group.metadata(), epoch: 5 } });
    f.replay({ kind: 'streamsTargetEpoch', groupId: 'g', value: { assignmentEpoch: 5, assignmentTimestamp: 0 } });
    return f;
  }

  test('a standby stays open until the demoted active task has stopped', () => {
    const f = retargeted({ a: 'standby', b: 'active' });
    expect(f.beat('b', 4)).toMatchObject({ memberEpoch: 5, tasks: null });
    expect(f.beat('a', 4)).toMatchObject({ memberEpoch: 4, tasks: running([], [0]) });
    expect(f.beat('b', 5).tasks).toBeNull();
    expect(f.beat('a', 4, running([], [0])).memberEpoch).toBe(5);
    expect(f.beat('b', 5).tasks).toEqual(running([0]));
  });

  test('a standby becomes a warm-up task without a revocation', () => {
    const response = retargeted({ b: 'warmup' }).beat('b', 4);
    expect(response).toMatchObject({ memberEpoch: 5, tasks: { standbyTasks: [], warmupTasks: [{ partitions: [0] }] } });
  });

  test('a member waits until its sibling in the process has closed the task', () => {
    const f = retargeted({ b: null, c: 'standby' }, 'b');
    expect(f.beat('c', 4).tasks).toBeNull();
    f.beat('b', 4);
    expect(f.beat('c', 5).tasks).toBeNull();
    f.beat('b', 4, running());
    expect(f.beat('c', 5).tasks).toEqual(running([], [0]));
  });
});

describe('fast heartbeats', () => {
  const fast = { hasFastHeartbeats: true, assignmentIntervalMs: 1000 };

  test('the first assignment follows the internal topics at once', () => {
    const f = fixture(1, fast);
    f.world.setTopics({ t: 1 });
    expect(f.joins('a')).toMatchObject({ heartbeatIntervalMs: 100, missingTopics: [{ name: 'log', partitions: 1 }] });
    f.world.setTopics({ t: 1, log: 1 });
    expect(f.beat('a', 2)).toMatchObject({ heartbeatIntervalMs: 500, status: [], tasks: running([0]) });
  });

  test('a member first gets the full interval, so that it starts its missing-source-topics timer with that interval', () => {
    const f = fixture(1, fast);
    f.world.setTopics({});
    expect(f.joins('a')).toMatchObject({ heartbeatIntervalMs: 5000, holdMs: 0 });
    f.nowMs += 200;
    expect(f.beat('a', 2)).toMatchObject({ heartbeatIntervalMs: 100, holdMs: 800 });
    f.nowMs += 900;
    expect(f.beat('a', 2)).toMatchObject({ heartbeatIntervalMs: 100, holdMs: 0 });
    f.world.setTopics({ t: 1, log: 1 });
    expect(f.beat('a', 2).tasks).toEqual(running([0]));
    f.world.setTopics({});
    expect(f.beat('a', 3).heartbeatIntervalMs).toBe(5000);
  });
});
