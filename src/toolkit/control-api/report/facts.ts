/** Words what the brokers have counted since a mark: the records of each topic, and the offsets of the active groups. */
import { counted, quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { lagOf, progressOf } from '../../client/admin/lag.ts';
import { listGroupsWithCoordinators } from '../../client/admin/list-groups.ts';
import { type FoundGroup, findGroup } from '../../client/admin/membership.ts';
import { listed, partitionName } from '../../client/phrases.ts';
import type { GroupPartition } from '../../public/groups.ts';
import { nullIfRefused } from '../broker-insight.ts';
import type { Session } from '../session.ts';
import type { Period } from './marks.ts';

const CHANGED_TOPICS_MAX = 30;
const UNCHANGED_TOPICS_MAX = 8;
const GROUP_LINES_MAX = 8;
const EXAMINED_GROUPS_MAX = 32;

type PartitionFacts = Pick<GroupPartition, 'topic' | 'partition' | 'committedOffset' | 'lag'>;

interface GroupFacts {
  readonly group: FoundGroup;
  /** Only those of the topics that the caller may describe. */
  readonly partitions: readonly PartitionFacts[];
}

/** `start` completes "Written since". */
export function topicsLine({ cluster, permissions }: Session, period: Period, start: string): string {
  const { topicsByName } = cluster.home.image();
  const caller = permissions();
  const names = [...new Set([...period.topics.keys(), ...topicsByName.keys()])]
    .filter((name) => !isInternalTopic(name) && name !== cluster.home.config.registry.topic)
    .filter((name) => caller.allowsSilently('DESCRIBE', 'TOPIC', name))
    .sort();

  const [changed, missing, unknown, unchanged]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const name of names) {
    const count = period.topics.get(name) ?? 0;
    const partitions = topicsByName.get(name)?.partitions.values();
    const mayBeHigher = (nodeIds: readonly number[]): boolean =>
      nodeIds.some((nodeId) => period.unknownBrokers.includes(nodeId));
    const isUnknown = partitions
      ? [...partitions].some(({ replicas }) => mayBeHigher(replicas))
      : period.unknownBrokers.length > 0;
    if (count > 0) changed.push(isUnknown ? `${name} unknown (at least +${count})` : `${name} +${count}`);
    else if (partitions === undefined) missing.push(`${name} (requested, but does not exist)`);
    else if (isUnknown) unknown.push(`${name} unknown`);
    else unchanged.push(`${name} +0`);
  }

  const parts = [
    ...limited(changed, CHANGED_TOPICS_MAX, 'with records'),
    ...limited(missing, UNCHANGED_TOPICS_MAX, 'missing'),
    ...limited(unknown, UNCHANGED_TOPICS_MAX, 'unknown'),
    ...limited(unchanged, UNCHANGED_TOPICS_MAX, 'with +0'),
  ];
  return `Written since ${start}: ${parts.join(', ') || 'no topic to show'}`;
}

function limited(items: readonly string[], countMax: number, others: string): readonly string[] {
  return items.length <= countMax ? items : [...items.slice(0, countMax), `${items.length - countMax} more ${others}`];
}

/** The requests are sent by `owner`, so that a report causes no denials. */
export async function groupLines(caller: Session, { client }: Session, period: Period): Promise<string[]> {
  const permissions = caller.permissions();
  const unreachable: number[] = [];
  const active = (await listGroupsWithCoordinators(client, (nodeId) => unreachable.push(nodeId)))
    .map(({ summary }) => summary)
    .filter(({ id, state }) => state !== 'Empty' || period.usedGroups.has(id))
    .filter(({ id }) => permissions.allowsSilently('DESCRIBE', 'GROUP', id))
    .sort((a, b) => Number(a.state === 'Empty') - Number(b.state === 'Empty') || (a.id < b.id ? -1 : 1));

  const factsOf = async (group: FoundGroup): Promise<GroupFacts> => {
    const partitions = await partitionsOf(group);
    return {
      group,
      partitions: partitions.filter(({ topic }) => permissions.allowsSilently('DESCRIBE', 'TOPIC', topic)),
    };
  };
  const groups = await Promise.all(active.slice(0, EXAMINED_GROUPS_MAX).map(({ id }) => findGroup(client, id)));
  const all = await Promise.all(groups.filter((group) => group !== null).map(factsOf));

  const finished = all.filter(hasFinished);
  const sharing = finished.length > 1 ? finished : [];
  const separate = all.filter((each) => !sharing.includes(each));
  const lines = separate.slice(0, GROUP_LINES_MAX).map((each) => groupLine(each, period));
  const othersCount = Math.max(0, active.length - EXAMINED_GROUPS_MAX) + separate.length - lines.length;
  if (sharing.length > 0) {
    const names = listed(sharing, ({ group, partitions }) => `${quoted(group.id)} (${topicsText(partitions)})`);
    lines.push(`Groups ${names}: no members, no lag`);
  }
  if (othersCount > 0) lines.push(`This leaves out ${counted(othersCount, 'more active group')}.`);
  if (unreachable.length > 0) lines.push(`The groups of broker ${unreachable.sort().join(' and ')} could not be read.`);
  return lines;
}

/** The lag needs every partition's leader, but the offsets need only the coordinator. */
async function partitionsOf(group: FoundGroup): Promise<PartitionFacts[]> {
  const measured = await lagOf(group).catch(nullIfRefused);
  if (measured !== null) return measured.partitions;
  const known = (await progressOf(group)).filter(({ error }) => error === undefined);
  return known.map(({ topic, partition, offset }) => ({ topic, partition, committedOffset: offset, lag: null }));
}

function hasFinished({ group, partitions }: GroupFacts): boolean {
  return group.members.length === 0 && partitions.length > 0 && partitions.every(({ lag }) => lag === 0);
}

/** The partitions with the largest lag come first. Those with neither lag nor a new offset are idle, and are not listed. */
function groupLine({ group: { id, type, members }, partitions }: GroupFacts, { offsets }: Period): string {
  const all = partitions.map((each) => {
    const name = partitionName(each);
    const earlier =
      offsets === null || type === 'share' ? each.committedOffset : (offsets.get(`${name} ${id}`) ?? null);
    return { ...each, name, earlier, hasChanged: earlier !== each.committedOffset };
  });
  all.sort((a, b) => (b.lag ?? Infinity) - (a.lag ?? Infinity) || Number(b.hasChanged) - Number(a.hasChanged));
  const { idle = [], busy = [] } = Object.groupBy(all, ({ lag, hasChanged }) =>
    lag === 0 && !hasChanged ? 'idle' : 'busy',
  );

  const noun = type === 'share' ? 'start offset' : 'committed';
  const parts = [
    members.length === 0 ? 'no members' : counted(members.length, 'member'),
    listed(
      busy,
      ({ name, earlier, hasChanged, committedOffset, lag }) =>
        `${name} ${noun} ${hasChanged ? `${earlier ?? 'none'} -> ` : ''}${committedOffset ?? 'none'}, lag ${lag ?? 'unknown'}`,
      '; ',
    ),
    idle.length > 0 && `${busy.length > 0 ? 'otherwise ' : ''}no lag in ${topicsText(idle)}`,
  ];
  return `Group ${quoted(id)}: ${parts.filter(Boolean).join('; ')}`;
}

function topicsText(partitions: readonly PartitionFacts[]): string {
  return listed([...new Set(partitions.map(({ topic }) => topic))], String);
}
