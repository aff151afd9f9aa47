// The checkpoint omits a log start offset that the first segment's name implies, but only once that name is durable.
import { expect, test } from 'vitest';
import { allSettled } from '../../support/budgets.ts';
import { append, batchOf, openLog, readValues, VirtualTime } from '../../support/disks/logs.ts';
import { CRASHES, SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const FOLDER = '/data/t-0';
const CONFIG = { segmentBytes: 100 };
const IDLE_MS = 1000;

/** Each record has its own segment. `olderCopy` is the folder as it was with the first record alone. */
async function trimmedLog() {
  const disk = new SimulatedDisk();
  const time = new VirtualTime();
  const { directory, log } = await openLog(disk, CONFIG, { time, idleSyncIntervalMs: IDLE_MS });
  const wait = async (durationMs: number) => {
    for (let waitedMs = 0; waitedMs < durationMs; waitedMs += IDLE_MS) {
      time.advance(IDLE_MS);
      await allSettled();
    }
  };

  await append(log, batchOf(['a']));
  await log.flush();
  const olderCopy = disk.list(FOLDER).map((name) => [name, disk.readFile(`${FOLDER}/${name}`)] as const);

  for (const value of ['b', 'c']) await append(log, batchOf([value]));
  log.advanceLogStartOffset(2);
  await log.saveLogStartOffset();
  await wait(5 * IDLE_MS);
  return { disk, directory, log, wait, olderCopy };
}

type Scene = Awaited<ReturnType<typeof trimmedLog>>;

async function expectToStayDeleted(disk: SimulatedDisk) {
  for (const { kind, loss } of CRASHES) {
    const { log } = await openLog(disk.crashClone(kind, loss), CONFIG);
    expect([log.logStartOffset, await readValues(log)]).toEqual([2, ['c']]);
  }
}

test.each([
  ['retention', ({ log }: Scene) => log.deleteOldSegments(3)],
  ['a reset', ({ log }: Scene) => log.deleteSegmentsBefore(2)],
])('deleted records stay deleted if power is lost after %s has removed their segments', async (_, remove) => {
  const scene = await trimmedLog();
  expect(remove(scene)).toBe(2);
  scene.directory.checkpoint();
  await expectToStayDeleted(scene.disk);
});

test('deleted records stay deleted while their folder is being synced, and afterwards', async () => {
  const { disk, directory, log, wait } = await trimmedLog();
  let endSync = () => {};
  const mayEnd = new Promise<void>((resolve) => (endSync = resolve));
  let isSyncing = false;
  disk.syncDirectoryAsync = async (path) => {
    isSyncing ||= path === FOLDER;
    if (path === FOLDER) await mayEnd;
    disk.syncDirectory(path);
  };
  log.deleteOldSegments(3);
  await wait(5 * IDLE_MS);
  expect(isSyncing).toBe(true);
  directory.checkpoint();
  await expectToStayDeleted(disk);

  endSync();
  await allSettled();
  directory.checkpoint();
  expect(String(disk.readFile('/data/log-start-offset-checkpoint'))).toBe('0\n0\n');
  await expectToStayDeleted(disk);
});

test('deleted records stay deleted if power is lost after a kill and a restart', async () => {
  const { disk, log } = await trimmedLog();
  log.deleteOldSegments(3);
  const restarted = disk.crashClone('kill');
  await openLog(restarted, CONFIG);
  await expectToStayDeleted(restarted);
});

test('deleted records stay deleted if a full disk refuses to rename their segment', async () => {
  const { disk, directory, log } = await trimmedLog();
  disk.fault = ({ kind, path }) => (kind === 'rename' && path.endsWith('1.log') ? 'ENOSPC' : null);
  expect(log.deleteOldSegments(3)).toBe(1);
  await log.flush();
  directory.checkpoint();
  await expectToStayDeleted(disk);

  disk.fault = null;
  expect(log.deleteOldSegments(3)).toBe(1);
});

// A start removes all segments of a log that ends below its checkpointed start offset.
test.each([
  ['a clean stop', ({ directory }: Scene) => directory.close({ brokerEpoch: 1 })],
  ['a kill of an idle broker', ({ wait }: Scene) => wait(70_000)],
  [
    'a kill while the partition is written',
    async ({ directory, log, wait }: Scene) => {
      log.updateConfig({ ...log.config, segmentBytes: 1_000_000 });
      for (const value of ['d', 'e', 'f']) {
        await append(log, batchOf([value]));
        await wait(IDLE_MS);
      }
      directory.checkpoint();
    },
  ],
  [
    'a kill with a new leader epoch that is not synced',
    async ({ directory, log, wait }: Scene) => {
      log.roll();
      await wait(70_000);
      await append(log, batchOf(['d']), 1);
      directory.checkpoint();
    },
  ],
])('a folder that is restored from an older copy after %s keeps its segments', async (_, end) => {
  const scene = await trimmedLog();
  scene.log.deleteOldSegments(3);
  await end(scene);

  const disk = scene.disk.crashClone('kill');
  for (const name of disk.list(FOLDER)) disk.remove(`${FOLDER}/${name}`);
  for (const [name, content] of scene.olderCopy) disk.writeFile(`${FOLDER}/${name}`, content);
  expect(await readValues((await openLog(disk, CONFIG)).log)).toEqual(['a']);
});

test('folders that lose a segment together are synced one at a time, and their records stay deleted meanwhile', async () => {
  const disk = new SimulatedDisk();
  const { directory, log } = await openLog(disk, CONFIG);
  const create = (partition: number) =>
    directory.createLog({ topic: 't', partition, topicId: log.topicId, config: log.config });
  const logs = [create(1), create(2), create(3), log];
  for (const each of logs) {
    for (const value of ['a', 'b', 'c']) await append(each, batchOf([value]));
    await each.flush();
  }
  const inFlight: (() => void)[] = [];
  disk.syncDirectoryAsync = async (path) => {
    if (path !== '/data') await new Promise<void>((resolve) => inFlight.push(resolve));
    disk.syncDirectory(path);
  };

  for (const each of logs) each.deleteSegmentsBefore(2);
  for (const _ of logs) {
    await allSettled();
    directory.checkpoint();
    await expectToStayDeleted(disk);
    expect(inFlight).toHaveLength(1);
    inFlight.pop()!();
  }
  await allSettled();
  expect(logs.filter((each) => each.isFolderUnsynced)).toEqual([]);
});

test('logs whose last segment expires do not sync their folders on the event loop', async () => {
  const disk = new SimulatedDisk();
  const { directory, log } = await openLog(disk, { retentionBytes: 0 });
  const logs = [log, directory.createLog({ topic: 't', partition: 1, topicId: log.topicId, config: log.config })];
  for (const each of logs) {
    await append(each, batchOf(['a']));
    await each.flush();
  }
  const blocking: string[] = [];
  const syncDirectory = disk.syncDirectory.bind(disk);
  disk.syncDirectoryAsync = async (path) => syncDirectory(path);
  disk.syncDirectory = (path) => {
    blocking.push(path);
    syncDirectory(path);
  };

  expect(logs.map((each) => each.deleteOldSegments(1))).toEqual([1, 1]);
  await allSettled();
  expect([blocking, logs.filter((each) => each.isFolderUnsynced)]).toEqual([[], []]);
});
