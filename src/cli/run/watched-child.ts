/**
 * Starts a command on Linux so that its death by any signal is seen. Node.js has no name for the real-time signals, and
 * reports such a death as exit code 0. /proc has the true status until the process is reaped, which the event loop that
 * started it does at once. A thread therefore starts the command, and blocks its own loop until it has read the status.
 */
import type { SpawnOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { Worker } from 'node:worker_threads';

const THREAD_START_TIMEOUT_MS = 60_000;
const NO_PID = -1;

const THREAD_SOURCE = `
const { parentPort, workerData: { program, args, options, started } } = require('node:worker_threads');
const fail = (error) => parentPort.postMessage({ error: { ...error, message: error.message } });
let child;
try {
  child = require('node:child_process').spawn(program, args, options).on('error', fail);
} catch (error) {
  fail(error);
}
Atomics.store(started, 0, child?.pid ?? ${NO_PID});
Atomics.notify(started, 0);

function fatalSignal() {
  for (;; Atomics.wait(started, 1, 0, 10)) {
    const stat = require('node:fs').readFileSync('/proc/' + child.pid + '/stat', 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // The parent differs if /proc belongs to another PID namespace.
    if (Number(fields[1]) !== process.pid) return 0;
    if (fields[0] === 'Z') return Number(fields[49]) & 0x7f;
  }
}
let number = 0;
try {
  number = fatalSignal();
} catch {
  // Without /proc, the report of Node.js is all there is.
}
child?.on('exit', (code, signal) => parentPort.postMessage({ code: code === 0 && number ? 128 + number : code, signal }));
`;

interface Outcome {
  readonly error?: NodeJS.ErrnoException;
  readonly code?: number | null;
  readonly signal?: NodeJS.Signals | null;
}

/** It emits `exit` and `error` as a ChildProcess does. A signal without a name gives the code that a shell reports. */
export class WatchedChild extends EventEmitter {
  readonly pid: number | undefined;
  #hasEnded = false;

  /** The command can only inherit or ignore the standard streams. */
  constructor(program: string, args: string[], options: SpawnOptions) {
    super();
    const started = new Int32Array(new SharedArrayBuffer(8));
    const workerData = { program, args, options, started };
    // Without streams of its own, the thread would open those of this process, and change their mode for the command too.
    new Worker(THREAD_SOURCE, { eval: true, workerData, execArgv: [], env: {}, stdout: true, stderr: true })
      .on('error', (error) => this.emit('error', error))
      .on('message', ({ error, code, signal }: Outcome) => {
        this.#hasEnded = true;
        if (error === undefined) this.emit('exit', code, signal);
        else this.emit('error', Object.assign(new Error(), error));
      });
    Atomics.wait(started, 0, 0, THREAD_START_TIMEOUT_MS);
    const pid = Atomics.load(started, 0);
    this.pid = pid > 0 ? pid : undefined;
  }

  kill(signal: NodeJS.Signals): boolean {
    try {
      return this.pid !== undefined && !this.#hasEnded && process.kill(this.pid, signal);
    } catch {
      return false;
    }
  }
}
