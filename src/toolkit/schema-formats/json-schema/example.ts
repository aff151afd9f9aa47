/** Proposes values for each subschema, and keeps the first that it accepts. Optional parts without one are omitted. */
import { type Json, JsonNumber, printExactJson } from '../../json/exact-json.ts';
import { DEPTH_MAX, EXAMPLE_VALUES_MAX, ValueError } from '../parsed-schema.ts';
import { ANYTHING, type Constraints, type SchemaNode } from './schema-node.ts';
import { validateValue } from './validate-value.ts';

/** Every validation has its own budget, so the search also has a time limit. */
const SEARCH_MS_MAX = 250;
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

export function jsonExample(root: SchemaNode, nowMs: () => number): string | undefined {
  const endMs = nowMs() + SEARCH_MS_MAX;
  const parents = new Set<SchemaNode>();
  let count = 0;
  const isSpent = (): boolean => ++count > EXAMPLE_VALUES_MAX || nowMs() > endMs;
  const exampleOf = (node: SchemaNode): Json | undefined => {
    if (parents.has(node) || parents.size > DEPTH_MAX / 4 || isSpent()) return undefined;
    parents.add(node);
    try {
      for (const value of candidates(node, exampleOf)) {
        if (isSpent()) break;
        if (value !== undefined && fits(value, node)) return value;
      }
      return undefined;
    } finally {
      parents.delete(node);
    }
  };
  const value = exampleOf(root);
  return value === undefined ? undefined : printExactJson(value);
}

type ExampleOf = (node: SchemaNode) => Json | undefined;

function* candidates(node: SchemaNode, exampleOf: ExampleOf): Generator<Json | undefined> {
  const { constraints, ref, allOf = [], anyOf = [], oneOf = [] } = node;
  yield* constraints?.values?.values() ?? [];
  for (const [json, other] of node.resource?.document.nodes ?? []) {
    if (other === node) yield* [...[json.get('examples')].flat(), json.get('default')];
  }
  const parts = [...(ref ? [ref] : []), ...allOf].map(exampleOf);
  const branches = [...anyOf, ...oneOf].map(exampleOf).filter((value) => value !== null);
  const own = constraints ? [...ofTypes(constraints, node.format, exampleOf)] : [];
  for (const branch of [...branches, undefined]) {
    const objects = [branch, ...parts, own[0]].filter((value) => value instanceof Map);
    if (objects.length < 2) continue;
    yield new Map(objects.flatMap((object) => [...object]));
    yield new Map(objects.reverse().flatMap((object) => [...object]));
  }
  yield* [...branches, ...parts, ...own, new Map(), null];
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

function fits(value: Json, node: SchemaNode): boolean {
  try {
    validateValue(value, node);
    return true;
  } catch (error) {
    if (error instanceof ValueError) return false;
    throw error;
  }
}
