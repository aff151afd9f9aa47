/** The groups whose members have waited for the initial rebalance delay on a broker without shortcuts. */
import { fieldText } from '../../base/event-log.ts';
import type { InitialDelay } from '../../coordinator/group/initial-delay.ts';
import { addBounded } from './noted-client.ts';

const GROUPS_MAX = 1000;

export interface DelayNote extends InitialDelay {
  /** A reset hides a note from `explain`, but the global set-up may still have to print it. */
  isCleared: boolean;
}

export class DelayNotes {
  readonly byGroup = new Map<string, DelayNote>();

  add(delay: InitialDelay): void {
    // An overlong ID is left out, because a truncated one could not be authorized.
    if (delay.delayMs === 0 || fieldText(delay.groupId) !== delay.groupId) return;
    this.byGroup.delete(delay.groupId);
    addBounded(this.byGroup, delay.groupId, { ...delay, isCleared: false }, GROUPS_MAX);
  }

  clear(): void {
    for (const note of this.byGroup.values()) note.isCleared = true;
  }
}
