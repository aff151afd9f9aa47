/** Finds the topics of a group that have no records, and the topics that may have been meant instead. */
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import { omitsMissingTopics } from '../../../base/client-traits.ts';
import { closestName } from '../../../base/closest-name.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { locate, logRanges } from '../../client/log-offsets.ts';
import { partitionName } from '../../client/phrases.ts';
import { highest, openUntilMs } from './evidence.ts';
import type { EmptyTopic, GroupCase, Inquiry } from './group-case.ts';
import { isMisspelling, usedTopics } from './log-causes.ts';
import { assignedInVain } from './missing-positions.ts';

const EMPTY_TOPICS_MAX = 10;
const SIMILAR_TOPICS_MAX = 20;

export async function findEmptyTopics(inquiry: Inquiry, subject: GroupCase): Promise<EmptyTopic[]> {
  const { topicsByName } = inquiry.owner.cluster.home.image();
  const used = usedTopics(subject);
  const missing = [...requestedInVain(subject), ...assignedInVain(inquiry, subject).map(({ topic }) => topic)].filter(
    (topic) => !topicsByName.has(topic) && inquiry.mayDescribe('TOPIC', topic),
  );
  const topics = [...new Set([...subject.topics, ...missing])].filter((topic) => !used.has(topic));

  const found: EmptyTopic[] = [];
  for (const topic of topics.slice(0, EMPTY_TOPICS_MAX)) {
    const partitionCount = topicsByName.get(topic)?.partitions.size ?? null;
    const similar = await similarTopic({ ...inquiry, topics: subject.topics }, topic);
    found.push({ topic, partitionCount, similar, deletedMs: deletionMs(inquiry, topic) });
  }
  return found;
}

/** Returns when a client last deleted a topic with this name. */
export function deletionMs({ evidence }: Inquiry, topic: string): number | undefined {
  return evidence.history.findLast((event) => event.kind === 'topic-deleted' && event.topic === topic)?.time;
}

/** librdkafka joins without its missing topics, or not at all, so only its Metadata requests name them. */
function requestedInVain({ notes, lookups, lastRun }: GroupCase): string[] {
  const joinedMs = highest(notes, (note) => note.joinedMs);
  const isOfLastRun = ({ client, topicsFate: fate }: MemberNote): boolean =>
    fate !== undefined &&
    omitsMissingTopics(client.softwareName) &&
    lastRun.some(({ firstMs }) => firstMs <= openUntilMs(fate));
  return lookups.filter((each) => each.lastMs > joinedMs || isOfLastRun(each)).flatMap(({ topics }) => topics ?? []);
}

export async function similarTopic(
  { owner, topics, mayDescribe }: Inquiry & Pick<GroupCase, 'topics'>,
  topic: string,
): Promise<string | null> {
  const words = (name: string): string => `.${name.toLowerCase().replace(/[_-]/g, '.')}`;
  const wanted = words(topic);
  const candidates = [...owner.cluster.home.image().topicsByName.keys()]
    .filter(
      (name) => words(name).endsWith(wanted) || wanted.endsWith(words(name)) || closestName(topic, [name]) !== null,
    )
    .filter((name) => !topics.includes(name) && !isInternalTopic(name) && mayDescribe('TOPIC', name))
    .slice(0, SIMILAR_TOPICS_MAX);
  if (candidates.length === 0) return null;
  const { located } = await locate(owner.client, candidates);
  const ranges = await logRanges(owner.client, located);
  const filled = located.flatMap((each) => {
    const range = ranges.get(partitionName(each));
    return range !== undefined && range.endOffset > range.startOffset ? each.topic : [];
  });
  return filled.find((name) => isMisspelling(topic, name)) ?? closestName(topic, filled) ?? filled[0] ?? null;
}
