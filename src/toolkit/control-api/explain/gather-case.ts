/** Does all the I/O for one group's evidence, and leaves out the topics that the caller may not describe. */

import { closestName } from '../../../base/closest-name.ts';
import { quoted } from '../../../base/phrases.ts';
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { type GroupLag, lagOf } from '../../client/admin/lag.ts';
import { type FoundGroup, findGroup } from '../../client/admin/membership.ts';
import { partitionName } from '../../client/phrases.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { GroupPartition } from '../../public/groups.ts';
import { consumerLibrary } from '../advice/libraries.ts';
import type { Session } from '../session.ts';
import { topicsWithOnlyAborted } from './aborted-records.ts';
import { attribute, seekTime } from './attribution.ts';
import { findEmptyTopics } from './empty-topics.ts';
import { isAbout, isOfProducer } from './event-causes.ts';
import { ownershipOf } from './event-owners.ts';
import { highest } from './evidence.ts';
import type { BlockingTransaction, GroupCase, Inquiry, PartitionCase } from './group-case.ts';
import { hasMoved } from './later-successes.ts';
import { electableBrokers } from './leaderless-topics.ts';
import { findMissingOffsets, findMissingPartitions } from './missing-positions.ts';
import { standingRecords } from './standing-records.ts';
import { findStandstills } from './standstills.ts';
import { largestLagFirst } from './topic-scope.ts';
import { withheldRecords } from './withheld-records.ts';

/** Members that were last seen this long before the newest one joined belong to an earlier run of the application. */
const SAME_RUN_MS = 5000;

/** `events` are the unresolved events of all clients. */
export async function caseOf(inquiry: Inquiry, id: string, events: readonly KafkaEvent[] = []): Promise<GroupCase> {
  const { owner, evidence, mayDescribe } = inquiry;
  const { client } = owner;
  const group = await findGroup(client, id);
  const members = new Map(group?.members.map((member) => [member.memberId, member]));

  const callers = evidence.members.get(id) ?? [];
  const notes = callers.filter(({ memberId }) => memberId !== '');
  const history = evidence.history.filter((event) => event.group === id);
  const leftMs = new Map(
    history.flatMap(({ kind, details, time }) => (kind === 'member-left' ? [[details['member'], time]] : [])),
  );

  const newestMs = highest(notes, ({ firstMs }) => firstMs);
  const latest = notes.filter(
    ({ memberId, lastMs }) => members.has(memberId) || (leftMs.get(memberId) ?? lastMs + SAME_RUN_MS) >= newestMs,
  );
  const staying = latest.filter((note) => members.has(note.memberId) || !hasMoved(inquiry, note));
  const isSuperseded = members.size === 0 && latest.length > 0 && staying.length === 0;
  const lastRun = isSuperseded ? latest : staying;

  const claims = evidence.claimsByGroup.get(id) ?? [];
  const isManual = !group?.protocolType;
  const subscribed = new Set(
    group?.subscribedTopics?.size ? group.subscribedTopics : lastRun.flatMap(({ topics }) => topics ?? []),
  );
  if (isManual) for (const { topic } of claims) subscribed.add(topic);

  const address = group ?? (subscribed.size === 0 ? null : await withoutMembers(owner, id));
  // Without a protocol type, `lagOf` uses these topics even if the members have left.
  const measured =
    address && (subscribed.size === 0 ? address : { ...address, protocolType: '', subscribedTopics: subscribed });
  const lag = measured && (await lagOf(measured));

  const claimed = new Set(claims.map(partitionName));
  const read = (lag?.partitions ?? []).filter((each) =>
    isManual
      ? each.committedOffset !== null || claimed.has(partitionName(each))
      : subscribed.size === 0 || subscribed.has(each.topic),
  );
  const allTopics = new Set([...subscribed, ...read.map(({ topic }) => topic)]);
  const topics = new Set([...allTopics].filter((topic) => mayDescribe('TOPIC', topic)).sort());

  const startOf = (each: GroupPartition): number => lag?.ranges.get(partitionName(each))?.startOffset ?? 0;
  const resets = new Map<string, ReadonlyMap<number, number> | undefined>();
  for (const topic of new Set(read.flatMap((each) => (startOf(each) > 0 ? each.topic : [])))) {
    resets.set(topic, await client.insight?.home?.resetOffsets(topic));
  }

  const { topicsByName } = owner.cluster.home.image();
  const steps = mapInSteps(
    read.filter(({ topic }) => topics.has(topic)),
    (each): PartitionCase => {
      const name = partitionName(each);
      const holder = members.get(each.memberId ?? '');
      const attribution = attribute(evidence, {
        group: id,
        name,
        topic: each.topic,
        holder: group?.type === 'share' ? undefined : holder,
        members,
      });
      // After a seek or a deletion, the earlier fetches say nothing about where the group has stopped.
      const seekMs = seekTime(evidence, id, name);
      const reads = attribution.reads.filter(({ lastMs }) => lastMs >= seekMs && !evidence.isDeleted(id, lastMs));
      return {
        ...each,
        ...attribution,
        reads,
        name,
        holder,
        mustAssign: group?.mustAssign(each) ?? false,
        shareStartOffset: evidence.shareStarts.get(name)?.find(({ groupId }) => groupId === id)?.offset ?? 0,
        startOffset: startOf(each),
        resetOffset: resets.get(each.topic)?.get(each.partition) ?? 0,
        nextOffset: lag?.next.get(name)?.offset ?? each.endOffset ?? 0,
        skipsTransaction: lag?.next.get(name)?.skipsTransaction,
        nextTimestampMs: lag?.next.get(name)?.timestampMs,
        electable: electableBrokers(topicsByName.get(each.topic)?.partitions.get(each.partition)),
        lastRead: reads.at(-1),
        progressMs: highest(attribution.claims, ({ progressMs }) => progressMs),
      };
    },
  );
  const partitions = await runTimeSliced(steps, timeSlices(owner));

  const clientIds = new Set(
    [...members.values(), ...[...callers, ...claims].map((note) => note.client)].map(({ clientId }) => clientId),
  );
  const isVisible = (topic: string): boolean => topicsByName.has(topic) && mayDescribe('TOPIC', topic);
  const otherGroups = (): string[] =>
    [...evidence.members.keys()].filter((other) => other !== id && mayDescribe('GROUP', other));
  const stored = topicsByName.get(GROUP_METADATA_TOPIC)?.partitions.get(owner.cluster.home.groups.partitionFor(id));

  const own = new Set(read);
  const unread = largestLagFirst(lag?.partitions ?? [])
    .filter((each) => !own.has(each) && topics.has(each.topic) && (each.endOffset ?? 0) > startOf(each))
    .map(({ topic, partition }) => ({ topic, partition }));

  const subject: GroupCase = {
    id,
    title: `Group ${quoted(id)}`,
    nowMs: evidence.nowMs,
    isAfterFailure: inquiry.isAfterFailure,
    markMs: inquiry.markMs,
    completeFromMs: evidence.completeFromMs,
    group: group && { type: group.type, protocolType: group.protocolType, state: group.state },
    similarGroup: group === null ? closestName(id, otherGroups()) : null,
    members: [...members.values()],
    joiningIds: [...members.keys()].filter((memberId) => evidence.rebalanceSteps?.get(memberId) === 'joining'),
    revokingIds:
      group?.revokingIds ??
      [...members.keys()].filter((memberId) => evidence.rebalanceSteps?.get(memberId) === 'revoking'),
    notes,
    lastRun,
    isSuperseded,
    lookups: callers.filter(({ memberId }) => memberId === ''),
    clientIds: [...clientIds],
    library: consumerLibrary(notes.at(-1), partitions.find(({ lastRead }) => lastRead)?.lastRead),
    topics: [...topics],
    existingTopics: [...new Set([...topics, ...lastRun.flatMap((note) => note.topics ?? [])])].filter(isVisible),
    hasHiddenTopics: topics.size < allTopics.size,
    partitions,
    history,
    disturbances: evidence.history.filter(
      ({ kind, group, clientId = '' }) =>
        (kind === 'fault-hit' || kind === 'client-throttled') &&
        (group === undefined ? clientIds.has(clientId) : group === id),
    ),
    progressMs: highest(claims, ({ progressMs }) => progressMs),
    events: [],
    emptyTopics: [],
    unread,
    withheld: [],
    transactions: [],
    records: [],
    fullDisks: evidence.fullDisks?.filter(({ nodeId }) => stored?.replicas.includes(nodeId) ?? true),
    deletions: evidence.history.flatMap(({ kind, topic = '', time }) =>
      kind === 'topic-deleted' && topics.has(topic) ? { topic, time } : [],
    ),
    pauses: evidence.pauses,
  };

  const fitting = Map.groupBy(
    events.filter((event) => isAbout(subject, event)),
    // A producer's failure concerns the readers of its topic, whatever its client ID.
    (event) => (isOfProducer(event) ? 'own' : ownershipOf(evidence, id, event)),
  );
  const lagFromStarts = (): Promise<GroupLag> => lagOf(measured!, { fromStarts: true });
  return {
    ...subject,
    events: fitting.get('own') ?? [],
    sharedEvents: fitting.get('shared') ?? [],
    standstills: lag === null ? [] : await findStandstills(inquiry, subject, { lag, lagFromStarts }),
    emptyTopics: await findEmptyTopics(inquiry, subject),
    missingPartitions: findMissingPartitions(inquiry, subject),
    missingOffsets: await findMissingOffsets(inquiry, subject),
    abortedTopics: await topicsWithOnlyAborted(owner, partitions),
    withheld: await withheldRecords(owner, partitions),
    transactions: await blockingTransactions(inquiry, partitions),
    records: await standingRecords(inquiry, subject),
  };
}

/** Transactions are listed only if a partition with lag is read with `read_committed`. */
async function blockingTransactions(
  inquiry: Inquiry,
  partitions: readonly PartitionCase[],
): Promise<BlockingTransaction[]> {
  const readsCommitted = ({ lastRead, isAmbiguous, possibleReads }: PartitionCase): boolean =>
    lastRead?.isReadCommitted ?? (isAmbiguous && possibleReads.every((read) => read.isReadCommitted));
  const names = new Set(partitions.filter((each) => each.lag && readsCommitted(each)).map(({ name }) => name));
  if (names.size === 0) return [];
  const blocked = inquiry.evidence.history.filter(({ kind }) => kind === 'consumer-blocked');
  return (await inquiry.transactions()).flatMap(
    ({ transactionalId: id, state, ageMs, timeoutMs, partitions: written }) =>
      written.flatMap(({ startOffset: offset, ...partition }) => {
        const name = partitionName(partition);
        if (offset === null || !names.has(name)) return [];
        return {
          name,
          offset,
          transactionalId: id !== null && inquiry.mayDescribe('TRANSACTIONAL_ID', id) ? id : null,
          ageMs,
          timeoutMs,
          isHanging: state === 'Hanging',
          hasDisconnected: blocked.some(
            ({ transactionalId, topic, details }) =>
              transactionalId === id && topic === partition.topic && details['offset'] === offset,
          ),
        };
      }),
  );
}

/** Consumers that assign their own partitions create their group only with their first commit. */
async function withoutMembers({ client }: Session, id: string): Promise<FoundGroup> {
  const coordinator = await client.coordinator('group', id);
  return {
    client,
    id,
    coordinator,
    type: 'classic',
    protocolType: '',
    state: 'Empty',
    members: [],
    subscribedTopics: null,
    mustAssign: () => false,
  };
}
