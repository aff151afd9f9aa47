/** A schema as a graph, in which references are resolved and the differences between the drafts are removed. */
import type { Json, JsonNumber, JsonObject } from '../../json/exact-json.ts';
import type { TypeName } from './json-values.ts';
import type { Draft } from './keywords.ts';
import type { SchemaPattern } from './schema-pattern.ts';

/** One registered schema. */
export interface SchemaDocument {
  /** The root comes first. */
  readonly resources: Map<string, Resource>;
  readonly references: ReadonlyMap<string, SchemaDocument>;
  readonly nodes: Map<JsonObject, SchemaNode>;
}

/** The root of a document, or a subschema that has its own `$id`. */
export interface Resource {
  readonly document: SchemaDocument;
  readonly uri: string;
  readonly json: Json;
  readonly draft: Draft;
  readonly anchors: Map<string, SchemaNode>;
  /** The empty name stands for `$recursiveAnchor`. */
  readonly dynamicAnchors: Map<string, SchemaNode>;
}

export interface Bound {
  readonly limit: JsonNumber;
  readonly isExclusive: boolean;
}

export type CountKeyword = `${'min' | 'max'}${'Length' | 'Items' | 'Properties' | 'Contains'}`;
export type SubschemaKeyword =
  | 'additionalProperties'
  | 'unevaluatedProperties'
  | 'unevaluatedItems'
  | 'propertyNames'
  | 'contains'
  | 'not'
  | 'if'
  | 'then'
  | 'else';

/** A schema without fields accepts every value. */
export interface SchemaNode {
  resource?: Resource;
  isFalse?: true;
  /** Present if the schema has a default that lets its property become required. */
  hasDefault?: true;
  ref?: SchemaNode;
  /** The anchor by which an outer resource can replace `ref`. */
  dynamicAnchor?: string;
  /** Present if the schema is only a reference. It is the end of the chain of such schemas. */
  aliasOf?: SchemaNode;
  allOf?: readonly SchemaNode[];
  anyOf?: readonly SchemaNode[];
  oneOf?: readonly SchemaNode[];
  /** Present if the schema has any of the keywords below, apart from `format`. */
  constraints?: Constraints;
  format?: string;
}

export interface Constraints {
  types?: readonly TypeName[];
  /** The types that the keywords apply to. They stand in for a missing `type` in comparisons. */
  impliedTypes: TypeName[];
  /** The values of `enum` and `const`, by their equality keys. */
  values?: ReadonlyMap<string, Json>;
  isConst?: true;
  minimum?: Bound;
  maximum?: Bound;
  /** The bounds as they were written, which are compared keyword by keyword. */
  bounds: Partial<Record<string, JsonNumber>>;
  /** Present if Kafka Connect has marked the type as bytes. */
  isBytes?: true;
  multipleOf?: JsonNumber;
  counts: Partial<Record<CountKeyword, JsonNumber>>;
  pattern?: SchemaPattern;
  uniqueItems?: true;
  prefixItems?: readonly SchemaNode[];
  /** The schema of the items after `prefixItems`. */
  items?: SchemaNode;
  /** The `additionalItems` of a list. It restricts nothing, but is compared. */
  idleItems?: SchemaNode;
  required?: ReadonlySet<string>;
  properties?: ReadonlyMap<string, SchemaNode>;
  patternProperties?: ReadonlyMap<string, { readonly pattern: SchemaPattern; readonly schema: SchemaNode }>;
  dependentRequired?: Map<string, ReadonlySet<string>>;
  dependentSchemas?: Map<string, SchemaNode>;
  subschemas: Partial<Record<SubschemaKeyword, SchemaNode>>;
}

export const ANYTHING: SchemaNode = {};
export const NOTHING: SchemaNode = { isFalse: true };

export function resolved(node: SchemaNode): SchemaNode {
  return node.aliasOf ?? node;
}

/** Whether the schema is `true`, `{}`, or has only annotations. */
export function acceptsAnything(node: SchemaNode): boolean {
  const { isFalse, ref, allOf, anyOf, oneOf, constraints } = resolved(node);
  return (isFalse ?? ref ?? allOf ?? anyOf ?? oneOf ?? constraints) === undefined;
}
