/** Selects what the report of a failure shows. It leaves out repetition, but never a cause. */
import { eachKeyFirst, firstOfEach } from '../../../base/grouped-by.ts';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import type { Wording } from '../../../base/suggestion.ts';
import type { Explanation, Finding } from '../../public/explain.ts';
import { endedGroupsLine, isCommon, isSpecific, kindsOf, quotedOf } from './ended-groups.ts';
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
  const { endedGroups = [], emptyAutoCreatedTopics = [] } = reported;
  const { deletions, findings } = splitDeletions(reported.findings);
  const { groups, kinds } = sharedFindings({ findings, endedGroups });
  const shared = groups.size > 0 ? [endedGroupsLine(groups.size, kinds)] : [];
  if (deletions.length > 0) shared.push(deletionsLine(deletions, endedGroups));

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

/** Separates the notes about deleted topics, if there are several. They replace the common notes of their groups. */
function splitDeletions(all: readonly Finding[]): { deletions: readonly Finding[]; findings: readonly Finding[] } {
  const deletions = all.filter(({ topicDeleted }) => topicDeleted);
  if (deletions.length < 2) return { deletions: [], findings: all };

  const groups = new Set<Finding['group']>(deletions.flatMap(({ group }) => group ?? []));
  const isReplaced = (each: Finding): boolean => groups.has(each.group) && !each.problem && isCommon(each);
  return { deletions, findings: all.filter((each) => !each.topicDeleted && !isReplaced(each)) };
}

/** A consumer that is still running comes first, because its topic is the most likely to have been deleted too early. */
function deletionsLine(deletions: readonly Finding[], endedGroups: readonly Finding['group'][]): string {
  const rank = ({ group }: Finding): number => Number(endedGroups.includes(group));
  const sorted = deletions.toSorted((a, b) => rank(a) - rank(b));
  const topics = sorted.map(({ topic }) => topic!);
  const groups = sorted.flatMap(({ group }) => group ?? []);

  const readers = groups.length > 0 ? [namesOf('group', groups)] : [];
  if (groups.length < sorted.length) readers.push('consumers without a group');
  return `Note: A client deleted ${namesOf('topic', topics)}, which ${readers.join(', and ')} had been reading. Check that no clean-up ran too early.`;
}

function namesOf(noun: string, names: readonly string[]): string {
  const distinct = [...new Set(names)];
  return `${distinct.length === 1 ? noun : `${noun}s`} ${abbreviatedList(distinct.map(quoted))}`;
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
