// Compares Ottla's versions of Kafka's commands with the official ones where a script of own-tools.test.ts cannot: at a quorum's
// controllers, with a JAAS file, which a JVM reads only once, and as members of one group.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type BrokerCluster, startApacheCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { ottlaMainPath, type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { type RunningProcess, type RunResult, run, startProcess, temporaryFolder } from '../../support/processes.ts';
import { javaArguments, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { startWrapper, ToolHost, type ToolName, toolClasses } from '../java/tool-host.ts';
import { properties as clusterProperties } from './cluster-suite.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

type Properties = Record<string, string>;

const toolchain = await prepareJava();
const folder = temporaryFolder('connections');
afterAll(folder.remove);

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
const ALICE = `${PLAIN} username="alice" password="a";`;
const BOB = `${SCRAM} username="bob" password="b";`;
const WRONG = `${PLAIN} username="alice" password="wrong";`;

let fileCount = 0;
function fileWith(...lines: string[]): string {
  const path = join(folder.path, `file-${fileCount++}`);
  writeFileSync(path, lines.join('\n'));
  return path;
}

const wordsOf = (line: string) => line.split(' ') as [ToolName, ...string[]];
const jaasOption = (text: string) => `-Djava.security.auth.login.config=${fileWith(text)}`;
const own = (line: string, { KAFKA_OPTS = '', input = '' } = {}) =>
  run(process.execPath, [ottlaMainPath(), ...wordsOf(line)], { env: { ...process.env, KAFKA_OPTS }, input });

/** The metadata log grows between two calls. */
function comparable({ exitCode, stdout }: RunResult) {
  const steady = stdout
    .replace(/^((?:HighWatermark|MaxFollowerLag\w*): +)-?\d+/gm, '$1N')
    .replace(/(?<=\t)-?\d+ *(?=\t)/g, 'N');
  return { exitCode, stdout: exitCode === 0 ? steady : '' };
}

const servers = {
  Ottla: { cluster: startOttlaCluster, broker: (properties: Properties) => startOttla({ properties }) },
  'Apache Kafka': {
    cluster: (properties: Properties) => startApacheCluster(toolsOf(toolchain), properties),
    broker: (properties: Properties) => startApacheKafka(toolsOf(toolchain), { properties }),
  },
};

for (const [name, start] of Object.entries(servers)) {
  const suite = (title: string, body: () => void) =>
    describe.skipIf(toolchain.kind === 'missing')(suiteTitle(`${title} against ${name}`, toolchain), body);

  suite('--bootstrap-controller', () => {
    let cluster: BrokerCluster;
    let host: ToolHost;
    const FOLLOWER = '--bootstrap-controller {controller 3}';
    const filled = (line: string) => line.replace(/\{(.*?)\}/g, (_, place) => cluster.places.get(place)!);

    async function compare(line: string, exitCode = 0): Promise<RunResult> {
      const [tool, ...args] = wordsOf(filled(line));
      const [official, ours] = await Promise.all([host.run(tool, args), own(filled(line))]);
      expect(official.exitCode, official.stderr).toBe(exitCode);
      expect(comparable(ours), ours.stderr).toEqual(comparable(official));
      return ours;
    }

    beforeAll(async () => {
      host = new ToolHost(toolsOf(toolchain));
      cluster = await start.cluster({
        ...clusterProperties,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      });
      await until(async () => {
        const { stdout } = await host.run('kafka-cluster', wordsOf(filled(`list-endpoints ${FOLLOWER}`)));
        return stdout.match(/^\d/gm)?.length === 3;
      });
    });

    afterAll(() => Promise.all([host.stop(), cluster.remove()]));

    test.each([
      [`kafka-metadata-quorum ${FOLLOWER} describe --status`, 0],
      [`kafka-metadata-quorum ${FOLLOWER} describe --replication`, 0],
      ['kafka-metadata-quorum --bootstrap-controller CONTROLLER://{controllers} describe --status', 0],
      [`kafka-metadata-quorum ${FOLLOWER} --bootstrap-server {brokers} describe --status`, 1],
      [`kafka-metadata-quorum describe --status ${FOLLOWER}`, 1],
      ['kafka-cluster cluster-id -C {controller 3}', 0],
      [`kafka-reassign-partitions ${FOLLOWER} --list`, 0],
    ])('%s exits with %i', async (line, exitCode) => void (await compare(line, exitCode)));

    test.each(['kafka-cluster api-versions', 'kafka-reassign-partitions --cancel', 'kafka-configs --describe'])(
      '%s refuses the flag by name',
      async (line) => {
        const stderr = expect.stringMatching(/implements? --bootstrap-controller/);
        expect(await own(filled(`${line} ${FOLLOWER}`))).toMatchObject({ exitCode: 1, stderr });
      },
    );

    test("names the right flag for a broker's port", async () => {
      const { stderr } = await compare('kafka-metadata-quorum --bootstrap-controller {broker 1} describe --status', 1);
      expect(stderr).toMatch(/MismatchedEndpointTypeException.*--bootstrap-server/);
    });

    test('works with one controller down, and fails without a majority', async () => {
      await cluster.stopNode(3);
      await compare('kafka-metadata-quorum --bootstrap-controller {controller 3},{controller 2} describe --status');
      const acls = 'kafka-acls --bootstrap-controller {controller 2}';
      for (const action of ['--add', '--remove']) {
        const changed = await own(filled(`${acls} ${action} --force --allow-principal User:a --topic t`));
        expect(changed).toMatchObject({ exitCode: 0, stderr: '' });
        expect((await compare(`${acls} --list`)).stdout.includes('User:a')).toBe(action === '--add');
      }

      const { stdout } = await own(filled('kafka-metadata-quorum --bootstrap-server {broker 1} describe --status'));
      const leader = Number(/LeaderId: +(\d)/.exec(stdout)![1]);
      await cluster.stopNode(leader, 'SIGKILL');
      const impatient = fileWith('default.api.timeout.ms=2000', 'request.timeout.ms=2000');
      const survivor = `--bootstrap-controller {controller ${3 - leader}} --command-config ${impatient}`;
      await compare(`kafka-cluster cluster-id ${survivor}`, 1);
      const { stderr } = await compare(`kafka-metadata-quorum ${survivor} describe --status`, 1);
      expect(stderr).toMatch(/TimeoutException.*active controller/);
    });
  });

  suite('a node with SASL', () => {
    let broker: RunningBroker;
    const settings = (mechanism: string, ...lines: string[]) =>
      fileWith('security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`, ...lines);
    const asAlice = (...lines: string[]) =>
      `--bootstrap-server ${broker.bootstrap} --command-config ${settings('PLAIN', `sasl.jaas.config=${ALICE}`, ...lines)}`;

    async function compare(line: string, KAFKA_OPTS: string, exitCode: number): Promise<void> {
      const [tool, ...args] = wordsOf(line);
      const java = [KAFKA_OPTS, ...javaArguments(toolsOf(toolchain), '256m', toolClasses[tool], args)];
      const [official, ours] = await Promise.all([run('java', java), own(line, { KAFKA_OPTS })]);
      expect(official.exitCode, official.stderr).toBe(exitCode);
      expect(comparable(ours), ours.stderr).toEqual(comparable(official));
    }

    beforeAll(async () => {
      const users = ALICE.replace(';', ' user_alice="a";');
      broker = await start.broker({
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'sasl.mechanism.controller.protocol': 'PLAIN',
        'listener.name.controller.plain.sasl.jaas.config': users,
        'listener.name.plaintext.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
        'listener.name.plaintext.plain.sasl.jaas.config': users,
        'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
      });
      const added = await own(`kafka-configs ${asAlice()} --alter --user bob --add-config SCRAM-SHA-512=[password=b]`);
      expect(added).toMatchObject({ exitCode: 0 });
    });

    afterAll(() => broker.remove());

    test.each([
      ['PLAIN', 'PLAIN', `KafkaServer { ${WRONG} };\nKafkaClient { ${ALICE} };`, '', 0],
      ['SCRAM', 'SCRAM-SHA-512', `KafkaClient { ${BOB} };`, '', 0],
      ['a wrong password', 'PLAIN', `KafkaClient { ${WRONG} };`, '', 1],
      ['one login in two modules', 'PLAIN', `KafkaClient { ${ALICE.replace(PLAIN, SCRAM)} ${ALICE} };`, '', 0],
      ['two logins', 'PLAIN', `KafkaClient { ${ALICE} ${BOB} };`, '', 1],
      ['only KafkaServer', 'PLAIN', `KafkaServer { ${ALICE} };`, '', 1],
      ['a wrong sasl.jaas.config', 'PLAIN', `KafkaClient { ${ALICE} };`, `sasl.jaas.config=${WRONG}`, 1],
      ['a right sasl.jaas.config', 'PLAIN', `KafkaClient { ${WRONG} };`, `sasl.jaas.config=${ALICE}`, 0],
    ])('a JAAS file with %s', (_, mechanism, jaas, setting, exitCode) => {
      const connection = `--bootstrap-server ${broker.bootstrap} --command-config ${settings(mechanism, setting)}`;
      return compare(`kafka-topics ${connection} --list`, jaasOption(jaas), exitCode);
    });

    test.each([
      ['accepts', ALICE, 0],
      ['refuses', WRONG, 1],
    ])('the controller %s a login', (_, login, exitCode) => {
      const connection = `--bootstrap-controller 127.0.0.1:${broker.controllerPort} --command-config ${settings('PLAIN')}`;
      const line = `kafka-metadata-quorum ${connection} describe --status`;
      return compare(line, jaasOption(`KafkaClient { ${login} };`), exitCode);
    });

    const strategy = (...names: string[]) =>
      `partition.assignment.strategy=${names.map((each) => `org.apache.kafka.clients.consumer.${each}Assignor`).join(', ')}`;

    test.each([
      ['cooperative-sticky', strategy('CooperativeSticky'), strategy('Range', 'CooperativeSticky')],
      ['sticky', strategy('Sticky'), strategy('Sticky')],
      ['uniform', 'group.protocol=consumer', ''],
    ])('both consumers share a group that uses %s, and ours hands over its offsets', async (topic, ofJava, ofOurs) => {
      await own(`kafka-topics ${asAlice()} --create --topic ${topic} --partitions 4`);
      const consume = (...lines: string[]) =>
        wordsOf(`${asAlice(...lines)} --topic ${topic} --group ${topic} --from-beginning`);
      const javaArgs = consume(ofJava, topic === 'uniform' ? '' : 'heartbeat.interval.ms=300');
      const startJava = () => startWrapper(toolsOf(toolchain), 'kafka-console-consumer', javaArgs);
      const describeGroup = async (view: string) =>
        (await own(`kafka-consumer-groups ${asAlice()} --describe --group ${topic} ${view}`)).stdout;
      const members: RunningProcess[] = [];
      onTestFinished(async () => void (await Promise.all(members.map((each) => each.stop('SIGKILL')))));
      const recordsOf = (member: RunningProcess) => member.output().match(/<\d+>/g) ?? [];
      const written: string[] = [];

      /** Keeps writing through the rebalance, until the new member reads. */
      async function add(member: RunningProcess): Promise<void> {
        members.push(member);
        while (recordsOf(member).length === 0) {
          expect(member.child.exitCode, member.output()).toBeNull();
          const values = Array.from({ length: 8 }, (_, index) => `<${written.length + index}>`);
          written.push(...values);
          const spread = asAlice('partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner');
          await own(`kafka-console-producer ${spread} --topic ${topic}`, { input: values.join('\n') });
        }
        await until(() => new Set(members.flatMap(recordsOf)).size === written.length);
      }

      // In a classic group, the Java member leads first, and ours leads after that one has left.
      await add(startJava());
      await add(startProcess(process.execPath, [ottlaMainPath(), 'kafka-console-consumer', ...consume(ofOurs)]));
      await until(async () => new RegExp(` ${topic} +Stable +2`).test(await describeGroup('--state')));
      await members[0]!.stop();
      await add(startJava());
      const [first, ours, last] = members.map(recordsOf);
      // Java's cooperative member commits before a rebalance and keeps reading, so its successor can repeat records.
      const handedOver = topic === 'cooperative-sticky' ? first.filter((each) => !ours.includes(each)) : first;
      expect([...handedOver, ...ours, ...last].sort()).toEqual(written.sort());
    });
  });
}
