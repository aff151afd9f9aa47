/**
 * The TLS state of a node's listeners, for incoming and outgoing connections. It is loaded at startup and replaced when
 * the dynamic configuration changes. Open connections keep the state with which they began.
 */
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { ConfigError } from '../../config/config-key.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { ClientTls, ServerTls } from '../../net/tls-context.ts';
import { validityProblem } from '../../security/tls/store-changes.ts';
import {
  assertCanReplace,
  hasSameSettings,
  type ListenerTls,
  loadListenerTls,
  type TlsListener,
} from './listener-tls.ts';

export interface NodeTlsOptions {
  readonly brokerConfig: DynamicBrokerConfig;
  readonly readFile: (path: string) => Buffer;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class NodeTls {
  readonly #options: NodeTlsOptions;
  readonly #listeners: readonly TlsListener[];
  readonly #loaded = new Map<string, ListenerTls>();
  /** The last reload. Reloads run one at a time and never reject. */
  #reloading: Promise<void> = Promise.resolve();
  #stored: ReadonlyMap<string, string> | null = null;

  constructor(options: NodeTlsOptions) {
    this.#options = options;
    const { listeners, controllerListenerNames, securityProtocols, interBrokerListenerName, isBroker } =
      options.brokerConfig.node;
    const bound = listeners.map(({ name }) => name);
    // A broker-only node connects to the controller listener without having it.
    this.#listeners = [...new Set([...bound, ...controllerListenerNames.slice(0, 1)])].flatMap((name) => {
      const securityProtocol = securityProtocols.get(name);
      if (securityProtocol !== 'SSL' && securityProtocol !== 'SASL_SSL') return [];
      const isInterBroker = isBroker && name === interBrokerListenerName;
      return [{ name, securityProtocol, isBound: bound.includes(name), isInterBroker }];
    });
  }

  /** Loads the stores of the static configuration. Rejects with ConfigError. */
  async start(): Promise<void> {
    const { brokerConfig, logger } = this.#options;
    for (const listener of this.#listeners) {
      const loaded = await this.#load(listener, brokerConfig.current);
      this.#use(listener, loaded);
      for (const warning of loaded.warnings) logger.warn(warning, { listener: listener.name });
    }
    if (this.#listeners.length > 0) brokerConfig.addResourceCheck((next, names) => this.#check(next, names));
    else if (brokerConfig.node.isSet('ssl.keystore.location') || brokerConfig.node.isSet('ssl.keystore.key')) {
      logger.warn('a key store is configured, but no listener uses SSL or SASL_SSL, so nothing is encrypted');
    }
  }

  /** Returns what a new incoming connection needs. The listener must use TLS. */
  serverOptions(listenerName: string): ServerTls {
    return this.#current(listenerName).server;
  }

  /**
   * Returns the `tls` field for a new connection to another node's listener, or undefined if that listener does not use
   * TLS. Call it for each connection, because the stores can be replaced.
   */
  clientOptions(listenerName: string): ClientTls | undefined {
    const securityProtocol = this.#options.brokerConfig.node.securityProtocols.get(listenerName);
    const usesTls = securityProtocol === 'SSL' || securityProtocol === 'SASL_SSL';
    return usesTls ? this.#current(listenerName).client : undefined;
  }

  /**
   * Applies the current settings. `stored` holds this node's dynamic configs and is a new object whenever one of them
   * was written, even with the same value. That is how an operator has a replaced file read again.
   */
  update(stored: ReadonlyMap<string, string>): void {
    if (this.#listeners.length === 0 || stored === this.#stored) return;
    // The configs that are found at startup were checked against their predecessors when they were set.
    const isChange = this.#stored !== null;
    this.#stored = stored;
    const settings = this.#options.brokerConfig.current;
    this.#reloading = this.#reloading.then(async () => {
      for (const listener of this.#listeners) {
        if (this.#isAffected(listener, settings, [...stored.keys()])) await this.#reload(listener, settings, isChange);
      }
    });
  }

  /** Resolves when the updates so far have been applied. */
  settled(): Promise<void> {
    return this.#reloading;
  }

  async #reload(listener: TlsListener, settings: BrokerSettings, isChange: boolean): Promise<void> {
    const { logger } = this.#options;
    const current = this.#current(listener.name);
    try {
      const next = await this.#load(listener, settings);
      if (hasSameSettings(current, settings) && isSameMaterial(next, current)) return;
      if (isChange) await assertCanReplace(listener, { current, next });
      this.#use(listener, next);
      logger.info('reloaded the TLS settings and stores', { listener: listener.name });
    } catch (error) {
      const cause = settings.provided.conceal(errorMessage(error));
      logger.error(`cannot apply the dynamic TLS settings, so the previous ones stay in use: ${cause}`, {
        listener: listener.name,
      });
    }
  }

  /** Rejects with ConfigError unless every listener can use `settings`, in which a request has set `names`. */
  async #check(settings: BrokerSettings, names: readonly string[]): Promise<void> {
    // A store that has become unreadable must not block unrelated changes.
    if (!names.some((name) => name.includes('ssl.'))) return;
    for (const listener of this.#listeners) {
      if (!this.#isAffected(listener, settings, names)) continue;
      const next = await this.#load(listener, settings);
      await assertCanReplace(listener, { current: this.#current(listener.name), next });
    }
  }

  #isAffected({ name }: TlsListener, settings: BrokerSettings, names: readonly string[]): boolean {
    const prefix = `listener.name.${name.toLowerCase()}.ssl.`;
    return names.some((set) => set.startsWith(prefix)) || !hasSameSettings(this.#current(name), settings);
  }

  async #load(listener: TlsListener, settings: BrokerSettings): Promise<ListenerTls> {
    try {
      return await loadListenerTls(listener, settings, this.#options.readFile);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const { provided } = settings;
      const isStatic = settings === this.#options.brokerConfig.node;
      throw new ConfigError(isStatic ? provided.conceal(error.message) : provided.concealFromClient(error.message));
    }
  }

  #use({ name }: TlsListener, loaded: ListenerTls): void {
    const { clock, logger } = this.#options;
    this.#loaded.set(name, loaded);
    const problem = validityProblem(loaded.material, clock.nowMs());
    if (problem === null) return;
    logger.warn(`the certificate ${problem}, so peers will reject it; replace the key store`, { listener: name });
  }

  #current(listenerName: string): ListenerTls {
    const loaded = this.#loaded.get(listenerName);
    if (loaded === undefined) throw new ConfigError(`This node has no TLS settings for listener ${listenerName}.`);
    return loaded;
  }
}

function isSameMaterial(a: ListenerTls, b: ListenerTls): boolean {
  const [first, second] = [a, b].map(({ material }) => JSON.stringify([material.chainPem, material.trustedPem]));
  return first === second;
}
