/**
 * Connections to other brokers, one per broker and purpose. Each is opened on first use and reopened if the broker's
 * address changes.
 * Transaction verification and marker writes use separate connections. A broker processes the requests of a connection
 * in order, and marker writes wait for replication. On a shared connection, marker writes would therefore delay
 * verifications, and the producers that are waiting for those verifications.
 */
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeClient, NodeClients } from '../wire/node-client.ts';
import type { NodeAddress } from './controller-channel.ts';

export type PeerPurpose = 'verification' | 'markers' | 'end-offsets' | 'share-state' | 'dead-letters' | 'races';

export interface BrokerPeersOptions {
  /** The name of the inter-broker listener. */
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

  /** Returns null if the broker is not registered or has no inter-broker listener. */
  addressOf(brokerId: number): NodeAddress | null {
    const { image, listenerName } = this.#options;
    const { listeners = [] } = image().brokers.get(brokerId) ?? {};
    return listeners.find(({ name }) => name === listenerName) ?? null;
  }

  /** Returns null if the broker's address is unknown. */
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
   * Closes the connections to fenced and unregistered brokers, so that pending requests fail and can be retried on the
   * new leader. Without this, requests to a broker that has lost power or is paused would wait for the full request
   * timeout.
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
