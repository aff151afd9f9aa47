/** Finds the Protobuf message that an Any names in the latest versions of a registry's subjects. */
import { quoted } from '../../../base/phrases.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RegisteredSchema } from '../../public/schemas.ts';
import { type MessageFinder, type ParsedSchema, SchemaError, ValueError } from '../../schema-formats/parsed-schema.ts';
import { messageNames } from '../../schema-formats/protobuf/message-names.ts';
import { contextOf, nullIfAbsent, RegistryApi, type RegistrySession } from './registry-api.ts';
import { SchemaLoader } from './schema-loader.ts';
import { latestVersions } from './subjects.ts';

const LISTED_MIB_MAX = 64;

/** The codecs cannot wait, so a finder throws this. The caller awaits `lookUp`, and then tries again. */
export class LookupNeeded extends Error {
  readonly lookUp: () => Promise<void>;

  constructor(lookUp: () => Promise<void>) {
    super('The type of an Any has not been looked up.');
    this.lookUp = lookUp;
  }
}

/** Returns a promise only if there is something to look up, so other records do not pay for one. */
export function afterLookups<Result>(attempt: () => Result): Result | Promise<Result> {
  try {
    return attempt();
  } catch (error) {
    if (!(error instanceof LookupNeeded)) throw error;
    return error.lookUp().then(() => afterLookups(attempt));
  }
}

interface Candidate {
  readonly entry: RegisteredSchema;
  /** A string is the reason why the schema cannot be used. */
  parsed?: ParsedSchema | string;
}

export class RegisteredMessages {
  readonly #session: RegistrySession;
  readonly #api: RegistryApi;
  readonly #loader: SchemaLoader;
  /** The newest schema that declares each message, or the reason why the schemas cannot be listed. */
  #index: Map<string, Candidate> | string | undefined;

  constructor(session: RegistrySession) {
    this.#session = session;
    this.#api = new RegistryApi(session);
    this.#loader = new SchemaLoader(this.#api);
  }

  /** The finder searches the context of `subject`. It throws a LookupNeeded or a ValueError. */
  finder(subject: string): MessageFinder {
    return (fullName) => {
      const failed = (reason: string): ValueError =>
        new ValueError(
          '',
          `has the type ${quoted(fullName)}, which could not be looked up, so give its bytes in "@base64". ${reason}`,
        );
      if (this.#index === undefined) {
        throw new LookupNeeded(async () => {
          this.#index = await this.#orReason(this.#list());
        });
      }
      if (typeof this.#index === 'string') throw failed(this.#index);
      const candidate = this.#index.get(keyOf(subject, fullName));
      if (candidate === undefined) return undefined;
      const { entry, parsed } = candidate;
      if (parsed === undefined) {
        throw new LookupNeeded(async () => {
          candidate.parsed = await this.#orReason(this.#loader.load(entry));
        });
      }
      if (typeof parsed === 'string') throw failed(`Subject ${quoted(entry.subject)} cannot be used. ${parsed}`);
      return parsed;
    };
  }

  async #list(): Promise<Map<string, Candidate>> {
    const index = new Map<string, Candidate>();
    const budget = timeSlices(this.#session);
    let length = 0;
    const count = (text: string): void => {
      length += text.length;
      if (length > LISTED_MIB_MAX * 2 ** 20)
        throw new SchemaError(`The Protobuf subjects take more than ${LISTED_MIB_MAX} MiB, which is the limit.`);
    };
    for await (const entry of latestVersions(this.#api, nullIfHidden)) {
      if (entry.type !== 'PROTOBUF') continue;
      if (budget.isSpent()) await budget.nextIteration();
      count(entry.schema);
      const candidate = { entry };
      for (const name of messageNames(entry.schema)) {
        const key = keyOf(entry.subject, name);
        count(key);
        if (entry.id > (index.get(key)?.entry.id ?? -1)) index.set(key, candidate);
      }
    }
    return index;
  }

  async #orReason<Result>(lookup: Promise<Result>): Promise<Result | string> {
    try {
      return await lookup;
    } catch (error) {
      this.#session.signal.throwIfAborted();
      if (error instanceof SchemaError || error instanceof TestkitError) return error.message;
      throw error;
    }
  }
}

function keyOf(subject: string, fullName: string): string {
  return `${contextOf(subject) || ':.:'}${fullName}`;
}

/** Some registries list subjects that the caller may not read. */
function nullIfHidden(error: unknown): null {
  return error instanceof TestkitError && error.code === 'OTTLA_NOT_AUTHORIZED' ? null : nullIfAbsent(error);
}
