/** Loads the schemas and the seeds of a broker or a local cluster, and reports a failure as a StartError. */

import { sharingIn } from '../toolkit/control-api/boundaries.ts';
import type { ClusterLinks } from '../toolkit/control-api/link/cluster-links.ts';
import type { StartupState } from '../toolkit/control-api/reset/startup-state.ts';
import { checkMappings } from '../toolkit/control-api/seeds/check-mappings.ts';
import { loadSeeds, type Seeding } from '../toolkit/control-api/seeds/load-seeds.ts';
import { applySchemas, type StartupContent, type StartupPlace } from '../toolkit/control-api/seeds/startup-schemas.ts';
import { inSession } from '../toolkit/control-api/session.ts';
import { TestkitError } from '../toolkit/public/errors.ts';
import { StartError } from './public-errors.ts';

export function applySchemasIn(
  cluster: ClusterLinks,
  content: Partial<StartupState>,
  place: StartupPlace,
): Promise<StartupContent> {
  return inSession({ cluster, caller: 'owner' }, async (session) => {
    const applied = await applySchemas(session, content, place);
    await checkMappings(session, content);
    return applied;
  }).catch(rejectSeeds);
}

export function loadSeedsIn(cluster: ClusterLinks, startup: Omit<Seeding, 'shareBoundaries'>): Promise<void> {
  const seeding = { ...startup, shareBoundaries: sharingIn(cluster) };
  return inSession({ cluster, caller: 'owner' }, (session) => loadSeeds(session, seeding)).catch(rejectSeeds);
}

export function rejectSeeds(cause: unknown): never {
  if (!(cause instanceof TestkitError)) throw cause;
  const code = cause.code === 'OTTLA_INVALID_ARGUMENT' ? 'OTTLA_INVALID_OPTION' : 'OTTLA_START_FAILED';
  throw new StartError(cause.message, { code, cause });
}
