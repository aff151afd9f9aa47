/** The thread of one compaction: `compaction-thread.ts` starts it. Open files are closed by Node when it is terminated. */
import { parentPort, workerData } from 'node:worker_threads';
import { systemClock } from '../base/system.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { compact } from '../log/cleaner/compaction.ts';
import type { CompactionNews, CompactionOrder } from './compaction-thread.ts';
import { thrownInThread } from './worker-error.ts';

const SLEEP_MS_MAX = 100;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

function tell(news: CompactionNews): void {
  parentPort?.postMessage(news);
}

function run({ job, limit }: CompactionOrder): void {
  const bytesPerSecond = new Float64Array(limit);
  /** When what has been read and written so far is allowed to be. */
  let dueMs = systemClock.monotonicMs();
  const walk = compact(new NodeFileSystem(), job);
  for (let step = walk.next(); ; step = walk.next()) {
    if (step.done === true) {
      tell({ kind: 'done', result: step.value });
      return;
    }
    if (step.value.kind === 'cleaned') {
      tell(step.value);
      continue;
    }
    // What was not used while there was no limit, or a high one, is no credit.
    const beforeMs = Math.max(dueMs, systemClock.monotonicMs() - SLEEP_MS_MAX);
    for (;;) {
      // The limit may become another one meanwhile.
      dueMs = beforeMs + (step.value.bytes / bytesPerSecond[0]!) * 1000;
      const waitMs = dueMs - systemClock.monotonicMs();
      if (waitMs <= 0) break;
      Atomics.wait(sleeper, 0, 0, Math.min(waitMs, SLEEP_MS_MAX));
    }
  }
}

try {
  run(workerData as CompactionOrder); // compaction-thread.ts sends nothing else
} catch (error) {
  tell({ kind: 'failed', error: thrownInThread(error) });
}
