// Generates Avro schemas from a seed. Names come from small pools, so that types repeat, recur and collide.
import type { SeededRandom } from '../fuzz/seeded-random.ts';

export type Tree = null | boolean | number | string | Tree[] | { [key: string]: Tree };
type TreeObject = { [key: string]: Tree };

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const TYPE_NAMES = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'Size', '_1', 'fixed'];
const FIELD_NAMES = ['a', 'b', 'c', 'd', 'int', 'A', '__proto__'];
const NAMESPACES = ['x', 'x.y', 'z', ''];
const SYMBOLS = ['P', 'Q', 'R', 'S'];
/** `textOf` writes these without their quotes and the number sign, which keeps their digits. */
const INTEGERS = ['#0', '#-0', '#7', '#-2147483648', '#2147483648', '#9007199254740993', '#-9223372036854775808'];
const FRACTIONS = ['#1.50', '#-0.0', '#1e3', '#1E7', '#9999999.5', '#0.001', '#0.00099', '#1.25e-300', '#3.0'];
const TEXTS = ['', 'P', 'a "b" \\u001f /', '\u001f\u007f\n\u2028', 'é😀', '// /* */', 'NaN', '-Infinity', ' 1.5f'];
const ODD_NAMES = ['a-b', '1a', 'x..A', '.A', 'x.', 'int', 'x.int', 'record', 'error', 'union', '𝒜', 'DESCENDING'];
const KEYS = ['type', 'name', 'namespace', 'doc', 'default', 'aliases', 'order', 'fields', 'size', 'items', 'symbols'];

export function textOf(tree: Tree): string {
  return JSON.stringify(tree).replace(/"#([^"]+)"/g, '$1');
}

export class AvroGenerator {
  readonly #random: SeededRandom;
  /** The full names that the current schema or its references define. */
  #names: string[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Most schemas are valid. With `keepsNames`, the schema may use the types of the previous ones. */
  schema(keepsNames = false): Tree {
    if (!keepsNames) this.#names = [];
    return this.#random.oneIn(4) ? this.#type('', 0) : this.#named('record', '', 0);
  }

  /** Returns a copy with a change that an author might make between two versions. */
  evolved(schema: Tree): Tree {
    const random = this.#random;
    const copy = structuredClone([schema]);
    const node = random.pick(containersOf(copy).filter((part) => !Array.isArray(part) || part === copy));
    if (Array.isArray(node)) return this.#retyped(schema);
    const { fields, symbols, name } = node;
    const slot =
      ['items', 'values'].find((key) => key in node) ??
      (name !== undefined && !fields && !symbols && !('size' in node) ? 'type' : null);
    if (typeof name === 'string' && random.oneIn(3)) {
      node['name'] = random.pick(slot === null ? TYPE_NAMES : FIELD_NAMES);
      if (!random.oneIn(3)) node['aliases'] = [name];
      if (slot === null && random.oneIn(3)) node['namespace'] = random.pick(NAMESPACES);
    } else if (Array.isArray(fields)) {
      if (random.oneIn(2)) fields.splice(random.nextInt(fields.length), 1);
      else fields.push(this.#field('added', '', 2));
    } else if (Array.isArray(symbols)) node['symbols'] = this.#some(SYMBOLS, 4);
    else if (slot !== null && slot in node) {
      node[slot] = this.#retyped(node[slot]!);
      delete node['default'];
    } else if ('size' in node) node['size'] = random.nextInt(3);
    else node['type'] = random.pick(PRIMITIVES);
    return copy[0]!;
  }

  /** Returns a copy in which one arbitrary part is removed, repeated or replaced. */
  damaged(schema: Tree): Tree {
    const random = this.#random;
    const copy = structuredClone([schema]);
    const containers = containersOf(copy);
    const node = random.pick(containers);
    const name = random.pick([...ODD_NAMES, ...TYPE_NAMES]);
    const other = random.pick([this.#json(1), name, structuredClone(random.pick(containers))]);
    if (Array.isArray(node)) node.splice(random.nextInt(node.length), random.nextInt(2), other);
    else if (random.oneIn(4)) delete node[random.pick(Object.keys(node))];
    else node[random.pick(KEYS)] = other;
    return copy[0]!;
  }

  #retyped(type: Tree): Tree {
    const random = this.#random;
    const primitive = random.pick(PRIMITIVES);
    if (!Array.isArray(type)) return random.oneIn(2) ? primitive : [primitive, type];
    return random.pick([type.slice(1), type.toReversed(), [...type, primitive], type.at(-1) ?? primitive]);
  }

  #type(namespace: string, depth: number): Tree {
    const random = this.#random;
    const choice = random.nextInt(depth > 3 ? 6 : 14);
    if (choice < 3) return random.pick(PRIMITIVES);
    if (choice < 4) return this.#decorated({ type: random.pick(PRIMITIVES) });
    if (choice < 6) {
      if (this.#names.length === 0) return 'int';
      const full = random.oneIn(15) ? random.pick(TYPE_NAMES) : random.pick(this.#names);
      const name = full.startsWith(`${namespace}.`) && random.oneIn(2) ? full.split('.').at(-1)! : full;
      return random.oneIn(8) ? { type: name } : name;
    }
    if (choice < 7) return this.#decorated({ type: 'array', items: this.#type(namespace, depth + 1) });
    if (choice < 8) return this.#decorated({ type: 'map', values: this.#type(namespace, depth + 1) });
    if (choice < 11) return this.#named(random.pick(['record', 'record', 'enum', 'fixed']), namespace, depth);
    const branches = Array.from({ length: random.nextInt(4) }, () => this.#type(namespace, depth + 1));
    return [...new Set([...this.#some(PRIMITIVES, 2), ...branches.flat()])];
  }

  #named(kind: string, inherited: string, depth: number): Tree {
    const random = this.#random;
    const namespace = random.oneIn(3) ? random.pick(NAMESPACES) : inherited;
    const qualified = (name: string): string => (namespace === '' ? name : `${namespace}.${name}`);
    const simple = random.pick(TYPE_NAMES.filter((name) => !this.#names.includes(qualified(name)))) ?? 'A';
    this.#names.push(qualified(simple));
    const type: TreeObject = { type: kind === 'record' && random.oneIn(20) ? 'error' : kind, name: simple };
    if (namespace !== '' && random.oneIn(3)) type['name'] = qualified(simple);
    else if (namespace !== inherited || random.oneIn(4)) type['namespace'] = namespace;
    if (random.oneIn(5)) type['aliases'] = this.#some(['B', 'A', 'x.A', 'z.C', '.D'], 3);
    if (kind === 'fixed') type['size'] = random.nextInt(3);
    else if (kind === 'record')
      type['fields'] = this.#some(FIELD_NAMES, 4).map((name) => this.#field(name, namespace, depth + 1));
    else {
      const symbols = this.#some(SYMBOLS, 4);
      type['symbols'] = symbols;
      if (random.oneIn(3)) type['default'] = symbols[0] ?? null;
    }
    return this.#decorated(type);
  }

  #field(name: string, namespace: string, depth: number): Tree {
    const random = this.#random;
    const type = this.#type(namespace, depth);
    const field: TreeObject = { name, type };
    if (random.oneIn(3)) field['default'] = this.#defaultOf(type);
    if (random.oneIn(10)) field['order'] = random.pick(['ascending', 'descending', 'IGNORE']);
    if (random.oneIn(10)) field['aliases'] = this.#some(['old', 'a', 'any text', 'b'], 2);
    return this.#decorated(field);
  }

  #defaultOf(type: Tree): Tree {
    const random = this.#random;
    if (Array.isArray(type)) return this.#defaultOf(random.pick(type) ?? 'null');
    if (type !== null && typeof type === 'object') {
      const { fields, items, values } = type;
      if (items !== undefined) return random.oneIn(2) ? [] : [this.#defaultOf(items)];
      if (values !== undefined) return random.oneIn(2) ? {} : { k: this.#defaultOf(values) };
      if (!Array.isArray(fields)) return this.#defaultOf(type['type']!);
      const given = (fields as TreeObject[]).filter((field) => !('default' in field) || random.oneIn(2));
      return Object.fromEntries(given.map((field) => [field['name'], this.#defaultOf(field['type']!)]));
    }
    if (type === 'null') return null;
    if (type === 'boolean') return random.oneIn(2);
    if (type === 'int' || type === 'long') return random.pick(type === 'int' ? INTEGERS.slice(0, 4) : INTEGERS);
    if (type === 'float' || type === 'double') return random.pick([...INTEGERS, ...FRACTIONS, ...TEXTS.slice(-3)]);
    return this.#names.includes(String(type)) && random.oneIn(2) ? {} : random.pick(TEXTS);
  }

  /** Adds a doc and properties, and shuffles the attributes. */
  #decorated(node: TreeObject): Tree {
    const random = this.#random;
    const entries = Object.entries(node);
    if (random.oneIn(6)) entries.push(['doc', random.pick(TEXTS)]);
    // The values of the tests are random strings, which a `uuid` string would refuse.
    const uuid = node['type'] === 'string' ? 'other' : 'uuid';
    if (random.oneIn(10)) entries.push(['logicalType', random.pick(['date', 'timestamp-millis', uuid, 'other'])]);
    if (random.oneIn(4)) for (const key of this.#some(['z', 'p', '2', '1'], 3)) entries.push([key, this.#json(2)]);
    return Object.fromEntries(this.#shuffled(entries));
  }

  #json(depth: number): Tree {
    const random = this.#random;
    if (depth === 0 || !random.oneIn(3)) return random.pick([null, true, ...INTEGERS, ...FRACTIONS, ...TEXTS]);
    const entries = this.#some(FIELD_NAMES, 3).map((key): [string, Tree] => [key, this.#json(depth - 1)]);
    return random.oneIn(2) ? Object.fromEntries(entries) : entries.map(([, item]) => item);
  }

  #some<Item>(pool: readonly Item[], countMax: number): Item[] {
    return this.#shuffled(pool).slice(0, this.#random.oneIn(12) ? 0 : 1 + this.#random.nextInt(countMax));
  }

  #shuffled<Item>(items: readonly Item[]): Item[] {
    const rest = [...items];
    return items.map(() => rest.splice(this.#random.nextInt(rest.length), 1)[0]!);
  }
}

function containersOf(tree: Tree): (Tree[] | TreeObject)[] {
  return tree === null || typeof tree !== 'object' ? [] : [tree, ...Object.values(tree).flatMap(containersOf)];
}
