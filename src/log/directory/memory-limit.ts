/**
 * The limit on what an ephemeral broker stores.
 *
 * At the limit, whole Produce requests are rejected before anything is appended. All other writes continue. A request
 * that was already accepted is stored in full, and followers replicate whatever their leaders accepted. The metadata
 * log and the internal topics stay writable, so that groups can still consume and records can be deleted.
 */
import type { Logger } from '../../base/logger.ts';

const MIB = 1024 * 1024;

export interface MemoryLimitOptions {
  readonly limitBytes: number;
  readonly usedBytes: () => number;
  readonly logger: Logger;
}

export class MemoryLimit {
  readonly #options: MemoryLimitOptions;
  readonly #message: string;
  #isReached = false;

  constructor(options: MemoryLimitOptions) {
    this.#options = options;
    this.#message =
      `The ephemeral broker has reached its memory limit of ${Math.round(options.limitBytes / MIB)} MiB. Delete topics or ` +
      'records, set retention.bytes, raise ottla.ephemeral.max.bytes, or keep the data on disk.';
  }

  /** Returns the reason why Produce requests are currently rejected, or null if they are accepted. */
  refusal(): string | null {
    const { limitBytes, usedBytes, logger } = this.#options;
    const isReached = usedBytes() >= limitBytes;
    if (isReached !== this.#isReached) {
      const fields = { usedBytes: usedBytes(), limitBytes };
      if (isReached)
        logger.warn('records are rejected: the memory limit is reached', { reason: this.#message, ...fields });
      else logger.info('records are accepted again: memory was freed', fields);
    }
    this.#isReached = isReached;
    return isReached ? this.#message : null;
  }

  /** Whether more than half of the memory limit is in use. */
  get isTight(): boolean {
    return this.#options.usedBytes() > this.#options.limitBytes / 2;
  }
}
