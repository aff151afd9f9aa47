/** Runs an action while all brokers hold their clients, and repeats it if the cluster changes underneath it. */

import { pause } from '../../../base/abortable-waits.ts';
import type { TimerHandle } from '../../../base/clock.ts';
import { randomUuid } from '../../../base/uuid.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-coordinator.ts';
import { type MetadataImage, NO_LEADER } from '../../../metadata/metadata-image.ts';
import { isRetriable } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import { leaveAllRuns } from '../chaos/cluster-chaos.ts';
import { removeAllFaults } from '../faults/cluster-faults.ts';
import type { ClusterLinks, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { checkResetEnabled, holdClients, LEASE_MS, lockBroker, releaseClients, renewHold } from './client-hold.ts';
import { awaitReconnections } from './dead-clients.ts';
import { allFinished, nameOf, notReady, STEP_TIMEOUT_MS, untilCurrent } from './step-waits.ts';

/** No attempt begins after this time. */
const ATTEMPTS_TIMEOUT_MS = 8000;
const BACKOFF_MAX_MS = 100;
const RENEWAL_MS = LEASE_MS / 5;
const CALL_TIMEOUT_MS = 2 * STEP_TIMEOUT_MS;

export class HeldCluster {
  readonly key: string;
  readonly home: TestkitNode;
  /** The running brokers that are not fenced. A fenced broker serves no partition, and may not receive metadata. */
  readonly brokerIds: readonly number[];
  /** The result of `awaitReconnections`. */
  absentClients: ReadonlySet<string> = new Set();
  readonly #links: ClusterLinks;
  #renewal: TimerHandle | null = null;

  constructor(links: ClusterLinks) {
    this.#links = links;
    this.home = links.home;
    this.key = randomUuid(this.home.random);
    const { brokers } = this.home.image();
    this.brokerIds = links.brokerIds().filter((nodeId) => brokers.get(nodeId)?.fenced === false);
  }

  async hold({ removesFaults, endsChaos = false, keepTopics = [] }: HoldOptions): Promise<void> {
    this.#assertLeaders();
    // A consumer can skip hidden records for good, so every broker must allow the reset before any broker hides one.
    if (removesFaults) await this.callAll(checkResetEnabled, null);
    this.#scheduleRenewal();
    const lock = (nodeId: number) =>
      this.call(nodeId, lockBroker, { key: this.key, hidesRecords: removesFaults, keepTopics });
    // Competing calls meet at the first broker, so that they cannot each lock a part of the cluster.
    await lock(this.brokerIds[0]!);
    await allFinished(this.brokerIds.slice(1).map(lock));
    // The requests that faults were delaying belong to the previous test, so they run before the hold begins. The records
    // are hidden by then, because a delayed Fetch would otherwise deliver them to the next test.
    if (removesFaults) await Promise.all([removeAllFaults(this.#links), endsChaos && leaveAllRuns(this.#links)]);
    if (removesFaults) this.absentClients = await awaitReconnections(this);
    await untilCurrent(this.home, Math.max(...(await this.callAll(holdClients, this.key))));
  }

  /** Never rejects. A broker that cannot be reached releases its clients when the lease expires. */
  async release(): Promise<void> {
    this.#renewal?.cancel();
    await Promise.allSettled(this.brokerIds.map((id) => this.#links.call(id, releaseClients, this.key, LEASE_MS)));
  }

  call<Args, Result>(nodeId: number, operation: NodeOperation<Args, Result>, args: Args): Promise<Result> {
    return this.#links.call(nodeId, operation, args, CALL_TIMEOUT_MS);
  }

  /** Returns the results in the order of `brokerIds`. */
  callAll<Args, Result>(operation: NodeOperation<Args, Result>, args: Args): Promise<Result[]> {
    return allFinished(this.brokerIds.map((nodeId) => this.call(nodeId, operation, args)));
  }

  #scheduleRenewal(): void {
    this.#renewal = this.home.timer.schedule(RENEWAL_MS, () => {
      if (this.home.stopped.aborted) return;
      this.#scheduleRenewal();
      // If a renewal fails, the next step finds that the lease has expired.
      this.callAll(renewHold, this.key).catch(() => {});
    });
  }

  /** Clients are not held for an attempt that is bound to fail. */
  #assertLeaders(): void {
    if (this.brokerIds.length === 0) throw notReady('No broker is serving.');
    for (const { name, partitions } of this.home.image().topicsByName.values()) {
      if (name === TRANSACTION_STATE_TOPIC) continue;
      for (const [partition, { leader }] of partitions) {
        if (leader !== NO_LEADER && this.brokerIds.includes(leader)) continue;
        throw notReady(`There is no leader for ${nameOf({ topic: name, partition })}. Restart its brokers first.`);
      }
    }
  }
}

interface HoldOptions {
  /** Completes the sentence "Could not …". */
  readonly action: string;
  readonly removesFaults: boolean;
  /** Whether removing the faults also releases the requests that chaos delays. */
  readonly endsChaos?: boolean;
  /** The topics whose records stay visible to consumers. */
  readonly keepTopics?: readonly string[];
}

/** `attempt` must be safe to repeat after it has failed midway. */
export async function whileHeld<T>(
  session: Session,
  options: HoldOptions,
  attempt: (cluster: HeldCluster) => Promise<T>,
): Promise<T> {
  const { config } = session.cluster.home;
  // Without shortcuts, a killed broker leads its partitions until its session expires.
  const failoverMs = config.hasShortcuts ? 0 : config.number('broker.session.timeout.ms');
  const deadlineMs = session.clock.monotonicMs() + ATTEMPTS_TIMEOUT_MS + failoverMs;
  for (let backoffMs = 1; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX_MS)) {
    const cluster = new HeldCluster(session.cluster);
    try {
      await cluster.hold(options);
      return await attempt(cluster);
    } catch (cause) {
      session.signal.throwIfAborted();
      if (!(cause instanceof TestkitError)) throw cause;
      // In an embedded cluster, another broker takes over if the home broker was killed.
      if (cause.code !== 'OTTLA_TIMEOUT' && !isRetriable(cause) && !cluster.home.stopped.aborted) throw cause;
      if (session.clock.monotonicMs() >= deadlineMs) {
        throw new TestkitError('OTTLA_TIMEOUT', `Could not ${options.action}. ${cause.message}`, { cause });
      }
    } finally {
      await cluster.release();
    }
    await pause(session, backoffMs);
  }
}

/** Returns the broker's part of `__consumer_offsets`, for `assertAllCoordinated`. */
export function coordinatedPartitions({ partitions }: TestkitNode): number[] {
  const led = [...partitions.online()].filter(({ topic, isLeader }) => isLeader && topic === GROUP_METADATA_TOPIC);
  return led.map(({ partition }) => partition);
}

/** Fails if a step has missed some groups, or met them twice, because their coordinator moved. */
export function assertAllCoordinated(image: MetadataImage, coordinated: readonly number[]): void {
  const count = image.topicsByName.get(GROUP_METADATA_TOPIC)?.partitions.size ?? 0;
  if (coordinated.length !== count || new Set(coordinated).size !== count) {
    throw notReady('The group coordinators keep moving. Wait until the cluster is stable.');
  }
}

/** Returns the one result for each partition of a topic, in order. Fails if a leader moved during the step. */
export function resultsOf<Result extends { readonly partition: number }>(
  { name: topic, partitions }: { readonly name: string; readonly partitions: { readonly size: number } },
  results: readonly Result[] = [],
): Result[] {
  const sorted = [...results].sort((a, b) => a.partition - b.partition);
  for (let partition = 0; partition < Math.max(partitions.size, sorted.length); partition++) {
    if (sorted[partition]?.partition === partition) continue;
    throw notReady(`The leader of ${nameOf({ topic, partition })} keeps changing. Wait until the cluster is stable.`);
  }
  return sorted;
}
