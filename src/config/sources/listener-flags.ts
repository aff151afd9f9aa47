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

/** Returns the name of the listener that clients on this machine should connect to, or null if there is none. */
export function applyListenerFlags(context: ListenerContext, flags: ListenerFlags): string | null {
  const { given, settings, profile, findings } = context;
  const controllerNames = elementsOf(settings.get('controller.listener.names') ?? '').map((name) => name.toUpperCase());
  const isBrokerListener = ({ name }: NamedEndpoint): boolean => !controllerNames.includes(name);
  let advertised = read(settings.get('advertised.listeners'));
  const configured = read(settings.get('listeners') ?? `PLAINTEXT://:${DEFAULT_PORT}`);
  // Malformed listeners are reported later, by validation.
  if (configured === null || (advertised === null && settings.has('advertised.listeners'))) return null;
  const isFromDeployment = ['file', 'environment'].includes(given.get('advertised.listeners')?.source ?? '');
  let listeners = configured;
  if (advertised !== null && isFromDeployment && !given.has('listeners') && !keepsDefault(context, advertised)) {
    listeners = [...advertised, ...ownVoterListener(settings, controllerNames, advertised)].map((listener) => ({
      ...listener,
      host: isLoopback(listener.host) ? listener.host : DEFAULT_HOST,
    }));
  }

  const brokerListeners = listeners.filter(isBrokerListener);
  const advertisedAs = (listener: NamedEndpoint): NamedEndpoint =>
    advertised?.find(({ name }) => name === listener.name) ?? listener;
  const local = brokerListeners.filter((listener) => isLoopback(advertisedAs(listener).host));
  const candidates = local.length > 0 ? local : brokerListeners;
  const interBroker = settings.get('inter.broker.listener.name')?.trim().toUpperCase();
  const client = candidates.find(({ name }) => name !== interBroker) ?? candidates[0];
  if (client === undefined) {
    if ((flags.port ?? flags.advertise ?? null) !== null)
      findings.problem('--port and --advertise are for the client listener, and this node has none.', []);
    return null;
  }

  let { host = null, port = null } = flags;
  if (given.get('listeners')?.source === 'override' && (host ?? port) !== null) {
    findings.warn('--host and --port are ignored, because --override listeners is given');
    [host, port] = [null, null];
  }
  if (port !== null) {
    // An advertised port that differs from the listening port implies a port mapping, and is left unchanged. If the two
    // ports are equal, --port changes both.
    const follows = (listener: NamedEndpoint): boolean =>
      listener.name === client.name && listener.port === client.port;
    const moved = (listener: NamedEndpoint): NamedEndpoint => (follows(listener) ? { ...listener, port } : listener);
    listeners = listeners.map(moved);
    if (isFromDeployment) advertised = advertised?.map(moved) ?? null;
  }
  const dialable = (all: readonly NamedEndpoint[]): NamedEndpoint[] =>
    all
      .filter(isBrokerListener)
      .map((listener) => (isWildcardAddress(listener.host) ? { ...listener, host: '' } : listener));
  if (host !== null) {
    // Kafka does not allow advertising a wildcard address, so keep advertising the previous addresses.
    if (profile === 'kafka' && isWildcardAddress(host)) advertised ??= dialable(listeners);
    listeners = listeners.map((listener) => (isBrokerListener(listener) ? { ...listener, host } : listener));
  }
  const { advertise = null } = flags;
  if (advertise !== null && given.get('advertised.listeners')?.source !== 'override') {
    const others = advertised ?? dialable(listeners);
    const own = { name: client.name, ...advertise };
    advertised = others.some(({ name }) => name === own.name)
      ? others.map((each) => (each.name === own.name ? own : each))
      : [...others, own];
  }

  // A setting that no flag changed keeps its original text, which DescribeConfigs shows.
  if (listeners !== configured) settings.set('listeners', listeners.map(formatListener).join(','));
  if (advertised !== null && (host ?? port ?? advertise) !== null)
    settings.set('advertised.listeners', advertised.map(formatListener).join(','));
  const hasInterBroker = interBroker !== undefined || settings.has('security.inter.broker.protocol');
  if (profile === 'developer' && !hasInterBroker && !brokerListeners.some(({ name }) => name === 'PLAINTEXT')) {
    settings.set('inter.broker.listener.name', (advertised?.find(isBrokerListener) ?? client).name);
  }
  const unreachable = listeners.filter(
    (listener) => isBrokerListener(listener) && isLoopback(listener.host) && !isLoopback(advertisedAs(listener).host),
  );
  if (unreachable.length > 0 && host === null && (given.get('listeners')?.source ?? 'flag') === 'flag') {
    findings.warn(
      'an advertised host is not local, but the broker listens on loopback only; add --host 0.0.0.0 to accept other machines and containers',
      {
        advertised: unreachable.map((listener) => formatListener(advertisedAs(listener))),
      },
    );
  }
  const isOnlyLocal = listeners.filter(isBrokerListener).every((listener) => isLoopback(listener.host));
  const isForeign = (listener: NamedEndpoint): boolean =>
    !isLoopback(advertisedAs(listener).host) && !isWildcardAddress(advertisedAs(listener).host);
  if (isFromDeployment && advertise === null && isOnlyLocal && brokerListeners.every(isForeign)) {
    findings.warn(
      `clients are sent to ${advertisedAs(client).host}; if that is not this machine, add --advertise localhost:${port ?? client.port}`,
    );
  }
  // If the user set `listeners` and gave neither --port nor --advertise, the user's order decides: the first candidate
  // is returned, even if it is the inter-broker listener.
  return ((port ?? advertise) === null && given.has('listeners') ? candidates[0]! : client).name;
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
