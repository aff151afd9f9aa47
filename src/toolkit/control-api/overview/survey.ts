/** Reads the groups and the ends of the logs, and leaves out what a failing broker holds. */
import { timeSlices } from '../../../base/time-slices.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import {
  type DescribedGroup,
  describeAll,
  findCaughtUpOffsets,
  type Log,
  logsByTopic,
  topicsOf,
} from '../../client/admin/group-overviews.ts';
import { batchesByCoordinator, listGroupsWithCoordinators } from '../../client/admin/list-groups.ts';
import { locate, logRanges } from '../../client/log-offsets.ts';
import { TestkitError } from '../../public/errors.ts';
import { lastWrites } from '../browse/last-writes.ts';
import type { Inquiry } from '../explain/group-case.ts';

export const GROUPS_MAX = 2000;
export const TOPICS_MAX = 1000;
/** This many of the topics written last come even before those that groups read. */
const NEWEST_TOPICS = 40;

export interface Survey {
  readonly groups: readonly DescribedGroup[];
  readonly omittedGroups: number;
  /** The topics that exist or that a group reads, with the most relevant first. Only `TOPICS_MAX` of them have logs. */
  readonly topics: readonly string[];
  readonly logs: ReadonlyMap<string, Log[]>;
  /** The time of each topic's last write. It is 0 or absent if that is not known. */
  readonly writeTimes: ReadonlyMap<string, number>;
  readonly failedBrokers: ReadonlySet<number>;
}

export async function survey({ owner, mayDescribe }: Inquiry): Promise<Survey> {
  const { client, cluster, signal } = owner;
  const failedBrokers = new Set<number>();
  const tolerate = (nodeId: number | null, error: unknown): [] => {
    if (!(error instanceof TestkitError) || signal.aborted) throw error;
    if (nodeId !== null) failedBrokers.add(nodeId);
    return [];
  };

  const [allGroups, writes] = await Promise.all([
    listGroupsWithCoordinators(client, tolerate),
    lastWrites(cluster, null),
  ]);
  const listed = allGroups
    .filter(({ summary }) => mayDescribe('GROUP', summary.id))
    .sort(
      ({ summary: a }, { summary: b }) =>
        Number(a.state === 'Empty') - Number(b.state === 'Empty') || (a.id < b.id ? -1 : 1),
    );

  const budget = timeSlices(owner);
  const groups: DescribedGroup[] = [];
  // The offsets are read before the ends of the logs, so that the lag is never too low.
  for (const { coordinator, summaries } of batchesByCoordinator(listed.slice(0, GROUPS_MAX))) {
    if (failedBrokers.has(coordinator)) continue;
    groups.push(...(await describeAll(client, coordinator, summaries).catch((error) => tolerate(coordinator, error))));
    if (budget.isSpent()) await budget.nextIteration();
  }

  const { topicsByName } = cluster.home.image();
  const writeTimes = new Map(
    [...writes].map(([name, all]) => [name, all.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0)]),
  );
  const timeOf = (name: string): number => writeTimes.get(name) ?? 0;
  const isVisible = (name: string): boolean => mayDescribe('TOPIC', name);
  const existing = [...topicsByName.keys()]
    .filter(isVisible)
    .sort((a, b) => Number(isInternalTopic(a)) - Number(isInternalTopic(b)) || timeOf(b) - timeOf(a));
  const newest = existing.slice(0, NEWEST_TOPICS).filter((name) => timeOf(name) > 0);
  const topics = [...new Set([...newest, ...groups.flatMap(topicsOf).filter(isVisible), ...existing])];

  const { located } = await locate(
    client,
    topics.slice(0, TOPICS_MAX).filter((name) => topicsByName.has(name)),
  );
  const ranges = await Promise.all(
    [...Map.groupBy(located, ({ leader }) => leader)].map(([leader, led]) =>
      logRanges(client, led).catch((error) => tolerate(leader, error)),
    ),
  );
  const logs = logsByTopic(located, new Map(ranges.flatMap((ofLeader) => [...ofLeader])));

  // If this fails, the lag only counts some transaction markers.
  await findCaughtUpOffsets(owner, groups, logs).catch((error) => tolerate(null, error));
  return { groups, omittedGroups: listed.length - groups.length, topics, logs, writeTimes, failedBrokers };
}
