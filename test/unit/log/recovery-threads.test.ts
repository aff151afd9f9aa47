/** Recovering logs in worker threads must give the same result as recovering them on the event loop. */
import { describe, expect, test } from 'vitest';
import { type Logger, silentLogger } from '../../../src/base/logger.ts';
import type { LogDirectory } from '../../../src/log/directory/log-directory.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { ProducerState } from '../../../src/log/producers/producer-state.ts';
import type { RecoveryThreads } from '../../../src/log/recovery/log-recovery.ts';
import { UnsupportedFormatError } from '../../../src/log/storage-error.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { setBaseOffset } from '../../../src/wire/records/record-batch.ts';
import { LogHistory } from '../../support/disks/log-history.ts';
import {
  append,
  batchOf,
  defaultLogConfig,
  openLogDirectory,
  readAll,
  readValues,
  TOPIC_ID,
} from '../../support/disks/logs.ts';
import { RecoveryInTurns } from '../../support/disks/recovery.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const CONFIG = { ...defaultLogConfig, indexIntervalBytes: 100 };

/** Creates `/data` as a kill leaves it, with this many logs and nothing known to be synced. */
async function crashedDisk(partitions: number): Promise<{ disk: SimulatedDisk; history: LogHistory }> {
  const disk = new SimulatedDisk();
  const directory = openLogDirectory(disk);
  await directory.loadLogs(() => CONFIG);
  let history = new LogHistory();
  for (let partition = 0; partition < partitions; partition++) {
    history = new LogHistory();
    const log = directory.createLog({ topic: 't', partition, topicId: TOPIC_ID, config: CONFIG });
    await history.fill(log);
    // These producers write one batch each, and a retry of any of them is a duplicate.
    for (let count = 0; count < 4; count++) await history.append(log, 1, { producerId: 7 });
  }
  const crashed = disk.crashClone('kill');
  crashed.remove('/data/recovery-point-offset-checkpoint');
  return { disk: crashed, history };
}

async function open(
  disk: SimulatedDisk,
  recovery?: RecoveryThreads,
  options: { logger?: Logger; onOffline?: (error: Error) => void } = {},
): Promise<LogDirectory> {
  const directory = openLogDirectory(disk, { ...options, ...(recovery === undefined ? {} : { recovery }) });
  await directory.loadLogs(() => CONFIG);
  return directory;
}

function linesTo(lines: { message: string; fields: object }[]): Logger {
  const note = (message: string, fields: object = {}) => lines.push({ message, fields });
  return { ...silentLogger, info: note, warn: note };
}

function filesOf(disk: SimulatedDisk, folder: string): Map<string, string> {
  return new Map(disk.list(folder).map((name) => [name, disk.readFile(`${folder}/${name}`).toString('hex')]));
}

/** Returns the log's state as retrying producers and readers see it. */
async function accountOf(log: PartitionLog): Promise<unknown> {
  const records = await readAll(log);
  const retries = Array.from({ length: 8 }, (_, back) => {
    const records = batchOf(['again'], { producerId: 7, producerEpoch: 0, baseSequence: 11 - back });
    const answer = log.appendAsLeader(records, { leaderEpoch: 1, origin: 'client' });
    return answer.kind === 'appended' ? 'appended' : [answer.kind, 'firstOffset' in answer ? answer.firstOffset : null];
  });
  return {
    ends: [log.logStartOffset, log.logEndOffset, log.flushedEndOffset, log.sizeInBytes, log.segmentCount],
    records: records.map(({ offset, value, timestamp, leaderEpoch }) => [offset, `${value}`, timestamp, leaderEpoch]),
    epochs: log.leaderEpochs,
    producers: log.activeProducers(),
    aborted: log.abortedTransactions(0, log.logEndOffset),
    stable: Array.from({ length: log.logEndOffset }, (_, highWatermark) => log.lastStableOffset(highWatermark)),
    latest: await log.maxTimestampOffset(),
    retries,
  };
}

describe('a log that a thread recovers', () => {
  test('is the same as without threads, in memory and, after a clean shutdown, on disk', async () => {
    const { disk } = await crashedDisk(1);
    const logs: { account: unknown; files: Map<string, string> }[] = [];
    for (const isThreaded of [false, true]) {
      const own = disk.crashClone('kill');
      const threads = new RecoveryInTurns(own);
      const directory = await open(own, isThreaded ? threads : undefined);
      expect(threads.begun).toEqual(isThreaded ? ['/data/t-0'] : []);
      const account = await accountOf(directory.log('t', 0)!);
      await directory.close({ brokerEpoch: 1 });
      logs.push({ account, files: filesOf(own, '/data/t-0') });
    }
    expect(logs[1]).toEqual(logs[0]);
    expect(JSON.stringify(logs[0]!.account)).toContain('"duplicate"');
    expect(logs[0]!.files.size).toBeGreaterThan(12);
  });

  test('is opened without a second scan', async () => {
    const { disk } = await crashedDisk(1);
    const threads = new RecoveryInTurns(disk);
    const read = { byThread: 0, beside: 0 };
    disk.fault = ({ kind, path, bytes }) => {
      if (kind === 'read' && path.endsWith('.log')) read[threads.running > 0 ? 'byThread' : 'beside'] += bytes;
      return null;
    };
    const log = (await open(disk, threads)).log('t', 0)!;
    expect(read.byThread).toBeGreaterThanOrEqual(log.sizeInBytes);
    expect(read.beside).toBeLessThan(log.sizeInBytes / 2);
  });

  test('keeps the records that it has served through a power loss', async () => {
    const { disk, history } = await crashedDisk(1);
    await open(disk, new RecoveryInTurns(disk));
    const directory = await open(disk.crashClone('power-loss'));
    const { endOffset } = history;
    await history.check(directory.log('t', 0)!, { start: [0], endMin: endOffset, endMax: endOffset }, 'power loss');
  });

  test('keeps its producers until they expire', async () => {
    const { disk } = await crashedDisk(1);
    const later = openLogDirectory(disk, { recovery: new RecoveryInTurns(disk), producerIdExpirationMs: () => 0 });
    await later.loadLogs(() => CONFIG);
    // One producer has an open transaction.
    expect(
      later
        .log('t', 0)!
        .activeProducers()
        .map(({ producerId }) => producerId),
    ).toEqual([9]);
  });
});

test('a thread keeps the transactions that are open or that ended above the checkpointed high watermark', async () => {
  const decided: number[] = [];
  for (const highWatermark of [0, 1000]) {
    const { disk } = await crashedDisk(1);
    disk.writeFile('/data/replication-offset-checkpoint', `0\n1\nt 0 ${highWatermark}\n`);
    const threads = new RecoveryInTurns(disk);
    await open(disk, threads);
    const { ongoing, unreplicated } = threads.recovered[0]!.producers;
    expect(ongoing).toHaveLength(1);
    decided.push(unreplicated.length);
  }
  expect(decided).toEqual([expect.any(Number), 0]);
  expect(decided[0]).toBeGreaterThan(0);
});

test('a thread returns any number of transactions, although V8 limits the number of arguments', () => {
  const newState = () => new ProducerState({ topic: 't', partition: 0 }, () => Number.MAX_SAFE_INTEGER);
  const producer = { producerId: 5, producerEpoch: 0 };
  const records = batchOf(['x'], { ...producer, baseSequence: 0, transactional: true });
  const marker = buildEndTransactionBatch({ ...producer, type: 'commit', coordinatorEpoch: 0, nowMs: 0 });
  const walked = newState();
  const endOffset = 400_000;
  for (let offset = 0; offset < endOffset; offset += 2) {
    setBaseOffset(records, 0, offset);
    walked.update(records, 0);
    setBaseOffset(marker, 0, offset + 1);
    walked.update(marker, 0);
  }
  const state = newState();
  state.restore(structuredClone(walked.content()));
  expect(state.firstUnstableOffset(1000)).toBe(1000);
  expect(state.firstUnstableOffset(endOffset)).toBeNull();
});

describe('threads', () => {
  test('take logs one by one, a few at a time, and are terminated after the last', async () => {
    const { disk, history } = await crashedDisk(5);
    const lines: { message: string; fields: object }[] = [];
    const threads = new RecoveryInTurns(disk, 3);
    const directory = await open(disk, threads, { logger: linesTo(lines) });
    expect([threads.runningMax, threads.threadsEnded]).toEqual([3, 3]);
    expect(threads.begun.sort()).toEqual([0, 1, 2, 3, 4].map((partition) => `/data/t-${partition}`));
    for (const log of directory.logs()) expect(log.logEndOffset).toBe(history.endOffset);
    expect(lines.find(({ message }) => message === 'recovered logs in worker threads')?.fields).toMatchObject({
      logs: 5,
    });
  });

  test('are not used for a log that has little to scan or was shut down cleanly', async () => {
    const { disk } = await crashedDisk(1);
    const size = (await open(disk.crashClone('kill'))).log('t', 0)!.sizeInBytes;
    const small = new RecoveryInTurns(disk);
    small.logBytesMin = size + 1;
    const directory = await open(disk, small);
    await directory.close({ brokerEpoch: 1 });
    const clean = new RecoveryInTurns(disk);
    await open(disk, clean);
    expect([...small.begun, ...clean.begun]).toEqual([]);
  });

  test('are started when medium-sized logs together have enough to scan', async () => {
    const { disk } = await crashedDisk(5);
    const size = (await open(disk.crashClone('kill'))).log('t', 0)!.sizeInBytes;
    const threads = new RecoveryInTurns(disk);
    threads.bytesMin = 3 * size;
    await open(disk, threads);
    expect(threads.begun).toEqual(['/data/t-2', '/data/t-3', '/data/t-4']);
  });

  test('are used for a log that has lost its epochs and must be scanned from before the recovery point', async () => {
    const { disk } = await crashedDisk(1);
    const directory = await open(disk);
    directory.checkpoint();
    const killed = disk.crashClone('kill');
    killed.writeFile('/data/t-0/leader-epoch-checkpoint', 'broken');
    const threads = new RecoveryInTurns(killed);
    const log = (await open(killed, threads)).log('t', 0)!;
    expect(threads.begun).toHaveLength(1);
    expect(log.leaderEpochs).toEqual(directory.log('t', 0)!.leaderEpochs);
    expect(log.leaderEpochs).toHaveLength(2);
  });

  test('recover a log that turns out to end before its start offset', async () => {
    const { disk } = await crashedDisk(1);
    disk.writeFile('/data/log-start-offset-checkpoint', '0\n1\nt 0 1000\n');
    const threads = new RecoveryInTurns(disk);
    const log = (await open(disk, threads)).log('t', 0)!;
    expect(threads.begun).toHaveLength(1);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([1000, 1000]);
    await append(log, batchOf(['on']), 1);
    expect(await readValues(log)).toEqual(['on']);
  });
});

describe('a thread that fails', () => {
  const diskError = (code: string, syscall: string) => Object.assign(new Error(code), { code, syscall });

  test.each([
    ['dies', () => new Error('Worker terminated due to reaching memory limit')],
    ['finds the disk full', () => diskError('ENOSPC', 'write')],
    ['runs out of file descriptors', () => diskError('EMFILE', 'open')],
  ])('because it %s does no harm, and the log is recovered without it', async (_name, failure) => {
    const { disk, history } = await crashedDisk(3);
    const lines: { message: string; fields: object }[] = [];
    const threads = new RecoveryInTurns(disk);
    threads.beforeStep = (folder, step) => {
      if (folder === '/data/t-1' && step === 3) throw failure();
    };
    const directory = await open(disk, threads, { logger: linesTo(lines) });
    const bounds = { start: [0], endMin: history.endOffset, endMax: history.endOffset };
    for (const log of directory.logs()) await history.check(log, bounds, log.directory);
    expect([...directory.logs()]).toHaveLength(3);
    expect(lines.filter(({ message }) => message.includes('thread failed'))).toMatchObject([
      { fields: { log: '/data/t-1', reason: failure().message } },
    ]);
    expect(directory.offline).toBe(false);
  });

  test.each([
    ['gets a read error', () => diskError('EIO', 'read')],
    ['cannot sync', () => diskError('EIO', 'fsync')],
    ['cannot sync on a full disk', () => diskError('ENOSPC', 'fsync')],
  ])('because it %s takes the directory offline, and nothing else is opened', async (_name, failure) => {
    const { disk } = await crashedDisk(6);
    const threads = new RecoveryInTurns(disk);
    threads.beforeStep = (folder, step) => {
      if (folder === '/data/t-1' && step === 3) throw failure();
    };
    const offline: string[] = [];
    const opened = open(disk, threads, { onOffline: ({ message }) => offline.push(message) });
    await expect(opened).rejects.toThrow(failure().message);
    expect(offline).toEqual([failure().message]);
    expect(threads.begun.length).toBeLessThan(6);
    expect(threads.threadsEnded).toBe(2);
  });

  test('on records of an old format fails the startup', async () => {
    const { disk } = await crashedDisk(1);
    const threads = new RecoveryInTurns(disk);
    threads.beforeStep = () => {
      throw new UnsupportedFormatError('old');
    };
    await expect(open(disk, threads)).rejects.toThrow(UnsupportedFormatError);
  });
});

describe('a directory that is closed while its threads run', () => {
  test.each(['close', 'abandon'] as const)('by %s terminates them and makes no further changes', async (how) => {
    const { disk } = await crashedDisk(3);
    const threads = new RecoveryInTurns(disk);
    const directory = openLogDirectory(disk, { recovery: threads });
    let closed: Promise<void> | null = null;
    threads.beforeStep = (_folder, step) => {
      if (step === 3) closed ??= Promise.resolve(directory[how]({ brokerEpoch: 1 }));
    };
    await expect(directory.loadLogs(() => CONFIG)).rejects.toThrow('the log directory was closed');
    await closed;
    expect(threads.threadsEnded).toBe(2);
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(false);
    // The directory's next owner finds all of the data.
    const next = await open(disk, new RecoveryInTurns(disk));
    expect([...next.logs()]).toHaveLength(3);
  });
});
