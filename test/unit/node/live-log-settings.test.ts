/**
 * Changes each log setting while the log is open: as a topic config, as a broker config and as a cluster default. The log's behaviour
 * before and after shows that the change took effect.
 */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { type TopicConfigName, topicConfigSynonyms } from '../../../src/config/definitions/topic-configs.ts';
import { InlineCompaction } from '../../../src/log/cleaner/inline-compaction.ts';
import type { CompactionRunner } from '../../../src/log/cleaner/log-cleaner.ts';
import type { LogDirectory } from '../../../src/log/directory/log-directory.ts';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import type { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { cleanerSettings } from '../../../src/node/settings/cleaner-settings.ts';
import { TopicSettings } from '../../../src/node/settings/topic-settings.ts';
import * as batch from '../../../src/wire/records/record-batch.ts';
import type { BatchOptions } from '../../../src/wire/records/records.ts';
import { allSettled } from '../../support/budgets.ts';
import { letClean, startCleaner } from '../../support/disks/compaction.ts';
import { batchOf, openLog, readAll, readBatches, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { testBrokerConfig } from '../config/fixture.ts';

type Route = 'the topic' | 'this broker' | 'the cluster';

interface Scene {
  readonly disk: SimulatedDisk;
  readonly time: VirtualTime;
  readonly directory: LogDirectory;
  readonly log: PartitionLog;
}

/** Exercises the log and returns what it observed. It can be called repeatedly. */
type Act = (scene: Scene) => Promise<unknown>;

const NEVER = '9223372036854775807';
/** All values have the same length, so only the settings affect their stored size. */
let counter = 100_000_000;

/** Appends a batch with one record, and returns the append result. */
async function send(
  scene: Scene,
  options: Partial<BatchOptions> & { size?: number; key?: string; ageMs?: number } = {},
) {
  const { log, time } = scene;
  const { size = 10, key = null, ageMs = 0, ...rest } = options;
  const value = Buffer.from(`${counter++}`.padEnd(size, '.'));
  const records = [{ timestamp: time.nowMs() - ageMs, key: key === null ? null : Buffer.from(key), value }];
  const result = log.appendAsLeader(batchOf([], { nowMs: time.nowMs(), records, ...rest }), {
    leaderEpoch: 0,
    origin: 'client',
  });
  if (result.kind !== 'failed') await result.written;
  return result;
}

const errorOf = async (result: ReturnType<typeof send>) => {
  const answer = await result;
  return answer.kind === 'failed' ? answer.error : 'NONE';
};

async function pause(): Promise<void> {
  for (let i = 0; i < 20; i++) await null;
}

/** Returns the number of segments that these batches add. */
async function rolls(scene: Scene, batches: readonly { readonly afterMs?: number; readonly size?: number }[]) {
  scene.log.roll();
  const before = scene.log.segmentCount;
  for (const { afterMs = 0, size = 10 } of batches) {
    scene.time.advance(afterMs);
    await send(scene, { size });
  }
  return scene.log.segmentCount - before;
}

/** Checks whether compaction removes the first of two records with the same key. */
const compacts =
  (waitMs = 0): Act =>
  async (scene) => {
    const key = `${counter}`;
    await send(scene, { key });
    scene.log.roll();
    await send(scene, { key });
    scene.log.roll();
    scene.time.advance(waitMs);
    await letClean(scene.time);
    return (await readAll(scene.log)).filter((record) => String(record.key) === key).length === 1;
  };

const expires: Act = async (scene) => {
  await send(scene);
  scene.log.roll();
  scene.time.advance(2000);
  return scene.log.deleteOldSegments(scene.log.logEndOffset) > 0;
};

/** Returns the stored size of a batch that the broker compresses. */
const compressed: Act = async (scene) => {
  const value = Buffer.from(Array.from({ length: 4000 }, (_, i) => `${(i * 7919) % 1000},${i % 17}`).join(';'));
  const result = await send(scene, { records: [{ timestamp: scene.time.nowMs(), key: null, value }] });
  return result.kind === 'appended' ? result.sizeInBytes : result.kind;
};

interface Row {
  readonly name: TopicConfigName;
  /** The setting's values before and after the change. */
  readonly from: string;
  readonly to: string;
  /** Other settings of the topic. */
  readonly beside?: Readonly<Record<string, string>>;
  readonly act: Act;
  readonly before: unknown;
  readonly after: unknown;
}

const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
const FOR_EVER = { 'retention.ms': '-1' };
/** Any size matches, but it must be larger before the change. */
const aSize = expect.any(Number);

const rows: readonly Row[] = [
  { name: 'retention.ms', from: '-1', to: '1000', act: expires, before: false, after: true },
  { name: 'retention.bytes', from: '-1', to: '0', beside: FOR_EVER, act: expires, before: false, after: true },
  {
    ...{ name: 'max.decompressed.message.bytes', from: '2000', to: '500', before: 'NONE', after: 'INVALID_RECORD' },
    act: (scene) => errorOf(send(scene, { size: 1000, compressionType: 'gzip' })),
  },
  {
    ...{ name: 'segment.ms', from: '604800000', to: '1000', before: 0, after: 1 },
    act: (scene) => rolls(scene, [{}, { afterMs: 1001 }]),
  },
  {
    // The fake random source always picks half of the maximum jitter.
    ...{ name: 'segment.jitter.ms', from: '0', to: '400', beside: { 'segment.ms': '1000' }, before: 0, after: 1 },
    act: (scene) => rolls(scene, [{}, { afterMs: 900 }]),
  },
  {
    ...{ name: 'segment.bytes', from: '2097152', to: '1048576', before: 0, after: 1 },
    act: (scene) => rolls(scene, [{ size: 500_000 }, { size: 500_000 }, { size: 500_000 }]),
  },
  {
    ...{ name: 'segment.index.bytes', from: '1000', to: '24', beside: { 'index.interval.bytes': '0' } },
    ...{ before: 0, after: 1, act: (scene) => rolls(scene, [{}, {}, {}, {}]) },
  },
  {
    ...{ name: 'index.interval.bytes', from: '4096', to: '0', before: 0, after: 3 },
    act: async (scene) => {
      await rolls(scene, [{}, {}, {}, {}]);
      scene.log.roll();
      const index = scene.disk.list('/data/t-0').findLast((name) => /^\d+\.index$/.test(name))!;
      return scene.disk.stat(`/data/t-0/${index}`).size / 8;
    },
  },
  {
    ...{ name: 'file.delete.delay.ms', from: '60000', to: '10', before: true, after: false },
    act: async (scene) => {
      const offset = scene.log.logEndOffset;
      await send(scene);
      scene.log.roll();
      scene.log.deleteSegmentsBefore(offset + 1);
      scene.time.advance(20);
      await allSettled();
      const name = `${String(offset).padStart(20, '0')}.log.deleted`;
      return scene.disk.list('/data/t-0').includes(name);
    },
  },
  {
    ...{
      name: 'cleanup.policy',
      from: 'delete',
      to: 'compact',
      before: ['NONE', false],
      after: ['INVALID_RECORD', true],
    },
    beside: { 'min.cleanable.dirty.ratio': '0' },
    act: async (scene) => [await errorOf(send(scene)), await compacts()(scene)],
  },
  {
    ...{ name: 'min.cleanable.dirty.ratio', from: '1', to: '0', beside: { 'cleanup.policy': 'compact' } },
    ...{ act: compacts(), before: false, after: true },
  },
  {
    ...{ name: 'min.compaction.lag.ms', from: '100000000', to: '0', beside: COMPACTED },
    ...{ act: compacts(), before: false, after: true },
  },
  {
    ...{ name: 'max.compaction.lag.ms', from: NEVER, to: '1000', act: compacts(5000), before: false, after: true },
    beside: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '1' },
  },
  {
    ...{
      name: 'delete.retention.ms',
      from: '86400000',
      to: '5000',
      before: 86_400_000,
      after: 5000,
      beside: COMPACTED,
    },
    act: async (scene) => {
      const key = Buffer.from(`${counter}`);
      await send(scene, { records: [{ timestamp: scene.time.nowMs(), key, value: null }] });
      scene.log.roll();
      await letClean(scene.time);
      return Number(batch.deleteHorizonMs((await readBatches(scene.log)).at(-1)!, 0)) - scene.time.nowMs();
    },
  },
  {
    ...{ name: 'max.message.bytes', from: '1000', to: '100', before: 'NONE', after: 'MESSAGE_TOO_LARGE' },
    act: (scene) => errorOf(send(scene, { size: 200 })),
  },
  {
    ...{ name: 'compression.type', from: 'producer', to: 'zstd', before: 'none', after: 'zstd' },
    act: async (scene) => {
      await send(scene);
      return batch.compressionType(batch.attributes((await readBatches(scene.log)).at(-1)!, 0));
    },
  },
  ...(
    [
      ['gzip', '1', '9'],
      ['zstd', '1', '9'],
    ] as const
  ).map(([codec, from, to]) => ({
    ...{ name: `compression.${codec}.level` as const, from, to, beside: { 'compression.type': codec } },
    ...{ act: compressed, before: aSize, after: aSize },
  })),
  {
    ...{ name: 'message.timestamp.type', from: 'CreateTime', to: 'LogAppendTime', before: false, after: true },
    act: async (scene) => {
      const result = await send(scene, { ageMs: 50 });
      const isLogAppendTime = result.kind === 'appended' && result.logAppendTimeMs === scene.time.nowMs();
      expect((await readAll(scene.log)).at(-1)!.logAppendTime).toBe(isLogAppendTime);
      return isLogAppendTime;
    },
  },
  {
    ...{ name: 'message.timestamp.before.max.ms', from: NEVER, to: '1000', before: 'NONE', after: 'INVALID_TIMESTAMP' },
    act: (scene) => errorOf(send(scene, { ageMs: 1001 })),
  },
  {
    ...{
      name: 'message.timestamp.after.max.ms',
      from: '3600000',
      to: '1000',
      before: 'NONE',
      after: 'INVALID_TIMESTAMP',
    },
    act: (scene) => errorOf(send(scene, { ageMs: -1001 })),
  },
  {
    ...{ name: 'flush.messages', from: NEVER, to: '1', before: false, after: true },
    act: async (scene) => {
      await send(scene);
      return scene.log.flushedEndOffset === scene.log.logEndOffset;
    },
  },
  {
    ...{ name: 'flush.ms', from: NEVER, to: '500', before: false, after: true },
    act: async (scene) => {
      await send(scene);
      scene.time.advance(500);
      await pause();
      return scene.log.flushedEndOffset === scene.log.logEndOffset;
    },
  },
];

/** Holds the broker's settings, and changes them at each level. */
class Settings {
  readonly #broker = testBrokerConfig();
  readonly #topic: Map<string, string>;
  readonly #dynamic = { broker: new Map<string, string>(), clusterDefault: new Map<string, string>() };
  readonly #settings: TopicSettings;

  constructor(topic: Readonly<Record<string, string>>) {
    this.#topic = new Map(Object.entries(topic));
    const configs = { topic: () => this.#topic };
    // Only the topic's configs are read.
    this.#settings = new TopicSettings(this.#broker, () => ({ configs }) as unknown as MetadataImage);
  }

  get current(): LogConfig {
    return this.#settings.of('t');
  }

  set(route: Route, name: TopicConfigName, text: string | null): void {
    if (route === 'the topic') {
      if (text === null) this.#topic.delete(name);
      else this.#topic.set(name, text);
      this.#settings.forget('t');
      return;
    }
    const values = route === 'this broker' ? this.#dynamic.broker : this.#dynamic.clusterDefault;
    const brokerName = topicConfigSynonyms[name]![0]!.name;
    if (text === null) values.delete(brokerName);
    else values.set(brokerName, text);
    const { ignored } = this.#broker.update(this.#dynamic);
    expect(ignored).toEqual([]);
    this.#settings.forgetAll();
  }
}

async function open(config: LogConfig): Promise<Scene> {
  const time = new VirtualTime();
  const disk = new SimulatedDisk({ nowMs: () => time.nowMs() });
  const random = { nextInt: (bound: number) => Math.floor(bound / 2), bytes: (count: number) => Buffer.alloc(count) };
  const { directory, log } = await openLog(disk, config, { time, random });
  startCleaner(directory, disk, time);
  return { disk, time, directory, log };
}

describe.each(rows)('$name', ({ name, from, to, beside = {}, act, before, after }) => {
  test.each<Route>(['the topic', 'this broker', 'the cluster'])(
    'of %s takes effect on an open log, and can be reverted',
    async (route) => {
      const settings = new Settings(beside);
      settings.set(route, name, from);
      const scene = await open(settings.current);
      const first = await act(scene);
      expect(first).toEqual(before);

      settings.set(route, name, to);
      scene.log.updateConfig(settings.current);
      const second = await act(scene);
      expect(second).toEqual(after);
      expect(second).not.toEqual(first);
      if (before === aSize) expect(Number(second)).toBeLessThan(Number(first));

      settings.set(route, name, from);
      scene.log.updateConfig(settings.current);
      expect(await act(scene)).toEqual(first);
      await scene.directory.close({ brokerEpoch: 1 });
    },
  );

  test("of the topic overrides the broker's, which overrides the cluster default", () => {
    const settings = new Settings(beside);
    const resolved = (route: Route, text: string | null) => {
      settings.set(route, name, text);
      return settings.current;
    };
    const none = settings.current;
    const [asFrom, asTo] = [resolved('the cluster', from), resolved('the cluster', to)];
    expect(asFrom).not.toEqual(asTo);
    expect(resolved('this broker', from)).toEqual(asFrom);
    expect(resolved('the topic', to)).toEqual(asTo);
    expect(resolved('this broker', null)).toEqual(asTo);
    expect(resolved('the cluster', from)).toEqual(asTo);
    expect(resolved('the topic', null)).toEqual(asFrom);
    expect(resolved('the cluster', null)).toEqual(none);
  });
});

test('each setting of a log is in the table above', async () => {
  const config = new Settings({}).current;
  const fields = new Set<string>();
  for (const { name, from, to, beside = {} } of rows) {
    const settings = new Settings(beside);
    settings.set('the topic', name, from);
    const before = settings.current;
    settings.set('the topic', name, to);
    const after = settings.current;
    for (const field of Object.keys(config) as (keyof LogConfig)[]) {
      if (!isDeepStrictEqual(before[field], after[field])) fields.add(field);
    }
  }
  // These settings belong to the partition leader and to elections, not to the log.
  const others = ['minInsyncReplicas', 'uncleanLeaderElectionEnable'];
  expect([...fields, ...others].sort()).toEqual(Object.keys(config).sort());
});

describe('changing flush.ms while records are unsynced', () => {
  async function unsynced(flushMs: number) {
    const time = new VirtualTime();
    const { log, directory } = await openLog(new SimulatedDisk(), { flushMs }, { time });
    const idle = time.scheduledCount;
    await send({ log, time, directory, disk: new SimulatedDisk() });
    const isSynced = async (afterMs: number) => {
      time.advance(afterMs);
      await pause();
      return log.flushedEndOffset === log.logEndOffset;
    };
    return { log, time, idle, isSynced };
  }

  test('shortens a wait of an hour or an unlimited one', async () => {
    for (const flushMs of [3_600_000, Number.MAX_SAFE_INTEGER]) {
      const { log, isSynced } = await unsynced(flushMs);
      expect(await isSynced(1000)).toBe(false);
      log.updateConfig({ ...log.config, flushMs: 500 });
      expect(await isSynced(499)).toBe(false);
      expect(await isSynced(1)).toBe(true);
    }
  });

  test('to 0 syncs them at once', async () => {
    const { log, isSynced } = await unsynced(3_600_000);
    log.updateConfig({ ...log.config, flushMs: 0 });
    expect(await isSynced(0)).toBe(true);
  });

  test('to the maximum cancels the sync, which changing another setting does not', async () => {
    const { log, time, idle, isSynced } = await unsynced(1000);
    log.updateConfig({ ...log.config, retentionMs: 5 });
    expect(time.scheduledCount).toBe(idle + 1);
    log.updateConfig({ ...log.config, flushMs: Number.MAX_SAFE_INTEGER });
    expect(time.scheduledCount).toBe(idle);
    expect(await isSynced(3_600_000)).toBe(false);
  });
});

describe('the settings of the cleaner', () => {
  type CleanerName =
    | 'log.cleaner.backoff.ms'
    | 'log.cleaner.dedupe.buffer.size'
    | 'log.cleaner.io.buffer.load.factor'
    | 'log.cleaner.io.buffer.size'
    | 'log.cleaner.io.max.bytes.per.second';

  /** Each call of `clean` makes the log dirty, and returns the settings that the cleaner passed to its runner. */
  async function cleaned() {
    const broker = testBrokerConfig('log.cleaner.backoff.ms=1000');
    const time = new VirtualTime();
    const disk = new SimulatedDisk({ nowMs: () => time.nowMs() });
    const config = new Settings(COMPACTED).current;
    const { directory, log } = await openLog(disk, config, { time });
    const scene = { disk, time, directory, log };
    const inline = new InlineCompaction(disk, time);
    const told: { [name in CleanerName]?: number }[] = [];
    const runner: CompactionRunner = {
      start(job, options) {
        told.push({
          'log.cleaner.dedupe.buffer.size': job.dedupeBufferSize,
          'log.cleaner.io.buffer.load.factor': job.dedupeBufferLoadFactor,
          'log.cleaner.io.buffer.size': 2 * job.ioStepSize,
          'log.cleaner.io.max.bytes.per.second': options.bytesPerSecond,
        });
        return inline.start(job, options);
      },
    };
    startCleaner(directory, disk, time, { settings: () => cleanerSettings(broker.current), runner });
    const clean = async () => {
      await send(scene, { key: 'k' });
      log.roll();
      const startMs = time.nowMs();
      const count = told.length;
      while (told.length === count) {
        time.advance(100);
        await pause();
      }
      const afterMs = time.nowMs() - startMs;
      for (let turn = 0; turn < 20; turn++) {
        // A throttled cleaning needs the clock to advance.
        time.advance(log.isCleaning ? 1 : 0);
        await pause();
      }
      return { ...told.at(-1), 'log.cleaner.backoff.ms': afterMs };
    };
    return { broker, directory, clean };
  }

  test.each<readonly [CleanerName, number]>([
    ['log.cleaner.backoff.ms', 5000],
    ['log.cleaner.dedupe.buffer.size', 2_097_152],
    ['log.cleaner.io.buffer.load.factor', 0.5],
    ['log.cleaner.io.buffer.size', 65_536],
    ['log.cleaner.io.max.bytes.per.second', 1_000_000_000],
  ])('%s takes effect with the next cleaning, and can be reverted', async (name, value) => {
    for (const scope of ['broker', 'clusterDefault'] as const) {
      const { broker, directory, clean } = await cleaned();
      const before = await clean();
      const change = (texts: readonly (readonly [string, string])[]) => {
        const none = new Map<string, string>();
        expect(broker.update({ broker: none, clusterDefault: none, [scope]: new Map(texts) }).ignored).toEqual([]);
        directory.cleanerSettingsChanged();
      };
      change([[name, String(value)]]);
      expect(await clean()).toEqual({ ...before, [name]: value });
      change([]);
      expect(await clean()).toEqual(before);
      await directory.close({ brokerEpoch: 1 });
    }
  });
});
