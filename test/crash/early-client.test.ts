import { expect, onTestFinished, test } from 'vitest';
import { sendOnce } from '../support/clients/feature-levels.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { freePortRow, startProcess } from '../support/processes.ts';
import { until } from '../support/until.ts';

test("the first response of each broker of a starting cluster has the start's topics", async () => {
  const port = await freePortRow(3);
  const flags = ['--brokers=3', '--ephemeral', `--port=${port}`, '--topic=orders:5'];
  const cluster = startProcess(process.execPath, [ottlaMainPath(), ...flags]);
  onTestFinished(() => cluster.stop());
  const firstResponseOf = (index) =>
    until(() => sendOnce(`127.0.0.1:${port + index}`, 'Metadata', 9, { topics: null }).catch(() => null), Boolean);
  for (const { topics } of await Promise.all([0, 1, 2].map(firstResponseOf))) {
    expect(topics).toMatchObject([{ name: 'orders', partitions: { length: 5 } }]);
  }
});
