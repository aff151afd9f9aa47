/**
 * How the brokers of a local cluster reach each other if they listen on a wildcard address. They register the machine's
 * name, which may not resolve, or may resolve to an address that the machine no longer has.
 */
import type { LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { authorizerSettings } from '../config/definitions/authorizer-settings.ts';
import { isHostName, isLoopback, isWildcardAddress } from '../config/listeners.ts';
import { attempt } from '../io/process-identity.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { coalescedLookup } from '../net/host-lookup.ts';
import type { SocketAddress } from '../net/node-socket.ts';
import type { NodeOptions } from './node-options.ts';
import { type Platform, systemPlatform } from './platform.ts';

/** The facts that are known only after the node has been built with its platform. */
interface RunningNode {
  image(): MetadataImage | undefined;
  /** The user that the brokers are to each other, or null if it is unknown. */
  user(): string | null;
}

/** The same port on 127.0.0.1, where TLS verifies the original host if a certificate can hold that name. */
export function onLoopback(address: SocketAddress): SocketAddress {
  return { ...address, host: '127.0.0.1', verifiedHost: isHostName(address.host) ? address.host : 'localhost' };
}

function isOwnAddress({ address }: LookupAddress): boolean {
  const { networkInterfaces } = process.getBuiltinModule('node:os');
  const own = Object.values(attempt(networkInterfaces) ?? {}).flatMap((list = []) => list);
  return isLoopback(address) || own.some((each) => each.address === address);
}

/**
 * Returns a lookup that keeps only this machine's addresses which reach the wildcard address. Once a name has none, the
 * result is 127.0.0.1 without another lookup, because one that fails can take many seconds.
 */
export function ownAddressLookup(wildcard: string): LookupFunction {
  let hasOwnAddress = true;
  return (host, options, callback) => {
    const finish = (found: readonly LookupAddress[]): void => {
      const own = found.filter((each) => isOwnAddress(each) && (each.family === 4 || wildcard !== '0.0.0.0'));
      hasOwnAddress = own.length > 0;
      const [first = { address: '127.0.0.1', family: 4 }, ...others] = own;
      callback(null, options.all ? [first, ...others] : first.address, first.family);
    };

    if (!hasOwnAddress) process.nextTick(finish, []);
    else coalescedLookup(host, { ...options, all: true }, (_, found) => finish(Array.isArray(found) ? found : []));
  };
}

/**
 * Returns the node's platform, which dials the cluster's own brokers on loopback. If ACLs apply to the brokers' user, it
 * prefers the address of the machine's name, because that becomes the source address, which an ACL may require. Any other
 * node that has joined is dialled as it registered, because it may listen on only the address of the machine's name.
 */
export function withLocalPeers(options: NodeOptions, { image, user }: RunningNode): Platform {
  const { config, localNodeIds = [], platform = systemPlatform } = options;
  const listener = config.advertisedBrokerListeners.find(({ name }) => name === config.interBrokerListenerName);
  if (listener === undefined || !isWildcardAddress(listener.host)) return platform;

  const isLocal = ({ host, port }: SocketAddress): boolean =>
    localNodeIds
      .flatMap((nodeId) => image()?.brokers.get(nodeId)?.listeners ?? [])
      .some((registered) => registered.host === host && registered.port === port);
  const { enforcesAcls, superUsers } = authorizerSettings(config.settings);
  const isSuperUser = (name: string | null): boolean => name !== null && superUsers.has(`User:${name}`);
  const lookup = ownAddressLookup(listener.host);
  const locally = (address: SocketAddress): SocketAddress =>
    enforcesAcls && !isSuperUser(user()) ? { ...onLoopback(address), host: address.host, lookup } : onLoopback(address);
  return {
    ...platform,
    openSocket: (address, events) => platform.openSocket(isLocal(address) ? locally(address) : address, events),
  };
}
