/**
 * Decompresses LZ4 blocks with liblz4, from the WebAssembly module of `@foxglove/wasm-lz4`. The module is called
 * directly, because the package's own API loads asynchronously and allocates a new buffer for every result.
 *
 * The module only reads whole frames, so each block is wrapped in a frame of its own:
 *
 *     FRAME_HEADER | block size LE | block | end mark 0
 */
import { OptionalPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';
import { markReused } from './reused-memory.ts';
import { compileWasm, hasRoomForOptionalWasm } from './wasm-module.ts';

/** Declares independent blocks of up to 4 MiB, without checksums. */
const FRAME_HEADER = Buffer.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x70, 0x73]);
const BLOCK_SIZE_MAX = 4 * 1024 * 1024;
const BLOCK_SIZE_ID_MAX = 7;
/** The position of the block size id in the header, and the header checksums for the ids 4 to 7. */
const DESCRIPTOR_POSITION = 5;
const HEADER_CHECKSUMS = [0x82, 0xfb, 0x51, 0x73];
const WORD_SIZE = 4;
/** For a smaller block, the library saves too little time to be worth loading. */
const BLOCK_SIZE_MIN = 512;
/**
 * The number of 64 KiB pages that are added to the module's memory. They hold four buffers of `BLOCK_SIZE_MAX`: the
 * input, the output and two of the library's own. Only the pages that have been written use physical memory.
 */
const ADDED_PAGES = (4 * BLOCK_SIZE_MAX) / 65_536;

/** The module's exports, whose names are minified. `dist/wasm-lz4.js` of the package maps them to the C functions. */
interface Exports {
  readonly c: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  d(): void;
  e(size: number): number;
  h(context: number, target: number, targetSize: number, source: number, sourceSize: number): number;
  i(): number;
}

/** Returns null if the library rejects the block. */
type BlockDecoder = (source: Buffer, start: number, end: number, blockSizeId: number) => Buffer | null;

export const wasmLz4 = new OptionalPackage(
  { name: '@foxglove/wasm-lz4', consequence: 'lz4 batches are decompressed in JavaScript, which is slower' },
  load,
);

/**
 * Returns the content of a block in reused memory, or null if the caller must use the JavaScript decoder. That includes
 * a block that is corrupt or decompresses to more than `sizeMax` bytes. `blockSizeId` is that of the block's frame,
 * because the library checks the end of a block against the frame's block size.
 */
export function decompressBlockInWasm(
  source: Buffer,
  start: number,
  end: number,
  sizeMax: number,
  blockSizeId = BLOCK_SIZE_ID_MAX,
): Buffer | null {
  if (end - start < BLOCK_SIZE_MIN || end - start > BLOCK_SIZE_MAX) return null;
  const block = wasmLz4.get()?.(source, start, end, blockSizeId) ?? null;
  return block !== null && block.length <= sizeMax ? block : null;
}

function load(): BlockDecoder | null {
  const require = requireFrom(import.meta.url);
  if (!hasRoomForOptionalWasm(require)) return null;
  const copyMemory = (to: number, from: number, size: number): void => void heap.copyWithin(to, from, from + size);
  // The memory has its final size from the start, so that views of it stay valid.
  const refuseToGrow = (): number => 0;
  const instantiate = compileWasm(require, '@foxglove/wasm-lz4/dist/wasm-lz4.wasm');
  const { exports } = instantiate({ a: { a: refuseToGrow, b: copyMemory } });
  const { c: memory, d: initialize, e: allocate, h: decompressFrame, i: createContext } = exports as Exports;
  memory.grow(ADDED_PAGES);
  const heap = markReused(Buffer.from(memory.buffer));
  initialize();
  const context = createContext();
  const frame = allocate(FRAME_HEADER.length + BLOCK_SIZE_MAX + 2 * WORD_SIZE);
  const output = allocate(BLOCK_SIZE_MAX);
  const sizePosition = frame + FRAME_HEADER.copy(heap, frame);
  const blockPosition = sizePosition + WORD_SIZE;

  // The first frame makes the context allocate its buffers. An error leaves the context in the middle of a frame, and
  // the module cannot reset it, so this state is saved. The context ends before the allocation that follows it.
  heap.writeUInt32LE(0, sizePosition);
  if (decompressFrame(context, output, BLOCK_SIZE_MAX, frame, blockPosition - frame) !== 0) {
    throw new Error('the module cannot decompress an empty frame');
  }
  const readyContext = Buffer.from(heap.subarray(context, frame));

  return (source, start, end, blockSizeId) => {
    heap[frame + DESCRIPTOR_POSITION] = blockSizeId << 4;
    heap[frame + DESCRIPTOR_POSITION + 1] = HEADER_CHECKSUMS[blockSizeId - 4]!;
    heap.writeUInt32LE(end - start, sizePosition);
    const frameEnd = heap.writeUInt32LE(0, blockPosition + source.copy(heap, blockPosition, start, end));
    const size = decompressFrame(context, output, BLOCK_SIZE_MAX, frame, frameEnd - frame);
    if (size >= 0) return heap.subarray(output, output + size);
    readyContext.copy(heap, context);
    return null;
  };
}
