/** Without a release's `ottla-boundaries.json`, retention would delete its seeds, and consumers would skip records. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { baseOffset } from '../../src/wire/records/record-batch.ts';
import { temporaryFolder } from '../support/processes.ts';
import { unpackDirectory } from './archive.ts';
import { type BoundariesExpectation, readBoundedLogs } from './boundaries.ts';
import { CliProcess, eventually, shiftedClock } from './cli-process.ts';
import { firstIn } from './cluster-client.ts';
import { releasesSince5ebe8015, startArguments } from './fixture.ts';
import { produceBatches, withClient } from './saved-records.ts';
import { readLog } from './stored-state.ts';
import { Workload } from './workload.ts';

const DAY_MS = 86_400_000;
const PROMPT_RETENTION = [
  '--override',
  'log.retention.check.interval.ms=50',
  '--override',
  'log.initial.task.delay.ms=0',
];

const untilExpired = (address, topic) =>
  eventually(async () => {
    const log = await withClient(address, (client) => readLog(client, topic, 0));
    expect(log).toEqual([expect.stringContaining('logStartOffset=1 ')]);
  });

test.each(releasesSince5ebe8015)(
  'the boundaries of release %s still age seeds and redirect consumers',
  async (release) => {
    const fixture = join(import.meta.dirname, release, 'boundaries');
    const { endedAtMs, logs } = JSON.parse(readFileSync(`${fixture}.json`, 'utf8')) as BoundariesExpectation;
    const { path, remove } = temporaryFolder('release-data');
    onTestFinished(remove);
    unpackDirectory(readFileSync(`${fixture}.br`), path);
    const startAfter = (downtimeMs) =>
      new CliProcess([...startArguments(1, path), ...PROMPT_RETENTION], {
        env: shiftedClock(endedAtMs + downtimeMs - Date.now()),
      });

    await using first = startAfter(6 * DAY_MS);
    const address = await first.bootstrapServers();
    // The expiry of this record shows that retention has run.
    await withClient(address, (client) => new Workload(client, 0).createTopic('witness', 1));
    await produceBatches(address, endedAtMs - 2 * DAY_MS, 'witness', ['a=expired']);
    await untilExpired(address, 'witness');
    expect(await withClient(address, readBoundedLogs)).toEqual(logs);
    const topics = [{ topic: 'emptied', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }] }];
    const fetched = await withClient(address, (client) =>
      client.send('Fetch', 10, { replicaId: -1, maxBytes: 1000, topics }),
    );
    expect(baseOffset(firstIn(fetched, 'responses', 'partitions').records, 0)).toBe(2);

    expect(await first.stop()).toBe(0);

    await using second = startAfter(8 * DAY_MS);
    await untilExpired(await second.bootstrapServers(), 'seeded');
  },
);
