import { describe, expect, test } from 'vitest';
import { type Logger, silentLogger } from '../../../src/base/logger.ts';
import { SAVED_RECORDS_FOLDER, segmentFileName } from '../../../src/log/log-files.ts';
import { isPostponed } from '../../../src/log/storage-error.ts';
import { batches, readRecords } from '../../../src/wire/records/records.ts';
import { append, batchOf, openLog, readValues } from '../../support/disks/logs.ts';
import { crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const FOLDER = `/data/${SAVED_RECORDS_FOLDER}/t-0`;
const SAVED = 'saved records that may have been acknowledged before truncating them';
const UNCLEAN = { highWatermark: 0, ordinarySinceEpoch: 2, leaderEpoch: 2 };
const segmentPath = (offset: number) => `/data/t-0/${segmentFileName(offset, '.log')}`;

/** Creates the segments [ab, c, d] in epoch 0 and [e, f] in epoch 1. Each letter is a record. */
async function newScene() {
  const disk = new SimulatedDisk({ seed: 1 });
  disk.makeDirectory('/data');
  disk.syncDirectory('/');
  const warnings: object[] = [];
  const logger: Logger = {
    ...silentLogger,
    warn: (message, fields) => void warnings.push({ message, ...fields }),
    child: () => logger,
  };
  const { log, directory } = await openLog(disk, {}, { logger });
  for (const values of ['ab', 'c', 'd']) await append(log, batchOf([...values]));
  log.roll();
  for (const value of 'ef') await append(log, batchOf([value]), 1);
  await log.flush();
  return { disk, log, directory, warnings };
}

/** Returns the concatenated values of each finished save. */
function saves(disk: SimulatedDisk): string[] {
  const valuesOf = (file: Buffer) =>
    [...batches(file)].flatMap(({ position, sizeInBytes }) =>
      [...readRecords(file.subarray(position, position + sizeInBytes))].map(({ value }) => String(value)),
    );
  const names = disk.exists(FOLDER) ? disk.list(FOLDER).filter((name) => name !== 'unfinished') : [];
  return names.map((name) =>
    disk
      .list(`${FOLDER}/${name}`)
      .flatMap((file) => valuesOf(disk.readFile(`${FOLDER}/${name}/${file}`)))
      .join(''),
  );
}

/** Overwrites a byte of the batch "c". */
function corrupt(disk: SimulatedDisk, position: number): void {
  const handle = disk.open(segmentPath(0), 'write');
  handle.writevSync([Buffer.from([0x7f])], batchOf(['a', 'b']).length + position);
  handle.syncSync();
  handle.close();
}

describe('a save before a truncation', () => {
  test.each([
    ['whole batches after an unclean election', 1, {}, ['abcdef']],
    ['only the epochs before that election', 2, { ordinarySinceEpoch: 1 }, ['cd']],
    ['the records below the high watermark', 2, { ordinarySinceEpoch: 0, highWatermark: 5 }, ['cde']],
    ['nothing after an ordinary failover', 2, { ordinarySinceEpoch: 0, highWatermark: 2 }, []],
    ['nothing at the log end offset', 6, {}, []],
  ])('holds %s', async (_name, offset, bounds, expected) => {
    const { disk, log, warnings } = await newScene();
    await log.saveRecordsFrom(offset, { ...UNCLEAN, ...bounds });
    expect(saves(disk)).toEqual(expected);
    expect(warnings).toHaveLength(expected.length);
  });

  test('omits deleted records, and warns once if the truncation is retried', async () => {
    const { log, warnings } = await newScene();
    log.advanceLogStartOffset(2);
    await log.saveRecordsFrom(0, UNCLEAN);
    await log.saveRecordsFrom(0, UNCLEAN);
    const directory = `${FOLDER}/1-epoch-2`;
    expect(warnings).toEqual([
      { message: SAVED, topic: 't', partition: 0, directory, records: 4, firstOffset: 2, lastOffset: 5 },
    ]);
  });

  test('starts again if retention deletes a segment meanwhile', async () => {
    const { disk, log } = await newScene();
    const saving = log.saveRecordsFrom(0, UNCLEAN);
    await new Promise<void>((resolve) => {
      disk.beforeChange = () => resolve();
    });
    log.advanceLogStartOffset(4);
    log.deleteSegmentsBefore(4);
    await saving;
    expect(saves(disk)).toEqual(['ef']);
  });

  test('skips a corrupt batch, and copies batches that span chunks', async () => {
    const { disk, log } = await newScene();
    const large = [...'xyz'].map((letter) => letter.repeat(700_000));
    for (const value of large) await append(log, batchOf([value]), 1);
    corrupt(disk, 8);
    await log.saveRecordsFrom(0, UNCLEAN);
    expect(saves(disk)).toEqual([`abdef${large.join('')}`]);
  });

  test('loses nothing at any crash point, and is durable when it warns', async () => {
    const { disk, log, warnings } = await newScene();
    const truncate = () => log.saveRecordsFrom(2, UNCLEAN).then(() => log.truncateTo(2));
    for (const { disk: crashed, state: hasWarned, crash, before } of await crashPoints(
      disk,
      truncate,
      () => warnings.length > 0,
    )) {
      const reopened = await openLog(crashed);
      if (!hasWarned) await reopened.log.saveRecordsFrom(2, UNCLEAN);
      expect(saves(crashed)[0], `${crash} before ${before}`).toBe('cdef');
    }
  });

  test.each(['no free space', 'a failed write'])('is postponed after %s', async (cause) => {
    const { disk, log } = await newScene();
    let freeBytes = cause === 'no free space' ? 0 : 1e9;
    disk.volumeSize = () => ({ totalBytes: 1e9, usableBytes: freeBytes, freeBytes });
    disk.fault = ({ kind }) => (cause === 'a failed write' && kind === 'write' ? 'ENOSPC' : null);
    await expect(log.saveRecordsFrom(0, UNCLEAN)).rejects.toSatisfy(isPostponed);
    disk.fault = null;
    freeBytes = 1e9;
    await log.saveRecordsFrom(2, UNCLEAN);
    expect(saves(disk)).toEqual(['cdef']);
  });

  test('deletes the segments of earlier epochs beyond 1 GiB, and no other file', async () => {
    const { disk, log, warnings } = await newScene();
    const stat = disk.stat.bind(disk);
    disk.stat = (path) => (path.startsWith(FOLDER) ? { ...stat(path), size: 600e6 } : stat(path));
    const truncate = (offset: number, leaderEpoch: number) =>
      log.saveRecordsFrom(offset, { ...UNCLEAN, leaderEpoch }).then(() => log.truncateTo(offset));
    for (const offset of [5, 4, 3]) await truncate(offset, 2);
    expect(saves(disk)).toEqual(['f', 'e', 'd']);
    disk.writeFile(`${FOLDER}/1-epoch-2/notes.txt`, '');
    await truncate(2, 3);
    expect(saves(disk)).toEqual(['', 'd', 'c']);
    expect(disk.list(`${FOLDER}/1-epoch-2`)).toEqual(['notes.txt']);
    expect(warnings.slice(4)).toMatchObject([
      { directory: `${FOLDER}/2-epoch-2` },
      { directory: `${FOLDER}/1-epoch-2` },
    ]);
  });
});

describe('recovery', () => {
  const killedDisk = async () => (await newScene()).disk.crashClone('power-loss');

  test.each([
    ['length', 8],
    ['record', 65],
  ])('saves the batches after a corrupt %s, whenever it crashes', async (_name, position) => {
    const disk = await killedDisk();
    corrupt(disk, position);
    const recover = async () => void (await openLog(disk));
    for (const { disk: crashed, crash, before } of await crashPoints(disk, recover, () => null)) {
      expect(await readValues((await openLog(crashed)).log)).toEqual(['a', 'b']);
      expect(saves(crashed)[0], `${crash} before ${before}`).toBe('def');
    }
  });

  test('saves nothing for a torn tail', async () => {
    const disk = await killedDisk();
    disk.writeFile(segmentPath(4), disk.readFile(segmentPath(4)).subarray(0, -1));
    expect((await openLog(disk)).log.logEndOffset).toBe(5);
    expect(disk.list('/data')).not.toContain(SAVED_RECORDS_FOLDER);
  });

  test('truncates nothing if the save fails with an I/O error', async () => {
    const disk = await killedDisk();
    corrupt(disk, 65);
    disk.fault = ({ kind, path }) => (kind === 'write' && path.startsWith(FOLDER) ? 'EIO' : null);
    await expect(openLog(disk)).rejects.toThrow('EIO');
    disk.fault = null;
    const repaired = disk.crashClone('power-loss');
    await openLog(repaired);
    expect(saves(repaired)).toEqual(['def']);
  });

  test('completes if there is no space for the save', async () => {
    const disk = await killedDisk();
    corrupt(disk, 65);
    disk.fault = ({ kind, path }) => (kind === 'write' && path.startsWith(FOLDER) ? 'ENOSPC' : null);
    expect((await openLog(disk)).log.logEndOffset).toBe(2);
  });
});
