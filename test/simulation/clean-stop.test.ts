import { expect, test } from 'vitest';
import { QuietCluster } from './quiet-cluster.ts';

test.each([1, 2, 3, 4])('stopping all nodes at once logs no error (seed %i)', async (seed) => {
  const cluster = await QuietCluster.start(seed);
  for (const nodeId of cluster.nodes.nodeIds) void cluster.nodes.stop(nodeId);
  await cluster.until(() => cluster.nodes.running.size === 0);
  expect(cluster.lines.filter((line) => /^node \d+ (\S+ )?error /.test(line))).toEqual([]);
});

test('stopping the nodes one by one, the active controller last, logs no error', async () => {
  const cluster = await QuietCluster.start();
  const last = cluster.activeControllerId;
  for (const nodeId of [...cluster.nodes.nodeIds.filter((id) => id !== last), last]) {
    void cluster.nodes.stop(nodeId);
    await cluster.until(() => !cluster.nodes.running.has(nodeId));
  }
  expect(cluster.lines.filter((line) => /^node \d+ (\S+ )?error /.test(line))).toEqual([]);
});
