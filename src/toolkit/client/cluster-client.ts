/**
 * A small Kafka client that finds leaders and coordinators and retries. It caches nothing, so that a call never acts on
 * metadata from before the previous call. The brokers are reached through sockets or, inside a broker, through links.
 */

import { unlessAborted, type Waits } from '../../base/abortable-waits.ts';
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import type { Clock } from '../../base/clock.ts';
import { quoted } from '../../base/phrases.ts';
import type { Operation, ResourceType } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { errorName } from '../../wire/errors.ts';
import {
  type Answer,
  type Exchange,
  type NodeClient,
  NodeUnavailableError,
  NodeVersionError,
  type SendOptions,
} from '../../wire/node-client.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { type MetadataResponse, metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import { TestkitError } from '../public/errors.ts';
import type { BrokerInsight } from './broker-insight.ts';
import { suggestion } from './checked-input.ts';
import { fullDisks } from './full-disks.ts';
import { missingApiError } from './missing-apis.ts';
import { assertSuccess, isRetriable, requestError } from './request-errors.ts';
import { REQUEST_TIMEOUT_MS } from './retry-times.ts';
import { retrying } from './retrying.ts';
import { assertTopicName } from './topic-names.ts';

export interface BrokerAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export type Sender = Pick<NodeClient, 'send'>;

export interface Brokers {
  /** The brokers to try, in order, for a request that any broker can serve. The metadata has named those in `known`. */
  bootstrap(known?: Iterable<BrokerAddress>): readonly Sender[];
  at(address: BrokerAddress): Sender;
}

interface ClusterClientOptions extends Waits {
  readonly brokers: Brokers;
  readonly clock: Clock;
  /** Looks up a topic in the metadata image of the broker in which the client runs. */
  readonly isKnownTopic?: (name: string) => boolean;
  /** Only a client inside a broker knows its permissions. */
  readonly permissions?: () => Permissions;
  readonly insight?: BrokerInsight;
  /** A client that runs for long notes the cluster's brokers here, and tries them if no bootstrap address responds. */
  readonly knownBrokers?: Map<number, BrokerAddress>;
  /** Replaces the client ID of the connections. */
  readonly clientId?: string;
  /** How long a call is retried after its first failure. */
  readonly retryMs?: number;
  /** Replaces `retryMs` for a caller that has a deadline. It returns the time that a call has from now on. */
  readonly remainingMs?: () => number;
  /** The time of a caller that repeats its calls itself. Like `remainingMs`, it shortens the timeout of requests. */
  readonly pollingMs?: number;
  /** Receives the last failure of a call that is still retried after the usual time, or despite a full disk. */
  readonly onOutage?: (failure: TestkitError) => void;
}

export type TopicMetadata = MetadataResponse['topics'][number];

/** A request has this long even after a deadline, so that a timeout of 0 still makes one attempt. */
const REQUEST_TIMEOUT_MIN_MS = 5000;
const COORDINATOR_KEY_TYPES = { group: 0, transaction: 1 } as const;

export class ClusterClient {
  readonly #options: ClusterClientOptions;
  readonly #addresses: Map<number, BrokerAddress>;

  constructor(options: ClusterClientOptions, addresses = options.knownBrokers ?? new Map<number, BrokerAddress>()) {
    this.#options = options;
    this.#addresses = addresses;
  }

  get insight(): BrokerInsight | undefined {
    return this.#options.insight;
  }

  /** Returns a client with the same connections, whose requests only a fault that names their client ID can hit. */
  forLookups(): ClusterClient {
    return this.with({ clientId: LOOKUP_CLIENT_ID });
  }

  /** Returns a client of the same cluster that differs in these options. */
  with(options: Partial<ClusterClientOptions>): ClusterClient {
    return new ClusterClient({ ...this.#options, ...options }, this.#addresses);
  }

  /** Whether a request is known to be denied. An optional request is then omitted, because every denial is logged. */
  isDenied(operation: Operation, type: ResourceType, name: string): boolean {
    return this.#options.permissions?.().allowsSilently(operation, type, name) === false;
  }

  /** What time-sliced work on the responses needs. */
  get waits(): Waits & { readonly clock: Clock } {
    return this.#options;
  }

  /** Sends a request to a broker that an earlier call of `metadata` or `coordinator` has named. */
  async send<Req extends MessageSchema, Res extends MessageSchema>(
    nodeId: number,
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<Answer<Res>> {
    const address = this.#addresses.get(nodeId);
    if (address === undefined) throw requestError(`reach broker ${nodeId}`, 'LEADER_NOT_AVAILABLE');
    return this.#send(this.#options.brokers.at(address), exchange, options);
  }

  /** Sends a request to the first broker that is reachable. */
  async sendToAny<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<Answer<Res>> {
    let failure: unknown = new TestkitError('OTTLA_UNREACHABLE', 'No broker is running.');
    const { brokers, knownBrokers } = this.#options;
    const others = Array.from(knownBrokers?.values() ?? [], (address) => brokers.at(address));
    for (const sender of [...brokers.bootstrap(this.#addresses.values()), ...others]) {
      try {
        return await this.#send(sender, exchange, options);
      } catch (error) {
        if (!isRetriable(error)) throw error;
        failure = error;
      }
    }
    throw failure;
  }

  /** Returns the metadata of the given topics, or of all topics for null. */
  async metadata(
    topics: readonly string[] | null,
    { create = false, withOperations = false } = {},
  ): Promise<MetadataResponse> {
    const query = { topics: topics?.map((name) => ({ name })) ?? null, allowAutoTopicCreation: create };
    const { body } = await this.sendToAny(
      { request: metadataRequest, response: metadataResponse },
      { body: (version) => ({ ...query, includeTopicAuthorizedOperations: withOperations && version >= 8 }) },
    );
    for (const broker of body.brokers) this.#addresses.set(broker.nodeId, broker);
    return body;
  }

  /** Returns a topic's metadata, with its partitions in order. If there is no such topic, the error names the nearest. */
  async topic(name: string, listIntro?: string): Promise<TopicMetadata> {
    assertTopicName(name);
    const [topic] = (await this.metadata([name])).topics;
    try {
      assertSuccess(`find topic ${quoted(name)}`, topic!);
    } catch (error) {
      throw error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND'
        ? await this.unknownTopic(name, listIntro)
        : error;
    }
    return { ...topic!, partitions: [...topic!.partitions].sort((a, b) => a.partitionIndex - b.partitionIndex) };
  }

  /** Few principals may describe an internal topic, and a denied request is logged, so the request is the last resort. */
  async lacksInternalTopic(name: string): Promise<boolean> {
    if (this.#options.isKnownTopic?.(name) === true) return false;
    const [topic] = (await this.metadata([name])).topics;
    return errorName(topic!.errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION';
  }

  /** `listIntro` has the words that precede the existing topics, if the message lists them. */
  async unknownTopic(name: string, listIntro?: string): Promise<TestkitError> {
    const names = (await this.metadata(null)).topics.flatMap((topic) => (topic.isInternal ? [] : (topic.name ?? [])));
    return new TestkitError(
      'OTTLA_NOT_FOUND',
      `There is no topic ${quoted(name)}.${suggestion(name, names, listIntro)}`,
      {
        kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION',
      },
    );
  }

  /** Returns the node ID of a coordinator. The first call makes the broker create the coordinator's internal topic. */
  async coordinator(type: keyof typeof COORDINATOR_KEY_TYPES, key: string): Promise<number> {
    const keyType = COORDINATOR_KEY_TYPES[type];
    const { body } = await this.sendToAny(
      { request: findCoordinatorRequest, response: findCoordinatorResponse },
      { body: (version) => (version >= 4 ? { keyType, coordinatorKeys: [key] } : { keyType, key }) },
    );
    const found = body.coordinators[0] ?? body;
    assertSuccess(`find the coordinator of ${quoted(key)}`, found);
    this.#addresses.set(found.nodeId, found);
    return found.nodeId;
  }

  /** Repeats `attempt` while it fails with a retriable error. A caller's own `timeoutMs` replaces the client's limits. */
  retrying<T>(attempt: () => Promise<T>, timeoutMs?: number): Promise<T> {
    const { remainingMs, onOutage } = this.#options;
    return retrying(attempt, {
      ...this.#options,
      timeoutMs: timeoutMs ?? remainingMs?.(),
      onOutage: timeoutMs === undefined ? onOutage : undefined,
      findFullDisks: () => fullDisks(this),
    });
  }

  async #send<Req extends MessageSchema, Res extends MessageSchema>(
    sender: Sender,
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<Answer<Res>> {
    const { signal, clientId, remainingMs, pollingMs = Number.POSITIVE_INFINITY } = this.#options;
    signal.throwIfAborted();
    // A broker that does not respond may take half of a caller's time, which leaves the rest for its successor.
    const timeoutMs = Math.max(REQUEST_TIMEOUT_MIN_MS, Math.ceil((remainingMs?.() ?? pollingMs) / 2));
    const sent = { ...(timeoutMs < REQUEST_TIMEOUT_MS && { timeoutMs }), ...options, ...(clientId && { clientId }) };
    try {
      return await unlessAborted(sender.send(exchange, sent), signal);
    } catch (cause) {
      if (cause instanceof NodeUnavailableError) throw new TestkitError('OTTLA_UNREACHABLE', cause.message, { cause });
      if (cause instanceof NodeVersionError) throw missingApiError(exchange.request, cause);
      throw cause;
    }
  }
}
