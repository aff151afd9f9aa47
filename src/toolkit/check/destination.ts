/** The faults that a round can cause for the writes to one topic or dependency. */
import type { WrittenTopic } from './account.ts';

export interface WriteFault {
  hits(): Promise<number>;
  end(): Promise<void>;
}

/** Somewhere that the service writes. A failure there may send records to a retry topic, or make dead letters. */
export interface Destination {
  readonly name: string;
  readonly topic?: string;
  /** The failure is meant for a record that the service reads from this step. It may stop at any other. */
  readonly step?: WrittenTopic | undefined;
  fail(): Promise<WriteFault>;
  /** The held writes are never applied. */
  hold(): Promise<WriteFault>;
}
