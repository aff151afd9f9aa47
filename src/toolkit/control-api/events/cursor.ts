/** A cursor holds one position for each broker. Its text is safe in a URL and as the ID of a server-sent event. */

import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';

export interface Position {
  /** Changes when a broker starts without its earlier events, and so numbers them from 1 again. */
  readonly incarnation: string;
  readonly sequence: number;
}

export interface Cursor {
  readonly positions: Map<number, Position>;
  /** The events of a broker without a position begin at this time. The fixtures of other languages also write this part. */
  sinceMs: number;
  /** Only the cursor of a mark has this. */
  markId?: string;
}

const CURSOR_LENGTH_MAX = 10_000;

export function positionText(nodeId: number, { incarnation, sequence }: Position): string {
  return `${nodeId}-${incarnation}-${sequence}`;
}

export function cursorText({ positions, sinceMs, markId }: Cursor): string {
  const parts = [...positions].map(([nodeId, position]) => positionText(nodeId, position));
  if (sinceMs > 0) parts.push(`t${sinceMs}`);
  if (markId !== undefined) parts.push(`m${markId}`);
  return parts.join('_');
}

/** An empty text is the cursor before all events. */
export function parseCursor(text: string): Cursor {
  const cursor: Cursor = { positions: new Map(), sinceMs: 0 };
  for (const part of text === '' ? [] : text.slice(0, CURSOR_LENGTH_MAX).split('_')) {
    const match = /^(?:(\d{1,10})-([0-9a-z]{1,16})-(\d{1,15})|t(\d{1,15})|m([0-9a-f]{12}))$/.exec(part);
    if (match === null || text.length > CURSOR_LENGTH_MAX) {
      const message = `after must be the cursor that an earlier call returned, not ${quoted(text)}.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
    if (match[4] !== undefined) cursor.sinceMs = Number(match[4]);
    else if (match[5] !== undefined) cursor.markId = match[5];
    else cursor.positions.set(Number(match[1]), { incarnation: match[2]!, sequence: Number(match[3]) });
  }
  return cursor;
}
