/** The types and sizes that the four codecs have in common. */

export interface DecompressionRules {
  /**
   * Rejects as 'too-large' any data with more frames, blocks or chunks than a client writes for a few megabytes. Each of
   * them takes time to set up, however small it is.
   */
  readonly limitsParts?: boolean;
  /** Rejects the LZ4 blocks that liblz4 rejects. Stored batches may contain such blocks, and must stay readable. */
  readonly isStrict?: boolean;
}

/**
 * The decompressed data in order. Each call of `next` does a bounded amount of work, so a chunk may be empty. A chunk is
 * valid until the next call, whatever else is decompressed in between. It is a view of the decoder's memory, so the
 * size of its ArrayBuffer shows how much the decoder holds. Throws RecordError.
 */
export type Chunks = Generator<Buffer, void, void>;

/** The preferred size of a decompressed chunk. */
export const CHUNK_SIZE = 256 * 1024;

/** The most compressed input that one chunk consumes if the input has many tiny blocks, which each take time to set up. */
export const CHUNK_INPUT_SIZE = 16 * 1024;

/** Compresses data in pieces. The results of all calls, concatenated, are one compressed stream. */
export interface PieceCompressor {
  /** The result is not in reused memory, and `piece` may be overwritten after the call. */
  compress(piece: Buffer): Buffer;
  end(): Buffer;
}
