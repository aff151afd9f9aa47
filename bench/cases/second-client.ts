// The second client of the stalls benchmark. It runs in a worker thread, so that encoding large messages on the main thread does not delay
// it. It sends an ApiVersions request every millisecond, and reports its longest wait when it is stopped.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { RawConnection } from '../../test/support/clients/raw-client.ts';

export interface LongestWait {
  /** The most CPU time that the broker's main thread used between a request and its response. */
  readonly cpuMs: number;
  readonly wallMs: number;
}

interface Target {
  readonly port: number;
  readonly pid: number;
}

/** Runs `work` while a second client of the broker measures how long it waits. */
export async function longestWaitDuring({ port, pid }: Target, work: () => Promise<unknown>): Promise<LongestWait> {
  const worker = new Worker(new URL(import.meta.url), { workerData: { port, pid } });
  try {
    await once(worker, 'message');
    const [[wait]] = await Promise.all([once(worker, 'message'), work().then(() => worker.postMessage('stop'))]);
    return wait as LongestWait; // posted by `measure`
  } finally {
    await worker.terminate();
  }
}

async function measure({ port, pid }: Target, parent: NonNullable<typeof parentPort>): Promise<void> {
  // "run_ns wait_ns count"
  const threadMs = (): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'latin1'), 10) / 1e6;
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const ask = async (): Promise<void> => {
    const { kind } = await connection.send({ api: 'ApiVersions', version: 0 }, 600_000);
    if (kind !== 'answer') throw new Error(`ApiVersions: ${kind}`);
  };
  let isStopped = false;
  parent.once('message', () => {
    isStopped = true;
  });
  await ask();
  parent.postMessage('ready');
  const longest = { cpuMs: 0, wallMs: 0 };
  do {
    const [cpuMs, wallMs] = [threadMs(), performance.now()];
    await ask();
    longest.cpuMs = Math.max(longest.cpuMs, threadMs() - cpuMs);
    longest.wallMs = Math.max(longest.wallMs, performance.now() - wallMs);
    await sleep(1);
  } while (!isStopped);
  connection.close();
  parent.postMessage(longest);
}

if (!isMainThread && parentPort !== null) await measure(workerData as Target, parentPort); // passed by `longestWaitDuring`
