// Seeds in real processes, which can be killed and which `ottla wait` can observe.
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Broker, connect } from '../../../src/index.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePortRow, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

const RECORD_COUNT = 500;
const folder = temporaryFolder('seeds');
// Each batch holds one record, so that seeding takes many requests.
const SEED = ['--topic', 'orders:1::max.message.bytes=100', '--seed', `orders=${folder.path}/orders.jsonl`];

beforeAll(() => {
  const lines = Array.from({ length: RECORD_COUNT }, (_, index) => JSON.stringify({ value: { index } }));
  writeFileSync(`${folder.path}/orders.jsonl`, lines.join('\n'));
});
afterAll(() => folder.remove());

function start(port: number, ...args: string[]) {
  const ottla = startProcess(process.execPath, [ottlaMainPath(), '--port', String(port), ...SEED, ...args]);
  onTestFinished(() => ottla.stop());
  return ottla;
}

async function offsetsAfterWait(port: number) {
  await runOrThrow(process.execPath, [ottlaMainPath(), 'wait', '--port', String(port), '--timeout', '120']);
  const kafka = await connect(`localhost:${port}`);
  return (await kafka.topic('orders')).partitions;
}

it('a start that follows a kill -9 during seeding has the whole seed, once', async () => {
  const port = await freePortRow(1);
  const data = `${folder.path}/data`;
  const segment = `${data}/orders-0/${'0'.repeat(20)}.log`;
  const killed = start(port, '--data-dir', data);
  await expect
    .poll(() => existsSync(segment) && statSync(segment).size > 0, { interval: 2, timeout: 120_000 })
    .toBe(true);
  await killed.stop('SIGKILL');
  start(port, '--data-dir', data);
  expect(await offsetsAfterWait(port)).toMatchObject([{ startOffset: 0, endOffset: RECORD_COUNT }]);
});

it('--partitioner hashes the keys of a seed', async () => {
  const port = await freePortRow(1);
  writeFileSync(`${folder.path}/keyed.jsonl`, '{"key":"a","value":1}');
  const seed = ['--topic', 'keyed:6', '--seed', `keyed=${folder.path}/keyed.jsonl`];
  start(port, '--ephemeral', ...seed, '--partitioner', 'librdkafka');
  await offsetsAfterWait(port);
  expect(await (await connect(`localhost:${port}`)).records('keyed')).toMatchObject([{ partition: 3 }]);
});

it('ottla wait returns only when a cluster has the whole seed', async () => {
  const port = await freePortRow(3);
  start(port, '--brokers', '3', '--ephemeral', '--override', 'default.replication.factor=1');
  expect(await offsetsAfterWait(port)).toMatchObject([{ endOffset: RECORD_COUNT }]);
});

it('a cluster that restarts warns of an expired seed', async () => {
  const port = await freePortRow(2);
  const args = ['--brokers', '2', '--data-dir', `${folder.path}/expired`, '--override', 'log.retention.ms=1'];
  const first = start(port, ...args);
  await offsetsAfterWait(port);
  await first.stop();
  const second = start(port, ...args);
  await offsetsAfterWait(port);
  await until(() => second.output().includes('to load the seed again'));
});

it('a cluster ages an old seed and an old snapshot from their loading, also after a restart', async () => {
  const old = { value: 'old', timestamp: Date.now() - 30 * 86_400_000 };
  writeFileSync(`${folder.path}/old.jsonl`, JSON.stringify(old));
  const source = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'copied', records: [old] }] });
  onTestFinished(() => source.stop());
  const file = `${folder.path}/old.json`;
  await runOrThrow(process.execPath, [ottlaMainPath(), 'snapshot', 'export', file, '-b', source.bootstrapServers]);

  const port = await freePortRow(2);
  const settings = ['log.initial.task.delay.ms=0', 'log.retention.check.interval.ms=10'];
  const args = [
    '--brokers',
    '2',
    '--data-dir',
    `${folder.path}/old`,
    ...settings.flatMap((each) => ['--override', each]),
  ];
  for (const content of [['--from', file, '--seed', `seeded=${folder.path}/old.jsonl`], []]) {
    const ottla = start(port, ...args, ...content);
    await offsetsAfterWait(port);
    const kafka = await connect(`localhost:${port}`);
    await kafka.createTopic(`written-${content.length}`, { partitions: 2 });
    await kafka.produce(
      `written-${content.length}`,
      [0, 1].map((partition) => ({ ...old, partition })),
    );
    await until(async () => (await kafka.records(`written-${content.length}`)).length === 0);
    for (const topic of ['seeded', 'copied'])
      expect(await kafka.records(topic)).toMatchObject([{ timestamp: old.timestamp }]);
    await ottla.stop();
  }
});
