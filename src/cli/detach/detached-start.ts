/**
 * Implements `ottla start --detach`. The CLI process forks itself with the same arguments, and the child reports over
 * IPC when it serves. Until then, the child does not outlive its parent.
 */

import type { ChildProcess } from 'node:child_process';
import { convertProcessSignalToExitCode } from 'node:util';
import { printable } from '../../base/printable.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import { onOwnMessage } from '../../io/node-child.ts';
import { attempt } from '../../io/process-identity.ts';
import { optionsDigest } from '../../local/start/options-digest.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import { sourcesOf } from '../../local/start/plan-config.ts';
import { type Announce, printBanner, REINSTALL_ADVICE } from '../banner.ts';
import { openOutput, STDERR } from '../descriptor-output.ts';
import { exitAfterSignal } from '../run/signal-exit.ts';
import { firstAddress } from '../running-brokers.ts';
import { notify } from '../start-flags.ts';
import { onStopSignals } from '../stop-signals.ts';
import { closeInheritedDescriptors, forkInBackground, leaveRunning } from './background-process.ts';
import { existingBroker, refuseUnmetOptions, type ServingBroker, wantedAddress } from './existing-broker.ts';
import { LogFolder } from './log-folder.ts';

const CHILD_VARIABLE = 'OTTLA_DETACHED_CHILD';
const CALLER_DESCRIPTOR = /(?<=^|=)\/(dev\/stdin|(dev|proc\/self)\/fd\/\d+)$/;
const POLL_MS = 100;
/** A start has no timeout, because recovery can take long. After this time, it says what it waits for. */
const SILENT_WAIT_MS = 10_000;

interface ReadyMessage {
  readonly announcement: Parameters<typeof printBanner>;
}

export interface DetachedStart {
  /** Calls `use` with the plan, and prints nothing about the project file. */
  withQuietPlan(use: (plan: StartPlan) => Promise<void>): Promise<void>;
  /** Starts the broker or cluster in this process. */
  serveHere(announce: Announce): Promise<void>;
}

export async function startDetached({ withQuietPlan, serveHere }: DetachedStart): Promise<void> {
  if (process.env[CHILD_VARIABLE] !== undefined) return serveAsChild(serveHere);
  if (process.pid === 1) throw new ConfigError('--detach would end this container. Use "docker run --detach" instead.');
  const [pipe] = process.argv.flatMap((argument) => CALLER_DESCRIPTOR.exec(argument)?.[0] ?? []);
  if (pipe !== undefined) throw new ConfigError(`a detached broker cannot read ${pipe}. Save that input in a file.`);
  closeInheritedDescriptors();
  return withQuietPlan(startUnlessServing);
}

async function serveAsChild(serveHere: DetachedStart['serveHere']): Promise<void> {
  delete process.env[CHILD_VARIABLE];
  const stop = (): void => void process.kill(process.pid, 'SIGTERM');
  if (!process.connected) return;
  process.once('disconnect', stop);
  try {
    await serveHere(({ facts, isPublished }, options) => {
      const ready: ReadyMessage = { announcement: [{ facts, isPublished }, options] };
      process.send!(ready, (error: Error | null) => error && stop());
    });
  } finally {
    process.off('disconnect', stop);
  }
}

async function startUnlessServing(plan: StartPlan): Promise<void> {
  const wanted = wantedAddress(plan);
  const folder = new LogFolder(wanted.port);
  let awaited = folder.tryLock();
  const notice = systemTimer.schedule(SILENT_WAIT_MS, () => {
    if (awaited !== null) notify(printable(`waiting for ${awaited}`));
  });
  try {
    while (awaited !== null) {
      await sleep(systemTimer, POLL_MS);
      awaited = folder.tryLock();
    }

    const lockedMs = systemClock.monotonicMs();
    for (;;) {
      const existing = await existingBroker(plan, wanted, systemClock.monotonicMs() - lockedMs);
      if (existing === null) break;
      if (existing.state === 'serving') return reportExisting(existing, plan, wanted.port);
      awaited = `process ${existing.pid}, which is ${existing.state}`;
      await sleep(systemTimer, POLL_MS);
    }

    const log = folder.openStartLog();
    awaited = `the broker, whose log is ${folder.startLog}`;
    await startChild(folder, { log, port: wanted.port });
  } finally {
    notice.cancel();
  }
}

function reportExisting(broker: ServingBroker, plan: StartPlan, port: number): void {
  refuseUnmetOptions(broker, plan);
  const { pid, notes, stopCommand } = broker;
  notify(printable([`this directory's broker already serves port ${port} (process ${pid}).`, ...notes].join(' ')));
  if (broker.optionsDigest !== null && broker.optionsDigest !== optionsDigest(plan, sourcesOf(plan))) {
    const file = plan.file?.path ?? plan.propertiesFile;
    const changed =
      file === undefined
        ? 'The flags or variables have'
        : `The flags, the variables or the values from ${printable(file)} have`;
    notify(`warning: it runs with older options. ${changed} changed since it started, and this start applied nothing.`);
  }
  const advice = 'to apply new options or another version, stop it and then repeat this start';
  notify(printable(stopCommand === null ? `${advice}.` : `${advice}: ${stopCommand}`));
  if (process.platform === 'win32') notify(REINSTALL_ADVICE);
}

async function startChild(folder: LogFolder, { log, port }: { log: number; port: number }): Promise<void> {
  const env = { ...process.env, [CHILD_VARIABLE]: '1' };
  const child = await forkInBackground(process.argv.slice(2), log, env);
  const ready = await untilReady(child);
  openOutput(STDERR).write(folder.startMessages());
  if (ready === null) return reportFailure(child, folder);

  const [record, options] = ready.announcement;
  try {
    const logPath = folder.keepLog(port || firstAddress(record.facts.brokers[0]!.bootstrapServers!).port);
    if (!record.isPublished) folder.saveProcess(child.pid!, record.facts);
    printBanner(record, { ...options, detached: { pid: child.pid!, logPath } });
  } catch (error) {
    // Node.js waits for the child before it exits.
    child.kill();
    throw error;
  }
  leaveRunning(child);
}

/** Resolves with null if the child exits first. A stop signal ends the child, and then this process. */
function untilReady(child: ChildProcess): Promise<ReadyMessage | null> {
  let interruption: NodeJS.Signals | null = null;
  onStopSignals(systemClock, {
    stop(signal) {
      interruption = signal as NodeJS.Signals;
      child.kill();
    },
    // The child's process group includes the brokers of a cluster.
    forceExit: () => attempt(() => process.kill(-child.pid!, 'SIGKILL')),
  });
  return new Promise((resolve) => {
    onOwnMessage(child, 'announcement', (ready: ReadyMessage) => {
      if (interruption === null) resolve(ready);
    });
    child.once('exit', () => (interruption === null ? resolve(null) : exitAfterSignal(interruption)));
  });
}

function reportFailure({ exitCode, signalCode }: ChildProcess, folder: LogFolder): void {
  // A broker that exits with an error code has printed its cause.
  if (!exitCode) {
    const ending = signalCode === null ? 'was stopped' : `received ${signalCode}`;
    notify(`the broker ${ending} before it served. Its log is ${printable(folder.startLog)}.`);
  }
  process.exitCode = signalCode === null ? exitCode || 1 : convertProcessSignalToExitCode(signalCode);
}
