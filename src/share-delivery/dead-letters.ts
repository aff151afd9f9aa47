/**
 * The interface through which a share partition copies records to its group's dead-letter queue (KIP-1191).
 *
 * A record that is rejected, or that reaches the delivery limit, is first stored as ARCHIVING. The share partition then
 * calls `write`, and stores the record as ARCHIVED when the call has resolved. A leader that loads an ARCHIVING record
 * calls `write` again, so a record may be copied more than once.
 */
import type { Offset } from '../base/flavor.ts';
import type { SharePartitionKey } from '../coordinator/share-state/share-state.ts';

export type DeadLetterCause = 'rejected' | 'delivery-limit';

/** A range of offsets in a partition that this broker leads. Both ends are inclusive, and the range may contain gaps. */
export interface DeadLetterRange extends SharePartitionKey {
  readonly topic: string;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly deliveryCount: number;
  readonly cause: DeadLetterCause;
}

export interface DeadLetters {
  /** Whether `share.version` is at least 2 and the group has set `errors.deadletterqueue.topic.name`. */
  isEnabled(groupId: string): boolean;
  /** Reports a misconfigured queue before any letter is lost. A share partition calls this when it has loaded. */
  checkQueue(groupId: string): void;
  /**
   * Resolves when the range has been written, or when the writer has given up and reported that. As in Kafka, the
   * records are archived in both cases. Never rejects. A share partition has at most one call in flight per record.
   */
  write(range: DeadLetterRange): Promise<void>;
}
