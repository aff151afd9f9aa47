/**
 * Notes the connections on which each group member and each transactional producer has sent requests. A client ID cannot
 * identify them, because most libraries give all their clients the same one by default.
 */

import { fieldText } from '../../base/event-log.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { ConnectionContext, ConnectionFate } from '../../wire/connection-context.ts';
import { errorName } from '../../wire/errors.ts';
import { heartbeatRequest } from '../../wire/schema/heartbeat.ts';
import { initProducerIdRequest } from '../../wire/schema/init-producer-id.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import type { RequestContext } from '../handler.ts';

const KEYS_MAX = 10_000;
const CONNECTIONS_PER_KEY_MAX = 16;
const COMMIT_REJOIN_ERRORS = ['ILLEGAL_GENERATION', 'NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'];

export interface ConnectionUse {
  readonly fate: ConnectionFate;
  /** The result of `clientKey`. */
  readonly client: string;
  /** The time of the first request with this key, on any connection. */
  readonly firstSeenMs: number;
  /** Whether the client has ever closed its connections unprompted and then carried on, as after an idle timeout. */
  readonly hasReconnected: boolean;
  lastUsedMs: number;
  /** Whether an error has told the member to join again or to find its coordinator. Some clients reconnect to do so. */
  isToldToRejoin: boolean;
  /** The number of consecutive heartbeats that returned REBALANCE_IN_PROGRESS. */
  rebalanceNotices: number;
}

export interface MemberObserver {
  joined(groupId: string): void;
  /** A member of the group has used this connection for the first time. */
  connected(groupId: string, connection: ConnectionContext): void;
  /** A request has this member ID. */
  named(groupId: string, memberId: string, context: RequestContext): void;
}

/** The times of a group's latest join, and of its latest join by a new member. */
interface Joins {
  readonly joinedMs: number;
  readonly newcomerMs: number;
}

interface MemberResponse {
  readonly memberId?: string | null;
  readonly errorCode?: number;
  readonly topics?: readonly { readonly partitions?: readonly { readonly errorCode?: number }[] }[];
}

/** A member that has no ID yet is noted under an empty one. */
export function memberKey(groupId: string, memberId: string): string {
  // A classic member's ID begins with its client ID, so its end is what identifies it.
  return `${groupId.length} ${fieldText(groupId)} ${memberId.slice(-100)}`;
}

export function producerKey(transactionalId: string): string {
  return `producer ${fieldText(transactionalId)}`;
}

export function clientKey(clientId: string | null, clientHost: string): string {
  return JSON.stringify([fieldText(clientId ?? ''), clientHost]);
}

export function identifiesClient({ fields }: MessageSchema): boolean {
  return 'memberId' in fields || 'transactionalId' in fields || 'v3AndBelowTransactionalId' in fields;
}

function hasDeparted(uses: readonly ConnectionUse[]): boolean {
  return uses.length > 0 && uses.every((use) => use.fate.closedBy === 'client' && !use.isToldToRejoin);
}

export class ClientPresence {
  readonly #uses = new Map<string, ConnectionUse[]>();
  /** The connections on which some group member has sent a request. */
  readonly memberConnections = new WeakSet<ConnectionFate>();
  readonly #joins = new Map<string, Joins>();
  /** Null unless `ottla.fast.rejoin.enable` is on. */
  observer: MemberObserver | null = null;

  usesOf(key: string): readonly ConnectionUse[] {
    return this.#uses.get(key) ?? [];
  }

  joinsOf(groupId: string): Joins {
    return this.#joins.get(memberKey(groupId, '')) ?? { joinedMs: -Infinity, newcomerMs: -Infinity };
  }

  /** Returns the connection that a member closed last, if it has closed all of them without being told to rejoin. */
  departureOf(groupId: string, memberId: string): ConnectionUse | undefined {
    const uses = this.usesOf(memberKey(groupId, memberId));
    return hasDeparted(uses) ? uses.toSorted((a, b) => b.fate.closedAtMs! - a.fate.closedAtMs!)[0] : undefined;
  }

  saw(apiKey: number, request: Readonly<Record<string, unknown>>, context: RequestContext): void {
    if (request['transactionalId'] === null) return;
    const { groupId, memberId, transactionalId = request['v3AndBelowTransactionalId'] } = request;
    const namesMember = typeof groupId === 'string' && typeof memberId === 'string';
    if (namesMember) this.observer?.named(groupId, memberId, context);
    // TxnOffsetCommit names a member too, but it arrives on the producer's connection.
    if (typeof transactionalId === 'string') {
      const key = producerKey(transactionalId);
      // The producer that this one replaces may still be connected.
      if (apiKey === initProducerIdRequest.apiKey) this.#uses.delete(key);
      this.#note(key, context);
    } else if (namesMember) {
      const isJoin = 'protocols' in request || request['memberEpoch'] === 0;
      if (isJoin && this.observer !== null) this.#noteJoin(groupId, memberId, context.receivedAtMs);
      this.#noteMember(groupId, memberId, context, isJoin);
    }
  }

  responded(
    apiKey: number,
    request: Readonly<Record<string, unknown>>,
    body: object | null,
    context: RequestContext,
  ): void {
    const { groupId, memberId } = request;
    const response: MemberResponse | null = body;
    if (response === null || typeof groupId !== 'string' || typeof memberId !== 'string') return;
    if (memberId === '') {
      // A new member's client may die before it uses the ID that it was given.
      if (this.observer !== null && response.memberId) this.#noteMember(groupId, response.memberId, context, true);
      return;
    }
    const use = this.#useOf(memberKey(groupId, memberId), context);
    if (use?.fate.closedBy !== null) return;
    const error = errorName((response.topics?.[0]?.partitions?.[0] ?? response).errorCode ?? 0);
    const isRebalancing = error === 'REBALANCE_IN_PROGRESS';
    // A member commits its offsets before it rejoins, so a successful commit changes nothing.
    if (response.topics !== undefined && !isRebalancing && !COMMIT_REJOIN_ERRORS.includes(error)) return;
    if (!isRebalancing) use.rebalanceNotices = 0;
    else if (apiKey === heartbeatRequest.apiKey) use.rebalanceNotices++;
    // A client that goes on sending heartbeats during a rebalance keeps its connection for the join.
    use.isToldToRejoin = error !== 'NONE' && use.rebalanceNotices < 2;
  }

  #noteJoin(groupId: string, memberId: string, joinedMs: number): void {
    const isNewcomer = memberId === '' || !this.#uses.has(memberKey(groupId, memberId));
    const newcomerMs = isNewcomer ? joinedMs : this.joinsOf(groupId).newcomerMs;
    this.#joins.set(memberKey(groupId, ''), { joinedMs, newcomerMs });
    evictOldest(this.#joins, KEYS_MAX);
  }

  #noteMember(groupId: string, memberId: string, context: RequestContext, isJoin: boolean): void {
    const key = memberKey(groupId, memberId);
    if (this.#note(key, context, !isJoin && memberId !== '')) {
      const joining = (memberId !== '' && this.#uses.get(memberKey(groupId, ''))) || [];
      const index = joining.findIndex(({ fate }) => fate === context.connection.fate);
      if (index >= 0) joining.splice(index, 1);
      this.memberConnections.add(context.connection.fate!);
      this.observer?.connected(groupId, context.connection);
    }
    if (!isJoin) return;
    for (const use of this.usesOf(key)) use.isToldToRejoin = false;
    this.observer?.joined(groupId);
  }

  #useOf(key: string, { connection }: RequestContext): ConnectionUse | undefined {
    return this.usesOf(key).find(({ fate }) => fate === connection.fate);
  }

  /** Returns true if the connection is new to the key. */
  #note(
    key: string,
    { connection: { fate, clientAddress }, clientId, receivedAtMs }: RequestContext,
    continuesSession = false,
  ): boolean {
    const uses = this.usesOf(key);
    const known = uses.find((use) => use.fate === fate);
    if (known !== undefined) known.lastUsedMs = receivedAtMs;
    if (known !== undefined || fate === undefined) return false;
    const open = uses.filter((use) => use.fate.closedBy === null).slice(1 - CONNECTIONS_PER_KEY_MAX);
    const client = clientKey(clientId, `/${clientAddress}`);
    const added = {
      fate,
      client,
      firstSeenMs: uses[0]?.firstSeenMs ?? receivedAtMs,
      hasReconnected: uses[0]?.hasReconnected || (continuesSession && hasDeparted(uses)),
      lastUsedMs: receivedAtMs,
      isToldToRejoin: false,
      rebalanceNotices: 0,
    };
    this.#uses.set(key, [...open, added]);
    evictOldest(this.#uses, KEYS_MAX);
    return true;
  }
}
