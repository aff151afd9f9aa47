/** CEL's values. An int is a bigint and a double is a number. A map is a Map, or an object from JSON. */

/** Its message is the reason why an evaluation failed. */
export class EvaluationFailure extends Error {}

export function fail(reason: string): never {
  throw new EvaluationFailure(reason);
}

/** A value of a type that JavaScript lacks. */
export abstract class Scalar<Value = unknown> {
  abstract readonly type: string;
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }

  field(_name: unknown): unknown {
    return undefined;
  }

  toString(): string {
    return String(this.value);
  }
}

export class TypeName extends Scalar<string> {
  readonly type = 'type';
}

export class Uint extends Scalar<bigint> {
  readonly type = 'uint';

  constructor(value: bigint) {
    super(BigInt.asUintN(64, value) === value ? value : fail('a number is out of the range of a uint'));
  }
}

export function checkedInt(value: bigint): bigint {
  return BigInt.asIntN(64, value) === value ? value : fail('a number is out of the range of an int');
}

export function typeOf(value: unknown): string {
  if (typeof value === 'string') return 'string';
  if (typeof value === 'number') return 'double';
  if (typeof value === 'bigint') return 'int';
  if (typeof value === 'boolean') return 'bool';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'list';
  if (value instanceof Scalar) return value.type;
  return ArrayBuffer.isView(value) ? 'bytes' : 'map';
}

export function numberOf(value: unknown): number | bigint | null {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  return value instanceof Uint ? value.value : null;
}

export function numberIn(text: string): number | bigint | null {
  if (/^-?\d{1,100}$/.test(text)) return BigInt(text);
  return /^-?\d{1,100}(\.\d{1,100})?(e[+-]?\d{1,3})?$/i.test(text) ? Number(text) : null;
}

/** Equal numbers are the same key, whatever their types. */
export function mapKey(key: unknown): unknown {
  if (key instanceof Uint) return key.value;
  return Number.isInteger(key) ? BigInt(key as number) : key;
}

export function keysOf(map: unknown): unknown[] {
  return map instanceof Map ? [...map.keys()] : Object.keys(map as object);
}

/** Returns undefined if there is no such item. A number also finds its text, because JSON has only text as keys. */
export function itemOf(parent: unknown, key: unknown): unknown {
  const type = typeOf(parent);
  if (type === 'list') return (parent as unknown[])[Number(numberOf(key) ?? -1)];
  if (type !== 'map') return parent instanceof Scalar ? parent.field(key) : undefined;
  const name = mapKey(key);
  if (typeof name === 'object' && name !== null) return undefined;
  if (parent instanceof Map) {
    if (parent.has(name)) return parent.get(name);
    return parent.get(typeof name === 'string' ? (numberIn(name) ?? name) : String(name));
  }
  return Object.hasOwn(parent as object, String(name)) ? (parent as Record<string, unknown>)[String(name)] : undefined;
}
