import type { TopicPartition } from '../../base/topic-partition.ts';

export interface Place extends TopicPartition {
  readonly offset: number;
}

/** Where an input record is, and where up to two of its outputs are. */
export interface RecordPath {
  readonly input: Place;
  readonly outputs: readonly Place[];
}

export interface DeliveryHistory {
  /** The lines about each record, in the order of the paths. */
  readonly timelines: readonly (readonly string[])[];
  readonly notes: readonly string[];
}
