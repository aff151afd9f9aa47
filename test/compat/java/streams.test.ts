// Kafka Streams with `exactly_once_v2`: the official word count on 4.3.1 (the examples are not published for 4.4.0), and a program of ours
// with joins, windows and a state store on 4.4.0 (programs/StreamsProgram.java), in a classic group and in a streams group (KIP-1071).
// Instances and brokers are killed with `kill -9` in the middle of their work and started again.

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { askBroker, IN_MEMORY_DESCRIPTIONS } from '../../support/clients/streams-member.ts';
import { startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { type RunningBroker, startTested } from '../../support/clusters/brokers.ts';
import { prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { StreamsApplication } from './streams-application.ts';
import { CUSTOMERS, Shop } from './streams-shop.ts';

const toolchain = await prepareJava();
const PATIENCE = { timeout: 240_000, interval: 200 };
const PROPERTIES = {
  'group.min.session.timeout.ms': '500',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'group.streams.min.session.timeout.ms': '3000',
  'group.streams.session.timeout.ms': '3000',
  'group.streams.min.heartbeat.interval.ms': '300',
  'group.streams.heartbeat.interval.ms': '300',
  'group.streams.initial.rebalance.delay.ms': '0',
};

async function onOneBroker(id: string): Promise<{ broker: RunningBroker; application: StreamsApplication }> {
  const broker = await startTested({ properties: PROPERTIES });
  onTestFinished(() => broker.remove());
  const application = new StreamsApplication(id, broker.bootstrap, () => broker.output());
  onTestFinished(() => application.remove(), PATIENCE.timeout);
  return { broker, application };
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Kafka Streams', toolchain), () => {
  test('word count: every word is counted once, though the only instance is killed three times', async () => {
    const { application } = await onOneBroker('word-count');
    await application.prepare(['streams-plaintext-input'], ['streams-wordcount-output']);
    const java = await previousRelease(toolsOf(toolchain));
    const instance = application.start(java, 'org.apache.kafka.streams.examples.wordcount.WordCountDemo');
    const rounds = 4;
    const linesPerRound = 150;
    const wordsPerLine = 4;
    let line = 0;
    for (let round = 0; round < rounds; round++) {
      const before = application.count('streams-wordcount-output');
      const lines = Array.from({ length: linesPerRound }, () => {
        line++;
        return { key: null, value: `all w${line % 7} Streams w${line % 11}` };
      });
      for (let at = 0; at < lines.length; at += 10)
        await application.write('streams-plaintext-input', lines.slice(at, at + 10));
      if (round === rounds - 1) break;
      await application.until('streams-wordcount-output', before + (linesPerRound * wordsPerLine) / 3);
      await instance.restart();
    }
    await application.until('streams-wordcount-output', line * wordsPerLine);
    await instance.stop();

    const expected = new Map<string, number>();
    for (let at = 1; at <= line; at++) {
      for (const word of ['all', `w${at % 7}`, 'streams', `w${at % 11}`]) {
        expected.set(word, (expected.get(word) ?? 0) + 1);
      }
    }
    const counts = application.byKey('streams-wordcount-output', (value) => String(value.readBigInt64BE()));
    expect([...counts.keys()].sort()).toEqual([...expected.keys()].sort());
    for (const [word, total] of expected) {
      expect(counts.get(word), word).toEqual(Array.from({ length: total }, (_, index) => String(index + 1)));
    }
  }, 1_200_000);

  test('joins, windows and a state store: two instances, killed in turn, then migrated to a streams group', async () => {
    const { broker, application } = await onOneBroker('shop');
    const shop = new Shop(application);
    await shop.open();
    const instances = [0, 1].map(() => application.start(toolsOf(toolchain), 'StreamsProgram'));
    for (let round = 0; round < 4; round++) {
      await shop.writeRound();
      await shop.untilBusy();
      await instances[round % 2]!.restart();
    }
    await shop.writeRound();
    await shop.untilProcessed();
    await Promise.all(instances.map((instance) => instance.stop()));
    shop.expectExactResults();

    // The migration is offline, so the classic group must be empty. The new instance restores its state from the changelogs, and
    // would repeat every result if the group lost its offsets.
    const listed = async () => (await askBroker(broker.port, 'ListGroups', {}))['groups'];
    const group = (groupType: string, groupState: string) =>
      expect.objectContaining({ groupId: 'shop', groupType, groupState });
    await expect.poll(listed, PATIENCE).toContainEqual(group('classic', 'Empty'));
    application.start(toolsOf(toolchain), 'StreamsProgram', { 'group.protocol': 'streams' });
    await shop.writeRound();
    await shop.untilProcessed();
    await expect.poll(listed, PATIENCE).toContainEqual(group('streams', 'Stable'));
    shop.expectExactResults();
  }, 1_200_000);

  test('a streams group with standbys and interactive queries: instances and coordinators are killed', async () => {
    const cluster = await startOttlaCluster({
      ...PROPERTIES,
      ...IN_MEMORY_DESCRIPTIONS,
      'group.streams.num.standby.replicas': '1',
      'default.replication.factor': '3',
      'min.insync.replicas': '2',
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.num.partitions': '3',
      'group.initial.rebalance.delay.ms': '0',
    });
    onTestFinished(() => cluster.remove());
    const application = new StreamsApplication('shop', cluster.bootstrap);
    onTestFinished(() => application.remove(), PATIENCE.timeout);
    const shop = new Shop(application);
    await shop.open();
    // Nothing listens on the endpoints. Their ports only identify the instances.
    const ports = [1, 2];
    const instances = ports.map((port) =>
      application.start(toolsOf(toolchain), 'StreamsProgram', {
        'group.protocol': 'streams',
        'application.server': `127.0.0.1:${port}`,
        'queried.keys': CUSTOMERS.join(),
      }),
    );
    const coordinator = async (): Promise<number> => {
      const find = async () => (await askBroker(cluster.portOf(1), 'FindCoordinator', { key: 'shop' }, 0))['nodeId'];
      return Number(await vi.waitUntil(async () => Math.max(0, Number(await find())), PATIENCE));
    };

    for (let round = 0; round < 12; round++) {
      await shop.writeRound();
      await shop.untilBusy();
      if (round % 2 === 0) await instances[(round / 2) % 2]!.restart();
      else {
        const nodeId = await coordinator();
        await cluster.stopNode(nodeId, 'SIGKILL');
        await cluster.startNode(nodeId);
      }
    }
    await shop.writeRound();
    await shop.untilProcessed();

    // Both instances know where each key is active and where its standby is, and both have its final total.
    const totals = application.byKey('totals', String);
    const entries = CUSTOMERS.map((key) => `${key}/(1/\\[2]|2/\\[1])/${totals.get(key)!.at(-1)}`);
    const queried = () => [
      ...new Set(
        instances.map((instance) =>
          instance
            .output()
            .match(/^query .*/gm)
            ?.at(-1),
        ),
      ),
    ];
    await expect.poll(queried, PATIENCE).toEqual([expect.stringMatching(`^query ${entries.join(' ')}$`)]);

    // The application has described its topology again to the new coordinator.
    const described = async () => {
      const request = { groupIds: ['shop'], includeTopologyDescription: true };
      return JSON.stringify(await askBroker(cluster.portOf(await coordinator()), 'StreamsGroupDescribe', request));
    };
    await expect.poll(described, PATIENCE).toContain('"stores":["totals-store"]');
    await Promise.all(instances.map((instance) => instance.stop()));
    shop.expectExactResults();
  }, 1_200_000);
});
