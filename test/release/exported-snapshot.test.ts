/** A snapshot that a release exported starts a broker with the same content. The first release had no snapshots. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { testedPackage } from './cli-process.ts';
import { releases } from './fixture.ts';

const { Broker } = createRequire(join(testedPackage, 'package.json'))('ottla');
const timestamp = Date.UTC(2020, 0, 1);
const bytes = Buffer.from;

describe.each(releases.filter((name) => name !== '5dc382f'))('the snapshot that release %s exported', (release) => {
  test.each([{}, { brokers: 3 }])('starts a copy with %j, and is restored by reset', async (options) => {
    const from = JSON.parse(readFileSync(join(import.meta.dirname, release, 'snapshot.json'), 'utf8'));
    const kafka = await Broker.start({ port: 0, ephemeral: true, from, ...options });
    onTestFinished(() => kafka.stop());
    const rawHeaders = [
      ['try', bytes('1')],
      ['try', bytes([0xff])],
    ];
    const records = [
      { partition: 0, timestamp, key: bytes('a'), value: bytes('{"total":12}'), rawHeaders },
      { partition: 0, timestamp: timestamp + 1, key: bytes('a'), value: null, rawHeaders: [] },
      { partition: 1, timestamp: timestamp + 2, key: bytes([0xfe, 0]), value: bytes('größe'), rawHeaders: [] },
    ];
    const stored = await kafka.records('orders', { timeoutMs: 60_000 });
    expect(stored).toMatchObject(records);
    expect(stored.map(({ offset }) => offset)).toEqual([0, 1, 0]);
    expect(await kafka.topic('empty')).toMatchObject({ partitionCount: 1, configs: { 'cleanup.policy': 'compact' } });
    expect(await kafka.brokerConfigs('all')).toContainEqual(
      expect.objectContaining({ name: 'log.retention.ms', value: '172800000' }),
    );
    // In an older export, which has no subscriptions, the partition without an offset counts too.
    const uncommitted = JSON.stringify(from).includes('"subscription"')
      ? []
      : [{ partition: 1, committedOffset: null, lag: 1 }];
    expect(await kafka.group('billing')).toMatchObject({
      partitions: [{ partition: 0, committedOffset: 1, lag: 1 }, ...uncommitted],
      lag: 1 + uncommitted.length,
    });
    expect(await kafka.group('workers')).toMatchObject({
      type: 'share',
      partitions: [{ committedOffset: 2 }, { committedOffset: 1 }],
    });

    await kafka.produce('orders', [{ value: 'later' }]);
    await kafka.reset();
    expect(await kafka.records('orders', { timeoutMs: 60_000 })).toMatchObject(records);
  });
});
