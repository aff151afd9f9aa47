/** Reads enough about a process from the operating system to distinguish it from a later one with the same PID. */
import * as fs from 'node:fs';

/** `ps` reports start times in whole seconds. */
const START_PRECISION_MS = 1000;
const COMMAND_TIMEOUT_MS = 20_000;

/**
 * Returns the kernel's boot id, which changes on every boot, or null on systems other than Linux. All containers on a
 * host have the same boot id.
 */
export function bootId(): string | null {
  return attempt(() => fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim());
}

/**
 * Identifies this process's PID namespace, or returns null on systems without namespaces. Process ids are comparable
 * only within one namespace.
 */
export function pidNamespace(): string | null {
  return attempt(() => fs.readlinkSync('/proc/self/ns/pid'));
}

/** Identifies when a process started, by the boot id and the clock tick since that boot. Returns null without /proc. */
export function startTimeOf(pid: number): string | null {
  const status = statusOf(pid);
  const boot = bootId();
  return status === null || boot === null ? null : `${boot} ${status.startTicks}`;
}

export interface RecordedProcess {
  readonly pid: number;
  /** From `startTimeOf`. */
  readonly startTime: string | null;
  /** A wall-clock time at which the process was running. */
  readonly seenMs: number;
}

/** `unidentified` means that some process has the id, and that its start time cannot be read. */
export type Liveness = 'running' | 'gone' | 'unidentified';

/** Whether a process in this PID namespace may still be running. */
export function isRunning(recorded: RecordedProcess): boolean {
  return livenessOf(recorded) !== 'gone';
}

/** Checks a process in this PID namespace. A zombie process counts as gone. */
export function livenessOf({ pid, startTime, seenMs }: RecordedProcess): Liveness {
  if (!exists(pid)) return 'gone';
  const status = statusOf(pid);
  // The main thread becomes a zombie while other threads may still be finishing a write. The process therefore counts
  // as stopped only when no other thread is left.
  if (status !== null && /[ZX]/.test(status.state) && status.threads <= 1) return 'gone';
  const currentStartTime = startTimeOf(pid);
  if (currentStartTime !== null && startTime !== null) return currentStartTime === startTime ? 'running' : 'gone';
  const listed = listProcess(pid);
  if (listed === null) return pid === process.pid ? 'gone' : 'unidentified';
  return !listed.isZombie && listed.startedMs < seenMs + START_PRECISION_MS ? 'running' : 'gone';
}

/** Returns the file name of a process's executable on Windows, where this works even if PowerShell is blocked. */
export function programOf(pid: number): string | null {
  if (process.platform !== 'win32') return null;
  // Only ASCII names are accepted, because the output is in the console's code page.
  return /^"([\w .-]+)"/.exec(outputOf('tasklist', ['/FI', `PID eq ${pid}`, '/FO', 'CSV', '/NH']))?.[1] ?? null;
}

/**
 * Returns the id of the process that holds a POSIX lock on the file, which is how Apache Kafka locks a directory. Linux
 * lists only the locks of processes in this PID namespace.
 */
export function posixLockHolder(path: string): number | null {
  return attempt(() => {
    const { ino } = fs.statSync(path, { bigint: true });
    const lock = new RegExp(` (-?\\d+) \\w+:\\w+:${ino} `).exec(fs.readFileSync('/proc/locks', 'latin1'));
    return lock === null ? null : Number(lock[1]);
  });
}

/** Whether any process has this id. */
export function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function statusOf(pid: number): { state: string; threads: number; startTicks: string } | null {
  return attempt(() => {
    // QEMU's user emulation replaces a process's own /proc/PID/stat, with another start time than other processes see.
    // It leaves the main thread's file alone, which has the same values in these fields.
    const stat = fs.readFileSync(`/proc/${pid}/task/${pid}/stat`, 'latin1');
    // The command name is enclosed in parentheses and may itself contain spaces and parentheses. The fields are
    // therefore counted from the last closing parenthesis.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0]!, threads: Number(fields[17]), startTicks: fields[19]! };
  });
}

interface ListedProcess {
  readonly isZombie: boolean;
  readonly startedMs: number;
}

/** Looks up a process on systems without /proc. Each call starts a program, and on macOS `stop` calls it at every poll. */
function listProcess(pid: number): ListedProcess | null {
  if (process.platform !== 'win32')
    return parseListing(outputOf('ps', ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)]));
  const query = (time: string): ListedProcess | null =>
    parseListing(outputOf('powershell', ['-NoProfile', '-Command', `'R ' + ${time}.ToString('o')`]));
  // Get-Process is denied the start time of a service. The slower CIM query is not.
  return (
    query(`(Get-Process -Id ${pid}).StartTime`) ??
    query(`(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CreationDate`)
  );
}

function parseListing(line: string): ListedProcess | null {
  const startedMs = Date.parse(line.replace(/^\S+\s+/, ''));
  return Number.isNaN(startedMs) ? null : { isZombie: line.startsWith('Z'), startedMs };
}

/** Returns an empty string if the command fails. */
function outputOf(command: string, args: readonly string[]): string {
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  const env = { ...process.env, LC_ALL: 'C' };
  const options = { env, encoding: 'utf8', stdio: 'pipe', timeout: COMMAND_TIMEOUT_MS, windowsHide: true } as const;
  return attempt(() => execFileSync(command, args, options).trim()) ?? '';
}

/** Returns null if `read` throws. */
export function attempt<Value>(read: () => Value | null): Value | null {
  try {
    return read();
  } catch {
    return null;
  }
}
