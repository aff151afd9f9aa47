import { describe, expect, test } from 'vitest';
import { readOffsetCheckpoint } from '../../../src/log/directory/checkpoint-file.ts';
import { type FoundLog, LogDirectoryLockedError } from '../../../src/log/directory/log-directory.ts';
import { SegmentPlace } from '../../../src/log/log-files.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { OffsetIndex } from '../../../src/log/segment/offset-index.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import { allSettled } from '../../support/budgets.ts';
import { letClean, readCommitted, startCleaner } from '../../support/disks/compaction.ts';
import {
  append,
  batchOf,
  defaultLogConfig,
  NOW_MS,
  openLog,
  openLogDirectory,
  readAll,
  readValues,
  TOPIC_ID,
  VirtualTime,
} from '../../support/disks/logs.ts';
import { crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const offsetsOf = async (log: PartitionLog) => (await readAll(log)).map(({ offset }) => offset);

const LOG_FILE = '/data/t-0/00000000000000000000.log';

describe('after kill -9', () => {
  test('every acknowledged record is there, and nothing else', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    await append(log, batchOf(['a', 'b']));
    await append(log, batchOf(['c']));
    log.appendAsLeader(batchOf(['never written']), { leaderEpoch: 0, origin: 'client' });
    const { log: reopened } = await openLog(fileSystem.crashClone('kill'));
    expect(await readValues(reopened)).toEqual(['a', 'b', 'c']);
    expect(reopened.logEndOffset).toBe(3);
    expect(reopened.latestEpoch).toBe(0);
  });

  test('a tail that is torn at any byte of the last batch is truncated, and the log continues from there', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    await append(log, batchOf(['a', 'b']));
    const keptSize = log.sizeInBytes;
    await append(log, batchOf(['torn']));
    for (let size = keptSize; size < log.sizeInBytes; size++) {
      const crashed = fileSystem.crashClone('kill');
      const handle = crashed.open(LOG_FILE, 'write');
      handle.truncate(size);
      handle.close();
      const { log: reopened } = await openLog(crashed);
      expect(reopened.logEndOffset, `cut at ${size}`).toBe(2);
      expect(crashed.stat(LOG_FILE).size).toBe(keptSize);
      await append(reopened, batchOf(['c']));
      expect(await readValues(reopened)).toEqual(['a', 'b', 'c']);
    }
  });

  test('the last batch is truncated if any byte that its checksum covers is flipped', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    await append(log, batchOf(['a']));
    const start = log.sizeInBytes;
    await append(log, batchOf(['b']));
    for (let position = start + header.ATTRIBUTES_POSITION; position < log.sizeInBytes; position++) {
      const crashed = fileSystem.crashClone('kill');
      const bytes = crashed.readFile(LOG_FILE);
      bytes[position]! ^= 0x40;
      crashed.writeFile(LOG_FILE, bytes);
      const { log: reopened } = await openLog(crashed);
      expect(await readValues(reopened), `byte ${position}`).toEqual(['a']);
    }
  });

  test('zeros and garbage after the last batch are truncated', async () => {
    for (const tail of [Buffer.alloc(4096), Buffer.alloc(37, 0xa5)]) {
      const fileSystem = new SimulatedDisk();
      const { log } = await openLog(fileSystem);
      await append(log, batchOf(['a']));
      const crashed = fileSystem.crashClone('kill');
      crashed.writeFile(LOG_FILE, Buffer.concat([crashed.readFile(LOG_FILE), tail]));
      const { log: reopened } = await openLog(crashed);
      expect(await readValues(reopened)).toEqual(['a']);
      expect(crashed.stat(LOG_FILE).size).toBe(log.sizeInBytes);
    }
  });

  test('the segments after a corrupt batch are deleted with their snapshots', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    for (const value of ['a', 'b', 'c']) {
      await append(log, batchOf([value]));
      log.roll();
    }
    const crashed = fileSystem.crashClone('kill');
    crashed.remove('/data/recovery-point-offset-checkpoint');
    const path = '/data/t-0/00000000000000000001.log';
    const bytes = crashed.readFile(path);
    bytes[bytes.length - 3]! ^= 1;
    crashed.writeFile(path, bytes);
    const { log: reopened } = await openLog(crashed);
    expect(reopened.logEndOffset).toBe(1);
    expect(reopened.segmentCount).toBe(2);
    expect(await readValues(reopened)).toEqual(['a']);
    expect(crashed.list('/data/t-0').filter((name) => /^0+[23]\./.test(name))).toEqual([]);
    await append(reopened, batchOf(['d']));
    expect(await readValues(reopened)).toEqual(['a', 'd']);
  });

  test('data below the recovery point is not read again', async () => {
    const fileSystem = new SimulatedDisk();
    const { log, directory } = await openLog(fileSystem);
    await append(log, batchOf(['a']));
    log.roll();
    await append(log, batchOf(['b']));
    await log.flush();
    directory.checkpoint();
    expect(readOffsetCheckpoint(fileSystem, '/data/recovery-point-offset-checkpoint').get('t-0')).toBe(2);
    const crashed = fileSystem.crashClone('kill');
    // Recovery would notice this damage, but it trusts the segment.
    const bytes = crashed.readFile(LOG_FILE);
    bytes[bytes.length - 1]! ^= 1;
    crashed.writeFile(LOG_FILE, bytes);
    const { log: reopened } = await openLog(crashed);
    expect(reopened.logEndOffset).toBe(2);
  });

  test('the producer state is restored: a retry is still a duplicate, and a sequence gap is still rejected', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    const producer = { producerId: 9, producerEpoch: 0 };
    for (let sequence = 0; sequence < 3; sequence++) {
      await append(log, batchOf(['x'], { ...producer, baseSequence: sequence }));
      if (sequence === 1) log.roll();
    }
    const { log: reopened } = await openLog(fileSystem.crashClone('kill'));
    const again = (baseSequence: number) =>
      reopened.appendAsLeader(batchOf(['x'], { ...producer, baseSequence }), { leaderEpoch: 0, origin: 'client' });
    expect(again(2)).toMatchObject({ kind: 'duplicate', firstOffset: 2, lastOffset: 2 });
    expect(again(4)).toMatchObject({ kind: 'failed', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' });
    expect(again(3)).toMatchObject({ kind: 'appended', firstOffset: 3 });
  });
});

describe('after a power loss', () => {
  // Seed 2 of the cluster simulation found this: a node lost its whole directory and formatted itself again, without its vote and log.
  test('a log directory that was created at startup still exists', async () => {
    const fileSystem = new SimulatedDisk();
    openLogDirectory(fileSystem);
    expect(fileSystem.crashClone('power-loss').exists('/data')).toBe(true);
  });

  async function powered() {
    const fileSystem = new SimulatedDisk();
    fileSystem.makeDirectory('/data');
    fileSystem.syncDirectory('/');
    return fileSystem;
  }

  test('with flush.messages=1 every acknowledged record is there', async () => {
    const fileSystem = await powered();
    const { log } = await openLog(fileSystem, { flushMessages: 1 });
    await append(log, batchOf(['a']));
    log.roll();
    await append(log, batchOf(['b']));
    expect(log.flushedEndOffset).toBe(2);
    const { log: reopened } = await openLog(fileSystem.crashClone('power-loss'));
    expect(await readValues(reopened)).toEqual(['a', 'b']);
  });

  test('records that recovery accepted and a consumer read are not lost (KAFKA-10101)', async () => {
    const fileSystem = await powered();
    const first = await openLog(fileSystem);
    await append(first.log, batchOf(['a']));
    await first.log.flush();
    await append(first.log, batchOf(['not synced']));
    // After a kill, the page cache still has the record. The next incarnation serves it, and then the power fails.
    const killed = fileSystem.crashClone('kill');
    const second = await openLog(killed);
    expect(await readValues(second.log)).toEqual(['a', 'not synced']);
    expect(second.log.flushedEndOffset).toBe(2);
  });

  // The compaction model found this. The killed incarnation had not synced the closed segment's transaction index, and the next one assumed
  // from the recovery point that it was synced.
  test('a transaction that was aborted in a segment closed just before a kill stays aborted', async () => {
    const fileSystem = await powered();
    const first = await openLog(fileSystem);
    const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0, transactional: true };
    await append(first.log, batchOf(['aborted'], producer));
    const ofProducer = { producerId: 5, producerEpoch: 0, coordinatorEpoch: 0, nowMs: NOW_MS };
    const marker = buildEndTransactionBatch({ ...ofProducer, type: 'abort' });
    expect(first.log.appendAsLeader(marker, { leaderEpoch: 0, origin: 'coordinator' }).kind).toBe('appended');
    await first.log.flush();
    first.directory.checkpoint();
    first.log.roll();
    const killed = fileSystem.crashClone('kill');
    const second = await openLog(killed);
    await append(second.log, batchOf(['b']));
    await second.log.flush();
    const third = await openLog(killed.crashClone('power-loss'));
    const committed = await readCommitted(third.log, third.log.logEndOffset);
    expect(committed.map(({ value }) => String(value))).toEqual(['b']);
  });

  // Seed 22 of the cluster simulation found this: the log lost its topic id, and was marked as stray with its committed records.
  test('a log that was created just before a kill keeps its topic id', async () => {
    const fileSystem = await powered();
    await openLog(fileSystem);
    const killed = fileSystem.crashClone('kill');
    const { log } = await openLog(killed, { flushMessages: 1 });
    await append(log, batchOf(['a']));
    const found: FoundLog[] = [];
    const third = openLogDirectory(killed.crashClone('power-loss'));
    await third.loadLogs((each) => {
      found.push(each);
      return { ...defaultLogConfig };
    });
    expect(found).toMatchObject([{ topic: 't', partition: 0, topicId: TOPIC_ID }]);
    expect(await readValues(third.log('t', 0)!)).toEqual(['a']);
  });

  test('a surviving segment is removed if the records before it were lost', async () => {
    for (const records of [[], ['behind the hole']]) {
      const fileSystem = await powered();
      const { log, directory } = await openLog(fileSystem);
      await append(log, batchOf(['a']));
      await log.flush();
      directory.checkpoint();
      const size = fileSystem.stat(LOG_FILE).size;
      await append(log, batchOf(['lost']));
      log.roll();
      if (records.length > 0) await append(log, batchOf(records));
      const crashed = fileSystem.crashClone('kill');
      const handle = crashed.open(LOG_FILE, 'write');
      handle.truncate(size);
      handle.close();
      const { log: reopened } = await openLog(crashed);
      expect(await readValues(reopened)).toEqual(['a']);
      expect(await append(reopened, batchOf(['b']))).toBe(1);
    }
  });

  test('offsets that compaction removed are not a hole, even if the topic is no longer compacted', async () => {
    const fileSystem = await powered();
    const time = new VirtualTime();
    // Two batches fill a segment, so no two segments are merged.
    const compacted = { cleanupPolicy: { compact: true, delete: false }, minCleanableDirtyRatio: 0, segmentBytes: 150 };
    const { log, directory } = await openLog(fileSystem, compacted, { time });
    startCleaner(directory, fileSystem, time);
    const appendKey = (key: string) => append(log, batchOf([], { records: [{ key: Buffer.from(key), value: null }] }));
    for (const key of ['a', 'b', 'b', 'c', 'c']) await appendKey(key);
    await letClean(time);
    expect(await offsetsOf(log)).toEqual([0, 2, 3, 4]);
    expect(log.segmentCount).toBe(3);
    const kept = { ...log.config, cleanupPolicy: { compact: false, delete: true } };
    log.updateConfig(kept);
    await appendKey('d');
    const crashed = fileSystem.crashClone('kill');
    crashed.remove('/data/recovery-point-offset-checkpoint');
    const { log: reopened } = await openLog(crashed, kept);
    expect(await offsetsOf(reopened)).toEqual([0, 2, 3, 4, 5]);
  });

  test.each(['kill', 'power-loss'] as const)(
    'adjacent segments that compaction emptied are not a hole: %s',
    async (crash) => {
      const fileSystem = new SimulatedDisk();
      const time = new VirtualTime();
      const config = { cleanupPolicy: { compact: true, delete: false }, segmentBytes: 300, minCleanableDirtyRatio: 0 };
      const { directory, log } = await openLog(fileSystem, config, { time });
      startCleaner(directory, fileSystem, time);
      // Each batch fills a segment and no two segments fit into one, so each is cleaned separately.
      for (const number of [0, 1, 2, 3, 4]) {
        const value = Buffer.from(String(number).padEnd(150));
        await append(log, batchOf([], { records: [{ key: Buffer.from('k'), value }] }));
      }
      await letClean(time);
      await log.flush();
      expect(await offsetsOf(log)).toEqual([3, 4]);
      const { log: reopened } = await openLog(fileSystem.crashClone(crash), config, { time });
      expect(await offsetsOf(reopened)).toEqual([3, 4]);
      expect(reopened.logEndOffset).toBe(5);
    },
  );

  test('offsets that a follower never received because its leader had compacted them are not a hole', async () => {
    const fileSystem = await powered();
    const { log } = await openLog(fileSystem, { segmentBytes: 150 });
    for (const baseOffset of [0, 5, 40, 41]) {
      log.appendAsFollower(batchOf(['x'], { baseOffset }), 0);
    }
    await log.written();
    expect(log.segmentCount).toBe(2);
    const { log: reopened } = await openLog(fileSystem.crashClone('kill'));
    expect(await offsetsOf(reopened)).toEqual([0, 5, 40, 41]);
  });

  test.each(['one by one', 'at once'])(
    'an offset gap too large for one segment is not a hole, written %s',
    async (how) => {
      const fileSystem = await powered();
      const wanted = [0, 5, 3_000_000_000, 3_000_000_001];
      const crashed: SimulatedDisk[] = [];
      const { log } = await openLog(fileSystem);
      log.appendAsFollower(batchOf(['x'], { baseOffset: 0 }), 0);
      await log.flush();
      fileSystem.beforeChange = (change) => {
        if (!change.startsWith('sync')) return;
        for (let seed = 0; seed < 40; seed++)
          crashed.push(fileSystem.crashClone('power-loss', { unsynced: 'some', seed }));
      };
      for (const baseOffset of wanted.slice(1)) {
        log.appendAsFollower(batchOf(['x'], { baseOffset }), 0);
        if (how === 'one by one') await log.written();
      }
      await log.written();
      expect(log.segmentCount).toBe(2);
      expect(await offsetsOf((await openLog(fileSystem.crashClone('kill'))).log)).toEqual(wanted);
      await log.flush();
      expect(await offsetsOf((await openLog(fileSystem.crashClone('power-loss'))).log)).toEqual(wanted);
      // The records after the gap are not kept if those before it were lost.
      for (const disk of crashed) {
        const found = await offsetsOf((await openLog(disk)).log);
        expect(found).toEqual(wanted.slice(0, found.length));
      }
    },
  );

  test.each([
    ['a batch whose first offset fits in the segment but whose last does not', [0, 2_147_483_645], 10],
    ['batches of one response that do not fit in one segment', [0, 100, 101, 2_147_483_700, 5_000_000_000], 1],
  ])('a follower keeps all records when an offset gap precedes %s', async (_what, baseOffsets, recordCount) => {
    const fileSystem = await powered();
    const { log } = await openLog(fileSystem, { indexIntervalBytes: 0 });
    const values = Array.from({ length: recordCount }, () => 'x');
    const answer = baseOffsets.map((baseOffset) => batchOf(baseOffset === 0 ? ['x'] : values, { baseOffset }));
    log.appendAsFollower(answer.shift()!, 0);
    // Batches that an append skips are sent again.
    for (let tries = 0; answer.length > 0 && tries < baseOffsets.length; tries++) {
      const result = log.appendAsFollower(Buffer.concat(answer), 0);
      expect(result.kind).toBe('appended');
      while (answer.length > 0 && header.baseOffset(answer[0]!, 0) < log.logEndOffset) answer.shift();
    }
    expect(answer).toEqual([]);
    await log.written();
    const wanted = baseOffsets.flatMap((baseOffset) =>
      (baseOffset === 0 ? ['x'] : values).map((_, index) => baseOffset + index),
    );
    expect(await offsetsOf(log)).toEqual(wanted);
    expect(log.segmentCount).toBeGreaterThan(1);
    for (const kind of ['kill', 'power-loss'] as const) {
      if (kind === 'power-loss') await log.flush();
      expect(await offsetsOf((await openLog(fileSystem.crashClone(kind))).log)).toEqual(wanted);
    }
  });

  test('an unfinished shutdown does not look clean', async () => {
    const fileSystem = await powered();
    const first = await openLog(fileSystem);
    await append(first.log, batchOf(['a']));
    await first.directory.close({ brokerEpoch: 3 });
    const second = openLogDirectory(fileSystem.crashClone('power-loss'));
    expect(second.cleanShutdownBrokerEpoch).toBe(3);
    // The marker is removed as soon as logs are opened.
    const third = openLogDirectory(fileSystem);
    expect(third.cleanShutdownBrokerEpoch).toBe(3);
    const loaded = third.loadLogs(() => null);
    expect(openLogDirectory(fileSystem.crashClone('power-loss')).cleanShutdownBrokerEpoch).toBeNull();
    await loaded;
  });

  test('truncation lowers the recovery point on disk before it removes records', async () => {
    const fileSystem = await powered();
    const { log, directory } = await openLog(fileSystem);
    for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
    await log.flush();
    directory.checkpoint();
    await log.truncateTo(1);
    expect(log.logEndOffset).toBe(1);
    const checkpoint = readOffsetCheckpoint(
      fileSystem.crashClone('power-loss'),
      '/data/recovery-point-offset-checkpoint',
    );
    expect(checkpoint.get('t-0')).toBe(1);
  });
});

describe('a startup after a clean shutdown', () => {
  test('trusts the files of the previous incarnation, and resumes where it ended', async () => {
    const fileSystem = new SimulatedDisk();
    const first = await openLog(fileSystem, { indexIntervalBytes: 100 });
    for (let i = 0; i < 50; i++) await append(first.log, batchOf([`value ${i}`]));
    await first.directory.close({ brokerEpoch: 1 });
    expect(fileSystem.list('/data/t-0')).toEqual([
      '00000000000000000000.index',
      '00000000000000000000.log',
      '00000000000000000000.timeindex',
      '00000000000000000050.snapshot',
      'leader-epoch-checkpoint',
      'partition.metadata',
    ]);
    const second = await openLog(fileSystem);
    expect(second.log.logEndOffset).toBe(50);
    expect(second.log.flushedEndOffset).toBe(50);
    expect(await append(second.log, batchOf(['more']))).toBe(50);
    expect(await readValues(second.log, 48)).toEqual(['value 48', 'value 49', 'more']);
  });

  test('an index that is missing, torn, padded with zeros or wrong is rebuilt', async () => {
    const fileSystem = new SimulatedDisk();
    const first = await openLog(fileSystem, { indexIntervalBytes: 100 });
    for (let i = 0; i < 30; i++) await append(first.log, batchOf([`value ${i}`]));
    first.log.roll();
    await append(first.log, batchOf(['last']));
    await first.directory.close({ brokerEpoch: 1 });
    const path = '/data/t-0/00000000000000000000.index';
    const good = fileSystem.readFile(path);
    const damages: [string, Buffer | null][] = [
      ['missing', null],
      ['torn', good.subarray(0, good.length - 3)],
      ['zero padded', Buffer.concat([good, Buffer.alloc(800)])],
      ['not ascending', Buffer.concat([good, good])],
      ['empty', Buffer.alloc(0)],
    ];
    for (const [name, bytes] of damages) {
      const damaged = fileSystem.crashClone('kill');
      if (bytes === null) damaged.remove(path);
      else damaged.writeFile(path, bytes);
      const { log, directory } = await openLog(damaged, { indexIntervalBytes: 100 });
      expect(await readValues(log, 17), name).toHaveLength(14);
      expect((await log.offsetForTimestamp(0))?.offset).toBe(0);
      await directory.close({ brokerEpoch: 1 });
    }
  });

  test('an index whose single entry is at the base offset is valid', () => {
    const fileSystem = new SimulatedDisk();
    fileSystem.makeDirectory('/d');
    const place = new SegmentPlace('/d', 42);
    const bytes = Buffer.alloc(8);
    bytes.writeInt32BE(0, 0);
    bytes.writeInt32BE(0, 4);
    fileSystem.writeFile(place.path('.index'), bytes);
    const index = new OffsetIndex(fileSystem, place, true);
    expect(index.lookup(42)).toBe(0);
    bytes.writeInt32BE(80, 4);
    fileSystem.writeFile(place.path('.index'), bytes);
    const another = new OffsetIndex(fileSystem, place, true);
    expect(another.entryCount).toBe(1);
    expect(another.lookup(42)).toBe(80);
  });

  test('a corrupt producer snapshot causes a replay, and no producer is lost', async () => {
    const fileSystem = new SimulatedDisk();
    const first = await openLog(fileSystem);
    await append(first.log, batchOf(['x'], { producerId: 5, producerEpoch: 1, baseSequence: 0 }));
    await first.directory.close({ brokerEpoch: 1 });
    const path = '/data/t-0/00000000000000000001.snapshot';
    const bytes = fileSystem.readFile(path);
    bytes[bytes.length - 1]! ^= 1;
    fileSystem.writeFile(path, bytes);
    const { log } = await openLog(fileSystem);
    expect(log.activeProducers()).toMatchObject([{ producerId: 5, producerEpoch: 1, lastSequence: 0 }]);
  });

  test('leftovers of deletion and cleaning are removed, and a pending swap is completed', async () => {
    const fileSystem = new SimulatedDisk();
    const first = await openLog(fileSystem);
    for (const value of ['a', 'b', 'c']) {
      await append(first.log, batchOf([value]));
      first.log.roll();
    }
    await first.directory.close({ brokerEpoch: 1 });
    const file = (offset: number, suffix: string) => `/data/t-0/${String(offset).padStart(20, '0')}${suffix}`;
    // The cleaner merged the first two segments into one.
    const merged = Buffer.concat([fileSystem.readFile(file(0, '.log')), fileSystem.readFile(file(1, '.log'))]);
    fileSystem.writeFile(file(0, '.log.swap'), merged);
    fileSystem.writeFile(file(7, '.log.cleaned'), 'x');
    fileSystem.writeFile(file(0, '.log.deleted'), 'x');
    const { log } = await openLog(fileSystem);
    expect(await readValues(log)).toEqual(['a', 'b', 'c']);
    expect(log.segmentCount).toBe(3);
    expect(fileSystem.list('/data/t-0').filter((name) => /swap|cleaned|deleted/.test(name))).toEqual([]);
    expect(fileSystem.exists(file(1, '.log'))).toBe(false);
    expect(fileSystem.stat(file(0, '.log')).size).toBe(merged.length);
  });
});

describe('the log directory', () => {
  test('is locked while it is open', async () => {
    const fileSystem = new SimulatedDisk();
    const directory = openLogDirectory(fileSystem);
    expect(() => openLogDirectory(fileSystem)).toThrow(LogDirectoryLockedError);
    await directory.close({ brokerEpoch: 1 });
    openLogDirectory(fileSystem).abandon();
  });

  test('a startup that fails before the logs are recovered does not mark them as clean', async () => {
    const fileSystem = new SimulatedDisk();
    const { log } = await openLog(fileSystem);
    await append(log, batchOf(['a']));
    const crashed = fileSystem.crashClone('kill');
    await openLogDirectory(crashed).close({ brokerEpoch: 2 });
    expect(openLogDirectory(crashed).cleanShutdownBrokerEpoch).toBeNull();
  });

  test('a log that the cluster no longer knows is marked as stray', async () => {
    const fileSystem = new SimulatedDisk();
    const { directory } = await openLog(fileSystem);
    await directory.close({ brokerEpoch: 1 });
    const again = openLogDirectory(fileSystem);
    expect(await again.loadLogs(() => null)).toEqual([]);
    expect(fileSystem.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([
      expect.stringMatching(/^t-0\.[0-9a-f]{32}-stray$/),
    ]);
  });

  test('a folder that is named like a partition but contains no log is left in place', async () => {
    const fileSystem = new SimulatedDisk();
    fileSystem.makeDirectory('/data/app-2/src');
    fileSystem.makeDirectory('/data/empty-1');
    expect(await openLogDirectory(fileSystem).loadLogs(() => null)).toEqual([]);
    expect(fileSystem.list('/data')).toEqual(expect.arrayContaining(['app-2', 'empty-1']));
  });

  test('deletion renames at once and removes after file.delete.delay.ms', async () => {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { directory, log } = await openLog(fileSystem, {}, { time });
    await append(log, batchOf(['a']));
    expect(directory.deleteLog('t', 0)).toBe(true);
    expect(directory.deleteLog('t', 0)).toBe(false);
    expect(directory.log('t', 0)).toBeUndefined();
    expect(fileSystem.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([
      expect.stringMatching(/^t-0\.[0-9a-f]{32}-delete$/),
    ]);
    expect(log.appendAsLeader(batchOf(['b']), { leaderEpoch: 0, origin: 'client' })).toMatchObject({
      error: 'KAFKA_STORAGE_ERROR',
    });
    // Removing a folder is synchronous and a large file takes seconds, so the files are first removed asynchronously.
    const left: string[][] = [];
    const removeDirectory = fileSystem.removeDirectory.bind(fileSystem);
    fileSystem.removeDirectory = (path) => {
      left.push(fileSystem.list(path));
      removeDirectory(path);
    };
    time.advance(60_000);
    await allSettled();
    expect(left).toEqual([[]]);
    expect(fileSystem.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([]);
  });

  test('a topic that is recreated under its old name does not inherit checkpoints', async () => {
    const fileSystem = new SimulatedDisk();
    const { directory, log } = await openLog(fileSystem);
    for (let i = 0; i < 5; i++) await append(log, batchOf(['old']));
    await log.flush();
    log.advanceLogStartOffset(5);
    directory.checkpoint();
    directory.deleteLog('t', 0);
    const config = log.config;
    const fresh = directory.createLog({ topic: 't', partition: 0, topicId: log.topicId, config });
    await append(fresh, batchOf(['new']));
    const { log: reopened } = await openLog(fileSystem.crashClone('kill'));
    expect([reopened.logStartOffset, reopened.logEndOffset]).toEqual([0, 1]);
    expect(await readValues(reopened)).toEqual(['new']);
  });

  test('deleted records stay deleted after a crash', async () => {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { log } = await openLog(fileSystem, {}, { time });
    for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
    expect(log.advanceLogStartOffset(2)).toBe(true);
    expect(log.advanceLogStartOffset(1)).toBe(false);
    time.advance(1000);
    await allSettled();
    const { log: reopened } = await openLog(fileSystem.crashClone('kill'));
    expect(reopened.logStartOffset).toBe(2);
    expect(await readValues(reopened)).toEqual(['c']);
    expect(reopened.read(1, 100, { minOneBatch: true, endOffset: 3 })).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
  });

  test('a log whose records end before its start offset is reset to that offset', async () => {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { log } = await openLog(fileSystem, {}, { time });
    for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
    log.advanceLogStartOffset(2);
    time.advance(1000);
    await allSettled();
    const crashed = fileSystem.crashClone('kill');
    crashed.writeFile(LOG_FILE, crashed.readFile(LOG_FILE).subarray(0, 100));
    const { log: reopened } = await openLog(crashed);
    expect([reopened.logStartOffset, reopened.logEndOffset]).toEqual([2, 2]);
    await append(reopened, batchOf(['d']));
    expect(await readValues(reopened)).toEqual(['d']);
  });

  test('a corrupt leader epoch checkpoint is rebuilt, even if the previous startup was killed', async () => {
    const fileSystem = new SimulatedDisk();
    const { log, directory } = await openLog(fileSystem);
    for (const epoch of [3, 5, 7]) {
      await append(log, batchOf([`${epoch}`]), epoch);
      log.roll();
    }
    await log.flush();
    directory.checkpoint();
    const crashed = fileSystem.crashClone('kill');
    crashed.writeFile('/data/t-0/leader-epoch-checkpoint', 'broken');
    const handle = crashed.open('/data/t-0/leader-epoch-checkpoint', 'write');
    handle.syncSync();
    handle.close();
    const points = await crashPoints(
      crashed,
      async () => {
        await openLog(crashed);
      },
      () => null,
    );
    for (const { before, crash, disk } of points) {
      const { log: reopened } = await openLog(disk);
      const starts = reopened.leaderEpochs.map(({ epoch, startOffset }) => `${epoch}@${startOffset}`);
      expect(starts, `${crash} before ${before}`).toEqual(['3@0', '5@1', '7@2']);
    }
  });

  test('hundreds of idle logs keep few files open and no timer', async () => {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { directory, log } = await openLog(fileSystem, {}, { time, openFilesMax: 10 });
    for (let partition = 1; partition <= 300; partition++) {
      const created = directory.createLog({ topic: 't', partition, topicId: log.topicId, config: log.config });
      created.appendAsLeader(batchOf(['x']), { leaderEpoch: 0, origin: 'client' });
    }
    await directory.log('t', 300)!.flush();
    time.advance(120_000);
    expect(directory.openFileCount).toBeLessThanOrEqual(10);
    expect(time.scheduledCount).toBe(0);
  });

  test('the metadata log is recovered whatever the marker says, and synced', async () => {
    const fileSystem = new SimulatedDisk();
    const first = await openLog(fileSystem);
    const metadata = await first.directory.openMetadataLog(first.log.config);
    const appended = metadata.appendAsFollower(batchOf(['m'], { partitionLeaderEpoch: 1 }), 1);
    expect(appended.kind).toBe('appended');
    await metadata.flush();
    expect(metadata.flushedEndOffset).toBe(1);
    await first.directory.close({ brokerEpoch: 1 });
    const path = '/data/__cluster_metadata-0/00000000000000000000.log';
    fileSystem.writeFile(path, Buffer.concat([fileSystem.readFile(path), Buffer.from('torn')]));
    const second = await openLog(fileSystem);
    const reopened = await second.directory.openMetadataLog(first.log.config);
    expect(await readValues(reopened)).toEqual(['m']);
    expect([...second.directory.logs()].map((log) => log.topicPartition.topic)).toEqual(['t']);
  });
});
