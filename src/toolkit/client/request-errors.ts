/** Turns the error codes of Kafka responses into the errors of the control API. */

import type { OttlaErrorCode } from '../../base/ottla-error.ts';
import { PackageLoadError } from '../../base/packages.ts';
import { type Wording, wordedError } from '../../base/suggestion.ts';
import { type ErrorName, errorName, errors } from '../../wire/errors.ts';
import { TestkitError } from '../public/errors.ts';

const DENIAL_ADVICE = 'Add an ACL that allows it, or log in as another user.';
const STORAGE_ADVICE = "The broker's disk may be full or have failed. Its log has the reason.";
/** This reason of the broker says less than the sentence that names the fault. */
const UNNAMED_FAULT = / ENOSPC: a fault .*/;

/** A failure that lasts until there is space on a broker's disk. */
export class FullDiskError extends TestkitError {
  constructor(cause: TestkitError, disks: string) {
    const facts = cause instanceof UnexplainedStorageError ? cause.facts : sentenceOf(cause).replace(UNNAMED_FAULT, '');
    super(cause.code, `${facts} ${disks}`, { cause, ...(cause.kafkaError && { kafkaError: cause.kafkaError }) });
  }
}

/** Most responses have no field for the reason of a KAFKA_STORAGE_ERROR. */
class UnexplainedStorageError extends TestkitError {
  readonly facts: string;

  constructor(facts: string) {
    super('OTTLA_REQUEST_FAILED', `${facts} ${STORAGE_ADVICE}`, { kafkaError: 'KAFKA_STORAGE_ERROR' });
    this.facts = facts;
  }
}

function codeOf(error: ErrorName): OttlaErrorCode {
  if (error.endsWith('_AUTHORIZATION_FAILED')) return 'OTTLA_NOT_AUTHORIZED';
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'GROUP_ID_NOT_FOUND') return 'OTTLA_NOT_FOUND';
  return error === 'TOPIC_ALREADY_EXISTS' ? 'OTTLA_ALREADY_EXISTS' : 'OTTLA_REQUEST_FAILED';
}

/** `action` completes the sentence "Could not …", as in `create topic "orders"`. */
export function requestError(action: string, error: ErrorName, message?: string | null): TestkitError {
  const code = codeOf(error);
  const detail = message || (code === 'OTTLA_NOT_AUTHORIZED' ? DENIAL_ADVICE : null);
  const text = `Could not ${action}: ${error}.${detail === null ? '' : ` ${detail}`}`;
  if (error === 'KAFKA_STORAGE_ERROR' && detail === null) return new UnexplainedStorageError(text);
  return new TestkitError(code, text, { kafkaError: error });
}

/** Throws a TestkitError if a response, or an item of a response, has an error code. */
export function assertSuccess(action: string, result: { errorCode: number; errorMessage?: string | null }): void {
  if (result.errorCode !== 0) throw requestError(action, errorName(result.errorCode), result.errorMessage);
}

/** Turns a package that cannot be loaded, such as a codec, into a TestkitError, and returns any other error unchanged. */
export function withPackageFailure(cause: unknown): unknown {
  return cause instanceof PackageLoadError ? new TestkitError('OTTLA_REQUEST_FAILED', cause.message, { cause }) : cause;
}

/** Turns the failure to reach a broker into undefined, and throws any other error again. */
export function unlessUnreachable(error: unknown): undefined {
  if (error instanceof TestkitError && error.code === 'OTTLA_UNREACHABLE') return undefined;
  throw error;
}

/** Turns the lack of an API in an older broker into null, and throws any other error again. */
export function nullIfUnsupported(error: unknown): null {
  if (error instanceof TestkitError && error.kafkaError === 'UNSUPPORTED_VERSION') return null;
  throw error;
}

/** Whether a call may succeed if it is repeated with fresh metadata. */
export function isRetriable(error: unknown): boolean {
  if (!(error instanceof TestkitError)) return false;
  if (error.code === 'OTTLA_UNREACHABLE') return true;
  return (
    error.code === 'OTTLA_REQUEST_FAILED' &&
    error.kafkaError !== null &&
    'retriable' in errors[error.kafkaError as ErrorName]
  );
}

export function isStorageError(error: unknown): boolean {
  return error instanceof TestkitError && error.kafkaError === 'KAFKA_STORAGE_ERROR';
}

/**
 * Returns the error for a partition that the metadata lists. The partition's leader may not have learned of a new topic
 * yet, so UNKNOWN_TOPIC_OR_PARTITION is retriable here.
 */
export function partitionError(action: string, error: ErrorName, message?: string | null): TestkitError {
  const failure = requestError(action, error, message);
  if (error !== 'UNKNOWN_TOPIC_OR_PARTITION') return failure;
  return new TestkitError('OTTLA_REQUEST_FAILED', failure.message, { kafkaError: error });
}

/** The message of a lost connection has no full stop. */
export function sentenceOf({ message }: TestkitError): string {
  return /[.?]$/.test(message) ? message : `${message}.`;
}

export function stillRetrying(failure: TestkitError): string {
  return `${sentenceOf(failure)} Retrying.`;
}

/** Creates an error whose message suggests a command. */
export function testkitError(code: OttlaErrorCode, text: Wording, options: { kafkaError?: string } = {}): TestkitError {
  return wordedError(text, (message) => new TestkitError(code, message, options));
}
