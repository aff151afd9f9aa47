/** Reads enough about a process from the operating system to distinguish it from a later one with the same PID. */
import * as fs from 'node:fs';

/**
 * The tolerance for comparing a process's start time with a file's modification time, which may come from another
 * machine's clock.
 */
const CLOCK_DIFFERENCE_MS = 60_000;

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

/** Whether a process in this PID namespace is still running. A zombie process does not count as running. */
export function isRunning({ pid, startTime, seenMs }: RecordedProcess): boolean {
  if (!exists(pid)) return false;
  const status = statusOf(pid);
  // The main thread becomes a zombie while other threads may still be finishing a write. The process therefore counts
  // as stopped only when no other thread is left.
  if (status !== null && /[ZX]/.test(status.state) && status.threads <= 1) return false;
  const currentStartTime = startTimeOf(pid);
  if (currentStartTime !== null && startTime !== null) return currentStartTime === startTime;
  const listed = listProcess(pid);
  if (listed === null) return pid !== process.pid;
  return !listed.isZombie && listed.startedMs < seenMs + CLOCK_DIFFERENCE_MS;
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

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function statusOf(pid: number): { state: string; threads: number; startTicks: string } | null {
  return attempt(() => {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The command name is enclosed in parentheses and may itself contain spaces and parentheses. The fields are
    // therefore counted from the last closing parenthesis.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0]!, threads: Number(fields[17]), startTicks: fields[19]! };
  });
}

/** Looks up a process on systems without /proc. This is slow, but is needed only if a lock file was left behind. */
function listProcess(pid: number): { isZombie: boolean; startedMs: number } | null {
  return attempt(() => {
    const { execFileSync } = process.getBuiltinModule('node:child_process');
    const [command, args] =
      process.platform === 'win32'
        ? ['powershell', ['-NoProfile', '-Command', `'R ' + (Get-Process -Id ${pid}).StartTime.ToString('o')`]]
        : ['ps', ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)]];
    const env = { ...process.env, LC_ALL: 'C' };
    const line = execFileSync(command, args, { env, encoding: 'utf8', stdio: 'pipe' }).trim();
    const startedMs = Date.parse(line.replace(/^\S+\s+/, ''));
    return Number.isNaN(startedMs) ? null : { isZombie: line.startsWith('Z'), startedMs };
  });
}

function attempt<Value>(read: () => Value | null): Value | null {
  try {
    return read();
  } catch {
    return null;
  }
}
