/** What follows the last row: progress, the way to older records, or the reason why there are no rows. */
import type { JSX } from 'preact';
import { ApiError } from '../shell/api.ts';
import { setQuery } from '../shell/route.ts';
import { FirstRecord } from '../topics/first-record.tsx';
import { formatCount, plural } from '../ui/format.ts';
import { Empty } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { type FeedState, isGap, type Selection } from './feed.ts';

export interface ListEndProps {
  readonly selection: Selection;
  readonly state: FeedState;
  /** Whether the topic's statistics count any records. */
  readonly hasRecords: boolean;
  readonly onShowOlder: () => void;
  readonly onCancel: () => void;
}

export function ListEnd({ selection, state, hasRecords, onShowOlder, onCancel }: ListEndProps): JSX.Element | null {
  const { entries, cursor, isReadingOlder, scanned, remaining, error } = state;
  const isSearch = selection.search !== undefined;
  if (error instanceof ApiError && error.code === 'OTTLA_NOT_AUTHORIZED') {
    return <Empty title="You may not read this topic">Its records need the Read permission on the topic.</Empty>;
  }
  if (error !== undefined && !entries?.length) return null;
  if (entries === null && !isSearch) return <p class="loading muted">Loading…</p>;
  if (entries !== null && cursor === null) {
    if (entries.length === 0) return <NoRecords selection={selection} state={state} hasRecords={hasRecords} />;
    if (isGap(entries.at(-1)!)) return null;
    return <p class="record-end muted">There are no older {isSearch ? 'matches' : 'records'}.</p>;
  }
  // One button has both roles, so that it keeps the focus.
  return (
    <div class={`row record-end ${entries === null ? 'loading' : ''}`}>
      <button type="button" onClick={isReadingOlder ? onCancel : onShowOlder}>
        {isReadingOlder ? 'Cancel' : isSearch ? 'Continue the search' : 'Show older'}
      </button>
      {isReadingOlder && isSearch && (
        <progress aria-label="Search progress" value={scanned} max={Math.max(1, scanned + remaining)} />
      )}
      {isSearch && entries !== null && (
        <span class="muted">
          Searched {formatCount(scanned)} of {plural(scanned + remaining, 'record')}
        </span>
      )}
    </div>
  );
}

function NoRecords({ selection, state, hasRecords }: Omit<ListEndProps, 'onShowOlder' | 'onCancel'>): JSX.Element {
  const { topic, search, partition, offset, timestamp } = selection;
  if (state.unavailable.length > 0) {
    return <Empty title="No records could be read">A live list loads them when the partitions are available.</Empty>;
  }
  if (offset !== undefined || timestamp !== undefined) {
    const title = `No ${search === undefined ? 'records' : 'matches'} at or before this ${offset === undefined ? 'time' : 'offset'}`;
    return <Empty title={title}>Retention or a reset may have deleted older records.</Empty>;
  }
  if (state.arrived > 0) return <Empty title="The list is paused">Resume it to see the new records.</Empty>;
  if (search !== undefined) {
    return (
      <Empty title="No matches">
        No key, value or header{partition !== undefined && ` in partition ${partition}`} contains “
        <Text value={search} />
        ”.
        <SpacingHint search={search} />
      </Empty>
    );
  }
  if (partition !== undefined) return <Empty title={`Partition ${partition} has no records`} />;
  // This state lasts if the offsets hold only transaction markers, or if compaction has removed every record.
  if (hasRecords) return <Empty title="Waiting for records">New records appear here as they arrive.</Empty>;
  return (
    <>
      <Empty title="This topic has no records">New records appear here as they arrive.</Empty>
      <FirstRecord topic={topic} />
    </>
  );
}

/** The JSON tree shows a space after each name, which the stored bytes usually lack. */
function SpacingHint({ search }: { search: string }): JSX.Element | null {
  const compact = search.replace(/":\s+/g, '":');
  if (compact === search) return null;
  return (
    <p>
      The search reads the stored text, and JSON is often stored without a space after the colon.{' '}
      <button type="button" class="link" onClick={() => setQuery({ search: compact })}>
        Search for <Text value={compact} />
      </button>
    </p>
  );
}
