// Each library's consumer runs with a flaw, which must do its harm, and then with the remedy of `ottla explain`, which must end it.
//
// A program's arguments are LIBRARY ADDRESS PURPOSE REMEDY. It reads the topic orders in the group billing, and prints each value.
// The purpose selects its flaw. Its handler blocks at the value "slow" until the file "release" exists.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { describe, test, vi } from 'vitest';
import { mayLackCodec, settingFor } from '../../../src/toolkit/control-api/advice/remedies.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { SETTINGS } from './followed.ts';
import { COMPRESSOR, commandOf, installedBy, PROGRAMS } from './settings/programs.ts';

// These tests mostly wait.
vi.setConfig({ maxConcurrency: 4, testTimeout: 400_000 });

/** This is longer than the timeouts of the flawed programs, and than the intervals of the cured ones. */
const WATCH_MS = 4000;
/** These libraries have no poll interval, so a slow handler is removed only in a rebalance. */
const WITHOUT_POLL_INTERVAL = ['kafkajs', 'nestjs', 'sarama', 'franz-go'];
const config = { 'offsets.topic.num.partitions': 1, 'group.min.session.timeout.ms': 1000 };

async function startsAtEarliest({ start, produce, eventually, isCured, expect }) {
  await produce('early');
  const { values } = start();
  await eventually(() => produce('late').then(() => values.includes('late')));
  expect(values.includes('early')).toBe(isCured);
}

const readsCodec =
  (codec) =>
  async ({ kafka, library, start, produce, eventually, isCured, expect }) => {
    expect(mayLackCodec({ library }, codec)).toBe(true);
    await produce('plain');
    const { values, output } = start();
    await eventually(() => values.includes('plain'));
    const [command, ...args] = toolsOf(COMPRESSOR);
    await runOrThrow(command, [...args, kafka.bootstrapServers, codec, 'compressed']);
    const refusal = new RegExp(`${codec} compression`, 'i');
    await eventually(() => values.includes('compressed') || refusal.test(output()));
    expect(values.includes('compressed')).toBe(isCured);
  };

const SCENARIOS = {
  earliest: startsAtEarliest,
  earliestWithoutGroup: startsAtEarliest,
  async poll({ kafka, library, start, produce, eventually, happens, isRemoved, isCommitted, release, isCured }) {
    await produce('slow');
    const { values } = start();
    await eventually(() => values.includes('slow'));
    if (WITHOUT_POLL_INTERVAL.includes(library)) {
      start();
      await eventually(async () => (await kafka.events()).filter(({ kind }) => kind === 'member-joined').length > 1);
    }
    await happens(isRemoved, !isCured);
    release();
    if (isCured) await eventually(isCommitted);
  },
  async session({ start, produce, eventually, happens, isRemoved, isCured }) {
    await produce('first');
    const { values, child } = start();
    await eventually(() => values.includes('first'));
    child.kill('SIGSTOP');
    await happens(isRemoved, !isCured);
  },
  async rejoin({ kafka, library, start, produce, eventually, isRemoved, isCommitted, isCured, expect }) {
    await produce('first');
    start();
    await eventually(isCommitted);
    start();
    await eventually(async () => (await kafka.events()).filter(({ kind }) => kind === 'member-joined').length > 1);
    await eventually(async () => (await kafka.groups())[0].state === 'Stable');
    expect(await isRemoved()).toBe(!isCured);
    const problems = (await kafka.explain({ group: 'billing' })).findings.filter(({ problem }) => problem);
    expect(problems).toMatchObject(
      isCured ? [] : [{ cause: 'rebalancing', remedy: settingFor({ library }, 'rejoin') }],
    );
  },
  async commit({ start, produce, eventually, happens, isCommitted, isCured }) {
    await produce('first');
    const { values } = start();
    await eventually(() => values.includes('first'));
    await happens(isCommitted, isCured);
  },
  async 'metadata-age'({ kafka, admin, start, produce, eventually, happens, isCommitted, isCured }) {
    await produce('first');
    const { values } = start();
    await eventually(isCommitted);
    // librdkafka asks for metadata once more shortly after it has joined.
    await sleep(2000);
    await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 2 }] });
    await kafka.produce('orders', [{ value: 'added', partition: 1 }]);
    await happens(() => values.includes('added'), isCured);
  },
  async 'share-records'({ kafka, start, eventually, isCured, expect }) {
    // A lower max.poll.records alone has no effect, because the broker acquires whole batches.
    const { values } = isCured ? start() : start('Lower max.poll.records');
    const batch = Array.from({ length: 10 }, () => ({ value: 'job' }));
    const first = () => values.find((line) => line.startsWith('acquired'));
    await eventually(() => kafka.produce('orders', batch).then(first));
    expect(first()).toBe(isCured ? 'acquired 1' : 'acquired 10');
  },
  'codec-snappy': readsCodec('snappy'),
  'codec-lz4': readsCodec('lz4'),
  'codec-zstd': readsCodec('zstd'),
};

async function prepare(library, purpose, remedy, { expect, onTestFinished }) {
  const env = { ...process.env, ...(await installedBy(remedy)) };
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders' }], config, onStop: onTestFinished });
  const admin = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING }).admin();
  await admin.connect();
  onTestFinished(() => admin.disconnect());
  const folder = temporaryFolder('settings');
  onTestFinished(folder.remove);
  const started = [];
  const outputs = () => started.map((each) => each.output().slice(-1500)).join('\n');
  const eventually = (check) =>
    vi.waitFor(async () => expect(await check(), outputs()).toBeTruthy(), { timeout: 120_000, interval: 250 });
  return {
    kafka,
    admin,
    eventually,
    start(text = remedy) {
      const [command, ...args] = commandOf(library, kafka.bootstrapServers, purpose, text);
      const values = [];
      const running = startProcess(command, args, { cwd: folder.path, env, onStdoutLine: (line) => values.push(line) });
      onTestFinished(() => running.stop('SIGKILL'));
      started.push(running);
      return { ...running, values };
    },
    produce: (value) => kafka.produce('orders', [{ value }]),
    release: () => writeFileSync(join(folder.path, 'release'), ''),
    async happens(check, isExpected) {
      if (isExpected) return eventually(check);
      await sleep(WATCH_MS);
      expect(await check(), outputs()).toBe(false);
    },
    isRemoved: async () =>
      (await kafka.events()).some(({ kind }) => ['member-left', 'member-timed-out'].includes(kind)),
    async isCommitted() {
      const [{ partitions }] = await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] });
      return partitions.some(({ offset }) => offset === '1');
    },
  };
}

for (const library of new Set(Object.values(SETTINGS).flat())) {
  const program = [PROGRAMS[library], COMPRESSOR].find(({ kind }) => kind === 'missing') ?? PROGRAMS[library];
  describe.skipIf(program.kind !== 'ready').concurrent(suiteTitle(library, program), () => {
    for (const purpose of Object.keys(SETTINGS).filter((each) => SETTINGS[each].includes(library))) {
      for (const isCured of [false, true]) {
        // aiokafka lacks zstd only before Python 3.14, whose standard library has it.
        if (library === 'aiokafka' && purpose === 'codec-zstd' && !isCured) continue;
        test(`${purpose}: ${isCured ? 'the remedy ends the harm' : 'the flaw does harm'}`, async (context) => {
          const tools = await prepare(library, purpose, isCured ? settingFor({ library }, purpose) : '', context);
          await SCENARIOS[purpose]({ ...tools, library, isCured, expect: context.expect });
        });
      }
    }
  });
}
