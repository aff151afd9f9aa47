// All brokers of `ottla --brokers 3` stop together, and one copy of each partition is damaged before they return.
import { readFileSync, rmSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { ReplicatedOrders } from '../support/clients/replicated-orders.ts';
import { asAdmin, securedClient } from '../support/clients/secured-client.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { tearLastBatch } from '../support/disks/torn-segment.ts';
import { temporaryFolder } from '../support/processes.ts';

const PARTITIONS = [0, 1, 2];

async function startCluster(...flags: string[]) {
  const folder = temporaryFolder('damaged-copy');
  const small = ['offsets.topic', 'transaction.state.log'].map((prefix) => `--override=${prefix}.num.partitions=3`);
  const cluster = await ProcessCluster.start(folder.path, 3, ...small, ...flags);
  onTestFinished(async () => {
    await cluster.stop();
    folder.remove();
  });
  return cluster;
}

/** Each broker leads one partition, so damage to these copies matters in whatever order the brokers return. */
function leadersCopies({ dataDir }: ProcessCluster) {
  return PARTITIONS.map((partition) => join(dataDir, `broker-${partition + 1}`, `orders-${partition}`));
}

test('a secured cluster keeps a transaction, offsets and a schema after kill -9 and the loss of a directory', async () => {
  const cluster = await startCluster('--tls', '--user', 'alice:secret', '--acl');
  const ca = readFileSync(join(cluster.dataDir, 'ottla-ca.pem'), 'utf8');
  const [bootstrap, security] = [`localhost:${cluster.port}`, { ca, user: { username: 'alice', password: 'secret' } }];
  const registry = (method: string, path: string, body?: object) =>
    new Promise((resolve, reject) => {
      const options = { method, ca, auth: 'alice:secret', headers: { 'content-type': 'application/json' } };
      request(`https://${bootstrap}/subjects/notes-value/${path}`, options, (response) => resolve(json(response)))
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  const orders = new ReplicatedOrders(securedClient(bootstrap, security));
  await orders.create({ inTransaction: true });
  await orders.expectAll('billing');
  const committedOffsets = async () => {
    const topics = await asAdmin(bootstrap, security, (admin) => admin.fetchOffsets({ groupId: 'billing' }));
    return topics.flatMap(({ partitions }) => partitions).sort((a, b) => a.partition - b.partition);
  };
  const offsets = await committedOffsets();
  expect(offsets).toHaveLength(3);
  expect(await registry('POST', 'versions', { schema: '"string"' })).toMatchObject({ id: 1 });
  await orders.untilInSync();

  await cluster.stopGroup('SIGKILL');
  rmSync(join(cluster.dataDir, 'broker-1'), { recursive: true });
  await cluster.start();

  await orders.untilInSync();
  await orders.expectAll();
  expect(await committedOffsets()).toEqual(offsets);
  expect(await registry('GET', 'versions/1')).toMatchObject({ id: 1, schema: '"string"' });
});

test('a batch that only the leader lost in a crash of all brokers is still served', async () => {
  const cluster = await startCluster();
  const orders = new ReplicatedOrders(securedClient(cluster.bootstrap, {}));
  await orders.create();

  await cluster.stopGroup('SIGKILL');
  for (const path of leadersCopies(cluster)) tearLastBatch(path);
  await cluster.start();

  await orders.untilInSync();
  await orders.expectAll();
});

test('a log that is deleted after a clean stop is named in a warning, and replicated again', async () => {
  const cluster = await startCluster();
  const orders = new ReplicatedOrders(securedClient(cluster.bootstrap, {}));
  await orders.create();

  await cluster.stop();
  for (const path of leadersCopies(cluster)) rmSync(path, { recursive: true });
  await cluster.start();

  await orders.untilInSync();
  await orders.expectAll();
  const warnings = cluster.output().match(/^.*"logs are missing or shorter.*$/gm) ?? [];
  expect(warnings.flatMap((line) => JSON.parse(line).logs).sort()).toEqual(['orders-0', 'orders-1', 'orders-2']);
});
