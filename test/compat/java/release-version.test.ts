// The feature levels of Apache Kafka 4.4, as its own tools set them.

import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { CliProcess } from '../../release/cli-process.ts';
import { expectAllOnce, kafkajsClient, kafkajsLoad, PARTITIONS } from '../../support/clients/cluster-loads.ts';
import { finalizedLevels, LEVELS_OF, sendOnce } from '../../support/clients/feature-levels.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost, type ToolName } from './tool-host.ts';

const toolchain = await prepareJava();
const PATIENCE = { timeout: 120_000 };

function newFolder(): string {
  const folder = temporaryFolder('release');
  onTestFinished(() => folder.remove());
  return folder.path;
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the feature levels of Apache Kafka 4.4', toolchain), () => {
  let tools: ToolHost;

  beforeAll(() => {
    tools = new ToolHost(toolsOf(toolchain));
  });

  afterAll(() => tools.stop());

  async function run(tool: ToolName, ...args: string[]): Promise<void> {
    const { exitCode, stdout, stderr } = await tools.run(tool, args);
    expect(exitCode, stdout + stderr).toBe(0);
  }

  test('kafka-features upgrades three brokers under load', async () => {
    const start = ['--host', '127.0.0.1', '--port', '0', '--brokers', '3', '--data-dir', newFolder()];
    await using cli = new CliProcess([...start, '--topic', `load:${PARTITIONS}:3`]);
    const bootstrap = await cli.bootstrapServers(3);
    expect(await finalizedLevels(bootstrap)).toMatchObject(Array(3).fill(LEVELS_OF['4.3']));
    const load = await kafkajsLoad(bootstrap, 'load');
    try {
      await expect.poll(() => load.acknowledged.length, PATIENCE).toBeGreaterThan(0);
      // The first command is the one that Ottla's error messages recommend.
      await run('kafka-features', '--bootstrap-server', bootstrap, 'upgrade', '--feature', 'metadata.version=32');
      await run('kafka-features', '--bootstrap-server', bootstrap, 'upgrade', '--release-version', '4.4');
      await expect.poll(() => finalizedLevels(bootstrap), PATIENCE).toMatchObject(Array(3).fill(LEVELS_OF['4.4']));
      const before = load.acknowledged.length;
      await expect.poll(() => load.acknowledged.length, PATIENCE).toBeGreaterThan(before + PARTITIONS);
    } finally {
      await load.stop();
    }
    await expectAllOnce(kafkajsClient(bootstrap), load);
  });

  test.each([1, 2])('--release-version formats a new directory for %i broker(s)', async (brokers) => {
    const place = ['--host', '127.0.0.1', '--port', '0', '--brokers', String(brokers), '--data-dir', newFolder()];
    await using cli = new CliProcess([...place, '--release-version', '4.4']);
    const levels = await finalizedLevels(await cli.bootstrapServers(brokers));
    expect(levels).toMatchObject(Array(brokers).fill(LEVELS_OF['4.4']));
  });

  test('a directory that kafka-storage has formatted opens with its levels and its users', async () => {
    const folder = newFolder();
    const config = `${folder}/server.properties`;
    const controller = `127.0.0.1:${await freePort()}`;
    const settings = [
      'node.id=1',
      'process.roles=broker,controller',
      `listeners=PLAINTEXT://127.0.0.1:${await freePort()},CONTROLLER://${controller}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.bootstrap.servers=${controller}`,
      `log.dirs=${folder}/data`,
    ];
    writeFileSync(config, settings.join('\n'));
    const user = 'SCRAM-SHA-256=[name=alice,password=secret]';
    await run('kafka-storage', 'format', '-c', config, '-t', 'hloYyovRSj-Y0Z7LtQuJ3A', '-s', '-S', user);
    await using cli = new CliProcess(['start', config, '--no-format']);
    const bootstrap = await cli.bootstrapServers();
    expect(await finalizedLevels(bootstrap)).toMatchObject([LEVELS_OF['4.4']]);
    const described = await sendOnce(bootstrap, 'DescribeUserScramCredentials', 0, { users: null });
    expect(described['results']).toMatchObject([{ user: 'alice', errorCode: 0 }]);
  });
});
