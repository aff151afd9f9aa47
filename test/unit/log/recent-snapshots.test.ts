// Tests the producer state of a log that is truncated inside a large segment.
import { describe, expect, test } from 'vitest';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { append, batchOf, openLog } from '../../support/disks/logs.ts';
import { RecoveryInTurns } from '../../support/disks/recovery.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const megabyte = (producerId: number, baseSequence: number): Buffer =>
  batchOf(['x'.repeat(1_000_000)], { producerId, producerEpoch: 0, baseSequence });

async function produce(log: PartitionLog, producerId: number, count: number): Promise<void> {
  for (let sequence = 0; sequence < count; sequence++) await append(log, megabyte(producerId, sequence));
}

const sendAgain = (log: PartitionLog, producerId: number, sequence: number) =>
  log.appendAsLeader(megabyte(producerId, sequence), { leaderEpoch: 0, origin: 'client' });

/** Producer 1 writes offset 0, and producer 2 writes the next 59. */
async function largeLog() {
  const disk = new SimulatedDisk();
  const opened = await openLog(disk);
  await produce(opened.log, 1, 1);
  await produce(opened.log, 2, 59);
  return { disk, ...opened };
}

async function expectShortWalks(disk: SimulatedDisk, log: PartitionLog): Promise<void> {
  for (const offset of [58, 47]) {
    let bytesRead = 0;
    disk.fault = ({ kind, path, bytes }) => {
      if (kind === 'read' && path.endsWith('.log')) bytesRead += bytes;
      return null;
    };
    await log.truncateTo(offset);
    expect(bytesRead).toBeGreaterThan(0);
    expect(bytesRead).toBeLessThan(25_000_000);
    expect(sendAgain(log, 1, 0)).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
    expect(sendAgain(log, 2, offset - 2)).toMatchObject({ kind: 'duplicate', firstOffset: offset - 1 });
  }
}

describe('a truncation', { timeout: 60_000 }, () => {
  test('scans only a small part of the segment, although appends have written no snapshot file', async () => {
    const { disk, log } = await largeLog();
    const snapshots = () => disk.list('/data/t-0').filter((name) => name.endsWith('.snapshot'));
    expect(snapshots()).toEqual([]);
    await expectShortWalks(disk, log);
    log.roll();
    expect(snapshots()).toEqual(['00000000000000000047.snapshot']);
  });

  test.each(['the event loop', 'a thread'])(
    'scans only a small part of the segment after a recovery by %s',
    async (by) => {
      const disk = (await largeLog()).disk.crashClone('kill');
      const { log } = await openLog(disk, {}, by === 'a thread' ? { recovery: new RecoveryInTurns(disk) } : {});
      await expectShortWalks(disk, log);
    },
  );

  test.each([0, 45])(
    'to %i leaves no snapshot of the removed records for the next truncation to use',
    async (offset) => {
      const { log } = await largeLog();
      await log.truncateTo(offset);
      while (log.logEndOffset < 60) await append(log, batchOf(['of nobody']));
      await log.truncateTo(58);
      expect(log.activeProducers().map(({ lastSequence }) => lastSequence)).toEqual(offset === 0 ? [] : [0, 43]);
    },
  );

  test('to the offset of an in-memory snapshot still makes the shutdown write the snapshot file', async () => {
    const { disk, directory, log } = await largeLog();
    await log.truncateTo(51);
    await directory.close({ brokerEpoch: 0 });
    expect(disk.list('/data/t-0')).toContain('00000000000000000051.snapshot');
  });
});
