/** Checks the keywords of a schema, and links its references. */
import { quoted } from '../../../base/phrases.ts';
import type { Json, JsonObject } from '../../json/exact-json.ts';
import { SchemaError } from '../parsed-schema.ts';
import { shown } from './json-values.ts';
import { DEFAULT_DRAFT, type Draft, draftOf, expectation, type Form, formOf, isSchema } from './keywords.ts';
import { type Keywords, readConstraints } from './read-constraints.ts';
import { absoluteUri, DEFAULT_BASE, ResourceIndex, splitUri } from './resolve-uri.ts';
import { ANYTHING, NOTHING, type Resource, type SchemaDocument, type SchemaNode } from './schema-node.ts';
import { hasPythonGroup } from './schema-pattern.ts';

/** Parsing and comparing block the event loop, and their time follows the subschemas. */
const SUBSCHEMAS_MAX = 10_000;

interface Flaw {
  readonly message: string;
  readonly pointer: string;
  /** The keyword or value at fault, which locates a flaw of the root. */
  readonly word?: string;
  readonly lacksReference?: boolean;
}

/** Up to draft 7, a flaw in a definition counts only if the definition is used. */
interface Definition {
  flaw?: Flaw;
  readonly uses: Set<Definition>;
}

interface Link {
  readonly node: SchemaNode;
  readonly uri: string;
  readonly isDynamic: boolean;
  readonly pointer: string;
}

export interface DocumentOptions {
  readonly references: ReadonlyMap<string, SchemaDocument>;
  /** Ignores malformed keywords and unresolved references, which another registry may have accepted. */
  readonly isLenient: boolean;
  readonly limitsParts: boolean;
}

/** Throws a SchemaError. */
export function readDocument(json: Json, options: DocumentOptions): { document: SchemaDocument; root: SchemaNode } {
  return new DocumentReader(options).read(json);
}

class DocumentReader {
  readonly #document: SchemaDocument;
  readonly #isLenient: boolean;
  readonly #limitsParts: boolean;
  readonly #index = new ResourceIndex();
  readonly #links: Link[] = [];
  /** The schemas that have nothing but a `$ref`, with their places. */
  readonly #aliases = new Map<SchemaNode, string>();
  readonly #definitions = new Map<SchemaNode, Definition>();
  readonly #used = new Set<Definition>();
  /** The definition that is being read or linked. */
  #definition: Definition | null = null;

  constructor({ references, isLenient, limitsParts }: DocumentOptions) {
    this.#document = { resources: new Map(), references, nodes: new Map() };
    this.#isLenient = isLenient;
    this.#limitsParts = limitsParts;
  }

  read(json: Json): { document: SchemaDocument; root: SchemaNode } {
    const resource = this.#resourceOf(json, null);
    const root = this.#node(json, resource, '#');
    // A link into an unknown keyword reads another subschema, which can add links to the list.
    for (const link of this.#links) this.#link(link);
    this.#definition = null;
    this.#checkUsed();
    // A validation must pass through every resource that has dynamic anchors.
    for (const alias of this.#aliases.keys()) if (alias.resource!.dynamicAnchors.size > 0) this.#aliases.delete(alias);
    for (const alias of this.#aliases.keys()) this.#shorten(alias);
    return { document: this.#document, root };
  }

  #refuse(message: string, facts: Omit<Flaw, 'message'>): void {
    if (this.#isLenient) return;
    if (this.#definition === null) throw errorOf({ message, ...facts });
    this.#definition.flaw ??= { message, ...facts };
  }

  /** Refuses the flaws of the definitions that the root leads to. */
  #checkUsed(): void {
    for (const { flaw, uses } of this.#used) {
      if (flaw !== undefined) throw errorOf(flaw);
      for (const next of uses) this.#used.add(next);
    }
  }

  /** Returns `outer` unless the schema starts a resource of its own. */
  #resourceOf(json: Json, outer: Resource | null): Resource {
    const meta = json instanceof Map ? json.get('$schema') : undefined;
    const draft = (typeof meta === 'string' ? draftOf(meta) : undefined) ?? outer?.draft ?? DEFAULT_DRAFT;
    const { address } = splitUri(idOf(json, draft));
    const isIdIgnored = draft < 2019 && json instanceof Map && json.has('$ref');
    if (outer !== null && (address === '' || isIdIgnored)) return outer;
    const uri = absoluteUri(address, { base: outer?.uri ?? DEFAULT_BASE });
    if (uri === outer?.uri) return outer;
    const document = outer?.document ?? this.#document;
    const resource = { document, uri, json, draft, anchors: new Map(), dynamicAnchors: new Map() };
    if (document === this.#document && !document.resources.has(uri)) document.resources.set(uri, resource);
    return resource;
  }

  #node(json: Json, outer: Resource, pointer: string): SchemaNode {
    if (!isSchema(json)) {
      this.#refuse(`The schema at ${quoted(pointer)} must be an object, true or false, not ${shown(json)}.`, {
        pointer,
      });
      return ANYTHING;
    }
    if (typeof json === 'boolean') return json ? ANYTHING : NOTHING;
    const known = outer.document.nodes.get(json) ?? this.#document.nodes.get(json);
    if (known !== undefined) return known;
    const resource = json === outer.json ? outer : this.#resourceOf(json, outer);
    const node: SchemaNode = { resource };
    if (this.#document.nodes.set(json, node).size > SUBSCHEMAS_MAX && this.#limitsParts) {
      throw new SchemaError(`The schema has more than ${SUBSCHEMAS_MAX} subschemas. Split it with references.`);
    }
    if (this.#definition !== null) this.#definitions.set(node, this.#definition);
    const keywords = this.#keywords(json, resource, pointer);
    const { values } = keywords;
    if (resource.document === this.#document) addAnchors(node, values, resource);
    // Before draft 2019-09, the keywords beside a `$ref` have no effect.
    if (resource.draft >= 2019 || !values.has('$ref')) fill(node, keywords);
    this.#addLinks(node, values, pointer);
    return node;
  }

  #keywords(json: JsonObject, resource: Resource, pointer: string): Keywords {
    const keywords: Keywords = { values: new Map(), single: new Map(), lists: new Map(), named: new Map() };
    for (const [keyword, value] of json) {
      const form = formOf(keyword, resource.draft);
      if (form === undefined || !this.#hasForm(value, form, `"${keyword}"`, pointer)) continue;
      keywords.values.set(keyword, value);
      const at = `${pointer}/${keyword}`;
      if ((form === 'schemas' || form === 'schemaOrSchemas') && Array.isArray(value)) {
        const list = value.map((item, index) => this.#node(item, resource, `${at}/${index}`));
        keywords.lists.set(keyword, list);
      } else if (form === 'schema' || form === 'schemaOrSchemas') {
        keywords.single.set(keyword, this.#node(value, resource, at));
      } else if ((form === 'namedSchemas' || form === 'dependencies') && value instanceof Map) {
        const named = new Map<string, SchemaNode>();
        for (const [name, item] of value) {
          if (form === 'dependencies' && Array.isArray(item)) continue;
          if (keyword === 'patternProperties' && !this.#hasForm(name, 'pattern', 'Each name', at)) continue;
          named.set(name, this.#member(item, resource, keyword, `${at}/${name}`));
        }
        keywords.named.set(keyword, named);
      }
    }
    return keywords;
  }

  #member(json: Json, resource: Resource, keyword: string, pointer: string): SchemaNode {
    const outer = this.#definition;
    if (resource.draft < 2019 && (keyword === 'definitions' || keyword === '$defs'))
      this.#definition = { uses: new Set() };
    const node = this.#node(json, resource, pointer);
    this.#definition = outer;
    return node;
  }

  #hasForm(value: Json, form: Form, subject: string, pointer: string): boolean {
    const expected = expectation(form, value);
    if (expected === null && form === 'pattern' && hasPythonGroup(value as string)) {
      this.#refuse(`${subject} at ${quoted(pointer)} names a group as Python does. Replace "(?P<" with "(?<".`, {
        pointer,
        word: subject,
      });
    }
    if (expected === null) return true;
    if (this.#isLenient || this.#definition?.flaw !== undefined) return false;
    this.#refuse(`${subject} at ${quoted(pointer)} must be ${expected}, not ${shown(value)}.`, {
      pointer,
      word: subject,
    });
    return false;
  }

  #addLinks(node: SchemaNode, values: JsonObject, pointer: string): void {
    const uri = values.get('$ref');
    const dynamicUri = values.get('$dynamicRef') ?? values.get('$recursiveRef');
    if (typeof dynamicUri === 'string') {
      const part: SchemaNode = { resource: node.resource! };
      node.allOf = [part, ...(node.allOf ?? [])];
      this.#links.push({ node: part, uri: dynamicUri, isDynamic: true, pointer });
    }
    if (typeof uri !== 'string') return;
    this.#links.push({ node, uri, isDynamic: false, pointer });
    const others = node.allOf ?? node.anyOf ?? node.oneOf ?? node.constraints ?? node.format;
    if (others === undefined) this.#aliases.set(node, pointer);
  }

  #link({ node, uri, isDynamic, pointer }: Link): void {
    this.#definition = this.#definitions.get(node) ?? null;
    const { address, fragment } = splitUri(uri);
    const resource = this.#index.find(address, node.resource!);
    const target = resource === undefined ? undefined : this.#locate(fragment, resource, uri);
    node.ref = target ?? ANYTHING;
    const used = this.#definitions.get(node.ref);
    if (used !== undefined) (this.#definition?.uses ?? this.#used).add(used);
    if (isDynamic && resource?.dynamicAnchors.has(fragment)) node.dynamicAnchor = fragment;
    // Validators know the meta-schemas, so a reference to one is valid. Ottla does not check values against them.
    if (target !== undefined || draftOf(address) !== undefined) return;
    const remedy =
      resource === undefined
        ? `Register that schema, and add a reference with the name ${quoted(address)}. Schemas are never fetched.`
        : `There is no schema at ${quoted(`#${fragment}`)}.`;
    this.#refuse(`The $ref ${quoted(uri)} at ${quoted(pointer)} cannot be resolved. ${remedy}`, {
      pointer,
      word: `"${uri}"`,
      lacksReference: resource === undefined,
    });
  }

  #locate(fragment: string, resource: Resource, uri: string): SchemaNode | undefined {
    const anchored = resource.anchors.get(fragment);
    if (anchored !== undefined && !fragment.startsWith('/')) return anchored;
    const [first, ...tokens] = fragment.split('/');
    let json: Json | undefined = first === '' ? resource.json : undefined;
    for (const token of tokens) {
      if (json instanceof Map) json = json.get(token.replaceAll('~1', '/').replaceAll('~0', '~'));
      else json = Array.isArray(json) && /^\d+$/.test(token) ? json[Number(token)] : undefined;
    }
    // Generators write ids such as `#/properties/name`, which need not be where they claim to be.
    return isSchema(json) ? this.#node(json, resource, uri) : anchored;
  }

  /** Points every alias of a chain at the chain's end. */
  #shorten(first: SchemaNode): void {
    const chain = new Set<SchemaNode>();
    let end = first;
    for (; this.#aliases.has(end) && end.aliasOf === undefined && !chain.has(end); end = end.ref!) chain.add(end);
    if (chain.has(end)) {
      const pointer = this.#aliases.get(end)!;
      this.#refuse(`The $ref at ${quoted(pointer)} leads only back to itself. Point it at a schema.`, {
        pointer,
        word: '"$ref"',
      });
      end = ANYTHING;
    }
    for (const alias of chain) alias.aliasOf = end.aliasOf ?? end;
  }
}

function errorOf({ message, pointer, word, lacksReference = false }: Flaw): SchemaError {
  const keys = pointer
    .split('/')
    .slice(1)
    .map((key) => `"${key}"`);
  return new SchemaError(message, { near: keys.length === 0 && word !== undefined ? [word] : keys, lacksReference });
}

function idOf(json: Json, draft: Draft): string {
  const id = json instanceof Map ? (json.get('$id') ?? (draft === 4 ? json.get('id') : undefined)) : undefined;
  return typeof id === 'string' && expectation('uri', id) === null ? id : '';
}

function addAnchors(
  node: SchemaNode,
  values: JsonObject,
  { anchors, dynamicAnchors, draft, json, document }: Resource,
): void {
  const dynamic = values.get('$dynamicAnchor');
  for (const name of [splitUri(idOf(values, draft)).fragment, values.get('$anchor'), dynamic]) {
    if (typeof name === 'string' && name !== '' && !anchors.has(name)) anchors.set(name, node);
  }
  if (typeof dynamic === 'string') dynamicAnchors.set(dynamic, node);
  const isRoot = json instanceof Map && document.nodes.get(json) === node;
  if (isRoot && values.get('$recursiveAnchor') === true) dynamicAnchors.set('', node);
}

function fill(node: SchemaNode, keywords: Keywords): void {
  if (keywords.values.has('default')) node.hasDefault = true;
  for (const keyword of ['allOf', 'anyOf', 'oneOf'] as const) {
    const list = keywords.lists.get(keyword);
    if (list !== undefined) node[keyword] = list;
  }
  const constraints = readConstraints(keywords);
  if (constraints !== undefined) node.constraints = constraints;
  const format = keywords.values.get('format');
  // Since draft 2019-09, a format is only an annotation.
  if (typeof format === 'string' && node.resource!.draft < 2019) node.format = format;
}
