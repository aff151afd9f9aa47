/** A node's dependencies on the outside world. They are either the real ones or a simulation (test/simulation). */

import { hostname } from 'node:os';
import { BufferPool } from '../base/buffer-pool.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { Random } from '../base/random.ts';
import { nextIteration, systemClock, systemRandom, systemTimer } from '../base/system.ts';
import { memoryLimitBytes } from '../io/available-memory.ts';
import { type DescriptorBudget, processDescriptors } from '../io/descriptor-budget.ts';
import { watchDiskBacklog } from '../io/disk-backlog.ts';
import type { FileSystem } from '../io/file-system.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { type ClientSocket, isServed, type Listen, listenTcp } from '../net/listening-socket.ts';
import { type NodeSocketFactory, openNodeSocket } from '../net/node-socket.ts';

/** The capacity of the read buffer pool, which is enough for a few 1 MiB responses in flight at once. */
const READ_BUFFERS_BYTES_MAX = 8 * 1_048_576;

export interface Platform {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  /** Runs the action in the next event-loop iteration, after pending I/O has been handled. */
  readonly nextIteration: (action: () => void) => void;
  readonly fileSystem: FileSystem;
  /** Whether a write to `fileSystem` may block on earlier writes right now. Omitted if that cannot be measured. */
  readonly hasDiskBacklog?: () => boolean;
  readonly listen: Listen;
  /** Whether a server accepts connections at an address of this machine. Omitted if that cannot be checked. */
  readonly isServed?: (host: string, port: number) => Promise<boolean>;
  readonly openSocket: NodeSocketFactory;
  /**
   * Receives each incoming connection when the node begins to serve it, on a platform that can disrupt its node. The
   * returned function exempts the connection from all disruptions.
   */
  readonly trackConnection?: (socket: ClientSocket) => () => void;
  /**
   * A pool of buffers for records that are read from a log only to be sent over a socket. Omit the pool if the
   * platform's sockets keep a reference to a buffer after sending it.
   */
  readonly readBuffers?: BufferPool;
  /** Returns the limit on the process's memory. Omitted if there cannot be one. */
  readonly memoryLimitBytes?: () => number;
  /** The file descriptors that all nodes of the process share. Omitted if files need none. */
  readonly descriptors?: DescriptorBudget;
  readonly hostname: () => string;
}

/** Worker threads need compiled code, so they are not used when tests run the TypeScript sources. */
const isCompiled = !import.meta.filename.endsWith('.ts');

/** Whether work on this file system can run in worker threads, which can reach only the real disk. */
export function hasThreads(fileSystem: FileSystem): boolean {
  return isCompiled && fileSystem instanceof NodeFileSystem;
}

export const systemPlatform: Platform = {
  clock: systemClock,
  timer: systemTimer,
  random: systemRandom,
  nextIteration,
  fileSystem: new NodeFileSystem(systemClock),
  hasDiskBacklog: watchDiskBacklog(systemClock),
  listen: listenTcp,
  isServed,
  openSocket: openNodeSocket,
  readBuffers: new BufferPool(READ_BUFFERS_BYTES_MAX),
  memoryLimitBytes,
  descriptors: processDescriptors,
  // The bundle loads `node:os` when an export is first read, which the wrapper defers until the call.
  hostname: () => hostname(),
};
