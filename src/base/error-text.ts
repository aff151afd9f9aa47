/** Converts a caught value, which may be anything, to text or to an Error. */
import { OttlaError } from './ottla-error.ts';

/** Under Jest, an OttlaError inherits from the test's own Error class (see scripts/load.cjs). */
function isError(error: unknown): error is Error {
  return error instanceof Error || error instanceof OttlaError;
}

export function errorMessage(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

/** Returns the stack trace, for failures that indicate a bug. */
export function errorStack(error: unknown): string {
  return isError(error) ? (error.stack ?? error.message) : String(error);
}

export function asError(error: unknown): Error {
  return isError(error) ? error : new Error(String(error));
}
