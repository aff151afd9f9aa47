/** Cumulative counters over all shards of a coordinator since the broker started. The metrics endpoint reads them. */
export class CoordinatorCounters {
  /** The number of partitions loaded. `loadMs` is their total load time. */
  loadedPartitions = 0;
  failedLoads = 0;
  loadMs = 0;
  loadMsMax = 0;
  commands = 0;
  /** The number of requests that were refused because a shard's queue was full. */
  refusedCommands = 0;
  writtenBatches = 0;
  writtenRecords = 0;
  failedWrites = 0;
  /** The number of writes that were not committed within the write timeout. */
  timedOutWrites = 0;
}
