/**
 * Explains why a producer's id or epoch is no longer current, for events. The transaction log does not store why an
 * epoch ended, so the coordinator remembers that for its most recent producers. No decision depends on this memory.
 */
import { evictOldest } from '../../base/evict-oldest.ts';
import { bumpsEpoch } from '../../wire/records/control-batch.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';

const PRODUCERS_MAX = 1000;

export type StaleProducer =
  /** `limitMs` is the producer's `transaction.timeout.ms`. */
  | { readonly cause: 'timeout'; readonly currentEpoch: number; readonly limitMs: number }
  | {
      readonly cause: 'new-producer' | 'reinitialized' | 'committed' | 'aborted' | 'new-producer-id';
      readonly currentEpoch: number;
    }
  /** The coordinator does not have the transactional id. `limitMs` is `transactional.id.expiration.ms`. */
  | { readonly cause: 'expired' | 'not-found'; readonly limitMs: number }
  | { readonly cause: 'unknown'; readonly currentEpoch?: number };

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Each epoch is the last one that ended in this way. */
interface Endings {
  readonly timeout?: { readonly epoch: number; readonly limitMs: number };
  readonly takenOverEpoch?: number;
  readonly reinitializedEpoch?: number;
  readonly hasExpired?: true;
}

export class ProducerHistory {
  readonly #expirationMs: number;
  readonly #endings = new Map<number, Endings>();

  constructor(expirationMs: number) {
    this.#expirationMs = expirationMs;
  }

  timedOut({ producerId, producerEpoch: epoch, timeoutMs: limitMs }: TransactionMetadata): void {
    this.#note(producerId, { timeout: { epoch, limitMs } });
  }

  /** `isByOwner` means that InitProducerId came with the producer's id and epoch, as after an abortable error. */
  initialized({ producerId, producerEpoch }: TransactionMetadata, isByOwner: boolean): void {
    this.#note(producerId, isByOwner ? { reinitializedEpoch: producerEpoch } : { takenOverEpoch: producerEpoch });
  }

  expired({ producerId }: TransactionMetadata): void {
    this.#note(producerId, { hasExpired: true });
  }

  explain({ producerId, producerEpoch }: Producer, current: TransactionMetadata | undefined): StaleProducer {
    const { timeout, takenOverEpoch = -1, reinitializedEpoch, hasExpired } = this.#endings.get(producerId) ?? {};
    if (current?.producerId !== producerId && hasExpired) return { cause: 'expired', limitMs: this.#expirationMs };
    if (current === undefined) return { cause: 'not-found', limitMs: this.#expirationMs };
    const { state, producerEpoch: currentEpoch } = current;
    if (current.producerId !== producerId) return { cause: 'new-producer-id', currentEpoch };
    if (producerEpoch < 0 || producerEpoch >= currentEpoch) return { cause: 'unknown', currentEpoch };
    // From transaction.version 2 on, the end of each transaction raises the epoch by one.
    const hasJustEnded = bumpsEpoch(current.clientTransactionVersion) && currentEpoch === producerEpoch + 1;
    if (hasJustEnded && (state === 'PrepareCommit' || state === 'CompleteCommit')) {
      return { cause: 'committed', currentEpoch };
    }
    if (timeout?.epoch === producerEpoch) return { cause: 'timeout', currentEpoch, limitMs: timeout.limitMs };
    if (takenOverEpoch >= producerEpoch) return { cause: 'new-producer', currentEpoch };
    if (reinitializedEpoch === producerEpoch) return { cause: 'reinitialized', currentEpoch };
    const isAborted = hasJustEnded && (state === 'PrepareAbort' || state === 'CompleteAbort');
    return { cause: isAborted ? 'aborted' : 'unknown', currentEpoch };
  }

  #note(producerId: number, endings: Endings): void {
    const earlier = this.#endings.get(producerId);
    this.#endings.delete(producerId);
    this.#endings.set(producerId, { ...earlier, ...endings });
    evictOldest(this.#endings, PRODUCERS_MAX);
  }
}
