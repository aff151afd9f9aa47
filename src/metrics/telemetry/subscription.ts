/** Matches clients against the subscriptions in `client-metrics` configs, which say what metrics to push (KIP-714). */

import { inJavaHashSetOrder } from '../../base/java-hash.ts';
import type { Uuid } from '../../base/uuid.ts';
import { crc32c } from '../../wire/crc32c.ts';

/** The client attributes that a subscription can match. An attribute is null if the client did not send it. */
export interface ClientAttributes {
  readonly client_instance_id: string;
  readonly client_id: string | null;
  readonly client_software_name: string | null;
  readonly client_software_version: string | null;
  readonly client_source_address: string | null;
  readonly client_source_port: string | null;
}

export interface Subscription {
  /** Prefixes of metric names; `*` selects all metrics. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  /**
   * The patterns that select clients. Each pattern must match the entire value of its attribute. A subscription without
   * patterns applies to all clients.
   */
  readonly match: ReadonlyMap<keyof ClientAttributes, (value: string) => boolean>;
}

/** The combination of all subscriptions that match one client. */
export interface EffectiveSubscription {
  readonly metrics: readonly string[];
  readonly pushIntervalMs: number;
  readonly subscriptionId: number;
}

const ALL_METRICS = '*';
const DEFAULT_INTERVAL_MS = 300_000;

export function effectiveSubscriptionOf(
  subscriptions: Iterable<Subscription>,
  client: ClientAttributes,
): EffectiveSubscription {
  let pushIntervalMs = DEFAULT_INTERVAL_MS;
  const names: string[] = [];
  for (const { metrics, intervalMs, match } of subscriptions) {
    if (!matchesClient(match, client)) continue;
    names.push(...metrics);
    pushIntervalMs = Math.min(pushIntervalMs, intervalMs);
  }
  const metrics = names.includes(ALL_METRICS) ? [ALL_METRICS] : inJavaHashSetOrder(names);
  return {
    metrics,
    pushIntervalMs,
    subscriptionId: subscriptionIdOf(metrics, pushIntervalMs, client.client_instance_id),
  };
}

function matchesClient(match: Subscription['match'], client: ClientAttributes): boolean {
  for (const [attribute, matches] of match) {
    const value = client[attribute];
    if (value === null || !matches(value)) return false;
  }
  return true;
}

/** Computes the CRC-32C of the metrics and the interval, XORed with the Java hash code of the client instance id. */
export function subscriptionIdOf(metrics: readonly string[], pushIntervalMs: number, clientInstanceId: Uuid): number {
  const text = Buffer.from(`[${metrics.join(', ')}]${pushIntervalMs}`);
  const id = Buffer.from(clientInstanceId, 'base64url');
  const hash = id.readInt32BE(0) ^ id.readInt32BE(4) ^ id.readInt32BE(8) ^ id.readInt32BE(12);
  return crc32c(text, 0, text.length) ^ hash;
}
