/** How to identify a record: by a header, or by an expression of the filter language. Give one of them. */
export interface RecordIdentity {
  readonly header?: string;
  readonly expression?: string;
}

export type DeliveryGuarantee = 'at-least-once' | 'exactly-once';

export interface DeliveryCheck {
  /** The input topics. */
  readonly from: string | readonly string[];
  /** The output topics. Give either this or `ids`. */
  readonly to?: string | readonly string[];
  /** The IDs that arrived outside Kafka, such as in a database, with their repetitions. */
  readonly ids?: readonly (string | number)[];
  /** With `exactly-once`, a repeated record is a violation too. Defaults to `at-least-once`. */
  readonly guarantee?: DeliveryGuarantee;
  /** Identifies the input records. By default, their key does. */
  readonly id?: RecordIdentity;
  /** Identifies the output records. Defaults to `id`. */
  readonly outputId?: RecordIdentity;
  /** An expression of the filter language. Only the inputs that match it must have an output. */
  readonly filter?: string;
  /** Whether a change of order within a key is a violation. Defaults to true with `to`, and to false with `ids`. */
  readonly ordered?: boolean;
}

/** The result of a check that found no violation. */
export interface DeliveryReport {
  /** The number of input records that had to be delivered. */
  readonly inputs: number;
  /** The number of input records that the filter excluded. */
  readonly excluded: number;
  readonly outputs: number;
  /** The number of inputs with more than one output. */
  readonly repeated: number;
  /** The number of inputs whose first output came after that of a later input with the same key. */
  readonly reordered: number;
  /** The number of outputs that belong to no input that had to be delivered. */
  readonly unmatched: number;
  /** Sentences about the records that an open transaction, deletion or compaction may have hidden from the check. */
  readonly notes: readonly string[];
}

/** A risk that the broker can see in how a client behaves. */
export interface Advice {
  /** A stable name, such as `acks-below-all`. Later releases may add more. */
  readonly kind: string;
  readonly clientId: string;
  readonly topic: string | null;
  readonly group: string | null;
  /** What the broker observed. */
  readonly evidence: string;
  /** What can go wrong. */
  readonly risk: string;
  /** The setting to change, by its name in the Java client. */
  readonly setting: string;
  /** What to do. */
  readonly remedy: string;
}
