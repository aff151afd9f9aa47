/**
 * The content of a lock file, and the rules that decide whether the lock's holder is still alive. The first rule that
 * applies decides:
 *
 * 1. If a process holds a POSIX lock on the file, the holder is a running Apache Kafka broker.
 * 2. If the holder's socket is listening, the holder is alive. If the socket is closed, the holder is gone, provided
 *    that the socket is on a local disk or on the mount that the holder used.
 * 3. If the lock is from an earlier boot of this machine, the holder is gone. If the lock is from this PID namespace,
 *    the holder is looked up by its process id, and compared with the process that has this id now.
 * 4. Otherwise the holder cannot be checked, and the lock stays until the user deletes it.
 */
import * as fs from 'node:fs';
import { hostname, uptime } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { LockRefusal } from './file-system.ts';
import { readStart } from './limited-read.ts';
import { probe, socketsOf } from './lock-socket.ts';
import {
  bootId,
  type Liveness,
  livenessOf,
  pidNamespace,
  posixLockHolder,
  programOf,
  startTimeOf,
} from './process-identity.ts';

/** The content of a lock file. */
export interface LockHolder {
  readonly pid: number;
  readonly startTime: string | null;
  /** The name of the holder's socket, in the same directory; null if it has none. */
  readonly socket: string | null;
  /** Where the holder runs. If the file does not say, the holder is assumed to run in this PID namespace. */
  readonly place: Place | null;
  /** When the lock was taken, by the holder's clock. It is written only where `startTime` is null. */
  readonly lockedMs?: number | undefined;
  /** The file name of the holder's executable. It is written together with `lockedMs`. */
  readonly program?: string | undefined;
}

/** Where a process runs, and how it sees the locked directory. */
interface Place {
  readonly host: string;
  /** The boot id on Linux, and the platform's name elsewhere. */
  readonly kernel: string;
  readonly pidNamespace: string | null;
  readonly device: number;
  readonly inode: number;
  /** True if only one kernel can mount the file system at a time. */
  readonly isLocal: boolean;
}

/** The statfs magic numbers on Linux of ext2 to ext4, XFS, Btrfs, ZFS, F2FS, bcachefs, tmpfs and overlayfs. */
const LOCAL_FILE_SYSTEMS: ReadonlySet<number> = new Set([
  0xef53, 0x5846_5342, 0x9123_683e, 0x2fc1_2fc1, 0xf2f5_2010, 0xca45_1a4e, 0x0102_1994, 0x794c_7630,
]);

/** The tolerance for a file's modification time, which may come from another machine's clock. */
const CLOCK_DIFFERENCE_MS = 60_000;

export function thisProcess(directory: string, socket: string | null, nowMs?: number): LockHolder {
  const holder = { pid: process.pid, startTime: startTimeOf(process.pid), socket, place: thisPlace(directory) };
  if (holder.startTime !== null) return holder;
  // If the clock has stepped back since this process started, the process would look newer than its own lock.
  const lockedMs = nowMs === undefined ? undefined : Math.max(nowMs, Math.ceil(performance.timeOrigin));
  return { ...holder, lockedMs, program: basename(process.execPath) };
}

function thisPlace(directory: string): Place {
  const { dev, ino } = fs.statSync(directory);
  return {
    host: hostname(),
    kernel: bootId() ?? process.platform,
    pidNamespace: pidNamespace(),
    device: dev,
    inode: ino,
    isLocal: isLocal(directory),
  };
}

function isLocal(directory: string): boolean {
  try {
    // macOS has no fixed numbers for file systems, but /var is on the startup disk, like the home directories.
    if (process.platform === 'darwin') return fs.statSync(directory).dev === fs.statSync('/var').dev;
    return process.platform === 'linux' && LOCAL_FILE_SYSTEMS.has(fs.statfsSync(directory).type);
  } catch {
    return false;
  }
}

/** A holder's record is much shorter. */
const LOCK_BYTES_MAX = 4096;
/** The number of spaces that may follow the record. See file-lock.ts. */
export const PADDING_BYTES = 64 * 1024;

/** Returns a lock file's content, or its start if it is too long to be a broker's. */
export function readLockFile(path: string): string {
  return readStart(path, LOCK_BYTES_MAX).toString();
}

/** Returns null for content that Ottla did not write, such as Apache Kafka's empty lock file. */
export function parseLockHolder(text: string): LockHolder | null {
  let value: Partial<Record<keyof LockHolder, unknown>> | null;
  try {
    value = JSON.parse(text);
  } catch {
    return null;
  }
  const { pid, startTime, socket, place, lockedMs, program } = value ?? {};
  if (typeof pid !== 'number' || !Number.isInteger(pid) || pid <= 0) return null;
  return {
    pid,
    startTime: typeof startTime === 'string' ? startTime : null,
    // Accept only a plain file name, so that deleting a stale lock's socket cannot delete a file in another directory.
    socket: typeof socket === 'string' && /^[\w.-]+\.sock$/.test(socket) ? socket : null,
    place: isPlace(place) ? place : null,
    lockedMs: typeof lockedMs === 'number' ? lockedMs : undefined,
    program: typeof program === 'string' ? program : undefined,
  };
}

function isPlace(value: unknown): value is Place {
  const { host, kernel } = (value ?? {}) as Partial<Place>;
  return typeof host === 'string' && typeof kernel === 'string';
}

/** Returns a description of the lock's holder, or null if the lock is stale. `text` is the lock file's content. */
export function refusalOf(path: string, text: string, nowMs?: number): LockRefusal | null {
  // Check for a POSIX lock first. Apache Kafka locks the file without rewriting it, so the content may still describe
  // an Ottla broker that was killed earlier.
  const kafkaPid = posixLockHolder(path);
  if (kafkaPid !== null) return { holder: `Apache Kafka (process ${kafkaPid})`, isCertain: true };
  const holder = parseLockHolder(text);
  if (holder === null) {
    // Apache Kafka leaves the file empty, and a power loss can leave a part of Ottla's record or zeros.
    const isFromBroker = text.trim() === '' || text.includes('\0') || '{"pid":'.startsWith(text.slice(0, 7));
    return isFromBroker && (text.length < LOCK_BYTES_MAX || isLostPaddedRecord(path, text))
      ? null
      : { holder: 'a program other than Ottla or Apache Kafka', isCertain: false };
  }
  const here = thisPlace(dirname(path));
  const state = stateOf(holder, path, here, nowMs);
  if (state === 'unidentified') {
    return {
      holder: `Ottla (process ${holder.pid}; if that process is not a broker, delete ${path})`,
      isCertain: true,
    };
  }
  return state === 'gone' ? null : { holder: describe(holder, here), isCertain: state === 'running' };
}

/** Finds a live holder by its socket, in case the lock file at `path` was deleted, emptied or replaced. */
export function refusalOfUnnamedHolder(path: string): LockRefusal | null {
  const named = fs.existsSync(path) ? parseLockHolder(readLockFile(path))?.socket : null;
  const live = socketsOf(path).find((socket) => basename(socket) !== named && probe(socket) === 'listening');
  if (live === undefined) return null;
  // A socket's name starts with its owner's process id, but does not tell the PID namespace.
  const pid = Number.parseInt(basename(live).slice(basename(path).length + 1), 36);
  return { holder: `Ottla (process ${pid}, here or in a container)`, isCertain: true };
}

function stateOf(holder: LockHolder, path: string, here: Place, nowMs?: number): Liveness | 'unknown' {
  const there = holder.place ?? here;
  const isSameKernel = there.kernel === here.kernel;
  const isSameHost = there.host === here.host;
  const isBothLinux = isLinux(there) && isLinux(here);
  // A Mac's host name changes with its network, and its device numbers may change with a reboot.
  const isSameMac = isSameKernel && (isSameHost || there.inode === here.inode);
  const isOneMachine = there.isLocal && here.isLocal && (isBothLinux || isSameMac);
  if (holder.socket !== null) {
    const socket = probe(join(dirname(path), holder.socket));
    if (socket === 'listening') return 'running';
    // On a network share, a socket refuses connections that come through a different mount, even while its owner is
    // running. A refused connection therefore proves that the holder is gone only on a local disk or the same mount.
    if (socket === 'closed' && (isOneMachine || (isSameKernel && there.device === here.device))) return 'gone';
    // Archive tools omit sockets. If the socket is missing and the directory has a different inode, this directory is a
    // copy of the locked one, and the copied lock is stale.
    if (!fs.existsSync(join(dirname(path), holder.socket)) && isOneMachine && there.inode !== here.inode) return 'gone';
  }
  if (!isSameKernel) return isOneMachine || (isSameHost && isBothLinux) ? 'gone' : 'unknown';
  if (there.pidNamespace !== here.pidNamespace || (!isLinux(here) && !isSameHost)) return 'unknown';
  return stateOfProcess(holder, fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0, nowMs);
}

/** Checks a holder that ran on this machine, in this PID namespace. */
function stateOfProcess(holder: LockHolder, modifiedMs: number, nowMs?: number): Liveness {
  const seenMs = Math.min(holder.lockedMs ?? Infinity, modifiedMs + CLOCK_DIFFERENCE_MS);
  const liveness = livenessOf({ ...holder, seenMs });
  if (liveness !== 'unidentified') return liveness;

  // Some process has the id, but the system does not tell when it started.
  const isBeforeBoot = nowMs !== undefined && seenMs < nowMs - uptime() * 1000;
  if (isBeforeBoot) return 'gone';
  const program = programOf(holder.pid);
  if (program === null || holder.program === undefined) return 'unidentified';
  return program.toLowerCase() === holder.program.toLowerCase() ? 'unidentified' : 'gone';
}

function isLinux(place: Place): boolean {
  return place.pidNamespace !== null;
}

function describe({ pid, place }: LockHolder, here: Place): string {
  if (place === null) return `Ottla (process ${pid})`;
  const host = JSON.stringify(place.host);
  if (place.kernel !== here.kernel) return `Ottla (process ${pid} on host ${host})`;
  if (place.pidNamespace === here.pidNamespace) return `Ottla (process ${pid})`;
  return `Ottla (process ${pid} in another container or PID namespace, on host ${host})`;
}

function isLostPaddedRecord(path: string, text: string): boolean {
  const size = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return /^[\0 ]+$/.test(text) && size >= LOCK_BYTES_MAX && size < LOCK_BYTES_MAX + PADDING_BYTES;
}
