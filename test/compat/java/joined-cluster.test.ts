// Apache Kafka joins a local cluster that listens on a wildcard address. Both register the machine's name.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { asAdmin, sendOne } from '../../support/clients/secured-client.ts';
import { startApacheKafka } from '../../support/clusters/brokers.ts';
import { ProcessCluster } from '../../support/clusters/process-cluster.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const toolchain = await prepareJava();
/** This name needs no resolver, and is an address of its own on Linux. */
const MACHINE = '127.0.0.2';

describe.skipIf(toolchain.kind === 'missing' || process.platform !== 'linux')(
  suiteTitle('a local cluster', toolchain),
  () => {
    test("replicates from and to a node that listens on only the address of the machine's name", async () => {
      vi.stubEnv('TEST_MACHINE_NAME', MACHINE);
      onTestFinished(() => void vi.unstubAllEnvs());
      const folder = temporaryFolder('joined');
      onTestFinished(() => folder.remove());
      const preload = ['--require', join(import.meta.dirname, '../../support/clusters/changing-machine-name.cjs')];
      const cluster = await ProcessCluster.startWith(preload, folder.path, 2, '--host', '0.0.0.0');
      onTestFinished(() => cluster.stop());

      const { clusterId, controllers } = JSON.parse(readFileSync(join(folder.path, 'cluster.json'), 'utf8'));
      const kafka = await startApacheKafka(toolsOf(toolchain), {
        joins: { nodeId: 9, clusterId, controllers: `127.0.0.1:${controllers[0].port}` },
        host: MACHINE,
        properties: { listeners: `PLAINTEXT://${MACHINE}:<port>` },
      });
      onTestFinished(() => kafka.remove());

      const replicasByTopic = { 'led-by-kafka': [9, 1, 2], 'led-by-ottla': [1, 2, 9] };
      const topics = Object.entries(replicasByTopic).map(([topic, replicas]) => ({
        topic,
        replicaAssignment: [{ partition: 0, replicas }],
        configEntries: [{ name: 'min.insync.replicas', value: '3' }],
      }));
      const bootstrap = `${MACHINE}:${cluster.port}`;
      await asAdmin(bootstrap, {}, (admin) => admin.createTopics({ topics }));
      for (const { topic } of topics) expect(await sendOne(bootstrap, {}, topic)).toBe(0);
    });
  },
);
