import { Kafka, logLevel } from 'kafkajs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { httpInsight } from '../../../../src/cli/client/connection/http-insight.ts';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, fetchFrom, write } from './clients.ts';

async function start(options = {}) {
  const ephemeral = !('dataDir' in options);
  const kafka = await Broker.start({ port: 0, ephemeral, config: CONFIG, topics: ['orders'], ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

const cliOf = (kafka) => clientCli('-b', kafka.bootstrapServers);
const fetched = async (kafka, offset: number) => fetchFrom(await clientOf(kafka.bootstrapServers), 'orders', offset);

it("gives a stopped group's consumer, which starts at the end, the record that follows the emptying", async () => {
  const kafka = await start();
  await write(kafka, 'orders', 'a', 'b');
  await kafka.seek('billing', { topic: 'orders', to: { offset: 1 } });
  await kafka.emptyTopic('orders');
  await write(kafka, 'orders', 'new');

  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
  onTestFinished(() => consumer.disconnect());
  const values: string[] = [];
  await consumer.subscribe({ topic: 'orders', fromBeginning: false });
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
  await until(() => values.length > 0);
  expect(values).toEqual(['new']);
});

it('redirects after the command too, but not after a trim', async () => {
  const kafka = await start();
  await write(kafka, 'orders', 'a', 'b');
  expect(await cliOf(kafka)('topics empty orders')).toMatchObject({
    exitCode: 0,
    stderr: expect.not.stringContaining('warning'),
  });
  expect(await fetched(kafka, 1)).toMatchObject({ error: 'NONE', firstOffset: null });
  await write(kafka, 'orders', 'c');
  expect(await fetched(kafka, 1)).toMatchObject({ error: 'NONE', firstOffset: 2 });
  await kafka.trimTopic('orders', { to: 'latest' });
  for (const offset of [1, 2]) expect(await fetched(kafka, offset)).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
});

it('lets the command redirect many partitions with one request', async () => {
  const http = vi.fn(async () => []);
  const redirects = [0, 1, 2].map((partition) => ({ partition, endOffset: partition + 1 }));
  expect(await httpInsight(http).redirectConsumers({ name: 'orders', topicId: '' }, redirects)).toBe(true);
  expect(http).toHaveBeenCalledOnce();
});

it('redirects in every partition after the command', async () => {
  const kafka = await start({ topics: [{ name: 'orders', partitions: 2 }] });
  await kafka.produce('orders', Array(2).fill({ value: 'a' }), { spread: true });
  await cliOf(kafka)('topics empty orders');
  expect(await fetched(kafka, 0)).toMatchObject({ error: 'NONE', firstOffset: null });
});

it('does not redirect in a partition that the command left alone', async () => {
  const kafka = await start({ topics: [{ name: 'orders', partitions: 2 }] });
  await kafka.produce('orders', Array(2).fill({ value: 'a' }), { spread: true });
  await cliOf(kafka)('topics empty orders --partition 1');
  await kafka.trimTopic('orders', { to: 'latest' });
  expect(await fetched(kafka, 0)).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
});

it('redirects after a restart', async () => {
  const { path: dataDir, remove } = temporaryFolder('emptied');
  onTestFinished(remove);
  const first = await start({ dataDir });
  await write(first, 'orders', 'a', 'b');
  await first.emptyTopic('orders');
  await write(first, 'orders', 'c');
  await first.stop();
  expect(await fetched(await start({ dataDir }), 0)).toMatchObject({ error: 'NONE', firstOffset: 2 });
});

it('redirects after a failover', async () => {
  const kafka = await start({ brokers: 3, topics: [{ name: 'orders', partitions: 1, replicas: 3 }] });
  const leaderOf = async () => (await kafka.topic('orders')).partitions[0].leader;
  await write(kafka, 'orders', 'a', 'b');
  await kafka.emptyTopic('orders');
  const addresses = kafka.bootstrapServers.split(',');
  await kafka.kill(await leaderOf());
  await write(kafka, 'orders', 'c');
  const bootstrapServers = addresses[(await leaderOf()) - 1];
  expect(await fetched({ bootstrapServers }, 0)).toMatchObject({ error: 'NONE', firstOffset: 2 });
});

it('does not redirect after an emptying that was refused', async () => {
  const kafka = await start({ topics: [{ name: 'orders', configs: { 'cleanup.policy': 'compact' } }] });
  await write(kafka, 'orders', 'a', 'b');
  await expect(kafka.emptyTopic('orders')).rejects.toThrow('is compacted');
  await kafka.setTopicConfigs('orders', { 'cleanup.policy': 'delete' });
  await kafka.trimTopic('orders', { to: { offset: 1 } });
  expect(await fetched(kafka, 0)).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
});

it('warns, and moves no offset, if the broker has no HTTP API', async () => {
  const kafka = await start({ config: { ...CONFIG, 'ottla.http.enable': false } });
  await write(kafka, 'orders', 'a', 'b');
  await kafka.seek('billing', { topic: 'orders', to: { offset: 1 } });
  const result = await cliOf(kafka)('topics empty orders');
  expect(result).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('follows its auto.offset.reset') });
  expect((await kafka.group('billing')).partitions).toMatchObject([{ committedOffset: 1 }]);
  expect(await kafka.records('orders')).toEqual([]);
});
