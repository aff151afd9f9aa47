/**
 * Every Kafka API, with the values that take a generated request past its first checks. A new API must be added here,
 * or test/cost/kafka-coverage.test.ts fails.
 */
import type { RawConnection } from '../../../test/support/clients/raw-client.ts';
import { ask, askUntilServed, type Facts, initProducer, topicName } from './broker.ts';
import type { Values } from './generated-body.ts';

export interface Scene {
  readonly connection: RawConnection;
  readonly facts: Facts;
  /** An id that no earlier request has used. It is long in the rows with long ids. */
  readonly id: string;
  /** The paths of the arrays that the row makes long. */
  readonly longPaths: readonly string[];
}

export interface ApiInput {
  /** The versions to generate. The default is the newest. */
  readonly versions?: readonly number[];
  readonly values?: Values;
  /** Sends the requests that must come first, and returns further values. */
  readonly prepare?: (scene: Scene) => Promise<Values> | Values;
}

const MEMBER_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** These apply to every API that has the field. */
export const commonValues: Values = {
  timeoutMs: 200_000,
  rebalanceTimeoutMs: 60_000,
  sessionTimeoutMs: 60_000,
  groupInstanceId: null,
  instanceId: null,
  memberId: MEMBER_ID,
  maxBytes: 1_000_000,
  partitionMaxBytes: 1_000_000,
  // The broker may connect to an address that a request names.
  host: '127.0.0.1',
  port: 1,
};

const newGroup = ({ id }: Scene): Values => ({ groupId: id });
const transaction = ({ connection, id }: Scene): Promise<Values> => initProducer(connection, id);
const classicProtocols = { protocolType: 'connect', protocols: [{ name: 'range', metadata: Buffer.alloc(0) }] };

async function classicMember({ connection, id: groupId }: Scene): Promise<Values> {
  const joining = { ...classicProtocols, groupId, sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
  const { memberId, generationId } = await ask(connection, 'JoinGroup', { ...joining, groupInstanceId: 'static' });
  return { groupId, memberId, generationId, protocolType: 'connect', protocolName: 'range' };
}

/** Creates an empty share group that has state for the first topic. */
async function shareGroup({ connection, id: groupId }: Scene): Promise<Values> {
  const topics = [{ topicName: topicName(0), partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
  await ask(connection, 'AlterShareGroupOffsets', { groupId, topics });
  return { groupId };
}

async function shareSession(scene: Scene): Promise<Values> {
  await shareGroup(scene);
  await ask(scene.connection, 'ShareFetch', { groupId: scene.id, memberId: MEMBER_ID, shareSessionEpoch: 0 });
  return { groupId: scene.id, shareSessionEpoch: 1 };
}

const streamsTopology = { subtopologies: [{ subtopologyId: 'name-0', sourceTopics: [topicName(0)] }] };
const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

async function streamsMember({ connection, id: groupId }: Scene): Promise<Values> {
  const member = { groupId, memberId: MEMBER_ID, rebalanceTimeoutMs: 60_000, processId: 'process' };
  const joined = await ask(connection, 'StreamsGroupHeartbeat', { ...member, ...noTasks, topology: streamsTopology });
  return { groupId, memberEpoch: joined['memberEpoch'] };
}

function joining({ id }: Scene): Values {
  const internalTopic = (index: number) => `${id.slice(0, 20)}-internal-${index}`;
  return {
    groupId: id,
    'topology.subtopologies.stateChangelogTopics.name': internalTopic,
    ...{ stateChangelogTopics: [], repartitionSourceTopics: [], repartitionSinkTopics: [] },
    ...{ taskOffsets: null, taskEndOffsets: null },
  };
}

async function consumerMember({ connection, id: groupId }: Scene): Promise<Values> {
  const member = { groupId, memberId: MEMBER_ID, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
  const joined = await ask(connection, 'ConsumerGroupHeartbeat', { ...member, subscribedTopicNames: [topicName(0)] });
  return { groupId, memberEpoch: joined['memberEpoch'] };
}

async function telemetryClient({ connection }: Scene): Promise<Values> {
  const { clientInstanceId, subscriptionId } = await askUntilServed(connection, 'GetTelemetrySubscriptions', {});
  return { clientInstanceId, subscriptionId };
}

const offsets = { firstOffset: (index: number) => index, lastOffset: (index: number) => index };
const topicConfig = { resourceType: 2, 'resources.configs.name': 'retention.ms', value: '1000000' };
const acl = { operation: 3, permissionType: 3 };
const aclFilter = { ...acl, resourceTypeFilter: 1, patternTypeFilter: 1 };
const simpleCommit = { memberId: '', generationIdOrMemberEpoch: -1 };
const shareState: ApiInput = { prepare: shareGroup, values: { stateEpoch: 100, ...offsets } };

/** The APIs that a broker serves. */
const brokerInputs: Readonly<Record<string, ApiInput>> = {
  Produce: { versions: [9, 13], values: { acks: 1, transactionalId: null } },
  Fetch: { versions: [12, 18], values: { sessionEpoch: 0, replicaState: undefined, replicaDirectoryId: undefined } },
  ListOffsets: { values: { replicaId: -1 } },
  Metadata: { versions: [9, 13], values: { includeTopicAuthorizedOperations: true } },
  OffsetCommit: { versions: [9, 10], values: simpleCommit, prepare: newGroup },
  OffsetFetch: { versions: [9, 10], values: { memberId: null } },
  FindCoordinator: {},
  JoinGroup: { values: { memberId: '', groupInstanceId: 'static' }, prepare: newGroup },
  Heartbeat: { prepare: classicMember },
  LeaveGroup: { prepare: async (scene) => ({ groupId: (await classicMember(scene))['groupId'] }) },
  SyncGroup: { prepare: classicMember },
  DescribeGroups: { values: { includeAuthorizedOperations: true } },
  ListGroups: {},
  SaslHandshake: {},
  ApiVersions: {},
  DeleteRecords: {},
  InitProducerId: { values: { transactionTimeoutMs: 60_000 } },
  OffsetForLeaderEpoch: {},
  AddPartitionsToTxn: { versions: [3, 5], prepare: addedToTransaction },
  AddOffsetsToTxn: { prepare: transaction },
  EndTxn: { prepare: transaction },
  WriteTxnMarkers: { values: { producerId: (index: number) => 1_000_000 + index } },
  TxnOffsetCommit: {
    values: simpleCommit,
    prepare: async (scene) => ({ ...newGroup(scene), ...(await transaction(scene)) }),
  },
  DescribeAcls: { values: aclFilter },
  CreateAcls: {
    values: { ...acl, resourceType: 2, resourcePatternType: 3, principal: 'User:alice', host: '*' },
  },
  DeleteAcls: { values: aclFilter },
  DescribeConfigs: { values: { resourceType: 2, includeSynonyms: true, includeDocumentation: true } },
  AlterConfigs: { values: topicConfig },
  AlterReplicaLogDirs: {},
  DescribeLogDirs: {},
  SaslAuthenticate: {},
  CreatePartitions: { values: { count: 11 } },
  CreateDelegationToken: {},
  RenewDelegationToken: {},
  ExpireDelegationToken: {},
  DescribeDelegationToken: {},
  ElectLeaders: {},
  IncrementalAlterConfigs: { values: topicConfig },
  AlterPartitionReassignments: {},
  ListPartitionReassignments: {},
  OffsetDelete: {},
  DescribeClientQuotas: { values: { entityType: 'client-id' } },
  AlterClientQuotas: { values: { entityType: 'client-id', key: 'producer_byte_rate', value: 1e9 } },
  DescribeUserScramCredentials: {},
  AlterUserScramCredentials: { values: { mechanism: 1, iterations: 4096, deletions: [], upsertions: [] } },
  DescribeQuorum: {},
  UpdateFeatures: { values: { maxVersionLevel: 1 } },
  DescribeCluster: {},
  DescribeProducers: {},
  UnregisterBroker: {},
  DescribeTransactions: {},
  ListTransactions: { values: { transactionalIdPattern: null } },
  ConsumerGroupHeartbeat: { values: { subscribedTopicRegex: null, serverAssignor: null }, prepare: consumerMember },
  ConsumerGroupDescribe: { values: { includeAuthorizedOperations: true } },
  GetTelemetrySubscriptions: {},
  PushTelemetry: { prepare: telemetryClient },
  ListConfigResources: {},
  DescribeTopicPartitions: { values: { cursor: null } },
  ShareGroupHeartbeat: { prepare: newGroup },
  ShareGroupDescribe: { values: { includeAuthorizedOperations: true } },
  ShareFetch: { values: { maxRecords: 500, batchSize: 500, ...offsets }, prepare: shareSession },
  ShareAcknowledge: { values: offsets, prepare: shareSession },
  AddRaftVoter: { values: { voterId: 2, timeoutMs: 100 } },
  RemoveRaftVoter: { values: { voterId: 2 } },
  InitializeShareGroupState: shareState,
  ReadShareGroupState: shareState,
  WriteShareGroupState: shareState,
  DeleteShareGroupState: shareState,
  ReadShareGroupStateSummary: shareState,
  StreamsGroupHeartbeat: {
    values: { ...noTasks, topology: null, sourceTopicRegex: [], copartitionGroups: [], topicConfigs: [] },
    // Only a joining member may send a topology.
    prepare: (scene) =>
      scene.longPaths.some((path) => path.startsWith('topology')) ? joining(scene) : streamsMember(scene),
  },
  StreamsGroupDescribe: { values: { includeAuthorizedOperations: true, includeTopologyDescription: true } },
  DescribeShareGroupOffsets: { prepare: shareGroup },
  AlterShareGroupOffsets: { prepare: newGroup },
  DeleteShareGroupOffsets: { prepare: shareGroup },
  StreamsGroupTopologyDescriptionUpdate: { values: { nodeType: 1 }, prepare: streamsMember },
  UnregisterController: { values: { controllerId: 2 } },
};

/** Version 3 has the same fields as an element of later versions, under other names. */
async function addedToTransaction(scene: Scene): Promise<Values> {
  const producer = await transaction(scene);
  return {
    ...producer,
    v3AndBelowTransactionalId: producer['transactionalId'],
    v3AndBelowProducerId: producer['producerId'],
    v3AndBelowProducerEpoch: producer['producerEpoch'],
  };
}

let lastBrokerId = 100;

async function registeredBroker({ connection, facts }: Scene): Promise<Values> {
  const brokerId = ++lastBrokerId;
  const { supportedFeatures } = await ask(connection, 'ApiVersions', {
    clientSoftwareName: 'cost',
    clientSoftwareVersion: '1',
  });
  const features = (supportedFeatures as { name: string; minVersion: number; maxVersion: number }[]).map(
    ({ name, minVersion, maxVersion }) => ({ name, minSupportedVersion: minVersion, maxSupportedVersion: maxVersion }),
  );
  const logDirs = [
    Buffer.alloc(16, brokerId % 200)
      .fill('directory', 1)
      .toString('base64url'),
  ];
  const listeners = [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 1 }];
  const registration = {
    brokerId,
    clusterId: facts.clusterId,
    incarnationId: logDirs[0],
    features,
    logDirs,
    listeners,
  };
  const { brokerEpoch } = await ask(connection, 'BrokerRegistration', registration);
  return { ...registration, brokerEpoch };
}

const peer: ApiInput = { prepare: registeredBroker };

/** The APIs that only a controller serves. */
const controllerInputs: Readonly<Record<string, ApiInput>> = {
  Vote: {},
  BeginQuorumEpoch: {},
  EndQuorumEpoch: {},
  FetchSnapshot: {},
  UpdateRaftVoter: {},
  Envelope: {},
  AllocateProducerIds: {},
  AlterPartition: peer,
  BrokerRegistration: peer,
  BrokerHeartbeat: peer,
  AssignReplicasToDirs: peer,
  ControllerRegistration: { values: { controllerId: 2 } },
};

/** These APIs come last, because they change the resources that the other rows refer to. */
const lastInputs: Readonly<Record<string, ApiInput>> = {
  DeleteGroups: {},
  DeleteTopics: { values: { topicId: undefined } },
  CreateTopics: {
    values: { numPartitions: -1, replicationFactor: -1, 'topics.configs.name': 'retention.ms', value: '1000000' },
    prepare: ({ id }) => ({ 'topics.name': (index: number) => `${id}-${index}` }),
  },
};

export const apiInputs: Readonly<Record<string, ApiInput>> = { ...brokerInputs, ...controllerInputs, ...lastInputs };
