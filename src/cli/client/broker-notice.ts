/** Words the notice that says whose broker a command uses. */
import { type Endpoint, formatEndpoint } from '../../config/listeners.ts';
import { pathOutside } from '../../io/path-outside.ts';
import { attempt } from '../../io/process-identity.ts';
import { shellWord } from '../invocation.ts';
import { disruptionOn, type Instance } from '../running-brokers.ts';
import type { Detour, LocalBrokers } from './local-brokers.ts';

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

function foreignOwner({ port }: Endpoint, instances: readonly Instance[]): Instance | undefined {
  // A killed broker has released its port, and a start lists a port that another broker may have.
  const candidates = instances.filter((each) => disruptionOn(each, port) !== 'down');
  const owner = candidates.find(({ state }) => state !== 'starting') ?? candidates[0];
  return owner !== undefined && !isWithin(owner.workingDirectory) ? owner : undefined;
}

/** The paths cannot be compared if the working directory was deleted. */
function isWithin(directory: string): boolean {
  return attempt(() => pathOutside(directory, '.') === null) === true;
}
