/**
 * Deletes offsets that are older than `offsets.retention.minutes` (KIP-211), and empty groups that have no offsets
 * left.
 *
 *     (between passes) ──slice──▶ in a group ──slice──▶ … ──slice──▶ (between passes)
 *
 * A pass scans all groups of the shard in slices, and other commands may run between two slices. A slice therefore does
 * not rely on what earlier slices saw. Each slice looks up the group's expiry rules again, and a group is deleted only
 * if it has no offsets left when its scan ends. If a client commits an offset for a group or partition that the pass
 * has already scanned, the next pass checks that offset.
 */
import type { DecisionBuilder } from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import { offsetsExpired } from '../group-events.ts';
import type { GroupLookup } from '../group-lookup.ts';
import { newOffsetCommitTombstone } from '../group-records.ts';
import type { CommittedOffset, OffsetStore } from './offset-store.ts';

/** The work limit of one slice. Checking a group or an offset costs 1. */
const SLICE_COST_MAX = 4000;
/** The cost of writing a tombstone, which takes as long as checking this many offsets. */
const TOMBSTONE_COST = 20;

interface Cursor {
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
  /** The groups that the current pass has yet to scan, or null between passes. The iterator sees concurrent changes. */
  #groupIds: Iterator<string> | null = null;
  /** The position at which the last slice stopped, if that was inside a group. */
  #cursor: Cursor | null = null;

  constructor(config: GroupConfig, groups: GroupLookup, offsets: OffsetStore) {
    this.#config = config;
    this.#groups = groups;
    this.#offsets = offsets;
  }

  /** Runs one slice, and returns whether the pass is complete. */
  runSlice(decision: DecisionBuilder): boolean {
    this.#groupIds ??= this.#groups.groupIds();
    let budget = SLICE_COST_MAX;
    while (budget > 0) {
      const cursor = this.#cursor ?? this.#nextGroup(this.#groupIds);
      if (cursor === null) {
        this.#groupIds = null;
        return true;
      }
      this.#cursor = cursor;
      budget = this.#expireOffsetsOf(cursor, budget - 1, decision);
    }
    return false;
  }

  #nextGroup(groupIds: Iterator<string>): Cursor | null {
    const next = groupIds.next();
    return next.done === true ? null : { groupId: next.value, offsets: this.#offsets.all(next.value) };
  }

  /** Expires one group's offsets until they are all checked or the budget is spent. Returns the remaining budget. */
  #expireOffsetsOf({ groupId, offsets }: Cursor, budget: number, decision: DecisionBuilder): number {
    const group = this.#groups.forWrite(groupId);
    const retentionStart = group?.offsetRetentionStart() ?? null;
    let remaining = budget;
    let expiredCount = 0;
    const expiredTopics: string[] = [];
    const report = (): void => {
      if (expiredTopics.length === 0) return;
      decision.events.push(offsetsExpired(groupId, expiredTopics, this.#config.offsetsRetentionMs));
    };
    while (group !== undefined && retentionStart !== null) {
      if (remaining <= 0) {
        report();
        return 0;
      }
      const next = offsets.next();
      if (next.done === true) break;
      remaining--;
      const { topic, partition, committed } = next.value;
      const { expireTimestampMs, commitTimestampMs } = committed;
      const startMs = expireTimestampMs === null ? retentionStart(committed) : commitTimestampMs;
      const nowMs = decision.nowMs + (this.#config.ages?.ofTime(startMs) ?? 0);
      const expired = nowMs >= (expireTimestampMs ?? startMs + this.#config.offsetsRetentionMs);
      if (!expired || group.isSubscribedTo(topic)) continue;
      if (this.#offsets.hasPending(groupId, topic, partition)) continue;
      decision.records.push(newOffsetCommitTombstone({ groupId, topic, partition }));
      remaining -= TOMBSTONE_COST;
      expiredCount++;
      // An offset with its own expiry time got it from an old client, and not from the broker's setting.
      if (expireTimestampMs === null) expiredTopics.push(topic);
    }
    report();
    this.#cursor = null;
    const hasNoOffsets = this.#offsets.countOf(groupId) === expiredCount && !this.#offsets.hasOpenTransaction(groupId);
    if (hasNoOffsets && group?.canExpire() === true) decision.records.push(...group.tombstones());
    return remaining;
  }
}
