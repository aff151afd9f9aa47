// Another program, such as `git clean`, deletes the data of running brokers.
// Windows cannot rename a folder that has open files, so these tests are skipped there.
import { cpSync, existsSync, readdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker, connect } from '../../src/index.ts';
import { describeQuorum } from '../support/clusters/process-cluster.ts';
import { repositoryPath, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const BUNDLE = join(repositoryPath, 'dist/bundle');
const remove = (path) => rmSync(path, { recursive: true, maxRetries: 3 });
const visibleIn = (path) => readdirSync(path).filter((name) => !name.startsWith('.'));

function project() {
  const { path, remove } = temporaryFolder('deleted-directory');
  onTestFinished(remove);
  return { path, data: join(path, 'data') };
}

async function start(flags, bundle = BUNDLE) {
  const lines = [];
  const cli = startProcess(process.execPath, [join(bundle, 'main.cjs'), ...flags], {
    onStdoutLine: (line) => line.startsWith('{') && lines.push(JSON.parse(line)),
  });
  onTestFinished(() => cli.stop());
  const last = (msg, node?) => lines.findLast((line) => line.msg === msg && line.node === node);
  const ready = flags.includes('--brokers=3') ? 'the cluster serves' : 'serving';
  await until(() => last(ready) !== undefined || cli.child.exitCode !== null);
  return {
    ...cli,
    last,
    connect: () => connect(last(ready).bootstrapServers.split(',')[0]),
    async expectToEnd(text) {
      await expect.poll(() => cli.child.exitCode).toBe(1);
      await cli.exited;
      expect(cli.output()).toContain(text);
      expect(cli.output()).not.toContain('    at ');
    },
  };
}

describe.skipIf(process.platform === 'win32')('a single broker', () => {
  test('ends while it is idle, and does not create its directory again', async () => {
    const { data } = project();
    const broker = await start(['--port=0', `--data-dir=${data}`]);
    remove(data);
    await broker.expectToEnd(`${data} was deleted`);
    expect(existsSync(data)).toBe(false);
  });

  test.each(['orders', 'new'])('acknowledges no write to the topic %s after `rm -r data/*`', async (topic) => {
    const { data } = project();
    const flags = ['--port=0', `--data-dir=${data}`, '--topic=orders:9'];
    const broker = await start(flags);
    const kafka = await broker.connect();
    await kafka.produce('orders', [{ value: 'a' }]);
    for (const name of visibleIn(data)) remove(join(data, name));
    // The last check is trusted for 10 ms.
    await new Promise((resolve) => setTimeout(resolve, 20));
    await expect(kafka.produce(topic, [{ value: 'b' }])).rejects.toThrow();
    await broker.expectToEnd(`${data} was deleted`);
    expect(broker.output().split('was deleted').length).toBeLessThan(9);
    expect(visibleIn(data)).toEqual([]);
    expect((await start(flags)).last('serving')).toBeDefined();
  });

  test('keeps its records if only meta.properties is lost, and starts once that is restored', async () => {
    const { path, data } = project();
    const flags = ['--port=0', `--data-dir=${data}`];
    const broker = await start(flags);
    await (await broker.connect()).produce('orders', [{ value: 'a' }]);
    renameSync(join(data, 'meta.properties'), join(path, 'kept'));
    await broker.expectToEnd('has lost its meta.properties');
    await (await start(flags)).expectToEnd('is missing, but the directory holds data');
    renameSync(join(path, 'kept'), join(data, 'meta.properties'));
    expect(await (await (await start(flags)).connect()).records('orders')).toMatchObject([{ value: Buffer.from('a') }]);
  });

  test('survives the loss of one of its log directories, but not that of a separate metadata.log.dir', async () => {
    const { path, data } = project();
    const [second, metadata] = [join(path, 'second'), join(path, 'metadata')];
    const settings = [`log.dirs=${data},${second}`, `metadata.log.dir=${metadata}`];
    const flags = ['--port=0', ...settings.map((each) => `--override=${each}`)];
    const broker = await start(flags);
    remove(second);
    await expect.poll(broker.output).toContain(`${second} was deleted`);
    await (await broker.connect()).produce('orders', [{ value: 'a' }]);
    remove(metadata);
    await broker.expectToEnd(`${metadata} was deleted`);
    expect(visibleIn(path)).toEqual(['data']);
    await (await start(flags)).expectToEnd(`To start without any data, move ${data}`);
  });
});

describe.skipIf(process.platform === 'win32')('a supervisor', () => {
  const flagsOf = (data) => ['--brokers=3', '--port=0', `--data-dir=${data}`];

  test('ends with its brokers when their data is deleted, and a new start works', async () => {
    const { path, data } = project();
    const cluster = await start(flagsOf(data));
    renameSync(data, join(path, 'trash'));
    await cluster.expectToEnd('ottla: The cluster cannot recover');
    for (const node of [1, 2, 3]) {
      expect(() => process.kill(cluster.last('a broker is started', node).processId, 0)).toThrow('ESRCH');
    }
    expect(existsSync(data)).toBe(false);
    expect((await start(flagsOf(data))).last('the cluster serves')).toBeDefined();
  });

  test('ends if a new cluster has taken the place of its data', async () => {
    const { path, data } = project();
    const cluster = await start(flagsOf(data));
    process.kill(cluster.pid, 'SIGSTOP');
    renameSync(data, join(path, 'trash'));
    await start(flagsOf(data));
    process.kill(cluster.pid, 'SIGCONT');
    await cluster.expectToEnd('ottla: The cluster cannot recover');
  });

  test('ends if a directory is lost before a new one has become a voter, and a start says why', async () => {
    const { path, data } = project();
    const cluster = await start(flagsOf(data));
    const first = cluster.last('a broker is started', 1);
    renameSync(join(data, 'broker-1'), join(path, 'first'));
    await until(() => cluster.last('a broker is started', 1) !== first);
    // Without these two, nothing can commit a change of the voters.
    const [second, third] = [2, 3].map((node) => cluster.last('a broker is started', node).processId);
    for (const pid of [second, third]) process.kill(pid, 'SIGSTOP');
    await until(() => existsSync(join(data, 'broker-1/meta.properties')));
    renameSync(join(data, 'broker-2'), join(path, 'second'));
    process.kill(second, 'SIGKILL');
    await cluster.expectToEnd('ottla: The cluster cannot recover');

    // The new directory had time to replicate the metadata log.
    const log = (member) => join(data, member, '__cluster_metadata-0');
    cpSync(log('broker-3'), log('broker-1'), { recursive: true });
    const files = () =>
      readdirSync(data, { recursive: true })
        .filter((name) => !name.startsWith('.lock'))
        .sort();
    const before = files();
    await (await start(flagsOf(data))).expectToEnd(`${join(data, 'broker-1')}, ${join(data, 'broker-2')}. If you need`);
    expect(files()).toEqual(before);
    renameSync(join(path, 'second'), join(data, 'broker-2'));
    expect((await start(flagsOf(data))).last('the cluster serves')).toBeDefined();
  });

  test('survives the replacement of two directories, one after the other, and starts again', async () => {
    const { path, data } = project();
    const cluster = await start(flagsOf(data));
    const third = cluster.last('the cluster serves').bootstrapServers.split(',')[2];
    const kafka = await connect(third);
    await kafka.createTopic('orders', { replicas: 3 });
    await kafka.produce('orders', [{ value: 'a' }]);
    for (const node of [1, 2]) {
      const voterId = async () =>
        (await describeQuorum(third))?.voters.find(({ replicaId }) => replicaId === node)?.replicaDirectoryId;
      const old = await until(voterId);
      renameSync(join(data, `broker-${node}`), join(path, `trash-${node}`));
      await until(async () => ![old, undefined].includes(await voterId()));
    }
    await cluster.stop();
    expect(await cluster.exited).toBe(0);
    expect(await (await (await start(flagsOf(data))).connect()).records('orders')).toHaveLength(1);
  });

  test("survives the loss of its program, cluster.json and one broker's directory", async () => {
    const { path, data } = project();
    const [bundle, away] = [join(path, 'bundle'), join(path, 'away')];
    cpSync(BUNDLE, bundle, { recursive: true, filter: (name) => !name.includes('.cache') });
    symlinkSync(join(repositoryPath, 'node_modules'), join(path, 'node_modules'));
    const cluster = await start(flagsOf(data), bundle);
    const kafka = await cluster.connect();
    await kafka.createTopic('orders', { replicas: 3 });
    await kafka.produce('orders', [{ value: 'a' }]);
    renameSync(bundle, away);
    remove(join(data, 'cluster.json'));
    renameSync(join(data, 'broker-3'), join(path, 'trash'));
    await expect.poll(cluster.output).toContain('Cannot find module');
    renameSync(away, bundle);
    // A broker logs that it serves before its supervisor learns of it, and accepts changes to it.
    await until(() =>
      kafka.heal(3).then(
        () => true,
        () => false,
      ),
    );
    expect(await kafka.records('orders')).toMatchObject([{ value: Buffer.from('a') }]);

    for (const node of [2, 3]) await kafka.kill(node);
    for (const node of [2, 3]) remove(join(data, `broker-${node}`));
    await expect(kafka.restart(2)).rejects.toThrow('The cluster cannot recover');
    expect(visibleIn(data)).toEqual(['broker-1']);
  });
});

describe.skipIf(process.platform === 'win32')('embedded brokers', () => {
  test.each([undefined, 3])('stop without a controlled shutdown (brokers: %s)', async (brokers) => {
    const { path, data } = project();
    const warnings = [];
    const logger = { warn: (message) => warnings.push(message) };
    const kafka = await Broker.start({ port: 0, dataDir: data, brokers, logger });
    await kafka.produce('orders', [{ value: 'a' }]);
    renameSync(data, join(path, 'trash'));
    await kafka.stop();
    expect(warnings.join()).not.toContain('controlled shutdown timed out');
    expect(existsSync(data)).toBe(false);
  });

  test('are not restarted without the data of their quorum', async () => {
    const { path, data } = project();
    const kafka = await Broker.start({ port: 0, dataDir: data, brokers: 3 });
    onTestFinished(() => kafka.stop());
    renameSync(data, join(path, 'trash'));
    await expect(kafka.restart(1)).rejects.toThrow('The cluster cannot recover');
    expect(existsSync(data)).toBe(false);
  });
});
