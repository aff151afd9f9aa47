// Three brokers at the ZooKeeper stand-in are killed together, and one of them returns without its data, or not at all.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ReplicatedOrders } from '../support/clients/replicated-orders.ts';
import { securedClient } from '../support/clients/secured-client.ts';
import { describeQuorum } from '../support/clusters/process-cluster.ts';
import { UserProject } from '../support/clusters/user-project.ts';
import { freePortRow } from '../support/processes.ts';
import { until } from '../support/until.ts';

async function killedCluster(minIsr: number) {
  const [project, port] = [new UserProject(), await freePortRow(4)];
  const standIn = project.spawn(['zookeeper-server-start', project.write('zk.properties', `clientPort=${port}`)]);
  await until(() => standIn.output().includes('listens on'));
  const startBroker = (id: number) => {
    const settings = [
      `broker.id=${id}`,
      `listeners=PLAINTEXT://127.0.0.1:${port + id}`,
      `log.dirs=broker-${id}`,
      `zookeeper.connect=127.0.0.1:${port}`,
      'log.flush.interval.messages=1',
      'offsets.topic.num.partitions=1',
      'offsets.topic.replication.factor=2',
      'group.initial.rebalance.delay.ms=0',
    ];
    return project.start(['kafka-server-start', project.write(`${id}.properties`, settings.join('\n'))]);
  };
  const start = (...ids: number[]) => Promise.all(ids.map(startBroker));

  const brokers = await start(1, 2, 3);
  const bootstrap = `127.0.0.1:${port + 1}`;
  await until(async () => (await describeQuorum(bootstrap))?.voters.length === 3);
  const orders = new ReplicatedOrders(securedClient(bootstrap, {}));
  await orders.create({ minIsr });
  // Broker 3 dies last, so it is still the leader of its partition.
  await Promise.all(brokers.map((broker) => broker.stop('SIGKILL')));
  return { project, orders, start };
}

test('a broker that returns with an empty directory replicates the records of the others', async () => {
  const { project, orders, start } = await killedCluster(2);
  rmSync(join(project.path, 'broker-3'), { recursive: true });
  await start(1, 2, 3);
  await orders.untilInSync();
  await orders.expectAll();
});

test('two of three brokers serve every record with min.insync.replicas=2', async () => {
  const { orders, start } = await killedCluster(2);
  await start(1, 2);
  await orders.untilInSync(2);
  await orders.expectAll();
});

test('with min.insync.replicas=1, a warning names the missing broker and a command that elects without it', async () => {
  const { project, orders, start } = await killedCluster(1);
  const brokers = await start(1, 2);
  const warning = () => /^.*"partitions have no leader.*$/m.exec(brokers.map((each) => each.output()).join('\n'))?.[0];
  await expect.poll(warning, { timeout: 60_000 }).toBeDefined();
  const { waitingFor, command } = JSON.parse(warning());
  expect(String(waitingFor)).toBe('3');

  const election = project.spawn(command.replace(/^(npx )?ottla /, '').split(' '));
  expect(await election.exited, election.output()).toBe(0);
  await orders.untilInSync(2);
  await orders.expectAll();
});
