import { HttpError } from './responses.ts';

/** A limited amount of something that the requests of one broker share. */
export class Capacity {
  readonly #max: number;
  readonly #what: string;
  #used = 0;

  /** `what` completes the sentence "The broker is at its limit of …". */
  constructor(max: number, what: string) {
    this.#max = max;
    this.#what = what;
  }

  /** Throws an HttpError if less than `amount` is free. */
  take(amount = 1): void {
    if (this.#used + amount > this.#max) {
      const message = `The broker is at its limit of ${this.#what}. Try again when one has finished.`;
      throw new HttpError(429, 'OTTLA_LIMIT_EXCEEDED', message, { 'retry-after': '1' });
    }
    this.#used += amount;
  }

  release(amount = 1): void {
    this.#used -= amount;
  }

  /** Gives `action` a function that sets how much it holds. The amount is released when `action` ends. */
  async withShare<T>(action: (resize: (amount: number) => void) => Promise<T>): Promise<T> {
    let held = 0;
    let isEnded = false;
    try {
      return await action((amount) => {
        if (isEnded) return;
        this.take(amount - held);
        held = amount;
      });
    } finally {
      isEnded = true;
      this.release(held);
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
