/** Selects what the report of a failure shows. Among many tests, most notes are about those that passed. */
import { groupedBy } from '../../../base/grouped-by.ts';
import { abbreviatedList, counted, quoted } from '../../../base/phrases.ts';
import type { Wording } from '../../../base/suggestion.ts';
import type { Explanation, Finding, FindingCause } from '../../public/explain.ts';
import { lineOf } from './finding-text.ts';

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

export function reportLinesOf({ findings, endedGroups }: Pick<Explanation, 'findings' | 'endedGroups'>): Wording[] {
  const problems = findings.filter(({ problem }) => problem);
  const allNotes = findings.filter((each) => !each.problem && !isInjected(each));
  const notes = oneForEachGroup(allNotes);

  const quietGroups = new Set<string | undefined>(endedGroups);
  for (const { group } of problems) quietGroups.delete(group);
  const ofEnded = notes.filter(({ group }) => quietGroups.has(group));
  const sharesLine = ofEnded.length > SEPARATE_ENDED_GROUPS_MAX;
  const shared = sharesLine ? [endedGroupsLine(ofEnded)] : [];
  const separate = sharesLine ? notes.filter(({ group }) => !quietGroups.has(group)) : notes;

  const fits = separate.length + shared.length <= NOTE_LINES_MAX;
  const shown = fits ? separate : separate.slice(0, NOTE_LINES_MAX - shared.length - 1);
  const omittedCount = allNotes.length - shown.length - (sharesLine ? ofEnded.length : 0);
  const omission = fits ? [] : [`This leaves out ${counted(omittedCount, 'note')}.`];
  return [...[...findings.filter(isInjected), ...problems, ...shown].map(lineOf), ...shared, ...omission];
}

function isInjected({ cause }: Finding): boolean {
  return cause === 'injected-error' || cause === 'initial-rebalance-delay';
}

function oneForEachGroup(notes: readonly Finding[]): Finding[] {
  const rank = ({ cause }: Finding): number => Number(COMMON_CAUSES.includes(cause));
  const sorted = notes.toSorted((a, b) => rank(a) - rank(b));
  return [...groupedBy(sorted, (note) => note.group ?? note).values()].map(([first]) => first!);
}

/** The failed test's group may be one of them, so a note whose cause no other group has is quoted. */
function endedGroupsLine(notes: readonly Finding[]): string {
  const sentences = [...groupedBy(notes, ({ cause }) => cause)].map(([cause, alike]) => {
    if (alike.length === 1) return alike[0]!.message;
    return `Groups ${abbreviatedList(alike.map(({ group }) => quoted(group!)))} have the note ${cause}.`;
  });
  return `Note: The consumers of ${notes.length} groups have left, perhaps with tests that passed. ${sentences.join(' ')}`;
}
