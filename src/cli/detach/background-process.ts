/** Runs this CLI again in a session of its own, for `--detach` and for the `-daemon` of Kafka's commands. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeIgnoredDirectory } from '../../io/make-directory.ts';
import { startNodeChild } from '../../io/node-child.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { attempt } from '../../io/process-identity.ts';

const LINUX_O_CLOEXEC = 0o2000000;
/** Node.js marks the descriptors below this one as close-on-exec when it starts. */
const FIRST_UNMARKED_DESCRIPTOR = 16;

/** The child takes over the descriptor `log`, to which it writes all its output. */
export async function forkInBackground(args: readonly string[], log: number, env = process.env): Promise<ChildProcess> {
  const child = startNodeChild(process.argv[1]!, args, { detached: true, env, stdio: ['ignore', log, log, 'ipc'] });
  closeSync(log);
  await once(child, 'spawn');
  return child;
}

/** Lets this process exit before the child. */
export function leaveRunning(child: ChildProcess): void {
  if (child.connected) child.disconnect();
  child.unref();
}

/** Keeps a child from holding the caller's other pipes and locks, such as that of `flock 200`. It needs /proc. */
export function closeInheritedDescriptors(): void {
  for (const descriptor of attempt(() => readdirSync('/proc/self/fdinfo').map(Number)) ?? []) {
    if (descriptor < FIRST_UNMARKED_DESCRIPTOR) continue;
    const flags = attempt(() => /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'latin1')));
    if (flags && (Number.parseInt(flags[1]!, 8) & LINUX_O_CLOEXEC) === 0) attempt(() => closeSync(descriptor));
  }
}

/** Like Kafka's scripts, this does not wait for the daemon to serve. */
export async function startDaemon(args: readonly string[], logName: string): Promise<{ pid: number; logPath: string }> {
  // Kafka's default is a folder of its installation, which a package manager owns in Ottla's case.
  const directory = process.env['LOG_DIR'] || mkdtempSync(join(tmpdir(), 'ottla-logs-'));
  makeIgnoredDirectory(new NodeFileSystem(), directory);
  const logPath = join(directory, logName);
  const child = await forkInBackground(args, openSync(logPath, 'w'));
  leaveRunning(child);
  return { pid: child.pid!, logPath };
}
