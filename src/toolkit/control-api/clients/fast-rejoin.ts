/**
 * Implements `ottla.fast.rejoin.enable`: it removes a member whose client has ended, if another member has joined in its
 * place or the broker is stopping. The evidence is time in which the client stayed away although every broker responded.
 * It is collected from the disconnect onwards, so it is usually complete when a restarted client joins.
 */
import { ClientPresence, type ConnectionUse, memberKey } from '../../../apis/pipeline/client-presence.ts';
import { ConnectionHistory } from '../../../apis/pipeline/connection-history.ts';
import { exemptionKey, Removals } from '../../../apis/pipeline/member-watch.ts';
import { pause } from '../../../base/abortable-waits.ts';
import { ClientGate } from '../faults/client-gate.ts';
import { callReachable, type NodeOperation, type TestkitNode } from '../link/cluster-links.ts';

/** The time for a live client to replace a connection. */
const GRACE_MS = 500;
/** The connections of a process that ends are closed within this time of each other. */
const TOGETHER_MS = 100;
/** The longest that live clients were seen to stay away after they had lost a connection. */
const BACKOFF_MS = 10_000;
/** How long a process may outlive the join of its successor. */
const OVERLAP_MS = 60_000;
const POLL_MS = 50;
/** A poll that takes longer than this, including its pause, shows that some broker was not responding. */
const POLL_MS_MAX = 150;
const WATCH_MS = 60_000;
const STOP_DELAY_MS_MAX = 5000;

interface Departure {
  readonly groupId: string;
  readonly memberId: string;
  readonly client: string;
  readonly leftAtMs: number;
}

/**
 * What one broker's connections say about a client. Fetches do not name their member, so an open connection with its
 * client ID and address is a `lookalike`, unless another member uses it, it is newer than the member's departure (a
 * restart), or another such connection ended together with the member's. If that one was fetching, a consumer has
 * `ended`, which outweighs the lookalikes on other brokers.
 */
type Sign = 'alive' | 'lookalike' | 'ended' | 'none';

/** Returns null while a fault or a reset may keep clients from returning. */
export const readSigns: NodeOperation<Departure[], Sign[] | null> = {
  name: 'clients.signs',
  run(node, departures) {
    const gate = node.interception.interceptor;
    if (gate instanceof ClientGate && (gate.faults ?? gate.chaos ?? ClientGate.endOfHolds(node)) !== undefined)
      return null;
    return departures.map((departure) => signOf(node, departure));
  },
};

function signOf(node: TestkitNode, { groupId, memberId, client, leftAtMs }: Departure): Sign {
  if (node.lasting(Removals).exempt.has(exemptionKey(groupId, client))) return 'alive';
  const presence = node.lasting(ClientPresence);
  const own = presence.usesOf(memberKey(groupId, memberId)).map(({ fate }) => fate);
  if (own.some(({ closedBy }) => closedBy === null)) return 'alive';
  let hasOpen = false;
  let ending: Sign | undefined;
  for (const [fate, seen] of node.lasting(ConnectionHistory).seen) {
    if (seen.client !== client || seen.sinceMs > leftAtMs) continue;
    const afterMs = (fate.closedAtMs ?? Infinity) - leftAtMs;
    if (fate.closedBy === 'broker' && afterMs > -BACKOFF_MS) return 'alive';
    if (presence.memberConnections.has(fate) && (own.length < 2 || !own.includes(fate))) continue;
    hasOpen ||= fate.closedBy === null;
    if (fate !== own[0] && Math.abs(afterMs) <= TOGETHER_MS) ending = seen.hasFetched ? 'ended' : (ending ?? 'none');
  }
  return ending ?? (hasOpen ? 'lookalike' : 'none');
}

/** Every broker notes a removal, because the coordinator may move before the member returns. */
export const noteRemoval: NodeOperation<Departure & { coordinatorId: number }, null> = {
  name: 'clients.noteRemoval',
  run(node, { groupId, memberId, client, coordinatorId }) {
    if (node.nodeId !== coordinatorId) node.lasting(Removals).add(memberKey(groupId, memberId), client);
    return null;
  },
};

export class FastRejoin {
  readonly #node: TestkitNode;
  /** The time until which each group is checked. */
  readonly #watched = new Map<string, { readonly untilMs: number }>();
  /** The evidence against each member, by its last connection. */
  readonly #absentMs = new WeakMap<ConnectionUse, number>();
  #running: Promise<void> | null = null;
  #isStopping = false;

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  check(groupId: string): void {
    this.#watched.set(groupId, { untilMs: this.#node.clock.monotonicMs() + WATCH_MS });
    this.#running ??= this.#run();
  }

  /** Removes the dead members of all groups, because the next process will not know of their disconnects. */
  async beforeStop(): Promise<void> {
    const { groups, timer, stopped } = this.#node;
    if (this.#isStopping) return;
    this.#isStopping = true;
    const members = await groups.listMembers();
    for (const { groupId, memberId } of typeof members === 'string' ? [] : members) {
      if (this.#lastUse(groupId, memberId)) this.check(groupId);
    }
    await Promise.race([this.#running, pause({ timer, signal: stopped }, STOP_DELAY_MS_MAX).catch(() => {})]);
  }

  close(): void {
    this.#watched.clear();
  }

  async #run(): Promise<void> {
    const { clock, stopped, logger } = this.#node;
    while (this.#watched.size > 0) {
      const watched = [...this.#watched];
      const undecided = await this.#poll().catch((error: unknown) => {
        // A broker that cannot be reached may have a connection of the client, so the session timeout decides.
        if (!stopped.aborted) logger.debug('could not check for disconnected members', { error: String(error) });
        return new Set<string>();
      });
      for (const [groupId, watch] of watched) {
        const isOver = !undecided.has(groupId) || watch.untilMs <= clock.monotonicMs();
        if (isOver && this.#watched.get(groupId) === watch) this.#watched.delete(groupId);
      }
    }
    this.#running = null;
  }

  /** Returns the groups that need another poll. */
  async #poll(): Promise<Set<string>> {
    const { clock, timer, stopped, groups, cluster } = this.#node;
    const absent: { departure: Departure; use: ConnectionUse }[] = [];
    for (const groupId of [...this.#watched.keys()]) {
      for (const memberId of await groups.dynamicMemberIds(groupId)) {
        const use = this.#lastUse(groupId, memberId);
        if (use)
          absent.push({ use, departure: { groupId, memberId, client: use.client, leftAtMs: use.fate.closedAtMs! } });
      }
    }
    const undecided = new Set<string>();
    if (absent.length === 0) return undecided;
    const startMs = clock.monotonicMs();
    await pause({ timer, signal: stopped }, POLL_MS);
    const departures = absent.map(({ departure }) => departure);
    const brokers = await Promise.all(cluster.memberIds().map((id) => cluster.call(id, readSigns, departures)));
    if (brokers.includes(null)) return undecided;
    // After a stall, the member's next request may be waiting in a socket.
    if (clock.monotonicMs() - startMs > POLL_MS_MAX) return new Set(departures.map(({ groupId }) => groupId));
    const removals = absent.map(async ({ departure, use }, index) => {
      const signs = brokers.map((each) => each![index]);
      if (signs.includes('alive') || this.#lastUse(departure.groupId, departure.memberId) !== use) return;
      const absentMs = (this.#absentMs.get(use) ?? 0) + POLL_MS;
      this.#absentMs.set(use, absentMs);
      const missingMs = (use.hasReconnected || use.fate.followsStall ? BACKOFF_MS : GRACE_MS) - absentMs;
      if (missingMs <= 0 && !this.#isStopping && !this.#isReplaced(departure, use)) return;
      const hasLookalike = signs.includes('lookalike') && !signs.includes('ended');
      if (missingMs <= 0 && !hasLookalike) await this.#remove(departure);
      else if (!this.#isStopping || (missingMs < GRACE_MS && !hasLookalike)) undecided.add(departure.groupId);
    });
    await Promise.all(removals);
    return undecided;
  }

  /** Whether any member has joined since the departure, or a newer member shortly before it. */
  #isReplaced({ groupId, leftAtMs }: Departure, { firstSeenMs }: ConnectionUse): boolean {
    const { joinedMs, newcomerMs } = this.#node.lasting(ClientPresence).joinsOf(groupId);
    return joinedMs > leftAtMs || newcomerMs > Math.max(firstSeenMs, leftAtMs - OVERLAP_MS);
  }

  async #remove(departure: Departure): Promise<void> {
    const { groups, cluster, nodeId } = this.#node;
    const { groupId, memberId, client } = departure;
    const removals = this.#node.lasting(Removals);
    // The member is unknown to its group from now on, even before the removal is committed.
    removals.add(memberKey(groupId, memberId), client);
    const result = await groups.expireMember(groupId, memberId, 'disconnected');
    if (typeof result === 'string' || result.kind !== 'expired') removals.members.delete(memberKey(groupId, memberId));
    else await callReachable(cluster, noteRemoval, { ...departure, coordinatorId: nodeId });
  }

  #lastUse(groupId: string, memberId: string): ConnectionUse | undefined {
    return this.#node.lasting(ClientPresence).departureOf(groupId, memberId);
  }
}
