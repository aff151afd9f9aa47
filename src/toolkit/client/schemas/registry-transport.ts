/** One call of a schema registry's REST API, which may be Ottla's own in this cluster, or any other over HTTP. */

export interface RegistryRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** The path and the query, percent-encoded, such as `/subjects/orders-value/versions?normalize=true`. */
  readonly url: string;
  /** JSON text. */
  readonly body?: string;
}

export interface RegistryResponse {
  readonly status: number;
  /** JSON text, or the bare text of a schema. */
  readonly body: string;
  /** How long the server wants its client to wait. */
  readonly retryAfterMs?: number;
}

/** Resolves with the registry's errors too. It rejects with a TestkitError if the registry is off or unreachable. */
export type RegistryTransport = (request: RegistryRequest) => Promise<RegistryResponse>;

/** Marks the HTTP calls of Ottla's own command line and console, which faults do not affect. */
export const OWN_CALL_HEADER = 'ottla-own-call';
