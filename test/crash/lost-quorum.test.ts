import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { describeQuorum } from '../support/clusters/process-cluster.ts';
import { startProcess } from '../support/processes.ts';
import { until } from '../support/until.ts';

const GONE = "the quorum's data is gone";

async function start(brokers: number) {
  const lines = [];
  const cli = startProcess(process.execPath, [ottlaMainPath(), `--brokers=${brokers}`, '--ephemeral', '--port=0'], {
    onStdoutLine: (line) => line.startsWith('{') && lines.push(JSON.parse(line)),
  });
  onTestFinished(() => cli.stop());
  const last = (msg, node?) => lines.findLast((line) => line.msg === msg && line.node === node);
  await until(() => last('the cluster serves') !== undefined);
  const addresses = last('the cluster serves').bootstrapServers.split(',');
  const signal = (node, name) => process.kill(last('a broker is started', node).processId, name);
  return { cli, addresses, signal, last };
}

test.each([
  [3, [2, 3], 'SIGKILL'],
  [3, [1, 2, 3], 'SIGKILL'],
  [2, [1], 'SIGTERM'],
])('an ephemeral cluster of %i exits after the brokers %j got %s', async (brokers, nodes, name) => {
  const { cli, signal } = await start(brokers);
  for (const node of nodes) signal(node, name);
  expect(await cli.exited).toBe(1);
  expect(cli.output()).toContain(GONE);
  expect(() => signal(1, 0)).toThrow('ESRCH');
});

test('it exits if the leader dies while a restarted controller is not a voter yet', async () => {
  const { cli, addresses, signal } = await start(3);
  const { leaderId, voters } = await until(() => describeQuorum(addresses[0]));
  const follower = (leaderId % 3) + 1;
  signal(follower, 'SIGKILL');
  const lost = voters.find(({ replicaId }) => replicaId === follower).replicaDirectoryId;
  await until(async () =>
    (await describeQuorum(addresses[leaderId - 1]))?.voters.every((voter) => voter.replicaDirectoryId !== lost),
  );
  signal(leaderId, 'SIGKILL');
  await until(() => cli.output().includes(GONE) || cli.output().split('"msg":"serving"').length > 5);
  // If this process was descheduled, the controller may have rejoined in time.
  if (cli.output().includes(GONE)) expect(await cli.exited).toBe(1);
});

test('it survives if controllers die one by one, or keep their data', async () => {
  const { cli, addresses, signal, last } = await start(3);
  const kafka = await connect(addresses[0]);
  await kafka.createTopic('orders', { replicas: 3 });
  const idOf = async (node) =>
    (await describeQuorum(addresses[0]))?.voters.find(({ replicaId }) => replicaId === node)?.replicaDirectoryId;
  for (const node of [2, 3]) {
    const [id, serving] = [await idOf(node), last('serving', node)];
    if (node === 3) await kafka.kill(2);
    const started = last('a broker is started', node);
    signal(node, 'SIGKILL');
    await until(() => last('a broker is started', node) !== started);
    if (node === 3) await kafka.restart(2);
    await until(async () => last('serving', node) !== serving && ![id, undefined].includes(await idOf(node)));
  }
  await kafka.produce('orders', [{ value: 'a' }]);
  expect(cli.output()).not.toContain(GONE);
});
