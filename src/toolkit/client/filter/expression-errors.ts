/** Turns the CEL library's errors into messages that name the way out. */
import type { ASTNode, EvaluationError } from '@marcbachmann/cel-js';
import { closestName } from '../../../base/closest-name.ts';
import { quoted, shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { TestkitError } from '../../public/errors.ts';
import { HAS_ALIAS, VARIABLE_TYPES } from './environment.ts';

/** A valid CEL expression that a filter cannot use. */
export class UnsupportedExpression extends Error {
  readonly position: number;

  constructor(message: string, { start }: ASTNode) {
    super(message);
    this.position = start;
  }
}

/** All of the library's error classes have these fields. */
type CelError = Pick<EvaluationError, 'code' | 'summary' | 'range'>;

const EXCERPT_LENGTH = 30;
const TOKEN_NAMES: Readonly<Record<string, string>> = {
  RPAREN: 'a ")"',
  RBRACKET: 'a "]"',
  RBRACE: 'a "}"',
  COLON: 'a ":"',
  IDENTIFIER: 'a name',
};

function isCelError(error: unknown): error is CelError {
  return error instanceof Error && 'summary' in error;
}

/** Returns the error to throw for an expression that did not compile. */
export function invalidExpression(subject: string, text: string, error: unknown): unknown {
  const invalid = (position: number, problem: string, advice = ''): TestkitError => {
    const rest = text.slice(position).trim();
    const place = rest === '' ? 'its end' : `character ${position + 1} (${shortened(rest, EXCERPT_LENGTH)})`;
    const message = `${subject} is not valid at ${place}. ${shortened(problem)}. ${advice}`;
    return new TestkitError('OTTLA_INVALID_ARGUMENT', printable(message.trim()));
  };
  if (error instanceof UnsupportedExpression) return invalid(error.position, error.message);
  if (error instanceof RangeError) return invalid(0, 'It exceeds the limit of nested operators');
  if (!isCelError(error)) return error;
  const problem = plainSummary(error).replace(/^./, (letter) => letter.toUpperCase());
  return invalid(error.range?.start ?? 0, problem, adviceFor(text, error));
}

function adviceFor(text: string, { code, range }: CelError): string {
  const rest = text.slice(range?.start);
  const variables = Object.keys(VARIABLE_TYPES);
  if (code === 'unknown_variable') {
    const name = shortened(text.slice(range?.start, range?.end), EXCERPT_LENGTH);
    if (/\w-$/.test(text.slice(0, range?.start)))
      return 'Write a name with a hyphen in brackets, as in headers["trace-id"].';
    if (name === 'record') return 'Leave out "record.", as in value.total > 10.';
    const meant = closestName(name, variables);
    if (meant !== null) return `Did you mean ${meant}?`;
    return `Write a field as value.${name} and text as ${quoted(name)}. The variables are ${variables.join(', ')}.`;
  }
  if (rest.startsWith('=')) return 'Compare with == or !=, and match a pattern with matches("…").';
  if (/^(and\b|or\b|&|\|)/i.test(rest)) return 'Combine conditions with && and ||.';
  if (/^[“”‘’]/.test(rest)) return 'Use straight quotes.';
  if (code === 'limit_exceeded') return 'That is the limit of one expression.';
  if (code.includes('escape')) return 'Write a pattern as a raw string, as in matches(r"\\d+").';
  if (code === 'no_matching_overload') return 'Text has contains, startsWith, endsWith, matches, lowerAscii and size.';
  if (code === 'no_such_overload' && /\btime(stamp)?\b/.test(text)) {
    return 'Compare times as in time > timestamp("2026-01-31T12:00:00Z") or time > now - duration("10m").';
  }
  return 'The syntax is CEL, as in value.total > 10 && headers.source == "test".';
}

/** Returns a phrase without a full stop. */
export function reasonOf(message: string): string {
  return printable(shortened(message)).replace(/\.$/, '');
}

function plainSummary({ summary }: CelError): string {
  return shortened(summary)
    .replace(/dyn<([\w.]+)>/g, '$1')
    .replace(HAS_ALIAS, 'has')
    .replaceAll('google.protobuf.', '')
    .replace(/^Unexpected character: '\w'$/, 'an operator is missing')
    .replace(/^Unexpected token: \w+$/, 'a value is missing')
    .replace(/^Expected (\w+), got \w+$/, (_all, token: string) => `${TOKEN_NAMES[token] ?? token} is missing`)
    .replace('no such overload:', 'the types do not fit:')
    .replace('found no matching overload for', 'there is no function')
    .replace(/'map\.(contains|startsWith|endsWith)\(string\)'$/, '$&, so use valueText or keyText');
}
