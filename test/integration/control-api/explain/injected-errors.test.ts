import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { RACE_NOTES_MAX, RaceNotes } from '../../../../src/apis/evidence/race-notes.ts';
import { Broker } from '../../../../src/index.ts';
import { failureReport } from '../../../../src/local/fixtures/failure-report.ts';
import { ALL_PERMISSIONS } from '../../../../src/security/authorization/permissions.ts';
import { injectedErrors } from '../../../../src/toolkit/control-api/explain/injected-errors.ts';
import type { ClusterLinks } from '../../../../src/toolkit/control-api/link/cluster-links.ts';

// The races' clock stands still, so a slow machine loses them too.
vi.mock(import('../../../../src/apis/races/racing-apis.ts'), async (original) => {
  const actual = await original();
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const racingApis: typeof actual.racingApis = (apis, options) => actual.racingApis(apis, { ...options, clock });
  return { racingApis };
});

async function start(options: object = {}) {
  const broker = await Broker.start({ port: 0, ephemeral: true, shortcuts: false, ...options });
  const brokers = broker.bootstrapServers.split(',');
  const kafka = new Kafka({ brokers, clientId: 'shop', logLevel: logLevel.NOTHING, connectionTimeout: 30_000 });
  const clients = {
    admin: kafka.admin(),
    consumer: kafka.consumer({ groupId: 'g' }),
    producer: kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, transactionalId: 't' }),
  };
  onTestFinished(async () => {
    for (const client of Object.values(clients)) await client.disconnect();
    await broker.stop();
  });
  const lines = async () => (await broker.explain()).text.split('\n').filter((line) => line.includes('on purpose'));
  return { broker, lines, ...clients };
}

test.each([{}, { brokers: 3 }])('reports injected errors until a reset (%o)', { timeout: 120_000 }, async (options) => {
  const { broker, lines, admin, consumer, producer } = await start(options);
  await expect(consumer.subscribe({ topic: 'auto' })).rejects.toThrow('does not host');
  await expect(admin.createTopics({ topics: [{ topic: 'new' }] })).rejects.toThrow('does not host');
  await (await producer.transaction()).abort();

  expect(await lines()).toEqual([
    expect.stringMatching(/UNKNOWN_TOPIC.*Metadata.*"shop".*"new".*only sometimes.*may be.*createTopics\(\).*minimal/),
    expect.stringMatching(/UNKNOWN_TOPIC.*Metadata.*"shop".*"auto".*always.*subscribe\(\).*Create the topic/),
    expect.stringMatching(/LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE.*InitProducerId, FindCoordinator/),
  ]);
  expect(await failureReport(broker)).toContain((await lines())[0]);
  await broker.reset();
  expect(await lines()).toEqual([]);
});

test('reports a delayed grant', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const { lines, admin, consumer } = await start({ config, topics: ['old'] });
  const acl = {
    resourceType: 2,
    resourceName: 'old',
    resourcePatternType: 3,
    host: '*',
    operation: 2,
    permissionType: 3,
  };
  await admin.createAcls({ acl: [{ ...acl, principal: 'User:other' }] });
  await admin.describeAcls(acl);
  await admin.createAcls({ acl: [{ ...acl, principal: 'User:*' }] });
  await expect(consumer.subscribe({ topic: 'old' })).rejects.toThrow('Not authorized');
  expect((await lines())[0]).toMatch(/TOPIC_AUTHORIZATION_FAILED.*"old".*sometimes.*DescribeAcls/);
});

test('keeps the latest notes, and shows only those that the caller may describe', async () => {
  const notes = new RaceNotes();
  const race = { situation: 'new-topic', api: 'Metadata', error: null, clientId: 'a\n' } as const;
  const flags = { library: null, isCreator: false, wasRetried: false, isCleared: false };
  for (let n = 0; n <= RACE_NOTES_MAX; n++) notes.add({ ...race, ...flags, topic: `t${n}`, timeMs: n });
  const cluster = { memberIds: () => [1], call: async () => notes.all } as unknown as ClusterLinks;
  const seenWith = (...names: string[]) =>
    injectedErrors(cluster, { ...ALL_PERMISSIONS, allowsSilently: (_operation, _type, name) => names.includes(name) });

  expect(await seenWith('t1')).toEqual([]);
  expect(await seenWith('kafka-cluster', 't0', 't1')).toMatchObject([
    { message: expect.stringContaining('(client "a\\n" for topic "t1")') },
  ]);
});
