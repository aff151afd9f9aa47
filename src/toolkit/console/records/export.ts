import { flagWith, operand } from '../../../base/suggestion.ts';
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
  /** Whether a limit has left out a record that matches. */
  readonly isCut?: boolean;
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
    if (page.cursor === null) return result;
    cursor = page.cursor;
    onProgress(result);
    if (result.count >= EXPORT_RECORDS_MAX || length >= EXPORT_LENGTH_MAX) break;
  }

  // The offsets that are left may have no match.
  for (let next: string | null = cursor; next !== null;) {
    const page = await read({ ...selection, cursor: next, limit: 1 });
    if (page.count > 0) return { ...result, isCut: true };
    next = page.cursor;
  }
  return result;
}

/** Returns the arguments of the command that prints all records of a selection, in the format of a download. */
export function consumeArguments({ topic, partition, search, filter, order, offset, timestamp }: Selection): string[] {
  const isForward = order === 'oldest';
  const bounds = [
    ...(offset === undefined ? [] : [`offset ${isForward ? '>=' : '<='} ${offset}`]),
    ...(filter === undefined ? [] : [offset === undefined ? filter : `(${filter})`]),
  ];
  const time = timestamp === undefined ? undefined : new Date(isForward ? timestamp : timestamp + 1).toISOString();
  return [
    'consume',
    ...operand(topic, [
      ...['--until-end', '--json', '--decode'],
      ...(partition === undefined ? [] : ['--partition', String(partition)]),
      ...(time === undefined ? [] : [isForward ? '--since' : '--until', time]),
      ...(bounds.length === 0 ? [] : flagWith('--filter', bounds.join(' && '))),
      ...(search === undefined ? [] : flagWith('--search', search)),
    ]),
  ];
}

function reversed(lines: string): string {
  return lines === '' ? '' : `${lines.split('\n').slice(0, -1).reverse().join('\n')}\n`;
}
