export interface TopicOptions {
  /** Defaults to the broker's `num.partitions`. */
  readonly partitions?: number;
  /** The replication factor. Defaults to the broker's `default.replication.factor`. */
  readonly replicas?: number;
  /** Topic-level settings, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>;
}

export interface TopicSummary {
  readonly name: string;
  readonly internal: boolean;
  readonly partitionCount: number;
  readonly replicas: number;
}

export interface PartitionDetails {
  readonly partition: number;
  /** `null` if the partition has no leader. Its offsets are then unknown too. */
  readonly leader: number | null;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly startOffset: number | null;
  readonly endOffset: number | null;
}

export interface TopicDetails extends TopicSummary {
  readonly id: string;
  readonly partitions: readonly PartitionDetails[];
  /** The settings that are set on the topic itself. It is empty if the caller lacks the DescribeConfigs permission. */
  readonly configs: Readonly<Record<string, string>>;
}
