// Reads the types and the definitions of the operations from their source.
import { readdirSync, readFileSync } from 'node:fs';
import { parseSync } from 'rolldown/utils';

/** @typedef {import('rolldown/utils').ESTree.Node} Node */

export const TOOLKIT = new URL('../../src/toolkit/', import.meta.url);

/** @type {Map<string, Node>} The top-level types and constants. Each node also has its `file`, `text` and `doc`. */
export const declarations = new Map();

const publicFiles = readdirSync(new URL('public', TOOLKIT)).filter((name) => /^[\w-]+\.ts$/.test(name));
for (const file of [...publicFiles, '../control-api/http/body-types.ts', '../control-api/http/routes.ts']) {
  const source = readFileSync(new URL(`public/${file}`, TOOLKIT), 'utf8').replaceAll('\r\n', '\n');
  const { program, comments, errors } = parseSync(file, source);
  if (errors.length > 0) throw new Error(`Cannot parse ${file}: ${errors[0].message}`);
  const docs = new Map(
    comments
      .filter(({ type }) => type === 'Block')
      .map(({ end, value }) => [end + /^\n? *(export )?/.exec(source.slice(end))[0].length, value]),
  );
  /** @param {Node} node */
  const annotate = (node) => {
    for (const child of Object.values(node).flat()) if (child?.type) annotate(child);
    Object.assign(node, { file, text: source.slice(node.start, node.end), doc: docs.get(node.start) });
  };
  annotate(program);
  for (const statement of program.body.map((each) => each.declaration ?? each)) {
    for (const node of statement.declarations ?? [statement]) if (node.id) declarations.set(node.id.name, node);
  }
}

/** @type {{ name: string, doc?: string, input: Node, output: Node, details: Record<string, string> }[]} */
export const definitions = declarations.get('DEFINITIONS').init.properties.map(({ key, value, doc }) => {
  const [input, output] = value.typeArguments.params;
  const details = (value.arguments[0]?.properties ?? []).map((detail) => [detail.key.name, detail.value.value]);
  return { name: key.name, doc, input, output, details: Object.fromEntries(details) };
});
