/**
 * Ages a cluster's data (base/ages.ts), and performs the work that becomes due:
 *
 *     mark the end of every log → give all brokers the new ages → acquisition locks → tokens → transactions → offsets → logs
 *
 * Transactions come first, because an open transaction keeps offsets from expiring and blocks compaction. Every advance
 * sends the whole table of ages, so a broker that has lost it or missed an advance catches up.
 */

import { pause } from '../../../base/abortable-waits.ts';
import { advanced, logKey } from '../../../base/ages.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-coordinator.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClusterLinks, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import {
  ageLocks,
  ageTokens,
  assertEphemeral,
  awaitMetadata,
  cleanLogs,
  expireInCoordinator,
  markLogs,
  type ReplicaRange,
  updateAges,
} from './advance-steps.ts';

const ADVANCE_TIMEOUT_MS = 120_000;
const QUEUED_ADVANCES_MAX = 100;
/** The time limit for each step that needs a coordinator or the controller. It outlasts a broker's session. */
const STEP_TIMEOUT_MS = 15_000;
const RETRY_BACKOFF_MAX_MS = 100;
/** After this pause the clock has passed the advance's own millisecond, so nothing stamped later counts as aged. */
const CLOCK_TICK_MS = 2;

/** Runs on the running broker with the lowest ID, so that calls through different brokers share one queue. */
export async function advance(cluster: ClusterLinks, durationMs: number): Promise<null> {
  assertEphemeral(cluster.home);
  for (const nodeId of cluster.brokerIds()) {
    // The metadata may still list a broker that has died. The advance itself cannot be retried, so probe first.
    if ((await callIfRunning(cluster, nodeId, awaitMetadata, { offset: 0 })) === undefined) continue;
    return cluster.call(nodeId, leadAdvance, { durationMs }, ADVANCE_TIMEOUT_MS);
  }
  throw new TestkitError('OTTLA_NOT_RUNNING', 'All brokers of the cluster are down. Restart one first.');
}

export const leadAdvance: NodeOperation<{ durationMs: number }, null> = {
  name: 'time.advance',
  run: (node, { durationMs }) => node.service(Advances).enqueue(durationMs),
};

/** Runs advances one at a time, because each builds on the ages of the one before. */
class Advances {
  readonly #node: TestkitNode;
  #last: Promise<unknown> = Promise.resolve();
  #queued = 0;

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  async enqueue(durationMs: number): Promise<null> {
    if (this.#queued >= QUEUED_ADVANCES_MAX) {
      const message = `${QUEUED_ADVANCES_MAX} calls of advance are in flight. Await each call before the next.`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', message);
    }
    this.#queued++;
    const done = this.#last.then(() => this.#advance(durationMs)).finally(() => this.#queued--);
    this.#last = done.catch(() => {});
    await done;
    return null;
  }

  close(): void {}

  async #advance(durationMs: number): Promise<void> {
    const marks = await this.#callRunning(markLogs, null);
    const ranges = this.#rangesOf(marks.flatMap((mark) => mark.ranges));
    const newest = marks.reduce((a, { table }) => (table.totalMs > a.totalMs ? table : a), this.#node.ages.table);
    const table = advanced(newest, { durationMs, nowMs: this.#node.clock.nowMs(), ranges });
    await this.#pause(CLOCK_TICK_MS);
    await this.#callRunning(updateAges, table);
    await this.#callRunning(ageLocks, { durationMs });
    await this.#ageTokens(durationMs);
    await this.#expireIn(TRANSACTION_STATE_TOPIC);
    await this.#expireIn(GROUP_METADATA_TOPIC);
    const endOffsets = Object.fromEntries([...ranges].map(([key, range]) => [key, range?.endOffset ?? 0]));
    await this.#callRunning(cleanLogs, { endOffsets });
  }

  /** Takes each partition's range from its most recent replica. That is the leader, if there is one. */
  #rangesOf(replicas: readonly ReplicaRange[]): Map<string, ReplicaRange | null> {
    const ranges = new Map<string, ReplicaRange | null>();
    for (const { topicId, partitions } of this.#node.cluster.home.image().topicsById.values()) {
      for (const partition of partitions.keys()) ranges.set(logKey(topicId, partition), null);
    }
    for (const range of replicas) {
      const best = ranges.get(range.key);
      if (!best || (range.leaderEpoch - best.leaderEpoch || range.endOffset - best.endOffset) > 0) {
        ranges.set(range.key, range);
      }
    }
    return ranges;
  }

  async #ageTokens(durationMs: number): Promise<void> {
    const { cluster } = this.#node;
    if (durationMs === 0 || cluster.home.image().delegationTokens.size === 0) return;
    await this.#until(async () => {
      for (const nodeId of cluster.brokerIds())
        if (await callIfRunning(cluster, nodeId, ageTokens, { durationMs })) return null;
      return 'no broker is the active controller, which stores the delegation tokens';
    });
    // Each broker checks logins against its own metadata.
    const offsets = await this.#callRunning(awaitMetadata, { offset: 0 });
    await this.#callRunning(awaitMetadata, { offset: Math.max(...offsets) });
  }

  async #expireIn(topic: string): Promise<void> {
    const partitionsNow = () => this.#node.cluster.home.image().topicsByName.get(topic)?.partitions;
    let remaining = [...(partitionsNow()?.keys() ?? [])];
    await this.#until(async () => {
      const byLeader = new Map<number, number[]>();
      for (const partition of remaining) {
        const leader = partitionsNow()?.get(partition)?.leader;
        if (leader !== undefined) byLeader.getOrInsertComputed(leader, () => []).push(partition);
      }
      const calls = [...byLeader].map(
        async ([leader, partitions]) =>
          (await callIfRunning(this.#node.cluster, leader, expireInCoordinator, { topic, partitions })) ?? partitions,
      );
      remaining = (await Promise.all(calls)).flat();
      if (remaining.length === 0) return null;
      return `the coordinator of ${topic}-${remaining[0]} is down or cannot write`;
    });
  }

  /** Repeats `attempt` until it returns null instead of an obstacle. */
  async #until(attempt: () => Promise<string | null>): Promise<void> {
    const { clock } = this.#node;
    const deadlineMs = clock.monotonicMs() + STEP_TIMEOUT_MS;
    for (let backoffMs = 1; ; backoffMs = Math.min(2 * backoffMs, RETRY_BACKOFF_MAX_MS)) {
      const obstacle = await attempt();
      if (obstacle === null) return;
      if (clock.monotonicMs() > deadlineMs) {
        throw new TestkitError(
          'OTTLA_TIMEOUT',
          `advance has aged the data, but could not finish the work that became due within ${STEP_TIMEOUT_MS} ms: ` +
            `${obstacle}. Restart the brokers that are down, and call advance(0) to finish it.`,
        );
      }
      await this.#pause(backoffMs);
    }
  }

  async #callRunning<Args, Result>(operation: NodeOperation<Args, Result>, args: Args): Promise<Result[]> {
    const calls = this.#node.cluster
      .brokerIds()
      .map((nodeId) => callIfRunning(this.#node.cluster, nodeId, operation, args));
    return (await Promise.all(calls)).filter((result) => result !== undefined);
  }

  #pause(delayMs: number): Promise<void> {
    return pause({ timer: this.#node.timer, signal: this.#node.stopped }, delayMs);
  }
}

/** Resolves with undefined if the broker is down. */
function callIfRunning<Args, Result>(
  cluster: ClusterLinks,
  nodeId: number,
  operation: NodeOperation<Args, Result>,
  args: Args,
): Promise<Result | undefined> {
  return cluster.call(nodeId, operation, args, ADVANCE_TIMEOUT_MS).catch(unlessUnreachable);
}
