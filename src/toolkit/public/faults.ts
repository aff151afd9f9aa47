import type { FaultApi, FaultError } from './fault-names.ts';

/** Accepts any string. A plain `string` would absorb the names, and editors could no longer offer them. */
type Suggested<Name extends string> = Name | (string & {});

/** The requests that a fault applies to, and its effect. All given matchers must match. */
export interface FaultRule {
  /** The name of a Kafka API, such as `Produce`, or `SchemaRegistry` for the calls of the schema registry. */
  readonly api?: Suggested<FaultApi | 'SchemaRegistry'>;
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly clientId?: string;
  readonly nodeId?: number;
  /** The number of matching requests to let through first. */
  readonly skip?: number;
  /** The number of requests to affect in the whole cluster. Defaults to 1. */
  readonly times?: number | 'always';
  /** With `after`, the request is applied before the effect. Defaults to `before`. */
  readonly when?: 'before' | 'after';
  /**
   * The name of a Kafka error, such as `NOT_ENOUGH_REPLICAS`. Produce, Fetch, ListOffsets and OffsetCommit fail only for
   * the matching partitions, and so do ShareFetch and ShareAcknowledge unless `when` is `after`. `SchemaRegistry` takes
   * an HTTP status, such as `'503'`.
   */
  readonly error?: Suggested<FaultError>;
  /** Closes the connection instead of responding. */
  readonly disconnect?: boolean;
  /** Delays the request, or each write of records if `disk` is `slow`. */
  readonly delayMs?: number;
  /** Holds the request until `release()` is called. */
  readonly hold?: boolean;
  /** A fault of the disk, which lasts until it is removed. */
  readonly disk?: 'full' | 'slow';
  /** Ends the fault on a broker when that broker stops or restarts. By default, it outlives a restart. */
  readonly untilRestart?: boolean;
}

/** A fault with its rule and its hits. */
export interface FaultStatus {
  readonly id: string;
  readonly rule: FaultRule;
  /** An `exhausted` fault has had all its hits, and stays in the list until it is removed. */
  readonly state: 'active' | 'exhausted' | 'removed';
  readonly hits: number;
  /** The number of requests that are being held. */
  readonly held: number;
  /** The brokers on which the fault is in force. A broker that is down is not among them. */
  readonly nodeIds: readonly number[];
  /** Until the first hit, this describes the request that came closest to matching, if there was any request. */
  readonly nearestMiss: string | null;
}

/** An installed fault. */
export interface Fault {
  readonly id: string;
  /** Waits for the first hit, by default for 4 seconds. After a timeout, the error names the nearest miss. */
  hit(options?: { readonly timeoutMs?: number }): Promise<void>;
  /** Returns the number of hits so far. It also works after the fault has been removed. */
  hits(): Promise<number>;
  /** Lets the requests that are held at this moment continue. The fault stays installed. */
  release(): Promise<void>;
  /** Removes the fault, and lets its held and delayed requests continue. */
  remove(): Promise<void>;
}
