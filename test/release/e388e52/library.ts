// A program written against release e388e52 that uses every export, type, option, method and property that this release
// added. It is compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import kafkajs from 'kafkajs';
import {
  type AclOperation,
  type AclResourceType,
  type AuthorizationRequest,
  type AuthorizerFunction,
  Broker,
  type BrokerUser,
  type Cluster,
  ClusterError,
  type ConfigChanges,
  type ConfigEntry,
  ConfigError,
  type ConfigSource,
  type ConnectedClient,
  type ConnectOptions,
  connect,
  type EventFilter,
  type EventKind,
  type EventOptions,
  type ExportedSnapshot,
  type Fault,
  type FaultRule,
  type FaultStatus,
  type GroupDetails,
  type GroupMember,
  type GroupOverview,
  type GroupPartition,
  type GroupSummary,
  type KafkaEvent,
  type KafkaRecord,
  type NewRecord,
  OttlaError,
  type OttlaErrorCode,
  type PartitionDetails,
  type RecordPosition,
  type RecordsOptions,
  type RemoteBroker,
  type ResetOptions,
  type SeekOptions,
  type Snapshot,
  StartError,
  type Testkit,
  TestkitError,
  type TopicDetails,
  type TopicOptions,
  type TopicSummary,
  type WaitCondition,
  WantedTopicError,
} from 'ottla';

const timeoutMs = 60_000;
const inMemory = { port: 0, ephemeral: true };

/** Checks that `actual` has at least these properties, because a later release may add more. */
function assertHas<T extends object>(actual: T | undefined, expected: Partial<T>): void {
  assert.deepEqual({ ...actual, ...expected }, { ...actual });
}

async function failure(promise: Promise<unknown>, code: OttlaErrorCode): Promise<OttlaError> {
  const error = await promise.then(
    () => assert.fail(`expected ${code}`),
    (thrown: unknown) => thrown,
  );
  assert.ok(error instanceof OttlaError && error instanceof Error);
  assert.equal(error.code, code, error.message);
  return error;
}

async function topicsAndRecords(kafka: Testkit): Promise<void> {
  const options: TopicOptions = { partitions: 2, replicas: 1, configs: { 'retention.ms': -1 } };
  const created: TopicDetails = await kafka.createTopic('orders', options);
  const summary: TopicSummary = { name: 'orders', internal: false, partitionCount: 2, replicas: 1 };
  assertHas(created, { ...summary, id: (await kafka.topic('orders')).id, configs: { 'retention.ms': '-1' } });
  assertHas((await kafka.topics({ internal: false }))[0], summary);
  const partition: PartitionDetails = {
    partition: 0,
    leader: 1,
    replicas: [1],
    isr: [1],
    startOffset: 0,
    endOffset: 0,
  };
  assertHas(created.partitions[0], partition);
  await kafka.waitFor({ topic: 'orders', leaders: true, timeoutMs });

  const records: readonly NewRecord[] = [
    { key: 'a', value: { total: 12 }, headers: { source: 'test' }, partition: 1, timestamp: new Date(1000) },
    { value: Buffer.from('bytes'), headers: [['try', null]], timestamp: 2000n },
    { key: Buffer.from('b'), value: null, partition: 0, timestamp: 3000 },
  ];
  const positions: RecordPosition[] = await kafka.produce('orders', records);
  assertHas(positions[0], { topic: 'orders', partition: 1, offset: 0, timestamp: 1000 });
  const read: KafkaRecord[] = await kafka.records('orders', { atLeast: 3, timeoutMs });
  assertHas(read[0], { ...positions[0], key: Buffer.from('a'), headers: { source: 'test' } });
  assert.equal(read[0]?.json<{ total: number }>().total, 12);
  assertHas(read[1], { key: null, value: Buffer.from('bytes'), rawHeaders: [['try', null]] });
  assert.deepEqual([read[1]?.text(), read[2]?.text()], ['bytes', null]);
  assert.deepEqual([read[0]?.exactTimestamp, read[0]?.transaction], [undefined, undefined]);
  const some: RecordsOptions = { partition: 0, max: 1, isolation: 'read_uncommitted' };
  assert.equal((await kafka.records('orders', some)).length, 1);

  const missing = await failure(kafka.topic('missing'), 'OTTLA_NOT_FOUND');
  assert.ok(missing instanceof TestkitError && missing.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION');
  await failure(kafka.createTopic('orders'), 'OTTLA_ALREADY_EXISTS');
  await failure(kafka.createTopic('wide', { replicas: 9 }), 'OTTLA_REQUEST_FAILED');
  await failure(kafka.records('orders', { atLeast: 4, timeoutMs: 0 }), 'OTTLA_TIMEOUT');
  await failure(kafka.records('orders', { max: 0 }), 'OTTLA_INVALID_ARGUMENT');
}

async function configs(kafka: Testkit): Promise<void> {
  const changes: ConfigChanges = { 'segment.ms': 60_000, 'retention.bytes': null };
  await kafka.setTopicConfigs('orders', changes);
  const entry: ConfigEntry | undefined = (await kafka.topicConfigs('orders')).find(({ name }) => name === 'segment.ms');
  const source: ConfigSource = 'topic';
  assertHas(entry, { value: '60000', source, defaultValue: '604800000', inheritedValue: '604800000' });
  assertHas(entry, { readOnly: false, perBroker: false, sensitive: false, ignored: false });
  assert.ok([entry?.type, entry?.validValues, entry?.documentation].every((text) => text !== undefined));
  await kafka.setBrokerConfigs('all', { 'log.cleaner.threads': 2 });
  assertHas(
    (await kafka.brokerConfigs('all')).find(({ name }) => name === 'log.cleaner.threads'),
    { value: '2' },
  );
  assertHas(
    (await kafka.brokerConfigs(1)).find(({ name }) => name === 'log.cleaner.threads'),
    { source: 'cluster' },
  );
}

async function groupsAndFaults(kafka: Testkit, bootstrapServers: string): Promise<void> {
  const seek: SeekOptions = { topic: 'orders', partition: 0, to: { offset: 1 } };
  const [sought]: GroupPartition[] = await kafka.seek('billing', seek);
  assertHas(sought, { topic: 'orders', partition: 0, committedOffset: 1, endOffset: 2, lag: 1, memberId: null });
  await kafka.seek('billing', { topic: 'orders', to: { timestamp: new Date(0) } });
  await kafka.seek('workers', { topic: 'orders', to: 'latest', share: true });
  const summary: GroupSummary = { id: 'workers', type: 'share', protocolType: 'share', state: 'Empty' };
  assertHas((await kafka.groups())[1], summary);
  void ({ ...summary, memberCount: 0, topics: [], lag: null } satisfies Partial<GroupOverview>);
  await kafka.deleteGroup('workers');

  const rule: FaultRule = { api: 'OffsetCommit', group: 'billing', clientId: 'app', nodeId: 1, skip: 0, hold: true };
  const fault: Fault = await kafka.fault(rule);
  await failure(kafka.verifyFaults(), 'OTTLA_FAULT_NOT_HIT');
  const client = new kafkajs.Kafka({ clientId: 'app', brokers: [bootstrapServers], logLevel: 0 });
  const consumer = client.consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 10,
    retry: { restartOnFailure: async () => false },
  });
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => {} });
  await fault.hit({ timeoutMs });
  const [status]: FaultStatus[] = await kafka.faults();
  assertHas(status, { id: fault.id, state: 'exhausted', hits: await fault.hits(), held: 1, nodeIds: [1] });
  assertHas(status?.rule, rule);
  assert.notEqual(status?.nearestMiss, undefined);
  await kafka.verifyFaults();
  await fault.release();
  await fault.remove();

  const condition: WaitCondition = { group: 'billing', members: 1, lag: 0, timeoutMs };
  await kafka.waitFor(condition);
  const group: GroupDetails = await kafka.group('billing');
  assertHas(group, { id: 'billing', type: 'classic', protocolType: 'consumer', state: 'Stable', lag: 0 });
  const member: GroupMember | undefined = group.members[0];
  const assignment = [{ topic: 'orders', partitions: [0, 1] }];
  assertHas(member, { clientId: 'app', instanceId: null, host: '127.0.0.1', assignment });
  assert.ok(member !== undefined && member.tasks === undefined);
  const connected: ConnectedClient | undefined = (await kafka.clients()).find(({ clientId }) => clientId === 'app');
  assertHas(connected, { principal: 'User:ANONYMOUS', listener: 'PLAINTEXT', nodeIds: [1], softwareName: null });
  assert.ok(connected && connected.connections > 0 && connected.lastActiveTime >= connected.connectedTime);
  assert.ok(connected.address.includes('127.0.0.1') && connected.softwareVersion === null);
  await kafka.expireMember('billing', member.memberId);
  await consumer.disconnect();

  const kind: EventKind = 'member-timed-out';
  const filter: EventFilter = { kind: [kind], group: 'billing', clientId: 'app', nodeId: 1, since: new Date(0) };
  const options: EventOptions = { ...filter, limit: 1, waitMs: timeoutMs };
  const [event]: KafkaEvent[] = await kafka.events(options);
  assertHas(event, { kind, group: 'billing', clientId: 'app', nodeId: 1, count: 1 });
  assert.ok(event?.id && event.message && event.time === event.firstTime && typeof event.details === 'object');
  void [event.topic, event.transactionalId, event.error, event.setting];
  assert.deepEqual(await kafka.events({ topic: 'orders', transactionalId: 'none' }), []);

  const others: FaultRule[] = [
    { api: 'Produce', topic: 'orders', partition: 0, error: 'NOT_ENOUGH_REPLICAS', times: 'always' },
    { api: 'EndTxn', transactionalId: 'app', when: 'after', disconnect: true, times: 2 },
    { disk: 'slow', delayMs: 1 },
    { disk: 'full' },
  ];
  for (const other of others) await (await kafka.fault(other)).remove();
}

async function snapshotsAndTime(kafka: Testkit): Promise<void> {
  const snapshot: Snapshot = await kafka.snapshot();
  assert.deepEqual([snapshot.topics, snapshot.records, snapshot.bytes > 0], [1, 3, true]);
  const exported: ExportedSnapshot = await kafka.exportSnapshot(snapshot.id);
  assert.ok(exported.format === 'ottla-snapshot' && exported.version >= 1 && exported.content !== undefined);
  for (const from of [snapshot, exported]) {
    await using copy = await Broker.start({ ...inMemory, from });
    assert.equal((await copy.records('orders')).length, 3);
  }

  await kafka.produce('new', [{ value: 'old' }]);
  await kafka.advance(1000);
  await kafka.advance('8d');
  assert.deepEqual(await kafka.records('new'), []);
  const options: ResetOptions = { deleteTopics: true };
  await kafka.reset(snapshot, options);
  assert.equal((await kafka.records('orders')).length, 3);
  await failure(kafka.topic('new'), 'OTTLA_NOT_FOUND');
  await kafka.deleteSnapshot(snapshot);
  await kafka.reset();
  assert.deepEqual(await kafka.records('orders'), []);
  await kafka.deleteTopic('orders');
  await kafka.reset(options);
}

async function controlApi(): Promise<void> {
  for (const isRemote of [false, true]) {
    await using broker = await Broker.start({ ...inMemory, releaseVersion: '4.3' });
    const remote: RemoteBroker = await connect([broker.bootstrapServers]);
    assert.equal(remote.clusterId, broker.clusterId);
    assert.equal(remote.bootstrapServers.split(':').at(-1), broker.bootstrapServers.split(':').at(-1));
    const kafka: Testkit = isRemote ? remote : broker;
    await topicsAndRecords(kafka);
    await configs(kafka);
    await groupsAndFaults(kafka, broker.bootstrapServers);
    await snapshotsAndTime(kafka);
  }
  const topics = [{ name: 'seeded', records: [{ value: 'first' }] }];
  await using cluster: Cluster = await Broker.start({ ...inMemory, brokers: 3, topics });
  assert.equal((await cluster.records('seeded', { atLeast: 1, timeoutMs }))[0]?.text(), 'first');
  assert.equal(cluster.caCertificate, null);
  assert.ok((await failure(cluster.kill(9), 'OTTLA_NO_SUCH_BROKER')) instanceof ClusterError);
}

async function security(): Promise<void> {
  const admin: BrokerUser = { username: 'admin', password: 'admin-secret' };
  const bob: BrokerUser = { username: 'bob', password: 'bob-secret' };
  await using secured = await Broker.start({ ...inMemory, tls: true, users: [admin, bob], acl: true });
  const ca: string | null = secured.caCertificate;
  const login = (user: BrokerUser) => connect(secured.bootstrapServers, { tls: true, ca, ...user });
  await (await login(admin)).createTopic('orders');
  await failure((await login(bob)).records('orders'), 'OTTLA_NOT_AUTHORIZED');
  await failure(login({ ...bob, password: 'wrong' }), 'OTTLA_NOT_AUTHENTICATED');
  void ({ cert: 'PEM', key: Buffer.from('PEM') } satisfies ConnectOptions);

  const seen: AuthorizationRequest[] = [];
  const [operation, resourceType]: [AclOperation, AclResourceType] = ['READ', 'TOPIC'];
  const authorizer: AuthorizerFunction = (request) => seen.push(request) > 0 && request.operation !== operation;
  await using custom = await Broker.start({
    ...inMemory,
    authorizer,
    topics: [{ name: 'orders', records: [{ value: 'v' }] }],
  });
  await failure((await connect(custom.bootstrapServers)).records('orders'), 'OTTLA_NOT_AUTHORIZED');
  assertHas(
    seen.find((request) => request.operation === operation),
    { principal: 'User:ANONYMOUS', host: '127.0.0.1', resourceType, resourceName: 'orders', listener: 'PLAINTEXT' },
  );
}

async function errors(): Promise<void> {
  const invalid = Broker.start({ ...inMemory, config: { 'num.partitions': 'many' } });
  assert.ok((await failure(invalid, 'OTTLA_INVALID_CONFIG')) instanceof ConfigError);
  await failure(Broker.start({ ...inMemory, acl: true, authorizer: () => true }), 'OTTLA_INVALID_OPTION');
  const wanted = await failure(
    Broker.start({ ...inMemory, brokers: 1, topics: [{ name: 't', replicas: 2 }] }),
    'OTTLA_TOPIC_NOT_CREATED',
  );
  assert.ok(
    wanted instanceof WantedTopicError && wanted.topic === 't' && wanted.error === 'INVALID_REPLICATION_FACTOR',
  );

  const broker = await Broker.start({ port: 0, dataDir: 'locked' });
  const port = Number(broker.bootstrapServers.split(':')[1]);
  assert.ok((await failure(Broker.start({ port, ephemeral: true }), 'OTTLA_PORT_IN_USE')) instanceof StartError);
  await failure(Broker.start({ port: 0, dataDir: 'locked' }), 'OTTLA_DIRECTORY_LOCKED');
  await failure(broker.reset(), 'OTTLA_NOT_ENABLED');
  await broker.stop();
  await failure(broker.topics(), 'OTTLA_NOT_RUNNING');
  void ([
    'OTTLA_START_FAILED',
    'OTTLA_CLUSTER_FAILED',
    'OTTLA_LIMIT_EXCEEDED',
    'OTTLA_UNREACHABLE',
  ] satisfies OttlaErrorCode[]);
}

async function main(): Promise<void> {
  await controlApi();
  await security();
  await errors();
}

// The process has to end by itself: a stopped broker leaves nothing running.
void main().then(() => console.log('done'));
