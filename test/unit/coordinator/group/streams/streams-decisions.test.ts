// Each command in each state of a streams group: the exact records, response and effects.
import { expect, test } from 'vitest';
import type { GroupCommand } from '../../../../../src/coordinator/group/commands.ts';
import type {
  StreamsCommand,
  StreamsHeartbeatInput,
} from '../../../../../src/coordinator/group/streams/streams-commands.ts';
import type { StreamsGroupState } from '../../../../../src/coordinator/group/streams/streams-group.ts';
import { type Commands, expectRecorded, type Situation, textOfTable } from '../../decision-table.ts';
import { heartbeatOf, joining, running, StreamsFixture, TOPOLOGY, World } from './streams-fixture.ts';

type Command = StreamsCommand | Extract<GroupCommand, { kind: 'expireMember' | 'deleteGroups' }>;
type Step = (f: StreamsFixture) => unknown;

const groupId = 'g';

function epochOf(f: StreamsFixture, memberId: string): number {
  const current = f.logged.findLast(({ record }) => record.kind === 'streamsCurrent' && record.memberId === memberId);
  const epoch = current?.record.kind === 'streamsCurrent' ? current.record.value?.memberEpoch : undefined;
  return epoch !== undefined && epoch > 0 ? epoch : 5;
}

const beat =
  (memberId: string, more: Partial<StreamsHeartbeatInput> = {}, epochDelta = 0) =>
  (f: StreamsFixture) =>
    heartbeatOf(memberId, epochOf(f, memberId) + epochDelta, more);
const join = (memberId: string, more: Partial<StreamsHeartbeatInput> = {}) =>
  beat(memberId, { ...joining(memberId), memberEpoch: 0, ...more });
const rebalanceExpired = (epochDelta: number) => (f: StreamsFixture) =>
  ({ kind: 'streamsRebalanceExpired', groupId, memberId: 'a', memberEpoch: epochOf(f, 'a') + epochDelta }) as const;

const commands: Commands<StreamsFixture, Command> = {
  streamsHeartbeat: {
    a: beat('a'),
    'a, running task 0': beat('a', running([0])),
    'a, an epoch behind, running task 0': beat('a', running([0]), -1),
    'a, an epoch ahead': beat('a', {}, 1),
    'a asks for a shutdown': beat('a', { shutdownApplication: true }),
    'a joins': join('a'),
    'a leaves': beat('a', { memberEpoch: -1 }),
    'a leaves temporarily as instance i': beat('a', { memberEpoch: -2, instanceId: 'i' }),
    b: beat('b'),
    'z joins as instance i': join('z', { instanceId: 'i' }),
    'z joins with a newer topology': join('z', { topology: { ...TOPOLOGY, epoch: 1 } }),
  },
  streamsDescriptionStored: {
    'the current topology': () => ({ kind: 'streamsDescriptionStored', groupId, topologyEpoch: 0 }),
    'another topology': () => ({ kind: 'streamsDescriptionStored', groupId, topologyEpoch: 1 }),
  },
  streamsSessionExpired: {
    a: () => ({ kind: 'streamsSessionExpired', groupId, memberId: 'a' }),
    'unknown z': () => ({ kind: 'streamsSessionExpired', groupId, memberId: 'z' }),
  },
  streamsRebalanceExpired: { a: rebalanceExpired(0), 'a, an epoch behind': rebalanceExpired(-1) },
  streamsInitialDelayPassed: { '': () => ({ kind: 'streamsInitialDelayPassed', groupId }) },
  expireMember: { 'instance i': () => ({ kind: 'expireMember', groupId, memberId: 'i' }) },
  deleteGroups: { g: () => ({ kind: 'deleteGroups', groupIds: [groupId] }) },
};

/** Builds the shard that results from `history`, and checks that the group is then in `state`. */
function after(
  state: StreamsGroupState | null,
  history: readonly Step[],
  config: ConstructorParameters<typeof StreamsFixture>[1] = {},
) {
  return (): StreamsFixture => {
    const f = new StreamsFixture(new World(2), config);
    for (const step of history) step(f);
    if (state !== null) expect(f.listed()).toMatchObject([{ groupState: state }]);
    return f;
  };
}

const aJoins: Step = (f) => f.joins('a');
const instanceJoins: Step = (f) => f.joins('a', { instanceId: 'i' });
const revoking: Step[] = [aJoins, (f) => f.joins('b'), (f) => f.beat('a', 2, running([0, 1]))];
const topics = (counts: Record<string, number>) => (f: StreamsFixture) => f.world.setTopics(counts);
const delayed: Step = (f) => Object.assign(f.world.settings, { initialRebalanceDelayMs: 3000 });
const NONE = 'no such group';
const ALONE = 'Stable: a alone';

const situations: readonly Situation<StreamsFixture>[] = [
  { title: NONE, given: after(null, []) },
  { title: 'lost groups are rejoined', like: NONE, given: after(null, [], { rejoinsLostGroups: true }) },
  { title: 'a classic group', like: NONE, given: after(null, [(f) => f.stableWithTwo()]) },
  { title: 'Empty: a has left', like: NONE, given: after('Empty', [aJoins, (f) => f.beat('a', -1)]) },
  { title: ALONE, given: after('Stable', [aJoins]) },
  { title: 'Stable: the group is full', like: ALONE, given: after('Stable', [aJoins], { groupSizeMax: 1 }) },
  { title: 'Stable: a is instance i', like: ALONE, given: after('Stable', [instanceJoins]) },
  {
    title: 'a is instance i, and has left temporarily',
    like: 'Stable: a is instance i',
    given: after(null, [instanceJoins, (f) => f.beat('a', -2, { instanceId: 'i' })]),
  },
  { title: 'Stable: the topics have grown', like: ALONE, given: after('Stable', [aJoins, topics({ t: 3, log: 3 })]) },
  { title: 'NotReady: the changelog is missing', like: ALONE, given: after('NotReady', [topics({ t: 2 }), aJoins]) },
  { title: 'Assigning: within the initial delay', like: ALONE, given: after('Assigning', [delayed, aJoins]) },
  { title: 'Reconciling: a must revoke task 1, and b waits', like: ALONE, given: after('Reconciling', revoking) },
  {
    title: 'Reconciling: a has revoked task 1, and b waits',
    like: 'Reconciling: a must revoke task 1, and b waits',
    given: after('Reconciling', [...revoking, (f) => f.beat('a', 2, running([0]))]),
  },
];

test('every command in every state', () => {
  const text = textOfTable({
    situations,
    commands,
    decide: (f, command) => f.handle(command),
    // A shard that loads the log reaches the same state.
    check: (f) => expect(f.restarted().listed()).toEqual(f.listed()),
  });
  expectRecorded(text, new URL('streams.decisions.txt', import.meta.url));
});
