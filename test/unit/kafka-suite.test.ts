// The rules by which `npm run test:kafka` judges and resumes a run.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { moduleOf } from '../kafka/class-names.ts';
import { classes, leftOut, listProblems } from '../kafka/classes.ts';
import { expectedFailures } from '../kafka/expected-failures.ts';
import { type CaseResult, ResultsFile } from '../kafka/results.ts';
import { countsOf, OUTCOMES, readSummary, updateSummary } from '../kafka/summary.ts';
import { type ExpectedFailure, FAILURE_KINDS, judge, simpleName, staleEntriesOf } from '../kafka/verdicts.ts';
import { temporaryFolder } from '../support/processes.ts';

const CLASS = 'kafka.server.SomeTest';
const expected: ExpectedFailure[] = [
  { kind: 'wording', reason: 'A message.', error: /other words/, tests: { SomeTest: ['testAll', 'testOne-2'] } },
  { kind: 'hash order', reason: 'An order.', error: /order/, isIntermittent: true, tests: { SomeTest: ['testOrder'] } },
];

function result(name: string, ...errors: string[]): CaseResult {
  return { name, status: errors.length > 0 ? 'failed' : 'passed', seconds: 0, errors };
}

describe("the runner of Apache Kafka's tests", () => {
  it.each([
    ['an unlisted pass', result('testOther'), 'passed'],
    ['an unlisted failure', result('testOther', 'other words'), 'unexpected'],
    ['a listed failure', result('testAll-3', 'other words'), 'expected failure'],
    ['a listed test that passes', result('testAll-3'), 'unexpected'],
    ['a listed test with another error', result('testAll-3', 'a lost record'), 'unexpected'],
    ['a listed test with a further error', result('testAll-3', 'a lost record', 'other words'), 'unexpected'],
    ['a listed case', result('testOne-2', 'other words'), 'expected failure'],
    ['another case of that method', result('testOne-1', 'other words'), 'unexpected'],
    ['an intermittent test that passes', result('testOrder'), 'passed'],
  ])('judges %s', (_, one, outcome) => {
    expect(judge(CLASS, one, expected).outcome).toBe(outcome);
  });

  it('reports an expected failure of a test that does not exist', () => {
    const results = [
      { method: 'testAll', cases: [result('testAll-1')] },
      { method: 'testOne', cases: [result('testOne-1')] },
      { method: 'testOrder', cases: [result('testOrder')] },
    ];
    expect(staleEntriesOf(CLASS, results, expected)).toEqual([expect.stringContaining('testOne-2')]);
  });

  it('resumes with the latest result of each method', () => {
    const folder = temporaryFolder('kafka-results');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'results.jsonl');
    new ResultsFile(path).add(CLASS, { method: 'testOne', cases: [result('testOne', 'a timeout')] });
    const second = new ResultsFile(path);
    expect(second.isComplete(CLASS)).toBe(false);
    second.add(CLASS, { method: 'testOne', cases: [result('testOne')] });
    second.markComplete(CLASS);
    const third = new ResultsFile(path);
    expect(third.isComplete(CLASS)).toBe(true);
    expect(third.methodsOf(CLASS)).toMatchObject([{ cases: [{ status: 'passed' }] }]);
  });

  it('replaces only the summaries of the classes that ran again', () => {
    const folder = temporaryFolder('kafka-summary');
    onTestFinished(folder.remove);
    const path = join(folder.path, 'summary.tsv');
    const counts = countsOf(
      CLASS,
      [result('a'), result('b'), result('testAll', 'other words'), result('c', 'lost')],
      expected,
    );
    expect(OUTCOMES.flatMap((name, index) => Array(counts[index]).fill(name))).toEqual([
      'passed',
      'passed',
      'wording',
      'unexpected',
    ]);
    const summary = (className, commit) => ({ className, commit, counts });
    updateSummary(path, [summary('B', 'old'), summary('A', 'old')]);
    expect(updateSummary(path, [summary('B', 'new')])).toEqual([summary('A', 'old'), summary('B', 'new')]);
  });

  it('reports a published class that is in no list, and a listed class that is not published', () => {
    const [gone, ...others] = [...classes, ...leftOut.flatMap((group) => group.classes)];
    expect(listProblems([...others, CLASS])).toEqual([expect.stringContaining(CLASS), expect.stringContaining(gone)]);
  });

  it('lists expected failures only for classes that run, whose simple names are unique', () => {
    const names = classes.map(simpleName);
    expect(new Set(names).size).toBe(names.length);
    expect(expectedFailures.flatMap(({ tests }) => Object.keys(tests)).filter((name) => !names.includes(name))).toEqual(
      [],
    );
  });
});

describe("the published results of Apache Kafka's tests", () => {
  const summary = readSummary('test/kafka/summary.tsv');
  const modules = [...new Set(summary.map(({ className }) => moduleOf(className)))].map((module) =>
    summary.filter(({ className }) => moduleOf(className) === module),
  );
  const ran = ['passed', ...FAILURE_KINDS];
  const total = (outcomes, lines = summary) =>
    lines
      .flatMap(({ counts }) => outcomes.map((outcome) => counts[OUTCOMES.indexOf(outcome)]))
      .reduce((sum, count) => sum + count)
      .toLocaleString('en');

  it('cover every class, and explain every failure', () => {
    expect(summary.map(({ className }) => className).sort()).toEqual([...classes].sort());
    expect(total(['unexpected'])).toBe('0');
  });

  it.each([
    ['with a broker', ran],
    ['Passed', ['passed']],
    ["the broker's JVM", ['inspects the JVM']],
    ['of a message', ['wording']],
    ['deviations.md)', ['deviation']],
    ['hash map', ['hash order']],
    ['on Kafka 4.4.0', ['fails on Kafka too']],
    ['on timing', ['race in the test']],
  ])('follow from the summary in the row that ends with "%s"', (label, outcomes) => {
    const page = readFileSync('docs/internals/testing.md', 'utf8').replaceAll('*', '');
    expect(page).toContain(`${label} | ${modules.map((lines) => total(outcomes, lines)).join(' | ')} |`);
  });

  it('follow from the summary in the README', () => {
    const line = readFileSync('README.md', 'utf8').match(/own integration tests.*/)[0];
    expect(line.match(/\d+(,\d+)?/g)).toEqual(
      [
        ['passed'],
        ran,
        ['deviation'],
        ['inspects the JVM'],
        ['wording', 'hash order'],
        ['fails on Kafka too'],
        ['race in the test'],
      ].map((outcomes) => total(outcomes)),
    );
  });
});
