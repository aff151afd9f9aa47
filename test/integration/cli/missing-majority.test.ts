// What commands report when the brokers that are left have no majority of the controllers.
import { PassThrough } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { Broker } from '../../../src/index.ts';
import { clientCli } from '../../support/clients/client-cli.ts';

const MAJORITY = 'A majority of the controllers may be down';
const cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true });
afterAll(() => cluster.stop());
const { partitions } = await cluster.createTopic('orders', { partitions: 3, replicas: 3 });
const { brokers, activeController } = await cluster.describeCluster();
const survivor = brokers.find(({ nodeId }) => nodeId !== activeController)!;
// The addresses of the stopped brokers come last, so their errors are the last ones.
const address = [...new Set([survivor, ...brokers])].map(({ host, port }) => `${host}:${port}`).join(',');

async function tool(line: string, bootstrap = address) {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const args = [...line.split(' '), '--bootstrap-server', bootstrap];
  const exitCode = await runTool(args, { stdin, stdout, stderr }, async () => 1);
  return {
    exitCode,
    stdout: String(stdout.read(stdout.readableLength) ?? ''),
    stderr: String(stderr.read(stderr.readableLength) ?? ''),
  };
}

test('commands show what the live broker knows, and name the missing majority', async () => {
  expect(await tool('kafka-topics --describe')).toMatchObject({ exitCode: 0, stderr: '' });
  await cluster.kill(activeController!);
  await cluster.kill(brokers.find(({ nodeId }) => ![activeController, survivor.nodeId].includes(nodeId))!.nodeId);
  const [described, own, groups, alone] = await Promise.all([
    tool('kafka-topics --describe --topic orders'),
    clientCli('-b', address)('topics describe orders --json'),
    tool('kafka-consumer-groups --list --timeout 2000'),
    tool('kafka-topics --describe --topic orders', address.split(',')[0]),
  ]);
  expect(described).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(MAJORITY) });
  expect(described.stdout.match(/\tPartition: /g)).toHaveLength(3);
  expect(own).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(MAJORITY) });
  expect(JSON.parse(own.stdout).partitions.map(({ endOffset }) => endOffset)).toEqual(
    partitions.map(({ leader }) => (leader === survivor.nodeId ? 0 : null)),
  );
  expect(alone).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(MAJORITY) });
  expect(groups.stderr).toContain(MAJORITY);
});
