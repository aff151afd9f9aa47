/**
 * Regular expressions in RE2 syntax. They match in linear time, so an expression from a client cannot block the event
 * loop through backtracking. However, matching time also grows with the size of the compiled program, and counted
 * repetitions such as `a{100}` are expanded in that program. An expression of 120 characters can compile to 48,000
 * instructions and take 300 ms to match one name. The program size is therefore limited.
 */
import { loadPackage } from './packages.ts';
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
/**
 * Matches an escape, a counted repetition or one character. Every token is short, so that scanning a long expression
 * stays fast.
 */
const tokens = /\\.|\{(\d{1,4})(?:,(\d{0,4}))?\}|./gs;

/** An invalid or oversized expression. The message holds only the reason, not the expression. */
export class ExpressionError extends Error {
  override name = 'ExpressionError';
}

/** Returns a function that tests whether a whole string matches. Throws ExpressionError or PackageLoadError. */
export function compileExpression(expression: string): (text: string) => boolean {
  const pattern = compilePattern(expression);
  return (text) => pattern.matches(text);
}

/** Returns the compiled expression, for a caller that needs its groups. Throws ExpressionError or PackageLoadError. */
export function compilePattern(expression: string): Pattern {
  // The library is loaded on first use, because most brokers never see a regular expression.
  loaded ??= loadPackage(
    { name: 're2js', consequence: 'regular expressions in subscriptions and filters cannot be used' },
    () => requireFrom(import.meta.url)('re2js') as Re2, // the package's own type
  );
  const { RE2JS, RE2JSSyntaxException } = loaded;
  // Reject an oversized expression before compiling it, because compiling a large program is as slow as running it.
  if (estimatedSize(expression) > PROGRAM_SIZE_MAX) throw new ExpressionError('expression too large');
  try {
    const compiled = RE2JS.compile(expression);
    if (compiled.programSize() > PROGRAM_SIZE_MAX) throw new ExpressionError('expression too large');
    return compiled;
  } catch (error) {
    throw error instanceof RE2JSSyntaxException ? new ExpressionError(error.getDescription()) : error;
  }
}

/**
 * Estimates the program size. A character, class or escape counts as 1, a group adds 2, and a counted repetition
 * multiplies its operand.
 */
function estimatedSize(expression: string): number {
  /** The sizes of the open groups, outermost first. */
  const sizes = [0];
  /** The size of the previous item, to which a repetition would apply. */
  let last = 0;
  let inClass = false;
  for (const [token, least, most] of expression.matchAll(tokens)) {
    if (inClass) {
      inClass = token !== ']';
      continue;
    }
    if (token === '(') {
      sizes.push(2);
      continue;
    }
    inClass = token === '[';
    if (token === ')') last = sizes.length > 1 ? sizes.pop()! : 0;
    else if (least === undefined) last = 1;
    else last *= Math.max(1, Number(most || least)) - 1;
    sizes[sizes.length - 1]! += last;
  }
  return sizes.reduce((total, size) => total + size);
}
