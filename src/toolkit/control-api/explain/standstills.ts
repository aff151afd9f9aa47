/**
 * Decides where a group is behind: it has had lag at the same committed offset for some time, and had members meanwhile.
 * This needs no guess about whose fetch it was, so it also works for groups that share a client ID.
 */
import { GroupNotes, type MemberNote } from '../../../apis/evidence/group-notes.ts';
import { addBounded } from '../../../apis/evidence/noted-client.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { Arrival } from '../../../replication/arrivals.ts';
import type { GroupLag } from '../../client/admin/lag.ts';
import { partitionName } from '../../client/phrases.ts';
import { askAll } from '../broker-insight.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import { seekTime } from './attribution.ts';
import { highest } from './evidence.ts';
import { type GroupCase, type Inquiry, isStreams, type Standstill } from './group-case.ts';
import { STALLED_MS } from './reading-causes.ts';

/** Kafka Streams commits every thirty seconds, and may miss one commit. */
const STREAMS_STALLED_MS = 62_000;
/** A consumer that keeps crashing is a member only now and then. After a longer absence, the group starts afresh. */
const ABSENCE_MAX_MS = 60_000;
const SHARE_OFFSETS_MAX = 10_000;

type Stay = Pick<MemberNote, 'firstMs' | 'lastMs'>;

export const readArrivals: NodeOperation<readonly (TopicPartition & { offset: number })[], (Arrival | null)[]> = {
  name: 'explain.arrivals',
  run: ({ partitions }, places) =>
    places.map(({ topic, partition, offset }) => {
      const found = partitions.find(topic, partition);
      return (typeof found === 'string' ? undefined : found.arrivals.of(offset)) ?? null;
    }),
};

/** `lagFromStarts` counts a partition without a commit from where the group started, which may be the end. */
export async function findStandstills(
  inquiry: Inquiry,
  subject: GroupCase,
  { lag, lagFromStarts }: { lag: GroupLag; lagFromStarts: () => Promise<GroupLag> },
): Promise<Standstill[]> {
  const { owner, evidence, mayDescribe } = inquiry;
  const { id, nowMs, completeFromMs } = subject;
  const limitMs = isStreams(subject) ? STREAMS_STALLED_MS : STALLED_MS;
  const presence = presenceOf(subject);
  if (presence === null || !lag.partitions.some((each) => each.lag)) return [];

  const claims = Map.groupBy(evidence.claimsByGroup.get(id) ?? [], partitionName);
  const restsSinceMs = (name: string, offset: number | null): number =>
    Math.max(
      presence.fromMs,
      completeFromMs,
      seekTime(evidence, id, name),
      subject.group?.type === 'share'
        ? firstSeenMs(inquiry, `${name} ${offset} ${id}`)
        : highest(claims.get(name) ?? [], ({ progressMs }) => progressMs),
    );
  const restingIn = ({ partitions, next }: GroupLag) =>
    partitions.flatMap((each) => {
      if (!each.lag || !mayDescribe('TOPIC', each.topic)) return [];
      const name = partitionName(each);
      const sinceMs = restsSinceMs(name, each.committedOffset);
      return nowMs - sinceMs < limitMs ? [] : { ...each, ...next.get(name)!, sinceMs };
    });

  let resting = restingIn(lag);
  if (resting.some(({ committedOffset }) => committedOffset === null)) resting = restingIn(await lagFromStarts());
  if (resting.length === 0) return [];

  const places = resting.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  const brokers = await askAll(owner.cluster, readArrivals, places);
  return resting.flatMap(({ timestampMs = 0, sinceMs: restMs, lag: count }, index) => {
    const arrivals = brokers.flatMap((each) => each?.[index] ?? []);
    const arrivalMs = highest(arrivals, ({ firstMs, lastMs }) => Math.max(firstMs, Math.min(timestampMs, lastMs)));
    const waitingMs = Math.max(restMs, arrivalMs);
    // A record that arrived while the group had no members waits for it from the next join on.
    const later = presence.stays.filter(({ lastMs }) => lastMs >= waitingMs);
    const sinceMs = Math.max(waitingMs, Math.min(...later.map(({ firstMs }) => firstMs)));
    return nowMs - sinceMs >= limitMs ? { ...places[index]!, lag: count!, durationMs: nowMs - sinceMs } : [];
  });
}

/** Returns the latest period in which the group had members, apart from short absences. */
function presenceOf({ notes, members, history, nowMs }: GroupCase): { fromMs: number; stays: Stay[] } | null {
  if (notes.length === 0) return null;
  const present = new Set(members.map(({ memberId }) => memberId));
  const departures = history.filter(({ kind }) => kind === 'member-left' || kind === 'member-timed-out');
  const leftMs = new Map(departures.map(({ details, time }) => [details['member'], time]));
  const stays = notes
    .map(({ memberId, firstMs, lastMs }) => ({
      firstMs,
      lastMs: present.has(memberId) ? nowMs : Math.max(lastMs, leftMs.get(memberId) ?? 0),
    }))
    .sort((a, b) => b.lastMs - a.lastMs);

  let fromMs = stays[0]!.firstMs;
  for (const { firstMs, lastMs } of stays) if (lastMs >= fromMs - ABSENCE_MAX_MS) fromMs = Math.min(fromMs, firstMs);
  return { fromMs, stays };
}

/** The acknowledgements of a share group are not noted, so its offset counts from the first call that has seen it. */
function firstSeenMs({ owner, evidence }: Inquiry, key: string): number {
  const { shareOffsets } = owner.cluster.home.lasting(GroupNotes);
  return shareOffsets.get(key) ?? addBounded(shareOffsets, key, evidence.nowMs, SHARE_OFFSETS_MAX);
}
