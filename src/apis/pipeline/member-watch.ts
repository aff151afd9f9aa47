/**
 * Reports the joins and disconnects of group members to `ottla.fast.rejoin.enable`, and notices its mistakes. It is
 * separate from the removal, so that a broker whose members all leave properly does not load the control API.
 */

import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import { groupName, plain, text } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { type Client, clientFields } from '../events/response-observer.ts';
import { type MemberObserver, memberKey } from './client-presence.ts';

const TICK_MS = 500;
/** A broker that does not respond for this long can make a client's request time out. */
const STALL_MS = 1000;
const REMEMBERED_MAX = 1000;

/** The members that fast rejoin has removed, and the clients that turned out to be alive. */
export class Removals {
  /** The keys are from `memberKey`, and the clients from `clientKey`. */
  readonly members = new Map<string, { readonly client: string; hasReturned: boolean }>();
  /** The keys are from `exemptionKey`. */
  readonly exempt = new Set<string>();

  add(key: string, client: string): void {
    this.members.set(key, { client, hasReturned: false });
    for (const keys of [this.members, this.exempt]) {
      evictOldest(keys, REMEMBERED_MAX);
    }
  }
}

export function exemptionKey(groupId: string, client: string): string {
  return memberKey(groupId, '') + client;
}

interface Dependencies {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly events: EventSink;
  readonly removals: Removals;
  /** Looks for members of the group that have disconnected. */
  check(groupId: string): void;
}

export class MemberWatch implements MemberObserver {
  readonly #dependencies: Dependencies;
  readonly #groupIds = new Map<ConnectionContext, Set<string>>();
  /** This timer runs while any member is connected. Its lateness reveals a stall. */
  #tick: TimerHandle | undefined;
  #dueMs = Infinity;
  #stallEndMs = -Infinity;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  joined(groupId: string): void {
    this.#dependencies.check(groupId);
  }

  connected(groupId: string, connection: ConnectionContext): void {
    if (connection.fate?.closedBy !== null) return;
    if (this.#groupIds.size === 0) this.#scheduleTick();
    const groupIds = this.#groupIds.get(connection) ?? new Set();
    if (groupIds.size < REMEMBERED_MAX) this.#groupIds.set(connection, groupIds.add(groupId));
    connection.onEnded = (fate) => {
      fate.followsStall = this.#hasJustStalled();
      this.#groupIds.delete(connection);
      if (this.#groupIds.size === 0) this.#tick?.cancel();
      if (fate.closedBy === 'client') for (const each of groupIds) this.#dependencies.check(each);
    };
  }

  named(groupId: string, memberId: string, client: Client): void {
    const { removals, events } = this.#dependencies;
    const removal = removals.members.get(memberKey(groupId, memberId));
    if (removal === undefined || removal.hasReturned) return;
    removal.hasReturned = true;
    removals.exempt.add(exemptionKey(groupId, removal.client));
    const setting = 'ottla.fast.rejoin.enable';
    events.report({
      kind: 'request-rejected',
      message: 'Ottla removed a member that was alive',
      explanation: text`Ottla removed member ${plain(memberId)} from group ${groupName(groupId)} although its client was alive, where Apache Kafka would have waited; until a reset, ${setting} keeps this group's members that have its client ID and address, and setting it to false keeps all members`,
      fields: { group: groupId, member: memberId, cause: 'removed-by-ottla', setting, ...clientFields(client) },
    });
  }

  #scheduleTick(): void {
    const { clock, timer } = this.#dependencies;
    this.#dueMs = clock.monotonicMs() + TICK_MS;
    this.#tick = timer.schedule(TICK_MS, () => {
      this.#hasJustStalled();
      this.#scheduleTick();
    });
  }

  #hasJustStalled(): boolean {
    const nowMs = this.#dependencies.clock.monotonicMs();
    if (nowMs - this.#dueMs >= STALL_MS) this.#stallEndMs = nowMs;
    return nowMs - this.#stallEndMs < TICK_MS;
  }
}
