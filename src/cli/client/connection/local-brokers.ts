/** Finds the addresses and the CA of a local cluster without asking a broker, which may be down or not yet trusted. */
import { existsSync } from 'node:fs';
import { systemTimer } from '../../../base/system.ts';
import { type Endpoint, formatEndpoint, isLoopback, isWildcardAddress } from '../../../config/listeners.ts';
import { systemPlace } from '../../../io/process-records.ts';
import { parentDirectories } from '../../../local/whose-broker.ts';
import { META_PROPERTIES } from '../../../log/directory/directory-files.ts';
import { acceptsConnections } from '../../../net/text-sockets.ts';
import { CLUSTER_FILE } from '../../../quorum/directory-contents.ts';
import {
  DEFAULT_DATA_DIR,
  disruptionOn,
  firstAddress,
  type Instance,
  isSelected,
  isThisMachine,
  runningInstances,
  sharesNetwork,
  wasStartedHere,
} from '../../running-brokers.ts';

export interface LocalBrokers {
  /** The brokers and clusters that have one of the command's addresses. */
  readonly instances: readonly Instance[];
  /** The address of this directory's broker. It is set if the command uses the default address, and that is another one. */
  readonly ownAddress: string | null;
  /** The parent directories that have a broker or its data. They are listed only for the default address. */
  readonly brokerParents: readonly string[];
}

/** The given address has failed, so the command uses the rest of a cluster that was started in another directory. */
export interface Detour {
  readonly failed: Endpoint;
  readonly startedIn: string;
}

/** Returns this user's brokers and clusters that have one of the addresses, even if nothing listens there now. */
export function instancesAt(addresses: readonly Endpoint[]): Promise<Instance[]> {
  return runningInstances((instance) => hasAnyAddress(instance, addresses));
}

/** Every command calls this, so the search is quick. `isDefault` means that the user gave no address. */
export async function findLocalBrokers(addresses: readonly Endpoint[], isDefault: boolean): Promise<LocalBrokers> {
  const isOwn = (each: Instance): boolean => isDefault && sharesNetwork(each) && isSelected(each, { kind: 'default' });
  const parents = isDefault ? parentDirectories() : [];
  const isNear = ({ workingDirectory }: Instance): boolean => parents.includes(workingDirectory);
  const isWanted = (each: Instance): boolean => hasAnyAddress(each, addresses) || isOwn(each) || isNear(each);
  const found = await runningInstances(isWanted, { isQuick: true });
  const instances = found.filter((each) => hasAnyAddress(each, addresses));

  const [ownAddress] = found.filter(isOwn).flatMap(clientAddresses);
  const missesOwn = ownAddress !== undefined && !(await reachesOneOf(instances.filter(isOwn), addresses[0]!));
  const brokerParents = parents.filter((path) => hasData(path) || found.some((each) => each.workingDirectory === path));
  return { instances, ownAddress: missesOwn ? ownAddress : null, brokerParents };
}

/** Another server may have taken the port of a killed broker. */
async function reachesOneOf(instances: readonly Instance[], address: Endpoint): Promise<boolean> {
  if (instances.some((each) => disruptionOn(each, address.port) !== 'down')) return true;
  return instances.length > 0 && !(await acceptsConnections(address, systemTimer));
}

export function clientAddresses({ brokers, listening, processRoles = ['broker'] }: Instance): string[] {
  if (!processRoles.includes('broker')) return [];
  const served = brokers.flatMap(({ bootstrapServers, disruption }) => (disruption ? [] : (bootstrapServers ?? [])));
  if (served.length > 0) return served;
  // A broker that is starting has only its configured addresses.
  return listening.flatMap(({ host, port }) =>
    port === 0 ? [] : formatEndpoint({ host: isWildcardAddress(host) ? 'localhost' : host, port }),
  );
}

/**
 * If an address belongs to `ottla --brokers N`, adds that cluster's other running brokers after the given addresses.
 * An address that is known to have failed comes last, because a paused broker would accept a request and not respond.
 */
export async function withClusterAddresses(
  given: readonly Endpoint[],
  found: readonly Instance[],
  { controlsCluster }: { readonly controlsCluster: boolean },
): Promise<{ readonly addresses: readonly Endpoint[]; readonly detour?: Detour }> {
  const [cluster, ...rivals] = found.length > 0 ? found : await missedInstances(given);
  if (cluster === undefined || cluster.brokers.length < 2 || rivals.length > 0) return { addresses: given };

  const own = given.filter((address) => hasAddress(cluster, address));
  const others: Endpoint[] = [];
  const failed: Endpoint[] = [];
  let holdsFailedPort = false;
  for (const { bootstrapServers, pid, disruption } of cluster.brokers) {
    if (bootstrapServers === null) continue;
    const { port } = firstAddress(bootstrapServers);
    const address = own.find((each) => each.port === port);
    const state = pid === null ? 'down' : (disruption ?? 'running');
    if (address === undefined && state === 'running') others.push({ host: own[0]!.host, port });
    if (address === undefined || state === 'running') continue;
    // Another server has taken the free port. A command or a login that is meant for it must not reach the cluster.
    if (state === 'down' && (await acceptsConnections(address, systemTimer))) return { addresses: given };
    holdsFailedPort ||= state !== 'down';
    failed.push(address);
  }

  // This directory's own broker may have used the free port, and the command may be meant for it.
  if (!controlsCluster && !holdsFailedPort && hasOtherDataThan(cluster)) return { addresses: given };
  const addresses = [...given.filter((address) => !failed.includes(address)), ...others, ...failed];
  const isDetour = failed.length === own.length && others.length > 0 && !wasStartedHere(cluster);
  return { addresses, ...(isDetour && { detour: { failed: failed[0]!, startedIn: cluster.workingDirectory } }) };
}

/** Searches all programs, but only if the quick search can have missed one, and the command would otherwise fail. */
async function missedInstances(given: readonly Endpoint[]): Promise<Instance[]> {
  const isLocal = given.every(({ host }) => isLoopback(host) || isThisMachine(host));
  if (!isLocal || systemPlace().kind !== 'proc') return [];
  for (const address of given) if (await acceptsConnections(address, systemTimer)) return [];
  return instancesAt(given);
}

/** A copy of the cluster's data counts as other data too, although it has the same cluster ID. */
export function hasOtherDataThan(cluster: Instance): boolean {
  return hasData('.') && !isSelected(cluster, { kind: 'default' });
}

function hasData(directory: string): boolean {
  return [META_PROPERTIES, CLUSTER_FILE].some((name) => existsSync(`${directory}/${DEFAULT_DATA_DIR}/${name}`));
}

function hasAddress(instance: Instance, address: Endpoint): boolean {
  return isSelected(instance, { kind: 'address', ...address });
}

function hasAnyAddress(instance: Instance, addresses: readonly Endpoint[]): boolean {
  return addresses.some((address) => hasAddress(instance, address));
}

/**
 * Returns the CA that `ottla --tls` generated for the broker at these addresses, or null. Only a process of the same
 * user can publish it, so it is as trustworthy as that user's files.
 */
export async function localAuthorities(bootstrap: readonly Endpoint[]): Promise<string[] | null> {
  const instances = await runningInstances((instance) => bootstrap.every((address) => hasAddress(instance, address)));
  const found = instances.flatMap(({ caCertificate }) => caCertificate ?? []);
  return found.length === 0 ? null : found;
}
