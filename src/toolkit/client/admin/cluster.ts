/** Describes the brokers and the controllers with the Kafka protocol alone. */
import { describeClusterRequest, describeClusterResponse } from '../../../wire/schema/describe-cluster.ts';
import { describeQuorumRequest, describeQuorumResponse } from '../../../wire/schema/describe-quorum.ts';
import type { BrokerAddress, ClusterClient } from '../cluster-client.ts';
import { assertSuccess } from '../request-errors.ts';

interface RegisteredBroker extends BrokerAddress {
  readonly rack: string | null;
  readonly isDown: boolean;
}

export interface Quorum {
  readonly controllers: readonly number[];
  readonly activeController: number | null;
}

/** Without a majority of controllers, a broker holds the request for much longer than a person wants to wait. */
const QUORUM_TIMEOUT_MS = 5000;

/** Apache Kafka lists fenced brokers from release 4.0 (KIP-1073). */
export function registeredBrokers(client: ClusterClient): Promise<{ clusterId: string; brokers: RegisteredBroker[] }> {
  return client.retrying(async () => {
    const { body } = await client.sendToAny(
      { request: describeClusterRequest, response: describeClusterResponse },
      { body: (version) => ({ includeFencedBrokers: version >= 2 }) },
    );
    assertSuccess('describe the cluster', body);
    const brokers = body.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
      nodeId: brokerId,
      host,
      port,
      rack,
      isDown: isFenced,
    }));
    return { clusterId: body.clusterId, brokers: brokers.sort((a, b) => a.nodeId - b.nodeId) };
  });
}

/** A cluster with ZooKeeper has no quorum. Any of its brokers can become the controller, which Metadata names. */
export async function zooKeeperControllers(client: ClusterClient): Promise<Quorum> {
  const { brokers, controllerId } = await client.retrying(() => client.metadata([]));
  return {
    controllers: brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b),
    activeController: controllerId < 0 ? null : controllerId,
  };
}

/** In KRaft mode, Metadata and DescribeCluster name an arbitrary broker as the controller (KIP-590). */
export function describeQuorum(client: ClusterClient): Promise<Quorum> {
  return client.retrying(async () => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const { body } = await client.sendToAny(
      { request: describeQuorumRequest, response: describeQuorumResponse },
      { body: { topics }, timeoutMs: QUORUM_TIMEOUT_MS },
    );
    assertSuccess('describe the controllers', body);
    const quorum = body.topics[0]!.partitions[0]!;
    assertSuccess('describe the controllers', quorum);
    return {
      controllers: quorum.currentVoters.map(({ replicaId }) => replicaId).sort((a, b) => a - b),
      activeController: quorum.leaderId < 0 ? null : quorum.leaderId,
    };
  }, QUORUM_TIMEOUT_MS);
}
