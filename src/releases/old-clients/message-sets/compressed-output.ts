/** Collects the result of a conversion, and compresses it in pieces so that the uncompressed data is never held whole. */
import type { Steps } from '../../../base/steps.ts';
import type { PieceCompressor } from '../../../wire/records/codec-types.ts';
import { pieceCompressor, pieceSize } from '../../../wire/records/compression.ts';
import type { CompressionType } from '../../../wire/records/record-batch.ts';

export class CompressedOutput {
  readonly pieceSize: number;
  /** The compressed size so far. */
  size = 0;
  readonly #compressor: PieceCompressor;
  readonly #parts: Buffer[] = [];

  constructor(type: CompressionType, level: number | null) {
    this.pieceSize = pieceSize(type, level);
    this.#compressor = pieceCompressor(type, level);
  }

  /** `bytes` may be overwritten afterwards. */
  *write(bytes: Buffer): Steps<void> {
    for (let start = 0; start < bytes.length; start += this.pieceSize) {
      const part = this.#compressor.compress(bytes.subarray(start, start + this.pieceSize));
      this.#parts.push(part);
      this.size += part.length;
      yield;
    }
  }

  /** At least one byte must have been written. */
  end(): Buffer[] {
    return [...this.#parts, this.#compressor.end()];
  }
}
