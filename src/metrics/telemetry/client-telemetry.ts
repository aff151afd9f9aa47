/**
 * Client telemetry (KIP-714), the counterpart of Kafka's ClientMetricsManager. It tells each client instance which
 * metrics to push, and receives the pushes.
 *
 *     unknown --GetTelemetrySubscriptions or PushTelemetry--> known, with the current subscriptions
 *     known   --a request after the subscriptions changed--> known, with a new subscription id and reset intervals
 *     known   --disconnect | no request for three intervals (at least a minute) | too many instances--> unknown
 *
 * A client may request its subscription once per push interval, and may push once per interval. There are two
 * exceptions. The first push after a subscription response is accepted immediately. A final push with `terminating` set
 * is accepted at any time, and a push that follows it is rejected.
 */
import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { ONE_UUID, randomUuid, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { decompress } from '../../wire/records/compression.ts';
import type { CompressionType } from '../../wire/records/record-batch.ts';
import type { MetricCollection } from '../metric-family.ts';
import { decodeOtlpMetrics } from './otlp-decoder.ts';
import { PushedMetrics } from './pushed-metrics.ts';
import {
  type ClientAttributes,
  type EffectiveSubscription,
  effectiveSubscriptionOf,
  type Subscription,
} from './subscription.ts';

export interface ClientTelemetryOptions {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  /** `telemetry.max.bytes`. It limits a push both before and after decompression. */
  readonly maxBytes: number;
}

/** The client that sent a telemetry request. */
export interface TelemetryClient {
  readonly connectionId: string;
  readonly clientId: string | null;
  readonly softwareName: string;
  readonly softwareVersion: string;
  readonly address: string;
  readonly port: number;
}

export interface TelemetryPush {
  readonly clientInstanceId: Uuid;
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
  readonly metrics: Buffer;
}

interface Instance extends EffectiveSubscription {
  readonly attributes: ClientAttributes;
  /** The version of the subscription table from which this instance's metrics and interval were computed. */
  readonly subscriptionVersion: number;
  lastSubscribedMs: number;
  lastPushedMs: number;
  terminating: boolean;
  /** The error of the last request. After some errors the client may request its subscription again immediately. */
  lastError: ErrorName;
  expiry: TimerHandle | null;
}

const INSTANCES_MAX = 16_384;
/** The limit on the attributes of all instances, in characters. Three attributes can have 32,767 each. */
const ATTRIBUTES_LENGTH_MAX = 2 ** 24;
const EXPIRY_MS_MIN = 60_000;
const EXPIRY_INTERVALS = 3;
const COMPRESSION_TYPES: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** Zstd, lz4, gzip and snappy, in Kafka's order of preference. */
export const ACCEPTED_COMPRESSION_TYPES: readonly number[] = [4, 3, 1, 2];

export class ClientTelemetry {
  readonly maxBytes: number;
  readonly #options: ClientTelemetryOptions;
  readonly #pushed: PushedMetrics;
  readonly #subscriptions = new Map<string, Subscription>();
  /** Least recently used first. */
  readonly #instances = new Map<Uuid, Instance>();
  readonly #instanceByConnection = new Map<string, Uuid>();
  #attributesLength = 0;
  #subscriptionVersion = 0;
  #unknownSubscriptions = 0;
  #throttled = 0;
  #exported = 0;
  #failed = 0;

  constructor(options: ClientTelemetryOptions) {
    this.#options = options;
    this.maxBytes = options.maxBytes;
    this.#pushed = new PushedMetrics(options.clock);
  }

  /** Sets a subscription, or removes it if `subscription` is null. */
  updateSubscription(name: string, subscription: Subscription | null): void {
    if (subscription !== null) this.#subscriptions.set(name, subscription);
    else if (!this.#subscriptions.delete(name)) return;
    this.#subscriptionVersion++;
  }

  /** Returns the metrics that an instance should push. An instance without an id is assigned one. */
  subscriptions(
    requestedInstanceId: Uuid,
    client: TelemetryClient,
  ): (EffectiveSubscription & { readonly clientInstanceId: Uuid }) | { readonly error: ErrorName } {
    const nowMs = this.#options.clock.monotonicMs();
    const clientInstanceId = requestedInstanceId === ZERO_UUID ? this.#newInstanceId() : requestedInstanceId;
    const instance = this.#instance(clientInstanceId, client);
    if (nowMs - Math.max(instance.lastSubscribedMs, instance.lastPushedMs) >= instance.pushIntervalMs) {
      instance.lastSubscribedMs = nowMs;
    } else if (
      instance.lastError !== 'UNKNOWN_SUBSCRIPTION_ID' &&
      instance.lastError !== 'UNSUPPORTED_COMPRESSION_TYPE'
    ) {
      this.#throttled++;
      return { error: 'THROTTLING_QUOTA_EXCEEDED' };
    }
    instance.lastError = 'NONE';
    const { metrics, pushIntervalMs, subscriptionId } = instance;
    return { clientInstanceId, metrics, pushIntervalMs, subscriptionId };
  }

  push(push: TelemetryPush, client: TelemetryClient): ErrorName {
    const { clientInstanceId } = push;
    if (clientInstanceId === ZERO_UUID || clientInstanceId === ONE_UUID) return 'INVALID_REQUEST';
    const instance = this.#instance(clientInstanceId, client);
    const refusal = this.#refusal(push, instance);
    // Store `terminating` even if this push is rejected. As a result, only the first push after a terminating push is
    // rejected, and later pushes can be accepted again.
    instance.terminating = push.terminating;
    instance.lastError = refusal;
    if (refusal !== 'NONE') {
      this.#options.logger.debug('rejected a client metrics push', { clientInstanceId, error: refusal });
      return refusal;
    }
    return push.metrics.length === 0 ? 'NONE' : this.#ingest(push, instance, client);
  }

  /** Removes the client instance that was registered through this connection. */
  disconnected(connectionId: string): void {
    const clientInstanceId = this.#instanceByConnection.get(connectionId);
    if (clientInstanceId === undefined) return;
    this.#instanceByConnection.delete(connectionId);
    this.#forget(clientInstanceId);
  }

  close(): void {
    for (const instance of this.#instances.values()) instance.expiry?.cancel();
    this.#instances.clear();
    this.#attributesLength = 0;
    this.#instanceByConnection.clear();
  }

  readonly collect = (samples: MetricCollection): void => {
    samples.add('kafka_server_client_metrics_instance_count', this.#instances.size);
    samples.add('kafka_server_client_metrics_unknown_subscription_request_count', this.#unknownSubscriptions);
    samples.add('kafka_server_client_metrics_throttle_count', this.#throttled);
    samples.add('kafka_server_client_metrics_plugin_export_count', this.#exported);
    samples.add('kafka_server_client_metrics_plugin_error_count', this.#failed);
    this.#pushed.collect(samples);
  };

  /** Validates a push. The checks run in the same order as in Kafka. */
  #refusal(push: TelemetryPush, instance: Instance): ErrorName {
    if (instance.terminating) return 'INVALID_REQUEST';
    if (!this.#maybePush(instance) && !push.terminating) {
      this.#throttled++;
      return 'THROTTLING_QUOTA_EXCEEDED';
    }
    if (push.subscriptionId !== instance.subscriptionId) {
      this.#unknownSubscriptions++;
      return 'UNKNOWN_SUBSCRIPTION_ID';
    }
    if (COMPRESSION_TYPES[push.compressionType] === undefined) return 'UNSUPPORTED_COMPRESSION_TYPE';
    return push.metrics.length > this.maxBytes ? 'TELEMETRY_TOO_LARGE' : 'NONE';
  }

  /**
   * Stores the time of a push, or returns false if the push arrived too early. The first push after a subscription
   * response may arrive at any time, because clients delay that push by a random amount.
   */
  #maybePush(instance: Instance): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const first = instance.lastSubscribedMs > instance.lastPushedMs;
    if (!first && nowMs - instance.lastPushedMs < instance.pushIntervalMs) return false;
    instance.lastPushedMs = nowMs;
    return true;
  }

  #ingest(push: TelemetryPush, instance: Instance, client: TelemetryClient): ErrorName {
    const { clientInstanceId } = push;
    try {
      const compressionType = COMPRESSION_TYPES[push.compressionType]!;
      const points = decodeOtlpMetrics(decompress(compressionType, push.metrics, this.maxBytes, { limitsParts: true }));
      this.#pushed.push({ clientInstanceId, clientId: client.clientId }, points, expiryMs(instance));
      this.#exported++;
      return 'NONE';
    } catch (error) {
      this.#failed++;
      instance.lastError = 'INVALID_RECORD';
      const reason = errorMessage(error);
      this.#options.logger.error('failed to decode pushed client metrics', { clientInstanceId, reason });
      return 'INVALID_RECORD';
    }
  }

  #newInstanceId(): Uuid {
    for (;;) {
      const clientInstanceId = randomUuid(this.#options.random);
      if (!this.#instances.has(clientInstanceId)) return clientInstanceId;
    }
  }

  /** Returns the instance, updated to the current subscriptions, and restarts its expiry timer. */
  #instance(clientInstanceId: Uuid, client: TelemetryClient): Instance {
    let instance = this.#instances.get(clientInstanceId);
    if (instance === undefined || instance.subscriptionVersion < this.#subscriptionVersion) {
      instance?.expiry?.cancel();
      instance = this.#newInstance(instance?.attributes ?? attributesOf(clientInstanceId, client));
      this.#instanceByConnection.set(client.connectionId, clientInstanceId);
    }
    // Reinserting the instance marks it as the most recently used.
    if (!this.#instances.delete(clientInstanceId)) this.#attributesLength += lengthOf(instance.attributes);
    this.#instances.set(clientInstanceId, instance);
    while (this.#instances.size > INSTANCES_MAX || this.#attributesLength > ATTRIBUTES_LENGTH_MAX) this.#forgetOldest();
    instance.expiry?.cancel();
    instance.expiry = this.#options.timer.schedule(expiryMs(instance), () => {
      this.#instanceByConnection.delete(client.connectionId);
      this.#forget(clientInstanceId);
    });
    return instance;
  }

  #newInstance(attributes: ClientAttributes): Instance {
    return {
      ...effectiveSubscriptionOf(this.#subscriptions.values(), attributes),
      attributes,
      subscriptionVersion: this.#subscriptionVersion,
      lastSubscribedMs: Number.NEGATIVE_INFINITY,
      lastPushedMs: Number.NEGATIVE_INFINITY,
      terminating: false,
      lastError: 'NONE',
      expiry: null,
    };
  }

  #forget(clientInstanceId: Uuid): void {
    const instance = this.#instances.get(clientInstanceId);
    if (instance === undefined) return;
    instance.expiry?.cancel();
    this.#attributesLength -= lengthOf(instance.attributes);
    this.#instances.delete(clientInstanceId);
  }

  #forgetOldest(): void {
    for (const clientInstanceId of this.#instances.keys()) {
      this.#forget(clientInstanceId);
      return;
    }
  }
}

function lengthOf(attributes: ClientAttributes): number {
  const { client_id: id, client_software_name: name, client_software_version: version } = attributes;
  return (id?.length ?? 0) + (name?.length ?? 0) + (version?.length ?? 0);
}

function expiryMs({ pushIntervalMs }: EffectiveSubscription): number {
  return Math.max(EXPIRY_MS_MIN, pushIntervalMs * EXPIRY_INTERVALS);
}

function attributesOf(clientInstanceId: Uuid, client: TelemetryClient): ClientAttributes {
  return {
    client_instance_id: clientInstanceId,
    client_id: client.clientId,
    client_software_name: client.softwareName,
    client_software_version: client.softwareVersion,
    client_source_address: client.address,
    client_source_port: String(client.port),
  };
}
