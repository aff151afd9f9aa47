import { microtask } from '../base/microtask.ts';

/**
 * Coalesces items into batched requests to other brokers. At most one request is in flight to each broker, and items
 * that arrive meanwhile go into the next request. Pipelining would gain nothing, because the responses wait for
 * replication and a broker processes a connection's requests in order.
 *
 * If a request gets no response, the items that are queued for the next request fail too, because they have been
 * waiting for the same unresponsive broker.
 */
export interface CoalescedRequestsOptions<Item, Result> {
  /**
   * Returns the key that identifies an item in the response. Two items with the same key can be in the same request
   * only if `unitOf` returns the same value for both.
   */
  readonly keyOf: (item: Item) => string | number;
  readonly unitOf: (item: Item) => object | string;
  /** Sends one request and returns a lookup of each item's result. Rejects if the broker does not respond. */
  readonly send: (brokerId: number, items: readonly Item[]) => Promise<(item: Item) => Result>;
  readonly noResponse: (item: Item) => Result;
}

interface Waiting<Item, Result> {
  readonly item: Item;
  readonly resolve: (result: Result) => void;
}

export class CoalescedRequests<Item, Result> {
  readonly #options: CoalescedRequestsOptions<Item, Result>;
  /** The items for each broker's next request. An entry exists while a request is in flight or about to be sent. */
  readonly #waiting = new Map<number, Waiting<Item, Result>[]>();

  constructor(options: CoalescedRequestsOptions<Item, Result>) {
    this.#options = options;
  }

  /** Never rejects. */
  send(brokerId: number, item: Item): Promise<Result> {
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(brokerId);
      if (waiting !== undefined) {
        waiting.push({ item, resolve });
        return;
      }
      this.#waiting.set(brokerId, [{ item, resolve }]);
      // Defer the request so that other items from this event-loop iteration can join it.
      microtask(() => void this.#sendAll(brokerId));
    });
  }

  async #sendAll(brokerId: number): Promise<void> {
    const { send, noResponse } = this.#options;
    for (;;) {
      const { now, later } = this.#nextOf(brokerId);
      if (now.length === 0) break;
      this.#waiting.set(brokerId, later);
      try {
        const items = now.map(({ item }) => item);
        const resultOf = await send(brokerId, items);
        for (const { item, resolve } of now) resolve(resultOf(item));
      } catch {
        const queued = this.#waiting.get(brokerId) ?? [];
        this.#waiting.set(brokerId, []);
        for (const { item, resolve } of [...now, ...queued]) resolve(noResponse(item));
      }
    }
    this.#waiting.delete(brokerId);
  }

  #nextOf(brokerId: number): {
    readonly now: Waiting<Item, Result>[];
    readonly later: Waiting<Item, Result>[];
  } {
    const { keyOf, unitOf } = this.#options;
    const unitByKey = new Map<string | number, object | string>();
    const now: Waiting<Item, Result>[] = [];
    const later: Waiting<Item, Result>[] = [];
    for (const waiting of this.#waiting.get(brokerId) ?? []) {
      const key = keyOf(waiting.item);
      const unit = unitOf(waiting.item);
      const known = unitByKey.getOrInsert(key, unit);
      (known === unit ? now : later).push(waiting);
    }
    return { now, later };
  }
}
