// Runs the recorded evidence of real clients through all causes. test/compat/explain-patterns/ makes the recordings.
// After a change to a cause, rewrite only patterns.decisions.txt, by running this file with OTTLA_RECORD=1. After a change to the
// evidence or a pattern, first run that folder with OTTLA_RECORD=1, which takes a few minutes.
import { expect, test } from 'vitest';
import { isHealthy } from '../../../../../src/toolkit/client/findings/healthy-finding.ts';
import { groupFindings } from '../../../../../src/toolkit/control-api/explain/group-findings.ts';
import { RUNS } from '../../../../compat/explain-patterns/patterns.ts';
import { expectVerdict, labelOf } from '../../../../compat/explain-patterns/verdict.ts';
import { expectRecorded } from '../../../coordinator/decision-table.ts';
import { readSamples } from './stored-samples.ts';

const LEGEND = `Each row has a run's findings at one or more moments, and the second at which they first appeared.
"!" marks a problem, and "$" a command that discards something.
`;

const samples = readSamples();
const momentsOf = (title: string) => samples[title]!.map((sample) => groupFindings(sample));

test('every run has a recording, and at least twenty healthy patterns have two libraries', () => {
  expect(Object.keys(samples)).toEqual(RUNS.map(({ title }) => title));
  const healthy = new Set(RUNS.map(({ pattern }) => pattern).filter(({ trouble }) => trouble === undefined));
  expect([...healthy].filter(({ programs }) => programs.length >= 2).length).toBeGreaterThanOrEqual(20);
});

for (const { title, pattern } of RUNS) {
  test(`${title} shows ${pattern.trouble?.cause ?? 'no problem'}`, () => expectVerdict(pattern, momentsOf(title)));
}

test('steady traffic gets one calm sentence with its lag, and no advice to rewind', () => {
  const steady = RUNS.filter(({ title }) => title.startsWith('steady traffic')).flatMap(({ title }) =>
    momentsOf(title).flat(),
  );
  const calm = steady.filter(({ cause }) => cause === 'unknown');
  expect(calm.length).toBeGreaterThan(0);
  for (const { message } of calm) expect(message).toMatch(/has \d+ members? .*, and has a lag of \d+/);
  expect(steady.filter((each) => ['unknown', 'caught-up'].includes(each.cause) && !isHealthy(each))).toEqual([]);
});

test('a member whose coordinator has moved is still in the run that committed', () => {
  const isCalm = (sample) => groupFindings(sample).every((each) => each.cause === 'caught-up' && isHealthy(each));
  const calm = Object.values(samples)
    .flat()
    .filter((sample) => sample.members.length > 0 && isCalm(sample));
  expect(calm.length).toBeGreaterThan(0);
  for (const sample of calm) {
    const moved = sample.notes.map((note) => ({ ...note, connectionId: 'new', firstMs: sample.nowMs }));
    const findings = groupFindings({ ...sample, notes: [...sample.notes, ...moved] });
    expect(findings.filter(({ cause, command }) => cause === 'caught-up' && command)).toEqual([]);
  }
});

test('the decision table is current (OTTLA_RECORD=1)', () => {
  const sections = RUNS.map(({ title, pattern }) => {
    const labels = momentsOf(title).map(labelOf);
    const secondOf = (index: number) => Math.round((samples[title]![index]!.nowMs - samples[title]![0]!.nowMs) / 1000);
    const rows = [...new Set(labels)].map(
      (label) => `${String(secondOf(labels.indexOf(label))).padStart(4)} s  ${label}`,
    );
    return `======== ${pattern.trouble ? 'troubled' : 'healthy'}: ${title}\n${rows.join('\n')}\n   end  ${labels.at(-1)}\n`;
  });
  expectRecorded([LEGEND, ...sections].join('\n'), new URL('patterns.decisions.txt', import.meta.url));
});
