import { expect, test } from 'vitest';
import { EVENT_BYTES_PER_KIND_MAX, EVENTS_PER_KIND_MAX, RecentEvents } from '../../../src/base/recent-events.ts';
import { FakeTime } from '../replication/fakes.ts';

test('a flood of one kind drops its own oldest events, and says so', () => {
  const recent = new RecentEvents(new FakeTime());
  recent.add('rare', {});
  for (let i = 0; i < EVENTS_PER_KIND_MAX + 5; i++) recent.add('flood', { i }, `key ${i}`);
  const { events, dropped } = recent.after(0);
  expect(events.slice(0, 2)).toMatchObject([{ kind: 'rare' }, { json: '{"i":5}' }]);
  expect([events.length, dropped]).toEqual([EVENTS_PER_KIND_MAX + 1, true]);
  expect([recent.after(0, ['rare']).dropped, recent.after(6).dropped]).toEqual([false, false]);
});

test('large events are limited by their size', () => {
  const recent = new RecentEvents(new FakeTime());
  for (let i = 0; i < 500; i++) recent.add('large', { text: '€'.repeat(5000) });
  const bytes = recent.after(0).events.reduce((sum, { json }) => sum + 2 * json.length, 0);
  expect(bytes).toBeLessThanOrEqual(EVENT_BYTES_PER_KIND_MAX);
  expect(bytes).toBeGreaterThan(EVENT_BYTES_PER_KIND_MAX - 11_000);
});

test('a repeat replaces its event, and a reader that saw the event sees it again', () => {
  const time = new FakeTime();
  const recent = new RecentEvents(time);
  const firstTimeMs = time.nowMs();
  recent.add('kind', { n: 0 }, 'retry');
  recent.add('kind', {}, 'other');
  const position = recent.sequence;
  time.advance(7);
  for (let n = 1; n < 5000; n++) recent.add('kind', { n }, 'retry');
  expect(recent.after(0)).toMatchObject({ events: [{ count: 1 }, { count: 5000 }], dropped: false });
  expect(recent.after(position).events).toMatchObject([
    { firstSequence: 1, firstTimeMs, timeMs: firstTimeMs + 7, json: '{"n":4999}' },
  ]);
});

test('positions continue after the events are cleared', () => {
  const recent = new RecentEvents(new FakeTime());
  recent.add('kind', {}, 'retry');
  recent.clear();
  recent.add('kind', {}, 'retry');
  expect(recent.after(1).events).toMatchObject([{ sequence: 2, count: 1 }]);
});

test('remembers the names of dropped events, and beyond a limit only their fields', () => {
  const recent = new RecentEvents(new FakeTime());
  const flood = (count) => {
    for (let i = 0; i < count; i++) recent.add('kind', { fields: { topic: `topic-${i}` } });
  };
  const isDropped = (name, after = 0) => recent.after(after, undefined, 0, [name.split(' ')]).dropped;
  recent.add('kind', { fields: { topics: ['a', 'b'], resourceType: 'GROUP', resourceName: 'g' } });
  flood(1100);
  const names = ['topic b', 'group g', 'topic none', 'group none'];
  expect(names.map((name) => isDropped(name))).toEqual([true, true, false, false]);
  expect(isDropped('group g', 1)).toBe(false);
  flood(15_000);
  expect(names.map((name) => isDropped(name))).toEqual([true, true, true, false]);
});
