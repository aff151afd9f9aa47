/**
 * The share sessions of a broker (KIP-932). A member has at most one, which lists the partitions that it fetches.
 *
 * Epoch 0 opens a session, each later request carries the next epoch, and epoch -1 closes the session. A session also
 * ends with the connection that opened it. A member that opens a new session replaces its old one, and keeps its locks.
 */
import type { Uuid } from '../base/uuid.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { KafkaError } from '../wire/errors.ts';
import type { FetchWait } from './fetch-wait.ts';

export const OPEN_EPOCH = 0;
export const CLOSE_EPOCH = -1;
const EPOCH_MAX = 2 ** 31 - 1;
/** The limit on the partitions of all sessions together. A client may list partitions that do not exist. */
export const SESSION_PARTITIONS_MAX = 1_000_000;

export interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

export function keyOf({ topicId, partition }: PartitionId): string {
  return `${topicId}:${partition}`;
}

export interface SessionPartition extends PartitionId {
  readonly key: string;
  /** Null until this broker knows the topic id. */
  topic: string | null;
  /** Whether the next response lists the partition even without records, because it is new or its last fetch failed. */
  mustRespond: boolean;
  /** Whether this session has fetched the partition before. */
  wasFetched: boolean;
}

export interface ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  readonly connection: ConnectionContext;
  /** In the order of the next fetch. */
  readonly partitions: Map<string, SessionPartition>;
  /** The waits of the session's fetches, which end with the session. */
  readonly waits: Set<FetchWait>;
  /** The epoch that the next request must have. */
  nextEpoch: number;
  isOpen: boolean;
}

export class ShareSessions {
  count = 0;
  partitionCount = 0;
  /** The number of sessions that ended because their connection closed. */
  evictionCount = 0;
  readonly #countMax: number;
  readonly #onClosed: (session: ShareSession) => void;
  readonly #groups = new Map<string, Map<string, ShareSession>>();
  readonly #byConnection = new WeakMap<ConnectionContext, Set<ShareSession>>();

  constructor(countMax: number, onClosed: (session: ShareSession) => void) {
    this.#countMax = countMax;
    this.#onClosed = onClosed;
  }

  hasGroup(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  find(groupId: string, memberId: string): ShareSession | undefined {
    return this.#groups.get(groupId)?.get(memberId);
  }

  /** Returns null if the broker has reached its limit. */
  open(groupId: string, memberId: string, connection: ConnectionContext): ShareSession | null {
    // The connection may have closed already, in which case nothing would ever end the session.
    if (connection.hasClientLeft === true)
      throw new KafkaError('SHARE_SESSION_NOT_FOUND', 'The connection has closed.');
    const replaced = this.find(groupId, memberId);
    if (replaced !== undefined) this.#remove(replaced);
    if (this.count >= this.#countMax) return null;
    const session: ShareSession = {
      groupId,
      memberId,
      connection,
      partitions: new Map(),
      waits: new Set(),
      nextEpoch: 1,
      isOpen: true,
    };
    this.#groups.set(groupId, (this.#groups.get(groupId) ?? new Map()).set(memberId, session));
    this.#sessionsOf(connection).add(session);
    this.count++;
    return session;
  }

  /** Returns the member's session and advances its epoch. Throws a KafkaError unless `epoch` is the expected one. */
  resume(groupId: string, memberId: string, epoch: number): ShareSession {
    const session = this.find(groupId, memberId);
    if (session === undefined) {
      throw new KafkaError('SHARE_SESSION_NOT_FOUND', 'This member has no share session here. Open one with epoch 0.');
    }
    if (epoch === CLOSE_EPOCH) return session;
    if (epoch !== session.nextEpoch) {
      throw new KafkaError(
        'INVALID_SHARE_SESSION_EPOCH',
        `The share session expects epoch ${session.nextEpoch}, not ${epoch}. Open a new session with epoch 0.`,
      );
    }
    session.nextEpoch = epoch === EPOCH_MAX ? 1 : epoch + 1;
    return session;
  }

  /** Throws a KafkaError and closes the session if the sessions would hold too many partitions. */
  update(session: ShareSession, added: Iterable<PartitionId>, forgotten: Iterable<PartitionId>): void {
    const { partitions } = session;
    for (const { topicId, partition } of added) {
      const key = keyOf({ topicId, partition });
      if (partitions.has(key)) continue;
      if (this.partitionCount >= SESSION_PARTITIONS_MAX) {
        this.close(session);
        throw new KafkaError(
          'SHARE_SESSION_LIMIT_REACHED',
          `The share sessions of this broker already hold ${SESSION_PARTITIONS_MAX} partitions. Fetch fewer.`,
        );
      }
      partitions.set(key, { key, topicId, partition, topic: null, mustRespond: true, wasFetched: false });
      this.partitionCount++;
    }
    for (const partition of forgotten) if (partitions.delete(keyOf(partition))) this.partitionCount--;
  }

  /** Moves a partition that has returned records behind the others, so that none of them starves. */
  rotate({ partitions }: ShareSession, partition: SessionPartition): void {
    if (partitions.delete(partition.key)) partitions.set(partition.key, partition);
  }

  close(session: ShareSession): void {
    if (!session.isOpen) return;
    this.#remove(session);
    this.#onClosed(session);
  }

  #remove(session: ShareSession): void {
    const members = this.#groups.get(session.groupId)!;
    members.delete(session.memberId);
    if (members.size === 0) this.#groups.delete(session.groupId);
    this.#sessionsOf(session.connection).delete(session);
    session.isOpen = false;
    for (const wait of session.waits) wait.end();
    this.count--;
    this.partitionCount -= session.partitions.size;
  }

  #sessionsOf(connection: ConnectionContext): Set<ShareSession> {
    const known = this.#byConnection.get(connection);
    if (known !== undefined) return known;
    const sessions = new Set<ShareSession>();
    this.#byConnection.set(connection, sessions);
    connection.onClosed = () => {
      this.evictionCount += sessions.size;
      for (const session of sessions) this.close(session);
    };
    return sessions;
  }
}
