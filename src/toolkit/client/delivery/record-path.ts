import type { TopicPartition } from '../../../base/topic-partition.ts';

export interface Place extends TopicPartition {
  readonly offset: number;
}

/** Where an input record is, and where up to two of its outputs are. */
export interface RecordPath {
  readonly input: Place;
  readonly outputs: readonly Place[];
}

export interface Timeline {
  readonly lines: readonly string[];
  /** It is equal for two records if the same things happened to them. */
  readonly pattern: string;
}

export interface DeliveryHistory {
  /** The lines about each record, in the order of the paths. */
  readonly timelines: readonly Timeline[];
  readonly notes: readonly string[];
}
