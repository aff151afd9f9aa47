import { expect, test } from 'vitest';
import { render } from '../../../../src/base/suggestion.ts';
import { reportLinesOf } from '../../../../src/toolkit/client/admin/report-lines.ts';

const note = (group, cause = 'not-committing') => ({
  group,
  cause,
  problem: false,
  message: `${group} ${cause}.`,
  remedy: '',
});
const problem = (group) => ({ ...note(group, 'no-members'), problem: true });
const names = (prefix, length) => Array.from({ length }, (_, index) => `${prefix}${index}`);
const report = (findings, endedGroups = []) => reportLinesOf({ findings, endedGroups }).map((line) => render(line));

test('injected errors, waits and problems come first, and stay whole', () => {
  const injected = [note(undefined, 'injected-error'), note('n0', 'initial-rebalance-delay')];
  const lines = report([...names('n', 30).map((each) => note(each)), ...names('p', 25).map(problem), ...injected]);
  expect(lines.slice(0, 2)).toEqual(['Note: undefined injected-error.', 'Note: n0 initial-rebalance-delay.']);
  expect(lines.slice(2, 27)).toEqual(names('p', 25).map((each) => `Problem: ${each} no-members.`));
  expect(lines.slice(27)).toEqual([
    ...names('n', 19).map((each) => `Note: ${each} not-committing.`),
    'This leaves out 11 notes.',
  ]);
});

test('a group keeps its most specific note, and notes without a group stay apart', () => {
  const groupless = note(undefined, 'empty-topic');
  expect(
    report([note('a'), note('a', 'started-at-latest'), note('a', 'no-members'), groupless, { ...groupless }]),
  ).toEqual(['Note: a started-at-latest.', 'Note: undefined empty-topic.', 'Note: undefined empty-topic.']);
});

test('more than three groups that have left share a line, unless they have a problem', () => {
  const notes = names('g', 4).map((each) => note(each));
  expect(report(notes, names('g', 3))).toHaveLength(4);
  expect(report([...notes, problem('g0')], names('g', 4))).toHaveLength(5);
  expect(report([...notes, note('crm', 'started-at-latest'), note('open')], [...names('g', 4), 'crm'])).toEqual([
    'Note: open not-committing.',
    expect.stringMatching(
      /^Note: .* 5 groups .* crm started-at-latest\. Groups "g0", "g1", "g2" and 1 more .*not-committing/,
    ),
  ]);
});

test('the shared line counts towards the twenty', () => {
  const lines = report(
    [...names('g', 5), ...names('n', 20)].map((each) => note(each)),
    names('g', 5),
  );
  expect(lines.slice(17)).toEqual([
    expect.stringContaining('n17'),
    expect.stringContaining('5 groups'),
    'This leaves out 2 notes.',
  ]);
});
