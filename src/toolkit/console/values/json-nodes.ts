/**
 * A JSON document as a tree of source text, so that numbers keep their digits and objects keep their order and their
 * duplicate names. A container is split only when it is opened.
 */
import { partsOf } from '../../json/json-reader.ts';

const CHILDREN_PER_STEP = 100;
const INITIAL_ROWS_MAX = 150;
const INITIAL_DEPTH_MAX = 8;

export class JsonNode {
  readonly source: string;
  /** The source with text in place of the numbers that are dates or times. */
  readonly formatted: string;
  /** The source of a member's name, or an element's index. It is null for the root. */
  readonly name: string | null;
  readonly parent: JsonNode | null;
  readonly depth: number;
  /** The children that have been shown so far. */
  readonly children: JsonNode[] = [];
  isOpen = false;
  #parts: string[] | undefined;

  constructor(source: string, place?: { name: string; parent: JsonNode }, formatted = source) {
    this.source = source;
    this.formatted = formatted;
    this.name = place?.name ?? null;
    this.parent = place?.parent ?? null;
    this.depth = place === undefined ? 0 : place.parent.depth + 1;
  }

  get kind(): 'object' | 'array' | 'string' | 'literal' {
    const first = this.source[0];
    return first === '{' ? 'object' : first === '[' ? 'array' : first === '"' ? 'string' : 'literal';
  }

  get hasChildren(): boolean {
    return /^[[{]\s*[^\s\]}]/.test(this.source);
  }

  get childCount(): number {
    if (!this.hasChildren) return 0;
    this.#parts ??= partsOf(this.source);
    return this.#parts.length / (this.kind === 'object' ? 2 : 1);
  }

  open(): void {
    this.isOpen = true;
    if (this.children.length === 0) this.showMore();
  }

  showMore(): void {
    const end = Math.min(this.childCount, this.children.length + CHILDREN_PER_STEP);
    const parts = this.#parts ?? [];
    const formatted = this.hasChildren && this.formatted !== this.source ? partsOf(this.formatted) : parts;
    for (let index = this.children.length; index < end; index++) {
      const [name, at] = this.kind === 'object' ? [parts[2 * index]!, 2 * index + 1] : [String(index), index];
      this.children.push(new JsonNode(parts[at]!, { name, parent: this }, formatted[at]));
    }
  }
}

export interface JsonRow {
  readonly node: JsonNode;
  /** Whether the row stands for the children of `node` that are not shown yet. */
  readonly isRest: boolean;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Opens the upper levels of valid JSON, as far as they fit into a few screens. */
export function treeOf(json: string, formatted?: string): JsonNode {
  const root = new JsonNode(json.trim(), undefined, formatted);
  const queue = [root];
  for (const node of queue) {
    if (!node.hasChildren || node.depth >= INITIAL_DEPTH_MAX) continue;
    if (queue.length + Math.min(node.childCount, CHILDREN_PER_STEP) > INITIAL_ROWS_MAX) break;
    node.open();
    queue.push(...node.children);
  }
  return root;
}

export function visibleRows(root: JsonNode): JsonRow[] {
  const rows: JsonRow[] = [];
  const pending: JsonRow[] = [{ node: root, isRest: false }];
  for (let row = pending.pop(); row !== undefined; row = pending.pop()) {
    rows.push(row);
    const { node, isRest } = row;
    if (isRest || !node.isOpen) continue;
    if (node.children.length < node.childCount) pending.push({ node, isRest: true });
    for (const child of node.children.toReversed()) pending.push({ node: child, isRest: false });
  }
  return rows;
}
