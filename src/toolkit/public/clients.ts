/** The open connections that agree in client ID, library, principal, address and listener. */
export interface ConnectedClient {
  /** The client ID of the latest request. It is empty if the client sends none. */
  readonly clientId: string;
  /** The client library (KIP-511), such as `librdkafka`. It is null for a client that does not report it. */
  readonly softwareName: string | null;
  readonly softwareVersion: string | null;
  readonly principal: string;
  /** The client's IP address. */
  readonly address: string;
  readonly listener: string;
  /** The brokers that the client is connected to, in ascending order. */
  readonly nodeIds: readonly number[];
  readonly connections: number;
  /** When the oldest open connection was made, in milliseconds since the epoch. */
  readonly connectedTime: number;
  /** When data was last sent or received. A client with a request in flight, such as a Fetch, is active now. */
  readonly lastActiveTime: number;
}

/** The connected Kafka clients. */
export interface ClientList {
  /** The clients in the order of their IDs. */
  readonly clients: readonly ConnectedClient[];
  /** Whether there are more than 1,000 clients. The list then has the most recently active ones. */
  readonly truncated: boolean;
  /** The brokers that did not respond, whose connections are missing. */
  readonly unreachable: readonly number[];
}
