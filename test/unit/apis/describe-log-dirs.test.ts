import { describe, expect, test } from 'vitest';
import { describeLogDirsHandler } from '../../../src/apis/describe-log-dirs.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { LogDirectories } from '../../../src/log/directory/log-directories.ts';
import { ReplicaMoves } from '../../../src/replication/replica-moves.ts';
import { decode, encode } from '../../../src/wire/codec.ts';
import { describeLogDirsResponse } from '../../../src/wire/schema/describe-log-dirs.ts';
import { budgetOf, OneStepTurns } from '../../support/budgets.ts';
import { FakeTime, Hosted, logConfig, topicId } from '../replication/fakes.ts';
import { contextOf } from './api-fakes.ts';

const VERSION = 4;

async function newWorld(count: number) {
  const time = new FakeTime();
  const directories = LogDirectories.open({
    paths: ['/logs'],
    fileSystem: new MemoryFileSystem(),
    clock: time,
    timer: time,
    random: { nextInt: () => 0, bytes: (size) => Buffer.alloc(size, 1) },
    logger: silentLogger,
    producerIdExpirationMs: () => 86_400_000,
    recoveryPointCheckpointIntervalMs: 60_000,
    tailCacheBytesMax: 1_000_000,
    tailCacheBytesMaxPerLog: 100_000,
    openFilesMax: 10,
    onOffline: ({ error }) => {
      throw error;
    },
  });
  await directories.loadLogs(() => null);
  const make = (partition: number): void => {
    directories.createLog({ topic: 'many', partition, topicId, config: logConfig, directoryId: ZERO_UUID });
  };
  for (let partition = 0; partition < count; partition++) make(partition);
  const logDirs = new ReplicaMoves({
    directories,
    partitions: new Hosted().partitions,
    timer: time,
    logger: silentLogger,
    throttle: { isOverLimit: () => false, copied: () => {} },
    assign: () => Promise.resolve(true),
  });
  const ask = async (timeBudget: SliceBudget = budgetOf(time)) => {
    const response = await describeLogDirsHandler({ logDirs, timeBudget }).handle({ topics: null }, contextOf(VERSION));
    return decode(describeLogDirsResponse, VERSION, encode(describeLogDirsResponse, VERSION, response!));
  };
  return { directories, ask };
}

describe('DescribeLogDirs', () => {
  test('is time-sliced for many partitions', async () => {
    const { ask } = await newWorld(600);
    const timeBudget = new OneStepTurns();
    const response = await ask(timeBudget);
    // It yields twice for 256 logs each, once to group them by topic, and once before encoding the response.
    expect(timeBudget.count).toBe(4);
    expect(response.results[0]!.topics[0]!.partitions).toHaveLength(600);
    expect(response).toEqual(await ask());
  });

  test('omits a log that is deleted while the request is in progress', async () => {
    const { directories, ask } = await newWorld(600);
    const timeBudget = new OneStepTurns((turn) => {
      if (turn === 1) directories.deleteLog('many', 599);
    });
    const response = await ask(timeBudget);
    expect(response.results[0]!.topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex)).not.toContain(599);
    expect(response.results[0]!.topics[0]!.partitions).toHaveLength(599);
  });
});
