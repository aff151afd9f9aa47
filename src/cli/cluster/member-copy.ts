/**
 * Copies the snapshot of `--from` into a cluster whose brokers run in other processes. The supervisor sets the configs
 * and the groups' offsets with Kafka requests. No request can write records at given offsets, so it tells each leader
 * to fill its own logs, and each coordinator to restore its groups' subscriptions. That goes over the IPC channel,
 * because the links between brokers may be off.
 */

import type { ChildProcess } from 'node:child_process';
import { errorMessage } from '../../base/error-text.ts';
import type { LogBoundary } from '../../base/log-boundaries.ts';
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import { loadedBoundaries, type ShareBoundaries } from '../../toolkit/control-api/boundaries.ts';
import type { TestkitNode } from '../../toolkit/control-api/link/cluster-links.ts';
import type { StoredSnapshot } from '../../toolkit/control-api/reset/stored-snapshot.ts';
import { readyTopic } from '../../toolkit/control-api/seeds/load-seeds.ts';
import { copyLog } from '../../toolkit/control-api/snapshots/copy-log.ts';
import {
  copyContent,
  type GroupSubscription,
  restoreSubscriptions,
} from '../../toolkit/control-api/snapshots/copy-snapshot.ts';
import { requestOfMember } from './member-request.ts';

/** Every broker has the snapshot since its start, so the message only names the partitions. */
export interface CopyCommand {
  readonly kind: 'copy';
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  readonly groups?: readonly GroupSubscription[];
}

export interface CopyReport {
  readonly kind: 'copied';
  /** Null if all logs were copied. */
  readonly failure: string | null;
  /** Whether the subscriptions of all groups were restored. */
  readonly hasGroups?: boolean;
}

/** Runs in the supervisor, after it has created the topics. */
export function copyToMembers(
  session: ClientSession,
  from: StoredSnapshot,
  {
    processOf,
    shareBoundaries,
  }: { processOf: (nodeId: number) => ChildProcess | null; shareBoundaries: ShareBoundaries },
): Promise<void> {
  return copyContent(session.client, from, {
    nodeId: 1,
    copySubscriptions: async (nodeId, groups) =>
      (await requestCopy(nodeId, processOf(nodeId), { partitions: [], groups })).hasGroups === true,
    async copyLogs() {
      const logs: { topic: string; partition: number; leader: number }[] = [];
      const loaded: LogBoundary[] = [];
      for (const { name: topic, partitions } of from.topics) {
        if (partitions.every(({ endOffset }) => endOffset === 0)) continue;
        const created = await readyTopic(session, topic);
        const endOffsets = partitions.map(({ endOffset }) => endOffset);
        loaded.push(...loadedBoundaries(created.id, endOffsets, session.clock.nowMs()));
        for (const { partition, leader } of created.partitions) {
          if (leader === null) throw new Error(`partition ${topic}-${partition} has no leader`);
          if (partitions[partition]!.endOffset > 0) logs.push({ topic, partition, leader });
        }
      }
      await shareBoundaries(loaded);
      const byLeader = [...Map.groupBy(logs, ({ leader }) => leader)];
      await Promise.all(byLeader.map(([nodeId, partitions]) => requestCopy(nodeId, processOf(nodeId), { partitions })));
    },
  });
}

async function requestCopy(
  nodeId: number,
  child: ChildProcess | null,
  parts: Omit<CopyCommand, 'kind'>,
): Promise<CopyReport> {
  const report = await requestOfMember<CopyCommand, CopyReport>(child, { kind: 'copy', ...parts }, 'copied');
  if (report === null) throw new Error(`broker ${nodeId} exited`);
  if (report.failure !== null) throw new Error(report.failure);
  return report;
}

/** Runs in a broker. */
export async function copyOwnParts(node: TestkitNode, { partitions, groups = [] }: CopyCommand): Promise<CopyReport> {
  const topics = new Map(node.startup().from!.topics.map((topic) => [topic.name, topic]));
  try {
    await Promise.all(
      partitions.map(async ({ topic, partition }) => {
        const leader = node.partitions.find(topic, partition);
        if (typeof leader === 'string' || !leader.isLeader) {
          throw new Error(`partition ${topic}-${partition}: its leader changed`);
        }
        return copyLog(node, leader, topics.get(topic)!.partitions[partition]!);
      }),
    );
    return { kind: 'copied', failure: null, hasGroups: await restoreSubscriptions(node, groups) };
  } catch (error) {
    return { kind: 'copied', failure: errorMessage(error) };
  }
}
