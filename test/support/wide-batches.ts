// Record batches with timestamps of all 64 bits, written and read with BigInt alone, so that tests do not depend on the
// arithmetic that they check.

import { gunzipSync } from 'node:zlib';
import { crc32c } from '../../src/wire/crc32c.ts';

export interface WideRecord {
  readonly timestamp: bigint;
  readonly key: string;
  readonly value: string | null;
}

export interface WideBatch {
  readonly baseOffset: number;
  readonly baseTimestamp: bigint;
  readonly maxTimestamp: bigint;
  readonly hasDeleteHorizon: boolean;
  readonly isGzip: boolean;
  readonly records: readonly WideRecord[];
}

export interface WideBatchOptions {
  readonly producerId?: bigint;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
  /** What the header claims; by default the largest timestamp of the records. */
  readonly maxTimestamp?: bigint;
}

const HEADER_SIZE = 61;

function varlong(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n));
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Buffer.from([...bytes, Number(rest)]);
}

function sized(bytes: Buffer | null): Buffer {
  return bytes === null ? varlong(-1n) : Buffer.concat([varlong(BigInt(bytes.length)), bytes]);
}

export function wideBatch(records: readonly WideRecord[], options: WideBatchOptions = {}): Buffer {
  const baseTimestamp = records[0]!.timestamp;
  const encoded = records.map(({ timestamp, key, value }, index) =>
    sized(
      Buffer.concat([
        Buffer.of(0),
        varlong(BigInt.asIntN(64, timestamp - baseTimestamp)),
        varlong(BigInt(index)),
        sized(Buffer.from(key)),
        sized(value === null ? null : Buffer.from(value)),
        varlong(0n),
      ]),
    ),
  );
  let largest = -1n;
  for (const { timestamp } of records) if (timestamp > largest) largest = timestamp;
  const hasProducer = options.producerId !== undefined;
  const batch = Buffer.concat([Buffer.alloc(HEADER_SIZE), ...encoded]);
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeInt8(2, 16);
  batch.writeInt16BE(options.transactional ? 0x10 : 0, 21);
  batch.writeInt32BE(records.length - 1, 23);
  batch.writeBigInt64BE(baseTimestamp, 27);
  batch.writeBigInt64BE(options.maxTimestamp ?? largest, 35);
  batch.writeBigInt64BE(options.producerId ?? -1n, 43);
  batch.writeInt16BE(options.producerEpoch ?? (hasProducer ? 0 : -1), 51);
  batch.writeInt32BE(options.baseSequence ?? (hasProducer ? 0 : -1), 53);
  batch.writeInt32BE(records.length, 57);
  batch.writeUInt32BE(crc32c(batch, 21, batch.length), 17);
  return batch;
}

/** Reads batches that are uncompressed or gzipped and whose records have no headers. Control batches are left out. */
export function readWideBatches(bytes: Buffer): WideBatch[] {
  const batches: WideBatch[] = [];
  for (let position = 0; position + HEADER_SIZE <= bytes.length;) {
    const batch = bytes.subarray(position, position + 12 + bytes.readInt32BE(position + 8));
    position += batch.length;
    const attributes = batch.readInt16BE(21);
    if ((attributes & 0x20) !== 0) continue;
    const isGzip = (attributes & 0x07) === 1;
    const body = batch.subarray(HEADER_SIZE);
    const baseTimestamp = batch.readBigInt64BE(27);
    batches.push({
      baseOffset: Number(batch.readBigInt64BE(0)),
      baseTimestamp,
      maxTimestamp: batch.readBigInt64BE(35),
      hasDeleteHorizon: (attributes & 0x40) !== 0,
      isGzip,
      records: readRecords(isGzip ? gunzipSync(body) : body, baseTimestamp),
    });
  }
  return batches;
}

function readRecords(bytes: Buffer, baseTimestamp: bigint): WideRecord[] {
  let position = 0;
  const number = (): bigint => {
    let bits = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = bytes.readUInt8(position++);
      bits |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return (bits >> 1n) ^ -(bits & 1n);
    }
  };
  const text = (): string | null => {
    const size = Number(number());
    if (size < 0) return null;
    position += size;
    return bytes.toString('utf8', position - size, position);
  };
  const records: WideRecord[] = [];
  while (position < bytes.length) {
    number(); // length
    position++; // attributes
    const timestamp = BigInt.asIntN(64, baseTimestamp + number());
    number(); // offset delta
    records.push({ timestamp, key: text() ?? '', value: text() });
    number(); // header count
  }
  return records;
}
