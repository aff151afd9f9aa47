/** Reads YAML by the shape that each value must have, so `3.10` and `007` stay text where text is expected. */
import { dirname, resolve } from 'node:path';
import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Scalar, type YAMLMap } from 'yaml';
import { nearestName } from '../../base/closest-name.ts';
import { printable } from '../../base/printable.ts';
import { decodeTextFile } from '../../base/text-file.ts';
import { invalidOption } from '../checked-options.ts';
import { flagOnlyProblem } from '../start/option-table.ts';
import { PATH, type Shape } from './fields.ts';
import { DEPTH_MAX, parseYaml, TOO_DEEP, type YamlDocument } from './yaml-document.ts';

/** Aliases of aliases grow exponentially, so the limit on the file's size does not bound the result. */
const ALIASES_MAX = 1000;
const EXPANDED_LENGTH_MAX = 16 * 1024 * 1024;
/** A name is repeated in the key of every value below it. */
const KEY_LENGTH_MAX = 256;
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;

type Entries = Map<string, { value: unknown; line: number }>;

export class YamlFile {
  /** The line of each value, by a key such as `topics/0/name`. */
  readonly lines = new Map<string, number>();
  /** The resolved value of each field that is a path, by the same keys. */
  readonly paths = new Map<string, string>();
  readonly #path: string;
  readonly #counter = new LineCounter();
  readonly #document: YamlDocument;
  /** The JSON of each anchor that has no alias inside, and a depth at which it fits. A further use costs nothing. */
  readonly #anchored = new Map<unknown, { readonly text: string; readonly depth: number }>();
  #aliases = 0;
  #expandedLength = 0;

  constructor(path: string, bytes: Buffer) {
    this.#path = path;
    const decoded = decodeTextFile(bytes, (line, problem) => this.fail(line, `${problem}.`));
    const text = decoded.replace(/\r+\n?/g, (end) => '\n'.repeat(end.endsWith('\n') ? 1 : end.length));
    const pasted = text.split('\n').findIndex((line) => /^(```|[ -]*([\w.]+:)?\u00a0)/.test(line));
    if (pasted >= 0) this.fail(pasted + 1, 'Remove the Markdown fence or the non-breaking space from this line.');
    this.#document = parseYaml(`${text}\n`, this.#counter, (offset, message) =>
      this.fail(this.#counter.linePos(offset).line, message),
    );
  }

  fail(line: number, message: string): never {
    throw invalidOption(printable(`${this.#path}, line ${line}: ${message}`));
  }

  read(shape: Shape): unknown {
    return isEmpty(this.#document.root) ? {} : this.#value(this.#document.root, shape, []);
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
    if (shape.type === undefined) return this.#json(node, keys.length, []).join('');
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
    if (shape.$comment !== PATH.$comment) return text;
    const path = resolve(dirname(this.#path), text.replaceAll('\\', '/'));
    this.paths.set(keys.join('/'), path);
    return path;
  }

  #object(node: YAMLMap, { properties = {}, additionalProperties }: Shape, keys: readonly string[]): object {
    const entries = [...this.#entries(node)].flatMap(([name, { value, line }]) => {
      // As in Compose files, a top-level `x-` field only holds anchors.
      if (keys.length === 0 && /^(x-|\$schema$)/.test(name)) return [];
      const shape = Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
      // The usual message quotes the unknown name, which here may be part of a password.
      if (!shape && keys[0] === 'users') this.fail(line, "A user has only 'username' and 'password'.");
      if (!shape)
        this.fail(
          line,
          (keys.length === 0 && flagOnlyProblem(name)) || unknownName('field', name, Object.keys(properties)),
        );
      // The entries of a section may all be commented out, but that must not turn off logins.
      if (isEmpty(value) && name !== 'users' && (shape.type === 'array' || shape.type === 'object')) return [];
      return [[name, this.#value(value, shape, [...keys, name.slice(0, KEY_LENGTH_MAX)], line)]];
    });
    return Object.fromEntries(entries);
  }

  /** Adds the entries that `merged` lacks, so a chain of merges copies each entry only once. */
  #entries(node: YAMLMap, merged: Entries = new Map(), depth = 0): Entries {
    if (depth >= DEPTH_MAX) this.fail(this.#lineOf(node), TOO_DEEP);
    const entries: Entries = new Map();
    for (const { key, value } of node.items) {
      const line = this.#lineOf(key);
      if (!isScalar(key)) this.fail(line, 'A name must be text. Quote a value that starts with a brace.');
      const earlier = entries.get(key.source!);
      if (earlier) this.fail(line, `'${key.source}' is already set in line ${earlier.line}. Keep one of them.`);
      entries.set(key.source!, { value, line });
    }
    const merge = entries.get('<<');
    entries.delete('<<');
    for (const [name, entry] of entries) merged.getOrInsert(name, entry);
    if (merge === undefined) return merged;
    for (const each of isSeq(merge.value) ? merge.value.items : [merge.value]) {
      const base = this.#resolved(each);
      if (!isMap(base)) this.fail(merge.line, "'<<' needs the alias of a map.");
      this.#entries(base, merged, depth + 1);
    }
    return merged;
  }

  /** Appends the JSON text to `parts`. Aliases can make it deeper than the file itself. */
  #json(given: unknown, depth: number, parts: string[]): string[] {
    const node = this.#resolved(given);
    const known = this.#anchored.get(node);
    if ((known && depth <= known.depth) || (!isSeq(node) && !isMap(node))) {
      parts.push(known?.text ?? scalarJson(node));
      return parts;
    }
    const [start, aliases] = [parts.length, this.#aliases];
    if (depth >= DEPTH_MAX) this.fail(this.#lineOf(given), TOO_DEEP);
    const members = isSeq(node)
      ? node.items.map((value) => ({ label: '', value }))
      : [...this.#entries(node)].map(([name, { value }]) => ({ label: `${JSON.stringify(name)}:`, value }));
    parts.push(isSeq(node) ? '[' : '{');
    for (const [index, { label, value }] of members.entries()) {
      parts.push(index === 0 ? label : `,${label}`);
      this.#json(value, depth + 1, parts);
    }
    parts.push(isSeq(node) ? ']' : '}');
    if (node.anchor && aliases === this.#aliases) {
      parts.push(parts.splice(start).join(''));
      this.#anchored.set(node, { text: parts[start]!, depth });
    }
    return parts;
  }

  #resolved(node: unknown): unknown {
    if (!isAlias(node)) return node;
    const [line, target] = [this.#lineOf(node), this.#document.targets.get(node)];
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

/** Numbers keep their digits. One that JSON does not allow, such as 007, is text. */
function scalarJson(node: unknown): string {
  if (!isScalar(node)) return 'null';
  if (node.value === null || typeof node.value === 'boolean') return String(node.value);
  return typeof node.value === 'number' && JSON_NUMBER.test(node.source!) ? node.source! : JSON.stringify(node.source);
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
