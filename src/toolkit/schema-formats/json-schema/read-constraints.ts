/** Collects the keywords of one schema that restrict a value, other than references and combinations. */
import { type Json, JsonNumber, type JsonObject } from '../../json/exact-json.ts';
import { compareNumbers } from './decimal.ts';
import { equalityKey, type TypeName } from './json-values.ts';
import type { Bound, Constraints, CountKeyword, SchemaNode, SubschemaKeyword } from './schema-node.ts';
import { SchemaPattern } from './schema-pattern.ts';

/** The well-formed keywords of a schema, whose subschemas have been read. */
export interface Keywords {
  readonly values: JsonObject;
  readonly single: Map<string, SchemaNode>;
  readonly lists: Map<string, SchemaNode[]>;
  readonly named: Map<string, Map<string, SchemaNode>>;
}

const COUNT = /^(?:min|max)(?:Length|Items|Properties|Contains)$/;
const SUBSCHEMA = /^(?:additionalProperties|unevaluated\w+|propertyNames|contains|not|if|then|else)$/;

/** Returns undefined if there are none. */
export function readConstraints({ values, single, lists, named }: Keywords): Constraints | undefined {
  const impliedTypes = [...new Set([...values.keys()].flatMap((keyword) => typeRestrictedBy(keyword) ?? []))];
  if (impliedTypes.length === 0 && !['type', 'enum', 'const', 'not', 'if'].some((name) => values.has(name))) {
    return undefined;
  }
  const constraints: Constraints = { impliedTypes, bounds: {}, counts: {}, subschemas: {} };
  // The casts rely on the forms that keywords.ts has checked.
  for (const [keyword, value] of values) {
    if (COUNT.test(keyword)) constraints.counts[keyword as CountKeyword] = value as JsonNumber;
    else if (SUBSCHEMA.test(keyword)) constraints.subschemas[keyword as SubschemaKeyword] = single.get(keyword)!;
    else if (keyword.endsWith('imum') && value instanceof JsonNumber) constraints.bounds[keyword] = value;
    else if (keyword === 'connect.type' && value === 'bytes') constraints.isBytes = true;
    else if (keyword === 'type') constraints.types = [...new Set([value].flat() as TypeName[])];
    else if (keyword === 'multipleOf') constraints.multipleOf = value as JsonNumber;
    else if (keyword === 'pattern') constraints.pattern = new SchemaPattern(value as string);
    else if (keyword === 'uniqueItems' && value === true) constraints.uniqueItems = true;
    else if (keyword === 'required') constraints.required = new Set(value as string[]);
    else if (keyword === 'properties') constraints.properties = named.get(keyword)!;
    else if (keyword.startsWith('dependen')) addDependencies(constraints, value as JsonObject, named.get(keyword));
  }
  addValues(constraints, values);
  const minimum = boundOf(values.get('minimum'), values.get('exclusiveMinimum'), 1);
  const maximum = boundOf(values.get('maximum'), values.get('exclusiveMaximum'), -1);
  const prefixItems = lists.get('prefixItems') ?? lists.get('items');
  const items = single.get(lists.has('items') ? 'additionalItems' : 'items');
  if (minimum !== undefined) constraints.minimum = minimum;
  if (maximum !== undefined) constraints.maximum = maximum;
  if (prefixItems !== undefined) constraints.prefixItems = prefixItems;
  if (items !== undefined) constraints.items = items;
  if (prefixItems === undefined && single.has('additionalItems'))
    constraints.idleItems = single.get('additionalItems')!;
  const patterns = named.get('patternProperties');
  if (patterns !== undefined) {
    constraints.patternProperties = new Map(
      Array.from(patterns, ([source, schema]) => [source, { pattern: new SchemaPattern(source), schema }]),
    );
  }
  return constraints;
}

function typeRestrictedBy(keyword: string): TypeName | undefined {
  if (/[pP]ropert|^required|^dependen/.test(keyword)) return 'object';
  if (/[iI]tems$|[cC]ontains$/.test(keyword)) return 'array';
  if (/imum$|^multipleOf/.test(keyword)) return 'number';
  return /Length$|^pattern/.test(keyword) ? 'string' : undefined;
}

function addValues(constraints: Constraints, keywords: JsonObject): void {
  const listed = keywords.get('enum') as Json[] | undefined;
  if (listed !== undefined) constraints.values = new Map(listed.map((value) => [equalityKey(value), value]));
  const only = keywords.get('const');
  if (only === undefined) return;
  const key = equalityKey(only);
  constraints.values = new Map(constraints.values?.has(key) === false ? [] : [[key, only]]);
  constraints.isConst = true;
}

function addDependencies(constraints: Constraints, entries: JsonObject, schemas?: Map<string, SchemaNode>): void {
  constraints.dependentRequired ??= new Map();
  constraints.dependentSchemas ??= new Map();
  for (const [name, entry] of entries) {
    const schema = schemas?.get(name);
    if (schema !== undefined) constraints.dependentSchemas.set(name, schema);
    else constraints.dependentRequired.set(name, new Set(entry as string[]));
  }
}

/** Returns the stricter of the two keywords. `sign` is 1 for a lower bound. In draft 4, `exclusive` is a boolean. */
function boundOf(inclusive: Json | undefined, exclusive: Json | undefined, sign: 1 | -1): Bound | undefined {
  const plain = inclusive instanceof JsonNumber ? { limit: inclusive, isExclusive: exclusive === true } : undefined;
  if (!(exclusive instanceof JsonNumber)) return plain;
  const isPlainStricter = plain !== undefined && sign * compareNumbers(plain.limit, exclusive) > 0;
  return isPlainStricter ? plain : { limit: exclusive, isExclusive: true };
}
