/**
 * Reaches the brokers of a cluster through sockets. The Kafka client retries a lost connection for many seconds, which
 * is right while a broker restarts. It is wrong if the settings can never work, so the first failures are diagnosed.
 */
import { LOOKUP_CLIENT_ID } from '../../../base/client-traits.ts';
import { silentLogger } from '../../../base/logger.ts';
import { systemClock, systemRandom, systemTimer } from '../../../base/system.ts';
import { type Endpoint, formatEndpoint } from '../../../config/listeners.ts';
import { nodeClients } from '../../../net/node-clients.ts';
import { type NodeSocketFactory, openNodeSocket } from '../../../net/node-socket.ts';
import type { BrokerAddress, Brokers, Sender } from '../../../toolkit/client/cluster-client.ts';
import { REQUEST_TIMEOUT_MS } from '../../../toolkit/client/retry-times.ts';
import type { TestkitError } from '../../../toolkit/public/errors.ts';
import { type NodeClient, NodeUnavailableError } from '../../../wire/node-client.ts';
import { type ClientFailure, clientSockets } from './client-sockets.ts';
import type { AdvisedClient } from './connection-advice.ts';
import { advertisedProblem, bootstrapProblem, type FailedAddress, type Probes } from './connection-problems.ts';

export interface SocketBrokersOptions {
  readonly bootstrap: readonly Endpoint[];
  readonly properties: AdvisedClient;
  readonly clientId: string;
  /** The time limit of a request that has none of its own. */
  readonly requestTimeoutMs?: number;
  /** Called with a failure that retries cannot fix. */
  readonly onFatal: (error: TestkitError) => void;
  /** Called for the first request that takes unusually long. */
  readonly onSlow?: () => void;
}

const CONNECT_TIMEOUT_MS = 10_000;
const SLOW_REQUEST_MS = 3000;

export class SocketBrokers implements Brokers {
  readonly #options: SocketBrokersOptions;
  readonly #probes: Probes;
  readonly #connections = new Map<string, NodeClient>();
  readonly #securityFailures = new Map<string, ClientFailure>();
  readonly #bootstrapFailures = new Map<string, FailedAddress>();
  /** The address that responded last. Until there is one, a failure means that the settings are wrong. */
  #responding: Endpoint | null = null;
  /** The addresses that have responded at some time, and so are known to be right. */
  readonly #reached = new Set<string>();
  /** When each address that has not responded since then failed last. */
  readonly #failedAtMs = new Map<string, number>();
  #advertisedCheck: Promise<TestkitError | null> | null = null;
  #onSlow: (() => void) | undefined;
  #isClosed = false;

  constructor(options: SocketBrokersOptions) {
    this.#options = options;
    this.#onSlow = options.onSlow;
    const { clientId, properties } = options;
    const secured = clientSockets({
      properties,
      clientId,
      onFailure: (failure) => this.#securityFailures.set(formatEndpoint(failure.address), failure),
    });
    this.#probes = {
      properties,
      configured: (address) => this.#connection(formatEndpoint(address), address, secured),
      plaintext: (address) => this.#connection(`plaintext ${formatEndpoint(address)}`, address, openNodeSocket),
    };
  }

  /**
   * The address that responded last comes first, and those that have failed come last, so that a broker that is down does
   * not delay every request. After a failure, one more broker of the cluster is tried, so that a command outlives the
   * broker that the user named.
   */
  bootstrap(known: Iterable<Endpoint> = []): readonly Sender[] {
    let addresses = this.#options.bootstrap;
    if (this.#responding !== null) {
      const failedAtMs = (address: Endpoint): number => this.#failedAtMs.get(formatEndpoint(address)) ?? 0;
      const byFailure = (a: Endpoint, b: Endpoint): number => failedAtMs(a) - failedAtMs(b);
      const usual = distinct([this.#responding, ...addresses]);
      const hasFailure = usual.some((address) => failedAtMs(address) > 0);
      const others = hasFailure ? distinct([...usual, ...known]).slice(usual.length) : [];
      addresses = [...usual, ...others.sort(byFailure).slice(0, 1)].sort(byFailure);
    }
    return addresses.map((address) => this.#sender(address, (error) => this.#bootstrapFailed(address, error)));
  }

  at(address: BrokerAddress): Sender {
    return this.#sender(address, async (error) => {
      if (this.#responding === null || this.#reached.has(formatEndpoint(address))) return null;
      this.#advertisedCheck ??= advertisedProblem(this.#probes, this.#responding, this.#failure(address, error));
      return this.#advertisedCheck;
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
  }

  #sender(address: Endpoint, diagnose: (error: NodeUnavailableError) => Promise<TestkitError | null>): Sender {
    return {
      send: async (exchange, options) => {
        const key = formatEndpoint(address);
        const slow = this.#onSlow && systemTimer.schedule(SLOW_REQUEST_MS, () => this.#reportSlow());
        try {
          const connection = this.#probes.configured(address);
          const timeoutMs = this.#options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
          const response = await connection.send(exchange, { timeoutMs, ...options });
          this.#responding = address;
          this.#reached.add(key);
          this.#failedAtMs.delete(key);
          // The broker now mutes the connection, and the command's own requests must not wait for a lookup's quota.
          if (options.clientId === LOOKUP_CLIENT_ID && isThrottled(response.body)) {
            this.#connections.delete(key);
            connection.close();
          }
          return response;
        } catch (error) {
          if (!(error instanceof NodeUnavailableError) || this.#isClosed) throw error;
          this.#failedAtMs.set(key, systemClock.monotonicMs());
          const problem = await diagnose(error);
          if (problem !== null) this.#options.onFatal(problem);
          throw problem ?? error;
        } finally {
          slow?.cancel();
        }
      },
    };
  }

  #reportSlow(): void {
    this.#onSlow?.();
    this.#onSlow = undefined;
  }

  async #bootstrapFailed(address: Endpoint, error: NodeUnavailableError): Promise<TestkitError | null> {
    if (this.#responding !== null) return null;
    this.#bootstrapFailures.set(formatEndpoint(address), this.#failure(address, error));
    if (!this.#options.bootstrap.every((each) => this.#bootstrapFailures.has(formatEndpoint(each)))) return null;
    const failures = [...this.#bootstrapFailures.values()];
    this.#bootstrapFailures.clear();
    return bootstrapProblem(this.#probes, failures);
  }

  #failure(address: Endpoint, error: NodeUnavailableError): FailedAddress {
    return { address, error, security: this.#securityFailures.get(formatEndpoint(address)) ?? null };
  }

  #connection(key: string, address: Endpoint, openSocket: NodeSocketFactory): NodeClient {
    let connection = this.#connections.get(key);
    if (connection === undefined) {
      connection = nodeClients(
        { openSocket, clock: systemClock, timer: systemTimer, random: systemRandom, logger: silentLogger },
        {
          clientId: this.#options.clientId,
          requestTimeoutMs: CONNECT_TIMEOUT_MS,
          reconnectBackoffMs: 20,
          reconnectBackoffMaxMs: 500,
          requestsInFlightMax: 5,
        },
      )(address);
      this.#connections.set(key, connection);
      if (this.#isClosed) connection.close();
    }
    return connection;
  }
}

function distinct(addresses: readonly Endpoint[]): Endpoint[] {
  return [...new Map(addresses.map((address) => [formatEndpoint(address), address])).values()];
}

function isThrottled(body: unknown): boolean {
  return ((body as { readonly throttleTimeMs?: number }).throttleTimeMs ?? 0) > 0;
}
