/** Reads YAML by the shape that each value must have, so `3.10` and `007` stay text where text is expected. */
import { dirname, resolve } from 'node:path';
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { nearestName } from '../../base/closest-name.ts';
import { printable } from '../../base/printable.ts';
import { decodeTextFile, undecodableLine } from '../../base/text-file.ts';
import { invalidOption } from '../checked-options.ts';
import { PATH, type Shape } from './fields.ts';

const ALIASES_MAX = 1000;
const EXPANDED_LENGTH_MAX = 16 * 1024 * 1024;
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;

export class YamlFile {
  /** The line of each value, by a key such as `topics/0/name`. */
  readonly lines = new Map<string, number>();
  readonly #path: string;
  readonly #counter = new LineCounter();
  readonly #document: Document;
  #aliases = 0;
  #expandedLength = 0;

  constructor(path: string, bytes: Buffer) {
    this.#path = path;
    const text = decodeTextFile(bytes)?.replace(/\r*\n|\r/g, '\n');
    if (text === undefined) this.fail(undecodableLine(bytes), 'This is not UTF-8 or UTF-16. Save the file as UTF-8.');
    const pasted = text.split('\n').findIndex((line) => /^(```|[ -]*([\w.]+:)?\u00a0)/.test(line));
    if (pasted >= 0) this.fail(pasted + 1, 'Remove the Markdown fence or the non-breaking space from this line.');
    const options = { lineCounter: this.#counter, prettyErrors: false, uniqueKeys: false };
    this.#document = parseDocument(`${text}\n`, options);
    const [error] = [...this.#document.errors, ...this.#document.warnings];
    if (error === undefined) return;
    const advice: Record<string, string> = {
      TAB_AS_INDENT: 'YAML does not allow tabs as indentation. Use spaces.',
      MULTIPLE_DOCS: 'A second document starts here. Remove the "---".',
    };
    // The library quotes the source after a colon, and that may be a password.
    const general = `${error.message.split(': ')[0]}. Check the indentation, and quote text that has special characters.`;
    this.fail(this.#counter.linePos(error.pos[0]).line, advice[error.code] ?? general);
  }

  fail(line: number, message: string): never {
    throw invalidOption(printable(`${this.#path}, line ${line}: ${message}`));
  }

  read(shape: Shape): unknown {
    return isEmpty(this.#document.contents) ? {} : this.#value(this.#document.contents, shape, []);
  }

  #value(given: unknown, wanted: Shape, keys: readonly string[], line = this.#lineOf(given)): unknown {
    this.lines.set(keys.join('/'), line);
    const node = this.#resolved(given);
    const shapes = wanted.anyOf ?? [wanted];
    const shape = shapes.find((each) => fits(node, each));
    const name = keys.length === 0 ? 'The file' : `'${keys.join('.')}'`;
    if (shape === undefined && isEmpty(node))
      this.fail(line, `${name} has no value. It must be ${expected(shapes[0]!)}.`);
    if (shape === undefined) this.fail(line, `${name} must be ${shapes.map(expected).join(', or ')}.`);
    if (shape.type === undefined) return this.#json(node);
    if (isSeq(node)) return node.items.map((item, index) => this.#value(item, shape.items!, [...keys, `${index}`]));
    if (isMap(node)) {
      const value = this.#object(node, shape, keys);
      const missing = shape.required?.find((field) => !(field in value));
      return missing === undefined ? value : this.fail(line, `${name} needs '${missing}'.`);
    }
    const text = (node as Scalar).source!;
    if (shape.type === 'integer') return Number(text);
    if (shape.type === 'boolean') return /^(true|yes|on)$/i.test(text);
    if (shape.enum?.includes(text) === false) this.fail(line, unknownName('value', text, shape.enum));
    return shape === PATH ? resolve(dirname(this.#path), text.replaceAll('\\', '/')) : text;
  }

  #object(node: YAMLMap, { properties = {}, additionalProperties }: Shape, keys: readonly string[]): object {
    const entries = [...this.#entries(node)].flatMap(([name, { value, line }]) => {
      // As in Compose files, a top-level `x-` field only holds anchors.
      if (keys.length === 0 && /^(x-|\$schema$)/.test(name)) return [];
      const shape = Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
      if (!shape && keys[0] === 'users') this.fail(line, "A user has only 'username' and 'password'.");
      if (!shape) this.fail(line, unknownName('field', name, Object.keys(properties)));
      // The entries of a section may all be commented out, but that must not turn off logins.
      if (isEmpty(value) && name !== 'users' && (shape.type === 'array' || shape.type === 'object')) return [];
      return [[name, this.#value(value, shape, [...keys, name], line)]];
    });
    return Object.fromEntries(entries);
  }

  #entries(node: YAMLMap): Map<string, { value: unknown; line: number }> {
    const entries = new Map<string, { value: unknown; line: number }>();
    for (const { key, value } of node.items) {
      const line = this.#lineOf(key);
      if (!isScalar(key)) this.fail(line, 'A name must be text. Quote a value that starts with a brace.');
      const earlier = entries.get(key.source!);
      if (earlier) this.fail(line, `'${key.source}' is already set in line ${earlier.line}. Keep one of them.`);
      entries.set(key.source!, { value, line });
    }
    const merge = entries.get('<<');
    if (merge === undefined) return entries;
    entries.delete('<<');
    for (const each of isSeq(merge.value) ? merge.value.items : [merge.value]) {
      const base = this.#resolved(each);
      if (!isMap(base)) this.fail(merge.line, "'<<' needs the alias of a map.");
      for (const [name, entry] of this.#entries(base)) if (!entries.has(name)) entries.set(name, entry);
    }
    return entries;
  }

  /** Numbers keep their digits. One that JSON does not allow, such as 007, is text. */
  #json(given: unknown): string {
    const node = this.#resolved(given);
    if (isSeq(node)) return `[${node.items.map((item) => this.#json(item))}]`;
    if (isMap(node))
      return `{${[...this.#entries(node)].map(([name, { value }]) => `${JSON.stringify(name)}:${this.#json(value)}`)}}`;
    if (!isScalar(node)) return 'null';
    if (node.value === null || typeof node.value === 'boolean') return String(node.value);
    return typeof node.value === 'number' && JSON_NUMBER.test(node.source!)
      ? node.source!
      : JSON.stringify(node.source);
  }

  #resolved(node: unknown): unknown {
    if (!isAlias(node)) return node;
    const [line, target] = [this.#lineOf(node), node.resolve(this.#document)];
    if (target === undefined) this.fail(line, 'This alias has no anchor above it. Quote text that starts with "*".');
    const [start, end] = target.range!;
    this.#expandedLength += end - start;
    if (node.range![0] < end) this.fail(line, 'This alias is inside its own anchor.');
    if (++this.#aliases <= ALIASES_MAX && this.#expandedLength <= EXPANDED_LENGTH_MAX) return target;
    return this.fail(line, `Aliases are limited to ${ALIASES_MAX} uses and 16 MiB. Put large data in a seed file.`);
  }

  #lineOf(node: unknown): number {
    return this.#counter.linePos((isNode(node) && node.range?.[0]) || 0).line;
  }
}

export function unknownName(kind: string, name: string, names: readonly string[]): string {
  const nearest = names.find((each) => each.toLowerCase() === name.toLowerCase()) ?? nearestName(name, names);
  return `There is no ${kind} '${name}'.${nearest === null ? '' : ` Did you mean '${nearest}'?`}`;
}

function isEmpty(node: unknown): boolean {
  return node === null || (isScalar(node) && node.value === null);
}

function fits(node: unknown, { type, minimum = 0, maximum = 0 }: Shape): boolean {
  if (type === undefined) return true;
  if (type === 'object') return isMap(node);
  if (type === 'array') return isSeq(node);
  if (!isScalar(node) || isEmpty(node)) return false;
  const text = node.source!;
  if (type === 'integer') return /^-?\d+$/.test(text) && Number(text) >= minimum && Number(text) <= maximum;
  return type !== 'boolean' || /^(true|false|yes|no|on|off)$/i.test(text);
}

function expected({ type, minimum, maximum }: Shape): string {
  if (type === 'object') return 'a map of "name: value", with a space after each colon';
  if (type === 'array') return 'a list, with "- " before each item';
  if (type === 'integer') return `a whole number from ${minimum} to ${maximum}`;
  return type === 'boolean' ? 'true or false' : 'text (quoted if it starts with a special character)';
}
