/** The regular expressions of `pattern` and `patternProperties`, which run on RE2 in linear time. */
import { compileSearch, ExpressionError, matchCost, type Search } from '../../../base/re2.ts';
import type { StepBudget } from './step-budget.ts';

export const PATTERN_LENGTH_MAX = 20_000;
const MATCH_COST_PER_STEP = 100;
/** The cost of an expression that RE2 refuses, which it may do after it has parsed all of it. */
const REFUSAL_STEPS = 200;

export class SchemaPattern {
  readonly source: string;
  /** Undefined before the first use, and null if RE2 cannot run the pattern. */
  #search: Search | null | undefined;
  /** Every budget pays for the compilation once, so that a result does not depend on what ran earlier. */
  #paidBy: StepBudget | null = null;

  constructor(source: string) {
    this.source = source;
  }

  /** Returns null if the pattern is skipped, because it has look-around or a backreference, or is too large for RE2. */
  test(text: string, budget: StepBudget): boolean | null {
    if (this.#search === undefined) this.#search = compile(this.source);
    const search = this.#search;
    if (this.#paidBy !== budget) {
      this.#paidBy = budget;
      budget.spend(search === null ? REFUSAL_STEPS + this.source.length : search.cost.size + search.cost.parsing);
    }
    budget.spend(search === null ? 1 : 1 + matchCost(search.cost, text) / MATCH_COST_PER_STEP);
    return search === null ? null : search.test(text);
  }
}

function compile(source: string): Search | null {
  // RE2 would read these backreferences as literal text.
  if (/\\(?:k<|[1-9])/.test(source.replaceAll('\\\\', ''))) return null;
  try {
    return compileSearch(source);
  } catch (error) {
    if (error instanceof ExpressionError) return null;
    throw error;
  }
}

/** Accepts the syntax of JavaScript and of Java. The expression is only parsed, and never runs on V8's engine. */
export function isPattern(source: string): boolean {
  if (source.length > PATTERN_LENGTH_MAX) return false;
  if (parses(source)) return true;
  return parses(
    source
      .replace(/\\[ux]\{[\da-f]{1,6}\}|[\u{10000}-\u{10ffff}]|\\Q.{0,200}?\\E/giu, '\\w')
      .replace(/\(\?[a-z-]{1,10}\)/gi, '')
      .replace(/\(\?(?:[a-z-]{1,10}:|>|P<\w{1,100}>)/gi, '(?:')
      .replace(/([*+?}])\+/g, '$1'),
  );
}

/** Java cannot parse `(?P<name>…)`, so only a schema that is already stored may have it. */
export function hasPythonGroup(source: string): boolean {
  return source.replace(/\\.|\[(?:\\.|[^\]\\])*\]?/gs, '_').includes('(?P<');
}

function parses(source: string): boolean {
  try {
    new RegExp(source);
    return true;
  } catch {
    return false;
  }
}
