/** Parses options. The value of an aggregate option is written in Protobuf's text format. */
import { DEPTH_MAX } from '../parsed-schema.ts';
import { type Option, type OptionEntry, type OptionValue, word } from './proto-file.ts';
import type { Tokens } from './tokens.ts';

/** Parses an `option` statement into `options`, if one follows. */
export function acceptOption(tokens: Tokens, options: Option[]): boolean {
  if (!tokens.accept('option')) return false;
  options.push(option(tokens));
  tokens.expect(';');
  return true;
}

/** Parses the options in square brackets, if there are any. */
export function bracketedOptions(tokens: Tokens): Option[] {
  const options: Option[] = [];
  if (!tokens.accept('[')) return options;
  do options.push(option(tokens));
  while (tokens.accept(','));
  tokens.expect(']');
  return options;
}

function option(tokens: Tokens): Option {
  const path: string[] = [];
  do {
    checkDepth(tokens, path.length);
    // `a.b = 1` is short for `a = { b: 1 }`, which has two values.
    if (path.length > 0) tokens.declarations?.add();
    if (tokens.accept('(')) {
      path.push(`(${tokens.typeName()})`);
      tokens.expect(')');
    } else path.push(tokens.identifier('the name of an option'));
  } while (tokens.accept('.'));
  tokens.expect('=');
  return { path, value: value(tokens, path.length) };
}

function value(tokens: Tokens, depth: number): OptionValue {
  checkDepth(tokens, depth);
  tokens.declarations?.add();
  if (tokens.kind === 'string') return { kind: 'string', bytes: tokens.string('a string') };
  if (tokens.accept('{')) return message(tokens, '}', depth);
  if (tokens.accept('<')) return message(tokens, '>', depth);
  if (tokens.accept('[')) return list(tokens, depth);
  const sign = tokens.accept('-') ? '-' : '';
  return word(sign + (tokens.kind === 'number' ? tokens.next() : tokens.dottedName('a value')));
}

function list(tokens: Tokens, depth: number): OptionValue {
  const items: OptionValue[] = [];
  while (!tokens.accept(']')) {
    items.push(value(tokens, depth + 1));
    if (!tokens.is(']')) tokens.expect(',');
  }
  return { kind: 'list', items };
}

function message(tokens: Tokens, close: string, depth: number): OptionValue {
  const entries: OptionEntry[] = [];
  while (!tokens.accept(close)) {
    const name = tokens.accept('[') ? extensionName(tokens) : tokens.identifier(`a field name or "${close}"`);
    if (!tokens.is('{') && !tokens.is('<') && !tokens.is('[')) tokens.expect(':');
    entries.push({ name, value: value(tokens, depth + 1) });
    if (!tokens.accept(',')) tokens.accept(';');
  }
  return { kind: 'message', entries };
}

/** A name with a slash is the type URL of an Any. */
function extensionName(tokens: Tokens): string {
  const name = tokens.typeName() + (tokens.accept('/') ? `/${tokens.dottedName('a type')}` : '');
  tokens.expect(']');
  return `[${name}]`;
}

function checkDepth(tokens: Tokens, depth: number): void {
  if (depth > DEPTH_MAX) throw tokens.error(`the option has more than ${DEPTH_MAX} levels of nesting`);
}
