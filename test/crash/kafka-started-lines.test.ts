// Scripts search the output of kafka-server-start for Kafka's lines, and then use the node at once.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { brokersAt, UserProject } from '../support/clusters/user-project.ts';
import { freePortRow } from '../support/processes.ts';
import { until } from '../support/until.ts';

const KRAFT = '[KafkaRaftServer nodeId=4] Kafka Server started (kafka.server.KafkaRaftServer)';
const ZOOKEEPER = '[KafkaServer id=4] started (kafka.server.KafkaServer)';
const RUNNING = 'Transitioning from RECOVERY to RUNNING';

async function kraftNode(roles = 'broker,controller') {
  const [project, port] = [new UserProject(), await freePortRow(2)];
  const settings = `process.roles=${roles}
node.id=4
log.dirs=data
listeners=${roles === 'controller' ? '' : `PLAINTEXT://127.0.0.1:${port},`}CONTROLLER://127.0.0.1:${port + 1}
controller.listener.names=CONTROLLER
controller.quorum.voters=4@127.0.0.1:${port + 1}`;
  return { project, port, file: project.write('server.properties', settings) };
}

test.each([
  ['kafka-server-start.sh', 'broker,controller', [RUNNING, KRAFT]],
  ['kafka-run-class kafka.Kafka', 'broker,controller', [RUNNING, KRAFT]],
  ['kafka-server-start', 'controller', [KRAFT]],
  ['start', 'broker,controller', []],
])('%s as %s logs %j at a quiet level', async (command, roles, lines) => {
  const { project, port, file } = await kraftNode(roles);
  const node = await project.start([...command.split(' '), file], { KAFKA_LOG4J_ROOT_LOGLEVEL: 'ERROR' });
  const check = `kafka-metadata-quorum --bootstrap-controller 127.0.0.1:${port + 1} describe --status`;
  expect(await project.spawn(check.split(' ')).exited).toBe(0);
  await node.stop();
  expect([RUNNING, KRAFT, ZOOKEEPER].filter((line) => node.output().includes(line))).toEqual(lines);
});

test('a daemon logs the line to its file, and a start that fails does not log it', async () => {
  const { project, port, file } = await kraftNode();
  onTestFinished(async () => void (await project.spawn(['stop', '--data-dir', 'data']).exited));
  expect(await project.spawn(['kafka-server-start', '-daemon', file], { LOG_DIR: 'logs' }).exited).toBe(0);
  await until(() => readFileSync(join(project.path, 'logs/kafkaServer.out'), 'utf8').includes(KRAFT));
  expect(await brokersAt(port)).toHaveLength(1);
  expect(await project.refusal(['kafka-server-start', file])).not.toContain(KRAFT);
});

test("a broker with ZooKeeper's settings logs that mode's line, also after a kill", async () => {
  const [project, port] = [new UserProject(), await freePortRow(2)];
  const zooKeeper = project.write('zk.properties', `clientPort=${port + 1}\nclientPortAddress=127.0.0.1`);
  const standIn = project.spawn(['zookeeper-server-start', zooKeeper]);
  await until(() => standIn.output().includes('listens on'));
  const settings = `broker.id=4\nlog.dirs=data\nlisteners=PLAINTEXT://127.0.0.1:${port}\nzookeeper.connect=127.0.0.1:${port + 1}`;
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const broker = await project.start(['kafka-server-start', project.write('server.properties', settings)]);
    expect(await brokersAt(port)).toHaveLength(1);
    await broker.stop(signal);
    expect(broker.output()).toContain(ZOOKEEPER);
  }
});
