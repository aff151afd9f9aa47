/**
 * The controller places new partitions on a failed broker until it has fenced that broker. A partition without another
 * replica then has no leader until the broker returns. A local cluster knows its failed brokers, so a call can wait first.
 */
import { pause, type Waits } from '../../../base/abortable-waits.ts';
import type { Placement } from '../../client/client-session.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';

/** This covers an election and Kafka's default session timeout of 9 s. */
const WAIT_MAX_MS = 15_000;
const POLL_MS = 50;

export async function waitForSafePlacement(cluster: ClusterLinks, waits: Waits, placement: Placement): Promise<void> {
  const { clock } = cluster.platform;
  const deadlineMs = clock.monotonicMs() + WAIT_MAX_MS;
  while (needsFencing(cluster, placement) && clock.monotonicMs() < deadlineMs) await pause(waits, POLL_MS);
}

function needsFencing(cluster: ClusterLinks, { newTopics, replicas }: Placement): boolean {
  const memberIds = cluster.memberIds();
  const failedIds = memberIds.filter((nodeId) => (cluster.control?.stateOf(nodeId) ?? 'running') !== 'running');
  if (failedIds.length === 0) return false;

  const { home } = cluster;
  const hasMajority = 2 * failedIds.length < memberIds.length;
  const canFenceInTime = hasMajority && home.config.number('broker.session.timeout.ms') < WAIT_MAX_MS;
  const { brokers, topicsByName } = home.image();
  if (!canFenceInTime || newTopics?.every((name) => topicsByName.has(name))) return false;

  const unfencedIds = failedIds.filter((nodeId) => brokers.get(nodeId)?.fenced === false);
  return unfencedIds.length >= (replicas ?? home.config.number('default.replication.factor'));
}
