/**
 * Hands out producer ids to idempotent producers (Kafka's ProducerIdManager). The controller allocates them in blocks,
 * because each allocation is a record in the metadata log. An id is never reused, so a restart discards the rest of the
 * block.
 *
 * If several requests arrive when the block is used up, they all wait for the same allocation. The next block is
 * prefetched when 90 % of a block is used.
 */
import type { ErrorName } from '../wire/errors.ts';

export interface ProducerIdBlock {
  readonly firstProducerId: number;
  readonly count: number;
}

export type AllocateProducerIds = () => Promise<ProducerIdBlock | { readonly error: ErrorName }>;

const prefetchThreshold = 0.9;

export class ProducerIds {
  readonly #allocate: AllocateProducerIds;
  #block: ProducerIdBlock = { firstProducerId: 0, count: 0 };
  #used = 0;
  #nextBlock: ProducerIdBlock | null = null;
  #allocation: Promise<boolean> | null = null;

  constructor(allocate: AllocateProducerIds) {
    this.#allocate = allocate;
  }

  /** Returns the next id. If the controller allocates no block, returns an error that every client retries. */
  async next(): Promise<number | 'COORDINATOR_LOAD_IN_PROGRESS'> {
    for (;;) {
      const producerId = this.#take();
      if (producerId !== null) return producerId;
      if (!(await this.#requestBlock())) return 'COORDINATOR_LOAD_IN_PROGRESS';
    }
  }

  #take(): number | null {
    if (this.#used === this.#block.count) {
      if (this.#nextBlock === null) return null;
      this.#block = this.#nextBlock;
      this.#nextBlock = null;
      this.#used = 0;
    }
    const producerId = this.#block.firstProducerId + this.#used;
    this.#used++;
    if (this.#nextBlock === null && this.#used >= this.#block.count * prefetchThreshold) {
      // A failed prefetch is ignored. Producers get an error only if the allocation still fails once the current block
      // is used up. #requestBlock never rejects.
      void this.#requestBlock();
    }
    return producerId;
  }

  #requestBlock(): Promise<boolean> {
    this.#allocation ??= this.#allocate()
      .then(
        (response) => {
          if ('error' in response) return false;
          this.#nextBlock = response;
          return true;
        },
        // The controller is unreachable, or an election is in progress.
        () => false,
      )
      .finally(() => {
        this.#allocation = null;
      });
    return this.#allocation;
  }
}
