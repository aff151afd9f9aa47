/**
 * The schemas that one reader has looked up. Any binary data may resemble a prefix, so the lookups that find nothing are
 * limited. Failures are forgotten after a while, because a reader that follows a topic outlives their causes.
 */
import { TestkitError } from '../../public/errors.ts';
import type { RecordSchema } from '../../public/schemas.ts';
import { type ParsedSchema, SchemaError } from '../../schema-formats/parsed-schema.ts';
import { RegistryApi, type RegistrySession } from './registry-api.ts';
import { schemaByGuid, schemaById, subjectVersion } from './registry-entries.ts';
import type { RecordField } from './schema-ids.ts';
import { loaderFull, SchemaLoader } from './schema-loader.ts';

export interface SchemaQuery {
  readonly topic: string;
  readonly field: RecordField;
  /** An id, or a GUID. */
  readonly schema: number | string;
  /** Whether a string is a subject instead. */
  readonly isPlain?: boolean;
}

export interface FoundSchema extends Pick<RecordSchema, 'id' | 'type'> {
  readonly parsed: ParsedSchema;
  /** A subject in the schema's context. */
  readonly subject: string;
}

/** Keys and values are counted apart, so that binary keys do not keep the values from being decoded. */
export const MISSES_MAX = 100;
export const FAILURE_MEMORY_MS = 10_000;

export class RecordSchemas {
  /** The time that all lookups have taken. */
  lookupMs = 0;
  readonly #session: RegistrySession;
  readonly #api: RegistryApi;
  readonly #found = new Map<string, FoundSchema>();
  readonly #failures = new Map<string, string>();
  #loader: SchemaLoader;
  #misses = { key: 0, value: 0 };
  /** The reason why the registry cannot be used at all. */
  #outage: string | null = null;
  #forgetMs: number | null = null;

  constructor(session: RegistrySession) {
    this.#session = session;
    this.#api = new RegistryApi(session);
    this.#loader = new SchemaLoader(this.#api);
  }

  /** Returns the schema, or the reason why there is none, or undefined if `lookUp` must run first. */
  get(query: SchemaQuery): FoundSchema | string | undefined {
    const key = keyOf(query);
    const found = this.#found.get(key);
    if (found !== undefined) return found;
    if (this.#forgetMs !== null && this.#session.clock.monotonicMs() >= this.#forgetMs) this.#forget();
    const failure = this.#failures.get(key) ?? this.#outage;
    if (failure !== null) return failure;
    if (this.#misses[query.field] < MISSES_MAX) return undefined;
    const reason = `${MISSES_MAX} other ${query.field}s named schemas that are unknown or unusable`;
    return `Schema ${query.schema} was not looked up, because ${reason}. The data may only resemble a schema id.`;
  }

  /** Rejects only if the session has ended. Calls must not overlap. */
  async lookUp(query: SchemaQuery): Promise<void> {
    const { clock } = this.#session;
    const startMs = clock.monotonicMs();
    await this.#lookUp(query);
    this.lookupMs += clock.monotonicMs() - startMs;
  }

  async #lookUp(query: SchemaQuery): Promise<void> {
    const { topic, field, schema } = query;
    let failure = `The registry has no schema with the ${typeof schema === 'number' ? 'id' : 'GUID'} ${schema}.`;
    try {
      if (this.#loader.isFull) throw loaderFull();
      const stored = await (typeof schema === 'number'
        ? schemaById(this.#api, schema, `${topic}-${field}`)
        : (query.isPlain ? subjectVersion : schemaByGuid)(this.#api, schema));
      if (stored !== null) {
        const { id, type, subject } = stored;
        this.#found.set(keyOf(query), { id, type, subject, parsed: await this.#loader.load(stored) });
        return;
      }
    } catch (error) {
      this.#session.signal.throwIfAborted();
      if (!(error instanceof SchemaError || error instanceof TestkitError)) throw error;
      failure = error instanceof SchemaError ? `Schema ${schema} cannot be used. ${error.message}` : error.message;
      // An error response may concern only this schema, but nothing else would fare better without a response or a login.
      if (error instanceof TestkitError && !isAboutOneSchema(error)) this.#outage = failure;
    }
    this.#failures.set(keyOf(query), failure);
    this.#misses[field]++;
    this.#forgetMs = this.#session.clock.monotonicMs() + FAILURE_MEMORY_MS;
  }

  #forget(): void {
    this.#failures.clear();
    this.#misses = { key: 0, value: 0 };
    this.#outage = null;
    this.#forgetMs = null;
    if (!this.#loader.isFull) return;
    this.#found.clear();
    this.#loader = new SchemaLoader(this.#api);
  }
}

/** An id belongs to the context of the topic's subject, whereas a GUID is global. */
function keyOf({ topic, field, schema }: SchemaQuery): string {
  return typeof schema === 'number' ? `${schema} ${field} ${topic}` : schema;
}

function isAboutOneSchema({ code }: TestkitError): boolean {
  return code === 'OTTLA_REQUEST_FAILED' || code === 'OTTLA_INVALID_ARGUMENT' || code === 'OTTLA_LIMIT_EXCEEDED';
}
