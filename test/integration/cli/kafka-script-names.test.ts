// kafka-run-class, kafka-server-stop, the old election tool, and the scripts that only give advice.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { MISSING_SCRIPTS } from '../../../src/cli/kafka-tools/missing-scripts.ts';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { namesKafkaTool } from '../../../src/cli/kafka-tools/tool-names.ts';
import { TOOLS } from '../../../src/cli/kafka-tools/tools.ts';
import type * as RunningBrokers from '../../../src/cli/running-brokers.ts';
import { runningInstances } from '../../../src/cli/running-brokers.ts';
import { Broker } from '../../../src/index.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePort, repositoryPath, run, temporaryFolder } from '../../support/processes.ts';

/** kafka-server-stop must see only the brokers of this file, because other tests run theirs at the same time. */
const ownPids = vi.hoisted(() => new Set<number>());
vi.mock('../../../src/cli/running-brokers.ts', async (importOriginal) => {
  const original = await importOriginal<typeof RunningBrokers>();
  return { ...original, runningInstances: () => original.runningInstances(({ pid }) => ownPids.has(pid)) };
});

const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders', partitions: 1 }] });
const folder = temporaryFolder('script-names');
afterAll(async () => {
  await broker.stop();
  folder.remove();
});

const argsOf = (line: string): string[] => line.replace('@', broker.bootstrapServers).split(' ');

async function inProcess(line: string) {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const exitCode = await runTool(argsOf(line), { stdin, stdout, stderr }, async () => 1);
  return {
    exitCode,
    stdout: String(stdout.read(stdout.readableLength) ?? ''),
    stderr: String(stderr.read(stderr.readableLength) ?? ''),
  };
}

const failure = (text: string) => ({ exitCode: 1, stdout: '', stderr: expect.stringContaining(text) });

async function startServer(nodeId: number) {
  const file = join(folder.path, `${nodeId}.properties`);
  const [port, controllerPort] = [await freePort(), await freePort()];
  writeFileSync(
    file,
    `process.roles=broker,controller
     listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}
     controller.listener.names=CONTROLLER
     controller.quorum.voters=${nodeId}@127.0.0.1:${controllerPort}
     log.dirs=${join(folder.path, `data-${nodeId}`).replaceAll('\\', '/')}`,
  );
  const args = [ottlaMainPath(), 'kafka-run-class', 'kafka.Kafka', file, '--override', `node.id=${nodeId}`];
  const child = spawn(process.execPath, args, { stdio: 'ignore' });
  const exit = once(child, 'exit');
  ownPids.add(child.pid!);
  onTestFinished(() => void child.kill('SIGKILL'));
  const state = async () => (await runningInstances()).find(({ pid }) => pid === child.pid)?.state;
  await expect.poll(state, { timeout: 60_000 }).toBe('serving');
  return { exit, state };
}

test.skipIf(process.platform === 'win32')(
  'the image links every script, and the CLI knows every link (needs Bash)',
  () => {
    const [list] = /^commands=\(.*?^\)/ms.exec(readFileSync(join(repositoryPath, 'image/install.sh'), 'utf8'))!;
    const linked = execFileSync('bash', ['-c', `${list}\necho -n \${commands[*]}`], { encoding: 'utf8' }).split(' ');
    const scripts = [
      ...Object.keys(TOOLS).filter((name) => name.startsWith('kafka-')),
      ...Object.keys(MISSING_SCRIPTS),
    ];
    expect(linked).toEqual(expect.arrayContaining(scripts));
    expect(linked.filter((name) => !namesKafkaTool(name))).toEqual([]);
  },
);

test.each([
  ['kafka-transactions.sh list', 'ottla transactions'],
  ['connect-standalone', 'image that has Java'],
  ['zookeeper-shell localhost:2181 ls /brokers/ids', 'ottla cluster'],
  ['kafka-run-class kafka.tools.DumpLogSegments --files a.log', 'does not implement kafka-dump-log'],
  ['kafka-run-class com.example.TopicCommand --list', 'has no JVM'],
  ['kafka-run-class -daemon kafka.admin.TopicCommand --list', 'does not implement -daemon'],
  ['kafka-reassign-partitions --generate --broker-list 1,2 --zookeeper=', 'names no ZooKeeper address'],
  ['kafka-reassign-partitions --bootstrap-server @ --list --throttle 1', "can't be used with"],
])('%s fails with advice', async (line, text) => {
  expect(await inProcess(line)).toEqual(failure(text));
});

test.each([
  ['kafka.tools.GetOffsetShell --broker-list @ --topic orders --time -1', 0, 'orders:0:0\n'],
  ['org.apache.kafka.tools.TopicCommand --bootstrap-server @ --list', 0, 'orders\n'],
  ['kafka.admin.TopicCommand --bootstrap-server @ --create --topic orders', 1, expect.any(String)],
])('kafka-run-class %s', { timeout: 60_000 }, async (line, exitCode, stdout) => {
  const result = await run(process.execPath, [ottlaMainPath(), 'kafka-run-class.sh', ...argsOf(line)]);
  expect(result).toMatchObject({ exitCode, stdout });
});

test('the old election tool takes all partitions, or those of a file', async () => {
  const line = 'kafka-preferred-replica-election --bootstrap-server @';
  expect(await inProcess(line)).toEqual({ exitCode: 0, stdout: '', stderr: '' });
  const file = join(folder.path, 'partitions.json');
  writeFileSync(file, '{"partitions":[{"topic":"orders","partition":0}]}');
  expect(await inProcess(`${line} --path-to-json-file ${file}`)).toMatchObject({
    exitCode: 0,
    stdout: 'Preferred replica already elected for partitions orders-0\n',
  });
});

test.skipIf(process.platform === 'win32')(
  'kafka-server-stop stops one node, or all (needs signals)',
  { timeout: 180_000 },
  async () => {
    const [first, second] = [await startServer(1), await startServer(2)];
    expect(await inProcess('kafka-server-stop --node-id=3')).toMatchObject({ exitCode: 0, stdout: '' });
    expect(await inProcess('kafka-server-stop --process-role=broker')).toMatchObject({ exitCode: 0, stdout: '' });
    expect(await inProcess('kafka-server-stop --node-id=1')).toEqual({ exitCode: 0, stdout: '', stderr: '' });
    expect(await first.exit).toEqual([0, null]);
    expect(await second.state()).toBe('serving');
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('SIGNAL', 'nonsense');
    expect(await inProcess('kafka-server-stop')).toEqual(failure('SIGNAL must name a signal'));
    vi.stubEnv('SIGNAL', 'KILL');
    expect(await inProcess('kafka-server-stop --process-role=controller,broker')).toMatchObject({ exitCode: 0 });
    expect(await second.exit).toEqual([null, 'SIGKILL']);
    const third = await startServer(3);
    expect(await inProcess('kafka-server-stop')).toMatchObject({ exitCode: 0 });
    expect(await third.exit).toEqual([null, 'SIGKILL']);
    expect(await inProcess('kafka-server-stop')).toMatchObject({ exitCode: 1, stdout: 'No kafka server to stop\n' });
  },
);
