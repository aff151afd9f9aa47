/** Turns one group's evidence into findings, without any I/O. The table below is the only place that orders the causes. */

import { counted } from '../../../base/phrases.ts';
import { listed } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import * as broker from './broker-causes.ts';
import * as brokerText from './broker-wording.ts';
import { eventFindings } from './event-causes.ts';
import * as general from './general-causes.ts';
import * as generalText from './general-wording.ts';
import type { GroupCase, PartitionCase } from './group-case.ts';
import * as log from './log-causes.ts';
import * as logText from './log-wording.ts';
import * as member from './member-causes.ts';
import * as memberText from './member-wording.ts';
import * as reading from './reading-causes.ts';
import * as readingText from './reading-wording.ts';
import { rebalanceRepeats } from './rebalance-repeats.ts';
import { eachTopicFirst, largestLagFirst } from './topic-scope.ts';
import { duration, paragraph } from './wording.ts';

const NAMED_PARTITIONS_MAX = 5;
const FAR_BEHIND_FACTOR = 10;

/** A row of the table. It sees the findings of the rows above it, so that a symptom is not reported beside its cause. */
type Row = (subject: GroupCase, earlier: readonly Finding[]) => Finding[];
type PartitionRow = (subject: GroupCase, partition: PartitionCase) => Finding | null;
/** The rows below it see a finding for each partition, while the caller gets one for each cause. */
type MergedRow = { readonly inner: Row };

const CAUSES: readonly (Row | MergedRow)[] = [
  // The broker's own part comes first.
  row(broker.fullDisks, (_, disk) => brokerText.fullDisk(disk)),
  row(broker.brokerPause, brokerText.brokerPause),
  ({ events }) => eventFindings(events.filter(({ kind }) => kind === 'fault-hit')),
  perPartition(row(log.leaderless, logText.leaderless)),
  perPartition(row(log.withheld, logText.withheld)),

  // Specific causes follow.
  ({ events }) =>
    eventFindings(
      events.filter(({ kind }) => kind !== 'fault-hit'),
      true,
    ),
  unlessDisturbed(row(member.missedRejoin, memberText.missedRejoin)),
  unlessDisturbed(row(member.slowHandler, memberText.slowHandler)),
  unlessDisturbed(row(member.expiredLocks, memberText.expiredLock)),
  unlessDisturbed(row(member.archivedRecords, memberText.archivedRecord)),
  row(member.unassigned, memberText.unassigned),
  perPartition(row(log.recreatedTopics, logText.recreatedTopic)),
  perPartition(row(log.committedBeyondEnd, logText.committedBeyondEnd)),
  perPartition(row(log.missingOffsets, logText.missingOffset)),
  row(({ missingPartitions = [] }) => missingPartitions, logText.missingPartitions),
  perPartition(row(log.deletedUnread, logText.deletedUnread)),
  perPartition(
    firstInEachPartitionWithLag([
      partitionRow(reading.commitsOneShort, readingText.commitsOneShort),
      partitionRow(reading.stuckAtRecord, readingText.stuckAtRecord),
      partitionRow(reading.pendingOffset, readingText.pendingOffset),
      partitionRow(reading.openTransaction, readingText.openTransaction),
      partitionRow(reading.notFetching, readingText.notFetching),
      partitionRow(reading.notCommitting, readingText.notCommitting),
    ]),
  ),
  row(log.expiredOffsets, logText.expiredOffsets),
  row(log.lateStarts, logText.lateStart),
  row(log.emptyTopics, logText.emptyTopic),
  row(member.idleMembers, memberText.idleMembers),
  row(member.repeatedRebalances, memberText.repeatedRebalances),
  row(member.rebalancing, memberText.rebalancing),

  // General causes come last.
  row(general.finishedTool, generalText.finishedTool),
  row(general.missingGroup, generalText.missingGroup),
  row(general.noMembers, generalText.noMembers),
  row(general.repeatedRecords, generalText.repeatedRecords),
  perPartition(row(rebalanceRepeats, generalText.rebalanceRepeat)),
  perPartition(row(general.behind, generalText.behind)),
  (subject, earlier) =>
    [...general.progress(subject, earlier)].flatMap((state) => generalText.progress(subject, state)),
  row(general.abandonedTopics, generalText.abandonedTopic),
];

export function groupFindings(subject: GroupCase): Finding[] {
  const findings: Finding[] = [];
  const earlier: Finding[] = [];
  for (const each of CAUSES) {
    const isMerged = 'inner' in each;
    const found = (isMerged ? each.inner : each)(subject, earlier).map((finding) => withStandstill(subject, finding));
    earlier.push(...found);
    findings.push(...(isMerged ? merged(subject, found) : found));
  }
  return findings.map((each) => ({ ...each, group: subject.id }));
}

function withStandstill({ standstills = [] }: GroupCase, finding: Finding): Finding {
  const { cause, topic, partition, message } = finding;
  const found = cause !== 'behind' && standstills.find((each) => each.topic === topic && each.partition === partition);
  if (!found) return finding;
  const first = found.offset === finding.offset ? 'there' : `at offset ${found.offset}`;
  return { ...finding, message: `${message} It has been behind ${first} for ${duration(found.durationMs)}.` };
}

function row<Facts>(
  cause: (subject: GroupCase, earlier: readonly Finding[]) => Iterable<Facts>,
  word: (subject: GroupCase, facts: Facts) => Finding,
): Row {
  return (subject, earlier) => Array.from(cause(subject, earlier), (facts) => word(subject, facts));
}

function partitionRow<Facts>(
  cause: (subject: GroupCase, partition: PartitionCase) => Facts | null,
  word: (subject: GroupCase, partition: PartitionCase, facts: Facts) => Finding,
): PartitionRow {
  return (subject, partition) => {
    const facts = cause(subject, partition);
    return facts === null ? null : word(subject, partition, facts);
  };
}

/** A problem of the whole group or topic already explains the lag. One of a partition's log does not. */
function firstInEachPartitionWithLag(rows: readonly PartitionRow[]): Row {
  return (subject, earlier) => {
    if (subject.group?.type === 'share') return [];
    const problems = earlier.filter(({ problem, partition }) => problem && partition === undefined);
    return subject.partitions.flatMap((partition) => {
      if (!partition.lag || problems.some(({ topic = partition.topic }) => topic === partition.topic)) return [];
      for (const each of rows) {
        const finding = each(subject, partition);
        if (finding !== null) return finding;
      }
      return [];
    });
  };
}

function unlessDisturbed(inner: Row): Row {
  return (subject, earlier) =>
    inner(subject, earlier).map((each) => ({ ...each, problem: each.problem && !reading.isDisturbed(subject) }));
}

function perPartition(inner: Row): MergedRow {
  return { inner };
}

/** Reports each cause once. The finding describes one partition, with a problem if there is one, and names the others. */
function merged(subject: GroupCase, findings: readonly Finding[]): Finding[] {
  const sorted = findings.toSorted((a, b) => Number(b.problem) - Number(a.problem));
  return [...Map.groupBy(sorted, ({ cause }) => cause).values()].map(eachTopicFirst).map(([first, ...others]) => ({
    ...first!,
    message: paragraph(
      first!.message,
      others.length > 0 && otherPartitions(subject, others),
      largestLag(subject, first!),
    ),
  }));
}

/** A partition with a small lag must not distract from one that is far behind. */
function largestLag({ partitions }: GroupCase, { topic, partition }: Finding): string | false {
  const ownLag = partitions.find((each) => each.topic === topic && each.partition === partition)?.lag ?? 0;
  const behind = largestLagFirst(partitions).filter(({ lag }) => ownLag > 0 && (lag ?? 0) > FAR_BEHIND_FACTOR * ownLag);
  return behind.length > 0 && `The lag is much larger in ${listed(behind, ({ name, lag }) => `${name} (${lag})`)}.`;
}

function otherPartitions({ partitions }: GroupCase, others: readonly Finding[]): string {
  const lags = new Map(partitions.map(({ name, lag }) => [name, lag]));
  const withLag = others.map((each) => ({ ...each, lag: lags.get(`${each.topic}-${each.partition}`) ?? null }));
  const places = eachTopicFirst(largestLagFirst(withLag))
    .slice(0, NAMED_PARTITIONS_MAX)
    .map(({ topic, partition, offset }) =>
      paragraph(`${topic}-${partition}`, offset !== undefined && `at offset ${offset}`),
    );
  const introduction = places.length < others.length ? ', including' : ':';
  return `The same applies to ${counted(others.length, 'more partition')}${introduction} ${places.join(', ')}.`;
}
