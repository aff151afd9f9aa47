/** The causes that apply to a consumer without a group ID, which is the default of kafka-python and aiokafka. */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { locate, logRanges } from '../../client/log-offsets.ts';
import { partitionName } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import { consumerLibrary } from '../advice/libraries.ts';
import { identity } from './attribution.ts';
import { deletionMs, similarTopic } from './empty-topics.ts';
import type { Evidence } from './evidence.ts';
import type { Inquiry } from './group-case.ts';
import { isMisspelling } from './log-causes.ts';
import { emptyTopic, missingOffset } from './log-wording.ts';
import { hasRecovered, missingOffsetOf } from './missing-positions.ts';
import { ASSIGN_REMEDY, clientAt, settingFor, unreadClause } from './wording.ts';

const READERS_MAX = 10;
/** Frameworks read these topics without a group, and they are often empty. */
const FRAMEWORK_TOPIC = /^_|-changelog$/;

type NamedRead = Read & TopicPartition;

/** No group's permission covers these clients, so the caller must be allowed to describe the cluster. */
export async function grouplessFindings(inquiry: Inquiry): Promise<Finding[]> {
  const { caller, owner, evidence, mayDescribe } = inquiry;
  if (!caller.permissions().allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];

  const newestFirst = readsWithoutGroup(evidence)
    // A client that reconnects at the end of the log has not skipped what it read before.
    .flatMap((all) => (all.slice(0, -1).some((read) => read.deliveredMs > 0) ? [] : all.at(-1)!))
    .filter(({ topic }) => mayDescribe('TOPIC', topic))
    .sort((a, b) => b.lastMs - a.lastMs);
  const readers = Map.groupBy(newestFirst, ({ topic, client }) => `${topic} ${identity(client)}`);

  const findings: Finding[] = [];
  for (const reads of [...readers.values()].slice(0, READERS_MAX)) {
    const { topic, client } = reads[0]!;
    const title = `A consumer without a group (${clientAt(client)})`;

    const { located } = await locate(owner.client, [topic]);
    const ranges = await logRanges(owner.client, located);
    const filled = located.filter((each) => {
      const range = ranges.get(partitionName(each));
      return range !== undefined && range.endOffset > range.startOffset;
    });

    const isFetched = (each: TopicPartition): boolean =>
      (evidence.reads.get(partitionName(each)) ?? []).some((read) => identity(read.client) === identity(client));
    const skipped = reads.reduce((sum, read) => {
      const hasGoneBack = read.lowestOffset >= 0 && read.lowestOffset < read.latestOffset;
      const startOffset = ranges.get(partitionName(read))?.startOffset ?? read.latestOffset;
      return sum + (hasGoneBack ? 0 : Math.max(0, read.latestOffset - startOffset));
    }, 0);

    const missing = reads
      .filter((read) => !hasRecovered(read, [read]))
      .flatMap((read) => missingOffsetOf(read, ranges.get(partitionName(read))) ?? []);
    if (missing.length > 0) findings.push(missingOffset({ title }, missing[0]!));

    if (skipped > 0) {
      findings.push({
        cause: 'started-at-latest',
        problem: false,
        message: `${title} started at the end of ${quoted(topic)}, so it skipped ${counted(skipped, 'earlier record')}.`,
        remedy: settingFor({ library: consumerLibrary(undefined, reads[0]) }, 'earliestWithoutGroup'),
        topic,
      });
    } else if (filled.length > 0) {
      if (filled.some(isFetched) || FRAMEWORK_TOPIC.test(topic)) continue;
      const message = `${title} reads only empty partitions of ${quoted(topic)}, while ${unreadClause(filled)}.`;
      findings.push({ cause: 'empty-topic', problem: false, message, remedy: ASSIGN_REMEDY, topic });
    } else if (ranges.size > 0 && [...ranges.values()].every(({ endOffset }) => endOffset === 0)) {
      const similar = await similarTopic({ ...inquiry, topics: [topic] }, topic);
      const isMisspelled = similar !== null && isMisspelling(topic, similar);
      const isWaiting = reads.some(({ fate }) => fate.closedBy === null);
      if (!isMisspelled && (!isWaiting || FRAMEWORK_TOPIC.test(topic))) continue;

      const facts = { topic, partitionCount: located.length, deletedMs: deletionMs(inquiry, topic), unread: [] };
      const state = { problem: false, wasReset: false, readsOnlySome: false };
      findings.push(emptyTopic({ title }, { ...facts, ...state, similar }));
    }
  }

  return findings;
}

/** Returns each client's reads of each partition, unless a group has ever had that client there. */
export function readsWithoutGroup({ reads, claims, holders, members }: Evidence): NamedRead[][] {
  const notes = Map.groupBy([...members.values()].flat(), ({ client }) => identity(client));
  return [...reads].flatMap(([name, ofPartition]) => {
    const byClient = Map.groupBy(ofPartition, ({ client }) => identity(client));
    for (const { client } of claims.get(name) ?? []) byClient.delete(identity(client));
    for (const { clientId, clientHost } of holders.get(name) ?? [])
      byClient.delete(identity({ clientId, host: clientHost.slice(1) }));
    return [...byClient].flatMap(([client, all]) => {
      const last = all.at(-1)!;
      const isMember = notes
        .get(client)
        ?.some(({ memberId, topics }) => memberId !== '' && (topics?.includes(last.topic) ?? true));
      return isMember ? [] : [all];
    });
  });
}
