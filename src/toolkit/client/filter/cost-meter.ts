/** Limits the work of one evaluation. A step is roughly the work of visiting one value. */
import { EvaluationFailure, fail, Scalar } from './values.ts';

export const STEP_LIMITS = { base: 20_000, perByte: 100, max: 1_000_000 } as const;
export const OPERAND_DEPTH_MAX = 32;
export const CHARACTERS_PER_STEP = 16;
/** Listing the fields of a large object takes much longer than reading an array. */
const FIELD_STEPS = 8;

export class CostMeter {
  /** Whether an operand had a number that JSON.parse may have rounded. */
  sawLargeNumber = false;
  #stepsLeft = 0;

  start(recordBytes: number): void {
    this.#stepsLeft = Math.min(STEP_LIMITS.max, STEP_LIMITS.base + STEP_LIMITS.perByte * recordBytes);
    this.sawLargeNumber = false;
  }

  charge(steps: number): void {
    this.#stepsLeft -= steps;
    if (this.#stepsLeft < 0) fail('the cost limit of one record is exceeded; use fewer loops or simpler patterns');
  }

  /** Charges for the whole size of a value, which bounds any work that is linear in it. */
  weigh(value: unknown, depth = 1): void {
    if (typeof value === 'string') this.charge(1 + value.length / CHARACTERS_PER_STEP);
    else if (typeof value === 'number') this.sawLargeNumber ||= Math.abs(value) > Number.MAX_SAFE_INTEGER;
    else if (ArrayBuffer.isView(value)) this.charge(1 + value.byteLength / CHARACTERS_PER_STEP);
    else if (typeof value === 'object' && value !== null && !(value instanceof Scalar)) this.#weighItems(value, depth);
  }

  #weighItems(value: object, depth: number): void {
    if (depth > OPERAND_DEPTH_MAX) {
      throw new EvaluationFailure(
        `an operand has more than ${OPERAND_DEPTH_MAX} levels of nesting, which is the limit`,
      );
    }
    if (Array.isArray(value)) {
      this.charge(1 + value.length);
      for (const item of value) this.weigh(item, depth + 1);
      return;
    }
    this.charge(1 + FIELD_STEPS * (value instanceof Map ? value.size : Object.keys(value).length));
    if (value instanceof Map) for (const key of value.keys()) this.weigh(key, depth + 1);
    for (const item of value instanceof Map ? value.values() : Object.values(value)) this.weigh(item, depth + 1);
  }
}
