import type { ExportPage, PageOptions } from '../../public/browse.ts';
import type { Selection } from './feed.ts';

export const EXPORT_RECORDS_MAX = 10_000;
/** The limit is in UTF-16 code units, and is checked after each page. */
export const EXPORT_LENGTH_MAX = 64 * 1024 * 1024;
const PAGE_SIZE = 500;

export interface Export {
  /** Pieces of the file, which has the oldest record first, so that producing it again keeps the order. */
  readonly pieces: readonly string[];
  readonly count: number;
  /** The offsets that were read, and those that are left. */
  readonly scanned: number;
  readonly remaining: number;
  readonly unavailable: readonly number[];
}

/** Collects whole records in the order of a selection, up to the limits. */
export async function exportRecords(
  selection: Selection,
  read: (options: PageOptions) => Promise<ExportPage>,
  onProgress: (partial: Export) => void,
): Promise<Export> {
  let result: Export = { pieces: [], count: 0, scanned: 0, remaining: 0, unavailable: [] };
  let cursor: string | undefined;
  let length = 0;
  for (;;) {
    const page = await read({ ...selection, cursor, limit: Math.min(PAGE_SIZE, EXPORT_RECORDS_MAX - result.count) });
    length += page.lines.length;
    result = {
      pieces: selection.order === 'oldest' ? [...result.pieces, page.lines] : [reversed(page.lines), ...result.pieces],
      count: result.count + page.count,
      scanned: result.scanned + page.scanned,
      remaining: page.remaining,
      unavailable: [...new Set([...result.unavailable, ...page.unavailable])],
    };
    if (page.cursor === null || result.count >= EXPORT_RECORDS_MAX || length >= EXPORT_LENGTH_MAX) return result;
    cursor = page.cursor;
    onProgress(result);
  }
}

function reversed(lines: string): string {
  return lines === '' ? '' : `${lines.split('\n').slice(0, -1).reverse().join('\n')}\n`;
}
