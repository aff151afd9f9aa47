/** Parses schemas with their references for one request, and bounds that work. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import type { SchemaReference } from '../../public/schemas.ts';
import { parseSchema } from '../../schema-formats/parse-schema.ts';
import {
  type ParsedSchema,
  REFERENCE_DEPTH_MAX,
  SchemaError,
  type SchemaSource,
} from '../../schema-formats/parsed-schema.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryState } from '../registry-state.ts';
import { weightOf } from '../store/parsed-cache.ts';
import type { SchemaContent, SchemaVersion } from '../store/schema-content.ts';
import { contextOf, qualified } from '../store/subject-names.ts';

/** The limit on the versions that a schema refers to, directly or not. Each counts once. */
export const REFERENCED_VERSIONS_MAX = 1000;
/** The limit on the characters of a schema and of all those versions. */
export const REFERENCED_WEIGHT_MAX = 8 * 1024 * 1024;
/** The limit on the characters that one request parses and compares. */
export const REQUEST_WEIGHT_MAX = 32 * 1024 * 1024;

export interface LoadedSchema {
  readonly parsed: ParsedSchema;
  /** Includes the weight of its references. */
  readonly weight: number;
}

/** The limits count cached schemas too, so that a response never depends on earlier requests. */
export class SchemaLoader {
  readonly #state: RegistryState;
  #spent = 0;

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** Throws a SchemaError. */
  load({ subject, content }: SchemaVersion): LoadedSchema {
    const weight = this.#loadReferences(subject, content);
    return { parsed: this.#parseStored(subject, content), weight };
  }

  /** Parses the schema of a request. Throws a SchemaError. */
  loadNew(subject: string, content: SchemaContent, { isStored }: { readonly isStored: boolean }): LoadedSchema {
    const weight = this.#loadReferences(subject, content);
    return { parsed: this.#parse(subject, content, { isStored, limitsParts: true }), weight };
  }

  get spent(): number {
    return this.#spent;
  }

  spend(weight: number): void {
    this.#spent += weight;
    if (this.#spent <= REQUEST_WEIGHT_MAX) return;
    throw new RegistryError(
      REGISTRY_ERRORS.tooLarge,
      `The request takes more work than parsing ${REQUEST_WEIGHT_MAX} characters of schemas. ` +
        'Delete old versions, use a compatibility level that is not transitive, or list fewer schemas at once.',
    );
  }

  /** Checks the limits before it parses anything, and returns the weight of the schema with its references. */
  #loadReferences(subject: string, content: SchemaContent): number {
    /** Has the length of the longest chain that starts at each version. A version follows those that it refers to. */
    const heights = new Map<SchemaVersion, number>();
    let weight = 0;
    const visit = (referrer: string, schema: SchemaContent, depth: number): number => {
      weight += weightOf(schema);
      this.spend(weightOf(schema));
      if (weight > REFERENCED_WEIGHT_MAX || heights.size > REFERENCED_VERSIONS_MAX) throw tooManyReferences();
      let height = 0;
      for (const reference of schema.references) {
        const target = this.#target(referrer, reference);
        // A cycle, which only another writer can store, ends here too.
        if (depth + (heights.get(target) ?? 0) >= REFERENCE_DEPTH_MAX) {
          throw new SchemaError(`The references form a cycle, or a chain of more than ${REFERENCE_DEPTH_MAX} schemas.`);
        }
        const below = heights.getOrInsertComputed(target, () => visit(target.subject, target.content, depth + 1));
        height = Math.max(height, below + 1);
      }
      return height;
    };
    visit(subject, content, 0);
    if (heights.size > REFERENCED_VERSIONS_MAX) throw tooManyReferences();
    for (const target of heights.keys()) {
      try {
        this.#parseStored(target.subject, target.content);
      } catch (error) {
        if (!(error instanceof SchemaError)) throw error;
        throw new SchemaError(`The reference to ${versionPhrase(target)} cannot be parsed. ${error.message}`);
      }
    }
    return weight;
  }

  #parseStored(subject: string, content: SchemaContent): ParsedSchema {
    const cached = this.#state.parsed.get(content);
    if (cached !== undefined) return cached;
    const parsed = this.#parse(subject, content, { isStored: true });
    this.#state.parsed.set(content, parsed);
    return parsed;
  }

  #parse(
    subject: string,
    content: SchemaContent,
    options: Pick<SchemaSource, 'isStored' | 'limitsParts'>,
  ): ParsedSchema {
    const references = content.references.map((reference) => {
      const target = this.#target(subject, reference);
      return { name: reference.name, schema: this.#parseStored(target.subject, target.content) };
    });
    return parseSchema(content.type, { text: content.schema, references, ...options });
  }

  #target(referrer: string, reference: SchemaReference): SchemaVersion {
    const target = referencedVersion(this.#state, referrer, reference);
    if (target === undefined) throw missingReference(reference);
    return target;
  }
}

/** A reference without a context is in the context of its referrer. Version -1 is the latest. */
export function referencedVersion(
  state: RegistryState,
  referrer: string,
  reference: SchemaReference,
): SchemaVersion | undefined {
  const subject = qualified(reference.subject, contextOf(referrer));
  return reference.version === -1 ? state.latestOf(subject) : state.version(subject, reference.version);
}

export function missingReference(reference: SchemaReference): SchemaError {
  return new SchemaError(
    `The reference ${quoted(reference.name)} names ${versionPhrase(reference)}, which does not exist or is deleted. ` +
      'Register that schema first.',
  );
}

export function versionPhrase({ subject, version }: { readonly subject: string; readonly version: number }): string {
  return `${version === -1 ? 'the latest version' : `version ${version}`} of subject ${quoted(subject)}`;
}

export function tooManyReferences(): SchemaError {
  return new SchemaError(
    `A schema may refer to ${REFERENCED_VERSIONS_MAX} versions with ${REFERENCED_WEIGHT_MAX} characters in all, ` +
      'directly or through other references. Use fewer references.',
  );
}
