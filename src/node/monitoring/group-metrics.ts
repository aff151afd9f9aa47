/**
 * Collects the metrics of the groups that this broker coordinates. Apache Kafka does not report consumer lag, so the
 * lag metrics use the names of kafka_exporter. Lag is reported only for the partitions that this broker leads, because
 * the broker does not know the high watermarks of other partitions.
 */
import type { SliceBudget } from '../../base/steps.ts';
import type { CoordinatorCounters } from '../../coordinator/counters.ts';
import type { GroupCoordinator, ListedGroup } from '../../coordinator/group/group-coordinator.ts';
import type { StreamsHeartbeatService } from '../../coordinator/group/streams/streams-heartbeat-service.ts';
import type { MetricCollection, MetricSource } from '../../metrics/metric-family.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import { type ShareGroupMetricsOptions, ShareGroupScrape } from './share-group-metrics.ts';

type GroupsView = Pick<GroupCoordinator, 'listGroups' | 'fetchOffsets' | 'describeGroups' | 'describeConsumerGroups'>;
type StreamsView = Pick<StreamsHeartbeatService, 'memberCountOf' | 'rebalanceCount'>;

interface GroupSources {
  readonly groups: GroupsView;
  readonly partitions: PartitionLookup;
  readonly timeBudget: SliceBudget;
  readonly share: ShareGroupScrape | null;
  readonly streams: StreamsView | undefined;
}

/**
 * The limits on the size of a scrape. Groups and offsets beyond these limits are omitted, and
 * `ottla_metrics_omitted_groups` reports how many groups are affected.
 */
export interface GroupMetricsLimits {
  /** `ottla.metrics.max.groups` */
  readonly groups: number;
  /** `ottla.metrics.max.group.offsets` */
  readonly offsets: number;
}

/**
 * The DescribeGroups version that a scrape uses. This version returns an error for an unknown group, whereas older
 * versions return a group in the Dead state.
 */
const DESCRIBE_VERSION = 6;
/** Every sample repeats its group's ID, so an offset counts once more towards the limit for this many characters. */
const ID_LENGTH_PER_OFFSET = 256;

export function groupMetrics(
  groups: GroupsView,
  partitions: PartitionLookup,
  timeBudget: SliceBudget,
  limits: GroupMetricsLimits,
  shareOptions?: ShareGroupMetricsOptions,
  streams?: StreamsView,
): MetricSource {
  return async (samples) => {
    const { groups: listed } = await groups.listGroups([], []);
    addGroupCounts(samples, listed);

    const share = shareOptions === undefined ? null : new ShareGroupScrape(shareOptions, samples);
    if (streams !== undefined) {
      samples.add('kafka_server_group_coordinator_metrics_streams_group_rebalance_total', streams.rebalanceCount);
    }

    const sources = { groups, partitions, timeBudget, share, streams };
    const incompleteGroups = await addEachGroup(samples, sources, listed.slice(0, limits.groups), limits.offsets);

    share?.end();
    samples.add('ottla_metrics_omitted_groups', Math.max(0, listed.length - limits.groups), { limit: 'groups' });
    samples.add('ottla_metrics_omitted_groups', incompleteGroups, { limit: 'offsets' });
  };
}

export function coordinatorMetrics(counters: {
  readonly group: CoordinatorCounters;
  readonly transaction: CoordinatorCounters;
  readonly share: CoordinatorCounters;
}): MetricSource {
  return (samples) => {
    samples.add('kafka_server_group_coordinator_metrics_partition_load_time_max', counters.group.loadMsMax);
    samples.add('kafka_server_transaction_coordinator_metrics_partition_load_time_max', counters.transaction.loadMsMax);
    samples.add('kafka_server_share_coordinator_metrics_partition_load_time_max', counters.share.loadMsMax);
    for (const [coordinator, counted] of Object.entries(counters)) {
      samples.add('ottla_coordinator_loaded_partitions_total', counted.loadedPartitions, { coordinator });
      samples.add('ottla_coordinator_failed_loads_total', counted.failedLoads, { coordinator });
      samples.add('ottla_coordinator_commands_total', counted.commands, { coordinator });
      samples.add('ottla_coordinator_refused_commands_total', counted.refusedCommands, { coordinator });
      samples.add('ottla_coordinator_written_records_total', counted.writtenRecords, { coordinator });
      samples.add('ottla_coordinator_failed_writes_total', counted.failedWrites, { coordinator });
      samples.add('ottla_coordinator_timed_out_writes_total', counted.timedOutWrites, { coordinator });
    }
  };
}

function addGroupCounts(samples: MetricCollection, listed: readonly ListedGroup[]): void {
  const countByKind = new Map<string, number>();
  for (const { groupType, groupState } of listed) {
    const kind = `${groupType} ${groupState}`;
    countByKind.set(kind, (countByKind.get(kind) ?? 0) + 1);
  }
  for (const [kind, count] of countByKind) {
    const [protocol, state] = kind.split(' ');
    samples.add('kafka_server_group_coordinator_metrics_group_count', count, { protocol: protocol!, state: state! });
  }
}

/** Adds the members and offsets of each group. Returns the number of groups whose offsets are incomplete. */
async function addEachGroup(
  samples: MetricCollection,
  { groups, partitions, timeBudget, share, streams }: GroupSources,
  listed: readonly ListedGroup[],
  offsetsMax: number,
): Promise<number> {
  let remaining = offsetsMax;
  let incompleteGroups = 0;
  for (const group of listed) {
    // Describing all groups can take more than 50 ms, so the loop is time-sliced.
    if (timeBudget.isSpent()) await timeBudget.nextIteration();

    const { groupId, groupType } = group;
    const memberCount = await memberCountOf(groups, streams, group);
    if (memberCount !== null) samples.add('kafka_consumergroup_members', memberCount, { consumergroup: groupId });
    const isShare = groupType === 'share' && share !== null;
    if (isShare) share.addMembers(groupId);

    // Stop fetching offsets once the limit is exceeded, so that the limit bounds the work as well as the output.
    let added: number | null = null;
    const weight = 1 + Math.floor(groupId.length / ID_LENGTH_PER_OFFSET);
    if (remaining >= 0) {
      const allowed = Math.floor(remaining / weight);
      added = await (isShare
        ? share.addOffsets(groupId, allowed)
        : addOffsets(samples, groups, partitions, groupId, allowed));
    }
    remaining -= (added ?? 0) * weight;
    if (added === null || remaining < 0) incompleteGroups++;
  }
  return incompleteGroups;
}

/** Returns null if the group cannot be described, and for a share group, whose members `ShareGroupScrape` counts. */
async function memberCountOf(
  groups: GroupsView,
  streams: StreamsView | undefined,
  { groupId, groupType }: ListedGroup,
): Promise<number | null> {
  if (groupType === 'streams') return streams?.memberCountOf(groupId) ?? null;
  if (groupType !== 'classic' && groupType !== 'consumer') return null;

  const [described] = await (groupType === 'classic'
    ? groups.describeGroups([groupId], DESCRIBE_VERSION)
    : groups.describeConsumerGroups([groupId]));
  return described?.error === 'NONE' ? described.members.length : null;
}

/**
 * Adds samples for at most `remaining` of the group's committed offsets. Returns the number of offsets added, or
 * `remaining + 1` if the group has more than `remaining` offsets.
 */
async function addOffsets(
  samples: MetricCollection,
  groups: GroupsView,
  partitions: PartitionLookup,
  groupId: string,
  remaining: number,
): Promise<number> {
  const { error, topics } = await groups.fetchOffsets({
    groupId,
    memberId: null,
    memberEpoch: -1,
    topics: null,
    requireStable: false,
  });
  if (error !== 'NONE') return 0;
  let count = 0;
  for (const { name, partitions: fetched } of topics) {
    for (const { partition, committedOffset } of fetched) {
      if (committedOffset < 0) continue;
      if (count === remaining) return remaining + 1;
      count++;
      const labels = { consumergroup: groupId, topic: name, partition };
      samples.add('kafka_consumergroup_current_offset', Number(committedOffset), labels);
      const found = partitions.find(name, partition);
      if (typeof found === 'string' || !found.isLeader) continue;
      samples.add('kafka_consumergroup_lag', Math.max(0, found.highWatermark - Number(committedOffset)), labels);
    }
  }
  return count;
}
