/** Matches a request against the route table of a service. */

import { quoted } from '../../base/phrases.ts';
import { decodeSegment, fieldOf } from './path-segments.ts';
import { HttpError } from './responses.ts';

export interface RoutePattern {
  readonly method: string;
  /** The path below the table's root. A segment in braces is a field. */
  readonly path: string;
}

export interface RouteTable<Name, Route extends RoutePattern> {
  readonly root: string;
  readonly routes: Iterable<readonly [Name, Route]>;
}

export interface FoundRoute<Name, Route> {
  readonly name: Name;
  readonly route: Route;
  /** The decoded fields that the path holds. */
  readonly fields: Readonly<Record<string, string>>;
}

/**
 * Returns null if no route has the path, and throws an HttpError if only other methods have it. Dot segments are not
 * resolved, because ".." is a valid group ID.
 */
export function findRoute<Name, Route extends RoutePattern>(
  { root, routes }: RouteTable<Name, Route>,
  { method, path }: { readonly method: string; readonly path: string },
): FoundRoute<Name, Route> | null {
  const segments = path.split('/');
  const allowed: string[] = [];
  for (const [name, route] of routes) {
    const pattern = `${root}${route.path}`.split('/');
    if (pattern.length !== segments.length) continue;
    if (!pattern.every((part, index) => part === segments[index] || fieldOf(part) !== null)) continue;
    if (route.method === method) return { name, route, fields: fieldsOf(pattern, segments) };
    allowed.push(route.method);
  }
  if (allowed.length > 0) throw wrongMethod(method, path, allowed);
  return null;
}

export function wrongMethod(method: string, path: string, allowed: readonly string[]): HttpError {
  const message = `${quoted(path)} does not accept ${method}. Use ${allowed.join(' or ')}.`;
  return new HttpError(405, 'OTTLA_INVALID_ARGUMENT', message, { allow: allowed.join(', ') });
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
