/** Finds the addresses and the CA of a local cluster without asking a broker, which may be down or not yet trusted. */
import { systemTimer } from '../../base/system.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import { firstAddress, type Instance, isSelected, runningInstances } from '../running-brokers.ts';

/** Every command looks for a cluster, so it must not pay for the open files of browsers and JVMs. */
const RUNTIMES = /^(node|bun|deno)/;

/** Returns this user's brokers and clusters that have one of the addresses, even if nothing listens there now. */
export function instancesAt(addresses: readonly Endpoint[], programs?: RegExp): Instance[] {
  return runningInstances(programs).filter((instance) => addresses.some((address) => hasAddress(instance, address)));
}

/**
 * If an address belongs to `ottla --brokers N`, adds that cluster's other running brokers after the given addresses.
 * An address that is known to have failed comes last, because a paused broker would accept a request and not respond.
 */
export async function withClusterAddresses(given: readonly Endpoint[]): Promise<readonly Endpoint[]> {
  const [cluster, ...rivals] = instancesAt(given, RUNTIMES);
  if (cluster === undefined || cluster.brokers.length < 2 || rivals.length > 0) return given;

  const own = given.filter((address) => hasAddress(cluster, address));
  const others: Endpoint[] = [];
  const failed: Endpoint[] = [];
  for (const { bootstrapServers, pid, disruption } of cluster.brokers) {
    if (bootstrapServers === null) continue;
    const { port } = firstAddress(bootstrapServers);
    const address = own.find((each) => each.port === port);
    const state = pid === null ? 'down' : (disruption ?? 'running');
    if (address === undefined && state === 'running') others.push({ host: own[0]!.host, port });
    if (address === undefined || state === 'running') continue;
    // Another server has taken the free port. A command or a login that is meant for it must not reach the cluster.
    if (state === 'down' && (await acceptsConnections(address, systemTimer))) return given;
    failed.push(address);
  }
  return [...given.filter((address) => !failed.includes(address)), ...others, ...failed];
}

function hasAddress(instance: Instance, address: Endpoint): boolean {
  return isSelected(instance, { kind: 'address', ...address });
}

/**
 * Returns the CA that `ottla --tls` generated for the broker at these addresses, or null. Only a process of the same
 * user can publish it, so it is as trustworthy as that user's files.
 */
export function localAuthorities(bootstrap: readonly Endpoint[]): string[] | null {
  const found = runningInstances()
    .filter((instance) => bootstrap.every((address) => hasAddress(instance, address)))
    .flatMap(({ caCertificate }) => caCertificate ?? []);
  return found.length === 0 ? null : found;
}
