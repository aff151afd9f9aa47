/** Finds the route of a request, or else the route that the client probably meant. */
import { nearestName } from '../../../base/closest-name.ts';
import { quoted } from '../../../base/phrases.ts';
import { fieldOf } from '../../http/path-segments.ts';
import { HttpError } from '../../http/responses.ts';
import { type FoundRoute, findRoute } from '../../http/route-matching.ts';
import type { OperationName } from '../../public/operations.ts';
import { API_ROOT, allRoutes, type Route } from './routes.ts';

export type RouteMatch = FoundRoute<OperationName, Route>;

/** A longer path is shortened for the suggestion, whose cost is quadratic in the length. */
const COMPARED_LENGTH_MAX = 120;

/** Throws an HttpError if there is no such route. */
export function matchRoute(method: string, path: string): RouteMatch {
  const match = findRoute({ root: API_ROOT, routes: allRoutes() }, { method, path });
  if (match !== null) return match;
  const hint = /\/(metrics|healthz|readyz)\/?$/.test(path)
    ? 'Metrics and health checks have a port of their own. Start the broker with --metrics-port.'
    : `Did you mean ${nearestRoute(method, path)}?`;
  const message = `There is no route ${method} ${quoted(path)}. ${hint}`;
  throw new HttpError(404, 'OTTLA_NOT_FOUND', `${message} ${API_ROOT}/openapi.json lists all routes.`);
}

/** Each route is compared with the client's own segments in place of its fields, so that those cost nothing. */
function nearestRoute(method: string, path: string): string {
  const typed = path.slice(0, COMPARED_LENGTH_MAX).replace(/^(\/api)?(\/v\d+)?(?=\/)/, '');
  const segments = typed.split('/');
  const routes = allRoutes()
    .map(([, route]) => route)
    .sort((a, b) => Number(b.method === method) - Number(a.method === method));
  const filled = routes.map((route) =>
    route.path
      .split('/')
      .map((part, index) => (fieldOf(part) === null ? part : segments[index] || part))
      .join('/'),
  );
  const nearest = routes[filled.indexOf(nearestName(typed, filled)!)]!;
  return `${nearest.method} ${API_ROOT}${nearest.path}`;
}
