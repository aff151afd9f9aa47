import { targetOf } from './routes/request-target.ts';
import { isFirstSegment, matchRoute, type RegistryAccess } from './routes/route-table.ts';
import { DEFAULT_CONTEXT, namesContext } from './store/subject-names.ts';

/**
 * Returns the access that a request needs, or null if its path is not the registry's. `write` registers schemas and
 * configures subjects, and `admin` makes every other change. A request that can only get a 404 or a 405 is a read.
 */
export function accessOf({ method, url }: { readonly method: string; readonly url: string }): RegistryAccess | null {
  const { context, segments } = targetOf(url);
  const match = matchRoute(method, segments);
  if (match === null) return context !== DEFAULT_CONTEXT || isFirstSegment(segments[0]!) ? 'read' : null;
  const access = match.route?.[0] ?? 'read';
  // The path of a subject's config can also name a whole context, or the registry.
  return access === 'write' && segments[0] === 'config' && namesContext(match.parameters[0]!) ? 'admin' : access;
}
