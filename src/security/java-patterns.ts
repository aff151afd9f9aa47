/** Runs the Java patterns and replacements of Kafka's principal rules on RE2. The functions that compile throw ExpressionError. */
import { compilePattern, ExpressionError, type Pattern } from '../base/re2.ts';

/** Literal text, or the number or name of a group. */
type ReplacementPart = string | { readonly group: number | string };

export const RE2_ADVICE =
  'Patterns must keep to RE2 syntax, which has no lookaround, backreferences or possessive quantifiers.';
/**
 * Java and RE2 disagree on whether `.` matches these characters, so a name that contains any of them is treated as
 * matching no pattern.
 */
export const LINE_TERMINATOR = /[\n\r\u0085\u2028\u2029]/;

export function compileJavaPattern(pattern: string): Pattern {
  assertSameInJava(pattern);
  return compilePattern(pattern);
}

/** Returns a function that replaces the first occurrence of the pattern, or every one. */
export function substitution(
  pattern: Pattern,
  replacement: string,
  { isGlobal }: { isGlobal: boolean },
): (name: string) => string {
  const parts = parseReplacement(replacement, pattern);
  return (name) => {
    const matcher = pattern.matcher(name);
    let mapped = '';
    let end = 0;
    while (matcher.find()) {
      mapped += name.slice(end, matcher.start());
      for (const part of parts) mapped += typeof part === 'string' ? part : (matcher.group(part.group) ?? '');
      end = matcher.end();
      if (!isGlobal) break;
    }
    return mapped + name.slice(end);
  };
}

/** Applies the suffix of a rule, which is L, U or empty. */
export function withLetterCase(name: string, letterCase: string): string {
  if (letterCase === '') return name;
  return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase();
}

/** Refuses regular expression syntax that is valid in both Java and RE2 but has different meanings in the two. */
function assertSameInJava(pattern: string): void {
  let inClass = false;
  for (const [token] of pattern.matchAll(/\\Q.*?(?:\\E|$)|\\.|\[\^?\]?|&&|\(\?[a-z-]*U|./gs)) {
    const isSetOperation = inClass && (token.startsWith('[') || token === '&&');
    if (isSetOperation || token === '\\v' || (!inClass && token.startsWith('(?'))) {
      throw new ExpressionError(`${token} has a meaning in Java that is not supported here`);
    }
    if (token.startsWith('[')) inClass = true;
    else if (token === ']') inClass = false;
  }
}

function parseReplacement(replacement: string, pattern: Pattern): ReplacementPart[] {
  const groupCount = pattern.groupCount();
  return [...replacement.matchAll(/\\(.)|\$(\d+)|\$\{(\w+)\}|./gs)].flatMap<ReplacementPart>(
    ([token, escaped, digits, groupName]) => {
      if (groupName !== undefined && Object.hasOwn(pattern.namedGroups(), groupName)) return [{ group: groupName }];
      if (digits === undefined) {
        if (token.startsWith('$')) throw new ExpressionError(`${token} in the replacement names no group`);
        return [escaped ?? token];
      }
      // The group number is the longest prefix of the digits for which a group exists. If there is no such prefix, the
      // reference is kept as literal text, as in Kafka.
      let length = digits.length;
      while (length > 0 && Number(digits.slice(0, length)) > groupCount) length--;
      return length === 0 ? [token] : [{ group: Number(digits.slice(0, length)) }, digits.slice(length)];
    },
  );
}
