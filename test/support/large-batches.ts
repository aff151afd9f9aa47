/** Builds batches whose compressed data no client library would write. */
import { compress } from '../../src/wire/records/compression.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { checkedCompressionType, storedRecordBytes } from '../../src/wire/records/records.ts';

export const codecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const;

const LZ4_HEADER = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]);

/** Returns a copy of the batch with other bytes after its header, and a valid CRC. */
export function withStoredRecords(batch: Buffer, stored: Buffer, codec = checkedCompressionType(batch)): Buffer {
  const copy = Buffer.concat([batch.subarray(0, header.RECORD_BATCH_OVERHEAD), stored]);
  header.setBatchLength(copy, 0, copy.length - header.LOG_OVERHEAD);
  header.setAttributes(copy, 0, (header.attributes(copy, 0) & ~header.COMPRESSION_MASK) | header.compressionId(codec));
  header.updateCrc(copy, 0);
  return copy;
}

/** Wraps one compressed block in a frame with a block size of 64 KiB. */
export function lz4Frame(block: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeUInt32LE(block.length);
  return Buffer.concat([LZ4_HEADER, size, block, Buffer.alloc(4)]);
}

/** Puts `count` empty members, chunks, blocks or frames before the records of a compressed batch. */
export function withManyParts(batch: Buffer, count: number): Buffer {
  const codec = checkedCompressionType(batch);
  const stored = storedRecordBytes(batch);
  const [start, part] = {
    none: [0, Buffer.alloc(0)],
    gzip: [0, compress('gzip', null, Buffer.alloc(0))],
    snappy: [16, Buffer.from([0, 0, 0, 1, 0])],
    lz4: [LZ4_HEADER.length, Buffer.from([1, 0, 0, 0, 0])],
    zstd: [0, Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x20, 0, 1, 0, 0])],
  }[codec] as [number, Buffer];
  const parts = Buffer.alloc(count * part.length, part);
  return withStoredRecords(batch, Buffer.concat([stored.subarray(0, start), parts, stored.subarray(start)]));
}
