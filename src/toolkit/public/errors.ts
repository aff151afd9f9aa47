import { OttlaError, type OttlaErrorCode } from '../../base/ottla-error.ts';

/** The error with which the methods of `Testkit` reject. Programs should check `code`. */
export class TestkitError extends OttlaError {
  override name = 'TestkitError';
  readonly code: OttlaErrorCode;
  /** The name of the Kafka error that caused the failure, such as `MESSAGE_TOO_LARGE`, or `null`. */
  readonly kafkaError: string | null;

  constructor(code: OttlaErrorCode, message: string, options: { kafkaError?: string; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? {} : { cause: options.cause });
    this.code = code;
    this.kafkaError = options.kafkaError ?? null;
  }
}

/** Returns the error for a bad argument or input. */
export function invalid(message: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', message);
}
