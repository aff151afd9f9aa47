import type { ParsedSchema } from '../../schema-formats/parsed-schema.ts';
import type { SchemaContent } from './schema-content.ts';

/** The limit on the weight that the cache keeps from one request to the next. */
const CACHE_WEIGHT_MAX = 8 * 1024 * 1024;

/** Estimates the cost of parsing and keeping a schema, in characters. */
export function weightOf({ schema, references }: Pick<SchemaContent, 'schema' | 'references'>): number {
  return schema.length + 256 + 32 * references.length;
}

/**
 * Holds parsed schemas. It is emptied as a whole, because a parsed schema holds those that it refers to: evicting one
 * of them would free nothing, and would let two copies of it meet in a later schema.
 */
export class ParsedCache {
  readonly #parsed = new Map<SchemaContent, ParsedSchema>();
  #weight = 0;

  get weight(): number {
    return this.#weight;
  }

  get(content: SchemaContent): ParsedSchema | undefined {
    return this.#parsed.get(content);
  }

  set(content: SchemaContent, parsed: ParsedSchema): void {
    this.#parsed.set(content, parsed);
    this.#weight += weightOf(content);
  }

  /** Must not be called while a request uses parsed schemas. */
  trim(): void {
    if (this.#weight > CACHE_WEIGHT_MAX) this.clear();
  }

  clear(): void {
    this.#parsed.clear();
    this.#weight = 0;
  }
}
