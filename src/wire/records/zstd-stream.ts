/**
 * Decompresses large zstd batches with libzstd's streaming decoder, from the WebAssembly module of `zstddec`. Node's own
 * decoder can stream only asynchronously. The module is called directly, because the package's API loads asynchronously
 * and does not report corrupt data.
 *
 * The decoder keeps the window that a frame declares. Like Apache Kafka's, it rejects a window above 128 MiB.
 */
import { errorMessage } from '../../base/error-text.ts';
import { loadPackage, PackageLoadError } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';
import { CHUNK_INPUT_SIZE, CHUNK_SIZE, type Chunks } from './codec-types.ts';
import { RecordError } from './record-error.ts';
import { owned } from './reused-memory.ts';
import { compileEmbeddedWasm } from './wasm-module.ts';
import { decompressZstd } from './zstd.ts';

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(size: number): number;
  ZSTD_createDCtx(): number;
  ZSTD_freeDCtx(context: number): number;
  /** Returns 0 at the end of a frame, a positive number inside a frame, and a negative number for an error. */
  ZSTD_decompressStream(context: number, output: number, input: number): number;
}

/** The layout of libzstd's buffer descriptors, which are a pointer, a size and a position of 32 bits each. */
const SIZE_FIELD = 4;
const POSITION_FIELD = 8;
const DESCRIPTOR_SIZE = 12;
/** An instance's memory never shrinks, so an instance that has grown beyond this is not reused. */
const IDLE_MEMORY_MAX = 32 * 1024 * 1024;
const WINDOW_TOO_LARGE = -16;
const FALLBACK_SIZE_MAX = 100 * 1024 * 1024;

let instantiate: ((imports: object) => { readonly exports: object }) | undefined;
let idle: Decoder | null = null;

/** Each stream has an instance to itself, so an abandoned stream leaks nothing. */
export function* zstdChunks(source: Buffer): Chunks {
  let decoder: Decoder;
  try {
    decoder = idle ?? new Decoder();
  } catch (cause) {
    return yield wholeContent(source, cause);
  }
  idle = null;
  try {
    yield* decoder.chunks(source);
  } finally {
    if (decoder.memorySize <= IDLE_MEMORY_MAX) idle = decoder;
  }
}

/** Serves a process that cannot create an instance, because it lacks WebAssembly or its address space is limited. */
function wholeContent(source: Buffer, cause: unknown): Buffer {
  try {
    return owned(decompressZstd(source, FALLBACK_SIZE_MAX, false));
  } catch (error) {
    if (!(error instanceof RecordError) || error.kind !== 'too-large') throw error;
    throw new PackageLoadError(
      `A zstd batch expands to more than 100 MiB, and the streaming decoder is unavailable: ${errorMessage(cause)}`,
    );
  }
}

class Decoder {
  readonly #wasm: Exports;
  #heap: Buffer;
  /** The positions of the two descriptors. Each is followed by its buffer. */
  readonly #input: number;
  readonly #output: number;

  constructor() {
    instantiate ??= loadPackage(
      {
        name: 'zstddec',
        consequence: 'large zstd batches are decompressed in one step, up to 100 MiB',
        hasFallback: true,
      },
      () => compileEmbeddedWasm(requireFrom(import.meta.url), 'zstddec/stream'),
    );
    const renewHeap = (): void => {
      this.#heap = Buffer.from(this.#wasm.memory.buffer);
    };
    this.#wasm = instantiate({ env: { emscripten_notify_memory_growth: renewHeap } }).exports as Exports;
    this.#heap = Buffer.from(this.#wasm.memory.buffer);
    this.#input = this.#allocate(CHUNK_INPUT_SIZE);
    this.#output = this.#allocate(CHUNK_SIZE);
  }

  get memorySize(): number {
    return this.#heap.length;
  }

  *chunks(source: Buffer): Chunks {
    const context = this.#wasm.ZSTD_createDCtx();
    const input = this.#input;
    const output = this.#output;
    try {
      let isInFrame = false;
      for (let position = 0; position < source.length || isInFrame;) {
        const size = source.copy(this.#heap, input + DESCRIPTOR_SIZE, position, position + CHUNK_INPUT_SIZE);
        this.#rewind(input, size);
        this.#rewind(output, CHUNK_SIZE);
        do {
          const result = this.#wasm.ZSTD_decompressStream(context, output, input);
          if (result === WINDOW_TOO_LARGE) throw corrupt('the window is larger than 128 MiB');
          if (result < 0) throw corrupt(`zstd error ${-result}`);
          isInFrame = result > 0;
        } while (this.#positionIn(input) < size && this.#positionIn(output) < CHUNK_SIZE);
        const written = this.#positionIn(output);
        if (size === 0 && written === 0 && isInFrame) throw corrupt('the stream is truncated');
        position += this.#positionIn(input);
        yield this.#heap.subarray(output + DESCRIPTOR_SIZE, output + DESCRIPTOR_SIZE + written);
      }
    } finally {
      this.#wasm.ZSTD_freeDCtx(context);
    }
  }

  #allocate(size: number): number {
    const descriptor = this.#wasm.malloc(DESCRIPTOR_SIZE + size);
    this.#heap.writeUInt32LE(descriptor + DESCRIPTOR_SIZE, descriptor);
    return descriptor;
  }

  #rewind(descriptor: number, size: number): void {
    this.#heap.writeUInt32LE(size, descriptor + SIZE_FIELD);
    this.#heap.writeUInt32LE(0, descriptor + POSITION_FIELD);
  }

  #positionIn(descriptor: number): number {
    return this.#heap.readUInt32LE(descriptor + POSITION_FIELD);
  }
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt zstd data: ${reason}`);
}
