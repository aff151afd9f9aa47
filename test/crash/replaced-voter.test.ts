// A controller's directory is replaced, and another one is lost soon afterwards.
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { describeQuorum } from '../support/clusters/process-cluster.ts';
import { startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

async function withLostFollower(...flags: string[]) {
  const { path, remove } = temporaryFolder('replaced-voter');
  onTestFinished(remove);
  const lines = [];
  const cli = startProcess(process.execPath, [ottlaMainPath(), '--brokers=3', '--port=0', ...flags], {
    cwd: path,
    onStdoutLine: (line) => line.startsWith('{') && lines.push(JSON.parse(line)),
  });
  onTestFinished(() => cli.stop());
  const last = (msg, node?) => lines.findLast((line) => line.msg === msg && line.node === node);
  const addresses = (await until(() => last('the cluster serves'))).bootstrapServers.split(',');
  const leader = (await until(() => describeQuorum(addresses[0]))).leaderId;
  const [replaced, follower] = [1, 2, 3].filter((node) => node !== leader);
  const kafka = await connect([leader, follower].map((node) => addresses[node - 1]).join());
  await kafka.createTopic('orders', { replicas: 3 });
  await kafka.produce('orders', [{ value: 'a' }]);

  const removeDirectory = (node) => renameSync(join(path, `data/broker-${node}`), join(path, `trash-${node}`));
  const quorum = () => describeQuorum(addresses[leader - 1]);
  const oldId = (await until(quorum)).voters.find(({ replicaId }) => replicaId === replaced).replicaDirectoryId;
  await kafka.kill(replaced);
  removeDirectory(replaced);
  return {
    ...{ kafka, leader, follower, removeDirectory, quorum },
    /** The new directory becomes a voter about two seconds after this returns. */
    async restartUntilOldVoterIsRemoved() {
      await kafka.restart(replaced);
      await until(async () => (await quorum())?.voters.every(({ replicaDirectoryId }) => replicaDirectoryId !== oldId));
      // This commits the removal too.
      await kafka.createTopic('later');
    },
    async crashWithoutDirectory(node) {
      const serving = last('serving', node);
      process.kill(last('a broker is started', node).processId, 'SIGKILL');
      removeDirectory(node);
      await until(() => last('serving', node) !== serving || cli.child.exitCode !== null);
      expect(cli.output()).not.toContain('cannot recover');
    },
  };
}

describe.skipIf(process.platform === 'win32')('a cluster with a replaced directory', () => {
  test.each(['SIGKILL', 'broker kill'])(
    'survives the loss of a follower by %s before that directory votes',
    async (how) => {
      const { kafka, follower, ...cluster } = await withLostFollower();
      await cluster.restartUntilOldVoterIsRemoved();
      if (how === 'SIGKILL') await cluster.crashWithoutDirectory(follower);
      else {
        await kafka.kill(follower);
        cluster.removeDirectory(follower);
        await kafka.restart(follower);
      }
      await kafka.recover();
      expect(await kafka.records('orders')).toHaveLength(1);
    },
  );

  test('survives the loss of the active controller once recover has returned', async () => {
    const { kafka, leader, crashWithoutDirectory } = await withLostFollower();
    await kafka.recover();
    await crashWithoutDirectory(leader);
    await kafka.recover();
    expect(await kafka.records('orders')).toHaveLength(1);
  });

  test('recovers without a new voter if auto-join is off', async () => {
    const { kafka, quorum } = await withLostFollower('--override=controller.quorum.auto.join.enable=false');
    const voterIds = async () => (await until(quorum)).voters.map(({ replicaDirectoryId }) => replicaDirectoryId);
    const before = await voterIds();
    await kafka.recover();
    expect(await voterIds()).toEqual(before);
  });
});
