import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { errorOf } from '../../../support/clients/plain-client.ts';
import { until } from '../../../support/until.ts';
import { joinClassicGroup, joinConsumerGroup, openClient } from './group-members.ts';

let broker: Broker;
beforeAll(async () => {
  broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders', partitions: 2 }] });
});
afterAll(() => broker.stop());

const memberIds = async (group: string) => (await broker.group(group)).members.map(({ memberId }) => memberId);

describe('expireMember', () => {
  it('times out a kafkajs consumer, which joins again as a new member', async () => {
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: 'billing', heartbeatInterval: 20, maxWaitTimeInMs: 20 });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: async () => {} });
    const [memberId] = await memberIds('billing');

    await broker.expireMember('billing', memberId!);

    expect(await memberIds('billing')).not.toContain(memberId);
    const [event] = await broker.events({ group: 'billing', kind: 'member-timed-out' });
    expect(event?.message).toContain('an administrator removed');
    await broker.waitFor({ group: 'billing', members: 1, timeoutMs: 60_000 });
  });

  it('removes members of a KIP-848 group by member ID and by instance ID', async () => {
    const client = await openClient(broker.bootstrapServers);
    const dynamic = await joinConsumerGroup(client, 'modern', 'member-a');
    const fixed = await joinConsumerGroup(client, 'modern', 'member-b', 'pod-1');

    await broker.expireMember('modern', 'pod-1');
    expect([await dynamic(), await fixed()]).toEqual(['NONE', 'UNKNOWN_MEMBER_ID']);
    await broker.expireMember('modern', 'member-a');
    expect(await dynamic()).toBe('UNKNOWN_MEMBER_ID');
    expect(await broker.events({ group: 'modern', kind: 'member-timed-out' })).toHaveLength(2);
  });

  it('removes a static classic member that is waiting for a rebalance', async () => {
    const { memberId } = await joinClassicGroup(await openClient(broker.bootstrapServers), 'static', 'pod-1');
    const waiting = joinClassicGroup(await openClient(broker.bootstrapServers), 'static', 'pod-2');
    await until(
      () => memberIds('static'),
      (ids) => ids.length === 2,
    );

    await broker.expireMember('static', 'pod-2');

    expect(errorOf(await waiting)).toBe('UNKNOWN_MEMBER_ID');
    expect(await memberIds('static')).toEqual([memberId]);
  });

  it('suggests the most similar group and member names', async () => {
    await joinConsumerGroup(await openClient(broker.bootstrapServers), 'shipping', 'member-one');
    await expect(broker.expireMember('shiping', 'member-one')).rejects.toThrow('Did you mean "shipping"?');
    await expect(broker.expireMember('shipping', 'member-on')).rejects.toMatchObject({
      code: 'OTTLA_NOT_FOUND',
      message: 'Group "shipping" has no member "member-on". Did you mean "member-one"?',
    });
    await expect(broker.expireMember('shipping', '')).rejects.toMatchObject({ code: 'OTTLA_INVALID_ARGUMENT' });
  });
});
