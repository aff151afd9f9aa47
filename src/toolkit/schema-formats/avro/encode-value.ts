/** Encodes a JSON value in Avro's binary encoding. */
import { quoted } from '../../../base/phrases.ts';
import { type Json, JsonNumber, type JsonObject } from '../../json/exact-json.ts';
import { isObject, NativeBytes } from '../native-values.ts';
import { DEPTH_MAX, ValueError } from '../parsed-schema.ts';
import { type AvroType, branchName, type Field, type RecordType, type UnionType } from './avro-types.ts';
import { BinaryWriter } from './binary-writer.ts';
import { bytesOf, encodeScalar, encodeString, suggestion } from './encode-scalars.ts';
import { Mismatch, wrongShape } from './mismatch.ts';
import { UnionPlan } from './union-plan.ts';

/** Unions and defaults can make the work far larger than the value, so it is limited in proportion to the value. */
const STEPS_BASE = 100_000;
const STEPS_PER_VALUE = 500;
const STEPS_MAX = 10_000_000;
/** Handling this many characters or bytes counts as one step. */
const BYTES_PER_STEP = 64;

export function encodeValue(type: AvroType, value: Json): Buffer {
  // The serializers write top-level bytes without their length.
  const result =
    type.kind === 'bytes'
      ? bytesOf(type, value, false)
      : new Encoder(Math.min(STEPS_BASE + STEPS_PER_VALUE * sizeOf(value, 0), STEPS_MAX)).encode(type, value);
  if (result instanceof Mismatch) throw result.toError();
  return result;
}

function sizeOf(value: Json, depth: number): number {
  if (!Array.isArray(value) && !isObject(value)) return 1 + lengthOf(value) / BYTES_PER_STEP;
  if (depth >= DEPTH_MAX) throw tooDeep();
  let size = 1;
  for (const item of value.values()) size += sizeOf(item, depth + 1);
  return size;
}

function lengthOf(value: Json): number {
  if (value instanceof NativeBytes) return value.bytes.length;
  const text = value instanceof JsonNumber ? value.text : value;
  return typeof text === 'string' ? text.length : 0;
}

function tooDeep(): ValueError {
  return new ValueError('', `has more than ${DEPTH_MAX} levels of nesting`);
}

/** A branch of a union, and the value for it without any wrapper. */
interface Choice {
  readonly index: number;
  readonly value: Json;
}

/** Its methods return a Mismatch if the value does not fit, and throw a ValueError if it is over a limit. */
export class Encoder {
  readonly #out = new BinaryWriter();
  readonly #stepsMax: number;
  #steps = 0;
  #isInDefault = false;
  /** The number of enclosing unions that may still try another branch. */
  #openTrials = 0;
  /** Without the outcomes of earlier trials, nested unions of similar records would take exponential time. */
  #outcomes: Map<UnionType, Map<Json, Choice | Mismatch>> | undefined;

  constructor(stepsMax: number) {
    this.#stepsMax = stepsMax;
  }

  encode(type: AvroType, value: Json): Buffer | Mismatch {
    return this.#value(type, value, 0) ?? this.#out.written();
  }

  /** Returns the index of the branch that the value would be encoded with, or -1 if it is read as a wrapper or fits none. */
  plainBranchOf(union: UnionType, value: Json): number {
    this.#out.length = 0;
    const outcome = this.#choose(union, value, 0);
    return outcome instanceof Mismatch || outcome.value !== value ? -1 : outcome.index;
  }

  #spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps <= this.#stepsMax) return;
    throw new ValueError(
      '',
      'takes too many steps to encode; name the branch of each union, as in {"Branch": value}, and write out the defaults',
    );
  }

  #value(type: AvroType, value: Json, depth: number): Mismatch | null {
    this.#spend(1);
    switch (type.kind) {
      case 'union': {
        const outcome = this.#union(type, value, depth);
        return outcome instanceof Mismatch ? outcome : null;
      }
      case 'record':
        return isObject(value) ? this.#record(type, value, deeper(depth)) : wrongShape(type, value);
      case 'array':
        return Array.isArray(value) ? this.#items(type.element, value, deeper(depth)) : wrongShape(type, value);
      case 'map':
        return isObject(value) ? this.#items(type.element, value, deeper(depth)) : wrongShape(type, value);
      default: {
        const padded = type.kind === 'fixed' && this.#isInDefault ? type.size : 0;
        this.#spend((lengthOf(value) + padded) / BYTES_PER_STEP);
        return encodeScalar(this.#out, type, value, this.#isInDefault);
      }
    }
  }

  #record(type: RecordType, value: JsonObject, depth: number): Mismatch | null {
    // A default may have members that the record lacks.
    for (const name of this.#isInDefault ? [] : value.keys()) {
      this.#spend(1);
      if (type.fieldsByName.has(name)) continue;
      const absent = (): string[] => [...type.fieldsByName.keys()].filter((other) => !value.has(other));
      return new Mismatch(() => `is not a field of the record ${type.name.simple}${suggestion(name, absent())}`).at(
        name,
      );
    }
    for (const field of type.fields) {
      const item = value.get(field.name);
      const mismatch = item === undefined ? this.#missing(field, depth) : this.#value(field.type, item, depth);
      if (mismatch !== null) return mismatch.at(field.name);
    }
    return null;
  }

  #missing(field: Field, depth: number): Mismatch | null {
    if (field.default === undefined) return new Mismatch(() => 'is missing, and the field has no default');
    const wasInDefault = this.#isInDefault;
    this.#isInDefault = true;
    const mismatch = this.#value(field.type, field.default, depth);
    this.#isInDefault = wasInDefault;
    return mismatch === null || wasInDefault ? mismatch : mismatch.noting(() => "the value is the field's default");
  }

  #items(element: AvroType, items: Json[] | JsonObject, depth: number): Mismatch | null {
    const count = Array.isArray(items) ? items.length : items.size;
    if (count > 0) this.#out.long(count);
    for (const [key, item] of items.entries()) {
      if (typeof key === 'string') this.#spend(key.length / BYTES_PER_STEP);
      const mismatch =
        (typeof key === 'string' ? encodeString(this.#out, key) : null) ?? this.#value(element, item, depth);
      if (mismatch !== null) return mismatch.at(key);
    }
    this.#out.long(0);
    return null;
  }

  #union(union: UnionType, value: Json, depth: number): Choice | Mismatch {
    if (this.#openTrials === 0 || !(value instanceof Map)) return this.#choose(union, value, depth);
    this.#outcomes ??= new Map();
    const outcomes = this.#outcomes.get(union) ?? new Map<Json, Choice | Mismatch>();
    const known = outcomes.get(value);
    if (known !== undefined) return known instanceof Mismatch ? known : (this.#branch(union, known, depth) ?? known);
    this.#outcomes.set(union, outcomes);
    const outcome = this.#choose(union, value, depth);
    outcomes.set(value, outcome);
    return outcome;
  }

  #choose(union: UnionType, value: Json, depth: number): Choice | Mismatch {
    const plan = UnionPlan.of(union);
    const candidates = plan.candidatesOf(value);
    let wrapperMismatch: Mismatch | null = null;
    if (value instanceof Map && value.size === 1 && !this.#isInDefault) {
      const [name, inner] = [...value][0]!;
      const index = plan.wrappers.get(name);
      if (index !== undefined) {
        const choice = { index, value: inner };
        wrapperMismatch = this.#trial(union, choice, depth, candidates.length > 0);
        if (wrapperMismatch === null) return choice;
      }
    }
    let closest: { mismatch: Mismatch; index: number; steps: number } | null = null;
    // The specification gives a default to the first branch that it fits.
    for (const index of this.#isInDefault ? union.branches.keys() : candidates) {
      const [choice, before] = [{ index, value }, this.#steps];
      const mismatch = this.#trial(union, choice, depth, index !== candidates.at(-1));
      if (mismatch === null) return choice;
      // The branch that got furthest is probably the one that was meant.
      const steps = this.#steps - before;
      if (closest === null || steps > closest.steps) closest = { mismatch, index, steps };
    }
    if (wrapperMismatch !== null) return wrapperMismatch;
    if (closest === null) return wrongShape(union, value);
    const { mismatch, index } = closest;
    if (candidates.length <= 1 || mismatch.depth > 1) return mismatch;
    return mismatch.noting(
      () => `no branch of the union fits, and the closest is ${quoted(branchName(union.branches[index]!))}`,
    );
  }

  #trial(union: UnionType, choice: Choice, depth: number, hasAlternative: boolean): Mismatch | null {
    if (hasAlternative) this.#openTrials++;
    const mismatch = this.#branch(union, choice, depth);
    if (hasAlternative) this.#openTrials--;
    return mismatch;
  }

  #branch(union: UnionType, { index, value }: Choice, depth: number): Mismatch | null {
    const start = this.#out.length;
    this.#out.long(index);
    const mismatch = this.#value(union.branches[index]!, value, depth);
    if (mismatch !== null) this.#out.length = start;
    return mismatch;
  }
}

function deeper(depth: number): number {
  if (depth >= DEPTH_MAX) throw tooDeep();
  return depth + 1;
}
