/** The ways in which a batch can be invalid. Most correspond to one of Apache Kafka's exceptions. */
export type RecordErrorKind =
  /** The batch has an invalid length, magic or CRC (Kafka's CorruptRecordException). */
  | 'corrupt-batch'
  /** A record or the record count is inconsistent with the batch (Kafka's InvalidRecordException). */
  | 'invalid-record'
  /** The compressed data is corrupt (Kafka returns UNKNOWN_SERVER_ERROR). */
  | 'broken-compression'
  /** The compression id is 5, 6 or 7 (Kafka returns UNKNOWN_SERVER_ERROR). */
  | 'unknown-compression'
  /** A compressed record exceeds `max.decompressed.message.bytes` (Kafka's InvalidRecordException). */
  | 'oversized-record'
  /** The batch or one of its records is too large for the caller to hold in memory. */
  | 'too-large';

/** The only error that is thrown for a malformed record batch. */
export class RecordError extends Error {
  override name = 'RecordError';
  readonly kind: RecordErrorKind;
  /** The size that a rewritten batch had reached, if that made it too large. */
  readonly size: number | undefined;

  constructor(kind: RecordErrorKind, message: string, size?: number) {
    super(message);
    this.kind = kind;
    this.size = size;
  }
}
