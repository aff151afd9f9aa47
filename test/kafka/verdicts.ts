// Compares results with the expected failures.

import type { CaseResult, MethodResult } from './results.ts';

export const FAILURE_KINDS = [
  'wording',
  'hash order',
  'inspects the JVM',
  'deviation',
  'race in the test',
  'fails on Kafka too',
] as const;
export type FailureKind = (typeof FAILURE_KINDS)[number];

export interface ExpectedFailure {
  readonly kind: FailureKind;
  /** For a deviation, this names the section of docs/reference/deviations.md that lists it. */
  readonly reason: string;
  /** Every error of the case must match the pattern of an entry that lists it, so a new fault cannot hide behind a known one. */
  readonly error: RegExp;
  /** The outcome depends on random ids or on timing, so a pass is accepted too. */
  readonly isIntermittent?: true;
  /** Methods by the name of their class without its package. `method-2` names one case of a parameterized method. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
}

export type Verdict =
  | { readonly outcome: 'passed' | 'disabled' | 'no-broker' }
  | { readonly outcome: 'expected failure'; readonly kind: FailureKind }
  | { readonly outcome: 'unexpected'; readonly problem: string };

export const simpleName = (className: string): string => className.slice(className.lastIndexOf('.') + 1);

export function judge(className: string, result: CaseResult, expected: readonly ExpectedFailure[]): Verdict {
  const names = [result.name, result.name.replace(/-\d+$/, '')];
  const entries = expected.filter(({ tests }) => tests[simpleName(className)]?.some((name) => names.includes(name)));
  const unexpected = (problem: string): Verdict => ({
    outcome: 'unexpected',
    problem: `${className} ${result.name} ${problem}`,
  });
  if (result.status !== 'failed') {
    const unmet = entries.find((entry) => entry.isIntermittent !== true);
    return unmet ? unexpected(`did not fail, but is listed with: ${unmet.reason}`) : { outcome: result.status };
  }
  const explanations = result.errors.map((error) => entries.find((entry) => entry.error.test(error)));
  const unexplained = result.errors.filter((_, index) => explanations[index] === undefined);
  // The last error is the one that ended the test.
  const last = explanations.at(-1);
  if (last === undefined || unexplained.length > 0) return unexpected(`failed: ${unexplained.join('\n    ')}`);
  return { outcome: 'expected failure', kind: last.kind };
}

/** Returns a line for each case of the method that did not end as expected. */
export function problemsOf(className: string, result: MethodResult, expected: readonly ExpectedFailure[]): string[] {
  return result.cases
    .map((one) => judge(className, one, expected))
    .flatMap((verdict) => (verdict.outcome === 'unexpected' ? [verdict.problem] : []));
}

/** Returns a line for each listed test that a complete run of the class did not contain. */
export function staleEntriesOf(
  className: string,
  results: readonly MethodResult[],
  expected: readonly ExpectedFailure[],
): string[] {
  const names = new Set(results.flatMap(({ method, cases }) => [method, ...cases.map(({ name }) => name)]));
  return expected
    .flatMap(({ tests }) => tests[simpleName(className)] ?? [])
    .filter((name) => !names.has(name))
    .map((name) => `${className} has no test ${name}, which is listed as an expected failure`);
}
