/** Handles ElectLeaders requests, and holds the periodic preferred and unclean leader elections. */
import type { BrokerEpoch, PartitionEpoch } from '../base/flavor.ts';
import type { Steps } from '../base/steps.ts';
import type { Uuid } from '../base/uuid.ts';
import { NO_LEADER } from '../metadata/metadata-image.ts';
import type { BrokerControl } from './broker-control.ts';
import { type ControlFailure, type ControlRecord, type ControlResult, failure, succeeded } from './control-record.ts';
import type { PartitionControl } from './partition-control.ts';
import type { TopicControl } from './topic-control.ts';

/**
 * The maximum number of elections in one pass, as in Apache Kafka. The limit lets other commands run between passes.
 */
export const ELECTIONS_PER_PASS_MAX = 1_000;

const electionNotNeeded = failure('ELECTION_NOT_NEEDED', 'The partition already has a suitable leader.');
const preferredLeaderNotAvailable = failure(
  'PREFERRED_LEADER_NOT_AVAILABLE',
  'The preferred replica is offline or not in the ISR. Retry when it has caught up.',
);
const eligibleLeadersNotAvailable = failure(
  'ELIGIBLE_LEADERS_NOT_AVAILABLE',
  'No replica of the partition is online. Start a broker that hosts one.',
);

export type ElectionKind = 'preferred' | 'unclean';

export interface ElectionResults {
  readonly topic: string;
  readonly partitions: readonly (ControlFailure & { readonly partitionId: number })[];
}

/** The outcome of a comparison of logs. It is void if either epoch has changed since. */
export interface RecoveredLeader {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly partitionEpoch: PartitionEpoch;
  readonly brokerId: number;
  readonly brokerEpoch: BrokerEpoch;
}

/** Returns the replica with the best log, if the partition's logs have been compared. */
export type BestReplicaOf = (topicId: Uuid, partitionId: number) => number | undefined;

export class LeaderControl {
  readonly #brokers: BrokerControl;
  readonly #topics: TopicControl;
  readonly #partitions: PartitionControl;

  constructor(options: {
    readonly topics: TopicControl;
    readonly brokers: BrokerControl;
    readonly partitions: PartitionControl;
  }) {
    this.#brokers = options.brokers;
    this.#topics = options.topics;
    this.#partitions = options.partitions;
  }

  /**
   * Handles ElectLeaders. If `topicPartitions` is null, every partition is selected, and the response omits the
   * partitions that need no election.
   */
  *electLeaders(
    election: ElectionKind,
    topicPartitions: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null,
    bestReplicaOf?: BestReplicaOf,
  ): Steps<ControlResult<readonly ElectionResults[]>> {
    const records: ControlRecord[] = [];
    const requested =
      topicPartitions ??
      Array.from(this.#topics.all(), ({ name, partitions }) => ({ topic: name, partitions: [...partitions.keys()] }));
    const response: ElectionResults[] = [];
    for (const { topic, partitions } of requested) {
      const elected: ElectionResults['partitions'][number][] = [];
      for (const partitionId of partitions) {
        yield;
        const result = this.#elect(topic, partitionId, election, records, bestReplicaOf);
        if (topicPartitions !== null || result.error !== 'ELECTION_NOT_NEEDED')
          elected.push({ partitionId, ...result });
      }
      response.push({ topic, partitions: elected });
    }
    return { records, response, append: 'batches' };
  }

  #elect(
    name: string,
    partitionId: number,
    election: ElectionKind,
    records: ControlRecord[],
    bestReplicaOf?: BestReplicaOf,
  ): ControlFailure {
    const topic = this.#topics.topicNamed(name);
    if (topic === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', `There is no topic '${name}'.`);
    const partition = topic.partitions.get(partitionId);
    if (partition === undefined) {
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `There is no partition ${name}-${partitionId}.`);
    }
    const needed =
      election === 'preferred' ? partition.leader !== partition.replicas[0] : partition.leader === NO_LEADER;
    if (!needed) return electionNotNeeded;
    const bestReplica = bestReplicaOf?.(topic.topicId, partitionId);
    const record = this.#partitions.change(topic, partitionId, { election, bestReplica });
    if (record === null) return election === 'preferred' ? preferredLeaderNotAvailable : eligibleLeadersNotAvailable;
    records.push(record);
    return succeeded;
  }

  /** The response is the number of leaders that were elected. */
  *electRecoveredLeaders(leaders: readonly RecoveredLeader[]): Steps<ControlResult<number>> {
    const records: ControlRecord[] = [];
    for (const { topicId, partitionId, partitionEpoch, brokerId, brokerEpoch } of leaders) {
      yield;
      const topic = this.#topics.topicOf(topicId);
      if (topic?.partitions.get(partitionId)?.partitionEpoch !== partitionEpoch) continue;
      if (this.#brokers.epochProblem(brokerId, brokerEpoch) !== null || !this.#brokers.isActive(brokerId)) continue;
      const record = this.#partitions.change(topic, partitionId, { election: 'unclean' }, (id) => id === brokerId);
      if (record !== null) records.push(record);
    }
    return { records, response: records.length, append: 'batches' };
  }

  /**
   * Makes the preferred replica the leader of each partition in which that replica is in the ISR. The response is true
   * if more elections may be needed.
   */
  balanceLeaders(): ControlResult<boolean> {
    return this.#electionPass((topic, partitionId, partition) => {
      if (partition.leader === partition.replicas[0]) return null;
      return this.#partitions.change(topic, partitionId, { election: 'preferred' });
    });
  }

  /**
   * Elects any available replica for each leaderless partition whose topic allows unclean elections. The response is
   * true if more elections may be needed.
   */
  electUncleanLeaders(): ControlResult<boolean> {
    return this.#electionPass((topic, partitionId, partition) => {
      if (partition.leader !== NO_LEADER || this.#partitions.automaticElection(topic.name) !== 'unclean') return null;
      return this.#partitions.change(topic, partitionId, { election: 'unclean' });
    });
  }

  #electionPass(
    elect: (
      topic: Parameters<PartitionControl['change']>[0],
      partitionId: number,
      partition: { readonly leader: number; readonly replicas: readonly number[] },
    ) => ControlRecord | null,
  ): ControlResult<boolean> {
    const records: ControlRecord[] = [];
    for (const topic of this.#topics.all()) {
      for (const [partitionId, partition] of topic.partitions.entries()) {
        const record = elect(topic, partitionId, partition);
        if (record === null) continue;
        records.push(record);
        if (records.length === ELECTIONS_PER_PASS_MAX) return { records, response: true, append: 'batches' };
      }
    }
    return { records, response: false, append: 'batches' };
  }
}
