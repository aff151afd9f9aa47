/**
 * The keywords that the validator library does not get. It would round numbers, match patterns by backtracking, and
 * take quadratic time for `uniqueItems`.
 */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { compareNumbers, isMultiple } from './decimal.ts';
import { equalityKey, shown } from './json-values.ts';
import type { Constraints } from './schema-node.ts';
import type { StepBudget } from './step-budget.ts';

export const NOT_LISTED = 'must be the value ';

/** Returns a phrase such as "must be at most 10", or null if the value passes. */
export function exactProblem(value: Json, constraints: Constraints, budget: StepBudget): string | null {
  const { values, pattern, uniqueItems } = constraints;
  const keyOf = (item: Json): string => {
    const key = equalityKey(item);
    budget.spendOnText(typeof item === 'string' ? key.length + 8 : key.length * 8);
    return key;
  };
  if (values !== undefined && !values.has(keyOf(value))) return listedProblem(values);
  if (value instanceof JsonNumber) return numberProblem(value, constraints, budget);
  if (typeof value === 'string' && pattern?.test(value, budget) === false) {
    return `must match the pattern ${quoted(pattern.source)}`;
  }
  if (!uniqueItems || !Array.isArray(value)) return null;
  const indexes = new Map<string, number>();
  for (const [index, item] of value.entries()) {
    const key = keyOf(item);
    if (indexes.has(key)) return `must have unique items, but items ${indexes.get(key)} and ${index} are equal`;
    indexes.set(key, index);
  }
  return null;
}

/** Every alternative of a union that does not match needs its phrase, and a list can be long. */
let listedProblems: WeakMap<object, string> | undefined;

function listedProblem(values: ReadonlyMap<string, Json>): string {
  listedProblems ??= new WeakMap();
  let problem = listedProblems.get(values);
  if (problem === undefined) {
    const list = abbreviatedList(Array.from(values.values(), shown));
    problem = values.size === 1 ? NOT_LISTED + list : `must be one of ${list || 'the values of an empty enum'}`;
    listedProblems.set(values, problem);
  }
  return problem;
}

function numberProblem(
  value: JsonNumber,
  { minimum, maximum, multipleOf }: Constraints,
  budget: StepBudget,
): string | null {
  if (minimum !== undefined && compareNumbers(value, minimum.limit) < (minimum.isExclusive ? 1 : 0)) {
    return `must be ${minimum.isExclusive ? 'greater than' : 'at least'} ${shown(minimum.limit)}, not ${shown(value)}`;
  }
  if (maximum !== undefined && compareNumbers(maximum.limit, value) < (maximum.isExclusive ? 1 : 0)) {
    return `must be ${maximum.isExclusive ? 'less than' : 'at most'} ${shown(maximum.limit)}, not ${shown(value)}`;
  }
  if (multipleOf === undefined) return null;
  budget.spendOnText(4 * (value.text.length + multipleOf.text.length));
  return isMultiple(value, { divisor: multipleOf })
    ? null
    : `must be a multiple of ${shown(multipleOf)}, not ${shown(value)}`;
}
