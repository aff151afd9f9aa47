// The official share consumer, kafka-console-share-consumer and franz-go's share consumer, unmodified, against three brokers.

import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { connect, type RemoteBroker } from '../../../src/index.ts';
import { first, PlainClient } from '../../support/clients/plain-client.ts';
import { type BrokerCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { runOrThrow, startProcess } from '../../support/processes.ts';
import {
  javaArguments,
  prepareGo,
  prepareJava,
  programArguments,
  suiteTitle,
  toolsOf,
} from '../../support/toolchain.ts';

const [java, go] = await Promise.all([prepareJava(), prepareGo()]);
const SCENARIOS = ['implicit', 'explicit', 'renew', 'limit'];
const patiently = { timeout: 120_000, interval: 20 };
const numbered = (count: number) => Array.from({ length: count }, (_, index) => index);

describe.skipIf(java.kind === 'missing')(suiteTitle('Share consumers', java), () => {
  let cluster: BrokerCluster;
  let testkit: RemoteBroker;

  async function withClient<T>(use: (client: PlainClient) => Promise<T>): Promise<T> {
    const client = await PlainClient.open(`127.0.0.1:${cluster.runningPorts[0]}`);
    return use(client).finally(() => client.close());
  }

  /** Resolves once the group has finished every record of its topic. */
  function finished(groupId: string): Promise<void> {
    const lags = (port: number) =>
      PlainClient.open(`127.0.0.1:${port}`).then(async (client) => {
        const body = await client.send('DescribeShareGroupOffsets', 1, { groups: [{ groupId, topics: null }] });
        client.close();
        const topics = first(body, 'groups')['topics'] as { partitions: { lag: number }[] }[];
        return topics.flatMap(({ partitions }) => partitions.map(({ lag }) => lag));
      });
    // Only the group's coordinator reports any partitions.
    return vi.waitFor(async () => {
      const reported = await Promise.all(cluster.runningPorts.map(lags));
      expect(new Set(reported.flat())).toEqual(new Set([0]));
    }, patiently);
  }

  beforeAll(async () => {
    cluster = await startOttlaCluster({
      'offsets.topic.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3',
      'group.share.min.heartbeat.interval.ms': '200',
      'group.share.heartbeat.interval.ms': '200',
      'group.share.assignment.interval.ms': '0',
      'ottla.http.enable': 'true',
    });
    testkit = await connect(cluster.bootstrap);
    await withClient(async (client) => {
      for (const group of [...SCENARIOS, 'console', 'franz', 'failover']) {
        await client.setConfigs('group', group, { 'share.auto.offset.reset': 'earliest' });
      }
    });
    await testkit.createTopic('small', { partitions: 1, replicas: 3 });
    await testkit.produce(
      'small',
      numbered(5).map((index) => ({ value: `v${index}` })),
    );
  });

  afterAll(async () => {
    await cluster?.remove();
  });

  test('the Java consumer acknowledges implicitly and explicitly, renews locks and limits its records', async () => {
    const args = programArguments(toolsOf(java), '128m', 'ShareProgram', [cluster.bootstrap, 'small', ...SCENARIOS]);
    const lines = (await runOrThrow('java', args)).trim().split('\n');
    expect(lines).toEqual([
      'implicit 0#1 1#1 2#1 3#1 4#1',
      'implicit 0#2 1#2 2#2 3#2 4#2',
      'explicit 0#1 1#1 2#1 3#1 4#1',
      ...[2, 3, 4, 5].map((count) => `explicit 1#${count}`),
      'renew 0#1 1#1 2#1 3#1 4#1',
      'renew 0#1',
      'renew 0#1',
      'limit 0#1 1#1 2#1',
      'limit 3#1 4#1',
    ]);
    for (const group of SCENARIOS) await finished(group);
  });

  test('kafka-console-share-consumer prints and accepts the records', async () => {
    const options = ['--bootstrap-server', cluster.bootstrap, '--topic', 'small', '--group', 'console'];
    const tool = 'org.apache.kafka.tools.consumer.ConsoleShareConsumer';
    const output = await runOrThrow(
      'java',
      javaArguments(toolsOf(java), '128m', tool, [...options, '--max-messages', '5']),
    );
    expect(output.trim().split('\n')).toEqual(numbered(5).map((index) => `v${index}`));
    await finished('console');
  });

  test.skipIf(go.kind === 'missing')('franz-go accepts and releases records', async () => {
    const output = await runOrThrow(toolsOf(go).program, [
      'share',
      `127.0.0.1:${cluster.portOf(1)}`,
      'small',
      'franz',
      '5',
    ]);
    expect((JSON.parse(output) as number[][]).map((pair) => pair.join('#'))).toEqual([
      '1#1',
      '2#1',
      '4#1',
      '0#2',
      '3#2',
    ]);
    await finished('franz');
  });

  test('no record is skipped or delivered after its commit while each broker is killed in turn', async () => {
    const perRound = 600;
    await testkit.createTopic('large', { partitions: 3, replicas: 3 });
    const [received, committed, repeated] = [new Set<string>(), new Set<string>(), [] as string[]];
    const args = programArguments(toolsOf(java), '128m', 'ShareProgram', [cluster.bootstrap, 'large', 'failover']);
    const consumer = startProcess('java', args, {
      onStdoutLine(line) {
        const [event, value = ''] = line.split(' ');
        if (event === 'committed') committed.add(value);
        if (event !== 'received') return;
        received.add(value);
        if (committed.has(value)) repeated.push(value);
      },
    });
    onTestFinished(() => consumer.stop('SIGKILL'));
    let produced = 0;
    for (const nodeId of cluster.nodeIds) {
      const records = numbered(perRound).map((index) => ({ value: `${produced + index}`, partition: index % 3 }));
      await testkit.produce('large', records);
      await vi.waitFor(
        () => expect(received.size, consumer.output().slice(-2000)).toBeGreaterThan(produced + 50),
        patiently,
      );
      produced += perRound;
      await cluster.stopNode(nodeId, 'SIGKILL');
      await vi.waitFor(() => expect(received.size, consumer.output().slice(-2000)).toBe(produced), patiently);
      await cluster.startNode(nodeId);
      await vi.waitFor(async () => {
        const topics = await withClient((client) => client.send('Metadata', 12, { topics: null }));
        const partitions = (topics['topics'] as { partitions: { isrNodes: number[] }[] }[]).flatMap(
          (t) => t.partitions,
        );
        expect(partitions.filter(({ isrNodes }) => isrNodes.length < 3)).toEqual([]);
      }, patiently);
    }
    await finished('failover');
    expect(repeated).toEqual([]);
  });
});
