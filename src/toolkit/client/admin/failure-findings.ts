/** Adds the findings of `explain` to the report of a failure. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { Timer } from '../../../base/clock.ts';
import { render, type Shell, type Wording } from '../../../base/suggestion.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ExplainOptions, Explanation, Finding } from '../../public/explain.ts';
import type { WaitCondition } from '../../public/groups.ts';
import { linesOf, withoutCommand } from './finding-text.ts';
import type { PollTimeoutError } from './polling.ts';

const LIMIT_MS = 3000;

export interface Explainer {
  readonly timer: Timer;
  readonly limitMs?: number;
  /** The form of the commands in an error's message. */
  readonly shell?: Shell;
  explain(options: ExplainOptions, signal: AbortSignal): Promise<Explanation | undefined>;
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
 * Returns a line for each finding of any group, except for those with an `omitted` cause. It never rejects. The broker is
 * about to end, so the lines have no commands.
 */
export async function findingLines(explainer: Explainer, omitted: readonly string[]): Promise<string[]> {
  const findings = relevantFindings(await attempt(explainer, {}), 1).filter(({ cause }) => !omitted.includes(cause));
  return linesOf(findings.map(withoutCommand)).map((line) => render(line));
}

/** Returns the error to throw in place of `timeout`. It never rejects. */
export async function explainedTimeout(
  explainer: Explainer,
  condition: WaitCondition,
  timeout: PollTimeoutError,
): Promise<TestkitError> {
  const { group, filter, atLeast }: { group?: string; filter?: string; atLeast?: number } = condition;
  // Any group may be the one that should have written the records, but none explains a missing topic or leader.
  if ((group ?? filter ?? atLeast) === undefined) return timeout;
  // `ottla wait` may ask an older broker, which refuses the option `relevant`.
  const findings = relevantFindings(await attempt(explainer, group === undefined ? {} : { group }));
  if (findings.length === 0) return timeout;
  // The hint about commit intervals is a guess, which misleads once the cause is known.
  const first = findings.some(outlastsCommit) ? timeout.withoutGuess() : timeout.message;
  return new ExplainedTimeoutError([first, ...linesOf(findings)], explainer.shell);
}

/**
 * Leaves out the groups that have committed everything, if there are more than `wholeMax` findings. Such a group may explain
 * a failure by itself, but among many it probably belongs to a test that passed.
 */
export function relevantFindings(findings: readonly Finding[], wholeMax = 3): readonly Finding[] {
  // A group that found only aborted records has the same cause, but no command to read them again.
  const gotEverything = ({ cause, command }: Finding): boolean => cause === 'caught-up' && command !== undefined;
  const count = findings.filter((each) => !isInjected(each)).length;
  return count <= wholeMax ? findings : findings.filter((each) => !gotEverything(each));
}

function isInjected({ cause }: Finding): boolean {
  return cause === 'injected-error' || cause === 'initial-rebalance-delay';
}

function outlastsCommit({ cause, problem }: Finding): boolean {
  return problem || cause === 'started-at-latest' || cause === 'open-transaction';
}

/** An explanation that fails or is slow must not hide the original failure. */
async function attempt(
  { timer, limitMs = LIMIT_MS, explain }: Explainer,
  options: ExplainOptions,
): Promise<readonly Finding[]> {
  const expired = new AbortController();
  const expiry = timer.schedule(limitMs, () => expired.abort());
  try {
    const explanation = await unlessAborted(explain(options, expired.signal), expired.signal);
    return explanation?.findings ?? [];
  } catch {
    return [];
  } finally {
    expiry.cancel();
  }
}
