import { quoted, shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { NativeBytes, NativeTime } from '../native-values.ts';
import { ValueError } from '../parsed-schema.ts';
import type { AvroType } from './avro-types.ts';
import { TIME_EXAMPLES, timeTypeOf } from './time-types.ts';

/**
 * The reason why a value or a payload does not fit a type. It is cheap to make, because the encoder discards one for each
 * branch of a union that it tries in vain: it has no stack trace, and its words are put together only when they are needed.
 */
export class Mismatch {
  readonly problem: () => string;
  /** The first step of the path, which is a field's name, a key or an index, and the mismatch below it. */
  readonly #outer: { readonly step: string | number; readonly inner: Mismatch } | null;
  /** The number of steps in the path. */
  readonly depth: number;

  constructor(problem: () => string, outer: { step: string | number; inner: Mismatch } | null = null) {
    this.problem = problem;
    this.#outer = outer;
    this.depth = outer === null ? 0 : outer.inner.depth + 1;
  }

  /** Returns this mismatch as the enclosing record, map or array sees it. */
  at(step: string | number): Mismatch {
    return new Mismatch(this.problem, { step, inner: this });
  }

  /** Returns a mismatch with the same path and a remark after the problem. */
  noting(remark: () => string): Mismatch {
    return new Mismatch(() => `${this.problem()} (${remark()})`, this.#outer);
  }

  toError(): ValueError {
    let path = '';
    for (let outer = this.#outer; outer !== null; outer = outer.inner.#outer) {
      const { step } = outer;
      if (typeof step === 'number') path += `[${step}]`;
      else path += /^[A-Za-z_]\w{0,99}$/.test(step) ? `.${step}` : `[${quoted(step)}]`;
    }
    return new ValueError(path, printable(this.problem()));
  }
}

export function wrongShape(type: AvroType, value: Json): Mismatch {
  return new Mismatch(() => `must be ${expectation(type)}, not ${shapePhrase(value)}`);
}

/** Returns a string or a number as it was written. */
export function shown(value: string | JsonNumber): string {
  return typeof value === 'string' ? quoted(value) : shortened(value.text, 40);
}

export function expectation(type: AvroType): string {
  switch (type.kind) {
    case 'null':
      return 'null';
    case 'int':
    case 'long': {
      const [number, time] = [type.kind === 'int' ? 'an int' : 'a long', timeTypeOf(type)];
      return time === null ? number : `${number} or ${TIME_EXAMPLES[time.form]}`;
    }
    case 'bytes':
      return type.decimal === null ? 'a string of bytes' : 'a decimal';
    case 'fixed':
      if (type.decimal !== null) return 'a decimal';
      return type.size === 16 && type.properties.get('logicalType') === 'uuid'
        ? 'a UUID'
        : `a string of ${type.size} bytes`;
    case 'enum':
      return `a symbol of the enum ${type.name.simple}`;
    case 'record':
      return `an object for the record ${type.name.simple}`;
    case 'map':
      return 'an object';
    case 'array':
      return 'an array';
    case 'union': {
      if (type.branches.length === 0) return 'a value of a union that has no branches';
      const listed = type.branches.slice(0, 5).map(expectation).join(' or ');
      return type.branches.length > 5 ? `${listed} or one of ${type.branches.length - 5} other types` : listed;
    }
    default:
      return `a ${type.kind}`;
  }
}

function shapePhrase(value: Json): string {
  if (value === null) return 'null';
  if (value instanceof NativeBytes) return 'bytes';
  if (value instanceof NativeTime) return 'a time';
  if (value instanceof JsonNumber) return 'a number';
  if (typeof value === 'object') return Array.isArray(value) ? 'an array' : 'an object';
  return `a ${typeof value}`;
}
