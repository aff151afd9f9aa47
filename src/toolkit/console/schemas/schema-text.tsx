/** Shows the text of a schema, or the difference between two. Layout blocks the tab, so both grow in steps. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatCount, plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { visible } from '../values/bytes.ts';
import { type DiffLine, withoutDistantLines } from './line-diff.ts';
import { diffSchemas, readableText, type SchemaContent } from './schema-lines.ts';

const LINES_PER_STEP = 1000;
const LINE_LENGTH_MAX = 10_000;

export function SchemaText({ content }: { content: SchemaContent }): JSX.Element {
  const rows = useMemo(
    () =>
      readableText(content)
        .split('\n')
        .map((text): DiffLine => ({ change: 'same', text })),
    [content.type, content.schema],
  );
  return <Lines rows={rows} />;
}

/** Neither schema may change while this is shown. */
export function SchemaDiff({ before, after }: { before: SchemaContent; after: SchemaContent }): JSX.Element {
  const [{ lines, isMinimal }] = useState(() => diffSchemas({ before, after }));
  const [isExpanded, setExpanded] = useState(false);
  const [added, removed] = useMemo(
    () => ['added', 'removed'].map((wanted) => lines.filter(({ change }) => change === wanted).length),
    [lines],
  );
  const rows = useMemo(() => (isExpanded ? lines : withoutDistantLines(lines)), [lines, isExpanded]);
  if (added === 0 && removed === 0) return <Notice>These versions have the same text and references.</Notice>;
  return (
    <>
      {!isMinimal && (
        <Notice>The versions differ too much to match their lines, so the changed part is shown as replaced.</Notice>
      )}
      <Lines rows={rows} isDiff onExpand={() => setExpanded(true)} />
      <p class="muted">
        {plural(added!, 'line')} added, {formatCount(removed)} removed.
      </p>
    </>
  );
}

interface LinesProps {
  /** A number stands for that many hidden lines. */
  readonly rows: readonly (DiffLine | number)[];
  readonly isDiff?: boolean;
  readonly onExpand?: () => void;
}

function Lines({ rows, isDiff = false, onExpand }: LinesProps): JSX.Element {
  const [limit, setLimit] = useState(LINES_PER_STEP);
  const shown = useMemo(
    () =>
      rows.slice(0, limit).map((row, index) => {
        if (typeof row === 'number') {
          return (
            <button key={index} type="button" class="link" onClick={onExpand}>
              {plural(row, 'unchanged line')}
            </button>
          );
        }
        const Line = ({ same: 'div', removed: 'del', added: 'ins' } as const)[row.change];
        const rest = row.text.length - LINE_LENGTH_MAX;
        return (
          <Line key={index}>
            {visible(row.text.slice(0, LINE_LENGTH_MAX))}
            {rest > 0 && <span class="muted">… {plural(rest, 'more character')}</span>}
          </Line>
        );
      }),
    [rows, limit],
  );
  return (
    <div class="card">
      <div class={`schema-text mono ${isDiff ? 'schema-diff' : ''}`}>{shown}</div>
      {rows.length > limit && (
        <button type="button" class="link more" onClick={() => setLimit(limit + LINES_PER_STEP)}>
          Show more ({plural(rows.length - limit, 'line')} left)
        </button>
      )}
    </div>
  );
}
