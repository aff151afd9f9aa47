/** Parses a command's input while its earlier records are being written, so that neither waits for the other. */
import { Readable } from 'node:stream';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';

export interface NumberedRecords {
  readonly records: EncodedRecord[];
  /** The position of each record's line or piece in the input, from 1. */
  readonly numbers: number[];
}

/** Returns null for a piece that holds no record. */
export type PieceParser<Piece> = (piece: Piece, number: number) => EncodedRecord | null | Promise<EncodedRecord | null>;

/** The most that one read of a file or a pipe returns. */
const CHUNK_BYTES = 64 * 1024;
/** The records of these usually fit into one batch. */
const CHUNKS_AHEAD = 12;
/** Each partition of a write costs the broker an append, so each gets a quarter of a chunk, up to this total. */
const CHUNKS_AHEAD_MAX = 100;
/** The objects of a tiny record take far more memory than its bytes. Each header counts as a record. */
const RECORDS_AHEAD_MAX = 60_000;

/**
 * Each result has all records that have been parsed since the previous one. A failure is thrown after the records that
 * precede it. A read may be pending when the caller stops, so the caller must then destroy the input.
 */
export async function* parseAhead<Piece extends { readonly length: number }>(
  chunks: AsyncIterable<readonly Piece[]> | Iterable<readonly Piece[]>,
  parse: PieceParser<Piece>,
  partitionCount = 1,
): AsyncGenerator<NumberedRecords> {
  const highWaterMark = Math.min(CHUNKS_AHEAD_MAX, Math.max(CHUNKS_AHEAD, Math.ceil(partitionCount / 4)));
  const chunkRecordsMax = RECORDS_AHEAD_MAX / highWaterMark;
  const failures: unknown[] = [];
  let parsed: NumberedRecords = { records: [], numbers: [] };
  /** Yields after each chunk, so that the stream limits the chunks in `parsed`. */
  async function* parseChunks(): AsyncGenerator<true> {
    let number = 0;
    try {
      for await (const pieces of chunks) {
        let bytes = 0;
        let recordCount = 0;
        for (const piece of pieces) {
          // A chunk of tiny records counts as several.
          for (; recordCount >= chunkRecordsMax; recordCount -= chunkRecordsMax) yield true;
          bytes += piece.length;
          const pending = parse(piece, ++number);
          const record = pending instanceof Promise ? await pending : pending;
          if (record === null) continue;
          parsed.records.push(record);
          parsed.numbers.push(number);
          recordCount += 1 + record.headers.length;
        }
        // A long piece counts as all the chunks that it came in.
        for (let count = Math.max(1, Math.floor(bytes / CHUNK_BYTES)); count > 0; count--) yield true;
      }
    } catch (failure) {
      // A stream that fails discards what it holds.
      failures.push(failure);
      yield true;
    }
  }

  const queue = Readable.from(parseChunks(), { highWaterMark });
  for await (const _ of queue) {
    while (queue.readableLength > 0) queue.read();
    const taken = parsed;
    parsed = { records: [], numbers: [] };
    yield taken;
  }
  if (failures.length > 0) throw failures[0];
}
