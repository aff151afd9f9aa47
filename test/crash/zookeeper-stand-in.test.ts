// Brokers with ZooKeeper-era configurations meet at the stand-in. Each runs as a process of the built CLI.
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runningInstances } from '../../src/cli/running-brokers.ts';
import { brokersAt, expectRoundTrip, UserProject, withAdmin } from '../support/clusters/user-project.ts';
import { freePort, repositoryPath } from '../support/processes.ts';
import { until } from '../support/until.ts';

class Tutorial extends UserProject {
  readonly ports = new Map<string, number>();

  async standIn(port: number, ...lines: string[]) {
    const file = this.write(`zookeeper-${port}.properties`, [`clientPort=${port}`, ...lines].join('\n'));
    const running = this.spawn(['zookeeper-server-start.sh', file]);
    await until(() => running.output().includes('listens on') || running.child.exitCode !== null);
    return running;
  }

  /** Returns the arguments that start the broker whose directory is `name`. */
  async broker(name: string, zooKeeper: string, ...lines: string[]) {
    const port = this.ports.get(name) ?? (await freePort());
    this.ports.set(name, port);
    const settings = [`listeners=PLAINTEXT://127.0.0.1:${port}`, `log.dirs=${name}`, `zookeeper.connect=${zooKeeper}`];
    const small = ['offsets.topic.num.partitions=3', 'transaction.state.log.num.partitions=3'];
    return ['kafka-server-start.sh', this.write(`${name}.properties`, [...settings, ...small, ...lines].join('\n'))];
  }

  async command(line: string) {
    const running = this.spawn(line.split(' '));
    return { exitCode: await running.exited, output: running.output() };
  }

  clusterIdOf(name: string) {
    return /cluster.id=(.*)/.exec(readFileSync(join(this.path, name, 'meta.properties'), 'utf8'))[1];
  }

  async idsAt(name: string) {
    return (await brokersAt(this.ports.get(name))).map((broker) => Number.parseInt(broker, 10));
  }

  async createTopic(name: string, topic: string) {
    const line = `kafka-topics --bootstrap-server 127.0.0.1:${this.ports.get(name)} --create --topic ${topic}`;
    expect(await this.command(line)).toMatchObject({ exitCode: 0 });
  }

  async votersAt(name: string) {
    const { output } = await this.command(`cluster --json --bootstrap 127.0.0.1:${this.ports.get(name)}`);
    return JSON.parse(output).controllers;
  }
}

async function say(port: number, text: string) {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  let response = '';
  socket.on('data', (chunk) => (response += chunk)).write(text);
  await new Promise((resolve) => socket.on('close', resolve));
  return response;
}

test('brokers that start together form one cluster, which outlives the stand-in and kill -9 of all', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const zooKeeper = `localhost:${port}`;
  const names = ['a', 'b', 'c', 'd'];
  const start = async (name: string) =>
    project.start(await project.broker(name, zooKeeper), { KAFKA_CREATE_TOPICS: 'events:3:3' });
  const standIn = await project.standIn(port);
  let brokers = await Promise.all(names.map(start));
  expect(new Set(names.map((name) => project.clusterIdOf(name))).size).toBe(1);
  await expect.poll(() => project.idsAt('a'), { timeout: 60_000 }).toEqual([1001, 1002, 1003, 1004]);
  await expect.poll(() => project.votersAt('a'), { timeout: 60_000 }).toEqual([1001, 1002, 1003]);
  expect(brokers.map((broker) => broker.output()).join('')).not.toMatch(/runs alone|"level":"error"/);
  await expectRoundTrip(project.ports.get('a'), { inTransaction: true });
  const described = await project.command(
    `kafka-topics.sh --zookeeper ${zooKeeper} --describe --topic __consumer_offsets`,
  );
  expect(described).toMatchObject({ exitCode: 0, output: expect.stringContaining('ReplicationFactor: 3') });
  expect(await project.command(`cub kafka-ready -z ${zooKeeper} 4 30`)).toMatchObject({ exitCode: 0 });

  const fourth = brokers.find((broker) => /node id +1004/.test(broker.output()));
  // kafka-server-stop selects by this record. It is not run here, because it would also stop the brokers of other tests.
  expect((await runningInstances(({ pid }) => pid === fourth.child.pid))[0].processRoles).toEqual(['broker']);

  await Promise.all([standIn, ...brokers].map((each) => each.stop('SIGKILL')));
  // Another program takes a voter's controller port in the meantime.
  const [{ controller }] = JSON.parse(readFileSync(join(project.path, 'a/ottla-peers.json'), 'utf8')).peers;
  const squatter = createServer((socket) => socket.destroy()).listen(controller.port, '127.0.0.1');
  onTestFinished(() => void squatter.close());
  brokers = await Promise.all(names.map(start));
  await expectRoundTrip(project.ports.get('b'), { values: ['d'] });

  // The running brokers must be found by a stand-in that knows nothing, and a voter may lose its disk.
  const voter = names[brokers.findIndex((broker) => /node id +1001/.test(broker.output()))];
  await brokers[names.indexOf(voter)].stop('SIGKILL');
  const clusterId = project.clusterIdOf(voter);
  rmSync(join(project.path, voter), { recursive: true });
  await project.standIn(port);
  await project.start(await project.broker(voter, zooKeeper, 'broker.id=1001'));
  expect(project.clusterIdOf(voter)).toBe(clusterId);
  await expectRoundTrip(project.ports.get(voter), { values: ['e'] });
});

test("the manual's opening example runs as pasted", async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const page = readFileSync(join(repositoryPath, 'docs/migrate/zookeeper.md'), 'utf8');
  project.write('config/zookeeper.properties', `clientPort=${port}`);
  for (const name of ['server', 'server-1']) {
    project.write(
      `config/${name}.properties`,
      `listeners=PLAINTEXT://127.0.0.1:0\nlog.dirs=${name}\nzookeeper.connect=localhost:${port}`,
    );
  }
  const pids = [];
  onTestFinished(async () => {
    for (const pid of pids) process.kill(pid, 'SIGKILL');
  });
  for (const line of /```sh\n(.*?)\n```/s.exec(page)[1].replace('2181', port).split('\n')) {
    // On a starved machine, a command can overtake a broker's process. The brokers have still not registered here.
    if (pids.length === 3) await until(async () => (await say(port, 'dump')).includes('1002'));
    const { exitCode, output } = await project.command(line.replace('ottla ', ''));
    pids.push(...(output.match(/(?<=process )\d+/g) ?? []).map(Number));
    expect(exitCode, output).toBe(0);
  }
});

test('a single broker works with the default replication factors, and each chroot has its own cluster', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  await project.standIn(port);
  const [a, b] = [`127.0.0.1:${port}/a`, `127.0.0.1:${port}/b/`];
  await Promise.all([
    project.start(await project.broker('a', a, 'broker.id=0')),
    project.start(await project.broker('b', b, 'broker.id=0')),
  ]);
  expect(project.clusterIdOf('a')).not.toBe(project.clusterIdOf('b'));
  await expectRoundTrip(project.ports.get('a'), { inTransaction: true });
  expect(await project.command(`kafka-topics --list --zookeeper ${a}`)).toMatchObject({
    output: expect.stringContaining('events'),
  });
  expect(await project.command(`kafka-topics --list --zookeeper ${b}`)).toMatchObject({
    exitCode: 0,
    output: expect.not.stringContaining('events'),
  });
  expect(await say(port, 'dump')).toMatch(/\/b\/brokers\/ids\/0/);

  const [duplicate, early] = await Promise.all([
    project.refusal(await project.broker('c', a, 'broker.id=0')),
    project.command(`kafka-configs --zookeeper 127.0.0.1:${port} --describe --entity-type users`),
  ]);
  expect(duplicate).toContain('broker 0 is already running');
  expect(existsSync(join(project.path, 'c'))).toBe(false);
  expect(early).toMatchObject({
    exitCode: 1,
    output: expect.stringMatching(/No broker is running.*\n.*--bootstrap-server/),
  });
});

test('brokers that each name another server of an ensemble form one cluster', async () => {
  const project = new Tutorial();
  const ports = [await freePort(), await freePort(), await freePort()];
  const servers = [];
  for (const index of ports.keys()) servers.push(`server.${index + 1}=127.0.0.1:${await freePort()}:3888`);
  await Promise.all(
    ports.map((port, index) => {
      project.write(`zookeeper-${index}/myid`, `${index + 1}\n`);
      return project.standIn(port, `dataDir=zookeeper-${index}`, ...servers);
    }),
  );
  await Promise.all(
    ports.map(async (port, id) =>
      project.start(await project.broker(`b${id}`, `localhost:${port}`, `broker.id=${id}`)),
    ),
  );
  await expect.poll(() => project.idsAt('b0'), { timeout: 60_000 }).toEqual([0, 1, 2]);
});

test("the controller listener has the inter-broker listener's login, and --zookeeper grants nothing", async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  // Only the inter-broker listener's section lets the brokers log in.
  const jaas = `inner.KafkaServer { ${module} username="node" password="n" user_node="n"; };\nKafkaServer { ${module} user_anna="a"; };`;
  const variables = { KAFKA_OPTS: `-Djava.security.auth.login.config=${project.write('jaas.conf', jaas)}` };
  await project.standIn(port);
  const innerPorts = [await freePort(), await freePort()];
  const lines = (id: number, mechanism: string) => [
    `broker.id=${id}`,
    `listeners=INNER://127.0.0.1:${innerPorts[id] ?? 0}`,
    'listener.security.protocol.map=INNER:SASL_PLAINTEXT',
    'inter.broker.listener.name=INNER',
    'listener.name.inner.sasl.enabled.mechanisms=PLAIN',
    `sasl.mechanism.inter.broker.protocol=${mechanism}`,
  ];
  const args = (id: number, mechanism = 'PLAIN') =>
    project.broker(`b${id}`, `localhost:${port}`, ...lines(id, mechanism));
  await Promise.all([0, 1].map(async (id) => project.start(await args(id), variables)));
  const login = (name: string, password: string) =>
    project.write(
      `${name}.properties`,
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${module} username="${name}" password="${password}";`,
    );
  const create = `kafka-topics --zookeeper localhost:${port} --create --topic t --replication-factor 2`;
  expect(await project.command(create)).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining('grants no access'),
  });
  expect(await project.command(`${create} --command-config ${login('node', 'n')}`)).toMatchObject({ exitCode: 0 });
  const { controller } = JSON.parse(readFileSync(join(project.path, 'b0/ottla-peers.json'), 'utf8'));
  const asAnna = `kafka-broker-api-versions --bootstrap-server 127.0.0.1:${controller.port} --command-config ${login('anna', 'a')}`;
  expect(await project.command(asAnna)).toMatchObject({
    exitCode: 1,
    output: expect.stringMatching(/invalid|password/i),
  });
  expect(await project.refusal(await args(2, 'GSSAPI'), variables)).toMatch(/cannot join.*is GSSAPI/);
});

test('brokers with a login restart on ./data if their files name the host of each peer', async () => {
  const [projects, port] = [[new Tutorial(), new Tutorial()], await freePort()];
  await projects[0].standIn(port);
  const args = (id: number) => {
    const lines = [
      `broker.id=${id}`,
      `zookeeper.connect=localhost:${port}/kafka`,
      'listeners=SASL_PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol=SASL_PLAINTEXT',
      'sasl.enabled.mechanisms=PLAIN',
      'sasl.mechanism.inter.broker.protocol=PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
    ];
    return ['kafka-server-start.sh', projects[id].write('server.properties', lines.join('\n'))];
  };
  for (let round = 0; round < 2; round++) {
    const first = await projects[0].start(args(0));
    await (await projects[1].start(args(1))).stop();
    await first.stop();
  }

  const peers = readFileSync(join(projects[1].path, 'data/ottla-peers.json'), 'utf8');
  projects[1].write('data/ottla-peers.json', peers.replaceAll('127.0.0.1', 'other.invalid'));
  expect(await projects[1].refusal(args(1))).toMatch(/other\.invalid.*--override log\.dirs=\.\/data/);
});

test('a directory that ran alone still does, and a second broker is refused', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const args = await project.broker('a', `localhost:${port}`, 'broker.id=1', 'default.replication.factor=3');
  const first = await project.start(args);
  expect(first.output()).toMatch(/runs alone.*ottla zookeeper-server-start/);
  await first.stop();
  await project.standIn(port);
  await project.start(args);
  await expectRoundTrip(project.ports.get('a'));
  expect(await project.command(`kafka-topics --list --zookeeper :${port}`)).toMatchObject({ exitCode: 0 });
  expect(await project.refusal(await project.broker('b', `localhost:${port}`, 'broker.id=2'))).toMatch(
    /broker 1 runs alone: its data directory was formatted without the stand-in/,
  );
});

test('brokers wait for a late stand-in, and the first of two works without the second', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const args = (id: number) => project.broker(`b${id}`, `localhost:${port}`, `broker.id=${id}`);
  let first = project.spawn(await args(1));
  await until(() => first.output().includes("waiting up to 5 s for ZooKeeper's stand-in"));
  await project.standIn(port);
  await until(() => first.output().includes('speaking Apache Kafka'));
  const second = await project.start(await args(2));
  expect(await project.idsAt('b1')).toEqual([1, 2]);
  expect(await project.refusal(await project.broker('b3', `localhost:${port}`, 'broker.id=3', 'log.dirs=b1'))).toMatch(
    /b1.*(lock|in use)/,
  );
  expect(await project.votersAt('b1')).toEqual([1]);
  await second.stop('SIGKILL');
  await project.createTopic('b1', 'without-the-second');
  await first.stop('SIGKILL');
  first = await project.start(await args(1));
  await project.createTopic('b1', 'after-a-restart');

  // The emptied sole voter starts first. It founds no second cluster, and is refused when the other broker returns.
  await first.stop('SIGKILL');
  rmSync(join(project.path, 'b1'), { recursive: true });
  const emptied = project.spawn(await args(1));
  await until(() => /waiting up to 30 s.*brokers? 2/.test(emptied.output()));
  const waiting = project.spawn(await args(2));
  expect(await emptied.exited).toBe(1);
  expect(emptied.output()).toContain('broker 1 was the only voter and has lost its data');
  expect(existsSync(join(project.path, 'b1'))).toBe(false);
  await until(() => waiting.output().includes('waiting for a majority of the voters 1,'));
  await waiting.stop('SIGKILL');
  rmSync(join(project.path, 'b2/ottla-peers.json'));
  expect(await project.refusal(await args(2))).toContain('it also needs its ottla-peers.json');
});

test('recreated brokers without ids replace the voters, and a replaced voter returns as a broker', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  await project.standIn(port);
  const start = async (name: string) => project.start(await project.broker(name, `localhost:${port}`));
  const brokers = [await start('a'), await start('b'), await start('c')];
  expect(await project.votersAt('a')).toEqual([1001, 1002, 1003]);
  await withAdmin(project.ports.get('a'), (admin) =>
    admin.createTopics({ topics: [{ topic: 'kept', replicaAssignment: [{ partition: 0, replicas: [1001] }] }] }),
  );
  await project.command(`produce kept first --bootstrap 127.0.0.1:${project.ports.get('a')}`);
  for (const [index, name] of ['d', 'e', 'f'].entries()) {
    await brokers[index].stop('SIGKILL');
    // The next broker is killed at the first sign that this one serves, which comes before its banner.
    brokers[index] = project.spawn(await project.broker(name, `localhost:${port}`));
    await until(() => /"serving"|cannot join/.test(brokers[index].output()));
    expect(brokers[index].output()).not.toContain('cannot join');
  }
  expect(await project.votersAt('f')).toEqual([1004, 1005, 1006]);
  await project.createTopic('f', 'after-three-replacements');

  // It knows none of the present voters.
  await start('a');
  expect(
    await project.command(`consume kept --until-end --bootstrap 127.0.0.1:${project.ports.get('a')}`),
  ).toMatchObject({
    output: expect.stringContaining('first'),
  });
  expect(await project.votersAt('a')).toEqual([1004, 1005, 1006]);
});

test('a real ZooKeeper receives one srvr, and the broker runs alone', async () => {
  const received = [];
  const server = createServer((socket) =>
    socket.on('data', (chunk) => {
      received.push(String(chunk));
      socket.end('Zookeeper version: 3.8.4\nMode: standalone\n');
    }),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const [project, zooKeeper] = [new Tutorial(), `127.0.0.1:${server.address().port}`];
  const broker = await project.start(await project.broker('a', zooKeeper));
  expect(broker.output()).toContain('runs alone');
  await withAdmin(project.ports.get('a'), (admin) => admin.listTopics());
  expect(received).toEqual(['srvr']);
  expect(await project.command(`kafka-topics --list --zookeeper ${zooKeeper}`)).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining("is not Ottla's stand-in"),
  });
});

test('the stand-in responds to health checks, survives bad input, and refuses security that it cannot enforce', async () => {
  const [project, port] = [new Tutorial(), await freePort()];
  const standIn = await project.standIn(port);
  for (const text of [
    'otla{"chroot":1}\n',
    `otla${'x'.repeat(20_000)}`,
    'otla{"chroot":"","broker":{}}\n',
    '\0\0\0-',
  ]) {
    expect(await say(port, text)).toBe('');
  }
  expect(await say(port, 'ruok\n')).toBe('imok');
  expect(await say(port, 'srvr')).toMatch(/stand-in.*\nMode: standalone/);
  expect(await project.command(`cub zk-ready localhost:${port} 30`)).toMatchObject({ exitCode: 0 });
  await until(() => standIn.output().includes('a ZooKeeper client connected'));
  expect((await project.standIn(port)).output()).toContain('already in use');
  expect((await project.standIn(0, 'sessionRequireClientSASLAuth=true')).output()).toContain('cannot be enforced');
  await standIn.stop();
  expect(await standIn.exited).toBe(0);
  expect(await project.command(`cub zk-ready localhost:${port} 1`)).toMatchObject({ exitCode: 1 });
});
