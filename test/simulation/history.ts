/** Records what the simulated clients sent and received. The invariants are checked against it. */

/** A record that was acknowledged or consumed. */
export interface Place {
  readonly log: string;
  readonly offset: number;
  readonly value: string;
}

export interface AcknowledgedCommit {
  readonly group: string;
  readonly partition: number;
  readonly offset: number;
}

export interface Transaction {
  readonly transactionalId: string;
  readonly values: string[];
  /** The offset that it commits for the group named after its transactional id, or null. */
  committedOffset: number | null;
  /** `unknown` means that a commit was requested but never confirmed. */
  outcome: 'open' | 'committed' | 'aborted' | 'unknown';
}

export class History {
  readonly acknowledged: Place[] = [];
  /** The values that read_uncommitted consumers received, keyed by `log@offset`. */
  readonly consumed = new Map<string, string>();
  /** The same for read_committed consumers. */
  readonly readCommitted = new Map<string, string>();
  readonly transactions: Transaction[] = [];
  readonly commits: AcknowledgedCommit[] = [];
  /** The next offset for a transaction to commit. A transaction begins only after those with lower offsets are decided. */
  transactionOffsetCount = 0;
  /** Each group's transactionally committed offset at the end of the run. */
  readonly transactionOffsets = new Map<string, number>();
  /** For each log, records before `wanted` may have been deleted, and records before `done` must have been. */
  readonly deletions = new Map<string, { wanted: number; done: number }>();
  /** Describes the first violation found. */
  violation: string | null = null;

  violated(text: string): void {
    this.violation ??= text;
  }

  read(isolation: 'uncommitted' | 'committed', { log, offset, value }: Place): void {
    const seen = isolation === 'committed' ? this.readCommitted : this.consumed;
    const place = `${log}@${offset}`;
    const before = seen.get(place);
    if (before === undefined) seen.set(place, value);
    else if (before !== value) this.violated(`${place} was ${before} and is ${value} now`);
  }
}

/** Includes the topic id, because a topic may be deleted and recreated with the same name. */
export function logOf({ topic, topicId, partition }: { topic: string; topicId: string; partition: number }): string {
  return `${topic}-${partition} (${topicId.slice(0, 6)})`;
}
