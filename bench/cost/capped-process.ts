/** Runs the built CLI under a heap cap, optionally with the meter. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RunningProcess, repositoryPath, startProcess, temporaryFolder } from '../../test/support/processes.ts';
import { withoutTypes } from '../harness/without-types.ts';
import type { Figures } from './meter.ts';
import type { CliRun } from './row.ts';

/** Node.js gives a process about this much heap in a container with 1 GiB of memory. */
export const HEAP_CAP_MEGABYTES = 512;

const MAIN = join(repositoryPath, 'dist/bundle/main.cjs');
const [METER] = ['cost/meter.ts', 'harness/probe.ts'].map(withoutTypes);
const POLL_MS = 5;

export class CappedProcess {
  readonly #process: RunningProcess;
  readonly #folder = temporaryFolder('cost-process');
  readonly #figuresPath: string | null;
  /** Undefined while the process runs, and null if a signal ended it. */
  exitCode: number | null | undefined;

  constructor({ args, env, stdin }: CliRun, options: { readonly cwd?: string; readonly isMetered: boolean }) {
    const path = options.isMetered ? join(this.#folder.path, 'figures.json') : null;
    const meter = path === null ? [] : ['--import', `${METER}?${new URLSearchParams({ path })}`];
    this.#figuresPath = path;
    this.#process = startProcess(
      process.execPath,
      [`--max-old-space-size=${HEAP_CAP_MEGABYTES}`, ...meter, MAIN, ...args],
      { cwd: options.cwd ?? this.#folder.path, env: { ...process.env, ...env }, stdin: stdin !== undefined },
    );
    this.#process.child.stdin?.end(stdin);
    void this.#process.exited.then((code) => {
      this.exitCode = code;
    });
  }

  output(): string {
    return this.#process.output();
  }

  /** Waits for a broker's banner and returns its port. Returns null if the process exits first. */
  async untilServingOrExit(): Promise<number | null> {
    while (this.exitCode === undefined) {
      const port = /^ +bootstrap +[^\s,]+:(\d+)\D/m.exec(this.output())?.[1];
      if (port !== undefined) return Number(port);
      await sleep(POLL_MS);
    }
    return null;
  }

  /** Returns the figures since the previous call. Returns null without the meter, or if the process has aborted. */
  async takeFigures(): Promise<Figures | null> {
    const path = this.#figuresPath;
    if (path === null) return null;
    this.#process.child.kill('SIGUSR2');
    while (!existsSync(path) && this.exitCode === undefined) await sleep(POLL_MS);
    if (!existsSync(path)) return null;
    const figures = JSON.parse(readFileSync(path, 'utf8')) as Figures; // written by meter.ts
    rmSync(path);
    return figures;
  }

  async remove(): Promise<void> {
    // SIGTERM lets a broker remove its record of running instances.
    await this.#process.stop('SIGTERM', 5000);
    this.#folder.remove();
  }
}
