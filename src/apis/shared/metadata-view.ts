/** The handlers' view of the cluster metadata: the latest image that this broker has applied, and its own identity. */
import { isOnlineDirectory, UNASSIGNED_DIRECTORY } from '../../metadata/directory-id.ts';
import type { BrokerImage, MetadataImage, PartitionImage } from '../../metadata/metadata-image.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';

export interface MetadataView {
  /** The image is immutable. Read this property once per request. */
  readonly image: MetadataImage;
  readonly clusterId: string;
  /** The id of this broker. */
  readonly brokerId: number;
  /**
   * Returns the address that the client connected to, which is known to work, or an equivalent that suits TLS and
   * Kerberos. This broker advertises it for itself and for the other brokers on the same host. The field is null on a
   * KRaft node, if `advertised.listeners` is configured, or if a keytab fixes the host name.
   */
  readonly dialledHost: ((connection: ConnectionContext) => string) | null;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Returns a broker's endpoint for the listener that the client connected through, or null if it has none. */
export function endpointFor(broker: BrokerImage, view: MetadataView, connection: ConnectionContext): Endpoint | null {
  const listener = listenerOf(broker, connection.listenerName);
  if (listener === null) return null;
  const { host, port } = listener;
  if (view.dialledHost === null) return { host, port };
  const dialledHost = view.dialledHost(connection);
  if (broker.brokerId === view.brokerId) return { host: dialledHost, port: connection.localPort };
  // All brokers must report the same address for a given broker. If that address differs between responses, kafkajs and
  // librdkafka disconnect and abandon their in-flight requests.
  const own = view.image.brokers.get(view.brokerId);
  const isOnSameHost = own !== undefined && listenerOf(own, connection.listenerName)?.host === host;
  return { host: isOnSameHost ? dialledHost : host, port };
}

export interface ListedBroker extends Endpoint {
  readonly nodeId: number;
  readonly rack: string | null;
}

/**
 * Returns the unfenced brokers that have an endpoint for the client's listener. If there is none, as while a whole
 * cluster stops, it returns this broker. After an empty list, librdkafka forgets every broker and may never reconnect.
 */
export function listedBrokers(view: MetadataView, connection: ConnectionContext): ListedBroker[] {
  const alive: ListedBroker[] = [];
  for (const broker of view.image.brokers.values()) {
    if (broker.fenced) continue;
    const endpoint = endpointFor(broker, view, connection);
    if (endpoint !== null) alive.push({ nodeId: broker.brokerId, ...endpoint, rack: broker.rack });
  }
  if (alive.length > 0) return alive;

  const own = view.image.brokers.get(view.brokerId);
  const registered = own === undefined ? null : endpointFor(own, view, connection);
  const endpoint = registered ?? {
    host: view.dialledHost?.(connection) ?? connection.localHost,
    port: connection.localPort,
  };
  return [{ nodeId: view.brokerId, ...endpoint, rack: own?.rack ?? null }];
}

/**
 * Returns the controller id to report to clients. Clients cannot reach a KRaft controller, so Kafka reports the id of a
 * random broker, which forwards their requests (KIP-590). This broker reports its own id unless it is fenced. The
 * result is -1 if all brokers are fenced.
 */
export function controllerIdForClients(view: MetadataView): number {
  const { image, brokerId } = view;
  if (image.brokers.get(brokerId)?.fenced === false) return brokerId;
  for (const broker of image.brokers.values()) if (!broker.fenced) return broker.brokerId;
  return -1;
}

/** A partition's replicas as Metadata and DescribeTopicPartitions report them on one listener. */
export interface PartitionView {
  /** The id of the leader, or -1 if the leader cannot be reached. */
  readonly leaderId: number;
  /** True if the leader is registered but does not have the listener that the client connected through. */
  readonly leaderLacksListener: boolean;
  readonly offlineReplicas: number[];
}

export function viewPartition(partition: PartitionImage, image: MetadataImage, listenerName: string): PartitionView {
  const leader = image.brokers.get(partition.leader);
  const reachable = leader !== undefined && hasListener(leader, listenerName);
  const offlineReplicas: number[] = [];
  for (let i = 0; i < partition.replicas.length; i++) {
    const brokerId = partition.replicas[i]!;
    const broker = image.brokers.get(brokerId);
    const online =
      broker !== undefined &&
      !broker.fenced &&
      hasListener(broker, listenerName) &&
      isOnlineDirectory(partition.directories[i] ?? UNASSIGNED_DIRECTORY, broker.logDirs);
    if (!online) offlineReplicas.push(brokerId);
  }
  return {
    leaderId: reachable ? partition.leader : -1,
    leaderLacksListener: leader !== undefined && !reachable,
    offlineReplicas,
  };
}

/** Returns the replicas on unfenced brokers that have the listener. Metadata v0 lists only these. */
export function aliveReplicas(brokerIds: readonly number[], image: MetadataImage, listenerName: string): number[] {
  return brokerIds.filter((brokerId) => {
    const broker = image.brokers.get(brokerId);
    return broker !== undefined && !broker.fenced && hasListener(broker, listenerName);
  });
}

function listenerOf(broker: BrokerImage, listenerName: string): BrokerImage['listeners'][number] | null {
  return broker.listeners.find(({ name }) => name === listenerName) ?? null;
}

function hasListener(broker: BrokerImage, listenerName: string): boolean {
  return listenerOf(broker, listenerName) !== null;
}
