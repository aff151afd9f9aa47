// Each node has one role: there is one controller and three brokers. Each broker has its own rack, an inter-broker listener, a client
// listener and two log directories. Clients get the addresses of the listener they connect to, a Java consumer with a `client.rack` reads
// from the replica in its rack (KIP-392), and kafka-reassign-partitions moves replicas between directories.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs, { type Kafka as KafkaClient } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningBroker, startOttla } from '../../support/clusters/brokers.ts';
import { ControllerQuorum } from '../../support/clusters/controllers.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { ToolHost, type ToolName } from './tool-host.ts';

const { Kafka, logLevel } = kafkajs;

const toolchain = await prepareJava();
const RECORDS = 50;
const LEADER = 11;
const BROKER_IDS = [LEADER, 12, 13];
const OF_LEADER = '-1';

interface Member {
  readonly nodeId: number;
  readonly clientPort: number;
  readonly broker: RunningBroker;
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('nodes with one role each', toolchain), () => {
  const folder = temporaryFolder('roles');
  const members: Member[] = [];
  let quorum: ControllerQuorum;
  let tools: ToolHost;
  let kafka: KafkaClient;

  const member = (nodeId: number): Member => members.find((each) => each.nodeId === nodeId)!;
  const clientsAddress = ({ clientPort }: Member): string => `127.0.0.1:${clientPort}`;

  async function startMember(nodeId: number): Promise<Member> {
    const clientPort = await freePort();
    const broker = await startOttla({
      joins: { nodeId, clusterId: quorum.clusterId, controllers: quorum.controllers[0]!.address },
      properties: {
        listeners: `PLAINTEXT://127.0.0.1:<port>,CLIENTS://127.0.0.1:${clientPort}`,
        'advertised.listeners': `PLAINTEXT://127.0.0.1:<port>,CLIENTS://localhost:${clientPort}`,
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'broker.rack': `rack-${nodeId}`,
        'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
        'log.dirs': '<data>/a,<data>/b',
      },
    });
    return { nodeId, clientPort, broker };
  }

  async function output(tool: ToolName, args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await tools.run(tool, args);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  /** Returns the replica to which the leader redirects the consumer. */
  async function readFrom(rack: string): Promise<string> {
    const bootstrap = clientsAddress(member(LEADER));
    const [replica = '', last] = (await output('rack-consumer', [bootstrap, 't', String(RECORDS), rack]))
      .trim()
      .split(' ');
    expect(last).toBe(`record-${RECORDS - 1}`);
    return replica;
  }

  async function untilInSync(count: number): Promise<void> {
    const admin = kafka.admin();
    await admin.connect();
    await until(
      async () => (await admin.fetchTopicMetadata({ topics: ['t'] })).topics[0]?.partitions[0]?.isr.length === count,
    );
    await admin.disconnect();
  }

  beforeAll(async () => {
    tools = new ToolHost(toolsOf(toolchain));
    quorum = await ControllerQuorum.start(['ottla'], null, { 'broker.session.timeout.ms': '60000' });
    members.push(...(await Promise.all(BROKER_IDS.map(startMember))));
    const retry = { initialRetryTime: 50, retries: 1000, maxRetryTime: 500 };
    kafka = new Kafka({ brokers: members.map(clientsAddress), logLevel: logLevel.NOTHING, retry });
    const admin = kafka.admin();
    await admin.connect();
    const replicaAssignment = [{ partition: 0, replicas: BROKER_IDS }];
    await admin.createTopics({ topics: [{ topic: 't', replicaAssignment }], waitForLeaders: true });
    await admin.disconnect();
    const producer = kafka.producer();
    await producer.connect();
    const messages = Array.from({ length: RECORDS }, (_, number) => ({ value: `record-${number}` }));
    await producer.send({ topic: 't', acks: -1, messages });
    await producer.disconnect();
    await untilInSync(BROKER_IDS.length);
  });

  afterAll(async () => {
    await tools?.stop();
    for (const { broker } of members) await broker.remove();
    await quorum?.remove();
    folder.remove();
  });

  test('a client gets the broker addresses of the listener it connects to', async () => {
    for (const { nodeId, broker, ...rest } of members) {
      const addresses = async (address: string) => {
        const admin = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).admin();
        await admin.connect();
        const { brokers } = await admin.describeCluster();
        await admin.disconnect();
        return brokers.map(({ nodeId: id, host, port }) => `${id} ${host}:${port}`).sort();
      };
      const internal = members.map((each) => `${each.nodeId} 127.0.0.1:${each.broker.port}`);
      const forClients = members.map((each) => `${each.nodeId} localhost:${each.clientPort}`);
      expect(await addresses(broker.bootstrap), `broker ${nodeId}`).toEqual(internal);
      expect(await addresses(`127.0.0.1:${rest.clientPort}`), `broker ${nodeId}`).toEqual(forClients);
    }
  });

  test('a consumer reads from the replica in its rack, if that replica is in sync', async () => {
    expect(await readFrom('rack-12')).toBe('12');
    expect(await readFrom('rack-13')).toBe('13');
    expect(await readFrom(`rack-${LEADER}`)).toBe(OF_LEADER);
    expect(await readFrom('elsewhere')).toBe(OF_LEADER);
    await member(13).broker.stop();
    await untilInSync(2);
    expect(await readFrom('rack-13')).toBe(OF_LEADER);
    await member(13).broker.restart();
    await untilInSync(3);
  });

  test('a reassignment moves replicas to the log directories that it names', async () => {
    const has = (nodeId: number, directory: string): boolean =>
      existsSync(join(member(nodeId).broker.dataPath, directory, 't-0', 'partition.metadata'));
    const other = (nodeId: number): string => (has(nodeId, 'a') ? 'b' : 'a');
    const wanted = new Map([LEADER, 12].map((nodeId) => [nodeId, other(nodeId)]));
    const replicas = [12, LEADER];
    const log_dirs = replicas.map((nodeId) => join(member(nodeId).broker.dataPath, wanted.get(nodeId)!));
    const plan = join(folder.path, 'plan.json');
    writeFileSync(plan, JSON.stringify({ version: 1, partitions: [{ topic: 't', partition: 0, replicas, log_dirs }] }));
    const reassign = (...args: string[]) =>
      output('kafka-reassign-partitions', [
        ...['--bootstrap-server', clientsAddress(member(LEADER)), '--reassignment-json-file', plan, ...args],
      ]);
    const started = await reassign('--execute', '--replica-alter-log-dirs-throttle', '10000000');
    expect(started).toContain(
      `Successfully started moving log directory to ${log_dirs[1]} for replica t-0 with broker ${LEADER}`,
    );
    await until(async () => {
      const said = await reassign('--verify');
      return said.includes('t-0 is completed') && said.split('completed successfully').length === 3;
    });
    for (const [nodeId, directory] of wanted) {
      expect(has(nodeId, directory), `broker ${nodeId}`).toBe(true);
      expect(has(nodeId, other(nodeId)), `broker ${nodeId}`).toBe(false);
    }
    await until(() => !has(13, 'a') && !has(13, 'b'));
    expect(await readFrom('rack-12')).toBe('12');
  });
});
