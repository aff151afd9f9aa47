/**
 * Connections to other brokers, by id and purpose: made when first needed, anew when a broker has moved. A broker answers one request of a
 * connection after the other, and markers wait for its replicas: producers that have their transactions verified must not wait behind them.
 */
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeClient, NodeClients } from '../wire/node-client.ts';
import type { NodeAddress } from './controller-channel.ts';

export type PeerPurpose = 'verification' | 'markers';

export interface BrokerPeersOptions {
  /** Of the listener by which brokers reach each other. */
  readonly listenerName: string;
  readonly image: () => MetadataImage;
  readonly clients: NodeClients;
}

interface Peer {
  readonly brokerId: number;
  readonly address: NodeAddress;
  readonly client: NodeClient;
}

export class BrokerPeers {
  readonly #options: BrokerPeersOptions;
  readonly #peers = new Map<string, Peer>();
  #closed = false;

  constructor(options: BrokerPeersOptions) {
    this.#options = options;
  }

  /** Null where the broker has no such listener, or is not registered. */
  addressOf(brokerId: number): NodeAddress | null {
    const { image, listenerName } = this.#options;
    const { listeners = [] } = image().brokers.get(brokerId) ?? {};
    return listeners.find(({ name }) => name === listenerName) ?? null;
  }

  /** Null where it is not known how to reach the broker. */
  clientOf(brokerId: number, purpose: PeerPurpose): NodeClient | null {
    const address = this.addressOf(brokerId);
    if (address === null || this.#closed) return null;
    const key = `${purpose} ${brokerId}`;
    const known = this.#peers.get(key);
    if (known !== undefined && known.address.host === address.host && known.address.port === address.port) {
      return known.client;
    }
    known?.client.close();
    const client = this.#options.clients({ host: address.host, port: address.port });
    this.#peers.set(key, { brokerId, address, client });
    return client;
  }

  /**
   * Who waits for a broker that has been fenced, or is gone, is told that there is no answer, and asks whoever has taken its place. A machine that
   * vanished, or a process that was stopped, would keep them until the request times out.
   */
  brokersChanged(): void {
    const { brokers } = this.#options.image();
    for (const [key, { brokerId, client }] of this.#peers) {
      if (brokers.get(brokerId)?.fenced === false) continue;
      this.#peers.delete(key);
      client.close();
    }
  }

  close(): void {
    this.#closed = true;
    for (const { client } of this.#peers.values()) client.close();
    this.#peers.clear();
  }
}
