/** Writes synchronously to standard output or standard error, without creating Node's streams for them. */
import { writeSync } from 'node:fs';
import { isatty } from 'node:tty';

export const STDOUT = 1;
export const STDERR = 2;
const UNWRITTEN_BYTES_MAX = 1 << 20;
const FULL_PIPE_WAIT_MS = 10;

/**
 * Write errors are ignored, because a full log disk or a closed terminal must not crash the broker. Unwritten output is
 * buffered, up to a limit, and retried with the next text.
 */
export function openOutput(descriptor: number): { write(text: string): void } {
  if (process.platform === 'win32' && isatty(descriptor)) return consoleStream(descriptor);
  const unwritten: Buffer[] = [];
  let unwrittenBytes = 0;
  const flush = (): void => {
    for (let first = unwritten[0]; first !== undefined; first = unwritten[0]) {
      try {
        const count = writeSync(descriptor, first);
        unwrittenBytes -= count;
        if (count < first.length) unwritten[0] = first.subarray(count);
        else unwritten.shift();
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code !== 'EAGAIN' && code !== 'EBUSY') return;
        // A non-blocking pipe is full. This waits for its reader, as a blocking write would.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FULL_PIPE_WAIT_MS);
      }
    }
  };
  return {
    write(text) {
      if (unwrittenBytes < UNWRITTEN_BYTES_MAX) {
        const bytes = Buffer.from(text);
        unwritten.push(bytes);
        unwrittenBytes += bytes.length;
      }
      flush();
    },
  };
}

/** A Windows console reads bytes in its own code page. Node's stream writes UTF-16, and emulates colours on an old console. */
function consoleStream(descriptor: number): NodeJS.WriteStream {
  const stream = descriptor === STDOUT ? process.stdout : process.stderr;
  if (stream.listenerCount('error') === 0) stream.on('error', () => undefined);
  return stream;
}
