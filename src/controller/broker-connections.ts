/**
 * Tracks which broker incarnations have an open connection to this controller's listener. The kernel closes a process's
 * connections when it exits, so an open connection shows that the broker may be alive, whether or not its advertised
 * port responds. Two kinds of connection count:
 *
 * - `heartbeat`: a connection on which a BrokerHeartbeat request has arrived. Every broker, including an Apache Kafka
 *   broker, has such a connection to the active controller.
 * - `presence`: an idle connection that an Ottla broker keeps to every voter (peers/broker-presence.ts). Its client id
 *   identifies the broker incarnation.
 *
 * Any client can send these requests, so a connection counts only if its client is authorized to act as a broker. The
 * authorization is checked at each lookup, not just once, because a presence connection may have been opened before
 * this controller loaded its ACLs.
 */

import { decodeFrom } from '../wire/codec.ts';
import { Reader } from '../wire/reader.ts';
import { apiVersionsRequest } from '../wire/schema/api-versions.ts';
import { brokerHeartbeatRequest } from '../wire/schema/broker-heartbeat.ts';
import { requestHeader } from '../wire/schema/request-header.ts';
import type { BrokerOfEpoch } from './commands.ts';

export interface BrokerConnection extends BrokerOfEpoch {
  readonly kind: 'heartbeat' | 'presence';
}

interface OpenConnection {
  readonly connection: BrokerConnection;
  readonly isBroker: () => boolean;
}

const PRESENCE_CLIENT_ID = /^broker-presence-(\d+)-(\d+)$/;

export function presenceClientId({ brokerId, brokerEpoch }: BrokerOfEpoch): string {
  return `broker-presence-${brokerId}-${brokerEpoch}`;
}

export class BrokerConnections {
  /** The open connections, keyed by the `peer` object that is passed to `received`. */
  readonly #open = new Map<object, OpenConnection>();
  /**
   * The connections that have closed. Requests that were fully received are still dispatched after their connection
   * closes, and such a request must not mark the connection as open again.
   */
  readonly #closed = new WeakSet<object>();
  readonly #closeListeners: ((connection: BrokerConnection) => void)[] = [];

  /** Called with every request frame of the controller listener. */
  received<Peer extends object>(frame: Buffer, peer: Peer, mayActAsBroker: (peer: Peer) => boolean): void {
    const connection = identify(frame);
    if (connection === null || this.#closed.has(peer)) return;
    this.#open.set(peer, { connection, isBroker: () => mayActAsBroker(peer) });
  }

  closed(peer: object): void {
    this.#closed.add(peer);
    const open = this.#open.get(peer);
    this.#open.delete(peer);
    if (open === undefined || !open.isBroker()) return;
    for (const listener of this.#closeListeners) listener(open.connection);
  }

  onClosed(listener: (connection: BrokerConnection) => void): void {
    this.#closeListeners.push(listener);
  }

  isConnected({ brokerId, brokerEpoch }: BrokerOfEpoch): boolean {
    for (const { connection, isBroker } of this.#open.values()) {
      if (connection.brokerId === brokerId && connection.brokerEpoch === brokerEpoch && isBroker()) return true;
    }
    return false;
  }
}

/** Returns null for a request that does not name a broker incarnation. */
function identify(frame: Buffer): BrokerConnection | null {
  try {
    const apiKey = frame.readInt16BE(0);
    if (apiKey === brokerHeartbeatRequest.apiKey) {
      const reader = new Reader(frame);
      const { requestApiVersion } = decodeFrom(requestHeader, 2, reader);
      const { brokerId, brokerEpoch } = decodeFrom(brokerHeartbeatRequest, requestApiVersion, reader);
      return { kind: 'heartbeat', brokerId, brokerEpoch };
    }
    if (apiKey !== apiVersionsRequest.apiKey) return null;
    // Version 1 of the header is a prefix of version 2, and ends with the client id.
    const match = PRESENCE_CLIENT_ID.exec(decodeFrom(requestHeader, 1, new Reader(frame)).clientId ?? '');
    return match === null ? null : { kind: 'presence', brokerId: Number(match[1]), brokerEpoch: Number(match[2]) };
  } catch {
    // Ignore a malformed frame here. The dispatcher decodes it again and reports why it is invalid.
    return null;
  }
}
