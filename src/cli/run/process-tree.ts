/** A user's command together with the processes that it starts. */
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { spawn as spawnCommand } from 'cross-spawn';
import { systemRandom } from '../../base/system.ts';

export const IS_WINDOWS = process.platform === 'win32';

interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** A shell's background jobs ignore SIGINT. This is known only on Linux. */
  readonly ignoresInterrupt: boolean;
  environment(): string;
}

/** Its input ends when this process dies, even of SIGKILL. */
const WATCHDOG_SCRIPT = 'read line; kill -s TERM -- "$0" && sleep 2 && kill -s KILL -- "$0"';
const SIGINT_BIT = 2;

export interface Child extends EventEmitter {
  readonly pid?: number | undefined;
  kill(signal: NodeJS.Signals): boolean;
}

export type Start<Started extends Child> = (program: string, args: string[], options: SpawnOptions) => Started;

export class ProcessTree<Started extends Child = ChildProcess> {
  readonly child: Started;
  /** It identifies orphans in a process group that also has unrelated processes. */
  readonly #id = systemRandom.bytes(12).toString('hex');
  readonly #watchdog: ChildProcess | undefined;
  #known = new Set<number>();

  constructor(
    [program, ...args]: readonly string[],
    options: SpawnOptions,
    start = spawnCommand as Start<Child> as Start<Started>,
  ) {
    this.child = start(program!, args, { ...options, env: { ...options.env, OTTLA_RUN_ID: this.#id } });
    const { pid } = this.child;
    if (pid === undefined || IS_WINDOWS) return;
    this.#known.add(pid);
    this.#watchdog = spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT, String(options.detached ? -pid : pid)], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    }).on('error', () => undefined);
  }

  /** Omits a daemon that has left both its parent and the process group, as Gradle's does. It is empty on Windows. */
  members(): ProcessEntry[] {
    const all = IS_WINDOWS ? [] : process.platform === 'linux' ? processesOfLinux() : processesOfPs();
    const ownGroup = all.find(({ pid }) => pid === process.pid)?.group;
    const members = new Set(
      all.filter(
        ({ pid, group, environment }) =>
          this.#known.has(pid) || group === this.child.pid || (group === ownGroup && environment().includes(this.#id)),
      ),
    );
    for (const { pid } of members) for (const each of all) if (each.parent === pid) members.add(each);
    this.#known = new Set([...members].map(({ pid }) => pid));
    return [...members].filter(({ pid }) => send(pid, 0));
  }

  signal(signal: NodeJS.Signals, isWanted: (entry: ProcessEntry) => boolean = () => true): void {
    if (IS_WINDOWS) spawnSync('taskkill', ['/pid', String(this.child.pid), '/T', '/F']);
    const members = this.members();
    if (members.length === 0) this.child.kill(signal);
    for (const { pid } of members.filter(isWanted)) send(pid, signal);
  }

  /** Call this when the processes have ended, because their IDs may then be reused. */
  release(): void {
    this.#watchdog?.kill('SIGKILL');
  }
}

/** Returns false if the process has ended or belongs to another user. */
function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Slim container images have no `ps`. */
function processesOfLinux(): ProcessEntry[] {
  return readdirSync('/proc').flatMap((name) => {
    const stat = /^\d+$/.test(name) ? readOrEmpty(`/proc/${name}/stat`) : '';
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (stat === '' || fields[0] === 'Z') return [];
    return {
      pid: Number(name),
      parent: Number(fields[1]),
      group: Number(fields[2]),
      ignoresInterrupt: (Number(fields[30]) & SIGINT_BIT) !== 0,
      environment: () => readOrEmpty(`/proc/${name}/environ`),
    };
  });
}

function processesOfPs(): ProcessEntry[] {
  const args = [process.platform === 'darwin' ? '-AEww' : '-Aeww', '-o', 'pid,ppid,pgid,stat,command'];
  const text = spawnSync('ps', args, { encoding: 'utf8', maxBuffer: Infinity }).stdout ?? '';
  return [...text.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ].*/gm)].map(([line, pid, parent, group]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    ignoresInterrupt: false,
    environment: () => line,
  }));
}

export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
