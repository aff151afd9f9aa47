import type { ErrorName } from '../wire/errors.ts';
import type { Partition } from './partition.ts';

/** Finds a partition that this broker hosts, or returns the name of an error. */
export interface PartitionLookup {
  /**
   * Returns UNKNOWN_TOPIC_OR_PARTITION if the partition does not exist, NOT_LEADER_OR_FOLLOWER if only other brokers
   * host it, and KAFKA_STORAGE_ERROR if its disk has failed.
   */
  find(topic: string, partition: number): Partition | ErrorName;
}
