/**
 * Regular expressions of RE2's dialect, matched in linear time: what clients may send must not be able to hold the event loop.
 * That time is in proportion to the expression, too, whose counted repetitions are written out: 120 characters can come to
 * 48,000 instructions, and 300 ms for each name.
 */
import { loadPackage } from './packages.ts';
import { requireFrom } from './require.ts';

type Re2 = typeof import('re2js');

let loaded: Re2 | null = null;

/** 500 topics by their names come to 17,000 instructions. From 25,000 on RE2JS may have no room left for what it learns from one name to the next. */
const PROGRAM_SIZE_MAX = 20_000;
/** An escape, a counted repetition, or a character: none is longer than a few, or long texts would take long to look at. */
const tokens = /\\.|\{(\d{1,4})(?:,(\d{0,4}))?\}|./gs;

/** The message is the reason alone. */
export class ExpressionError extends Error {
  override name = 'ExpressionError';
}

/** Whether the whole of a text matches. Throws ExpressionError or PackageLoadError. */
export function compileExpression(expression: string): (text: string) => boolean {
  // Loaded when the first one comes, because most brokers never see one.
  loaded ??= loadPackage(
    { name: 're2js', consequence: 'regular expressions in subscriptions and filters cannot be used' },
    () => requireFrom(import.meta.url)('re2js') as Re2, // the package's own type
  );
  const { RE2JS, RE2JSSyntaxException } = loaded;
  // To compile so many takes as long as to match them.
  if (estimatedSize(expression) > PROGRAM_SIZE_MAX) throw new ExpressionError('expression too large');
  try {
    const compiled = RE2JS.compile(expression);
    if (compiled.programSize() > PROGRAM_SIZE_MAX) throw new ExpressionError('expression too large');
    return (text) => compiled.matches(text);
  } catch (error) {
    throw error instanceof RE2JSSyntaxException ? new ExpressionError(error.getDescription()) : error;
  }
}

/** Roughly: a character, a class or an escape is one, a group two more, and what is repeated counts as often. */
function estimatedSize(expression: string): number {
  /** Of the groups that are open, outermost first. */
  const sizes = [0];
  /** Of what a repetition would repeat. */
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
