/** A cursor holds one position for each broker. Its text is safe in a URL and as the ID of a server-sent event. */

import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';

export interface Position {
  /** Changes when a broker starts without its earlier events, and so numbers them from 1 again. */
  readonly incarnation: string;
  readonly sequence: number;
}

export type Cursor = Map<number, Position>;

const CURSOR_LENGTH_MAX = 10_000;

export function positionText(nodeId: number, { incarnation, sequence }: Position): string {
  return `${nodeId}-${incarnation}-${sequence}`;
}

export function cursorText(cursor: Cursor): string {
  return [...cursor].map(([nodeId, position]) => positionText(nodeId, position)).join('_');
}

/** An empty text is the cursor before all events. */
export function parseCursor(text: string): Cursor {
  const cursor: Cursor = new Map();
  for (const part of text === '' ? [] : text.slice(0, CURSOR_LENGTH_MAX).split('_')) {
    const match = /^(\d{1,10})-([0-9a-z]{1,16})-(\d{1,15})$/.exec(part);
    if (match === null || text.length > CURSOR_LENGTH_MAX) {
      const message = `after must be the cursor that an earlier call returned, not ${quoted(text)}.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
    cursor.set(Number(match[1]), { incarnation: match[2]!, sequence: Number(match[3]) });
  }
  return cursor;
}
