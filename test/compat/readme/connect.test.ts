// Follows the sections of docs/guides/connect.md on Kafka Connect and MirrorMaker. The only change to the text is that the ports are free ones.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { stepsOf } from '../../support/page-steps.ts';
import { freePort, repositoryPath, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { javaArguments, prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const toolchain = await prepareJava();
const sections = readFileSync(join(repositoryPath, 'docs/guides/connect.md'), 'utf8').split('\n## ');

/** Maven Central has Kafka's jars, but not its scripts. */
const MAIN_CLASSES: Record<string, string> = {
  '"$KAFKA_HOME"/bin/connect-distributed.sh': 'org.apache.kafka.connect.cli.ConnectDistributed',
  '"$KAFKA_HOME"/bin/connect-mirror-maker.sh': 'org.apache.kafka.connect.mirror.MirrorMaker',
};

function newFolder(): string {
  const folder = temporaryFolder('connect-page');
  onTestFinished(() => folder.remove());
  return folder.path;
}

async function startBroker(): Promise<string> {
  const broker = await Broker.start({ port: 0, dataDir: newFolder() });
  onTestFinished(() => broker.stop());
  return broker.bootstrapServers;
}

function shell(command: string, cwd = newFolder()): Promise<string> {
  const script = `npx() { shift; exec node "${ottlaMainPath()}" "$@"; }\n${command}`;
  const env = { ...process.env, KAFKA_HOME: cwd, no_proxy: '*' };
  return runOrThrow('bash', ['-c', script], { cwd, env, timeoutMs: 280_000 });
}

/** Returns the output of the section's last command. */
async function follow(title: string, addresses: Record<number, string>): Promise<string> {
  const java = await previousRelease(toolsOf(toolchain));
  const cwd = newFolder();
  symlinkSync(dirname(java.classPath.split(':')[0]!), join(cwd, 'libs'));
  const section = sections.find((text) => text.startsWith(`${title}\n`))!;
  let output = '';
  for (const step of stepsOf(
    section.replace(/localhost:(\d+)/g, (_, port) => addresses[port] ?? expect.unreachable(port)),
  )) {
    if (step.kind === 'file') writeFileSync(join(cwd, step.name), step.text);
    if (step.kind !== 'command') continue;
    const [program, ...args] = step.text.split(' ');
    const mainClass = MAIN_CLASSES[program!];
    if (mainClass === undefined) output = await shell(step.text, cwd);
    else {
      const server = startProcess('java', javaArguments(java, '384m', mainClass, args), { cwd });
      onTestFinished(async () => void (await server.stop('SIGKILL')));
    }
  }
  return output;
}

describe.skipIf(toolchain.kind === 'missing')(
  suiteTitle('the page on Connect', toolchain),
  { timeout: 600_000 },
  () => {
    test('a worker writes a file to a topic', async () => {
      const addresses = { 9092: await startBroker(), 8083: `127.0.0.1:${await freePort()}` };
      expect(await follow('Kafka Connect', addresses)).toBe('"hello"\n');
    });

    test('MirrorMaker replicates a topic, and creates none in the source', async () => {
      const source = await startBroker();
      await shell(`echo tea | npx ottla kafka-console-producer --bootstrap-server ${source} --topic orders`);
      expect(await follow('MirrorMaker 2', { 9092: await startBroker(), 9094: source })).toBe('tea\n');
      expect(await shell(`npx ottla kafka-topics --bootstrap-server ${source} --list --exclude-internal`)).toBe(
        'orders\n',
      );
    });
  },
);
