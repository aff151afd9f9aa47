import { OttlaError, type OttlaErrorCode } from '../../base/ottla-error.ts';

/** Consecutive records of a write's input: indexes in a call, lines or values of a command from 1, or offsets in a copy. */
export interface RecordRange {
  /** The source partition of a copy. */
  readonly partition?: number;
  readonly first: number;
  /** It is inclusive, and null stands for the end of the input. */
  readonly last: number | null;
}

/** What a failed write has stored. The records that are in neither list were written. */
export interface WriteOutcome {
  /** The number of records that the brokers have acknowledged. */
  readonly written: number;
  /** The number of further records that they may have stored. */
  readonly uncertain: number;
  readonly uncertainRanges: readonly RecordRange[];
  readonly unwrittenRanges: readonly RecordRange[];
}

/** The error with which the methods of `Testkit` reject. Programs should check `code`. */
export class TestkitError extends OttlaError {
  override name = 'TestkitError';
  readonly code: OttlaErrorCode;
  /** The name of the Kafka error that caused the failure, such as `MESSAGE_TOO_LARGE`, or `null`. */
  readonly kafkaError: string | null;
  /** Only the error of `produce` or `copyRecords` has this, once the write has begun. */
  declare readonly write?: WriteOutcome;

  constructor(
    code: OttlaErrorCode,
    message: string,
    options: { kafkaError?: string; cause?: unknown; write?: WriteOutcome | undefined } = {},
  ) {
    super(message, options.cause === undefined ? {} : { cause: options.cause });
    this.code = code;
    this.kafkaError = options.kafkaError ?? null;
    if (options.write !== undefined) this.write = options.write;
  }
}

/** Returns the error for a bad argument or input. */
export function invalid(message: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', message);
}
