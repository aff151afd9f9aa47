import { expect, test } from 'vitest';
import { render } from '../../../../src/base/suggestion.ts';
import { foldedGroupsOf, reportLinesOf } from '../../../../src/toolkit/client/findings/report-lines.ts';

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

test('more than three groups that have left share a line, unless they have another problem than no members', () => {
  const notes = names('g', 4).map((each) => note(each));
  expect(report(notes, names('g', 3))).toHaveLength(4);
  expect(report([...notes, { ...problem('g0'), cause: 'stuck-at-record' }], names('g', 4))).toHaveLength(5);
  expect(report([...notes, note('crm', 'started-at-latest'), note('open')], [...names('g', 4), 'crm'])).toEqual([
    'Note: open not-committing.',
    expect.stringMatching(
      /^Note: .* 5 groups .* crm started-at-latest\. Groups "g0", "g1", "g2" and 1 more fetched records without committing/,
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

test('finished readers share a line, which quotes the findings that differ', () => {
  const finished = names('g', 4).flatMap((each) => [note(each), problem(each)]);
  const died = [{ ...problem('service'), offset: 0 }, note('service', 'empty-topic')];
  const done = { ...note('done', 'caught-up'), command: [] };
  const endedGroups = [...names('g', 4), 'service', 'done'];
  expect(report([...finished, ...died], endedGroups)).toEqual([
    expect.stringMatching(
      /5 groups .* service empty-topic\. service no-members\. Groups "g0", [^.]* have records to read\.$/,
    ),
  ]);
  expect(report(names('g', 3).map(problem), endedGroups)).toHaveLength(3);
  expect(foldedGroupsOf({ findings: [...finished, ...died, done], endedGroups })).toEqual([...names('g', 4), 'done']);
  expect(foldedGroupsOf({ findings: [...finished, done], endedGroups: ['g0', 'g1', 'done'] })).toEqual([]);
});

test('the shortcut ends a report, whatever problems it shows', () => {
  const last = (findings, endedGroups) =>
    render(reportLinesOf({ findings, endedGroups, emptyAutoCreatedTopics: ['a', 'b'] }).at(-1));
  const findings = names('g', 4).map(problem);
  expect(last(findings, names('g', 4))).toMatch(/"a".*"b".* may .*OTTLA_SHORTCUTS=minimal/);
  expect(last(findings, [])).toMatch(/OTTLA_SHORTCUTS=minimal/);
});

test('a few failures of one kind keep their details and their remedy', () => {
  const late = names('f', 2).map((each) => ({ ...note(each, 'started-at-latest'), remedy: 'Start earlier.' }));
  const [findings, endedGroups] = [
    [...names('g', 3).map(problem), ...late],
    [...names('g', 3), ...names('f', 2)],
  ];
  expect(report(findings, endedGroups)[0]).toContain(
    'f0 started-at-latest. f1 started-at-latest. Start earlier. Groups "g0"',
  );
  expect(foldedGroupsOf({ findings, endedGroups })).toEqual(names('g', 3));
});

const late = (group, remedy = 'Start earlier.') => ({ ...note(group, 'started-at-latest'), remedy });

test('a cause that every ended group has is quoted once, with its remedy', () => {
  const [findings, endedGroups] = [names('t', 5).map((each) => late(each)), names('t', 5)];
  expect(report(findings, endedGroups)).toEqual([
    'Note: The consumers of 5 groups have left. t0 started-at-latest. Start earlier. The same cause applies to groups "t1", "t2", "t3" and 1 more.',
  ]);
  expect(foldedGroupsOf({ findings, endedGroups })).toEqual(endedGroups.slice(1));
});

test('of many alike, the finding with the rarest remedy is quoted, and its group stays unfolded', () => {
  const endedGroups = names('t', 15);
  const findings = endedGroups.map((each) => (each === 't9' ? late(each) : late(each, 'Going back repeats records.')));
  expect(report(findings, endedGroups)[0]).toMatch(
    /left\. t9 started-at-latest\. Start earlier\. The same .* 11 more\.$/,
  );
  expect(foldedGroupsOf({ findings, endedGroups })).toEqual(endedGroups.filter((each) => each !== 't9'));
});

test('each specific cause of the ended groups is quoted, and so is a stop at a record', () => {
  const endedGroups = names('t', 4);
  const findings = endedGroups.flatMap((each) => [
    late(each),
    note(each, 'empty-topic'),
    { ...note(each, 'no-members'), offset: 3 },
  ]);
  expect(report(findings, endedGroups)[0].match(/t\d [\w-]+/g)).toEqual([
    't0 started-at-latest',
    't0 empty-topic',
    't0 no-members',
  ]);
});

test.each(['not-committing', 'no-members', 'unknown', 'caught-up'])('the common note %s is put into words', (cause) => {
  const findings = names('t', 4).map((each) => note(each, cause));
  expect(report(findings, names('t', 4))).toEqual([expect.stringMatching(/1 more [a-z]+( [a-z]+){2,}\.$/)]);
});

test('neither the limit nor a first note of its group drops a cause', () => {
  const findings = [...names('n', 30).map((each) => late(each)), note('n29', 'idle-members')];
  expect(report(findings)).toContain('Note: n29 idle-members.');
});
