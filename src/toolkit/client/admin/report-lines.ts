/** Selects what the report of a failure shows. Among many tests, most notes are about those that passed. */
import { groupedBy } from '../../../base/grouped-by.ts';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import type { Wording } from '../../../base/suggestion.ts';
import type { Explanation, Finding, FindingCause } from '../../public/explain.ts';
import { lineOf, withoutCommand } from './finding-text.ts';

const NOTE_LINES_MAX = 20;
const SEPARATE_ENDED_GROUPS_MAX = 3;
/** Tests that pass leave these notes too, so any other note of the same group says more. */
const COMMON_CAUSES: readonly FindingCause[] = ['not-committing', 'no-members', 'unknown', 'caught-up'];

/**
 * Leaves out the groups that have committed everything, if there are more than three findings. Such a group may explain
 * a failure by itself, but among many it probably belongs to a test that passed.
 */
export function relevantFindings(findings: readonly Finding[]): readonly Finding[] {
  // A group that found only aborted records has the same cause, but no command to read them again.
  const gotEverything = ({ cause, command }: Finding): boolean => cause === 'caught-up' && command !== undefined;
  const count = findings.filter((each) => !isInjected(each)).length;
  return count <= 3 ? findings : findings.filter((each) => !gotEverything(each));
}

export type Reported = Pick<Explanation, 'findings' | 'endedGroups' | 'emptyAutoCreatedTopics'>;

export function reportLinesOf(reported: Reported): Wording[] {
  const { findings, emptyAutoCreatedTopics = [] } = reported;
  const { groups, kinds } = sharedFindings(reported);
  const shared = groups.size > 0 ? [endedGroupsLine(groups.size, kinds)] : [];
  const separate = findings.filter((each) => !isInjected(each) && !groups.has(each.group));
  const problems = separate.filter(({ problem }) => problem);
  const allNotes = separate.filter(({ problem }) => !problem);
  const notes = oneForEachGroup(allNotes);

  const fits = notes.length + shared.length <= NOTE_LINES_MAX;
  const shown = fits ? notes : notes.slice(0, NOTE_LINES_MAX - shared.length - 1);
  const omission = fits ? [] : [`This leaves out ${counted(allNotes.length - shown.length, 'note')}.`];
  const mayBeShortcut = problems.length === 0 && emptyAutoCreatedTopics.length > 0;
  const shortcut = mayBeShortcut ? [shortcutLine(emptyAutoCreatedTopics)] : [];
  return [...[...findings.filter(isInjected), ...problems, ...shown].map(lineOf), ...shared, ...omission, ...shortcut];
}

/** Replaces a report that is not ready in time, because silence would suggest that the broker knows no cause. */
export function lateReportLine(limitMs: number): string {
  return `Ottla's search for a cause did not finish within ${limitMs / 1000} s. The machine may be overloaded, or a broker may not respond.`;
}

/** Returns the ended groups of which the report would quote no finding, if more than three have ended. */
export function foldedGroupsOf({ findings: all, endedGroups = [] }: Reported): string[] {
  if (endedGroups.length <= SEPARATE_ENDED_GROUPS_MAX) return [];
  const findings = relevantFindings(all);
  const { groups, kinds } = sharedFindings({ findings, endedGroups });
  const rare = kinds.filter((alike) => isRare(alike, groups.size)).flat();
  const described = new Set([...findings.filter(({ group }) => !groups.has(group)), ...rare].map(({ group }) => group));
  return endedGroups.filter((group) => !described.has(group));
}

/** Returns the groups that share one line, and their findings in lists of those that are alike. */
function sharedFindings({ findings, endedGroups }: Reported): { groups: Set<Finding['group']>; kinds: Finding[][] } {
  const quietGroups = new Set<Finding['group']>(endedGroups);
  for (const { group, problem, cause } of findings) if (problem && cause !== 'no-members') quietGroups.delete(group);
  const ofQuiet = findings.filter((each) => !isInjected(each) && quietGroups.has(each.group));
  const groups = new Set(ofQuiet.map(({ group }) => group));
  if (groups.size <= SEPARATE_ENDED_GROUPS_MAX) return { groups: new Set(), kinds: [] };

  const problems = ofQuiet.filter(({ problem }) => problem);
  // A problem replaces a common note of its group, but not a specific one.
  const chosen = oneForEachGroup([...problems, ...ofQuiet]);
  return { groups, kinds: [...groupedBy([...new Set([...chosen, ...problems])], predicateOf).values()] };
}

function isInjected({ cause }: Finding): boolean {
  return cause === 'injected-error' || cause === 'initial-rebalance-delay';
}

function oneForEachGroup(notes: readonly Finding[]): Finding[] {
  const rank = ({ cause }: Finding): number => Number(COMMON_CAUSES.includes(cause));
  const sorted = notes.toSorted((a, b) => rank(a) - rank(b));
  return [...groupedBy(sorted, (note) => note.group ?? note).values()].map(([first]) => first!);
}

/** Findings are alike if the same can be said of their groups. */
function predicateOf({ cause, problem, offset }: Finding): string {
  const hasStopped = cause === 'no-members' && offset !== undefined;
  if (problem) return hasStopped ? 'stopped at a record' : 'have records to read';
  return hasStopped ? 'stopped at a record, perhaps on purpose' : `have the note ${cause}`;
}

/** Most tests pass, so a finding that few groups have probably belongs to a failure. */
function isRare({ length }: readonly Finding[], groupCount: number): boolean {
  return length <= SEPARATE_ENDED_GROUPS_MAX && length < groupCount / 2;
}

function endedGroupsLine(groupCount: number, kinds: readonly Finding[][]): string {
  const sentences = kinds
    .toSorted((a, b) => a.length - b.length)
    .flatMap((alike) => {
      if (!isRare(alike, groupCount))
        return `Groups ${abbreviatedList(alike.map(({ group }) => quoted(group!)))} ${predicateOf(alike[0]!)}.`;
      const remedies = alike
        .filter(({ cause }) => !COMMON_CAUSES.includes(cause))
        .map((each) => withoutCommand(each).remedy);
      return [...alike.map(({ message }) => message), ...new Set(remedies.filter(Boolean))];
    });
  return `Note: The consumers of ${groupCount} groups have left, perhaps with tests that passed. ${sentences.join(' ')}`;
}

function shortcutLine(topics: readonly string[]): string {
  const names = abbreviatedList(topics.map(quoted));
  const subject =
    topics.length === 1 ? `Topic ${names} was auto-created and is` : `Topics ${names} were auto-created and are`;
  return `Note: ${subject} still empty. Kafka returns an error for the Metadata request that creates a topic, but Ottla does not, so a test may have a different result here. To find out, run it with OTTLA_SHORTCUTS=minimal.`;
}
