// Runs the console's list against a real broker, and compares it with the records that were written.
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { addressOf, Feed, isGap, UNLOADED } from '../../../../src/toolkit/console/records/feed.ts';
import { seededRandom } from '../../../support/disks/logs.ts';
import { browser, valuesOf } from './browser.ts';

let kafka: Broker;
const { run } = browser(() => kafka.bootstrapServers);
beforeAll(async () => {
  kafka = await Broker.start({ port: 0, ephemeral: true });
});
afterAll(() => kafka.stop());

/** Each action resolves when the list waits for its next poll. */
function listOf(topic: string, order: 'newest' | 'oldest') {
  let state = UNLOADED;
  let [pause, idle] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  function wait(): Promise<void> {
    pause = Promise.withResolvers();
    idle.resolve();
    return pause.promise;
  }
  const feed = new Feed(
    { topic, order },
    { page: (options) => run('browseRecords', options), tail: (options) => run('tailRecords', options), wait },
    (changed) => {
      state = changed;
    },
  );
  onTestFinished(() => feed.stop());
  function act(action: () => void): Promise<void> {
    idle = Promise.withResolvers();
    action();
    return idle.promise;
  }
  const shown = () => state.entries!.flatMap((entry) => (isGap(entry) ? [] : addressOf(entry)));
  return {
    shown,
    state: () => state,
    run: (isHeld: boolean) => act(() => feed.run({ isHeld })),
    poll: () => act(pause.resolve),
    /** Returns the list's records, followed by those of each further page. */
    async pageToEnd(): Promise<string[]> {
      const gap = state.entries!.find(isGap);
      if (gap !== undefined) await act(() => feed.showMore(gap));
      const all = shown();
      while (state.cursor !== null) {
        await act(() => feed.showMore());
        all.push(...shown().slice(shown().indexOf(all.at(-1)!) + 1));
      }
      return all;
    },
  };
}

it.for([1, 2, 3, 4, 5, 6])('shows or counts each new record, and pages to each once (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const topic = `followed-${seed}`;
  const order = seed % 3 === 0 ? 'oldest' : 'newest';
  const delaysMs = Array.from({ length: 1 + random.nextInt(4) }, () => random.nextInt(3) * 5000);
  await kafka.createTopic(topic, { partitions: delaysMs.length });
  const written: string[] = [];
  async function write(count: number): Promise<string[]> {
    const records = Array.from({ length: count }, () => {
      const partition = random.nextInt(delaysMs.length);
      const ageMs = delaysMs[partition]! + (random.nextInt(20) === 0 ? 3_600_000 : random.nextInt(100));
      return { value: 'v', partition, timestamp: Date.now() - ageMs };
    });
    const added = (await kafka.produce(topic, records)).map(addressOf);
    written.push(...added);
    return added;
  }

  await write(1 + random.nextInt(45));
  const list = listOf(topic, order);
  await list.run(false);
  for (let poll = 0; poll < (order === 'oldest' ? 8 : 30); poll++) {
    const skippedBefore = list.state().skipped;
    const isBurst = order === 'oldest' ? poll % 4 === 0 : seed % 2 === 0 && random.nextInt(8) === 0;
    const added = await write(isBurst ? 51 + random.nextInt(60) : 1 + random.nextInt(25));
    await list.poll();
    // An oldest-first list reads the new records after its next pause.
    if (order === 'oldest') await list.poll();
    const missing = added.filter((address) => !list.shown().includes(address));
    expect(missing).toHaveLength(list.state().skipped - skippedBefore);
  }
  await list.run(true);
  expect((await list.pageToEnd()).sort()).toEqual(written.sort());
  expect(list.state().error).toBeUndefined();
});

it('has the newest records of a partition on the first page, although its last one is an hour older', async () => {
  await kafka.createTopic('late', { partitions: 3 });
  const startMs = Date.now() - 1000;
  const records = Array.from({ length: 600 }, (_, id) => ({ value: id, partition: id % 3, timestamp: startMs + id }));
  await kafka.produce('late', records);
  await kafka.produce('late', [{ value: 'old', partition: 1, timestamp: startMs - 3_600_000 }]);
  const page = await run('browseRecords', { topic: 'late', limit: 50 });
  expect(valuesOf(page.records).slice(0, 5)).toEqual(['599', 'old', '598', '597', '596']);
});

it.for([20, 500])(
  'gives each partition a share of every page, although one ends with %i older records',
  async (count) => {
    const topic = `replayed-${count}`;
    await kafka.createTopic(topic, { partitions: 3 });
    const startMs = Date.now() - 1000;
    await kafka.produce(topic, [
      ...Array.from({ length: 600 }, (_, id) => ({ value: id, partition: id % 3, timestamp: startMs + id })),
      ...Array(count).fill({ value: 'old', partition: 1, timestamp: startMs - 3_600_000 }),
    ]);
    const first = await run('browseRecords', { topic, limit: 50 });
    const second = await run('browseRecords', { topic, limit: 50, cursor: first.cursor! });
    for (const { records } of [first, second]) {
      const counts = [0, 1, 2].map((partition) => records.filter((each) => each.partition === partition).length);
      expect(Math.min(...counts)).toBeGreaterThanOrEqual(5);
    }
  },
);
