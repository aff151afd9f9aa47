// Until a failed broker is fenced, the controller still places new partitions on it.
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';

test.each(['pause', 'isolate', 'kill'] as const)('new partitions get leaders right after %s', async (action) => {
  const config = { 'num.partitions': '3', 'default.replication.factor': '1' };
  const cluster = await Broker.start({ port: 0, ephemeral: true, brokers: 3, config });
  onTestFinished(() => cluster.stop());
  await cluster.createTopic('grown');
  const failedId = cluster.controllerId!;
  await cluster[action](failedId);

  const records = [0, 1, 2].map((partition) => ({ partition, value: 'a' }));
  const [created, grown] = await Promise.all([
    cluster.createTopic('created'),
    cluster.addPartitions('grown', { count: 3 }),
    cluster.produce('written', records),
  ]);

  const leaders = [...created.partitions, ...grown.partitions.slice(3)].map(({ leader }) => leader);
  expect(new Set(leaders)).toEqual(new Set(cluster.nodeIds.filter((nodeId) => nodeId !== failedId)));
  expect(await cluster.records('written')).toHaveLength(3);
  await expect(cluster.waitFor({ topic: 'grown', leaders: true, timeoutMs: 0 })).rejects.toThrow(
    `The replicas are on broker ${failedId}.`,
  );
});
