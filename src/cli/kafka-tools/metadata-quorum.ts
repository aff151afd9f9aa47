/** `kafka-metadata-quorum describe`, with which scripts wait for an active controller. */
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { CLUSTER_METADATA_TOPIC } from '../../base/topic-name.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { formatEndpoint } from '../../config/listeners.ts';
import { assertSuccess } from '../../toolkit/client/request-errors.ts';
import {
  type DescribeQuorumResponse,
  describeQuorumRequest,
  describeQuorumResponse,
} from '../../wire/schema/describe-quorum.ts';
import type { Tool } from './tool.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type Connection } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';

type Partition = DescribeQuorumResponse['topics'][number]['partitions'][number];
type Replica = Partition['currentVoters'][number];
type Quorum = Partition & { readonly leader: Replica; readonly nodes: DescribeQuorumResponse['nodes'] };

export const kafkaMetadataQuorum: Tool = {
  summary: 'Describes the metadata quorum. Put the address and --command-config before "describe".',
  usesArgparse: true,
  words: 'describe',
  options: {
    ...CONNECTION_OPTIONS,
    status: { help: 'print the leader, the voters and the observers' },
    replication: { help: 'print the offset and lag of each replica' },
    'human-readable': { help: 'with --replication, print ages instead of timestamps' },
    'bootstrap-controller': CONTROLLER_OPTION,
    'controller-id': 'unimplemented',
    'controller-directory-id': 'unimplemented',
    'dry-run': 'unimplemented',
  },
  async run({ options, output, connect }) {
    const command = options.command();
    if (command !== 'describe') {
      throw new ToolError(
        `Ottla implements only describe, not "${command}". Use Apache Kafka's own script for the rest.`,
      );
    }
    if (!options.has('bootstrap-controller')) options.required('bootstrap-server');
    options.assertBeforeCommand([...Object.keys(CONNECTION_OPTIONS), 'bootstrap-controller']);
    const view = options.oneOf(['status', 'replication']);
    options.refuseWith('human-readable', ['status']);

    const connection = await connect({ clientId: LOOKUP_CLIENT_ID });
    const { client, session, timeoutMs } = connection;
    const quorum = await client.retrying(() => readQuorum(connection), timeoutMs);
    if (view === 'status') {
      const { clusterId } = await client.retrying(() => client.metadata([]));
      await output.lines(statusLines(quorum, clusterId));
    } else {
      const nowMs = session.clock.nowMs();
      const age = (timestamp: number): string => (timestamp < 0 ? '-1' : `${nowMs - timestamp} ms ago`);
      await output.lines(replicationLines(quorum, options.has('human-readable') ? age : String));
    }
    return 0;
  },
};

async function readQuorum({ client, timeoutMs }: Connection): Promise<Quorum> {
  const { body } = await client.sendToAny(
    { request: describeQuorumRequest, response: describeQuorumResponse },
    { body: { topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] }, timeoutMs },
  );
  assertSuccess('describe the quorum', body);
  const partition = body.topics[0]!.partitions[0]!;
  assertSuccess('describe the quorum', partition);
  const leader = partition.currentVoters.find(({ replicaId }) => replicaId === partition.leaderId);
  if (leader === undefined) throw new ToolError('The leader is being removed from the voters. Try again.');
  return { ...partition, leader, nodes: body.nodes };
}

function statusLines(quorum: Quorum, clusterId: string | null): string[] {
  const { leader, currentVoters } = quorum;
  const slowest = currentVoters.reduce((min, voter) => (voter.logEndOffset < min.logEndOffset ? voter : min));
  const hasTimestamps = leader.lastCaughtUpTimestamp >= 0 && slowest.lastCaughtUpTimestamp >= 0;
  const lagMs = hasTimestamps ? leader.lastCaughtUpTimestamp - slowest.lastCaughtUpTimestamp : -1;
  const list = (replicas: readonly Replica[]): string =>
    `[${replicas.map((each) => replicaJson(each, quorum)).join(', ')}]`;
  return Object.entries({
    ClusterId: clusterId,
    LeaderId: quorum.leaderId,
    LeaderEpoch: quorum.leaderEpoch,
    HighWatermark: quorum.highWatermark,
    MaxFollowerLag: leader.logEndOffset - slowest.logEndOffset,
    MaxFollowerLagTimeMs: slowest === leader ? 0 : lagMs,
    CurrentVoters: list(currentVoters),
    CurrentObservers: list(quorum.observers),
  }).map(([label, value]) => `${label}:`.padEnd(24) + value);
}

function replicaJson({ replicaId, replicaDirectoryId }: Replica, { nodes }: Quorum): string {
  const listeners = nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners ?? [];
  const endpoints = listeners.map((listener) => `"${listener.name}://${formatEndpoint(listener)}"`);
  const fields = [`"id": ${replicaId}`];
  if (replicaDirectoryId !== ZERO_UUID) fields.push(`"directoryId": "${replicaDirectoryId}"`);
  if (endpoints.length > 0) fields.push(`"endpoints": [${endpoints.join(', ')}]`);
  return `{${fields.join(', ')}}`;
}

function replicationLines({ leader, currentVoters, observers }: Quorum, timeText: (ms: number) => string): string[] {
  const row = (replica: Replica, status: string): string[] => [
    String(replica.replicaId),
    replica.replicaDirectoryId,
    String(replica.logEndOffset),
    String(leader.logEndOffset - replica.logEndOffset),
    timeText(replica.lastFetchTimestamp),
    timeText(replica.lastCaughtUpTimestamp),
    status,
  ];
  const rows = [
    ['NodeId', 'DirectoryId', 'LogEndOffset', 'Lag', 'LastFetchTimestamp', 'LastCaughtUpTimestamp', 'Status'],
    row(leader, 'Leader'),
    ...currentVoters.filter((voter) => voter !== leader).map((voter) => row(voter, 'Follower')),
    ...observers.map((observer) => row(observer, 'Observer')),
  ];
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((cells) => cells[column]!.length)));
  return rows.map((cells) => cells.map((cell, column) => `${cell.padEnd(widths[column]!)}\t`).join(''));
}
