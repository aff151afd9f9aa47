/** The records on which a filter could not be evaluated, and which therefore did not match. */
export interface FilterFailures {
  readonly count: number;
  /** The first five distinct reasons, the most frequent first. */
  readonly reasons: readonly FilterFailure[];
}

/** One reason why a filter failed, with the number of records. */
export interface FilterFailure {
  readonly reason: string;
  readonly count: number;
}
