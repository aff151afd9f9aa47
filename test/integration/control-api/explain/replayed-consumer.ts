// A broker whose wall clock a test can move, and consumers that send single requests to it.
import { setImmediate, setTimeout } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../../src/base/system.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { CONFIG, clientOf, coordinatorOf } from '../reset/clients.ts';

export const records = (length, partition = 0) => Array.from({ length }, () => ({ value: 'v', partition }));
export const summary = (findings) => findings.map(({ cause, problem }) => (problem ? `${cause}!` : cause));

/** The broker shares this event loop. After a stall, a timer fires before the loop has polled the closed socket. */
export async function disconnect(client) {
  client.close();
  await setTimeout(20);
  for (let iteration = 0; iteration < 3; iteration++) await setImmediate();
}

/** The topic "jobs" has five records in its first partition. `pass` moves the broker's wall clock forward. */
export async function start({ partitions = 1, settings = {}, ...options } = {}) {
  const nowMs = systemClock.nowMs.bind(systemClock);
  let aheadMs = 0;
  const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => nowMs() + aheadMs);
  onTestFinished(() => clock.mockRestore());
  const topics = [{ name: 'jobs', partitions }, { name: 'jbos' }];
  const kafka = await startTestkit('broker', { topics, config: { ...CONFIG, ...settings }, ...options });
  await kafka.produce('jobs', records(5));
  await coordinatorOf(kafka.bootstrapServers, 'other');
  const consumer = async () => {
    const client = await clientOf(kafka.bootstrapServers);
    const fetch = (offsets, topic = 'jobs', isolationLevel = 0) => {
      const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 9999 }));
      pass(2);
      return client.send('Fetch', 11, { sessionEpoch: -1, isolationLevel, topics: [{ topic, partitions }] });
    };
    const partitionIndexes = Array.from({ length: partitions }, (_, index) => index);
    return {
      client,
      fetch,
      lookUp: (name = 'jobs') =>
        client.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name, partitionIndexes }] }),
      listEnd: () =>
        client.send('ListOffsets', 2, {
          replicaId: -1,
          topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
        }),
      commit: (committedOffset, member = { generationIdOrMemberEpoch: -1 }) =>
        client.send('OffsetCommit', 7, {
          groupId: 'workers',
          ...member,
          topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, committedOffset }] }],
        }),
    };
  };
  const pass = (durationMs) => {
    aheadMs += durationMs;
  };
  const findings = async () => (await kafka.explain({ group: 'workers' })).findings;
  return { kafka, consumer, pass, findings, causes: async () => summary(await findings()) };
}
