/**
 * The source of the service's input. An input is *promised* once nobody would send it again: its offset is committed, its
 * feed command has succeeded, or its row is saved. Every experiment tests that each promised input arrives.
 */

import type { Place } from '../client/delivery/record-path.ts';
import { partitionName } from '../client/phrases.ts';
import type { RecordData } from '../public/records.ts';

/** An offset for each partition, by the partition's name. */
export type Offsets = Map<string, number>;

/** Returns how the service has promised an input, or null if it has not. */
export type Promises = (input: Place) => 'committed' | 'accepted' | 'saved' | null;

export interface Feeder {
  /** While this is set, the other input topics get nothing. */
  onlyTopic?: string | null;
  /** While this is set, only one partition of one topic gets input. */
  isSingle?: boolean;
  readonly endOffsets: Offsets;
  readonly sampleCount: number;
  /** Whether the service gets an input again until it has promised it. */
  readonly redelivers: boolean;
  /** Why the latest input was not accepted, as the end of a sentence about the feed command. */
  readonly problem: string | null;
  /** Rejects if the input is not valid. */
  prepare(): Promise<void>;
  /** Offers this many inputs to every partition. With `oddValue`, a record with that value, which needs no output, is among them. */
  feed(count: number, oddValue?: string | null): Promise<void>;
  /** Returns the inputs that are new since the last call. `records` has what has been written to any topic since then. */
  newInputs(records: readonly RecordData[]): RecordData[];
  numberOf(input: Place): number;
  /** The result does not change when the service promises more. */
  promises(seen: { readonly committed: Offsets; readonly saved: ReadonlySet<number> }): Promises;
  /** Gives up the inputs that are still being offered. */
  abandon?(): void;
}

export function isBelow(place: Place, offsets: Offsets): boolean {
  return place.offset < (offsets.get(partitionName(place)) ?? 0);
}
