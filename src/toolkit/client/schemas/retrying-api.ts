/** Repeats the reads of a long job while a registry limits their rate or is briefly unavailable. */
import type * as v from 'valibot';
import { pause } from '../../../base/abortable-waits.ts';
import { TestkitError } from '../../public/errors.ts';
import { isTransient, RegistryApi, type RegistrySession, StatusError } from './registry-api.ts';

const BACKOFF_MS = { first: 200, max: 8000 };
/** Status 500 is often permanent, and a registry that has never responded probably has another URL. */
const RETRY_MS = { rateLimit: 120_000, outage: 30_000, serverError: 4000, firstContact: 1000 };

export class RetryingApi {
  readonly #session: RegistrySession;
  readonly #api: RegistryApi;
  readonly #onWait: () => void;
  #hasResponded = false;
  /** While one request is repeated, the others wait, so that they cannot use up the rate limit. */
  #recovery: Promise<unknown> | null = null;

  /** `onWait` is called throughout a wait. */
  constructor(session: RegistrySession, onWait: () => void) {
    this.#session = session;
    this.#api = new RegistryApi(session);
    this.#onWait = onWait;
  }

  async get<Schema extends v.GenericSchema>(
    url: string,
    shape: Schema,
    action: string,
  ): Promise<v.InferOutput<Schema>> {
    const read = async (): Promise<v.InferOutput<Schema>> => {
      const result = await this.#api.get(url, shape, action);
      this.#hasResponded = true;
      return result;
    };
    while (this.#recovery !== null) await this.#recovery.catch(() => undefined);
    return read().catch((error: unknown) => {
      if (this.#retryMs(error) === 0) throw error;
      if (this.#recovery !== null) return this.get(url, shape, action);
      this.#recovery = this.#repeat(read, error).finally(() => {
        this.#recovery = null;
      });
      return this.#recovery;
    });
  }

  async #repeat(read: () => Promise<unknown>, firstError: unknown): Promise<unknown> {
    const { clock } = this.#session;
    const startMs = clock.monotonicMs();
    for (let error = firstError, backoffMs = BACKOFF_MS.first; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MS.max)) {
      const requestedMs = error instanceof StatusError ? error.retryAfterMs : 0;
      const endMs = clock.monotonicMs() + Math.max(backoffMs, requestedMs);
      if (endMs > startMs + this.#retryMs(error)) throw error;
      while (clock.monotonicMs() < endMs) {
        this.#onWait();
        await pause(this.#session, BACKOFF_MS.first);
      }
      try {
        return await read();
      } catch (next) {
        error = next;
      }
    }
  }

  #retryMs(error: unknown): number {
    if (error instanceof StatusError) {
      if (!isTransient(error.status)) return error.status === 500 ? RETRY_MS.serverError : 0;
      return error.status === 429 || error.retryAfterMs > 0 ? RETRY_MS.rateLimit : RETRY_MS.outage;
    }
    if (!(error instanceof TestkitError && error.code === 'OTTLA_UNREACHABLE')) return 0;
    return this.#hasResponded ? RETRY_MS.outage : RETRY_MS.firstContact;
  }
}
