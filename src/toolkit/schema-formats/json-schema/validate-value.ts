/**
 * Validates a value with @cfworker/json-schema. The library has no limits and no hooks, so it never sees the user's
 * schema. Each subschema is instead generated when the library reaches it. That is where
 * steps and depth are counted, references are followed, and patterns run on RE2.
 */
import type { SchemaObject as Schema, ValidationResult, Validator } from '@cfworker/json-schema';
import { requireFrom } from '../../../base/require.ts';
import { type Json, JsonNumber, type JsonObject } from '../../json/exact-json.ts';
import { ValueError } from '../parsed-schema.ts';
import { isInteger } from './decimal.ts';
import { exactProblem } from './exact-checks.ts';
import { typeOf } from './json-values.ts';
import { type Constraints, type Resource, resolved, type SchemaNode } from './schema-node.ts';
import { StepBudget } from './step-budget.ts';
import { refusal, valueErrorOf } from './value-errors.ts';

type Library = typeof import('@cfworker/json-schema');

/** The validator indexes its schema when it is created, so the schema to apply is put into this list afterwards. */
const rootParts: Schema[] = [];
let validator: Validator | undefined;

const STEPS_MAX = 100_000;
/** These are spent in vain on a value that is refused or needs more. */
const QUICK_STEPS_MAX = STEPS_MAX / 10;
/** The cost of checking a scalar without the library. */
const SCALAR_STEPS = 0.25;
const NESTING_MAX = 250;
/** The library checks formats with backtracking expressions, so longer strings pass unchecked. */
const FORMATTED_LENGTH_MAX = 2048;
/** This leaves out the library's `url`, which takes exponential time, and `regex`, which compiles the value. */
const FORMATS =
  /^(?:date|time|date-time|duration|uri|uri-reference|uri-template|email|hostname|ipv[46]|uuid|(?:relative-)?json-pointer)$/;

/** The library's own check also refuses labels that IDNA reserves, such as "db--1", which RFC 1123 allows. */
function isHostname(name: string): boolean {
  return name.length <= 253 && name.split('.').every((label) => /^(?!-)[a-z\d-]{1,63}(?<!-)$/i.test(label));
}

function overLimit(limit: string): ValueError {
  return new ValueError(
    '',
    `cannot be validated within the limit of ${limit}; use a smaller value or a simpler schema`,
  );
}

export function validationBudget(): StepBudget {
  return new StepBudget({ stepsMax: STEPS_MAX, depthMax: NESTING_MAX }, overLimit);
}

/** Is many times faster than `validateValue`, which has the last word on a value that this does not accept. */
export function isQuicklyAccepted(value: Json, root: SchemaNode): boolean {
  const budget = new StepBudget({ stepsMax: QUICK_STEPS_MAX, depthMax: NESTING_MAX }, overLimit);
  try {
    return new Validation(budget).accepts(root, value);
  } catch (error) {
    if (error instanceof ValueError || error instanceof RangeError) return false;
    throw error;
  }
}

/** Throws a ValueError. */
export function validateValue(value: Json, root: SchemaNode, budget = validationBudget()): void {
  try {
    const { valid, errors } = new Validation(budget).byLibrary(root, value);
    if (!valid) throw valueErrorOf(errors, value);
  } catch (error) {
    if (error instanceof RangeError) throw overLimit('the call stack');
    // The library's errors have the names of properties in URIs.
    throw error instanceof URIError ? new ValueError('', 'has a property name that is not valid Unicode') : error;
  }
}

/** Whether `Validation.accepts` knows all of the schema's own keywords. */
function isSimple({ isFalse, format, constraints }: SchemaNode): boolean {
  if ((isFalse ?? format) !== undefined) return false;
  if (constraints === undefined) return true;
  const { counts, subschemas, prefixItems, patternProperties, dependentRequired, dependentSchemas } = constraints;
  for (const keyword in subschemas) if (keyword !== 'additionalProperties') return false;
  for (const keyword in counts) if (keyword !== 'minItems' && keyword !== 'maxItems') return false;
  return (prefixItems ?? patternProperties ?? dependentRequired ?? dependentSchemas) === undefined;
}

class Validation {
  readonly #budget: StepBudget;
  /** The resources of the schemas that are being applied, outermost first. */
  readonly #scope: (Resource | undefined)[] = [];
  /** The property or item that the library read last, which is the one that it is about to validate. */
  #member: Json = null;

  constructor(budget: StepBudget) {
    this.#budget = budget;
  }

  byLibrary(node: SchemaNode, value: Json): ValidationResult {
    // scripts/build-bundle.js replaces this call, so that the library is in the bundle and still loads on first use.
    const library = (): Library => requireFrom(import.meta.url)('@cfworker/json-schema') as Library;
    validator ??= new (library().Validator)({ allOf: rootParts }, { formats: { hostname: isHostname } });
    const depth = this.#scope.length;
    rootParts[0] = this.lazy(node, () => value);
    try {
      return validator.validate(this.view(value));
    } finally {
      rootParts.length = 0;
      this.#leaveTo(depth);
    }
  }

  /** Applies the simple schemas itself, and asks the library about the others. */
  accepts(given: SchemaNode, value: Json): boolean {
    const node = resolved(given);
    if (this.#isAcceptedScalar(node, value)) return true;
    if (!isSimple(node)) return this.byLibrary(node, value).valid;

    const depth = this.#scope.length;
    this.#enter(node);
    this.#spendOn(value);
    const { constraints } = node;
    const isAccepted =
      this.#passesCombinations(node, value) && (constraints === undefined || this.#meets(constraints, value));
    this.#leaveTo(depth);
    return isAccepted;
  }

  #passesCombinations(node: SchemaNode, value: Json): boolean {
    const { ref, allOf, anyOf, oneOf } = node;
    const matchCount = (parts: readonly SchemaNode[]): number =>
      parts.reduce((count, part) => count + Number(this.accepts(part, value)), 0);
    return (
      (ref === undefined || this.accepts(this.#dynamicTarget(node) ?? ref, value)) &&
      (allOf === undefined || matchCount(allOf) === allOf.length) &&
      (anyOf === undefined || matchCount(anyOf) > 0) &&
      (oneOf === undefined || matchCount(oneOf) === 1)
    );
  }

  #meets(constraints: Constraints, value: Json): boolean {
    if (!this.#hasTypeAndValue(constraints, value)) return false;
    if (value instanceof Map) return this.#acceptsProperties(constraints, value);
    return !Array.isArray(value) || this.#acceptsItems(constraints, value);
  }

  #hasTypeAndValue(constraints: Constraints, value: Json): boolean {
    const type = typeOf(value);
    const hasType = constraints.types?.some((name) => name === type || (name === 'number' && type === 'integer'));
    return hasType !== false && exactProblem(value, constraints, this.#budget) === null;
  }

  #acceptsProperties(constraints: Constraints, value: JsonObject): boolean {
    for (const [name, member] of value) {
      for (const node of this.#schemasOfProperty(name, constraints)) if (!this.accepts(node, member)) return false;
    }
    return this.#firstMissing(constraints.required, value) === undefined;
  }

  #acceptsItems({ counts: { minItems, maxItems }, items }: Constraints, value: Json[]): boolean {
    if (minItems !== undefined && value.length < Number(minItems.text)) return false;
    if (maxItems !== undefined && value.length > Number(maxItems.text)) return false;
    return items === undefined || value.every((item) => this.accepts(items, item));
  }

  /** Returns the value as the library expects it. Of a number, it only needs to know whether it is an integer. */
  view(value: Json): unknown {
    if (value instanceof JsonNumber) return isInteger(value) ? 0 : 0.5;
    const read = (member: Json | undefined): unknown => {
      this.#member = member ?? null;
      return this.view(this.#member);
    };
    if (Array.isArray(value)) {
      return new Proxy(value, { get: (_, key) => (key === 'length' ? value.length : read(value[Number(key)])) });
    }
    if (!(value instanceof Map)) return value;
    const handler: ProxyHandler<object> = {
      ownKeys: () => [...value.keys()],
      getOwnPropertyDescriptor: (_, key) =>
        value.has(String(key)) ? { enumerable: true, configurable: true } : undefined,
      get: (_, key) => read(value.get(String(key))),
    };
    return new Proxy(Object.create(null), handler);
  }

  /** `subject` returns the value to which the library is applying the schema. */
  lazy(node: SchemaNode, subject: () => Json): Schema {
    const depth = this.#scope.length;
    const generate = (): Schema => {
      // The library does not report that it has finished with a schema, so the earlier ones are left here.
      this.#leaveTo(depth);
      const [value, target] = [subject(), resolved(node)];
      if (this.#isAcceptedScalar(target, value)) return {};
      this.#enter(target);
      return this.#schemaFor(target, value);
    };
    let schema: Schema = {};
    // The library reads `$ref` first each time that it applies a schema. An `allOf` around it would double the stack.
    const get = (_: Schema, keyword: string): unknown => {
      if (keyword === '$ref') schema = generate();
      return schema[keyword];
    };
    return new Proxy<Schema>({}, { get });
  }

  /** Most of a value is scalars with simple schemas, which are much cheaper here. False leaves the verdict to the library. */
  #isAcceptedScalar(node: SchemaNode, value: Json, isBranch = false): boolean {
    if (value instanceof Map || Array.isArray(value)) return false;
    this.#budget.spend(SCALAR_STEPS);
    const { isFalse, ref, allOf, anyOf, oneOf, format, constraints } = node;
    if ((isFalse ?? ref ?? allOf ?? oneOf ?? format) !== undefined) return false;
    if (constraints !== undefined) {
      const { counts, subschemas } = constraints;
      if ((counts.minLength ?? counts.maxLength ?? subschemas.not ?? subschemas.if) !== undefined) return false;
      if (value instanceof JsonNumber) this.#spendOn(value);
      if (!this.#hasTypeAndValue(constraints, value)) return false;
    }
    if (anyOf === undefined) return true;
    return !isBranch && anyOf.some((branch) => this.#isAcceptedScalar(resolved(branch), value, true));
  }

  #enter(node: SchemaNode): void {
    this.#budget.enter();
    this.#scope.push(node.resource);
  }

  #leaveTo(depth: number): void {
    for (; this.#scope.length > depth; this.#scope.pop()) this.#budget.leave();
  }

  #schemaFor(node: SchemaNode, value: Json): Schema {
    if (node.isFalse) return refusal('is not allowed by the schema');
    this.#spendOn(value);
    const { constraints, format } = node;
    const problem = constraints === undefined ? null : exactProblem(value, constraints, this.#budget);
    if (problem !== null) return refusal(problem);
    const here = (part: SchemaNode) => this.lazy(part, () => value);
    const schema: Schema = constraints === undefined ? {} : this.#constraintsFor(constraints, value);
    for (const keyword of ['allOf', 'anyOf', 'oneOf'] as const) {
      if (node[keyword] !== undefined) schema[keyword] = node[keyword].map(here);
    }
    if (node.ref !== undefined) schema.allOf = [here(this.#dynamicTarget(node) ?? node.ref), ...(schema.allOf ?? [])];
    if (
      typeof value === 'string' &&
      value.length <= FORMATTED_LENGTH_MAX &&
      format !== undefined &&
      FORMATS.test(format)
    ) {
      schema.format = format;
    }
    return schema;
  }

  /** The library scans a value's characters, names or items for every schema that it applies. */
  #spendOn(value: Json): void {
    if (typeof value === 'string') this.#budget.spendOnText(value.length / 8);
    else if (value instanceof JsonNumber) this.#budget.spendOnText(value.text.length);
    else if (Array.isArray(value)) this.#budget.spend(value.length / 16);
    else if (value instanceof Map) for (const name of value.keys()) this.#budget.spendOnText(16 + name.length);
  }

  #dynamicTarget({ dynamicAnchor }: SchemaNode): SchemaNode | undefined {
    if (dynamicAnchor === undefined) return undefined;
    return this.#scope
      .find((resource) => resource?.dynamicAnchors.has(dynamicAnchor))
      ?.dynamicAnchors.get(dynamicAnchor);
  }

  #constraintsFor(constraints: Constraints, value: Json): Schema {
    const { types, counts, subschemas, prefixItems, items } = constraints;
    const schema: Schema = types === undefined ? {} : { type: [...types] };
    for (const [keyword, count] of Object.entries(counts)) schema[keyword] = Number(count.text);
    for (const keyword of ['not', 'if', 'then', 'else'] as const) {
      if (subschemas[keyword] !== undefined) schema[keyword] = this.lazy(subschemas[keyword], () => value);
    }
    for (const keyword of ['contains', 'unevaluatedItems', 'unevaluatedProperties'] as const) {
      if (subschemas[keyword] !== undefined) schema[keyword] = this.#forMember(subschemas[keyword]);
    }
    if (value instanceof Map) this.#addObjectKeywords(schema, constraints, value);
    if (!Array.isArray(value)) return schema;
    if (prefixItems !== undefined)
      schema.prefixItems = prefixItems.slice(0, value.length).map((item) => this.#forMember(item));
    if (items !== undefined) schema.items = this.#forMember(items);
    return schema;
  }

  #forMember(node: SchemaNode): Schema {
    return this.lazy(node, () => this.#member);
  }

  /** Only the properties that the value has are passed on, so that a schema with many of them costs no more. */
  #addObjectKeywords(schema: Schema, constraints: Constraints, value: JsonObject): void {
    const { required, dependentRequired, dependentSchemas, subschemas } = constraints;
    const properties: Record<string, Schema> = Object.create(null);
    const dependents: Record<string, Schema> = Object.create(null);
    let missing = this.#firstMissing(required, value);
    for (const [name, member] of value) {
      const applied = this.#schemasOfProperty(name, constraints);
      if (applied.length > 0)
        properties[name] = this.lazy(applied.length === 1 ? applied[0]! : { allOf: applied }, () => member);
      missing ??= this.#firstMissing(dependentRequired?.get(name), value);
      const dependent = dependentSchemas?.get(name);
      if (dependent !== undefined) dependents[name] = this.lazy(dependent, () => value);
    }
    schema.properties = properties;
    schema.dependentSchemas = dependents;
    if (missing !== undefined) schema.required = [missing];
    if (subschemas.propertyNames === undefined) return;
    // The library validates the names in order.
    const names = value.keys();
    schema.propertyNames = this.lazy(subschemas.propertyNames, () => names.next().value ?? '');
  }

  #firstMissing(names: ReadonlySet<string> | undefined, value: JsonObject): string | undefined {
    for (const name of names ?? []) {
      this.#budget.spendOnText(name.length + 1);
      if (!value.has(name)) return name;
    }
    return undefined;
  }

  #schemasOfProperty(name: string, { properties, patternProperties, subschemas }: Constraints): SchemaNode[] {
    const declared = properties?.get(name);
    const applied = declared === undefined ? [] : [declared];
    for (const { pattern, schema } of patternProperties?.values() ?? []) {
      const matches = pattern.test(name, this.#budget);
      // A skipped pattern may cover the name, so the property is accepted as it is.
      if (matches !== false) applied.push(matches ? schema : {});
    }
    return applied.length === 0 && subschemas.additionalProperties !== undefined
      ? [subschemas.additionalProperties]
      : applied;
  }
}
