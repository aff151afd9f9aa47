/** The addresses that a node listens on and advertises. */
import type { MetadataView } from '../apis/shared/metadata-view.ts';
import type { Logger } from '../base/logger.ts';
import { usesSasl, usesTls } from '../config/listener-protocols.ts';
import { ListenerSettings } from '../config/listener-settings.ts';
import { formatEndpoint, isWildcardAddress, type Listener } from '../config/listeners.ts';
import type { BoundListener as ListenerToBind, NodeConfig } from '../config/node-config.ts';
import { INLINE_KEYTAB_OPTION, loginModuleSetting } from '../config/sources/login-module-text.ts';
import type { ListenerImage } from '../metadata/metadata-image.ts';
import type { BoundListener } from '../net/socket-server.ts';
import { isUnverifiable, type SecuredListener, securedHost } from '../security/advertised-host.ts';
import type { NodeTls } from './security/tls.ts';

const LONE_CONTROLLER_PORT = 9093;

/** The ids of the security protocols in Kafka's wire protocol. */
const securityProtocolIds = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;

export class NodeAddresses {
  readonly #config: NodeConfig;
  /** Returns this machine's host name. */
  readonly #hostname: () => string;
  readonly #tls: NodeTls;
  #bound: readonly BoundListener[] = [];

  constructor(config: NodeConfig, hostname: () => string, tls: NodeTls) {
    this.#config = config;
    this.#hostname = hostname;
    this.#tls = tls;
  }

  /** Stores the listeners after they have been bound, including any ports that the operating system chose. */
  bound(listeners: readonly BoundListener[]): void {
    this.#bound = [...this.#bound, ...listeners];
  }

  /** The `host:port` for a client on this machine. A controller-only node returns its controller listener. */
  get bootstrapServers(): string {
    return formatEndpoint(this.#clientListener);
  }

  /** The URL of the client listener, or of another port with the same addresses and protocol. */
  url(otherPort: number | undefined): string {
    const { host, port, securityProtocol } = this.#clientListener;
    return `${usesTls(securityProtocol) ? 'https' : 'http'}://${formatEndpoint({ host, port: otherPort ?? port })}`;
  }

  get #clientListener(): Listener {
    const { brokerListeners, controllerListeners, clientListenerName } = this.#config;
    const listener =
      brokerListeners.find(({ name }) => name === clientListenerName) ?? brokerListeners[0] ?? controllerListeners[0]!;
    const host = isWildcardAddress(listener.host) ? 'localhost' : listener.host;
    return { ...listener, host, port: this.#boundPort(listener) };
  }

  /** Every bound address, as `host:port`. */
  get listening(): readonly string[] {
    return this.#bound.flatMap(({ addresses, port }) =>
      addresses.map((host) => formatEndpoint({ host: host === '' ? '*' : host, port })),
    );
  }

  get advertisesDialledAddress(): boolean {
    return this.#config.profile === 'developer' && !this.#config.advertisedListenersConfigured && !this.#hasOwnKeytab;
  }

  /** Returns the listener to bind. If its clients may dial `localhost`, it also needs ::1, which many try first. */
  withLoopbackAlias(listener: ListenerToBind): ListenerToBind {
    const { name, port } = listener;
    const sharesPort = port !== 0 && this.#config.listeners.some((other) => other.name !== name && other.port === port);
    return { ...listener, hasLoopbackAlias: this.#needsLoopbackAlias(listener) && !sharesPort };
  }

  #needsLoopbackAlias({ name, bindAddresses: [address] }: ListenerToBind): boolean {
    const config = this.#config;
    const isForClients = !config.controllerListenerNames.includes(name);
    if (address === '127.0.0.1') return isForClients && config.hasDefaultHost;
    // Java binds both address families for 0.0.0.0, whereas Node.js binds only IPv4.
    if (address !== '0.0.0.0') return false;
    if (isForClients && this.advertisesDialledAddress) return true;
    const advertised = isForClients ? config.advertisedBrokerListeners : config.advertisedControllerListeners;
    return advertised.some((each) => each.name === name && each.host.toLowerCase() === 'localhost');
  }

  dialledHostRule(): MetadataView['dialledHost'] {
    if (!this.advertisesDialledAddress) return null;
    const secured = this.#config.brokerListeners.filter(
      (listener) => usesTls(listener.securityProtocol) || this.#usesKerberos(listener),
    );
    return ({ listenerName, localHost }) => {
      const listener = secured.find(({ name }) => name === listenerName);
      return listener === undefined ? localHost : securedHost(this.#withCertificates(listener), localHost);
    };
  }

  warnOfUnverifiableHosts(logger: Logger): void {
    const listeners = this.#config.brokerListeners
      .filter((listener) => usesTls(listener.securityProtocol) && isUnverifiable(this.#withCertificates(listener)))
      .map(({ name }) => name);
    if (listeners.length === 0 || !this.advertisesDialledAddress) return;
    const place =
      this.#config.clusterSize > 1
        ? 'with --host (a local cluster takes no advertised.listeners)'
        : 'in advertised.listeners';
    logger.warn(
      'clients are sent to an IP address, but the certificate has none, so their host name verification will fail; ' +
        `give one of the certificate's names ${place}`,
      { listeners },
    );
  }

  #withCertificates({ name, host, securityProtocol }: Listener): SecuredListener {
    if (!usesTls(securityProtocol)) return { host, certificates: [] };
    const { current, configured } = this.#tls.certificatesOf(name);
    // The brokers of a cluster replace their certificates one at a time, so the others may still have the configured one.
    return { host, certificates: this.#config.clusterSize > 1 ? [current, configured] : [current] };
  }

  #usesKerberos({ name, securityProtocol }: Listener): boolean {
    return (
      usesSasl(securityProtocol) &&
      new ListenerSettings(this.#config, name).list('sasl.enabled.mechanisms').includes('GSSAPI')
    );
  }

  /**
   * A Kerberos client requests a ticket for the advertised host. A user's keytab has keys for the listener's host name,
   * whereas the test KDC has a principal for each address too.
   */
  get #hasOwnKeytab(): boolean {
    const config = this.#config;
    return config.brokerListeners.some(
      (listener) =>
        this.#usesKerberos(listener) &&
        !config.settings.get(loginModuleSetting(listener.name, 'GSSAPI'))?.includes(` ${INLINE_KEYTAB_OPTION}=`),
    );
  }

  /** The advertised broker listeners. Clients get these unless `advertisesDialledAddress` is true. */
  get advertised(): Listener[] {
    return this.#config.advertisedBrokerListeners.map((listener) => this.#reachable(listener));
  }

  /**
   * The controller listeners to advertise. A single-node cluster opens no controller port, but still needs an endpoint
   * for its entry in the voter set.
   */
  get controllerListeners(): Listener[] {
    const listeners = this.#config.advertisedControllerListeners.map((listener) => this.#reachable(listener));
    if (listeners.length > 0) return listeners;
    const name = this.#config.controllerListenerNames[0] ?? 'CONTROLLER';
    return [{ name, host: 'localhost', port: LONE_CONTROLLER_PORT, securityProtocol: 'PLAINTEXT' }];
  }

  /** Replaces a wildcard address with this machine's host name, and port 0 with the bound port. */
  #reachable(listener: Listener): Listener {
    return {
      ...listener,
      host: isWildcardAddress(listener.host) ? this.#hostname() : listener.host,
      port: this.#boundPort(listener),
    };
  }

  #boundPort({ name, port }: Listener): number {
    return port === 0 ? (this.#bound.find((bound) => bound.name === name)?.port ?? 0) : port;
  }
}

export function listenerImage({ name, host, port, securityProtocol }: Listener): ListenerImage {
  return { name, host, port, securityProtocol: securityProtocolIds[securityProtocol] };
}
