/**
 * Records which part of the start options an error is about, so that a project file can add its line. A key is an option's
 * name, or a path such as `topics/orders` or `config/num.partitions`. The error classes are public, so it is not their field.
 */
const blamed = new WeakMap<Error, readonly string[]>();

/** Returns the error. The most exact key comes first. */
export function blame<T>(error: T, ...keys: readonly string[]): T {
  if (error instanceof Error) blamed.set(error, keys);
  return error;
}

export function blamedKeys(error: unknown): readonly string[] {
  return error instanceof Error ? (blamed.get(error) ?? blamedKeys(error.cause)) : [];
}
