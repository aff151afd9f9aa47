import { loadPackage } from '../base/packages.ts';
import { requireFrom } from '../base/require.ts';

/**
 * CRC-32C (Castagnoli), the checksum of record batches.
 *
 * For inputs shorter than `NATIVE_SIZE_MIN`, JavaScript is faster than a call into the native library. Loading the
 * library takes time, so it is loaded only when the longer inputs add up to `NATIVE_AFTER_BYTES`, or when the CLI
 * requests it. The JavaScript version handles all input until then, and on platforms without the library.
 *
 * The JavaScript version uses slicing-by-16. Each step depends on the previous step, so a long input is split into
 * lanes of 256 bytes, and three lanes are processed in parallel. Their results are then combined: to get crc(A + B),
 * advance crc(A) over as many zero bytes as B has, and XOR the result with crc(B). Within a lane, each 32-bit word is
 * looked up in three parts of 11, 11 and 10 bits. That needs one lookup fewer than using the word's four bytes, and the
 * tables still fit in the L1 cache.
 *
 * Each group of lookup tables is stored in one constant array, so that V8 keeps the array's address and length in
 * registers. Because the arrays are constants, they are allocated when the module loads. The tables for the lanes are
 * filled only when the first long input arrives.
 */

/** The smallest input size for which the native library is faster, as measured by bench/wire-records.ts. */
export const NATIVE_SIZE_MIN = 256;
/**
 * The native library is loaded once JavaScript has processed this many bytes in inputs of at least `NATIVE_SIZE_MIN`.
 * Loading the library takes about as long as checksumming ten times this amount in JavaScript. A starting broker
 * checksums less than this amount, so startup does not load the library.
 */
const NATIVE_AFTER_BYTES = 1 << 20;

const POLYNOMIAL = 0x82f63b78;
const SLICES = 16;
const LANE_BYTES = 256;
const LANE_WORDS = LANE_BYTES / 4;
const LANES = 3;
/** Table n starts at index 256 * n and holds the CRC contribution of a byte that is followed by n more bytes. */
const tables = buildTables();
/**
 * The lookup table that advances the CRC over one 32-bit word. It has three sections: index 0 for the word's low 11
 * bits, index 2048 for the next 11 bits, and index 4096 for the high 10 bits.
 */
const wordTable = new Int32Array(5 * 1024);
/**
 * The lookup table that advances a CRC over one lane of zero bytes. Its section for byte n of the CRC starts at index
 * 256 * n.
 */
const laneTable = new Int32Array(4 * 256);
let laneTablesFilled = false;
type NativeCrc = (input: Uint8Array, initial?: number) => number;
/** The native function: undefined before the attempt to load it, and null if it is unavailable. */
let native: NativeCrc | null | undefined;
/**
 * The total size of the inputs of at least `NATIVE_SIZE_MIN` bytes so far. Counting stops at the attempt to load the
 * native library.
 */
let scriptedBytes = 0;

/** CRC-32C of `buffer[start, end)`, unsigned. */
export function crc32c(buffer: Uint8Array, start: number, end: number): number {
  if (end - start >= NATIVE_SIZE_MIN) {
    if (native === undefined) {
      scriptedBytes += end - start;
      if (scriptedBytes >= NATIVE_AFTER_BYTES) native = loadNative();
    }
    // A plain Uint8Array view is several times cheaper to create than a Buffer view.
    if (native) return native(new Uint8Array(buffer.buffer, buffer.byteOffset + start, end - start));
  }
  return scriptCrc32c(buffer, start, end);
}

/** The JavaScript implementation of `crc32c`. */
export function scriptCrc32c(buffer: Uint8Array, start: number, end: number): number {
  const t = tables;
  let crc = -1;
  let i = start;
  if (end - start > LANES * LANE_BYTES + 3) {
    // An Int32Array must start at a multiple of four bytes.
    for (; ((buffer.byteOffset + i) & 3) !== 0; i++) crc = t[(crc ^ buffer[i]!) & 0xff]! ^ (crc >>> 8);
    const blocks = Math.floor((end - i) / (LANES * LANE_BYTES));
    const words = new Int32Array(buffer.buffer, buffer.byteOffset + i, blocks * LANES * LANE_WORDS);
    crc = crcOfBlocks(crc, words);
    i += blocks * LANES * LANE_BYTES;
  }
  for (const last = end - 16; i <= last; i += 16) {
    crc =
      t[3840 + (buffer[i]! ^ (crc & 0xff))]! ^
      t[3584 + (buffer[i + 1]! ^ ((crc >>> 8) & 0xff))]! ^
      t[3328 + (buffer[i + 2]! ^ ((crc >>> 16) & 0xff))]! ^
      t[3072 + (buffer[i + 3]! ^ (crc >>> 24))]! ^
      t[2816 + buffer[i + 4]!]! ^
      t[2560 + buffer[i + 5]!]! ^
      t[2304 + buffer[i + 6]!]! ^
      t[2048 + buffer[i + 7]!]! ^
      t[1792 + buffer[i + 8]!]! ^
      t[1536 + buffer[i + 9]!]! ^
      t[1280 + buffer[i + 10]!]! ^
      t[1024 + buffer[i + 11]!]! ^
      t[768 + buffer[i + 12]!]! ^
      t[512 + buffer[i + 13]!]! ^
      t[256 + buffer[i + 14]!]! ^
      t[buffer[i + 15]!]!;
  }
  for (; i < end; i++) crc = t[(crc ^ buffer[i]!) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Processes three lanes at a time. Each step reads one word from each lane. Words are assumed to be little-endian. */
function crcOfBlocks(initial: number, words: Int32Array): number {
  if (!laneTablesFilled) fillLaneTables();
  const t = wordTable;
  let a = initial;
  for (let block = 0; block < words.length; block += LANES * LANE_WORDS) {
    let b = 0;
    let c = 0;
    for (let i = block, stop = block + LANE_WORDS; i < stop; i++) {
      a ^= words[i]!;
      b ^= words[i + LANE_WORDS]!;
      c ^= words[i + 2 * LANE_WORDS]!;
      a = t[a & 0x7ff]! ^ t[2048 + ((a >>> 11) & 0x7ff)]! ^ t[4096 + (a >>> 22)]!;
      b = t[b & 0x7ff]! ^ t[2048 + ((b >>> 11) & 0x7ff)]! ^ t[4096 + (b >>> 22)]!;
      c = t[c & 0x7ff]! ^ t[2048 + ((c >>> 11) & 0x7ff)]! ^ t[4096 + (c >>> 22)]!;
    }
    a = overLane(overLane(a) ^ b) ^ c;
  }
  return a;
}

function overLane(crc: number): number {
  return (
    laneTable[crc & 0xff]! ^
    laneTable[256 + ((crc >>> 8) & 0xff)]! ^
    laneTable[512 + ((crc >>> 16) & 0xff)]! ^
    laneTable[768 + (crc >>> 24)]!
  );
}

/** Loads the native library immediately. Returns false if the platform has none. */
export function loadNativeCrc32c(): boolean {
  if (native === undefined) native = loadNative();
  return native !== null;
}

/** Switches the native library on or off, so that benchmarks and tests can exercise the JavaScript fallback. */
export function useNativeCrc32c(use: boolean): void {
  native = use ? loadNative() : null;
}

function loadNative(): NativeCrc | null {
  try {
    // The cast restates the package's own type declaration for this function.
    return loadPackage(
      {
        name: '@node-rs/crc32',
        consequence: 'checksums are computed in JavaScript, which is slower',
        hasFallback: true,
      },
      () => (requireFrom(import.meta.url)('@node-rs/crc32') as { crc32c: NativeCrc }).crc32c,
    );
  } catch {
    return null;
  }
}

function buildTables(): Int32Array {
  const all = new Int32Array(256 * SLICES);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    all[byte] = crc;
  }
  for (let i = 256; i < all.length; i++) all[i] = (all[i - 256]! >>> 8) ^ all[all[i - 256]! & 0xff]!;
  return all;
}

function fillLaneTables(): void {
  for (const shift of [0, 11, 22]) {
    wordTable.set(
      linearTable(Math.min(11, 32 - shift), (bit) => moveOverZeros(1 << (bit + shift), 4)),
      (shift / 11) * 2048,
    );
  }
  for (const shift of [0, 8, 16, 24]) {
    laneTable.set(
      linearTable(8, (bit) => moveOverZeros(1 << (bit + shift), LANE_BYTES)),
      shift * 32,
    );
  }
  laneTablesFilled = true;
}

function moveOverZeros(crc: number, bytes: number): number {
  let moved = crc;
  for (let i = 0; i < bytes; i++) moved = tables[moved & 0xff]! ^ (moved >>> 8);
  return moved;
}

/**
 * Builds a lookup table. `effect` returns the entry for an index that has a single bit set. The CRC is linear, so every
 * other entry is the XOR of two entries: the entry for the index's lowest set bit, and the entry for its remaining
 * bits.
 */
function linearTable(bits: number, effect: (bit: number) => number): Int32Array {
  const table = new Int32Array(1 << bits);
  for (let bit = 0; bit < bits; bit++) table[1 << bit] = effect(bit);
  for (let i = 1; i < table.length; i++) {
    const lowest = i & -i;
    if (i !== lowest) table[i] = table[lowest]! ^ table[i - lowest]!;
  }
  return table;
}
