/** The layout of the tables and errors of `kafka-consumer-groups`, which scripts parse. */

/** A title, a width and a cell. A width of `{ min }` grows to fit the cells. A missing cell is printed as a dash. */
type Column<Row> = readonly [
  string,
  number | { readonly min: number },
  (row: Row) => string | number | boolean | undefined,
];

export const FITTED = { min: 15 };

/** The Java client's messages. Scripts search for them, because the exit code is 0. */
export const REFUSALS: Readonly<Record<string, string>> = {
  GROUP_ID_NOT_FOUND: 'The group id does not exist.',
  NON_EMPTY_GROUP: 'The group is not empty.',
  GROUP_AUTHORIZATION_FAILED: 'Group authorization failed.',
  TOPIC_AUTHORIZATION_FAILED: 'Topic authorization failed.',
  UNKNOWN_TOPIC_OR_PARTITION: 'This server does not host this topic-partition.',
  GROUP_SUBSCRIBED_TO_TOPIC: 'The group is still subscribed to the topic.',
};

/** Leaves out the columns that are `false`. */
export function tableLines<Row>(rows: readonly Row[], columns: readonly (Column<Row> | false)[]): string[] {
  const padded = columns
    .filter((column) => column !== false)
    .map(([title, width, cellOf]) => {
      const cells = [title, ...rows.map((row) => String(cellOf(row) ?? '-'))];
      const length =
        typeof width === 'number' ? width : cells.reduce((max, cell) => Math.max(max, cell.length), width.min);
      return cells.map((cell) => cell.padEnd(length));
    });
  return padded[0]!.map((_, line) => padded.map((cells) => cells[line]).join(' '));
}

export function errorLines(message: string): string[] {
  return ['', `Error: ${message}`];
}
