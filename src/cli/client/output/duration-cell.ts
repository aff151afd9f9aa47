import { formatRoughDuration } from '../../../toolkit/client/duration.ts';
import type { Output } from './output.ts';
import type { Cell } from './table.ts';

/** A terminal gets text such as `1m30s`, and a pipe gets milliseconds. */
export function durationCell({ isTerminal }: Output, durationMs: number | null): Cell {
  if (durationMs === null || !isTerminal) return durationMs;
  return formatRoughDuration(durationMs);
}
