// summary.tsv, which has one line for each class: the commit on which it last ran to its end, and its cases by outcome.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { CaseResult } from './results.ts';
import { type ExpectedFailure, FAILURE_KINDS, judge } from './verdicts.ts';

export const OUTCOMES = ['passed', ...FAILURE_KINDS, 'unexpected', 'disabled', 'no-broker'] as const;

export interface ClassSummary {
  readonly className: string;
  readonly commit: string;
  /** The number of cases for each of OUTCOMES. */
  readonly counts: readonly number[];
}

export function countsOf(
  className: string,
  cases: readonly CaseResult[],
  expected: readonly ExpectedFailure[],
): number[] {
  const outcomes = cases
    .map((result) => judge(className, result, expected))
    .map((verdict) => (verdict.outcome === 'expected failure' ? verdict.kind : verdict.outcome));
  return OUTCOMES.map((outcome) => outcomes.filter((each) => each === outcome).length);
}

export function readSummary(path: string): ClassSummary[] {
  const [, ...lines] = existsSync(path) ? readFileSync(path, 'utf8').trim().split(/\r?\n/) : [];
  return lines.map((line): ClassSummary => {
    const [className = '', commit = '', ...counts] = line.split('\t');
    return { className, commit, counts: counts.map(Number) };
  });
}

/** Replaces the lines of these classes, and returns all lines. */
export function updateSummary(path: string, updates: readonly ClassSummary[]): ClassSummary[] {
  const all = [...new Map([...readSummary(path), ...updates].map((each) => [each.className, each])).values()];
  const rows = all.map(({ className, commit, counts }) => [className, commit, ...counts].join('\t')).sort();
  writeFileSync(path, `${[['class', 'commit', ...OUTCOMES].join('\t'), ...rows].join('\n')}\n`);
  return all;
}
