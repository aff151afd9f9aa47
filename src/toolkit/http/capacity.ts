import { HttpError } from './responses.ts';

/** What one request holds of a Capacity. `add` and `resize` throw an HttpError if too little is free. */
export interface Share {
  readonly add: (amount: number) => void;
  readonly resize: (amount: number) => void;
  /** Like `resize`, but may exceed the limit. Other requests are then refused until enough is free again. */
  readonly overdraw: (amount: number) => void;
}

/** A limited amount of something that the requests of one broker share. */
export class Capacity {
  readonly #max: number;
  readonly #what: string;
  /** The number of requests that hold each common resource. */
  readonly #holders = new Map<object, number>();
  #used = 0;

  /** `what` completes the sentence "The broker is at its limit of …". */
  constructor(max: number, what: string) {
    this.#max = max;
    this.#what = what;
  }

  /** Throws an HttpError if less than `amount` is free. */
  take(amount = 1): void {
    if (amount > 0 && this.#used + amount > this.#max) {
      const message = `The broker is at its limit of ${this.#what}. Try again when one has finished.`;
      throw new HttpError(429, 'OTTLA_LIMIT_EXCEEDED', message, { 'retry-after': '1' });
    }
    this.#used += amount;
  }

  release(amount = 1): void {
    this.#used -= amount;
  }

  /** The share is released when `action` ends. */
  async withShare<T>(action: (share: Share) => Promise<T>): Promise<T> {
    let held = 0;
    let isEnded = false;
    const resize = (amount: number, mayExceed = false): void => {
      if (isEnded) return;
      if (!mayExceed && amount > this.#max) {
        const message = `This call alone exceeds the limit of ${this.#what}. Split it, or raise the broker's --max-old-space-size.`;
        throw new HttpError(413, 'OTTLA_LIMIT_EXCEEDED', message);
      }
      if (mayExceed) this.#used += amount - held;
      else this.take(amount - held);
      held = amount;
    };
    try {
      return await action({
        add: (amount) => resize(held + amount),
        resize: (amount) => resize(amount),
        overdraw: (amount) => resize(amount, true),
      });
    } finally {
      isEnded = true;
      this.release(held);
    }
  }

  /** Holds `amount` for a resource during `action`. It counts once, however many requests use the resource. */
  async withCommon<T>(resource: object, amount: number, action: () => Promise<T>): Promise<T> {
    const holders = this.#holders.get(resource) ?? 0;
    if (holders === 0) this.take(amount);
    this.#holders.set(resource, holders + 1);
    try {
      return await action();
    } finally {
      const others = this.#holders.get(resource)! - 1;
      if (others > 0) this.#holders.set(resource, others);
      else if (this.#holders.delete(resource)) this.release(amount);
    }
  }

  async during<T>(action: () => Promise<T>): Promise<T> {
    this.take();
    try {
      return await action();
    } finally {
      this.release();
    }
  }
}
