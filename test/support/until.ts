import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/** The limit only catches hangs. It is below Vitest's, so that the failure shows the last result and the caller. */
const TIMEOUT_MS = 240_000;

/** Repeats `attempt` until `isDone` accepts its result, which by default must be truthy, and returns that result. */
export async function until<Result>(
  attempt: () => Result | Promise<Result>,
  isDone: (result: Result) => boolean = Boolean,
): Promise<Result> {
  const startMs = performance.now();
  for (;;) {
    const result = await attempt();
    if (isDone(result)) return result;
    const waitedMs = performance.now() - startMs;
    if (waitedMs > TIMEOUT_MS) {
      throw new Error(`Timed out waiting for ${attempt}. The last result was ${inspect(result, { depth: 6 })}`);
    }
    // A short wait is noticed quickly, and a long one does not keep a broker busy.
    await sleep(Math.min(Math.max(waitedMs / 20, 3), 50));
  }
}
