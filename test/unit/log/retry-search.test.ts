/** A snapshot stores a producer's last batch, but the producer may retry the four before it too. */
import { describe, expect, test } from 'vitest';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { SEARCH_BYTES_MAX } from '../../../src/log/producers/earlier-batches.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import { append, batchOf, NOW_MS, openLog, retry } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { fc } from '../../support/seeded-check.ts';

const OUT_OF_ORDER = 'OUT_OF_ORDER_SEQUENCE_NUMBER';
const SEGMENT = '/data/t-0/00000000000000000000.log';

const batch = (baseSequence: number, { values = ['x'], ...producer } = {}) =>
  batchOf(values, { producerId: 7, producerEpoch: 0, baseSequence, ...producer });

const range = (count: number) => Array.from({ length: count }, (_, index) => index);

async function appendSequences(log: PartitionLog, sequences: readonly number[], options = {}) {
  for (const sequence of sequences) await append(log, batch(sequence, options));
}

/** Appends batches of 64 KiB that have no producer. */
async function pad(log: PartitionLog, bytes: number) {
  for (let left = bytes; left > 0; left -= 65_536) await append(log, batchOf(['.'.repeat(65_536)]));
}

/** Fills a log, and opens it again after a clean stop. `read.bytes` counts the later reads of segments. */
async function restarted(fill: (log: PartitionLog) => Promise<unknown>, config: Partial<LogConfig> = {}) {
  const disk = new SimulatedDisk();
  const first = await openLog(disk, config);
  await fill(first.log);
  await first.directory.close({ brokerEpoch: 1 });

  const read = { bytes: 0 };
  const opened = await openLog(disk, config);
  disk.fault = ({ kind, path, bytes }) => {
    if (kind === 'read' && path.endsWith('.log')) read.bytes += bytes;
    return null;
  };
  return { ...opened, disk, read };
}

/** Returns the offset of the original, or the error. */
async function outcomeOf(log: PartitionLog, records: Buffer) {
  const result = await retry(log, records);
  return result.kind === 'duplicate' ? result.firstOffset : result.kind === 'failed' ? result.error : result.kind;
}

async function outcomesOf(log: PartitionLog, sequences: readonly number[], options = {}) {
  const outcomes = [];
  for (const sequence of sequences) outcomes.push(await outcomeOf(log, batch(sequence, options)));
  return outcomes;
}

describe('after a clean restart', () => {
  test('the last five batches get their offsets, and an older one is out of order', async () => {
    const { log } = await restarted((log) => appendSequences(log, range(7)));
    expect(await outcomesOf(log, range(8))).toEqual([OUT_OF_ORDER, OUT_OF_ORDER, 2, 3, 4, 5, 6, 'appended']);
  });

  test('only an exact match is a duplicate', async () => {
    const { log } = await restarted((log) => appendSequences(log, [2, 4, 6], { values: ['x', 'y'] }));
    expect(await outcomesOf(log, [0, 1, 3, 2], { values: ['x', 'y'] })).toEqual([...Array(3).fill(OUT_OF_ORDER), 0]);
    expect(await outcomesOf(log, [2, 3])).toEqual([OUT_OF_ORDER, OUT_OF_ORDER]);
    expect(await outcomeOf(log, batch(2, { values: [...'wxyz'] }))).toBe(OUT_OF_ORDER);
    expect(log.logEndOffset).toBe(6);
  });

  test('a batch of another producer or epoch is no match', async () => {
    const { log } = await restarted(async (log) => {
      await appendSequences(log, [5]);
      await appendSequences(log, [0, 1], { producerId: 8 });
      await appendSequences(log, [0], { producerEpoch: 1, values: [...'abcdefg'] });
      await appendSequences(log, [7], { producerEpoch: 1 });
    });
    expect(await outcomesOf(log, [5, 0, 1], { producerEpoch: 1 })).toEqual(Array(3).fill(OUT_OF_ORDER));
    expect(await outcomesOf(log, [5])).toEqual(['INVALID_PRODUCER_EPOCH']);
  });

  test('a new epoch forgets what was found', async () => {
    const { log } = await restarted((log) => appendSequences(log, range(3)));
    expect(await outcomesOf(log, [0])).toEqual([0]);
    expect(await outcomesOf(log, [0, 1], { producerEpoch: 1 })).toEqual(['appended', 'appended']);
  });

  test('the search crosses the wrap of the sequence numbers', async () => {
    const sequences = [0x7fff_fffe, 0x7fff_ffff, 0, 1];
    const { log } = await restarted((log) => appendSequences(log, sequences));
    expect(await outcomesOf(log, [...sequences, 2])).toEqual([0, 1, 2, 3, 'appended']);
  });

  test('a found batch is forgotten before its sequence can be used again', async () => {
    const { log } = await restarted((log) => appendSequences(log, range(2)));
    expect(await outcomesOf(log, [0])).toEqual([0]);
    // A follower accepts gaps, as compaction leaves them.
    for (const sequence of [0x7fff_fff0, 0x7fff_fff1, 0x7fff_fff2, 0x7fff_fff3, 0x7fff_ffff]) {
      const replicated = batch(sequence, { baseOffset: sequence });
      header.setPartitionLeaderEpoch(replicated, 0, 0);
      expect(log.appendAsFollower(replicated, 0).kind).toBe('appended');
    }
    expect(await outcomesOf(log, [0])).toEqual(['appended']);
  });

  test('the batches of transactions are found behind a marker, and open no transaction', async () => {
    const { log } = await restarted(async (log) => {
      for (const sequence of [0, 2]) {
        await appendSequences(log, [sequence, sequence + 1], { transactional: true });
        const marker = { producerId: 7, producerEpoch: 0, type: 'commit', coordinatorEpoch: 0, nowMs: NOW_MS };
        log.appendAsLeader(buildEndTransactionBatch(marker), { leaderEpoch: 0, origin: 'coordinator' });
      }
    });
    expect(await outcomesOf(log, range(4), { transactional: true })).toEqual([0, 1, 3, 4]);
    expect(log.lastStableOffset(6)).toBe(6);
  });

  test('a batch whose segment was deleted is out of order', async () => {
    const { log } = await restarted(async (log) => {
      await appendSequences(log, [0]);
      log.roll();
      await appendSequences(log, [1, 2]);
    });
    log.deleteSegmentsBefore(1);
    expect(await outcomesOf(log, range(3))).toEqual([OUT_OF_ORDER, 1, 2]);
  });

  test('every layout of producers, sizes, segments and indexes yields the offsets', async () => {
    const step = fc.record({
      producerId: fc.integer({ min: 0, max: 3 }),
      count: fc.integer({ min: 1, max: 3 }),
      size: fc.constantFrom(1, 1, 3000, 70_000, 300_000),
      rolls: fc.integer({ min: 0, max: 9 }).map((number) => number === 0),
    });
    const layout = [fc.array(step, { maxLength: 30, size: 'max' }), fc.constantFrom(0, 4096, 2 ** 30)];
    const property = fc.property(...layout, async (steps, indexIntervalBytes) => {
      const sent = range(4).map(() => []);
      const fill = async (log: PartitionLog) => {
        const sequences = [0, 0, 0, 0];
        for (const { producerId, count, size, rolls } of steps) {
          const records = batch(sequences[producerId], { producerId, values: Array(count).fill('.'.repeat(size)) });
          sequences[producerId] += count;
          sent[producerId].push({ records, offset: await append(log, Buffer.from(records)) });
          if (rolls) log.roll();
        }
      };
      const { log } = await restarted(fill, { indexIntervalBytes });

      const retried = sent.flatMap((batches) => batches.slice(-5));
      const outcomes = await Promise.all(retried.map(({ records }) => outcomeOf(log, records)));
      expect(outcomes).toEqual(retried.map(({ offset }) => offset));
    });
    await fc.assert(property, { numRuns: 40 });
  });
});

test('after a truncation, the batches before the last roll are found', async () => {
  const { log } = await openLog(new SimulatedDisk());
  await appendSequences(log, range(4));
  log.roll();
  await appendSequences(log, [4, 5]);
  await log.truncateTo(5);
  expect(await outcomesOf(log, range(6))).toEqual([0, 1, 2, 3, 4, 'appended']);
});

test('a batch that is truncated during the search is appended again', async () => {
  const { log, disk } = await restarted((log) => appendSequences(log, range(4)));
  let truncated: Promise<void> | null = null;
  disk.fault = ({ kind }) => {
    if (kind === 'read') truncated ??= log.truncateTo(1);
    return null;
  };
  const records = batch(1);
  await log.searchForRetry(records);
  await truncated;
  expect([log.logEndOffset, await outcomeOf(log, records)]).toEqual([1, 'appended']);
});

describe('the search', () => {
  const spread = (gapBytes: number) => async (log: PartitionLog) => {
    for (const sequence of range(5)) {
      await pad(log, gapBytes);
      await append(log, batch(sequence));
    }
  };

  test('reads nothing for the next batch, a gap or a retry of the last batch', async () => {
    const { log, read } = await restarted(spread(1));
    expect(await outcomesOf(log, [4, 9])).toEqual([9, OUT_OF_ORDER]);
    expect([log.searchForRetry(batch(5)), read.bytes]).toEqual([null, 0]);
  });

  test('stops at the wanted batch, and continues from there', async () => {
    const { log, read } = await restarted(spread(1_048_576));
    expect(await outcomesOf(log, [3])).toEqual([67]);
    expect(read.bytes).toBeLessThan(1.5 * 1_048_576);
    expect(await outcomesOf(log, [2, 3, 2])).toEqual([50, 67, 50]);
    expect(read.bytes).toBeLessThan(2.5 * 1_048_576);
  });

  test('reads at most 64 MiB for an entry in all, and then refuses', async () => {
    const { log, read } = await restarted(spread(20 * 1_048_576), { segmentBytes: 4 * 1_048_576 });
    expect(await outcomesOf(log, [0, 0, 2])).toEqual([OUT_OF_ORDER, OUT_OF_ORDER, 962]);
    expect(read.bytes).toBeGreaterThan(0.99 * SEARCH_BYTES_MAX);
    expect(read.bytes).toBeLessThanOrEqual(64 * 1_048_576);
  });

  test('reads the log about once for 200 interleaved producers', async () => {
    const batchOfProducer = (producerId: number, sequence: number) =>
      batch(sequence, { producerId, values: ['.'.repeat(4000)] });
    const { log, read } = await restarted(async (log) => {
      for (const sequence of range(5)) for (const id of range(200)) await append(log, batchOfProducer(id, sequence));
    });
    expect(await Promise.all(range(200).map((id) => outcomeOf(log, batchOfProducer(id, 0))))).toEqual(range(200));
    expect(read.bytes).toBeLessThan(1.2 * log.sizeInBytes);
  });

  test('lets other work run between its reads', async () => {
    const disk = new SimulatedDisk();
    const first = await openLog(disk);
    await spread(1_048_576)(first.log);
    await first.directory.close({ brokerEpoch: 1 });
    const { log } = await openLog(disk, {}, { endOfIteration: setImmediate });

    let readsInIteration = 0;
    let readsMax = 0;
    disk.fault = ({ kind, path }) => {
      if (kind !== 'read' || !path.endsWith('.log')) return null;
      readsMax = Math.max(readsMax, ++readsInIteration);
      setImmediate(() => (readsInIteration = 0));
      return null;
    };
    expect([await outcomeOf(log, batch(0)), readsMax]).toEqual([16, 1]);
  });

  test('fails with a retriable error while no file can be opened, and succeeds later', async () => {
    const { log, disk } = await restarted(spread(1));
    log.closeFiles();
    disk.fault = ({ kind, path }) => (kind === 'open' && path === SEGMENT ? 'EMFILE' : null);
    expect(await outcomesOf(log, [0])).toEqual(['KAFKA_STORAGE_ERROR']);
    disk.fault = null;
    expect(await outcomesOf(log, [0])).toEqual([1]);
  });

  test('takes the log offline after a read error', async () => {
    const { log, disk } = await restarted(spread(1));
    disk.fault = ({ kind, path }) => (kind === 'read' && path === SEGMENT ? 'EIO' : null);
    expect([await outcomeOf(log, batch(0)), log.offline]).toEqual(['KAFKA_STORAGE_ERROR', true]);
  });

  test('ends at corrupt data, and refuses the batch', async () => {
    const { log, disk } = await restarted((log) => appendSequences(log, range(3)));
    disk.open(SEGMENT, 'write').writevSync([Buffer.alloc(20)], batch(0).length);
    expect(await outcomesOf(log, [1, 1, 2])).toEqual([OUT_OF_ORDER, OUT_OF_ORDER, 2]);
    expect(log.offline).toBe(false);
  });
});
