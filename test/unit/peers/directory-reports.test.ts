// How a broker reports its log directories to the controller, and what happens when the reports fail.
import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import type { Controller } from '../../../src/controller/controller.ts';
import { DirectoryReports, type DirectoryReportsOptions } from '../../../src/peers/directory-reports.ts';
import { VirtualTime } from '../../support/disks/logs.ts';
import { TestController } from '../controller/fixture.ts';

const topicId = 'hloYyovRSj-Y0Z7LtQuJ3A';
const [a, b] = ['aaaaaaaaaaaaaaaaaaaaaA', 'bbbbbbbbbbbbbbbbbbbbbA'] as const;

function reporting(answers: { fail: boolean }) {
  const time = new VirtualTime();
  const asked: unknown[] = [];
  const unreported: string[] = [];
  const controller: Pick<Controller, 'assignReplicasToDirs' | 'brokerHeartbeat'> = {
    async assignReplicasToDirs({ directories }) {
      asked.push(directories);
      if (answers.fail) throw new Error('no controller');
      return directories;
    },
    async brokerHeartbeat({ offlineLogDirs, cordonedLogDirs }) {
      asked.push({ offlineLogDirs, cordonedLogDirs });
      if (answers.fail) throw new Error('no controller');
      return { isCaughtUp: true, isFenced: false, shouldShutDown: false };
    },
  };
  const options: DirectoryReportsOptions = {
    controller,
    self: () => ({ brokerId: 1, brokerEpoch: 5 }),
    isStopping: () => false,
    metadataOffset: () => 10,
    isSupported: () => true,
    registerAgain: () => {},
    cordonedIds: () => [],
    failureTimeoutMs: 30_000,
    onFailureUnreported: (directoryId) => unreported.push(directoryId),
    timer: time,
    logger: silentLogger,
  };
  return { reports: new DirectoryReports(options), options, time, asked, unreported };
}

const settle = async () => {
  for (let i = 0; i < 20; i++) await Promise.resolve();
};

test('reports wait for the registration, and then send failures first and the latest assignment of each replica', async () => {
  const { reports, asked } = reporting({ fail: false });
  const older = reports.assign({ topicId, partition: 0, directoryId: a });
  const newer = reports.assign({ topicId, partition: 0, directoryId: b });
  reports.failed(a);
  await settle();
  expect(asked).toEqual([]);
  reports.open();
  expect([await older, await newer]).toEqual([false, true]);
  expect(asked).toEqual([
    { offlineLogDirs: [a], cordonedLogDirs: null },
    [{ id: b, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }],
  ]);
});

test('a report that the controller did not accept is retried', async () => {
  const answers = { fail: true };
  const { reports, time, asked } = reporting(answers);
  reports.open();
  reports.cordoned([a]);
  await settle();
  answers.fail = false;
  time.advance(1000);
  await settle();
  expect(asked).toEqual([
    { offlineLogDirs: [], cordonedLogDirs: [a] },
    { offlineLogDirs: [], cordonedLogDirs: [a] },
  ]);
  time.advance(10_000);
  expect(asked).toHaveLength(2);
});

test('a directory failure that cannot be reported in time is fatal', async () => {
  const answers = { fail: true };
  const { reports, time, unreported } = reporting(answers);
  reports.open();
  reports.failed(a);
  for (let i = 0; i < 29; i++) {
    await settle();
    time.advance(1000);
  }
  expect(unreported).toEqual([]);
  time.advance(1000);
  expect(unreported).toEqual([a]);
});

test('the deadline is cancelled when the failure is reported or the broker stops', async () => {
  const { reports, time, unreported } = reporting({ fail: false });
  reports.open();
  reports.failed(a);
  await settle();
  reports.failed(b);
  reports.close();
  time.advance(60_000);
  expect(unreported).toEqual([]);
});

test('a directory failure after an approved shutdown does not reactivate the broker', async () => {
  const cluster = TestController.withBroker();
  const broker = () => cluster.machine.brokers.broker(1)!;
  const { brokerEpoch } = broker();
  let isStopping = false;
  const reports = new DirectoryReports({
    ...reporting({ fail: false }).options,
    controller: {
      assignReplicasToDirs: () => Promise.reject(new Error('not asked')),
      brokerHeartbeat: async (heartbeat) =>
        cluster.run('brokerHeartbeat', { ...heartbeat, othersKnowOfShutdown: true }).response,
    },
    self: () => ({ brokerId: 1, brokerEpoch }),
    metadataOffset: () => cluster.endOffset - 1,
    isStopping: () => isStopping,
  });
  reports.open();
  isStopping = true;
  cluster.run('fenceBroker', { brokerId: 1, brokerEpoch });
  reports.failed(a);
  await settle();
  expect(broker().fenced).toBe(true);
});
