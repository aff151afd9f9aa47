/** Turns the overview into the items of the picture, each with its wording. */
import { isHealthy } from '../../client/findings/healthy-finding.ts';
import type { Finding } from '../../public/explain.ts';
import type { FlowClient, FlowGroup, FlowTopic, Overview } from '../../public/overview.ts';
import { formatCompact, plural } from '../ui/format.ts';
import { type Rates, readKey } from './rates.ts';
import { type WriteOrder, writeOrderOf } from './write-order.ts';

export interface Item {
  readonly key: string;
  readonly kind: 'producer' | 'topic' | 'group' | 'reader';
  readonly name: string;
  readonly details: readonly string[];
  /** A few words that say what is wrong or missing. */
  readonly mark: string | null;
  readonly hasProblem: boolean;
  /** Whether a client is connected, a group has members, or a topic is growing. */
  readonly isActive: boolean;
  /** Whether a group, or its producer, has ended like many others, as those of finished tests do. */
  readonly isFolded?: boolean;
  /** The topics that it writes or reads. */
  readonly topics: readonly string[];
  /** The topics in which its records are known to move. */
  readonly movingTopics?: readonly string[];
  /** The topics in which a group without a problem is behind and does not advance, which may be intended. */
  readonly waitingTopics?: readonly string[];
  /** What the broker knows about that wait. */
  readonly notes?: readonly Finding[];
  /** The topics that the problems of a group name. */
  readonly troubledTopics?: readonly string[];
  /** The groups that are the same service as a producer. */
  readonly groups?: readonly string[];
  readonly topic?: FlowTopic;
  /** A topic's position in the `WriteOrder`, in which the newest has 0. */
  readonly writeRank?: number | undefined;
}

export interface Items {
  readonly producers: readonly Item[];
  readonly topics: readonly Item[];
  readonly consumers: readonly Item[];
}

const PROBLEM_MARKS: Readonly<Record<string, string>> = {
  'stuck-at-record': 'Stuck',
  'slow-handler': 'Slow',
  'no-members': 'No members',
  'not-fetching': 'Not fetching',
  'not-committing': 'No commits',
  'no-leader': 'No leader',
  rebalancing: 'Rebalancing',
};

/** The findings of a folded group appear only on its own page. */
export function unfolded({ foldedGroups }: Overview, findings: readonly Finding[] = []): Finding[] {
  const folded = new Set<Finding['group']>(foldedGroups);
  return findings.filter(({ group }) => !folded.has(group));
}

export function itemsOf(overview: Overview, rates: Rates, order: WriteOrder = writeOrderOf(overview, rates)): Items {
  const writeRanks = new Map([...order.keys()].map((name, rank) => [name, rank]));
  const written = new Set(overview.topics.filter((topic) => topic.written).map(({ name }) => name));
  const listed = new Set(overview.topics.map(({ name }) => name));
  const leaderless = new Set(overview.topics.flatMap(({ name, records }) => (records === null ? name : [])));
  const problems = unfolded(overview, overview.problems).filter(({ problem }) => problem);
  const folded = new Set(overview.foldedGroups);
  const allNotes = unfolded(overview, overview.notes);

  const topicItem = (topic: FlowTopic): Item => {
    const { name, exists, records } = topic;
    const rate = rates.topics.get(name);
    const isLeaderless = exists && records === null;
    const hasProblem = isLeaderless || problems.some((each) => each.topic === name && each.group === undefined);
    const problemMark = isLeaderless ? 'No leader' : 'Problem';
    return {
      ...{ key: `topic ${name}`, kind: 'topic', name, topics: [], topic, hasProblem },
      details: exists ? [`${formatCompact(rate)} records/s`] : ['Check the name'],
      mark: hasProblem ? problemMark : gapOf(topic, overview),
      isActive: (rate ?? 0) > 0,
      writeRank: writeRanks.get(name),
    };
  };

  const groupItem = (group: FlowGroup): Item => {
    const own = problems.filter((each) => each.group === group.id);
    const topics = group.topics.map(({ topic }) => topic);
    const hasNoInput = topics.length > 0 && topics.every((name) => listed.has(name) && !written.has(name));
    const inputMark = hasNoInput ? 'No input' : null;
    const isActive = (group.memberCount ?? 0) > 0;
    const keyOf = (topic: string): string => readKey({ group: group.id, topic });
    const movingTopics = topics.filter((topic) => rates.reads.get(keyOf(topic)));
    const notes = allNotes.filter(
      (each) =>
        each.group === group.id && !isHealthy(each) && (each.cause !== 'no-members' || each.offset !== undefined),
    );
    const isMarked = own.length === 0 && !folded.has(group.id);
    const waitingTopics = isMarked ? group.topics.flatMap(({ topic, behind }) => (behind ? topic : [])) : [];
    const mildMark = waitingTopics.length > 0 ? 'Behind' : inputMark;
    return {
      ...{ key: `group ${group.id}`, kind: 'group', name: group.id, topics, isActive, movingTopics, waitingTopics },
      details: groupDetails(group, rates.groups.get(group.id), leaderless),
      mark: own.length > 0 ? (PROBLEM_MARKS[own[0]!.cause] ?? inputMark ?? 'Problem') : mildMark,
      hasProblem: own.length > 0,
      isFolded: folded.has(group.id),
      notes: waitingTopics.length > 0 ? notes : [],
      troubledTopics: own.flatMap(({ topic }) => topic ?? []),
    };
  };

  const producerItem = (client: FlowClient): Item => ({
    ...clientItem('producer', client),
    isFolded: !client.connected && client.groups.length > 0 && client.groups.every((id) => folded.has(id)),
    movingTopics: client.activeTopics?.filter((name) => rates.topics.get(name)) ?? [],
  });

  return {
    producers: withDistinctKeys(overview.producers.map(producerItem)),
    topics: overview.topics.map(topicItem),
    consumers: [...overview.groups.map(groupItem), ...overview.readers.map((client) => clientItem('reader', client))],
  };
}

/** Under a default client ID, the producers with and without transactions are two items. */
function withDistinctKeys(items: readonly Item[]): Item[] {
  const seen = new Set<string>();
  return items.map((item) => {
    const key = seen.has(item.key) ? `${item.key} again` : item.key;
    seen.add(key);
    return { ...item, key };
  });
}

function gapOf({ exists, written, read, internal }: FlowTopic, { omitted }: Overview): string | null {
  if (!exists) return 'Does not exist';
  if (internal) return null;
  if (!written) return 'Never written';
  const mayLackReaders = omitted.groups > 0 || omitted.clientsDenied || omitted.unreachable.length > 0;
  return read || mayLackReaders ? null : 'No reader';
}

function groupDetails(
  { topics, memberCount, examined }: FlowGroup,
  rate: number | undefined,
  leaderless: ReadonlySet<string>,
): string[] {
  const label = topics.some(({ topic }) => leaderless.has(topic)) ? 'lag at least' : 'lag';
  const lags = topics.flatMap(({ lag }) => lag ?? []);
  return [
    ...(lags.length > 0 ? [`${label} ${formatCompact(lags.reduce((sum, lag) => sum + lag))}`] : []),
    ...(rate === undefined ? [] : [`${formatCompact(rate)} records/s`]),
    ...(memberCount === null ? [] : [plural(memberCount, 'member')]),
    ...(examined ? [] : ['not examined']),
  ];
}

function clientItem(kind: 'producer' | 'reader', { clientId, library, topics, connected, groups }: FlowClient): Item {
  const details = [
    kind === 'reader' && 'no group',
    groups.length > 0 && `same service as group ${groups.join(', ')}`,
    library !== clientId && library,
    !connected && 'disconnected',
  ];
  return {
    ...{ key: JSON.stringify([kind, clientId, library]), kind, name: clientId, topics, groups },
    details: details.filter((detail) => typeof detail === 'string'),
    mark: null,
    hasProblem: false,
    isActive: connected,
  };
}
