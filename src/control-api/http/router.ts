/** Finds the route of a request, or else the route that the client probably meant. */
import { nearestName } from '../../base/closest-name.ts';
import { quoted } from '../../client/checked-input.ts';
import { decodeSegment } from '../../http/path-segments.ts';
import { HttpError } from '../../http/responses.ts';
import type { OperationName } from '../../public/operations.ts';
import { API_ROOT, allRoutes, fieldOf, type Route } from './routes.ts';

export interface RouteMatch {
  readonly name: OperationName;
  readonly route: Route;
  /** The input fields that the path holds. */
  readonly fields: Readonly<Record<string, string>>;
}

/** A longer path is shortened for the suggestion, whose cost is quadratic in the length. */
const COMPARED_LENGTH_MAX = 120;

/** Throws an HttpError if there is no such route. Dot segments are not resolved, because ".." is a valid group ID. */
export function matchRoute(method: string, path: string): RouteMatch {
  const segments = path.split('/');
  const allowed: string[] = [];
  for (const [name, route] of allRoutes()) {
    const pattern = segmentsOf(route);
    if (pattern.length !== segments.length) continue;
    if (!pattern.every((part, index) => part === segments[index] || fieldOf(part) !== null)) continue;
    if (route.method === method) return { name, route, fields: fieldsOf(pattern, segments) };
    allowed.push(route.method);
  }
  if (allowed.length > 0) throw wrongMethod(method, path, allowed);
  const message = `There is no route ${method} ${quoted(path)}. Did you mean ${nearestRoute(method, path)}?`;
  throw new HttpError(404, 'OTTLA_NOT_FOUND', `${message} ${API_ROOT}/openapi.json lists all routes.`);
}

export function wrongMethod(method: string, path: string, allowed: readonly string[]): HttpError {
  const message = `${quoted(path)} does not accept ${method}. Use ${allowed.join(' or ')}.`;
  return new HttpError(405, 'OTTLA_INVALID_ARGUMENT', message, { allow: allowed.join(', ') });
}

function segmentsOf(route: Route): string[] {
  return `${API_ROOT}${route.path}`.split('/');
}

function fieldsOf(pattern: readonly string[], segments: readonly string[]): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const [index, segment] of segments.entries()) {
    const field = fieldOf(pattern[index]!);
    if (field === null) continue;
    try {
      fields[field] = decodeSegment(segment);
    } catch {
      const message = `${quoted(segment)} in the path is not valid percent-encoded UTF-8. Write "%" as "%25".`;
      throw new HttpError(400, 'OTTLA_INVALID_ARGUMENT', message);
    }
  }
  return fields;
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
