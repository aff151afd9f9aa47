import type { Finding } from './explain.ts';

/** A topic in the overview. */
export interface FlowTopic {
  readonly name: string;
  readonly internal: boolean;
  /** It is false for a topic that a group subscribes to and that nobody has created. */
  readonly exists: boolean;
  /**
   * The sum of the end offsets, whose growth gives the rate of writes. It includes transaction markers and deleted
   * records. It is null if a partition has no leader.
   */
  readonly records: number | null;
  /** Whether it has had a record since its creation or the last reset, or a producer in the overview has written to it. */
  readonly written: boolean;
  /** Whether a group or a reader that the caller may see is known to read it. */
  readonly read: boolean;
  /** When its log files were last written to, in milliseconds since the epoch. It is absent if it has no records. */
  readonly lastWriteTime?: number;
}

/** The clients with one ID and library that have written records, or that read without a group. */
export interface FlowClient {
  /** It is empty if the client sends none. */
  readonly clientId: string;
  /** The client library, such as `kafkajs` or `java`. It is null if the broker cannot tell. */
  readonly library: string | null;
  readonly topics: readonly string[];
  /** Whether a client with this ID is connected. */
  readonly connected: boolean;
  /** The groups that are known to be the same service as this producer, through a transaction or a chosen client ID. */
  readonly groups: readonly string[];
  /** The topics that a producer has written in the last 15 seconds. It is absent for a reader. */
  readonly activeTopics?: readonly string[];
}

/** A group's progress in one topic. */
export interface FlowRead {
  readonly topic: string;
  /** The sum of the known lags, or null if there are none, or if it is 0 while a start is unknown. It may count transaction markers and aborted records. */
  readonly lag: number | null;
  /**
   * The sum of the committed offsets, whose growth gives the rate of reads. It is null if there are none. A partition without
   * a commit adds the offset at which the group was seen to start.
   */
  readonly committed: number | null;
  /** The number of partitions in that sum. Sums of different partitions give no rate. */
  readonly partitionCount: number;
  /** It is true if the group has stood still with lag in a partition for some time, and absent otherwise. */
  readonly behind?: boolean;
}

/** A group in the overview. */
export interface FlowGroup {
  readonly id: string;
  /** Kafka's name of the state, such as `Stable` or `Empty`. It is `Unknown` if its consumers have never joined. */
  readonly state: string;
  /** It is null if the group could not be described. */
  readonly memberCount: number | null;
  /** The topics that it subscribes to or has committed an offset for, including those that do not exist. */
  readonly topics: readonly FlowRead[];
  /** It is true for a Kafka Streams application, which commits less often than other consumers, and absent otherwise. */
  readonly streams?: boolean;
  /** When its offsets were last changed by a seek, in milliseconds since the epoch. It is absent if no seek is known. */
  readonly seekTime?: number;
  /** Whether `explain` has examined it. If not, the lack of a problem says nothing about its health. */
  readonly examined: boolean;
}

/** What the overview lacks. Names that the caller may not describe are not counted. */
export interface FlowOmissions {
  /** The number of topics beyond the limit. */
  readonly topics: number;
  /** The number of groups beyond the limit. */
  readonly groups: number;
  /** The number of entries that the listed groups' `topics` lack because of a limit. */
  readonly reads: number;
  /** The number of listed groups that were not examined. */
  readonly unexaminedGroups: number;
  /** Whether producers and readers are missing because the caller may not describe the cluster. */
  readonly clientsDenied: boolean;
  /** Whether producers or readers may be missing because there are too many. */
  readonly clientsTruncated: boolean;
  /** The brokers that are down or did not respond, whose groups and clients may be missing. */
  readonly unreachable: readonly number[];
}

/** Who writes and reads which topics, and where the records stop. */
export interface Overview {
  /** When the counts were taken, in milliseconds since the epoch. */
  readonly time: number;
  /** How long a caller that polls should wait before its next call. It grows with the size of the cluster. */
  readonly pollIntervalMs: number;
  readonly topics: readonly FlowTopic[];
  /** Ottla's own clients, such as the CLI and the console, are not listed. */
  readonly producers: readonly FlowClient[];
  readonly groups: readonly FlowGroup[];
  /** The connected consumers without a group. */
  readonly readers: readonly FlowClient[];
  /** The findings of `explain` that are problems, or that say that a topic is empty or missing. */
  readonly problems: readonly Finding[];
  readonly omitted: FlowOmissions;
  /** The findings that are not problems, but may say why a group is behind. It is absent if there are none. */
  readonly notes?: readonly Finding[];
  /** The ended groups of which the report of a failure would quote no finding. It is absent if there are none. */
  readonly foldedGroups?: readonly string[];
}
