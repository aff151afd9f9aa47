import { expect, test } from 'vitest';
import { bootstrapRecords, CLUSTER_ID, registration, shown, TestController, TOPIC_IDS } from './fixture.ts';

const topicId = TOPIC_IDS[0]!;
const NO_CHANGES = { leaderRecoveryState: -1 };

test('activation of an empty log writes the bootstrap records in a transaction, with the minimum that ELR needs', () => {
  const controller = new TestController({ settings: { minInsyncReplicas: 2 } });
  const records = controller.machine.activationRecords(bootstrapRecords());
  const level = (name: string, featureLevel: number) => ['FeatureLevelRecord', 0, { name, featureLevel }];
  expect(records.map(shown)).toEqual([
    ['BeginTransactionRecord', 0, { name: 'Bootstrap records' }],
    level('metadata.version', 33),
    level('eligible.leader.replicas.version', 1),
    level('group.version', 1),
    level('share.version', 2),
    level('streams.version', 1),
    level('transaction.version', 2),
    ['ConfigRecord', 0, { resourceType: 4, resourceName: '', name: 'min.insync.replicas', value: '2' }],
    ['EndTransactionRecord', 0, {}],
  ]);
  controller.replay(records);
  expect(controller.machine.activationRecords(bootstrapRecords())).toEqual([]);
});

test('aborts a transaction that the previous controller left open, and discards its changes', () => {
  const controller = TestController.withBroker();
  const { machine } = controller;
  machine.replay({ type: 'BeginTransactionRecord', version: 0, value: { name: 'x' } }, controller.endOffset++);
  machine.replay({ type: 'TopicRecord', version: 0, value: { name: 't', topicId } }, controller.endOffset++);
  expect(machine.topics.topicId('t')).toBe(topicId);
  const records = machine.activationRecords([]);
  expect(records.map(shown)).toEqual([['AbortTransactionRecord', 0, { reason: 'Controller failover' }]]);
  controller.replay(records);
  expect(machine.topics.topicId('t')).toBeUndefined();
});

test('a new broker starts fenced; its first heartbeat reports cordoned directories and unfences it', () => {
  const controller = new TestController();
  const registered = controller.run('registerBroker', {
    registration: registration(),
    newBrokerEpoch: 13,
    hasValidSession: false,
  });
  expect(registered.response).toEqual({ brokerEpoch: 13 });
  expect(registered.records).toMatchObject([['RegisterBrokerRecord', 1, { brokerEpoch: 13, fenced: true }]]);

  const full = TestController.withBroker();
  const { brokerEpoch } = full.machine.brokers.broker(1)!;
  full.run('fenceBroker', { brokerId: 1, brokerEpoch });
  expect(full.run('unfenceBroker', { brokerId: 1, brokerEpoch, cordonedLogDirs: [] }).records).toMatchObject([
    ['BrokerRegistrationChangeRecord', 0, { brokerId: 1, brokerEpoch, fenced: -1 }],
  ]);
  expect(full.machine.brokers.broker(1)?.cordonedLogDirs).toEqual([]);
});

test.each([
  [
    { clusterId: 'other' },
    'INCONSISTENT_CLUSTER_ID',
    `The broker was formatted for cluster other, but this controller belongs to cluster ${CLUSTER_ID}. ` +
      "Check the broker's log.dirs and controller addresses.",
  ],
  [{ logDirs: [] }, 'INVALID_REGISTRATION', 'A broker must register at least one log directory.'],
  [
    { logDirs: ['AAAAAAAAAAAAAAAAAAAAAA'] },
    'INVALID_REGISTRATION',
    'A log directory has a reserved directory.id. Check its meta.properties.',
  ],
  // This record would crash the Apache Kafka nodes that replay it.
  [
    { listeners: [{ name: 'ODD', host: 'h', port: 1, securityProtocol: 4 }] },
    'INVALID_REGISTRATION',
    'Listener ODD has the unknown security protocol 4. Use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.',
  ],
  [
    { supportedFeatures: { 'metadata.version': { min: 7, max: 29 } } },
    'UNSUPPORTED_VERSION',
    'The cluster uses metadata.version level 33, but the broker supports only levels 7 to 29. ' +
      'Run a release that supports this level.',
  ],
])('the registration with %j is refused', (change, error, message) => {
  const controller = TestController.withBroker();
  const { response, records } = controller.run('registerBroker', {
    registration: registration(change),
    newBrokerEpoch: 99,
    hasValidSession: false,
  });
  expect(response).toEqual({ error, message });
  expect(records).toEqual([]);
});

test('the registration of a controller with an unknown security protocol is refused', () => {
  const { response, records } = TestController.withBroker().run('registerController', {
    registration: {
      controllerId: 2,
      incarnationId: 'AAAAAAAAAAAAAAAAAAAACQ',
      listeners: [{ name: 'ODD', host: 'h', port: 1, securityProtocol: -1 }],
      supportedFeatures: {},
    },
  });
  expect(response).toEqual({
    error: 'INVALID_REGISTRATION',
    message: 'Listener ODD has the unknown security protocol -1. Use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.',
  });
  expect(records).toEqual([]);
});

test('a stale broker epoch cannot allocate producer ids', () => {
  const controller = TestController.withBroker();
  const { brokerEpoch } = controller.machine.brokers.broker(1)!;
  const allocate = (id: number, epoch: number) =>
    controller.run('allocateProducerIds', { brokerId: id, brokerEpoch: epoch }).response;
  expect(allocate(1, brokerEpoch - 1)).toMatchObject({ error: 'STALE_BROKER_EPOCH' });
  expect(allocate(2, brokerEpoch)).toMatchObject({ error: 'STALE_BROKER_EPOCH' });
  expect(allocate(1, brokerEpoch)).toEqual({ firstProducerId: 0, count: 1000 });
  expect(allocate(1, brokerEpoch)).toEqual({ firstProducerId: 1000, count: 1000 });
});

test('a controlled shutdown leaves partitions without a leader and the broker eligible, as Apache Kafka writes it', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const { brokerEpoch } = controller.machine.brokers.broker(1)!;
  expect(controller.run('controlledShutdown', { brokerId: 1, brokerEpoch }).records).toMatchObject([
    ['BrokerRegistrationChangeRecord', 1, { brokerId: 1, brokerEpoch, inControlledShutdown: 1 }],
    [
      'PartitionChangeRecord',
      2,
      { partitionId: 0, topicId, isr: [], leader: -1, eligibleLeaderReplicas: [1], lastKnownElr: [1], ...NO_CHANGES },
    ],
  ]);
  expect(controller.run('fenceBroker', { brokerId: 1, brokerEpoch }).records).toMatchObject([
    ['BrokerRegistrationChangeRecord', 0, { brokerId: 1, brokerEpoch, fenced: 1 }],
  ]);

  const restarted = registration({ incarnationId: 'yql3JG_fSJaKpMlOZfenhg', previousBrokerEpoch: brokerEpoch });
  expect(
    controller.run('registerBroker', { registration: restarted, newBrokerEpoch: 50, hasValidSession: false }).records,
  ).toHaveLength(1);
  const unfenced = controller.run('unfenceBroker', { brokerId: 1, brokerEpoch: 50, cordonedLogDirs: [] });
  expect(unfenced.records).toMatchObject([
    ['BrokerRegistrationChangeRecord', 3, { cordonedLogDirs: [] }],
    ['BrokerRegistrationChangeRecord', 0, { fenced: -1 }],
    [
      'PartitionChangeRecord',
      2,
      { topicId, isr: [1], leader: 1, eligibleLeaderReplicas: [], lastKnownElr: [], ...NO_CHANGES },
    ],
  ]);
});

test('a broker that restarts after a crash is in neither the ISR nor the ELR, but is the last known leader (KIP-966)', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const restarted = registration({ incarnationId: 'yql3JG_fSJaKpMlOZfenhg' });
  expect(
    controller.run('registerBroker', { registration: restarted, newBrokerEpoch: 50, hasValidSession: false }).records,
  ).toMatchObject([
    ['PartitionChangeRecord', 2, { topicId, isr: [], leader: -1, lastKnownElr: [1] }],
    ['RegisterBrokerRecord', 4, { brokerEpoch: 50, fenced: true }],
  ]);
  const unfenced = controller.run('unfenceBroker', { brokerId: 1, brokerEpoch: 50, cordonedLogDirs: [] });
  expect(unfenced.records.at(-1)).toMatchObject([
    'PartitionChangeRecord',
    2,
    { topicId, isr: [1], leader: 1, leaderRecoveryState: 1, lastKnownElr: [] },
  ]);
});

test('a broker that was unregistered and registers again is not in the ELR (KIP-966)', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  controller.run('unregisterBroker', { brokerId: 1 });
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ isr: [], elr: [1] });
  const anew = registration({ incarnationId: 'yql3JG_fSJaKpMlOZfenhg' });
  const { records } = controller.run('registerBroker', {
    registration: anew,
    newBrokerEpoch: 50,
    hasValidSession: false,
  });
  expect(records).toMatchObject([
    ['PartitionChangeRecord', 2, { topicId, eligibleLeaderReplicas: [] }],
    ['RegisterBrokerRecord', 4, { brokerEpoch: 50 }],
  ]);
});

test('when one of two brokers shuts down, the other takes over without a leaderless interval', () => {
  const controller = TestController.withBroker();
  controller.addBroker(2);
  controller.createTopic('t', {
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
  });
  const { brokerEpoch } = controller.machine.brokers.broker(1)!;
  expect(controller.run('controlledShutdown', { brokerId: 1, brokerEpoch }).records.at(-1)).toMatchObject([
    'PartitionChangeRecord',
    2,
    { isr: [2], leader: 2 },
  ]);
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ leaderEpoch: 1, elr: [], lastKnownElr: [] });
});
