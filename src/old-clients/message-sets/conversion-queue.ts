/**
 * Runs a few conversions at a time, in time slices, so that their memory does not grow with the number of connections.
 * It is separate from the queue of large batches, so modern clients never wait for a conversion.
 */
import type { RequestUsage } from '../../apis/pipeline/request-usage.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import { inLargeBatchQueue } from '../../wire/records/large-batch-queue.ts';

export class ConversionQueue {
  readonly #timeBudget: SliceBudget;

  constructor(timeBudget: SliceBudget) {
    this.#timeBudget = timeBudget;
  }

  run<Result>(steps: Steps<Result>, usage: RequestUsage): Promise<Result> {
    return inLargeBatchQueue(this, async () => {
      if (this.#timeBudget.isSpent()) await this.#timeBudget.nextIteration();
      return runTimeSliced(usage.charged(steps), this.#timeBudget);
    });
  }
}
