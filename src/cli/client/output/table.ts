/** Formats rows as aligned columns for a terminal, or as tab-separated lines for a pipe. */
import { eastAsianWidth } from 'get-east-asian-width';
import { printable } from '../../../base/printable.ts';

/** A cell without a value is shown as a hyphen. */
export type Cell = string | number | null;

export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
}

/** Columns of numbers are aligned to the right. Control characters are escaped. */
export function alignedLines({ columns, rows }: Table): string[] {
  const texts = [columns, ...rows].map((row) => row.map((cell) => printable(cellText(cell))));
  const layout = columns.map((_, column) => ({
    width: texts.reduce((widest, row) => Math.max(widest, displayWidth(row[column]!)), 0),
    isNumeric: rows.some((row) => typeof row[column] === 'number'),
  }));
  return texts.map((row) =>
    row
      .map((text, column) => {
        const { width, isNumeric } = layout[column]!;
        const padding = ' '.repeat(width - displayWidth(text));
        return isNumeric ? padding + text : text + padding;
      })
      .join('  ')
      .trimEnd(),
  );
}

/** There is no heading, so that every line is a row. */
export function tabSeparatedLines({ rows }: Table): string[] {
  return rows.map((row) => row.map(cellText).join('\t'));
}

function cellText(cell: Cell): string {
  return cell === null || cell === '' ? '-' : String(cell);
}

let segmenter: Intl.Segmenter | undefined;

/** Returns the number of terminal columns that the text occupies. */
function displayWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  segmenter ??= new Intl.Segmenter();
  let width = 0;
  for (const { segment } of segmenter.segment(text)) {
    if (/^[\p{Mark}\p{Default_Ignorable_Code_Point}]+$/u.test(segment)) continue;
    width += /\p{Emoji_Presentation}|\p{Emoji}\ufe0f/u.test(segment) ? 2 : eastAsianWidth(segment.codePointAt(0)!);
  }
  return width;
}
