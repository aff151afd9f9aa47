// On Windows, another program such as a virus scanner holds one kind of file while a log is written, trimmed and compacted.
import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { isPostponed } from '../../../src/log/storage-error.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { allSettled, neverSpent } from '../../support/budgets.ts';
import { lastValues, letClean, readCommitted, startCleaner } from '../../support/disks/compaction.ts';
import {
  append,
  batchOf,
  defaultLogConfig,
  openLog,
  openLogDirectory,
  readValues,
  TOPIC_ID,
  VirtualTime,
} from '../../support/disks/logs.ts';
import { CRASHES, crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { followWindowsRules, hold } from '../../support/disks/windows-rules.ts';

const CONFIG = { cleanupPolicy: { compact: true, delete: false }, minCleanableDirtyRatio: 0, fileDeleteDelayMs: 500 };
const FIRST = '0'.repeat(20);

const keyed = (key: string, value: string | null, options = {}) =>
  batchOf([], { records: [{ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }], ...options });

async function start(config = {}) {
  const disk = followWindowsRules(new SimulatedDisk());
  const time = new VirtualTime();
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (text, { path = '' } = {}) => void warnings.push(text + path) };
  const { directory, log } = await openLog(
    disk,
    { ...CONFIG, ...config },
    { time, logger, tailCacheBytesMaxPerLog: 0 },
  );
  startCleaner(directory, disk, time);
  directory.startRetention({
    checkIntervalMs: 1000,
    initialDelayMs: 1000,
    producerExpirationCheckIntervalMs: 1e9,
    highWatermark: () => log.writtenEndOffset,
    timeBudget: neverSpent,
  });
  async function wait(seconds: number): Promise<void> {
    for (let count = 0; count < seconds; count++) {
      await letClean(time);
      await allSettled();
    }
  }

  let producerId = 0;
  /** Writes a segment that has each kind of file. */
  async function writeSegment(values: Record<string, string | null>): Promise<void> {
    for (const [key, value] of Object.entries(values)) await append(log, keyed(key, value));
    const producer = { producerId: ++producerId, producerEpoch: 0 };
    const aborted = keyed('aborted', 'x', { ...producer, baseSequence: 0, transactional: true });
    for (const [records, origin] of [
      [aborted, 'replication'],
      [
        buildEndTransactionBatch({ ...producer, type: 'abort', coordinatorEpoch: 0, nowMs: time.nowMs() }),
        'coordinator',
      ],
    ]) {
      await log.appendAsLeader(records, { leaderEpoch: 0, origin }).written;
    }
    log.roll();
    await log.flush();
    directory.checkpointHighWatermarks(new Map([['t-0', log.logEndOffset]]));
  }
  return { disk, time, directory, log, warnings, wait, writeSegment };
}

async function valuesAfter(crashed: SimulatedDisk, held?: RegExp) {
  if (held) hold(followWindowsRules(crashed), held);
  const { log } = await openLog(crashed, CONFIG);
  return lastValues(await readCommitted(log, log.logEndOffset));
}

const KINDS = [
  ...['log', 'index', 'timeindex', 'txnindex', 'snapshot'].map((kind) => `\\.${kind}$`),
  ...['log', 'index', 'timeindex', 'txnindex', 'snapshot'].map((kind) => `\\.${kind}\\.deleted$`),
  ...['log', 'timeindex'].flatMap((kind) => [`\\.${kind}\\.cleaned$`]),
  ...['replication', 'recovery-point', 'log-start', 'cleaner'].flatMap((name) => [
    `${name}-offset-checkpoint$`,
    `${name}-offset-checkpoint\\.tmp$`,
  ]),
  `${FIRST}\\.log$`,
];

test.each(KINDS)('the log serves, and finishes its work later, while %s is held', async (kind) => {
  const { disk, directory, log, warnings, wait, writeSegment } = await start();
  await writeSegment({ trimmed: '1' });
  const startOffset = log.logEndOffset;
  await wait(2);
  log.advanceLogStartOffset(1);
  directory.checkpoint();
  await writeSegment({ a: '1', b: '1', gone: '1' });
  await writeSegment({ a: '2' });

  const holder = hold(disk, new RegExp(kind));
  await writeSegment({ gone: null, c: '1' });
  log.advanceLogStartOffset(startOffset + 1);
  await log.saveLogStartOffset();
  await wait(20);
  await writeSegment({ c: '2' });
  await wait(20);

  const expected = { a: '2', b: '1', c: '2' };
  expect(directory.offline).toBe(false);
  expect(holder.refusals).not.toEqual([]);
  expect(holder.refusals).not.toContain('wait');
  expect(warnings).toEqual([...new Set(warnings)]);
  expect(lastValues(await readCommitted(log, log.logEndOffset))).toEqual(expected);
  // A start removes leftovers, which is postponed only for files that are marked for deletion.
  const stillHeld = kind.includes('deleted') || kind.includes('checkpoint') ? new RegExp(kind) : undefined;
  for (const { kind, loss } of CRASHES)
    expect(await valuesAfter(disk.crashClone(kind, loss), stillHeld)).toEqual(expected);

  holder.release();
  await wait(70);
  const read = (name: string) => String(disk.readFile(`/data/${name}-offset-checkpoint`));
  for (const name of ['replication', 'recovery-point', 'cleaner'])
    expect(read(name), name).toContain(`t 0 ${log.logEndOffset}`);
  expect(
    disk.list('/data/t-0').filter((name) => /\.(deleted|cleaned|swap)$/.test(name) || name.startsWith(FIRST)),
  ).toEqual([]);
  expect((await readCommitted(log, log.logEndOffset)).filter(({ value }) => value !== null)).toHaveLength(3);
  expect(await valuesAfter(disk.crashClone('kill'))).toEqual(expected);
});

test.each(['log', 'timeindex', 'txnindex'])(
  'a held .%s keeps later segments too, and no trimmed record returns',
  async (kind) => {
    const { disk, log, wait, writeSegment } = await start({ cleanupPolicy: { compact: false, delete: true } });
    for (const key of ['a', 'b', 'c']) await writeSegment({ [key]: '1' });
    const before = disk.list('/data/t-0');
    const holder = hold(disk, new RegExp(`${FIRST}\\.${kind}$`));
    expect(log.deleteSegmentsBefore(6)).toBe(0);
    await log.saveLogStartOffset();
    const points = await crashPoints(
      disk,
      () => wait(1),
      () => null,
    );
    for (const point of points)
      expect(await valuesAfter(point.disk), `${point.crash} before ${point.before}`).toEqual({ c: '1' });
    expect(disk.list('/data/t-0')).toEqual(before);
    holder.release();
    await wait(2);
    expect(log.firstSegmentBaseOffset).toBe(6);
  },
);

test.each([`${'0'.repeat(19)}3\\.log$`, `${'0'.repeat(19)}3\\.txnindex$`, '\\.log\\.cleaned$'])(
  'a crash at any point of a swap that is undone because of %s loses nothing',
  async (kind) => {
    const { disk, directory, wait, writeSegment } = await start();
    for (const values of [{ a: '1' }, { b: '1' }, { a: '2' }]) await writeSegment(values);
    const holder = hold(disk, new RegExp(kind));
    const points = await crashPoints(
      disk,
      () => wait(1),
      () => null,
    );
    expect([holder.refusals.length > 0, directory.offline]).toEqual([true, false]);
    for (const point of points) {
      expect(await valuesAfter(point.disk), `${point.crash} before ${point.before}`).toEqual({ a: '2', b: '1' });
    }
  },
);

test.each([false, true])(
  'a crash during a swap loses nothing after a .cleaned file was left (held: %s)',
  async (isHeld) => {
    const { disk, log, wait, writeSegment } = await start();
    for (const values of [{ trimmed: '1' }, { a: '1' }, { a: '2', b: '1' }]) await writeSegment(values);
    log.deleteSegmentsBefore(3);
    await log.saveLogStartOffset();
    // The leftover's segment is gone, so no later compaction replaces the file.
    disk.writeFile(`/data/t-0/${FIRST}.log.cleaned`, '');
    disk.syncDirectory('/data/t-0');
    const holder = isHeld ? hold(disk, new RegExp(`${FIRST}\\.log\\.cleaned$`)) : null;
    const compact = async () => {
      await wait(2);
      holder?.release();
      await wait(2);
    };
    for (const point of await crashPoints(disk, compact, () => null)) {
      expect(await valuesAfter(point.disk), `${point.crash} before ${point.before}`).toEqual({ a: '2', b: '1' });
    }
    expect(await readCommitted(log, log.logEndOffset)).toHaveLength(2);
  },
);

test("a held file does not delay another log's compaction", async () => {
  const { disk, directory, wait, writeSegment } = await start();
  await writeSegment({ a: '1' });
  hold(disk, /t-0.*\.log$/);
  const other = directory.createLog({
    topic: 'u',
    partition: 0,
    topicId: TOPIC_ID,
    config: { ...defaultLogConfig, ...CONFIG },
  });
  for (const value of ['1', '2']) await append(other, keyed('a', value));
  other.roll();
  await other.flush();
  await wait(2);
  expect(await readValues(other)).toEqual(['2']);
});

test('a truncation waits until the recovery point can be lowered', async () => {
  const { disk, directory, log, writeSegment } = await start();
  await writeSegment({ a: '1', b: '1' });
  directory.checkpoint();
  const holder = hold(disk, /recovery-point/);
  expect(isPostponed(await log.truncateTo(1).catch((error) => error))).toBe(true);
  expect(log.logEndOffset).toBe(4);
  holder.release();
  await log.truncateTo(1);
  expect(await valuesAfter(disk.crashClone('kill'))).toEqual({ a: '1' });
});

test.each([
  ['leader-epoch-checkpoint$', ({ log }) => append(log, keyed('b', '1'), 1).catch(() => {})],
  [`${'0'.repeat(19)}3\\.log$`, ({ log }) => log.truncateTo(2).catch(() => {})],
  ['\\.swap$', ({ wait }) => wait(1)],
])('work that cannot wait for %s takes the directory offline, and loses nothing', async (kind, act) => {
  const started = await start();
  await started.writeSegment({ a: '1' });
  hold(started.disk, new RegExp(kind));
  await act(started);
  expect(started.directory.offline).toBe(true);
  expect(await valuesAfter(started.disk.crashClone('kill'))).toMatchObject({ a: '1' });
});

test('on other systems, a denied checkpoint takes the directory offline', async () => {
  const disk = Object.assign(new SimulatedDisk(), { protectsOpenFiles: false });
  const directory = openLogDirectory(disk);
  await directory.loadLogs(() => null);
  disk.fault = ({ kind }) => (kind === 'rename' ? 'EACCES' : null);
  directory.checkpointHighWatermarks(new Map([['t-0', 1]]));
  await allSettled();
  expect(directory.offline).toBe(true);
});
