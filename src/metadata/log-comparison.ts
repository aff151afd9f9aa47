/** The evidence for an election, as lists of broker ids. The controller collects it, and its broker reports it. */
export interface LogComparison {
  readonly compared: readonly number[];
  /** The damaged or unread replicas that may have had the only copies of a committed record. */
  readonly doubtful: readonly number[];
}
