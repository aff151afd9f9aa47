/** A group in a list. */
export interface GroupSummary {
  readonly id: string;
  /** The group protocol in lower case: `classic`, `consumer`, `share` or `streams`. */
  readonly type: string;
  /** What the members are, such as `consumer` or `connect`. It is empty if the group only has offsets. */
  readonly protocolType: string;
  /** Kafka's name of the state, such as `Stable` or `Empty`. */
  readonly state: string;
}

/** A group with its topics and total lag. */
export interface GroupOverview extends GroupSummary {
  /** `null` if the group could not be described. */
  readonly memberCount: number | null;
  /** The topics that the group subscribes to or has committed an offset for. */
  readonly topics: readonly string[];
  /**
   * The sum of the known lags, or `null` if there are none, or if it is 0 while a start is unknown. Unlike the lag of
   * `GroupDetails`, it may count transaction markers and aborted records that precede the next record.
   */
  readonly lag: number | null;
}

/** A member of a group. */
export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /**
   * It is empty while a classic group rebalances, and for members that are not consumers. In a streams group, it has the
   * input partitions of the member's active tasks.
   */
  readonly assignment: readonly MemberAssignment[];
  /** The IDs of the member's tasks, such as `0_3`. Only the members of a streams group have them. */
  readonly tasks?: MemberTasks;
}

/** A group's progress in one partition. */
export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
  /**
   * `null` if the group has not committed an offset. For a share group, it is the stored start offset, which can trail the
   * latest acknowledgement.
   */
  readonly committedOffset: number | null;
  /** `null` if the partition has no leader. Its lag is then unknown too. */
  readonly endOffset: number | null;
  /**
   * The number of offsets from the next record that the group has to process to the end. It is 0 if only transaction
   * markers and aborted records are left. A share group's lag leaves out accepted, rejected and archived records.
   * Without a commit, it counts from where the group started. If the broker has not seen that, it is `null` while the
   * group has members, and otherwise counts from the log's start.
   */
  readonly lag: number | null;
  /** The member to which the partition is assigned. If members of a share group share it, this is the first of them. */
  readonly memberId: string | null;
}

/** A group with its members and offsets. */
export interface GroupDetails extends GroupSummary {
  readonly members: readonly GroupMember[];
  /** Every partition that the group subscribes to or has committed an offset for. */
  readonly partitions: readonly GroupPartition[];
  /** The sum of the lags. A partition in which the group's start is unknown counts in full, so that it cannot pass for 0. */
  readonly lag: number;
}

export interface SeekOptions {
  /**
   * The start or end of the log, an offset, the first record at or after a `Date` or a time in epoch milliseconds, a shift
   * from the committed offset (backwards if negative), or the committed offsets of another group.
   */
  readonly to:
    | 'earliest'
    | 'latest'
    | { readonly offset: number }
    | { readonly timestamp: number | Date }
    | { readonly shift: number }
    | { readonly group: string };
  /** Defaults to every topic that the group subscribes to or has committed an offset for. With a topic, the group need not exist. */
  readonly topic?: string;
  /** Defaults to every partition of the topic. */
  readonly partition?: number;
  /** Creates a missing group as a share group. Share consumers cannot join a group that was created without this. */
  readonly share?: boolean;
  /** Returns the new offsets without committing them. */
  readonly dryRun?: boolean;
  /**
   * How long to wait for the members to time out, if all of them have disconnected without leaving. The call then fails
   * with OTTLA_TIMEOUT. A group with a connected member is refused at once.
   */
  readonly waitMs?: number;
}

export type WaitCondition = (
  | {
      /** The group must exist, unless it was deleted and `members` is 0. Without `members` or `lag`, it must be stable with any number of members. */
      readonly group: string;
      /** The group is stable with exactly this many members, and every member has its assignment. */
      readonly members?: number;
      /** The total lag is at most this. It covers the topics of every member since the group last had none. */
      readonly lag?: number;
    }
  | {
      /** The topic must exist. */
      readonly topic: string;
      /** Every partition has a live leader. */
      readonly leaders?: boolean;
      /** The topic has a committed record that matches this expression, such as `value.total > 10`. */
      readonly filter?: string;
      /** The topic has this many committed records, or this many that match `filter`. */
      readonly atLeast?: number;
    }
) & { readonly timeoutMs?: number };

/** The partitions of one topic that are assigned to a member. */
export interface MemberAssignment {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** The task IDs of a member of a streams group. */
export interface MemberTasks {
  readonly active: readonly string[];
  readonly standby: readonly string[];
}
