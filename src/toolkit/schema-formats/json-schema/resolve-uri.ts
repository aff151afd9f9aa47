/** Finds the resource that a `$ref` names. Nothing is ever fetched. */
import { URI_LENGTH_MAX } from './keywords.ts';
import type { Resource, SchemaDocument } from './schema-node.ts';

/** The URI of a document without an `$id`. It only gives relative URIs something to resolve against. */
export const DEFAULT_BASE = 'registry://subjects/';

/** Splits a URI at its `#`. The fragment is decoded. */
export function splitUri(uri: string): { address: string; fragment: string } {
  const hash = uri.indexOf('#');
  if (hash < 0) return { address: uri, fragment: '' };
  const [address, fragment] = [uri.slice(0, hash), uri.slice(hash + 1)];
  try {
    return { address, fragment: decodeURIComponent(fragment) };
  } catch {
    // Generators often leave a `%` in a name unescaped.
    return { address, fragment };
  }
}

/** An address that cannot be resolved, such as a relative one under a URN, stands for itself. */
export function absoluteUri(address: string, { base }: { base: string }): string {
  const uri = URL.canParse(address, base) ? new URL(address, base).href : address;
  return uri.length <= URI_LENGTH_MAX ? uri : address;
}

export class ResourceIndex {
  readonly #byDocument = new Map<SchemaDocument, Map<string, Resource>>();

  /** Looks in the document itself, and then among its references by name and by `$id`. */
  find(address: string, from: Resource): Resource | undefined {
    if (address === '') return from;
    const uri = absoluteUri(address, { base: from.uri });
    const own = from.document.resources.get(uri);
    if (own !== undefined) return own;
    const referenced = this.#referencedBy(from.document);
    return referenced.get(address) ?? referenced.get(uri);
  }

  /** Includes indirect references. The nearest one wins if several have the same name. */
  #referencedBy(document: SchemaDocument): Map<string, Resource> {
    let index = this.#byDocument.get(document);
    if (index !== undefined) return index;
    index = new Map();
    this.#byDocument.set(document, index);
    const base = rootOf(document).uri;
    const documents = new Set([document]);
    for (const { references, resources } of documents) {
      for (const [uri, resource] of resources) index.getOrInsert(uri, resource);
      for (const [name, referenced] of references) {
        const { address } = splitUri(name);
        for (const key of [address, absoluteUri(address, { base })]) {
          if (!index.has(key)) index.set(key, rootOf(referenced));
        }
        documents.add(referenced);
      }
    }
    return index;
  }
}

function rootOf(document: SchemaDocument): Resource {
  const [root] = document.resources.values();
  return root!;
}
