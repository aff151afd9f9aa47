/** Lists all groups with the exact lag that `describeGroup` reports, but requests many groups at a time. */
import { TestkitError } from '../../public/errors.ts';
import type { GroupOverview, GroupSummary } from '../../public/groups.ts';
import { inBatches, nullIfFailed } from '../batches.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { partitionName } from '../phrases.ts';
import {
  type DescribedGroup,
  describeAll,
  type Log,
  logsOf,
  positionsOf,
  topicsOf,
  totalLag,
} from './group-overviews.ts';
import { describeGroup } from './groups.ts';
import { hasSubscribers, maySelfAssign } from './last-subscription.ts';
import { batchesByCoordinator, type ListedBatch, listGroupsWithCoordinators } from './list-groups.ts';
import { nextRecords } from './next-record.ts';
import { sumOfLags } from './uncommitted-start.ts';

type GroupWithLag = Omit<GroupOverview, 'topics'>;
type Logs = ReadonlyMap<string, Log[]>;
/** Ottla's own overviews by group ID, which include the topics of the members that have left. */
type Overviews = ReadonlyMap<string, GroupOverview>;

const DESCRIBED_AT_ONCE = 16;
/** This many batches of the default maximum size stay within the bytes that `nextRecords` scans. */
const SCANNED_AT_ONCE = 50;

export async function groupLags(session: ClientSession): Promise<GroupWithLag[]> {
  const { client } = session;
  const listed = await client.retrying(() => listGroupsWithCoordinators(client));
  const reported = listed.length > 0 ? await client.insight?.groupOverviews?.() : undefined;
  const overviews = reported && new Map(reported.map((each) => [each.id, each]));

  const groups: GroupWithLag[] = [];
  for (const batch of batchesByCoordinator(listed)) {
    const measured = (await measureBatch(client, batch, overviews).catch(nullIfFailed)) ?? [];
    groups.push(...measured);
    const ids = new Set(measured.map(({ id }) => id));
    const remaining = batch.summaries.filter(({ id }) => !ids.has(id));
    for (const summaries of inBatches(remaining, DESCRIBED_AT_ONCE))
      groups.push(...(await Promise.all(summaries.map((summary) => measureOne(session, summary)))));
  }
  return groups.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** A group that was deleted meanwhile, or that this user may list but not describe, has no numbers. */
async function measureOne(session: ClientSession, summary: GroupSummary): Promise<GroupWithLag> {
  const details = await describeGroup(session, { group: summary.id }).catch((error: unknown) => {
    if (error instanceof TestkitError && error.kafkaError !== null) return null;
    throw error;
  });
  const lag = details && sumOfLags(details.partitions.map((each) => each.lag));
  return { ...summary, memberCount: details?.members.length ?? null, lag };
}

/** Leaves out the groups that have an error, or whose subscription is uncertain. */
async function measureBatch(
  client: ClusterClient,
  { coordinator, summaries }: ListedBatch,
  overviews: Overviews | undefined,
): Promise<GroupWithLag[]> {
  const described = (await describeAll(client, coordinator, summaries, overviews)).filter(isComplete);
  const logs = await logsOf(client, described.flatMap(topicsOf));
  // Only the broker knows where a group started.
  const reported = described.flatMap((group) => (lacksCommit(group, logs) && overviews?.get(group.summary.id)) || []);
  const reportedIds = new Set(reported.map(({ id }) => id));
  const groups = described
    .filter(({ summary }) => !reportedIds.has(summary.id))
    .filter((group) => overviews === undefined || isSubscriptionCertain(group, logs, overviews));

  for (const { log, offset, lagMax } of groups.flatMap((group) => positionsOf(group, logs)))
    if (offset !== null && offset < log.range!.endOffset && lagMax !== 0) log.positions.add(offset);
  const lags = await lagsByPosition(client, [...logs.values()].flat());
  const measured = groups.map((group) => ({
    ...group.summary,
    memberCount: group.membership!.members.length,
    lag: sumOfLags(
      positionsOf(group, logs).map(({ log, offset, lagMax }) =>
        offset === null ? null : Math.min(lags.get(log)!.get(offset) ?? 0, lagMax),
      ),
    ),
  }));
  return [...measured, ...reported.map(({ topics, ...group }) => group)];
}

function lacksCommit({ summary, subscribed = new Set(), offsets }: DescribedGroup, logs: Logs): boolean {
  const isUncommitted = ({ topic, partition, range }: Log): boolean =>
    range !== undefined && range.startOffset < range.endOffset && !offsets!.get(topic)?.has(partition);
  return summary.type !== 'share' && [...subscribed].some((topic) => logs.get(topic)?.some(isUncommitted));
}

function isComplete({ membership, offsets }: DescribedGroup): boolean {
  if (membership === undefined || membership.hasPattern || offsets === undefined) return false;
  return [...offsets.values()].every((ofTopic) => [...ofTopic.values()].every(({ error }) => error === undefined));
}

/**
 * An overview also lists the topics in which a group has offsets, but to which it no longer subscribed. Counting those in
 * full is right if that adds no lag, or if the broker has arrived at the same sum.
 */
function isSubscriptionCertain(group: DescribedGroup, logs: Logs, overviews: Overviews): boolean {
  const membership = group.membership!;
  const overview = overviews.get(group.summary.id);
  // Only the broker knows the partitions that consumers have assigned to themselves.
  if (!hasSubscribers(membership)) return !maySelfAssign(membership) || overview?.lag === totalLag(group, logs);
  if (overview?.memberCount !== membership.members.length) return false;
  const lag = totalLag(group, logs);
  const uncommitted = overview.topics.filter((topic) => !group.offsets!.has(topic));
  const subscribed = new Set([...(membership.subscribedTopics ?? []), ...uncommitted]);
  return lag === overview.lag || lag === totalLag({ ...group, subscribed }, logs);
}

/** A Fetch request has one offset per partition, so each round scans from the lowest position that is left. */
async function lagsByPosition(client: ClusterClient, logs: readonly Log[]): Promise<Map<Log, Map<number, number>>> {
  const lags = new Map(logs.map((log) => [log, new Map<number, number>()]));
  const isPending = ({ positions }: Log): boolean => positions.size > 0;
  for (let pending of inBatches(logs.filter(isPending), SCANNED_AT_ONCE)) {
    while (pending.length > 0) {
      const scans = pending.map((log) => ({
        ...log,
        offset: Math.min(...log.positions),
        endOffset: log.range!.endOffset,
      }));
      const next = await nextRecords(client, scans);
      for (const log of pending) {
        const { offset, lastConsecutiveOffset = offset } = next.get(partitionName(log))!;
        for (const position of log.positions) {
          if (position > lastConsecutiveOffset) continue;
          lags.get(log)!.set(position, log.range!.endOffset - Math.max(position, offset));
          log.positions.delete(position);
        }
      }
      pending = pending.filter(isPending);
    }
  }
  return lags;
}
