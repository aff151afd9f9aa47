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

const queues = new WeakMap<object, Queue>();

/**
 * Like `runTimeSliced`, but waits in the queue of the budget. A broker's requests share one time budget, and therefore
 * one queue.
 */
export function runLargeBatch<Result>(
  steps: Steps<Result>,
  timeBudget: SliceBudget,
  isWanted: () => boolean,
): Promise<Result | null> {
  return inLargeBatchQueue(timeBudget, async () => {
    if (timeBudget.isSpent()) await timeBudget.nextIteration();
    return runTimeSliced(steps, timeBudget, isWanted);
  });
}

/** Calls `run` once fewer than `RUNNING_MAX` others are running for the same `owner`. */
export async function inLargeBatchQueue<Result>(owner: object, run: () => Promise<Result>): Promise<Result> {
  const queue = queues.getOrInsertComputed(owner, () => ({ running: 0, waiting: [] }));
  if (queue.running < RUNNING_MAX) queue.running++;
  else await new Promise<void>((resolve) => queue.waiting.push(resolve));
  try {
    return await run();
  } finally {
    const next = queue.waiting.shift();
    if (next === undefined) queue.running--;
    else next();
  }
}
