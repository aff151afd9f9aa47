/** Something that happened in a broker, with its cause. */
export interface KafkaEvent {
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly kind: string;
  /** One sentence that says what happened and why. */
  readonly message: string;
  readonly nodeId: number;
  readonly topic?: string;
  readonly group?: string;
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
  readonly kind?: string;
  readonly topic?: string;
  readonly group?: string;
  readonly clientId?: string;
  /** Milliseconds since the epoch. */
  readonly since?: number;
}

export interface EventPage {
  readonly events: readonly KafkaEvent[];
  /** Pass this as `after` to read the events that follow. */
  readonly cursor: string;
}
