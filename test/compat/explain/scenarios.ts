// Each scenario begins with the records a, b and c in "orders". It provokes a cause in the group "crm" and follows the remedy.
// An exclamation mark after a cause means a problem.
import kafkajs from 'kafkajs';
import { expect } from 'vitest';

const curedBySetting =
  (flaw, cause) =>
  async ({ consume, shows, receives }) => {
    const flawed = consume({ flaw });
    const { remedy } = await shows(cause);
    await flawed.close();
    await receives(consume({ flaw, remedy }), 'abc');
  };

export const SCENARIOS = {
  async 'a healthy group has no problem, and is then caught-up'({ kafka, protocol, consume, shows, receives }) {
    const first = consume();
    await receives(first, 'abc', { isHealthy: true });
    expect(await kafka.groups()).toMatchObject([{ type: protocol }]);
    await first.close();
    expect(await shows('caught-up')).toMatchObject({ remedy: '', problem: false });
  },
  async 'started-at-latest'({ library, consume, shows, receives, follow }) {
    const flawed = consume({ flaw: 'latest' });
    const early = await shows('started-at-latest');
    if (library === 'java') expect(early.remedy).toContain('also stop its consumers');
    await flawed.close();
    const finding = await shows('started-at-latest');
    expect(finding.message).toContain('skipped 3 earlier records');
    await receives(consume({ group: 'new', flaw: 'latest', remedy: finding.remedy }), 'abc');
    await follow(finding);
    await receives(consume({ flaw: 'latest' }), 'abc');
    await shows('caught-up');
  },
  async 'empty-topic'({ kafka, library, consume, shows, receives }) {
    const flawed = consume({ topic: 'ordres' });
    // franz-go does not name its group to the broker while its topic is missing.
    if (library === 'franz-go') {
      expect((await shows('no-members!')).remedy).toContain('once their topic exists');
      await kafka.createTopic('ordres');
    }
    const { remedy } = await shows('empty-topic!');
    await flawed.close();
    await receives(consume({ topic: /you meant "(\w+)"/.exec(remedy)[1] }), 'abc');
    await shows('caught-up');
  },
  async 'idle-members'({ consume, produce, shows, receives }) {
    const first = consume();
    await receives(first, 'abc');
    const second = consume();
    const { message, remedy } = await shows('idle-members');
    expect(remedy).toContain('Stop a consumer');
    const [holder, idle] = message.includes(`held by client "${first.id}"`) ? [first, second] : [second, first];
    await produce('d');
    await receives(holder, /d$/, { isHealthy: true });
    await holder.close();
    await produce('e');
    await receives(idle, /e$/, { isHealthy: true });
  },
  async 'mixed-subscriptions, which only kafkajs leaves unassigned'({ library, consume, produce, shows, receives }) {
    await receives(consume(), 'abc');
    await produce('x', 'refunds');
    const other = consume({ topic: 'refunds' });
    if (library !== 'kafkajs') return receives(other, 'x', { isHealthy: true });
    expect((await shows('mixed-subscriptions!')).remedy).toContain('its own group ID');
    await other.close();
    await receives(consume({ group: 'own', topic: 'refunds' }), 'x');
  },
  async 'stuck-at-record'({ kafka, consume, produce, shows, receives, follow }) {
    await produce('ab', 'refunds');
    const flawed = consume({ topic: 'refunds', flaw: 'retries-record' });
    // The consumer of a delay topic seeks back in the same way, so only the schema makes it a problem.
    expect(await shows('stuck-at-record')).not.toHaveProperty('command');
    await kafka.registerSchema('refunds-value', { schema: '"string"' });
    const finding = await shows('stuck-at-record!');
    expect(finding.offset).toBe(1);
    await flawed.close();
    await follow(finding);
    // Text would be encoded with the topic's schema.
    await kafka.produce('refunds', [{ value: Buffer.from('c') }]);
    await receives(consume({ topic: 'refunds', flaw: 'retries-record' }), 'c');
  },
  async 'stuck-at-record does not blame the first record of a batch'({ consume, shows, receives }) {
    const flawed = consume({ flaw: 'retries-batch' });
    const { remedy, command } = await shows('stuck-at-record');
    expect(command).toBeUndefined();
    await flawed.close();
    await receives(consume({ flaw: 'retries-batch', remedy }), 'abc');
  },
  async 'slow-handler'({ protocol, consume, produce, shows, receives }) {
    // A KIP-848 consumer that has left commits without an epoch, which only a group with other members refuses.
    if (protocol === 'consumer') {
      await produce('x', 'refunds');
      await receives(consume({ topic: 'refunds' }), 'x');
    }
    const flawed = consume({ flaw: 'slow' });
    const { remedy } = await shows('slow-handler!');
    await flawed.close();
    await produce('d');
    await receives(consume({ flaw: 'slow', remedy }), /^a?b?c?d$/);
  },
  async 'open-transaction'({ kafka, consume, produce, shows, receives, follow, onTestFinished }) {
    const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
    const producer = client.producer({ transactionalId: 'pay', transactionTimeout: 600_000 });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    await (await producer.transaction()).send({ topic: 'orders', messages: [{ value: 'x' }] });
    await produce('d');
    const consumer = consume();
    expect(await shows('open-transaction')).not.toHaveProperty('command');
    await producer.disconnect();
    await follow(await shows('open-transaction!'));
    await receives(consumer, 'abcd');
  },
  async 'no-members, and then deleted-unread'({ kafka, consume, produce, shows, receives }) {
    const first = consume();
    await receives(first, 'abc');
    await first.close();
    await produce('def');
    expect((await shows('no-members!')).remedy).toContain('Start a consumer');
    await kafka.trimTopic('orders', { to: { offset: 5 } });
    const second = consume();
    await receives(second, 'f', { remaining: ['deleted-unread'] });
    const { message, remedy } = await shows('deleted-unread!');
    expect(`${message} ${remedy}`).toMatch(/2 offsets of orders-0, from offset 3.*Produce the records again/);
    await produce('de');
    await receives(second, 'fde', { remaining: ['deleted-unread'] });
  },
  'not-fetching': curedBySetting('paused', 'not-fetching'),
  'not-committing': curedBySetting('no-commit', 'not-committing'),
};
