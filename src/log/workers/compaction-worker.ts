/**
 * The worker thread for one compaction, started by compaction-thread.ts. If the thread is terminated, Node closes the
 * files that it had open.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { nextIteration, systemClock } from '../../base/system.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { compact } from '../cleaner/compaction.ts';
import type { CompactionMessage, CompactionWorkerData } from './compaction-thread.ts';
import { thrownInThread } from './worker-error.ts';

const SLEEP_MS_MAX = 100;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

function post(message: CompactionMessage): void {
  parentPort?.postMessage(message);
}

async function run({ job, limit }: CompactionWorkerData): Promise<void> {
  const bytesPerSecond = new Float64Array(limit);
  /** The earliest time at which compaction may resume without exceeding the I/O rate limit. */
  let dueMs = systemClock.monotonicMs();
  const steps = compact(new NodeFileSystem(), job);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) {
      post({ kind: 'done', result: step.value });
      return;
    }
    if (step.value.kind === 'cleaned') {
      post(step.value);
      continue;
    }
    // Buffers from the native codecs are freed only between event-loop iterations.
    await new Promise<void>(nextIteration);
    // Compaction that runs below the rate limit saves up unused I/O allowance. Cap that allowance, or a period with a
    // high limit or no limit would permit a burst of I/O later.
    const beforeMs = Math.max(dueMs, systemClock.monotonicMs() - SLEEP_MS_MAX);
    for (;;) {
      // Recompute the deadline each time, because the limit may change during the wait.
      dueMs = beforeMs + (step.value.bytes / bytesPerSecond[0]!) * 1000;
      const waitMs = dueMs - systemClock.monotonicMs();
      if (waitMs <= 0) break;
      Atomics.wait(sleeper, 0, 0, Math.min(waitMs, SLEEP_MS_MAX));
    }
  }
}

try {
  await run(workerData as CompactionWorkerData); // compaction-thread.ts sends nothing else
} catch (error) {
  post({ kind: 'failed', error: thrownInThread(error) });
}
