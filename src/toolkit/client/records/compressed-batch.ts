/** Compresses a producer's batch in pieces, because the producer may run on a broker's event loop. */
import type { Steps } from '../../../base/steps.ts';
import { compress, pieceCompressor, pieceSize } from '../../../wire/records/compression.ts';
import * as header from '../../../wire/records/record-batch.ts';

export function* compressedBatch(plain: Buffer, type: header.CompressionType): Steps<Buffer> {
  if (type === 'none') return plain;
  const records = plain.subarray(header.RECORD_BATCH_OVERHEAD);
  const parts = [plain.subarray(0, header.RECORD_BATCH_OVERHEAD)];
  const size = pieceSize(type, null);
  if (records.length <= size) parts.push(compress(type, null, records));
  else {
    const compressor = pieceCompressor(type, null);
    for (let start = 0; start < records.length; start += size) {
      yield;
      parts.push(compressor.compress(records.subarray(start, start + size)));
    }
    parts.push(compressor.end());
  }
  const batch = Buffer.concat(parts);
  header.setBatchLength(batch, 0, batch.length - header.LOG_OVERHEAD);
  header.setAttributes(batch, 0, header.attributes(plain, 0) | header.compressionId(type));
  header.updateCrc(batch, 0);
  return batch;
}
