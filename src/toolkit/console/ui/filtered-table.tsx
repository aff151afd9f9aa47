import type { ComponentChildren, JSX } from 'preact';
import { setQuery, useRoute } from '../shell/route.ts';
import { formatCount, plural } from './format.ts';
import { Empty } from './layout.tsx';
import { Table, type TableProps } from './table.tsx';
import { containsWords } from './word-search.ts';

export interface FilteredTableProps<Row> extends TableProps<Row> {
  /** What one row is, such as "user". */
  readonly noun: string;
  /** Returns the texts that the filter searches. */
  readonly textsOf: (row: Row) => readonly (string | null | undefined)[];
  /** Returns the buttons above the table. `matches` is empty without a filter. */
  readonly actions?: (matches: readonly Row[]) => ComponentChildren;
  /** Explains a list without rows. */
  readonly children: ComponentChildren;
}

/** A table below a filter, which is the `search` parameter of the URL. */
export function FilteredTable<Row>(props: FilteredTableProps<Row>): JSX.Element {
  const { noun, textsOf, actions, children, rows, ...table } = props;
  const search = useRoute().query.get('search') ?? '';
  const isFiltered = search.trim() !== '';
  const shown = isFiltered ? rows.filter((row) => containsWords(search, textsOf(row))) : rows;
  return (
    <>
      <div class="row">
        <input
          type="search"
          aria-label={`Filter ${noun}s`}
          placeholder={`Filter ${noun}s`}
          value={search}
          onInput={(event) => setQuery({ search: event.currentTarget.value })}
        />
        <span class="row end">
          <span class="muted">
            {isFiltered && `${formatCount(shown.length)} of `}
            {plural(rows.length, noun)}
          </span>
          {actions?.(isFiltered ? shown : [])}
        </span>
      </div>
      {rows.length === 0 && children}
      {rows.length > 0 && shown.length === 0 && <Empty title={`No ${noun} matches the filter`} />}
      {shown.length > 0 && <Table {...table} rows={shown} />}
    </>
  );
}
