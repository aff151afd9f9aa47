/**
 * Allocates blocks of producer ids to brokers (AllocateProducerIds). A block is never allocated again, even if its
 * broker restarts before using all of the ids.
 */
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { type ProducerIdsRecord, producerIdsRecord } from '../wire/schema/producer-ids-record.ts';
import { type ControlFailure, type ControlResult, newControlRecord } from './control-record.ts';

export const PRODUCER_ID_BLOCK_SIZE = 1000;

export interface ProducerIdBlock {
  readonly firstProducerId: number;
  readonly count: number;
}

/**
 * Returns the first id of a block that belongs to this millisecond. A producer keeps its id when its broker loses or
 * replaces its data. If the new data gave that id to another producer, the batches of one would be acknowledged as
 * duplicates of the other's and dropped. Ids that follow the clock are safe integers until about the year 2250.
 */
export function producerIdOfTime(nowMs: number): number {
  const producerId = Math.floor(nowMs) * PRODUCER_ID_BLOCK_SIZE;
  // A clock that is far ahead must not use up the remaining ids.
  return producerId < Number.MAX_SAFE_INTEGER * 0.99 ? producerId : 0;
}

export class ProducerIdControl {
  readonly #next: TimelineMap<'nextProducerId', number>;

  constructor(registry: SnapshotRegistry) {
    this.#next = new TimelineMap(registry);
  }

  get nextProducerId(): number {
    return this.#next.get('nextProducerId') ?? 0;
  }

  allocate(brokerId: number, brokerEpoch: number, producerIdMin = 0): ControlResult<ProducerIdBlock | ControlFailure> {
    const firstProducerId = Math.max(this.nextProducerId, producerIdMin);
    const nextProducerId = firstProducerId + PRODUCER_ID_BLOCK_SIZE;
    if (!Number.isSafeInteger(nextProducerId)) {
      const response = { error: 'UNKNOWN_SERVER_ERROR', message: 'No producer ids are left.' } as const;
      return { records: [], response, append: 'atomic' };
    }
    return {
      records: [newControlRecord(producerIdsRecord, 0, { brokerId, brokerEpoch, nextProducerId })],
      response: { firstProducerId, count: PRODUCER_ID_BLOCK_SIZE },
      append: 'atomic',
    };
  }

  replay({ nextProducerId }: ProducerIdsRecord): void {
    this.#next.set('nextProducerId', nextProducerId);
  }
}
