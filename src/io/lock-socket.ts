/**
 * A Unix socket beside a lock file proves that the lock's holder is alive. The kernel closes the socket when the
 * process dies, and any process that sees the directory can connect to it, whatever its PID or network namespace.
 */
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import { removeFile } from './remove-file.ts';

/**
 * The maximum length of a socket path. `sun_path` holds 104 bytes on macOS and 108 on Linux, and Node silently
 * truncates a longer path.
 */
const SOCKET_PATH_BYTES_MAX = 103;
const PROBE_TIMEOUT_MS = 10_000;

export interface LockSocket {
  close(): void;
}

/** Returns null if the platform or the file system does not support a Unix socket at that path. */
export function listenAt(path: string): LockSocket | null {
  if (process.platform === 'win32') return null;
  const server = createServer((connection) => connection.destroy()).unref();
  // Ignore errors. The code below detects a failed listen, and a failed accept leaves the socket listening.
  server.on('error', () => undefined);
  const close = (): void => {
    server.close();
    removeFile(path);
  };
  try {
    // `exclusive` makes listening synchronous even in a node:cluster worker. `writableAll` lets other users connect.
    withShortPath(path, (short) => server.listen({ path: short, exclusive: true, writableAll: true }));
    if (server.listening && fs.lstatSync(path).isSocket()) return { close };
  } catch {
    // Without a socket, other processes check the lock's holder by its process id.
  }
  close();
  return null;
}

/** Returns the paths of the sockets beside a lock file. */
export function socketsOf(lockPath: string): string[] {
  return fs
    .readdirSync(dirname(lockPath))
    .filter((name) => name.startsWith(`${basename(lockPath)}.`) && name.endsWith('.sock'))
    .map((name) => join(dirname(lockPath), name));
}

/**
 * Removes the closed sockets of earlier lock holders. Such a socket is left behind when a stale lock is taken over by
 * Apache Kafka, or by an Ottla release that does not use lock sockets.
 */
export function removeClosedSockets(lockPath: string, ownPath: string): void {
  try {
    for (const path of socketsOf(lockPath)) {
      if (path !== ownPath && probe(path) === 'closed') removeFile(path);
    }
  } catch {
    // Leftover sockets are harmless.
  }
}

export type SocketState = 'listening' | 'closed' | 'unknown';

const PROBE_STATES: readonly SocketState[] = ['unknown', 'listening', 'closed'];

/**
 * The script of the worker thread that connects to a socket. EAGAIN means that the listen backlog is full, so a process
 * is listening but is suspended.
 */
const PROBE_SOURCE = `
  const { path, result } = require('node:worker_threads').workerData;
  const finish = (state) => {
    Atomics.store(result, 0, state);
    Atomics.notify(result, 0);
  };
  require('node:net')
    .connect({ path }, () => finish(1))
    .on('error', ({ code }) => finish(code === 'EAGAIN' ? 1 : code === 'ECONNREFUSED' ? 2 : 0));
`;

/**
 * Checks whether a process is listening on the socket. Node can only connect asynchronously, so a worker thread
 * connects while this thread blocks for about 20 ms.
 */
export function probe(path: string): SocketState {
  try {
    // Linux also reports ECONNREFUSED for a path that is not a socket.
    if (!fs.lstatSync(path).isSocket()) return 'unknown';
    return withShortPath(path, (short) => {
      const { Worker } = process.getBuiltinModule('node:worker_threads');
      const result = new Int32Array(new SharedArrayBuffer(4)).fill(-1);
      const workerData = { path: short, result };
      const worker = new Worker(PROBE_SOURCE, { eval: true, workerData, execArgv: [], env: {} });
      worker.on('error', () => undefined);
      Atomics.wait(result, 0, -1, PROBE_TIMEOUT_MS);
      void worker.terminate();
      return PROBE_STATES[Atomics.load(result, 0)] ?? 'unknown';
    });
  } catch {
    return 'unknown';
  }
}

/**
 * Calls `use` with a path that is short enough for a socket. A long path is replaced with a path through /proc/self/fd
 * on Linux, and through a temporary symbolic link elsewhere.
 */
export function withShortPath<Result>(path: string, use: (short: string) => Result): Result {
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return use(path);
  if (process.platform !== 'linux') {
    // $TMPDIR is not used, because on macOS it takes up half of a socket's path.
    const folder = fs.mkdtempSync('/tmp/ottla-');
    try {
      fs.symlinkSync(resolve(dirname(path)), `${folder}/d`);
      return use(`${folder}/d/${basename(path)}`);
    } finally {
      removeFile(`${folder}/d`);
      fs.rmdirSync(folder);
    }
  }
  const directory = fs.openSync(dirname(path), fs.constants.O_RDONLY);
  try {
    return use(`/proc/self/fd/${directory}/${basename(path)}`);
  } finally {
    fs.closeSync(directory);
  }
}
