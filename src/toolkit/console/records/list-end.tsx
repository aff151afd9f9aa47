/** What follows the last row: progress, the way to further records, or the reason why there are no rows. */
import type { JSX } from 'preact';
import { ApiError } from '../shell/api.ts';
import { FirstRecord } from '../topics/first-record.tsx';
import { formatCount, plural } from '../ui/format.ts';
import { Empty, Loading } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { FailuresNote } from './failures-note.tsx';
import { type FeedState, isGap, isSearch, type Selection } from './feed.ts';

export interface ListEndProps {
  readonly selection: Selection;
  readonly state: FeedState;
  /** Whether the topic's statistics count any records. */
  readonly hasRecords: boolean;
  readonly onShowMore: () => void;
  readonly onCancel: () => void;
}

export function ListEnd({ selection, state, hasRecords, onShowMore, onCancel }: ListEndProps): JSX.Element | null {
  const { entries, cursor, isReadingMore, scanned, remaining, failures, error } = state;
  const isSearching = isSearch(selection);
  const further = selection.order === 'oldest' ? 'newer' : 'older';
  if (error instanceof ApiError && error.code === 'OTTLA_NOT_AUTHORIZED') {
    return <Empty title="You may not read this topic">Its records need the Read permission on the topic.</Empty>;
  }
  if (error !== undefined && !entries?.length) return null;
  if (entries === null && !isSearching) return <Loading />;
  if (entries !== null && cursor === null) {
    if (entries.length === 0) return <NoRecords selection={selection} state={state} hasRecords={hasRecords} />;
    if (isGap(entries.at(-1)!)) return null;
    return (
      <div class="record-end muted">
        <p>
          There are no {further} {isSearching ? 'matches' : 'records'}.
        </p>
        <FailuresNote failures={failures} />
      </div>
    );
  }
  // One button has both roles, so that it keeps the focus.
  return (
    <div class={`row record-end ${entries === null ? 'loading' : ''}`}>
      <button type="button" onClick={isReadingMore ? onCancel : onShowMore}>
        {isReadingMore ? 'Stop' : isSearching ? 'Continue the search' : `Show ${further}`}
      </button>
      {isReadingMore && isSearching && (
        <progress aria-label="Search progress" value={scanned} max={Math.max(1, scanned + remaining)} />
      )}
      {isSearching && entries !== null && (
        <span class="muted">
          Searched {formatCount(scanned)} of {plural(scanned + remaining, 'record')}
        </span>
      )}
      <FailuresNote failures={failures} />
    </div>
  );
}

function NoRecords({ selection, state, hasRecords }: Omit<ListEndProps, 'onShowMore' | 'onCancel'>): JSX.Element {
  const { topic, search, filter, partition, offset, timestamp, order } = selection;
  if (state.unavailable.length > 0) {
    return <Empty title="No records could be read">A live list loads them when the partitions are available.</Empty>;
  }

  if (offset !== undefined || timestamp !== undefined) {
    const place = `${order === 'oldest' ? 'after' : 'before'} this ${offset === undefined ? 'time' : 'offset'}`;
    return (
      <Empty title={`No ${isSearch(selection) ? 'matches' : 'records'} at or ${place}`}>
        {order === 'oldest'
          ? 'New records appear here as they arrive.'
          : 'Retention or a reset may have deleted older records.'}
        <FailuresNote failures={state.failures} />
      </Empty>
    );
  }

  if (state.arrived > 0) return <Empty title="The list is paused">Resume it to see the new records.</Empty>;
  if (filter !== undefined) {
    return (
      <Empty title="No matches">
        No record{partition !== undefined && ` in partition ${partition}`} matches{' '}
        {search !== undefined && 'both the search and '}the filter.
        <FailuresNote failures={state.failures} />
      </Empty>
    );
  }

  if (search !== undefined) {
    return (
      <Empty title="No matches">
        No key, value or header{partition !== undefined && ` in partition ${partition}`} contains “
        <Text value={search} />
        ”.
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
