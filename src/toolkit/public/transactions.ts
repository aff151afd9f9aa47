/** A transaction that has not ended. */
export interface OpenTransaction {
  /** `null` if no coordinator knows the producer. */
  readonly transactionalId: string | null;
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * The coordinator's state, such as `Ongoing` or `PrepareCommit`. A `Hanging` transaction is open in a partition although
   * its coordinator does not know that, so it never times out.
   */
  readonly state: string;
  /** The time since the transaction began, or for a hanging one since its last record. `null` if that is unknown. */
  readonly ageMs: number | null;
  /** `null` for a hanging transaction. */
  readonly timeoutMs: number | null;
  readonly partitions: readonly TransactionPartition[];
}

/** A partition of an open transaction. */
export interface TransactionPartition {
  readonly topic: string;
  readonly partition: number;
  /** The transaction's first offset, at which `read_committed` consumers wait. `null` if it has none or is unknown. */
  readonly startOffset: number | null;
}

/**
 * An ID aborts its ongoing transaction and fences the producer, or rejects if there is none. A position aborts a hanging
 * transaction in one partition. With both, the ID's transaction is aborted only if it is still the one that began at that position.
 */
export type TransactionTarget =
  | { readonly transactionalId: string }
  | { readonly topic: string; readonly partition: number; readonly startOffset: number };
