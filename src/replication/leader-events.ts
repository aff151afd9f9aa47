/**
 * Reports changes of partition leaders. Every broker sees each change, but only one reports it: the new leader, or the
 * active broker with the lowest id if the partition has no leader. Only the active controller knows which logs were
 * compared, so its broker reports an unclean election if it can.
 */

import type { BrokerEvent, EventSink } from '../base/event-log.ts';
import { partitionName, plain, text, topicName } from '../base/event-text.ts';
import { isOttlaRegistration } from '../metadata/broker-kinds.ts';
import { isIsrEligible } from '../metadata/broker-states.ts';
import type { LogComparison } from '../metadata/log-comparison.ts';
import type { MetadataChanges, PartitionChange } from '../metadata/metadata-delta.ts';
import { type MetadataImage, NO_LEADER, type PartitionImage } from '../metadata/metadata-image.ts';

type Cause =
  | 'broker-stopped'
  | 'broker-fenced'
  | 'broker-unregistered'
  | 'replica-offline'
  | 'replica-returned'
  | 'reassignment'
  | 'preferred-election'
  | 'unclean-election';

export interface Elections {
  readonly controllerId: () => number | undefined;
  /** Returns the evidence if this node elected the new leader by a comparison of logs. */
  readonly comparisonOf: (change: PartitionChange) => LogComparison | undefined;
}

/** The partitions of one topic that changed in the same way. They share one event. */
interface Change {
  readonly topic: string;
  readonly previousLeader: number;
  readonly leader: number;
  readonly cause: Cause;
  readonly comparison: LogComparison | undefined;
  readonly partitions: number[];
}

interface ReportingBroker {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly allowsUncleanElection: (topic: string) => boolean;
  readonly elections?: Elections;
}

const LISTED_PARTITIONS_MAX = 20;

export function reportLeaderChanges(
  events: EventSink,
  { brokerId, brokerEpoch, allowsUncleanElection, elections }: ReportingBroker,
  { changedPartitions }: MetadataChanges,
  image: MetadataImage,
): void {
  // A lone broker only takes its own partitions back when it starts. A broker that is replaying the changes from before
  // its registration would report them a second time.
  if (image.brokers.size < 2 || image.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch) return;
  const changes = new Map<string, Change>();
  for (const changed of changedPartitions) {
    const { topic, partition, previous, current } = changed;
    const { leader } = current;
    if (previous === null || previous.leader === leader) continue;
    const cause = causeOf(previous, current, image);
    const elector = startsRecovery(previous, current) ? elections : undefined;
    if (reporterOf({ leader, controllerId: elector?.controllerId() }, image) !== brokerId) continue;
    const comparison = elector?.comparisonOf(changed);
    const key = `${topic.name} ${previous.leader} ${leader} ${cause} ${JSON.stringify(comparison)}`;
    const change = changes.getOrInsertComputed(key, () => ({
      topic: topic.name,
      previousLeader: previous.leader,
      leader,
      cause,
      comparison,
      partitions: [],
    }));
    change.partitions.push(partition);
  }
  for (const change of changes.values()) events.report(eventOf(change, allowsUncleanElection));
}

function reporterOf(
  { leader, controllerId }: { readonly leader: number; readonly controllerId: number | undefined },
  image: MetadataImage,
): number {
  if (leader === NO_LEADER) return lowestActiveBroker(image);
  const broker = controllerId === undefined ? undefined : image.brokers.get(controllerId);
  const canReport = broker !== undefined && isOttlaRegistration(broker) && isIsrEligible(image, broker.brokerId);
  return canReport ? broker.brokerId : leader;
}

function lowestActiveBroker({ brokers }: MetadataImage): number {
  const active = [...brokers.values()].filter(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown);
  return Math.min(...active.map(({ brokerId }) => brokerId));
}

function startsRecovery(previous: PartitionImage, current: PartitionImage): boolean {
  return previous.leaderRecoveryState === 'RECOVERED' && current.leaderRecoveryState === 'RECOVERING';
}

function causeOf(previous: PartitionImage, current: PartitionImage, image: MetadataImage): Cause {
  const { leader } = current;
  if (previous.leader !== NO_LEADER && !current.replicas.includes(previous.leader)) return 'reassignment';
  if (current.isr.includes(previous.leader) && leader !== NO_LEADER) return 'preferred-election';
  // The last leader also recovers when it returns from a crash (KIP-966), but no setting allows or forbids that.
  if (startsRecovery(previous, current) && !previous.lastKnownElr.includes(leader)) return 'unclean-election';
  if (previous.leader === NO_LEADER) return 'replica-returned';
  const broker = image.brokers.get(previous.leader);
  if (broker?.inControlledShutdown === true) return 'broker-stopped';
  if (broker === undefined) return 'broker-unregistered';
  return broker.fenced ? 'broker-fenced' : 'replica-offline';
}

function eventOf(change: Change, allowsUncleanElection: ReportingBroker['allowsUncleanElection']): BrokerEvent {
  const { topic, previousLeader, leader, cause, comparison, partitions } = change;
  const what =
    partitions.length === 1
      ? partitionName(topic, partitions[0]!)
      : text`${partitions.length} partitions of ${topicName(topic)}`;
  const outcome =
    leader === NO_LEADER ? text`no broker leads ${what}` : text`broker ${leader} became the leader of ${what}`;
  // Starting or stopping a cluster moves every leader, which would fill the log.
  const isRoutine = cause === 'broker-stopped' || cause === 'replica-returned';
  return {
    kind: 'leader-changed',
    ...(isRoutine ? { level: 'debug' } : {}),
    message: 'leader changed',
    explanation: text`${outcome} because ${plain(reasonOf(change))}`,
    fields: {
      topic,
      partitions: partitions.slice(0, LISTED_PARTITIONS_MAX),
      partitionCount: partitions.length,
      previousLeader,
      leader,
      cause,
      ...(comparison && { comparedBrokers: comparison.compared, isLossPossible: comparison.doubtful.length > 0 }),
      // An administrator can also force an unclean election.
      setting: cause === 'unclean-election' && allowsUncleanElection(topic) ? 'unclean.leader.election.enable' : null,
    },
  };
}

function reasonOf({ cause, previousLeader, comparison }: Change): string {
  switch (cause) {
    case 'broker-stopped':
      return `broker ${previousLeader} is shutting down`;
    case 'broker-fenced':
      return `broker ${previousLeader} stopped responding and was fenced`;
    case 'broker-unregistered':
      return `broker ${previousLeader} was unregistered`;
    case 'replica-offline':
      return `the replica on broker ${previousLeader} went offline`;
    case 'replica-returned':
      return `it is available again${evidenceOf(comparison) ?? ''}`;
    case 'reassignment':
      return `a reassignment removed the replica on broker ${previousLeader}`;
    case 'preferred-election':
      return `it is the preferred replica, and took over from broker ${previousLeader}`;
    case 'unclean-election':
      return `no in-sync replica was available${evidenceOf(comparison) ?? ', so acknowledged records may be lost'}`;
  }
}

function evidenceOf(comparison: LogComparison | undefined): string | null {
  if (!comparison?.compared.length) return null;
  const { compared, doubtful } = comparison;
  const choice = `, and the controller chose it after reading the logs on ${brokers(compared)}`;
  if (doubtful.length === 0) return choice;
  if (compared.every((id) => doubtful.includes(id)))
    return `${choice}. None was intact, so acknowledged records may be lost`;
  return `${choice}. It found no intact log on ${brokers(doubtful)}, so a record is lost only if no other broker had it`;
}

function brokers(ids: readonly number[]): string {
  return ids.length === 1 ? `broker ${ids[0]}` : `brokers ${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`;
}
