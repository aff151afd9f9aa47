/** Where a node listens, and what it tells others to dial. */
import { formatEndpoint, isEveryAddress, type Listener } from '../config/listeners.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { ListenerImage } from '../metadata/metadata-image.ts';
import type { BoundListener } from '../net/socket-server.ts';

const LONE_CONTROLLER_PORT = 9093;

/** Kafka's numbers of security protocols. */
const securityProtocolIds = { PLAINTEXT: 0, SSL: 1, SASL_PLAINTEXT: 2, SASL_SSL: 3 } as const;

export class NodeAddresses {
  readonly #config: NodeConfig;
  /** Of this machine. */
  readonly #hostname: () => string;
  #bound: readonly BoundListener[] = [];

  constructor(config: NodeConfig, hostname: () => string) {
    this.#config = config;
    this.#hostname = hostname;
  }

  /** From now on ports that the operating system chose are known. */
  bound(listeners: readonly BoundListener[]): void {
    this.#bound = [...this.#bound, ...listeners];
  }

  /** `host:port` of the client listener, as a client on this machine dials it; of a controller alone its controller listener. */
  get bootstrapServers(): string {
    const { brokerListeners, controllerListeners, clientListenerName } = this.#config;
    const listener =
      brokerListeners.find(({ name }) => name === clientListenerName) ?? brokerListeners[0] ?? controllerListeners[0]!;
    return formatEndpoint({
      host: isEveryAddress(listener.host) ? 'localhost' : listener.host,
      port: this.#boundPort(listener),
    });
  }

  /** Each address that is listened on, as `host:port`. */
  get listening(): readonly string[] {
    return this.#bound.flatMap(({ addresses, port }) =>
      addresses.map((host) => formatEndpoint({ host: host === '' ? '*' : host, port })),
    );
  }

  get advertisesDialledAddress(): boolean {
    return this.#config.profile === 'developer' && !this.#config.advertisedListenersConfigured;
  }

  /** What clients are told where they are not told the address that they dialled. */
  get advertised(): Listener[] {
    return this.#config.advertisedBrokerListeners.map((listener) => this.#reachable(listener));
  }

  /** A lone node opens no controller port, but its voter record must name one. */
  get controllerListeners(): Listener[] {
    const listeners = this.#config.advertisedControllerListeners.map((listener) => this.#reachable(listener));
    if (listeners.length > 0) return listeners;
    const name = this.#config.controllerListenerNames[0] ?? 'CONTROLLER';
    return [{ name, host: 'localhost', port: LONE_CONTROLLER_PORT, securityProtocol: 'PLAINTEXT' }];
  }

  /** With this machine's name in place of every address, and the port that the operating system chose. */
  #reachable(listener: Listener): Listener {
    return {
      ...listener,
      host: isEveryAddress(listener.host) ? this.#hostname() : listener.host,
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
