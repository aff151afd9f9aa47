import { expect, test } from 'vitest';
import { MARKS_MAX, Marks, TOPICS_PER_PERIOD_MAX } from '../../../src/apis/evidence/marks.ts';
import { periodOf } from '../../../src/toolkit/control-api/report/marks.ts';
import { fc } from '../../support/seeded-check.ts';

const take = (marks: Marks, id: number, offsets = new Map()) =>
  marks.take({ id: String(id), kind: 'test', timeMs: id }, offsets);
const since = (marks: Marks, id: number) => marks.since((mark) => mark.id === String(id));

test('every mark keeps its offsets, and counts what follows it', async () => {
  const offsets = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.nat(2))).map((entries) => new Map(entries));
  const steps = fc.array(fc.record({ offsets: fc.option(offsets), count: fc.nat(5) }));
  await fc.assert(
    fc.property(steps, (all) => {
      const marks = new Marks();
      for (const [id, step] of all.entries()) {
        take(marks, id, step.offsets);
        marks.appended('orders', step.count);
      }
      for (const [id, step] of all.entries()) {
        const found = since(marks, id);
        expect(found.offsets && new Map(found.offsets)).toEqual(step.offsets);
        expect(found.topics).toEqual([['orders', all.slice(id).reduce((sum, { count }) => sum + count, 0)]]);
      }
    }),
  );
});

test('the oldest marks are forgotten, but the counts since the start stay complete', () => {
  const marks = new Marks();
  for (let id = 0; id < MARKS_MAX + 5; id++) {
    take(marks, id);
    marks.appended('orders', 1);
  }
  expect(since(marks, 0)).toMatchObject({ id: 'start', topics: [['orders', MARKS_MAX + 5]], hasAllTopics: true });
});

test('the offsets at the start are unknown once a mark has been forgotten', () => {
  const marks = new Marks();
  marks.take({ id: 'first', kind: 'start', timeMs: 0 }, new Map([['a', 0]]));
  for (let id = 1; id < MARKS_MAX; id++) take(marks, id, new Map([['a', id]]));
  expect(since(marks, 0).offsets).toEqual([['a', 0]]);
  take(marks, MARKS_MAX);
  expect([since(marks, 0).offsets, since(marks, 2).offsets]).toEqual([null, [['a', 2]]]);
});

test('the counts of a broker that took a mark late are unknown', async () => {
  const seen = {
    id: 'm',
    kind: 'test',
    timeMs: 1,
    topics: [['orders', 1]],
    hasAllTopics: true,
    offsets: [],
    usedGroups: [],
  };
  const session = { cluster: { memberIds: () => [1, 2], call: async () => seen } };
  const cursor = { positions: new Map([[1, {}]]), sinceMs: 1, markId: 'm' };
  expect(await periodOf(session, { cursor }, 0)).toMatchObject({
    topics: new Map([['orders', 1]]),
    unknownBrokers: [2],
    offsets: null,
  });
});

test('counts are incomplete beyond the limit of topics', () => {
  const marks = new Marks();
  for (let index = 0; index <= TOPICS_PER_PERIOD_MAX; index++) marks.appended(`t${index}`, 1);
  take(marks, 1);
  expect([since(marks, 0).hasAllTopics, since(marks, 1).hasAllTopics]).toEqual([false, true]);
});
