/** Identifies a state of the cluster that `snapshot()` saved. */
export interface Snapshot {
  readonly id: string;
  readonly topics: number;
  readonly records: number;
  readonly bytes: number;
  /** When it was taken, in milliseconds since the epoch. */
  readonly time?: number;
}

/** A snapshot with its content, as plain JSON. `Broker.start({ from })` accepts it in any process. */
export interface ExportedSnapshot {
  readonly format: 'ottla-snapshot';
  readonly version: number;
  /** Its structure depends on `version`, and is not part of the API. */
  readonly content: unknown;
}

export interface ResetOptions {
  /** Deletes the topics that the snapshot does not have. By default they are emptied, which is safe for consumers. */
  readonly deleteTopics?: boolean;
  /**
   * The topics to leave alone, with their configs and committed offsets, such as those in which Kafka Connect keeps its
   * state. `_schemas` and the schema registry's topic are always left alone. A name has no effect if its topic does not
   * exist.
   */
  readonly keepTopics?: readonly string[];
  /**
   * Also returns the schema registry's subjects, configs and modes to those of the snapshot. Newer versions are deleted
   * permanently, and their ids are never used again, so a serializer that has cached one must be created again.
   */
  readonly schemas?: boolean;
}
