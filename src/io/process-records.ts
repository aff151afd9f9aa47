/**
 * Lets a process publish a record about itself to other processes of the same user. A record never outlives its
 * process. It is therefore safe to send a signal to the process id in a record, whereas the id in an ordinary pid file
 * may have been reused.
 *
 * - On systems with /proc, the process creates a file, deletes it at once and keeps it open. Readers find the file
 *   among the process's file descriptors. The kernel frees the file when the process exits, even after a crash.
 * - Without /proc, the record stays in a directory, and is valid only while its socket is listening (record-socket.ts).
 *   Readers delete the files that a killed process left behind. macOS deletes temporary files after three days without
 *   use, so the process watches its files and creates them again.
 */
import * as fs from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { Random } from '../base/random.ts';
import { listenAt } from './lock-socket.ts';
import { attempt, exists, pidNamespace, type RecordedProcess, startTimeOf } from './process-identity.ts';
import { contact, listenForStop, type StopPipe } from './record-socket.ts';
import { removeFile } from './remove-file.ts';

const RECORD_NAME = /^ottla-(\d+)-\w+\.process$/;
const DELETED_SUFFIX = ' (deleted)';
const RECORD_BYTES_MAX = 1 << 20;
/** The number of attempts to read a record. During an update, a reader may see a partly written record. */
const READ_ATTEMPTS = 3;

/** A process publishes its record in the first of `paths` that it can write to. */
export type RecordPlace = { readonly kind: 'proc' } | { readonly kind: 'directory'; readonly paths: readonly string[] };

export interface OwnRecord {
  /** Replaces the content. It never throws. */
  update(content: unknown): void;
}

export interface FoundRecord extends Pick<RecordedProcess, 'pid' | 'startTime'> {
  /** It is present on Windows. */
  readonly pipe?: StopPipe | undefined;
  readonly content: unknown;
}

export interface RecordSearch {
  /** Selects the records that matter to the caller, so that no other process is probed. */
  readonly matches?: (record: FoundRecord) => boolean;
  /**
   * The search in /proc reads every descriptor of every process. A quick one skips the programs that do not look like
   * Ottla, such as browsers and JVMs, so it can miss a record.
   */
  readonly isQuick?: boolean;
}

/** Only the fallback depends on a variable, $TMPDIR, because an IDE's terminal or an SSH session has other values. */
export function systemPlace(): RecordPlace {
  if (pidNamespace() !== null) return { kind: 'proc' };
  // A sandbox may allow only $TMPDIR.
  if (process.platform !== 'win32') return { kind: 'directory', paths: ['/tmp', tmpdir()] };
  const profile = attempt(() => userInfo().homedir);
  return { kind: 'directory', paths: profile ? [join(profile, 'AppData', 'Local', 'ottla', 'processes')] : [] };
}

/** Returns null if no record can be stored. */
export function publishRecord(content: unknown, random: Random, place: RecordPlace = systemPlace()): OwnRecord | null {
  const name = `ottla-${process.pid}-${process.hrtime.bigint().toString(36)}.process`;
  const pipe =
    process.platform === 'win32' ? listenForStop(random, () => process.emit('SIGTERM', 'SIGTERM')) : undefined;
  if (pipe === null) return null;
  const identity = { pid: process.pid, pidNamespace: pidNamespace(), pipe };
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
  let file = place.kind === 'proc' ? openDeleted(name) : null;
  for (const directory of place.kind === 'proc' ? [] : place.paths) {
    file ??= pipe ? attempt(() => openUntilExit(join(directory, name))) : openWithSocket(join(directory, name), moveTo);
  }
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

function openUntilExit(path: string): number {
  fs.mkdirSync(dirname(path), { recursive: true });
  const file = fs.openSync(path, 'wx', 0o600);
  process.once('exit', () => attempt(() => removeFile(path)));
  return file;
}

function openWithSocket(path: string, onRecreated: (file: number) => void): number | null {
  let socket = listenAt(`${path}.sock`);
  if (socket === null) return null;
  try {
    const file = openUntilExit(path);
    process.once('exit', () => socket?.close());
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

/** Returns the records of this user's running processes in this PID namespace. */
export async function findRecords(
  { matches = () => true, isQuick = false }: RecordSearch = {},
  place: RecordPlace = systemPlace(),
): Promise<FoundRecord[]> {
  const found =
    place.kind === 'proc' ? findInProc(isQuick).filter(matches) : await findInDirectories(place.paths, matches);
  return found.sort((a, b) => a.pid - b.pid);
}

/** Asks the process to shut down cleanly. Resolves with an error's code, unless it was asked or has already ended. */
export async function requestStop({ pid, pipe }: Pick<FoundRecord, 'pid' | 'pipe'>): Promise<string | null> {
  if (pipe === undefined) return sendSignal(pid, 'SIGTERM');
  const code = await contact(pipe.path, pipe.secret);
  return code === 'ENOENT' ? null : code;
}

/** Returns an error's code, unless the signal was sent or the process has already ended. */
export function sendSignal(pid: number, signal: NodeJS.Signals | number): string | null {
  try {
    process.kill(pid, signal);
    return null;
  } catch (error) {
    const { code = 'UNKNOWN' } = error as NodeJS.ErrnoException;
    return code === 'ESRCH' ? null : code;
  }
}

function findInProc(isQuick: boolean): FoundRecord[] {
  const pids = listOrEmpty('/proc').filter((name) => /^\d+$/.test(name) && isOwnedByThisUser(`/proc/${name}`));
  return (isQuick ? pids.filter(mayRunOttla) : pids).flatMap((pid) =>
    listOrEmpty(`/proc/${pid}/fd`).flatMap((descriptor) => {
      const path = `/proc/${pid}/fd/${descriptor}`;
      const record = isRecordDescriptor(path) ? readRecord(path) : null;
      // Check the process id, because a process that is reading another process's record also has that file open.
      return record?.pid === Number(pid) ? [record] : [];
    }),
  );
}

function mayRunOttla(pid: string): boolean {
  const program = basename(attempt(() => fs.readlinkSync(`/proc/${pid}/exe`)) ?? '');
  if (/^(node|bun|deno)/.test(program)) return true;
  return /ottla|main\.cjs/.test(attempt(() => fs.readFileSync(`/proc/${pid}/cmdline`, 'latin1')) ?? '');
}

function isRecordDescriptor(path: string): boolean {
  try {
    const target = basename(fs.readlinkSync(path));
    return target.endsWith(DELETED_SUFFIX) && RECORD_NAME.test(target.slice(0, -DELETED_SUFFIX.length));
  } catch {
    return false;
  }
}

async function findInDirectories(
  directories: readonly string[],
  matches: (record: FoundRecord) => boolean,
): Promise<FoundRecord[]> {
  // Two of the directories may be the same one.
  const paths = new Map(directories.flatMap((each) => listOrEmpty(each).map((name) => [name, join(each, name)])));
  const checks = [...paths].map(async ([name, path]) => {
    const pid = Number(RECORD_NAME.exec(name)?.[1]);
    if (!(pid > 0) || !isOwnedByThisUser(path)) return [];
    // A refused connection is no evidence of an exit, because macOS also refuses one if the backlog is full.
    if (!exists(pid)) for (const stale of [path, `${path}.sock`]) attempt(() => removeFile(stale));
    const record = readRecord(path);
    if (record === null || !matches(record)) return [];
    if (record.pipe === undefined && !isOwnedByThisUser(`${path}.sock`)) return [];
    const failure = await contact(record.pipe?.path ?? `${path}.sock`).catch(String);
    return failure === null ? [record] : [];
  });
  return (await Promise.all(checks)).flat();
}

function readRecord(path: string): FoundRecord | null {
  for (let reads = 0; reads < READ_ATTEMPTS; reads++) {
    try {
      const stat = fs.statSync(path);
      if (!stat.isFile() || stat.size > RECORD_BYTES_MAX) return null;
      const [line = ''] = fs.readFileSync(path, 'utf8').split('\n', 1);
      const { pid, pidNamespace: namespace, pipe, content } = JSON.parse(line) as Record<string, unknown>;
      if (typeof pid !== 'number' || !Number.isInteger(pid) || pid <= 0 || namespace !== pidNamespace()) return null;
      // The descriptor or the socket proves whose record it is.
      return { pid, startTime: startTimeOf(pid), pipe: pipe as StopPipe | undefined, content };
    } catch {
      // The record is being written, or its process has just ended.
    }
  }
  return null;
}

function isOwnedByThisUser(path: string): boolean {
  try {
    // Windows reports no owner, but only the user can write to the profile.
    return fs.lstatSync(path).uid === (process.geteuid?.() ?? 0);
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
