/**
 * Notes the connections on which each group member and each transactional producer has sent requests. A client ID cannot
 * identify them, because most libraries give all their clients the same one by default.
 */
import { fieldText } from '../../base/event-log.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import { initProducerIdRequest } from '../../wire/schema/init-producer-id.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import type { RequestContext } from '../handler.ts';

const KEYS_MAX = 10_000;
const CONNECTIONS_PER_KEY_MAX = 16;

export interface ConnectionUse {
  readonly fate: ConnectionFate;
  /** The result of `clientKey`. */
  readonly client: string;
  lastUsedMs: number;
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

export class ClientPresence {
  readonly #uses = new Map<string, ConnectionUse[]>();
  /** The connections on which some group member has sent a request. */
  readonly memberConnections = new WeakSet<ConnectionFate>();
  /** Called when a member joins a group that has had other members. */
  onJoin: ((groupId: string) => void) | null = null;

  usesOf(key: string): readonly ConnectionUse[] {
    return this.#uses.get(key) ?? [];
  }

  saw(apiKey: number, request: Readonly<Record<string, unknown>>, context: RequestContext): void {
    if (request['transactionalId'] === null) return;
    const { groupId, memberId, transactionalId = request['v3AndBelowTransactionalId'] } = request;
    // TxnOffsetCommit names a member too, but it arrives on the producer's connection.
    if (typeof transactionalId === 'string') {
      const key = producerKey(transactionalId);
      // The producer that this one replaces may still be connected.
      if (apiKey === initProducerIdRequest.apiKey) this.#uses.delete(key);
      this.#note(key, context);
    } else if (typeof groupId === 'string' && typeof memberId === 'string') {
      const isNew = this.#note(memberKey(groupId, memberId), context);
      const joining = (isNew && memberId !== '' && this.#uses.get(memberKey(groupId, ''))) || [];
      const index = joining.findIndex(({ fate }) => fate === context.connection.fate);
      if (index >= 0) joining.splice(index, 1);
      if (isNew) this.memberConnections.add(context.connection.fate!);
      const isJoin = 'protocols' in request || request['memberEpoch'] === 0;
      if (isJoin && this.onJoin !== null && this.#hasSeenOthers(groupId, memberId)) this.onJoin(groupId);
    }
  }

  /** Notes the ID that a new member was given, because its client may die before it uses the ID. */
  responded(
    apiKey: number,
    request: Readonly<Record<string, unknown>>,
    response: object | null,
    context: RequestContext,
  ): void {
    if (this.onJoin === null || request['memberId'] !== '' || response === null || !('memberId' in response)) return;
    if (response.memberId) this.saw(apiKey, { ...request, memberId: response.memberId }, context);
  }

  #hasSeenOthers(groupId: string, memberId: string): boolean {
    const prefix = memberKey(groupId, '');
    const own = memberKey(groupId, memberId);
    for (const key of this.#uses.keys()) if (key.startsWith(prefix) && key !== prefix && key !== own) return true;
    return false;
  }

  /** Returns true if the connection is new to the key. */
  #note(key: string, { connection: { fate, clientAddress }, clientId, receivedAtMs }: RequestContext): boolean {
    const uses = this.usesOf(key);
    const known = uses.find((use) => use.fate === fate);
    if (known !== undefined) known.lastUsedMs = receivedAtMs;
    if (known !== undefined || fate === undefined) return false;
    const open = uses.filter((use) => use.fate.closedBy === null).slice(1 - CONNECTIONS_PER_KEY_MAX);
    const client = clientKey(clientId, `/${clientAddress}`);
    this.#uses.set(key, [...open, { fate, client, lastUsedMs: receivedAtMs }]);
    if (this.#uses.size > KEYS_MAX) this.#uses.delete(this.#uses.keys().next().value!);
    return true;
  }
}
