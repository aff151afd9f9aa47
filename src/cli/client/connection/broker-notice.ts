/** Words the notice that says whose broker a command uses, and the refusal to change another project's broker. */
import { type Endpoint, formatEndpoint } from '../../../config/listeners.ts';
import { isInThisProject, isNearestParent, isWithin } from '../../../local/whose-broker.ts';
import { shellWord } from '../../invocation.ts';
import { disruptionOn, type Instance, isSelected } from '../../running-brokers.ts';
import { type Detour, hasOtherDataThan, type LocalBrokers } from './local-brokers.ts';

interface NoticeOptions {
  readonly detour?: Detour | undefined;
  /** Whether to name the directory of a broker that was started neither here nor in a parent directory. */
  readonly namesOwner?: boolean;
}

export function brokerNotice(
  address: Endpoint,
  { instances, ownAddress }: LocalBrokers,
  { detour, namesOwner = false }: NoticeOptions = {},
): string | null {
  const owner = namesOwner ? foreignOwner(address, instances) : undefined;
  const uses = `this command uses ${formatEndpoint(address)}`;
  const flag = ownAddress === null ? null : `--bootstrap ${shellWord(ownAddress)}`;
  const advice = flag === null ? '' : ` To use this directory's broker, add ${flag}`;

  if (detour !== undefined) {
    const silent = `the broker at ${formatEndpoint(detour.failed)} does not serve`;
    return `${silent}, so this command uses the rest of its cluster, which was started in ${detour.startedIn}.${advice}`;
  }
  if (owner !== undefined) return `${uses}, whose broker was started in ${owner.workingDirectory}.${advice}`;
  return flag === null ? null : `${uses}, but this directory's broker is another one. To use that broker, add ${flag}`;
}

/** Returns why a command without an address may have been meant for another broker, or null if nothing suggests that. */
export function doubtAboutBroker(address: Endpoint, local: LocalBrokers, detour: Detour | undefined): string | null {
  const owner = ownerOf(address, local.instances);
  const startedIn = detour?.startedIn ?? owner?.workingDirectory;
  const isOwn = local.instances.some((each) => isSelected(each, { kind: 'default' }));
  const hasStoppedBroker = owner !== undefined && hasOtherDataThan(owner);
  const mayUse = (directory: string): boolean =>
    isInThisProject(directory) || isNearestParent(directory, local.brokerParents);
  const isForeign = startedIn !== undefined && !isOwn && (hasStoppedBroker || !mayUse(startedIn));
  if (!isForeign && local.ownAddress === null) return null;

  const endpoint = formatEndpoint(address);
  const flag = `--bootstrap ${shellWord(endpoint)}`;
  const whose =
    startedIn === undefined
      ? `this directory's broker is not the one at ${endpoint}`
      : `the broker at ${endpoint} was started in ${startedIn}`;
  return local.ownAddress === null
    ? `${whose}. To use that broker, add ${flag}`
    : `${whose}. Add --bootstrap ${shellWord(local.ownAddress)} for this directory's broker, or ${flag}`;
}

function foreignOwner(address: Endpoint, instances: readonly Instance[]): Instance | undefined {
  const owner = ownerOf(address, instances);
  return owner !== undefined && !isWithin(owner.workingDirectory) ? owner : undefined;
}

function ownerOf({ port }: Endpoint, instances: readonly Instance[]): Instance | undefined {
  // A killed broker has released its port, and a start lists a port that another broker may have.
  const candidates = instances.filter((each) => disruptionOn(each, port) !== 'down');
  return candidates.find(({ state }) => state !== 'starting') ?? candidates[0];
}
