// Runs Apache Kafka and Ottla brokers in one cluster, under a controller of either kind, with the official tools and clients. Records
// acknowledged with acks=all must survive leader changes and be read once. Transactions, group offsets and share group state must survive
// too. Each controller has its own default feature levels: Ottla's admit a 4.3.1 broker, and an Ottla broker must support those of 4.4.0.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import {
  type BrokerOptions,
  type RunningBroker,
  startApacheKafka,
  startOttla,
} from '../../support/clusters/brokers.ts';
import { ControllerQuorum } from '../../support/clusters/controllers.ts';
import { describeQuorum } from '../../support/clusters/process-cluster.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import {
  clusterIdOf,
  expectSameBytes,
  type Load,
  MixedClients,
  metadataOf,
  type Reader,
  snapshotsIn,
  untilDirectoriesAreKnown,
  untilGroupsHaveCoordinator,
} from './mixed-cluster.ts';
import { preferGroupCoordinator, ShareProgress } from './share-progress.ts';
import { ToolHost, type ToolName } from './tool-host.ts';

const toolchain = await prepareJava();
/** Each topic has two partitions, and each broker is the preferred leader of one. */
const TOPICS = ['loaded', 'transacted', 'cut'];
const EVERYTHING = [...TOPICS, '__consumer_offsets', '__transaction_state', '__share_group_state', 'shared'];
const OF_CONTROLLERS = {
  'broker.session.timeout.ms': '9000',
  // The metadata log is soon replaced by a snapshot, which a joining or returning broker must fetch.
  'metadata.log.max.record.bytes.between.snapshots': '50',
  'metadata.max.retention.bytes': '100',
};
const OF_BROKERS = {
  'broker.heartbeat.interval.ms': '500',
  'offsets.topic.replication.factor': '2',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '2',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '2',
  'share.coordinator.state.topic.num.partitions': '2',
  'replica.fetch.backoff.ms': '200',
  'replica.fetch.wait.max.ms': '100',
};
const TWO_DIRECTORIES = { 'log.dirs': '<data>/a,<data>/b' };
/** The number of records that Java clients copy under transaction.version 2, which kafkajs does not support. */
const COPIED = 20;

/**
 * Each broker leads two consecutive partitions, whose keys belong to different partitions of `__share_group_state`. Each broker is
 * therefore the share coordinator of one of its own partitions, and of one of the other's.
 */
function sharedBy(name: string, one: number, other: number): ShareProgress {
  return new ShareProgress(name, [
    [one, other],
    [one, other],
    [other, one],
    [other, one],
  ]);
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('clusters with Apache Kafka', toolchain), () => {
  const closing: (() => Promise<void>)[] = [];

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  async function started(starting: Promise<RunningBroker>): Promise<RunningBroker> {
    const broker = await starting;
    closing.push(() => broker.remove());
    return broker;
  }

  async function connect(...brokers: readonly RunningBroker[]): Promise<MixedClients> {
    const clients = await MixedClients.connect(...brokers);
    closing.push(() => clients.close());
    return clients;
  }

  function toolHost(): ToolHost {
    const tools = new ToolHost(toolsOf(toolchain));
    closing.push(() => tools.stop());
    return tools;
  }

  /** Runs a tool that must succeed, and returns its standard output. */
  async function output(tools: ToolHost, tool: ToolName, args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await tools.run(tool, args);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  /** Copies each record exactly once, despite random aborts. The group resumes from its committed offset. */
  async function copy(tools: ToolHost, { bootstrap }: RunningBroker): Promise<void> {
    await output(tools, 'transactional-message-copier', [
      ...['--broker-list', bootstrap, '--input-topic', 'copied-from', '--input-partition', '0'],
      ...['--output-topic', 'copied', '--max-messages', String(COPIED), '--consumer-group', 'copiers'],
      ...['--transaction-size', '5', '--transactional-id', 'copier', '--enable-random-aborts', '--group-mode'],
    ]);
  }

  async function electPreferredLeaders(tools: ToolHost, { bootstrap }: RunningBroker): Promise<void> {
    const args = ['--bootstrap-server', bootstrap, '--election-type', 'preferred', '--all-topic-partitions'];
    await output(tools, 'kafka-leader-election', args);
  }

  /** Checks that all clients make progress. */
  async function work(clients: MixedClients, load: Load): Promise<void> {
    await load.advance();
    await clients.expectCommittedOffset('transacted');
    await clients.transact('transacted', 2);
  }

  /** Every partition must have a leader, and all producers must have stopped. */
  async function expectEverything(clients: MixedClients, load: Load, reader: Reader): Promise<void> {
    await clients.expectCommittedOffset('transacted');
    const { acknowledged } = load;
    expect(await reader.until(acknowledged.length)).toEqual(acknowledged);
    expect(await clients.read('transacted', clients.committed.length)).toEqual(clients.committed);
    expect(await clients.read('cut', clients.kept.length)).toEqual(expect.arrayContaining([...clients.kept]));
  }

  test('under an Ottla controller, a 4.3.1 broker and an Ottla broker replicate each other and take over', {
    timeout: 400_000,
  }, async () => {
    const [OTTLA, APACHE] = [2, 3];
    const tools = toolHost();
    const previous = await previousRelease(toolsOf(toolchain));
    const quorum = await ControllerQuorum.start(['ottla'], null, OF_CONTROLLERS);
    closing.push(() => quorum.remove());
    const controller = quorum.controllers[0]!;
    const joining = (nodeId: number, properties: Readonly<Record<string, string>>): BrokerOptions => ({
      joins: { nodeId, clusterId: quorum.clusterId, controllers: controller.address },
      properties: { ...OF_BROKERS, ...properties },
    });
    const [ottla, apache] = await Promise.all([
      started(startOttla(joining(OTTLA, {}))),
      started(startApacheKafka(previous, joining(APACHE, TWO_DIRECTORIES))),
    ]);
    await untilGroupsHaveCoordinator(apache);
    // With default settings, a broker takes no snapshot this early, so this one came from the controller.
    expect(snapshotsIn(join(apache.dataPath, 'a'))).not.toEqual([]);
    const clients = await connect(ottla, apache);
    for (const topic of TOPICS) await clients.createTopic(topic, [OTTLA, APACHE], [APACHE, OTTLA]);
    const shares = sharedBy('shared', OTTLA, APACHE);
    await shares.advance(ottla, apache);
    await clients.createTopic('copied', [APACHE, OTTLA]);
    await clients.createTopic('copied-from', [OTTLA]);
    const copied = await clients.write('copied-from', 2 * COPIED);
    const load = await clients.load('loaded', 2);
    const reader = await clients.reader('loaded');
    await load.advance();
    await clients.transact('transacted', 2);
    await copy(tools, ottla);
    await untilDirectoriesAreKnown(controller.dataPath, APACHE);

    // A topic that was only on Ottla is reassigned to Apache Kafka.
    const folder = temporaryFolder('reassignment');
    closing.push(async () => folder.remove());
    const file = join(folder.path, 'reassignment.json');
    const partitions = [{ topic: 'copied-from', partition: 0, replicas: [APACHE] }];
    writeFileSync(file, JSON.stringify({ version: 1, partitions }));
    const reassign = ['--bootstrap-server', apache.bootstrap, '--reassignment-json-file', file];
    await output(tools, 'kafka-reassign-partitions', [...reassign, '--execute']);
    const verify = () => output(tools, 'kafka-reassign-partitions', [...reassign, '--verify']);
    await expect.poll(verify, { timeout: 120_000 }).toContain('copied-from-0 is completed');
    await clients.untilLeadersAre('copied-from', APACHE);

    await clients.untilInSync(...EVERYTHING);
    await clients.killAhead(ottla, apache, { topic: 'cut', partition: 0 });
    await clients.untilLeadersAre('loaded', APACHE, APACHE);
    await work(clients, load);
    await ottla.restart();

    await clients.untilInSync(...EVERYTHING);
    await electPreferredLeaders(tools, apache);
    await clients.untilLeadersAre('cut', OTTLA, APACHE);
    await clients.killAhead(apache, ottla, { topic: 'cut', partition: 1 });
    await clients.untilLeadersAre('loaded', OTTLA, OTTLA);
    await work(clients, load);
    await shares.advance(ottla);
    await apache.restart();

    await clients.untilInSync(...EVERYTHING);
    await electPreferredLeaders(tools, ottla);
    await clients.untilLeadersAre('loaded', OTTLA, APACHE);
    await work(clients, load);
    await shares.advance(ottla, apache);
    await copy(tools, apache);
    await load.stop();
    for (const topic of [...TOPICS, 'copied']) await expectSameBytes(ottla, apache, topic);

    await apache.stop();
    // A broker writes this file only if the controller approved its shutdown.
    expect(existsSync(join(apache.dataPath, 'a', '.kafka_cleanshutdown'))).toBe(true);
    for (const topic of TOPICS) await clients.untilLeadersAre(topic, OTTLA, OTTLA);
    await expectEverything(clients, load, reader);
    expect(await clients.read('copied', copied.length)).toEqual([...copied].sort());
  });

  test('under a 4.4.0 controller, an Ottla broker leads, follows, leaves and rejoins', {
    timeout: 400_000,
  }, async () => {
    const [APACHE, OTTLA] = [1, 2];
    const properties = { ...OF_BROKERS, ...OF_CONTROLLERS };
    const apache = await started(startApacheKafka(toolsOf(toolchain), { properties }));
    const ottla = await started(
      startOttla({
        joins: { nodeId: OTTLA, clusterId: clusterIdOf(apache), controllers: `127.0.0.1:${apache.controllerPort}` },
        properties: { ...OF_BROKERS, ...TWO_DIRECTORIES },
      }),
    );
    await untilGroupsHaveCoordinator(ottla);
    expect(snapshotsIn(join(ottla.dataPath, 'a'))).not.toEqual([]);
    // The clients bootstrap only from Ottla, which forwards their admin requests to the controller in envelopes.
    const clients = await connect(ottla);
    for (const topic of TOPICS) await clients.createTopic(topic, [OTTLA, APACHE], [APACHE, OTTLA]);
    expect(await describeQuorum(ottla.bootstrap)).toMatchObject({ leaderId: APACHE });
    // Each broker in turn coordinates a share group, and so initializes, describes and deletes state on the other one.
    for (const [nodeId, other] of [
      [APACHE, OTTLA],
      [OTTLA, APACHE],
    ] as const) {
      await preferGroupCoordinator(apache, [nodeId, other]);
      await clients.untilInSync('__consumer_offsets');
      await clients.electPreferredLeaders(apache);
      await clients.untilLeadersAre('__consumer_offsets', nodeId);
      const passing = sharedBy(`shared-under-${nodeId}`, OTTLA, APACHE);
      await passing.advance(ottla, apache);
      await passing.delete(ottla, apache);
    }
    const shares = sharedBy('shared', OTTLA, APACHE);
    await shares.advance(ottla, apache);
    const load = await clients.load('loaded', 2);
    const reader = await clients.reader('loaded');
    await load.advance();
    await clients.transact('transacted', 2);
    await untilDirectoriesAreKnown(apache.dataPath, OTTLA);

    await clients.untilInSync(...EVERYTHING);
    await clients.killAhead(ottla, apache, { topic: 'cut', partition: 0 });
    await clients.untilLeadersAre('loaded', APACHE, APACHE);
    await work(clients, load);
    await shares.advance(apache);
    await ottla.restart();

    await clients.untilInSync(...EVERYTHING);
    await clients.electPreferredLeaders(ottla);
    await clients.untilLeadersAre('loaded', OTTLA, APACHE);
    await work(clients, load);
    await shares.advance(ottla, apache);
    await ottla.stop();
    expect(existsSync(join(ottla.dataPath, 'a', '.kafka_cleanshutdown'))).toBe(true);
    for (const topic of TOPICS) await clients.untilLeadersAre(topic, APACHE, APACHE);
    await work(clients, load);
    await ottla.restart();

    await clients.untilInSync(...EVERYTHING);
    await load.stop();
    for (const topic of TOPICS) await expectSameBytes(ottla, apache, topic);
    await expectEverything(clients, load, reader);
    expect(metadataOf(apache.dataPath).brokers.get(OTTLA)).toMatchObject({
      fenced: false,
      inControlledShutdown: false,
    });
  });
});
