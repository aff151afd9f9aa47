/** Remembers the authenticators that a node has accepted, for as long as their time is within the allowed clock skew. */
import { createHash } from 'node:crypto';
import type { ApRequest, TimeWindow } from './ap-request.ts';
import { loggedPrincipal } from './principal.ts';
import { Refusal } from './refusal.ts';

const ENTRIES_MAX = 100_000;

export class ReplayCache {
  readonly #entriesMax: number;
  readonly #entries = new Map<string, { readonly client: string; readonly timeMs: number }>();
  /**
   * By client, the time of the latest authenticator that a full cache has dropped early. Anything as old is refused, so a
   * flood of logins neither allows a replay nor locks other clients out.
   */
  readonly #forgottenMs = new Map<string, number>();
  #sweptMs = 0;

  constructor(entriesMax = ENTRIES_MAX) {
    this.#entriesMax = entriesMax;
  }

  /** Throws Refusal. */
  admit({ ticket, authenticator, timeMs }: ApRequest, window: TimeWindow): void {
    const client = loggedPrincipal(ticket.client);
    const id = createHash('sha256').update(authenticator).digest('base64');
    if (this.#entries.has(id)) {
      throw new Refusal(
        'REPEAT',
        `the authenticator of ${client} is a replay; a client must create a new one for each login`,
      );
    }
    if (timeMs <= (this.#forgottenMs.get(client) ?? 0)) {
      throw new Refusal(
        'REPEAT',
        `the authenticator of ${client} may be a replay, because the node remembers at most the last ${this.#entriesMax} logins; synchronize the clients' clocks, or reuse connections`,
      );
    }
    this.#entries.set(id, { client, timeMs });
    if (this.#entries.size > this.#entriesMax || window.nowMs - this.#sweptMs > window.skewMs) this.#sweep(window);
  }

  /** Frees at least a tenth of the capacity, so that sweeps are rare. */
  #sweep({ nowMs, skewMs }: TimeWindow): void {
    this.#sweptMs = nowMs;
    for (const [id, { client, timeMs }] of this.#entries) {
      if (timeMs >= nowMs - skewMs && this.#entries.size <= this.#entriesMax * 0.9) continue;
      this.#entries.delete(id);
      this.#forgottenMs.set(client, Math.max(timeMs, this.#forgottenMs.get(client) ?? 0));
    }
    for (const [client, timeMs] of this.#forgottenMs) if (timeMs < nowMs - skewMs) this.#forgottenMs.delete(client);
  }
}
