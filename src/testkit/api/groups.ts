export interface GroupSummary {
  readonly id: string;
  /** The group protocol in lower case, such as `classic` or `consumer`. */
  readonly type: string;
  /** Kafka's name of the state, such as `Stable` or `Empty`. */
  readonly state: string;
}

export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
}

export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  /** `null` if the group has not committed an offset. */
  readonly committedOffset: number | null;
  /** `null` if the partition has no leader. Its lag is then unknown too. */
  readonly endOffset: number | null;
  readonly lag: number | null;
  /** The member to which the partition is assigned. */
  readonly memberId: string | null;
}

export interface GroupDetails extends GroupSummary {
  readonly members: readonly GroupMember[];
  /** Every partition that the group subscribes to or has committed an offset for. */
  readonly partitions: readonly GroupPartition[];
  /** The sum of the known lags. */
  readonly lag: number;
}

export interface SeekOptions {
  /** The start or end of the log, an offset, or the first record at or after a time in milliseconds since the epoch. */
  readonly to: 'earliest' | 'latest' | { readonly offset: number } | { readonly timestamp: number };
  /** Defaults to every topic for which the group has committed an offset. */
  readonly topic?: string;
  readonly partition?: number;
}

export type WaitCondition = (
  | { readonly group: string; readonly members?: number; readonly lag?: number }
  | { readonly topic: string; readonly leaders?: boolean }
) & { readonly timeoutMs?: number };
