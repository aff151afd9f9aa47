/**
 * Reports a client that is sent to this broker's advertised address and never arrives there. The broker does not see
 * the failed connections, so it infers them: such a client asks for the same leader or coordinator again and again, and
 * sends no other request.
 *
 * The rules prefer a missed report to a false one. A tool, a health check or an idle client does not ask often enough,
 * an admin client does not allow topics to be created, and a host is never reported once one of its clients has arrived.
 */

import type { Clock } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import { formatEndpoint, isLoopback } from '../../config/listeners.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import type { RequestContext } from '../handler.ts';
import { endpointFor, type MetadataView } from '../shared/metadata-view.ts';
import { clientFields, clientName, observerOf, type ResponseObserver, withObservers } from './response-observer.ts';

export interface AdvertisedAddressOptions {
  readonly events: EventSink;
  readonly metadata: MetadataView;
  readonly clock: Clock;
}

type Lookup = 'leader' | 'coordinator';

interface Suspect {
  readonly host: string;
  readonly clientId: string;
  readonly sinceMs: number;
  lastMs: number;
  count: number;
}

/** A client is reported after this many lookups within the window. Monitoring tools also look up leaders regularly. */
const THRESHOLDS = {
  leader: { count: 5, windowMs: 15_000 },
  coordinator: { count: 3, windowMs: 60_000 },
} as const;
/** A healthy client may repeat a lookup several times while it starts. */
const PATIENCE_MS = 3000;
/** Lookups that follow each other this closely count as one. For example, `kcat -L -t` asks twice. */
const BURST_MS = 200;
const SUSPECTS_MAX = 100;
const ARRIVED_HOSTS_MAX = 10_000;
const CLIENT_ID_LENGTH_MAX = 200;
const CLIENT_ID_POSITION = 8;

export class AdvertisedAddressWatch {
  readonly #options: AdvertisedAddressOptions;
  readonly #suspects = new Map<string, Suspect>();
  readonly #arrivedHosts = new Set<string>();
  #lastLookupMs = 0;

  constructor(options: AdvertisedAddressOptions) {
    this.#options = options;
  }

  /** Whether `received` needs to be called. */
  get isWaiting(): boolean {
    return this.#suspects.size > 0;
  }

  /** Returns the given observers together with those that count lookups. */
  observing(others: ReadonlyMap<number, ResponseObserver>): Map<number, ResponseObserver> {
    const { brokerId } = this.#options.metadata;
    const own = [
      observerOf(metadataRequest, metadataResponse, (request, { topics = [] }, context) => {
        if (!request.allowAutoTopicCreation || !request.topics?.length || !this.#isInDoubt(context.connection)) return;
        // A client that was also given other leaders may be working with those.
        const leadsAll = topics.every(({ partitions = [] }) =>
          partitions.every(({ leaderId }) => leaderId === brokerId),
        );
        if (leadsAll && topics.some(({ partitions = [] }) => partitions.length > 0)) this.#lookedUp('leader', context);
      }),
      observerOf(findCoordinatorRequest, findCoordinatorResponse, (_request, response, context) => {
        const { errorCode = 0, nodeId } = response.coordinators?.[0] ?? response;
        if (errorCode === 0 && nodeId === brokerId && this.#isInDoubt(context.connection))
          this.#lookedUp('coordinator', context);
      }),
    ];
    return withObservers(others, own);
  }

  /** Clears the client that sent a request. It may arrive from another of its addresses, so its id also clears it. */
  received(frame: Buffer, connection: ConnectionContext): void {
    if (frame.length < CLIENT_ID_POSITION + 2 || isServedByAnyBroker(frame.readInt16BE(0))) return;
    // Without this, a client that left long ago would keep this method on the path of every request.
    if (this.#options.clock.monotonicMs() - this.#lastLookupMs > THRESHOLDS.coordinator.windowMs)
      this.#suspects.clear();
    const host = hostOf(connection);
    if (this.#arrivedHosts.size < ARRIVED_HOSTS_MAX) this.#arrivedHosts.add(host);
    const start = CLIENT_ID_POSITION + 2;
    const clientId = frame.toString('utf8', start, start + Math.max(0, frame.readInt16BE(CLIENT_ID_POSITION)));
    for (const [key, suspect] of this.#suspects) {
      if (suspect.host === host || suspect.clientId === clientId.slice(0, CLIENT_ID_LENGTH_MAX))
        this.#suspects.delete(key);
    }
  }

  #isInDoubt(connection: ConnectionContext): boolean {
    const { localHost, localPort } = connection;
    const endpoint = this.#endpointFor(connection);
    if (endpoint === null) return false;
    const isSameHost =
      this.#options.metadata.dialledHost !== null || [localHost, 'localhost', '127.0.0.1'].includes(endpoint.host);
    // An address other than loopback may have been translated on the way, for example by Docker.
    if (isLoopback(localHost) && endpoint.port === localPort && isSameHost) return false;
    return !this.#arrivedHosts.has(hostOf(connection));
  }

  #endpointFor(connection: ConnectionContext): ReturnType<typeof endpointFor> {
    const { metadata } = this.#options;
    const broker = metadata.image.brokers.get(metadata.brokerId);
    return broker === undefined ? null : endpointFor(broker, metadata, connection);
  }

  #lookedUp(lookup: Lookup, context: RequestContext): void {
    const nowMs = this.#options.clock.monotonicMs();
    const { count, windowMs } = THRESHOLDS[lookup];
    const host = hostOf(context.connection);
    const clientId = (context.clientId ?? '').slice(0, CLIENT_ID_LENGTH_MAX);
    const key = `${lookup} ${host} ${clientId}`;
    let suspect = this.#suspects.get(key);
    if (suspect === undefined || nowMs - suspect.sinceMs > windowMs) {
      this.#suspects.delete(key);
      evictOldest(this.#suspects, SUSPECTS_MAX - 1);
      suspect = { host, clientId, sinceMs: nowMs, lastMs: Number.NEGATIVE_INFINITY, count: 0 };
      this.#suspects.set(key, suspect);
    }
    this.#lastLookupMs = nowMs;
    if (nowMs - suspect.lastMs < BURST_MS) return;
    suspect.lastMs = nowMs;
    if (++suspect.count < count || nowMs - suspect.sinceMs < PATIENCE_MS) return;
    this.#suspects.delete(key);
    this.#report(lookup, context, suspect.count, Math.round(nowMs - suspect.sinceMs));
  }

  #report(lookup: Lookup, context: RequestContext, lookups: number, elapsedMs: number): void {
    const { connection } = context;
    const advertised = formatEndpoint(this.#endpointFor(connection)!);
    const setting = 'advertised.listeners';
    this.#options.events.report({
      kind: 'address-unreachable',
      message:
        'a client probably cannot reach the advertised address; set advertised.listeners to an address that it can reach',
      explanation:
        `${clientName(context)} looked up its ${lookup} at least ${lookups} times in ${elapsedMs} ms and sent no other request, ` +
        `so it probably cannot reach ${advertised}; set ${setting} to an address that it can reach`,
      fields: { advertised, listener: connection.listenerName, setting, lookups, elapsedMs, ...clientFields(context) },
      repeatKey: `${hostOf(connection)} ${context.clientId}`,
    });
  }
}

/** Hosts are tracked per listener, because each listener has its own advertised address. */
function hostOf({ listenerName, clientAddress }: ConnectionContext): string {
  return `${listenerName} ${clientAddress}`;
}

/** Whether clients send this request to their bootstrap server too, so that it does not prove that they have arrived. */
function isServedByAnyBroker(apiKey: number): boolean {
  switch (apiKey) {
    case 3: // Metadata
    case 10: // FindCoordinator
    case 18: // ApiVersions
    case 22: // InitProducerId
    case 60: // DescribeCluster
    case 71: // GetTelemetrySubscriptions
    case 72: // PushTelemetry
      return true;
    default:
      return false;
  }
}
