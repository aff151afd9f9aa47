/**
 * A topic's records. The URL's parameters are `search`, `filter`, `partition`, `order`, `at` (an offset or a time),
 * `show` (columns and formats), `paused` and `record`.
 */
import type { JSX, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RecordAddress } from '../../public/browse.ts';
import { call, hasCode, isReachable } from '../shell/api.ts';
import { nextPoll } from '../shell/polling.ts';
import { setQuery, useRoute, wholeNumberIn } from '../shell/route.ts';
import { Store, useStore } from '../shell/store.ts';
import { ErrorNotice, Notice } from '../ui/layout.tsx';
import { ColumnsDialog } from './columns-dialog.tsx';
import { CopyDialog, CopyNotice, type CopyOutcome } from './copy-dialog.tsx';
import { DownloadDialog } from './download-dialog.tsx';
import {
  addressOf,
  Feed,
  type FeedSource,
  type FeedState,
  type Gap,
  isGap,
  type ListedRecord,
  type Selection,
  UNLOADED,
} from './feed.ts';
import { FilterBar } from './filter-bar.tsx';
import { JumpBox, OrderChoice, PartitionChoice, timeText } from './filters.tsx';
import { type Jump, parseJump } from './jump.ts';
import { ListEnd } from './list-end.tsx';
import { focusRow, RecordList } from './record-list.tsx';
import { RecordPanel } from './record-panel.tsx';
import { Status } from './status.tsx';
import { useDisplay } from './use-display.ts';

const SOURCE: FeedSource = {
  page: (options, signal) => call('browseRecords', options, signal),
  tail: (options, signal) => call('tailRecords', options, signal),
  wait: nextPoll,
};

export interface RecordsTabProps {
  readonly topic: string;
  readonly partitionCount: number;
  /** Whether the topic's statistics count any records. They are polled separately, so they can be ahead of the list. */
  readonly hasRecords: boolean;
}

export function RecordsTab({ topic, partitionCount, hasRecords }: RecordsTabProps): JSX.Element {
  const { query } = useRoute();
  const order = query.get('order') === 'oldest' ? 'oldest' : undefined;
  const isNewestFirst = order === undefined;
  const edge = isNewestFirst ? 'end' : 'start';
  const jump = parseJump(query.get('at') ?? '', { edge });
  const address = addressIn(query.get('record'));
  const selected = address && addressOf(address);
  const [search, partition] = [query.get('search') || undefined, wholeNumberIn(query.get('partition'))];
  const filter = query.get('filter')?.trim() || undefined;
  const selection: Selection = { topic, search, filter, partition, order, decode: true, ...jump };
  const shown = useDisplay(topic);
  const columns = shown.display.columns.length > 0 ? shown.display.columns : undefined;

  const area = useRef<HTMLDivElement>(null);
  const isScrolled = useScrolledPast(area);
  const [dialog, setDialog] = useState<'columns' | 'download' | 'copy' | null>(null);
  const [copied, setCopied] = useState<CopyOutcome | null>(null);
  const [isHovered, setHovered] = useState(false);
  const isPaused = query.has('paused') || jump !== null || address !== null || isScrolled;
  const [feed, state] = useFeed({ ...selection, columns, formatTimes: true }, isNewestFirst && (isPaused || isHovered));
  const { entries, unavailable } = state;
  const reachable = useStore(isReachable);
  const isFilterInvalid = filter !== undefined && hasCode(state.error, 'OTTLA_INVALID_ARGUMENT');

  const pause = (): void => {
    if (isNewestFirst && !query.has('paused')) setQuery({ paused: 1 });
  };
  const resume = (): void => {
    scrollTo({ top: 0 });
    setHovered(false);
    if (!isNewestFirst && jump === null) feed.showFirst();
    setQuery({ paused: undefined, at: undefined, record: undefined });
  };
  const showMore = (gap?: Gap): void => {
    // A live list would soon drop the older rows again.
    if (entries !== null && entries.length > 0) pause();
    feed.showMore(gap);
  };
  const close = (): void => {
    if (selected === null) return;
    focusRow(selected);
    setQuery({ record: undefined });
  };
  useEscape(close);
  // These dialogs act on what the page shows, which includes text that was typed without Enter.
  const openWithTyped = (name: 'download' | 'copy'): void => {
    const forms = [...document.querySelectorAll<HTMLFormElement>('.records form[data-pending]')];
    if (!forms.every((form) => form.reportValidity())) return;
    for (const form of forms) form.requestSubmit();
    setDialog(name);
  };
  const closeDialog = (): void => setDialog(null);

  return (
    <div class="records">
      <FilterBar search={search ?? ''} filter={filter ?? ''} error={isFilterInvalid ? state.error : undefined} />
      <div class="row record-tools">
        {(partitionCount > 1 || partition !== undefined) && (
          <PartitionChoice partition={partition} count={partitionCount} />
        )}
        <OrderChoice order={order} />
        <JumpBox jump={jump} edge={edge} />
        <span class="row end">
          <Status selection={selection} state={state} isPaused={isPaused} isHovered={isHovered} />
          {isNewestFirst && (
            <button type="button" onClick={isPaused ? resume : pause}>
              {isPaused ? 'Resume' : 'Pause'}
            </button>
          )}
        </span>
        <span class="row record-actions">
          <button type="button" onClick={() => setDialog('columns')}>
            Columns
          </button>
          <button type="button" disabled={isFilterInvalid} onClick={() => openWithTyped('download')}>
            Download
          </button>
          <button type="button" disabled={isFilterInvalid} onClick={() => openWithTyped('copy')}>
            Copy to topic
          </button>
        </span>
      </div>
      <div ref={area} class={`record-area ${address ? 'split' : ''}`}>
        <div class="records">
          {reachable && !isFilterInvalid && <ErrorNotice error={state.error} />}
          {copied && dialog !== 'copy' && <CopyNotice outcome={copied} onDismiss={() => setCopied(null)} />}
          {unavailable.length > 0 && <Notice tone="warn">{unavailableText(unavailable)}</Notice>}
          {(jump !== null || state.isTopDropped) && (
            <Notice>
              {jump === null
                ? `The ${order ?? 'newest'} records were dropped from this list.`
                : jumpNote(jump, selection)}{' '}
              <button type="button" class="link" onClick={resume}>
                Show the {order ?? 'newest'}
              </button>
            </Notice>
          )}
          {entries !== null && entries.length > 0 && (
            <RecordList
              entries={entries}
              selected={selected}
              selection={selection}
              display={shown.display}
              onShowGap={showMore}
              onKeyboardFocus={pause}
              onHover={setHovered}
            />
          )}
          <ListEnd
            selection={selection}
            state={state}
            hasRecords={hasRecords}
            onShowMore={() => showMore()}
            onCancel={() => feed.cancel()}
          />
        </div>
        {address && (
          <RecordPanel
            key={selected}
            topic={topic}
            partitionCount={partitionCount}
            address={address}
            onClose={close}
            {...shown}
          />
        )}
      </div>
      {dialog === 'columns' && (
        <ColumnsDialog
          topic={topic}
          records={entries?.filter((entry): entry is ListedRecord => !isGap(entry)) ?? []}
          onClose={closeDialog}
          {...shown}
        />
      )}
      {dialog === 'download' && <DownloadDialog selection={selection} onClose={closeDialog} />}
      {dialog === 'copy' && (
        <CopyDialog selection={selection} jump={jump} onOutcome={setCopied} onClose={closeDialog} />
      )}
    </div>
  );
}

function useFeed(selection: Selection, isHeld: boolean): [Feed, FeedState] {
  const [feed, store] = useMemo(() => {
    const states = new Store(UNLOADED);
    return [new Feed(selection, SOURCE, (state) => states.set(state)), states] as const;
  }, [JSON.stringify(selection)]);
  // A layout effect runs before the next response can move the row that the user has just clicked.
  useLayoutEffect(() => {
    feed.run({ isHeld });
    return () => feed.stop();
  }, [feed, isHeld]);
  return [feed, useStore(store)];
}

/** Returns whether the top of the element has left the window. */
function useScrolledPast(element: RefObject<HTMLElement | null>): boolean {
  const [isPast, setPast] = useState(false);
  useEffect(() => {
    const check = (): void => setPast((element.current?.getBoundingClientRect().top ?? 0) < 0);
    addEventListener('scroll', check, { passive: true });
    return () => removeEventListener('scroll', check);
  }, []);
  return isPast;
}

function useEscape(action: () => void): void {
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent): void => {
      // In a dialog or an input, the key already has a meaning.
      if (event.key === 'Escape' && !(event.target as Element).closest('dialog, input, select')) action();
    };
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, [action]);
}

function jumpNote(jump: Jump, { partition, order }: Selection): string {
  const rest = `continues with ${order === 'oldest' ? 'newer' : 'older'} records`;
  if ('timestamp' in jump) return `The list starts at ${timeText(jump.timestamp)} local time and ${rest}.`;
  const where = partition === undefined ? 'each partition' : `partition ${partition}`;
  return `The list starts at offset ${jump.offset} of ${where} and ${rest}.`;
}

function unavailableText(partitions: readonly number[]): string {
  const listed = `${partitions.slice(0, 10).join(', ')}${partitions.length > 10 ? ' and others' : ''}`;
  return partitions.length === 1
    ? `Records of partition ${listed} may be missing, because its leader could not be reached.`
    : `Records of partitions ${listed} may be missing, because their leaders could not be reached.`;
}

function addressIn(text: string | null): RecordAddress | null {
  const [partition, offset] = (text ?? '').split(':').map(wholeNumberIn);
  return partition === undefined || offset === undefined ? null : { partition, offset };
}
