/** Compares two texts line by line, with Myers's algorithm ("An O(ND) Difference Algorithm and Its Variations"). */

export interface DiffLine {
  readonly change: 'same' | 'removed' | 'added';
  readonly text: string;
}

export interface LineDiff {
  readonly lines: readonly DiffLine[];
  /** False if the search reached a limit. All lines from the first change to the last one then count as replaced. */
  readonly isMinimal: boolean;
}

/** The search's memory grows with the square of the number of edits. */
const EDITS_MAX = 2000;
const COMPARISONS_MAX = 10_000_000;
const CONTEXT_LINES = 3;

/** Lines are the same if their keys are. Such a line is returned as it is in `after`. */
export function diffLines(
  { before, after }: { before: readonly string[]; after: readonly string[] },
  keyOf = (line: string): string => line,
): LineDiff {
  // Numbers make the cost of a comparison independent of a line's length.
  const ids = new Map<string, number>();
  const idOf = (line: string): number => {
    const key = keyOf(line);
    if (!ids.has(key)) ids.set(key, ids.size);
    return ids.get(key)!;
  };
  const [a, b] = [before.map(idOf), after.map(idOf)];
  const shared = Math.min(a.length, b.length);
  let prefix = 0;
  while (prefix < shared && a[prefix] === b[prefix]) prefix++;
  let suffix = 0;
  while (prefix + suffix < shared && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  const edits = shortestEdits(a.slice(prefix, a.length - suffix), b.slice(prefix, b.length - suffix));
  const repeated = (change: DiffLine['change'], count: number) => new Array<DiffLine['change']>(count).fill(change);
  const changes = repeated('same', prefix).concat(
    edits ?? repeated('removed', a.length - prefix - suffix).concat(repeated('added', b.length - prefix - suffix)),
    repeated('same', suffix),
  );
  let [x, y] = [0, 0];
  const lines = changes.map((change) => {
    if (change !== 'added') x++;
    return { change, text: change === 'removed' ? before[x - 1]! : after[y++]! };
  });
  return { lines, isMinimal: edits !== null || prefix + suffix === shared };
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

/** Returns null at a limit. `reach[d][i]` is the furthest position in `a` after `d` edits, `i` of which are removals. */
function shortestEdits(a: readonly number[], b: readonly number[]): DiffLine['change'][] | null {
  const reach: Int32Array[] = [];
  let comparisons = 0;
  for (let edits = 0; edits <= EDITS_MAX; edits++) {
    const row = new Int32Array(edits + 1);
    reach.push(row);
    for (let removals = 0; removals <= edits; removals++) {
      const start = edits === 0 ? 0 : lastEdit(reach[edits - 1]!, removals).x;
      const shift = edits - 2 * removals;
      let x = start;
      while (x < a.length && a[x] === b[x + shift]) x++;
      row[removals] = x;
      if (x >= a.length && x + shift >= b.length) return pathOf(reach, removals);
      comparisons += x - start + 1;
      if (comparisons > COMPARISONS_MAX) return null;
    }
  }
  return null;
}

/** Chooses the edit that gets further, and returns the position in `a` after it. */
function lastEdit(previous: Int32Array, removals: number): { change: 'removed' | 'added'; x: number } {
  const [afterRemoval, afterAddition] = [(previous[removals - 1] ?? -2) + 1, previous[removals] ?? -1];
  return afterRemoval > afterAddition ? { change: 'removed', x: afterRemoval } : { change: 'added', x: afterAddition };
}

function pathOf(reach: readonly Int32Array[], allRemovals: number): DiffLine['change'][] {
  const changes: DiffLine['change'][] = [];
  let removals = allRemovals;
  for (let edits = reach.length - 1; edits >= 0; edits--) {
    const edit = edits === 0 ? null : lastEdit(reach[edits - 1]!, removals);
    for (let x = reach[edits]![removals]!; x > (edit?.x ?? 0); x--) changes.push('same');
    if (edit !== null) changes.push(edit.change);
    if (edit?.change === 'removed') removals--;
  }
  return changes.reverse();
}
