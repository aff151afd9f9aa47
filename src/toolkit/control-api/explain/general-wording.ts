/** Words the facts of general-causes.ts. */
import { counted, quoted } from '../../../base/phrases.ts';
import type { Remedy } from '../../client/findings/finding-text.ts';
import { listed, membersPhrase, partitionName } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import type { Absence, MissingGroup, Progress } from './general-causes.ts';
import type { GroupCase, PartitionCase, Standstill } from './group-case.ts';
import type { Repeat } from './reading-causes.ts';
import { codecClause, codecRemedy, schemaClause } from './reading-wording.ts';
import type { RebalanceRepeat } from './rebalance-repeats.ts';
import { largestLagFirst } from './topic-scope.ts';
import { duration, paragraph, place, sentence, settingFor, unreadClause, withSeek } from './wording.ts';

const START =
  'Start a consumer with this group ID and the address of this broker, and check that it subscribes and keeps polling.';
const RESTART = 'Start a consumer with this group ID again, and let it run until it has read what it needs.';
const AMBIGUOUS =
  'If it should be running, read its log. Another reader has the same client ID, so the broker cannot tell where it stopped.';

export function finishedTool({ title }: GroupCase): Finding {
  return {
    cause: 'no-members',
    problem: false,
    message: `${title} belongs to a console tool that has ended.`,
    remedy: 'Run the tool again if you want to read more.',
  };
}

export function missingGroup(
  { title, similarGroup }: GroupCase,
  { problem, lookup, hasExpired }: MissingGroup,
): Finding {
  if (hasExpired) {
    const message = `${title} had no members, so it was deleted when its offsets expired.`;
    return { cause: 'no-members', problem, message, remedy: START };
  }
  const reason = lookup ? `: client ${quoted(lookup.client.clientId)} found its coordinator, but has not joined` : '';
  return {
    cause: 'no-members',
    problem,
    message: sentence(
      `${title} does not exist${reason}`,
      !lookup && similarGroup !== null && `a similar group is ${quoted(similarGroup)}`,
    ),
    remedy: `${joinRemedy(lookup)} Some libraries join only once their topic exists.`,
  };
}

function joinRemedy(lookup: MissingGroup['lookup']): string {
  if (lookup === undefined) return START;
  const step = lookup.fate.closedBy === null ? 'keeps polling' : 'runs long enough to join';
  return `If the consumer assigns its own partitions, it never joins, so check that they exist. Otherwise, check that it subscribes and ${step}.`;
}

export function noMembers(
  subject: GroupCase,
  { problem, backlog, mayBeJob, gaveUp, maySkipAgain, departure, stop, missesSchema, codec }: Absence,
): Finding {
  const { title, nowMs } = subject;
  const hasRun = departure !== undefined || subject.partitions.some(({ lastRead }) => lastRead);
  const isAmbiguous = subject.partitions.some((each) => each.isAmbiguous && each.lag);
  const ending = departure?.kind === 'member-left' ? 'left' : 'was removed';
  return {
    cause: 'no-members',
    problem,
    message: sentence(
      backlog > 0 ? `${title} has ${counted(backlog, 'record')} to read, but no members` : `${title} has no members`,
      departure && `the last one ${ending} ${duration(nowMs - departure.time)} ago`,
      subject.isSuperseded && 'its consumers seem to use another group ID now',
      stop && `it stopped at offset ${stop.nextOffset} of ${stop.name}, although that record was there`,
      stop && missesSchema && schemaClause(stop.nextOffset),
      codec && codecClause(codec),
      possibleSkipClause(subject),
    ),
    remedy: paragraph(
      mayBeJob && 'This is normal between the runs of a scheduled job. If it should still be running, read its log.',
      stop && !mayBeJob && 'It may have failed at that record or a later one, so read its log.',
      codec && codecRemedy(subject, codec),
      gaveUp && 'It left before it was assigned any partition, so let it poll longer.',
      maySkipAgain &&
        `Its consumer did not look up the group's offsets, so it may start at the end and skip these records. ${settingFor(subject, 'earliest')}`,
      isAmbiguous && AMBIGUOUS,
      !mayBeJob && !gaveUp && !isAmbiguous && (hasRun ? RESTART : START),
    ),
    ...(stop && place(stop, stop.nextOffset)),
  };
}

export function repeatedRecords(
  { title }: GroupCase,
  { partition, offset, endOffset }: Repeat & { partition: PartitionCase },
): Finding {
  return {
    cause: 'not-committing',
    problem: false,
    message: `${title} received ${counted(endOffset - offset, 'record')} of ${partition.name} again, from offset ${offset}, because a consumer ended without committing them or leaving the group.`,
    remedy:
      'Uncommitted records repeat when a consumer is killed within its commit interval. Close consumers before their process ends, commit more often, or make the handler idempotent. If nobody stopped it, read its log for a crash.',
    ...place(partition, offset),
  };
}

export function rebalanceRepeat({ title, nowMs }: GroupCase, { partition, offset, timeMs }: RebalanceRepeat): Finding {
  return {
    cause: 'not-committing',
    problem: false,
    message: `${title} fetched uncommitted records of ${partition.name} again after a rebalance, from offset ${offset} (${duration(Math.max(0, nowMs - timeMs))} ago).`,
    remedy:
      'The broker cannot see whether they were processed twice, because most libraries fetch ahead. If they were, commit processed records when partitions are revoked, or make the handler idempotent.',
    ...place(partition, offset),
  };
}

export function behind({ title, members }: GroupCase, standstill: Standstill): Finding {
  const { offset, lag, durationMs } = standstill;
  const check = 'Read its log for an error at that record or a later one';
  return {
    cause: 'behind',
    problem: false,
    message: `${title} has been behind in ${partitionName(standstill)} for ${duration(durationMs)}: its first uncommitted record is at offset ${offset}, and its lag is ${lag}.`,
    remedy:
      members.length === 0
        ? `${check}.`
        : `${check}, and check that its handler returns. This is normal for a slow handler or a long commit interval, or if it stores its offsets elsewhere.`,
    ...place(standstill, offset),
  };
}

export function abandonedTopic({ title }: GroupCase, standstills: readonly Standstill[]): Finding {
  const [{ topic }, lag] = [standstills[0]!, standstills.reduce((sum, each) => sum + each.lag, 0)];
  return {
    cause: 'behind',
    problem: false,
    message: `${title} has ${counted(lag, 'record')} left in ${quoted(topic)}, but no member reads that topic any more.`,
    remedy:
      'If it should, subscribe to the topic again. Otherwise, the lag is harmless, and ends when those offsets expire.',
    topic,
  };
}

export function progress(subject: GroupCase, state: Progress): Finding | [] {
  const { title, members, partitions, topics, unread = [], abortedTopics = [] } = subject;
  const details = [
    unread.length > 0 && `it reads only some partitions, and ${unreadClause(unread)}`,
    possibleSkipClause(subject),
  ];
  if (state === 'plain' || state === 'caught-up') return calmSentence(subject, state, details);
  if (state === 'no-topics') {
    return {
      cause: 'empty-topic',
      problem: false,
      message: `${title} has a subscription that matches no topic.`,
      remedy:
        'Check its pattern, and that it subscribes before it starts. If the topic is newer than the subscription, restart the consumer.',
    };
  }

  const caughtUp = (head: string, remedy: Remedy): Finding => {
    const message = sentence(`${title} ${head}`, members.length !== 1 && `it ${readersClause(subject)}`, ...details);
    return { cause: 'caught-up', problem: false, message, ...remedy };
  };
  const names = listed(topics, quoted);
  if (state === 'no-records') {
    return caughtUp(`has nothing to read in ${names}, where no records are left`, {
      remedy:
        "Produce new records. If the earlier ones should still be there, check the topic's retention and cleanup policy.",
    });
  }
  if (state === 'only-markers') {
    const skipped = partitions.flatMap(({ topic, skipsTransaction }) => (skipsTransaction ? topic : []));
    const transactional = listed([...new Set([...abortedTopics, ...skipped])], quoted);
    return caughtUp(
      `has nothing to read in ${transactional}, where only aborted records or transaction markers are left`,
      { remedy: 'Check that the producer commits its transactions.' },
    );
  }
  const when = subject.progressMs > 0 ? ` (last ${sinceCommit(subject)} ago)` : '';
  return caughtUp(
    `has committed everything in ${names}${when}, so a setting to read from the beginning has no effect`,
    withSeek(subject, 'To read the records again, use a new group ID.', 'Or', ['--to', 'earliest']),
  );
}

/** States the facts of a group without a finding. The report of a failure has them already, unless there are details. */
function calmSentence(subject: GroupCase, state: Progress, known: readonly (string | false)[]): Finding | [] {
  const { title, partitions, topics, progressMs, hasHiddenTopics } = subject;
  const behind = largestLagFirst(partitions.filter(({ lag }) => lag));
  const batching = behind.find(({ lastRead }) => lastRead?.isWaiting && lastRead.minBytes > 1)?.lastRead;
  const details = [
    ...known,
    batching && `its fetches wait up to ${batching.waitMs} ms for ${batching.minBytes} bytes (fetch.min.bytes)`,
    behind.some(({ isAmbiguous }) => isAmbiguous) &&
      'its fetches cannot be told from those of another reader with the same client ID',
    hasHiddenTopics && 'it has topics that you may not describe',
  ];
  if (subject.isAfterFailure && !details.some(Boolean)) return [];

  const total = behind.reduce((sum, { lag }) => sum + lag!, 0);
  const places =
    behind.length > 0
      ? listed(behind, ({ name, lag }) => (behind.length > 1 ? `${name} (${lag})` : name))
      : listed(topics, quoted);
  const message = sentence(
    `${title} ${readersClause(subject)}${partitions.length > 0 ? `, and has a lag of ${total} in ${places}` : ''}`,
    progressMs > 0 && `it last committed ${sinceCommit(subject)} ago`,
    ...details,
  );
  const remedy =
    hasHiddenTopics && state === 'plain'
      ? 'If the consumer logs in as you do, it lacks the Read permission on those topics. Otherwise, ask as a user who may describe them.'
      : '';
  return { cause: state === 'plain' ? 'unknown' : 'caught-up', problem: false, message, remedy };
}

function possibleSkipClause({ partitions }: GroupCase): string | false {
  const mayHaveSkipped = partitions.some(
    ({ isAmbiguous, possibleReads }) => isAmbiguous && possibleReads.some(({ latestMs }) => latestMs > 0),
  );
  return mayHaveSkipped && 'either it or another reader with the same client ID may have started at the end';
}

function readersClause({ group, members, partitions }: GroupCase): string {
  const isManual = members.length === 0 && !group?.protocolType && partitions.some(({ reads }) => reads.length > 0);
  return isManual ? 'has consumers that assign their own partitions' : `has ${membersPhrase(members)}`;
}

function sinceCommit({ nowMs, progressMs }: GroupCase): string {
  return duration(Math.max(0, nowMs - progressMs));
}
