/** Runs the CLI of a built checkout the way a script does: it learns everything from exit codes and JSON log lines. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RunningProcess, repositoryPath, startProcess } from '../support/processes.ts';

/** The built checkout under test. OTTLA_TEST_PACKAGE names another one, to show that the tests pass against the release itself. */
export const testedPackage = resolve(process.env['OTTLA_TEST_PACKAGE'] ?? repositoryPath);

const PATIENCE_MS = 60_000;

export function cliOf(checkout: string): string {
  const { bin } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { bin: { ottla: string } };
  return join(checkout, bin.ottla);
}

/** Repeats `attempt` until it stops throwing. Throws its last error after a minute. */
export async function eventually<Result>(attempt: () => Result | Promise<Result>): Promise<Result> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await sleep(50);
    }
  }
}

export type LogLine = Readonly<Record<string, unknown>>;

export interface CliOptions {
  readonly checkout?: string;
  readonly cwd?: string;
  /** The whole environment: nothing of the test's own is passed on. */
  readonly env?: NodeJS.ProcessEnv;
}

/** The environment of a broker whose wall clock is `shiftMs` ahead. The members of a cluster inherit it. */
export function shiftedClock(shiftMs: number): NodeJS.ProcessEnv {
  const preload = join(repositoryPath, 'test/release/shifted-clock.cjs');
  return { NODE_OPTIONS: `--require ${JSON.stringify(preload)}`, OTTLA_TEST_CLOCK_SHIFT_MS: String(shiftMs) };
}

export class CliProcess implements AsyncDisposable {
  readonly #process: RunningProcess;
  readonly #stdoutLines: string[] = [];
  #hasExited = false;

  constructor(args: readonly string[], { checkout = testedPackage, cwd = repositoryPath, env = {} }: CliOptions = {}) {
    this.#process = startProcess(process.execPath, [cliOf(checkout), ...args], {
      cwd,
      env,
      ownSession: true,
      onStdoutLine: (line) => this.#stdoutLines.push(line),
    });
    void this.#process.exited.then(() => {
      this.#hasExited = true;
    });
  }

  /** Throws if a line of standard output is not JSON. */
  lines(message: string): LogLine[] {
    return this.#stdoutLines.map((line) => JSON.parse(line) as LogLine).filter(({ msg }) => msg === message);
  }

  /** Waits for the first line with this `msg`. */
  async line(message: string): Promise<LogLine> {
    const deadlineMs = performance.now() + PATIENCE_MS;
    for (;;) {
      const [line] = this.lines(message);
      if (line !== undefined) return line;
      if (this.#hasExited || performance.now() > deadlineMs) {
        throw new Error(`The CLI did not log "${message}":\n${this.#process.output()}`);
      }
      await sleep(10);
    }
  }

  async bootstrapServers(brokers = 1): Promise<string> {
    return String((await this.line(brokers === 1 ? 'serving' : 'the cluster serves'))['bootstrapServers']);
  }

  /** Returns the exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    await this.#process.stop(signal);
    return this.#process.exited;
  }

  /** Sends SIGKILL to the CLI's own process group, so that the brokers of a cluster die at the same moment. */
  async kill(): Promise<void> {
    const { child, pid, exited } = this.#process;
    if (pid > 0 && child.exitCode === null && child.signalCode === null) process.kill(-pid, 'SIGKILL');
    await exited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}
