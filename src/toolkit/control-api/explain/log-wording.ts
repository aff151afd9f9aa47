/** Words the facts of log-causes.ts. */

import { counted, quoted } from '../../../base/phrases.ts';
import { flagWith } from '../../../base/suggestion.ts';
import { type Remedy, remedyWith } from '../../client/findings/finding-text.ts';
import { listed, partitionName } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import { hasToolGroupId, isFinishedTool } from './finished-clients.ts';
import type { GroupCase, MissingOffset, MissingPartitions, PartitionCase, WithheldRecords } from './group-case.ts';
import type { Emptiness, Expiry, LateStart, Loss } from './log-causes.ts';
import {
  ASSIGN_REMEDY,
  duration,
  paragraph,
  partitionFlags,
  place,
  renameRemedy,
  settingFor,
  unreadClause,
  withSeek,
} from './wording.ts';

type Offline = Pick<PartitionCase, 'topic' | 'partition' | 'electable'>;

function electionRemedy({ electable = [], ...partition }: Offline): Remedy {
  const advice =
    electable.length === 0
      ? 'Start a broker that has an in-sync replica.'
      : `Start broker ${electable.join(' or ')}, which had an in-sync replica of ${partitionName(partition)}.`;
  return remedyWith(advice, 'To see the brokers, run', ['cluster']);
}

/** The partitions must be of one topic. */
export function leaderlessTopic(offline: readonly Offline[]): Finding {
  const first = offline[0]!;
  return {
    cause: 'no-leader',
    problem: true,
    message: `No client can write to or read ${listed(offline, partitionName)}, which ${offline.length === 1 ? 'has' : 'have'} no leader.`,
    ...electionRemedy(first),
    topic: first.topic,
    partition: first.partition,
  };
}

export function leaderless({ title }: GroupCase, { name, topic, partition, electable = [] }: PartitionCase): Finding {
  return {
    cause: 'no-leader',
    problem: true,
    message: `${title} cannot read ${name}, which has no leader.`,
    ...electionRemedy({ topic, partition, electable }),
    topic,
    partition,
  };
}

export function withheld(
  { title }: GroupCase,
  { name, topic, partition, count, isrSize, minIsr }: PartitionCase & WithheldRecords,
): Finding {
  return {
    cause: 'no-leader',
    problem: true,
    message: `${title} cannot read the last ${counted(count, 'record')} of ${name}, which has ${counted(isrSize, 'in-sync replica')} while min.insync.replicas is ${minIsr}.`,
    ...remedyWith('Start the brokers that are down, or lower min.insync.replicas.', 'To see the brokers, run', [
      'cluster',
    ]),
    topic,
    partition,
  };
}

export function emptyTopic({ title }: Pick<GroupCase, 'title'>, facts: Emptiness): Finding {
  const { topic, similar, problem, unread, deletedMs, partitionCount } = facts;
  const message = `${title} reads ${quoted(topic)}, which ${emptyState(facts)}`;
  const finding = { cause: 'empty-topic', problem, topic } as const;
  if (unread.length > 0)
    return { ...finding, message: `${message}, while ${unreadClause(unread)}.`, remedy: ASSIGN_REMEDY };
  if (similar !== null)
    return { ...finding, message: `${message}, while ${quoted(similar)} has records.`, remedy: renameRemedy(similar) };
  const remedy =
    "Check the topic's name, and that the producer uses this broker and waits for its sends before it exits.";
  return { ...finding, message: `${message}.`, remedy: partitionCount === null && deletedMs ? '' : remedy };
}

export function missingPartitions(
  { title }: GroupCase,
  { topic, partitions, partitionCount }: MissingPartitions,
): Finding {
  const names = listed(partitions, (partition) => partitionName({ topic, partition }));
  const which = partitions.length === 1 ? `partition ${names}, which does` : `partitions ${names}, which do`;
  return {
    cause: 'empty-topic',
    problem: false,
    message: `${title} asked for its offset in ${which} not exist: ${quoted(topic)} has ${counted(partitionCount, 'partition')}, numbered from 0.`,
    remedy: 'Assign only partitions that exist, or create the topic with more partitions.',
    topic,
    partition: partitions[0]!,
  };
}

export function missingOffset({ title }: Pick<GroupCase, 'title'>, facts: MissingOffset): Finding {
  const { offset, startOffset, endOffset } = facts;
  return {
    cause: 'offset-out-of-range',
    problem: false,
    message: `${title} fetched offset ${offset} of ${partitionName(facts)}, which does not exist: the log starts at offset ${startOffset} and ends at offset ${endOffset}.`,
    remedy:
      'Seek to an offset in that range. Otherwise auto.offset.reset decides whether and where the consumer continues.',
    ...place(facts, offset),
  };
}

function emptyState({ partitionCount, wasReset, readsOnlySome, deletedMs }: Emptiness): string {
  if (partitionCount === null) return deletedMs === undefined ? 'does not exist' : 'was deleted';
  let state = wasReset ? 'has had no record since the reset' : 'has never had a record';
  if (deletedMs !== undefined) state = 'was deleted and created again, and has had no record since';
  return readsOnlySome ? `${state} in the partitions that it reads` : state;
}

export function lateStart(subject: GroupCase, skips: LateStart): Finding {
  const first = skips[0]!;
  const { topic } = first;
  const count = skips.reduce((sum, each) => sum + each.count, 0);
  const setting =
    subject.group?.type === 'share'
      ? 'Set the group config share.auto.offset.reset=earliest.'
      : settingFor(subject, 'earliest');
  const ofTopic = subject.partitions.filter((each) => each.topic === topic);
  const hadOtherOffsets = ofTopic.some(
    ({ name, claims }) =>
      claims.some(({ foundOffset }) => foundOffset >= 0) && !skips.some((each) => each.name === name),
  );
  const where = hadOtherOffsets ? listed(skips, partitionName) : quoted(topic);
  let reason = hadOtherOffsets ? ' because it had no committed offset there' : '';
  if (first.hadOffset) reason = ' because its offset was out of range';
  // The command can name only one partition, or all of them.
  const isNarrowed = skips.length === 1 && ofTopic.length > 1;
  const scope = isNarrowed ? partitionFlags(first) : flagWith('--topic', topic);
  const hasProcessed = (isNarrowed ? skips : ofTopic).some(({ partition, committedOffset }) => {
    const firstReadOffset = skips.find((each) => each.partition === partition)?.offset ?? 0;
    return (committedOffset ?? 0) > firstReadOffset;
  });
  const advice = paragraph(setting, hasProcessed && 'Going back repeats the records that it has already processed.');
  return {
    cause: 'started-at-latest',
    problem: false,
    message: `${subject.title} started at the end of ${where}${reason}, so it skipped ${counted(count, 'earlier record')}.`,
    // The next run of a console consumer has another group.
    ...(isFinishedTool(subject) && hasToolGroupId(subject) && subject.group?.type !== 'share'
      ? { remedy: advice }
      : withSeek(subject, advice, seekCondition(subject, skips), ['--to', 'earliest', ...scope])),
    ...(skips.length === 1 ? place(first, first.offset) : { topic }),
  };
}

function seekCondition({ members, library }: GroupCase, skips: LateStart): string {
  if (skips.some(({ committedOffset }) => committedOffset !== null)) return 'The group has offsets by now, so also';
  // These libraries commit their position on a timer, even if they have received nothing.
  const mayCommit = members.length > 0 && ['java', 'kafka-python', 'aiokafka'].includes(library);
  return mayCommit ? 'If the group has committed by then, also' : 'Or';
}

export function committedBeyondEnd(subject: GroupCase, partition: PartitionCase): Finding {
  const { name, committedOffset, endOffset } = partition;
  const flags = ['--to', 'earliest', ...partitionFlags(partition)];
  return {
    cause: 'offset-out-of-range',
    problem: true,
    message: `${subject.title} has committed offset ${committedOffset} of ${name}, but the log ends at offset ${endOffset}.`,
    ...withSeek(subject, 'Commit the offset after the last processed record.', 'To read from the start,', flags),
    ...place(partition, committedOffset!),
  };
}

export function expiredOffsets({ title, nowMs }: GroupCase, { timeMs, retentionMinutes, topics }: Expiry): Finding {
  const what = paragraph('committed offsets', topics.length > 0 && `of ${listed(topics, quoted)}`);
  return {
    cause: 'offset-out-of-range',
    problem: false,
    message: `${title} had ${what} that expired ${duration(Math.max(0, nowMs - timeMs))} ago, so the first run after that reads everything again or skips to the end, as its auto.offset.reset decides.`,
    remedy: `If the group is still needed, run it more often, or raise the broker's offsets.retention.minutes, which is ${retentionMinutes}.`,
    ...(topics.length === 1 && { topic: topics[0]! }),
  };
}

export function deletedUnread({ title }: GroupCase, { problem, partition, offset, count }: Loss): Finding {
  return {
    cause: 'deleted-unread',
    problem,
    message: `${title} had not consumed ${counted(count, 'offset')} of ${partition.name}, from offset ${offset}, when retention or a trim deleted them.`,
    remedy:
      "Produce the records again. If retention deleted them, raise the topic's retention.ms or retention.bytes, and check the records' timestamps, by which retention measures their age.",
    ...place(partition, offset),
  };
}

export function recreatedTopic(subject: GroupCase, { problem, partition, offset, count }: Loss): Finding {
  const advice =
    'Stop consumers before you delete their topic. Going back repeats the records that it has processed since.';
  return {
    cause: 'topic-recreated',
    problem,
    message: `${subject.title} continued at offset ${offset + count} of ${partition.name} after the topic was deleted and created again, so it skipped ${counted(count, 'record')} of the new topic.`,
    ...withSeek(subject, advice, 'To read the skipped records,', ['--to', 'earliest', ...partitionFlags(partition)]),
    ...place(partition, offset),
  };
}
