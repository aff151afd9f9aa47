/** Starts the broker or the in-process cluster of `ottla --managed`, `ottla run` and `ottla check`. */

import type { Logger } from '../../base/logger.ts';
import { startBroker, startCluster } from '../../local/embedded-start.ts';
import type { LocalSecurity } from '../../local/local-security.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import type { ClusterLinks } from '../../toolkit/control-api/link/cluster-links.ts';
import { startGentleChaos } from '../startup-chaos.ts';

/** A running broker or cluster. */
export interface Managed {
  readonly plan: StartPlan;
  readonly chaosSeed?: number | undefined;
  readonly clusterId: string;
  readonly brokers: readonly { readonly nodeId: number; readonly address: string }[];
  readonly metricsPort: number | null;
  readonly schemaRegistryUrl: string;
  readonly security: LocalSecurity;
  links(): ClusterLinks;
  stop(): Promise<void>;
}

export async function startManaged(plan: StartPlan, logger: Logger): Promise<Managed> {
  const managed = await (plan.cluster ? ofCluster(plan, logger) : ofNode(plan, logger));
  return { ...managed, chaosSeed: plan.chaos && (await startGentleChaos(managed.links(), plan.chaos)) };
}

async function ofNode(plan: StartPlan, logger: Logger): Promise<Managed> {
  const { node, security } = await startBroker(plan, logger);
  return {
    plan,
    clusterId: node.clusterId,
    brokers: [{ nodeId: node.nodeId, address: node.bootstrapServers }],
    metricsPort: node.metricsPort,
    schemaRegistryUrl: node.schemaRegistryUrl,
    security,
    links: () => node.testkit.cluster,
    stop: () => node.stop(),
  };
}

async function ofCluster(plan: StartPlan, logger: Logger): Promise<Managed> {
  const cluster = await startCluster(plan, logger);
  const { clusterId, nodeIds, security } = cluster;
  return {
    plan,
    clusterId,
    brokers: cluster.bootstrapServers.split(',').map((address, index) => ({ nodeId: nodeIds[index]!, address })),
    metricsPort: null,
    schemaRegistryUrl: cluster.schemaRegistryUrl,
    security,
    links: () => cluster.links,
    stop: () => cluster.stop(),
  };
}
