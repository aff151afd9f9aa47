import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { Broker } from '../../../../src/index.ts';
import { TextSearch } from '../../../../src/toolkit/client/filter/text-search.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { application, browser, textOf, transactionalProducer, valuesOf } from './browser.ts';

const PATIENT = { timeout: 120_000 };
const START_MS = Date.now() - 3_600_000;
const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const descending = (from: number, to: number) => range(from - to + 1).map((index) => String(from - index));
/** Records whose values count up in time order, spread over the partitions. */
const numbered = (count: number, partitions = 1, first = 0) =>
  range(count).map((index) => ({
    value: String(first + index),
    partition: index % partitions,
    timestamp: START_MS + first + index,
  }));

let kafka: Broker;
const { run, pages, all } = browser(() => kafka.bootstrapServers);
beforeAll(async () => {
  kafka = await Broker.start({ port: 0, ephemeral: true });
});
afterAll(() => kafka.stop());

async function filled(topic: string, count: number, partitions = 1, configs = {}): Promise<string> {
  await kafka.createTopic(topic, { partitions, configs });
  await kafka.produce(topic, numbered(count, partitions));
  return topic;
}

describe('a page', () => {
  it.each([3, 200])('has the newest records of %i partitions in time order', async (partitions) => {
    const topic = await filled(`merged-${partitions}`, 1000, partitions);
    const result = await pages({ topic, limit: 300 });
    expect(result.map(({ scanned, remaining }) => [scanned, remaining])).toEqual([
      [300, 700],
      [300, 400],
      [300, 100],
      [100, 0],
    ]);
    expect(valuesOf(result.flatMap(({ records }) => records))).toEqual(descending(999, 0));
  });

  it('starts at an offset or at a time', async () => {
    const topic = await filled('jump', 30, 3);
    expect(valuesOf(await all({ topic, timestamp: START_MS + 10, limit: 4 }))).toEqual(descending(10, 0));
    expect(valuesOf(await all({ topic, partition: 1, offset: 2 }))).toEqual(['7', '4', '1']);
    expect(await all({ topic, timestamp: START_MS - 1 })).toEqual([]);
    expect(await all({ topic, offset: Number.MAX_SAFE_INTEGER, timestamp: Date.now() })).toHaveLength(30);
  });

  it('selects by time if the timestamps are out of order', async () => {
    const topic = 'unordered';
    await kafka.produce(
      topic,
      [1, 4, 0, 5, 2, 3].map((value) => ({ value, timestamp: START_MS + value })),
    );
    expect(valuesOf(await all({ topic, timestamp: START_MS + 2, limit: 1 }))).toEqual(['2', '0', '1']);
    expect(valuesOf(await all({ topic, timestamp: START_MS + 3, order: 'oldest', limit: 1 }))).toEqual(['4', '5', '3']);
    expect(valuesOf(await all({ topic, timestamp: START_MS + 2, filter: 'value > 0' }))).toEqual(['2', '1']);
  });

  it('does not scan the later records of a topic with LogAppendTime', async () => {
    const topic = 'appended';
    await kafka.createTopic(topic, { configs: { 'message.timestamp.type': 'LogAppendTime' } });
    const [{ timestamp }] = await kafka.produce(topic, numbered(5));
    expect(await run('browseRecords', { topic, timestamp: timestamp - 1 })).toMatchObject({ records: [], scanned: 0 });
  });

  it('is not shifted by new records, and ends at a log start that has moved', async () => {
    const topic = await filled('moving', 20);
    const { cursor } = await run('browseRecords', { topic, limit: 5 });
    await kafka.produce(topic, numbered(5, 1, 20));
    const admin = application(kafka.bootstrapServers).admin();
    await admin.connect();
    await admin.fetchTopicMetadata({ topics: [topic] });
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '12' }] });
    await admin.disconnect();
    expect(valuesOf(await all({ topic, cursor: cursor! }))).toEqual(descending(14, 12));
    await expect(run('readRecord', { topic, partition: 0, offset: 3 })).rejects.toThrow('below offset 12');
  });

  it('is filled across a long gap left by compaction', async () => {
    const topic = 'gap';
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': 60_000, 'min.cleanable.dirty.ratio': 0 };
    await kafka.createTopic(topic, { configs });
    const keyed = (count: number, key?: string) => range(count).map((index) => ({ key: key ?? index, value: index }));
    await kafka.produce(topic, [...keyed(3), ...keyed(20_000, 'same')]);
    await kafka.advance('1h');
    const { records, cursor } = await run('browseRecords', { topic });
    expect([valuesOf(records), cursor]).toEqual([['19999', '2', '1', '0'], null]);
    await expect(run('readRecord', { topic, partition: 0, offset: 9 })).rejects.toThrow('has been deleted');
  });

  it('has previews, and one record is available in full', async () => {
    const topic = 'large';
    await kafka.createTopic(topic, {
      configs: { 'max.message.bytes': 20_000_000, 'message.timestamp.after.max.ms': String(2n ** 62n) },
    });
    const value = `${'€'.repeat(3_400_000)}The End`;
    const headers = range(30).map((index) => [`h${index}`, index === 0 ? null : 'v'] as const);
    await kafka.produce(topic, [
      { value: null, timestamp: 2n ** 60n },
      { key: 'k', value, headers },
    ]);
    const [large, tombstone] = await all({ topic });
    expect(large).toMatchObject({ truncated: true, headerCount: 30, value: { size: 10_200_007, truncated: true } });
    expect([textOf(large!.value), large!.headers.length]).toEqual(['€'.repeat(341), 20]);
    expect(tombstone).toMatchObject({ key: null, value: null, truncated: false, exactTimestamp: String(2n ** 60n) });
    const whole = await run('readRecord', { topic, partition: 0, offset: 1 });
    expect([textOf(whole.value) === value, whole.headers.length, whole.truncated]).toEqual([true, 30, false]);
    expect(textOf((await run('readRecord', { topic, partition: 0, offset: 1, maxBytes: 7 })).value)).toBe('€€');
    expect(await all({ topic, search: '€the end' })).toMatchObject([{ offset: 1 }]);
  });

  it('refuses bad input', async () => {
    const topic = await filled('input', 1);
    const forged = Buffer.from('["id",[null,null],[0,-1,null]]').toString('base64url');
    for (const cursor of ['', 'nonsense', forged]) {
      await expect(run('browseRecords', { topic, cursor })).rejects.toThrow('cursor is not valid');
    }
    await expect(run('browseRecords', { topic, partition: 1 })).rejects.toThrow('has no partition 1');
    await expect(run('browseRecords', { topic: 'inptu' })).rejects.toThrow('Did you mean "input"?');
    await expect(run('readRecord', { topic, partition: 0, offset: 1 })).rejects.toThrow('will have offset 1');
  });
});

describe('search', () => {
  it('covers keys, values and headers, but not the bytes between them', async () => {
    const topic = 'fields';
    await kafka.produce(topic, [
      { key: 'A.*b', value: '0' },
      { value: '1', headers: { 'a.*B': null } },
      { value: '2', headers: { name: Buffer.from('\xffa.*b', 'latin1') } },
      { key: 'aXb', value: '3' },
      // A length of 21 is stored as an asterisk.
      { key: 'a.', value: 'b'.repeat(21) },
    ]);
    expect(valuesOf(await all({ topic, search: 'a.*b' }))).toEqual(['2', '1', '0']);
    const { lines, count } = await run('exportRecords', { topic, search: 'a.*b', limit: 2 });
    expect([count, lines.split('\n').map((line) => line && JSON.parse(line).value)]).toEqual([2, ['2', '1', '']]);
  });

  it.each([
    ['ÄRGER', 'viel ärger', true],
    ['οδος', 'ΟΔΟΣΑ', true],
    ['😀', 'a😀b', true],
    ['ä', 'a', false],
  ])('for %s in %s, at any position in a large buffer', (text, content, expected) => {
    for (const padding of [0, ...range(12).map((index) => 128 * 1024 - index)]) {
      const bytes = Buffer.from(`${' '.repeat(padding)}${content}`);
      expect(runToCompletion(new TextSearch(text).isIn(bytes))).toBe(expected);
    }
  });
});

describe('the tail', () => {
  it('returns the newest records, counts the others, and has a cursor for them', async () => {
    const topic = await filled('live', 4, 2);
    const first = await run('browseRecords', { topic });
    const idle = await run('tailRecords', { topic, position: first.position });
    expect(idle).toMatchObject({ records: [], skipped: 0, cursor: null, recreated: false });
    await kafka.produce(topic, numbered(100, 2, 4));
    const busy = await run('tailRecords', { topic, position: idle.position, limit: 10 });
    expect([valuesOf(busy.records), busy.skipped]).toEqual([descending(103, 94), 90]);
    expect(valuesOf(await all({ topic, cursor: busy.cursor! }))).toEqual(descending(93, 0));
    const found = await run('tailRecords', { topic, position: idle.position, search: '10' });
    const rest = found.cursor === null ? [] : await all({ topic, cursor: found.cursor, search: '10' });
    expect(valuesOf([...found.records, ...rest])).toEqual([...descending(103, 100), '10']);
    expect((await run('tailRecords', { topic, position: busy.position })).records).toEqual([]);
  });

  it('reports the outcome of transactions that were open', async () => {
    const topic = await filled('settled', 0);
    const transactions = [];
    for (const name of ['aborts', 'commits', 'stays']) {
      const transaction = await (await transactionalProducer(kafka.bootstrapServers, name)).transaction();
      await transaction.send({ topic, messages: [{ value: name }] });
      transactions.push(transaction);
    }
    const { records, position } = await run('browseRecords', { topic });
    expect(records.map(({ transaction }) => transaction)).toEqual(['open', 'open', 'open']);
    await transactions[0]!.abort();
    await transactions[1]!.commit();
    const open = records.map(({ partition, offset }) => ({ partition, offset }));
    const settled = [
      { partition: 0, offset: 0, aborted: true },
      { partition: 0, offset: 1, aborted: false },
    ];
    await vi.waitFor(async () => {
      expect(await run('tailRecords', { topic, position, open })).toMatchObject({ records: [], skipped: 0, settled });
    }, PATIENT);
  });

  it('follows a topic through its recreation and a reset', async () => {
    const topic = await filled('again', 10);
    const { cursor, position } = await run('browseRecords', { topic, limit: 1 });
    await kafka.deleteTopic(topic);
    await filled(topic, 2);
    await expect(run('browseRecords', { topic, cursor: cursor! })).rejects.toThrow('deleted and created again');
    const tail = await run('tailRecords', { topic, position });
    expect([tail.recreated, valuesOf(tail.records)]).toEqual([true, ['1', '0']]);
    await kafka.reset();
    const [written] = await kafka.produce(topic, [{ value: 'after' }]);
    const next = await run('tailRecords', { topic, position: tail.position });
    expect([valuesOf(next.records), next.starts]).toEqual([['after'], [{ partition: 0, offset: written!.offset }]]);
  });
});

it('the time of the last write advances with later writes to the same partition', async () => {
  const broker = await startTestkit('broker', { topics: [{ name: 'orders' }] });
  const { run } = browser(() => broker.bootstrapServers);
  const write = async () => {
    await broker.produce('orders', [{ value: 'v', timestamp: 1 }]);
    return (await run('topicStatistics', { topic: 'orders' }))[0].lastWriteTime;
  };
  const firstTime = await write();
  expect(firstTime).toBeCloseTo(Date.now(), -6);
  // A file's time may be coarse, so one more write need not change it.
  await vi.waitFor(async () => expect(await write()).toBeGreaterThan(firstTime), PATIENT);
});

describe('in a cluster', () => {
  it('a partition without a leader is reported, and the cursor resumes it when it has a leader again', async () => {
    const topics = [
      { name: 'single', partitions: 3, replicas: 1 },
      { name: 'triple', replicas: 3, configs: { 'cleanup.policy': 'compact' } },
    ];
    const cluster = await startTestkit('cluster', { topics });
    const topic = 'single';
    await cluster.produce(topic, numbered(30, 3));
    await cluster.produce('triple', [{ key: 'k', value: 'v'.repeat(1000) }]);
    const { leader } = (await cluster.topic(topic)).partitions[1]!;
    const { run, all } = browser(() => cluster.bootstrapServers.split(',')[leader === 1 ? 1 : 0]!);
    const [single, triple] = await run('topicStatistics', {});
    expect(single).toMatchObject({
      name: topic,
      records: 30,
      endOffsetSum: 30,
      cleanupPolicy: 'delete',
      leaderless: 0,
      lastWriteTime: expect.closeTo(Date.now(), -6),
    });
    expect(triple).toMatchObject({ replicas: 3, cleanupPolicy: 'compact', bytes: expect.closeTo(1100, -2) });

    await cluster.kill(leader!);
    const first = await run('browseRecords', { topic, limit: 4 });
    expect([valuesOf(first.records), first.unavailable]).toEqual([['29', '27', '26', '24'], [1]]);
    await vi.waitFor(async () => {
      expect(await run('topicStatistics', {})).toMatchObject([
        { records: 20, endOffsetSum: null, leaderless: 1 },
        { underReplicated: 1 },
      ]);
    }, PATIENT);
    expect((await run('tailRecords', { topic, position: first.position })).unavailable).toEqual([1]);

    await cluster.restart(leader!);
    await vi.waitFor(async () => {
      const rest = await all({ topic, cursor: first.cursor! });
      expect(valuesOf([...first.records, ...rest]).sort()).toEqual(descending(29, 0).sort());
    }, PATIENT);
  });
});
