/** Compares two texts line by line. */
import { diffArrays } from 'diff';

export interface DiffLine {
  readonly change: 'same' | 'removed' | 'added';
  readonly text: string;
}

export interface LineDiff {
  readonly lines: readonly DiffLine[];
  /** False if the search reached a limit. All lines from the first change to the last one then count as replaced. */
  readonly isMinimal: boolean;
}

/** The search blocks the page, and its memory grows with the square of the number of edits. */
const LIMITS = { maxEditLength: 2000, timeout: 1000 };
const CONTEXT_LINES = 3;

/** Lines are the same if their keys are. Such a line is returned as it is in `after`. */
export function diffLines(
  { before, after }: { before: readonly string[]; after: readonly string[] },
  keyOf = (line: string): string => line,
): LineDiff {
  const [a, b] = [before.map(keyOf), after.map(keyOf)];
  const shared = Math.min(a.length, b.length);
  let prefix = 0;
  while (prefix < shared && a[prefix] === b[prefix]) prefix++;
  let suffix = 0;
  while (prefix + suffix < shared && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  const edits = diffArrays(a.slice(prefix, a.length - suffix), b.slice(prefix, b.length - suffix), LIMITS);
  const repeated = (change: DiffLine['change'], count: number) => new Array<DiffLine['change']>(count).fill(change);
  const changes = repeated('same', prefix).concat(
    edits?.flatMap(({ added, removed, count }) => repeated(added ? 'added' : removed ? 'removed' : 'same', count)) ??
      repeated('removed', a.length - prefix - suffix).concat(repeated('added', b.length - prefix - suffix)),
    repeated('same', suffix),
  );
  let [x, y] = [0, 0];
  const lines = changes.map((change) => {
    if (change !== 'added') x++;
    return { change, text: change === 'removed' ? before[x - 1]! : after[y++]! };
  });
  return { lines, isMinimal: edits !== undefined || prefix + suffix === shared };
}

/** Replaces each run of lines that are far from any change with its length. */
export function withoutDistantLines(lines: readonly DiffLine[]): (DiffLine | number)[] {
  const rows: (DiffLine | number)[] = [];
  for (const [index, line] of lines.entries()) {
    const near = lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1);
    const last = rows.at(-1);
    if (near.some(({ change }) => change !== 'same')) rows.push(line);
    else if (typeof last === 'number') rows[rows.length - 1] = last + 1;
    else rows.push(1);
  }
  return rows;
}
