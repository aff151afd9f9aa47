/** Describes the brokers, the controllers and the partitions of the cluster. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { describeClusterRequest, describeClusterResponse } from '../../../wire/schema/describe-cluster.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { assertSuccess } from '../../client/request-errors.ts';
import type { BrokerStatus, BrokerTraffic, ClusterStatus, PartitionState } from '../../public/cluster.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';

/** A broker that hangs must not delay the report about the others for long. */
const CALL_TIMEOUT_MS = 3000;

export const readTraffic: NodeOperation<null, BrokerTraffic> = {
  name: 'cluster.traffic',
  run({ partitions }) {
    const { messagesIn, bytesIn, bytesOut } = partitions.topicMetrics.all;
    return { recordsIn: messagesIn, bytesIn, bytesOut };
  },
};

export async function describeCluster(session: Session): Promise<ClusterStatus> {
  const { caller, client, cluster, signal } = session;
  const { body } = await client.sendToAny(
    { request: describeClusterRequest, response: describeClusterResponse },
    { body: { includeClusterAuthorizedOperations: false, includeFencedBrokers: true } },
  );
  assertSuccess('describe the cluster', body);
  const { quorum, ephemeral, config } = cluster.home;
  const listenerName = caller === 'owner' ? config.interBrokerListenerName : caller.listenerName;
  const registered = [...cluster.home.image().brokers.values()].sort((a, b) => a.brokerId - b.brokerId);
  const brokers = registered.map(async ({ brokerId: nodeId, rack, listeners }): Promise<BrokerStatus> => {
    const host = body.brokers.find(({ brokerId }) => brokerId === nodeId)?.host ?? null;
    // A broker without advertised listeners reports the port that the client dialled, which an internal request lacks.
    const port = listeners.find(({ name }) => name === listenerName)?.port ?? null;
    const localState = cluster.control?.stateOf(nodeId) ?? null;
    return { nodeId, host, port, rack, localState, ...(await probe(cluster, nodeId)) };
  });
  return {
    brokers: await unlessAborted(Promise.all(brokers), signal),
    controllers: quorum.voters.voters.map(({ voterId }) => voterId).sort((a, b) => a - b),
    // Metadata and DescribeCluster name an arbitrary broker as the controller (KIP-590).
    activeController: quorum.leaderId,
    ephemeral,
    resetEnabled: ephemeral || config.isResetEnabled,
    kdcEnabled: cluster.kdc !== null,
    mayAlter: session.permissions().allowsSilently('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME),
    emulatedRelease: config.emulated?.release ?? null,
  };
}

async function probe(cluster: ClusterLinks, nodeId: number): Promise<Pick<BrokerStatus, 'state' | 'traffic'>> {
  if (!cluster.brokerIds().includes(nodeId)) return { state: 'down', traffic: null };
  try {
    return { state: 'running', traffic: await cluster.call(nodeId, readTraffic, null, CALL_TIMEOUT_MS) };
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    // Any other error is a refusal by a broker that is running, such as one without the HTTP API.
    return { state: error.code === 'OTTLA_UNREACHABLE' ? 'unreachable' : 'running', traffic: null };
  }
}

export async function listPartitions({ client }: ClientSession): Promise<PartitionState[]> {
  const { topics } = await client.retrying(() => client.metadata(null));
  return topics
    .toSorted((a, b) => (a.name! < b.name! ? -1 : 1))
    .flatMap(({ name, isInternal, partitions }) =>
      partitions
        .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
        .map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
          topic: name!,
          partition: partitionIndex,
          internal: isInternal || name === client.insight?.home?.registryTopic(),
          leader: leaderId < 0 ? null : leaderId,
          replicas: replicaNodes,
          isr: isrNodes,
        })),
    );
}
