/**
 * CEL's binary operators. Records do not distinguish numbers as CEL's types do: a JSON number is a double, and keys,
 * headers, decimals and Protobuf's 64-bit integers are text. The operators therefore mix these.
 */
import { checkedTimestamp, Duration } from './times.ts';
import { checkedInt, fail, itemOf, keysOf, numberIn, numberOf, Scalar, typeOf, Uint } from './values.ts';

type Operator = (left: unknown, right: unknown) => unknown;

/** JavaScript's operators also take two bigints, which TypeScript cannot express in one signature. */
const ARITHMETIC: Readonly<Record<string, (left: number, right: number) => unknown>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
};

export const OPERATORS: Readonly<Record<string, Operator>> = {
  ...Object.fromEntries(Object.keys(ARITHMETIC).map((name) => [name, calculate.bind(null, name)])),
  '==': looselyEquals,
  '!=': (left, right) => !looselyEquals(left, right),
  '<': (left, right) => compare('<', left, right) < 0,
  '<=': (left, right) => compare('<=', left, right) <= 0,
  '>': (left, right) => compare('>', left, right) > 0,
  '>=': (left, right) => compare('>=', left, right) >= 0,
  in(item, collection) {
    if (Array.isArray(collection)) return collection.some((each) => looselyEquals(item, each));
    return typeOf(collection) === 'map' ? itemOf(collection, item) !== undefined : mismatch('in', item, collection);
  },
};

/** The author of a literal list has chosen its types, so a number does not equal a text in it. */
export function isInLiteral(item: unknown, list: unknown): boolean {
  return (list as unknown[]).some((each) => (typeof each === 'string' ? each === item : looselyEquals(item, each)));
}

/** CEL calls values of different types unequal, which would hide these mistakes. */
export function missingConversion(data: unknown, other: unknown, stored?: Buffer | null): string | undefined {
  if (typeof data === 'string' && typeOf(other) === 'Timestamp')
    return 'a text is compared with a time; use timestamp()';
  const mayBeLong = stored?.length === 8 && stored[0] === 0 && typeof data === 'object';
  const isBinary = mayBeLong || (typeof data === 'string' ? data.startsWith('\0') : ArrayBuffer.isView(data));
  return isBinary && numberOf(other) !== null
    ? 'binary data is compared with a number; use int32() or int64()'
    : undefined;
}

function mismatch(operator: string, left: unknown, right: unknown): never {
  return fail(`the types do not fit: ${typeOf(left)} ${operator} ${typeOf(right)}`);
}

function looselyEquals(left: unknown, right: unknown): boolean {
  if (typeof left === 'string') return numberOf(right) === null ? left === right : equals(numberIn(left), right);
  return typeof right === 'string' ? looselyEquals(right, left) : equals(left, right);
}

function equals(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (numberOf(left) !== null && numberOf(right) !== null) return compare('==', left, right) === 0;
  const type = typeOf(left);
  if (type !== typeOf(right)) return false;
  if (left instanceof Scalar) return left.value === (right as Scalar).value;
  if (type === 'bytes') return compare('==', left, right) === 0;
  if (Array.isArray(left) && Array.isArray(right)) {
    return left.length === right.length && left.every((item, index) => equals(item, right[index]));
  }
  if (type !== 'map') return false;
  const keys = keysOf(left);
  const isShared = (key: unknown): boolean =>
    itemOf(right, key) !== undefined && equals(itemOf(left, key), itemOf(right, key));
  return keys.length === keysOf(right).length && keys.every(isShared);
}

/** Returns a sign, or NaN if an operand is NaN. */
function compare(operator: string, left: unknown, right: unknown): number {
  const type = typeOf(left);
  if (type === typeOf(right)) {
    if (typeof left !== 'object') return signOf(left as number, right as number);
    if (type === 'bytes') return Buffer.compare(left as Buffer, right as Buffer);
    if (left instanceof Scalar && type !== 'type') return signOf(left.value, (right as Scalar<bigint>).value);
  }
  const first = typeof left === 'string' ? left : numberOf(left);
  const second = typeof right === 'string' ? right : numberOf(right);
  return first === null || second === null ? mismatch(operator, left, right) : signOf(ordered(first), ordered(second));
}

function ordered(value: string | number | bigint): number | bigint {
  if (typeof value !== 'string') return value;
  return numberIn(value) ?? fail('a text that is not a number is compared with a number');
}

function signOf(left: number | bigint, right: number | bigint): number {
  if (left < right) return -1;
  if (left > right) return 1;
  return left <= right ? 0 : Number.NaN;
}

function calculate(operator: string, left: unknown, right: unknown): unknown {
  const apply = ARITHMETIC[operator]!;
  if (
    (typeof left === 'number' && numberOf(right) !== null) ||
    (typeof right === 'number' && numberOf(left) !== null)
  ) {
    return apply(Number(numberOf(left)), Number(numberOf(right)));
  }
  const exact = (): bigint => {
    const [first, second] = [left instanceof Scalar ? left.value : left, right instanceof Scalar ? right.value : right];
    return second === 0n && '/%'.includes(operator) ? fail('division by zero') : (apply(first, second) as bigint);
  };
  if (typeof left === 'bigint' && typeof right === 'bigint') return checkedInt(exact());
  if (left instanceof Uint && right instanceof Uint) return new Uint(exact());
  switch (`${typeOf(left)} ${operator} ${typeOf(right)}`) {
    case 'string + string':
      return `${left}${right}`;
    case 'list + list':
      return (left as unknown[]).concat(right);
    case 'bytes + bytes':
      return Buffer.concat([left as Buffer, right as Buffer]);
    case 'Timestamp + Duration':
    case 'Duration + Timestamp':
    case 'Timestamp - Duration':
      return checkedTimestamp(exact());
    case 'Timestamp - Timestamp':
    case 'Duration + Duration':
    case 'Duration - Duration':
      return new Duration(exact());
    default:
      return mismatch(operator, left, right);
  }
}
