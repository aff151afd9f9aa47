/** Chooses the most helpful of the validator library's errors, and words it like those of the other formats. */
import type { InstanceType, OutputUnit, SchemaObject as Schema } from '@cfworker/json-schema';
import { counted } from '../../../base/phrases.ts';
import type { Json } from '../../json/exact-json.ts';
import { ValueError } from '../parsed-schema.ts';
import { NOT_LISTED } from './exact-checks.ts';
import { propertyStep, typeOf, typesPhrase } from './json-values.ts';

/** The library reports each of these keywords before the errors that caused it to fail. */
const WRAPPER = /^(?:allOf|properties|items|prefixItems|unevaluated\w+|if|dependentSchemas)$/;
const REFUSAL_MARK = 'Expected "!';
/** A union has the errors of all its alternatives, and only so many are searched for the closest one. */
const ERRORS_MAX = 2000;

/** Returns a schema that no value fits. The library repeats the unknown type in its error, which carries the problem. */
export function refusal(problem: string): Schema {
  return { type: `!${problem}` as InstanceType };
}

export function valueErrorOf(errors: readonly OutputUnit[], root: Json): ValueError {
  const error = causeOf(errors.slice(0, ERRORS_MAX), { isComplete: errors.length <= ERRORS_MAX });
  let [path, value] = ['', root];
  for (const token of error.instanceLocation.split('/').slice(1)) {
    const name = decodeURIComponent(token).replaceAll('~1', '/').replaceAll('~0', '~');
    path += Array.isArray(value) ? `[${name}]` : propertyStep(name);
    value = (value instanceof Map ? value.get(name) : (value as Json[])[Number(name)]) ?? null;
  }
  const [, name] = /^(?:Instance does not have required property|Property name) "(.*)"[^"]*$/s.exec(error.error) ?? [];
  if (name === undefined) return new ValueError(path, problemOf(error, value));
  const problem = error.keyword === 'required' ? 'is required' : 'has a name that "propertyNames" does not allow';
  return new ValueError(path + propertyStep(name), problem);
}

/** If the type and the constants of a value leave one alternative of a union, the cause is that one's error. */
function causeOf(errors: readonly OutputUnit[], { isComplete }: { isComplete: boolean }): OutputUnit {
  const first = errors.find(({ keyword }) => !WRAPPER.test(keyword)) ?? errors[0]!;
  if (!isComplete || !isUnmatchedUnion(first)) return first;
  const prefix = `${first.keywordLocation}/`;
  const inner = errors.filter(({ keywordLocation }) => keywordLocation.startsWith(prefix));
  const branches = Map.groupBy(inner, ({ keywordLocation }) =>
    Number.parseInt(keywordLocation.slice(prefix.length), 10),
  );
  const isRuledOut = (error: OutputUnit): boolean => {
    const below = error.instanceLocation.slice(first.instanceLocation.length);
    if (error.error.includes(REFUSAL_MARK)) return error.error.includes(NOT_LISTED) && below.lastIndexOf('/') <= 0;
    return error.keyword === 'type' && below === '';
  };
  const candidates = [...branches.values()].filter((branch) => !branch.some(isRuledOut));
  return candidates.length === 1 ? causeOf(candidates[0]!, { isComplete }) : first;
}

function isUnmatchedUnion({ keyword, error }: OutputUnit): boolean {
  return keyword === 'anyOf' || (keyword === 'oneOf' && error.includes('(0 matches)'));
}

function problemOf(unit: OutputUnit, value: Json): string {
  const { keyword, error } = unit;
  if (error.includes(REFUSAL_MARK)) return error.slice(error.indexOf(REFUSAL_MARK) + REFUSAL_MARK.length, -2);
  if (isUnmatchedUnion(unit)) return `matches none of the alternatives of "${keyword}"`;
  const [, side, noun] = /^(min|max)(Length|Items|Properties)$/.exec(keyword) ?? [];
  if (side !== undefined) {
    const limit = Number(/([\w.+]+)(?:\)| properties)\.$/.exec(error)?.[1]);
    const amount = counted(limit, noun === 'Length' ? 'character' : noun === 'Items' ? 'item' : 'member');
    return `must have ${side === 'min' ? 'at least' : 'at most'} ${amount}`;
  }
  const quotedWords = Array.from(error.matchAll(/"([\w-]+)"/g), ([, word]) => word!);
  switch (keyword) {
    case 'type':
      return `must be ${typesPhrase(quotedWords.slice(1)) || 'absent'}, not ${typesPhrase([typeOf(value)])}`;
    case 'format':
      return `must have the format "${quotedWords[0]}"`;
    case 'oneOf':
      return 'matches several alternatives of "oneOf", but must match exactly one';
    case 'not':
      return 'must not match the schema in "not"';
    case 'contains':
    case 'minContains':
      return 'has too few items that match the schema in "contains"';
    case 'maxContains':
      return 'has too many items that match the schema in "contains"';
    default:
      return 'does not fit the schema';
  }
}
