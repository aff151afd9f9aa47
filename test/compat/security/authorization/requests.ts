// At least one request for every API of both listeners, about the resources of fixture.ts. Requests that read come before those
// that write, and requests between nodes are ones that a controller refuses after it has authorized them.

import { encode } from '../../../../src/wire/codec.ts';
import { defaultPrincipalData } from '../../../../src/wire/schema/default-principal-data.ts';
import { encodeRequest } from '../../../support/clients/raw-client.ts';
import { ask, batch, RECORD_TIMESTAMP, type RequestStep, UNKNOWN_ID } from '../../differential/script.ts';
import { appending, at, fetching, reading } from '../../differential/scripts/record-requests.ts';
import {
  ADMIN,
  aclOf,
  addingPartitions,
  committing,
  existingRule,
  filterOf,
  joining,
  MEMBER_ID,
  producer,
  tokenOwner,
} from './fixture.ts';
import { shareFetchCases } from './share-fetch-requests.ts';
import { shareGroupCases } from './share-group-requests.ts';
import { shareStateCases } from './share-state-requests.ts';
import { streamsDescriptionCases } from './streams-descriptions.ts';
import { streamsHeartbeatCases } from './streams-requests.ts';

/** Its `version` is the newest one in which it makes sense. */
export interface Case extends RequestStep {
  /** The oldest such version, unless that is the oldest of the API. */
  readonly since?: number;
}

export const CONFIG_TYPES = { topic: 2, broker: 4, logger: 8, clientMetrics: 16, group: 32 } as const;
const timeoutMs = 30_000;
const partitionZero = [{ name: '@t', partitionIndexes: [0] }];
const first = [{ partitionIndex: 0 }];
const metadataLog = { topics: [{ topicName: '__cluster_metadata', partitions: first }] };
const ofOtherCluster = { clusterId: UNKNOWN_ID };
const unknownBroker = { brokerId: 77, brokerEpoch: 1 };
const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }];
const ownOnly = (of: string, by: string) => ({ keep: { of, by } });
const since = (version: number, step: RequestStep): Case => ({ ...step, since: version });
const onController = (step: Case): Case => ({
  ...step,
  name: `${step.name} on the controller`,
  listener: 'controller',
});

export const withOperations = { includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true };
const fromStart = [reading('@t', '$tId', { fetchOffset: 0 })];
const asReplica = { replicaId: 77, replicaState: { replicaId: 77, replicaEpoch: 1 } };

const topicReads: readonly Case[] = [
  // This listing is sorted, so the topic ids get the same numbers on both brokers.
  ask('listing', 'DescribeTopicPartitions', { topics: [] }, ownOnly('topics', 'name')),
  ask('by name', 'Metadata', { topics: [{ name: '@t' }], ...withOperations }),
  ask('with cluster operations', 'Metadata', { topics: [{ name: '@t' }], ...withOperations }, { version: 10 }),
  since(12, ask('by id', 'Metadata', { topics: [{ name: null, topicId: '$tId' }] })),
  since(1, ask('listing', 'Metadata', { topics: null }, { ...ownOnly('topics', 'name'), unordered: ['topics'] })),
  ask('by name', 'DescribeTopicPartitions', { topics: [{ name: '@t' }] }),
  ask('as a consumer', 'Fetch', fetching(fromStart)),
  ask('as a replica', 'Fetch', fetching(fromStart, asReplica)),
  ask('', 'ListOffsets', { replicaId: -1, topics: [at('@t', { timestamp: -1 })] }),
  ask('', 'OffsetForLeaderEpoch', { topics: [{ topic: '@t', partitions: [{ partition: 0, leaderEpoch: 0 }] }] }),
  ask('', 'DescribeProducers', { topics: partitionZero }),
  ask('', 'DescribeLogDirs', { topics: [{ topic: '@t', partitions: [0] }] }),
];

const member = { groupId: '@classic', memberId: 'stranger' };
const fetchingOffsets = (topics: object[] | null) => ({
  groupId: '@g',
  topics,
  groups: [{ groupId: '@g', topics: topics?.map((topic) => ({ ...topic, topicId: '$tId' })) ?? null }],
});

const groups: readonly Case[] = [
  ask('of a group', 'FindCoordinator', { key: '@g', coordinatorKeys: ['@g'], keyType: 0 }),
  since(1, ask('of a transaction', 'FindCoordinator', { key: '@x', coordinatorKeys: ['@x'], keyType: 1 })),
  since(6, ask('of a share partition', 'FindCoordinator', { coordinatorKeys: ['no share key'], keyType: 2 })),
  ask('', 'DescribeGroups', { groups: ['@g'], includeAuthorizedOperations: true }),
  ask('', 'ConsumerGroupDescribe', { groupIds: ['@c'], includeAuthorizedOperations: true }),
  ask('listing', 'ListGroups', {}, { ...ownOnly('groups', 'groupId'), unordered: ['groups'] }),
  ask('of a topic', 'OffsetFetch', fetchingOffsets(partitionZero)),
  since(2, ask('of all topics', 'OffsetFetch', fetchingOffsets(null))),
  ask('', 'JoinGroup', {
    groupId: '@classic',
    sessionTimeoutMs: 60_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  }),
  ask('', 'SyncGroup', { ...member, protocolType: 'consumer', protocolName: 'range' }),
  ask('', 'Heartbeat', member),
  ask('', 'LeaveGroup', { ...member, members: [{ memberId: member.memberId }] }),
  ask('', 'ConsumerGroupHeartbeat', {
    ...joining('@c', { subscribedTopicNames: ['@t'] }),
    memberId: `other-${MEMBER_ID}`,
  }),
  ask('', 'OffsetCommit', committing('@g', ['@t', '$tId'])),
  ask('', 'OffsetDelete', { groupId: '@g', topics: [{ name: '@t', partitions: first }] }),
  ask('', 'DeleteGroups', { groupsNames: ['@g'] }),
];

const { producerId, producerEpoch } = producer;
export const transactionalBatch = {
  batchOf: { producerId, producerEpoch, baseSequence: 0, transactional: true, firstTimestamp: RECORD_TIMESTAMP },
};
const transactionalData = [{ name: '@t', topicId: '$tId', partitionData: [{ index: 0, records: transactionalBatch }] }];

const writes: readonly Case[] = [
  ask('', 'DescribeTransactions', { transactionalIds: ['@x'] }),
  ask('listing', 'ListTransactions', {}, ownOnly('transactionStates', 'transactionalId')),
  ask('', 'Produce', appending('@t', '$tId', 0, batch())),
  ask('without acks', 'Produce', appending('@doomed', '$doomedId', 0, batch(), 0), {
    probe: true,
    connection: 'no acks',
  }),
  ask('idempotent', 'InitProducerId', { transactionalId: null, transactionTimeoutMs: 1000 }),
  ask('transactional', 'InitProducerId', { transactionalId: '@y', transactionTimeoutMs: 1000 }),
  ask('as a producer', 'AddPartitionsToTxn', addingPartitions('@t'), { version: 3 }),
  since(
    4,
    ask('as a broker', 'AddPartitionsToTxn', {
      transactions: [{ ...producer, verifyOnly: true, topics: [{ name: '@t', partitions: [0] }] }],
    }),
  ),
  ask('in a transaction', 'Produce', { transactionalId: '@x', acks: -1, timeoutMs, topicData: transactionalData }),
  ask('', 'AddOffsetsToTxn', { ...producer, groupId: '@h' }),
  ask('', 'TxnOffsetCommit', {
    ...producer,
    groupId: '@h',
    topics: [{ name: '@t', topicId: '$tId', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }],
  }),
  ask('', 'WriteTxnMarkers', { markers: [{ producerId: 424_242, producerEpoch: 0, topics: partitionZero }] }),
  ask('', 'EndTxn', { ...producer, committed: true }),
  ask('', 'DeleteRecords', { topics: [{ name: '@t', partitions: [{ partitionIndex: 0, offset: 1 }] }], timeoutMs }),
  ask('of a new topic', 'Metadata', { topics: [{ name: '@automatic' }], allowAutoTopicCreation: true }, { version: 9 }),
  ask('', 'AlterReplicaLogDirs', { dirs: [{ path: '/no/log/directory', topics: [{ name: '@t', partitions: [0] }] }] }),
];

const settings = [
  ['topic', '@t', 'segment.ms', '86400000'],
  ['group', '@g', 'consumer.heartbeat.interval.ms', '5000'],
  ['clientMetrics', '@metrics', 'interval.ms', '60000'],
  ['broker', '1', 'log.cleaner.backoff.ms', '15001'],
  ['logger', '1', 'root', 'ERROR'],
] as const;

const configReads: readonly Case[] = settings.map(([type, resourceName, name]) => {
  // Other scripts change the settings of the node, so only one that is constant is read.
  const key = type === 'broker' ? 'node.id' : type === 'logger' ? 'no such logger' : name;
  return ask(type, 'DescribeConfigs', {
    resources: [{ resourceType: CONFIG_TYPES[type], resourceName, configurationKeys: [key] }],
  });
});

const configWrites: readonly Case[] = settings.flatMap(([type, resourceName, name, value]) => {
  const resource = { resourceType: CONFIG_TYPES[type], resourceName };
  const changed = ask(type, 'IncrementalAlterConfigs', {
    resources: [{ ...resource, configs: [{ name, configOperation: 0, value }] }],
  });
  if (type === 'logger') return [changed];
  return [changed, ask(type, 'AlterConfigs', { resources: [{ ...resource, configs: [{ name, value }] }] })];
});

const unknownToken = { hmac: Buffer.alloc(64, 1) };
const entity = [{ entityType: 'user', entityName: '@ann' }];

/** The requests that both listeners serve. `suffix` keeps the topics of one listener apart from those of the other. */
function administration(suffix: string): Case[] {
  const newTopic = { name: `@new${suffix}`, numPartitions: 1, replicationFactor: 1 };
  const credential = { mechanism: 1, iterations: 4096, salt: Buffer.from('salt'), saltedPassword: Buffer.alloc(32, 7) };
  return [
    ask('', 'ApiVersions', {}, { version: 2, keep: { of: 'apiKeys', by: 'apiKey', values: [18] } }),
    ask('', 'DescribeCluster', { includeClusterAuthorizedOperations: true, endpointType: suffix === '' ? 1 : 2 }),
    ask('', 'DescribeQuorum', metadataLog),
    ask('', 'ListPartitionReassignments', { timeoutMs, topics: partitionZero }),
    ask('', 'AlterPartitionReassignments', {
      timeoutMs,
      topics: [{ name: '@t', partitions: [{ partitionIndex: 0, replicas: [1] }] }],
    }),
    ask('', 'ElectLeaders', { timeoutMs, topicPartitions: [{ topic: '@t', partitions: [0] }] }),
    ask('', 'CreateTopics', { timeoutMs, topics: [newTopic] }, { unordered: ['topics.*.configs'] }),
    ask('', 'CreatePartitions', { timeoutMs, topics: [{ name: '@t', count: 2 + suffix.length, assignments: null }] }),
    ask('by name', 'DeleteTopics', {
      timeoutMs,
      topicNames: [`@doomed${suffix}`],
      topics: [{ name: `@doomed${suffix}` }],
    }),
    ...configWrites,
    ask('', 'AlterClientQuotas', { entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: 1_000_000 }] }] }),
    ask('', 'AlterUserScramCredentials', { upsertions: [{ name: '@ann', ...credential }] }),
    ask('', 'CreateAcls', { creations: [aclOf('@ann', existingRule)] }),
    ask('', 'DescribeAcls', filterOf('@owner', existingRule)),
    ask('', 'DeleteAcls', { filters: [filterOf('@ann', existingRule)] }),
    ask('', 'UpdateFeatures', {
      timeoutMs,
      featureUpdates: [{ feature: 'group.version', maxVersionLevel: 1, upgradeType: 1 }],
    }),
    ask('', 'UnregisterBroker', { brokerId: 77 }),
    // Scripts run concurrently and some register controller 77, so this request names one that is never registered.
    ask('', 'UnregisterController', { controllerId: 78 }),
    ask('', 'AddRaftVoter', { ...ofOtherCluster, timeoutMs, voterId: 77, voterDirectoryId: UNKNOWN_ID, listeners }),
    ask('', 'RemoveRaftVoter', { ...ofOtherCluster, voterId: 77, voterDirectoryId: UNKNOWN_ID }),
    since(3, ask('for another owner', 'CreateDelegationToken', tokenOwner)),
    ask('', 'RenewDelegationToken', unknownToken),
    ask('', 'ExpireDelegationToken', unknownToken),
    ask('after the login', 'SaslHandshake', { mechanism: 'PLAIN' }),
    ask('after the login', 'SaslAuthenticate', { authBytes: Buffer.from('\0admin\0wrong') }),
  ];
}

const describingTokens = ask('listing', 'DescribeDelegationToken', {
  owners: [{ principalType: 'User', principalName: '@owner' }],
});

const describingCredentials = ask('', 'DescribeUserScramCredentials', { users: [{ name: '@ann' }] });

const clusterReads: readonly Case[] = [
  ...configReads,
  ask(
    '',
    'ListConfigResources',
    { resourceTypes: [CONFIG_TYPES.topic] },
    { ...ownOnly('configResources', 'resourceName'), unordered: ['configResources'] },
  ),
  ask('', 'DescribeClientQuotas', { components: [{ entityType: 'user', matchType: 0, match: '@ann' }] }),
  describingCredentials,
  describingTokens,
];

const envelope = {
  requestData: encodeRequest({ api: 'AlterClientQuotas', version: 1, body: { entries: [] } }, 1).subarray(4),
  requestPrincipal: Buffer.concat([Buffer.alloc(2), encode(defaultPrincipalData, 0, { type: 'User', name: ADMIN })]),
  clientHostAddress: Buffer.from([127, 0, 0, 1]),
};

const betweenNodes: readonly Case[] = [
  ask('', 'Envelope', envelope),
  ask('', 'Vote', { ...ofOtherCluster, ...metadataLog }),
  ask('', 'BeginQuorumEpoch', { ...ofOtherCluster, ...metadataLog }),
  ask('', 'EndQuorumEpoch', { ...ofOtherCluster, ...metadataLog }),
  since(13, ask('', 'Fetch', fetching([], ofOtherCluster))),
  ask('', 'FetchSnapshot', ofOtherCluster),
  ask('', 'UpdateRaftVoter', { ...ofOtherCluster, voterId: 77, voterDirectoryId: UNKNOWN_ID, listeners }),
  ask('', 'BrokerRegistration', { ...ofOtherCluster, brokerId: 77, incarnationId: UNKNOWN_ID }),
  ask('', 'BrokerHeartbeat', unknownBroker),
  ask('', 'AllocateProducerIds', unknownBroker),
  ask('', 'AlterPartition', { ...unknownBroker, topics: [{ topicId: UNKNOWN_ID, partitions: first }] }),
  ask('', 'AssignReplicasToDirs', unknownBroker),
  ask('', 'ControllerRegistration', {
    controllerId: 77,
    incarnationId: UNKNOWN_ID,
    features: ['metadata.version', 'group.version'].map((name) => ({
      name,
      minSupportedVersion: 1,
      maxSupportedVersion: 99,
    })),
  }),
];

export const cases: readonly Case[] = [
  ...topicReads,
  ...clusterReads,
  ...[...configReads, describingTokens, describingCredentials].map(onController),
  ...groups,
  ...shareStateCases,
  ...streamsHeartbeatCases,
  ...streamsDescriptionCases,
  ...shareFetchCases,
  ...shareGroupCases,
  ...writes,
  ...administration(''),
  ...[...administration('-too'), ...betweenNodes].map(onController),
  since(6, ask('by id', 'DeleteTopics', { timeoutMs, topics: [{ name: null, topicId: '$tId' }] })),
];
