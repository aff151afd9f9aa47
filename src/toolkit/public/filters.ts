/** The records on which a filter could not be evaluated, and which therefore did not match. */
export interface FilterFailures {
  readonly count: number;
  /** The first five distinct reasons, the most frequent first. */
  readonly reasons: readonly { readonly reason: string; readonly count: number }[];
}
