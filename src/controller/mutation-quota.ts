/**
 * A client's controller mutation quota, counted in partitions (KIP-599). It is checked while a command is handled, and
 * is not part of the replicated state.
 */
export interface MutationQuota {
  /**
   * Charges `partitionCount` partitions to the quota. Returns false if the quota is exceeded, in which case the change
   * must not be made.
   */
  take(partitionCount: number): boolean;
}
