/**
 * Thrown when an invariant is violated. Assertions stay enabled in production and stop the node. Stopping is safer than
 * continuing: recovery from a crash is well tested, whereas a corrupted log cannot be repaired.
 */
export class AssertionError extends Error {
  override name = 'AssertionError';
}

/** Throws if an invariant is violated. Never use it to validate input. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Ends a switch over a closed union. The call fails to compile if a case is missing. */
export function unreachable(value: never): never {
  throw new AssertionError(`unexpected value ${JSON.stringify(value)}`);
}
