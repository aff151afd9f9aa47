/** Says who writes and reads which topics. It works from the notes that the brokers keep for `advice` and `explain`. */
import { printable } from '../../../base/printable.ts';
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { type DescribedGroup, topicsOf, totalLag } from '../../client/admin/group-overviews.ts';
import { foldedGroupsOf } from '../../client/findings/report-lines.ts';
import { partitionName } from '../../client/phrases.ts';
import type { Finding, FindingCause } from '../../public/explain.ts';
import type { FlowGroup, FlowRead, FlowTopic, Overview } from '../../public/overview.ts';
import { seekTime } from '../explain/attribution.ts';
import { highest } from '../explain/evidence.ts';
import { examine, inquiryOf, mostRecentFirst } from '../explain/explain.ts';
import { haveAllLeft } from '../explain/general-causes.ts';
import { type GroupCase, type Inquiry, isStreams } from '../explain/group-case.ts';
import { inSession, type Session } from '../session.ts';
import { flowClients } from './flow-clients.ts';
import { type Survey, survey, TOPICS_MAX } from './survey.ts';

const READS_PER_GROUP_MAX = 100;
/** A call costs more with each group and partition, so the interval grows with them. */
const POLL_MS = { min: 2000, perGroup: 10, perExamined: 30, perPartition: 1, max: 30_000 };
const UNRELATED_TO_LAG: readonly FindingCause[] = ['caught-up', 'empty-topic', 'idle-members', 'started-at-latest'];

type Group = Omit<FlowGroup, 'examined'>;

export function overview(caller: Session): Promise<Overview> {
  return inSession({ cluster: caller.cluster, caller: 'owner', signal: caller.signal }, async (owner) => {
    const { cluster, clock } = owner;
    const inquiry = await inquiryOf(caller, owner);
    const found = await survey(inquiry);
    const time = clock.nowMs();
    const listed = await runTimeSliced(
      mapInSteps(found.groups, (group) => groupOf(inquiry, group, found)),
      timeSlices(owner),
    );
    const { findings, completed, subjects } = await examine(inquiry, null, suspectsFirst(inquiry, listed, found));
    const clientsDenied = !caller.permissions().allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME);
    const visible = findings
      .filter(({ group }) => group !== undefined || !clientsDenied)
      .filter((each) => !isPastRepeat(each, subjects))
      .map((each) => ({ ...each, message: printable(each.message), remedy: printable(each.remedy) }));
    const problems = visible
      .filter(({ problem, cause }) => problem || cause === 'empty-topic')
      .sort((a, b) => Number(b.problem) - Number(a.problem));

    // librdkafka does not join while its topics are missing, so only a finding knows of that group and topic.
    const byId = new Map(listed.map((group) => [group.id, group]));
    const unjoined = problems.flatMap(({ cause, group, topic }) =>
      cause === 'empty-topic' && group && topic ? { group, topic } : [],
    );
    for (const [id, wanted] of Map.groupBy(unjoined, ({ group }) => group)) {
      const group = byId.get(id) ?? { id, state: 'Unknown', memberCount: 0, topics: [] };
      const added = wanted.filter(({ topic }) => !group.topics.some((read) => read.topic === topic));
      byId.set(id, {
        ...group,
        topics: [
          ...group.topics,
          ...added.map(({ topic }) => ({ topic, lag: null, committed: null, partitionCount: 0 })),
        ],
      });
    }
    const names = new Set([...found.topics.slice(0, TOPICS_MAX), ...unjoined.map(({ topic }) => topic)]);
    const allReads = [...byId.values()].flatMap(({ topics }) => topics);
    const behind = new Set(
      subjects.flatMap(({ id, standstills = [] }) => standstills.map(({ topic }) => `${topic} ${id}`)),
    );
    const groups = [...byId.values()]
      .map(
        (group): FlowGroup => ({
          ...group,
          topics: busiestReads(group.topics.filter(({ topic }) => names.has(topic))).map((read) =>
            behind.has(`${read.topic} ${group.id}`) ? { ...read, behind: true } : read,
          ),
          examined: completed.has(group.id),
        }),
      )
      .sort((a, b) => (a.id < b.id ? -1 : 1));

    const { producers, readers, isTruncated } = clientsDenied
      ? { producers: [], readers: [], isTruncated: false }
      : await flowClients(inquiry, names, found.groups);
    const written = new Set(producers.flatMap(({ topics }) => topics));
    const read = new Set([...allReads.map(({ topic }) => topic), ...readers.flatMap(({ topics }) => topics)]);
    const emptied = await emptiedByReset(owner, found);
    const { topicsByName } = cluster.home.image();
    const topics = [...names].sort().map((name): FlowTopic => {
      const exists = topicsByName.has(name);
      const logs = found.logs.get(name) ?? [];
      const records = sum(logs.map(({ range }) => range?.endOffset ?? 0));
      const lastWriteTime = found.writeTimes.get(name);
      return {
        name,
        internal: isInternalTopic(name) || name === cluster.home.config.registry.topic,
        exists,
        records: (exists && logs.length === 0) || logs.some(({ range }) => range === undefined) ? null : records,
        written: (records > 0 && !emptied.has(name)) || written.has(name),
        read: read.has(name),
        ...(lastWriteTime && { lastWriteTime }),
      };
    });
    const partitionCount = sum([...found.logs.values()].map((logs) => logs.length));
    const neededMs =
      groups.length * POLL_MS.perGroup + completed.size * POLL_MS.perExamined + partitionCount * POLL_MS.perPartition;
    const notes = visible.filter((each) => isNoteOnLag(each, byId));
    const foldedGroups = foldedGroupsOf({ findings, endedGroups: subjects.filter(haveAllLeft).map(({ id }) => id) });
    const running = cluster.brokerIds();
    return {
      time,
      pollIntervalMs: Math.min(POLL_MS.min + Math.floor(neededMs / 1000) * 1000, POLL_MS.max),
      topics,
      producers,
      groups,
      readers,
      problems,
      ...(notes.length > 0 && { notes }),
      ...(foldedGroups.length > 0 && { foldedGroups }),
      omitted: {
        topics: found.topics.filter((name) => !names.has(name)).length,
        groups: found.omittedGroups,
        reads: allReads.length - sum(groups.map((group) => group.topics.length)),
        unexaminedGroups: groups.filter(({ examined }) => !examined).length,
        clientsDenied,
        clientsTruncated: isTruncated,
        unreachable: cluster.memberIds().filter((id) => !running.includes(id) || found.failedBrokers.has(id)),
      },
    };
  });
}

/** Applies the limit, and keeps the order. */
function busiestReads(reads: readonly FlowRead[]): FlowRead[] {
  const ranked = reads.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0) || (b.committed ?? 0) - (a.committed ?? 0));
  const kept = new Set(ranked.slice(0, READS_PER_GROUP_MAX));
  return reads.filter((read) => kept.has(read));
}

/** Once the group has committed beyond the start of a repeat, that repeat does not explain its lag. */
function isPastRepeat(finding: Finding, subjects: readonly GroupCase[]): boolean {
  const { cause, problem, group, topic, partition, offset } = finding;
  if (problem || cause !== 'not-committing' || offset === undefined) return false;
  const partitions = subjects.find(({ id }) => id === group)?.partitions ?? [];
  return partitions.some(
    (each) => each.topic === topic && each.partition === partition && (each.committedOffset ?? 0) > offset,
  );
}

function isNoteOnLag({ problem, cause, group, topic }: Finding, groups: ReadonlyMap<string, Group>): boolean {
  if (problem || group === undefined || UNRELATED_TO_LAG.includes(cause)) return false;
  const reads = groups.get(group)?.topics ?? [];
  return reads.some((read) => read.lag !== 0 && (topic === undefined || topic === read.topic));
}

/** A reset deletes the records, but keeps the end offsets. */
async function emptiedByReset({ client }: Session, { logs }: Survey): Promise<Set<string>> {
  const emptied = new Set<string>();
  for (const [topic, all] of logs) {
    const used = all.filter(({ range }) => range?.endOffset);
    if (used.length === 0 || used.some(({ range }) => range!.startOffset < range!.endOffset)) continue;
    const offsets = await client.insight?.home?.resetOffsets(topic);
    if (used.every(({ partition, range }) => offsets?.get(partition) === range!.endOffset)) emptied.add(topic);
  }
  return emptied;
}

function groupOf({ mayDescribe, evidence }: Inquiry, group: DescribedGroup, { logs }: Survey): Group {
  const topics = topicsOf(group)
    .filter((topic) => mayDescribe('TOPIC', topic))
    .sort()
    .map((topic): FlowRead => {
      const offsets = [...(group.offsets?.get(topic)?.values() ?? [])].flatMap(({ offset }) => offset ?? []);
      // A partition's first commit must not count all its earlier offsets as read.
      const starts = (logs.get(topic) ?? []).flatMap((log) =>
        group.offsets?.get(topic)?.has(log.partition) ? [] : (group.starts?.get(partitionName(log)) ?? []),
      );
      const committed = offsets.length === 0 ? null : sum([...offsets, ...starts]);
      return { topic, lag: totalLag(group, logs, [topic]), committed, partitionCount: offsets.length + starts.length };
    });
  const { id, type, state } = group.summary;
  const seekMs = highest(topics, ({ topic }) =>
    highest(logs.get(topic) ?? [], (log) => seekTime(evidence, id, partitionName(log))),
  );
  return {
    id,
    state,
    memberCount: group.membership?.members.length ?? null,
    topics,
    ...(isStreams({ group: { type }, notes: evidence.members.get(id) ?? [] }) && { streams: true }),
    ...(seekMs > 0 && { seekTime: seekMs }),
  };
}

/** `explain` examines a limited number of groups, so those that may have a problem come first, and running ones before others. */
function suspectsFirst(inquiry: Inquiry, groups: readonly Group[], { logs }: Survey): string[] {
  const isSuspect = ({ topic, lag }: FlowRead): boolean =>
    lag !== 0 || !logs.get(topic)?.some(({ range }) => range?.endOffset);
  const ranks = new Map(
    groups.map(({ id, state, topics }) => {
      const mayBeStuck = topics.some(isSuspect) || (state !== 'Stable' && state !== 'Empty');
      return [id, (mayBeStuck ? 0 : 3) + (state === 'Empty' ? 2 : 0)];
    }),
  );
  return mostRecentFirst(inquiry, [...ranks.keys()]).sort((a, b) => (ranks.get(a) ?? 1) - (ranks.get(b) ?? 1));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
