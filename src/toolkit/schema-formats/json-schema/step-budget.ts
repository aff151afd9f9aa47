/** The number of characters that can be scanned or copied in one step. */
const CHARACTERS_PER_STEP = 64;

/**
 * Bounds a comparison or a validation, whose cost unions and references can make exponential. A step takes a few
 * microseconds.
 */
export class StepBudget {
  readonly #depthMax: number;
  readonly #overLimit: (limit: string) => Error;
  readonly #stepsMax: number;
  #steps = 0;
  #depth = 0;

  /** `overLimit` gets a phrase such as "1000 steps", and returns the error to throw. */
  constructor(limits: { stepsMax: number; depthMax: number }, overLimit: (limit: string) => Error) {
    this.#stepsMax = limits.stepsMax;
    this.#depthMax = limits.depthMax;
    this.#overLimit = overLimit;
  }

  get usedFraction(): number {
    return this.#steps / this.#stepsMax;
  }

  spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > this.#stepsMax) throw this.#overLimit(`${this.#stepsMax} steps`);
  }

  spendOnText(length: number): void {
    this.spend(length / CHARACTERS_PER_STEP);
  }

  /** Deep steps cost more, because their results are copied at every level on the way back. */
  enter(): void {
    if (++this.#depth > this.#depthMax) throw this.#overLimit(`${this.#depthMax} nested schemas`);
    this.spend(1 + this.#depth / 32);
  }

  leave(): void {
    this.#depth--;
  }
}
