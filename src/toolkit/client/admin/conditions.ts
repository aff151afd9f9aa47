/** The conditions of `waitFor`. Each check returns null if its condition holds, and otherwise what it saw instead. */

import { counted, quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { GroupPartition, WaitCondition } from '../../public/groups.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { locate } from '../log-offsets.ts';
import { listed, membersPhrase, partitionName } from '../phrases.ts';
import { type Poll, pollUntil, type Seen } from '../polling.ts';
import { awaitRecords } from '../records/read-topic.ts';
import { requestError } from '../request-errors.ts';
import { RETRY_MS } from '../retry-times.ts';
import { assertTopicName } from '../topic-names.ts';
import { defaultWaitMs } from '../wait-timeouts.ts';
import { warnOfDeletedUnread } from './deleted-unread.ts';
import { holdersOf } from './holders.ts';
import { type GroupLag, lagOf } from './lag.ts';
import { hasSubscribers } from './last-subscription.ts';
import { type FoundGroup, findGroup, unknownGroup } from './membership.ts';
import { leadersProblem } from './topic-readiness.ts';

/** The input schema cannot say which of these fields belong together. */
interface Fields {
  readonly group?: string;
  readonly members?: number;
  readonly lag?: number;
  readonly topic?: string;
  readonly leaders?: boolean;
  readonly filter?: string;
  readonly atLeast?: number;
}

interface Condition extends Omit<Poll, 'timeoutMs'> {
  /** Runs after the condition holds, so that it cannot cause a timeout. */
  warn?(session: ClientSession): Promise<void> | undefined;
}

const COMMIT_WORDS = {
  offset: 'committed',
  noOffset: 'nothing committed',
  hint: 'Only committed offsets count, and many clients commit every 5 seconds by default.',
};
const STREAMS_WORDS = {
  ...COMMIT_WORDS,
  hint: 'Only committed offsets count, and commit.interval.ms is 30 seconds by default, unless processing is exactly-once.',
};
const SHARE_WORDS = {
  offset: 'start offset',
  noOffset: 'no start offset',
  hint: 'A record counts until it is accepted, rejected or archived. Clients send acknowledgements with the next poll or commit.',
};

export async function waitFor(session: ClientSession, input: WaitCondition): Promise<null> {
  const { timeoutMs = defaultWaitMs(session) } = input;
  const { topic, filter, atLeast = filter === undefined ? 0 : 1 }: Fields = input;
  const condition = conditionOf(session.client.with({ pollingMs: Math.max(timeoutMs, RETRY_MS) }), input);
  if (topic === undefined || atLeast === 0) await pollUntil(session, { ...condition, timeoutMs });
  else {
    // Reading needs the leader of every partition, so this also waits for `leaders`.
    await awaitRecords(session, { topic, atLeast, timeoutMs, ...(filter === undefined ? {} : { filter }) });
  }
  await condition.warn?.(session);
  return null;
}

function conditionOf(
  client: ClusterClient,
  { group, members, lag, topic, leaders, filter, atLeast }: Fields,
): Condition {
  if (group !== undefined && [topic, leaders, filter, atLeast].every((field) => field === undefined)) {
    return groupCondition(client, group, { members, lag });
  }
  if (topic !== undefined && group === undefined && members === undefined && lag === undefined) {
    assertTopicName(topic);
    return leaders === true
      ? { goal: `the leaders of topic ${quoted(topic)}`, check: () => leadersProblem(client, topic) }
      : { goal: `topic ${quoted(topic)} to exist`, check: () => client.topic(topic).then(() => null) };
  }
  throw new TestkitError(
    'OTTLA_INVALID_ARGUMENT',
    'Name either a group, optionally with members and lag, or a topic, optionally with leaders, filter and atLeast.',
  );
}

function groupCondition(
  client: ClusterClient,
  id: string,
  { members, lag }: { members: number | undefined; lag: number | undefined },
): Condition {
  const checksMembers = members !== undefined || lag === undefined;
  const goals: string[] = [];
  if (members === 0) goals.push('have no members');
  else if (checksMembers) goals.push(`be stable${members === undefined ? '' : ` with ${counted(members, 'member')}`}`);
  if (lag !== undefined) goals.push(`have a lag of ${lag === 0 ? 0 : `at most ${lag}`}`);
  let measured: [FoundGroup, GroupLag] | undefined;
  return {
    goal: `group ${quoted(id)} to ${goals.join(' and ')}`,
    async check() {
      const group = await findGroup(client, id);
      if (group === null) {
        // A deleted group has lost its offsets, so its lag is unknown.
        if (members === 0 && lag === undefined && (await client.insight?.wasDeleted(id)) === true) return null;
        throw await unknownGroup(client, id);
      }
      const problem = checksMembers ? await membersProblem(group, members) : null;
      if (problem !== null || lag === undefined) return problem;
      if (group.subscribedTopics === null) return `${stateOf(group)} Its topics are unknown until the rebalance ends.`;
      measured = [group, withoutUnsubscribed(await lagOf(group))];
      const seen = lagProblem(...measured, lag);
      if (seen === null || abandonedTopics(...measured).length === 0) return seen;
      // The broker may know that a member has unsubscribed from these topics, and then gives its own warnings.
      measured = undefined;
      return (await client.insight?.isMet?.({ group: id, lag })) === true ? null : seen;
    },
    warn: (session) => measured && warnOfDeletedUnread(session, ...measured),
  };
}

function withoutUnsubscribed(measured: GroupLag): GroupLag {
  const unsubscribed = new Set(measured.unsubscribed);
  const partitions = measured.partitions.filter(({ topic }) => !unsubscribed.has(topic));
  return { ...measured, partitions, lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0) };
}

/** Returns the topics with lag to which no present member subscribes. */
function abandonedTopics(group: FoundGroup, { partitions }: GroupLag): string[] {
  if (!hasSubscribers(group)) return [];
  const abandoned = partitions.filter(({ topic, lag }) => lag !== 0 && !group.subscribedTopics?.has(topic));
  return [...new Set(abandoned.map(({ topic }) => topic))];
}

function stateOf({ state, members }: FoundGroup): string {
  return `The group is ${state} with ${membersPhrase(members)}.`;
}

async function membersProblem(group: FoundGroup, count: number | undefined): Promise<string | null> {
  if (count === 0) return group.members.length === 0 ? null : stateOf(group);
  // A KIP-848 group is stable only when every member has reconciled with its target assignment.
  if (group.state !== 'Stable' || (count !== undefined && group.members.length !== count)) return stateOf(group);
  const waiting = group.waitingMembers ?? [];
  if (waiting.length > 0) return `${stateOf(group)} The assignment is pending for ${membersPhrase(waiting)}.`;
  const holders = holdersOf(group.members);
  const { located } = await locate(group.client, group.subscribedTopics ?? []);
  const unassigned = located.filter((each) => holders(each).length === 0 && group.mustAssign(each));
  return unassigned.length === 0 ? null : `${stateOf(group)} No member has ${listed(unassigned, partitionName)} yet.`;
}

function lagProblem(group: FoundGroup, measured: GroupLag, lagMax: number): Seen | null {
  const { partitions, lag, next, ranges, hiddenTopics } = measured;
  if (hiddenTopics.length > 0) {
    const message = 'The group subscribes to a topic for which the caller lacks the Describe permission.';
    throw requestError(`measure the lag of group ${quoted(group.id)}`, 'TOPIC_AUTHORIZATION_FAILED', message);
  }
  if (partitions.length === 0) {
    const topics = [...(group.subscribedTopics ?? [])];
    const subscription = topics.length === 0 ? 'no subscription' : `its topics do not exist: ${listed(topics, quoted)}`;
    return `${stateOf(group)} It has no committed offsets, and ${subscription}.`;
  }
  const leaderless = partitions.filter((each) => each.lag === null);
  if (leaderless.length > 0) return `There is no leader for ${listed(leaderless, partitionName)}.`;
  // Such an offset would hide every record that is written until the log has caught up with it.
  const overshot = partitions.filter((each) => {
    const { committedOffset, endOffset } = each;
    return (committedOffset ?? 0) > endOffset! && endOffset! > ranges.get(partitionName(each))!.startOffset;
  });
  if (overshot.length > 0) {
    const place = (each: GroupPartition): string =>
      `${partitionName(each)} (committed ${each.committedOffset}, end ${each.endOffset})`;
    return `The lag is unknown, because the group is beyond the end of ${listed(overshot, place)}. ${stateOf(group)}`;
  }
  if (lag <= lagMax) return null;
  const lagging = partitions.filter((each) => each.lag! > 0).sort((a, b) => b.lag! - a.lag!);
  const words = group.type === 'share' ? SHARE_WORDS : group.type === 'streams' ? STREAMS_WORDS : COMMIT_WORDS;
  const phraseOf = (each: GroupPartition): string => {
    const committed = each.committedOffset === null ? words.noOffset : `${words.offset} ${each.committedOffset}`;
    const blocked = next.get(partitionName(each))?.isBlocked === true ? ', blocked by an open transaction' : '';
    return `${each.lag} on ${partitionName(each)} (${committed}, end ${each.endOffset}${blocked})`;
  };
  const facts = `The lag is ${lag}: ${listed(lagging, phraseOf)}. ${stateOf(group)}`;
  const abandoned = abandonedTopics(group, measured);
  if (abandoned.length > 0) {
    return `${facts} No member subscribes to ${listed(abandoned, quoted)}, so its consumer has left or has yet to join.`;
  }
  if (group.members.length === 0) return facts;
  return group.type === 'share' ? `${facts} ${words.hint}` : { facts, guess: words.hint };
}
