// Derives the required targets and the aims of the start benchmark from its medians.
import type { BenchRow } from '../harness/bench.ts';
import { ROWS } from './scenarios.ts';

/** A start may be no slower than in the last release. This allows for the noise of a median. */
const RELEASE_RATIO_MAX = 1.1;

/** The medians of one build, by row name. */
export type Medians = ReadonlyMap<string, number>;

/** Returns a row for each target whose figures were all measured. */
export function targetRows(tree: Medians, baseline: Medians | undefined): BenchRow[] {
  const own = (row: string) => tree.get(row) ?? Number.NaN;
  const relative = (row: string) => own(row) / (baseline?.get(row) ?? Number.NaN);
  const targets: [name: string, value: number, target: number, unit: string][] = [
    ['required: the command, relative to the last release', relative(ROWS.command), RELEASE_RATIO_MAX, '×'],
    [
      'required: the first embedded start, relative to the last release',
      relative(ROWS.firstStart),
      RELEASE_RATIO_MAX,
      '×',
    ],
    ['aim: the command, relative to an empty program', own(ROWS.command) / own(ROWS.emptyProgram), 2, '×'],
    ['aim: a second start', own(ROWS.secondStart), 10, 'ms'],
    ['aim: the first reset', own(ROWS.firstReset), 10, 'ms'],
    ['aim: a second reset', own(ROWS.secondReset), 10, 'ms'],
    ["aim: the broker's share of the first round trip", own(ROWS.brokerShare), 20, 'ms'],
    ['aim: idle memory above an empty program', own(ROWS.idleMemory) - own(ROWS.emptyMemory), 15, 'MB'],
  ];
  return targets
    .map(([name, value, target, unit]) => ({ name, value, unit, target }))
    .filter(({ value }) => !Number.isNaN(value));
}

/** The upper bounds of measured rows. */
export const LIMITS: ReadonlyMap<string, number> = new Map([
  [ROWS.emptyDirectory, 200],
  [ROWS.idleMemory, 80],
]);
