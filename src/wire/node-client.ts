/**
 * The request-response interface through which domain code talks to another node. `net/node-connection.ts` is the real
 * implementation; simulations provide their own.
 */
import type { InputOf, MessageSchema, ValueOf } from './schema.ts';
import type { VersionRange } from './versions.ts';

/** The request and response schemas of one API. */
export interface Exchange<Req extends MessageSchema, Res extends MessageSchema> {
  readonly request: Req;
  readonly response: Res;
}

export interface SendOptions<Req extends MessageSchema> {
  /** The versions that the caller supports. Defaults to all versions of the schema. */
  readonly versions?: VersionRange;
  /** The request body, or a function that builds it for the negotiated version. */
  readonly body: InputOf<Req> | ((apiVersion: number) => InputOf<Req>);
  /** The time allowed from the call to the response. Defaults to the client's request timeout. */
  readonly timeoutMs?: number;
  /** Defaults to the client ID of the connection. */
  readonly clientId?: string;
  /** Sends the newest version although ApiVersions does not list the API. Only Ottla's private API needs this. */
  readonly isUnlisted?: boolean;
}

export interface Answer<Res extends MessageSchema> {
  readonly apiVersion: number;
  readonly body: ValueOf<Res>;
}

/** The API versions and features that a node advertised when the connection was established. */
export interface NodeVersions {
  /** The supported versions of each API, by API key. */
  readonly apis: ReadonlyMap<number, VersionRange>;
  readonly supportedFeatures: ReadonlyMap<string, VersionRange>;
}

export interface NodeClient {
  /**
   * Sends a request and resolves with its response. Rejects with NodeUnavailableError or NodeVersionError. After a
   * NodeUnavailableError, it is unknown whether the node processed the request.
   */
  send<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<Answer<Res>>;
  /** Returns the node's versions, connecting first if necessary. Rejects with NodeUnavailableError. */
  versions(): Promise<NodeVersions>;
  /** Sends ApiVersions again, and ignores the outcome. Only a client with a connection has this method. */
  ping?(): void;
  /** Rejects all pending and future requests. */
  close(): void;
}

export interface Unavailability {
  readonly isRefused: boolean;
  readonly isConnectTimeout?: boolean;
  readonly isRequestTimeout?: boolean;
  readonly reason?: string;
}

/** The connection failed, the request timed out, or the response could not be decoded. */
export class NodeUnavailableError extends Error {
  override name = 'NodeUnavailableError';
  /** Whether the connection was refused: the host is reachable, but no process listens on the port. */
  readonly isRefused: boolean;
  /** Whether the connection was not ready for requests within the request timeout. */
  readonly isConnectTimeout: boolean;
  /** Whether the request was sent, and its response did not arrive in time. */
  readonly isRequestTimeout: boolean;
  /** What went wrong, for a caller that names the node itself. Defaults to the message. */
  readonly reason: string;

  constructor(
    message: string,
    { isRefused, isConnectTimeout = false, isRequestTimeout = false, reason = message }: Unavailability,
  ) {
    super(message);
    this.isRefused = isRefused;
    this.isConnectTimeout = isConnectTimeout;
    this.isRequestTimeout = isRequestTimeout;
    this.reason = reason;
  }
}

/** The node and the caller have no version of the API in common. */
export class NodeVersionError extends Error {
  override name = 'NodeVersionError';
}

/** Makes a client for an address; the caller closes it. */
export type NodeClients = (address: { readonly host: string; readonly port: number }) => NodeClient;
