/**
 * An exclusive file lock that is released when its process exits. Node has no flock, so the lock file records which
 * process holds the lock (lock-holder.ts). A socket next to the file shows whether that process is alive
 * (lock-socket.ts).
 *
 * - A process takes the lock by writing a complete draft file and hard-linking it to the lock's name. The link fails if
 *   the name exists, and the lock file is never half-written.
 * - A process removes a stale lock by renaming it and then checking that it renamed the expected file. If two processes
 *   find the same stale lock, only one of them acquires the lock.
 * - A full disk has no space for a draft file, so the stale lock file is renamed and reused as the draft.
 * - The lock file is padded while there is space. If another program then fills the disk, removing or reusing the lock
 *   frees the few blocks that a restart needs for the quorum state and the metadata log.
 * - If the lock file is deleted, the socket still keeps other processes out. Without one, the holder must check `state`.
 * - A process tracks its own locks by path, in a registry that all copies of this module share.
 */
import * as fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { pathKey } from '../base/same-path.ts';
import { type FileLock, HELD_BY_THIS_PROCESS, type LockRefusal, type LockState } from './file-system.ts';
import { isLink } from './linked-file.ts';
import {
  PADDING_BYTES,
  parseLockHolder,
  readLockFile,
  refusalOf,
  refusalOfUnnamedHolder,
  thisProcess,
} from './lock-holder.ts';
import { listenAt, removeClosedSockets } from './lock-socket.ts';
import { attempt } from './process-identity.ts';
import { removeFile } from './remove-file.ts';

/** The errors of link() on file systems without hard links. exFAT on Windows returns EISDIR. */
const WITHOUT_HARD_LINKS: ReadonlySet<string> = new Set(['EPERM', 'ENOTSUP', 'ENOSYS', 'EOPNOTSUPP', 'EISDIR']);
const LOST_THE_RACE: LockRefusal = { holder: 'another broker that is starting', isCertain: true };

const PADDING_FREE_BYTES_MIN = 1024 * 1024;

const registryKey = Symbol.for('ottla.file-locks');

/**
 * Returns the paths of the locks that this process holds. The set is stored on globalThis, because a test runner or a
 * bundler may load this module twice in one process.
 */
function heldHere(): Set<string> {
  const holder = globalThis as { [registryKey]?: Set<string> };
  holder[registryKey] ??= new Set();
  return holder[registryKey];
}

let nonces = 0;

/** `nowMs` is the machine's wall-clock time, which helps to recognize a reused process id on systems without /proc. */
export function acquireFileLock(path: string, nowMs?: number): FileLock | LockRefusal {
  const directory = fs.realpathSync(dirname(resolve(path)));
  const name = join(directory, basename(path));

  const held = heldHere();
  // Only the native function resolves short names on Windows, and case on macOS. It fails on some RAM disks.
  const key = pathKey(join(attempt(() => fs.realpathSync.native(directory)) ?? directory, basename(path)));
  if (held.has(key)) return HELD_BY_THIS_PROCESS;

  // A broken link has no holder, but would keep the name taken.
  if (isLink(name) && !fs.existsSync(name)) removeFile(name);
  // This check precedes listening, so that two processes that start together cannot both refuse because of the other.
  const unnamed = refusalOfUnnamedHolder(name);
  if (unnamed !== null) return unnamed;

  // The process id alone is not unique: every container has a process 1.
  const draft = `${name}.${[process.pid, process.hrtime.bigint(), nonces++].map((n) => n.toString(36)).join('-')}`;
  // Start listening first, so that the lock file never names a socket that is not listening yet.
  const socket = listenAt(`${draft}.sock`);
  try {
    const text = `${JSON.stringify(thisProcess(directory, socket === null ? null : basename(`${draft}.sock`), nowMs))}\n`;
    const refusal = writeDraft(draft, text, name, nowMs) ?? publish(draft, name, nowMs);
    if (refusal !== null) {
      socket?.close();
      return refusal;
    }

    held.add(key);
    removeClosedSockets(name, `${draft}.sock`);
    let isReleased = false;
    return {
      state: stateReader(name, text.trimEnd()),
      release() {
        if (isReleased) return;
        isReleased = true;
        held.delete(key);
        try {
          if (readOrNull(name)?.startsWith(text.trimEnd()) === true) removeFile(name);
        } finally {
          socket?.close();
        }
      },
    };
  } catch (error) {
    socket?.close();
    throw error;
  } finally {
    removeFile(draft);
  }
}

/** Returns a function that checks whether the lock file still has `record`. It reads the file only after a change. */
function stateReader(name: string, record: string): () => LockState {
  let verified: fs.Stats | undefined;
  return () => {
    try {
      const stat = fs.statSync(name, { throwIfNoEntry: false });
      if (stat === undefined) return 'missing';
      if (stat.ino === verified?.ino && stat.ctimeMs === verified.ctimeMs) return 'held';
      if (!readLockFile(name).startsWith(record)) return 'taken';
      verified = stat;
    } catch {
      // An error, such as a lack of file descriptors, is no evidence of another holder.
    }
    return 'held';
  };
}

/** Links the draft file to the lock's name. Returns a refusal if another process holds the lock. */
function publish(draft: string, name: string, nowMs?: number): LockRefusal | null {
  // The number of attempts is limited. If every attempt fails, another running process is competing for the lock.
  for (let attempt = 0; attempt < 5; attempt++) {
    if (linkExclusively(draft, name)) return null;
    const found = readOrNull(name);
    if (found === null) continue;
    const refusal = refusalOf(name, found, nowMs);
    // Read the lock file again before refusing. If the holder has just released the lock, its socket is gone, and
    // `refusalOf` wrongly reports a holder that cannot be checked.
    if (refusal !== null && readOrNull(name) === found) return refusal;
    if (refusal === null && takeStale(name, found, `${draft}.stale`)) removeFile(`${draft}.stale`);
  }
  return LOST_THE_RACE;
}

function writeDraft(draft: string, text: string, name: string, nowMs?: number): LockRefusal | null {
  try {
    fs.writeFileSync(draft, text);
    pad(draft);
    return null;
  } catch (error) {
    const found = (error as NodeJS.ErrnoException).code === 'ENOSPC' ? readOrNull(name) : null;
    if (found === null || found === '' || isLink(name)) throw error;
    const refusal = refusalOf(name, found, nowMs);
    if (refusal !== null) return refusal;
    if (!takeStale(name, found, draft)) return LOST_THE_RACE;
  }
  const file = fs.openSync(draft, 'r+');
  try {
    fs.writeSync(file, text, 0);
    fs.ftruncateSync(file, Buffer.byteLength(text));
  } finally {
    fs.closeSync(file);
  }
  return null;
}

function pad(draft: string): void {
  try {
    const { bavail, bsize } = fs.statfsSync(draft);
    if (bavail * bsize >= PADDING_FREE_BYTES_MIN) fs.appendFileSync(draft, Buffer.alloc(PADDING_BYTES, ' '));
  } catch {
    // The lock works without its padding.
  }
}

function linkExclusively(draft: string, name: string): boolean {
  try {
    fs.linkSync(draft, name);
    return true;
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'EEXIST') return false;
    // Without hard links (FAT, some network shares), the file is created exclusively and then written.
    if (!WITHOUT_HARD_LINKS.has(code ?? '')) throw error;
  }
  try {
    const text = fs.readFileSync(draft, 'utf8');
    fs.writeFileSync(name, text, { flag: 'wx' });
    // While the new lock file was still empty, another process may have mistaken it for a stale lock and replaced it.
    return readOrNull(name)?.trimEnd() === text.trimEnd();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

function readOrNull(name: string): string | null {
  try {
    return readLockFile(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Renames a stale lock to `aside`. Returns false if the lock was removed or replaced in the meantime. */
function takeStale(name: string, expected: string, aside: string): boolean {
  // Read the lock file again. Checking its holder took milliseconds, and another process may have replaced the file.
  if (readOrNull(name) !== expected) return false;
  try {
    fs.renameSync(name, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
  if (readOrNull(aside) === expected) {
    const socket = parseLockHolder(expected)?.socket ?? null;
    if (socket !== null) removeFile(join(dirname(name), socket));
    return true;
  }
  // Another process replaced the lock between the check and the rename, so restore its lock.
  linkExclusively(aside, name);
  removeFile(aside);
  return false;
}
