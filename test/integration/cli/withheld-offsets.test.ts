import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { clientCli } from '../../support/clients/client-cli.ts';
import { errorOf, first, PlainClient } from '../../support/clients/plain-client.ts';
import { until } from '../../support/until.ts';
import { wideBatch } from '../../support/wide-batches.ts';

test('a topic whose restarted leader is below min.insync.replicas is described without offsets', async () => {
  const cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true });
  onTestFinished(() => cluster.stop());
  const { partitions } = await cluster.createTopic('t', { replicas: 2, configs: { 'min.insync.replicas': 2 } });
  const [leader, follower] = partitions[0].replicas;
  const { port } = (await cluster.describeCluster()).brokers.find(({ nodeId }) => nodeId === leader);
  const address = `127.0.0.1:${port}`;

  // The record stays above the high watermark, so the leader's next epoch begins above it too.
  await cluster.kill(follower);
  const client = await PlainClient.open(address);
  const records = wideBatch([{ timestamp: BigInt(Date.now()), key: 'k', value: 'v' }]);
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  await until(
    () => cluster.topic('t'),
    (topic) => topic.partitions[0].isr.length === 1,
  );
  const produced = await client.send('Produce', 9, { acks: 1, timeoutMs: 20_000, topicData });
  client.close();
  expect(errorOf(first(produced, 'responses', 'partitionResponses'))).toBe('NONE');
  await cluster.restart(leader);

  const withheld = [{ leader, isr: [leader], startOffset: null, endOffset: null }];
  const described = await until(
    () => cluster.topic('t'),
    (topic) => topic.partitions[0].leader !== null,
  );
  expect(described.partitions).toMatchObject(withheld);
  const { stdout } = await clientCli('-b', address)('topics describe t --json');
  expect(JSON.parse(stdout).partitions).toMatchObject(withheld);
});
