/**
 * Words the one line that a report has for the groups whose consumers have all left. Many groups with one cause may be
 * tests that passed, or one bug that failed them all, so that cause is quoted once.
 */
import { firstOfEach } from '../../../base/first-of-each.ts';
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import type { Finding, FindingCause } from '../../public/explain.ts';
import { withoutCommand } from './finding-text.ts';

const RARE_FINDINGS_MAX = 3;
/** Most tests that pass leave one of these notes, so a few words describe any number of them. */
const COMMON_PREDICATES: { readonly [cause in FindingCause]?: string } = {
  'not-committing': 'fetched records without committing them',
  behind: 'left records uncommitted',
  'no-members': 'have no members',
  unknown: 'show no known cause',
  'caught-up': 'have nothing left to read',
};

export function isSpecific({ cause }: Finding): boolean {
  return !(cause in COMMON_PREDICATES);
}

function hasStopped({ cause, offset }: Finding): boolean {
  return cause === 'no-members' && offset !== undefined;
}

function isCommon(finding: Finding): boolean {
  return !isSpecific(finding) && !hasStopped(finding);
}

/** Returns the findings that the line describes, in lists of those that are alike. A list has one finding for each group. */
export function kindsOf(findings: readonly Finding[]): Finding[][] {
  // A common note counts only for a group of which nothing else is known.
  const described = [...Map.groupBy(findings, ({ group }) => group).values()].flatMap((ofGroup) => {
    const telling = ofGroup.filter((each) => !isCommon(each) || each.problem);
    return telling.length > 0 ? telling.toSorted((a, b) => Number(a.problem) - Number(b.problem)) : ofGroup[0]!;
  });
  const kinds = Map.groupBy(described, (each) => `${each.cause} ${each.problem} ${hasStopped(each)}`);
  return [...kinds.values()].map((alike) => firstOfEach(alike, ({ group }) => group));
}

/** Returns the findings whose messages the line quotes. Those that few groups have probably belong to failed tests. */
export function quotedOf(alike: readonly Finding[], groupCount: number): readonly Finding[] {
  if (alike.length <= RARE_FINDINGS_MAX && alike.length < groupCount / 2) return alike;
  if (isCommon(alike[0]!)) return [];

  // The test that failed often needs another remedy than the others. Otherwise, the longest message has the most facts.
  const [rarest] = [...Map.groupBy(alike, remedyOf).values()].sort((a, b) => a.length - b.length);
  const lengthOf = ({ message, group = '' }: Finding): number => message.length - group.length;
  return [rarest!.reduce((best, each) => (lengthOf(each) > lengthOf(best) ? each : best))];
}

export function endedGroupsLine(groupCount: number, kinds: readonly Finding[][]): string {
  const sentences = kinds
    .toSorted((a, b) => Number(isCommon(a[0]!)) - Number(isCommon(b[0]!)) || a.length - b.length)
    .flatMap((alike) => {
      const shown = quotedOf(alike, groupCount);
      const remedies = new Set(shown.filter(isSpecific).map(remedyOf));
      const others = alike.filter((each) => !shown.includes(each));
      return [...shown.map(({ message }) => message), ...remedies, others.length > 0 && othersSentence(others)];
    });
  return `Note: The consumers of ${groupCount} groups have left. ${sentences.filter(Boolean).join(' ')}`;
}

function remedyOf(finding: Finding): string {
  return withoutCommand(finding).remedy;
}

/** A kind without a quoted finding has at least two groups. */
function othersSentence(others: readonly Finding[]): string {
  const first = others[0]!;
  const names = abbreviatedList(others.map(({ group }) => quoted(group!)));
  const groups = `${others.length === 1 ? 'group' : 'groups'} ${names}`;
  if (isSpecific(first)) return `The same cause applies to ${groups}.`;
  if (hasStopped(first))
    return `The consumers of ${groups} also stopped at a record${first.problem ? '' : ', perhaps on purpose'}.`;
  return `Groups ${names} ${first.problem ? 'have records to read' : COMMON_PREDICATES[first.cause]}.`;
}
