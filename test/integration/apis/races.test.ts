// The brokers are real, but their races run on a clock that only the tests advance.
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { PIPELINE_PAUSE_MS } from '../../../src/apis/races/lost-writes.ts';
import { RACE_LIMIT_MS, RACES_MAX, RaceTable } from '../../../src/apis/races/race-table.ts';
import { Broker } from '../../../src/index.ts';
import { PERMISSION_TYPES } from '../../../src/metadata/acl-binding.ts';
import { errorOf, first, PlainClient } from '../../support/clients/plain-client.ts';
import { type Body, RawConnection } from '../../support/clients/raw-client.ts';
import { until } from '../../support/until.ts';
import { type WideBatchOptions, wideBatch } from '../../support/wide-batches.ts';

const clock = vi.hoisted(() => ({ ms: 0, nowMs: (): number => clock.ms, monotonicMs: (): number => clock.ms }));
vi.mock(import('../../../src/apis/races/racing-apis.ts'), async (original) => {
  const actual = await original();
  const racingApis: typeof actual.racingApis = (apis, options) => actual.racingApis(apis, { ...options, clock });
  return { racingApis };
});

const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION';
const NOT_LEADER = 'NOT_LEADER_OR_FOLLOWER';
const LOADING = 'COORDINATOR_LOAD_IN_PROGRESS';
const DENIED = 'TOPIC_AUTHORIZATION_FAILED';

async function connect(address: string, clientId = 'app') {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':').at(-1)) });
  onTestFinished(() => connection.close());
  const send = async (api: string, version: number, body: Body): Promise<Body> => {
    const answer = await connection.send({ api, version, body, clientId });
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  };
  const topic = async (name: string, allowAutoTopicCreation = false) =>
    first(await send('Metadata', 9, { topics: [{ name }], allowAutoTopicCreation }), 'topics');
  return {
    connection,
    send,
    topic,
    lookUp: async (name: string, creates = false) => errorOf(await topic(name, creates)),
    create: (name: string, numPartitions = 1) =>
      send('CreateTopics', 5, { timeoutMs: 20_000, topics: [{ name, numPartitions, replicationFactor: 1 }] }),
    write: async (name: string, value = 'a', options?: WideBatchOptions) =>
      errorOf(await new PlainClient(connection).produce(name, batchOf(value, options))),
  };
}

function batchOf(value: string, options?: WideBatchOptions): Buffer {
  return wideBatch([{ timestamp: BigInt(Date.now()), key: 'k', value }], options);
}

async function start(options: Parameters<typeof Broker.start>[0] = {}) {
  const broker = await Broker.start({
    port: 0,
    ephemeral: true,
    shortcuts: false,
    topics: [{ name: 'old' }],
    ...options,
  });
  onTestFinished(() => broker.stop());
  return { broker, ...(await connect(broker.bootstrapServers)) };
}

async function otherEvents(broker: Broker) {
  return (await broker.events()).filter(({ kind }) => kind !== 'topic-created');
}

async function twice<T>(request: () => Promise<T>): Promise<T[]> {
  return [await request(), await request()];
}

describe('first requests', () => {
  it('fail once, without an event that blames the client', async () => {
    const { broker, lookUp, send } = await start();
    const errors = (...request: Parameters<typeof send>) => twice(async () => errorOf(await send(...request)));
    expect(await twice(() => lookUp('auto', true))).toEqual([UNKNOWN, 'NONE']);
    expect(await errors('InitProducerId', 4, { transactionalId: null })).toEqual([LOADING, 'NONE']);
    for (const keyType of [0, 1])
      expect(await errors('FindCoordinator', 3, { key: 'a', keyType })).toEqual(['COORDINATOR_NOT_AVAILABLE', 'NONE']);
    expect(await errors('OffsetFetch', 7, { groupId: 'a', topics: null })).toEqual([LOADING, 'NONE']);
    expect(await errors('InitProducerId', 4, { transactionalId: 'a', transactionTimeoutMs: 1000 })).toEqual([
      LOADING,
      'NONE',
    ]);
    expect(await otherEvents(broker)).toEqual([]);
  });

  it.each([
    ['succeeds', 'old', 'NONE', 'NONE'],
    ['does not reach the coordinator', 'missing', UNKNOWN, LOADING],
  ])('of a group follow a transactional commit that %s', async (_outcome, name, commitError, fetchError) => {
    const { send } = await start();
    const [, { producerId, producerEpoch }] = await twice(async () => {
      await send('FindCoordinator', 3, { key: 'a', keyType: 1 });
      return send('InitProducerId', 4, { transactionalId: 'a', transactionTimeoutMs: 60_000 });
    });
    await twice(() => send('FindCoordinator', 3, { key: 'a', keyType: 0 }));

    const transaction = { transactionalId: 'a', groupId: 'a', producerId, producerEpoch };
    await send('AddOffsetsToTxn', 3, transaction);
    const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    const committed = await send('TxnOffsetCommit', 3, { ...transaction, topics });
    expect(errorOf(first(committed, 'topics', 'partitions'))).toBe(commitError);
    expect(errorOf(await send('OffsetFetch', 7, { groupId: 'a', topics: null }))).toBe(fetchError);
  });

  const member = { groupId: 'b', memberId: 'AAAAAAAAAAAAAAAAAAAAAg', memberEpoch: 0 };
  it.each([
    ['DescribeGroups', 5, { groups: ['b'] }, 'NONE'],
    ['DescribeGroups', 6, { groups: ['b'] }, 'NONE'],
    ['ConsumerGroupDescribe', 0, { groupIds: ['b'] }, 'NONE'],
    ['ShareGroupDescribe', 1, { groupIds: ['b'] }, 'NONE'],
    ['StreamsGroupDescribe', 0, { groupIds: ['b'] }, 'NONE'],
    ['ShareGroupHeartbeat', 1, { ...member, subscribedTopicNames: ['old'] }, 'NONE'],
    ['DescribeShareGroupOffsets', 0, { groups: [{ groupId: 'b', topics: null }] }, 'NONE'],
    ['DeleteGroups', 2, { groupsNames: ['b'] }, 'NONE'],
    ['OffsetDelete', 0, { groupId: 'b', topics: [] }, 'NONE'],
    ['ShareGroupHeartbeat', 1, { ...member, groupId: '' }, LOADING],
    ['ListGroups', 4, {}, LOADING],
  ])('of a group follow %s v%i %j with %s', async (api, version, body, error) => {
    const { send } = await start();
    await twice(() => send('FindCoordinator', 3, { key: 'a', keyType: 0 }));
    await send(api, version, body);
    expect(errorOf(await send('OffsetFetch', 7, { groupId: 'a', topics: null }))).toBe(error);
  });

  it('of a transaction succeed once its coordinator has described one', async () => {
    const { send } = await start();
    await twice(() => send('FindCoordinator', 3, { key: 'a', keyType: 1 }));
    await send('DescribeTransactions', 0, { transactionalIds: ['a'] });
    expect(errorOf(await send('InitProducerId', 4, { transactionalId: 'a', transactionTimeoutMs: 1000 }))).toBe('NONE');
  });

  it('follow an emulated release with ZooKeeper', async () => {
    const { lookUp, send, create, write } = await start({ emulate: '2.8' });
    expect(await twice(() => lookUp('auto', true))).toEqual(['LEADER_NOT_AVAILABLE', 'NONE']);
    expect(errorOf(await send('InitProducerId', 4, { transactionalId: null }))).toBe('NONE');
    await create('new');
    expect([await lookUp('new'), await write('new')]).toEqual(['NONE', 'NONE']);
  });
});

describe('a new topic', () => {
  it('is unknown to every client until one of them retries, and then to none', async () => {
    const { broker, create, lookUp, write } = await start();
    await create('new');
    const other = await connect(broker.bootstrapServers, 'other');
    expect((await other.send('Metadata', 9, { topics: null }))['topics']).toMatchObject([{ name: 'old' }]);
    expect(await twice(() => lookUp('new'))).toEqual([UNKNOWN, 'NONE']);
    expect(await (await connect(broker.bootstrapServers, 'late')).lookUp('new')).toBe('NONE');
    expect(await twice(() => write('new'))).toEqual([NOT_LEADER, 'NONE']);
    expect(await otherEvents(broker)).toEqual([]);
  });

  it.each([
    ['DescribeTopicPartitions', 0, { topics: [{ name: 'new' }] }, ['topics'], UNKNOWN],
    ['DescribeConfigs', 4, { resources: [{ resourceType: 2, resourceName: 'new' }] }, ['results'], UNKNOWN],
    [
      'ListOffsets',
      7,
      { replicaId: -1, topics: [{ name: 'new', partitions: [{ timestamp: -1 }] }] },
      ['topics', 'partitions'],
      NOT_LEADER,
    ],
  ])('fails %s once', async (api, version, body, path, error) => {
    const { create, send, lookUp } = await start();
    await create('new');
    expect(await twice(async () => errorOf(first(await send(api, version, body), ...path)))).toEqual([error, 'NONE']);
    expect(await lookUp('new')).toBe('NONE');
  });

  it('is ready after the time limit', async () => {
    const { create, lookUp, write } = await start();
    await Promise.all([create('a'), create('b')]);
    clock.ms += RACE_LIMIT_MS - 1;
    expect(await lookUp('a')).toBe(UNKNOWN);
    clock.ms += 1;
    expect([await lookUp('b'), await write('b')]).toEqual(['NONE', 'NONE']);
  });

  it("is ready at once if it comes from a start option, a test operation or Ottla's command", async () => {
    const { broker, create, lookUp, write } = await start();
    await Promise.all([create('old'), create('again')]);
    await broker.deleteTopic('again');
    await broker.createTopic('again');
    const command = await connect(broker.bootstrapServers);
    await command.send('ApiVersions', 3, { clientSoftwareName: 'ottla', clientSoftwareVersion: '1' });
    await command.create('own');
    for (const name of ['old', 'again', 'own'])
      expect([await lookUp(name), await write(name)], name).toEqual(['NONE', 'NONE']);
  });

  it('hides only the added partitions after CreatePartitions', async () => {
    const { send, topic, write } = await start();
    await send('CreatePartitions', 2, { timeoutMs: 20_000, topics: [{ name: 'old', count: 3, assignments: null }] });
    expect(await write('old')).toBe('NONE');
    expect(await twice(async () => ((await topic('old'))['partitions'] as Body[]).length)).toEqual([1, 3]);
  });

  it('has one race in a cluster, in which kafkajs stores every record once', async () => {
    const cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true, shortcuts: false });
    onTestFinished(() => cluster.stop());
    const brokers = cluster.bootstrapServers.split(',');
    const [a, b, c] = await Promise.all(brokers.map((address) => connect(address)));
    await a!.create('new', 3);
    for (const address of brokers) {
      const command = await connect(address);
      await command.send('ApiVersions', 3, { clientSoftwareName: 'ottla', clientSoftwareVersion: '1' });
      await until(
        () => command.send('Metadata', 9, { topics: null }),
        (body) => first(body, 'topics') !== undefined,
      );
    }
    expect([await b!.lookUp('new'), await c!.lookUp('new'), await a!.lookUp('new')]).toEqual([UNKNOWN, 'NONE', 'NONE']);
    const values = [...'abcdefg'];
    await (await kafkajsProducer(brokers)).send({ topic: 'new', messages: values.map((value) => ({ value })) });
    expect((await cluster.records('new')).map(({ value }) => String(value)).sort()).toEqual(values);
  });
});

async function kafkajsProducer(brokers: string[]) {
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  return producer;
}

describe('a write to a new topic', () => {
  it.each([true, false])('is not overtaken by its pipeline (idempotent: %s)', async (isIdempotent) => {
    const { create, write } = await start();
    await create('new');
    const pipeline = () =>
      Promise.all(
        [0, 1, 2].map((n) =>
          write('new', `${n}`, isIdempotent ? { producerId: 1n, producerEpoch: 0, baseSequence: n } : {}),
        ),
      );
    expect(await twice(pipeline)).toEqual([Array(3).fill(NOT_LEADER), Array(3).fill('NONE')]);
  });

  it('may be retried with other bytes after a backoff', async () => {
    const { create, write } = await start();
    await create('new');
    expect(await write('new', 'a')).toBe(NOT_LEADER);
    clock.ms += PIPELINE_PAUSE_MS;
    expect(await write('new', 'b')).toBe('NONE');
  });

  it('is stored if its producer would reorder the retry', async () => {
    const { create, send, write } = await start();
    await send('ApiVersions', 3, { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2' });
    await Promise.all([create('plain'), create('idempotent')]);
    expect(await write('plain')).toBe('NONE');
    expect(await write('idempotent', 'a', { producerId: 1n, producerEpoch: 0, baseSequence: 0 })).toBe(NOT_LEADER);
  });

  it('is stored if it has acks=0', async () => {
    const { broker, create, connection, lookUp } = await start();
    await create('new');
    const topicData = [{ name: 'new', partitionData: [{ index: 0, records: batchOf('a') }] }];
    void connection.send({ api: 'Produce', version: 9, body: { acks: 0, topicData } });
    expect(await lookUp('new')).toBe('NONE');
    expect(await broker.records('new', { atLeast: 1 })).toHaveLength(1);
  });

  it('never fails in part for kafkajs', async () => {
    const { broker, create } = await start();
    await create('new');
    const topicMessages = ['old', 'new'].map((topic) => ({ topic, messages: [{ value: 'a' }] }));
    await (await kafkajsProducer([broker.bootstrapServers])).sendBatch({ topicMessages });
    for (const { topic } of topicMessages) expect(await broker.records(topic)).toHaveLength(1);
  });
});

it('delays a grant, but neither an earlier grant nor a denial', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const { broker, send, write } = await start({ config });
  const createAcl = (principal: string, permissionType: number = PERMISSION_TYPES.ALLOW) => {
    const acl = { resourceType: 2, resourceName: 'old', resourcePatternType: 3, host: '*', operation: 2 };
    return send('CreateAcls', 2, { creations: [{ ...acl, principal, permissionType }] });
  };
  await createAcl('User:other');
  clock.ms += RACE_LIMIT_MS;
  await createAcl('User:*');
  expect(await twice(() => write('old'))).toEqual([DENIED, 'NONE']);
  await createAcl('User:ANONYMOUS');
  expect(await write('old')).toBe('NONE');
  expect(await otherEvents(broker)).toEqual([]);
  await createAcl('User:ANONYMOUS', PERMISSION_TYPES.DENY);
  expect(await twice(() => write('old'))).toEqual([DENIED, DENIED]);
});

it('limits the number of open races', () => {
  const races = new RaceTable(clock);
  for (let n = 0; n < RACES_MAX; n++) races.apply({ kind: 'open', key: `${n}` });
  expect(races.apply({ kind: 'open', key: 'next' })).toBe(false);
  clock.ms += RACE_LIMIT_MS;
  expect(races.apply({ kind: 'open', key: 'next' })).toBe(true);
});

it('shows kafkajs new partitions at once, because it drops the records for those that it does not know', async () => {
  const { broker, send } = await start();
  const kafka = new Kafka({
    brokers: [broker.bootstrapServers],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await send('CreatePartitions', 2, { timeoutMs: 20_000, topics: [{ name: 'old', count: 3, assignments: null }] });
  await producer.send({ topic: 'old', messages: [{ partition: 2, value: 'x' }] });
  await producer.disconnect();

  expect(await broker.records('old')).toHaveLength(1);
});
