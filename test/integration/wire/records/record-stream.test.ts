// A batch must get the same verdict whether it is decompressed at once or as a stream.
import { createHash } from 'node:crypto';
import { compressSync } from 'snappy';
import { describe, expect, test } from 'vitest';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { CHUNK_INPUT_SIZE } from '../../../../src/wire/records/codec-types.ts';
import { compress, decompress, decompressedChunks, pieceCompressor } from '../../../../src/wire/records/compression.ts';
import { RUNNING_MAX, runLargeBatch } from '../../../../src/wire/records/large-batch-queue.ts';
import { LargeRecord } from '../../../../src/wire/records/large-record.ts';
import { ordinaryRecordBytes } from '../../../../src/wire/records/ordinary-batch.ts';
import type { CompressionType } from '../../../../src/wire/records/record-batch.ts';
import { RecordError } from '../../../../src/wire/records/record-error.ts';
import { RecordStream, recordsOf } from '../../../../src/wire/records/record-stream.ts';
import { buildBatch, readRecords, storedRecordBytes } from '../../../../src/wire/records/records.ts';
import { snappyBlockChunks } from '../../../../src/wire/records/snappy-block-decoder.ts';
import { codecs, withManyParts, withStoredRecords } from '../../../support/large-batches.ts';
import { fc } from '../../../support/seeded-check.ts';

const MIB = 1024 * 1024;
const json = Buffer.from(Array.from({ length: 40_000 }, (_, i) => `{"id":${(i * 7919) % 100_003},"ok":true}`).join());
const mixed = Buffer.concat([json, createHash('shake128', { outputLength: 300_000 }).digest(), Buffer.alloc(MIB)]);

const joined = (chunks: Iterable<Buffer>) => Buffer.concat(Array.from(chunks, (chunk) => Buffer.from(chunk)));

function outcome<Result>(read: () => Result): Result | 'rejected' {
  try {
    return read();
  } catch (error) {
    if (error instanceof RecordError) return 'rejected';
    throw error;
  }
}

async function expectAgreement(
  data: Buffer,
  whole: (damaged: Buffer) => unknown,
  streamed: (damaged: Buffer) => unknown,
) {
  const verdicts = new Set<boolean>();
  const changes = fc.array(fc.tuple(fc.nat(data.length - 1), fc.nat(255)), { maxLength: 2 });
  await fc.assert(
    fc.property(changes, fc.oneof(fc.constant(0), fc.nat(12)), (bytes, cut) => {
      const damaged = Buffer.from(data.subarray(0, data.length - cut));
      for (const [position, byte] of bytes) damaged[position] = byte;
      const expected = outcome(() => whole(damaged));
      expect(outcome(() => streamed(damaged))).toEqual(expected);
      verdicts.add(expected === 'rejected');
    }),
    { numRuns: 300, seed: 1 },
  );
  expect(verdicts.size).toBe(2);
}

const batchOf = (compressionType: CompressionType, ...values: Buffer[]) =>
  buildBatch({ nowMs: 1, compressionType, records: values.map((value) => ({ key: null, value })) });

describe.each(codecs)('%s', (codec) => {
  test('pieces are compressed into one stream, which both decoders read', () => {
    const compressor = pieceCompressor(codec, null);
    const pieces = [mixed.subarray(0, 1), mixed.subarray(1, 700_000), mixed.subarray(700_000)];
    const data = Buffer.concat([...pieces.map((piece) => compressor.compress(piece)), compressor.end()]);
    expect(decompress(codec, data, mixed.length).equals(mixed)).toBe(true);
    expect(joined(decompressedChunks(codec, data)).equals(mixed)).toBe(true);
  });

  test('two streams do not disturb each other', () => {
    const [a, b] = [mixed, json].map((bytes) => decompressedChunks(codec, compress(codec, null, bytes)));
    const chunks = Array.from(a!, (chunk) => {
      b!.next();
      decompress(codec, compress(codec, null, json.subarray(7, 5000)), MIB);
      return Buffer.from(chunk);
    });
    expect(Buffer.concat(chunks).equals(mixed)).toBe(true);
  });

  test('damaged data gets the same verdict from both decoders', async () => {
    // From 256 literals on, zstd writes four Huffman streams, which Node's 64-bit libzstd, like Apache Kafka's, checks less
    // strictly than the 32-bit streaming decoder. The shorter input has one stream, which both check alike.
    const size = codec === 'zstd' ? 1000 : 2000;
    await expectAgreement(
      compress(codec, null, json.subarray(0, size)),
      (data) => decompress(codec, data, MIB).toString('latin1'),
      (data) => joined(decompressedChunks(codec, data)).toString('latin1'),
    );
  });

  test('empty parts are decompressed a few at a time', () => {
    const stored = storedRecordBytes(withManyParts(batchOf(codec, json.subarray(0, 9)), 30_000));
    expect([...decompressedChunks(codec, stored)].length).toBeGreaterThan(stored.length / CHUNK_INPUT_SIZE - 1);
  });

  test('a large record is skipped in many steps, with a small window', () => {
    const records = new RecordStream(batchOf(codec, Buffer.alloc(12 * MIB)));
    const record = runToCompletion(records.nextInSteps()) as LargeRecord;
    expect([...record.inspect()].length).toBeGreaterThan(12);
    expect([record.valueSize, records.bytes.length <= MIB]).toEqual([12 * MIB, true]);
  });
});

test.each(codecs)('a %s batch with many parts is streamed', (codec) => {
  const batch = batchOf(codec, json.subarray(0, 100_000));
  expect(ordinaryRecordBytes(batch, true)).not.toBeNull();
  expect(ordinaryRecordBytes(withManyParts(batch, 20_000), true)).toBeNull();
});

test('a zstd frame may have a window of 128 MiB, as in Kafka, but no larger one', () => {
  const frame = (windowLog: number) => Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0, (windowLog - 10) << 3, 9, 0, 0, 65]);
  expect(joined(decompressedChunks('zstd', frame(27))).toString()).toBe('A');
  expect(() => joined(decompressedChunks('zstd', frame(28)))).toThrow('128 MiB');
});

test('a raw snappy block is decompressed in chunks', async () => {
  const content = Buffer.concat(Array(5).fill(mixed));
  const chunks = Array.from(decompressedChunks('snappy', compressSync(content)), (chunk) => Buffer.from(chunk));
  expect([chunks.length > 10, Buffer.concat(chunks).equals(content)]).toEqual([true, true]);
  const size = Buffer.from([0xd0, 0x0f]);
  await expectAgreement(
    compressSync(json.subarray(0, 2000)).subarray(size.length),
    (data) => decompress('snappy', Buffer.concat([size, data]), MIB).toString('latin1'),
    (data) => joined(snappyBlockChunks(Buffer.concat([size, data]), 2000)).toString('latin1'),
  );
});

test('a large record is checked as strictly as a small one', async () => {
  const headers = [
    { key: 'a', value: Buffer.from('bc') },
    { key: '', value: null },
  ];
  const batch = buildBatch({ nowMs: 1, records: [{ key: Buffer.from('k'), value: Buffer.alloc(300_000), headers }] });
  const bytes = storedRecordBytes(batch);
  const [head, tail] = [11, 9];
  const batchWith = (ends: Buffer) =>
    withStoredRecords(batch, Buffer.concat([ends.subarray(0, head), bytes.subarray(head, -tail), ends.subarray(head)]));
  function* sizes(records: RecordStream) {
    const record = yield* records.nextInSteps();
    if (record instanceof LargeRecord) yield* record.inspect();
    yield* records.ensureNoneRemaining();
    return [record.keySize, record.valueSize].map((size) => Math.max(size, -1));
  }
  await expectAgreement(
    Buffer.concat([bytes.subarray(0, head), bytes.subarray(-tail)]),
    (ends) => readRecords(batchWith(ends)).flatMap(({ key, value }) => [key?.length ?? -1, value?.length ?? -1]),
    (ends) => runToCompletion(sizes(new RecordStream(batchWith(ends), { decompressed: null }))),
  );
});

test('records that cross the edges of the window are loaded whole', () => {
  const sizes = [0, 262_130, 262_137, 262_145, 1, 600_000, ...Array.from({ length: 3000 }, (_, i) => i % 700)];
  const values = sizes.map((size, index) => json.subarray(index, index + size));
  const batch = batchOf('lz4', ...values);
  const records = [...recordsOf(batch, { startOffset: 0 }, new RecordStream(batch, { decompressed: null }))];
  const loaded = records.filter((record) => record !== undefined);
  expect(loaded.map(({ value }, index) => value?.equals(values[index]!))).toEqual(values.map(() => true));
});

test('a record that is too large to load names the limit', () => {
  const batch = batchOf('lz4', Buffer.alloc(129 * MIB));
  expect(() => [...recordsOf(batch, { startOffset: 0 })]).toThrow('at most 128 MiB');
});

test('only a few large batches run at a time, and a failure frees its slot', async () => {
  const budget = { isSpent: () => true, nextIteration: () => new Promise<void>((resolve) => setImmediate(resolve)) };
  let running = 0;
  let runningMax = 0;
  function* work(index: number) {
    runningMax = Math.max(runningMax, ++running);
    yield;
    running--;
    if (index % 2 === 0) throw new Error('failed');
  }
  const results = await Promise.allSettled(
    Array.from({ length: 20 }, (_, i) => runLargeBatch(work(i), budget, () => true)),
  );
  expect([runningMax, results.filter(({ status }) => status === 'fulfilled').length]).toEqual([RUNNING_MAX, 10]);
});
