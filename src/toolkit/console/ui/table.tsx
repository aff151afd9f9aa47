import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from './format.ts';

export interface Column<Row> {
  /** An empty title is for a column of buttons. */
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** Aligns the column to the right. It is sorted in descending order first. */
  readonly isNumeric?: boolean;
  /** Makes the column sortable. */
  readonly sortBy?: (row: Row) => string | number;
  /** Hides the column in a narrow window. */
  readonly isMinor?: boolean;
}

export interface TableProps<Row> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
}

const ROWS_PER_STEP = 200;
/** It sorts "orders-2" before "orders-10". */
const naturalOrder = new Intl.Collator('en', { numeric: true });

/** A table that shows a limited number of rows, and more on request. */
export function Table<Row>({ label, columns, rows, keyOf }: TableProps<Row>): JSX.Element {
  const [order, setOrder] = useState<{ title: string; sign: number } | null>(null);
  const [limit, setLimit] = useState(ROWS_PER_STEP);

  const sortBy = columns.find(({ title }) => title === order?.title)?.sortBy;
  const sorted = order && sortBy ? rows.toSorted((a, b) => order.sign * compare(sortBy(a), sortBy(b))) : rows;

  const classOf = ({ isNumeric, isMinor, title }: Column<Row>): string =>
    `${isNumeric || title === '' ? 'numeric' : ''} ${isMinor ? 'minor' : ''}`;
  const heading = (column: Column<Row>): JSX.Element => {
    const { title } = column;
    const sign = order?.title === title ? order.sign : 0;
    const sort = (): void => setOrder({ title, sign: -sign || (column.isNumeric ? -1 : 1) });
    return (
      <th
        key={title}
        class={classOf(column)}
        aria-sort={sign === 0 ? undefined : sign > 0 ? 'ascending' : 'descending'}
      >
        {column.sortBy ? (
          <button type="button" onClick={sort}>
            {title}
          </button>
        ) : (
          title
        )}
      </th>
    );
  };

  return (
    <div class="card table">
      <table aria-label={label}>
        <thead>
          <tr>{columns.map(heading)}</tr>
        </thead>
        <tbody>
          {sorted.slice(0, limit).map((row) => (
            <tr key={keyOf(row)}>
              {columns.map((column) => (
                <td key={column.title} class={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <button type="button" class="link more" onClick={() => setLimit(limit + ROWS_PER_STEP)}>
          Show more ({formatCount(rows.length - limit)} left)
        </button>
      )}
    </div>
  );
}

function compare(a: string | number, b: string | number): number {
  if (typeof a === 'string' && typeof b === 'string') return naturalOrder.compare(a, b);
  return a < b ? -1 : a > b ? 1 : 0;
}
