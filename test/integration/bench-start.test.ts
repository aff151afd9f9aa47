import { expect, test } from 'vitest';
import { isMet } from '../../bench/harness/bench.ts';
import { ROWS } from '../../bench/start/scenarios.ts';
import { type Medians, targetRows } from '../../bench/start/targets.ts';

const tree = new Map([
  [ROWS.emptyProgram, 50],
  [ROWS.command, 110],
  [ROWS.firstStart, 90],
  [ROWS.emptyMemory, 40],
  [ROWS.idleMemory, 54],
]);
const verdicts = (baseline?: Medians) =>
  Object.fromEntries(targetRows(tree, baseline).map((row) => [row.name, isMet(row)]));

test('requires each start to take at most a tenth longer than in the last release', () => {
  expect(
    verdicts(
      new Map([
        [ROWS.command, 101],
        [ROWS.firstStart, 81],
      ]),
    ),
  ).toMatchObject({
    'required: the command, relative to the last release': true,
    'required: the first embedded start, relative to the last release': false,
  });
});

test('judges only the targets whose figures were measured', () => {
  expect(verdicts()).toEqual({
    'aim: the command, relative to an empty program': false,
    'aim: idle memory above an empty program': true,
  });
});
