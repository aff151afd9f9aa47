// Reads the types and the definitions of the operations from their source.
import { readdirSync, readFileSync } from 'node:fs';
import { parseSync } from 'rolldown/utils';

/** The fields of ESTree's nodes that the generators read. A node has only those of its `type`. */
export interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly file: string;
  readonly text: string;
  readonly doc?: string;
  readonly name: string;
  readonly id?: Node;
  readonly key: Node;
  readonly value: Node;
  readonly init: Node;
  readonly expression: Node;
  readonly declaration?: Node;
  readonly declarations?: readonly Node[];
  readonly arguments: readonly Node[];
  readonly properties: readonly Node[];
  readonly body?: { readonly body: readonly Node[] };
  readonly extends?: readonly Node[];
  readonly members?: readonly Node[];
  readonly types: readonly Node[];
  readonly typeName?: Node;
  readonly typeArguments: { readonly params: readonly [Node, Node] };
  readonly typeAnnotation: Node;
  readonly elementType: Node;
  readonly literal?: { readonly value: unknown };
  readonly operator?: string;
  readonly optional?: boolean;
}

export interface Definition {
  readonly name: string;
  readonly doc: string | undefined;
  readonly input: Node;
  readonly output: Node;
  readonly details: Readonly<Record<string, string>>;
}

export const TOOLKIT = new URL('../../src/toolkit/', import.meta.url);

/** The top-level types and constants. */
export const declarations = new Map<string, Node>();

const publicFiles = readdirSync(new URL('public', TOOLKIT)).filter((name) => /^[\w-]+\.ts$/.test(name));
for (const file of [...publicFiles, '../control-api/http/body-types.ts', '../control-api/http/routes.ts']) {
  const source = readFileSync(new URL(`public/${file}`, TOOLKIT), 'utf8').replaceAll('\r\n', '\n');
  const { program, comments, errors } = parseSync(file, source);
  if (errors.length > 0) throw new Error(`Cannot parse ${file}: ${errors[0]!.message}`);
  const docs = new Map(
    comments
      .filter(({ type }) => type === 'Block')
      .map(({ end, value }) => [end + /^\n? *(export )?/.exec(source.slice(end))![0].length, value]),
  );
  const annotate = (node: Node): void => {
    for (const child of Object.values(node).flat()) if (child?.type) annotate(child);
    Object.assign(node, { file, text: source.slice(node.start, node.end), doc: docs.get(node.start) });
  };
  const root = program as unknown as Node & { readonly body: readonly Node[] };
  annotate(root);
  for (const statement of root.body.map((each) => each.declaration ?? each)) {
    for (const node of statement.declarations ?? [statement]) if (node.id) declarations.set(node.id.name, node);
  }
}

export const definitions: readonly Definition[] = declarations
  .get('DEFINITIONS')!
  .init.properties.map(({ key, value, doc }) => {
    const [input, output] = value.typeArguments.params;
    const details = (value.arguments[0]?.properties ?? []).map((detail) => [detail.key.name, detail.value.value]);
    return { name: key.name, doc, input, output, details: Object.fromEntries(details) };
  });
