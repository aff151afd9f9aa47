/** Stops a start before anything is sent, if what a found data directory stores would send an outside value away. */
import { printable } from '../../base/printable.ts';
import type { DynamicConfigs } from '../../config/dynamic-broker-config.ts';
import { type Endpoint, formatEndpoint, isLoopback } from '../../config/listeners.ts';
import { foundDirectoryRefusal } from '../../config/providers/found-configs.ts';
import { namedControllerHosts, namedMemberHosts, outsideLogin } from '../../config/providers/outside-values.ts';
import type { Origins } from '../../config/sources/origins.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import type { NodeContext } from '../node-context.ts';
import { StartError } from '../public-errors.ts';

const NOTICES_MAX = 20;

export function checkStoredConfigs({ config, brokerConfig, notify }: NodeContext, configs: DynamicConfigs): void {
  const origins = config.origins!;
  const { refused, notices } = brokerConfig.judge(configs)!;
  if (refused[0] !== undefined) refuse(origins, `in its stored configs, ${refused[0].reason}`);
  const { path } = origins.metadataDirectory!;
  const rest = notices.length > NOTICES_MAX ? [`${notices.length - NOTICES_MAX} more are not listed`] : [];
  for (const notice of [...notices.slice(0, NOTICES_MAX), ...rest])
    notify(printable(`${path}: in its stored configs, ${notice}.`));
}

/**
 * A node logs in to the voters and brokers that its directory names. Call this before the quorum starts. Without
 * credentials, another controller can only set dynamic configs, and those count as stored.
 */
export async function checkStoredPeers(node: NodeContext, quorum: MetadataQuorum): Promise<void> {
  const { config, addresses, platform } = node;
  const origins = config.origins!;
  const login = outsideLogin(origins);
  if (login === undefined) return;
  const records = await quorum.unappliedRecords();
  const peers: Endpoint[] = [
    ...(config.membership === null ? [] : config.quorumBootstrapServers),
    ...(quorum.isSoleVoter ? [] : quorum.raft.voters.voters.flatMap(({ endpoints }) => endpoints)),
    ...[...quorum.image.brokers].flatMap(([id, { listeners }]) =>
      id === config.nodeId ? [] : [...listeners.values()],
    ),
    ...records.flatMap((record) =>
      record.type === 'RegisterBrokerRecord' && record.value.brokerId !== config.nodeId ? record.value.endPoints : [],
    ),
  ];
  // The brokers of a local cluster may get other ports at each start, so only hosts are compared.
  const ownHosts = ['localhost', platform.hostname(), ...addresses.advertised.map(({ host }) => host)];
  const memberHosts = config.zooKeeperSettings === null ? [] : namedMemberHosts(origins, config.zooKeeperSettings);
  // A broker on this machine whose listener has no host advertises the machine's name.
  if (memberHosts.some(isLoopback)) memberHosts.push(platform.hostname());
  const hosts = config.clusterSize > 1 ? ownHosts : [...namedControllerHosts(origins), ...memberHosts];
  const isChosen = ({ host }: Endpoint): boolean => (isLoopback(host) ? hosts.some(isLoopback) : hosts.includes(host));
  const isOwn = (peer: Endpoint): boolean =>
    addresses.controllerListeners.some(({ host, port }) => host === peer.host && port === peer.port);
  const foreign = peers.find((peer) => !isChosen(peer) && !isOwn(peer));
  if (foreign === undefined) return;
  const source = login.typed ?? login.name;
  refuse(origins, `it names the node ${formatEndpoint(foreign)}, which could receive the credentials from ${source}.`);
}

function refuse(origins: Origins, reason: string): never {
  const message = foundDirectoryRefusal(`${origins.metadataDirectory!.path}: ${reason}`, origins);
  throw new StartError(message, { code: 'OTTLA_INVALID_CONFIG' });
}
