/** Reads standard input, which may be typed, piped or a file. */
import { fstatSync, readSync } from 'node:fs';
import { errorMessage } from '../../../base/error-text.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

const CHUNK_BYTES = 64 * 1024;
const CTRL_D = 0x04;
const CTRL_Z = 0x1a;

export function endOfInputKeys(): string {
  return process.platform === 'win32' ? 'Ctrl-Z and then Enter' : 'Ctrl-D';
}

/** `fd` is null in a file stream that has not opened its file yet. */
type Stdin = AsyncIterable<Buffer> & { readonly isTTY?: boolean; readonly fd?: number | null };

/** Reads the input until it ends or exceeds `bytesMax`, which the caller sees from the length. */
export async function readInput(stdin: Stdin, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of checkedChunksOf(stdin)) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > bytesMax) break;
  }
  return Buffer.concat(chunks);
}

/** Like `chunksOf`, but a failed read is a TestkitError. */
export async function* checkedChunksOf(stdin: Stdin): AsyncGenerator<Buffer> {
  try {
    yield* chunksOf(stdin);
  } catch (cause) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot read standard input: ${errorMessage(cause)}.`, { cause });
  }
}

export function chunksOf(stdin: Stdin): AsyncIterable<Buffer> {
  if (process.platform === 'win32' && stdin.isTTY === true) return chunksBeforeEndKey(stdin);
  return typeof stdin.fd === 'number' && fstatSync(stdin.fd).isFile() ? fileChunks(stdin.fd) : stdin;
}

/** A file never waits for its writer. Through the thread pool, a read would take longer than parsing its chunk. */
async function* fileChunks(descriptor: number): AsyncGenerator<Buffer> {
  for (;;) {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const size = readSync(descriptor, chunk);
    if (size === 0) return;
    yield chunk.subarray(0, size);
  }
}

/** Node.js passes the keys that end input on a Windows console as text, after Enter (nodejs/node#61397). */
async function* chunksBeforeEndKey(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    const end = chunk.findIndex((byte) => byte === CTRL_Z || byte === CTRL_D);
    if (end !== 0) yield end < 0 ? chunk : chunk.subarray(0, end);
    if (end >= 0) return;
  }
}
