/** The errors that a broker without shortcuts has returned on purpose. They are not events, because no client is at fault. */
import type { NonRetryingLibrary } from '../../base/client-traits.ts';
import type { ErrorName } from '../../wire/errors.ts';

export const RACE_NOTES_MAX = 1000;

export interface LostRace {
  readonly situation: 'auto-created' | 'new-topic' | 'new-partitions' | 'new-leader' | 'new-grant' | 'coordinator';
  readonly api: string;
  readonly topic: string | null;
  /** It is null if the response only left out the topic or its new partitions. */
  readonly error: ErrorName | null;
}

export interface RaceNote extends LostRace {
  readonly clientId: string;
  readonly timeMs: number;
  readonly library: NonRetryingLibrary | null;
  /** Whether the connection has sent CreateTopics, and so belongs to an admin client. */
  readonly isCreator: boolean;
  /** Whether the connection has repeated the Metadata request. */
  wasRetried: boolean;
  /** A reset hides a note from `explain`, but the global set-up may still have to print it. */
  isCleared: boolean;
}

export class RaceNotes {
  readonly all: RaceNote[] = [];

  add(note: RaceNote): void {
    if (this.all.length === RACE_NOTES_MAX) this.all.shift();
    this.all.push(note);
  }

  clear(): void {
    for (const note of this.all) note.isCleared = true;
  }
}
