/**
 * `offsets.retention.minutes` (KIP-211): offsets past it get tombstones, and groups with nothing left go as well.
 *
 *     (between rounds) ──piece──▶ in a group ──piece──▶ … ──piece──▶ (between rounds)
 *
 * A round goes over all groups of the shard in pieces, and commands of all kinds may come in between. So a piece trusts nothing that
 * an earlier one saw: which rules hold for a group is looked up anew, and a group goes when its last piece leaves no offset of it.
 * What is committed behind the round's back waits for the next one.
 */
import type { Turn } from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import type { GroupLookup } from '../group-lookup.ts';
import { newOffsetCommitTombstone } from '../group-records.ts';
import type { CommittedOffset, OffsetStore } from './offset-store.ts';

/** Groups and offsets that one piece looks at. */
const LOOKED_AT_MAX = 4000;
/** To write a tombstone takes as long as to look at this many. */
const LOOKS_PER_TOMBSTONE = 20;

interface Place {
  readonly groupId: string;
  readonly offsets: Iterator<{
    readonly topic: string;
    readonly partition: number;
    readonly committed: CommittedOffset;
  }>;
}

export class OffsetExpiry {
  readonly #config: GroupConfig;
  readonly #groups: GroupLookup;
  readonly #offsets: OffsetStore;
  /** What this round has still before it; null between rounds. It sees what changes meanwhile, as a map's iterator does. */
  #groupIds: Iterator<string> | null = null;
  /** The group in which the last piece ended. */
  #place: Place | null = null;

  constructor(config: GroupConfig, groups: GroupLookup, offsets: OffsetStore) {
    this.#config = config;
    this.#groups = groups;
    this.#offsets = offsets;
  }

  /** Whether the round is over. */
  piece(turn: Turn): boolean {
    this.#groupIds ??= this.#groups.groupIds();
    let left = LOOKED_AT_MAX;
    while (left > 0) {
      const place = this.#place ?? this.#nextGroup(this.#groupIds);
      if (place === null) {
        this.#groupIds = null;
        return true;
      }
      this.#place = place;
      left = this.#expireOffsetsOf(place, left - 1, turn);
    }
    return false;
  }

  #nextGroup(groupIds: Iterator<string>): Place | null {
    const next = groupIds.next();
    return next.done === true ? null : { groupId: next.value, offsets: this.#offsets.all(next.value) };
  }

  /** How much is left of the piece; the group is left behind where that is more than nothing. */
  #expireOffsetsOf({ groupId, offsets }: Place, left: number, turn: Turn): number {
    const group = this.#groups.forWrite(groupId);
    const retentionStart = group?.offsetRetentionStart() ?? null;
    let looksLeft = left;
    let expiredCount = 0;
    while (group !== undefined && retentionStart !== null) {
      if (looksLeft <= 0) return 0;
      const next = offsets.next();
      if (next.done === true) break;
      looksLeft--;
      const { topic, partition, committed } = next.value;
      const expired =
        committed.expireTimestampMs === null
          ? turn.nowMs - retentionStart(committed) >= this.#config.offsetsRetentionMs
          : turn.nowMs >= committed.expireTimestampMs;
      if (!expired || group.isSubscribedTo(topic)) continue;
      if (this.#offsets.hasPending(groupId, topic, partition)) continue;
      turn.records.push(newOffsetCommitTombstone({ groupId, topic, partition }));
      looksLeft -= LOOKS_PER_TOMBSTONE;
      expiredCount++;
    }
    this.#place = null;
    const hasNoOffsets = this.#offsets.countOf(groupId) === expiredCount && !this.#offsets.hasOpenTransaction(groupId);
    if (hasNoOffsets && group?.canExpire() === true) turn.records.push(...group.tombstones());
    return looksLeft;
  }
}
