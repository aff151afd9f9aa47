import { expect, it, onTestFinished } from 'vitest';
import { totalLag } from '../../../../src/toolkit/console/groups/lag-history.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { securedClient } from '../../../support/clients/secured-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { call } from '../../control-api/http/http-client.ts';

const PATIENT = { timeout: 60_000 };
const values = (count: number, partition: number) => Array(count).fill({ value: 'v', partition });
const ORDERS = { name: 'orders', partitions: 3, records: [0, 1, 2].flatMap((partition) => values(100, partition)) };

async function startMember(bootstrapServers: string, groupId: string, topics: string[], options = {}) {
  const consumer = securedClient(bootstrapServers, {}).consumer({ groupId, maxWaitTimeInMs: 100 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topics, ...options });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  await consumer.run({ eachMessage: async () => undefined, ...options });
  await fetched;
  return consumer;
}

it.for(['broker', 'cluster'] as const)('counts from where a group started, in every list (%s)', async (kind) => {
  const kafka = await startTestkit(kind, { topics: [ORDERS] });
  const [address] = kafka.bootstrapServers.split(',');
  const cli = clientCli('--bootstrap', address!);
  const get = async (path: string) => (await call(address!, `GET /api/v1/${path}`)).json;
  const lagsOf = async (id: string) => {
    const find = (groups) => groups.find((group) => group.id === id);
    return [
      (await kafka.group(id)).lag,
      find(await get('group-overviews')).lag,
      find((await get('overview')).groups).topics[0].lag,
      JSON.parse(await outputOf(cli(`groups describe ${id} --json`))).lag,
      Number(new RegExp(`^${id}\\s.*\\s(\\d+)$`, 'm').exec(await outputOf(cli('groups')))?.[1]),
    ];
  };

  const fromEnd = await startMember(kafka.bootstrapServers, 'end', ['orders']);
  await expect.poll(() => lagsOf('end'), PATIENT).toEqual(Array(5).fill(0));
  // It has the same client ID and has fetched everything, but a fetch position is no progress.
  await startMember(kafka.bootstrapServers, 'start', ['orders'], { fromBeginning: true, autoCommit: false });
  await expect.poll(() => lagsOf('start'), PATIENT).toEqual(Array(5).fill(300));

  await kafka.produce('orders', values(2, 0));
  await expect.poll(async () => (await kafka.group('end')).partitions[0]!.committedOffset, PATIENT).toBe(102);
  expect(await lagsOf('end')).toEqual(Array(5).fill(0));
  await fromEnd.disconnect();
  await kafka.produce('orders', values(5, 1));
  expect(await lagsOf('end')).toEqual(Array(5).fill(5));
});

it('is unknown while a member has not fetched, and counts from the start for a group without members', async () => {
  const kafka = await startTestkit('broker', { topics: [ORDERS] });
  await kafka.seek('billing', { topic: 'orders', partition: 0, to: 'latest' });
  const lags = async () => (await kafka.group('billing')).partitions.map(({ lag }) => lag);
  const consumer = securedClient(kafka.bootstrapServers, {}).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: 'orders' });
  consumer.on(consumer.events.GROUP_JOIN, () => consumer.pause([{ topic: 'orders' }]));
  await consumer.run({ eachMessage: async () => undefined });
  expect(await lags()).toEqual([0, null, null]);
  expect((await kafka.group('billing')).lag).toBe(200);
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  expect(await outputOf(cli('groups describe billing', { isTerminal: true }))).toMatch(/^lag +unknown$/m);
  expect(await outputOf(cli('groups'))).toMatch(/^billing\s.*\s-$/m);
  const { json: overviews } = await call(kafka.bootstrapServers, 'GET /api/v1/group-overviews');
  expect(overviews).toMatchObject([{ id: 'billing', lag: null }]);
  expect(totalLag(await kafka.group('billing'))).toBeNull();
  await consumer.disconnect();
  expect(await lags()).toEqual([0, 100, 100]);
});

it('is unknown in the list of a broker without the HTTP API', async () => {
  const kafka = await startTestkit('broker', { topics: [ORDERS], config: { 'ottla.http.enable': false } });
  await startMember(kafka.bootstrapServers, 'stuck', ['orders'], { fromBeginning: true, autoCommit: false });
  expect(await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)('groups'))).toMatch(/^stuck\s.*\s-$/m);
});

it('ignores the groups that read a deleted topic of the same name', async () => {
  const kafka = await startTestkit('broker', { topics: [ORDERS] });
  await (await startMember(kafka.bootstrapServers, 'earlier', ['orders'])).disconnect();
  await kafka.deleteTopic('orders');
  await kafka.createTopic('orders', { partitions: 3 });
  await kafka.produce('orders', ORDERS.records);
  await (await startMember(kafka.bootstrapServers, 'later', ['orders'])).disconnect();
  expect((await kafka.group('later')).partitions.map(({ lag }) => lag)).toEqual([0, 0, 0]);
});

it('seeks every subscribed topic, also one without a commit', async () => {
  const kafka = await startTestkit('broker', {
    topics: [{ name: 'orders' }, { name: 'refunds', records: values(3, 0) }],
  });
  const consumer = await startMember(kafka.bootstrapServers, 'billing', ['orders', 'refunds']);
  await kafka.produce('orders', values(1, 0));
  await expect.poll(async () => (await kafka.group('billing')).partitions[0]!.committedOffset, PATIENT).toBe(1);
  await consumer.disconnect();
  expect(await kafka.seek('billing', { to: 'earliest' })).toMatchObject([
    { topic: 'orders', committedOffset: 0 },
    { topic: 'refunds', committedOffset: 0 },
  ]);
});
