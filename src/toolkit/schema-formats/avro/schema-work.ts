import { DEPTH_MAX, SchemaError } from '../parsed-schema.ts';

const STEPS_MAX = 2_000_000;
/** A level of a schema may take several nested steps, such as a field, a union and a record. */
const NESTED_STEPS_MAX = 5 * DEPTH_MAX;

/** Bounds a walk over types. Types that refer to each other can make a walk far longer than the schema's text. */
export class SchemaWork {
  readonly #activity: string;
  #steps = 0;

  /** `activity` begins a sentence, such as `Comparing the schemas`. */
  constructor(activity: string) {
    this.#activity = activity;
  }

  get usedFraction(): number {
    return this.#steps / STEPS_MAX;
  }

  spend(steps: number, depth: number): void {
    this.#steps += steps;
    if (this.#steps <= STEPS_MAX && depth <= NESTED_STEPS_MAX) return;
    const limit = depth > NESTED_STEPS_MAX ? `${NESTED_STEPS_MAX} levels of nesting` : `${STEPS_MAX} steps`;
    throw new SchemaError(`${this.#activity} takes more than ${limit}. Use fewer nested records and unions.`);
  }
}
