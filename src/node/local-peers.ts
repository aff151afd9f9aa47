/**
 * How the brokers of a local cluster reach each other if they listen on a wildcard address. They register the machine's
 * name, which may not resolve, or may resolve to an address that the machine no longer has.
 */
import { isHostName, isWildcardAddress } from '../config/listeners.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { SocketAddress } from '../net/node-socket.ts';
import type { NodeOptions } from './node-options.ts';
import { type Platform, systemPlatform } from './platform.ts';

/** The same port on 127.0.0.1, where TLS verifies the original host if a certificate can hold that name. */
export function onLoopback(address: SocketAddress): SocketAddress {
  return { ...address, host: '127.0.0.1', verifiedHost: isHostName(address.host) ? address.host : 'localhost' };
}

/**
 * Returns the node's platform, which dials the cluster's own brokers on loopback. Any other node that has joined is
 * dialled as it registered, because it may listen on only the address of the machine's name.
 */
export function withLocalPeers(options: NodeOptions, image: () => MetadataImage | undefined): Platform {
  const { config, localNodeIds = [], platform = systemPlatform } = options;
  const listener = config.advertisedBrokerListeners.find(({ name }) => name === config.interBrokerListenerName);
  if (listener === undefined || !isWildcardAddress(listener.host)) return platform;

  const isLocal = ({ host, port }: SocketAddress): boolean =>
    localNodeIds
      .flatMap((nodeId) => image()?.brokers.get(nodeId)?.listeners ?? [])
      .some((registered) => registered.host === host && registered.port === port);
  return {
    ...platform,
    openSocket: (address, events) => platform.openSocket(isLocal(address) ? onLoopback(address) : address, events),
  };
}
