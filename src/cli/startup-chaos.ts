/** `ottla --chaos`. The run starts when the topics and seeds are in place. */
import type { ChildProcess } from 'node:child_process';
import { errorMessage } from '../base/error-text.ts';
import { StartError } from '../node/public-errors.ts';
import { localBackend } from '../toolkit/control-api/backend.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';
import { requestOfMember } from './cluster/member-request.ts';

export interface StartupChaos {
  readonly seed?: number;
}

export interface ChaosCommand {
  readonly kind: 'chaos';
  readonly chaos: StartupChaos;
}

export type ChaosStarted = { readonly kind: 'chaos' } & ({ readonly seed: number } | { readonly failure: string });

/** Returns the seed. Rejects with a StartError. */
export async function startGentleChaos(cluster: ClusterLinks, chaos: StartupChaos): Promise<number> {
  try {
    const { seed } = await localBackend(() => cluster, 'owner')('startChaos', { ...chaos, intensity: 'gentle' });
    cluster.home.logger.warn('chaos is running, so requests will fail on purpose', { seed });
    return seed;
  } catch (error) {
    throw new StartError(`--chaos failed. ${errorMessage(error)}`);
  }
}

/** Runs in the supervisor, which has no login for the HTTP API. Returns the seed, or rejects with a StartError. */
export async function requestChaos(child: ChildProcess | null, chaos: StartupChaos): Promise<number> {
  const report = await requestOfMember<ChaosCommand, ChaosStarted>(child, { kind: 'chaos', chaos }, 'chaos');
  if (report !== null && 'seed' in report) return report.seed;
  throw new StartError(report?.failure ?? 'A broker exited while it started chaos.');
}

/** Runs in a broker of a supervisor. */
export function startOwnChaos(cluster: ClusterLinks, { chaos }: ChaosCommand): Promise<ChaosStarted> {
  return startGentleChaos(cluster, chaos).then(
    (seed) => ({ kind: 'chaos', seed }),
    (error: unknown) => ({ kind: 'chaos', failure: errorMessage(error) }),
  );
}
