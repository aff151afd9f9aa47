/**
 * Lets a process publish a record about itself to other processes of the same user. A record never outlives its
 * process. It is therefore safe to send a signal to the process id in a record, whereas the id in an ordinary pid file
 * may have been reused.
 *
 * - On systems with /proc, the process creates a file, deletes it at once and keeps it open. Readers find the file
 *   among the process's file descriptors. The kernel frees the file when the process exits, even after a crash.
 * - Without /proc, the record stays in the temporary directory, and is valid only while the socket beside it is
 *   listening. Readers delete the files that a killed process left behind. macOS deletes temporary files after three
 *   days without use, so the process watches its files and creates them again.
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { listenAt, probe } from './lock-socket.ts';
import { attempt, pidNamespace, type RecordedProcess, startTimeOf } from './process-identity.ts';
import { removeFile } from './remove-file.ts';

const RECORD_NAME = /^ottla-\d+-\w+\.process$/;
const DELETED_SUFFIX = ' (deleted)';
const RECORD_BYTES_MAX = 1 << 20;
/** The number of attempts to read a record. During an update, a reader may see a partly written record. */
const READ_ATTEMPTS = 3;

export type RecordPlace = { readonly kind: 'proc' } | { readonly kind: 'directory'; readonly path: string };

export interface OwnRecord {
  /** Replaces the content. It never throws. */
  update(content: unknown): void;
}

export interface FoundRecord extends Pick<RecordedProcess, 'pid' | 'startTime'> {
  readonly content: unknown;
}

function systemPlace(): RecordPlace {
  return pidNamespace() === null ? { kind: 'directory', path: tmpdir() } : { kind: 'proc' };
}

/** Returns null if no record can be stored, as on Windows or without a writable temporary directory. */
export function publishRecord(content: unknown, place: RecordPlace = systemPlace()): OwnRecord | null {
  const name = `ottla-${process.pid}-${process.hrtime.bigint().toString(36)}.process`;
  const identity = { pid: process.pid, startTime: startTimeOf(process.pid), pidNamespace: pidNamespace() };
  let latest = content;
  const write = (next: unknown): boolean => {
    latest = next;
    if (file === null) return false;
    try {
      // Readers parse only the first line, so bytes left over from a longer previous record are ignored.
      const line = Buffer.from(`${JSON.stringify({ ...identity, content: next })}\n`);
      // Deno ignores the position when it writes a string.
      fs.writeSync(file, line, 0, line.length, 0);
      return true;
    } catch {
      return false;
    }
  };
  const moveTo = (created: number): void => {
    if (file !== null) fs.closeSync(file);
    file = created;
    write(latest);
  };
  let file = place.kind === 'proc' ? openDeleted(name) : openWithSocket(join(place.path, name), moveTo);
  return write(content) ? { update: write } : null;
}

function openDeleted(name: string): number | null {
  for (const directory of ['/dev/shm', tmpdir()]) {
    try {
      const file = fs.openSync(join(directory, name), 'wx', 0o600);
      fs.unlinkSync(join(directory, name));
      return file;
    } catch {
      // Try the next directory, which may be writable.
    }
  }
  return null;
}

function openWithSocket(path: string, onRecreated: (file: number) => void): number | null {
  let socket = listenAt(`${path}.sock`);
  if (socket === null) return null;
  try {
    const file = fs.openSync(path, 'wx', 0o600);
    process.once('exit', () => {
      removeFile(path);
      socket?.close();
    });
    watchFiles(path, () => {
      if (socket !== null && !fs.existsSync(`${path}.sock`)) {
        socket.close();
        socket = listenAt(`${path}.sock`);
      }
      if (!fs.existsSync(path)) onRecreated(fs.openSync(path, 'wx', 0o600));
    });
    return file;
  } catch {
    socket.close();
    return null;
  }
}

/** Calls `restore` when a file whose path starts with `prefix` changes. A failure only leaves the record missing. */
function watchFiles(prefix: string, restore: () => void): void {
  attempt(() =>
    fs
      .watch(dirname(prefix), { persistent: false }, (_, name) => {
        if (name?.startsWith(basename(prefix)) !== false) attempt(restore);
      })
      .on('error', () => undefined),
  );
}

/**
 * The records of this user's running processes in this PID namespace. The search in /proc reads every descriptor of
 * every process, so a caller that may miss a record can limit it to the executables whose names match `programs`.
 */
export function findRecords(place: RecordPlace = systemPlace(), programs?: RegExp): FoundRecord[] {
  const found = place.kind === 'proc' ? findInProc(programs) : findInDirectory(place.path);
  return found.sort((a, b) => a.pid - b.pid);
}

function findInProc(programs?: RegExp): FoundRecord[] {
  const pids = listOrEmpty('/proc').filter((name) => /^\d+$/.test(name) && isOwnedByThisUser(`/proc/${name}`));
  const isSearched = (pid: string): boolean =>
    programs?.test(basename(attempt(() => fs.readlinkSync(`/proc/${pid}/exe`)) ?? '')) ?? true;
  return pids.filter(isSearched).flatMap((pid) =>
    listOrEmpty(`/proc/${pid}/fd`).flatMap((descriptor) => {
      const path = `/proc/${pid}/fd/${descriptor}`;
      const record = isRecordDescriptor(path) ? readRecord(path) : null;
      // Check the process id, because a process that is reading another process's record also has that file open.
      return record?.pid === Number(pid) ? [record] : [];
    }),
  );
}

function isRecordDescriptor(path: string): boolean {
  try {
    const target = basename(fs.readlinkSync(path));
    return target.endsWith(DELETED_SUFFIX) && RECORD_NAME.test(target.slice(0, -DELETED_SUFFIX.length));
  } catch {
    return false;
  }
}

function findInDirectory(directory: string): FoundRecord[] {
  return listOrEmpty(directory).flatMap((name) => {
    const path = join(directory, name);
    if (!RECORD_NAME.test(name) || !isOwnedByThisUser(path) || !isOwnedByThisUser(`${path}.sock`)) return [];
    const state = probe(`${path}.sock`);
    if (state === 'closed') for (const stale of [path, `${path}.sock`]) removeFile(stale);
    const record = state === 'listening' ? readRecord(path) : null;
    return record === null ? [] : [record];
  });
}

function readRecord(path: string): FoundRecord | null {
  for (let reads = 0; reads < READ_ATTEMPTS; reads++) {
    try {
      const stat = fs.statSync(path);
      if (!stat.isFile() || stat.size > RECORD_BYTES_MAX) return null;
      const [line = ''] = fs.readFileSync(path, 'utf8').split('\n', 1);
      const { pid, startTime, pidNamespace: namespace, content } = JSON.parse(line) as Record<string, unknown>;
      if (typeof pid !== 'number' || !Number.isInteger(pid) || pid <= 0 || namespace !== pidNamespace()) return null;
      const currentStartTime = startTimeOf(pid);
      return startTime === currentStartTime ? { pid, startTime: currentStartTime, content } : null;
    } catch {
      // The record is being written, or its process has just ended.
    }
  }
  return null;
}

function isOwnedByThisUser(path: string): boolean {
  try {
    return fs.lstatSync(path).uid === process.geteuid?.();
  } catch {
    return false;
  }
}

function listOrEmpty(directory: string): string[] {
  try {
    return fs.readdirSync(directory);
  } catch {
    return [];
  }
}
