// Tests a broker with several log directories: placement, failures, and crashes during a move.
import { describe, expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { runToCompletion } from '../../../src/base/steps.ts';
import { ONE_UUID, ZERO_UUID } from '../../../src/base/uuid.ts';
import type { FileSystem } from '../../../src/io/file-system.ts';
import {
  LogDirectories,
  type LogDirectoriesOptions,
  type OfflineDirectory,
} from '../../../src/log/directory/log-directories.ts';
import { LogDirectoryLockedError } from '../../../src/log/storage-error.ts';
import { allSettled } from '../../support/budgets.ts';
import {
  append,
  batchOf,
  defaultLogConfig,
  NOW_MS,
  readAll,
  seededRandom,
  TOPIC_ID,
  VirtualTime,
} from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const ids = { '/a': 'aaaaaaaaaaaaaaaaaaaaaA', '/b': 'bbbbbbbbbbbbbbbbbbbbbA', '/c': 'cccccccccccccccccccccA' } as const;
type Path = keyof typeof ids;

const newDisk = () => new SimulatedDisk({ nowMs: () => NOW_MS });

class Directories {
  readonly offline: OfflineDirectory[] = [];
  readonly all: LogDirectories;

  constructor(
    fileSystem: FileSystem,
    paths: readonly Path[] = ['/a', '/b'],
    options: Partial<LogDirectoriesOptions> = {},
  ) {
    const time = new VirtualTime();
    this.all = LogDirectories.open({
      paths,
      fileSystem,
      clock: time,
      timer: time,
      random: seededRandom(),
      logger: silentLogger,
      producerIdExpirationMs: () => 86_400_000,
      recoveryPointCheckpointIntervalMs: 60_000,
      tailCacheBytesMax: 16_777_216,
      tailCacheBytesMaxPerLog: 1_048_576,
      openFilesMax: 100,
      onOffline: (failed) => this.offline.push(failed),
      ...options,
    });
    for (const directory of this.all.live) directory.identify(ids[directory.path as Path]);
  }

  /** `assigned` gives the directory that the metadata assigns to each partition. */
  async load(assigned: Readonly<Record<string, string>> = {}): Promise<this> {
    await this.all.loadLogs(({ topic, partition }) => ({
      config: defaultLogConfig,
      directoryId: assigned[`${topic}-${partition}`] ?? ZERO_UUID,
    }));
    return this;
  }

  create(partition: number, directoryId: string = ZERO_UUID, topic = 't') {
    return this.all.createLog({ topic, partition, topicId: TOPIC_ID, config: defaultLogConfig, directoryId });
  }

  where(partition: number, topic = 't'): string | undefined {
    return this.all.directoryOf(topic, partition)?.path;
  }
}

describe('a new log', () => {
  test('goes to the directory with the fewest logs', async () => {
    const { all } = await new Directories(newDisk()).load();
    const made = Array.from({ length: 5 }, (_, partition) =>
      all.createLog({ topic: 't', partition, topicId: TOPIC_ID, config: defaultLogConfig, directoryId: ZERO_UUID }),
    );
    expect(made.map(({ directory }) => directory)).toEqual(['/a/t-0', '/b/t-1', '/a/t-2', '/b/t-3', '/a/t-4']);
  });

  test('goes to the directory that the metadata or AlterReplicaLogDirs names', async () => {
    const directories = await new Directories(newDisk()).load();
    directories.create(0, ids['/b']);
    directories.all.prefer('t', 1, '/b');
    directories.create(1, ids['/a']);
    directories.create(2, ONE_UUID);
    expect([0, 1, 2].map((partition) => directories.where(partition))).toEqual(['/b', '/b', '/a']);
    expect(directories.all.directoryIdOf('t', 1)).toBe(ids['/b']);
    expect(directories.all.misplacedIn('t', 1, ids['/a'])).toBe(ids['/b']);
    expect(directories.all.misplacedIn('t', 1, ids['/b'])).toBeNull();
  });

  test('does not go into a cordoned directory, unless all are', async () => {
    const directories = await new Directories(newDisk()).load();
    expect(directories.all.cordon(['/a'])).toBe(true);
    expect(directories.all.cordon(['/a'])).toBe(false);
    directories.create(0);
    directories.create(1);
    expect([directories.where(0), directories.where(1)]).toEqual(['/b', '/b']);
    expect(directories.all.cordonedIds).toEqual([ids['/a']]);
    directories.all.cordon(['/a', '/b']);
    directories.create(2);
    expect(directories.where(2)).toBe('/a');
  });

  test('is not created if the assigned log may be in a failed directory', async () => {
    const disk = newDisk();
    disk.fault = ({ path }) => (path.startsWith('/b') ? 'EIO' : null);
    const directories = await new Directories(disk).load();
    expect(() => directories.create(0, ids['/b'])).toThrow(/may already exist in a failed directory \(\/b/);
    // This assignment predates directory ids.
    expect(() => directories.create(1, ZERO_UUID)).toThrow(/may already exist in a failed directory \(\/b/);
    directories.create(1, ONE_UUID);
    expect(directories.where(1)).toBe('/a');
  });

  test('is created if its assigned directory is no longer configured', async () => {
    const directories = await new Directories(newDisk()).load();
    directories.create(0, ids['/c']);
    expect(directories.where(0)).toBe('/a');
  });
});

describe('a failed directory', () => {
  test('leaves the others serving', async () => {
    const disk = newDisk();
    const directories = await new Directories(disk).load();
    const [one, other] = [directories.create(0, ids['/a']), directories.create(1, ids['/b'])];
    await append(one, batchOf(['x']));
    await append(other, batchOf(['x']));
    disk.fault = ({ kind, path }) => (kind === 'write' && path.startsWith('/b') ? 'EIO' : null);
    await expect(append(other, batchOf(['y']))).rejects.toThrow('EIO');
    expect(directories.offline).toMatchObject([{ path: '/b', directoryId: ids['/b'] }]);
    expect(directories.all.log('t', 1)).toBeUndefined();
    expect(other.offline).toBe(true);
    await append(one, batchOf(['y']));
    expect((await readAll(one)).map(({ value }) => String(value))).toEqual(['x', 'y']);
    expect(directories.all.live.map(({ path }) => path)).toEqual(['/a']);
    // The shutdown is not clean, because the broker cannot claim to have all of its data.
    await directories.all.close({ brokerEpoch: 7 });
    disk.fault = null;
    expect(new Directories(disk).all.cleanShutdownBrokerEpoch).toBeNull();
  });

  test('may fail before startup or while its logs are being opened', async () => {
    const disk = newDisk();
    const before = await new Directories(disk).load();
    for (const partition of [0, 1]) await append(before.create(partition), batchOf(['x']));
    await before.all.close({ brokerEpoch: 7 });
    for (const operation of ['read', 'list'] as const) {
      disk.fault = ({ kind, path }) => (kind === operation && path.startsWith('/b') ? 'EIO' : null);
      const after = await new Directories(disk).load();
      expect(after.offline.map(({ path }) => path)).toEqual(['/b']);
      expect(after.all.log('t', 0)?.logEndOffset).toBe(1);
      expect(after.all.log('t', 1)).toBeUndefined();
      await after.all.close({ brokerEpoch: 8 });
    }
    disk.fault = null;
    const repaired = await new Directories(disk).load();
    expect(repaired.all.log('t', 1)?.logEndOffset).toBe(1);
  });
});

describe('the broker epoch of the last clean shutdown', () => {
  const epochs = async (a: number | null, b: number | null) => {
    const disk = newDisk();
    for (const [path, brokerEpoch] of [
      ['/a', a],
      ['/b', b],
    ] as const) {
      const one = await new Directories(disk, [path]).load();
      if (brokerEpoch === null) one.all.abandon();
      else await one.all.close({ brokerEpoch });
    }
    return new Directories(disk).all.cleanShutdownBrokerEpoch;
  };

  test('is known only if all directories agree on it', async () => {
    expect(await epochs(5, 5)).toBe(5);
    expect(await epochs(5, 6)).toBe(-1);
    expect(await epochs(5, null)).toBeNull();
    expect(await epochs(null, null)).toBeNull();
  });
});

test('a directory that another broker uses fails the startup, and the other directories are unlocked', () => {
  const disk = newDisk();
  const other = new Directories(disk, ['/b']);
  expect(() => new Directories(disk)).toThrow(LogDirectoryLockedError);
  other.all.abandon();
  expect(new Directories(disk).all.live).toHaveLength(2);
});

describe('a log in two directories', () => {
  const twins = async () => {
    const disk = newDisk();
    for (const [path, count] of [
      ['/a', 3],
      ['/b', 2],
    ] as const) {
      const one = await new Directories(disk, [path]).load();
      const log = one.create(0);
      for (let i = 0; i < count; i++) await append(log, batchOf(['x']));
      await one.all.close({ brokerEpoch: 1 });
    }
    return disk;
  };

  test('is kept in the directory that the metadata names, and removed from the other', async () => {
    const disk = await twins();
    const directories = await new Directories(disk).load({ 't-0': ids['/b'] });
    expect(directories.where(0)).toBe('/b');
    expect(directories.all.log('t', 0)?.logEndOffset).toBe(2);
    expect(disk.list('/a').filter((name) => name.startsWith('t-0'))).toEqual([expect.stringMatching(/-delete$/)]);
  });

  test('is kept where it is further ahead, if both are named as future logs', async () => {
    const disk = await twins();
    for (const path of ['/a', '/b']) disk.rename(`${path}/t-0`, `${path}/t-0.${'0'.repeat(32)}-future`);
    const directories = await new Directories(disk).load({ 't-0': ids['/b'] });
    expect(directories.all.log('t', 0)?.logEndOffset).toBe(3);
    expect(directories.all.future('t', 0)?.directory.path).toBe('/b');
  });

  test('is not kept in the directory that has its future log, even if the metadata already names that directory', async () => {
    const disk = await twins();
    const moving = new Directories(disk, ['/b']);
    await moving.load({ 't-0': ids['/b'] });
    const { config } = moving.all.log('t', 0)!;
    moving.all.directory('/b')!.createFutureLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config });
    moving.all.abandon();
    const after = await new Directories(disk).load({ 't-0': ids['/b'] });
    expect(after.where(0)).toBe('/a');
    expect(after.all.future('t', 0)?.directory.path).toBe('/b');
    expect(disk.exists('/b/t-0')).toBe(false);
  });

  test('fails the startup if the metadata names neither', async () => {
    await expect(new Directories(await twins()).load()).rejects.toThrow(/Both \/a and \/b hold a log/);
  });
});

describe('the future log of an unfinished move', () => {
  /** Each number is the leader epoch of a record. */
  const movingEpochs = async (current: readonly number[], copied: readonly number[]) => {
    const disk = newDisk();
    const before = await new Directories(disk).load();
    const log = before.create(0, ids['/a']);
    const future = before.all.directory('/b')!.createFutureLog({
      topic: 't',
      partition: 0,
      topicId: TOPIC_ID,
      config: defaultLogConfig,
    });
    for (const [i, epoch] of current.entries()) await append(log, batchOf([`${i}`]), epoch);
    for (const [i, epoch] of copied.entries()) await append(future, batchOf([`${i}`]), epoch);
    before.all.abandon();
    return disk;
  };
  const moving = (current: number, copied: number) =>
    movingEpochs(Array(current).fill(0) as number[], Array(copied).fill(0) as number[]);

  test('is still a future log after a restart, and keeps its records', async () => {
    const after = await new Directories(await moving(3, 2)).load({ 't-0': ids['/a'] });
    expect(after.where(0)).toBe('/a');
    expect(after.all.future('t', 0)?.log.logEndOffset).toBe(2);
    expect(after.all.future('t', 0)?.directory.path).toBe('/b');
  });

  test('becomes the current log if the metadata says so and it has caught up', async () => {
    const disk = await moving(2, 2);
    const after = await new Directories(disk).load({ 't-0': ids['/b'] });
    expect(after.where(0)).toBe('/b');
    expect(after.all.future('t', 0)).toBeUndefined();
    expect(disk.exists('/b/t-0')).toBe(true);
    expect(disk.exists('/a/t-0')).toBe(false);
    await append(after.all.log('t', 0)!, batchOf(['2']));
    await after.all.close({ brokerEpoch: 1 });
    const again = await new Directories(disk).load({ 't-0': ids['/b'] });
    expect(again.all.log('t', 0)?.logEndOffset).toBe(3);
  });

  test('does not become the current log while it lags behind', async () => {
    const after = await new Directories(await moving(3, 2)).load({ 't-0': ids['/b'] });
    expect(after.where(0)).toBe('/a');
    expect(after.all.misplacedIn('t', 0, ids['/b'])).toBeNull();
  });

  test.each([
    ['does not replace a current log that was since truncated and continued in a later epoch', [0, 1], [0, 0, 0], '/a'],
    [
      'becomes the current log if it had already taken over, was truncated and continued in a later epoch',
      [0, 0, 0],
      [0, 1],
      '/b',
    ],
  ])('%s', async (_, current, copied, path) => {
    const after = await new Directories(await movingEpochs(current, copied)).load({ 't-0': ids['/b'] });
    expect(after.where(0)).toBe(path);
    expect(after.all.log('t', 0)?.latestEpoch).toBe(1);
  });

  test('becomes the current log if the current log is lost with its directory', async () => {
    const disk = await moving(3, 2);
    const after = await new Directories(disk, ['/b']).load({ 't-0': ids['/b'] });
    expect(after.all.log('t', 0)?.logEndOffset).toBe(2);
  });

  test("is used instead of a new log if the current log's directory is no longer configured", async () => {
    const disk = await moving(3, 2);
    const after = await new Directories(disk, ['/b']).load({ 't-0': ids['/a'] });
    expect(after.create(0, ids['/a']).logEndOffset).toBe(2);
    expect(after.all.future('t', 0)).toBeUndefined();
    expect(disk.list('/b').filter((name) => name.startsWith('t-0'))).toEqual(['t-0']);
  });

  test('is deleted with its partition', async () => {
    const disk = await moving(1, 1);
    const after = await new Directories(disk).load({ 't-0': ids['/a'] });
    expect(after.all.deleteLog('t', 0)).toBe(true);
    const left = [...disk.list('/a'), ...disk.list('/b')].filter((name) => name.startsWith('t-0'));
    expect(left).toEqual([expect.stringMatching(/-delete$/), expect.stringMatching(/-delete$/)]);
  });
});

describe('a checkpointed high watermark', () => {
  /** `t-0` was in /a, with ten records that all replicas had. */
  const checkpointed = async (disk: SimulatedDisk) => {
    const directories = await new Directories(disk).load();
    await append(directories.create(0, ids['/a']), batchOf(Array.from({ length: 10 }, () => 'x')));
    await checkpoint(directories, 10);
    return directories;
  };
  const checkpoint = async ({ all }: Directories, highWatermark: number) => {
    runToCompletion(all.checkpointHighWatermarks(new Map([['t-0', highWatermark]])));
    await allSettled();
  };
  const afterKill = async ({ all }: Directories, disk: SimulatedDisk, path: Path) => {
    all.abandon();
    const after = await new Directories(disk).load({ 't-0': ids[path] });
    expect(after.where(0)).toBe(path);
    return after.all.checkpointedHighWatermark('t', 0);
  };

  test('survives a kill', async () => {
    const disk = newDisk();
    expect(await afterKill(await checkpointed(disk), disk, '/a')).toBe(10);
  });

  test.each(['/a', '/b'] as const)(
    'is not inherited from a deleted log by a new log with the same name in %s',
    async (path) => {
      const disk = newDisk();
      const directories = await checkpointed(disk);
      directories.all.deleteLog('t', 0);
      await append(directories.create(0, ids[path]), batchOf(['y']));
      expect(await afterKill(directories, disk, path)).toBe(0);
    },
  );

  test('is not inherited from a deleted log whose checkpoint was in flight when the new log was created', async () => {
    const disk = newDisk();
    const directories = await checkpointed(disk);
    runToCompletion(directories.all.checkpointHighWatermarks(new Map([['t-0', 9]])));
    directories.all.deleteLog('t', 0);
    await append(directories.create(0, ids['/a']), batchOf(['y']));
    await allSettled();
    expect(await afterKill(directories, disk, '/a')).toBe(0);
  });

  test('is not read from a directory that had failed when the log was recreated in another one', async () => {
    const disk = newDisk();
    (await checkpointed(disk)).all.abandon();
    const meanwhile = await new Directories(disk, ['/b']).load();
    await append(meanwhile.create(0, ids['/b']), batchOf(['y', 'z']));
    await checkpoint(meanwhile, 1);
    expect(await afterKill(meanwhile, disk, '/b')).toBe(1);
  });

  test('is read from the former directory of a log that has just been moved', async () => {
    const disk = newDisk();
    const directories = await checkpointed(disk);
    const moved = { topic: 't', partition: 0, topicId: TOPIC_ID, config: defaultLogConfig };
    const copy = directories.all.directory('/b')!.createFutureLog(moved);
    await append(copy, batchOf(Array.from({ length: 10 }, () => 'x')));
    // The startup finds the complete future log in the directory that the metadata names.
    expect(await afterKill(directories, disk, '/b')).toBe(10);
  });

  test('of a remaining log is not dropped along with those of deleted logs', async () => {
    const disk = newDisk();
    const directories = await new Directories(disk, ['/a']).load();
    for (const partition of [0, 1]) await append(directories.create(partition), batchOf(['x']));
    runToCompletion(directories.all.checkpointHighWatermarks(new Map(['t-0', 't-1'].map((name) => [name, 1]))));
    await allSettled();
    directories.all.deleteLog('t', 0);
    directories.create(0);
    directories.all.abandon();
    const { all } = await new Directories(disk, ['/a']).load();
    expect([0, 1].map((partition) => all.checkpointedHighWatermark('t', partition))).toEqual([0, 1]);
  });
});
