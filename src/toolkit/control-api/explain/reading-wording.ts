/** Words the facts of reading-causes.ts. A command that discards records ends the remedy, and says what it discards. */
import { counted, quoted } from '../../../base/phrases.ts';
import { operand } from '../../../base/suggestion.ts';
import { type Remedy, remedyWith } from '../../client/findings/finding-text.ts';
import type { Finding } from '../../public/explain.ts';
import type { OptionalCodec } from '../advice/remedies.ts';
import type { BlockingTransaction, GroupCase, PartitionCase } from './group-case.ts';
import type { MissingCommit, Silence, SkipOffer, Stuck } from './reading-causes.ts';
import { clientAt, duration, paragraph, partitionFlags, place, sentence, settingFor, withSeek } from './wording.ts';

const CATCH = 'Catch the error in the handler or deserializer, or send the record to a dead-letter topic.';
const PLUS_ONE = "A commit must name the record's offset plus one.";

export function schemaClause(offset: number): string {
  return `the record at offset ${offset} does not fit the topic's schema`;
}

export function codecClause(codec: OptionalCodec): string {
  return `the records there are compressed with ${codec}, which its library reads only with a further package`;
}

export function codecRemedy(subject: GroupCase, codec: OptionalCodec): string {
  return `Its log shows whether it lacks ${codec}. ${settingFor(subject, 'codec', codec)}`;
}

function failureRemedy(subject: GroupCase, partition: PartitionCase, offset: number, skip: SkipOffer): Remedy {
  const flags = [...partitionFlags(partition), '--to', String(offset + 1)];
  switch (skip) {
    case 'none':
      return { remedy: CATCH };
    case 'futile':
      return {
        remedy: `The next record does not fit either, so make the producer and the consumer use the same format. ${CATCH}`,
      };
    case 'certain':
      return withSeek(
        subject,
        CATCH,
        `To skip it, which discards the record at offset ${offset} for this group,`,
        flags,
      );
    case 'doubtful': {
      const advice = `${CATCH} The failing record may be a later one of the same batch, so read the consumer's log.`;
      return withSeek(
        subject,
        advice,
        `Only if it fails at offset ${offset}, and the group may discard that record,`,
        flags,
      );
    }
  }
}

export function commitsOneShort(
  { title }: GroupCase,
  partition: PartitionCase,
  { offset }: { offset: number },
): Finding {
  return {
    cause: 'not-committing',
    problem: false,
    message: `${title} commits offset ${offset} of ${partition.name} after it has received the record there, so it gets that record again at every start.`,
    remedy: PLUS_ONE,
    ...place(partition, offset),
  };
}

export function stuckAtRecord(subject: GroupCase, partition: PartitionCase, facts: Stuck): Finding {
  const { problem, offset, count, isByRestarts, codec, skip } = facts;
  const verb = isByRestarts ? 'started at' : 'fetched';
  const message = sentence(
    `${subject.title} has ${verb} offset ${offset} of ${partition.name} repeatedly (${count} times) without committing it${readingOf(facts)}`,
    facts.missesSchema && schemaClause(offset),
    codec && codecClause(codec),
  );
  const finding = { cause: 'stuck-at-record', problem, message, ...place(partition, offset) } as const;
  if (problem && codec) return { ...finding, remedy: codecRemedy(subject, codec) };
  if (problem) return { ...finding, ...failureRemedy(subject, partition, offset, skip) };
  const remedy = paragraph(
    "Read the consumer's log: without an error at this offset, check that it means to wait, and marks what it has processed.",
    codec && codecRemedy(subject, codec),
    `With an error, correct the consumer. ${CATCH}`,
  );
  return { ...finding, remedy };
}

function readingOf({ problem, hasCrashed, isRetrying, isByRestarts, mayBePaused }: Stuck): string {
  if (problem && hasCrashed)
    return ', and ended just after receiving it, as after a crash at that record or a later one';
  if (problem && isRetrying) return ', in the way that its library retries after an error';
  if (problem) return '';
  if (mayBePaused) return ', but it advances in other partitions, so it may only be pausing and resuming them all';
  if (isByRestarts)
    return ', so it either fails there, or is restarted before it commits, which makes uncommitted records repeat';
  return ', so it either retries after an error, or waits on purpose, as for a delay topic or backpressure';
}

export function pendingOffset(
  { title }: GroupCase,
  partition: PartitionCase,
  { waitedMs }: { waitedMs: number },
): Finding {
  const advice =
    'If its producer is running, this ends with its commit. Otherwise, restart the producer with the same transactional ID, or wait for the timeout.';
  return {
    cause: 'open-transaction',
    problem: false,
    message: `${title} cannot start to read ${partition.name}, because an open transaction holds its offset; it has waited for ${duration(waitedMs)}.`,
    ...remedyWith(advice, 'To find it, run', ['transactions']),
    ...place(partition, partition.nextOffset),
  };
}

export function openTransaction(
  { title }: GroupCase,
  partition: PartitionCase,
  facts: BlockingTransaction & Pick<Finding, 'problem'>,
): Finding {
  const { problem, name, offset, transactionalId: id, ageMs, hasDisconnected } = facts;
  const which = id === null ? 'a transaction' : `the transaction of ${quoted(id)}`;
  const state = paragraph(
    ageMs === null ? 'is open' : `has been open for ${duration(ageMs)}`,
    hasDisconnected && 'and whose producer has disconnected',
  );
  return {
    cause: 'open-transaction',
    problem,
    message: `${title} reads only committed records, and waits at offset ${offset} of ${name} behind ${which}, which ${state}.`,
    ...transactionRemedy(partition, facts),
    ...place(partition, offset),
  };
}

function transactionRemedy(partition: PartitionCase, facts: BlockingTransaction): Remedy {
  const { offset, transactionalId: id, timeoutMs, isHanging, hasDisconnected } = facts;
  if (isHanging) {
    const command = ['transactions', 'abort', ...partitionFlags(partition), '--start-offset', String(offset)];
    return remedyWith(
      'The transaction hangs, so it never times out.',
      'To abort it, which discards its records in this partition, run',
      command,
    );
  }
  const timeout = paragraph('its timeout', timeoutMs !== null && `of ${Math.round(timeoutMs / 1000)} s`);
  if (!hasDisconnected) {
    return {
      remedy: `This is normal if the producer commits at intervals, as a sink does at checkpoints. If the transaction stays open until ${timeout}, make the producer commit or abort it.`,
    };
  }
  const advice = `Restart the producer with the same transactional ID, or wait for ${timeout}.`;
  if (id === null) return { remedy: advice };
  return remedyWith(advice, 'To abort the transaction now, which discards its records, run', [
    'transactions',
    'abort',
    ...operand(id),
  ]);
}

export function notFetching(subject: GroupCase, partition: PartitionCase, facts: Silence): Finding {
  const { name, lag, nextOffset } = partition;
  const { problem, note, silentMs, isStuck, skip } = facts;
  const { reason, remedy } = silenceOf(facts);
  const message = sentence(
    `${subject.title} has ${counted(lag ?? 0, 'record')} left in ${name}, but ${clientAt(note.client)} held it for ${duration(silentMs)} without fetching, ${reason}`,
    facts.missesSchema && schemaClause(nextOffset),
  );
  const finding = { problem, message, ...place(partition, nextOffset) };
  if (isStuck) return { cause: 'stuck-at-record', ...finding, ...failureRemedy(subject, partition, nextOffset, skip) };
  return { cause: 'not-fetching', ...finding, remedy };
}

function silenceOf({ isGone, hasLeft, isStatic, hasWork }: Silence): { reason: string; remedy: string } {
  if (isGone && isStatic) {
    return {
      reason: 'and has disconnected, as a static member does while it restarts',
      remedy: 'If it is not restarting, start it with the same group.instance.id, or wait for its session timeout.',
    };
  }
  if (isGone) {
    return {
      reason: 'and has disconnected without leaving',
      remedy: 'Wait for its session timeout, and close consumers before their process ends.',
    };
  }
  if (hasLeft) {
    return {
      reason: 'before it left',
      remedy: 'If it should have read them, read its log for a deserialization error or a handler that did not return.',
    };
  }
  return {
    reason: hasWork ? 'perhaps because it is paused or still processing' : 'perhaps because it is paused',
    remedy:
      "Check that the consumer keeps polling without a deserialization error, that its handler returns, that it resumes paused partitions, and that it can reach the partition's leader.",
  };
}

export function notCommitting(subject: GroupCase, partition: PartitionCase, facts: MissingCommit): Finding {
  const { name, committedOffset, nextOffset } = partition;
  const { problem, fetchedOffset, error } = facts;
  if (facts.hasStopped) {
    return {
      cause: 'not-committing',
      problem,
      message: sentence(
        `${subject.title} stopped at offset ${nextOffset} of ${name}: its consumer fetched that record, and ended without committing it`,
        facts.missesSchema && schemaClause(nextOffset),
      ),
      remedy:
        'Read its log. It may have failed at that record or a later one, or closed before it reached it, because most libraries fetch ahead.',
      ...place(partition, nextOffset),
    };
  }

  const committed = committedOffset === null ? 'nothing there' : `only offset ${committedOffset}`;
  const refusal = error === null ? '' : `, and its commits fail with ${error}`;
  const withoutCommits = paragraph(
    committedOffset === fetchedOffset - 1 && PLUS_ONE,
    facts.isClosed
      ? 'The consumer has ended, perhaps before it processed them, because most libraries fetch ahead.'
      : 'Check that the consumer still polls and that its handler returns, because most libraries fetch ahead of it.',
    facts.hasCommitted
      ? 'It has committed earlier in this run, so its commits are not turned off.'
      : `Only if it does process these records: ${settingFor(subject, 'commit')}`,
    'This is normal during a long commit interval, or if it stores its offsets elsewhere.',
  );
  const afterRefusal =
    'Commit only while the consumer is a member. A consumer that assigns its own partitions needs a group ID that no subscriber uses.';
  return {
    cause: 'not-committing',
    problem,
    message: sentence(
      `${subject.title} has fetched ${name} up to offset ${fetchedOffset}, but has committed ${committed}${refusal}`,
      facts.missesSchema && schemaClause(nextOffset),
    ),
    remedy: error === null ? withoutCommits : afterRefusal,
    ...place(partition, nextOffset),
  };
}
