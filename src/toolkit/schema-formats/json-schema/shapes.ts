/** Splits a schema into the parts that a comparison matches with each other. */
import { type TypeName, typesPhrase } from './json-values.ts';
import { type Constraints, resolved, type SchemaNode } from './schema-node.ts';

const NO_CONSTRAINTS: Constraints = { impliedTypes: [], bounds: {}, counts: {}, subschemas: {} };

export interface PlainShape {
  readonly kind: 'plain';
  readonly constraints: Constraints;
  /** Only the constraints that belong to this sort are compared. */
  readonly sort: TypeName | 'enum' | 'const' | 'not' | 'if' | 'anything' | 'nothing';
}

/** A value must fit all, any or exactly one of the parts. */
export interface CombinedShape {
  readonly kind: 'allOf' | 'anyOf' | 'oneOf';
  readonly parts: readonly Part[];
}

export type Shape = PlainShape | CombinedShape;

export interface Part {
  /** A phrase such as `"oneOf" alternative 2`. */
  readonly label: string;
  /** A node is converted when it is compared, because it may contain the schema that it is a part of. */
  readonly content: Shape | SchemaNode;
}

/** Returns the same object for the same schema, so that comparisons can be remembered. */
export class Shapes {
  readonly #shapes = new Map<SchemaNode, Shape>();

  of(content: Shape | SchemaNode): Shape {
    if ('kind' in content) return content;
    const node = resolved(content);
    return this.#shapes.getOrInsertComputed(node, () => shapeOf(node));
  }

  describe({ label, content }: Part): string {
    return label.startsWith('"') ? `${label} (${shapePhrase(this.of(content))})` : label;
  }
}

/** Returns a phrase such as "a string". */
export function shapePhrase(shape: Shape): string {
  if (shape.kind !== 'plain') return shape.kind === 'allOf' ? 'a combination of conditions' : 'a union';
  const { sort } = shape;
  if (sort === 'anything' || sort === 'nothing') return sort === 'anything' ? 'any value' : 'no value';
  return ['enum', 'const', 'not', 'if'].includes(sort) ? `what its "${sort}" selects` : typesPhrase([sort]);
}

function shapeOf(node: SchemaNode): Shape {
  const parts = ownParts(node);
  if (node.ref !== undefined) parts.push({ label: '"$ref"', content: node.ref });
  for (const kind of ['allOf', 'anyOf', 'oneOf'] as const) {
    if (kind === 'allOf' && node.allOf?.length === 0) continue;
    const branches = node[kind]?.flatMap((content, index): Part[] => {
      const label = `"${kind}" ${kind === 'allOf' ? 'part' : 'alternative'} ${index + 1}`;
      // In the newer drafts, Confluent's registry takes the type and the values of an inline enum for two branches.
      const isSplit = isNewerDraft(node) && content.constraints?.values !== undefined;
      const inner = isSplit ? shapeOf(content) : undefined;
      return inner?.kind === 'allOf' ? inner.parts.map((part) => ({ ...part, label })) : [{ label, content }];
    });
    if (branches !== undefined)
      parts.push({
        label: `"${kind}"`,
        content: { kind, parts: withoutRepeatedTypes(branches) },
      });
  }
  const only = parts[0]?.content ?? plain(node, node.isFalse ? 'nothing' : 'anything');
  return parts.length <= 1 && 'kind' in only ? only : { kind: 'allOf', parts };
}

/** Branches that are nothing but the same type count once. */
function withoutRepeatedTypes(branches: readonly Part[]): Part[] {
  const seen = new Set<string>();
  return branches.filter(({ content }) => {
    if (!('kind' in content) && (content.allOf ?? content.anyOf ?? content.oneOf) !== undefined) return true;
    const shape = 'kind' in content ? content : shapeOf(content);
    if (shape.kind !== 'plain' || shape.constraints.impliedTypes.length > 0) return true;
    if (shape.sort !== shape.constraints.types?.[0]) return true;
    return !seen.has(shape.sort) && seen.add(shape.sort);
  });
}

/** The type, the listed values and each condition are separate parts, although they stand side by side. */
function ownParts(node: SchemaNode): Part[] {
  const { types = [], impliedTypes, values, isConst, subschemas } = node.constraints ?? NO_CONSTRAINTS;
  const typed = (type: TypeName): Part => ({ label: `type "${type}"`, content: plain(node, type) });
  const parts: Part[] =
    types.length > 1
      ? [{ label: 'list of types', content: { kind: 'anyOf', parts: types.map(typed) } }]
      : types.map(typed);
  const implied = new Set(impliedTypes);
  if (node.format !== undefined) implied.add('string');
  for (const type of types) implied.delete(type === 'integer' ? 'number' : type);
  for (const type of implied) parts.push({ label: `use of ${type} keywords`, content: plain(node, type) });
  const add = (sort: PlainShape['sort']) => parts.push({ label: `keyword "${sort}"`, content: plain(node, sort) });
  if (values !== undefined) add(isConst ? 'const' : 'enum');
  for (const sort of ['not', 'if'] as const) if (subschemas[sort] !== undefined) add(sort);
  return parts;
}

function plain({ constraints }: SchemaNode, sort: PlainShape['sort']): PlainShape {
  return { kind: 'plain', sort, constraints: constraints ?? NO_CONSTRAINTS };
}

function isNewerDraft({ resource }: SchemaNode): boolean {
  return resource !== undefined && resource.draft >= 2019;
}
