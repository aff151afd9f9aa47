// A share coordinator's state for one partition, with Kafka's rules for merging writes.

import type { ShareState, StateBatch } from '../../../src/coordinator/share-state/share-state.ts';
import type { DeliveryRules, StateChange } from '../../../src/share-delivery/in-flight-records.ts';

export const defaultRules: DeliveryRules = {
  lockDurationMs: 30_000,
  deliveryCountLimit: 5,
  inFlightLimit: 2000,
  allowsRenewal: true,
  readsCommitted: false,
  offsetReset: 'earliest',
  hasDeadLetterQueue: false,
};

/** The higher delivery count wins, and then the higher state. */
const rank = ({ deliveryCount, deliveryState }: StateBatch): number => deliveryCount * 10 + deliveryState;

export class StoredOffsets {
  stateEpoch = 1;
  startOffset: number;
  deliveryCompleteCount = 0;
  readonly #offsets = new Map<number, StateBatch>();

  constructor(startOffset: number) {
    this.startOffset = startOffset;
  }

  get state(): ShareState {
    const stateBatches: StateBatch[] = [];
    for (const [offset, batch] of [...this.#offsets].sort(([a], [b]) => a - b)) {
      const last = stateBatches.at(-1);
      if (last?.lastOffset === offset - 1 && rank(last) === rank(batch)) {
        stateBatches[stateBatches.length - 1] = { ...last, lastOffset: offset };
      } else if (offset >= this.startOffset) stateBatches.push(batch);
    }
    return { stateEpoch: this.stateEpoch, startOffset: this.startOffset, stateBatches };
  }

  apply({ startOffset, deliveryCompleteCount, stateBatches }: StateChange): void {
    const isFurther = (startOffset - this.startOffset || deliveryCompleteCount - this.deliveryCompleteCount) > 0;
    if (isFurther) this.deliveryCompleteCount = deliveryCompleteCount;
    this.startOffset = Math.max(this.startOffset, startOffset);
    for (const batch of stateBatches) {
      for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) {
        const known = this.#offsets.get(offset);
        if (known !== undefined && rank(known) > rank(batch)) continue;
        this.#offsets.set(offset, { ...batch, firstOffset: offset, lastOffset: offset });
      }
    }
  }
}
