import { expect, test } from 'vitest';
import { systemTimer } from '../../../src/base/system.ts';
import type { FileSystem } from '../../../src/io/file-system.ts';
import { metadataLogConfig, PartitionQuorumLog } from '../../../src/quorum/quorum-storage.ts';
import { placedBatch, prepareRecords } from '../../../src/raft/prepared-records.ts';
import { openLogDirectory, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { format } from './quorum-fixture.ts';

async function open(fileSystem: FileSystem) {
  const directory = openLogDirectory(fileSystem, { time: new VirtualTime(), timer: systemTimer });
  const config = metadataLogConfig({ segmentBytes: 1 << 30, segmentMs: 604_800_000, fileDeleteDelayMs: 60_000 });
  const metadataLog = await directory.openMetadataLog(config);
  const log = await PartitionQuorumLog.open(metadataLog, fileSystem, metadataLog.directory);
  return { log, kill: () => directory.abandon() };
}

test('a snapshot replaces a longer log of an older epoch, even if a kill interrupts it', async () => {
  const fileSystem = new SimulatedDisk();
  format(fileSystem);
  const before = await open(fileSystem);
  const records = Array.from({ length: 20 }, () => Buffer.from('what a leader wrote alone'));
  await before.log.append(placedBatch(prepareRecords(records, 1), 0, 3), 3);
  before.log.writeSnapshot({ endOffset: 10, epoch: 5 }, Buffer.from('of the next leader'));
  const disk = fileSystem.crashClone('kill');
  before.kill();

  const { log, kill } = await open(disk);
  expect([log.startOffset, log.endOffset, log.lastEpoch]).toEqual([10, 10, 5]);
  kill();
});
