// The rules that the findings of a run must meet, whether its evidence is fresh or stored.
import { expect } from 'vitest';
import type { Finding } from '../../../src/toolkit/public/explain.ts';
import type { Pattern } from './patterns.ts';

/** A seek past a record and an abort lose data. A seek to the earliest offset only repeats it. */
function discards({ cause, command = [] }: Finding): boolean {
  return command.includes('abort') || (cause === 'stuck-at-record' && command.includes('seek'));
}

const textsOf = (findings: readonly Finding[]): string[] => [
  ...new Set(findings.map(({ cause, message, remedy }) => `${cause}: ${message} ${remedy}`)),
];

/** `moments` has the findings of each sample, oldest first. */
export function expectVerdict(
  { trouble, note, says, maySkip, finishes }: Pattern,
  moments: readonly (readonly Finding[])[],
): void {
  const all = moments.flat();
  const last = moments.at(-1)!;
  if (finishes) {
    expect(last.find(({ cause }) => cause === 'no-members')).toMatchObject({
      problem: false,
      remedy: expect.stringMatching(finishes),
    });
    expect(textsOf(all).join('\n')).not.toContain('keeps rebalancing');
  } else expect(all.some(({ cause }) => cause !== 'no-members')).toBe(true);
  const accusations = all.filter(({ cause, problem }) => problem && cause !== 'no-members' && cause !== trouble?.cause);
  expect(textsOf(accusations), 'problems that the application does not have').toEqual([]);
  if (!maySkip) expect(textsOf(all.filter(discards)), 'commands that discard something').toEqual([]);
  if (note !== undefined) expect(all.map(({ cause }) => cause)).toContain(note);
  if (says) expect(textsOf(all).join('\n')).toMatch(says);
  if (trouble === undefined) return;
  const found = last.find(({ cause }) => cause === trouble.cause);
  expect(found, `${trouble.cause} among ${textsOf(last).join('\n')}`).toBeDefined();
  if (trouble.problem) expect(found!.problem, found!.message).toBe(true);
  if (trouble.says) expect(`${found!.message} ${found!.remedy}`).toMatch(trouble.says);
}

/** Names the causes of one sample. An exclamation mark means a problem, and "$" a command that discards something. */
export function labelOf(findings: readonly Finding[]): string {
  const labels = findings.map((each) => `${each.cause}${each.problem ? '!' : ''}${discards(each) ? '$' : ''}`);
  return [...new Set(labels)].join(' ');
}
