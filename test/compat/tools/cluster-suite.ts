// Runs the multi-broker scripts against three nodes, and compares the output with the recording in cluster-expected.json.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type BrokerCluster, startApacheCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { Side } from '../java/comparison.ts';
import { ToolHost } from '../java/tool-host.ts';
import { threeBrokerScripts } from './cases/three-brokers.ts';
import { fingerprint, RECORD_CLUSTER, readClusterExpected, recordCluster } from './results.ts';
import { failureOf, inKafkasWords, isChosen, isRecording, type Outcome, runScripts } from './run-scripts.ts';

const toolchain = await prepareJava();
const scripts = threeBrokerScripts.filter(isChosen);

/** These settings prevent unplanned elections on a busy machine, and cause an early metadata snapshot. */
export const properties = {
  'controller.quorum.fetch.timeout.ms': '15000',
  'broker.session.timeout.ms': '18000',
  'replica.fetch.max.bytes': '1000',
  'auto.leader.rebalance.enable': 'false',
  'metadata.log.max.record.bytes.between.snapshots': '4000',
};

export function clusterSuite(title: string, kind: BrokerCluster['kind']): void {
  describe.skipIf(toolchain.kind === 'missing')(suiteTitle(title, toolchain), () => {
    let side: Side<BrokerCluster> | null = null;
    let outcomes = new Map<string, Outcome>();

    beforeAll(async () => {
      const java = toolsOf(toolchain);
      const cluster = await (kind === 'apache' ? startApacheCluster(java, properties) : startOttlaCluster(properties));
      side = new Side(cluster, new ToolHost(java));
      outcomes = await runScripts(side, scripts);
    }, 900_000);

    afterAll(async () => {
      await side?.host.stop();
      await side?.broker.remove();
    });

    for (const script of threeBrokerScripts) {
      test.runIf(isChosen(script))(script.name, () => {
        const outcome = outcomes.get(script.name)!;
        expect(failureOf(outcome)).toBeUndefined();
        if (kind === 'apache' && isRecording) recordCluster(script, outcome);
        const expected = readClusterExpected().find(({ name }) => name === script.name);
        expect(expected?.fingerprint, `The script has changed. Run: ${RECORD_CLUSTER}`).toBe(fingerprint(script));
        expect(kind === 'apache' ? outcome : inKafkasWords(outcome, expected?.outcome)).toEqual(expected?.outcome);
      });
    }
  });
}
