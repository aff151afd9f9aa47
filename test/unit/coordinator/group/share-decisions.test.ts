// Each command in each state of a share group: the exact records, response and effects.
import { expect, test } from 'vitest';
import type { GroupCommand } from '../../../../src/coordinator/group/commands.ts';
import type { ShareCommand, ShareGroupHeartbeatInput } from '../../../../src/coordinator/group/share/share-commands.ts';
import type { ShareGroupConfig } from '../../../../src/coordinator/group/share/share-group-config.ts';
import { type Commands, expectRecorded, type Situation, textOfTable } from '../decision-table.ts';
import { idOf, imageOf } from './consumer-group-fixture.ts';
import { ShardFixture, testConfig } from './shard-fixture.ts';

type Command = ShareCommand | Extract<GroupCommand, { kind: 'expireMember' | 'topicsChanged' | 'deleteGroups' }>;
type Step = (f: ShardFixture) => unknown;

const groupId = 'g';
const image = imageOf({ name: 't', partitionCount: 2 }, { name: 'u', partitionCount: 1 });
const topics = [{ topicId: idOf('t'), topicName: 't', partitions: [0, 1] }];

function epochOf(f: ShardFixture, memberId: string): number {
  const current = f.written.findLast((record) => record.kind === 'shareCurrent' && record.memberId === memberId);
  return (current?.kind === 'shareCurrent' ? current.value?.memberEpoch : undefined) ?? 5;
}

const beat =
  (memberId: string, more: Partial<ShareGroupHeartbeatInput> = {}, epochDelta = 0) =>
  (f: ShardFixture) =>
    ({
      kind: 'shareHeartbeat',
      input: {
        ...{ groupId, memberId, memberEpoch: epochOf(f, memberId) + epochDelta },
        ...{ rackId: null, subscribedTopicNames: null, ...more },
      },
      client: { clientId: 'c', clientHost: '/127.0.0.1' },
    }) as const;
const join = (memberId: string) => beat(memberId, { memberEpoch: 0, subscribedTopicNames: ['t'] });
const leave = (memberId: string) => beat(memberId, { memberEpoch: -1 });
const beginInitialization = () => ({ kind: 'shareBeginInitialization', groupId }) as const;
const initialized = () => ({ kind: 'shareInitialized', groupId, topics }) as const;
const beginDeletion = () => ({ kind: 'shareBeginDeletion', groupId, topicIds: null }) as const;

const commands: Commands<ShardFixture, Command> = {
  shareHeartbeat: {
    a: beat('a'),
    'a, an epoch behind': beat('a', {}, -1),
    'a, an epoch ahead': beat('a', {}, 1),
    'a, in a new rack': beat('a', { rackId: 'r' }),
    'a, with another topic': beat('a', { subscribedTopicNames: ['u'] }),
    'a joins': join('a'),
    'a leaves': leave('a'),
    'unknown z': beat('z'),
    'z joins': join('z'),
    'unknown z leaves': leave('z'),
  },
  shareMemberExpired: {
    a: () => ({ kind: 'shareMemberExpired', groupId, memberId: 'a' }),
    'unknown z': () => ({ kind: 'shareMemberExpired', groupId, memberId: 'z' }),
  },
  expireMember: { a: () => ({ kind: 'expireMember', groupId, memberId: 'a' }) },
  shareBeginInitialization: { '': beginInitialization },
  shareInitialized: { t: initialized },
  shareBeginAlteration: {
    t: () => ({ kind: 'shareBeginAlteration', groupId, topics }),
    't, members allowed': () => ({ kind: 'shareBeginAlteration', groupId, topics, allowsMembers: true }),
  },
  shareBeginDeletion: {
    'all topics': beginDeletion,
    'all topics, members allowed': () => ({ ...beginDeletion(), allowsMembers: true }),
    u: () => ({ ...beginDeletion(), topicIds: [idOf('u')] }),
  },
  shareDeleted: { t: () => ({ kind: 'shareDeleted', groupId, topicIds: [idOf('t')] }) },
  topicsChanged: { t: () => ({ kind: 'topicsChanged', names: ['t'], createdAtVersion: null }) },
  deleteGroups: { g: () => ({ kind: 'deleteGroups', groupIds: [groupId] }) },
};

/** Builds the shard that results from `history`. `later` is the configuration that applies after that. */
function after(history: readonly ((f: ShardFixture) => Command)[], later: Partial<ShareGroupConfig> = {}, last?: Step) {
  return (): ShardFixture => {
    const share = { ...testConfig.share, image: () => image };
    const f = new ShardFixture({ share });
    for (const command of history) f.handle(command(f));
    Object.assign(share, later);
    last?.(f);
    return f;
  };
}

const ready = [join('a'), beginInitialization, initialized];
const assigned = [...ready, beat('a')];
const ALONE = 'Stable: a has its partitions';
const interval = { timesOf: () => ({ ...testConfig.share.timesOf(groupId), assignmentIntervalMs: 1000 }) };

const situations: readonly Situation<ShardFixture>[] = [
  { title: 'no such group', given: after([]) },
  { title: 'lost groups are rejoined', like: 'no such group', given: after([], { rejoinsLostGroups: true }) },
  { title: 'a classic group', given: after([], {}, (f) => f.stableWithTwo()), like: 'no such group' },
  { title: 'Stable: t has no share state', given: after([join('a')]) },
  { title: 'Stable: t is initializing', like: 'Stable: t has no share state', given: after(ready.slice(0, 2)) },
  { title: 'Stable: t is initialized, but not assigned', like: 'Stable: t is initializing', given: after(ready) },
  { title: ALONE, given: after(assigned) },
  { title: 'Stable: b has joined since the last heartbeat of a', like: ALONE, given: after([...assigned, join('b')]) },
  { title: 'Stable: t was deleted', like: ALONE, given: after(assigned, { image: () => imageOf() }) },
  { title: 'the group is full', like: ALONE, given: after(assigned, { groupSizeMax: 1 }) },
  { title: 'within the assignment interval', like: ALONE, given: after(assigned, interval) },
  {
    title: 'within the assignment interval, assigning eagerly',
    like: 'within the assignment interval',
    given: after(assigned, { ...interval, assignsEagerly: true }),
  },
  { title: 'Empty: t is initialized', given: after([...assigned, leave('a')]) },
  {
    title: 'Empty: t is being deleted',
    like: 'Empty: t is initialized',
    given: after([...assigned, leave('a'), beginDeletion]),
  },
];

test('every command in every state', () => {
  const text = textOfTable({
    situations,
    commands,
    decide: (f, command) => f.handle(command),
    check: (f) => {
      // A shard that loads the log treats the next member in the same way.
      const again = f.loadedAgain();
      expect(again.handle(join('y')(f))).toEqual(f.handle(join('y')(f)));
    },
  });
  expectRecorded(text, new URL('share.decisions.txt', import.meta.url));
});
