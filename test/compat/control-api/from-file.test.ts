// `--from` in real processes, which can be killed and which `ottla wait` can observe.
import { existsSync, writeFileSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Broker, connect, type Testkit } from '../../../src/index.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePortRow, run, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';

const PARTITIONS = 12;
const folder = temporaryFolder('from');
const file = `${folder.path}/state.json`;
const SETTINGS = ['--override', 'offsets.topic.num.partitions=3'];
let expected: Awaited<ReturnType<typeof stateOf>>;

async function stateOf(kafka: Testkit) {
  return {
    records: (await kafka.records('orders')).map((record) => ({ ...record, value: record.text() })),
    configs: (await kafka.topic('orders')).configs,
    offsets: (await kafka.group('billing')).partitions,
    maxBytes: (await kafka.brokerConfigs('all')).find(({ name }) => name === 'message.max.bytes')?.value,
  };
}

beforeAll(async () => {
  const records = Array.from({ length: 240 }, (_, value) => ({ value, partition: value % PARTITIONS }));
  const topics = [{ name: 'orders', partitions: PARTITIONS, replicas: 3, configs: { 'retention.ms': -1 }, records }];
  const source = await Broker.start({ brokers: 3, port: 0, ephemeral: true, topics });
  try {
    await source.seek('billing', { topic: 'orders', to: { offset: 5 } });
    await source.setBrokerConfigs('all', { 'message.max.bytes': 2_000_000 });
    await runOrThrow(process.execPath, [ottlaMainPath(), 'snapshot', 'export', file, '-b', source.bootstrapServers]);
    expected = await stateOf(source);
  } finally {
    await source.stop();
  }
  writeFileSync(`${folder.path}/seed.jsonl`, '{"value":"seed"}\n');
});
afterAll(() => folder.remove());

describe.each([1, 3])('with --brokers %i', (brokers) => {
  const commandLine = (port: number, args: string[]) => [
    ...[ottlaMainPath(), '--brokers', String(brokers), '--port', String(port)],
    ...SETTINGS,
    ...args,
  ];
  const failure = (...args: string[]) => run(process.execPath, commandLine(0, args));
  const refusal = (text: string) => ({ exitCode: 1, stderr: expect.stringContaining(text) });

  async function start(...args: string[]) {
    const port = await freePortRow(brokers);
    const ottla = startProcess(process.execPath, commandLine(port, args));
    onTestFinished(() => ottla.stop());
    return { ottla, port };
  }

  async function afterWait(port: number) {
    await runOrThrow(process.execPath, [ottlaMainPath(), 'wait', '--port', String(port), '--timeout', '120']);
    return connect(`localhost:${port}`);
  }

  it('is complete when ottla wait returns, and is the state that reset restores', async () => {
    const seeds = ['orders', 'extra'].flatMap((topic) => ['--seed', `${topic}=${folder.path}/seed.jsonl`]);
    const kafka = await afterWait((await start('--ephemeral', '--from', file, ...seeds)).port);
    expect(await stateOf(kafka)).toEqual(expected);
    expect(await kafka.topic('orders')).toMatchObject({ replicas: brokers });
    expect(await kafka.produce('orders', [{ value: 'later' }])).toMatchObject([{ offset: 20 }]);
    await kafka.seek('billing', { topic: 'orders', to: 'latest' });
    await kafka.reset();
    // A reset appends the records at new offsets.
    const { records, offsets } = await stateOf(kafka);
    expect(records.map(({ value }) => value)).toEqual(expected.records.map(({ value }) => value));
    expect(offsets.map(({ lag }) => lag)).toEqual(Array(PARTITIONS).fill(15));
    expect(await kafka.records('extra')).toHaveLength(1);
  });

  it('holds an early client, needs no HTTP API, and fills only a new directory', async () => {
    const data = ['--data-dir', `${folder.path}/data-${brokers}`];
    const { ottla, port } = await start(...data, '--from', file, '--override', 'ottla.http.enable=false');
    const retry = { retries: 10_000, initialRetryTime: 5, maxRetryTime: 5 };
    const admin = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, retry }).admin();
    onTestFinished(() => admin.disconnect());
    await admin.connect();
    expect((await admin.fetchTopicOffsets('orders')).map(({ high }) => high)).toEqual(Array(PARTITIONS).fill('20'));
    await admin.disconnect();
    await ottla.stop();

    expect(await failure(...data, '--from', file)).toMatchObject(refusal('--from needs a new data directory'));
    expect(await stateOf(await afterWait((await start(...data)).port))).toEqual(expected);
  });

  it('refuses a directory whose copy was interrupted by kill -9', async () => {
    // The copy may finish before the signal arrives, and is then repeated.
    for (let attempt = 0; ; attempt++) {
      const path = `${folder.path}/killed-${brokers}-${attempt}`;
      const { ottla } = await start('--data-dir', path, '--from', file);
      const log = `${path}${brokers === 1 ? '' : '/broker-1'}/orders-0`;
      await expect.poll(() => existsSync(log), { interval: 1, timeout: 120_000 }).toBe(true);
      await ottla.stop('SIGKILL');
      if (!existsSync(`${path}/unfinished-copy.txt`) && attempt < 10) continue;
      for (const args of [[], ['--from', file]]) {
        expect(await failure('--data-dir', path, ...args)).toMatchObject(refusal('holds only a part of a snapshot'));
      }
      return;
    }
  });

  it('creates no directory if the file is missing', async () => {
    const path = `${folder.path}/unused`;
    expect(await failure('--data-dir', path, '--from', 'absent.json')).toMatchObject(refusal('there is no such file'));
    expect(existsSync(path)).toBe(false);
  });
});
