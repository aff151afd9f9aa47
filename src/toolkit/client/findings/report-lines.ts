/** Selects what the report of a failure shows. It leaves out repetition, but never a cause. */
import { eachKeyFirst, firstOfEach } from '../../../base/first-of-each.ts';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import type { Wording } from '../../../base/suggestion.ts';
import type { Explanation, Finding } from '../../public/explain.ts';
import { endedGroupsLine, isSpecific, kindsOf, quotedOf } from './ended-groups.ts';
import { lineOf } from './finding-text.ts';

const NOTE_LINES_MAX = 20;
const SEPARATE_ENDED_GROUPS_MAX = 3;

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
  const { findings, endedGroups = [], emptyAutoCreatedTopics = [] } = reported;
  const { groups, kinds } = sharedFindings({ findings, endedGroups });
  const shared = groups.size > 0 ? [endedGroupsLine(groups.size, kinds)] : [];

  const separate = findings.filter((each) => !isInjected(each) && !groups.has(each.group));
  const problems = separate.filter(({ problem }) => problem);
  const allNotes = separate.filter(({ problem }) => !problem);
  const notes = oneForEachGroup(allNotes);

  const fits = notes.length + shared.length <= NOTE_LINES_MAX;
  const shown = fits ? notes : eachKeyFirst(notes, ({ cause }) => cause).slice(0, NOTE_LINES_MAX - shared.length - 1);
  const omission = fits ? [] : [`This leaves out ${counted(allNotes.length - shown.length, 'note')}.`];
  const shortcut = emptyAutoCreatedTopics.length > 0 ? [shortcutLine(emptyAutoCreatedTopics)] : [];
  return [...[...findings.filter(isInjected), ...problems, ...shown].map(lineOf), ...shared, ...omission, ...shortcut];
}

/** The line that ended groups share is a note, whatever their findings are. */
export function showsProblem({ findings, endedGroups = [] }: Reported): boolean {
  const { groups } = sharedFindings({ findings, endedGroups });
  return findings.some(({ problem, group }) => problem && !groups.has(group));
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
  const separate = findings.filter(({ group }) => !groups.has(group));
  const shared = kinds.flatMap((alike) => quotedOf(alike, groups.size));
  const described = new Set([...separate, ...shared].map(({ group }) => group));
  return endedGroups.filter((group) => !described.has(group));
}

/** Returns the groups that share one line, and their findings in lists of those that are alike. */
function sharedFindings({ findings, endedGroups }: Reported): { groups: Set<Finding['group']>; kinds: Finding[][] } {
  const quietGroups = new Set<Finding['group']>(endedGroups);
  for (const { group, problem, cause } of findings) if (problem && cause !== 'no-members') quietGroups.delete(group);
  const ofQuiet = findings.filter((each) => !isInjected(each) && quietGroups.has(each.group));
  const groups = new Set(ofQuiet.map(({ group }) => group));
  if (groups.size <= SEPARATE_ENDED_GROUPS_MAX) return { groups: new Set(), kinds: [] };
  return { groups, kinds: kindsOf(ofQuiet) };
}

function isInjected({ cause }: Finding): boolean {
  return cause === 'injected-error' || cause === 'initial-rebalance-delay';
}

/** A specific note says more than any other of its group. */
function oneForEachGroup(notes: readonly Finding[]): Finding[] {
  const sorted = notes.toSorted((a, b) => Number(isSpecific(b)) - Number(isSpecific(a)));
  const firsts = new Set(firstOfEach(sorted, (note) => note.group ?? note));
  // A group's second note is the only mention of its cause, unless another group has that too.
  const causes = new Set([...firsts].map(({ cause }) => cause));
  const missing = sorted.filter((note) => isSpecific(note) && !causes.has(note.cause));
  for (const note of firstOfEach(missing, ({ cause }) => cause)) firsts.add(note);
  return sorted.filter((note) => firsts.has(note));
}

function shortcutLine(topics: readonly string[]): string {
  const names = abbreviatedList(topics.map(quoted));
  const subject =
    topics.length === 1 ? `Topic ${names} was auto-created and is` : `Topics ${names} were auto-created and are`;
  return `Note: ${subject} still empty. Kafka returns an error for the Metadata request that creates a topic, but Ottla does not, so a test may have a different result here. To find out, run it with OTTLA_SHORTCUTS=minimal.`;
}
