// Child processes, ports and folders for the tests that run real programs. When the test process exits, every process started here is
// killed by its pid, and every folder is removed.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { isFree } from '../../src/net/free-ports.ts';

/** The root of the repository. */
export const repositoryPath = join(import.meta.dirname, '../..');

/** Where fetched jars, wheels and built programs are kept between runs. Not in git. */
export const cachePath = join(repositoryPath, '.cache');

const children = new Set<ChildProcess>();
const folders = new Set<string>();

function cleanUp(): void {
  for (const child of children) child.kill('SIGKILL');
  for (const folder of folders) removeFolder(folder);
}

/** The brokers of a killed supervisor write checkpoints while they stop. Node's own retries do not list a folder again. */
function removeFolder(path: string): void {
  const deadline = performance.now() + 60_000;
  for (;;) {
    try {
      rmSync(path, { recursive: true, force: true });
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY' || performance.now() > deadline) throw error;
    }
  }
}

// vitest ends its workers with a signal, and a worker whose parent was killed only sees the channel to it close.
process.on('exit', cleanUp);
process.once('disconnect', cleanUp);
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
  process.once(signal, () => {
    cleanUp();
    process.kill(process.pid, signal);
  });
}

/** A new empty folder, removed at the latest when the test process ends. */
export function temporaryFolder(purpose: string): { path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), `ottla-${purpose}-`));
  folders.add(path);
  return {
    path,
    remove() {
      removeFolder(path);
      folders.delete(path);
    },
  };
}

/**
 * Test ports lie below the random ports of `ottla --brokers`, which lie below the kernel's ephemeral range. So nothing takes a port between
 * `freePort` and the server's start.
 */
const FIRST_PORT = 10_000;
const PORTS_OF_A_PROCESS = 100;
const PROCESSES_MAX = 100;
let firstOwnPort: Promise<number> | null = null;
let portsGiven = 0;

/** Reserves a port range for this process, and returns its first port. Listening on the port before a range locks that range. */
async function claimPorts(): Promise<number> {
  for (let index = process.pid; ; index++) {
    const guard = FIRST_PORT + (index % PROCESSES_MAX) * PORTS_OF_A_PROCESS;
    const server = createServer().unref();
    const isOurs = await new Promise<boolean>((resolve) => {
      server.once('error', () => resolve(false)).listen(guard, '127.0.0.1', () => resolve(true));
    });
    if (isOurs) return guard + 1;
  }
}

/**
 * Returns the first of `count` consecutive free loopback ports. Concurrent test files have separate ranges, so that none takes a port that
 * another is about to bind, or will bind again after a restart.
 */
export async function freePortRow(count: number): Promise<number> {
  firstOwnPort ??= claimPorts();
  const first = await firstOwnPort;
  for (;;) {
    if (portsGiven + count >= PORTS_OF_A_PROCESS) portsGiven = 0;
    const port = first + portsGiven;
    portsGiven += count;
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(port + index)));
    if (free.every(Boolean)) return port;
  }
}

export const freePort = (): Promise<number> => freePortRow(1);

/** A running program whose output is collected. */
export interface RunningProcess {
  readonly child: ChildProcess;
  readonly pid: number;
  /** Everything written to standard output and standard error so far, in arrival order. */
  output(): string;
  /** Resolves with the exit code; null when a signal ended it. */
  readonly exited: Promise<number | null>;
  /** Sends the signal, and SIGKILL if the process is still running after `graceMs`. */
  stop(signal?: NodeJS.Signals, graceMs?: number): Promise<void>;
}

export function startProcess(
  command: string,
  args: readonly string[],
  options: {
    cwd?: string;
    env?: NodeJS.ProcessEnv;
    stdin?: boolean;
    onStdoutLine?: (line: string) => void;
    /** Starts a new session, as a service manager does. Linux divides CPU time among sessions, not among threads. */
    ownSession?: boolean;
  } = {},
): RunningProcess {
  const child = spawn(command, args, {
    cwd: options.cwd ?? repositoryPath,
    env: options.env ?? process.env,
    detached: options.ownSession === true,
    stdio: [options.stdin === true ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  });
  children.add(child);
  // A caller that writes to a dead process finds out through `exited`.
  child.stdin?.on('error', () => undefined);
  let output = '';
  let unfinishedLine = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    if (options.onStdoutLine === undefined) return;
    const lines = (unfinishedLine + text).split('\n');
    unfinishedLine = lines.pop() ?? '';
    for (const line of lines) options.onStdoutLine(line);
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const exited = new Promise<number | null>((resolve) => {
    child.once('error', (error) => {
      output += `${error}\n`;
      children.delete(child);
      resolve(-1);
    });
    child.once('close', (code) => {
      children.delete(child);
      resolve(code);
    });
  });
  return {
    child,
    pid: child.pid ?? -1,
    output: () => output,
    exited,
    async stop(signal = 'SIGTERM', graceMs = 60_000) {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill(signal);
      const timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
      await exited;
      clearTimeout(timer);
    },
  };
}

export interface RunResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program to completion. After `timeoutMs`, a safety net, the program gets SIGTERM and its output notes that. */
export async function run(
  command: string,
  args: readonly string[],
  options: {
    cwd?: string;
    env?: NodeJS.ProcessEnv;
    input?: string | Buffer;
    timeoutMs?: number;
    /** See `startProcess`. */
    ownSession?: boolean;
  } = {},
): Promise<RunResult> {
  // Apache Kafka's tools can take a minute on a busy machine.
  const { timeoutMs = 180_000 } = options;
  const child = spawn(command, args, {
    cwd: options.cwd ?? repositoryPath,
    env: options.env ?? process.env,
    detached: options.ownSession === true,
    stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  children.add(child);
  let stdout = '';
  let stderr = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  // The program may end without reading all of its input.
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(options.input);
  const timer = setTimeout(() => {
    stderr += `\n(stopped after ${timeoutMs} ms)\n`;
    child.kill('SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), 3000).unref();
  }, timeoutMs);
  const exitCode = await new Promise<number | null>((resolve) => {
    child.once('error', (error) => {
      stderr += `${error}\n`;
      resolve(-1);
    });
    child.once('close', resolve);
  });
  clearTimeout(timer);
  children.delete(child);
  return { exitCode, stdout, stderr };
}

/** Runs a program that has to succeed. */
export async function runOrThrow(
  command: string,
  args: readonly string[],
  options: Parameters<typeof run>[2] = {},
): Promise<string> {
  const result = await run(command, args, options);
  if (result.exitCode !== 0) {
    throw new Error(`${command} ${args.join(' ')} ended with ${result.exitCode}\n${result.stdout}\n${result.stderr}`);
  }
  return result.stdout;
}

// ApiVersions version 0 with correlation id 1 and no client id is the smallest request that every broker handles.
const apiVersionsFrame = Buffer.from([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff]);

interface ProbedAddress {
  readonly host: string;
  readonly port: number;
  readonly isTls?: boolean;
}

async function answersApiVersions({ host, port, isTls }: ProbedAddress): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = isTls === true ? connectTls({ host, port, rejectUnauthorized: false }) : connect({ host, port });
    let received = Buffer.alloc(0);
    const finish = (answer: boolean): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(2000, () => finish(false));
    socket.on('error', () => finish(false));
    socket.on('close', () => finish(false));
    socket.on('connect', () => socket.write(apiVersionsFrame));
    socket.on('data', (data: Buffer) => {
      received = Buffer.concat([received, data]);
      if (received.length >= 10) finish(received.readInt32BE(4) === 1 && received.readInt16BE(8) === 0);
    });
  });
}

/** Waits until the broker responds. Throws with the process's output if it exits first or `timeoutMs` elapses. */
export async function waitUntilServing(
  broker: RunningProcess,
  address: ProbedAddress,
  timeoutMs: number,
): Promise<void> {
  let ended = false;
  void broker.exited.then(() => {
    ended = true;
  });
  const deadline = performance.now() + timeoutMs;
  while (!(await answersApiVersions(address))) {
    if (ended) throw new Error(`The broker exited before it was ready:\n${broker.output()}`);
    if (performance.now() > deadline) {
      await broker.stop('SIGKILL');
      throw new Error(`The broker was not ready within ${timeoutMs} ms:\n${broker.output()}`);
    }
    await sleep(20);
  }
}
