// What Apache Kafka 4.4 added to ApiVersions and TxnOffsetCommit, its UnregisterController, and the new checks of its controller.

import { ask, createTopic, type RequestStep, type Script, UNKNOWN_ID, ZERO_ID } from '../script.ts';

const identity: RequestStep = {
  api: 'Metadata',
  version: 12,
  setup: true,
  body: { topics: [] },
  save: { cluster: 'clusterId', node: 'brokers.0.nodeId' },
};

const onBothListeners = (step: RequestStep): RequestStep[] => [
  step,
  { ...step, name: `${step.name}, on the controller`, listener: 'controller' },
];

const expecting = (name: string, body: object): RequestStep[] =>
  onBothListeners(
    ask(
      name,
      'ApiVersions',
      { clientSoftwareName: 'differential', clientSoftwareVersion: '1', ...body },
      {
        // Ottla closes the connection after REBOOTSTRAP_REQUIRED.
        connection: name,
        keep: { of: 'apiKeys', by: 'apiKey', values: [18] },
        unordered: ['supportedFeatures', 'finalizedFeatures'],
      },
    ),
  );

const expectedNode: Script = {
  name: 'release-expected-node',
  steps: [
    identity,
    ...expecting('any node', {}),
    ...expecting('this node', { clusterId: '$cluster', nodeId: '$node' }),
    ...expecting('another node', { clusterId: '$cluster', nodeId: 77 }),
    ...expecting('a negative node', { clusterId: '$cluster', nodeId: -2 }),
    ...expecting('another cluster', { clusterId: UNKNOWN_ID, nodeId: '$node' }),
    ...expecting('an empty cluster id', { clusterId: '', nodeId: '$node' }),
    ...expecting('only a cluster', { clusterId: '$cluster' }),
    ...expecting('only a node', { nodeId: '$node' }),
    ...expecting('another node, with a bad name', { clusterId: '$cluster', nodeId: 77, clientSoftwareName: '' }),
  ],
};

const producer = { transactionalId: '@id', producerId: '$producer', producerEpoch: '$epoch' };
const offsets = (topicId: string, ...partitions: number[]) => ({
  topicId,
  partitions: partitions.map((partitionIndex) => ({ partitionIndex, committedOffset: 5, committedMetadata: 'five' })),
});
const commit = (name: string, topics: readonly object[], more: object = {}): RequestStep =>
  ask(name, 'TxnOffsetCommit', { ...producer, groupId: '@group', topics, ...more });
const committed = (name: string, topicId: string, offset: number): RequestStep =>
  ask(
    name,
    'OffsetFetch',
    { groups: [{ groupId: '@group', topics: [{ topicId, partitionIndexes: [0, 1] }] }] },
    { until: { path: 'groups.0.topics.0.partitions.0.committedOffset', is: offset } },
  );

const offsetsByTopicId: Script = {
  name: 'release-offsets-by-id',
  // Apache Kafka verifies the transactions of concurrent requests together, whatever their versions.
  alone: true,
  steps: [
    createTopic('@t', { partitions: 2 }),
    createTopic('@u'),
    { ready: '@t' },
    { ready: '@u' },
    {
      api: 'FindCoordinator',
      version: 2,
      setup: true,
      body: { key: '@id', keyType: 1 },
      until: { path: 'errorCode', is: 0 },
    },
    ask(
      'a producer',
      'InitProducerId',
      { transactionalId: '@id', transactionTimeoutMs: 60_000 },
      { save: { producer: 'producerId', epoch: 'producerEpoch' }, until: { path: 'errorCode', is: 0 } },
    ),
    commit('an unknown id', [offsets(UNKNOWN_ID, 0)]),
    commit('no id', [offsets(ZERO_ID, 0)]),
    commit('an unknown partition', [offsets('$tId', 2)]),
    commit('no partitions', [offsets('$tId')]),
    commit('a member of no group', [offsets('$tId', 0)], { generationIdOrMemberEpoch: 1, memberId: 'm' }),
    commit('known and unknown', [offsets('$tId', 0, 7), offsets(UNKNOWN_ID, 0), offsets('$uId', 0)]),
    commit('a topic twice', [offsets('$tId', 7), offsets('$tId', 1)]),
    ask('commits', 'EndTxn', { ...producer, committed: true }),
    committed('the offsets', '$tId', 5),
    ask(
      'all offsets have their topic ids',
      'OffsetFetch',
      { groups: [{ groupId: '@group', topics: null }] },
      {
        unordered: ['groups.*.topics', 'groups.*.topics.*.partitions'],
      },
    ),
  ],
};

const FORMER_CONTROLLER = 78;
const unregister = (name: string, controllerId: number | string): RequestStep =>
  ask(name, 'UnregisterController', { controllerId });
const register = ask(
  'a controller registers',
  'ControllerRegistration',
  {
    controllerId: FORMER_CONTROLLER,
    incarnationId: UNKNOWN_ID,
    listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1, securityProtocol: 0 }],
    features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 }],
  },
  { listener: 'controller' },
);

const unregisterController: Script = {
  name: 'release-unregister-controller',
  alone: true,
  steps: [
    identity,
    ...onBothListeners(unregister('the active controller', '$node')),
    ...onBothListeners(unregister('an unknown controller', FORMER_CONTROLLER)),
    ...onBothListeners(unregister('a negative id', -1)),
    ...onBothListeners(unregister('a registered controller', FORMER_CONTROLLER)).flatMap((step) => [
      register,
      step,
      { ...step, name: `${step.name}, again` },
    ]),
    { name: 'a later version', api: 'UnregisterController', version: 1, body: { controllerId: 2 } },
    { name: 'truncated', api: 'UnregisterController', version: 0, body: { controllerId: 2 }, cut: 1 },
    // A later script lists the controllers, and Apache Kafka updates that list after it has responded.
    { settled: true },
  ],
};

const addPartitions = (name: string, counts: Readonly<Record<string, number>>): RequestStep =>
  ask(name, 'CreatePartitions', {
    topics: Object.entries(counts).map(([topic, count]) => ({ name: topic, count, assignments: null })),
    timeoutMs: 30_000,
    validateOnly: true,
  });

const controllerLimits: Script = {
  name: 'release-limits',
  steps: [
    createTopic('@a'),
    createTopic('@b'),
    addPartitions('too many for one topic', { '@a': 10_002, '@b': 2, '@missing': 2 }),
    addPartitions('too many together', { '@a': 6000, '@b': 6000 }),
    addPartitions('many for a missing topic', { '@a': 2, '@missing': 20_000 }),
    ...[Number.NaN, Number.POSITIVE_INFINITY].flatMap((value) =>
      ['request_percentage', 'producer_byte_rate'].map((key) =>
        ask(`${key} of ${value}`, 'AlterClientQuotas', {
          entries: [{ entity: [{ entityType: 'client-id', entityName: '@c' }], ops: [{ key, value, remove: false }] }],
          validateOnly: true,
        }),
      ),
    ),
  ],
};

export const releaseScripts: readonly Script[] = [
  expectedNode,
  offsetsByTopicId,
  unregisterController,
  controllerLimits,
];
