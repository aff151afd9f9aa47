/** Thrown when an invariant is violated. */
export class Violation extends Error {
  override name = 'Violation';
}
