import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { DelayNotes } from '../../../../src/apis/evidence/delay-notes.ts';
import { Broker } from '../../../../src/index.ts';
import { failureReport } from '../../../../src/local/fixtures/failure-report.ts';
import { ALL_PERMISSIONS } from '../../../../src/security/authorization/permissions.ts';
import { initialDelays } from '../../../../src/toolkit/control-api/explain/initial-delays.ts';
import { askBroker, RawStreamsMember } from '../../../support/clients/streams-member.ts';

const CAUSE = 'initial-rebalance-delay';
const CLASSIC = 'group.initial.rebalance.delay.ms';
const STREAMS = 'streams.initial.rebalance.delay.ms';

vi.setConfig({ testTimeout: 120_000 });
beforeEach(() => void vi.stubEnv('OTTLA_SHORTCUTS', 'minimal'));
afterEach(() => void vi.unstubAllEnvs());

async function start(options: object = {}) {
  const topics = [{ name: 'orders', records: [{ value: 'a' }] }];
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics, ...options });
  onTestFinished(() => kafka.stop());
  const consume = async () => {
    const client = new Kafka({ ...kafka.kafkajsConfig(), logLevel: logLevel.NOTHING });
    const consumer = client.consumer({ groupId: 'crm', maxWaitTimeInMs: 20 });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await new Promise((resolve) => consumer.run({ autoCommit: false, eachMessage: async (each) => resolve(each) }));
    await consumer.disconnect();
  };
  const delays = async (of = {}) => (await kafka.explain(of)).findings.filter(({ cause }) => cause === CAUSE);
  return { kafka, consume, delays, port: Number(kafka.bootstrapServers.split(':').at(-1)) };
}

test.each([{}, { brokers: 3, shortcuts: false }])('reports a past delay until a reset (%o)', async (options) => {
  const { kafka, consume, delays } = await start(options);
  await consume();
  expect(await failureReport(kafka)).toMatch(/"crm" by at least 3000 ms.*wait longer.*ms=0.*\n.*COORDINATOR_NOT_AV/);
  expect(await delays({ group: 'crm' })).toMatchObject([{ group: 'crm', problem: false }]);
  expect(await delays({ group: 'other' })).toEqual([]);
  await kafka.reset();
  expect(await delays()).toEqual([]);
});

test('reports a running delay, and after a reset only if another member joins it', async () => {
  const { kafka, delays, port } = await start({ config: { [CLASSIC]: 600_000 } });
  await kafka.seek('crm', { topic: 'orders', to: 'earliest' });
  const protocols = [{ name: 'range', metadata: Buffer.alloc(10) }];
  const join = { groupId: 'crm', sessionTimeoutMs: 60_000, protocolType: 'consumer', protocols };
  for (let round = 0; round < 2; round++) {
    askBroker(port, 'JoinGroup', { ...join, rebalanceTimeoutMs: 600_000 }, 2).catch(() => undefined);
    await vi.waitFor(
      () => expect(kafka.waitFor({ group: 'crm', members: 9, timeoutMs: 0 })).rejects.toThrow(`${CLASSIC}=0`),
      60_000,
    );
    expect((await delays())[0].message).toContain('600000 ms');
    expect((await kafka.explain()).text).toContain('Every member has joined');
    await kafka.reset();
    expect(await delays()).toEqual([]);
  }
});

test.each([{ config: { [CLASSIC]: 0 } }, { shortcuts: true, config: { [CLASSIC]: 1 } }])(
  'reports no delay with %j',
  async (options) => {
    const { consume, delays } = await start(options);
    await consume();
    expect(await delays()).toEqual([]);
  },
);

test.each([
  [{}, null, [`set group.${STREAMS}=0`]],
  [{ [`group.${STREAMS}`]: 0 }, null, []],
  [{ [`group.${STREAMS}`]: 0 }, '1000', [`set ${STREAMS}=0`]],
  [{}, '0', []],
])(
  'a streams group on a broker with %j, and with its own delay %s, gets the remedies %j',
  async (config, value, remedies) => {
    const { delays, port } = await start({ config });
    const resources = [{ resourceType: 32, resourceName: 'app', configs: [{ name: STREAMS, value }] }];
    if (value !== null) await askBroker(port, 'IncrementalAlterConfigs', { resources });
    await askBroker(port, 'FindCoordinator', { key: 'app' }, 0);
    const { activeTasks } = await new RawStreamsMember('app').heartbeat(port, {
      rebalanceTimeoutMs: 60_000,
      topology: { subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'] }] },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
    });
    expect(activeTasks).toHaveLength(remedies.length === 0 ? 1 : 0);
    expect(await delays()).toMatchObject(remedies.map((text) => ({ remedy: expect.stringContaining(text) })));
  },
);

test('one finding names the latest groups that the caller may describe', async () => {
  const notes = new DelayNotes();
  for (let n = 1; n <= 5; n++) notes.add({ groupId: `g${n}`, source: 'classic', delayMs: 3000, timeMs: n });
  const cluster = { memberIds: () => [1], call: async () => [...notes.byGroup.values()] };
  const permissions = { ...ALL_PERMISSIONS, allowsSilently: (_operation, _type, name) => name !== 'g4' };
  expect(await initialDelays(cluster, permissions, null)).toMatchObject([
    { message: expect.stringContaining('groups "g5", "g3", "g2" and 1 more') },
  ]);
});

test('only `relevant` leaves out finished groups, and a delay does not count towards its limit', async () => {
  const { kafka, consume } = await start({ config: { [CLASSIC]: 1 } });
  const finish = (group) => kafka.seek(group, { topic: 'orders', to: 'latest' });
  const finished = async (options) => (await kafka.explain(options)).text.match(/committed everything/g) ?? [];
  await consume();
  await Promise.all(['crm', 'a', 'b'].map(finish));
  expect(await finished({ relevant: true })).toHaveLength(3);
  await finish('c');
  expect(await finished({ relevant: true })).toHaveLength(0);
  expect(await finished({})).toHaveLength(4);
});
