// Measures one partition's log in this process: appends, tail reads and reads from the file. Appends and file reads are compared with bare
// loops that write and read the same bytes.
import { closeSync, read as fsRead, fstatSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BufferPool } from '../../src/base/buffer-pool.ts';
import { NodeFileSystem } from '../../src/io/node-file-system.ts';
import type { PartitionLog } from '../../src/log/partition-log.ts';
import { setBaseOffset } from '../../src/wire/records/record-batch.ts';
import { defaultLogConfig, openLog } from '../../test/support/disks/logs.ts';
import { type BenchOptions, type BenchRow, type BenchSize, median } from '../harness/bench.ts';
import { batchesOf } from '../harness/log-data.ts';

const BATCH_SIZE = 16_384;
const FETCH_SIZE = 1_048_576;
const MIB = 1_048_576;
const MEGABYTES: Readonly<Record<BenchSize, number>> = { smoke: 8, quick: 512, full: 1024 };
const ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 5 };
interface Pace {
  /** The number of batches that are appended in one event-loop iteration. */
  readonly batchesPerTurn: number;
  /** The number of iterations whose writes may be in flight. At this limit, appending waits for the oldest write. */
  readonly turnsUnderWay: number;
}

/**
 * About five producers with five requests in flight each. An iteration appends more than 256 KiB, which the thread pool writes while the
 * next batches arrive.
 */
const BUSY: Pace = { batchesPerTurn: 24, turnsUnderWay: 2 };
/** All producers wait for each write before they send again, so writes never overlap with appends. */
const IN_STEP: Pace = { batchesPerTurn: 4, turnsUnderWay: 1 };
const BATCHES_PER_SLICE = 512;
/** The log and the bare loop alternate after this many bytes. */
const READ_SLICE = 32 * MIB;

interface Rates {
  readonly append: number;
  readonly inStep: number;
  readonly bare: number;
  readonly tail: number;
  readonly cold: number;
  readonly bareRead: number;
}

/** Returns MiB per second. */
function rate(bytes: number, startMs: number): number {
  return bytes / MIB / ((performance.now() - startMs) / 1000);
}

async function append(log: PartitionLog, batches: readonly Buffer[], pace: Pace): Promise<void> {
  const underWay: Promise<void>[] = [];
  for (let i = 0; i < batches.length; ) {
    let written = Promise.resolve();
    for (let turn = 0; turn < pace.batchesPerTurn && i < batches.length; turn++, i++) {
      const batch = batches[i]!;
      // Reset the base offset to 0, as a client sends it. The previous append overwrote it.
      setBaseOffset(batch, 0, 0);
      const result = log.appendAsLeader(batch, { leaderEpoch: 0, origin: 'client' });
      if (result.kind !== 'appended') throw new Error(result.kind);
      written = result.written;
    }
    underWay.push(written);
    if (underWay.length >= pace.turnsUnderWay) await underWay.shift();
  }
  await Promise.all(underWay);
}

interface Reader {
  readonly log: PartitionLog;
  /** Response buffers are reused, as in the broker. */
  readonly buffers: BufferPool;
  offset: number;
}

/** Reads to the end of the log or until `bytesMax` is reached, and returns the number of bytes read. */
async function read(reader: Reader, bytesMax = Number.POSITIVE_INFINITY): Promise<number> {
  const { log, buffers } = reader;
  let bytes = 0;
  while (reader.offset < log.logEndOffset && bytes < bytesMax) {
    const result = await log.read(reader.offset, FETCH_SIZE, {
      ...{ minOneBatch: true, endOffset: log.logEndOffset, buffers },
    });
    if (result.kind !== 'records') throw new Error(result.error);
    bytes += result.records.length;
    reader.offset = result.nextOffset;
    buffers.give(result.records);
  }
  return bytes;
}

/** Reads a range of the file with plain reads into one reused buffer. */
async function readBare(descriptor: number, from: number, to: number, target: Buffer): Promise<void> {
  for (let at = from; at < to; at += target.length) {
    const size = Math.min(target.length, to - at);
    await new Promise<void>((resolve, reject) => {
      fsRead(descriptor, target, 0, size, at, (error, count) => {
        if (error !== null || count < size) reject(error ?? new Error(`read only ${count} of ${size} bytes`));
        else resolve();
      });
    });
  }
}

/** Reads the first segment alternately through the log and with the bare loop. It was just written, so it is in the page cache. */
async function readCold(log: PartitionLog, path: string): Promise<Pick<Rates, 'cold' | 'bareRead'>> {
  const reader: Reader = { log, buffers: new BufferPool(16 * MIB), offset: log.logStartOffset };
  const descriptor = openSync(path, 'r');
  const target = Buffer.alloc(FETCH_SIZE);
  let [bytes, coldMs, bareMs] = [0, 0, 0];
  for (const size = fstatSync(descriptor).size; bytes < size; ) {
    const start = performance.now();
    const count = await read(reader, Math.min(READ_SLICE, size - bytes));
    const bareStart = performance.now();
    await readBare(descriptor, bytes, bytes + count, target);
    bytes += count;
    coldMs += bareStart - start;
    bareMs += performance.now() - bareStart;
  }
  closeSync(descriptor);
  return { cold: bytes / MIB / (coldMs / 1000), bareRead: bytes / MIB / (bareMs / 1000) };
}

async function round(path: string, megabytes: number): Promise<Rates> {
  const shape = { count: BATCHES_PER_SLICE, batchSize: BATCH_SIZE, recordSize: 1024, keyCount: 0 };
  // Each batch gets its own buffer, like a one-batch request that arrives from a socket.
  const batches = batchesOf(shape).map((batch) => {
    const frame = Buffer.allocUnsafeSlow(batch.length);
    frame.set(batch);
    return frame;
  });
  const size = batches[0]!.length;
  const slices = Math.ceil((megabytes * MIB) / size / BATCHES_PER_SLICE);
  const count = slices * BATCHES_PER_SLICE;
  const { log, directory } = await openLog(
    new NodeFileSystem(),
    { ...defaultLogConfig },
    { path: join(path, 'data'), tailCacheBytesMaxPerLog: 4 * MIB },
  );
  const descriptor = openSync(join(path, 'bare'), 'w');
  // The variants alternate in short slices, so that other load on the machine affects them equally.
  let [appendMs, inStepMs, bareMs] = [0, 0, 0];
  for (let slice = 0; slice < slices; slice++) {
    const appendStart = performance.now();
    await append(log, batches, BUSY);
    const inStepStart = performance.now();
    await append(log, batches, IN_STEP);
    const bareStart = performance.now();
    for (const batch of batches) writeSync(descriptor, batch);
    appendMs += inStepStart - appendStart;
    inStepMs += bareStart - inStepStart;
    bareMs += performance.now() - bareStart;
  }
  closeSync(descriptor);
  const rateIn = (milliseconds: number) => (count * size) / MIB / (milliseconds / 1000);

  const recordsPerBatch = log.logEndOffset / (2 * count);
  const tailOffset = log.logEndOffset - recordsPerBatch * Math.floor((3 * MIB) / size);
  const buffers = new BufferPool(16 * MIB);
  const tailStart = performance.now();
  let tailBytes = 0;
  while (performance.now() - tailStart < 200) tailBytes += await read({ log, buffers, offset: tailOffset });
  const tail = rate(tailBytes, tailStart);
  const reads = await readCold(log, join(path, 'data', 't-0', '00000000000000000000.log'));
  await directory.close({ brokerEpoch: 1 });
  return { append: rateIn(appendMs), inStep: rateIn(inStepMs), bare: rateIn(bareMs), tail, ...reads };
}

export async function benchLog({ size }: BenchOptions): Promise<BenchRow[]> {
  const rounds: Rates[] = [];
  for (let i = 0; i < ROUNDS[size]; i++) {
    const path = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
    try {
      rounds.push(await round(path, MEGABYTES[size]));
    } finally {
      rmSync(path, { recursive: true, force: true });
    }
  }
  const of = (figure: keyof Rates) => median(rounds.map((each) => each[figure]));
  const shareOf = (figure: 'append' | 'inStep') => median(rounds.map((each) => (each[figure] / each.bare) * 100));
  return [
    { name: 'a bare loop that writes 16 KiB at a time', value: of('bare'), unit: 'MiB/s' },
    { name: 'append 16 KiB batches, writes overlap with appends', value: of('append'), unit: 'MiB/s' },
    { name: 'append 16 KiB batches, all producers wait for each write', value: of('inStep'), unit: 'MiB/s' },
    // Overlapping writes are faster if the thread pool has a free core. Otherwise, waiting for each write is faster.
    {
      name: 'the faster append mode, relative to the bare loop',
      value: Math.max(shareOf('append'), shareOf('inStep')),
      unit: '%',
      targetAtLeast: 60,
    },
    { name: 'tail read, 1 MiB fetches', value: of('tail'), unit: 'MiB/s' },
    { name: 'a bare loop that reads 1 MiB at a time from the page cache', value: of('bareRead'), unit: 'MiB/s' },
    { name: 'cold read, 1 MiB fetches from the page cache', value: of('cold'), unit: 'MiB/s', targetAtLeast: 1000 },
    {
      name: 'cold read, relative to the bare loop',
      value: median(rounds.map((each) => (each.cold / each.bareRead) * 100)),
      unit: '%',
    },
  ];
}
