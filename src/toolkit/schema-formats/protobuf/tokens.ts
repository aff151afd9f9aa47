/** Splits the text of a .proto file into tokens, one at a time. */
import { invisibleCharacter, quoted } from '../../../base/phrases.ts';
import { lineAndColumn } from '../../json/exact-json.ts';
import { SchemaError } from '../parsed-schema.ts';
import type { DeclarationCount } from './declaration-count.ts';
import { unescaped } from './string-literals.ts';

/** The limit on a name with its package and its enclosing messages, and on the text of a number. */
export const NAME_LENGTH_MAX = 512;

const SPACE = /[ \t\r\n\f\v]+|\/\/[^\n]*/y;
const IDENTIFIER = /[A-Za-z_]\w*/y;
/** Kafka Connect derives packages from names such as `my-db.2024.orders`. */
const LOOSE_NAME = /\.?[\w-]+(?:\.[\w-]+)*/y;
const NUMBER = /0[xX][\da-fA-F]+|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fF]?/y;

/** Returns the value of a decimal, octal or hexadecimal literal, or null if the text is none. */
export function integerLiteral(text: string): bigint | null {
  const [, sign, digits] = /^(-?)(0[xX][\da-fA-F]+|0[0-7]*|[1-9]\d*)$/.exec(text) ?? [];
  if (digits === undefined) return null;
  const value = BigInt(/^0\d/.test(digits) ? `0o${digits}` : digits);
  return sign === '-' ? -value : value;
}

export class Tokens {
  /** The current token, which has not been consumed. The text of a string includes its quotes. */
  text = '';
  kind: 'identifier' | 'number' | 'string' | 'symbol' | 'end' = 'end';
  readonly declarations: DeclarationCount | undefined;
  readonly #source: string;
  #start = 0;
  #end: number;

  constructor(source: string, declarations?: DeclarationCount) {
    this.declarations = declarations;
    this.#source = source;
    this.#end = source.startsWith('\ufeff') ? 1 : 0;
    this.next();
  }

  /** Consumes the current token and returns its text. */
  next(): string {
    const consumed = this.text;
    this.#skipSpace();
    const first = this.#source[this.#start];
    if (first === undefined) this.kind = 'end';
    else if (first === '"' || first === "'") this.#scanString(first);
    else if (this.#match(IDENTIFIER)) this.kind = 'identifier';
    else if (this.#match(NUMBER)) this.kind = 'number';
    else {
      this.kind = 'symbol';
      this.#end += this.#source.codePointAt(this.#start)! > 0xffff ? 2 : 1;
    }
    this.text = this.#source.slice(this.#start, this.#end);
    if (this.kind === 'number' && this.#match(IDENTIFIER)) {
      // Only a part of a package may look like this.
      this.kind = 'symbol';
      this.text = this.#source.slice(this.#start, this.#end);
    }
    if (this.kind !== 'string') this.#checkLength(this.text);
    return consumed;
  }

  is(text: string): boolean {
    return this.text === text;
  }

  accept(text: string): boolean {
    if (this.text !== text) return false;
    this.next();
    return true;
  }

  expect(text: string): void {
    if (!this.accept(text)) throw this.expected(`"${text}"`);
  }

  identifier(what: string): string {
    if (this.kind !== 'identifier') throw this.expected(what);
    return this.next();
  }

  dottedName(what: string): string {
    let name = this.identifier(what);
    while (this.accept('.')) name = this.#checkLength(`${name}.${this.identifier(what)}`);
    return name;
  }

  typeName(what = 'a type'): string {
    let name = '';
    do {
      if (this.accept('.')) name += '.';
      this.#end = this.#start;
      if (!this.#match(LOOSE_NAME)) throw this.expected(what);
      name = this.#checkLength(name + this.#source.slice(this.#start, this.#end));
      this.next();
    } while (this.is('.'));
    return name;
  }

  integer(what: string, min: number, max: number): number {
    const value = integerLiteral((this.accept('-') ? '-' : '') + this.text);
    if (value === null) throw this.expected(what);
    if (value < min || value > max) throw this.error(`${what} must be from ${min} to ${max}`);
    this.next();
    return Number(value);
  }

  /** Adjacent literals form one string. */
  string(what: string): Buffer {
    const parts: Buffer[] = [];
    while (this.kind === 'string') {
      const bytes = unescaped(this.text.slice(1, -1));
      if (bytes === null) throw this.error('the string has an invalid escape sequence');
      parts.push(bytes);
      this.next();
    }
    if (parts.length === 0) throw this.expected(what);
    return Buffer.concat(parts);
  }

  expected(what: string): SchemaError {
    const invisible = invisibleCharacter(this.text);
    const token = invisible === null ? quoted(this.text) : `the ${invisible}`;
    return this.error(`expected ${what}, but found ${this.kind === 'end' ? 'the end of the text' : token}`);
  }

  error(problem: string): SchemaError {
    return new SchemaError(
      `The Protobuf schema is invalid at ${lineAndColumn(this.#source, this.#start)}: ${problem}.`,
    );
  }

  #checkLength(text: string): string {
    if (text.length <= NAME_LENGTH_MAX) return text;
    throw this.error(`a name or a number is longer than ${NAME_LENGTH_MAX} characters`);
  }

  #skipSpace(): void {
    for (;;) {
      this.#start = this.#end;
      if (this.#match(SPACE)) continue;
      if (!this.#source.startsWith('/*', this.#start)) return;
      const close = this.#source.indexOf('*/', this.#start + 2);
      if (close < 0) throw this.error('the comment is not closed');
      this.#end = close + 2;
    }
  }

  #scanString(quote: string): void {
    this.kind = 'string';
    for (this.#end++; this.#source[this.#end] !== quote; this.#end++) {
      if (this.#source[this.#end] === '\\') this.#end++;
      if ((this.#source[this.#end] ?? '\n') === '\n') throw this.error('the string is not closed on its line');
    }
    this.#end++;
  }

  #match(pattern: RegExp): boolean {
    pattern.lastIndex = this.#end;
    if (!pattern.test(this.#source)) return false;
    this.#end = pattern.lastIndex;
    return true;
  }
}
