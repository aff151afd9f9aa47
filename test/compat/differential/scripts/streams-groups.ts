// StreamsGroupHeartbeat, and what the other group APIs do with a streams group. streams-topologies.ts covers how topologies resolve.

import { ask, createTopic, eachVersion, type RequestStep, type Script, type Step } from '../script.ts';

const GROUP_RESOURCE = 32;

const tasks = (partitions: number[]) => (partitions.length === 0 ? [] : [{ subtopologyId: '0', partitions }]);
const running = (active: number[] = [], standby: number[] = []) => ({
  activeTasks: tasks(active),
  standbyTasks: tasks(standby),
  warmupTasks: [],
});
const topology = (epoch: number, subtopology: object = {}) => ({
  topology: { epoch, subtopologies: [{ subtopologyId: '0', sourceTopics: ['@topic'], ...subtopology }] },
});

export const joiningStreams = (groupId: string, memberId: string, more: object = {}) => ({
  groupId,
  memberId,
  memberEpoch: 0,
  rebalanceTimeoutMs: 60_000,
  processId: `process-${memberId}`,
  ...running(),
  ...topology(0),
  ...more,
});

const join = (name: string, memberId: string, more: object = {}, step: Partial<RequestStep> = {}): RequestStep =>
  ask(name, 'StreamsGroupHeartbeat', joiningStreams('@group', memberId, more), step);

const beat = (name: string, memberId: string, memberEpoch: number, more: object = {}, step: object = {}): RequestStep =>
  ask(name, 'StreamsGroupHeartbeat', { groupId: '@group', memberId, memberEpoch, ...more }, step);

const list = (name: string, statesFilter: string[] = []): RequestStep =>
  ask(name, 'ListGroups', { statesFilter }, { keep: { of: 'groups', by: 'groupId' }, unordered: ['groups'] });

const remove = (name: string): RequestStep => ask(name, 'DeleteGroups', { groupsNames: ['@group'] });

function configure(configs: Readonly<Record<string, string>>): Step[] {
  const entries = Object.entries(configs).map(([name, value]) => ({ name: `streams.${name}`, value }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: '@group', configs: entries }];
  return [ask('configures', 'IncrementalAlterConfigs', { resources }, { setup: true }), { settled: true }];
}

const topic = (name: string, partitions: number): Step[] => [createTopic(name, { partitions }), { ready: name }];

/** The group assigns its tasks without a delay. */
const prepared = (partitions: number, configs: Readonly<Record<string, string>> = {}): Step[] => [
  ...topic('@topic', partitions),
  ...configure({ 'initial.rebalance.delay.ms': '0', 'assignment.interval.ms': '0', ...configs }),
];

const life: Script = {
  name: 'streams-group-life',
  steps: [
    ...prepared(2),
    beat('beats in no group', 'a', 3),
    beat('leaves no group', 'a', -1),
    ...eachVersion('StreamsGroupHeartbeat', () => ({ name: 'a joins', body: joiningStreams('@group', 'a') })),
    beat('a beats', 'a', 2),
    beat('a reports its tasks', 'a', 2, running([0, 1])),
    join('b joins', 'b'),
    list('reconciling'),
    beat('b must wait', 'b', 3, running()),
    beat('a is to revoke', 'a', 2, running([0, 1])),
    beat('a has not revoked', 'a', 2, running([0, 1])),
    beat('a says nothing', 'a', 2),
    beat('a has revoked', 'a', 2, running([0])),
    beat('a is one response behind', 'a', 2, running([0])),
    beat('a is one response behind, with more tasks', 'a', 2, running([0, 1])),
    beat('a is one response behind, in another role', 'a', 2, running([], [0])),
    beat('a is one response behind, and says nothing', 'a', 2),
    beat('a is two responses behind', 'a', 1, running([0])),
    beat('a is ahead', 'a', 9, running([0])),
    beat('b gets its task', 'b', 3, running()),
    list('stable', ['stable']),
    beat('c is unknown', 'c', 3),
    beat('a changes its rack', 'a', 3, { rackId: 'r' }),
    beat('b changes its timeout', 'b', 3, { rebalanceTimeoutMs: 70_000 }),
    remove('deletes too early'),
    beat('a asks for a shutdown', 'a', 4, { shutdownApplication: true }),
    beat('b hears of it', 'b', 5),
    beat('a leaves', 'a', -1),
    beat('a leaves again', 'a', -1),
    list('assigning'),
    beat('b gets all', 'b', 5),
    beat('b leaves', 'b', -1),
    list('empty'),
    join('the shutdown is over', 'a'),
    join('b joins again', 'b'),
    beat('a leaves with a shutdown', 'a', -1, { shutdownApplication: true }),
    beat('b hears of that', 'b', 9),
    beat('b leaves for good', 'b', -1),
    remove('deletes'),
    beat('the group is gone', 'a', 2),
  ],
};

const offset = (partition: number) => ({ subtopologyId: '0', partition, offset: 5 });
const tag = { key: 'zone', value: 'z' };

const input: Script = {
  name: 'streams-group-input',
  steps: [
    ...prepared(2),
    ...topic('@other', 2),
    join('a blank member id', ' '),
    join('a blank group id', 'a', { groupId: ' ' }),
    join('a blank instance id', 'a', { instanceId: '' }),
    join('a blank rack', 'a', { rackId: '' }),
    join('no rebalance timeout', 'a', { rebalanceTimeoutMs: -1 }),
    join('joins with a task', 'a', running([0])),
    join('joins without standby tasks', 'a', { standbyTasks: null }),
    join('joins with a warm-up task', 'a', { warmupTasks: tasks([0]) }),
    join('joins without a topology', 'a', { topology: null }),
    join('a pattern and a blank member id', '', topology(0, { sourceTopicRegex: ['.*'] })),
    join('a changelog with partitions', 'a', topology(0, { stateChangelogTopics: [{ name: '@log', partitions: 2 }] })),
    beat('a dynamic member leaves temporarily', 'a', -2),
    beat('an epoch below all', 'a', -3),
    list('none of these made a group'),
    join('a joins', 'a', topology(1)),
    beat('one list of tasks', 'a', 2, { activeTasks: [] }),
    beat('a topology in a later heartbeat', 'a', 2, topology(1)),
    beat('a topology on leaving', 'a', -1, topology(1)),
    beat('a task too high', 'a', 2, running([2])),
    beat('a negative standby task', 'a', 2, running([], [-1])),
    beat('an unknown subtopology', 'a', 2, { ...running(), warmupTasks: [{ subtopologyId: '9', partitions: [] }] }),
    beat('offsets', 'a', 2, { taskOffsets: [offset(0), offset(7)], taskEndOffsets: [offset(0)] }),
    beat('an offset twice', 'a', 2, { taskOffsets: [offset(0), offset(0)] }),
    beat('an end offset twice', 'a', 2, { taskEndOffsets: [offset(1), offset(1)] }),
    beat('a tag twice', 'a', 2, { clientTags: [tag, tag] }),
    join('another topology in the same epoch', 'b', topology(1, { sourceTopics: ['@other'] })),
    join('another topology in a later epoch', 'b', topology(2, { sourceTopics: ['@other'] })),
    join('the same topology in a later epoch', 'b', topology(2)),
    join('a negative topology epoch', 'b', topology(-1)),
    beat('nothing has changed', 'a', 2),
    join('a stale topology', 'b', topology(0, { sourceTopics: ['@other'] })),
    beat('still stale', 'b', 3),
  ],
};

const first = { instanceId: 'first', processId: 'process' };

const statics: Script = {
  name: 'streams-group-static',
  steps: [
    ...prepared(1),
    join('a joins', 'a', first),
    join('b wants the same instance id', 'b', first),
    beat('b uses it', 'b', 2, first),
    beat('b leaves with it', 'b', -2, first),
    beat('an unknown instance id', 'a', 2, { instanceId: 'second' }),
    beat('an unknown instance id leaves', 'a', -1, { instanceId: 'second' }),
    beat('a changes its timeout without a rebalance', 'a', 2, { ...first, rebalanceTimeoutMs: 70_000 }),
    beat('a leaves temporarily', 'a', -2, first),
    beat('a goes on all the same', 'a', 2, first),
    list('away'),
    join('b takes over', 'b', first),
    beat('a is fenced', 'a', 2, first),
    beat('b leaves temporarily', 'b', -2, first),
    join('c takes over in another process', 'c', { instanceId: 'first' }),
    beat('c leaves for good', 'c', -1, first),
    list('empty'),
  ],
};

const stateful = (port: number, more: object = {}) => ({
  ...topology(0, { stateChangelogTopics: [{ name: '@log' }] }),
  userEndpoint: { host: 'host', port },
  ...more,
});
const knowing = (endpointInformationEpoch: number, more: object = {}) => ({ endpointInformationEpoch, ...more });

const standbys: Script = {
  name: 'streams-group-standbys',
  steps: [
    ...topic('@log', 1),
    ...prepared(1, { 'num.standby.replicas': '1', 'task.offset.interval.ms': '20000' }),
    join('a joins', 'a', stateful(1)),
    beat('a beats', 'a', 2, knowing(0)),
    join('b joins as a standby', 'b', stateful(2)),
    beat('a learns of b', 'a', 2, knowing(0)),
    beat('a knows the endpoints', 'a', 3, knowing(1)),
    beat('b moves', 'b', 3, knowing(1, { userEndpoint: { host: 'host', port: 3 } })),
    beat('a leaves', 'a', -1),
    beat('b is promoted in place', 'b', 4, knowing(2, running([], [0]))),
    join('c joins the process of b', 'c', stateful(3, { processId: 'process-b', userEndpoint: null })),
    beat('c leaves', 'c', -1),
    join('d joins as a standby', 'd', stateful(4)),
    ...configure({ 'num.standby.replicas': '0' }),
    beat('d is to revoke', 'd', 8, knowing(4)),
    beat('d has revoked', 'd', 8, knowing(5, running())),
    ...configure({ 'rack.aware.assignment.tags': 'zone' }),
    ...eachVersion('StreamsGroupHeartbeat', (version) => ({
      name: 'd lacks a tag',
      body: { groupId: '@group', memberId: 'd', memberEpoch: 9 + version, ...knowing(5) },
    })),
    beat('d has the tag', 'd', 10, knowing(5, { clientTags: [tag] })),
  ],
};

const delays: Script = {
  name: 'streams-group-delays',
  steps: [
    ...topic('@topic', 1),
    ...configure({ 'initial.rebalance.delay.ms': '600000' }),
    join('a waits for more members', 'a'),
    join('so does b', 'b'),
    beat('a still waits', 'a', 1),
    list('assigning'),
  ],
};

const topics: Script = {
  name: 'streams-group-topics',
  steps: [
    ...configure({ 'initial.rebalance.delay.ms': '0', 'assignment.interval.ms': '0' }),
    join('the source topic is missing', 'a'),
    beat('any task is accepted meanwhile', 'a', 2, running([7])),
    list('not ready', ['not_ready']),
    ...topic('@topic', 1),
    beat('it exists', 'a', 2),
    ask('deletes it', 'DeleteTopics', { topics: [{ name: '@topic' }], timeoutMs: 30_000 }, { setup: true }),
    { settled: true },
    beat('a is to revoke', 'a', 3, running([0])),
    beat('a has revoked', 'a', 3, running()),
    ...configure({ 'assignment.interval.ms': '15000' }),
    join('b waits for the assignment interval', 'b'),
  ],
};

const committing = (name: string, partitionIndex: number) => ({
  groupId: '@group',
  topics: [{ name, topicId: `$${name.slice(1)}Id`, partitions: [{ partitionIndex, committedOffset: 7 }] }],
});
const commit = (name: string, memberId: string, epoch: number, of = committing('@topic', 0), version = 10) =>
  ask(name, 'OffsetCommit', { ...of, memberId, generationIdOrMemberEpoch: epoch }, { version });
const fetch = (name: string, memberId: string | null, memberEpoch: number): RequestStep => {
  const groups = [{ groupId: '@group', memberId, memberEpoch, topics: [{ name: '@topic', partitionIndexes: [0] }] }];
  return ask(name, 'OffsetFetch', { groups }, { version: 9 });
};
const deleteOffsets = (name: string, topicName: string): RequestStep =>
  ask(name, 'OffsetDelete', { groupId: '@group', topics: [{ name: topicName, partitions: [{ partitionIndex: 0 }] }] });
const producer = { transactionalId: '@id', producerId: '$producer', producerEpoch: '$epoch' };
const commitInTransaction = (name: string, memberId: string, epoch: number, partition = 0): RequestStep[] =>
  [5, 6].map((version) => {
    const body = { ...producer, ...committing('@topic', partition), memberId, generationIdOrMemberEpoch: epoch };
    return ask(name, 'TxnOffsetCommit', body, { version });
  });

const offsets: Script = {
  name: 'streams-group-offsets',
  // Apache Kafka verifies the transactions of concurrent requests together, whatever their versions.
  alone: true,
  steps: [
    ...prepared(2),
    ...topic('@other', 1),
    ask(
      '',
      'FindCoordinator',
      { key: '@id', keyType: 1 },
      { version: 2, setup: true, until: { path: 'errorCode', is: 0 } },
    ),
    ask(
      'a producer',
      'InitProducerId',
      { transactionalId: '@id', transactionTimeoutMs: 60_000 },
      { save: { producer: 'producerId', epoch: 'producerEpoch' }, until: { path: 'errorCode', is: 0 } },
    ),
    join('a joins', 'a'),
    commit('commits', 'a', 2),
    commit('an old version', 'a', 2, committing('@topic', 0), 8),
    commit('a topic outside the topology', 'a', 2, committing('@other', 0)),
    commit('before the task was assigned', 'a', 1),
    commit('an epoch too high', 'a', 3),
    commit('an unknown member', 'b', 2),
    commit('no member', '', -1),
    fetch('fetches', 'a', 2),
    fetch('fetches with an old epoch', 'a', 1),
    fetch('an unknown member fetches', 'b', 2),
    fetch('no member fetches', null, -1),
    join('b joins', 'b'),
    beat('a is to revoke', 'a', 2, running([0, 1])),
    commit('a task that is pending revocation', 'a', 2, committing('@topic', 1)),
    beat('a has revoked', 'a', 2, running([0])),
    commit('the previous epoch', 'a', 2),
    commit('the previous epoch, a revoked task', 'a', 2, committing('@topic', 1)),
    commit('the previous epoch, outside the topology', 'a', 2, committing('@other', 0)),
    ...commitInTransaction('the current epoch', 'a', 3),
    ...commitInTransaction('the previous epoch', 'a', 2),
    ...commitInTransaction('the previous epoch, a revoked task', 'a', 2, 1),
    ...commitInTransaction('an epoch too high', 'a', 4),
    ...commitInTransaction('an unknown member', 'c', 3),
    ...commitInTransaction('no member', '', -1),
    deleteOffsets('of a source topic', '@topic'),
    deleteOffsets('of another topic', '@other'),
    beat('a leaves', 'a', -1),
    beat('b leaves', 'b', -1),
    commit('no member commits to an empty group', '', -1),
    deleteOffsets('of an empty group', '@topic'),
    ask('aborts', 'EndTxn', { ...producer, committed: false }),
  ],
};

const classicJoin = (name: string): RequestStep => {
  const protocols = [{ name: 'stream', metadata: Buffer.alloc(0) }];
  const body = {
    groupId: '@group',
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 60_000,
    protocolType: 'other',
    protocols,
  };
  return ask(name, 'JoinGroup', body, { version: 3, save: { member: 'memberId' } });
};
const consumerJoin = (name: string, api: string, groupId = '@group'): RequestStep =>
  ask(name, api, {
    groupId,
    memberId: 'c',
    memberEpoch: 0,
    subscribedTopicNames: ['@none'],
    ...(api === 'ConsumerGroupHeartbeat' ? { rebalanceTimeoutMs: 60_000, topicPartitions: [] } : {}),
  });
const otherProtocols = (when: string): RequestStep[] => [
  consumerJoin(when, 'ConsumerGroupHeartbeat'),
  consumerJoin(when, 'ShareGroupHeartbeat'),
  ask(when, 'Heartbeat', { groupId: '@group', memberId: 'a', generationId: 2 }),
  ask(when, 'SyncGroup', { groupId: '@group', memberId: 'a', generationId: 2 }),
  ask(when, 'LeaveGroup', { groupId: '@group', members: [{ memberId: 'a' }] }),
  ask(when, 'DescribeGroups', { groups: ['@group'] }),
  ask(when, 'ConsumerGroupDescribe', { groupIds: ['@group'] }),
];

const migration: Script = {
  name: 'streams-group-migration',
  steps: [
    ...prepared(1),
    commit('an offset makes a classic group', '', -1),
    beat('beats in it', 'a', 2),
    join('a converts it', 'a'),
    fetch('the offset is kept', 'a', 2),
    classicJoin('a classic member is refused'),
    ...otherProtocols('with a member'),
    beat('a leaves', 'a', -1),
    ...otherProtocols('without members'),
    classicJoin('a classic member converts it'),
    list('classic'),
    fetch('the offset is still there', null, -1),
    join('a is refused', 'a'),
    beat('a cannot leave', 'a', -1),
    ask('the classic member leaves', 'LeaveGroup', { groupId: '@group', members: [{ memberId: '$member' }] }),
    join('a converts it again', 'a'),
    fetch('the offset has survived', 'a', 2),
    ...['ConsumerGroupHeartbeat', 'ShareGroupHeartbeat'].flatMap((api) => [
      { ...consumerJoin('', api, `@${api}`), setup: true as const },
      join(`a group of ${api}`, 'a', { groupId: `@${api}` }),
      ask('leaves', api, { groupId: `@${api}`, memberId: 'c', memberEpoch: -1 }, { setup: true }),
      join(`an empty group of ${api}`, 'a', { groupId: `@${api}` }),
    ]),
  ],
};

export const streamsGroupScripts: readonly Script[] = [
  life,
  input,
  statics,
  standbys,
  delays,
  topics,
  offsets,
  migration,
];
