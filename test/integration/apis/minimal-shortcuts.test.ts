import { type Admin, Kafka, logLevel } from 'kafkajs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { PERMISSION_TYPES } from '../../../src/metadata/acl-binding.ts';

const UNKNOWN = { type: 'UNKNOWN_TOPIC_OR_PARTITION' };
const topic = 'orders';

async function start(options: Parameters<typeof Broker.start>[0]) {
  vi.stubEnv('OTTLA_SHORTCUTS', 'minimal');
  onTestFinished(() => void vi.unstubAllEnvs());
  const broker = await Broker.start({ port: 0, ephemeral: true, ...options });
  const kafka = new Kafka({ brokers: broker.bootstrapServers.split(','), logLevel: logLevel.NOTHING });
  const [admin, consumer] = [kafka.admin(), kafka.consumer({ groupId: 'shop' })];
  onTestFinished(async () => {
    await Promise.all([admin.disconnect(), consumer.disconnect()]);
    await broker.stop();
  });
  return { admin, consumer };
}

/** A stalled machine can outlast a race, so this tries further topics. */
async function expectCreationToFail(admin: Admin): Promise<void> {
  let count = 0;
  const create = () => admin.createTopics({ topics: [{ topic: `new-${count++}` }] }).catch((error) => error);
  await expect.poll(create).toMatchObject(UNKNOWN);
}

it.each([1, 3])('serves a created topic at once on %d brokers, but not an auto-created one', async (brokers) => {
  const { admin, consumer } = await start({ brokers });
  expect(await admin.createTopics({ topics: [{ topic }] })).toBe(true);
  await consumer.subscribe({ topic });
  await admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] });
  await admin.listTopics();
  expect(await admin.fetchTopicOffsets(topic)).toHaveLength(3);
  await expect(consumer.subscribe({ topic: 'missing' })).rejects.toMatchObject(UNKNOWN);
});

it("lets kafkajs's first run() join its group", async () => {
  const { consumer } = await start({ topics: [topic], config: { 'group.initial.rebalance.delay.ms': 0 } });
  const events: string[] = [];
  consumer.on(consumer.events.CRASH, ({ payload }) => events.push(payload.error.message));
  consumer.on(consumer.events.GROUP_JOIN, () => events.push('joined'));
  await consumer.subscribe({ topic });
  await consumer.run({});
  expect(events).toEqual(['joined']);
});

it('applies a grant at once', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  };
  const { admin, consumer } = await start({ config, topics: [{ name: topic }] });
  const acl = { resourceType: 2, resourceName: topic, resourcePatternType: 3, host: '*', operation: 2 };
  const allow = (principal: string) =>
    admin.createAcls({ acl: [{ ...acl, principal, permissionType: PERMISSION_TYPES.ALLOW }] });
  await allow('User:other');
  await expect(consumer.subscribe({ topic })).rejects.toMatchObject({ type: 'TOPIC_AUTHORIZATION_FAILED' });
  await allow('User:ANONYMOUS');
  await consumer.subscribe({ topic });
});

it('runs the stress test if the option is false', async () => {
  const { admin } = await start({ shortcuts: false });
  await expectCreationToFail(admin);
});

it('keeps the other shortcuts if only the visibility is off', async () => {
  const { admin, consumer } = await start({ shortcuts: true, config: { 'ottla.instant.visibility.enable': false } });
  await consumer.subscribe({ topic: 'missing' });
  await expectCreationToFail(admin);
});
