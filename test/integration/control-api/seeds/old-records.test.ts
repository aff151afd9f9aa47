import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { temporaryFolder } from '../../../support/processes.ts';

const MONTH_AGO = Date.now() - 30 * 86_400_000;
const records = [0, 1].map((value) => ({ key: 'k', value, timestamp: MONTH_AGO + value }));
const topics = [{ name: 'orders', records }];
const config = {
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 10,
  'ottla.reset.enable': true,
};

function folder(): string {
  const { path, remove } = temporaryFolder('old-records');
  onTestFinished(remove);
  return path;
}

async function start(options) {
  const kafka = await Broker.start({ port: 0, config, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

const timesOf = async (kafka, topic = 'orders') => (await kafka.records(topic)).map(({ timestamp }) => timestamp);

/** Old records that a client writes expire as on Kafka, which shows that retention has run. */
async function expectKept(kafka): Promise<void> {
  for (let pass = 0; pass < 2; pass++) {
    await kafka.produce('written', records);
    await vi.waitFor(async () => expect(await timesOf(kafka, 'written')).toEqual([]), { timeout: 10_000 });
  }
  expect(await timesOf(kafka)).toEqual([MONTH_AGO, MONTH_AGO + 1]);
}

describe.each([undefined, 3])('records with old timestamps (brokers: %s)', (brokers) => {
  it('age from the loading of their seed, which a reset repeats', async () => {
    const kafka = await start({ brokers, ephemeral: true, topics });
    await expectKept(kafka);
    await kafka.advance('6d');
    await kafka.reset();
    await kafka.advance('6d');
    await expectKept(kafka);
    await kafka.advance('2d');
    expect(await timesOf(kafka)).toEqual([]);
  });

  it('outlive a restart, with or without their seed, and after a reset', async () => {
    const warnings: string[] = [];
    const options = { brokers, dataDir: folder(), logger: { warn: (message: string) => warnings.push(message) } };
    await (await start({ ...options, topics })).stop();
    const second = await start({ ...options, topics });
    await expectKept(second);
    await second.reset();
    await second.stop();
    await expectKept(await start(options));
    expect(warnings.filter((message) => message.includes('seed'))).toEqual([]);
  });

  it('age from the loading of their snapshot, also after a restart', async () => {
    const source = await start({ ephemeral: true, config: {} });
    await source.produce('orders', records);
    const from = await source.snapshot();
    await source.reset(from);
    await source.advance('6d');
    expect(await timesOf(source)).toHaveLength(2);

    const dataDir = folder();
    const copy = await start({ brokers, dataDir, from });
    await expectKept(copy);
    await copy.stop();
    await expectKept(await start({ brokers, dataDir }));
  });
});

it('keeps an old seed whose segment a client has continued with an old record', async () => {
  const kafka = await start({ ephemeral: true, topics });
  await kafka.produce('orders', [{ value: 2, timestamp: MONTH_AGO + 2 }]);
  await kafka.advance('1d');
  expect(await timesOf(kafka)).toHaveLength(3);
});

it('compacts an old seed no earlier than a new one', async () => {
  const kafka = await start({ ephemeral: true, topics: [{ ...topics[0], configs: { 'cleanup.policy': 'compact' } }] });
  await kafka.advance('6d');
  expect(await timesOf(kafka)).toHaveLength(2);
  await kafka.advance('2d');
  expect(await timesOf(kafka)).toEqual([MONTH_AGO + 1]);
});

it('refuses to start if the times of loading are unreadable, and says how to go on', async () => {
  const dataDir = folder();
  await (await start({ dataDir, topics })).stop();
  writeFileSync(`${dataDir}/ottla-boundaries.json`, '{');
  await expect(start({ dataDir })).rejects.toThrow(/ottla-boundaries.json is corrupt. Restore or delete it/);
  rmSync(`${dataDir}/ottla-boundaries.json`);
  const kafka = await start({ dataDir });
  await vi.waitFor(async () => expect(await timesOf(kafka)).toEqual([]), { timeout: 10_000 });
});
