// The console's type check reaches this file through type imports, and its own library is older.
/// <reference lib="es2026.error" />
/** Converts a caught value, which may be anything, to text or to an Error. */

/** Under Jest, an OttlaError and what a callback throws inherit from the test's own Error class. */
function isError(error: unknown): error is Error {
  return error instanceof Error || Error.isError(error);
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
