/** Adds the findings of `explain` to the report of a failure. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { Timer } from '../../../base/clock.ts';
import { render, type Shell, type Wording } from '../../../base/suggestion.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ExplainOptions, Explanation, Finding } from '../../public/explain.ts';
import type { WaitCondition } from '../../public/groups.ts';
import type { PollTimeoutError } from '../polling.ts';
import { linesOf, withoutCommand } from './finding-text.ts';
import { lateReportLine, type Reported, relevantFindings, reportLinesOf, showsProblem } from './report-lines.ts';

const LIMIT_MS = 3000;
export const LATE = Symbol('late');

export interface Explainer {
  readonly timer: Timer;
  readonly limitMs?: number;
  /** The form of the commands in an error's message. */
  readonly shell?: Shell;
  /** Whether the report names the topics that a shortcut has created. */
  readonly namesShortcuts?: boolean;
  explain(options: ExplainOptions, signal: AbortSignal): Promise<Explanation | undefined>;
}

export interface ReportLines {
  readonly lines: string[];
  readonly hasProblem: boolean;
}

/** A terminal prints its lines separately, whereas it escapes the line breaks of any other message. */
export class ExplainedTimeoutError extends TestkitError {
  readonly #lines: readonly Wording[];

  constructor(lines: readonly Wording[], shell: Shell | undefined) {
    super('OTTLA_TIMEOUT', lines.map((line) => render(line, shell)).join('\n'));
    this.#lines = lines;
  }

  get lines(): readonly Wording[] {
    return this.#lines;
  }
}

/**
 * Returns the report about all groups, without the findings that have an `omitted` cause. It never rejects. The broker is
 * about to end, so the lines have no commands.
 */
export async function reportedFindings(explainer: Explainer, omitted: readonly string[]): Promise<ReportLines> {
  const explanation = await attempt(explainer, {});
  if (explanation.isLate) return { lines: [lateReportLine(explainer.limitMs ?? LIMIT_MS)], hasProblem: false };
  const findings = explanation.findings.filter(({ cause }) => !omitted.includes(cause)).map(withoutCommand);
  const reported = { ...explanation, findings };
  return { lines: reportLinesOf(reported).map((line) => render(line)), hasProblem: showsProblem(reported) };
}

/** Returns the error to throw in place of `timeout`. It never rejects. */
export async function explainedTimeout(
  explainer: Explainer & { facts(): Promise<readonly string[] | undefined> },
  condition: WaitCondition,
  timeout: PollTimeoutError,
): Promise<TestkitError> {
  const { group, filter, atLeast }: { group?: string; filter?: string; atLeast?: number } = condition;
  // Any group may be the one that should have written the records, but none explains a missing topic or leader.
  const isExplained = (group ?? filter ?? atLeast) !== undefined;
  const [facts = [], explanation] = await Promise.all([
    // The broker limits each part of the facts, so this longer limit applies only if it does not respond at all.
    within(explainer.timer, 2 * (explainer.limitMs ?? LIMIT_MS), explainer.facts).catch(() => undefined),
    isExplained ? attempt(explainer, group === undefined ? {} : { group }) : { findings: [] },
  ]);
  const { findings } = explanation;
  if (facts.length + findings.length === 0) return timeout;
  // The hint about commit intervals is a guess, which misleads once the cause is known.
  const first = findings.some(outlastsCommit) ? timeout.withoutGuess() : timeout.message;
  // The caller waited for a named group, so all its notes matter.
  const lines = group === undefined ? reportLinesOf(explanation) : linesOf(findings);
  return new ExplainedTimeoutError([first, ...facts, ...lines], explainer.shell);
}

function outlastsCommit({ cause, problem }: Finding): boolean {
  return problem || cause === 'started-at-latest' || cause === 'open-transaction';
}

/** An explanation that fails or is slow must not hide the original failure. */
async function attempt(
  { timer, limitMs = LIMIT_MS, namesShortcuts = false, explain }: Explainer,
  options: ExplainOptions,
): Promise<Reported & { isLate?: boolean }> {
  try {
    const explanation = await within(timer, limitMs, (signal) => explain({ ...options, relevant: true }, signal));
    const findings = relevantFindings(explanation?.findings ?? []);
    return { ...explanation, findings, ...(!namesShortcuts && { emptyAutoCreatedTopics: [] }) };
  } catch (error) {
    return { findings: [], isLate: error === LATE };
  }
}

/** Rejects with LATE after the time limit, even if the action ignores its signal. */
export async function within<T>(
  timer: Timer,
  limitMs: number,
  action: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const expired = new AbortController();
  const expiry = timer.schedule(limitMs, () => expired.abort(LATE));
  try {
    return await unlessAborted(action(expired.signal), expired.signal);
  } catch (error) {
    throw expired.signal.aborted ? LATE : error;
  } finally {
    expiry.cancel();
  }
}
