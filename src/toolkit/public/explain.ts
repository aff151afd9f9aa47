export type FindingCause =
  | 'started-at-latest'
  | 'caught-up'
  | 'empty-topic'
  | 'idle-members'
  | 'mixed-subscriptions'
  | 'stuck-at-record'
  | 'slow-handler'
  | 'open-transaction'
  | 'no-members'
  | 'not-fetching'
  | 'not-committing'
  | 'behind'
  | 'deleted-unread'
  | 'rebalancing'
  | 'no-leader'
  | 'offset-out-of-range'
  | 'partitions-unassigned'
  | 'address-unreachable'
  | 'login-denied'
  | 'access-denied'
  | 'request-rejected'
  | 'record-rejected'
  | 'internal-topic-unavailable'
  | 'streams-group-blocked'
  | 'fault-hit'
  | 'disk-full'
  | 'broker-paused'
  | 'topic-recreated'
  | 'producer-fenced'
  | 'transaction-aborted'
  | 'schema-rejected'
  | 'injected-error'
  | 'initial-rebalance-delay'
  | 'unknown';

export interface ExplainOptions {
  /** Defaults to every group that the caller may describe. */
  readonly group?: string;
  /**
   * Whether to select the findings for the report of a failed test. This leaves out the groups that show nothing unusual,
   * and the notes of those that were inactive since the latest mark or reset. The text also shortens the notes.
   */
  readonly relevant?: boolean;
}

/** One reason why a consumer may get no records. */
export interface Finding {
  readonly cause: FindingCause;
  /** It is false for a fact that may be intended, such as a group that has caught up. */
  readonly problem: boolean;
  /** One sentence with the evidence. It contains no control characters and no record contents. */
  readonly message: string;
  /** What to do, as a command or as a setting of the client's library. It is empty if the group is doing well. */
  readonly remedy: string;
  /** The arguments of the `ottla` command with which the remedy ends, if it has one. They name no broker. */
  readonly command?: readonly string[];
  /** The words that introduce `command` in the remedy, such as "To see the brokers, run". */
  readonly commandPurpose?: string;
  /** The sentences of the remedy before `commandPurpose`. It is absent if there is no command. */
  readonly remedyWithoutCommand?: string;
  /** It is absent if the broker cannot tell the client's group, as after a failed login. */
  readonly group?: string;
  readonly topic?: string;
  readonly partition?: number;
  readonly offset?: number;
}

/** The offset from which a group last fetched a partition. A client may fetch ahead of its application. */
export interface FetchPosition {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The time of the fetch, in milliseconds since the epoch. */
  readonly time: number;
}

/** Why consumers get no records. */
export interface Explanation {
  /** Problems come before facts. */
  readonly findings: readonly Finding[];
  /** It leaves out the partitions whose fetches cannot be attributed to one group. */
  readonly positions: readonly FetchPosition[];
  /** The findings for a terminal or a test report, one on each line. It is empty if there are none. */
  readonly text: string;
  /** With `group`, the IDs of its members whose clients have disconnected without leaving. It is absent if there are none. */
  readonly disconnectedMembers?: readonly string[];
  /** The examined groups whose consumers have all left. It is absent if there are none. */
  readonly endedGroups?: readonly string[];
  /** The empty topics that a Metadata request auto-created with shortcuts on. It needs `relevant` and no `group`, and is absent if there are none. */
  readonly emptyAutoCreatedTopics?: readonly string[];
}

/** The start of a test, as the brokers have noted it. */
export interface ReportMark {
  /** Pass it as `after` to `report` or to `events`. */
  readonly cursor: string;
}

export interface ReportOptions {
  /** The cursor of a mark. Defaults to the last reset, or else the broker's start. Any other cursor only selects the events. */
  readonly after?: string;
  /** Lists only the events at or after this time, in milliseconds since the epoch. */
  readonly since?: number;
  /** Whether to return only the topics and groups since the latest mark or reset, as a timed-out wait shows them. */
  readonly factsOnly?: boolean;
}

/** What has happened since a test began. */
export interface Report {
  /** It is meant for people, and its wording may change. */
  readonly text: string;
}
