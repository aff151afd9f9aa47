// Three fake brokers that exist only as requests to the controller. They allow comparing a controller's decisions about several brokers
// with only one real broker on each side.

import { createTopic, type RequestStep, type Script } from '../script.ts';
import {
  allLeave,
  allServe,
  assigned,
  DIRECTORIES,
  FIRST,
  features,
  heartbeat,
  inSync,
  isFenced,
  REAL,
  register,
  SECOND,
  serves,
  shown,
  THIRD,
  toController,
} from './fake-broker-steps.ts';

const RECOVERING = 1;

const isr: Script = {
  name: 'fake-brokers-in-sync',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [[FIRST, SECOND, THIRD]]),
    inSync('shrinks', FIRST, 't', [FIRST, SECOND], { leaderEpoch: 0, partitionEpoch: 0 }),
    inSync('of old', FIRST, 't', [FIRST], { leaderEpoch: 0, partitionEpoch: 0 }),
    ...shown('shrunk', '@t'),
    inSync('nothing new', FIRST, 't', [FIRST, SECOND], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('without the leader', FIRST, 't', [SECOND], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('one twice', FIRST, 't', [FIRST, FIRST], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('one without a replica', FIRST, 't', [FIRST, REAL], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('nobody', FIRST, 't', [], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('not the leader', SECOND, 't', [FIRST, SECOND], { leaderEpoch: 0, partitionEpoch: 1 }),
    inSync('another run of one', FIRST, 't', [FIRST, SECOND], {
      leaderEpoch: 0,
      partitionEpoch: 1,
      epochs: { [SECOND]: 1 },
    }),
    inSync('this run of one', FIRST, 't', [FIRST, SECOND, THIRD], {
      leaderEpoch: 0,
      partitionEpoch: 1,
      epochs: { [FIRST]: `$epoch${FIRST}`, [SECOND]: `$epoch${SECOND}` },
    }),
    inSync('recovering together', FIRST, 't', [FIRST, SECOND], {
      leaderEpoch: 0,
      partitionEpoch: 2,
      leaderRecoveryState: RECOVERING,
    }),
    inSync('recovering again', FIRST, 't', [FIRST], {
      leaderEpoch: 0,
      partitionEpoch: 2,
      leaderRecoveryState: RECOVERING,
    }),
    isFenced(SECOND),
    ...shown('one is fenced', '@t'),
    inSync('with one that is fenced', FIRST, 't', [FIRST, SECOND, THIRD], { leaderEpoch: 0, partitionEpoch: 3 }),
    serves(SECOND),
    inSync('with one that is back', FIRST, 't', [FIRST, SECOND, THIRD], { leaderEpoch: 0, partitionEpoch: 3 }),
    heartbeat('wants to stop', SECOND, { wantShutDown: true }),
    ...shown('one is about to stop', '@t'),
    inSync('with one about to stop', FIRST, 't', [FIRST, SECOND, THIRD], { leaderEpoch: 0, partitionEpoch: 5 }),
    isFenced(FIRST),
    ...shown('the leader is fenced', '@t'),
    ...allLeave,
    ...shown('they have left', '@t'),
  ],
};

const elections: Script = {
  name: 'fake-brokers-elections',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [[FIRST, SECOND]]),
    assigned('@two', [[FIRST, SECOND]], { 'min.insync.replicas': '2' }),
    assigned('@lone', [[SECOND]]),
    assigned('@unclean', [[FIRST, SECOND]], { 'unclean.leader.election.enable': 'true' }),
    inSync('too few', FIRST, 'two', [FIRST], { leaderEpoch: 0, partitionEpoch: 0 }),
    inSync('one', FIRST, 't', [FIRST], { leaderEpoch: 0, partitionEpoch: 0 }),
    inSync('one', FIRST, 'unclean', [FIRST], { leaderEpoch: 0, partitionEpoch: 0 }),
    ...shown('one is in sync', '@t', '@two', '@unclean'),
    isFenced(FIRST),
    ...shown('it is fenced', '@t', '@two', '@unclean', '@lone'),
    ...[0, 1].flatMap((electionType) =>
      ['@t', '@two', '@lone', '@unclean'].map((topic) =>
        toController(`of ${topic} by ${electionType}`, 'ElectLeaders', {
          electionType,
          topicPartitions: [{ topic, partitions: [0] }],
          timeoutMs: 30_000,
        }),
      ),
    ),
    ...shown('they are elected', '@t', '@two', '@unclean', '@lone'),
    serves(FIRST),
    ...shown('the first is back', '@t', '@two', '@unclean', '@lone'),
    inSync('recovered', SECOND, 't', [SECOND, FIRST], { leaderEpoch: 2, partitionEpoch: 3 }),
    inSync('recovered', SECOND, 'unclean', [SECOND, FIRST], { leaderEpoch: 1, partitionEpoch: 2 }),
    inSync('enough', SECOND, 'two', [SECOND, FIRST], { leaderEpoch: 1, partitionEpoch: 2 }),
    ...shown('all are in sync', '@t', '@two', '@unclean'),
    toController('of all that need one', 'ElectLeaders', {
      electionType: 0,
      topicPartitions: ['@t', '@two', '@unclean', '@lone'].map((topic) => ({ topic, partitions: [0] })),
      timeoutMs: 30_000,
    }),
    ...shown('the preferred ones lead', '@t', '@two', '@unclean'),
    isFenced(SECOND),
    isFenced(FIRST),
    ...shown('nobody is there', '@t', '@two', '@unclean', '@lone'),
    toController('unclean, of nobody', 'ElectLeaders', {
      electionType: 1,
      topicPartitions: [{ topic: '@t', partitions: [0] }],
      timeoutMs: 30_000,
    }),
    serves(SECOND),
    ...shown('one is back', '@t', '@two', '@unclean', '@lone'),
    ...allLeave,
    ...shown('they have left', '@t', '@two', '@unclean', '@lone'),
    register(SECOND, 'XAu5Std5QOyXTW_ObmDuyw'),
    ...shown('another run of one registers', '@t', '@two', '@unclean', '@lone'),
    serves(SECOND),
    ...shown('another run of one', '@t', '@two', '@unclean', '@lone'),
    toController('it leaves', 'UnregisterBroker', { brokerId: SECOND }),
  ],
};

const reassign = (name: string, replicas: readonly number[] | null, more: object = {}): RequestStep =>
  toController(`${name}: to ${JSON.stringify(replicas)}`, 'AlterPartitionReassignments', {
    topics: [{ name: '@t', partitions: [{ partitionIndex: 0, replicas }] }],
    timeoutMs: 30_000,
    ...more,
  });

const listed: RequestStep = toController('under way', 'ListPartitionReassignments', {
  topics: [{ name: '@t', partitionIndexes: [0] }],
  timeoutMs: 30_000,
});

const reassignments: Script = {
  name: 'fake-brokers-reassignments',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [[FIRST, SECOND]]),
    reassign('moves', [FIRST, THIRD]),
    listed,
    reassign('keeps the factor', [FIRST], { allowReplicationFactorChange: false }),
    reassign('again', [THIRD, FIRST], { allowReplicationFactorChange: false }),
    listed,
    reassign('cancelled', null),
    reassign('cancelled again', null),
    listed,
    ...shown('cancelled', '@t'),
    reassign('another order', [SECOND, FIRST]),
    ...shown('in another order', '@t'),
    inSync('one alone', FIRST, 't', [FIRST], { leaderEpoch: 1, partitionEpoch: 4 }),
    reassign('one more', [SECOND, FIRST, THIRD]),
    inSync('the new one', FIRST, 't', [FIRST, THIRD], { leaderEpoch: 1, partitionEpoch: 6 }),
    ...shown('one more, one behind', '@t'),
    reassign('fewer', [SECOND, FIRST]),
    listed,
    inSync('all', FIRST, 't', [FIRST, THIRD, SECOND], { leaderEpoch: 1, partitionEpoch: 8 }),
    ...shown('fewer', '@t'),
    reassign('without the leader', [SECOND, THIRD]),
    inSync('and the leader goes', FIRST, 't', [FIRST, SECOND, THIRD], { leaderEpoch: 2, partitionEpoch: 10 }),
    listed,
    ...shown('without the leader', '@t'),
    reassign('to one that is not there', [SECOND, 99]),
    isFenced(FIRST),
    reassign('to one that is fenced', [SECOND, FIRST]),
    listed,
    reassign('cancelled', null),
    ...allLeave,
  ],
};

const directories: Script = {
  name: 'fake-brokers-directories',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [
      [FIRST, SECOND],
      [FIRST, SECOND],
      [SECOND, FIRST],
    ]),
    ...[DIRECTORIES[FIRST]![0]!, DIRECTORIES[FIRST]![1]!, 'AAAAAAAAAAAAAAAAAAAAAA', 'AAAAAAAAAAAAAAAAAAAAAQ'].map(
      (directory, index) =>
        toController(`into ${index}`, 'AssignReplicasToDirs', {
          brokerId: FIRST,
          brokerEpoch: `$epoch${FIRST}`,
          directories: [{ id: directory, topics: [{ topicId: '$tId', partitions: [{ partitionIndex: index % 2 }] }] }],
        }),
    ),
    ...shown('in directories', '@t'),
    toController('into one that is not its own', 'AssignReplicasToDirs', {
      brokerId: FIRST,
      brokerEpoch: `$epoch${FIRST}`,
      directories: [
        { id: DIRECTORIES[SECOND]![0], topics: [{ topicId: '$tId', partitions: [{ partitionIndex: 1 }] }] },
      ],
    }),
    ...shown('in one that is not there', '@t'),
    heartbeat('has lost a directory', FIRST, { offlineLogDirs: [DIRECTORIES[FIRST]![0]] }),
    ...shown('one has failed', '@t'),
    heartbeat('says it again', FIRST, { offlineLogDirs: [DIRECTORIES[FIRST]![0]] }),
    inSync('with one that is offline', SECOND, 't', [SECOND, FIRST], { leaderEpoch: 1, partitionEpoch: 4 }),
    register(FIRST, 'hloYyovRSj-Y0Z7LtQuJ3A'),
    ...shown('registered again', '@t'),
    toController('in a directory of the other', 'BrokerRegistration', {
      brokerId: 10,
      clusterId: '$clusterId',
      incarnationId: 'XAu5Std5QOyXTW_ObmDuyw',
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 1, securityProtocol: 0 }],
      features,
      logDirs: DIRECTORIES[SECOND],
      previousBrokerEpoch: -1,
    }),
    ...allLeave,
  ],
};

const placement: Script = {
  name: 'fake-brokers-placement',
  alone: true,
  steps: [
    createTopic('@real'),
    ...allServe,
    ...[5, 4].map((replicationFactor) =>
      toController(`replicas: ${replicationFactor}`, 'CreateTopics', {
        topics: [{ name: `@r${replicationFactor}`, numPartitions: 1, replicationFactor }],
        timeoutMs: 30_000,
        validateOnly: true,
      }),
    ),
    isFenced(FIRST),
    isFenced(SECOND),
    ...[[FIRST], [FIRST, SECOND], [FIRST, REAL], [SECOND, REAL, FIRST]].flatMap((brokerIds) => [
      toController(`a topic on ${brokerIds}, two of which are fenced`, 'CreateTopics', {
        topics: [
          {
            name: `@on${brokerIds.join('')}`,
            numPartitions: -1,
            replicationFactor: -1,
            assignments: [{ partitionIndex: 0, brokerIds }],
          },
        ],
        timeoutMs: 30_000,
      }),
    ]),
    ...shown('on some that are fenced', '@on71', '@on817'),
    ...[[[FIRST]], [[REAL]], [[REAL], [REAL]]].map((brokerIds) =>
      toController(`partitions more, on ${JSON.stringify(brokerIds)}`, 'CreatePartitions', {
        topics: [{ name: '@real', count: 2, assignments: brokerIds.map((ids) => ({ brokerIds: ids })) }],
        timeoutMs: 30_000,
        validateOnly: true,
      }),
    ),
    serves(SECOND),
    heartbeat('wants to stop', SECOND, { wantShutDown: true }),
    toController('four with one about to stop', 'CreateTopics', {
      topics: [{ name: '@stops', numPartitions: 1, replicationFactor: 4 }],
      timeoutMs: 30_000,
      validateOnly: true,
    }),
    ...allLeave,
  ],
};

const cordons = (name: string, cordonedLogDirs: readonly string[] | null): RequestStep =>
  heartbeat(name, FIRST, { cordonedLogDirs });
const replicasOnAll = (when: string): RequestStep =>
  toController(`four replicas when ${when}`, 'CreateTopics', {
    topics: [{ name: '@four', numPartitions: 1, replicationFactor: 4 }],
    timeoutMs: 30_000,
    validateOnly: true,
  });

/** Cordoned directories, which take no new replicas (KIP-1066), and invalid requests about them. */
const cordoned: Script = {
  name: 'fake-brokers-cordoned',
  alone: true,
  steps: [
    ...allServe,
    assigned('@t', [[SECOND, THIRD]]),
    cordons('cordons one', [DIRECTORIES[FIRST]![0]!]),
    replicasOnAll('one of two is cordoned'),
    cordons('cordons both', DIRECTORIES[FIRST]!),
    replicasOnAll('both are cordoned'),
    toController('by hand', 'CreateTopics', {
      topics: [
        {
          name: '@by-hand',
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [FIRST, SECOND] }],
        },
      ],
      timeoutMs: 30_000,
      validateOnly: true,
    }),
    reassign('to it', [FIRST, SECOND]),
    listed,
    reassign('back again', null),
    toController('a partition more', 'CreatePartitions', {
      topics: [{ name: '@t', count: 2, assignments: [{ brokerIds: [FIRST, SECOND] }] }],
      timeoutMs: 30_000,
      validateOnly: true,
    }),
    cordons('cordons one that it does not have', ['wPWPqEZTTOaG2zQXqnLz1w']),
    replicasOnAll('one that is not there is cordoned'),
    cordons('cordons one of another', [DIRECTORIES[SECOND]![0]!]),
    cordons('cordons one twice', [DIRECTORIES[FIRST]![0]!, DIRECTORIES[FIRST]![0]!]),
    replicasOnAll('one is cordoned twice'),
    cordons('cordons both', DIRECTORIES[FIRST]!),
    cordons('says nothing of it', null),
    replicasOnAll('nothing was said'),
    cordons('cordons none', []),
    replicasOnAll('none is cordoned'),
    ...allLeave,
  ],
};

export const fakeBrokerScripts: readonly Script[] = [
  ...[isr, elections, reassignments, directories, placement],
  cordoned,
];
