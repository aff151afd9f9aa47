// No check may pass because its evidence was lost.

import { expect, onTestFinished, test } from 'vitest';
import { HABITS_MAX } from '../../../../src/apis/evidence/client-habits.ts';
import { EVENTS_PER_KIND_MAX } from '../../../../src/base/recent-events.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { batchOf } from '../../../support/disks/logs.ts';
import { until } from '../../../support/until.ts';
import { PATIENT, wireClient } from '../faults/wire-client.ts';

async function start(options = {}) {
  const topics = [{ name: 'orders', partitions: 2 }, { name: 'paid' }];
  const kafka = await Broker.start({ port: 0, ephemeral: true, brokers: 1, topics, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

async function asManyClients({ bootstrapServers }, count, request) {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) });
  for (let n = 0; n < count; n++) await connection.send({ ...request, clientId: `c${n}` });
  connection.close();
}

const gapsOf = async (kafka) => (await kafka.advice()).filter(({ kind }) => kind === 'incomplete');

test('faults and events can be checked while every broker is down, and a held request ends with its broker', async () => {
  const kafka = await start();
  const held = await kafka.fault({ api: 'ListGroups', hold: true });
  await kafka.fault({ api: 'Fetch' });
  const response = (await wireClient(kafka.bootstrapServers)).send('ListGroups', 4);
  await held.hit(PATIENT);
  await kafka.kill(1);
  expect(await response).toBe('closed');
  await expect(kafka.verifyFaults()).rejects.toMatchObject({ code: 'OTTLA_FAULT_NOT_HIT' });
  expect(await kafka.faults()).toMatchObject([{ hits: 1, held: 0, nodeIds: [] }, { hits: 0 }]);
  expect(await kafka.events({ kind: 'fault-hit' })).toHaveLength(1);
});

test('a disk stays full across a restart, until the reset', async () => {
  const kafka = await start();
  await kafka.fault({ disk: 'full' });
  await kafka.restart(1);
  await expect(kafka.produce('paid', [{ value: 'a' }])).rejects.toThrow('has filled the disk');
  await kafka.reset();
  await kafka.produce('paid', [{ value: 'a' }]);
});

test('a cursor stays exact across a restart, and reports a broker that has lost its events', async () => {
  const page = async ({ bootstrapServers }, after = '') =>
    (await fetch(`http://${bootstrapServers}/api/v1/events?kind=topic-created${after && `&after=${after}`}`)).json();
  const kafka = await start();
  const { cursor } = await page(kafka);
  await kafka.createTopic('later');
  await kafka.restart(1);
  expect(await page(kafka, cursor)).toMatchObject({ events: [{ topic: 'later' }], dropped: false });
  expect(await page(await start(), cursor)).toMatchObject({ dropped: true });
});

test('events() is not empty because the matching events were dropped', async () => {
  const kafka = await start();
  await kafka.fault({ api: 'ListGroups', times: 'always' });
  await asManyClients(kafka, EVENTS_PER_KIND_MAX + 1, { api: 'ListGroups', version: 4, body: {} });
  await expect(kafka.events({ clientId: 'c0' })).rejects.toMatchObject({ code: 'OTTLA_LIMIT_EXCEEDED' });
  for (const narrower of [
    { kind: 'rebalance' },
    { since: Date.now() + 1 },
    { nodeId: 2 },
    { group: 'c0' },
    { topic: 'none' },
    { transactionalId: 'none' },
    { clientId: 'none' },
  ]) {
    expect(await kafka.events({ clientId: 'c0', ...narrower })).toEqual([]);
  }
  await kafka.reset();
  expect(await kafka.events({ clientId: 'c0' })).toEqual([]);
});

test('advice says that notes were dropped', async () => {
  const kafka = await start();
  const topicData = [{ name: 'paid', partitionData: [{ index: 0, records: batchOf(['a']) }] }];
  const request = { api: 'Produce', version: 12, body: { acks: -1, timeoutMs: 60_000, topicData } };
  await asManyClients(kafka, HABITS_MAX + 1, request);
  expect(await gapsOf(kafka)).toMatchObject([{ evidence: expect.stringContaining('dropped') }]);
  await kafka.reset();
  expect(await kafka.advice()).toEqual([]);
});

test('advice says that retention has deleted the keys that it would compare', async () => {
  const kafka = await start();
  for (const clientId of ['a', 'b'])
    await (await wireClient(kafka.bootstrapServers, clientId)).produce('orders', 'v', { batch: { nowMs: Date.now() } });
  await kafka.restart(1);
  expect(await gapsOf(kafka)).toEqual([]);
  await kafka.advance('8d');
  expect(await gapsOf(kafka)).toMatchObject(['a', 'b'].map((clientId) => ({ clientId, topic: 'orders' })));
});

test('chaos continues after a restart with its report and history, until a reset', async () => {
  const kafka = await start();
  const chaos = await kafka.chaos({ seed: 1, kinds: ['delay'], intensity: 'harsh' });
  const writeUntilMoreThan = async (count) => {
    const app = await wireClient(kafka.bootstrapServers);
    const write = () => app.produce('paid', 'a').then(async () => (await kafka.chaosStatus()).run.faultCount);
    return until(write, (faultCount) => faultCount > count);
  };
  await kafka.produce('orders', [{ value: 'a' }]);
  await (await wireClient(kafka.bootstrapServers, 'early')).produce('paid', 'a');
  const before = await writeUntilMoreThan(0);
  await kafka.restart(1);
  await writeUntilMoreThan(before);
  const check = { from: 'orders', to: 'paid', id: { expression: '"a"' }, guarantee: 'exactly-once' };
  await expect(kafka.verifyDelivery(check)).rejects.toThrow('Client "early" wrote an output');
  await kafka.restart(1);
  await kafka.reset();
  expect((await kafka.chaosStatus()).run).toBeNull();
  expect((await chaos.stop()).faultCount).toBeGreaterThan(before);
});

test('the events of a broker that is down are shown only to callers that may see them', async () => {
  const users = ['admin', 'bob'].map((username) => ({ username, password: 'secret' }));
  const kafka = await start({ brokers: 3, users, acl: true });
  await kafka.addAcls({ principal: 'bob', operations: ['DESCRIBE'], cluster: true });
  await kafka.addAcls({ principal: 'bob', producer: true, topic: 'paid' });
  await kafka.kill(1);
  const bob = await connect(kafka.bootstrapServers.split(',')[1], users[1]);
  const filter = { kind: 'topic-created', nodeId: 1 };
  expect(await kafka.events(filter)).toHaveLength(2);
  expect(await bob.events(filter)).toMatchObject([{ topic: 'paid' }]);
});
