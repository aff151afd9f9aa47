/**
 * Regular expressions in RE2 syntax. They match in linear time, so an expression from a client cannot block the event
 * loop through backtracking. However, a short expression can still be slow: `(.?){1000}` keeps thousands of instructions
 * active at every character, and parsing `(?i)[B-\x{1E942}]` visits 125,000 code points. An expression is therefore
 * checked against three limits before it is compiled (re2-cost.ts).
 */
import { loadPackage } from './packages.ts';
import { type ExpressionCost, estimateCost } from './re2-cost.ts';
import { requireFrom } from './require.ts';

type Re2 = typeof import('re2js');

export type Pattern = ReturnType<Re2['RE2JS']['compile']>;

let loaded: Re2 | null = null;

/**
 * The maximum number of instructions in a compiled expression. The limit is high enough for an alternation of 500 topic
 * names, which needs 17,000 instructions. It stays below 25,000 because, from that size on, RE2JS may have no memory
 * left for the states that it caches between matches.
 */
const PROGRAM_SIZE_MAX = 20_000;
const PARSING_MAX = 25_000;
/** `.*(a|b|…)` with 500 topic names has a width of about 1,500. */
const WIDTH_MAX = 2500;
/** Any accepted expression can be matched against any topic name, which has at most 249 characters. */
const MATCH_COST_MAX = PROGRAM_SIZE_MAX + 250 * WIDTH_MAX;
/** RE2JS has these limits, but its error names neither. */
const NESTING_LIMIT = 'the limit is 250 nested groups, or 1000 nested operators';
/**
 * An alternative that never matches. It keeps RE2JS from building a one-pass program for an expression that starts with
 * `^`, which takes cubic time: half a second for 600 characters.
 */
const NEVER = String.raw`\b\B|`;

/** An invalid or oversized expression. The message holds only the reason, not the expression. */
export class ExpressionError extends Error {
  override name = 'ExpressionError';
}

/**
 * Returns a function that tests whether a whole string matches. Throws ExpressionError or PackageLoadError. The function
 * throws an ExpressionError if the string is too long for this expression, which a topic name never is.
 */
export function compileExpression(expression: string): (text: string) => boolean {
  const cost = checkedCost(expression);
  const pattern = compile(NEVER + expression);
  return (text) => {
    if (matchCost(cost, text) <= MATCH_COST_MAX) return pattern.matches(text);
    const lengthMax = Math.floor((MATCH_COST_MAX - cost.size) / cost.width);
    throw new ExpressionError(`an expression this complex is limited to texts of ${lengthMax} characters`);
  };
}

/** Returns the compiled expression, for a caller that needs its groups. Throws ExpressionError or PackageLoadError. */
export function compilePattern(expression: string): Pattern {
  checkedCost(expression);
  return compile(expression);
}

export interface Search {
  readonly cost: ExpressionCost;
  /** Whether any part of the text matches. The caller limits the work, which `matchCost` gives. */
  test(text: string): boolean;
}

/** Compiles an expression in JavaScript's syntax. Throws ExpressionError or PackageLoadError. */
export function compileSearch(source: string): Search {
  return compileRe2Search(library().RE2JS.translateRegExp(source));
}

/** Like `compileSearch`, for an expression in RE2's own syntax. */
export function compileRe2Search(expression: string): Search {
  const { size, parsing, width } = checkedCost(expression);
  const pattern = compile(NEVER + expression);
  // A match can start at any character, unless the whole expression is anchored.
  const isAnchored = /^\^(?![*?{])[^|]*$/.test(expression);
  const cost = { size, parsing, width: 1 + (isAnchored ? width : estimateCost(`.*(?:${expression})`).width) };
  return { cost, test: (text) => pattern.test(text) };
}

/** An upper bound on the instructions that matching `text` runs. */
export function matchCost({ size, width }: ExpressionCost, text: string): number {
  return size + width * text.length;
}

function checkedCost(expression: string): ExpressionCost {
  const cost = estimateCost(expression);
  if (cost.size > PROGRAM_SIZE_MAX) throw tooLarge();
  if (cost.parsing > PARSING_MAX) {
    throw new ExpressionError(
      `expression too large: the limit is the parsing time of ${PARSING_MAX} literal characters, and Unicode classes, ` +
        'wide case-insensitive ranges and deep nesting each take the time of many',
    );
  }
  if (cost.width > WIDTH_MAX) {
    throw new ExpressionError(
      `expression too large: the limit is ${WIDTH_MAX} RE2 instructions in or after optional and repeated parts`,
    );
  }
  return cost;
}

function library(): Re2 {
  // The library is loaded on first use, because most brokers never see a regular expression.
  loaded ??= loadPackage(
    { name: 're2js', consequence: 'regular expressions in subscriptions and filters cannot be used' },
    () => requireFrom(import.meta.url)('re2js') as Re2, // the package's own type
  );
  return loaded;
}

function compile(expression: string): Pattern {
  const { RE2JS, RE2JSSyntaxException } = library();
  try {
    const compiled = RE2JS.compile(expression);
    if (compiled.programSize() > PROGRAM_SIZE_MAX) throw tooLarge();
    return compiled;
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    const reason = error.getDescription();
    throw new ExpressionError(reason === 'expression nests too deeply' ? `${reason}: ${NESTING_LIMIT}` : reason);
  }
}

function tooLarge(): ExpressionError {
  return new ExpressionError(`expression too large: the limit is ${PROGRAM_SIZE_MAX} RE2 instructions`);
}
