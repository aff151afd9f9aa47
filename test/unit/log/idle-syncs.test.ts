/** An idle log does the work of a clean stop in advance. Nothing but the number of syncs at the stop may show it. */
import { describe, expect, test } from 'vitest';
import type { LogConfig } from '../../../src/log/log-config.ts';
import { LogHistory } from '../../support/disks/log-history.ts';
import { append, batchOf, NOW_MS, openLog, TOPIC_ID, VirtualTime } from '../../support/disks/logs.ts';
import { CRASHES_IN_ORDER, crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const INTERVAL_MS = 15_000;
const FOLDER = '/data/t-0';

async function microtasks(count = 200): Promise<void> {
  for (let step = 0; step < count; step++) await null;
}

async function newScene({ disk = new SimulatedDisk(), config = {} as Partial<LogConfig>, syncsIdleLogs = true } = {}) {
  const time = new VirtualTime();
  const idleSyncIntervalMs = syncsIdleLogs ? INTERVAL_MS : undefined;
  const { directory, log } = await openLog(disk, config, { time, idleSyncIntervalMs });
  const wait = async (intervals = 2) => {
    for (let interval = 0; interval < intervals; interval++) {
      time.advance(INTERVAL_MS);
      await microtasks();
    }
  };
  const stop = () => directory.close({ brokerEpoch: 1 });
  return { disk, time, directory, log, history: new LogHistory(), wait, stop };
}
type Scene = Awaited<ReturnType<typeof newScene>>;

async function operationsOf(disk: SimulatedDisk, act: () => Promise<unknown>, folder = FOLDER): Promise<string[]> {
  const operations: string[] = [];
  disk.fault = ({ kind, path }) => {
    if (path.startsWith(folder)) operations.push(`${kind} ${path}`);
    return null;
  };
  await act();
  disk.fault = null;
  return operations;
}

const filesOf = (disk: SimulatedDisk) =>
  Object.fromEntries(disk.list(FOLDER).map((name) => [name, disk.readFile(`${FOLDER}/${name}`).toString('hex')]));

/** Each batch has a later timestamp, so that the time index needs a new final entry. */
const write = ({ log }: Scene) => {
  const baseSequence = log.logEndOffset;
  return append(log, batchOf(['a'], { nowMs: NOW_MS + baseSequence, producerId: 7, producerEpoch: 0, baseSequence }));
};

describe('a stop touches no file of a log that has been idle since', () => {
  test.each<[string, (scene: Scene) => unknown]>([
    ['a write', write],
    ['a roll', ({ log }) => log.roll()],
    ['a truncation', ({ log }) => log.truncateTo(2)],
    ['DeleteRecords', ({ log }) => log.advanceLogStartOffset(1)],
    ['a reset', ({ log }) => log.discardRecords()],
  ])('%s', async (_, change) => {
    const scene = await newScene();
    for (let count = 0; count < 3; count++) await write(scene);
    await scene.wait();
    await change(scene);
    await scene.wait(8);
    expect(await operationsOf(scene.disk, scene.stop)).toEqual([]);
    const live = (disk: SimulatedDisk) => Object.entries(filesOf(disk)).filter(([name]) => !name.endsWith('.deleted'));
    expect(live(scene.disk.crashClone('power-loss'))).toEqual(live(scene.disk));
  });

  test('its recovery', async () => {
    const killed = await newScene();
    await write(killed);
    const scene = await newScene({ disk: killed.disk.crashClone('kill') });
    await scene.wait();
    expect(await operationsOf(scene.disk, scene.stop)).toEqual([]);
  });
});

test('a log that keeps changing is not synced, and does not keep an idle one waiting', async () => {
  const scene = await newScene();
  const other = scene.directory.createLog({ topic: 't', partition: 1, topicId: TOPIC_ID, config: scene.log.config });
  await append(other, batchOf(['a']));
  for (let round = 0; round < 5; round++) {
    await write(scene);
    await scene.wait(1);
  }
  expect([scene.log.flushedEndOffset, other.flushedEndOffset]).toEqual([0, 1]);
});

test('after the syncs and one checkpoint, the directory has no timer and leaves the disk alone', async () => {
  const scene = await newScene();
  expect(scene.time.scheduledCount).toBe(0);
  await write(scene);
  await scene.wait(6);
  expect(scene.log.flushedEndOffset).toBe(1);
  expect(scene.time.scheduledCount).toBe(0);
  expect(await operationsOf(scene.disk, () => scene.wait(10), '/')).toEqual([]);
});

test('one sync runs at a time, and the folder of a log is not synced on the event loop', async () => {
  const { disk, directory, log, wait } = await newScene();
  const other = directory.createLog({ topic: 't', partition: 1, topicId: TOPIC_ID, config: log.config });
  for (const each of [log, other]) await append(each, batchOf(['a']));
  const seen = { running: 0, runningMax: 0, blockingSyncs: [] as string[] };
  const slowly = async (sync: () => unknown) => {
    seen.runningMax = Math.max(seen.runningMax, ++seen.running);
    await microtasks(3);
    await sync();
    seen.running--;
  };
  // Windows cannot replace an open file, so there the small files are synced on the event loop.
  const syncBlocking = (path: string) => void (disk.protectsOpenFiles || seen.blockingSyncs.push(path));
  const [open, syncDirectory] = [disk.open.bind(disk), disk.syncDirectory.bind(disk)];
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    return { ...handle, sync: () => slowly(handle.sync), syncSync: () => syncBlocking(path) };
  };
  disk.syncDirectoryAsync = (path) => slowly(() => syncDirectory(path));
  disk.syncDirectory = (path) => void seen.blockingSyncs.push(path);
  await wait(3);
  expect(other.flushedEndOffset).toBe(1);
  expect(seen).toEqual({ running: 0, runningMax: 1, blockingSyncs: ['/data'] });
});

test('idle periods leave one snapshot, and after a stop the same files as a log that was never idle', async () => {
  const truncate = (count: number) => (scene: Scene) => scene.log.truncateTo(scene.log.logEndOffset - count);
  const roll = ({ log }: Scene) => log.roll();
  const steps = [write, write, write, write, truncate(1), write, write, roll, write, write, truncate(3), write, write];
  const run = async (count: number, syncsIdleLogs: boolean) => {
    const scene = await newScene({ config: { indexIntervalBytes: 150 }, syncsIdleLogs });
    for (const step of steps.slice(0, count)) {
      await step(scene);
      await scene.wait();
      const snapshots = scene.disk.list(FOLDER).filter((name) => name.endsWith('.snapshot'));
      expect(snapshots.length).toBeLessThanOrEqual(scene.log.segmentCount);
    }
    await scene.stop();
    return filesOf(scene.disk.crashClone('power-loss'));
  };
  for (let count = 1; count <= steps.length; count++) {
    expect(await run(count, true), `${count} steps`).toEqual(await run(count, false));
  }
});

describe('a failure of each disk operation of the idle work', () => {
  test.each([
    ['ENOSPC', ['create', 'write']],
    ['EMFILE', ['create', 'open', 'sync-directory']],
  ] as const)('with %s leaves the rest to the stop', async (code, kinds) => {
    const reference = await newScene({ config: { indexIntervalBytes: 1 }, syncsIdleLogs: false });
    await reference.history.fill(reference.log);
    await reference.stop();
    for (let failing = 0, count = 1; failing < count; failing++) {
      const scene = await newScene({ config: { indexIntervalBytes: 1 } });
      await scene.history.fill(scene.log);
      await scene.log.flush();
      count = 0;
      scene.disk.fault = ({ kind }) => (kinds.some((each) => each === kind) && count++ === failing ? code : null);
      await scene.wait(3);
      scene.disk.fault = null;
      expect(count).toBeGreaterThan(0);
      await scene.stop();
      expect(scene.directory.offline).toBe(false);
      expect(filesOf(scene.disk.crashClone('power-loss')), `operation ${failing}`).toEqual(filesOf(reference.disk));
    }
  });

  test.each(['write', 'sync', 'sync-directory'])('with EIO in a %s takes the directory offline', async (failing) => {
    const scene = await newScene();
    await write(scene);
    scene.disk.fault = ({ kind, path }) => (kind === failing && path.startsWith(FOLDER) ? 'EIO' : null);
    await scene.wait();
    expect([scene.directory.offline, scene.time.scheduledCount]).toEqual([true, 0]);
  });
});

describe('a crash at every point of the idle work', () => {
  /** The log has been idle before, and has since got a new epoch and an aborted transaction. */
  async function almostIdle(config: Partial<LogConfig>): Promise<Scene> {
    const scene = await newScene({ config: { indexIntervalBytes: 100, ...config } });
    const { history, log } = scene;
    await history.append(log, 2, { producerId: 7 });
    await scene.wait();
    history.leaderEpoch = 1;
    await history.append(log, 1, { producerId: 8, transactional: true });
    await history.endTransaction(log, 8, 'abort');
    await history.append(log, 1, { producerId: 7 });
    scene.directory.checkpoint();
    await scene.wait(1);
    return scene;
  }

  const arrivals: Record<string, (scene: Scene) => unknown> = {
    'a write': ({ history, log }) => history.append(log, 1, { producerId: 7 }),
    'a roll': ({ log }) => log.roll(),
    'a write and a roll': ({ history, log }) =>
      Promise.all([history.append(log, 1), log.roll(), history.append(log, 1)]),
    'a truncation': async ({ history, log }) => {
      history.acknowledgedEndOffset = 3;
      await log.truncateTo(3);
      history.truncate(3);
      await history.append(log, 2, { producerId: 7 });
    },
    'a reset': ({ log }) => log.discardRecords(),
    'a stop': ({ stop }) => stop(),
  };
  // The first arrival finds the files written but not synced, and the second finds the sync of the folder in flight.
  const moments = ['the files', 'the folder'];
  const cases = Object.keys(arrivals).flatMap((arrival) => moments.map((moment) => ({ arrival, moment })));

  /** Starts the idle work, and resolves at that moment of it. The folder's sync finishes a little later. */
  async function reach(moment: string, { disk, time }: Scene): Promise<void> {
    const atFolder = new Promise<void>((resolve) => {
      disk.syncDirectoryAsync = async (path) => {
        resolve();
        await microtasks(10);
        disk.syncDirectory(path);
      };
    });
    time.advance(INTERVAL_MS);
    if (moment === 'the folder') await atFolder;
  }

  async function expectSoundEverywhere(scene: Scene, act: () => Promise<void>, start = [0]): Promise<void> {
    const { disk, history, log } = scene;
    const stateOf = () => ({ history: history.copy(), flushedEndOffset: log.flushedEndOffset });
    const points = await crashPoints(disk, act, stateOf, CRASHES_IN_ORDER);
    expect(points.some(({ before }) => /^remove .*2\.snapshot/.test(before))).toBe(true);
    for (const { before, crash, state, disk: crashed } of points) {
      const { acknowledgedEndOffset, endOffset } = state.history;
      const endMin = Math.min(acknowledgedEndOffset, crash === 'kill' ? endOffset : state.flushedEndOffset);
      const found = await openLog(crashed, log.config);
      await state.history.check(found.log, { start, endMin, endMax: endOffset }, `${crash} before ${before}`);
    }
  }

  test.each(cases)('when $arrival arrives during the sync of $moment', async ({ arrival, moment }) => {
    const scene = await almostIdle({});
    const act = async () => {
      await reach(moment, scene);
      await arrivals[arrival]!(scene);
      await microtasks();
      await scene.stop();
    };
    await expectSoundEverywhere(scene, act, arrival === 'a reset' ? [0, 5] : [0]);
    expect([scene.directory.offline, scene.log.flushedEndOffset]).toEqual([false, scene.history.endOffset]);
  });

  test('keeps aborted transactions when the log rolls at its recovery point', async () => {
    const scene = await almostIdle({ flushMessages: 1 });
    await reach('the files', scene);
    scene.log.roll();
    // The name of the new segment reaches the disk before the syncs finish.
    scene.disk.syncDirectory(FOLDER);
    const { log } = await openLog(scene.disk.crashClone('power-loss'));
    expect(log.abortedTransactions(0, 5)).toMatchObject([{ producerId: 8, firstOffset: 2 }]);
  });

  test.each(moments)('when the topic is deleted and recreated during the sync of %s', async (moment) => {
    const scene = await almostIdle({});
    const { directory, history, log } = scene;
    const recreated = new LogHistory();
    const act = async () => {
      await reach(moment, scene);
      directory.deleteLog('t', 0);
      await microtasks();
      await recreated.append(
        directory.createLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: log.config }),
        1,
      );
      await scene.wait();
    };
    for (const { before, crash, disk } of await crashPoints(scene.disk, act, () => null, CRASHES_IN_ORDER)) {
      const found = (await openLog(disk)).log;
      const bounds = { start: [0], endMin: before === 'the end' ? 1 : 0, endMax: history.endOffset };
      await (found.logEndOffset > 1 ? history : recreated).check(found, bounds, `${crash} before ${before}`);
    }
    expect(directory.offline).toBe(false);
  });
});
