// ShareGroupHeartbeat, ShareGroupDescribe, the three APIs for the offsets of share groups, and what the other group APIs return for a
// share group. The two assignors may pick different partitions, so a group with two members has only one partition.

import { ask, batch, createTopic, eachVersion, produce, type RequestStep, type Script, type Step } from '../script.ts';

const GROUP_RESOURCE = 32;
const SHARE_KEY = 2;

const heartbeat = (name: string, body: object): RequestStep =>
  ask(name, 'ShareGroupHeartbeat', { groupId: '@group', memberId: 'a', ...body });
const join = (name: string, body: object = {}): RequestStep =>
  heartbeat(name, { memberEpoch: 0, subscribedTopicNames: ['@topic'], ...body });
const beat = (name: string, memberId: string, memberEpoch: number, more: object = {}): RequestStep =>
  heartbeat(name, { memberId, memberEpoch, ...more });
const describe = (name: string, groupId = '@group'): RequestStep =>
  ask(name, 'ShareGroupDescribe', { groupIds: [groupId] }, { unordered: ['groups.0.members'] });
const list = (name: string, body: object): RequestStep =>
  ask(name, 'ListGroups', body as RequestStep['body'] & object, { keep: { of: 'groups', by: 'groupId' } });

const offsets = (name: string, topics: object[] | null = null, more: Partial<RequestStep> = {}): RequestStep =>
  ask(
    name,
    'DescribeShareGroupOffsets',
    { groups: [{ groupId: '@group', topics }] },
    { unordered: ['groups.0.topics.*.partitions', 'groups.0.topics'], ...more },
  );
/** Both brokers initialize the state after they have responded. */
const untilInitialized = (name: string, partitionCount: number): RequestStep =>
  offsets(name, null, { until: { path: 'groups.0.topics.0.partitions.length', is: partitionCount } });

const starting = (topicName: string, ...partitions: [number, number][]) => ({
  topicName,
  partitions: partitions.map(([partitionIndex, startOffset]) => ({ partitionIndex, startOffset })),
});
const alter = (name: string, topics: object[], groupId = '@group', more: Partial<RequestStep> = {}): RequestStep =>
  ask(name, 'AlterShareGroupOffsets', { groupId, topics }, more);
const remove = (name: string, topicNames: string[], groupId = '@group'): RequestStep =>
  ask(name, 'DeleteShareGroupOffsets', { groupId, topics: topicNames.map((topicName) => ({ topicName })) });

/** Creates the topic, and waits for the share coordinator. The group's assignments are not delayed. */
const prepare = (partitions: number): Step[] => [
  createTopic('@topic', { partitions }),
  { ready: '@topic' },
  ask(
    'finds the share coordinator',
    'FindCoordinator',
    { keyType: SHARE_KEY, coordinatorKeys: ['any:hloYyovRSj-Y0Z7LtQuJ3A:0'] },
    { setup: true, until: { path: 'coordinators.0.errorCode', is: 0 } },
  ),
  { ready: '__share_group_state' },
  ask(
    'configures the group',
    'IncrementalAlterConfigs',
    {
      resources: [
        {
          resourceType: GROUP_RESOURCE,
          resourceName: '@group',
          configs: [
            { name: 'share.assignment.interval.ms', configOperation: 0, value: '0' },
            { name: 'share.heartbeat.interval.ms', configOperation: 0, value: '7000' },
          ],
        },
      ],
    },
    { setup: true },
  ),
];

const life: Script = {
  name: 'share-group-life',
  steps: [
    ...prepare(1),
    beat('beats in a group that does not exist', 'a', 3),
    beat('leaves a group that does not exist', 'a', -1),
    describe('describes no group'),
    join('a joins', { rackId: 'north' }),
    untilInitialized('the partition is initialized', 1),
    describe('describes a member without partitions'),
    beat('a gets the partition', 'a', 2),
    beat('a beats', 'a', 3),
    beat('a is one response behind', 'a', 2),
    beat('a is two responses behind', 'a', 1),
    beat('a is ahead', 'a', 9),
    beat('c is unknown', 'c', 3),
    beat('c leaves without having joined', 'c', -1),
    beat('a repeats its subscription', 'a', 3, { subscribedTopicNames: ['@topic', '@topic'] }),
    beat('a changes its rack', 'a', 3, { rackId: 'south' }),
    join('a joins again'),
    join('b joins and shares the partition', { memberId: 'b' }),
    describe('describes two members with different epochs'),
    beat('a catches up', 'a', 3),
    list('lists by type', { typesFilter: ['share'] }),
    list('lists by state', { statesFilter: ['STABLE'] }),
    ...eachVersion('DeleteGroups', () => ({ name: 'deletes too early', body: { groupsNames: ['@group'] } })),
    alter('alters offsets too early', [starting('@topic', [0, 0])]),
    remove('deletes offsets too early', ['@topic']),
    beat('a subscribes to a topic that does not exist', 'a', 4, { subscribedTopicNames: ['@other'] }),
    beat('a subscribes to nothing', 'a', 5, { subscribedTopicNames: [] }),
    describe('describes different subscriptions'),
    beat('a leaves', 'a', -1),
    beat('a leaves again', 'a', -1),
    describe('describes the remaining member'),
    beat('b goes on', 'b', 4),
    beat('b leaves', 'b', -1),
    describe('describes an empty group'),
    list('lists empty groups', { statesFilter: ['empty'] }),
    ask(
      'several groups, with the allowed operations',
      'ShareGroupDescribe',
      { groupIds: ['@group', '@missing', ''], includeAuthorizedOperations: true },
      { unordered: ['groups'] },
    ),
    ask('no groups', 'ShareGroupDescribe', { groupIds: [] }),
    join('a returns and finds the partition initialized'),
    beat('a leaves for good', 'a', -1),
    ask('deletes', 'DeleteGroups', { groupsNames: ['@group', '@missing', '@group'] }, { unordered: ['results'] }),
    describe('describes a deleted group'),
    offsets('a deleted group has no offsets'),
  ],
};

const topicChanges: Script = {
  name: 'share-group-topics',
  steps: [
    ...prepare(2),
    join('joins'),
    untilInitialized('two partitions', 2),
    beat('gets two partitions', 'a', 2),
    ask('adds a partition', 'CreatePartitions', {
      topics: [{ name: '@topic', count: 3, assignments: null }],
      timeoutMs: 30_000,
    }),
    { settled: true },
    beat('the new partition is not assigned yet', 'a', 3),
    untilInitialized('the new partition starts at offset 0', 3),
    beat('gets three partitions', 'a', 4),
    ask('deletes the topic', 'DeleteTopics', { topics: [{ name: '@topic' }], timeoutMs: 30_000 }),
    describe('the assignment omits a deleted topic'),
    offsets('a deleted topic has no offsets'),
    beat('loses the partitions', 'a', 5),
    createTopic('@topic'),
    { ready: '@topic' },
    beat('sees the new topic', 'a', 6),
    untilInitialized('the new topic has no start offset', 1),
    beat('gets the new topic', 'a', 7),
    beat('leaves', 'a', -1),
  ],
};

const input: Script = {
  name: 'share-group-input',
  steps: [
    createTopic('@topic'),
    { ready: '@topic' },
    join('no group id', { groupId: '' }),
    join('a blank group id', { groupId: ' ' }),
    join('no member id', { memberId: '' }),
    join('a blank member id', { memberId: ' ' }),
    join('a member id that is too long', { memberId: 'm'.repeat(37) }),
    join('an empty rack', { rackId: '' }),
    join('no subscription', { subscribedTopicNames: null }),
    join('an empty subscription', { subscribedTopicNames: [] }),
    join('the epoch of a static member that leaves', { memberEpoch: -2 }),
    join('the longest member id, and illegal topic names', {
      memberId: 'm'.repeat(36),
      subscribedTopicNames: ['', '!'],
    }),

    ask('DescribeGroups for a share group', 'DescribeGroups', { groups: ['@group'] }),
    ask('old DescribeGroups for a share group', 'DescribeGroups', { groups: ['@group'] }, { version: 5 }),
    ask('ConsumerGroupDescribe for a share group', 'ConsumerGroupDescribe', { groupIds: ['@group'] }),
    ...otherProtocols('with a member'),
    beat('leaves', 'm'.repeat(36), -1),
    ...otherProtocols('without members'),

    commit('creates a classic group', '@classic'),
    ask('creates a consumer group', 'ConsumerGroupHeartbeat', consumerJoining('@consumer')),
    ...['@classic', '@consumer'].flatMap((groupId) => [
      join(`joins ${groupId}`, { groupId }),
      beat(`beats in ${groupId}`, 'a', 2, { groupId }),
      beat(`leaves ${groupId}`, 'a', -1, { groupId }),
      describe(`describes ${groupId}`, groupId),
      ask(`offsets of ${groupId}`, 'DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] }),
      alter(`alters ${groupId}`, [starting('@topic', [0, 0])], groupId),
      remove(`deletes offsets of ${groupId}`, ['@topic'], groupId),
    ]),
    ask(
      'deletes groups of three types',
      'DeleteGroups',
      { groupsNames: ['@classic', '@consumer', '@group'] },
      { unordered: ['results'] },
    ),
  ],
};

function consumerJoining(groupId: string) {
  const subscription = { subscribedTopicNames: ['@absent'], topicPartitions: [] };
  return { groupId, memberId: 'c', memberEpoch: 0, rebalanceTimeoutMs: 60_000, ...subscription };
}

function commit(name: string, groupId: string, version = 9): RequestStep {
  const topics = [{ name: '@topic', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
  return ask(name, 'OffsetCommit', { groupId, generationIdOrMemberEpoch: -1, topics }, { version });
}

/** The requests of classic and consumer groups, sent for a share group. */
function otherProtocols(when: string): RequestStep[] {
  const groupId = '@group';
  return [
    ask(when, 'ConsumerGroupHeartbeat', consumerJoining(groupId)),
    ask(when, 'JoinGroup', {
      groupId,
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    }),
    ask(when, 'SyncGroup', { groupId, generationId: 1, memberId: 'a' }),
    ask(when, 'Heartbeat', { groupId, generationId: 1, memberId: 'a' }),
    ask(when, 'LeaveGroup', { groupId, members: [{ memberId: 'a' }] }),
    commit(when, groupId),
    commit(when, groupId, 8),
    ask(
      when,
      'OffsetFetch',
      { groups: [{ groupId, topics: [{ name: '@topic', partitionIndexes: [0] }] }] },
      { version: 9 },
    ),
    ask(when, 'OffsetDelete', { groupId, topics: [{ name: '@topic', partitions: [{ partitionIndex: 0 }] }] }),
  ];
}

const named = (topicName: string, ...partitions: number[]) => ({ topicName, partitions });

const startOffsets: Script = {
  name: 'share-group-offsets',
  steps: [
    ...prepare(3),
    createTopic('@second'),
    { ready: '@second' },
    ...produce('@topic', 0, batch({ count: 10 })),
    offsets('all offsets of an unknown group'),
    offsets('named offsets of an unknown group', [named('@topic', 0)]),
    remove('deletes offsets of an unknown group', ['@topic']),
    alter('alters nothing', []),
    alter('alters an unknown topic', [starting('@missing', [0, 1])]),
    describe('no group was created'),
    alter('no group id', [starting('@topic', [0, 1])], ''),
    remove('no group id', ['@topic'], ''),
    ask('no group id', 'DescribeShareGroupOffsets', { groups: [{ groupId: '', topics: null }] }),
    alter('creates the group', [
      starting('@topic', [0, 4], [1, 7], [3, 1]),
      starting('@missing', [0, 1]),
      starting('@second', [0, -1]),
    ]),
    // Apache Kafka responds before it records that the partitions are initialized.
    offsets('two topics', null, { until: { path: 'groups.0.topics.length', is: 2 } }),
    describe('the group is empty'),
    ...eachVersion('DescribeShareGroupOffsets', () => ({
      name: 'known and unknown partitions',
      body: {
        groups: [
          { groupId: '@group', topics: [named('@missing', 0), named('@topic', 0, 1, 2, 3)] },
          { groupId: '@group', topics: [] },
          { groupId: '@unknown', topics: null },
        ],
      },
      unordered: ['groups.0.topics.*.partitions'],
    })),
    ask('no groups', 'DescribeShareGroupOffsets', { groups: [] }),
    alter('moves an offset back', [starting('@topic', [0, 2])]),
    alter('names a partition twice', [starting('@topic', [1, 5], [1, 0])]),
    offsets('after the changes'),
    alter('an offset below -1', [starting('@second', [0, -5])]),
    offsets('an offset below -1', [named('@second', 0)]),
    alter('a topic without partitions', [starting('@topic')]),
    remove('deletes nothing', []),
    remove('deletes one topic', ['@missing', '@second']),
    remove('deletes it again', ['@second']),
    offsets('one topic is left'),
    offsets('the deleted topic', [named('@second', 0)]),
    ask('deletes the group', 'DeleteGroups', { groupsNames: ['@group'] }),
    offsets('the state is gone', [named('@topic', 0, 1)]),
  ],
};

export const shareGroupScripts: readonly Script[] = [life, topicChanges, input, startOffsets];
