/**
 * Two ways round Node's streams, for an accepted TCP socket through which nothing is queued. For each chunk, in and out, a stream keeps
 * books and schedules a callback, which for a small request is a seventh of all that the broker does; docs/decisions/socket-short-cuts.md.
 *
 * Invariant: whatever is not plain (a pause, bytes that wait, the end, an error, a full socket) is the stream's, as without them. So is
 * everything where Node is built otherwise than they expect.
 */
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';

export interface ShortCuts {
  /** Gives `chunk` to the system, unless something waits or the stream is corked. Returns how many bytes it took; the rest is for `write`. */
  writeAtOnce(chunk: Buffer): number;
}

export function withShortCuts(socket: Socket): Socket & ShortCuts {
  // Not documented, and -1 on Windows. It is this socket's until that is destroyed.
  const descriptor = (socket as { _handle?: { fd?: number } })._handle?.fd ?? -1;
  return Object.assign(socket, { descriptor, push, writeAtOnce });
}

/** Node hands over by this what it has read. */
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
    // Full, or broken: the stream waits, or finds that out, too.
    return 0;
  }
}
