/** Identifies a state of the cluster that `snapshot()` saved. */
export interface Snapshot {
  readonly id: string;
  readonly topics: number;
  readonly records: number;
  readonly bytes: number;
}

export interface ResetOptions {
  /** Deletes the topics that the snapshot does not have. By default they are emptied, which is safe for consumers. */
  readonly deleteTopics?: boolean;
}
