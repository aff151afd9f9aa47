// Ottla's console consumer shares a KIP-848 group with Java's, on three nodes of Ottla and of Apache Kafka.
import { describe, expect, onTestFinished, test } from 'vitest';
import { errorOf, PlainClient } from '../../support/clients/plain-client.ts';
import { startApacheCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { type RunningProcess, runOrThrow, startProcess } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { startWrapper } from '../java/tool-host.ts';
import { properties as clusterProperties } from './cluster-suite.ts';

const toolchain = await prepareJava();
const properties = {
  ...clusterProperties,
  'offsets.topic.num.partitions': '1',
  'group.consumer.min.heartbeat.interval.ms': '300',
  'group.consumer.heartbeat.interval.ms': '300',
};

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('group.protocol=consumer', toolchain), () => {
  test.each([
    ['Ottla', () => startOttlaCluster(properties)],
    ['Apache Kafka', () => startApacheCluster(toolsOf(toolchain), properties)],
  ])('skips no record on %s', { timeout: 600_000 }, async (_, start) => {
    const cluster = await start();
    const members: RunningProcess[] = [];
    onTestFinished(async () => {
      await Promise.all(members.map((each) => each.stop('SIGKILL')));
      await cluster.remove();
    });
    const server = `--bootstrap-server ${cluster.bootstrap}`;
    const own = (line: string, input = '') =>
      runOrThrow(process.execPath, [ottlaMainPath(), ...`${line} ${server}`.split(' ')], { input });
    const consume = (clientId: string) => [
      ...`${server} --topic t --group g --from-beginning`.split(' '),
      ...['group.protocol=consumer', 'group.remote.assignor=range', `client.id=${clientId}`].flatMap((each) => [
        '--command-property',
        each,
      ]),
    ];
    const recordsOf = (member: RunningProcess) => member.output().match(/<\d+>/g) ?? [];
    const written: string[] = [];

    /** Writes to every partition until each reader has received a new record, and the group has received them all. */
    async function writeUntilRead(...readers: RunningProcess[]): Promise<void> {
      const counts = readers.map((each) => recordsOf(each).length);
      while (readers.some((each, index) => recordsOf(each).length === counts[index])) {
        for (const each of readers) expect(each.child.exitCode, each.output()).toBeNull();
        const values = Array.from({ length: 8 }, (_, index) => `<${written.length + index}>`);
        written.push(...values);
        const spread = 'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner';
        await own(`kafka-console-producer --topic t --command-property ${spread}`, values.join('\n'));
      }
      await until(() => new Set(members.flatMap(recordsOf)).size === written.length);
    }

    async function atCoordinator() {
      const any = await PlainClient.open(`127.0.0.1:${cluster.runningPorts[0]}`);
      const { nodeId, port } = await any.send('FindCoordinator', 0, { key: 'g' });
      const client = await PlainClient.open(`127.0.0.1:${port}`);
      onTestFinished(() => void [any, client].map((each) => each.close()));
      const describeGroup = async () => (await client.send('ConsumerGroupDescribe', 0, { groupIds: ['g'] })).groups[0];
      return { nodeId, client, describeGroup };
    }

    // A rebalance in each direction hands over the offsets, so nothing repeats.
    await own('kafka-topics --create --topic t --partitions 4 --replication-factor 3');
    const ours = startProcess(process.execPath, [ottlaMainPath(), 'kafka-console-consumer', ...consume('ours')]);
    members.push(ours);
    await writeUntilRead(ours);
    const java = startWrapper(toolsOf(toolchain), 'kafka-console-consumer', consume('java'));
    members.push(java);
    await writeUntilRead(ours, java);
    expect(members.flatMap(recordsOf).sort()).toEqual(written.toSorted());
    const { nodeId, client, describeGroup } = await atCoordinator();
    await expect.poll(describeGroup).toMatchObject({ groupState: 'Stable', assignorName: 'range' });
    const ourMember = async () => (await describeGroup()).members.find(({ clientId }) => clientId === 'ours');
    const { memberId, memberEpoch } = await ourMember();
    expect(await own('kafka-consumer-groups --list --type consumer')).toMatch(/^g +Consumer/m);

    // While the member is stopped, heartbeats in its name advance its epoch beyond what a lost response could explain.
    ours.child.kill('SIGSTOP');
    let epoch = memberEpoch;
    for (const extra of ['a', 'b', 'c']) {
      const before = epoch;
      await until(async () => {
        const heartbeat = { groupId: 'g', memberId, memberEpoch: epoch, subscribedTopicNames: ['t', extra] };
        const response = await client.send('ConsumerGroupHeartbeat', 1, heartbeat);
        expect(errorOf(response)).toBe('NONE');
        epoch = response.memberEpoch;
        return epoch > before;
      });
    }
    ours.child.kill('SIGCONT');
    await until(async () => (await ourMember())?.memberEpoch > epoch);
    await writeUntilRead(ours, java);

    await cluster.stopNode(nodeId);
    await writeUntilRead(ours, java);
    await java.stop();
    await until(async () => / ours +4\b/.test(await own('kafka-consumer-groups --describe --group g --members')));
    await writeUntilRead(ours);

    await ours.stop('SIGINT');
    const lags = (await own('kafka-consumer-groups --describe --group g')).match(/^g +t +\d+ +\d+ +\d+ +0 +- /gm);
    expect(lags).toHaveLength(4);
  });
});
