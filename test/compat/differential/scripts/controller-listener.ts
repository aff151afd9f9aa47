// Invalid requests on the controller listener, from a registering broker and from unknown nodes. Requests that would end the only
// controller's epoch are not tested.

import { ask, createTopic, eachVersion, type RequestStep, type Script, UNKNOWN_ID, ZERO_ID } from '../script.ts';
import { features } from './fake-broker-steps.ts';

const UNASSIGNED_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const DIRECTORY_ID = 'SYRGBGvEQQWcX-hKsXw3Dg';
const INCARNATION_ID = 'wPWPqEZTTOaG2zQXqnLzRw';
const METADATA = '__cluster_metadata';
const METADATA_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** The id of a broker that is new to the cluster. */
const STRANGER = 7;

const ofController = (step: RequestStep): RequestStep => ({ ...step, listener: 'controller' });
const askController = (name: string, api: string, body: object, more: Partial<RequestStep> = {}): RequestStep =>
  ofController(ask(name, api, body as NonNullable<RequestStep['body']>, more));
const eachOfController = (name: string, api: string, body: object): RequestStep[] =>
  eachVersion(api, () => ({ name, body: body as NonNullable<RequestStep['body']> })).map(ofController);

const clusterId: RequestStep = {
  api: 'DescribeCluster',
  version: 1,
  setup: true,
  save: { clusterId: 'clusterId' },
};

const registration = {
  brokerId: STRANGER,
  clusterId: '$clusterId',
  incarnationId: INCARNATION_ID,
  listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 1, securityProtocol: 0 }],
  features,
  rack: null,
  logDirs: [DIRECTORY_ID],
  previousBrokerEpoch: -1,
};

const heartbeat = {
  brokerId: STRANGER,
  brokerEpoch: '$epoch',
  currentMetadataOffset: -1,
  wantFence: true,
  wantShutDown: false,
};

const ofPartition = (change: object, topicId = '$tId') => ({
  brokerId: STRANGER,
  brokerEpoch: '$epoch',
  topics: [
    {
      topicId,
      partitions: [
        {
          partitionIndex: 0,
          leaderEpoch: 0,
          partitionEpoch: 0,
          newIsr: [STRANGER],
          newIsrWithEpochs: [{ brokerId: STRANGER, brokerEpoch: '$epoch' }],
          ...change,
        },
      ],
    },
  ],
});

const inDirectory = (directoryId: string, topicId: string, partitionIndex: number) => ({
  brokerId: STRANGER,
  brokerEpoch: '$epoch',
  directories: [{ id: directoryId, topics: [{ topicId, partitions: [{ partitionIndex }] }] }],
});

const strangeBroker: Script = {
  name: 'controller-strange-broker',
  // Replica placement also counts fenced brokers.
  alone: true,
  steps: [
    clusterId,
    createTopic('@t'),
    ...eachOfController('of another cluster', 'BrokerRegistration', { ...registration, clusterId: UNKNOWN_ID }),
    askController('without directories', 'BrokerRegistration', { ...registration, logDirs: [] }),
    askController('with a reserved directory', 'BrokerRegistration', { ...registration, logDirs: [UNASSIGNED_ID] }),
    askController('with a directory twice', 'BrokerRegistration', {
      ...registration,
      logDirs: [DIRECTORY_ID, DIRECTORY_ID],
    }),
    askController('without features', 'BrokerRegistration', { ...registration, features: [] }),
    askController('too old', 'BrokerRegistration', {
      ...registration,
      features: features.map((each) =>
        each.name === 'metadata.version' ? { ...each, minSupportedVersion: 1, maxSupportedVersion: 20 } : each,
      ),
    }),
    askController('too old for a feature', 'BrokerRegistration', {
      ...registration,
      features: features.filter(({ name }) => name !== 'group.version'),
    }),
    askController('before it registers', 'BrokerHeartbeat', { ...heartbeat, brokerEpoch: 5 }),
    askController('registers', 'BrokerRegistration', registration, { setup: true, save: { epoch: 'brokerEpoch' } }),
    ...eachOfController('fenced', 'BrokerHeartbeat', heartbeat),
    askController(
      'once more, elsewhere and in another rack',
      'BrokerRegistration',
      {
        ...registration,
        rack: 'r',
        listeners: [{ name: 'PLAINTEXT', host: 'elsewhere', port: 2, securityProtocol: 0 }],
      },
      { setup: true },
    ),
    { settled: true },
    ask(
      'it is shown',
      'DescribeCluster',
      { endpointType: 1, includeFencedBrokers: true },
      { keep: { of: 'brokers', by: 'brokerId', values: [STRANGER] } },
    ),
    ...eachOfController('of an earlier run', 'BrokerHeartbeat', { ...heartbeat, brokerEpoch: 0 }),
    askController('of another one that lives', 'BrokerRegistration', { ...registration, incarnationId: UNKNOWN_ID }),
    askController('unknown directories have failed', 'BrokerHeartbeat', { ...heartbeat, offlineLogDirs: [UNKNOWN_ID] }),
    askController('wants to serve and is behind', 'BrokerHeartbeat', { ...heartbeat, wantFence: false }),
    ...eachOfController('of a partition that it does not lead', 'AlterPartition', ofPartition({})),
    askController('unknown topic', 'AlterPartition', ofPartition({}, UNKNOWN_ID)),
    askController('no topic', 'AlterPartition', ofPartition({}, ZERO_ID)),
    askController('unknown partition', 'AlterPartition', ofPartition({ partitionIndex: 5 })),
    askController('a leader epoch to come', 'AlterPartition', ofPartition({ leaderEpoch: 9 })),
    askController('a leader epoch of old', 'AlterPartition', ofPartition({ leaderEpoch: -1 })),
    askController('a partition epoch to come', 'AlterPartition', ofPartition({ partitionEpoch: 9 })),
    askController('a partition epoch of old', 'AlterPartition', ofPartition({ partitionEpoch: -1 })),
    askController('nobody in sync', 'AlterPartition', ofPartition({ newIsr: [], newIsrWithEpochs: [] })),
    askController('a broker epoch of old', 'AlterPartition', { ...ofPartition({}), brokerEpoch: 0 }),
    askController('an unknown broker', 'AlterPartition', { ...ofPartition({}), brokerId: 99 }),
    askController('nothing', 'AlterPartition', { ...ofPartition({}), topics: [] }),
    ...eachOfController('not its replica', 'AssignReplicasToDirs', inDirectory(DIRECTORY_ID, '$tId', 0)),
    askController('unknown topic', 'AssignReplicasToDirs', inDirectory(DIRECTORY_ID, UNKNOWN_ID, 0)),
    askController('unknown partition', 'AssignReplicasToDirs', inDirectory(DIRECTORY_ID, '$tId', 5)),
    askController('a broker epoch of old', 'AssignReplicasToDirs', {
      ...inDirectory(DIRECTORY_ID, '$tId', 0),
      brokerEpoch: 0,
    }),
    askController('an unknown broker', 'AssignReplicasToDirs', {
      ...inDirectory(DIRECTORY_ID, '$tId', 0),
      brokerId: 99,
    }),
    ...eachOfController('of an earlier run', 'AllocateProducerIds', { brokerId: STRANGER, brokerEpoch: 0 }),
    askController('an unknown broker', 'AllocateProducerIds', { brokerId: 99, brokerEpoch: 0 }),
    askController('wants to stop', 'BrokerHeartbeat', { ...heartbeat, wantShutDown: true }),
    askController('cut', 'BrokerHeartbeat', heartbeat, { cut: 3 }),
    ...eachOfController('leaves for good', 'UnregisterBroker', { brokerId: STRANGER }),
    askController('leaves again', 'UnregisterBroker', { brokerId: STRANGER }),
    askController('when it has left', 'BrokerHeartbeat', heartbeat),
  ],
};

/** One topic with one partition, in the format of the Raft messages. */
const topics = (partition: object, topicName = METADATA) => ({ topics: [{ topicName, partitions: [partition] }] });

const vote = {
  partitionIndex: 0,
  replicaEpoch: 0,
  replicaId: 9,
  replicaDirectoryId: UNKNOWN_ID,
  voterDirectoryId: ZERO_ID,
  lastOffsetEpoch: 0,
  lastOffset: 0,
  preVote: true,
};
const snapshot = {
  topics: [
    {
      name: METADATA,
      partitions: [{ partition: 0, currentLeaderEpoch: 1, snapshotId: { endOffset: 9, epoch: 1 }, position: 0 }],
    },
  ],
};

const strangeVoters: Script = {
  name: 'controller-strange-voters',
  steps: [
    ...eachOfController('of another cluster', 'Vote', { clusterId: UNKNOWN_ID, ...topics(vote) }),
    ...eachOfController('in an epoch of old', 'Vote', topics(vote)),
    askController('a negative end', 'Vote', topics({ ...vote, lastOffset: -1 })),
    askController('another topic', 'Vote', topics(vote, 'other')),
    askController('another partition', 'Vote', topics({ ...vote, partitionIndex: 1 })),
    askController('nothing', 'Vote', { topics: [] }),
    ...eachOfController('of another cluster', 'BeginQuorumEpoch', {
      clusterId: UNKNOWN_ID,
      ...topics({ partitionIndex: 0, leaderId: 9, leaderEpoch: 0 }),
    }),
    ...eachOfController('in an epoch of old', 'BeginQuorumEpoch', {
      ...topics({ partitionIndex: 0, leaderId: 9, leaderEpoch: 0 }),
    }),
    askController('nothing', 'BeginQuorumEpoch', { topics: [] }),
    ...eachOfController('of another cluster', 'EndQuorumEpoch', {
      clusterId: UNKNOWN_ID,
      ...topics({ partitionIndex: 0, leaderId: 9, leaderEpoch: 0 }),
    }),
    ...eachOfController('in an epoch of old', 'EndQuorumEpoch', {
      ...topics({ partitionIndex: 0, leaderId: 9, leaderEpoch: 0 }),
    }),
    askController('nothing', 'EndQuorumEpoch', { topics: [] }),
    ...eachOfController('of another cluster', 'FetchSnapshot', { clusterId: UNKNOWN_ID, replicaId: 9, ...snapshot }),
    ...eachOfController('of another cluster', 'UpdateRaftVoter', {
      clusterId: UNKNOWN_ID,
      currentLeaderEpoch: 1,
      voterId: 9,
      voterDirectoryId: UNKNOWN_ID,
      listeners: [],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    }),
    ...eachOfController('of another cluster', 'AddRaftVoter', {
      clusterId: UNKNOWN_ID,
      timeoutMs: 1000,
      voterId: 9,
      voterDirectoryId: UNKNOWN_ID,
      listeners: [],
    }),
    askController('empty', 'Envelope', {
      requestData: Buffer.alloc(0),
      requestPrincipal: null,
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    }),
  ],
};

const EPOCH_TO_COME = 1_000_000;

/** The metadata records differ between the brokers, so these fetches are chosen to return none. */
const fetch = (partition: object, more: object = {}, topicId = METADATA_ID) => ({
  clusterId: null,
  replicaState: { replicaId: 9, replicaEpoch: -1 },
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 0,
  topics: [
    {
      topicId,
      topic: METADATA,
      partitions: [
        {
          partition: 0,
          currentLeaderEpoch: 1,
          fetchOffset: 0,
          lastFetchedEpoch: 0,
          partitionMaxBytes: 0,
          replicaDirectoryId: UNKNOWN_ID,
          ...partition,
        },
      ],
    },
  ],
  ...more,
});

/** Metadata fetches from unknown observers. Fetches that would wait for the next record are not tested. */
const strangeObservers: Script = {
  name: 'controller-strange-observers',
  steps: [
    ...eachOfController('of another cluster', 'Fetch', fetch({}, { clusterId: UNKNOWN_ID })),
    ...eachOfController('in an epoch to come', 'Fetch', fetch({ currentLeaderEpoch: EPOCH_TO_COME })),
    ...eachOfController('in an epoch of old', 'Fetch', fetch({ currentLeaderEpoch: 0 })),
    askController('another topic', 'Fetch', fetch({}, {}, UNKNOWN_ID)),
    askController('another partition', 'Fetch', fetch({ partition: 1 })),
    askController('no topics', 'Fetch', fetch({}, { topics: [] })),
    askController('a negative offset', 'Fetch', fetch({ fetchOffset: -1 })),
    askController('a negative last epoch', 'Fetch', fetch({ lastFetchedEpoch: -1 })),
    askController('a negative wait', 'Fetch', fetch({}, { maxWaitMs: -1 })),
    askController('cut', 'Fetch', fetch({}), { cut: 3 }),
  ],
};

const wrapped = (requestData: Buffer, clientHostAddress = [127, 0, 0, 1], requestPrincipal: Buffer | null = null) => ({
  requestData,
  requestPrincipal,
  clientHostAddress: Buffer.from(clientHostAddress),
});
/** Builds a version 1 request header, which the body follows directly. */
const headerOf = (apiKey: number, apiVersion: number): Buffer => {
  const header = Buffer.alloc(10);
  header.writeInt16BE(apiKey, 0);
  header.writeInt16BE(apiVersion, 2);
  header.writeInt16BE(-1, 8);
  return header;
};
const METADATA_API = 3;
const DELETE_TOPICS_API = 20;

/** Envelopes that a broker would forward, and ones that no broker would. */
const strangeEnvelopes: Script = {
  name: 'controller-strange-envelopes',
  steps: [
    askController('a part of a header', 'Envelope', wrapped(headerOf(DELETE_TOPICS_API, 1).subarray(0, 5))),
    askController('what cannot be forwarded', 'Envelope', wrapped(headerOf(METADATA_API, 1))),
    askController('an API that is not there', 'Envelope', wrapped(headerOf(999, 0))),
    askController('a version that is not there', 'Envelope', wrapped(headerOf(DELETE_TOPICS_API, 99))),
    askController('no address', 'Envelope', wrapped(headerOf(DELETE_TOPICS_API, 1), [])),
    askController('a strange address', 'Envelope', wrapped(headerOf(DELETE_TOPICS_API, 1), [1, 2, 3])),
    askController(
      'a strange principal',
      'Envelope',
      wrapped(headerOf(DELETE_TOPICS_API, 1), [127, 0, 0, 1], Buffer.from('x')),
    ),
  ],
};

/** Requests from nodes that are not real controllers. */
const strangeControllers: Script = {
  name: 'controller-strange-controllers',
  // A controller that registers stays registered.
  alone: true,
  steps: [
    ...[0, 2, 3, -1].map((endpointType) =>
      askController(`endpoint type ${endpointType}`, 'DescribeCluster', { endpointType }),
    ),
    askController('of brokers', 'DescribeCluster', { endpointType: 1 }),
    askController('registers', 'ControllerRegistration', {
      controllerId: STRANGER,
      incarnationId: INCARNATION_ID,
      zkMigrationReady: false,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1, securityProtocol: 0 }],
      features,
    }),
    askController('of nobody', 'UnregisterBroker', { brokerId: -1 }),
    askController('for nobody', 'AllocateProducerIds', { brokerId: -1, brokerEpoch: -1 }),
    ...[{ topics: [] }, topics({ partitionIndex: 1 }), topics({ partitionIndex: 0 }, 'other')].map((body, index) =>
      askController(`of what is not there, ${index}`, 'DescribeQuorum', body),
    ),
  ],
};

const TOPIC = 2;
const BROKER = 4;
const BROKER_LOGGER = 8;
const CLIENT_METRICS = 16;
const GROUP = 32;
const SET = 0;
const DELETE = 1;
const APPEND = 2;

const resource = (resourceType: number, resourceName: string, configurationKeys: string[] | null = null) => ({
  resourceType,
  resourceName,
  configurationKeys,
});
const describeAt = (name: string, ...resources: object[]): RequestStep =>
  askController(
    name,
    'DescribeConfigs',
    { resources, includeSynonyms: true, includeDocumentation: false },
    { unordered: ['results.*.configs'] },
  );
const change = (
  resourceType: number,
  resourceName: string,
  ...changes: readonly (readonly [operation: number, name: string, value: string | null])[]
) => ({
  resourceType,
  resourceName,
  configs: changes.map(([configOperation, name, value]) => ({ configOperation, name, value })),
});
const alterAt = (name: string, resources: readonly object[], validateOnly = false): RequestStep =>
  askController(name, 'IncrementalAlterConfigs', { resources, validateOnly }, { unordered: ['responses'] });
/** Only validates the change, because other scripts read the log levels. */
const checkAt = (name: string, ...resources: readonly object[]): RequestStep => alterAt(name, resources, true);
const replaceAt = (name: string, ...resources: object[]): RequestStep =>
  askController(name, 'AlterConfigs', { resources }, { unordered: ['responses'] });

/** Apache Kafka's controller acknowledges a change before DescribeConfigs shows it. */
const describedAsSoonAs = (name: string, value: string): RequestStep => ({
  ...describeAt(`a topic as soon as ${name} is ${value}`, resource(TOPIC, '@t', [name])),
  until: { path: 'results.0.configs.0.value', is: value },
});

/** The config requests that tools send with `--bootstrap-controller`. */
const configs: Script = {
  name: 'controller-configs',
  steps: [
    createTopic('@t', { configs: { 'segment.ms': '5000' } }),
    describedAsSoonAs('segment.ms', '5000'),
    ...eachOfController('described', 'DescribeConfigs', {
      resources: [resource(TOPIC, '@t', ['segment.ms', 'retention.ms'])],
    }),
    describeAt('a topic', resource(TOPIC, '@t')),
    describeAt('no such topic', resource(TOPIC, '@missing')),
    describeAt('the node', resource(BROKER, '1')),
    describeAt('another node', resource(BROKER, '2')),
    describeAt('no node', resource(BROKER, 'x')),
    describeAt('all brokers', resource(BROKER, '')),
    describeAt('a logger', resource(BROKER_LOGGER, '1', ['root'])),
    ...['', '2', 'x'].map((name) => describeAt(`loggers of '${name}'`, resource(BROKER_LOGGER, name))),
    describeAt('a group', resource(GROUP, '@g')),
    describeAt('client metrics', resource(CLIENT_METRICS, '@m')),
    describeAt('a resource of no type', resource(3, '@t')),

    alterAt('a topic', [change(TOPIC, '@t', [SET, 'retention.ms', '70000'])]),
    checkAt('no such topic', change(TOPIC, '@missing', [SET, 'retention.ms', '70000'])),
    describedAsSoonAs('retention.ms', '70000'),
    describeAt('a topic that was changed', resource(TOPIC, '@t')),
    ...(
      [
        ['1', SET, 'root', 'INFO'],
        ['1', SET, 'root', 'LOUD'],
        ['1', SET, 'root', null],
        ['1', SET, 'no.such.logger', 'DEBUG'],
        ['1', DELETE, 'root', null],
        ['1', APPEND, 'root', 'INFO'],
        ['2', SET, 'root', 'INFO'],
        ['', SET, 'root', 'INFO'],
      ] as const
    ).map(([name, operation, key, value]) =>
      checkAt(`logger of '${name}' ${operation} ${key}=${value}`, change(BROKER_LOGGER, name, [operation, key, value])),
    ),
    checkAt(
      'loggers and a topic',
      change(BROKER_LOGGER, '1', [SET, 'root', 'INFO']),
      change(BROKER_LOGGER, '1', [SET, 'root', 'LOUD']),
      change(TOPIC, '@t', [SET, 'retention.ms', '80000']),
    ),
    checkAt('a topic twice', change(TOPIC, '@t', [DELETE, 'retention.ms', null]), change(TOPIC, '@t')),
    ...[0, 3, 64].map((type) => checkAt(`resource type ${type}`, change(type, '@t', [SET, 'retention.ms', '1000']))),
    ...[0, 3, 8, 64].map((type) =>
      replaceAt(`resource type ${type}`, {
        resourceType: type,
        resourceName: '1',
        configs: [{ name: 'root', value: 'INFO' }],
      }),
    ),
  ],
};

export const controllerListenerScripts: readonly Script[] = [
  ...[strangeVoters, strangeObservers, strangeEnvelopes, strangeControllers, configs],
  strangeBroker,
];
