/** `ottla --chaos`. The run starts when the topics and seeds are in place. */
import type { ChildProcess } from 'node:child_process';
import { errorMessage } from '../base/error-text.ts';
import { StartError } from '../node/public-errors.ts';
import { localBackend } from '../toolkit/control-api/backend.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';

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
export function requestChaos(child: ChildProcess | null, chaos: StartupChaos): Promise<number> {
  return new Promise((resolve, reject) => {
    const onExit = (): void => reject(new StartError('A broker exited while it started chaos.'));
    if (child === null) return onExit();
    child.once('close', onExit);
    child.on('message', (report: ChaosStarted) => {
      if (report.kind !== 'chaos') return;
      if ('seed' in report) resolve(report.seed);
      else reject(new StartError(report.failure));
    });
    child.send({ kind: 'chaos', chaos } satisfies ChaosCommand, () => undefined);
  });
}

/** Runs in a broker of a supervisor. */
export function startOwnChaos(cluster: ClusterLinks, { chaos }: ChaosCommand): Promise<ChaosStarted> {
  return startGentleChaos(cluster, chaos).then(
    (seed) => ({ kind: 'chaos', seed }),
    (error: unknown) => ({ kind: 'chaos', failure: errorMessage(error) }),
  );
}
