import { withPackageFailure } from '../client/request-errors.ts';
import type { Backend } from '../public/operations.ts';
import type { Caller, ClusterLinks } from './link/cluster-links.ts';
import { runOperation } from './operations.ts';
import { inSession } from './session.ts';
import { warnCaller } from './warnings.ts';

/** Returns the backend that runs operations in this process. `cluster` is first called when an operation runs. */
export function localBackend(cluster: () => ClusterLinks, caller: Caller): Backend {
  return async (name, input, signal) =>
    inSession({ cluster: cluster(), caller, signal, warn: warnCaller }, (session) =>
      runOperation(session, name, input),
    ).catch((error: unknown) => {
      throw withPackageFailure(error);
    });
}
