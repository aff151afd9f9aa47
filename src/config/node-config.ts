/** The validated static configuration of one node. The settings are merged beforehand, in compose-settings.ts. */

import { isSamePath } from '../base/same-path.ts';
import { BrokerSettings } from './broker-settings.ts';
import {
  adviseOnExposure,
  adviseOnNames,
  adviseOnReplicas,
  adviseOnShareBounds,
  adviseOnValues,
  suggestionFor,
} from './checks/config-advice.ts';
import { checkSettings, checkTopology } from './checks/node-consistency.ts';
import { completeRequired, removeInvalid } from './checks/setting-checks.ts';
import { adviseOnUnusedSecurity } from './checks/unused-security.ts';
import { findKey, settingError } from './config-key.ts';
import { type ParsedValue, parseConfig, resolve } from './config-value.ts';
import type { StartTopic } from './containers/image-variables.ts';
import { checkRegistryVariables, registryAddresses } from './containers/registry-variables.ts';
import { checkAuthorizerSettings } from './definitions/authorizer-settings.ts';
import { brokerConfigs } from './definitions/broker-configs.ts';
import { type OttlaConfigName, ottlaConfigs } from './definitions/ottla-configs.ts';
import { checkSecurityNames } from './definitions/security-names.ts';
import { baseName, unknownNames } from './definitions/setting-names.ts';
import {
  type Endpoint,
  isLoopback,
  type Listener,
  listenerName,
  parseBootstrapServers,
  parseListeners,
  parseSecurityProtocol,
  parseSecurityProtocolMap,
  parseVoters,
  type QuorumVoter,
  type SecurityProtocol,
} from './listeners.ts';
import type { ConfigProviders } from './providers/config-providers.ts';
import { assertNoStaticLeak } from './providers/found-configs.ts';
import { type RegistrySettings, registrySettings } from './registry-settings.ts';
import type { ShortcutMode } from './shortcut-mode.ts';
import { type ComposedSettings, composeSettings, type NodeConfigSources } from './sources/compose-settings.ts';
import type { INTERNAL_REPLICATION_FACTORS, Profile } from './sources/developer-profile.ts';
import type { ConfigNote } from './sources/given-settings.ts';

export type { NodeConfigSources };
export type ProcessRole = 'broker' | 'controller';

/**
 * The settings that define a node's identity and listeners. If one is invalid, checks that depend on it are skipped.
 */
const TOPOLOGY =
  /^(process\.roles|(node|broker)\.id|controller\.quorum\.(voters|bootstrap\.servers))$|listener|protocol$/;

/** Reads and validates the sources. Throws a ConfigError that lists every problem. */
export function loadNodeConfig(sources: NodeConfigSources): NodeConfig {
  const composed = composeSettings(sources);
  const { given, settings, findings } = composed;
  if (composed.origins?.found.file) assertNoStaticLeak(composed.origins);
  const isIncomplete = completeRequired(composed);
  const hasTopology = !removeInvalid(composed).some((name) => TOPOLOGY.test(name));
  checkAuthorizerSettings(settings, findings);
  let config: NodeConfig | undefined;
  const construct = (): void => {
    config = new NodeConfig(composed);
  };
  if (!hasTopology || !findings.attempt(construct)) {
    checkSettings(
      new BrokerSettings(new Map([...PLACEHOLDERS, ...settings]), undefined, composed.emulated, composed.dataPath),
      findings,
    );
  }
  findings.throwProblems(() => [
    ...unknownNames(given.keys()).flatMap((name) => suggestionFor(given, name) ?? []),
    ...(isIncomplete ? [`For a single developer broker, remove ${given.get('process.roles')?.typed} instead.`] : []),
  ]);
  return config!;
}

/** Placeholder values for the required settings, so that the other settings can be checked without them. */
const PLACEHOLDERS = new Map([
  ['process.roles', 'broker'],
  ['node.id', '1'],
  ['controller.listener.names', 'CONTROLLER'],
]);

/** A listener and its bind addresses. In the developer profile, `localhost` binds both 127.0.0.1 and ::1. */
export interface BoundListener extends Listener {
  /** An empty list means all interfaces, both IPv4 and IPv6. */
  readonly bindAddresses: readonly string[];
  /** The address to bind if the listener's host is not an address of this machine. */
  readonly fallbackAddress?: string | undefined;
  /** Whether ::1 is bound too, as an alias of 127.0.0.1. */
  readonly hasLoopbackAlias?: boolean;
}

export class NodeConfig extends BrokerSettings {
  readonly profile: Profile;
  readonly nodeId: number;
  readonly processRoles: ReadonlySet<ProcessRole>;
  readonly isBroker: boolean;
  readonly isController: boolean;
  /** All listeners of this node, including those in `controllerListeners`. */
  readonly listeners: readonly BoundListener[];
  /** Listeners that clients may use. */
  readonly brokerListeners: readonly BoundListener[];
  readonly controllerListeners: readonly BoundListener[];
  /** The addresses advertised to clients and brokers. The node fills in an empty host or a port of 0 after binding. */
  readonly advertisedBrokerListeners: readonly Listener[];
  readonly advertisedControllerListeners: readonly Listener[];
  /** If false, a node with the developer profile advertises the address that the client connected to. */
  readonly advertisedListenersConfigured: boolean;
  /** Whether a front end chose the host of the broker listeners, and not the user. */
  readonly hasDefaultHost: boolean;
  readonly controllerListenerNames: readonly string[];
  readonly securityProtocols: ReadonlyMap<string, SecurityProtocol>;
  readonly interBrokerListenerName: string;
  readonly quorumVoters: readonly QuorumVoter[];
  readonly quorumBootstrapServers: readonly Endpoint[];
  readonly logDirs: readonly string[];
  readonly metadataLogDir: string;
  /** The address of the metrics and health endpoints, or null if they are disabled. */
  readonly metricsEndpoint: Endpoint | null;
  /** The configured names under which HTTP clients may reach this node, in lower case. */
  readonly httpHostNames: readonly string[];
  /** The names of the listeners that also serve the HTTP API. */
  readonly httpListenerNames: ReadonlySet<string>;
  readonly registry: RegistrySettings;
  /** The schema registry's second port as a copy of the client listener, or null if there is none. */
  readonly registryListener: BoundListener | null;
  /** The names that the schema registry accepts in the Host header besides `httpHostNames`. */
  readonly registryHostNames: readonly string[];
  /** `ottla.reset.enable` */
  readonly isResetEnabled: boolean;
  readonly isGcTuningEnabled: boolean;
  /** `ottla.fetch.max.wait.ms`, which is infinite if there is no cap. */
  readonly fetchWaitCapMs: number;
  readonly isFastRejoinEnabled: boolean;
  /** Whether the node spares clients the waits and transient errors of Kafka: `ottla.shortcuts.enable`. */
  readonly hasShortcuts: boolean;
  /** Whether the election timeout is the developer profile's short default, rather than the user's or Kafka's. */
  readonly hasShortElectionTimeout: boolean;
  /** Whether a new topic, partition or ACL can be used at once: `ottla.instant.visibility.enable`. */
  readonly hasInstantVisibility: boolean;
  readonly isExplainLogEnabled: boolean;
  /** The maximum numbers of groups and committed offsets in a metrics scrape. */
  readonly groupMetricsLimits: { readonly groups: number; readonly offsets: number };
  /** `ottla.ephemeral.max.bytes`, or null to derive the limit from the available memory. */
  readonly ephemeralMaxBytes: number | null;
  /** The number of brokers in the local cluster, including this one. */
  readonly clusterSize: number;
  readonly membership: ComposedSettings['membership'];
  readonly zooKeeperSettings: ComposedSettings['zooKeeperSettings'];
  /** Whether the configuration describes a whole cluster of one node. Other nodes can still join it. */
  readonly isSingleNode: boolean;
  /** The names that are set but unknown. As in Kafka, they only cause a warning. */
  readonly unknownNames: readonly string[];
  /** The settings that are accepted but have no effect in Ottla. They are logged once at startup. */
  readonly ignoredNames: readonly string[];

  /** The messages to log at startup. */
  readonly notes: readonly ConfigNote[];
  /** The listener that clients on this machine should connect to. Null means the first listener. */
  readonly clientListenerName: string | null;
  /** `ottla.log.level`, in upper case. */
  readonly logLevel: string;
  /** The cluster ID and the initial topics come from the container images' environment variables. */
  readonly clusterId: string | undefined;
  readonly topics: readonly StartTopic[];
  /** The config providers that the static configuration declares. Dynamic configs can use them too. */
  readonly providers: ConfigProviders;
  /** Which settings and directories Ottla only found. */
  readonly origins: ComposedSettings['origins'];

  /**
   * Call `loadNodeConfig` rather than this constructor. The constructor records problems in `findings`, and throws only
   * if validation cannot continue.
   */
  constructor({ settings, given, profile, clusterSize, findings, ...composed }: ComposedSettings) {
    super(withNodeIdSynonym(settings), composed.provided, composed.emulated, composed.dataPath);
    this.providers = composed.providers;
    this.origins = composed.origins;
    this.membership = composed.membership;
    this.zooKeeperSettings = composed.zooKeeperSettings;
    this.profile = profile;
    this.notes = findings.notes;
    this.clientListenerName = composed.clientListenerName;
    this.hasDefaultHost = composed.hasDefaultHost;
    this.clusterId = composed.clusterId;
    this.topics = composed.topics;
    this.logLevel = String(resolve(ottlaConfigs, 'ottla.log.level', this.settings).value).toUpperCase();
    ({ unknown: this.unknownNames, ignored: this.ignoredNames } = adviseOnNames(this, given, findings));

    this.nodeId = this.number('node.id');
    this.processRoles = new Set(this.list('process.roles') as ProcessRole[]); // validation allows only these values
    this.isBroker = this.processRoles.has('broker');
    this.isController = this.processRoles.has('controller');

    this.controllerListenerNames = this.list('controller.listener.names').map((name) => name.toUpperCase());
    this.securityProtocols = this.#effectiveSecurityProtocols();
    this.listeners = parseListeners(this.list('listeners'), this.securityProtocols, { distinctPorts: true }).map(
      (listener) => ({ ...listener, bindAddresses: bindAddresses(listener, profile) }),
    );
    findings.attempt(() => this.#assertListenerSettings());

    this.quorumVoters = parseVoters(this.list('controller.quorum.voters'));
    this.quorumBootstrapServers = parseBootstrapServers(this.list('controller.quorum.bootstrap.servers'));
    const isWholeCluster =
      this.isController &&
      this.membership === null &&
      this.quorumVoters.length <= 1 &&
      this.quorumBootstrapServers.length <= 1;

    // --host does not apply to the controller listener, because other brokers may rely on its address and it must not
    // be exposed more widely. However, a configuration written for a container may give that listener the container's
    // host name, which cannot be bound outside the container. In a single-node cluster no other node connects to the
    // listener, so it may fall back to loopback.
    const fallback = composed.hasHostFlag && this.isBroker && isWholeCluster ? { fallbackAddress: '127.0.0.1' } : {};
    this.controllerListeners = this.listeners
      .filter((listener) => this.#isControllerListener(listener))
      .map((listener) => ({ ...listener, ...fallback }));
    this.brokerListeners = this.listeners.filter((listener) => !this.#isControllerListener(listener));

    const advertised = this.listOrNull('advertised.listeners');
    this.advertisedListenersConfigured = advertised !== null;
    const advertisedListeners =
      advertised === null
        ? this.listeners
        : parseListeners(advertised, this.securityProtocols, { distinctPorts: false });
    this.advertisedBrokerListeners = advertisedListeners.filter((listener) => !this.#isControllerListener(listener));
    // A controller listener on 0.0.0.0 that has no advertised address is advertised with this machine's host name.
    const bound = this.controllerListeners.map((listener) =>
      listener.host === '0.0.0.0' ? { ...listener, host: '' } : listener,
    );
    this.advertisedControllerListeners = this.controllerListenerNames.flatMap((name) => {
      const candidates = advertised === null ? bound : [...advertisedListeners, ...bound];
      const found = candidates.find((listener) => listener.name === name);
      return found === undefined ? [] : [found];
    });
    this.interBrokerListenerName = this.#interBrokerListenerName();

    this.logDirs = this.listOrNull('log.dirs') ?? this.list('log.dir');
    const metadataLogDir = this.textOrNull('metadata.log.dir') ?? this.logDirs[0]!;
    this.metadataLogDir = this.logDirs.find((each) => isSamePath(each, metadataLogDir)) ?? metadataLogDir;

    this.metricsEndpoint = this.#metricsEndpoint();
    this.httpHostNames = this.#httpHostNames();
    this.httpListenerNames = this.#httpListenerNames();

    this.registry = registrySettings(this.settings);
    const { port } = this.registry;
    const variables = composed.registryVariables;
    const client = this.brokerListeners.find(({ name }) => name === this.clientListenerName) ?? this.brokerListeners[0];
    if (client !== undefined) checkRegistryVariables(variables, client, findings);
    this.registryListener =
      port === null || client === undefined
        ? null
        : { ...client, port, bindAddresses: registryAddresses(variables, client.bindAddresses) };
    this.registryHostNames = variables.hostNames;

    this.isResetEnabled = resolve(ottlaConfigs, 'ottla.reset.enable', this.settings).value === true;
    this.isGcTuningEnabled = resolve(ottlaConfigs, 'ottla.gc.tuning.enable', this.settings).value === true;
    this.isExplainLogEnabled = resolve(ottlaConfigs, 'ottla.explain.log.enable', this.settings).value === true;
    this.hasShortcuts = resolve(ottlaConfigs, 'ottla.shortcuts.enable', this.settings).value === true;
    const electionTimeout = 'controller.quorum.election.timeout.ms';
    this.hasShortElectionTimeout = settings.has(electionTimeout) && !given.has(electionTimeout);
    const visibility = resolve(ottlaConfigs, 'ottla.instant.visibility.enable', this.settings).value;
    this.hasInstantVisibility = visibility === null ? this.hasShortcuts : visibility === true;
    this.isFastRejoinEnabled = resolve(ottlaConfigs, 'ottla.fast.rejoin.enable', this.settings).value === true;
    this.fetchWaitCapMs = Number(resolve(ottlaConfigs, 'ottla.fetch.max.wait.ms', this.settings).value) || Infinity;
    this.groupMetricsLimits = {
      groups: Number(resolve(ottlaConfigs, 'ottla.metrics.max.groups', this.settings).value),
      offsets: Number(resolve(ottlaConfigs, 'ottla.metrics.max.group.offsets', this.settings).value),
    };
    const ephemeralMaxBytes = resolve(ottlaConfigs, 'ottla.ephemeral.max.bytes', this.settings).value;
    this.ephemeralMaxBytes = ephemeralMaxBytes === null ? null : Number(ephemeralMaxBytes);

    this.clusterSize = clusterSize;
    this.isSingleNode = this.isBroker && isWholeCluster && clusterSize <= 1;

    checkTopology(this, findings);
    checkSecurityNames(this, given, findings);
    adviseOnValues(given, findings);
    adviseOnShareBounds(this, findings);
    adviseOnExposure(this, findings);
    adviseOnUnusedSecurity(this.settings, given, findings);
    if (this.isBroker && (clusterSize > 1 || isWholeCluster)) adviseOnReplicas(this, given, clusterSize, findings);
  }

  get shortcutMode(): ShortcutMode {
    if (this.hasShortcuts) return 'true';
    return this.hasInstantVisibility ? 'minimal' : 'false';
  }

  /** Whether the shortcuts apply that only the developer profile has. */
  get hasDeveloperShortcuts(): boolean {
    return this.hasShortcuts && this.profile === 'developer';
  }

  /** A cluster that formed at the ZooKeeper stand-in may have a single broker, so its default is at most its size. */
  internalReplicas(name: (typeof INTERNAL_REPLICATION_FACTORS)[number]): number {
    return Math.min(this.number(name), (!this.isSet(name) && this.membership?.brokerCount()) || Infinity);
  }

  /** Validates the per-listener settings, `listener.name.<listener>.<key>`. */
  #assertListenerSettings(): void {
    const prefixes = this.listeners.map(({ name }) => `listener.name.${name.toLowerCase()}.`);
    for (const [name, text] of this.settings) {
      const base = baseName(name);
      const configKey = findKey(brokerConfigs, base);
      if (configKey !== undefined && prefixes.some((prefix) => name.startsWith(prefix))) {
        parseConfig(base, configKey, text);
      }
    }
  }

  #isControllerListener(listener: Listener): boolean {
    return this.controllerListenerNames.includes(listener.name);
  }

  /** Controller listeners default to PLAINTEXT if the protocol map is not set and no listener uses SSL or SASL. */
  #effectiveSecurityProtocols(): Map<string, SecurityProtocol> {
    const map = parseSecurityProtocolMap(this.text('listener.security.protocol.map'));
    if (this.isSet('listener.security.protocol.map')) return map;
    const isSecure = (name: string) => name === 'SSL' || name.startsWith('SASL_');
    if ([...this.controllerListenerNames, ...this.list('listeners').map(listenerName)].some(isSecure)) return map;
    for (const name of this.controllerListenerNames) {
      map.getOrInsert(name, 'PLAINTEXT');
    }
    return map;
  }

  #interBrokerListenerName(): string {
    const named = this.textOrNull('inter.broker.listener.name');
    if (named === null) {
      return parseSecurityProtocol(this.text('security.inter.broker.protocol'), 'security.inter.broker.protocol');
    }
    if (this.isSet('security.inter.broker.protocol')) {
      throw settingError(
        'inter.broker.listener.name and security.inter.broker.protocol are both set. Remove one of them.',
        'inter.broker.listener.name',
        'security.inter.broker.protocol',
      );
    }
    if (named === '')
      throw settingError(
        'inter.broker.listener.name is empty. Name a listener, or remove the setting.',
        'inter.broker.listener.name',
      );
    const name = named.toUpperCase();
    if (!this.securityProtocols.has(name)) {
      throw settingError(
        `inter.broker.listener.name is ${name}, which has no security protocol. Add it to listener.security.protocol.map.`,
        'inter.broker.listener.name',
        'listener.security.protocol.map',
      );
    }
    return name;
  }

  /** Faults and events are powers that a Kafka client does not have, so by default only this machine gets them. */
  #httpListenerNames(): Set<string> {
    const isEnabled = resolve(ottlaConfigs, 'ottla.http.enable', this.settings).value;
    const isDefault = ({ bindAddresses }: BoundListener): boolean =>
      this.profile === 'developer' && bindAddresses.length > 0 && bindAddresses.every(isLoopback);
    return new Set(this.brokerListeners.filter((listener) => isEnabled ?? isDefault(listener)).map(({ name }) => name));
  }

  #httpHostNames(): string[] {
    const { value } = resolve(ottlaConfigs, 'ottla.http.allowed.hosts', this.settings);
    // A name is often copied from a URL together with its port.
    const allowed = (Array.isArray(value) ? value : []).map((name) => name.replace(/:\d+$/, ''));
    const listeners = [
      ...this.brokerListeners,
      ...this.advertisedBrokerListeners,
      ...this.advertisedControllerListeners,
    ];
    return [...allowed, ...listeners.map(({ host }) => host)].map((name) => name.toLowerCase());
  }

  #metricsEndpoint(): Endpoint | null {
    const parsed = (name: OttlaConfigName): ParsedValue => resolve(ottlaConfigs, name, this.settings);
    const port = parsed('ottla.metrics.port').value;
    const host = parsed('ottla.metrics.host').value;
    return typeof port === 'number' && typeof host === 'string' ? { host, port } : null;
  }
}

/** `broker.id` and `node.id` are synonyms, so setting one sets the other. */
function withNodeIdSynonym(settings: ReadonlyMap<string, string>): Map<string, string> {
  const copy = new Map(settings);
  const nodeId = copy.get('node.id');
  const brokerId = copy.get('broker.id');
  if (brokerId === undefined && nodeId !== undefined) copy.set('broker.id', nodeId);
  if (nodeId === undefined && brokerId !== undefined) copy.set('node.id', brokerId);
  return copy;
}

function bindAddresses(listener: Listener, profile: Profile): readonly string[] {
  if (listener.host === '') return [];
  // Depending on the machine, clients resolve `localhost` to either 127.0.0.1 or ::1.
  if (profile === 'developer' && listener.host === 'localhost') return ['127.0.0.1', '::1'];
  return [listener.host];
}
