/**
 * The share sessions of a broker (KIP-932). A member has at most one, which lists the partitions that it fetches.
 *
 * Epoch 0 opens a session, each later request carries the next epoch, and epoch -1 closes the session. A session also
 * ends with the connection that opened it. A member that opens a new session replaces its old one, and keeps its locks.
 *
 * A client may list any partitions under any member ids. The limits below keep it from using up what others need.
 */
import type { Uuid } from '../base/uuid.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { KafkaError } from '../wire/errors.ts';
import type { FetchWait } from './fetch-wait.ts';

export const OPEN_EPOCH = 0;
export const CLOSE_EPOCH = -1;
const EPOCH_MAX = 2 ** 31 - 1;
/** The limit on the partitions of all sessions together. At the limit, the largest session is closed. */
export const SESSION_PARTITIONS_MAX = 500_000;
/** A consumer lists partitions that this broker does not know only while its metadata or the broker's is behind. */
export const UNKNOWN_PARTITIONS_MAX = 10_000;
/** Kafka's clients open one session on a connection. */
export const CONNECTION_SESSIONS_MAX = 100;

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
  /** Whether the last response for this partition said that this broker is not its leader. */
  wasRedirected: boolean;
  /** Whether the partition did not exist when the client added it, and has not been seen since. */
  isUnknown: boolean;
}

export interface ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  readonly connection: ConnectionContext;
  /** In the order of the next fetch. */
  readonly partitions: Map<string, SessionPartition>;
  /** The number of `partitions` that have `isUnknown` set. */
  unknownCount: number;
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

  /** Throws a KafkaError if the broker or the connection has reached its limit. */
  open(groupId: string, memberId: string, connection: ConnectionContext): ShareSession {
    // The connection may have closed already, in which case nothing would ever end the session.
    if (connection.hasClientLeft === true)
      throw new KafkaError('SHARE_SESSION_NOT_FOUND', 'The connection has closed.');
    const replaced = this.find(groupId, memberId);
    if (replaced !== undefined) this.#remove(replaced);
    if (this.count >= this.#countMax) {
      throw limitReached(
        'This broker has too many share sessions. Raise group.share.max.share.sessions, or close some consumers.',
      );
    }
    if (this.#sessionsOf(connection).size >= CONNECTION_SESSIONS_MAX) {
      throw limitReached(
        `A connection is limited to ${CONNECTION_SESSIONS_MAX} share sessions. Give each consumer its own connection.`,
      );
    }
    const session: ShareSession = {
      groupId,
      memberId,
      connection,
      partitions: new Map(),
      unknownCount: 0,
      waits: new Set(),
      nextEpoch: 1,
      isOpen: true,
    };
    this.#groups.getOrInsertComputed(groupId, () => new Map()).set(memberId, session);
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

  /** Throws a KafkaError and closes the session if it would hold too many partitions. */
  add(session: ShareSession, { topicId, partition }: PartitionId, exists: boolean): void {
    const key = keyOf({ topicId, partition });
    if (!session.isOpen || session.partitions.has(key)) return;
    if (!exists && session.unknownCount >= UNKNOWN_PARTITIONS_MAX) {
      this.close(session);
      throw limitReached(
        `A share session is limited to ${UNKNOWN_PARTITIONS_MAX} partitions that do not exist. Refresh the metadata.`,
      );
    }
    if (this.partitionCount >= SESSION_PARTITIONS_MAX) this.close(this.#largest(session));
    if (!session.isOpen) {
      throw limitReached(
        `The share sessions of a broker are limited to ${SESSION_PARTITIONS_MAX} partitions in total. Fetch fewer.`,
      );
    }
    const state = { topic: null, mustRespond: true, wasFetched: false, wasRedirected: false, isUnknown: !exists };
    session.partitions.set(key, { key, topicId, partition, ...state });
    if (!exists) session.unknownCount++;
    this.partitionCount++;
  }

  forget(session: ShareSession, id: PartitionId): void {
    const partition = session.partitions.get(keyOf(id));
    if (!session.isOpen || partition === undefined) return;
    this.markKnown(session, partition);
    session.partitions.delete(partition.key);
    this.partitionCount--;
  }

  markKnown(session: ShareSession, partition: SessionPartition): void {
    if (partition.isUnknown) session.unknownCount--;
    partition.isUnknown = false;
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

  /** Returns the session with the most partitions, which is `candidate` unless another has more. */
  #largest(candidate: ShareSession): ShareSession {
    let largest = candidate;
    for (const members of this.#groups.values()) {
      for (const session of members.values()) if (session.partitions.size > largest.partitions.size) largest = session;
    }
    return largest;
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

function limitReached(message: string): KafkaError {
  return new KafkaError('SHARE_SESSION_LIMIT_REACHED', message);
}
