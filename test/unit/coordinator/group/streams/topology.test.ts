import { describe, expect, test } from 'vitest';
import {
  type ConfiguredTopology,
  configureTopology,
} from '../../../../../src/coordinator/group/streams/topology/configured-topology.ts';
import {
  checkChangelogTopics,
  checkNoSourcePatterns,
  checkTopicNames,
  isSameTopology,
  namedTopicsOf,
  requiredTopicsOf,
  type Topology,
} from '../../../../../src/coordinator/group/streams/topology/topology.ts';
import { STREAMS_STATUS } from '../../../../../src/coordinator/group/streams/topology/topology-status.ts';
import { copartitioned, imageOf, internalTopic, subtopology, topologyOf } from './topologies.ts';

function configured(topology: Topology, counts: Record<string, number>): ConfiguredTopology {
  const result = configureTopology(topology, imageOf(counts));
  if ('error' in result) throw new Error(result.message);
  return result;
}

const missingOf = (topology: Topology, counts: Record<string, number>) =>
  Object.fromEntries(configured(topology, counts).missingTopics.map(({ name, partitions }) => [name, partitions]));

const reads = (...names: string[]) => ({ repartitionSourceTopics: names.map((name) => internalTopic(name)) });

const wordCount = topologyOf(
  subtopology('0', { sourceTopics: ['lines'], repartitionSinkTopics: ['words'] }),
  subtopology('1', { ...reads('words'), stateChangelogTopics: [internalTopic('counts')] }),
);

describe('resolving a topology', () => {
  test('waits for source topics, then for internal topics, and is then ready', () => {
    expect(configured(wordCount, {})).toMatchObject({
      status: { statusCode: STREAMS_STATUS.MISSING_SOURCE_TOPICS, statusDetail: expect.stringContaining('lines') },
      subtopologies: null,
      missingTopics: [],
    });
    expect(configured(wordCount, { lines: 3 }).status?.statusCode).toBe(STREAMS_STATUS.MISSING_INTERNAL_TOPICS);
    expect(missingOf(wordCount, { lines: 3 })).toEqual({ words: 3, counts: 3 });
    expect(missingOf(wordCount, { lines: 3, words: 3 })).toEqual({ counts: 3 });
    const ready = configured(wordCount, { lines: 3, words: 3, counts: 3 });
    expect(ready.status).toBeNull();
    expect([...ready.subtopologies!.values()].map(({ taskCount }) => taskCount)).toEqual([3, 3]);
  });

  test('a subtopology has as many tasks as its largest input has partitions', () => {
    const merged = subtopology('0', { sourceTopics: ['a', 'b'], stateChangelogTopics: [internalTopic('store')] });
    expect(missingOf(topologyOf(merged), { a: 2, b: 5 })).toEqual({ store: 5 });
  });

  test('a specified partition count is kept and propagated downstream', () => {
    const topology = topologyOf(
      subtopology('0', { sourceTopics: ['in'], repartitionSinkTopics: ['wide'] }),
      subtopology('1', {
        repartitionSourceTopics: [internalTopic('wide', { partitions: 8 })],
        repartitionSinkTopics: ['next'],
      }),
      subtopology('2', reads('next')),
    );
    expect(missingOf(topology, { in: 2 })).toEqual({ wide: 8, next: 8 });
  });

  test("the first writer in Kafka's order decides the count, whatever the order in the request", () => {
    const writer = (id: string, source: string) =>
      subtopology(id, { sourceTopics: [source], repartitionSinkTopics: ['shared'] });
    const reader = subtopology('5', reads('shared'));
    expect(missingOf(topologyOf(writer('1', 'b'), writer('0', 'a'), reader), { a: 2, b: 7 })).toEqual({ shared: 2 });
    // In a Java HashMap with 16 buckets, "11" comes before "1".
    expect(missingOf(topologyOf(writer('1', 'a'), writer('11', 'b'), reader), { a: 2, b: 7 })).toEqual({ shared: 7 });
  });

  test('a chain of 3,000 repartition topics is resolved', () => {
    const chain = Array.from({ length: 3000 }, (_, at) =>
      subtopology(`s${at}`, { ...reads(`t${at + 1}`), repartitionSinkTopics: at === 0 ? [] : [`t${at}`] }),
    );
    const first = subtopology('first', { sourceTopics: ['in'], repartitionSinkTopics: ['t3000'] });
    expect(new Set(Object.values(missingOf(topologyOf(...chain, first), { in: 3 })))).toEqual(new Set([3]));
  });

  test('an existing internal topic with another partition count is incorrectly partitioned', () => {
    for (const counts of [{ words: 2 }, { words: 3, counts: 4 }]) {
      expect(configured(wordCount, { lines: 3, ...counts })).toMatchObject({
        status: { statusCode: STREAMS_STATUS.INCORRECTLY_PARTITIONED_TOPICS },
        subtopologies: null,
        missingTopics: [],
      });
    }
  });
});

describe('copartitioning', () => {
  const join = (partitions: number) =>
    topologyOf(
      subtopology('0', { sourceTopics: ['left'], repartitionSinkTopics: ['rekeyed'] }),
      subtopology('1', {
        sourceTopics: ['right'],
        repartitionSourceTopics: [internalTopic('rekeyed', { partitions })],
        stateChangelogTopics: [internalTopic('window')],
        ...copartitioned([0], [0]),
      }),
    );

  test('a repartition topic follows the source topic that it is joined with', () => {
    expect(missingOf(join(0), { left: 9, right: 4 })).toEqual({ rekeyed: 4, window: 4 });
  });

  test('a specified count must match the source topic', () => {
    expect(missingOf(join(4), { left: 9, right: 4 })).toEqual({ rekeyed: 4, window: 4 });
    expect(configured(join(5), { left: 9, right: 4 }).status).toEqual({
      statusCode: STREAMS_STATUS.INCORRECTLY_PARTITIONED_TOPICS,
      statusDetail: expect.stringContaining('rekeyed has 5 partitions, right has 4 partitions'),
    });
  });

  test('source topics must match each other', () => {
    const topology = topologyOf(subtopology('0', { sourceTopics: ['a', 'b'], ...copartitioned([0, 1]) }));
    expect(configured(topology, { a: 2, b: 2 }).status).toBeNull();
    expect(configured(topology, { a: 2, b: 3 }).status?.statusCode).toBe(STREAMS_STATUS.INCORRECTLY_PARTITIONED_TOPICS);
  });

  test('repartition topics alone take the specified count, or else the largest', () => {
    const topology = (x: number, y: number) =>
      topologyOf(
        subtopology('0', { sourceTopics: ['a'], repartitionSinkTopics: ['x'] }),
        subtopology('1', { sourceTopics: ['b'], repartitionSinkTopics: ['y'] }),
        subtopology('2', {
          repartitionSourceTopics: [internalTopic('x', { partitions: x }), internalTopic('y', { partitions: y })],
          ...copartitioned([], [0, 1]),
        }),
      );
    expect(missingOf(topology(0, 0), { a: 2, b: 6 })).toEqual({ x: 6, y: 6 });
    expect(missingOf(topology(3, 0), { a: 2, b: 6 })).toEqual({ x: 3, y: 3 });
    expect(configured(topology(3, 4), { a: 2, b: 6 }).status?.statusCode).toBe(
      STREAMS_STATUS.INCORRECTLY_PARTITIONED_TOPICS,
    );
  });

  test('the specified counts of other repartition topics do not matter', () => {
    const fixed = [internalTopic('p', { partitions: 3 }), internalTopic('q', { partitions: 4 })];
    const topology = topologyOf(
      subtopology('0', { sourceTopics: ['a'], repartitionSinkTopics: ['x', 'y', 'p', 'q'] }),
      subtopology('1', { ...reads('x', 'y'), ...copartitioned([], [0, 1]) }),
      subtopology('2', { repartitionSourceTopics: fixed }),
    );
    expect(missingOf(topology, { a: 2 })).toEqual({ x: 2, y: 2, p: 3, q: 4 });
  });

  test('the order of copartitioned topics does not make another topology', () => {
    const joined = (...indexes: number[]) =>
      topologyOf(subtopology('0', { sourceTopics: ['a', 'b', 'c'], ...copartitioned(indexes) }));
    expect(isSameTopology(joined(0, 1), joined(1, 0))).toBe(true);
    expect(isSameTopology(joined(0, 1), joined(0, 2))).toBe(false);
  });
});

describe('an unusable topology', () => {
  const source = { sourceTopics: ['in'] };
  const twice = <T>(item: T) => [item, item];

  test.each([
    ['cycle', [subtopology('0', { ...reads('loop'), repartitionSinkTopics: ['loop'] })]],
    ['No subtopology writes', [subtopology('0', { ...source, ...reads('orphan') })]],
    ['reads no topic', [subtopology('0')]],
  ])('is invalid: %s', (text, subtopologies) => {
    expect(configureTopology(topologyOf(...subtopologies), imageOf({ in: 1 }))).toEqual({
      error: 'STREAMS_INVALID_TOPOLOGY',
      message: expect.stringContaining(text),
    });
  });

  test.each([
    ['epoch is negative', { ...wordCount, epoch: -1 }],
    ['share an id', topologyOf(...twice(subtopology('0', source)))],
    ['out of range', topologyOf(subtopology('0', { ...source, ...copartitioned([1]) }))],
    ['out of range', topologyOf(subtopology('0', { ...source, ...copartitioned([], [-1]) }))],
    ['topic twice', topologyOf(subtopology('0', { ...source, stateChangelogTopics: twice(internalTopic('s')) }))],
    [
      'negative partition count',
      topologyOf(subtopology('0', { repartitionSourceTopics: [internalTopic('r', { partitions: -1 })] })),
    ],
    [
      'config twice',
      topologyOf(
        subtopology('0', {
          ...source,
          stateChangelogTopics: [internalTopic('s', { topicConfigs: twice({ key: 'k', value: 'v' }) })],
        }),
      ),
    ],
  ])('is malformed: %s', (text, topology) => {
    expect(configureTopology(topology, imageOf({ in: 1 }))).toEqual({
      error: 'INVALID_REQUEST',
      message: expect.stringContaining(text),
    });
  });

  test('is invalid if its subtopologies read more than 100,000 partitions together', () => {
    const readers = (length: number) => topologyOf(...Array.from({ length }, (_, id) => subtopology(`${id}`, source)));
    expect(configured(readers(100), { in: 1000 }).status).toBeNull();
    expect(configureTopology(readers(20_000), imageOf({ in: 1000 }))).toEqual({
      error: 'STREAMS_INVALID_TOPOLOGY',
      message: expect.stringContaining('read 20000000 partitions'),
    });
  });

  test('is detected without metadata, from its topic names, source patterns or changelog partition counts', () => {
    expect(checkTopicNames(namedTopicsOf(wordCount))).toBeNull();
    for (const name of ['__consumer_offsets', 'a b', '']) {
      expect(checkTopicNames(new Set(['fine', name]))?.error).toBe('STREAMS_INVALID_TOPOLOGY');
    }
    expect([checkNoSourcePatterns(wordCount), checkChangelogTopics(wordCount)]).toEqual([null, null]);
    const bad = topologyOf(
      subtopology('0', { sourceTopicRegex: ['.*'], stateChangelogTopics: [internalTopic('s', { partitions: 1 })] }),
    );
    expect(checkNoSourcePatterns(bad)?.error).toBe('INVALID_REQUEST');
    expect(checkChangelogTopics(bad)?.error).toBe('STREAMS_INVALID_TOPOLOGY');
  });
});

test('a repartition topic that is only written is named but not required', () => {
  const topology = topologyOf(subtopology('0', { sourceTopics: ['in'], repartitionSinkTopics: ['out'] }));
  expect([[...requiredTopicsOf(topology)], [...namedTopicsOf(topology)]]).toEqual([['in'], ['in', 'out']]);
});

test('topologies are the same if only the order of their subtopologies differs', () => {
  const [first, second] = wordCount.subtopologies;
  expect(isSameTopology(wordCount, topologyOf(second!, first!))).toBe(true);
  expect(isSameTopology(wordCount, { ...wordCount, epoch: 1 })).toBe(false);
  const replicated = { ...second!, stateChangelogTopics: [internalTopic('counts', { replicationFactor: 3 })] };
  expect(isSameTopology(wordCount, topologyOf(first!, replicated))).toBe(false);
});
