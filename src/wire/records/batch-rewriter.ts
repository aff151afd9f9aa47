/** Copies records from a RecordStream into a new batch, and compresses them in pieces, so that memory stays bounded. */
import type { Long } from '../../base/long.ts';
import type { Steps } from '../../base/steps.ts';
import type { PieceCompressor } from './codec-types.ts';
import { pieceCompressor, pieceSize } from './compression.ts';
import { LargeRecord } from './large-record.ts';
import { RECORD_BATCH_OVERHEAD } from './record-batch.ts';
import { RecordError } from './record-error.ts';
import type { RecordStream, StreamedRecord } from './record-stream.ts';
import { type BatchHeader, RecordWriter } from './record-writer.ts';

type Compression = Pick<BatchHeader, 'compressionType' | 'compressionLevel'>;

/** Compressing more than this takes a step of its own, even if it is one piece. */
export const QUICK_SIZE_MAX = 2 * 1024 * 1024;
/** The largest length that a record can declare, less the most that its deltas can take. */
const ENCODED_SIZE_MAX = 2 ** 31 - 17;

/**
 * Returns a size limit for a stored batch that is rewritten with its own codec. The new batch can be much larger only if
 * the producer's compressor was far stronger than the broker's.
 */
export function rewrittenSizeMax(batch: Buffer): number {
  return Math.max(128 * 1024 * 1024, 2 * batch.length);
}

export class BatchRewriter {
  readonly #source: RecordStream;
  readonly #compression: Compression;
  readonly #sizeMax: number;
  readonly #pieceSize: number;
  readonly #writer: RecordWriter;
  #compressor: PieceCompressor | null = null;
  readonly #compressed: Buffer[] = [];
  #size = RECORD_BATCH_OVERHEAD;

  /** The rewriter throws a RecordError of kind 'too-large' as soon as its compressed pieces exceed `sizeMax`. */
  constructor(source: RecordStream, compression: Compression, sizeMax: number) {
    this.#source = source;
    this.#compression = compression;
    this.#sizeMax = sizeMax;
    this.#pieceSize = pieceSize(compression.compressionType, compression.compressionLevel);
    this.#writer = new RecordWriter(Math.min(source.bytes.length, this.#pieceSize) + 16);
  }

  /** Appends the stream's current record with new deltas. The caller must run the returned steps, if there are any. */
  append(record: StreamedRecord, timestampDelta: Long, offsetDelta: number): Steps<void> | undefined {
    const writer = this.#writer;
    if (!(record instanceof LargeRecord)) {
      writer.appendEncoded(timestampDelta, offsetDelta, this.#source.bytes, record.keyLengthPosition, record.end);
      return this.#compressIfFull();
    }
    if (record.encodedSize > ENCODED_SIZE_MAX)
      throw new RecordError('too-large', 'A record is too large to be rewritten');
    writer.beginEncoded(timestampDelta, offsetDelta, record.encodedSize);
    return record.copyBody((part) => {
      writer.appendPart(part);
      return this.#compressIfFull();
    });
  }

  *close(header: Omit<BatchHeader, keyof Compression>): Steps<Buffer> {
    const fields = { ...header, ...this.#compression };
    if (this.#compressor === null) {
      if (this.#writer.pendingSize > QUICK_SIZE_MAX) yield;
      return this.#writer.close(fields);
    }
    yield* this.#compress(0);
    return this.#writer.closeWith(fields, [...this.#compressed, this.#compressor.end()]);
  }

  #compressIfFull(): Steps<void> | undefined {
    return this.#writer.pendingSize > this.#pieceSize ? this.#compress(this.#pieceSize) : undefined;
  }

  /** Compresses pieces until at most `keptSize` bytes are pending. */
  *#compress(keptSize: number): Steps<void> {
    this.#compressor ??= pieceCompressor(this.#compression.compressionType, this.#compression.compressionLevel);
    while (this.#writer.pendingSize > keptSize) {
      yield;
      const piece = this.#writer.pending.subarray(0, this.#pieceSize);
      const compressed = this.#compressor.compress(piece);
      this.#writer.drop(piece.length);
      this.#compressed.push(compressed);
      this.#size += compressed.length;
      if (this.#size > this.#sizeMax) {
        throw new RecordError('too-large', `The rewritten batch exceeds ${this.#sizeMax} bytes`, this.#size);
      }
    }
  }
}
