/**
 * Maps a certificate's distinguished name to a user name with `ssl.principal.mapping.rules` (KIP-371):
 *
 *     RULE:pattern/replacement/[L|U], ..., DEFAULT
 *
 * The first rule whose pattern matches the whole name applies. Patterns run on RE2, in linear time. A pattern is
 * refused if it uses Java syntax that RE2 lacks or interprets differently, because it could map a certificate to a
 * different user than it does in Kafka.
 */
import { compilePattern, ExpressionError, type Pattern } from '../../base/re2.ts';
import { ConfigError } from '../../config/config-key.ts';

/** Returns null if no rule applies. */
export type PrincipalMapper = (distinguishedName: string) => string | null;

/** Literal text, or the number or name of a group. */
type ReplacementPart = string | { readonly group: number | string };

/** One rule, which may be empty, and the comma after it. */
const RULE = /\s*(?:(DEFAULT)\s*|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)\s*)?(?:,|$)/y;
/**
 * Java and RE2 disagree on whether `.` matches these characters, so a name that contains any of them is treated as
 * matching no pattern.
 */
const LINE_TERMINATOR = /[\n\r\u0085\u2028\u2029]/;

/** Throws ConfigError. */
export function parsePrincipalRules(settingName: string, text: string): PrincipalMapper {
  const rules: PrincipalMapper[] = [];
  for (let offset = 0; offset < text.length; offset = RULE.lastIndex) {
    RULE.lastIndex = offset;
    const match = RULE.exec(text);
    if (match === null) {
      throw new ConfigError(
        `${settingName} has an invalid rule at "${text.slice(offset).trim()}". Write DEFAULT or ` +
          'RULE:pattern/replacement/ with an optional L or U at the end, and separate the rules with commas.',
      );
    }
    const [, isDefault, pattern, replacement = '', letterCase = ''] = match;
    try {
      if (isDefault !== undefined) rules.push((name) => name);
      else if (pattern !== undefined) rules.push(newRule({ pattern, replacement, letterCase }));
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      throw new ConfigError(
        `${settingName} has the rule RULE:${pattern}/${replacement}/, which cannot be used: ${error.message}. ` +
          'Patterns must keep to RE2 syntax, which has no lookaround, backreferences or possessive quantifiers.',
      );
    }
  }
  return (name) => {
    for (const rule of rules) {
      const mapped = rule(name);
      if (mapped !== null) return mapped;
    }
    return null;
  };
}

function newRule(rule: { pattern: string; replacement: string; letterCase: string }): PrincipalMapper {
  assertSameInJava(rule.pattern);
  const pattern = compilePattern(rule.pattern);
  const parts = parseReplacement(rule.replacement, pattern);
  return (name) => {
    if (LINE_TERMINATOR.test(name) || !pattern.matches(name)) return null;
    // Like Kafka, this replaces every occurrence of the pattern in the name. The result can differ from a single
    // replacement of the whole name if the pattern has a lazy quantifier or can match the empty string.
    const matcher = pattern.matcher(name);
    let mapped = '';
    let end = 0;
    while (matcher.find()) {
      mapped += name.slice(end, matcher.start());
      for (const part of parts) mapped += typeof part === 'string' ? part : (matcher.group(part.group) ?? '');
      end = matcher.end();
    }
    mapped += name.slice(end);
    if (rule.letterCase === '') return mapped;
    return rule.letterCase === 'L' ? mapped.toLowerCase() : mapped.toUpperCase();
  };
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
