// Tests moving a follower's replica between log directories. Whole-node tests are in test/integration/node/replica-moves.test.ts.
import { expect, test, vi } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { runToCompletion } from '../../../src/base/steps.ts';
import { LogDirectories } from '../../../src/log/directory/log-directories.ts';
import { HostedPartitions } from '../../../src/replication/hosted-partitions.ts';
import { Partition } from '../../../src/replication/partition.ts';
import { ReplicaMoves } from '../../../src/replication/replica-moves.ts';
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../src/wire/records/record-batch.ts';
import { allSettled, budgetOf } from '../../support/budgets.ts';
import { batchOf, readValues, seededRandom } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { aloneReplica, brokerId, FakeTime, logConfig, newPartitionState, topicId } from './fakes.ts';

/** Returns a batch as the leader of that epoch would send it. */
function replicated(offset: number, leaderEpoch: number): Buffer {
  const batch = batchOf([`${offset} of ${leaderEpoch}`]);
  setBaseOffset(batch, 0, offset);
  setPartitionLeaderEpoch(batch, 0, leaderEpoch);
  return batch;
}

/** Creates a follower whose log is in /a and whose leader is another broker. */
async function newFollower(disk: SimulatedDisk, time: FakeTime) {
  const directories = LogDirectories.open({
    paths: ['/a', '/b'],
    fileSystem: disk,
    clock: time,
    timer: time,
    random: seededRandom(),
    logger: silentLogger,
    producerIdExpirationMs: () => 86_400_000,
    recoveryPointCheckpointIntervalMs: 60_000,
    tailCacheBytesMax: 1_000_000,
    tailCacheBytesMaxPerLog: 100_000,
    openFilesMax: 10,
    onOffline: ({ error }) => {
      if (!disk.fault) throw error;
    },
  });
  await directories.loadLogs(() => ({ config: logConfig, isReplicated: true }));
  for (const directory of directories.live) directory.identify(directory.path);
  const partitions = new HostedPartitions({
    brokerId,
    clock: time,
    timer: time,
    timeBudget: budgetOf(time),
    requestBudget: budgetOf(time),
    logs: directories,
    logger: silentLogger,
    logConfig: () => logConfig,
    minInsyncReplicas: () => 1,
    highWatermarkCheckpointIntervalMs: 5000,
    waitingFetchesMax: 100,
    onLeadershipChange: () => {},
    onMisplaced: () => {},
    ...aloneReplica,
  });
  const follow = (leaderEpoch: number) => {
    const current = newPartitionState({ leader: 2, leaderEpoch, partitionEpoch: leaderEpoch, replicas: [brokerId, 2] });
    return partitions.apply({
      deletedTopics: [],
      changedPartitions: [{ topic: { name: 't', topicId }, partition: 0, current }],
    });
  };
  await follow(1);
  const partition = partitions.find('t', 0);
  if (!(partition instanceof Partition)) throw new Error(partition);
  return { directories, partitions, partition, follow };
}

/** Starts a move to /b and lets it run. The returned `timeBudget` lets it run again. */
async function startMove({ directories, partitions, time }) {
  const moves = new ReplicaMoves({
    directories,
    partitions,
    timer: time,
    logger: silentLogger,
    throttle: { isOverLimit: () => false, copied: () => {} },
    assign: () => Promise.resolve(true),
  });
  const timeBudget = async () => {
    for (let turn = 0; turn < 20; turn++) {
      time.advance(100);
      await allSettled();
    }
  };
  expect(moves.alter('t', 0, '/b')).toBe('NONE');
  await timeBudget();
  return { moves, timeBudget };
}

/** Runs `prepare` and starts a move to /b. The future log catches up, but its fsync blocks until `release` is called. */
async function moveUnderWay(prepare: (partition: Partition) => Promise<void> | void) {
  const disk = new SimulatedDisk();
  const time = new FakeTime();
  const { directories, partitions, partition, follow } = await newFollower(disk, time);
  await prepare(partition);
  let release = (): void => {};
  const busy = new Promise<void>((resolve) => {
    release = resolve;
  });
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    const sync = handle.sync.bind(handle);
    if (path.includes('-future/')) handle.sync = () => busy.then(sync);
    return handle;
  };
  const { moves, timeBudget } = await startMove({ directories, partitions, time });
  expect(directories.future('t', 0)?.log.logEndOffset).toBe(partition.log.logEndOffset);
  const ended = async () => {
    release();
    await timeBudget();
    expect(directories.directoryOf('t', 0)?.path).toBe('/b');
    return directories.log('t', 0)!;
  };
  return { partition, follow, ended, release, time, disk, directories, moves, timeBudget };
}

test.each([4, 6])(
  'truncated records do not return if the log regrows to offset %i while the future log is synced',
  async (end) => {
    const { partition, follow, ended } = await moveUnderWay((moved) => {
      for (let offset = 0; offset < 4; offset++) moved.appendAsFollower(replicated(offset, 1));
    });
    await follow(2);
    await partition.truncateTo(2);
    for (let offset = 2; offset < end; offset++) partition.appendAsFollower(replicated(offset, 2));
    const expected = Array.from({ length: end }, (_, offset) => `${offset} of ${offset < 2 ? 1 : 2}`);
    expect(await readValues(await ended())).toEqual(expected);
  },
);

test('a move backs off instead of spinning while its partition is being truncated', async () => {
  const { partition, ended, release, time } = await moveUnderWay(
    (moved) => void moved.appendAsFollower(replicated(0, 1)),
  );
  const busy = vi.spyOn(partition, 'busy', 'get').mockReturnValue(new Promise(() => {}));
  release();
  for (let turn = 0; turn < 50; turn++) {
    time.advance(0);
    await allSettled();
  }
  expect(busy.mock.calls.length).toBeLessThan(5);
  busy.mockRestore();
  expect(await readValues(await ended())).toEqual(['0 of 1']);
});

test("a batch that spans an empty log's start offset is copied whole if it arrives while the future log is synced", async () => {
  const { partition, ended } = await moveUnderWay((moved) => moved.truncateFullyAndStartAt(1));
  await partition.truncateFullyAndStartAt(0);
  const batch = batchOf(['deleted', 'first', 'second']);
  setPartitionLeaderEpoch(batch, 0, 1);
  partition.appendAsFollower(batch);
  await allSettled();
  partition.leaderOffsets({ highWatermark: 3, logStartOffset: 1 });
  expect(await ended()).toMatchObject({ logStartOffset: 1, logEndOffset: 3 });
});

test('an empty log that is reset to an earlier offset while the future log is synced is copied from that offset', async () => {
  const { partition, ended } = await moveUnderWay((moved) => moved.truncateFullyAndStartAt(2));
  await partition.truncateFullyAndStartAt(1);
  for (let offset = 1; offset < 4; offset++) partition.appendAsFollower(replicated(offset, 1));
  expect(await readValues(await ended())).toEqual(['1 of 1', '2 of 1', '3 of 1']);
});

test('a leader epoch that is truncated away while the future log is synced does not return', async () => {
  const { partition, follow, ended } = await moveUnderWay((moved) => {
    for (const [offset, epoch] of [0, 1, 1].entries()) moved.appendAsFollower(replicated(offset, epoch));
  });
  await follow(2);
  await partition.truncateTo(1);
  partition.appendAsFollower(replicated(1, 0));
  partition.appendAsFollower(replicated(2, 2));
  expect(await readValues(await ended())).toEqual(['0 of 0', '1 of 0', '2 of 2']);
});

test('the old log is kept if the target disk fails to sync the last records of a move', async () => {
  const { partition, release, disk, directories, timeBudget } = await moveUnderWay(
    (moved) => void moved.appendAsFollower(replicated(0, 1)),
  );
  const old = directories.log('t', 0)!;
  partition.appendAsFollower(replicated(1, 1));
  await old.flush();
  disk.fault = ({ kind, path }) => (partition.log !== old && kind === 'sync' && path.startsWith('/b/') ? 'EIO' : null);
  release();
  await timeBudget();
  expect([...directories.offlinePaths.keys()]).toEqual(['/b']);
  expect(disk.readFile('/a/t-0/00000000000000000000.log')).toEqual(Buffer.concat([replicated(0, 1), replicated(1, 1)]));
});

test('a move waits while a hole is pending, so that the copy does not hide it', async () => {
  const disk = new SimulatedDisk();
  const before = await newFollower(disk, new FakeTime());
  for (let offset = 0; offset < 3; offset++) {
    before.partition.log.roll();
    before.partition.appendAsFollower(replicated(offset, 1));
    await before.partition.log.flush();
  }
  const damaged = disk.crashClone('kill');
  damaged.remove('/a/t-0/00000000000000000001.log');

  const time = new FakeTime();
  const { directories, partitions, partition } = await newFollower(damaged, time);
  const { timeBudget: runMove } = await startMove({ directories, partitions, time });
  expect([directories.directoryOf('t', 0)?.path, partition.log.holeOffset]).toEqual(['/a', 1]);

  await partition.truncateAtHole();
  await runMove();
  expect([directories.directoryOf('t', 0)?.path, await readValues(partition.log)]).toEqual(['/b', ['0 of 1']]);
});

test('a description shows one state of a move that ends while the description is paused', async () => {
  const { directories, moves, ended } = await moveUnderWay((moved) => void moved.appendAsFollower(replicated(0, 1)));
  for (let partition = 0; partition < 300; partition++) {
    directories.directory('/a').createLog({ topic: 'other', partition, topicId, config: logConfig });
  }
  const describing = moves.describe((topic) => topic === 't');
  expect(describing.next().done).toBe(false);
  await ended();
  expect(runToCompletion(describing)).toMatchObject([
    { path: '/a', logs: [{ isFuture: false, offsetLag: 0 }] },
    { path: '/b', logs: [{ isFuture: true, offsetLag: 0 }] },
  ]);
});
