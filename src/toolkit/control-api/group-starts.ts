/**
 * Finds where groups started in the partitions for which they have committed nothing. A fetch names no group, so the first
 * fetch that follows a group's lookup of its offset, by a client with the same ID, is taken for that group's.
 */
import { FetchNotes } from '../../apis/evidence/fetch-notes.ts';
import { GroupNotes } from '../../apis/evidence/group-notes.ts';
import type { GroupStarts } from '../client/broker-insight.ts';
import { partitionName } from '../client/phrases.ts';
import type { NodeCalls } from './group-insight.ts';
import type { NodeOperation } from './link/cluster-links.ts';

interface Reader {
  /** The name of the partition. */
  readonly name: string;
  readonly clientId: string;
}

export interface Lookup extends Reader {
  readonly group: string;
  /** The first lookup and the latest one. */
  readonly timesMs: readonly [number, number];
}

export interface FirstFetch extends Reader {
  readonly timeMs: number;
  readonly offset: number;
}

export const readStarts: NodeOperation<null, { lookups: Lookup[]; fetches: FirstFetch[] }> = {
  name: 'groups.starts',
  worksWhileDown: true,
  run(node) {
    const { topicsById } = node.image();
    // The fetches of a deleted topic are left out, so its lookups would claim those of a new topic with the same name.
    const claims = [...node.lasting(GroupNotes).claims.values()].filter(
      ({ topicId, isKept }) => isKept || topicsById.has(topicId),
    );
    const lookups = claims.map((claim): Lookup => {
      const { group, client, firstMs, lastMs, committedMs } = claim;
      // A commit also counts as a use of the claim, but no new reader follows it.
      const timesMs = [firstMs, committedMs === lastMs ? Math.max(firstMs, claim.foundMs) : lastMs] as const;
      return { name: partitionName(claim), clientId: client.clientId, group, timesMs };
    });
    const fetches = node.lasting(FetchNotes).reads.flatMap(({ topicId, partition, client, firstMs, firstOffset }) => {
      const topic = topicsById.get(topicId)?.name;
      if (topic === undefined) return [];
      return {
        name: partitionName({ topic, partition }),
        clientId: client.clientId,
        timeMs: firstMs,
        offset: firstOffset,
      };
    });
    return { lookups, fetches };
  },
};

export async function groupStarts({ askAll }: Pick<NodeCalls, 'askAll'>, ids: readonly string[]): Promise<GroupStarts> {
  const brokers = (await askAll(readStarts, null)).flatMap((each) => each ?? []);
  const keyOf = ({ name, clientId }: Reader): string => `${name} ${clientId}`;
  const lookups = brokers.flatMap((each) => each.lookups).sort((a, b) => a.timesMs[1] - b.timesMs[1]);
  const lookupsByReader = Map.groupBy(lookups, keyOf);
  const fetchesByReader = Map.groupBy(
    brokers.flatMap((each) => each.fetches).sort((a, b) => a.timeMs - b.timeMs),
    keyOf,
  );

  const starts = new Map(ids.map((id) => [id, new Map<string, number>()]));
  for (const lookup of lookups.filter(({ group }) => starts.has(group))) {
    const offset = startAfter(lookup, lookupsByReader.get(keyOf(lookup))!, fetchesByReader.get(keyOf(lookup)) ?? []);
    if (offset !== undefined) starts.get(lookup.group)!.set(lookup.name, offset);
  }
  return starts;
}

/**
 * `lookups` and `fetches` are those of one client ID in one partition, and `fetches` are in order. Groups that start at the
 * same moment cannot be told apart, so their fetches must agree. A rebalance repeats a lookup without a new first fetch.
 */
export function startAfter(
  own: Lookup,
  lookups: readonly Lookup[],
  fetches: readonly FirstFetch[],
): number | undefined {
  for (const lookupMs of own.timesMs.toReversed()) {
    const index = fetches.findIndex(({ timeMs }) => timeMs >= lookupMs);
    if (index < 0) continue;
    const isUnanswered = (timeMs: number): boolean =>
      timeMs > (fetches[index - 1]?.timeMs ?? 0) && timeMs <= fetches[index]!.timeMs;
    const waiting = [own, ...lookups.filter(({ group, timesMs }) => group !== own.group && timesMs.some(isUnanswered))];
    const newCount = waiting.filter(({ timesMs }) => isUnanswered(timesMs[0])).length;

    // Only a first lookup is certain to cause a fetch, so a repeated one has no claim to the fetch of a later group.
    const nextGroupMs = Math.min(
      ...lookups.map(({ timesMs }) => timesMs[0]).filter((ms) => ms > fetches[index]!.timeMs),
    );
    const candidates = fetches
      .slice(index, index + waiting.length)
      .filter(({ timeMs }, position) => position < newCount || timeMs < nextGroupMs);
    if (candidates.length < (lookupMs === own.timesMs[0] ? newCount : waiting.length)) continue;
    return candidates.every(({ offset }) => offset === candidates[0]!.offset) ? candidates[0]!.offset : undefined;
  }
  return undefined;
}
