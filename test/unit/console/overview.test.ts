import { expect, it } from 'vitest';
import { itemsOf } from '../../../src/toolkit/console/overview/items.ts';
import { layOut } from '../../../src/toolkit/console/overview/layout.ts';
import { ratesOf, withSample } from '../../../src/toolkit/console/overview/rates.ts';
import { COLUMN_ITEMS_MAX, select } from '../../../src/toolkit/console/overview/selection.ts';
import { distinctParts } from '../../../src/toolkit/console/overview/short-names.ts';
import { steadyLayout } from '../../../src/toolkit/console/overview/steady-layout.ts';
import { writeOrderOf } from '../../../src/toolkit/console/overview/write-order.ts';
import type { FlowClient, FlowGroup, FlowTopic, Overview } from '../../../src/toolkit/public/overview.ts';

const omitted = {
  topics: 0,
  groups: 0,
  unexaminedGroups: 0,
  clientsDenied: false,
  clientsTruncated: false,
  unreachable: [],
};
const overview = (parts: Partial<Overview>): Overview => ({
  ...{ time: 0, pollIntervalMs: 1000, topics: [], producers: [], groups: [], readers: [], problems: [], omitted },
  ...parts,
});
const topic = (name: string, parts: Partial<FlowTopic> = {}): FlowTopic => ({
  ...{ name, internal: false, exists: true, records: 1, written: true, read: true },
  ...parts,
});
const group = (id: string, name: string, committed = 0): FlowGroup => ({
  ...{ id, state: 'Stable', memberCount: 1, examined: true },
  topics: [{ topic: name, lag: 1, committed, partitionCount: 1 }],
});
const producer = (clientId: string, name: string, groups: string[] = []): FlowClient => ({
  ...{ clientId, library: null, connected: true, groups },
  topics: [name],
});
const stuck = (id: string) =>
  ({ cause: 'stuck-at-record', problem: true, message: '', remedy: '', group: id }) as const;

const items = (parts: Partial<Overview>) => itemsOf(overview(parts), ratesOf([overview(parts)]));
const names = (list: readonly { name: string }[]) => list.map(({ name }) => name);
const PLAIN = { search: '', showsIdle: false, showsInternal: false };
const many = Array.from({ length: 300 }, (_, index) => topic(`t${index}`));

it('derives rates from recent offsets, and starts again after a seek backwards', () => {
  const at = (time: number, records: number, committed: number) =>
    overview({ time, topics: [topic('a', { records })], groups: [group('g', 'a', committed)] });
  const rates = (...samples: Overview[]) => {
    const { topics, groups } = ratesOf(samples.reduce<Overview[]>(withSample, []));
    return [topics.get('a'), groups.get('g')];
  };
  expect(rates(at(0, 5, 5), at(0, 5, 5))).toEqual([undefined, undefined]);
  expect(rates(at(0, 0, 0), at(2000, 20, 10))).toEqual([10, 5]);
  expect(rates(at(0, 0, 0), at(1000, 900, 900), at(61_000, 960, 900))).toEqual([1, 0]);
  expect(rates(at(0, 9, 9), at(1000, 9, 0), at(2000, 9, 3))).toEqual([0, 3]);
});

it('marks problems and loose ends in words, but claims no missing reader if groups are missing', () => {
  const topics = [topic('a'), topic('paid', { read: false }), topic('piad', { written: false, exists: false })];
  const marked = items({ topics, groups: [group('g', 'a'), group('h', 'piad')], problems: [stuck('g')] });
  expect(marked.topics.map(({ mark }) => mark)).toEqual([null, 'No reader', 'Does not exist']);
  expect(marked.consumers.map(({ mark }) => mark)).toEqual(['Stuck', 'No input']);
  expect(items({ topics, omitted: { ...omitted, unreachable: [2] } }).topics[1]!.mark).toBeNull();
});

it('leaves out idle topics only if there are many, and finds them again', () => {
  expect(select(items({ topics: many.slice(0, 3) }), PLAIN).topics).toHaveLength(3);
  const groups = [group('live', 't7'), { ...group('gone', 't8'), memberCount: 0 }];
  const all = items({ topics: [...many, topic('__x', { internal: true })], groups });
  expect(select(all, PLAIN)).toMatchObject({
    topics: [{ name: 't7' }],
    consumers: [{ name: 'live' }],
    hidden: { idle: 299, internal: 1, excess: 0 },
  });
  expect(names(select(all, { ...PLAIN, search: 'GONE' }).topics)).toEqual(['t8']);
  expect(names(select(all, { ...PLAIN, showsInternal: true }).topics)).toEqual(['__x', 't7']);
  expect(select(all, { ...PLAIN, showsIdle: true }).hidden.excess).toBe(300 - COLUMN_ITEMS_MAX);
});

it('keeps a problem when a column is full', () => {
  const groups = many.map(({ name }) => group(`g-${name}`, name));
  const { topics, consumers } = select(items({ topics: many, groups, problems: [stuck('g-t99')] }), PLAIN);
  expect([topics.length, topics[0]!.name, consumers[0]!.name]).toEqual([COLUMN_ITEMS_MAX, 't99', 'g-t99']);
});

it("puts a pipeline's stages in order, and centres a topic between its groups", () => {
  const { rows, rowCount, edges } = layOut(
    items({
      topics: [topic('paid'), topic('orders')],
      producers: [producer('biller', 'paid', ['billing']), producer('shop', 'orders')],
      groups: [group('billing', 'orders'), group('audit', 'orders'), { ...group('new', ''), topics: [] }],
    }),
  );
  const placed = Object.fromEntries([...rows].map(([{ name }, row]) => [name, row]));
  expect(placed).toEqual({ shop: 0.5, orders: 0.5, billing: 0, audit: 1, biller: 2, paid: 2, new: 3 });
  expect([rowCount, edges.length]).toEqual([4, 4]);
});

it('counts a group as moving only if it commits, and marks one that the broker finds behind', () => {
  const behind = (time: number) => ({ topic: 'a', lag: 5, committed: time, partitionCount: 3, behind: true });
  const at = (time: number) =>
    overview({
      time,
      topics: [topic('a', { records: time })],
      groups: [group('hung', 'a'), group('fine', 'a', time), { ...group('stuck', 'a'), topics: [behind(time)] }],
    });
  expect(itemsOf(at(4000), ratesOf([at(0), at(4000)])).consumers).toMatchObject([
    { mark: null, movingTopics: [] },
    { mark: null, movingTopics: ['a'] },
    { mark: 'Behind', hasProblem: false, waitingTopics: ['a'] },
  ]);
});

it('does not count a seek as traffic', () => {
  const at = (time: number, committed: number, seekTime?: number) =>
    overview({ time, groups: [{ ...group('app', 'a', committed), seekTime }] });
  expect(ratesOf([at(0, 0), at(1000, 1300, 500), at(2000, 1302, 500)]).groups.get('app')).toBe(2);
});

it("does not count a partition's first known offset as traffic", () => {
  const at = (time: number, committed: number, partitionCount: number) =>
    overview({ time, groups: [{ ...group('app', 'a'), topics: [{ topic: 'a', lag: 0, committed, partitionCount }] }] });
  expect(ratesOf([at(0, 100, 1), at(1000, 202, 2), at(2000, 204, 2)]).groups.get('app')).toBe(2);
});

it("places a problem and traffic before a sink's quiet topics", () => {
  const sink = { ...group('sink', ''), topics: many.map(({ name }) => ({ topic: name, lag: 0, committed: 1 })) };
  const problems = [{ ...stuck('sink'), topic: 't99' }];
  const at = (time: number) =>
    overview({ time, topics: [...many, topic('z', { records: time })], groups: [sink], problems });
  const { rows } = layOut(select(itemsOf(at(2000), ratesOf([at(0), at(2000)])), PLAIN));
  expect(names([...rows.keys()]).slice(0, 4)).toEqual(['t99', 'sink', 'z', 't0']);
});

it('splits a long name before its difference from a similar one', () => {
  const all = ['com.example.warehouse.stock.added', 'com.example.warehouse.stock.removed', 'com.example.a'];
  expect(distinctParts(all[0]!, all)).toEqual(['com.example.warehouse.st', 'ock.added']);
  expect(distinctParts(all[2]!, all)).toEqual([all[2]]);
});

it('folds ended groups with their producers, and keeps the idle topic of one that differs', () => {
  const ended = (id, name) => ({ ...group(id, name), memberCount: 0 });
  const suite = items({
    topics: many,
    groups: [ended('failed', 't1'), ended('passed', 't2'), group('running', 't2')],
    producers: [{ ...producer('passed', 't2', ['passed']), connected: false }],
    foldedGroups: ['passed'],
  });
  const { producers, consumers, foldedCount } = select(suite, PLAIN);
  expect([producers, names(consumers), foldedCount]).toEqual([[], ['running', 'failed'], 1]);
  expect(names(select(suite, { ...PLAIN, search: 'passed' }).consumers)).toContain('passed');
});

const suiteTopics = many.slice(0, 60).map((each, index) => ({ ...each, lastWriteTime: 1000 + index }));
const topicRows = ({ rows }) => names([...rows.keys()].filter(({ kind }) => kind === 'topic'));

it.each([true, false])('puts the topics written last first (producer connected: %s)', (connected) => {
  const producers = [{ ...producer('suite', ''), connected, topics: names(suiteTopics).sort() }];
  const topics = [...suiteTopics, topic('__x', { internal: true, lastWriteTime: 9000 })];
  const rows = topicRows(layOut(select(items({ topics, producers }), PLAIN)));
  const newest = ['t59', 't58', 't57', 't56', 't55'];
  // A column that fits on the first screen is in the order of its names.
  expect(rows.slice(0, 5)).toEqual(connected ? newest : newest.toReversed());
  expect(rows).toHaveLength(connected ? COLUMN_ITEMS_MAX : 5);
});

it('puts a problem and a live group before all but the newest of the idle topics', () => {
  const groups = [group('live', 't1'), group('stuck', 't2')];
  const rows = topicRows(layOut(select(items({ topics: suiteTopics, groups, problems: [stuck('stuck')] }), PLAIN)));
  expect(rows.slice(0, 4)).toEqual(['t2', 't59', 't1', 't58']);
});

it('keeps the order of topics that are all being written, and puts a new one before them', () => {
  let history = [];
  let order = new Map();
  const poll = (time: number, ...added: FlowTopic[]) => {
    const busy = many
      .slice(0, 50)
      .map(({ name }, index) => topic(name, { records: time, lastWriteTime: time - ((index * time) % 53) }));
    const latest = overview({ time, topics: [...busy, ...added] });
    history = withSample(history, latest);
    order = writeOrderOf(latest, ratesOf(history), order);
    return topicRows(layOut(select(itemsOf(latest, ratesOf(history), order), { ...PLAIN, showsIdle: true })));
  };
  const first = poll(2000);
  for (const time of [4000, 6000, 40_000]) expect(poll(time)).toEqual(first);
  const once = topic('z', { lastWriteTime: 41_000 });
  for (const time of [42_000, 44_000]) expect(poll(time, once)).toEqual(['z', ...first.slice(0, -1)]);
});

it('holds the rows with new values, and puts new items into the free cells', () => {
  const producers = [producer('twin', 'b'), producer('twin', 'c')];
  const before = layOut(items({ topics: [topic('b'), topic('c'), topic('d')], producers }));
  const now = items({ topics: [topic('a'), topic('b', { read: false }), topic('c')], producers });
  const { rows, edges } = steadyLayout(before, { all: now, selected: now });
  expect([...rows].map(([{ name, mark }, row]) => `${row} ${name} ${mark}`)).toEqual([
    ...['0 twin null', '0 b No reader', '1 twin null', '1 c null'],
    '2 a null',
  ]);
  expect(edges).toHaveLength(2);
});

it('has a cell for a new group beside a full column of held topics', () => {
  const before = layOut(select(items({ topics: many }), { ...PLAIN, showsIdle: true }));
  const now = items({ topics: many, groups: [group('g', 't1')] });
  const { rows, rowCount } = steadyLayout(before, { all: now, selected: now });
  expect([rows.get(now.consumers[0]!), rows.size, rowCount]).toEqual([0, COLUMN_ITEMS_MAX + 1, COLUMN_ITEMS_MAX]);
});
