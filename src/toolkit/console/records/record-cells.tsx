/** The content of a row's cells. */
import type { ComponentChildren, JSX } from 'preact';
import type { BinaryFormat } from '../../../base/binary-formats.ts';
import type { BrowsedRecord, SearchMatch } from '../../public/browse.ts';
import { Badge } from '../ui/layout.tsx';
import { previewOfText } from '../values/bytes.ts';
import { columnOf, lineOf } from './content.ts';
import type { Display } from './display.ts';

export interface PartCellProps {
  readonly record: BrowsedRecord;
  readonly part: 'key' | 'value';
  readonly format: BinaryFormat | undefined;
  readonly search: string | undefined;
  /** Badges that precede the text. */
  readonly children?: ComponentChildren;
}

/** Headers have no column, so a match in a header precedes the value. */
export function PartCell({ record, part, format, search, children }: PartCellProps): JSX.Element {
  const { match, [part]: content } = record;
  const badges = (
    <>
      {children}
      {content?.decodeError !== undefined && format === undefined && <Badge>not decoded</Badge>}
    </>
  );
  const preview = content && <bdi>{highlighted(lineOf(content, format), search)}</bdi>;
  const isInHeader = part === 'value' && match?.field === 'header';
  return (
    <td class={`mono record-${part}`}>
      {match?.field === part || isInHeader ? (
        <span class="record-match">
          {badges}
          {isInHeader && <Badge>header</Badge>}
          <Match match={match} search={search}>
            {isInHeader && preview && <span class="muted"> · {preview}</span>}
          </Match>
        </span>
      ) : (
        <>
          {badges}
          {preview ?? (part === 'key' && <span class="muted">–</span>)}
        </>
      )}
    </td>
  );
}

export function ColumnCell({
  record,
  display,
  index,
}: {
  record: BrowsedRecord;
  display: Display;
  index: number;
}): JSX.Element {
  const text = columnOf(record, display, index);
  return <td class="mono">{text === null ? <span class="muted">–</span> : <bdi title={text}>{text}</bdi>}</td>;
}

interface MatchProps extends Pick<PartCellProps, 'search' | 'children'> {
  readonly match: SearchMatch;
}

/** The style sheet shortens the text on both sides, so that the match is visible in a cell of any width. */
function Match({ match, search, children }: MatchProps): JSX.Element {
  const line = (text: string): string => previewOfText(text, { isPrefix: false });
  const [text, after] = [line(match.text), line(match.after)];
  // The parts stay inline, because flex items would be copied with line breaks between them.
  return (
    <span class="match-line" style={{ '--match-width': widthOf(`${text}…`), '--after-width': widthOf(after) }}>
      <span class="match-before">
        <bdi dir="ltr">{line(match.before)}</bdi>
      </span>
      <mark dir="ltr">{text}</mark>
      <bdi dir="ltr">{highlighted(after, search)}</bdi>
      {children}
    </span>
  );
}

/** Estimates a width in a monospaced font, in which East Asian characters take up to two columns. */
function widthOf(text: string): string {
  return `${text.replace(/[\u1100-\ud7ff\uf900-\uffff]/g, '  ').length}ch`;
}

function highlighted(text: string, search: string | undefined): ComponentChildren {
  if (search === undefined) return text;
  const pattern = new RegExp(`(${search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')})`, 'iu');
  return text.split(pattern).map((part, index) => (index % 2 === 0 ? part : <mark key={index}>{part}</mark>));
}
