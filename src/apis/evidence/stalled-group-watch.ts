/**
 * Chooses the groups that `ottla.explain.log.enable` examines. It is separate from the reasoning, so that a single broker
 * whose consumers keep up does not load the control API.
 */
import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import type { FetchNotes } from './fetch-notes.ts';
import type { Claim, GroupNotes, MemberNote } from './group-notes.ts';

const TICK_MS = 4000;
/** A group is watched for this long after its last request. It is also the longest time between two examinations. */
const WATCH_MS = 60_000;
const GROUPS_PER_TICK_MAX = 10;

interface Dependencies {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly fetches: FetchNotes;
  readonly groups: GroupNotes;
  readonly partitions: PartitionLookup;
  /** It never rejects. */
  examine(groupIds: readonly string[]): Promise<void>;
}

export class StalledGroupWatch {
  readonly #dependencies: Dependencies;
  #stalls = new Map<string, { readonly sinceMs: number; examinedMs: number }>();
  #tick: TimerHandle | null = null;
  #isClosed = false;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
    dependencies.groups.onActivity = () => this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#tick?.cancel();
  }

  #schedule(): void {
    if (!this.#isClosed) this.#tick ??= this.#dependencies.timer.schedule(TICK_MS, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { clock, groups, fetches, examine } = this.#dependencies;
    const nowMs = clock.nowMs();
    const recent = [...groups.members.values()].filter(({ lastMs }) => nowMs - lastMs < WATCH_MS);
    const claims = Map.groupBy(groups.claims.values(), ({ group }) => group);
    const skipped = new Set(
      fetches.reads.flatMap((read) =>
        nowMs - Math.max(read.latestMs, read.outOfRangeMs) < WATCH_MS ? read.topicId : [],
      ),
    );
    const earlier = this.#stalls;
    this.#stalls = new Map();
    for (const [id, members] of Map.groupBy(recent, ({ group }) => group)) {
      const own = claims.get(id) ?? [];
      if (!own.some(({ topicId }) => skipped.has(topicId)) && this.#isProgressing(members, own, nowMs)) continue;
      const known = earlier.get(id);
      const isSame = known !== undefined && members.every(({ joinedMs }) => joinedMs <= known.sinceMs);
      this.#stalls.set(id, isSame ? known : { sinceMs: nowMs, examinedMs: 0 });
    }
    const due = [...this.#stalls]
      .filter(([, { sinceMs, examinedMs }]) => nowMs - examinedMs >= Math.min((examinedMs - sinceMs) / 4, WATCH_MS))
      .sort(([, a], [, b]) => a.examinedMs - b.examinedMs)
      .slice(0, GROUPS_PER_TICK_MAX);
    for (const [, stall] of due) stall.examinedMs = nowMs;
    if (due.length > 0) await examine(due.map(([id]) => id));
    this.#tick = null;
    if (recent.length > 0) this.#schedule();
  }

  #isProgressing(members: readonly MemberNote[], claims: readonly Claim[], nowMs: number): boolean {
    const { fetches, partitions } = this.#dependencies;
    const { brokers, topicsById } = fetches.image();
    if (claims.length === 0) return members.every(({ memberId, fate }) => memberId === '' && fate.closedBy !== null);
    const held = new Set(members.flatMap(({ heldTopics }) => heldTopics));
    if (brokers.size > 1 || members.some(({ topics }) => topics?.some((topic) => !held.has(topic)))) return false;
    let hasRecords = false;
    for (const all of Map.groupBy(claims, ({ topicId, partition }) => `${topicId} ${partition}`).values()) {
      const claim = all.reduce((a, b) => (a.lastMs > b.lastMs ? a : b));
      const found = partitions.find(topicsById.get(claim.topicId)?.name ?? '', claim.partition);
      if (typeof found === 'string') continue;
      const { logEndOffset } = found.log;
      hasRecords ||= logEndOffset > 0;
      const isBehind = Math.max(claim.committedOffset, claim.foundOffset, 0) < logEndOffset;
      if (isBehind && nowMs - Math.max(claim.firstMs, claim.progressMs) > 1.5 * TICK_MS) return false;
    }
    return hasRecords;
  }
}
