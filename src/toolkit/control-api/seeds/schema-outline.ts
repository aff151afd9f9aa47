/**
 * Finds the names that a schema defines, and those that it takes from other schemas. A schema cannot be parsed until
 * its references are known, so this reads the text leniently and leaves every error to the registry.
 */
import { type Json, type JsonObject, parseExactJson } from '../../json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import type { SchemaType } from '../../public/schemas.ts';

export interface SchemaOutline {
  /** The full names of Avro types, or the `$id` of a JSON schema. */
  readonly defined: Set<string>;
  /** Each name as a reference would have it, with the other spellings under which a schema may define it. */
  readonly used: Map<string, readonly string[]>;
}

const JSON_DEPTH_MAX = 1000;
const AVRO_PRIMITIVE = /^(null|boolean|int|long|float|double|bytes|string)$/;
/** Matches a comment, a string, a word or any other character. */
const PROTOBUF_TOKEN = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?|\w+|\S/g;
/** Resolving a name copies its namespace or base URI, so longer ones are ignored to keep the cost linear. */
const BASE_LENGTH_MAX = 1000;

export function outlineOf(type: SchemaType, text: string): SchemaOutline {
  const outline: SchemaOutline = { defined: new Set(), used: new Map() };
  if (type === 'PROTOBUF') addImports(text, outline);
  else if (type === 'AVRO') addAvroNames(jsonOf(text), '', outline);
  else addJsonNames(jsonOf(text), outline);
  for (const [name, spellings] of outline.used) {
    if ([name, ...spellings].some((each) => outline.defined.has(each))) outline.used.delete(name);
  }
  return outline;
}

export function jsonOf(text: string): Json {
  try {
    return parseExactJson(text, { depthMax: JSON_DEPTH_MAX, comments: true });
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof JsonLimitError) return null;
    throw error;
  }
}

function addImports(text: string, { used }: SchemaOutline): void {
  let isInImport = false;
  for (const [token] of text.matchAll(PROTOBUF_TOKEN)) {
    if (/^\/[/*]/.test(token) || token === 'public' || token === 'weak') continue;
    if (isInImport && /^["']/.test(token)) used.set(token.slice(1, -1), []);
    isInImport = token === 'import';
  }
}

function addAvroNames(node: Json | undefined, namespace: string, outline: SchemaOutline): void {
  if (namespace.length > BASE_LENGTH_MAX) return;
  if (typeof node === 'string') {
    if (!AVRO_PRIMITIVE.test(node)) outline.used.set(fullName(node, namespace), [node]);
  } else if (Array.isArray(node)) {
    for (const branch of node) addAvroNames(branch, namespace, outline);
  } else if (node instanceof Map) {
    const type = node.get('type');
    if (type === 'record' || type === 'error' || type === 'enum' || type === 'fixed') {
      addAvroDefinition(node, namespace, outline);
    } else {
      addAvroNames(node.get(type === 'array' ? 'items' : type === 'map' ? 'values' : 'type'), namespace, outline);
    }
  }
}

function addAvroDefinition(node: JsonObject, enclosing: string, outline: SchemaOutline): void {
  const name = fullName(textAt(node, 'name') ?? '', textAt(node, 'namespace') ?? enclosing);
  const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
  outline.defined.add(name);
  const fields = node.get('fields');
  for (const field of Array.isArray(fields) ? fields : []) {
    if (field instanceof Map) addAvroNames(field.get('type'), namespace, outline);
  }
}

function fullName(name: string, namespace: string): string {
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

function addJsonNames(root: Json, { defined, used }: SchemaOutline): void {
  if (!(root instanceof Map)) return;
  const id = withoutFragment(textAt(root, '$id') ?? textAt(root, 'id') ?? '');
  if (id !== '') defined.add(id);
  const visit = (node: Json): void => {
    if (!(node instanceof Map || Array.isArray(node))) return;
    const name = node instanceof Map ? withoutFragment(textAt(node, '$ref') ?? '') : '';
    if (name !== '') {
      used.set(name, id.length <= BASE_LENGTH_MAX && URL.canParse(name, id) ? [new URL(name, id).href] : []);
    }
    for (const child of node.values()) visit(child);
  };
  visit(root);
}

function withoutFragment(uri: string): string {
  return uri.split('#', 1)[0]!;
}

function textAt(node: JsonObject, name: string): string | undefined {
  const value = node.get(name);
  return typeof value === 'string' ? value : undefined;
}
