/**
 * The gzip codec. Node's zlib handles whatever fits into one call. It can stream only asynchronously, so `pako`, a port
 * of zlib to JavaScript, decompresses large batches.
 *
 *     member: header, 10 bytes or more | deflate blocks | CRC-32 LE | decompressed size modulo 2^32 LE
 *
 * Several members may follow each other (RFC 1952).
 */
import { errorMessage } from '../../base/error-text.ts';
import { loadPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';
import { CHUNK_INPUT_SIZE, CHUNK_SIZE, type Chunks, type PieceCompressor } from './codec-types.ts';
import { RecordError } from './record-error.ts';
import { REUSED_SIZE } from './reused-memory.ts';
import { decompressWith, zlib } from './zlib.ts';

/** The default size of zlib's output buffer. */
const OUTPUT_SIZE_MIN = 16 * 1024;
/** Deflate cannot compress by more than this factor. */
const RATIO_MAX = 1032;
/** The sizes that `limitsParts` allows, depending on whether the data is plausible for its declared content. */
const USUAL_SIZE_MAX = 1024 * 1024;
const UNUSUAL_SIZE_MAX = 256 * 1024;
const WINDOW_SIZE = 32 * 1024;
/** Selects a window of 32 KiB and the gzip wrapper. */
const WINDOW_BITS = 15 + 16;
/** The header of a member without a name or a time, from an unknown operating system. */
const HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
const EMPTY_LAST_BLOCK = Buffer.from([3, 0]);
const Z_OK = 0;
const Z_STREAM_END = 1;
const Z_NO_FLUSH = 0;

export function compressGzip(source: Buffer, level: number | null): Buffer {
  return zlib().gzipSync(source, level === null ? {} : { level });
}

/** Writes a single member, because some clients read only the first one. */
export function gzipPieceCompressor(level: number | null): PieceCompressor {
  const { constants, crc32, deflateRawSync } = zlib();
  const options = { level: level ?? constants.Z_DEFAULT_COMPRESSION, finishFlush: constants.Z_SYNC_FLUSH };
  let dictionary: Buffer | null = null;
  let crc = 0;
  let size = 0;
  return {
    compress(piece) {
      const blocks =
        dictionary === null
          ? Buffer.concat([HEADER, deflateRawSync(piece, options)])
          : Buffer.from(deflateRawSync(piece, { ...options, dictionary }));
      dictionary = Buffer.from(piece.subarray(-WINDOW_SIZE));
      crc = crc32(piece, crc);
      size += piece.length;
      return blocks;
    },
    end() {
      const trailer = Buffer.alloc(8);
      trailer.writeUInt32LE(crc, 0);
      trailer.writeUInt32LE(size % 2 ** 32, 4);
      return Buffer.concat([EMPTY_LAST_BLOCK, trailer]);
    },
  };
}

/** A member ends with its decompressed size. That size is only a hint, because it comes from the client. */
function declaredSize(source: Buffer): number {
  return source.length < 4 ? 0 : source.readUInt32LE(source.length - 4);
}

/** Blocks cannot be counted without decoding them, so this judges by the size. The margin is for incompressible data. */
function mayHaveManyBlocks(source: Buffer): boolean {
  return source.length > (declaredSize(source) >= 0.99 * source.length ? USUAL_SIZE_MAX : UNUSUAL_SIZE_MAX);
}

/** Returns the size of zlib's output buffer, so that the result usually fits one buffer and is not concatenated. */
function outputSize(source: Buffer, maxSize: number): number {
  // zlib allocates another buffer if the output fills the first one exactly.
  return Math.max(OUTPUT_SIZE_MIN, Math.min(declaredSize(source), source.length * RATIO_MAX, maxSize, REUSED_SIZE) + 1);
}

export function decompressGzip(source: Buffer, maxSize: number, limitsParts: boolean): Buffer {
  if (limitsParts && mayHaveManyBlocks(source)) {
    throw new RecordError(
      'too-large',
      `The gzip data has ${source.length} bytes, which is too much to decompress at once`,
    );
  }
  try {
    return decompressWith('gunzipSync', source, { maxOutputLength: maxSize, chunkSize: outputSize(source, maxSize) });
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE') {
      throw new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
    }
    throw corrupt(errorMessage(error));
  }
}

interface ZStream {
  input: Uint8Array;
  next_in: number;
  avail_in: number;
  output: Uint8Array;
  next_out: number;
  avail_out: number;
  msg: string;
}

interface Pako {
  readonly ZStream: new () => ZStream;
  zlibInflateInit2(stream: ZStream, windowBits: number): number;
  zlibInflateReset(stream: ZStream): number;
  zlibInflate(stream: ZStream, flush: number): number;
}
let pako: Pako | undefined;

export function* gzipChunks(source: Buffer): Chunks {
  // The cast restates the package's own type declarations.
  pako ??= loadPackage(
    { name: 'pako', consequence: 'large gzip batches cannot be decompressed' },
    () => requireFrom(import.meta.url)('pako') as Pako,
  );
  const output = Buffer.allocUnsafeSlow(CHUNK_SIZE);
  const stream = new pako.ZStream();
  pako.zlibInflateInit2(stream, WINDOW_BITS);
  stream.input = source;
  stream.output = output;
  for (let isEnded = false; !isEnded;) {
    stream.avail_in = Math.min(CHUNK_INPUT_SIZE, source.length - stream.next_in);
    stream.next_out = 0;
    stream.avail_out = output.length;
    do {
      const status = pako.zlibInflate(stream, Z_NO_FLUSH);
      if (status === Z_STREAM_END) {
        // Like Node's zlib, ignore what follows a member if it begins with a zero.
        isEnded = (source[stream.next_in] ?? 0) === 0;
        pako.zlibInflateReset(stream);
      } else if (status !== Z_OK) {
        throw corrupt(stream.msg || 'unexpected end of file');
      }
    } while (!isEnded && stream.avail_in > 0 && stream.avail_out > 0);
    yield output.subarray(0, stream.next_out);
  }
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt gzip data: ${reason}`);
}
