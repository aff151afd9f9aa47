export type EventKind =
  | 'topic-created'
  | 'topic-deleted'
  | 'member-joined'
  | 'member-left'
  | 'member-timed-out'
  | 'rebalance'
  | 'record-rejected'
  | 'request-rejected'
  | 'offset-out-of-range'
  | 'lock-expired'
  | 'record-archived'
  | 'dead-letter-failed'
  | 'transaction-aborted'
  | 'producer-fenced'
  | 'transactional-id-expired'
  | 'offsets-expired'
  | 'partitions-unassigned'
  | 'consumer-blocked'
  | 'leader-changed'
  | 'schema-rejected'
  | 'schema-warning'
  | 'login-denied'
  | 'login-warning'
  | 'access-denied'
  | 'client-throttled'
  | 'address-unreachable'
  | 'reset'
  | 'internal-topic-unavailable'
  | 'streams-group-blocked'
  | 'old-client'
  | 'feature-unavailable'
  | 'fault-hit';

/** Something that happened in a broker, with its cause. */
export interface KafkaEvent {
  /** Identifies the event. If it is repeated, it is returned again with the same ID and a higher `count`. */
  readonly id: string;
  /** The time of the latest occurrence, in milliseconds since the epoch. */
  readonly time: number;
  readonly kind: EventKind;
  /** One sentence that says what happened and why. It contains no control characters. */
  readonly message: string;
  /** The number of occurrences. It is above 1 if a client retried. */
  readonly count: number;
  /** The time of the first occurrence. */
  readonly firstTime: number;
  readonly nodeId: number;
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly clientId?: string;
  /** The name of the Kafka error that the client received. */
  readonly error?: string;
  /** The setting that caused the event. */
  readonly setting?: string;
  /** The numbers and other facts that are specific to the kind of event. */
  readonly details: Readonly<Record<string, unknown>>;
}

/** All given fields must match. */
export interface EventFilter {
  /** One kind, or a list of which any may match. */
  readonly kind?: EventKind | readonly EventKind[];
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly clientId?: string;
  readonly nodeId?: number;
  /** A `Date`, or milliseconds since the epoch. */
  readonly since?: number | Date;
}

export interface EventOptions extends EventFilter {
  /** Returns only this many events, the newest ones. */
  readonly limit?: number;
  /** How long to wait if no event matches yet. The result is empty if none arrives. The default is 0. */
  readonly waitMs?: number;
}

/** A page of events. */
export interface EventPage {
  readonly events: readonly KafkaEvent[];
  /** Pass this as `after` to read the events that follow. It is valid on every broker, also after a restart. */
  readonly cursor: string;
  /** Whether a broker has dropped older events of the requested kinds, which this page would otherwise contain. */
  readonly dropped: boolean;
  /** The brokers that did not respond. A later call with the cursor returns their events. */
  readonly unreachable: readonly number[];
}
