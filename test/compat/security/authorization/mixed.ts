// Requests in which some items are allowed and others are not, and the rules of authorization that are easy to guess wrongly.

import {
  ask,
  batch,
  createTopic,
  produce,
  type RequestStep,
  type Script,
  type Step,
  UNKNOWN_ID,
} from '../../differential/script.ts';
import { appendTo, at, fetching, reading } from '../../differential/scripts/record-requests.ts';
import {
  addingPartitions,
  committing,
  grant,
  joining,
  MEMBER_ID,
  openTransaction,
  producer,
  type Rule,
  revoke,
} from './fixture.ts';
import { CONFIG_TYPES, transactionalBatch, withOperations } from './requests.ts';
import { streamsTopologies } from './streams-descriptions.ts';

const timeoutMs = 30_000;
const as = (user: string, ...steps: readonly RequestStep[]): RequestStep[] => steps.map((step) => ({ ...step, user }));
const all = (type: Rule['type'], name: string): Rule => ({ operation: 'ALL', type, name, isPrefix: true });
const onTopic = (operation: Rule['operation'], name: string): Rule => ({ operation, type: 'TOPIC', name });
const both = (versions: readonly number[], step: RequestStep): RequestStep[] =>
  versions.map((version) => ({ ...step, version }));

/** Denied items come first, so that a response shows whether the broker keeps the order of the request. */
const topics = [
  ['@hidden', '$hiddenId'],
  ['@hidden-absent', UNKNOWN_ID],
  ['@open', '$openId'],
] as const;
const withAbsent = [...topics, ['@open-absent', 'AAAAAAAAAAAAAAAAAAAAAw']] as const;
const names = withAbsent.map(([name]) => name);
const partitionsOfEach = names.map((name) => ({ name, partitionIndexes: [0] }));
const twoTopics: readonly Step[] = [
  createTopic('@hidden'),
  createTopic('@open'),
  { settled: true },
  ...produce('@hidden', 0, batch()),
  ...produce('@open', 0, batch()),
];

const records: Script = {
  name: 'mixed-records',
  steps: [
    grant('ann', all('TOPIC', '@open')),
    ...twoTopics,
    ...as(
      'ann',
      ask('by name', 'Metadata', {
        topics: names.filter((name) => name !== '@hidden-absent').map((name) => ({ name })),
        allowAutoTopicCreation: false,
        ...withOperations,
      }),
      ask(
        'absent and invalid',
        'Metadata',
        { topics: [{ name: '@hidden-absent' }, { name: 'not a name' }] },
        { unordered: ['topics'] },
      ),
      ask('by id', 'Metadata', { topics: topics.map(([, topicId]) => ({ name: null, topicId })), ...withOperations }),
      ask('all', 'Metadata', { topics: null }),
      ask('all', 'Metadata', { topics: [] }, { version: 0 }),
      ask('by name', 'DescribeTopicPartitions', {
        topics: ['@hidden', '@open', '@open-absent'].map((name) => ({ name })),
      }),
      ask('a page that ends before hidden topics', 'DescribeTopicPartitions', {
        topics: [],
        responsePartitionLimit: 1,
      }),
      ...both(
        [12, 18],
        ask('', 'Fetch', fetching(withAbsent.map(([name, id]) => reading(name, id, { fetchOffset: 0 })))),
      ),
      ...both(
        [12, 13],
        ask('', 'Produce', {
          acks: -1,
          timeoutMs,
          topicData: withAbsent.map(([name, id]) => appendTo(name, id, 0, batch())),
        }),
      ),
      ask('', 'ListOffsets', { replicaId: -1, topics: names.map((name) => at(name, { timestamp: -1 })) }),
      ask('', 'OffsetForLeaderEpoch', {
        topics: names.map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
      }),
      ask('', 'DescribeProducers', { topics: [...partitionsOfEach, { name: 'not a name', partitionIndexes: [0] }] }),
      ask('', 'DeleteRecords', {
        timeoutMs,
        topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 1 }] })),
      }),
    ),
    ask('what was written', 'ListOffsets', { replicaId: -1, topics: names.map((name) => at(name, { timestamp: -1 })) }),
    ask('what was deleted', 'ListOffsets', { replicaId: -1, topics: names.map((name) => at(name, { timestamp: -2 })) }),
  ],
};

const inSession = (name: string, sessionEpoch: number): RequestStep =>
  ask(name, 'Fetch', fetching([], { sessionId: '$sessionId', sessionEpoch }));

const sessions: Script = {
  name: 'sessions',
  steps: [
    grant('ben', onTopic('READ', '@open'), onTopic('READ', '@hidden')),
    ...twoTopics,
    ...as(
      'ben',
      ask(
        'opens',
        'Fetch',
        fetching(
          [reading('@hidden', '$hiddenId', { fetchOffset: 1 }), reading('@open', '$openId', { fetchOffset: 1 })],
          { sessionEpoch: 0 },
        ),
        { save: { sessionId: 'sessionId' } },
      ),
    ),
    revoke('ben', onTopic('READ', '@hidden')),
    ...produce('@hidden', 0, batch()),
    ...as('ben', inSession('after the revocation', 1), inSession('still revoked', 2)),
    grant('ben', onTopic('READ', '@hidden')),
    ...as('ben', inSession('granted again', 3)),
    ...as('denied', inSession('in the session of another user', 4)),
  ],
};

const creating = (...created: readonly string[]) => ({
  timeoutMs,
  topics: created.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 })),
});
const deleting = (name: string, topic: object): RequestStep =>
  ask(name, 'DeleteTopics', { timeoutMs, topics: [topic] });
const automatic = (name: string): RequestStep =>
  ask(`${name} does not appear`, 'Metadata', { topics: [{ name }], allowAutoTopicCreation: true });
const configResources = [
  { resourceType: CONFIG_TYPES.topic, resourceName: '@hidden' },
  { resourceType: CONFIG_TYPES.group, resourceName: '@hidden' },
  { resourceType: CONFIG_TYPES.broker, resourceName: '' },
  { resourceType: CONFIG_TYPES.topic, resourceName: '@open' },
];
const noChanges = { resources: configResources.map((resource) => ({ ...resource, configs: [] })) };
const badBrokerConfig = {
  resourceType: CONFIG_TYPES.broker,
  resourceName: '1',
  configs: [{ name: 'log.cleaner.backoff.ms', configOperation: 0, value: 'soon' }],
};

const administration: Script = {
  name: 'mixed-topics',
  steps: [
    grant(
      'carl',
      all('TOPIC', '@open'),
      onTopic('CREATE', '@blind'),
      onTopic('DESCRIBE', '@seen'),
      onTopic('DESCRIBE', '@seen-absent'),
      onTopic('DELETE', '@undescribed'),
      { ...onTopic('DESCRIBE', '@undescribed'), denies: true },
    ),
    grant(
      'dora',
      { operation: 'CREATE', type: 'CLUSTER' },
      { operation: 'DELETE', type: 'CLUSTER' },
      { ...all('TOPIC', '@'), denies: true },
    ),
    ...twoTopics,
    createTopic('@seen'),
    createTopic('@undescribed'),
    ...as(
      'carl',
      automatic('@seen-absent'),
      ask('some', 'CreateTopics', creating('@hidden', '@blind')),
      ask('twice', 'CreateTopics', creating('@hidden-twice', '@hidden-twice', '__cluster_metadata')),
      ask('some', 'CreatePartitions', {
        timeoutMs,
        topics: ['@open', '@hidden'].map((name) => ({ name, count: 2, assignments: null })),
      }),
      ask('some', 'DescribeConfigs', {
        resources: configResources.map((resource) => ({ ...resource, configurationKeys: ['segment.ms'] })),
      }),
      ask('some', 'IncrementalAlterConfigs', noChanges),
      ask('some', 'AlterConfigs', noChanges),
      ask('some on the controller', 'IncrementalAlterConfigs', noChanges, {
        listener: 'controller',
        unordered: ['responses'],
      }),
      ask('an invalid broker config', 'IncrementalAlterConfigs', { resources: [badBrokerConfig] }),
      ...['IncrementalAlterConfigs', 'AlterConfigs'].map((api) =>
        ask('another broker', api, { resources: [{ ...badBrokerConfig, resourceName: '77', configs: [] }] }),
      ),
      ...['@hidden', '@hidden-absent', '@seen', '@seen-absent', '@undescribed'].map((name) => deleting(name, { name })),
      ...['$hiddenId', UNKNOWN_ID, '$seenId', '$undescribedId'].map((topicId) =>
        deleting(topicId, { name: null, topicId }),
      ),
    ),
    ...as(
      'dora',
      ask('against a Deny on the topic', 'CreateTopics', creating('@against')),
      automatic('@undescribable'),
      deleting('against a Deny on the topic', { name: '@against' }),
    ),
    ask('what is left', 'Metadata', { topics: null }, { keep: { of: 'topics', by: 'name' }, unordered: ['topics'] }),
  ],
};

const offsetsOf = (groupId: string, named: object[] | null) => ({ groupId, topics: named });
const namedWithIds = withAbsent.map(([name, topicId]) => ({ name, topicId, partitionIndexes: [0] }));
const heartbeat = {
  groupId: '@open-regex',
  memberId: MEMBER_ID,
  memberEpoch: '$epoch',
  subscribedTopicRegex: '@.*',
  rebalanceTimeoutMs: 60_000,
  topicPartitions: [],
};

const groups: Script = {
  name: 'mixed-groups',
  steps: [
    grant('emma', all('TOPIC', '@open'), all('GROUP', '@open')),
    ...twoTopics,
    ...['@open', '@hidden'].map((groupId) =>
      ask('', 'OffsetCommit', committing(groupId, topics[0], topics[2]), { setup: true }),
    ),
    ask('', 'ConsumerGroupHeartbeat', joining('@open-on-hidden', { subscribedTopicNames: ['@hidden'] }), {
      setup: true,
    }),
    ...as(
      'emma',
      ask('', 'FindCoordinator', { coordinatorKeys: ['@hidden', '@open'] }),
      ask('', 'ListGroups', {}, { unordered: ['groups'] }),
      ask('', 'DescribeGroups', { groups: ['@open', '@hidden', '@hidden-absent'], includeAuthorizedOperations: true }),
      ...both([9, 10], ask('', 'OffsetCommit', committing('@open', ...withAbsent))),
      ...both([1, 7], ask('by name', 'OffsetFetch', offsetsOf('@open', partitionsOfEach))),
      ...both(
        [9, 10],
        ask('named', 'OffsetFetch', { groups: [offsetsOf('@hidden', null), offsetsOf('@open', namedWithIds)] }),
      ),
      ...both([9, 10], ask('all topics', 'OffsetFetch', { groups: [offsetsOf('@open', null)] })),
      ask('', 'OffsetDelete', {
        groupId: '@open',
        topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })),
      }),
      ask(
        'a hidden topic',
        'ConsumerGroupHeartbeat',
        joining('@open-names', { subscribedTopicNames: ['@open', '@hidden'] }),
      ),
      ask('assigned a hidden topic', 'ConsumerGroupDescribe', {
        groupIds: ['@open-on-hidden', '@hidden', '@open-names'],
      }),
      ask('', 'ConsumerGroupHeartbeat', joining('@open-regex', { subscribedTopicRegex: '@.*' }), {
        setup: true,
        save: { epoch: 'memberEpoch' },
      }),
      ask('a regular expression', 'ConsumerGroupHeartbeat', heartbeat, {
        until: { path: 'assignment.topicPartitions.0.partitions.0', is: 0 },
      }),
      ask('a regular expression', 'ConsumerGroupDescribe', { groupIds: ['@open-regex'] }),
      ask('', 'DeleteGroups', { groupsNames: ['@hidden', '@open'] }),
    ),
    ask(
      'what is left',
      'OffsetFetch',
      { groups: [offsetsOf('@hidden', null)] },
      { version: 9, unordered: ['groups.*.topics'] },
    ),
  ],
};

const idempotent = (name: string): RequestStep =>
  ask(name, 'InitProducerId', { transactionalId: null, transactionTimeoutMs: 1000 });
const producing = (transactionalId: string, topic: string, batchOrBytes: object) => ({
  transactionalId,
  acks: -1,
  timeoutMs,
  topicData: [{ name: topic, partitionData: [{ index: 0, records: batchOrBytes }] }],
});

const transactions: Script = {
  name: 'mixed-transactions',
  steps: [
    grant('finn', all('TOPIC', '@open'), all('GROUP', '@open'), all('TRANSACTIONAL_ID', '@x')),
    grant('gina', onTopic('WRITE', '@absent')),
    grant('hugo', onTopic('WRITE', '@open'), { ...all('TOPIC', '@'), denies: true }),
    ...twoTopics,
    ...openTransaction('@open', '@hidden'),
    ask(
      '',
      'InitProducerId',
      { transactionalId: '@hidden', transactionTimeoutMs: 1000 },
      { setup: true, until: { path: 'errorCode', is: 0 } },
    ),
    ...as('gina', idempotent('Write on an absent topic')),
    ...as('hugo', idempotent('Write that a Deny covers')),
    ...as(
      'finn',
      ask('', 'ListTransactions', {}),
      ask('', 'DescribeTransactions', { transactionalIds: ['@hidden', '@x', '@hidden-absent'] }),
      ask('', 'AddPartitionsToTxn', addingPartitions(...names), {
        version: 3,
        unordered: ['resultsByTopicV3AndBelow'],
      }),
      ask('a hidden topic', 'Produce', producing('@x', '@hidden', transactionalBatch), { version: 12 }),
      ask('a hidden transactional id', 'Produce', producing('@hidden', '@open', transactionalBatch), { version: 12 }),
      ask('a hidden transactional id without a transaction', 'Produce', producing('@hidden', '@open', batch()), {
        version: 12,
      }),
      ask('a hidden group', 'AddOffsetsToTxn', { ...producer, groupId: '@hidden' }),
      ...both(
        [5, 6],
        ask('', 'TxnOffsetCommit', {
          ...producer,
          groupId: '@open',
          topics: withAbsent.map(([name, topicId]) => ({
            name,
            topicId,
            partitions: [{ partitionIndex: 0, committedOffset: 1 }],
          })),
        }),
      ),
    ),
  ],
};

export const mixedScripts: readonly Script[] = [
  records,
  sessions,
  administration,
  groups,
  transactions,
  streamsTopologies,
];
