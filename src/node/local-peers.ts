/**
 * How the brokers of a local cluster reach each other if they listen on a wildcard address. They register the machine's
 * name, which may not resolve, or may resolve to an address that the machine no longer has.
 */
import { isHostName, isWildcardAddress } from '../config/listeners.ts';
import {
  type AclBinding,
  ALL_OPERATIONS,
  CLUSTER_RESOURCE_TYPE,
  PERMISSION_TYPES,
  WILDCARD,
} from '../metadata/acl-binding.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeSocket, SocketAddress, SocketEvents } from '../net/node-socket.ts';
import { OPERATION_CODES } from '../security/authorization/acl-types.ts';
import type { NodeOptions } from './node-options.ts';
import { type Platform, systemPlatform } from './platform.ts';

/** The same port on 127.0.0.1, where TLS verifies the original host if a certificate can hold that name. */
export function onLoopback(address: SocketAddress): SocketAddress {
  return { ...address, host: '127.0.0.1', verifiedHost: isHostName(address.host) ? address.host : 'localhost' };
}

/** Whether the ACLs may refuse a broker that connects from 127.0.0.1, and accept it from another address. */
function mayRefuseLoopback(acls: Iterable<AclBinding>): boolean {
  const ofBrokers = [...acls].filter(
    ({ resourceType, operation }) =>
      resourceType === CLUSTER_RESOURCE_TYPE && [ALL_OPERATIONS, OPERATION_CODES.CLUSTER_ACTION].includes(operation),
  );
  const isAllow = ({ permissionType }: AclBinding): boolean => permissionType === PERMISSION_TYPES.ALLOW;
  const onLoopbackToo = ofBrokers.filter((acl) => isAllow(acl) && ['127.0.0.1', WILDCARD].includes(acl.host));
  const allowed = new Set(onLoopbackToo.map(({ principal }) => principal));
  return ofBrokers.some((acl) => (isAllow(acl) ? !allowed.has(acl.principal) : acl.host.startsWith('127.')));
}

/**
 * Returns the node's platform, which dials the cluster's own brokers on loopback unless an ACL may refuse that. Any other
 * node that has joined is dialled as it registered, because it may listen on only the address of the machine's name.
 */
export function withLocalPeers(options: NodeOptions, image: () => MetadataImage | undefined): Platform {
  const { config, localNodeIds = [], platform = systemPlatform } = options;
  const listener = config.advertisedBrokerListeners.find(({ name }) => name === config.interBrokerListenerName);
  if (listener === undefined || !isWildcardAddress(listener.host)) return platform;

  const isLocal = ({ host, port }: SocketAddress): boolean =>
    localNodeIds
      .flatMap((nodeId) => image()?.brokers.get(nodeId)?.listeners ?? [])
      .some((registered) => registered.host === host && registered.port === port);

  let checkedAcls: MetadataImage['acls'] | undefined;
  let isRefused = false;
  const avoidsLoopback = (): boolean => {
    const acls = image()?.acls;
    if (acls !== checkedAcls) isRefused = mayRefuseLoopback(acls?.values() ?? []);
    checkedAcls = acls;
    return isRefused;
  };

  const openSocket = (address: SocketAddress, events: SocketEvents): NodeSocket => {
    if (!isLocal(address)) return platform.openSocket(address, events);
    const isDirect = avoidsLoopback();
    const socket = platform.openSocket(isDirect ? address : onLoopback(address), {
      connected: (usableUntilMs) => events.connected(usableUntilMs),
      closed: (...cause) => events.closed(...cause),
      data(chunk) {
        if (avoidsLoopback() === isDirect) return events.data(chunk);
        // A denial does not close a connection, so this one would be refused forever.
        socket.destroy();
        events.closed('the ACLs require another source address', false);
      },
    });
    return socket;
  };
  return { ...platform, openSocket };
}
