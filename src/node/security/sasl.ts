/**
 * The server side of SASL on a node's listeners. The mechanisms are built at startup, and again when the dynamic
 * configuration changes `sasl.enabled.mechanisms` or a `sasl.jaas.config`. Open sessions are not affected by that.
 *
 * A dynamic config can remove a user, and a restart must not undo that. A listener therefore opens only after its dynamic
 * configs have been applied. If they cannot be applied at startup, the listener refuses all logins.
 */

import { errorMessage } from '../../base/error-text.ts';
import type { EventLog } from '../../base/event-log.ts';
import type { Logger } from '../../base/logger.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { ConfigError, settingError } from '../../config/config-key.ts';
import { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { usesSasl } from '../../config/listener-protocols.ts';
import { ListenerSettings } from '../../config/listener-settings.ts';
import { readFailure } from '../../config/sources/read-failure.ts';
import { isPresent } from '../../io/private-files.ts';
import type { MetricSource } from '../../metrics/metric-family.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import { OLD_CLIENTS_ENABLE } from '../../releases/old-clients/removed-versions.ts';
import { GssapiMechanisms } from '../../security/kerberos/gssapi-mechanisms.ts';
import { type JaasFile, jaasSettingName, parseJaasFile, withServerSectionOf } from '../../security/sasl/jaas.ts';
import { listenerMechanisms } from '../../security/sasl/listener-mechanisms.ts';
import { assertPinsApply, pinnedRegion } from '../../security/sasl/login-pins.ts';
import { LoginTerms } from '../../security/sasl/login-terms.ts';
import type { ServerMechanism } from '../../security/sasl/mechanism.ts';
import { nodeLoginOf } from '../../security/sasl/node-login.ts';
import { RepeatedNonces } from '../../security/sasl/repeated-nonce.ts';
import { SaslCounters, type SaslListener } from '../../security/sasl/sasl-session.ts';
import { allowsWeakCertificates } from '../../security/tls/tls-settings.ts';
import { decodeMetadataRecord } from '../../wire/record-framing.ts';
import type { UserScramCredentialRecord } from '../../wire/schema/user-scram-credential-record.ts';
import type { LastingStates } from '../lasting-states.ts';
import { oldClientRemedy, servesOldClients } from '../old-clients.ts';
import type { Platform } from '../platform.ts';
import { JwksEndpoints } from './jwks-endpoints.ts';
import { ignoredNamesOf, loggedConfigs } from './logged-configs.ts';
import { readSettingFile } from './setting-files.ts';
import { newDelegationTokens } from './tokens.ts';

export interface NodeSaslOptions {
  readonly brokerConfig: DynamicBrokerConfig;
  readonly platform: Platform;
  readonly logger: Logger;
  readonly lasting?: LastingStates;
  readonly events?: Pick<EventLog, 'report' | 'record'>;
}

type Mechanisms = ReadonlyMap<string, ServerMechanism>;
type Metadata = Pick<MetadataQuorum, 'image' | 'bootstrapRecords' | 'hasCaughtUp'>;

const JAAS_FILE = 'ottla.sasl.jaas.file';
/** Matches the dynamic settings that decide who can log in. */
const LOGIN_SETTING = /sasl\.(jaas\.config|enabled\.mechanisms|kerberos\.principal\.to\.local\.rules)$/;

export class NodeSasl {
  readonly #options: NodeSaslOptions;
  readonly #listenerNames: readonly string[];
  readonly #listeners = new Map<string, SaslListener>();
  readonly #mechanisms = new Map<string, Mechanisms>();
  /** The SASL settings that each listener's mechanisms were last built from, as `saslText` returns them. */
  readonly #applied = new Map<string, string>();
  /** Whether the dynamic configs from the committed metadata have been applied since the node started. */
  #isUpToDate = false;
  #jaasFile: JaasFile | null | undefined;
  #terms: LoginTerms | null = null;
  #jwks: JwksEndpoints | null = null;
  #gssapi: GssapiMechanisms | null = null;
  #metadata: Metadata | null = null;
  #bootstrapCredentials: readonly UserScramCredentialRecord[] | null = null;

  constructor(options: NodeSaslOptions) {
    const { brokerConfig } = options;
    this.#options = options;
    this.#listenerNames = brokerConfig.node.listeners
      .filter(({ securityProtocol }) => usesSasl(securityProtocol))
      .map(({ name }) => name);
  }

  /** The JAAS file, which is read once, or null if none is named. Throws ConfigError. */
  get jaasFile(): JaasFile | null {
    if (this.#jaasFile === undefined) this.#jaasFile = this.#readJaasFile();
    return this.#jaasFile;
  }

  /** Checks the static configuration and loads the JWKS. Rejects with ConfigError. */
  async start(): Promise<void> {
    const { brokerConfig, platform, logger } = this.#options;
    if (this.#listenerNames.length === 0) return this.#checkPins();

    this.#jwks = new JwksEndpoints(platform, logger, allowsWeakCertificates(brokerConfig.node.settings));
    const settings = brokerConfig.current;
    const terms = this.#options.lasting?.get(LoginTerms) ?? new LoginTerms();
    this.#terms = terms;
    const { node } = brokerConfig;
    const repeatedNonces = new RepeatedNonces({
      events: this.#options.events,
      setting: OLD_CLIENTS_ENABLE,
      // Current Linux distributions still ship such a librdkafka, so a broker with shortcuts accepts it in any profile.
      remedy: node.hasShortcuts || servesOldClients(node) ? null : oldClientRemedy(node),
    });

    for (const name of this.#listenerNames) {
      const mechanisms = this.#build(settings, name, (message) => logger.warn(message));
      const own = new ListenerSettings(settings, name);
      terms.hasTokenEndpoint ||= mechanisms.get('OAUTHBEARER')?.issuer !== undefined;
      terms.acceptsIam ||= [...mechanisms.values()].some(({ acceptsIam }) => acceptsIam);
      this.#mechanisms.set(name, mechanisms);
      this.#applied.set(name, saslText(settings, name));
      this.#listeners.set(name, {
        mechanisms: () => this.#mechanisms.get(name)!,
        nodeLogin: nodeLoginOf(settings, name),
        frameSizeMax: own.number('sasl.server.max.receive.size'),
        failureDelayMs: own.number('connection.failed.authentication.delay.ms'),
        servesOldClients: servesOldClients(node),
        repeatedNonces,
        counters: new SaslCounters(),
        terms,
        clock: platform.clock,
        timer: platform.timer,
      });
    }

    this.#checkPins();
    brokerConfig.addCheck((next) => this.#check(next));
    for (const name of unprefixedJaasNames(settings)) logger.warn(unprefixedProblem(name));
    this.#reviewJaasFile();

    await this.#jwks.load();
  }

  /** A controller may share its configuration with the brokers, which enforce the pins. */
  #checkPins(): void {
    const { node } = this.#options.brokerConfig;
    // A start without security must not load its code.
    if (![...node.settings.keys()].some((name) => name.includes('ottla.sasl.'))) return;
    const mechanisms = [...this.#mechanisms.values()].flatMap((byName) => [...byName.values()]);
    if (node.isBroker) assertPinsApply(node, mechanisms);
  }

  stop(): void {
    this.#jwks?.stop();
  }

  /** Sets the source of SCRAM credentials and delegation tokens. Call it before any listener opens. */
  follow(metadata: Metadata): void {
    this.#metadata = metadata;
  }

  /**
   * Applies the dynamic configs in the node's own metadata log to its controller listeners. Call it before those
   * listeners open. They cannot wait for the metadata to catch up, because the quorum needs them to elect a leader.
   */
  async applyLoggedConfigs(quorum: MetadataQuorum): Promise<void> {
    const { node } = this.#options.brokerConfig;
    const listeners = this.#listenerNames.filter((name) => node.controllerListenerNames.includes(name));
    if (listeners.length === 0) return;
    const configs = await loggedConfigs(quorum, node.nodeId);
    const logged = new DynamicBrokerConfig(node);
    logged.update(configs);
    for (const listener of listeners) this.#apply(listener, logged, configs.broker);
  }

  /** Returns undefined if the listener does not use SASL. */
  listener(name: string): SaslListener | undefined {
    return this.#listeners.get(name);
  }

  /** A user of PLAIN alone does not count, because giving it a stored credential is the usual way to move to SCRAM. */
  isStartupUser(userName: string): boolean {
    return [...this.#listeners.values()].some(({ mechanisms, nodeLogin }) => {
      const names = [...mechanisms()].flatMap(([name, { configuredUsers }]) =>
        configuredUsers?.has(userName) ? name : [],
      );
      if (nodeLogin !== undefined) return names.length > 0;
      return names.includes('PLAIN') && names.length > 1;
    });
  }

  /** Throws ConfigError unless every listener can use `settings`. */
  #check(settings: BrokerSettings): void {
    const { current } = this.#options.brokerConfig;
    const added = unprefixedJaasNames(settings).find(
      (name) => settings.settings.get(name) !== current.settings.get(name),
    );
    if (added !== undefined) throw new ConfigError(`${unprefixedProblem(added)}.`);
    for (const name of this.#listenerNames) {
      if (saslText(settings, name) !== saslText(current, name)) this.#build(settings, name, () => {});
    }
  }

  /** Applies the current settings. `stored` holds this node's dynamic configs. */
  update(stored: ReadonlyMap<string, string>): void {
    // Until the node has caught up, its image may be older than the configs that `applyLoggedConfigs` has applied.
    if (this.#metadata?.hasCaughtUp === false) return;
    for (const listener of this.#listenerNames) this.#apply(listener, this.#options.brokerConfig, stored);
    this.#isUpToDate = true;
  }

  #apply(listener: string, config: DynamicBrokerConfig, stored: ReadonlyMap<string, string>): void {
    const { logger } = this.#options;
    const settings = config.current;
    const ignored = ignoredNamesOf(config, stored).find((name) => affects(listener, name) && LOGIN_SETTING.test(name));
    const text = saslText(settings, listener) + (ignored ?? '');
    if (text === this.#applied.get(listener)) return;
    this.#applied.set(listener, text);
    try {
      if (ignored !== undefined) throw new ConfigError(`The stored value of ${ignored} cannot be used.`);
      const mechanisms = this.#build(settings, listener, (message) => logger.warn(message));
      this.#mechanisms.set(listener, mechanisms);
      logger.info('applied the dynamic SASL settings', { listener, mechanisms: [...mechanisms.keys()] });
    } catch (error) {
      if (!this.#isUpToDate) this.#mechanisms.set(listener, new Map());
      const consequence =
        this.#mechanisms.get(listener)?.size === 0
          ? 'the listener refuses all logins until they are corrected'
          : 'the previous ones stay in use';
      const cause = settings.provided.conceal(errorMessage(error));
      logger.error(`cannot apply the dynamic SASL settings, so ${consequence}: ${cause}`, { listener });
    }
  }

  readonly collect: MetricSource = (samples) => {
    for (const [listener, { counters }] of this.#listeners) {
      samples.add(
        'kafka_server_socket_server_metrics_successful_authentication_total',
        counters.successfulAuthentications,
        { listener },
      );
      samples.add('kafka_server_socket_server_metrics_failed_authentication_total', counters.failedAuthentications, {
        listener,
      });
      samples.add(
        'kafka_server_socket_server_metrics_successful_reauthentication_total',
        counters.successfulReauthentications,
        { listener },
      );
      samples.add(
        'kafka_server_socket_server_metrics_failed_reauthentication_total',
        counters.failedReauthentications,
        { listener },
      );
      samples.add('kafka_server_socket_server_metrics_expired_connections_killed_total', counters.expiredSessions, {
        listener,
      });
    }
  };

  #build(settings: BrokerSettings, listenerName: string, warn: (message: string) => void): Mechanisms {
    const { clock, random } = this.#options.platform;
    const tokens = newDelegationTokens(settings);
    return listenerMechanisms(settings, listenerName, {
      jaasFile: () => this.jaasFile,
      image: () => this.#metadata!.image,
      bootstrapCredentials: () => this.#readBootstrapCredentials(),
      tokens: (tokenId) => tokens.loginOf(this.#metadata!.image.delegationTokens.get(tokenId)),
      keysOf: (listener, module) => this.#jwks!.keysOf(listener, module).resolve,
      gssapi: (listener, module) => this.#gssapiMechanisms().build(listener, module),
      iam: { region: pinnedRegion(settings), terms: this.#terms!, events: this.#options.events, clock },
      warn,
      clock,
      random,
    });
  }

  #gssapiMechanisms(): GssapiMechanisms {
    const { platform, logger } = this.#options;
    this.#gssapi ??= new GssapiMechanisms({
      readFile: readSettingFile,
      listFiles: (directory) => platform.fileSystem.list(directory),
      exists: isPresent,
      clock: platform.clock,
      random: platform.random,
      warn: (message) => logger.warn(message),
    });
    return this.#gssapi;
  }

  #readBootstrapCredentials(): readonly UserScramCredentialRecord[] {
    this.#bootstrapCredentials ??= this.#metadata!.bootstrapRecords()
      .map(decodeMetadataRecord)
      .flatMap((record) => (record.type === 'UserScramCredentialRecord' ? [record.value] : []));
    return this.#bootstrapCredentials;
  }

  /** Warns if the JAAS file cannot be used. A listener that needs it has already failed. */
  #reviewJaasFile(): void {
    const { logger } = this.#options;
    try {
      void this.jaasFile;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      logger.warn(`the JAAS file is not used, because every listener has its own sasl.jaas.config: ${error.message}`);
    }
  }

  #readJaasFile(): JaasFile | null {
    const { brokerConfig } = this.#options;
    const path = brokerConfig.node.settings.get(JAAS_FILE)?.trim();
    if (!path) return null;
    let bytes: Buffer;
    try {
      bytes = readSettingFile(path);
    } catch (error) {
      throw settingError(
        `Cannot read the JAAS file ${path}. ${readFailure(error)} Correct its path in KAFKA_OPTS or ${JAAS_FILE}.`,
        JAAS_FILE,
      );
    }
    const file = parseJaasFile(bytes, path);
    const { membership, interBrokerListenerName } = brokerConfig.node;
    return membership === null ? file : withServerSectionOf(file, { from: interBrokerListenerName, to: 'controller' });
  }
}

/** The SASL settings that can affect a listener, in a form that can be compared. */
function saslText({ settings }: BrokerSettings, listenerName: string): string {
  return JSON.stringify([...settings].filter(([name]) => affects(listenerName, name)).sort());
}

function affects(listenerName: string, name: string): boolean {
  const prefix = `listener.name.${listenerName.toLowerCase()}.`;
  return name.startsWith('sasl.') || (name.startsWith(prefix) && name.includes('.sasl.'));
}

function unprefixedJaasNames({ settings }: BrokerSettings): string[] {
  return [...settings.keys()].filter((name) => /^(listener\.name\.[^.]+\.)?sasl\.jaas\.config$/.test(name));
}

function unprefixedProblem(name: string): string {
  return `${name} has no effect on a broker; name it ${jaasSettingName('<listener>', '<mechanism>')}`;
}
