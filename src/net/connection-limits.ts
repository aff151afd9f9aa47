/**
 * Limits on the number and the creation rate of connections, per broker, listener and IP address (KIP-402, KIP-612).
 *
 * A new connection is first checked against the rate limits and then the count limits of the broker and the listener.
 * It waits if one of those is exceeded. It is then checked against the rate and count limits of its IP address, and is
 * closed if one of those is exceeded.
 *
 * If there are several listeners, the inter-broker listener is subject only to its own limits. Changes to the limits
 * take effect immediately.
 */
import type { Clock } from '../base/clock.ts';
import { type RateWindow, SampledRate } from '../metrics/sampled-rate.ts';
import { UsageTable } from '../metrics/usage-table.ts';

export interface CountAndRate {
  /** `max.connections` */
  readonly countMax: number;
  /** `max.connection.creation.rate`, per second */
  readonly ratePerSecondMax: number;
}

export interface ConnectionLimitSettings extends CountAndRate {
  /** The limits by listener name. A listener without an entry uses the broker's limits. */
  readonly listeners: ReadonlyMap<string, CountAndRate>;
  /** `max.connections.per.ip` */
  readonly countPerAddressMax: number;
  /** `max.connections.per.ip.overrides`, by address. */
  readonly countByAddressMax: ReadonlyMap<string, number>;
  /** Connection rate quotas by address, per second. The default quota has the key ''. */
  readonly rateByAddressMax: ReadonlyMap<string, number>;
}

export const unlimitedConnections: ConnectionLimitSettings = {
  countMax: Number.POSITIVE_INFINITY,
  ratePerSecondMax: Number.POSITIVE_INFINITY,
  listeners: new Map(),
  countPerAddressMax: Number.POSITIVE_INFINITY,
  countByAddressMax: new Map(),
  rateByAddressMax: new Map(),
};

/**
 * Why a connection is rejected, or null if it is admitted. A rejected connection is closed only after `delayMs`, so
 * that the client does not reconnect immediately.
 */
export type Refusal = { readonly reason: string; readonly delayMs: number } | null;

export interface ConnectionLimitsOptions {
  readonly settings: ConnectionLimitSettings;
  /** `quota.window.num`, `quota.window.size.seconds` */
  readonly window: RateWindow;
  /** `inter.broker.listener.name`, or null if there is only one listener. */
  readonly protectedListener: string | null;
  readonly clock: Clock;
}

export class ConnectionLimits {
  readonly #options: ConnectionLimitsOptions;
  #settings: ConnectionLimitSettings;
  #count = 0;
  readonly #countByListener = new Map<string, number>();
  readonly #countByAddress = new Map<string, number>();
  readonly #rate: SampledRate;
  readonly #rateByListener: UsageTable<SampledRate>;
  readonly #rateByAddress: UsageTable<SampledRate>;

  constructor(options: ConnectionLimitsOptions) {
    this.#options = options;
    this.#settings = options.settings;
    const newRate = () => new SampledRate(options.window);
    this.#rate = newRate();
    this.#rateByListener = new UsageTable(newRate);
    this.#rateByAddress = new UsageTable(newRate);
  }

  update(settings: ConnectionLimitSettings): void {
    this.#settings = settings;
  }

  /** Records a new connection and returns how long the rate limits delay it. */
  delayOf(listener: string): number {
    const nowMs = this.#nowMs();
    const ofListener = this.#ofListener(listener);
    const brokerMs = this.#isProtected(listener)
      ? 0
      : delayed(this.#rate, this.#settings.ratePerSecondMax, nowMs, this.#delayMsMax);
    const rate = this.#rateByListener.of(listener, nowMs);
    return Math.max(brokerMs, delayed(rate, ofListener.ratePerSecondMax, nowMs, this.#delayMsMax));
  }

  /**
   * Returns the `max.connections` limit that currently blocks new connections on this listener, or null if there is
   * capacity.
   */
  reachedLimit(listener: string): string | null {
    const { countMax } = this.#settings;
    const ofListener = this.#ofListener(listener).countMax;
    const inListener = this.#countByListener.get(listener) ?? 0;
    if (inListener >= ofListener) return `max.connections (${ofListener}) of the listener`;
    return !this.#isProtected(listener) && this.#count >= countMax ? `max.connections (${countMax})` : null;
  }

  /**
   * Applies the per-address limits; call it once `reachedLimit` is null. An admitted connection counts until `closed`
   * is called.
   */
  admit(listener: string, address: string): Refusal {
    const { countPerAddressMax, countByAddressMax } = this.#settings;
    const delayMs = this.#delayOfAddress(listener, address);
    if (delayMs > 0) return { reason: 'this address exceeded its connection_creation_rate quota', delayMs };
    const fromAddress = this.#countByAddress.get(address) ?? 0;
    const perAddress = countByAddressMax.get(address) ?? countPerAddressMax;
    if (fromAddress >= perAddress) return refused(`this address reached max.connections.per.ip (${perAddress})`);
    this.#count++;
    this.#countByListener.set(listener, (this.#countByListener.get(listener) ?? 0) + 1);
    this.#countByAddress.set(address, fromAddress + 1);
    return null;
  }

  closed(listener: string, address: string): void {
    this.#count--;
    this.#countByListener.set(listener, (this.#countByListener.get(listener) ?? 1) - 1);
    const count = (this.#countByAddress.get(address) ?? 1) - 1;
    if (count === 0) this.#countByAddress.delete(address);
    else this.#countByAddress.set(address, count);
  }

  /** Whether the broker exceeds a lowered `max.connections`, so that a connection of this listener must be closed. */
  isExceeded(listener: string): boolean {
    return this.#count > this.#settings.countMax && !this.#isProtected(listener);
  }

  /**
   * Applies the address's rate quota. A connection that this quota rejects does not count towards the rates of the
   * broker and the listener.
   */
  #delayOfAddress(listener: string, address: string): number {
    const { rateByAddressMax } = this.#settings;
    const limit = rateByAddressMax.get(address) ?? rateByAddressMax.get('');
    if (limit === undefined) return 0;
    const nowMs = this.#nowMs();
    const rate = this.#rateByAddress.of(address, nowMs);
    const delayMs = delayed(rate, limit, nowMs, this.#delayMsMax);
    if (delayMs === 0) return 0;
    rate.record(-1, nowMs);
    if (!this.#isProtected(listener)) this.#rate.record(-1, nowMs);
    this.#rateByListener.of(listener, nowMs).record(-1, nowMs);
    return delayMs;
  }

  #ofListener(listener: string): CountAndRate {
    return this.#settings.listeners.get(listener) ?? this.#settings;
  }

  #isProtected(listener: string): boolean {
    return listener === this.#options.protectedListener;
  }

  /** A delay never exceeds one quota window. */
  get #delayMsMax(): number {
    return this.#options.window.sampleMs;
  }

  #nowMs(): number {
    return Math.floor(this.#options.clock.monotonicMs());
  }
}

function delayed(rate: SampledRate, limit: number, nowMs: number, delayMsMax: number): number {
  rate.record(1, nowMs);
  return Math.min(rate.delayMs(limit, nowMs), delayMsMax);
}

function refused(reason: string): Refusal {
  return { reason, delayMs: 0 };
}
