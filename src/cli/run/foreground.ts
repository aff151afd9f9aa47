/**
 * Runs a command with this process's streams and signals. On a terminal, the command stays in this process group, so
 * that /dev/tty and job control work. Otherwise it gets a group of its own.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { convertProcessSignalToExitCode } from 'node:util';
import { systemClock, systemTimer } from '../../base/system.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { type Child, IS_WINDOWS, ProcessTree, type Start } from './process-tree.ts';
import { WatchedChild } from './watched-child.ts';

/** How long processes may take to shut down before they are killed. */
const GRACE_MS = 10_000;
/** If npm started this process, it forwards a Ctrl-C that the terminal has already delivered. */
const DUPLICATE_WINDOW_MS = 500;
const POLL_MS = 50;

/** Resolves with the command's exit code when all its processes have ended. Rejects if it cannot be started. */
export async function runInForeground(words: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const sharesGroup = IS_WINDOWS || hasTerminal();
  const reachedGroup = sharesGroup && !IS_WINDOWS ? watchGroup() : async () => IS_WINDOWS;
  const start: Start<Child> | undefined =
    process.platform === 'linux' ? (...args) => new WatchedChild(...args) : undefined;
  const tree = new ProcessTree(words, { env, stdio: 'inherit', detached: !sharesGroup }, start);
  const killLater = () => systemTimer.schedule(GRACE_MS, () => tree.signal('SIGKILL'));
  const receivedMs = new Map<NodeJS.Signals, number>();
  const receivedByAll = new Set<NodeJS.Signals>();
  let relayed: Promise<void> | undefined;
  const relay = async (signal: NodeJS.Signals): Promise<void> => {
    const nowMs = systemClock.monotonicMs();
    const isDuplicate = nowMs - (receivedMs.get(signal) ?? -Infinity) < DUPLICATE_WINDOW_MS;
    if (!isDuplicate) receivedMs.set(signal, nowMs);
    const isDelivered = await reachedGroup();
    if (isDuplicate) return;
    // Wrappers forward SIGTERM themselves, so descendants get it only if they outlive the command.
    const isForAll = isDelivered || signal !== 'SIGTERM';
    if (isForAll) receivedByAll.add(signal);
    if (!isDelivered) tree.signal(signal, ({ pid }) => isForAll || pid === tree.child.pid);
    // An interactive program survives Ctrl-C, and a JVM survives SIGQUIT.
    if (signal === 'SIGTERM' || signal === 'SIGHUP' || (signal === 'SIGINT' && !isDelivered)) killLater();
  };
  for (const signal of [...STOP_SIGNALS, IS_WINDOWS ? 'SIGBREAK' : 'SIGQUIT'])
    process.on(signal, (name) => (relayed = relay(name)));
  if (!IS_WINDOWS) process.on('SIGUSR2', (signal) => tree.child.kill(signal));

  const [code, signal] = (await once(tree.child, 'exit')) as [number | null, NodeJS.Signals];
  // A wrapper such as npm may exit while the service is still shutting down, which a second signal would interrupt.
  killLater();
  for (let isFirst = true; tree.members().length > 0; isFirst = false) {
    await new Promise<void>((resolve) => systemTimer.schedule(POLL_MS, resolve));
    await relayed;
    if (!isFirst || receivedByAll.has('SIGTERM')) continue;
    tree.signal('SIGTERM', ({ ignoresInterrupt }) => receivedByAll.size === 0 || ignoresInterrupt);
  }
  tree.release();
  return code ?? convertProcessSignalToExitCode(signal);
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns a function that reports whether the latest signal went to the whole process group. Node.js does not reveal a
 * signal's sender, so `cat` runs in the group. It has died of the signal, or exits normally when its input ends.
 */
function watchGroup(): () => Promise<boolean> {
  const start = () => {
    const cat = spawn('/bin/sh', ['-c', 'ulimit -c 0; exec cat'], { stdio: ['pipe', 'pipe', 'ignore'] });
    cat.stdin?.on('error', () => undefined);
    return { cat, ended: once(cat, 'exit').catch(() => undefined) };
  };
  let witness = start();
  return async () => {
    const { cat, ended } = witness;
    witness = start();
    cat.stdin?.end();
    await ended;
    return cat.signalCode !== null;
  };
}
