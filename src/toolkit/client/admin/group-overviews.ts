/**
 * Lists all groups with their members, topics and lag. It describes many groups per request, and reads the offsets of each
 * partition once, however many groups consume it.
 */
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { GroupOverview, GroupSummary } from '../../public/groups.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { type LocatedPartition, type LogRange, locate, logRanges } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { describeClassicGroups } from './classic-group.ts';
import { committedOffsetsOfAll } from './committed-offsets.ts';
import { describeConsumerGroups } from './consumer-group.ts';
import type { Membership } from './group-type.ts';
import { maySelfAssign, readTopicsOf } from './last-subscription.ts';
import { batchesByCoordinator, listGroupsWithCoordinators } from './list-groups.ts';
import { type LogPosition, nextRecords } from './next-record.ts';
import { describeShareGroups } from './share-group.ts';
import { type Progress, shareProgressOfAll } from './share-offsets.ts';
import { describeStreamsGroups } from './streams-group.ts';
import { sumOfLags, uncommittedStart } from './uncommitted-start.ts';

/** Only a position this close to the end is checked for having nothing but markers and aborted records left. */
const SCANNED_LAG_MAX = 100;
const SCANNED_POSITIONS_PER_PARTITION = 3;

/** A group of a type that is missing here is listed without its members. */
const DESCRIBERS = new Map([
  ['classic', describeClassicGroups],
  ['consumer', describeConsumerGroups],
  ['share', describeShareGroups],
  ['streams', describeStreamsGroups],
]);

export interface DescribedGroup {
  readonly summary: GroupSummary;
  readonly membership: Membership | undefined;
  /** The topics of which every partition counts, even without a committed offset. */
  readonly subscribed?: ReadonlySet<string> | undefined;
  /** The partitions that count because its consumers have assigned them to themselves. */
  readonly assigned?: readonly TopicPartition[] | undefined;
  /** The progress by topic and partition. It is undefined if the coordinator did not return it. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, Progress>> | undefined;
  /** Where it was seen to start, by partition name. */
  readonly starts?: ReadonlyMap<string, number> | undefined;
}

export interface Log extends LocatedPartition {
  readonly range: LogRange | undefined;
  /** The offsets before the end at which some group continues. */
  readonly positions: Set<number>;
  /** A group at or after this offset has no record left to read. */
  caughtUpOffset: number;
}

export function groupOverviews(session: ClientSession): Promise<GroupOverview[]> {
  const { client } = session;
  const budget = timeSlices(session);
  return client.retrying(async () => {
    const listed = await listGroupsWithCoordinators(client);
    const groups: DescribedGroup[] = [];
    // The offsets are read before the ends of the logs, so that the lag is never too low.
    for (const { coordinator, summaries } of batchesByCoordinator(listed)) {
      const byAccess = Map.groupBy(summaries, ({ id }) => !client.isDenied('DESCRIBE', 'GROUP', id));
      for (const summary of byAccess.get(false) ?? [])
        groups.push({ summary, membership: undefined, offsets: undefined });
      if (byAccess.has(true)) groups.push(...(await describeAll(client, coordinator, byAccess.get(true)!)));
      if (budget.isSpent()) await budget.nextIteration();
    }
    const topics = [...new Set(groups.flatMap(topicsOf))].filter(
      (topic) => !client.isDenied('DESCRIBE', 'TOPIC', topic),
    );
    const logs = await logsOf(client, topics);
    await findCaughtUpOffsets(session, groups, logs);
    const overviews = await runTimeSliced(
      mapInSteps(groups, (group) => overviewOf(group, logs)),
      budget,
    );
    return overviews.sort((a, b) => (a.id < b.id ? -1 : 1));
  });
}

export async function describeAll(
  client: ClusterClient,
  coordinator: number,
  summaries: readonly GroupSummary[],
  overviews?: ReadonlyMap<string, GroupOverview>,
): Promise<DescribedGroup[]> {
  const memberships = new Map<string, Membership>();
  for (const [type, ofType] of Map.groupBy(summaries, (summary) => summary.type)) {
    const described = await DESCRIBERS.get(type)?.({ client, coordinator, ids: ofType.map(({ id }) => id) });
    for (const membership of described ?? []) memberships.set(membership.id, membership);
  }
  const offsets = new Map<string, DescribedGroup['offsets']>();
  for (const [isShare, ofKind] of Map.groupBy(summaries, ({ type }) => type === 'share')) {
    const batch = { client, coordinator, ids: ofKind.map(({ id }) => id) };
    for (const [id, progress] of await (isShare ? shareProgressOfAll(batch) : committedOffsetsOfAll(batch))) {
      const byTopic = [...Map.groupBy<string, Progress>(progress, ({ topic }) => topic)];
      offsets.set(
        id,
        new Map(byTopic.map(([topic, all]) => [topic, new Map(all.map((each) => [each.partition, each]))])),
      );
    }
  }
  const readTopics = await readTopicsOf({ client, coordinator }, [...memberships.values()], overviews);
  // A command needs a request for each group's partitions and starts, so it uses the overviews.
  const insight = overviews === undefined ? client.insight : undefined;
  const memberless = [...memberships.values()].filter(maySelfAssign).map(({ id }) => id);
  const assigned = memberless.length > 0 ? await insight?.selfAssigned(memberless) : undefined;
  // A group of bare offsets has no starts.
  const reading = summaries.filter(({ id, protocolType }) => protocolType !== '' || assigned?.has(id));
  const starts = reading.length > 0 ? await insight?.groupStarts(reading.map(({ id }) => id)) : undefined;
  return summaries.map((summary) => {
    const membership = memberships.get(summary.id);
    const progress = offsets.get(summary.id);
    const subscribed = membership && readTopics(membership, progress?.keys() ?? []).subscribed;
    return {
      summary,
      membership,
      subscribed,
      assigned: assigned?.get(summary.id),
      offsets: progress,
      starts: starts?.get(summary.id),
    };
  });
}

export function topicsOf({ subscribed, assigned = [], offsets }: DescribedGroup): string[] {
  return [...new Set([...(subscribed ?? []), ...assigned.map(({ topic }) => topic), ...(offsets?.keys() ?? [])])];
}

/** Returns the partitions of the topics that exist and that the caller may describe, by topic. */
export async function logsOf(client: ClusterClient, topics: readonly string[]): Promise<Map<string, Log[]>> {
  const { located } = await locate(client, topics);
  return logsByTopic(located, await logRanges(client, located));
}

export function logsByTopic(
  located: readonly LocatedPartition[],
  ranges: ReadonlyMap<string, LogRange>,
): Map<string, Log[]> {
  const logs = located.map((each): Log => {
    const range = ranges.get(partitionName(each));
    return { ...each, range, positions: new Set(), caughtUpOffset: range?.endOffset ?? 0 };
  });
  return Map.groupBy(logs, ({ topic }) => topic);
}

export async function findCaughtUpOffsets(
  session: ClientSession,
  groups: readonly DescribedGroup[],
  logs: ReadonlyMap<string, Log[]>,
): Promise<void> {
  const notePositions = (group: DescribedGroup): void => {
    for (const { log, offset } of positionsOf(group, logs))
      if (offset !== null && offset < log.caughtUpOffset) log.positions.add(offset);
  };
  await runTimeSliced(mapInSteps(groups, notePositions), timeSlices(session));
  await skipUnreadableTails(session.client, [...logs.values()].flat());
}

/** Returns where the group continues in each of its partitions that has a leader. The offset is null if that is unknown. */
export function positionsOf(
  group: DescribedGroup,
  logs: ReadonlyMap<string, Log[]>,
  topics = topicsOf(group),
): { log: Log; offset: number | null; lagMax: number }[] {
  if (group.offsets === undefined) return [];
  const positions = [];
  const assigned = new Set(group.assigned?.map(partitionName));
  for (const topic of topics) {
    const committed = group.offsets.get(topic);
    const isSubscribed = group.subscribed?.has(topic) === true;
    for (const log of logs.get(topic) ?? []) {
      const progress = committed?.get(log.partition);
      const isRead = isSubscribed || (assigned.size > 0 && assigned.has(partitionName(log)));
      if (log.range === undefined || (progress === undefined ? !isRead : progress.error !== undefined)) continue;
      const offset =
        (progress?.offset ?? null) === null && group.summary.type !== 'share'
          ? uncommittedStart(group.membership ?? { members: [] }, group.starts?.get(partitionName(log)), log.range)
          : Math.max(progress?.offset ?? 0, log.range.startOffset);
      positions.push({ log, offset, lagMax: progress?.lagMax ?? Number.POSITIVE_INFINITY });
    }
  }
  return positions;
}

/**
 * Lowers `caughtUpOffset` to the positions after which only transaction markers and aborted records are left, so that a
 * group that has read everything has a lag of 0, as in `lagOf`. Scanning from every position would cost a Fetch per group.
 */
async function skipUnreadableTails(client: ClusterClient, logs: readonly Log[]): Promise<void> {
  let candidates = logs;
  for (let round = 0; round < SCANNED_POSITIONS_PER_PARTITION; round++) {
    const scans = candidates.flatMap((log): (LogPosition & { log: Log })[] => {
      let offset = -1;
      for (const position of log.positions) if (position < log.caughtUpOffset) offset = Math.max(offset, position);
      if (offset < 0 || log.caughtUpOffset - offset > SCANNED_LAG_MAX) return [];
      const { topic, partition, leader } = log;
      return [{ topic, partition, leader, offset, endOffset: log.caughtUpOffset, log }];
    });
    const next = await nextRecords(client, scans);
    const caughtUp = scans.filter((scan) => next.get(partitionName(scan))?.offset === scan.endOffset);
    for (const { log, offset } of caughtUp) log.caughtUpOffset = offset;
    candidates = caughtUp.map(({ log }) => log);
  }
}

/** Returns the total lag in these topics, or null if none of their partitions has a leader. */
export function totalLag(
  group: DescribedGroup,
  logs: ReadonlyMap<string, Log[]>,
  topics = topicsOf(group),
): number | null {
  const lags = positionsOf(group, logs, topics).map(({ log, offset, lagMax }) => {
    if (offset === null) return null;
    return offset < log.caughtUpOffset ? Math.min(log.range!.endOffset - offset, lagMax) : 0;
  });
  return lags.length === 0 ? null : sumOfLags(lags);
}

function overviewOf(group: DescribedGroup, logs: ReadonlyMap<string, Log[]>): GroupOverview {
  return {
    ...group.summary,
    memberCount: group.membership?.members.length ?? null,
    topics: topicsOf(group)
      .filter((topic) => logs.has(topic))
      .sort(),
    lag: totalLag(group, logs),
  };
}
