/** Splits a schema into the parts that a comparison matches with each other. */
import { type TypeName, typeOf, typesPhrase } from './json-values.ts';
import { acceptsAnything, type Constraints, resolved, type SchemaNode } from './schema-node.ts';

export interface PlainShape {
  readonly kind: 'plain';
  readonly constraints: Constraints;
  /** Null allows every type. */
  readonly types: readonly TypeName[] | null;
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
  readonly #alternatives = new Map<Shape, readonly Part[]>();

  of(content: Shape | SchemaNode): Shape {
    if ('kind' in content) return content;
    const node = resolved(content);
    let shape = this.#shapes.get(node);
    if (shape === undefined) {
      shape = shapeOf(node);
      this.#shapes.set(node, shape);
    }
    return shape;
  }

  /** Views any shape as a union. A list of types has one alternative for each type. */
  alternatives(shape: Shape): readonly Part[] {
    if (shape.kind === 'anyOf' || shape.kind === 'oneOf') return shape.parts;
    if (shape.kind !== 'plain' || shape.types === null) return [{ label: 'definition', content: shape }];
    let parts = this.#alternatives.get(shape);
    parts ??= shape.types.map((type) => ({ label: `type "${type}"`, content: { ...shape, types: [type] } }));
    this.#alternatives.set(shape, parts);
    return parts;
  }

  /** Returns the label with the part's type, if it has one. */
  describe({ label, content }: Part): string {
    const shape = this.of(content);
    const isTyped = shape.kind === 'plain' && shape.types !== null && !label.startsWith('type');
    return isTyped ? `${label} (${typesPhrase(shape.types)})` : label;
  }
}

function shapeOf(node: SchemaNode): Shape {
  const { constraints = { impliedTypes: [], counts: {}, subschemas: {} } } = node;
  const plain: Shape = { kind: 'plain', constraints, types: node.isFalse ? [] : typesOf(constraints) };
  const parts: Part[] = node.constraints === undefined ? [] : [{ label: 'own definition', content: plain }];
  if (node.ref !== undefined) parts.push({ label: '"$ref"', content: node.ref });
  for (const kind of ['anyOf', 'oneOf'] as const) {
    const branches = node[kind]?.map((content, index) => ({ label: `"${kind}" alternative ${index + 1}`, content }));
    if (branches !== undefined) parts.push({ label: `"${kind}"`, content: { kind, parts: branches } });
  }
  for (const [index, content] of node.allOf?.entries() ?? []) {
    if (!acceptsAnything(content)) parts.push({ label: `"allOf" part ${index + 1}`, content });
  }
  const only = parts[0]?.content ?? plain;
  return parts.length <= 1 && 'kind' in only ? only : { kind: 'allOf', parts };
}

function typesOf({ types, impliedTypes, values }: Constraints): readonly TypeName[] | null {
  if (types !== undefined) return types;
  if (values !== undefined) return [...new Set(Array.from(values.values(), typeOf))];
  return impliedTypes.length > 0 ? impliedTypes : null;
}
