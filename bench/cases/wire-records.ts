import { type ValidationOptions, validateAndAssignOffsets } from '../../src/log/log-validator.ts';
import { crc32c, NATIVE_SIZE_MIN, nativeCrc32c, scriptCrc32c } from '../../src/wire/crc32c.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { compressionTypes } from '../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { type BenchRow, measureMicroseconds } from '../harness/bench.ts';

const nowMs = 1_760_000_000_000;
const options: ValidationOptions = {
  topic: 'bench',
  partition: 0,
  compactedTopic: false,
  compressionType: 'producer',
  compressionLevels: { gzip: -1, lz4: 9, zstd: 3 },
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: 2 ** 63,
  timestampAfterMaxMs: 3_600_000,
  maxMessageBytes: 1_048_588,
  maxDecompressedMessageBytes: 2_147_483_639,
  partitionLeaderEpoch: 3,
  origin: 'client',
};

/** Measures the leader's validation of one produced batch, and its CRC. */
export async function benchRecords(): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  const plain = batchOf('none');
  rows.push({ name: 'validate 16 KiB, native CRC', value: validate(plain), unit: 'µs', target: 8 });
  nativeCrc32c.use(false);
  rows.push({ name: 'validate 16 KiB, JavaScript CRC', value: validate(plain), unit: 'µs', target: 20 });
  nativeCrc32c.use(true);
  for (const type of compressionTypes) {
    if (type !== 'none') rows.push({ name: `validate 16 KiB, ${type}`, value: validate(batchOf(type)), unit: 'µs' });
  }
  rows.push({
    name: 'crc32c of 16 KiB, native',
    value: measureMicroseconds(() => crc32c(plain, 0, plain.length)),
    unit: 'µs',
  });
  const bytes = plain.subarray(0, NATIVE_SIZE_MIN);
  rows.push({
    name: `crc32c of ${NATIVE_SIZE_MIN} bytes, native`,
    value: measureMicroseconds(() => crc32c(bytes, 0, bytes.length)),
    unit: 'µs',
  });
  rows.push({
    name: `crc32c of ${NATIVE_SIZE_MIN} bytes, JavaScript`,
    value: measureMicroseconds(() => scriptCrc32c(bytes, 0, bytes.length)),
    unit: 'µs',
  });
  return rows;
}

/** Builds a batch of 16 records of 1 KiB. The values are partly repetitive, like JSON. */
function batchOf(compressionType: header.CompressionType): Buffer {
  const records = Array.from({ length: 16 }, (_, i) => {
    let value = '';
    for (let word = i * 7919; value.length < 1000; word = (word * 31 + 17) % 100_003) value += `"field":${word},`;
    return { timestamp: nowMs + i, key: Buffer.from(`key-${i}`), value: Buffer.from(value.slice(0, 1000)) };
  });
  return buildBatch({ nowMs, records, compressionType });
}

function validate(batch: Buffer): number {
  let offset = 0;
  return measureMicroseconds(() => {
    // Reset the base offset, which the previous call overwrote.
    header.setBaseOffset(batch, 0, 0);
    const result = validateAndAssignOffsets(batch, offset, nowMs, options);
    if (result.kind === 'invalid') throw new Error(result.reason);
    offset = result.lastOffset + 1;
  });
}
