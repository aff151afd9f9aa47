/** Names the fields of a record in the filter language. */
import type { JsonNode } from './json-nodes.ts';

/** CEL does not accept these words as names. */
const RESERVED =
  /^(?:true|false|null|in|as|break|const|continue|else|for|function|if|import|let|loop|package|namespace|return|var|void|while)$/;

export function memberPath(parent: string, name: string): string {
  return /^[A-Za-z]\w*$/.test(name) && !RESERVED.test(name)
    ? `${parent}.${name}`
    : `${parent}[${JSON.stringify(name)}]`;
}

export function headerPath(name: string): string {
  return memberPath('headers', name);
}

/** `root` names the whole document, as `value` does. */
export function pathOf(node: JsonNode, root: string): string {
  let path = '';
  for (let step = node; step.parent !== null; step = step.parent) {
    path = (step.parent.kind === 'array' ? `[${step.name}]` : memberPath('', JSON.parse(step.name!))) + path;
  }
  return root + path;
}
