/** Decides which defaults a schema may declare. Java checks only the JSON type of an enum, bytes or a fixed. */
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { excerpt, invalidAt } from './attributes.ts';
import { type AvroType, type Field, type NamedType, typePhrase } from './avro-types.ts';
import { int32Of, isIntegerLiteral, javaDouble } from './java-json.ts';
import { SchemaWork } from './schema-work.ts';

/** Converts the default of a float or a double that is written as a string, such as "NaN" or "1.5". */
export function numericDefault(type: AvroType, value: Json | undefined): Json | undefined {
  if (typeof value !== 'string' || (type.kind !== 'float' && type.kind !== 'double')) return undefined;
  const digits = /^([+-]?(?:NaN|Infinity))$|^([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)[dDfF]?$/.exec(
    value.trim(),
  );
  return digits === null ? undefined : javaDouble(Number(digits[1] ?? digits[2]));
}

/** Its methods throw a SchemaError. */
export class DefaultChecker {
  readonly #work = new SchemaWork('Checking the default values');
  /** The records that `checkResolved` has entered and not yet left. */
  readonly #open = new Set<AvroType>();
  #place = '';

  /** `isPending` says that the field's type is a placeholder for one that is not defined yet. */
  check(field: Field, place: string, isPending: boolean): void {
    const { type, default: value } = field;
    this.#place = place;
    if (value === undefined || this.#hasValidDefault(field, 0)) return;
    const phrase = isPending && type.kind === 'record' ? quoted(type.name.simple) : printable(typePhrase(type));
    let advice = isPending ? 'Define the type before this field, or add a reference to it.' : 'Change one of the two.';
    if (value === null) advice = 'To allow null, make the type a union with "null".';
    throw invalidAt(place, `the default ${excerpt(value)} does not fit the type ${phrase}. ${advice}`, {
      lacksReference: isPending && value !== null,
    });
  }

  /**
   * Checks the defaults again once the placeholders are gone. Java rebuilds the records depth first, and fails on a default
   * that contains a record which it has not finished. `defined` is in the order in which the definitions end.
   */
  checkResolved(defined: readonly NamedType[]): void {
    const unfinished = new Map<AvroType, number>(defined.map((type, position) => [type, position]));
    const visit = (type: AvroType, from: number, depth: number): void => {
      this.#work.spend(1, depth);
      if (type.kind === 'union') for (const branch of type.branches) visit(branch, from, depth + 1);
      else if ('element' in type) visit(type.element, from, depth + 1);
      const position = unfinished.get(type);
      // Java enters an open record again, unless it reaches it through a placeholder.
      if (type.kind !== 'record' || position === undefined || (position >= from && this.#open.has(type))) return;
      this.#open.add(type);
      for (const field of type.fields) visit(field.type, position, depth + 1);
      if (!unfinished.delete(type)) return;
      for (const field of type.fields) this.check(field, `${type.name.simple}.${field.name}`, false);
      this.#open.delete(type);
    };
    for (const type of defined) visit(type, 0, 0);
  }

  #hasValidDefault({ type, default: value }: Field, depth: number): boolean {
    if (this.#isValid(type, value, depth)) return true;
    return (
      (value === 'NaN' || value === 'Infinity' || value === '-Infinity') && numericDefault(type, value) !== undefined
    );
  }

  #isValid(type: AvroType, value: Json | undefined, depth: number): boolean {
    this.#work.spend(1, depth);

    switch (type.kind) {
      case 'null':
        return value === null;
      case 'boolean':
        return typeof value === 'boolean';
      case 'int':
        return isShortInteger(value) && int32Of(value) !== null;
      case 'long':
        return isShortInteger(value) && BigInt.asIntN(64, BigInt(value.text)) === BigInt(value.text);
      case 'float':
      case 'double':
        return value instanceof JsonNumber;
      case 'string':
      case 'bytes':
      case 'enum':
      case 'fixed':
        return typeof value === 'string';
      case 'array':
        return Array.isArray(value) && value.every((item) => this.#isValid(type.element, item, depth + 1));
      case 'map':
        if (!(value instanceof Map)) return false;
        for (const item of value.values()) if (!this.#isValid(type.element, item, depth + 1)) return false;
        return true;
      case 'union':
        return type.branches.some((branch) => this.#isValid(branch, value, depth + 1));
      case 'record':
        if (!(value instanceof Map)) return false;
        if (this.#open.has(type)) {
          const problem = `Avro's Java library refuses a default with a value of the recursive record ${quoted(type.name.simple)}.`;
          throw invalidAt(
            this.#place,
            `${problem} Remove the default, or use a union with "null" and the default null.`,
          );
        }
        return type.fields.every((field) =>
          value.has(field.name)
            ? this.#isValid(field.type, value.get(field.name), depth + 1)
            : this.#hasValidDefault(field, depth + 1),
        );
    }
  }
}

function isShortInteger(value: Json | undefined): value is JsonNumber {
  return value instanceof JsonNumber && value.text.length <= 20 && isIntegerLiteral(value);
}
