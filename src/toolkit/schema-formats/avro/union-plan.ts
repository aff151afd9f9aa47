/**
 * Says which branch of a union a JSON value belongs to. An object whose only member is named after a branch is first tried
 * as that branch's wrapper. Otherwise the value goes to the first candidate that it fits, and the candidates that keep a
 * value exact come first.
 */
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { NativeBytes, NativeDecimal, NativeTime, NativeUuid } from '../native-values.ts';
import { type AvroType, branchName, isNamed, type RecordType, type UnionType } from './avro-types.ts';
import { isBigDecimal } from './decimals.ts';
import { isIntegerLiteral } from './java-json.ts';
import { isDurationType, timeTypeOf } from './time-types.ts';

export type Shape = 'null' | 'boolean' | 'integer' | 'fraction' | 'string' | 'array' | 'object' | 'bytes' | 'time';

/** Bounds the fields that are compared to prove that a record needs no wrapper. */
const COMPARED_FIELDS_MAX = 2000;

function shapeOf(value: Json): Shape {
  if (value === null) return 'null';
  if (value instanceof NativeBytes) return value instanceof NativeUuid ? 'string' : 'bytes';
  if (value instanceof NativeTime) return 'time';
  if (value instanceof JsonNumber) return isIntegerLiteral(value) ? 'integer' : 'fraction';
  if (typeof value === 'object') return Array.isArray(value) ? 'array' : 'object';
  return typeof value === 'string' ? 'string' : 'boolean';
}

/** Matches the logical types that stand for the value's own type in its language. */
function ownLogicalTypes(value: Json): RegExp | null {
  if (value instanceof NativeDecimal) return /^(big-)?decimal$/;
  if (value instanceof NativeUuid) return /^uuid$/;
  return value instanceof NativeTime ? /^(timestamp-|duration$)/ : null;
}

/** Returns the shapes that a type accepts. A lower rank is tried first. */
function ranksOf(type: AvroType): Partial<Record<Shape, number>> {
  switch (type.kind) {
    case 'null':
    case 'boolean':
    case 'array':
      return { [type.kind]: 0 };
    case 'int':
    case 'long':
      return { integer: 0, fraction: 4, time: 1, ...(timeTypeOf(type) !== null && { string: 2, time: 0 }) };
    case 'double':
      return { integer: 1, fraction: 1, string: 2, time: 2 };
    case 'float':
      return { integer: 3, fraction: 3, string: 2, time: 3 };
    case 'bytes':
    case 'fixed':
      if (type.decimal !== null) return { integer: 2, fraction: 2, string: 1, bytes: 1 };
      return {
        string: 3,
        bytes: 0,
        ...(type.kind === 'fixed' && { array: 1 }),
        ...(isDurationType(type) && { time: 0 }),
        ...(isBigDecimal(type) && { integer: 5, fraction: 5 }),
      };
    case 'string':
      return { string: 0, bytes: 2, time: 1 };
    case 'enum':
      return { string: 0 };
    case 'record':
    case 'map':
      return { object: 0 };
    case 'union':
      return {};
  }
}

export class UnionPlan {
  static #plans: WeakMap<UnionType, UnionPlan> | undefined;

  /** The indexes of the branches that may accept each shape, in the order in which they are tried. */
  readonly candidates: Readonly<Record<Shape, readonly number[]>>;
  /** The index of the branch for each name that a wrapper may have. */
  readonly wrappers = new Map<string, number>();
  readonly #branches: readonly AvroType[];
  readonly #distinctRecords: (boolean | undefined)[] = [];

  static of(union: UnionType): UnionPlan {
    UnionPlan.#plans ??= new WeakMap();
    let plan = UnionPlan.#plans.get(union);
    if (plan === undefined) {
      plan = new UnionPlan(union.branches);
      UnionPlan.#plans.set(union, plan);
    }
    return plan;
  }

  private constructor(branches: readonly AvroType[]) {
    this.#branches = branches;
    const ranks = branches.map(ranksOf);
    const sorted = (shape: Shape): number[] =>
      [...ranks.keys()].filter((i) => shape in ranks[i]!).sort((a, b) => ranks[a]![shape]! - ranks[b]![shape]!);
    this.candidates = {
      null: sorted('null'),
      boolean: sorted('boolean'),
      integer: sorted('integer'),
      fraction: sorted('fraction'),
      string: sorted('string'),
      array: sorted('array'),
      object: sorted('object'),
      bytes: sorted('bytes'),
      time: sorted('time'),
    };
    const simpleNames = new Map<string, number | null>();
    for (const [index, branch] of branches.entries()) {
      this.wrappers.set(branchName(branch), index);
      if (isNamed(branch)) simpleNames.set(branch.name.simple, simpleNames.has(branch.name.simple) ? null : index);
    }
    for (const [name, index] of simpleNames)
      if (index !== null && !this.wrappers.has(name)) this.wrappers.set(name, index);
  }

  candidatesOf(value: Json): readonly number[] {
    const candidates = this.candidates[shapeOf(value)];
    const own = candidates.length > 1 ? ownLogicalTypes(value) : null;
    if (own === null) return candidates;
    const isOwn = (index: number): boolean => {
      const branch = this.#branches[index]!;
      return 'properties' in branch && own.test(String(branch.properties.get('logicalType')));
    };
    return candidates.toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)));
  }

  /** Returns true if the names of its fields prove that a complete value of this record fits no earlier candidate. */
  isDistinctRecord(index: number, record: RecordType): boolean {
    this.#distinctRecords[index] ??= this.#provesDistinct(index, record);
    return this.#distinctRecords[index];
  }

  #provesDistinct(index: number, record: RecordType): boolean {
    if (record.fields.length === 1 && this.wrappers.has(record.fields[0]!.name)) return false;
    let compared = 0;
    for (const candidate of this.candidates.object) {
      if (candidate === index) break;
      const other = this.#branches[candidate]!;
      if (other.kind !== 'record' || compared > COMPARED_FIELDS_MAX) return false;
      const extra = record.fields.findIndex(({ name }) => !other.fieldsByName.has(name));
      compared += 1 + (extra >= 0 ? extra : other.fields.length);
      const differs =
        extra >= 0 || other.fields.some((field) => field.default === undefined && !record.fieldsByName.has(field.name));
      if (!differs) return false;
    }
    return true;
  }
}
