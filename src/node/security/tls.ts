/**
 * The TLS state of a node's listeners, for incoming and outgoing connections. It is loaded at startup and replaced when
 * the dynamic configuration changes. Open connections keep the state with which they began.
 *
 * A dynamic config can change which clients are trusted, and a restart must not undo such a change. A listener
 * therefore opens only after its dynamic configs have been applied. If such a change cannot be applied at startup, the
 * listener refuses all connections.
 */

import type { X509Certificate } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { blamedSettings, ConfigError, settingError } from '../../config/config-key.ts';
import { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { usesTls } from '../../config/listener-protocols.ts';
import type { ClientTls, ServerTls } from '../../net/tls-context.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import { validityProblem } from '../../security/tls/store-changes.ts';
import { allowsWeakCertificates } from '../../security/tls/tls-settings.ts';
import {
  assertCanReplace,
  hasSameSettings,
  type ListenerTls,
  loadListenerTls,
  type TlsListener,
} from './listener-tls.ts';
import { ignoredNamesOf, loggedConfigs } from './logged-configs.ts';

export interface NodeTlsOptions {
  readonly brokerConfig: DynamicBrokerConfig;
  readonly readFile: (path: string) => Buffer;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The effective settings, together with the dynamic configs from which they result. */
interface Update {
  readonly settings: BrokerSettings;
  /** The names of the node's stored dynamic configs. */
  readonly names: readonly string[];
  /** The stored configs that `settings` lacks, for example because a config provider failed. */
  readonly ignoredNames: readonly string[];
  /**
   * True for a change at run time, which must be compatible with the settings that it replaces. False for the configs
   * found at startup, which already passed that check when they were set.
   */
  readonly isChange: boolean;
}

/** Matches the unprefixed settings that decide which clients are accepted and which principal name they get. */
const TRUST_SETTING = /^ssl\.(truststore\.|client\.auth$|principal\.mapping\.rules$)/;

export class NodeTls {
  readonly #options: NodeTlsOptions;
  readonly #listeners: readonly TlsListener[];
  readonly #loaded = new Map<string, ListenerTls>();
  /** Each listener's state according to the static configuration. */
  readonly #configured = new Map<string, ListenerTls>();
  /** Resolves when the most recent reload has finished. Reloads run one at a time and never reject. */
  #reloading: Promise<void> = Promise.resolve();
  #stored: ReadonlyMap<string, string> | null = null;
  #quorum: MetadataQuorum | null = null;
  /** The names of the listeners that refuse all connections. */
  readonly #refusing = new Set<string>();

  constructor(options: NodeTlsOptions) {
    this.#options = options;
    const { listeners, controllerListenerNames, securityProtocols, interBrokerListenerName, isBroker } =
      options.brokerConfig.node;
    const bound = listeners.map(({ name }) => name);
    // A broker-only node does not bind the controller listener, but needs its settings to connect to controllers.
    this.#listeners = [...new Set([...bound, ...controllerListenerNames.slice(0, 1)])].flatMap((name) => {
      const securityProtocol = securityProtocols.get(name);
      if (securityProtocol !== 'SSL' && securityProtocol !== 'SASL_SSL') return [];
      const isInterBroker = isBroker && name === interBrokerListenerName;
      const isLenient = allowsWeakCertificates(options.brokerConfig.node.settings);
      return [
        { name, securityProtocol, isBound: bound.includes(name), isInterBroker, allowsWeakCertificates: isLenient },
      ];
    });
  }

  /** Loads the stores of the static configuration. Rejects with ConfigError. */
  async start(): Promise<void> {
    const { brokerConfig, logger } = this.#options;
    for (const listener of this.#listeners) {
      const loaded = await this.#load(listener, brokerConfig.current);
      this.#configured.set(listener.name, loaded);
      this.#use(listener, loaded);
      for (const warning of loaded.warnings) logger.warn(warning, { listener: listener.name });
    }
    const stores = (['ssl.keystore.location', 'ssl.keystore.key'] as const).filter((name) =>
      brokerConfig.node.isSet(name),
    );
    if (this.#listeners.length > 0) brokerConfig.addResourceCheck((next, names) => this.#check(next, names));
    else if (stores.length > 0) {
      logger.warn('a key store is configured, but no listener uses SSL or SASL_SSL, so nothing is encrypted', {
        names: stores,
      });
    }
  }

  /**
   * Applies the dynamic configs in the node's own metadata log to its controller listeners. Call it before those
   * listeners open. They cannot wait for the metadata to catch up, because the quorum needs them to elect a leader.
   */
  async follow(quorum: MetadataQuorum): Promise<void> {
    this.#quorum = quorum;
    const { node } = this.#options.brokerConfig;
    const listeners = this.#listeners.filter(({ name }) => node.controllerListenerNames.includes(name));
    if (listeners.length === 0) return;
    const configs = await loggedConfigs(quorum, node.nodeId);
    const logged = new DynamicBrokerConfig(node);
    logged.update(configs);
    this.#enqueue(listeners, updateOf(logged, configs.broker, false));
    await this.#reloading;
  }

  /** Returns what a new incoming connection needs, or null if it must be refused. The listener must use TLS. */
  serverOptions(listenerName: string): ServerTls | null {
    return this.#refusing.has(listenerName) ? null : this.#current(listenerName).server;
  }

  /** Returns a bound TLS listener's own certificate, and the one that it had before any dynamic config. */
  certificatesOf(listenerName: string): Record<'current' | 'configured', X509Certificate> {
    const own = ({ server }: ListenerTls): X509Certificate => server.context.certificates.own[0]!;
    return { current: own(this.#current(listenerName)), configured: own(this.#configured.get(listenerName)!) };
  }

  /**
   * Returns the `tls` field for a new connection to another node's listener, or undefined if that listener does not use
   * TLS. Call it for each connection, because the stores can be replaced.
   */
  clientOptions(listenerName: string): ClientTls | undefined {
    const securityProtocol = this.#options.brokerConfig.node.securityProtocols.get(listenerName);
    return securityProtocol !== undefined && usesTls(securityProtocol) ? this.#current(listenerName).client : undefined;
  }

  /**
   * Applies the current settings. `stored` holds this node's dynamic configs. It is a new object whenever any of those
   * configs is written, even if the value is unchanged. An operator can therefore reload a key store or trust store by
   * setting the same path again.
   */
  update(stored: ReadonlyMap<string, string>): void {
    if (this.#listeners.length === 0 || stored === this.#stored) return;
    // Until the node has caught up with the metadata log, its image may be older than the configs that `follow` has
    // applied, so the image is ignored.
    if (this.#quorum?.hasCaughtUp === false) return;
    const isChange = this.#stored !== null;
    this.#stored = stored;
    this.#enqueue(this.#listeners, updateOf(this.#options.brokerConfig, stored, isChange));
  }

  /** Resolves when the updates so far have been applied. */
  settled(): Promise<void> {
    return this.#reloading;
  }

  #enqueue(listeners: readonly TlsListener[], update: Update): void {
    this.#reloading = this.#reloading.then(async () => {
      for (const listener of listeners) {
        const isDue = this.#refusing.has(listener.name) || trustSettingsOf(listener, update.ignoredNames).length > 0;
        if (isDue || this.#isAffected(listener, update.settings, update.names)) await this.#reload(listener, update);
      }
    });
  }

  async #reload(listener: TlsListener, { settings, names, ignoredNames, isChange }: Update): Promise<void> {
    const { logger } = this.#options;
    const current = this.#current(listener.name);
    const isServing = isChange && !this.#refusing.has(listener.name);
    try {
      const [ignored] = trustSettingsOf(listener, ignoredNames);
      if (ignored !== undefined) throw new ConfigError(`The stored value of ${ignored} cannot be used.`);
      const next = await this.#load(listener, settings);
      const wasRefusing = this.#refusing.delete(listener.name);
      if (!wasRefusing && hasSameSettings(current, settings) && isSameMaterial(next, current)) return;
      if (isServing) await assertCanReplace(listener, { current, next });
      this.#use(listener, next);
      logger.info('reloaded the TLS settings and stores', { listener: listener.name });
    } catch (error) {
      if (!isServing && trustSettingsOf(listener, names).length > 0) this.#refusing.add(listener.name);
      const consequence = this.#refusing.has(listener.name)
        ? 'the listener refuses all connections until they are corrected or can be loaded after a restart'
        : 'the previous ones stay in use';
      const cause = settings.provided.conceal(errorMessage(error));
      logger.error(`cannot apply the dynamic TLS settings, so ${consequence}: ${cause}`, { listener: listener.name });
    }
  }

  /** Rejects with ConfigError unless every listener can use `settings`. `names` are the configs that changed. */
  async #check(settings: BrokerSettings, names: readonly string[]): Promise<void> {
    // The stores are checked only if the request sets a TLS config, so that an unreadable store does not block
    // unrelated changes.
    if (!names.some((name) => name.includes('ssl.'))) return;
    for (const listener of this.#listeners) {
      if (!this.#isAffected(listener, settings, names)) continue;
      const next = await this.#load(listener, settings);
      if (this.#refusing.has(listener.name)) continue;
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
      const message = isStatic ? provided.conceal(error.message) : provided.concealFromClient(error.message);
      // The original error is not attached as the cause, because it may hold a secret.
      throw settingError(message, ...blamedSettings(error));
    }
  }

  #use({ name }: TlsListener, loaded: ListenerTls): void {
    const { clock, logger } = this.#options;
    this.#loaded.set(name, loaded);
    const problem = validityProblem(loaded.material, clock.nowMs());
    if (problem === null) return;
    logger.warn(`the certificate ${problem}, so peers may reject it; replace the key store`, { listener: name });
  }

  #current(listenerName: string): ListenerTls {
    const loaded = this.#loaded.get(listenerName);
    if (loaded === undefined) throw new ConfigError(`This node has no TLS settings for listener ${listenerName}.`);
    return loaded;
  }
}

function updateOf(config: DynamicBrokerConfig, stored: ReadonlyMap<string, string>, isChange: boolean): Update {
  return {
    settings: config.current,
    names: [...stored.keys()],
    ignoredNames: ignoredNamesOf(config, stored),
    isChange,
  };
}

/** Returns those of `names` that decide which clients the listener accepts. */
function trustSettingsOf({ name, isBound }: TlsListener, names: readonly string[]): string[] {
  const prefix = `listener.name.${name.toLowerCase()}.`;
  return names.filter((set) => isBound && TRUST_SETTING.test(set.startsWith(prefix) ? set.slice(prefix.length) : set));
}

function isSameMaterial(a: ListenerTls, b: ListenerTls): boolean {
  const [first, second] = [a, b].map(({ material }) => JSON.stringify([material.chainPem, material.trustedPem]));
  return first === second;
}
