/**
 * Runs a few conversions at a time, in time slices, so that their memory does not grow with the number of connections.
 * It is separate from the queue of large batches, so modern clients never wait for a conversion.
 */
import type { RequestUsage } from '../../../apis/pipeline/request-usage.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { inLargeBatchQueue } from '../../../wire/records/large-batch-queue.ts';

/** Small inputs have their own queue, so that a few large ones do not block every old client. */
const SMALL_INPUT_SIZE = 32_768;

export class ConversionQueue {
  readonly #timeBudget: SliceBudget;
  readonly #smallQueueOwner = {};

  constructor(timeBudget: SliceBudget) {
    this.#timeBudget = timeBudget;
  }

  run<Result>(steps: Steps<Result>, usage: RequestUsage, inputSize: number): Promise<Result> {
    return inLargeBatchQueue(inputSize <= SMALL_INPUT_SIZE ? this.#smallQueueOwner : this, async () => {
      if (this.#timeBudget.isSpent()) await this.#timeBudget.nextIteration();
      return runTimeSliced(usage.charged(steps), this.#timeBudget);
    });
  }
}
