/**
 * Tracks the heartbeat session of each broker. Sessions are not in the metadata log, so a newly active controller gives
 * every broker a full session: it cannot know when the previous controller last received a heartbeat.
 */
import type { BrokerEpoch, Offset } from '../base/flavor.ts';
import type { BrokerImage } from '../metadata/metadata-image.ts';

interface Session {
  readonly brokerEpoch: BrokerEpoch;
  /** Whether the broker has contacted this controller since the last call of `restart`. */
  hadContact: boolean;
  contactMs: number;
  /**
   * The number of heartbeats that await a response. A response is delayed while a large change is published, and the
   * broker sends no other heartbeat meanwhile.
   */
  pendingHeartbeats: number;
  /** The last metadata offset that the broker has applied, or -1 until it reports one. */
  metadataOffset: Offset;
  /**
   * The metadata offset that the other brokers must replay before they know that this broker's partitions have new
   * leaders. It is null unless this broker is in controlled shutdown.
   */
  shutdownOffset: Offset | null;
}

export class BrokerSessions {
  readonly #timeoutMs: number;
  readonly #sessions = new Map<number, Session>();

  /** `broker.session.timeout.ms` */
  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Restarts the session timeout of every unfenced broker. It is called when this controller becomes active, and when
   * the controller's process resumes after a pause.
   */
  restart(brokers: Iterable<BrokerImage>, nowMs: number): void {
    const known = new Set<number>();
    for (const { brokerId, brokerEpoch, fenced } of brokers) {
      if (fenced) continue;
      known.add(brokerId);
      this.touch({ brokerId, brokerEpoch }, nowMs).hadContact = false;
    }
    for (const brokerId of this.#sessions.keys()) if (!known.has(brokerId)) this.#sessions.delete(brokerId);
  }

  touch(
    { brokerId, brokerEpoch }: { readonly brokerId: number; readonly brokerEpoch: BrokerEpoch },
    nowMs: number,
    metadataOffset?: Offset,
  ): Session {
    let session = this.#sessions.get(brokerId);
    if (session?.brokerEpoch !== brokerEpoch) {
      session = {
        brokerEpoch,
        hadContact: true,
        contactMs: nowMs,
        pendingHeartbeats: 0,
        metadataOffset: -1,
        shutdownOffset: null,
      };
      this.#sessions.set(brokerId, session);
    }
    session.hadContact = true;
    session.contactMs = nowMs;
    if (metadataOffset !== undefined) session.metadataOffset = metadataOffset;
    return session;
  }

  /**
   * Keeps the session alive while a heartbeat is being handled. Call the returned function when the response is ready.
   * That call restarts the session timeout.
   */
  heartbeat(
    broker: { readonly brokerId: number; readonly brokerEpoch: BrokerEpoch },
    nowMs: number,
    metadataOffset: Offset,
  ): (respondedMs: number) => void {
    const session = this.touch(broker, nowMs, metadataOffset);
    session.pendingHeartbeats++;
    return (respondedMs) => {
      session.pendingHeartbeats--;
      session.contactMs = respondedMs;
    };
  }

  end(brokerId: number): void {
    this.#sessions.delete(brokerId);
  }

  /** Ends the session of this incarnation only. A later incarnation of the broker keeps its session. */
  endIncarnation({ brokerId, brokerEpoch }: { readonly brokerId: number; readonly brokerEpoch: BrokerEpoch }): void {
    if (this.#sessions.get(brokerId)?.brokerEpoch === brokerEpoch) this.#sessions.delete(brokerId);
  }

  isValid(brokerId: number, nowMs: number): boolean {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return false;
    return session.pendingHeartbeats > 0 || nowMs - session.contactMs <= this.#timeoutMs;
  }

  hadContact(brokerId: number): boolean {
    return this.#sessions.get(brokerId)?.hadContact === true;
  }

  /**
   * Saves `offset` as the end of the metadata records that move leadership away from a stopping broker. Only the first
   * call in a session has an effect.
   */
  beginShutdown(brokerId: number, offset: Offset): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined) session.shutdownOffset ??= offset;
  }

  /** Whether every other active broker has replayed the records that moved leadership away from `brokerId`. */
  othersKnowOfShutdown(brokerId: number, isActive: (brokerId: number) => boolean): boolean {
    const offset = this.#sessions.get(brokerId)?.shutdownOffset ?? null;
    if (offset === null) return false;
    for (const [other, session] of this.#sessions) {
      if (other !== brokerId && isActive(other) && session.metadataOffset < offset) return false;
    }
    return true;
  }
}
