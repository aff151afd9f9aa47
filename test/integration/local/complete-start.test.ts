import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { BrokerParts } from '../../../src/node/broker.ts';
import { sendOnce } from '../../support/clients/feature-levels.ts';

test("a cluster's start waits for the broker that is slowest to learn of its topics", async () => {
  const { publish } = BrokerParts.prototype;
  const spy = vi.spyOn(BrokerParts.prototype, 'publish').mockImplementation(async function (changes, image) {
    // This broker is no controller, so nothing else waits for it.
    if (changes.createdTopics.length > 0 && this.testkit.nodeId === 2) await setTimeout(500);
    return publish.call(this, changes, image);
  });
  onTestFinished(() => spy.mockRestore());

  await using kafka = await Broker.start({ port: 0, ephemeral: true, brokers: 2, topics: ['orders'] });
  for (const address of kafka.bootstrapServers.split(',')) {
    const { topics, brokers } = await sendOnce(address, 'Metadata', 9, { topics: null });
    expect(topics).toMatchObject([{ name: 'orders', errorCode: 0 }]);
    expect(brokers).toHaveLength(2);
  }
});
