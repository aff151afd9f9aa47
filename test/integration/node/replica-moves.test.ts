// Moves a replica between the log directories of one broker: under load, cancelled, throttled, and killed midway.
import { afterEach, describe, expect, test } from 'vitest';
import {
  createTopic,
  moveTo,
  newDisk,
  produceTo,
  replicasOf,
  type StartedNode,
  startNode,
  stopNodes,
} from '../../support/clusters/jbod-node.ts';
import { batchOf } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { until } from '../../support/until.ts';

afterEach(stopNodes);

const SLOW = 'replica.alter.log.dirs.io.max.bytes.per.second';

async function setSpeed({ ask }: StartedNode, bytesPerSecond: string): Promise<void> {
  const configs = [{ name: SLOW, configOperation: 0, value: bytesPerSecond }];
  await ask('IncrementalAlterConfigs', 1, { resources: [{ resourceType: 4, resourceName: '1', configs }] });
}

interface FetchAnswer {
  responses: { partitions: { errorCode: number; records: Buffer | null }[] }[];
}

/** Returns the base offsets of all batches that a consumer gets. */
async function consumed({ ask }: StartedNode, partition: number): Promise<number[]> {
  const found: number[] = [];
  for (let offset = 0; ;) {
    const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: 1 << 20 }];
    const topics = [{ topic: 't', partitions }];
    const fetched = await ask<FetchAnswer>('Fetch', 12, { maxBytes: 1 << 20, sessionEpoch: -1, topics });
    const { errorCode, records } = fetched.responses[0]!.partitions[0]!;
    expect(errorCode).toBe(0);
    if (records === null || records.length === 0) return found;
    for (let at = 0; at < records.length; at += 12 + records.readInt32BE(at + 8)) {
      offset = Number(records.readBigInt64BE(at));
      found.push(offset);
      offset += records.readInt32BE(at + 23) + 1;
    }
  }
}

async function firstOffset({ ask }: StartedNode, partition: number): Promise<number> {
  const listed = await ask<{ topics: { partitions: { offset: number }[] }[] }>('ListOffsets', 7, {
    replicaId: -1,
    topics: [{ name: 't', partitions: [{ partitionIndex: partition, timestamp: -2 }] }],
  });
  return listed.topics[0]!.partitions[0]!.offset;
}

/** Makes syncs as slow as on a busy disk for files whose path contains `part`. */
function slowSyncs(disk: SimulatedDisk, part: string): void {
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    const sync = handle.sync.bind(handle);
    if (path.includes(part)) handle.sync = () => new Promise((resolve) => setTimeout(resolve, 20)).then(sync);
    return handle;
  };
}

const left = (disk: SimulatedDisk, path: string) => disk.list(path).filter((name) => name.startsWith('t-0'));
const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const big = () => batchOf(['x'.repeat(20_000)]);
/** This batch fills one copy step of a move. */
const huge = () => batchOf(['x'.repeat(900_000)]);
const at = async (node: StartedNode, partition: number) =>
  (await replicasOf(node, partition)).map(({ path, isFuture }) => (isFuture ? `${path} (future)` : path));

describe('a move', () => {
  test('runs concurrently with appends, and ends with all records in the other directory', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't', { 'segment.bytes': '1048576' });
    for (let i = 0; i < 100; i++) await produceTo(node, 0, big());
    expect(await at(node, 0)).toEqual(['/a']);
    expect(await moveTo(node, '/b', 0)).toBe('NONE');
    let count = 100;
    const producer = { producerId: 7, producerEpoch: 0 };
    for (let sequence = 0; (await at(node, 0)).join() !== '/b'; sequence++) {
      expect(await produceTo(node, 0, batchOf(['y'], { ...producer, baseSequence: sequence }))).toBe(count);
      count++;
    }
    // The copy also has the producer's latest state.
    const last = { ...producer, baseSequence: count - 101 };
    if (count > 100) expect(await produceTo(node, 0, batchOf(['y'], last))).toBe(count - 1);
    expect(await produceTo(node, 0)).toBe(count);
    expect(await consumed(node, 0)).toEqual(range(count + 1));
    expect(disk.list('/a').filter((name) => name.startsWith('t-0'))).toEqual([expect.stringMatching(/-delete$/)]);
    await node.node.stop();
    const again = await startNode(disk);
    expect(await at(again, 0)).toEqual(['/b']);
    expect(await consumed(again, 0)).toEqual(range(count + 1));
  });

  test('can be reversed, and does nothing if the replica is already in the target', async () => {
    const node = await startNode(newDisk());
    await createTopic(node, 't');
    await produceTo(node, 0);
    for (const path of ['/b', '/a', '/a']) {
      expect(await moveTo(node, path, 0)).toBe('NONE');
      await until(async () => (await at(node, 0)).join() === path);
    }
    expect(await consumed(node, 0)).toEqual([0]);
  });

  test('preserves the log start offset', async () => {
    const node = await startNode(newDisk());
    await createTopic(node, 't');
    await produceTo(node, 0, batchOf(['1', '2', '3', '4']));
    await produceTo(node, 0, batchOf(['5']));
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 2 }] }];
    await node.ask('DeleteRecords', 2, { topics, timeoutMs: 30_000 });
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).join() === '/b');
    expect(await firstOffset(node, 0)).toBe(2);
    expect(await produceTo(node, 0)).toBe(5);
  });

  test('is throttled, reports its lag, resumes after a restart, and is cancelled by moving back', async () => {
    const disk = newDisk();
    const first = await startNode(disk);
    await createTopic(first, 't');
    for (let i = 0; i < 5; i++) await produceTo(first, 0, huge());
    await setSpeed(first, '1');
    expect(await moveTo(first, '/b', 0)).toBe('NONE');
    await until(async () =>
      (await replicasOf(first, 0)).some(({ isFuture, offsetLag }) => isFuture && offsetLag === 4),
    );
    expect(await moveTo(first, '/b', 0)).toBe('NONE');
    await first.node.stop();
    const second = await startNode(disk);
    expect(await at(second, 0)).toEqual(['/a', '/b (future)']);
    expect(await moveTo(second, '/a', 0)).toBe('NONE');
    expect(await at(second, 0)).toEqual(['/a']);
    expect(await produceTo(second, 0)).toBe(5);
    await moveTo(second, '/b', 0);
    await until(async () => (await replicasOf(second, 0)).some(({ isFuture, offsetLag }) => isFuture && offsetLag > 0));
    // A new rate applies at once, even to a move that is already throttled.
    await setSpeed(second, '100000000');
    await until(async () => (await at(second, 0)).join() === '/b');
    expect(await consumed(second, 0)).toEqual(range(6));
  });

  test('completes however busy a producer is', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    // Writes of this size are asynchronous, so other work can run meanwhile.
    const large = () => batchOf(['x'.repeat(300_000)]);
    const sent = [produceTo(node, 0, large())];
    await sent[0];
    const producer = await node.connect();
    const open = disk.open.bind(disk);
    disk.open = (path, mode) => {
      const handle = open(path, mode);
      const writev = handle.writev.bind(handle);
      if (!path.includes('-future/')) return handle;
      handle.writev = async (buffers, position) => {
        const next = produceTo({ ...node, ask: producer }, 0, large());
        sent.push(next);
        // Once the copy has replaced the log, the produce request waits for this write.
        await Promise.race([next, new Promise((resolve) => setTimeout(resolve, 100))]);
        await writev(buffers, position);
      };
      return handle;
    };
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).join() === '/b' && disk.exists('/b/t-0'));
    expect(await Promise.all(sent)).toEqual(range(sent.length));
    expect(await consumed(node, 0)).toEqual(range(sent.length));
  });

  test('that completes during a read does not fail the read', async () => {
    const disk = newDisk();
    const first = await startNode(disk, { 'log.segment.delete.delay.ms': '0' });
    await createTopic(first, 't');
    await produceTo(first, 0, big());
    await first.node.stop();
    // A batch of this size takes two reads. The first finds its beginning, and the folder is gone before the second.
    let moved = (): void => {};
    const untilMoved = new Promise<void>((resolve) => {
      moved = resolve;
    });
    const open = disk.open.bind(disk);
    disk.open = (path, mode) => {
      const handle = open(path, mode);
      const read = handle.read.bind(handle);
      if (path.startsWith('/a/t-0/')) {
        handle.read = async (target, start, length, position) => {
          if (length < 10_000) await untilMoved;
          return read(target, start, length, position);
        };
      }
      return handle;
    };
    const node = await startNode(disk, { 'log.segment.delete.delay.ms': '0' });
    const reader = await node.connect();
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }];
    const topics = [{ topic: 't', partitions }];
    const fetched = reader<FetchAnswer>('Fetch', 12, { maxBytes: 1, sessionEpoch: -1, topics });
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).join() === '/b' && left(disk, '/a').length === 0);
    moved();
    expect((await fetched).responses[0]!.partitions[0]).toMatchObject({ errorCode: 0, records: expect.any(Buffer) });
  });

  test('of a partition that is deleted midway leaves nothing behind', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    for (let i = 0; i < 5; i++) await produceTo(node, 0, huge());
    await setSpeed(node, '1');
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).length === 2);
    await node.ask('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 30_000 });
    const left = [...disk.list('/a'), ...disk.list('/b')].filter((name) => name.startsWith('t-0'));
    expect(left).toEqual([expect.stringMatching(/-delete$/), expect.stringMatching(/-delete$/)]);
  });

  test('of a compacted log keeps the cleaner away until the copy is renamed', async () => {
    const disk = newDisk();
    const node = await startNode(disk, { 'log.cleaner.backoff.ms': '1' });
    await createTopic(node, 't', { 'min.cleanable.dirty.ratio': '0', 'segment.bytes': '1048576' });
    const keyed = (size: number) =>
      batchOf([], { records: [{ key: Buffer.from('k'), value: Buffer.alloc(size, 'x') }] });
    let count = 0;
    while (count < 5) expect(await produceTo(node, 0, keyed(900_000))).toBe(count++);
    slowSyncs(disk, '-future/');
    await setSpeed(node, '1');
    await moveTo(node, '/b', 0);
    const configs = [{ name: 'cleanup.policy', configOperation: 0, value: 'compact' }];
    await node.ask('IncrementalAlterConfigs', 1, { resources: [{ resourceType: 2, resourceName: 't', configs }] });
    await setSpeed(node, '100000000');
    // This leaves unsynced data between the switch and the rename.
    while (!disk.exists('/b/t-0')) expect(await produceTo(node, 0, keyed(1))).toBe(count++);
    expect(await produceTo(node, 0, keyed(1))).toBe(count);
    expect(await at(node, 0)).toEqual(['/b']);
  });

  test('whose target fails leaves the replica where it is', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    for (let i = 0; i < 5; i++) await produceTo(node, 0, big());
    disk.fault = ({ kind, path }) => (kind === 'write' && path.includes('-future') ? 'EIO' : null);
    await moveTo(node, '/b', 0);
    await until(async () => (await moveTo(node, '/b', 0)) === 'KAFKA_STORAGE_ERROR');
    expect(await at(node, 0)).toEqual(['/a']);
    expect(await produceTo(node, 0)).toBe(5);
  });
});

describe('a move with a full disk', () => {
  const large = () => batchOf(['x'.repeat(10_000)]);
  /** Only small writes to the folder succeed. */
  const fill = (disk: SimulatedDisk, folder: string) => {
    disk.fault = ({ kind, path, bytes }) =>
      kind === 'write' && path.startsWith(folder) && bytes > 5000 ? 'ENOSPC' : null;
  };
  const deleted = expect.stringMatching(/-delete$/);

  test('as its source frees space, carries over pending writes, and does not block shutdown', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    await produceTo(node, 0);
    fill(disk, '/a/t-0');
    expect(await produceTo(node, 0, large())).toBe('KAFKA_STORAGE_ERROR');
    expect(await moveTo(node, '/b', 0)).toBe('NONE');
    await until(async () => (await at(node, 0)).join() === '/b' && !disk.exists('/a/t-0'));
    expect(left(disk, '/a')).toEqual([deleted]);
    expect(await produceTo(node, 0)).toBe(2);
    expect(await consumed(node, 0)).toEqual([0, 1, 2]);
    await node.node.stop();
    disk.fault = null;
    const again = await startNode(disk);
    expect(await at(again, 0)).toEqual(['/b']);
    expect(await consumed(again, 0)).toEqual([0, 1, 2]);
  });

  test('as its source loses no acknowledged record, wherever the broker is killed', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    const acknowledged = new Set<number>();
    const send = async (records?: Buffer) => {
      const offset = await produceTo(node, 0, records);
      if (typeof offset === 'number') acknowledged.add(offset);
    };
    const points: { disk: SimulatedDisk; acknowledged: readonly number[]; before: string }[] = [];
    disk.beforeChange = (before) => {
      if (!/\/t-0/.test(before)) return;
      points.push({ disk: disk.crashClone('kill'), acknowledged: [...acknowledged], before });
    };
    await send();
    for (const [from, to] of [
      ['/a', '/b'],
      ['/b', '/a'],
    ] as const) {
      fill(disk, `${from}/t-0`);
      await send(large());
      await moveTo(node, to, 0);
      while ((await at(node, 0)).join() !== to || disk.exists(`${from}/t-0`)) await send();
      await send();
    }
    disk.beforeChange = null;
    const every = Math.ceil(points.length / 40);
    const chosen = points.filter(({ before }, index) => index % every === 0 || before.startsWith('rename'));
    for (const point of chosen) {
      const again = await startNode(point.disk);
      const found = new Set(await consumed(again, 0));
      expect(
        point.acknowledged.filter((offset) => !found.has(offset)),
        point.before,
      ).toEqual([]);
      await again.node.stop();
    }
  });

  test('as its target leaves the last free space to other writes', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    for (let i = 0; i < 3; i++) await produceTo(node, 0, huge());
    let asked = 0;
    const room = (usableBytes: number) => ({ totalBytes: 1e9, usableBytes, freeBytes: usableBytes });
    disk.volumeSize = () => room(++asked > 2 ? 10e6 : 12e6);
    await moveTo(node, '/b', 0);
    await until(async () => asked > 3);
    expect((await replicasOf(node, 0)).map(({ offsetLag }) => offsetLag)).toEqual([0, 2]);
    disk.volumeSize = () => room(12e6);
    await until(async () => (await at(node, 0)).join() === '/b');
    expect(await consumed(node, 0)).toEqual([0, 1, 2]);
  });

  test('as its target waits, does not block shutdown, and resumes after a restart', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    for (let i = 0; i < 3; i++) await produceTo(node, 0, large());
    fill(disk, '/b/t-0');
    expect(await moveTo(node, '/b', 0)).toBe('NONE');
    await until(async () => (await at(node, 0)).length === 2);
    expect(await produceTo(node, 0)).toBe(3);
    await node.node.stop();
    disk.fault = null;
    const again = await startNode(disk);
    await until(async () => (await at(again, 0)).join() === '/b');
    expect(await consumed(again, 0)).toEqual([0, 1, 2, 3]);
  });

  /** The target has no space for the records produced between the sync of the copy and the switch. */
  const fullAtSwitch = async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    await produceTo(node, 0);
    let isFull = false;
    const open = disk.open.bind(disk);
    disk.open = (path, mode) => {
      const handle = open(path, mode);
      const sync = handle.sync.bind(handle);
      handle.sync = async () => {
        if (path.startsWith('/b/t-0') && !isFull) {
          isFull = true;
          fill(disk, '/b/t-0');
          expect(await produceTo(node, 0, large())).toBe(1);
        }
        await sync();
      };
      return handle;
    };
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).join() === '/b');
    expect([disk.exists('/a/t-0'), disk.exists('/b/t-0')]).toEqual([true, false]);
    return { disk, node };
  };

  test('at the switch waits, and loses nothing to a kill or another move request', async () => {
    const { disk, node } = await fullAtSwitch();
    expect(await moveTo(node, '/a', 0)).toBe('NONE');
    const again = await startNode(disk.crashClone('kill'));
    await until(async () => (await at(again, 0)).join() === '/b');
    expect(await consumed(again, 0)).toEqual([0, 1]);
    disk.fault = null;
    await until(async () => (await at(node, 0)).join() === '/a' && !disk.exists('/b/t-0'));
    expect(await consumed(node, 0)).toEqual([0, 1]);
    expect(node.fatal).toEqual([]);
  });

  test('at the switch does not block shutdown', async () => {
    const { disk, node } = await fullAtSwitch();
    await node.node.stop();
    disk.fault = null;
    const again = await startNode(disk);
    await until(async () => (await at(again, 0)).join() === '/b');
    expect(await consumed(again, 0)).toEqual([0, 1]);
    expect(disk.exists('/a/t-0')).toBe(false);
  });

  test('completes even if no file descriptor is left to sync the rename', async () => {
    const disk = newDisk();
    const node = await startNode(disk);
    await createTopic(node, 't');
    await produceTo(node, 0);
    disk.beforeChange = (change) => {
      if (!/^rename [^ ]*-future /.test(change)) return;
      disk.fault = ({ kind, path }) => (kind === 'sync-directory' && path === '/b' ? 'EMFILE' : null);
    };
    await moveTo(node, '/b', 0);
    await until(async () => (await at(node, 0)).join() === '/b' && !disk.exists('/a/t-0'));
    expect(disk.fault).not.toBeNull();
    expect(await produceTo(node, 0)).toBe(1);
    const again = await startNode(disk.crashClone('power-loss'));
    expect(await at(again, 0)).toEqual(['/b']);
    expect(await consumed(again, 0)).toEqual([0]);
    disk.fault = null;
  });

  test("does not pass a deleted topic's data on to a new topic with the same name", async () => {
    const { disk, node } = await fullAtSwitch();
    await node.ask('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 30_000 });
    disk.fault = null;
    await createTopic(node, 't');
    expect(await consumed(node, 0)).toEqual([]);
    expect(left(disk, '/a').filter((name) => name !== 't-0')).toEqual([deleted]);
  });
});

describe('a move request that cannot be carried out', () => {
  test.each([
    ['to a directory that is not configured', '/c', 0, 't', 'LOG_DIR_NOT_FOUND'],
    ['to a path that is not absolute', 'a', 0, 't', 'LOG_DIR_NOT_FOUND'],
    ['for an unknown topic', '/b', 0, 'missing', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['for an unknown partition', '/b', 9, 't', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['for a topic whose name is too long for the future folder', '/b', 0, 'n'.repeat(249), 'INVALID_TOPIC_EXCEPTION'],
  ])('%s', async (_, path, partition, topic, error) => {
    const node = await startNode(newDisk());
    await createTopic(node, 't');
    expect(await moveTo(node, path, partition, topic)).toBe(error);
  });

  test('for a missing partition sets the directory in which it is later created', async () => {
    const node = await startNode(newDisk());
    for (const partition of range(4)) expect(await moveTo(node, '/b', partition)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    await createTopic(node, 't');
    for (const partition of range(4)) expect(await at(node, partition)).toEqual(['/b']);
  });
});

test('a move that is killed at any point loses no acknowledged record', async () => {
  const disk = new SimulatedDisk();
  const node = await startNode(disk);
  await createTopic(node, 't');
  let acknowledged = 0;
  for (; acknowledged < 3; acknowledged++) await produceTo(node, 0);
  const points: { disk: SimulatedDisk; acknowledged: number; before: string }[] = [];
  disk.beforeChange = (before) => {
    if (/\/t-0|checkpoint/.test(before)) points.push({ disk: disk.crashClone('kill'), acknowledged, before });
  };
  await moveTo(node, '/b', 0);
  while ((await at(node, 0)).join() !== '/b') {
    await produceTo(node, 0);
    acknowledged++;
  }
  await node.node.stop();
  disk.beforeChange = null;
  // Test every rename, and a sample of the other crash points.
  const every = Math.ceil(points.length / 10);
  const chosen = points.filter(({ before }, index) => index % every === 0 || /^rename \/[ab]\/t-0/.test(before));
  expect(chosen.length).toBeGreaterThan(5);
  for (const point of chosen) {
    const again = await startNode(point.disk);
    const found = await consumed(again, 0);
    expect(found.length, point.before).toBeGreaterThanOrEqual(point.acknowledged);
    expect(found, point.before).toEqual(range(found.length));
    expect(await produceTo(again, 0), point.before).toBe(found.length);
    await again.node.stop();
  }
});

test('a move that is killed at any point does not restore deleted records', async () => {
  const disk = new SimulatedDisk();
  const node = await startNode(disk);
  await createTopic(node, 't');
  await produceTo(node, 0, batchOf(['1', '2', '3', '4']));
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await node.ask('DeleteRecords', 2, { topics, timeoutMs: 30_000 });
  const points: { disk: SimulatedDisk; before: string }[] = [];
  disk.beforeChange = (before) => {
    if (/\/t-0|start-offset/.test(before)) points.push({ disk: disk.crashClone('kill'), before });
  };
  await moveTo(node, '/b', 0);
  await until(async () => (await at(node, 0)).join() === '/b' && !disk.exists('/a/t-0'));
  points.push({ disk: disk.crashClone('kill'), before: 'the end' });
  disk.beforeChange = null;
  for (const point of points) {
    const again = await startNode(point.disk);
    expect(await firstOffset(again, 0), point.before).toBe(2);
    // The log's current directory has the log start offset too.
    const later = await startNode(point.disk.crashClone('kill'));
    expect(await firstOffset(later, 0), point.before).toBe(2);
    await again.node.stop();
    await later.node.stop();
  }
});

test('a move keeps the old log until the new directory has checkpointed the log start offset', async () => {
  const disk = new SimulatedDisk();
  const node = await startNode(disk);
  await createTopic(node, 't');
  await produceTo(node, 0, batchOf(['1', '2', '3', '4']));
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await node.ask('DeleteRecords', 2, { topics, timeoutMs: 30_000 });
  let failures = 0;
  disk.fault = ({ path }) => {
    if (!path.startsWith('/b/log-start-offset')) return null;
    failures++;
    return 'ENOSPC';
  };
  await moveTo(node, '/b', 0);
  await until(async () => (await at(node, 0)).join() === '/b' && failures >= 2);
  expect(await firstOffset(await startNode(disk.crashClone('kill')), 0)).toBe(2);
  disk.fault = null;
  await until(async () => !disk.exists('/a/t-0'));
  expect(await firstOffset(await startNode(disk.crashClone('kill')), 0)).toBe(2);
});
