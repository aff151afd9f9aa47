/**
 * Derives `listeners` from `advertised.listeners` if only the advertised listeners are set. It also applies `--host`,
 * `--port` and `--advertise` to both settings.
 */
import { elementsOf } from '../config-value.ts';
import {
  type Endpoint,
  formatListener,
  isLoopback,
  isWildcardAddress,
  type NamedEndpoint,
  parseEndpoint,
  splitListener,
} from '../listeners.ts';
import { DEFAULT_HOST, DEFAULT_PORT, type Profile } from './developer-profile.ts';
import type { ConfigFindings, GivenSettings } from './given-settings.ts';

export interface ListenerFlags {
  /** Applies to every listener except the controller listeners. */
  readonly host?: string | null;
  /** Applies to the client listener. */
  readonly port?: number | null;
  readonly advertise?: Endpoint | null;
}

export interface ListenerContext {
  readonly given: GivenSettings;
  /** The settings including the profile's defaults. The map is modified in place. */
  readonly settings: Map<string, string>;
  readonly profile: Profile;
  readonly findings: ConfigFindings;
}

/** The values of `listeners` and `advertised.listeners` at one step. A step that changes a list replaces it. */
interface Addresses {
  readonly listeners: readonly NamedEndpoint[];
  readonly advertised: readonly NamedEndpoint[] | null;
  readonly isBrokerListener: (listener: NamedEndpoint) => boolean;
}

/** Returns the name of the listener that clients on this machine should connect to, or null if there is none. */
export function applyListenerFlags(context: ListenerContext, flags: ListenerFlags): string | null {
  const { given, settings, findings } = context;
  const advertised = read(settings.get('advertised.listeners'));
  const configured = read(settings.get('listeners') ?? `PLAINTEXT://:${DEFAULT_PORT}`);
  // Malformed listeners are reported later, by validation.
  if (configured === null || (advertised === null && settings.has('advertised.listeners'))) return null;
  let addresses = addressesBeforeFlags(context, { configured, advertised });

  const brokerListeners = addresses.listeners.filter(addresses.isBrokerListener);
  const local = brokerListeners.filter((listener) => isLoopback(advertisedAs(addresses, listener).host));
  const candidates = local.length > 0 ? local : brokerListeners;
  const interBroker = settings.get('inter.broker.listener.name')?.trim().toUpperCase();
  const client = candidates.find(({ name }) => name !== interBroker) ?? candidates[0];
  if (client === undefined) {
    if ((flags.port ?? flags.advertise ?? null) !== null)
      findings.problem('--port and --advertise are for the client listener, and this node has none.', []);
    return null;
  }

  const { host, port, advertise } = effectiveFlags(context, flags);
  if (port !== null) addresses = withPort(context, addresses, client, port);
  if (host !== null) addresses = withHost(context, addresses, host);
  if (advertise !== null && given.get('advertised.listeners')?.source !== 'override')
    addresses = withAdvertised(addresses, { name: client.name, ...advertise });

  // A setting that no flag changed keeps its original text, which DescribeConfigs shows.
  if (addresses.listeners !== configured) settings.set('listeners', addresses.listeners.map(formatListener).join(','));
  if (addresses.advertised !== null && (host ?? port ?? advertise) !== null)
    settings.set('advertised.listeners', addresses.advertised.map(formatListener).join(','));
  setDefaultInterBrokerListener(context, addresses, client);

  if (host === null) warnOfLoopbackListeners(context, addresses);
  if (advertise === null) warnOfForeignHosts(context, addresses, { brokerListeners, client, port });

  // If the user set `listeners` and gave neither --port nor --advertise, the user's order decides: the first candidate
  // is returned, even if it is the inter-broker listener.
  return ((port ?? advertise) === null && given.has('listeners') ? candidates[0]! : client).name;
}

/** Derives the listeners from the advertised ones, if a deployment sets only those. */
function addressesBeforeFlags(
  context: ListenerContext,
  { configured, advertised }: { configured: readonly NamedEndpoint[]; advertised: readonly NamedEndpoint[] | null },
): Addresses {
  const { given, settings } = context;
  const controllerNames = elementsOf(settings.get('controller.listener.names') ?? '').map((name) => name.toUpperCase());
  const isBrokerListener = ({ name }: NamedEndpoint): boolean => !controllerNames.includes(name);

  let listeners = configured;
  if (
    advertised !== null &&
    isAdvertisedByDeployment(given) &&
    !given.has('listeners') &&
    !keepsDefault(context, advertised)
  ) {
    listeners = [...advertised, ...ownVoterListener(settings, controllerNames, advertised)].map((listener) => ({
      ...listener,
      host: isLoopback(listener.host) ? listener.host : DEFAULT_HOST,
    }));
  }
  return { listeners, advertised, isBrokerListener };
}

function effectiveFlags({ given, findings }: ListenerContext, flags: ListenerFlags): Required<ListenerFlags> {
  const { host = null, port = null, advertise = null } = flags;
  if (given.get('listeners')?.source === 'override' && (host ?? port) !== null) {
    findings.warn('--host and --port are ignored, because --override listeners is given');
    return { host: null, port: null, advertise };
  }
  return { host, port, advertise };
}

function withPort({ given }: ListenerContext, addresses: Addresses, client: NamedEndpoint, port: number): Addresses {
  // An advertised port that differs from the listening port implies a port mapping, and is left unchanged. If the two
  // ports are equal, --port changes both.
  const follows = (listener: NamedEndpoint): boolean => listener.name === client.name && listener.port === client.port;
  const moved = (listener: NamedEndpoint): NamedEndpoint => (follows(listener) ? { ...listener, port } : listener);

  let { advertised } = addresses;
  if (isAdvertisedByDeployment(given)) advertised = advertised?.map(moved) ?? null;
  return { ...addresses, listeners: addresses.listeners.map(moved), advertised };
}

function withHost({ profile }: ListenerContext, addresses: Addresses, host: string): Addresses {
  let { advertised } = addresses;
  // Kafka does not allow advertising a wildcard address, so keep advertising the previous addresses.
  if (profile === 'kafka' && isWildcardAddress(host)) advertised ??= dialable(addresses);

  const listeners = addresses.listeners.map((each) => (addresses.isBrokerListener(each) ? { ...each, host } : each));
  return { ...addresses, listeners, advertised };
}

function withAdvertised(addresses: Addresses, own: NamedEndpoint): Addresses {
  const others = addresses.advertised ?? dialable(addresses);
  const advertised = others.some(({ name }) => name === own.name)
    ? others.map((each) => (each.name === own.name ? own : each))
    : [...others, own];
  return { ...addresses, advertised };
}

function setDefaultInterBrokerListener(
  { settings, profile }: ListenerContext,
  { listeners, advertised, isBrokerListener }: Addresses,
  client: NamedEndpoint,
): void {
  const hasInterBroker = settings.has('inter.broker.listener.name') || settings.has('security.inter.broker.protocol');
  const hasPlaintext = listeners.filter(isBrokerListener).some(({ name }) => name === 'PLAINTEXT');
  if (profile === 'developer' && !hasInterBroker && !hasPlaintext) {
    settings.set('inter.broker.listener.name', (advertised?.find(isBrokerListener) ?? client).name);
  }
}

function warnOfLoopbackListeners({ given, findings }: ListenerContext, addresses: Addresses): void {
  const unreachable = addresses.listeners
    .filter((listener) => addresses.isBrokerListener(listener) && isLoopback(listener.host))
    .map((listener) => advertisedAs(addresses, listener))
    .filter(({ host }) => !isLoopback(host));
  if (unreachable.length > 0 && (given.get('listeners')?.source ?? 'flag') === 'flag') {
    findings.warn(
      'an advertised host is not local, but the broker listens on loopback only; add --host 0.0.0.0 to accept other machines and containers',
      { advertised: unreachable.map(formatListener) },
    );
  }
}

/** `brokerListeners` and `client` have the addresses from before the flags were applied. */
function warnOfForeignHosts(
  { given, findings }: ListenerContext,
  addresses: Addresses,
  { brokerListeners, client, port }: { brokerListeners: NamedEndpoint[]; client: NamedEndpoint; port: number | null },
): void {
  const isOnlyLocal = addresses.listeners.filter(addresses.isBrokerListener).every(({ host }) => isLoopback(host));
  const isForeign = (listener: NamedEndpoint): boolean => {
    const { host } = advertisedAs(addresses, listener);
    return !isLoopback(host) && !isWildcardAddress(host);
  };
  if (isAdvertisedByDeployment(given) && isOnlyLocal && brokerListeners.every(isForeign)) {
    findings.warn(
      `clients are sent to ${advertisedAs(addresses, client).host}; if that is not this machine, add --advertise localhost:${port ?? client.port}`,
    );
  }
}

function isAdvertisedByDeployment(given: GivenSettings): boolean {
  return ['file', 'environment'].includes(given.get('advertised.listeners')?.source ?? '');
}

function advertisedAs({ advertised }: Addresses, listener: NamedEndpoint): NamedEndpoint {
  return advertised?.find(({ name }) => name === listener.name) ?? listener;
}

/** Returns the broker listeners in a form that may be advertised, which has an empty host in place of a wildcard. */
function dialable({ listeners, isBrokerListener }: Addresses): NamedEndpoint[] {
  return listeners
    .filter(isBrokerListener)
    .map((listener) => (isWildcardAddress(listener.host) ? { ...listener, host: '' } : listener));
}

/** Parses a list of listeners. Returns null if the setting is absent or malformed. */
function read(text: string | undefined): NamedEndpoint[] | null {
  const listeners = elementsOf(text ?? '').map(splitListener);
  return listeners.length === 0 || listeners.includes(null) ? null : (listeners as NamedEndpoint[]);
}

/**
 * Whether the node keeps Kafka's default value of `listeners`. This is true for a broker-only KRaft node that
 * advertises only PLAINTEXT.
 */
function keepsDefault({ profile, settings }: ListenerContext, advertised: readonly NamedEndpoint[]): boolean {
  const isController = settings.get('process.roles')?.includes('controller') === true;
  return profile === 'kafka' && !isController && advertised.every(({ name }) => name === 'PLAINTEXT');
}

/**
 * Derives this node's controller listener from its entry in `controller.quorum.voters`. Returns an empty list if there
 * is no such entry, or if `advertised` already includes the controller listener.
 */
function ownVoterListener(
  settings: ReadonlyMap<string, string>,
  [name]: readonly string[],
  advertised: readonly NamedEndpoint[],
): NamedEndpoint[] {
  const prefix = `${(settings.get('node.id') ?? settings.get('broker.id'))?.trim()}@`;
  const voter = elementsOf(settings.get('controller.quorum.voters') ?? '').find((entry) => entry.startsWith(prefix));
  const endpoint = voter === undefined ? null : parseEndpoint(voter.slice(prefix.length));
  if (name === undefined || endpoint === null || advertised.some((listener) => listener.name === name)) return [];
  return [{ name, ...endpoint }];
}
