/** Proposes values for each subschema, and keeps the first that it accepts. Optional parts without one are omitted. */
import { type Json, JsonNumber, type JsonObject, printExactJson } from '../../json/exact-json.ts';
import { DEPTH_MAX, EXAMPLE_VALUES_MAX, ValueError } from '../parsed-schema.ts';
import { ANYTHING, type Constraints, type SchemaNode } from './schema-node.ts';
import { validateValue, validationBudget } from './validate-value.ts';

/** Visiting this many subschemas, or copying this many properties, takes about as long as the budget of one validation. */
const ITEMS_PER_BUDGET = 1_000_000;
const FORMATS = new Map(
  Object.entries({
    'date-time': '1970-01-01T00:00:00Z',
    date: '1970-01-01',
    time: '00:00:00Z',
    duration: 'PT1S',
    email: 'name@example.com',
    hostname: 'example.com',
    uri: 'https://example.com',
    ipv4: '192.0.2.1',
    ipv6: '::1',
    uuid: '00000000-0000-0000-0000-000000000000',
  }),
);

export function jsonExample(root: SchemaNode): string | undefined {
  const value = new ExampleSearch().exampleOf(root);
  return value === undefined ? undefined : printExactJson(value);
}

type ExampleOf = (node: SchemaNode) => Json | undefined;

/** It counts its work and reads no clock, so a busy machine finds the same example. */
class ExampleSearch {
  readonly #parents = new Set<SchemaNode>();
  readonly #documents = new Set<unknown>();
  readonly #sources = new Map<SchemaNode, JsonObject>();
  #count = 0;
  /** Every validation has its own budget. The search ends when its work adds up to a whole one. */
  #usedFraction = 0;

  readonly exampleOf: ExampleOf = (node) => {
    this.#usedFraction += 1 / ITEMS_PER_BUDGET;
    if (this.#parents.has(node) || this.#parents.size > DEPTH_MAX / 4 || this.#isSpent()) return undefined;
    this.#parents.add(node);
    try {
      for (const value of this.#candidates(node)) {
        if (this.#isSpent()) break;
        if (value !== undefined && this.#fits(value, node)) return value;
      }
      return undefined;
    } finally {
      this.#parents.delete(node);
    }
  };

  #isSpent(): boolean {
    return ++this.#count > EXAMPLE_VALUES_MAX || this.#usedFraction >= 1;
  }

  *#candidates(node: SchemaNode): Generator<Json | undefined> {
    const { constraints, ref, allOf = [], anyOf = [], oneOf = [] } = node;
    yield* constraints?.values?.values() ?? [];
    const source = this.#sourceOf(node);
    if (source !== undefined) {
      const examples = source.get('examples');
      yield* Array.isArray(examples) ? examples : [examples];
      yield source.get('default');
    }
    const parts = [...(ref ? [ref] : []), ...allOf].map(this.exampleOf);
    const branches = [...anyOf, ...oneOf].map(this.exampleOf).filter((value) => value !== null);
    const own = constraints ? [...ofTypes(constraints, node.format, this.exampleOf)] : [];
    const shared = [...parts, own[0]].filter((value) => value instanceof Map);
    for (const branch of [...branches, undefined]) {
      if (shared.length + Number(branch instanceof Map) < 2) continue;
      const objects = branch instanceof Map ? [branch, ...shared] : shared;
      yield this.#merged(objects);
      yield this.#merged(objects.toReversed());
    }
    yield* [...branches, ...parts, ...own, new Map(), null];
  }

  #sourceOf(node: SchemaNode): JsonObject | undefined {
    const document = node.resource?.document;
    if (document !== undefined && !this.#documents.has(document)) {
      this.#documents.add(document);
      for (const [json, each] of document.nodes) this.#sources.set(each, json);
    }
    return this.#sources.get(node);
  }

  #merged(objects: readonly JsonObject[]): JsonObject {
    const entries = objects.flatMap((object) => [...object]);
    this.#usedFraction += (objects.length + entries.length) / ITEMS_PER_BUDGET;
    return new Map(entries);
  }

  #fits(value: Json, node: SchemaNode): boolean {
    const budget = validationBudget();
    try {
      validateValue(value, node, budget);
      return true;
    } catch (error) {
      if (error instanceof ValueError) return false;
      throw error;
    } finally {
      this.#usedFraction += budget.usedFraction;
    }
  }
}

function* ofTypes(constraints: Constraints, format: string | undefined, exampleOf: ExampleOf): Generator<Json> {
  const { types, impliedTypes, counts, properties, required, prefixItems, items, minimum, maximum } = constraints;
  const least = (count?: JsonNumber): number => Math.min(Number(count?.text ?? 0), 1000);
  for (const type of types ?? impliedTypes) {
    if (type === 'object') {
      const entries = [...new Set([...(properties?.keys() ?? []), ...(required ?? [])])].flatMap((name) => {
        const value = exampleOf(properties?.get(name) ?? constraints.subschemas.additionalProperties ?? ANYTHING);
        return value === undefined ? [] : [[name, value] as const];
      });
      yield* [new Map(entries), new Map(entries.filter(([name]) => required?.has(name)))];
    } else if (type === 'array') {
      const length = Math.max(prefixItems?.length ?? 1, least(counts.minItems));
      const all = Array.from({ length }, (_, index) => exampleOf(prefixItems?.[index] ?? items ?? ANYTHING));
      yield* [all.filter((item) => item !== undefined), []];
    } else if (type === 'string') {
      yield FORMATS.get(format ?? '') ?? '';
      // These fit the simplest patterns.
      for (const length of [least(counts.minLength), 1, 2, 3, 4, 5])
        yield* ['a', 'A', '1'].map((each) => each.repeat(length));
    } else if (type === 'boolean') yield false;
    else if (type !== 'null') {
      const [low, high, step] = [
        Number(minimum?.limit.text),
        Number(maximum?.limit.text),
        Number(constraints.multipleOf?.text ?? 1),
      ];
      const numbers = [
        0,
        low,
        (Math.floor(low / step) + 1) * step,
        high,
        (Math.ceil(high / step) - 1) * step,
        (low + high) / 2,
      ];
      yield* numbers.filter(Number.isFinite).map((number) => new JsonNumber(String(number)));
    }
  }
}
