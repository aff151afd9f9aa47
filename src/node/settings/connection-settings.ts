/**
 * Maps the current settings and client quotas to connection limits. A per-host limit may name its host by a host name.
 * Such a limit applies only once the name has been resolved, and the lookup starts when the name first appears.
 * A failed lookup is retried whenever settings or quotas change.
 */

import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { ClientQuotaImage, MetadataImage } from '../../metadata/metadata-image.ts';
import { type ConnectionLimitSettings, ConnectionLimits, type CountAndRate } from '../../net/connection-limits.ts';
import { addressOf, literalAddress } from '../../net/host-lookup.ts';
import type { SocketServer } from '../../net/socket-server.ts';

const MS_PER_SECOND = 1000;
/** The client quota key for the connection rate, and the entity name of the default quota for all addresses. */
const CONNECTION_RATE = 'connection_creation_rate';
const EVERY_ADDRESS = '';

type Quotas = MetadataImage['clientQuotas'];

interface Limited {
  readonly limits: ConnectionLimits;
  readonly listeners: readonly string[];
  server: SocketServer | null;
}

export class ConnectionSettings {
  readonly #config: DynamicBrokerConfig;
  readonly #limited: Limited[] = [];
  readonly #logger: Logger;
  readonly #addresses = new Map<string, string>();
  #quotas: Quotas = new Map();

  constructor(config: DynamicBrokerConfig, logger: Logger) {
    this.#config = config;
    this.#logger = logger;
  }

  /** Creates the limits for a server with these listeners. Call `attachServer` once the server exists. */
  newLimits(listeners: readonly string[], clock: Clock): ConnectionLimits {
    const { current, node } = this.#config;
    const limits = new ConnectionLimits({
      settings: this.#settings(listeners),
      window: {
        sampleCount: current.number('quota.window.num'),
        sampleMs: current.number('quota.window.size.seconds') * MS_PER_SECOND,
      },
      protectedListener: listeners.length > 1 ? node.interBrokerListenerName : null,
      clock,
    });
    this.#limited.push({ limits, listeners, server: null });
    void this.#resolveHosts();
    return limits;
  }

  attachServer(limits: ConnectionLimits, server: SocketServer): void {
    for (const limited of this.#limited) if (limited.limits === limits) limited.server = server;
  }

  /** Applies the current settings and the image's client quotas. */
  update({ clientQuotas }: MetadataImage): void {
    this.#quotas = clientQuotas;
    this.#apply();
    void this.#resolveHosts();
  }

  #apply(): void {
    for (const { limits, listeners, server } of this.#limited) {
      limits.update(this.#settings(listeners));
      server?.limitsChanged();
    }
  }

  /** Never rejects. */
  async #resolveHosts(): Promise<void> {
    const hosts = [...overrides(this.#config.current).keys(), ...[...this.#quotas.values()].flatMap(hostOf)];
    const unknown = hosts.filter((host) => this.#addressOf(host) === undefined && host !== EVERY_ADDRESS);
    if (unknown.length === 0) return;
    const resolveHost = async (host: string): Promise<void> => {
      const address = await addressOf(host);
      if (address !== null) this.#addresses.set(host, address);
      else
        this.#logger.warn('could not resolve a host name, so its per-host connection limit is not applied', { host });
    };
    await Promise.all(unknown.map(resolveHost));
    this.#apply();
  }

  #addressOf(host: string): string | undefined {
    return literalAddress(host) ?? this.#addresses.get(host);
  }

  #settings(listeners: readonly string[]): ConnectionLimitSettings {
    const { current } = this.#config;
    const rateByAddressMax = new Map<string, number>();
    for (const quota of this.#quotas.values()) {
      const rate = quota.values.get(CONNECTION_RATE);
      for (const host of hostOf(quota)) {
        const address = host === EVERY_ADDRESS ? EVERY_ADDRESS : this.#addressOf(host);
        if (rate !== undefined && address !== undefined) rateByAddressMax.set(address, rate);
      }
    }
    const countByAddressMax = new Map<string, number>();
    for (const [host, count] of overrides(current)) {
      const address = this.#addressOf(host);
      if (address !== undefined) countByAddressMax.set(address, count);
    }
    return {
      countMax: current.number('max.connections'),
      ratePerSecondMax: current.number('max.connection.creation.rate'),
      listeners: new Map(listeners.map((name) => [name, listenerLimits(current, name)])),
      countPerAddressMax: current.number('max.connections.per.ip'),
      countByAddressMax,
      rateByAddressMax,
    };
  }
}

/** Returns a listener's limits. A setting with the prefix `listener.name.<name>.` overrides the broker-wide one. */
function listenerLimits(settings: BrokerSettings, listener: string): CountAndRate {
  const numberOf = (name: 'max.connections' | 'max.connection.creation.rate'): number => {
    const own = settings.settings.get(`listener.name.${listener.toLowerCase()}.${name}`);
    return own === undefined ? settings.number(name) : Number(own);
  };
  return { countMax: numberOf('max.connections'), ratePerSecondMax: numberOf('max.connection.creation.rate') };
}

/** Parses `max.connections.per.ip.overrides`, a comma-separated list of host:count that is already validated. */
function overrides(settings: BrokerSettings): Map<string, number> {
  const entries = settings.text('max.connections.per.ip.overrides').split(',');
  return new Map(
    entries
      .map((entry) => entry.trim())
      .filter((entry) => entry !== '')
      .map((entry) => {
        const colon = entry.lastIndexOf(':');
        return [entry.slice(0, colon).trim(), Number(entry.slice(colon + 1))];
      }),
  );
}

function hostOf({ entity }: ClientQuotaImage): string[] {
  return entity.flatMap(({ entityType, entityName }) => (entityType === 'ip' ? [entityName ?? EVERY_ADDRESS] : []));
}
