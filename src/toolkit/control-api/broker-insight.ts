/** Implements `BrokerInsight` for a session, with the private links between the brokers. */

import { topicEntries } from '../../config/config-entries.ts';
import { CLUSTER_RESOURCE_NAME } from '../../security/authorization/acl-types.ts';
import { SUPER_USER_PERMISSIONS } from '../../security/authorization/permissions.ts';
import type { BrokerInsight } from '../client/broker-insight.ts';
import { filledByFault } from '../client/full-disks.ts';
import { TestkitError } from '../public/errors.ts';
import type { EventFilter, KafkaEvent } from '../public/events.ts';
import { sharingIn } from './boundaries.ts';
import { untestedRanges } from './chaos/untested-ranges.ts';
import { disconnectedClients } from './clients/disconnected-clients.ts';
import { readHistory, readTransactionEnds } from './delivery/history.ts';
import { readEvents } from './events/node-events.ts';
import { fullDiskFault } from './faults/broker-faults.ts';
import { groupInsight, groupNodeOperations } from './group-insight.ts';
import { groupStarts, readStarts } from './group-starts.ts';
import {
  type Caller,
  type ClusterLinks,
  callAll,
  type NodeOperation,
  type NodeOperations,
} from './link/cluster-links.ts';

/** The responses only add detail, so a broker that is slow or does not offer them must not delay the call for long. */
const CALL_TIMEOUT_MS = 5000;

const resetOffsets: NodeOperation<string, [partition: number, offset: number][]> = {
  name: 'reset.offsets',
  worksWhilePaused: true,
  run: (node, topic) =>
    [...node.partitions.online()]
      .filter((each) => each.topic === topic)
      .map((each) => [each.partition, each.resetOffset]),
};

export const insightNodeOperations = (): NodeOperations => [
  resetOffsets,
  ...groupNodeOperations(),
  readStarts,
  fullDiskFault,
  readHistory,
  readTransactionEnds,
];

export function brokerInsight(cluster: ClusterLinks, caller: Caller): BrokerInsight {
  const ask = <Args, Result>(nodeId: number, operation: NodeOperation<Args, Result>, args: Args) =>
    cluster.call(nodeId, operation, args, CALL_TIMEOUT_MS).catch(nullIfRefused);

  const eventsOf = async (filter: EventFilter): Promise<KafkaEvent[]> => {
    if (!cluster.home.permissionsOf(caller).allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];
    const pages = await askAll(cluster, readEvents, { caller, filter, after: null, limit: null });
    return pages.flatMap((page) => page?.events ?? []).sort((a, b) => a.time - b.time);
  };

  return {
    ...groupInsight({ ask, askAll: (operation, args) => askAll(cluster, operation, args), home: () => cluster.home }),
    groupStarts: (ids) => groupStarts({ askAll: (operation, args) => askAll(cluster, operation, args) }, ids),
    untestedRanges: async () => (await untestedRanges(cluster).catch(nullIfRefused)) ?? [],
    async fullDisk(nodeId) {
      const id = await ask(nodeId, fullDiskFault, null);
      return id === null ? null : filledByFault(id, nodeId);
    },
    async lastFailedWrite(topic) {
      const events = await eventsOf({ topic, kind: ['record-rejected', 'access-denied', 'fault-hit'] });
      const event = events.findLast(isAboutWrite);
      if (event === undefined) return null;
      return `A write failed ${Math.max(0, cluster.home.clock.nowMs() - event.time)} ms ago: ${event.message}`;
    },
    async haveDeparted(groupId, memberIds) {
      const clients = await disconnectedClients({
        callAll: (operation, args) => callAll(cluster, operation, args, CALL_TIMEOUT_MS),
      }).catch(nullIfRefused);
      const departed = new Set(
        clients?.flatMap(({ participant: each, hasLeft }) =>
          hasLeft && 'groupId' in each && each.groupId === groupId ? each.memberId : [],
        ),
      );
      return memberIds.every((id) => departed.has(id));
    },
    async redirectConsumers({ topicId }, redirects) {
      const emptied = { kind: 'emptied', topicId, atMs: cluster.home.clock.nowMs() } as const;
      await sharingIn(cluster)(redirects.flatMap((each) => (each.endOffset > 0 ? { ...emptied, ...each } : [])));
      return true;
    },

    home: {
      isSuperUser: () => cluster.home.permissionsOf(caller) === SUPER_USER_PERMISSIONS,
      registryTopic: () => cluster.home.config.registry.topic,
      topicDefaults: () => topicEntries(cluster.home.brokerConfig, new Map()),
      emulatedSettings: (kind) => cluster.home.config.emulated?.tables[kind] ?? null,
      dynamicConfigs: (type, name) => cluster.home.image().configs.resource(type, name),
      async resetOffsets(topic) {
        const entries = (await askAll(cluster, resetOffsets, topic)).flatMap((each) => each ?? []);
        // A replica that has restarted reports 0, so the largest offset wins.
        return new Map(entries.sort((a, b) => a[1] - b[1]));
      },
      async skippedOffsets(clientIds) {
        const events = clientIds.length === 0 ? [] : await eventsOf({ kind: 'offset-out-of-range' });
        return new Map(
          events.flatMap(({ topic, clientId = '', details }) => {
            const [offset, endOffset] = [Number(details['offset']), Number(details['logStartOffset'])];
            const isSkip = clientIds.includes(clientId) && offset >= 0 && offset < endOffset;
            return isSkip ? [[`${topic}-${details['partition']}`, { offset, endOffset }] as const] : [];
          }),
        );
      },
      registeredBrokers: () =>
        [...cluster.home.image().brokers.keys()].map((nodeId) => ({
          nodeId,
          isDown: !cluster.brokerIds().includes(nodeId),
        })),
    },
  };
}

/** Runs a step on every broker on which it works. The result is null for a broker that does not respond. */
export function askAll<Args, Result>(
  cluster: ClusterLinks,
  step: NodeOperation<Args, Result>,
  args: Args,
): Promise<(Result | null)[]> {
  const nodeIds = step.worksWhileDown ? cluster.memberIds() : cluster.brokerIds();
  return Promise.all(nodeIds.map((id) => cluster.call(id, step, args, CALL_TIMEOUT_MS).catch(nullIfRefused)));
}

function isAboutWrite({ kind, details, error }: KafkaEvent): boolean {
  if (kind === 'access-denied') return details['operation'] === 'WRITE';
  return kind === 'record-rejected' || (details['api'] === 'Produce' && error !== undefined);
}

/** A broker may be down, may be Apache Kafka, or may have its private API switched off. */
export function nullIfRefused(error: unknown): null {
  if (error instanceof TestkitError) return null;
  throw error;
}
