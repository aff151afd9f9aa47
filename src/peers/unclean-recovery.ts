/**
 * Collects the evidence for controller/recovery-election.ts on the active controller, and holds the elections. The
 * evidence is only in memory, so a newly active controller requests it again.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerEpoch, LeaderEpoch } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { ottla, render } from '../base/suggestion.ts';
import type { Uuid } from '../base/uuid.ts';
import type { Controller } from '../controller/controller.ts';
import type { RecoveredLeader } from '../controller/leader-control.ts';
import {
  bestReplica,
  comparisonOf,
  decideRecovery,
  EXPECTED_SESSIONS_MAX,
  hasFailedQuery,
  type RecoveringReplica,
  type RecoverySituation,
  recoveringReplicas,
} from '../controller/recovery-election.ts';
import { isOnlineDirectory, LOST_DIRECTORY } from '../metadata/directory-id.ts';
import type { LogComparison } from '../metadata/log-comparison.ts';
import type { BrokerImage, MetadataImage, PartitionImage } from '../metadata/metadata-image.ts';
import type { NodeClient } from '../wire/node-client.ts';
import { type LogQuery, readLogExtents } from './log-extents.ts';

export interface LeaderlessPartition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly state: PartitionImage;
}

export interface UncleanRecoveryOptions {
  readonly controller: Controller;
  readonly image: () => MetadataImage;
  readonly leaderless: () => readonly LeaderlessPartition[];
  /** Returns null if this node has no listener or credentials for the broker. */
  readonly connect: (broker: BrokerImage) => NodeClient | null;
  /** The flags with which Kafka's tools reach the cluster. */
  readonly toolFlags: () => readonly string[];
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
}

interface Evidence {
  readonly brokerEpoch: BrokerEpoch;
  readonly requestedMs: number;
  respondedMs: number | null;
  log: RecoveringReplica['log'];
}

/** A leaderless partition in one leader epoch. */
interface Recovery extends Omit<LogQuery, 'isDamaged'> {
  state: PartitionImage;
  readonly evidence: Map<number, Evidence>;
  /** The brokers that the last warning named. */
  waitingFor: string;
}

/** A broker usually learns of a leader epoch just after the controller, so a request is retried soon. */
const RETRY_MS = 50;
const CHECKS_PER_SESSION = 8;
const LISTED_PARTITIONS_MAX = 20;

export class UncleanRecovery {
  readonly #options: UncleanRecoveryOptions;
  #recoveries = new Map<string, Recovery>();
  /** The partitions from which `#recoveries` was built. */
  #partitions: readonly LeaderlessPartition[] = [];
  /** The evidence for the elections that are being committed, by partition and leaderless epoch. */
  readonly #comparisons = new Map<string, LogComparison>();
  /** The connections that have a request in flight, by broker epoch. */
  readonly #requests = new Map<BrokerEpoch, NodeClient>();
  #nextCheck: TimerHandle | null = null;
  #isElecting = false;
  #isClosed = false;

  constructor(options: UncleanRecoveryOptions) {
    this.#options = options;
  }

  /** Call this when a partition needs recovery, a broker changes, or the controller becomes active. */
  check(): void {
    this.#nextCheck?.cancel();
    if (this.#isClosed) return;
    this.#updateRecoveries();
    if (this.#recoveries.size === 0) return;

    const { image, timer, sessionTimeoutMs } = this.#options;
    let isAnyExpected = false;
    for (const broker of image().brokers.values()) {
      const expected = this.#expectedOf(broker);
      if (expected.length === 0) continue;
      isAnyExpected ||= expected.some(({ evidence }) => evidence.get(broker.brokerId)?.log === 'expected');
      if (!this.#requests.has(broker.brokerEpoch)) void this.#request(broker, expected);
    }

    this.#decide();
    const delayMs = isAnyExpected ? RETRY_MS : sessionTimeoutMs / CHECKS_PER_SESSION;
    this.#nextCheck = timer.schedule(delayMs, () => this.check());
  }

  /** Returns the replica that an unclean election should prefer. */
  bestReplica(topicId: Uuid, partition: number): number | undefined {
    const recovery = this.#recoveries.get(`${topicId} ${partition}`);
    return recovery && bestReplica(this.#situationOf(recovery).replicas)?.brokerId;
  }

  /** While the image with a new leader is being published, returns the evidence if this recovery elected it. */
  comparison(topicId: Uuid, partition: number, leaderlessEpoch: LeaderEpoch): LogComparison | undefined {
    return this.#comparisons.get(`${topicId} ${partition} ${leaderlessEpoch}`);
  }

  close(): void {
    this.#isClosed = true;
    this.#nextCheck?.cancel();
    for (const client of this.#requests.values()) client.close();
  }

  #updateRecoveries(): void {
    const { controller, leaderless } = this.#options;
    const candidates = controller.active ? leaderless() : [];
    const partitions = candidates.filter(({ state }) => controller.machine.partitions.needsRecovery(state));
    const isUnchanged =
      partitions.length === this.#partitions.length &&
      partitions.every((each, index) => each === this.#partitions[index]);
    if (isUnchanged) return;
    this.#partitions = partitions;

    const earlier = this.#recoveries;
    this.#recoveries = new Map();
    for (const { topic, topicId, partition, state } of partitions) {
      const key = `${topicId} ${partition}`;
      const { leaderEpoch } = state;
      let recovery = earlier.get(key);
      // A leader in between may have changed every log.
      if (recovery?.leaderEpoch === leaderEpoch) recovery.state = state;
      else recovery = { topic, topicId, partition, leaderEpoch, state, evidence: new Map(), waitingFor: '' };
      this.#recoveries.set(key, recovery);
    }
  }

  /** Drops the broker's outdated evidence, and returns the partitions for which it has yet to respond. */
  #expectedOf(broker: BrokerImage): Recovery[] {
    const { clock, sessionTimeoutMs } = this.#options;
    const { brokerId, brokerEpoch } = broker;
    const nowMs = clock.monotonicMs();
    const expected: Recovery[] = [];
    for (const recovery of this.#recoveries.values()) {
      if (!couldLead(broker, recovery.state)) {
        recovery.evidence.delete(brokerId);
        continue;
      }
      let evidence = recovery.evidence.get(brokerId);
      if (evidence?.brokerEpoch !== brokerEpoch) {
        evidence = { brokerEpoch, requestedMs: nowMs, respondedMs: null, log: 'expected' };
        recovery.evidence.set(brokerId, evidence);
      }
      const isOverdue = nowMs - evidence.requestedMs >= EXPECTED_SESSIONS_MAX * sessionTimeoutMs;
      if (evidence.log === 'expected' && isOverdue) this.#record(recovery, broker, 'timed-out');
      if (evidence.log === 'expected' || evidence.log === 'timed-out') expected.push(recovery);
    }
    return expected;
  }

  async #request(broker: BrokerImage, recoveries: readonly Recovery[]): Promise<void> {
    const { connect, logger } = this.#options;
    const client = connect(broker);
    if (client === null) {
      for (const recovery of recoveries) this.#record(recovery, broker, 'unreadable');
      return;
    }

    this.#requests.set(broker.brokerEpoch, client);
    const queries = recoveries.map((recovery) => ({
      isDamaged: directoryOf(broker, recovery.state) === LOST_DIRECTORY,
      ...recovery,
    }));
    const results = await readLogExtents(client, queries).catch((error: unknown) => {
      logger.debug("failed to query a broker's logs; retrying", { brokerId: broker.brokerId, error: String(error) });
      return [];
    });
    this.#requests.delete(broker.brokerEpoch);
    client.close();

    for (const [index, result] of results.entries()) {
      if (typeof result === 'object') this.#record(recoveries[index]!, broker, result);
      else if (result === 'TOPIC_AUTHORIZATION_FAILED') this.#record(recoveries[index]!, broker, 'unreadable');
    }
    if (results.some((result) => typeof result === 'object')) this.check();
  }

  #record(recovery: Recovery, { brokerId, brokerEpoch }: BrokerImage, log: Evidence['log']): void {
    const evidence = recovery.evidence.get(brokerId);
    if (evidence?.brokerEpoch !== brokerEpoch) return;
    evidence.log = log;
    evidence.respondedMs = this.#options.clock.monotonicMs();
  }

  #situationOf({ topicId, partition, state, evidence }: Recovery): RecoverySituation {
    const { controller, image, clock, sessionTimeoutMs } = this.#options;
    const logOf = (broker: BrokerImage | undefined): Evidence['log'] => {
      if (broker === undefined) return 'absent';
      if (broker.inControlledShutdown) return 'stopped';
      if (broker.fenced) return controller.hasSession(broker.brokerId) ? 'expected' : 'absent';
      return evidence.get(broker.brokerId)?.log ?? 'absent';
    };
    // The machine may be ahead of the image, but an election is then void because of its partition epoch.
    const witnesses = controller.machine.topics.partition(topicId, partition)?.witnesses ?? [];
    const replicas = recoveringReplicas({ witnesses, ...state }, (brokerId) => logOf(image().brokers.get(brokerId)));

    const nowMs = clock.monotonicMs();
    const firstMs = Math.min(nowMs, ...Array.from(evidence.values(), ({ respondedMs }) => respondedMs ?? nowMs));
    return { replicas, waitedSessions: (nowMs - firstMs) / sessionTimeoutMs };
  }

  #decide(): void {
    if (this.#isElecting) return;
    const leaders: RecoveredLeader[] = [];
    const blocked: Recovery[] = [];
    let isAnyUnreadable = false;
    for (const recovery of this.#recoveries.values()) {
      const situation = this.#situationOf(recovery);
      const decision = decideRecovery(situation);
      if (decision.kind === 'elect') {
        const { topicId, partition: partitionId, state, evidence } = recovery;
        const leader = { brokerId: decision.leader, brokerEpoch: evidence.get(decision.leader)!.brokerEpoch };
        leaders.push({ topicId, partitionId, partitionEpoch: state.partitionEpoch, ...leader });
        this.#comparisons.set(`${topicId} ${partitionId} ${state.leaderEpoch}`, comparisonOf(situation.replicas));
        isAnyUnreadable ||= [...evidence.values()].some(hasFailedQuery);
      } else if (decision.kind === 'blocked' && recovery.waitingFor !== decision.waitingFor.join()) {
        recovery.waitingFor = decision.waitingFor.join();
        blocked.push(recovery);
      }
    }

    for (const group of Map.groupBy(blocked, ({ waitingFor }) => waitingFor).values()) this.#warn(group);
    const message = isAnyUnreadable
      ? 'elected leaders although this controller could not query every replica on the inter-broker listener'
      : 'elected leaders by comparing the logs of their replicas';
    if (leaders.length > 0) void this.#elect(leaders, message);
  }

  async #elect(leaders: readonly RecoveredLeader[], message: string): Promise<void> {
    const { controller, logger } = this.#options;
    this.#isElecting = true;
    try {
      const partitionCount = await controller.electRecoveredLeaders(leaders);
      if (partitionCount > 0) logger.info(message, { partitionCount });
    } catch (error) {
      // Another controller has become active and takes over the recovery.
      logger.debug('an unclean recovery was aborted', { error: String(error) });
    }
    this.#comparisons.clear();
    this.#isElecting = false;
  }

  #warn(recoveries: readonly Recovery[]): void {
    const { logger, toolFlags } = this.#options;
    const election = ['--election-type', 'unclean', '--all-topic-partitions'];
    logger.warn(
      'partitions have no leader, because the brokers that they wait for may have the only copy of some records. Start ' +
        'those brokers, and check that this controller can query them on the inter-broker listener. If they are lost, the ' +
        'command elects a leader for every leaderless partition, without such records',
      {
        waitingFor: recoveries[0]!.waitingFor.split(',').map(Number),
        partitions: recoveries.slice(0, LISTED_PARTITIONS_MAX).map(({ topic, partition }) => `${topic}-${partition}`),
        partitionCount: recoveries.length,
        command: render(ottla('kafka-leader-election', ...toolFlags(), ...election)),
      },
    );
  }
}

function directoryOf({ brokerId }: BrokerImage, { replicas, directories }: PartitionImage): Uuid | undefined {
  return directories[replicas.indexOf(brokerId)];
}

function couldLead(broker: BrokerImage, state: PartitionImage): boolean {
  const directory = directoryOf(broker, state);
  if (directory === undefined || broker.fenced || broker.inControlledShutdown) return false;
  return directory === LOST_DIRECTORY || isOnlineDirectory(directory, broker.logDirs);
}
