/**
 * The limit on what an ephemeral broker stores.
 *
 * At the limit, whole Produce requests are refused before anything is appended. What followers replicate may go a little
 * further, and then waits as it does on a full disk. The metadata log and the coordinators' topics are never refused, so
 * that groups can still consume and topics can be deleted.
 */
import type { Logger } from '../base/logger.ts';
import { isInternalTopic } from '../base/topic-name.ts';

const MIB = 1024 * 1024;
/** For requests that were admitted just below the limit. */
const OVERSHOOT_BYTES_MIN = 8 * MIB;
const OVERSHOOT_PART = 1 / 8;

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

  /** Why producers are refused now; null while they are not. */
  refusal(): string | null {
    const { limitBytes, usedBytes, logger } = this.#options;
    const isReached = usedBytes() >= limitBytes;
    if (isReached !== this.#isReached) {
      const fields = { usedBytes: usedBytes(), limitBytes };
      if (isReached) logger.warn('records are rejected', { reason: this.#message, ...fields });
      else logger.info('records are accepted again: memory was freed', fields);
    }
    this.#isReached = isReached;
    return isReached ? this.#message : null;
  }

  /** Called before records are written. Throws as a full disk does. */
  checkWrite(topic: string): void {
    const { limitBytes, usedBytes } = this.#options;
    const overshootBytes = Math.max(OVERSHOOT_BYTES_MIN, limitBytes * OVERSHOOT_PART);
    if (usedBytes() < limitBytes + overshootBytes || isInternalTopic(topic)) return;
    throw Object.assign(new Error(this.#message), { code: 'ENOSPC' });
  }
}
