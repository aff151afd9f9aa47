import type { RecordData } from '../../public/records.ts';

/** Delivers the records of several topics, with or without a group. */
export interface RecordSource {
  /** Whether a source that has an end has reached it. */
  readonly isDone: boolean;
  /** The offsets that have been read, and those that are left of the ones that existed at the start. */
  readonly progress: { readonly scanned: number; readonly remaining: number };
  poll(): Promise<Delivery>;
}

export interface Delivery {
  /** The records of each partition are in the order of their offsets. */
  readonly records: readonly RecordData[];
  /** In a group, only what is reported here is committed. */
  readonly receipt?: Receipt;
}

export interface Receipt {
  /** After a rebalance has begun, the remaining records must be dropped, because they will be delivered again. */
  isRevoked(): boolean;
  /** Marks a record and the earlier ones of its partition as consumed. */
  consumed(record: RecordData): void;
  /** Also passes the transaction markers and aborted records after the last record. */
  consumedAll(): void;
}
