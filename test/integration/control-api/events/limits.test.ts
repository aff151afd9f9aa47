/** The sizes, limits and settings in an event are those that the broker compared. */
import { expect, it, onTestFinished } from 'vitest';
import { memberLeft } from '../../../../src/coordinator/group/group-events.ts';
import { reportLeaderChanges } from '../../../../src/replication/leader-events.ts';
import { errorOf } from '../../../support/clients/plain-client.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { alterShareOffsets, ShareMember } from '../../../support/clients/share-member.ts';
import { startTestkit, type TestkitOptions } from '../../../support/clusters/front-ends.ts';
import { batchOf } from '../../../support/disks/logs.ts';
import { CONFIG, clientOf, fetchFrom, write } from '../reset/clients.ts';
import { joinClassicGroup, joinConsumerGroup } from '../time/group-members.ts';

async function start({ config, topics = [{ name: 'orders' }] }: TestkitOptions = {}) {
  const kafka = await startTestkit('broker', {
    topics,
    config: { ...CONFIG, 'share.coordinator.state.topic.num.partitions': 1, ...config },
  });
  return { kafka, client: await clientOf(kafka.bootstrapServers) };
}

it.each([
  [{ 'group.consumer.max.size': 1 }, { setting: 'group.consumer.max.size', details: { limit: 1 } }],
  [{ 'group.consumer.migration.policy': 'disabled' }, { setting: 'group.consumer.migration.policy' }],
])('names the setting of %j that keeps a classic member out of a KIP-848 group', async (config, expected) => {
  const { kafka, client } = await start({ config });
  await joinConsumerGroup(client, 'g', 'member');
  await joinClassicGroup(client, 'g', 'classic');
  expect(await kafka.events({ kind: 'request-rejected' })).toMatchObject([expected]);
});

it('gives the duration that an expired lock was acquired with, and the type of a group that has the id', async () => {
  const { kafka, client } = await start();
  await client.findCoordinator('group', 'workers');
  await alterShareOffsets(client, 'workers', 'orders', [0]);
  const identity = { groupId: 'workers', memberId: 'm' };
  await new ShareMember(client, { ...identity, subscribedTopicNames: ['orders'] }).untilAssigned(1);
  const session = await ShareClient.open(kafka.bootstrapServers, { ...identity, topic: 'orders' });
  onTestFinished(() => session.close());
  await write(kafka, 'orders', 'job');
  expect((await session.fetch()).acquired).toHaveLength(1);
  await client.setConfigs('group', 'workers', { 'share.record.lock.duration.ms': '60000' });
  await kafka.advance('31s');
  expect(await kafka.events({ kind: 'lock-expired' })).toMatchObject([{ details: { timeoutMs: 30_000 } }]);

  await joinClassicGroup(client, 'workers', 'classic');
  expect(await kafka.events({ kind: 'request-rejected' })).toMatchObject([
    { setting: 'group.id', message: expect.stringContaining('belongs to a share group') },
  ]);
});

it('does not say that records at a negative offset were deleted', async () => {
  const { kafka, client } = await start();
  await fetchFrom(client, 'orders', -5);
  const [event] = await kafka.events({ kind: 'offset-out-of-range' });
  expect(event!.message).toContain('the log did not have that offset');
});

it('does not blame session.timeout.ms for the fixed limit on a first JoinGroup', () => {
  const member = { memberId: 'm', clientId: 'c', isNew: true };
  const { fields, explanation } = memberLeft('g', member, { cause: 'session-timeout', timeoutMs: 300_000 });
  expect([fields['setting'], String(explanation)]).toEqual([null, expect.stringContaining('still waiting to join')]);
});

it("names the group's own session timeout if it has one", async () => {
  const sessions = { 'group.consumer.min.session.timeout.ms': 100, 'group.consumer.min.heartbeat.interval.ms': 10 };
  const { kafka, client } = await start({ config: sessions });
  await kafka.setGroupConfigs('g', { 'consumer.session.timeout.ms': 500, 'consumer.heartbeat.interval.ms': 100 });
  await joinConsumerGroup(client, 'g', 'a');
  expect(await kafka.events({ group: 'g', kind: 'member-timed-out', waitMs: 60_000 })).toMatchObject([
    { setting: 'consumer.session.timeout.ms', details: { limit: 500 } },
  ]);
});

it('does not blame unclean.leader.election.enable for an election that an administrator forced', () => {
  const partition = { replicas: [1, 2], isr: [1], lastKnownElr: [], leader: -1, leaderRecoveryState: 'RECOVERED' };
  const current = { ...partition, isr: [2], leader: 2, leaderRecoveryState: 'RECOVERING' };
  const changes = { changedPartitions: [{ topic: { name: 't' }, partition: 0, previous: partition, current }] };
  const image = { brokers: new Map([1, 2].map((brokerId) => [brokerId, { brokerId, brokerEpoch: 0 }])) };
  const settings: unknown[] = [];
  for (const isAllowed of [true, false]) {
    const broker = { brokerId: 2, brokerEpoch: 0, allowsUncleanElection: () => isAllowed };
    reportLeaderChanges(
      { report: ({ fields }) => settings.push(fields['setting']) },
      broker,
      changes as never,
      image as never,
    );
  }
  expect(settings).toEqual(['unclean.leader.election.enable', null]);
});

it('gives the size of a batch that is too large only after the broker has decompressed it', async () => {
  const configs = { 'compression.type': 'uncompressed', 'max.message.bytes': 1000 };
  const { kafka, client } = await start({ topics: [{ name: 'orders', configs }] });
  const values = ['x'.repeat(5000)];
  const sent = batchOf(values, { nowMs: Date.now(), compressionType: 'gzip' });
  expect(errorOf(await client.produce('orders', sent))).toBe('MESSAGE_TOO_LARGE');
  const [event] = await kafka.events({ kind: 'record-rejected' });
  expect([sent.length < 1000, event!.details['limit']]).toEqual([true, 1000]);
  expect(event!.details['bytes']).toBeGreaterThan(1000);
  expect(event!.details['bytes']).toBeLessThanOrEqual(batchOf(values).length);
  expect(event!.message).toContain('compression.type');
});
