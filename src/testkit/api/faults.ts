/** The requests that a fault applies to, and its effect. All given matchers must match. */
export interface FaultRule {
  /** The name of a Kafka API, such as `Produce`. */
  readonly api?: string;
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly clientId?: string;
  readonly nodeId?: number;
  /** The number of matching requests to let through first. */
  readonly skip?: number;
  /** The number of requests to affect. Defaults to 1. */
  readonly times?: number | 'always';
  /** With `after`, the request is applied before the effect. Defaults to `before`. */
  readonly when?: 'before' | 'after';
  /** The name of a Kafka error, such as `NOT_ENOUGH_REPLICAS`. */
  readonly error?: string;
  readonly disconnect?: boolean;
  readonly delayMs?: number;
  /** Holds the request until `release()` is called. */
  readonly hold?: boolean;
  /** A fault of the disk, which lasts until it is removed. */
  readonly disk?: 'full' | 'slow';
}

export interface FaultStatus {
  readonly id: string;
  readonly rule: FaultRule;
  readonly hits: number;
  /** The number of requests that are being held. */
  readonly held: number;
}

/** An installed fault. */
export interface Fault {
  readonly id: string;
  /** Waits for the first hit. */
  hit(options?: { readonly timeoutMs?: number }): Promise<void>;
  /** Returns the number of hits so far. */
  hits(): Promise<number>;
  /** Lets the held requests continue. */
  release(): Promise<void>;
  /** Removes the fault, and lets its held requests continue. */
  remove(): Promise<void>;
}
