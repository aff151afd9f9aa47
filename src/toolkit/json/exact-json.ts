/**
 * A JSON tree that keeps the digits of numbers and the order of names. JSON.parse rounds large numbers and reorders
 * numeric names. The functions here do not pause, so their callers limit the length of the text.
 *
 * docs/internals/dependencies.md says why the parser is built neither on JsonReader nor on a library.
 */
import { invisibleCharacter } from '../../base/phrases.ts';
import { runToCompletion } from '../../base/steps.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from './json-reader.ts';

export class JsonNumber {
  /** The number as it was written, such as `1.50` or `1e3`. */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type JsonObject = Map<string, Json>;
export type Json = null | boolean | string | JsonNumber | Json[] | JsonObject;

export interface ExactJsonOptions {
  readonly depthMax: number;
  /** Accepts the comments of Java, as Avro's parser does. */
  readonly comments?: boolean;
}

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const WORDS = Object.entries({ true: true, false: false, null: null });

/** Throws a JsonSyntaxError or a JsonLimitError. If a name is repeated, the last value takes the first one's place. */
export function parseExactJson(text: string, options: ExactJsonOptions): Json {
  return new Parser(text, options).document();
}

/** Whether `parseExactJson` would accept the UTF-8 text. It builds no tree. */
export function isJson(text: Buffer, depthMax: number): boolean {
  try {
    runToCompletion(assertJson(text, { depthMax }));
    return true;
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof JsonLimitError) return false;
    throw error;
  }
}

/** Returns the JSON text without whitespace. */
export function printExactJson(value: Json): string {
  if (value instanceof JsonNumber) return value.text;
  if (Array.isArray(value)) return `[${value.map(printExactJson).join(',')}]`;
  if (!(value instanceof Map)) return JSON.stringify(value);
  let members = '';
  for (const [name, item] of value) members += `${members && ','}${JSON.stringify(name)}:${printExactJson(item)}`;
  return `{${members}}`;
}

/** Returns a phrase such as "line 3, column 7". */
export function lineAndColumn(text: string, position: number): string {
  const lines = text.slice(0, position).split(/\r\n?|\n/);
  return `line ${lines.length}, column ${lines.at(-1)!.length + 1}`;
}

class Parser {
  readonly #text: string;
  readonly #options: ExactJsonOptions;
  #position = 0;

  constructor(text: string, options: ExactJsonOptions) {
    this.#text = text;
    this.#options = options;
  }

  document(): Json {
    const value = this.#value(0);
    if (this.#peek() !== undefined) throw this.#unexpected();
    return value;
  }

  #value(depth: number): Json {
    const first = this.#peek();
    if (first === '"') return this.#string();
    if (first !== '[' && first !== '{') return this.#scalar();
    const { depthMax } = this.#options;
    if (depth === depthMax) throw new JsonLimitError(`more than ${depthMax} levels of nesting`);
    this.#position++;
    return first === '[' ? this.#array(depth + 1) : this.#object(depth + 1);
  }

  #array(depth: number): Json[] {
    const items: Json[] = [];
    if (this.#accept(']')) return items;
    do items.push(this.#value(depth));
    while (this.#accept(','));
    this.#expect(']');
    return items;
  }

  #object(depth: number): JsonObject {
    const members: JsonObject = new Map();
    if (this.#accept('}')) return members;
    do {
      if (this.#peek() !== '"') throw this.#unexpected();
      const name = this.#string();
      this.#expect(':');
      members.set(name, this.#value(depth));
    } while (this.#accept(','));
    this.#expect('}');
    return members;
  }

  #string(): string {
    const text = this.#text;
    const start = this.#position++;
    let hasEscape = false;
    for (let code = text.charCodeAt(this.#position); code !== 0x22; code = text.charCodeAt(this.#position)) {
      if (code === 0x5c && this.#match(ESCAPE) !== null) hasEscape = true;
      else if (code >= 0x20 && code !== 0x5c) this.#position++;
      else throw this.#unexpected();
    }
    const end = ++this.#position;
    return hasEscape ? JSON.parse(text.slice(start, end)) : text.slice(start + 1, end - 1);
  }

  #scalar(): Json {
    const digits = this.#match(NUMBER);
    if (digits !== null) return new JsonNumber(digits);
    for (const [word, value] of WORDS) {
      if (!this.#text.startsWith(word, this.#position)) continue;
      this.#position += word.length;
      return value;
    }
    throw this.#unexpected();
  }

  #match(pattern: RegExp): string | null {
    const start = this.#position;
    pattern.lastIndex = start;
    if (!pattern.test(this.#text)) return null;
    this.#position = pattern.lastIndex;
    return this.#text.slice(start, this.#position);
  }

  /** Skips whitespace and comments, and returns the next character without consuming it. */
  #peek(): string | undefined {
    for (;;) {
      const next = this.#text[this.#position];
      if (next === ' ' || next === '\n' || next === '\r' || next === '\t') this.#position++;
      else if (next !== '/' || this.#options.comments !== true) return next;
      else if (this.#match(/\/\/[^\r\n]*/y) === null) this.#skipBlockComment();
    }
  }

  #skipBlockComment(): void {
    const end = this.#text[this.#position + 1] === '*' ? this.#text.indexOf('*/', this.#position + 2) : -1;
    if (end < 0) throw this.#unexpected();
    this.#position = end + 2;
  }

  #accept(character: string): boolean {
    if (this.#peek() !== character) return false;
    this.#position++;
    return true;
  }

  #expect(character: string): void {
    if (!this.#accept(character)) throw this.#unexpected();
  }

  #unexpected(): JsonSyntaxError {
    const [character] = this.#text.slice(this.#position, this.#position + 2);
    const what = character === undefined ? 'end' : (invisibleCharacter(character) ?? JSON.stringify(character));
    return new JsonSyntaxError(`unexpected ${what} at ${lineAndColumn(this.#text, this.#position)}`);
  }
}
