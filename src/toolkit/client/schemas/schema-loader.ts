/** Parses a registry's schemas together with their references, each of which is fetched and parsed once. */
import { quoted } from '../../../base/phrases.ts';
import type { SchemaReference } from '../../public/schemas.ts';
import { parseSchema } from '../../schema-formats/parse-schema.ts';
import { type ParsedSchema, REFERENCE_DEPTH_MAX, SchemaError } from '../../schema-formats/parsed-schema.ts';
import { contextOf, nullIfAbsent, type RegistryApi } from './registry-api.ts';
import { entrySchema, type StoredSchema, subjectUrl } from './registry-entries.ts';

/** The limits on all schemas of one loader, including their references. */
export const LOADED_MAX = { schemas: 2000, length: 8 * 1024 * 1024 } as const;

export class SchemaLoader {
  readonly #api: RegistryApi;
  /** The key is the URL of a referenced version. */
  readonly #referenced = new Map<string, ParsedSchema>();
  #count = 0;
  #length = 0;

  constructor(api: RegistryApi) {
    this.#api = api;
  }

  get isFull(): boolean {
    return this.#count >= LOADED_MAX.schemas || this.#length >= LOADED_MAX.length;
  }

  /** Rejects with a SchemaError, or with the TestkitError of a call. `parents` has the URLs that led to this schema. */
  async load(stored: StoredSchema, parents: readonly string[] = []): Promise<ParsedSchema> {
    if (this.isFull) throw loaderFull();
    this.#count++;
    this.#length += stored.schema.length;
    const references = [];
    for (const reference of stored.references) {
      references.push({ name: reference.name, schema: await this.#resolve(reference, stored, parents) });
    }
    return parseSchema(stored.type, { text: stored.schema, references, isStored: true });
  }

  async #resolve(reference: SchemaReference, parent: StoredSchema, parents: readonly string[]): Promise<ParsedSchema> {
    const context = contextOf(reference.subject) === '' ? contextOf(parent.subject) : '';
    const subject = context === ':.:' ? reference.subject : `${context}${reference.subject}`;
    // The id of a soft-deleted version still resolves, so its references must too.
    const url = `${subjectUrl(subject)}/versions/${reference.version}?deleted=true`;
    const known = this.#referenced.get(url);
    if (known !== undefined) return known;
    const version = `version ${reference.version} of subject ${quoted(subject)}`;
    if (parents.includes(url)) throw new SchemaError(`The references form a cycle through ${version}.`);
    if (parents.length === REFERENCE_DEPTH_MAX) {
      throw new SchemaError(`The references have more than ${REFERENCE_DEPTH_MAX} levels, which is the limit.`);
    }
    const entry = await this.#api.get(url, entrySchema(), `read ${version}`).catch(nullIfAbsent);
    if (entry === null) throw new SchemaError(`It refers to ${version}, which the registry does not have.`);
    const schema = await this.load({ ...entry, subject }, [...parents, url]);
    this.#referenced.set(url, schema);
    return schema;
  }
}

export function loaderFull(): SchemaError {
  const limit = `${LOADED_MAX.schemas} schemas or ${LOADED_MAX.length / 2 ** 20} MiB of schema text`;
  return new SchemaError(`The records need more than ${limit}, which is the limit of one call.`);
}
