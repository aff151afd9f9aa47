import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { formatCount, plural } from '../ui/format.ts';
import { visible } from './bytes.ts';
import { ColumnButton, type ColumnChoice } from './controls.tsx';
import { pathOf } from './field-paths.ts';
import { readableJson } from './json-escapes.ts';
import { type JsonNode, type JsonRow, treeOf, visibleRows } from './json-nodes.ts';

const CLOSED_LENGTH_MAX = 300;
const OPEN_LENGTH_MAX = 32_768;
const SUMMARY_LENGTH_MAX = 80;
const INDENT_LEVELS_MAX = 16;

export interface JsonTreeProps {
  readonly json: string;
  /** The same document with text in place of the numbers that are dates or times. */
  readonly formattedJson?: string | undefined;
  /** Lets the user choose fields as columns. `root` names the document in the filter language. */
  readonly columns?: (ColumnChoice & { readonly root: string }) | undefined;
}

/** Shows valid JSON with the keys of the WAI-ARIA tree pattern. The rows are a flat list, so depth costs no stack. */
export function JsonTree({ json, formattedJson, columns }: JsonTreeProps): JSX.Element {
  const root = useMemo(
    () => treeOf(readableJson(json), formattedJson && readableJson(formattedJson)),
    [json, formattedJson],
  );
  const tree = useRef<HTMLDivElement>(null);
  // The nodes are mutable, so each action stores a new object to render them again.
  const [cursor, setCursor] = useState<{ index: number } | null>(null);
  const rows = visibleRows(root);
  const current = Math.min(cursor?.index ?? 0, rows.length - 1);
  useLayoutEffect(() => {
    if (cursor !== null) (tree.current?.children[current] as HTMLElement | undefined)?.focus();
  }, [cursor]);

  const toggle = (index: number): void => {
    const { node, isRest } = rows[index]!;
    if (isRest) node.showMore();
    else if (node.isOpen) node.isOpen = false;
    else if (canOpen(node)) node.open();
    setCursor({ index });
  };
  const onKeyDown = (event: KeyboardEvent, index: number): void => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.target instanceof HTMLButtonElement && (event.key === 'Enter' || event.key === ' ')) return;
    const { node, isRest } = rows[index]!;
    const moveTo = (target: number): void => setCursor({ index: Math.max(0, Math.min(target, rows.length - 1)) });
    if (event.key === 'ArrowDown') moveTo(index + 1);
    else if (event.key === 'ArrowUp') moveTo(index - 1);
    else if (event.key === 'Home') moveTo(0);
    else if (event.key === 'End') moveTo(rows.length - 1);
    else if (event.key === 'Enter' || event.key === ' ') toggle(index);
    else if (event.key === 'ArrowRight') {
      if (isRest || !node.isOpen) toggle(index);
      else if (node.hasChildren) moveTo(index + 1);
    } else if (event.key === 'ArrowLeft') {
      if (!isRest && node.isOpen) toggle(index);
      else moveTo(rows.findIndex((row) => row.node === (isRest ? node : node.parent)));
    } else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <div ref={tree} class="value-body json-tree" role="tree" aria-label="JSON">
      {rows.map((row, index) => {
        const level = row.node.depth + (row.isRest ? 1 : 0);
        return (
          <div
            key={index}
            role="treeitem"
            aria-level={level + 1}
            aria-expanded={!row.isRest && canOpen(row.node) ? row.node.isOpen : undefined}
            tabIndex={index === current ? 0 : -1}
            style={{ marginLeft: `${Math.min(level, INDENT_LEVELS_MAX) * 14}px` }}
            // Dragging over a row to select its text also ends in a click.
            onClick={() => getSelection()?.isCollapsed !== false && toggle(index)}
            onKeyDown={(event) => onKeyDown(event, index)}
          >
            <RowContent {...row} />
            {columns && !row.isRest && level > 0 && (
              <ColumnButton path={pathOf(row.node, columns.root)} columns={columns} isTabStop={index === current} />
            )}
          </div>
        );
      })}
    </div>
  );
}

function canOpen(node: JsonNode): boolean {
  return node.hasChildren || node.source.length > CLOSED_LENGTH_MAX;
}

function RowContent({ node, isRest }: JsonRow): JSX.Element {
  if (isRest) {
    return <span class="json-rest">Show more ({formatCount(node.childCount - node.children.length)} left)</span>;
  }
  return (
    <>
      {node.name !== null && (
        <span class={node.parent?.kind === 'array' ? 'muted' : undefined}>
          <Source text={node.name} lengthMax={CLOSED_LENGTH_MAX} />:{' '}
        </span>
      )}
      {node.hasChildren ? (
        <span class="muted">{summaryOf(node)}</span>
      ) : node.kind === 'literal' && node.formatted.startsWith('"') ? (
        <>
          <time class="json-literal">{node.formatted.slice(1, -1)}</time> <span class="muted">({node.source})</span>
        </>
      ) : (
        <span class={`json-${node.kind}`}>
          <Source text={node.source} lengthMax={node.isOpen ? OPEN_LENGTH_MAX : CLOSED_LENGTH_MAX} />
        </span>
      )}
    </>
  );
}

function summaryOf(node: JsonNode): JSX.Element | string {
  if (node.isOpen) {
    return node.kind === 'array' ? `[${plural(node.childCount, 'item')}]` : `{${plural(node.childCount, 'key')}}`;
  }
  const start = visible(node.formatted.slice(0, SUMMARY_LENGTH_MAX).replace(/[\t\n\r]\s*/g, ' '));
  return <bdi dir="ltr">{node.formatted.length > SUMMARY_LENGTH_MAX ? `${start}…` : start}</bdi>;
}

function Source({ text, lengthMax }: { text: string; lengthMax: number }): JSX.Element {
  return (
    <>
      <bdi dir="ltr">{visible(text.slice(0, lengthMax))}</bdi>
      {text.length > lengthMax && <span class="muted">… {plural(text.length - lengthMax, 'more character')}</span>}
    </>
  );
}
