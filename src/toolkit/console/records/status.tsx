import type { JSX } from 'preact';
import { formatCount } from '../ui/format.ts';
import { type FeedState, isSearch, type Selection } from './feed.ts';

export interface StatusProps {
  readonly selection: Selection;
  readonly state: FeedState;
  readonly isPaused: boolean;
  readonly isHovered: boolean;
}

/** Says whether the list follows the topic. */
export function Status({ selection, state, isPaused, isHovered }: StatusProps): JSX.Element | null {
  const { entries, cursor, isReadingMore, scanned, remaining, arrived, skipped, error } = state;
  if (error !== undefined) return null;
  // The matches can push the progress bar out of the window.
  if (isSearch(selection) && isReadingMore && remaining > 0) {
    return <span class="record-status warn">Searching · {Math.floor((100 * scanned) / (scanned + remaining))}%</span>;
  }
  if (selection.order === 'oldest') {
    return entries !== null && cursor === null ? (
      <span class="record-status good">Live</span>
    ) : (
      <span class="record-status neutral">Not at the end</span>
    );
  }
  if (isPaused || isHovered) {
    return (
      <span class="record-status neutral">
        {isPaused ? 'Paused' : 'Paused on hover'}
        {arrived > 0 && ` · ${formatCount(arrived)} new`}
      </span>
    );
  }
  return (
    <span class="record-status good">
      Live{skipped > 0 && ` · ${formatCount(skipped)} ${isSearch(selection) ? 'not searched' : 'skipped'}`}
    </span>
  );
}
