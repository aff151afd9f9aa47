import type { JSX } from 'preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { setQuery } from '../shell/route.ts';
import { formatTime, plural } from '../ui/format.ts';
import { Badge } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { type Display, headingOf } from './display.ts';
import { addressOf, type Entry, type Gap, isGap, isSearch, type ListedRecord, type Selection } from './feed.ts';
import { ColumnCell, PartCell } from './record-cells.tsx';

export interface RecordListProps {
  readonly entries: readonly Entry[];
  /** The address of the open record. */
  readonly selected: string | null;
  readonly selection: Selection;
  readonly display: Display;
  readonly onShowGap: (gap: Gap) => void;
  /** Is called when the keyboard moves the focus to a row. */
  readonly onKeyboardFocus: () => void;
  /** Reports whether the mouse is over the rows. */
  readonly onHover: (isHovered: boolean) => void;
}

/** The rows share one tab stop, and the arrow keys move between them. */
export function RecordList(props: RecordListProps): JSX.Element {
  const { entries, selected, selection, display, onShowGap, onKeyboardFocus, onHover } = props;
  const { search } = selection;
  const { columns, formats } = display;

  // A removed element gets no `pointerleave` event.
  useLayoutEffect(() => () => onHover(false), []);

  const records = entries.filter((entry): entry is ListedRecord => !isGap(entry));
  const tabStop = records.find((record) => addressOf(record) === selected) ?? records[0];
  const hasDates = records.some(({ timestamp }) => new Date(timestamp).toDateString() !== new Date().toDateString());

  const move = (event: KeyboardEvent): void => {
    const buttons = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('button[data-record]')];
    const index = buttons.indexOf(event.target as HTMLElement);
    const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: buttons.length - 1 }[event.key];
    if (index < 0 || next === undefined) return;
    event.preventDefault();
    onKeyboardFocus();
    buttons[next]?.focus();
    if (selected !== null) buttons[next]?.click();
  };

  return (
    <div
      class={`card record-list ${columns.length > 0 ? 'has-columns' : ''} ${search === undefined ? '' : 'has-matches'}`}
      style={{ '--columns': columns.length }}
    >
      <table aria-label="Records" onKeyDown={move} onKeyUp={(event) => event.key === 'Tab' && onKeyboardFocus()}>
        <thead>
          <tr>
            <th class={`record-time minor ${hasDates ? 'dated' : ''}`}>Time</th>
            <th class="record-partition numeric">Partition</th>
            <th class="record-offset numeric">Offset</th>
            <th class="record-key">Key{formats.has('key') && ` (${formats.get('key')})`}</th>
            {columns.map((column) => (
              <th key={column} class="record-column" title={column}>
                <Text value={headingOf(column, columns)} />
              </th>
            ))}
            <th class="record-value">Value{formats.has('value') && ` (${formats.get('value')})`}</th>
          </tr>
        </thead>

        {/* Only a movement counts, so rows that appear under a resting mouse do not stop the list. */}
        <tbody onPointerMove={(event) => onHover(event.pointerType !== 'touch')} onPointerLeave={() => onHover(false)}>
          {entries.map((entry) =>
            isGap(entry) ? (
              <tr key={entry.cursor} class="record-gap">
                <td class="minor" />
                <td colSpan={4 + columns.length}>
                  {plural(entry.skipped, 'record')} not {isSearch(selection) ? 'searched' : 'shown'}.{' '}
                  <button type="button" class="link" onClick={() => onShowGap(entry)}>
                    {isSearch(selection) ? 'Search' : 'Show'}
                  </button>
                </td>
              </tr>
            ) : (
              <Row
                key={addressOf(entry)}
                record={entry}
                search={search}
                display={display}
                isSelected={addressOf(entry) === selected}
                isTabStop={entry === tabStop}
              />
            ),
          )}
        </tbody>
      </table>
    </div>
  );
}

export function focusRow(address: string): void {
  document.querySelector<HTMLElement>(`[data-record="${CSS.escape(address)}"]`)?.focus({ preventScroll: true });
}

export function timeOf({ timestamp, exactTimestamp }: ListedRecord): string {
  return exactTimestamp ?? (timestamp < 0 ? '–' : formatTime(timestamp, { milliseconds: true }));
}

export function Marks({ record }: { record: ListedRecord }): JSX.Element {
  return (
    <>
      {record.isDeleted && <Badge>deleted</Badge>}
      {record.transaction === 'aborted' && <Badge tone="bad">aborted</Badge>}
      {record.transaction === 'open' && <Badge tone="warn">open transaction</Badge>}
      {record.value === null && <Badge>tombstone</Badge>}
    </>
  );
}

interface RowProps {
  readonly record: ListedRecord;
  readonly search: string | undefined;
  readonly display: Display;
  readonly isSelected: boolean;
  readonly isTabStop: boolean;
}

function Row({ record, search, display, isSelected, isTabStop }: RowProps): JSX.Element {
  // Preact skips an element that it has rendered before, so a poll costs only as much as its new rows.
  return useMemo(() => {
    const address = addressOf(record);
    const open = (): void => {
      focusRow(address);
      setQuery({ record: address });
    };
    const isVoid = record.isDeleted || record.transaction === 'aborted';
    return (
      <tr class={isVoid ? 'muted' : ''} aria-current={isSelected ? 'true' : undefined} onClick={open}>
        <td class="minor muted">{timeOf(record)}</td>
        <td class="numeric muted">{record.partition}</td>
        <td class="numeric">
          <button
            type="button"
            data-record={address}
            tabIndex={isTabStop ? 0 : -1}
            aria-label={`Open offset ${record.offset} of partition ${record.partition}`}
          >
            {record.offset}
          </button>
        </td>
        <PartCell record={record} part="key" format={display.formats.get('key')} search={search} />
        {display.columns.map((column, index) => (
          <ColumnCell key={column} record={record} display={display} index={index} />
        ))}
        <PartCell record={record} part="value" format={display.formats.get('value')} search={search}>
          <Marks record={record} />
        </PartCell>
      </tr>
    );
  }, [record, search, display, isSelected, isTabStop]);
}
