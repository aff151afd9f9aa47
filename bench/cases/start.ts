// Measures the time from `node main.cjs` to the broker's first response, and its resident memory afterwards.
import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { systemClock, systemTimer } from '../../src/base/system.ts';
import { waitUntilServing } from '../../src/net/wait-until-serving.ts';
import { freePort } from '../../test/support/processes.ts';
import { type BenchRow, median } from '../harness/bench.ts';
import { profileArguments } from '../harness/profile.ts';
import { residentMegabytes } from '../harness/side-by-side.ts';

const ROUNDS = 15;
/** The retry interval, in case the broker logs "serving" before it responds. */
const RETRY_MS = 2;
const SERVING = '"msg":"serving"';
const IDLE_MS = 3000;
const SERVING_TARGET_MS = 200;
const RESIDENT_TARGET_MB = 80;

async function stop(broker: ChildProcess): Promise<void> {
  broker.kill('SIGTERM');
  await once(broker, 'exit');
}

/** Waits for the "serving" log line. Polling the port instead would take CPU time from the starting broker. */
async function saysServing({ stdout }: ChildProcessByStdio<null, Readable, null>): Promise<void> {
  let printed = '';
  while (!printed.includes(SERVING)) printed += String((await once(stdout, 'data'))[0]);
  stdout.resume();
}

/** Starts a broker on an empty or existing directory. Returns the process and the milliseconds until it served. */
async function startBroker(directory: string): Promise<{ broker: ChildProcess; servingMs: number }> {
  const port = await freePort();
  const main = fileURLToPath(new URL('../../bundle/main.cjs', import.meta.url));
  const startMs = performance.now();
  const args = [...profileArguments(), main, '--port', String(port), '--data-dir', directory];
  const broker = spawn(process.execPath, args, {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await saysServing(broker);
  await waitUntilServing({
    host: '127.0.0.1',
    port,
    timeoutMs: 20_000,
    retryMs: RETRY_MS,
    clock: systemClock,
    timer: systemTimer,
  });
  return { broker, servingMs: performance.now() - startMs };
}

/** Times an empty Node.js process, which is the part of a start that does not depend on Ottla. */
async function bareNodeMs(): Promise<number> {
  const startMs = performance.now();
  await once(spawn(process.execPath, ['-e', '0'], { stdio: 'ignore' }), 'exit');
  return performance.now() - startMs;
}

export async function benchStart(): Promise<BenchRow[]> {
  const empty: number[] = [];
  const again: number[] = [];
  const resident: number[] = [];
  const bare: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const directory = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
    try {
      const first = await startBroker(directory);
      empty.push(first.servingMs);
      if (round % 5 === 0) {
        await new Promise((resolve) => setTimeout(resolve, IDLE_MS));
        resident.push(residentMegabytes(first.broker.pid!));
      }
      await stop(first.broker);
      const second = await startBroker(directory);
      again.push(second.servingMs);
      await stop(second.broker);
      bare.push(await bareNodeMs());
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
  return [
    { name: 'start to serving, empty directory', value: median(empty), unit: 'ms', target: SERVING_TARGET_MS },
    { name: 'start to serving, existing directory', value: median(again), unit: 'ms' },
    { name: 'a Node process that does nothing, start to exit', value: median(bare), unit: 'ms' },
    { name: 'resident memory, idle', value: median(resident), unit: 'MB', target: RESIDENT_TARGET_MB },
  ];
}
