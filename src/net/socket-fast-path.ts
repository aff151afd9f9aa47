/**
 * Two fast paths, one for reads and one for writes, that bypass Node's streams when an accepted TCP socket has nothing
 * queued. A stream does bookkeeping and schedules a callback for each chunk in either direction. That overhead is a
 * seventh of the broker's work for a small request. See docs/performance.md.
 *
 * The stream still handles every other case: a pause, buffered bytes, the end of input, an error or a full socket. It
 * also handles everything if Node's internals are not as expected.
 *
 * A TLS socket shares its file descriptor with the TCP socket below it, and a write to that descriptor would send
 * plaintext. The fast paths are therefore added only to a bare TCP socket, and only when the socket is handed to its
 * Connection, after which it can never be wrapped in TLS.
 */
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

export interface FastPaths {
  /**
   * Writes `chunk` directly to the kernel, unless output is queued or the stream is corked. Returns the number of bytes
   * written; the caller passes the rest to `write`.
   */
  writeAtOnce(chunk: Buffer): number;
}

/**
 * Adds the fast paths to a bare TCP socket. Any other stream is returned unchanged, including a subclass of Socket such
 * as TLSSocket.
 */
export function withFastPaths<Stream extends Duplex>(socket: Stream): Stream & Partial<FastPaths> {
  if (Object.getPrototypeOf(socket) !== Socket.prototype) return socket;
  // `_handle.fd` is undocumented, and is -1 on Windows. It stays valid until the socket is destroyed.
  const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1;
  return Object.assign(socket, { descriptor, push, writeAtOnce });
}

/** Overrides `push`, through which Node delivers the data that it has read. */
function push(this: Socket, chunk: Buffer | null): boolean {
  if (chunk === null || this.readableFlowing !== true || this.readableLength > 0) {
    return Socket.prototype.push.call(this, chunk);
  }
  this.emit('data', chunk);
  return true;
}

function writeAtOnce(this: Socket & { readonly descriptor: number }, chunk: Buffer): number {
  if (this.descriptor < 0 || !this.writable || this.writableLength > 0 || this.writableCorked > 0) return 0;
  try {
    return writeSync(this.descriptor, chunk, 0, chunk.length);
  } catch {
    // The socket is full or broken. The stream's `write` will wait or report the error.
    return 0;
  }
}
