export interface TopicOptions {
  /** Defaults to the broker's `num.partitions`. */
  readonly partitions?: number;
  /** The replication factor. Defaults to the broker's `default.replication.factor`. */
  readonly replicas?: number;
  /** Topic-level settings, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>;
}

/** A topic in a list. */
export interface TopicSummary {
  readonly name: string;
  readonly internal: boolean;
  readonly partitionCount: number;
  readonly replicas: number;
}

/** A partition with its replicas and offsets. */
export interface PartitionDetails {
  readonly partition: number;
  /** `null` if the partition has no leader. Its offsets are then unknown too. */
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** `null` if the end offset is unknown. */
  readonly startOffset: number | null;
  /** `null` if it is unknown: there is no leader, or a new one has withheld it for two seconds, as below `min.insync.replicas`. */
  readonly endOffset: number | null;
}

/** A topic with its partitions and settings. */
export interface TopicDetails extends TopicSummary {
  readonly id: string;
  readonly partitions: readonly PartitionDetails[];
  /** The settings that are set on the topic itself. It is empty if the caller lacks the DescribeConfigs permission. */
  readonly configs: Readonly<Record<string, string>>;
}

/** The number of partitions to add, or the number that the topic has afterwards. */
export type NewPartitions = { readonly count: number } | { readonly total: number };

export interface TrimOptions {
  /** The new start of the log: its end, an offset, or the first record at or after a `Date` or a time in epoch milliseconds. */
  readonly to: 'latest' | { readonly offset: number } | { readonly timestamp: number | Date };
  /** Defaults to every partition. */
  readonly partition?: number;
  /** Makes a consumer that is behind continue at the new start, whatever its `auto.offset.reset`. `emptyTopic` does that. */
  readonly redirectConsumers?: boolean;
  /** Returns the result without deleting anything. */
  readonly dryRun?: boolean;
}

/** The result of trimming one partition. */
export interface TrimmedPartition {
  readonly partition: number;
  /** The new log start offset. */
  readonly startOffset: number;
  /** The number of deleted offsets, which includes transaction markers and the gaps that compaction leaves. */
  readonly deleted: number;
}
