/**
 * Limits how many large batches a broker processes at a time. Each may hold a decoder with a window of 128 MiB, so the
 * memory would otherwise grow with the number of connections. Ordinary batches never wait here.
 */
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';

export const RUNNING_MAX = 4;

interface Queue {
  running: number;
  readonly waiting: (() => void)[];
}

/** A broker's requests share one time budget, which therefore identifies the broker. */
const queues = new WeakMap<SliceBudget, Queue>();

/** Like `runTimeSliced`, but first waits until fewer than `RUNNING_MAX` others run under the same budget. */
export async function runLargeBatch<Result>(
  steps: Steps<Result>,
  timeBudget: SliceBudget,
  isWanted: () => boolean,
): Promise<Result | null> {
  const queue = queues.get(timeBudget) ?? { running: 0, waiting: [] };
  queues.set(timeBudget, queue);
  if (queue.running < RUNNING_MAX) queue.running++;
  else await new Promise<void>((resolve) => queue.waiting.push(resolve));
  try {
    if (timeBudget.isSpent()) await timeBudget.nextIteration();
    return await runTimeSliced(steps, timeBudget, isWanted);
  } finally {
    const next = queue.waiting.shift();
    if (next === undefined) queue.running--;
    else next();
  }
}
