/** Recognizes the clients that end by design: console tools and scheduled jobs. */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { openUntilMs } from './evidence.ts';
import { type GroupCase, noteOf, type PartitionCase } from './group-case.ts';

/** Kafka's tools use these group IDs if the user names none. */
const TOOL_GROUP = /^(console|perf)-(consumer-\d{1,5}|share-consumer)$/;
/** Kafka's tools and `ottla consume` use these client IDs if the user names none. */
const TOOL_CLIENT = /^(console-(share-)?consumer|perf-(share-)?consumer-client(-\d+)?|ottla-consume)$/;
/** A consumer that is closed commits, leaves and disconnects within this time. */
export const CLOSE_MS = 1000;

export function hasToolGroupId({ id }: GroupCase): boolean {
  return TOOL_GROUP.test(id);
}

export function isOfTool({ client }: { readonly client: { readonly clientId: string } }): boolean {
  return TOOL_CLIENT.test(client.clientId);
}

/** A tool that looks into an application's group does not make that group its own. */
export function isFinishedTool(subject: GroupCase): boolean {
  const { members, notes, partitions } = subject;
  if (members.length > 0 || partitions.some(({ lastRead }) => lastRead?.fate.closedBy === null)) return false;
  const consumers = [...notes, ...partitions.flatMap(({ reads }) => reads)];
  return hasToolGroupId(subject) || (consumers.length > 0 && consumers.every(isOfTool));
}

/** The acknowledgements of a share group are not noted, so only its offsets show them. */
export function hasProgressed({ group, partitions, progressMs }: GroupCase): boolean {
  if (group?.type !== 'share') return progressMs > 0;
  return partitions.some((each) => (each.committedOffset ?? 0) > Math.max(each.startOffset, each.shareStartOffset));
}

/**
 * A job commits a part of what it fetched and leaves, or continues where an earlier run left. A first run that read everything
 * looks like a service that was stopped, and a run that received records and committed none looks like a crash.
 */
export function endedLikeJob(
  subject: GroupCase,
  departure: KafkaEvent | undefined,
  stop: PartitionCase | undefined,
): boolean {
  const { group, history, partitions, progressMs } = subject;
  if (!hasProgressed(subject)) return false;
  if (endedLikeAssigningJob(subject, departure?.time ?? 0)) return true;
  const member = departure?.kind === 'member-left' && noteOf(subject, departure.details['member']);
  if (!member) return false;
  if (stop !== undefined && progressMs < member.firstMs) return false;
  if (stop?.lastRead && stop.lastRead.deliveredMs <= progressMs) return true;
  const hasResumed = ({ claims, lastRead }: PartitionCase): boolean =>
    claims.some(({ foundOffset }) => foundOffset >= 0) && (lastRead?.lastMs ?? 0) >= member.firstMs;
  const hasRunBefore = history.some(({ kind, time }) => kind === 'member-left' && time <= member.firstMs);
  return hasRunBefore && (group?.type === 'share' || partitions.some(hasResumed));
}

/** A consumer that assigns its own partitions never leaves, so only its connections and commits show how its runs ended. */
function endedLikeAssigningJob({ partitions, progressMs }: GroupCase, withoutMembersFromMs: number): boolean {
  const followsCommittedRun = ({ claims, lastRead: read }: PartitionCase): boolean =>
    read !== undefined &&
    read.firstMs > withoutMembersFromMs &&
    claims.some(({ firstProgressFate: fate }) => fate?.closedBy === 'client' && openUntilMs(fate) <= read.firstMs);
  const endedWithoutCommit = ({ nextOffset, lastRead: read }: PartitionCase): boolean => {
    if (read === undefined || nextOffset >= read.deliveredEndOffset || read.deliveredMs > openUntilMs(read.fate))
      return false;
    return progressMs < Math.max(read.firstMs, read.deliveredMs - CLOSE_MS);
  };
  return partitions.some(followsCommittedRun) && !partitions.some(endedWithoutCommit);
}

/**
 * Whether a run that has ended committed in any partition. A job that takes a fixed number of records fetches all its
 * partitions in each run, but may need many runs to reach some of them.
 */
export function hasCommittedInRun({ partitions }: GroupCase, run: Read): boolean {
  const isSameRun = ({ client, fate }: Read): boolean =>
    client.clientId === run.client.clientId && Math.abs(openUntilMs(fate) - openUntilMs(run.fate)) < CLOSE_MS;
  return partitions.some(({ reads, progressMs }) => progressMs >= run.firstMs && reads.some(isSameRun));
}
