/**
 * The producer IDs that no write is using. A partition remembers every ID that has written to it and stores them all
 * with each new segment, so a new ID per write would make every `reset` of a long test suite slower than the last.
 *
 * Each write gets a higher epoch, as KIP-360 allows. Its sequence numbers therefore start at 0, whatever happened to the
 * previous write or to the partitions since.
 */
import { RoundRobin } from './round-robin.ts';

export interface ProducerIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

const EPOCH_MAX = 0x7ffe;
const IDLE_COUNT_MAX = 1000;

export class IdleProducers {
  /** The writes that share the IDs act as one producer, so they also share its position in each topic. */
  readonly roundRobin = new RoundRobin();
  readonly #idle: ProducerIdentity[] = [];

  take(): ProducerIdentity | undefined {
    return this.#idle.pop();
  }

  release({ producerId, producerEpoch }: ProducerIdentity): void {
    if (producerEpoch >= EPOCH_MAX || this.#idle.length >= IDLE_COUNT_MAX) return;
    this.#idle.push({ producerId, producerEpoch: producerEpoch + 1 });
  }

  close(): void {
    this.#idle.length = 0;
  }
}
