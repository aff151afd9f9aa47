/**
 * The socket that proves that a record's process is alive, on systems without /proc. It is a Unix socket beside the
 * record, or a named pipe on Windows. Windows has no signal that a process can handle, so the pipe also carries the
 * request to stop.
 */
import { timingSafeEqual } from 'node:crypto';
import { connect, createServer } from 'node:net';
import type { Random } from '../base/random.ts';
import { withShortPath } from './lock-socket.ts';

/** A connection to a pipe waits while the pipe exists and its process accepts nothing, as under a debugger. */
const BUSY_PIPE_MS = 2000;

export interface StopPipe {
  readonly path: string;
  /** Every user can list the pipes, but only the owner can read the record that has this. */
  readonly secret: string;
}

const randomText = (random: Random): string => Buffer.from(random.bytes(16)).toString('hex');

/** Returns null if no pipe can be created. */
export function listenForStop(
  random: Random,
  onStop: () => void,
  path = `\\\\.\\pipe\\ottla-${randomText(random)}`,
): StopPipe | null {
  const secret = randomText(random);
  const server = createServer((connection) => {
    connection.unref().on('error', () => undefined);
    connection.once('data', (request: Buffer) => {
      connection.destroy();
      const isOwner = request.length === secret.length && timingSafeEqual(request, Buffer.from(secret));
      if (isOwner) onStop();
    });
  });
  // With `writableAll`, another user could add an instance to the pipe, and receive the secret.
  server.on('error', () => undefined).listen({ path, exclusive: true });
  return server.unref().listening ? { path, secret } : null;
}

/**
 * Connects to a socket or pipe, and sends `request` if there is one. Resolves with the error's code, or with null if a
 * process listens there.
 */
export function contact(path: string, request?: string): Promise<string | null> {
  return new Promise((resolve) => {
    const socket =
      process.platform === 'win32'
        ? connect({ path, timeout: BUSY_PIPE_MS })
        : withShortPath(path, (short) => connect(short));
    socket.on('timeout', () => finish(null));
    function finish(code: string | null): void {
      // A request stays open, so that a suspended process still reads it when it continues.
      if (request === undefined) socket.destroy();
      else socket.unref();
      resolve(code);
    }
    // EAGAIN means that the backlog is full, so the process is alive but suspended.
    socket.on('error', ({ code = 'UNKNOWN' }: NodeJS.ErrnoException) => finish(code === 'EAGAIN' ? null : code));
    if (request === undefined) socket.on('connect', () => finish(null));
    else socket.write(request, (error) => error || finish(null));
  });
}
